//! The mean of the submitted exercises, which reports show beside a mark that counts missing ones.

use super::{Scorecard, State};
use moulinette_model::exact::Exact;
use moulinette_model::points::Points;

impl Scorecard {
    /// Returns the weighted mean of the submitted exercises, out of `scale`, and its upper bound if
    /// the mark is provisional. Returns `None` if no submitted exercise has any weight.
    pub fn submitted_mean(&self) -> Option<(Points, Option<Points>)> {
        let mut lower = Vec::new();
        let mut upper = Vec::new();
        for exercise in &self.exercises {
            if exercise.state != State::Missing && exercise.weight.number() > 0.0 {
                let at_most = exercise.exact_at_most.as_ref().unwrap_or(&exercise.exact);
                lower.push((exercise.exact.clone(), exercise.weight));
                upper.push((at_most.clone(), exercise.weight));
            }
        }
        if lower.is_empty() {
            return None;
        }

        let [mean, at_most] = [lower, upper].map(|it| self.scale.mark(&Exact::mean(it)));
        Some((mean, self.provisional.then_some(at_most)))
    }
}
