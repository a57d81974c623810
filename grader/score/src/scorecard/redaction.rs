//! Removes from a scorecard the parts that only instructors may see.

use super::{Audience, ExerciseScore, Scorecard};
use moulinette_model::ids::CheckKind;
use moulinette_model::rubric::Visibility;

impl Scorecard {
    /// Redacts the scorecard for `audience`. Redaction cannot be undone.
    pub fn for_audience(mut self, audience: Audience) -> Self {
        if audience == Audience::Student
            && let Some(card) = self.before_due.take()
        {
            return *card;
        }
        self.for_platform(audience)
    }

    /// Like [`Scorecard::for_audience`], but keeps withheld results, for a platform that hides
    /// them.
    pub fn for_platform(mut self, audience: Audience) -> Self {
        if audience == Audience::Student && self.audience == Audience::Instructor {
            self.audience = Audience::Student;
            self.exercises.iter_mut().for_each(ExerciseScore::redact);
        }
        self
    }
}

impl ExerciseScore {
    /// Removes all that would show a student the hidden criteria, or the points of hidden checks.
    fn redact(&mut self) {
        // The totals would reveal the points of hidden checks.
        self.trust = None;
        self.criteria
            .retain(|criterion| criterion.visibility == Visibility::Public);
        self.comments.retain(|comment| match &comment.criterion {
            Some(id) => self.criteria.iter().any(|criterion| criterion.id == *id),
            None => true,
        });

        for check in &mut self.checks {
            let has_public_criterion = self
                .criteria
                .iter()
                .any(|criterion| check.criterion.as_ref() == Some(&criterion.id));
            let is_hidden = check.id.kind() == CheckKind::Hidden;

            if !has_public_criterion {
                check.criterion = None;
            }
            if !has_public_criterion || is_hidden {
                check.points = None;
            }
        }
    }
}
