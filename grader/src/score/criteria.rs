//! How the points of a criterion are shared among its checks.

use crate::model::ids::CheckId;
use crate::model::points::Points;
use crate::model::rubric::{Criterion, Rule};
use crate::model::scorecard::Worth;
use crate::model::verdict::Verdict;

/// The points of a criterion and of each of its checks.
pub struct Marked {
    /// By check, in the criterion's order.
    pub checks: Vec<(CheckId, Worth)>,
    /// The total, after applying the cap.
    pub worth: Worth,
}

/// Marks one criterion.
pub fn mark(criterion: &Criterion, verdict: impl Fn(&CheckId) -> Verdict) -> Marked {
    let passed: Vec<bool> = criterion.checks.iter().map(|(id, _)| verdict(id).earns()).collect();
    let all = passed.iter().all(|passed| *passed);
    let earns = |passed: bool| match criterion.rule {
        Rule::Proportional => passed,
        Rule::AllOrNothing => all,
    };
    let checks: Vec<(CheckId, Worth)> = shares(criterion)
        .zip(&criterion.checks)
        .zip(&passed)
        .map(|((possible, (id, _)), passed)| {
            let earned = if earns(*passed) { possible } else { Points::ZERO };
            (id.clone(), Worth { earned, possible })
        })
        .collect();
    let sum: Points = checks.iter().map(|(_, worth)| worth.earned).sum();
    let possible = criterion.possible();
    Marked {
        checks,
        worth: Worth {
            earned: sum.min(possible),
            possible,
        },
    }
}

/// Splits the points by weight. Rounding the running total makes the shares add up exactly.
pub fn shares(criterion: &Criterion) -> impl Iterator<Item = Points> {
    let total: f64 = criterion.checks.iter().map(|(_, weight)| weight.number()).sum();
    let mut weights = 0.0;
    let mut given = Points::ZERO;
    criterion.checks.iter().map(move |(_, weight)| {
        weights += weight.number();
        let end = criterion.points.share(weights / total);
        let part = end.less(given);
        given = end;
        part
    })
}
