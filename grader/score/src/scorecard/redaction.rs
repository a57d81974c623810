//! Removes from a scorecard the parts that only instructors may see.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::secret::{SecretCheck, SecretTiming};
use super::{Audience, ExerciseScore, Scorecard};
use moulinette_model::ids::CheckKind;

/// The default seed, which everybody knows.
const PUBLIC_SEED: u64 = 0;

/// The readers who see a criterion.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Visibility {
    /// Everybody.
    Public,
}

impl Scorecard {
    /// Redacts the scorecard for `audience`. Redaction cannot be undone.
    pub fn for_audience(mut self, audience: Audience) -> Self {
        if audience == Audience::Student
            && let Some(card) = self.before_due.take()
        {
            return card.for_platform(audience);
        }
        self.for_platform(audience)
    }

    /// Redacts the scorecard like [`Scorecard::for_audience`], but keeps the results that are
    /// withheld until the due date. This is for a grading platform that itself hides these results
    /// from students.
    pub fn for_platform(mut self, audience: Audience) -> Self {
        if audience == Audience::Instructor {
            return self;
        }

        self.audience = Audience::Student;
        self.seed = self.seed.filter(|seed| *seed == PUBLIC_SEED);
        self.before_due = self
            .before_due
            .map(|card| Box::new(card.for_platform(audience)));

        for exercise in &mut self.exercises {
            exercise.redact();
        }
        self.without_secrets()
    }

    /// Reduces each secret check to what a student may see of it.
    pub fn without_secrets(mut self) -> Self {
        let mut has_secret_checks = false;
        for exercise in &mut self.exercises {
            has_secret_checks |= exercise.redact_secret_checks();
        }
        if has_secret_checks {
            self.remove_durations();
        }
        self
    }

    /// Reduces the timing to what a student may see of a grading with secret checks.
    pub(crate) fn remove_durations(&mut self) {
        self.timing = SecretTiming::of(&self.timing).into();
    }
}

impl ExerciseScore {
    /// Reduces each secret check to what a student may see. Returns whether there is such a check.
    fn redact_secret_checks(&mut self) -> bool {
        let voided = self.voided.iter_mut().map(|voided| &mut voided.check);

        let mut has_secret_checks = false;
        for check in self.checks.iter_mut().chain(voided) {
            if check.secret {
                *check = SecretCheck::of(check).into();
                has_secret_checks = true;
            }
        }
        has_secret_checks
    }

    /// Removes everything that would show a student the points of hidden checks.
    fn redact(&mut self) {
        // The totals would reveal the points of hidden checks.
        self.trust = None;

        for check in &mut self.checks {
            if check.criterion.is_none() || check.id.kind() == CheckKind::Hidden {
                check.points = None;
            }
        }
    }
}
