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

    /// Redacts the scorecard like [`Scorecard::for_audience`], but keeps the results that are
    /// withheld until the due date. This is for a grading platform that itself hides these results
    /// from students.
    pub fn for_platform(mut self, audience: Audience) -> Self {
        if audience == Audience::Student && self.audience == Audience::Instructor {
            self.audience = Audience::Student;
            self.exercises.iter_mut().for_each(ExerciseScore::redact);
        }
        self
    }
}

impl ExerciseScore {
    /// Removes everything that would show a student the criteria that only instructors see, or the
    /// points of hidden checks.
    fn redact(&mut self) {
        // The totals would reveal the points of hidden checks.
        self.trust = None;
        self.criteria
            .retain(|criterion| criterion.visibility == Visibility::Public);

        // A marker's comment on a criterion that was just removed is removed too.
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
