//! Finds the students who fail only because of a cap.

use super::Scorer;
use crate::scoring::entry::Entry;
use crate::{CohortError, Remark, RemarkKind};
use moulinette_model::exact::Exact;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::rules::CourseRules;
use moulinette_score::scorecard::{ExerciseScore, State};

impl Scorer<'_> {
    /// Returns a remark if the student of `entry` fails, but would pass without caps. `rules` are
    /// the course's rules with the student's own due dates.
    pub(super) fn review_caps(
        &self,
        entry: &Entry<'_>,
        rules: &CourseRules,
    ) -> Result<Option<Remark>, CohortError> {
        let student = entry.row.student;

        // Without its cap, another attempt could be the best.
        let mut exercises = entry.card.iter().flat_map(|card| &card.exercises);
        let may_be_capped = student.attempts.len() > 1 || exercises.any(|it| it.cap.is_some());
        if entry.row.passed != Some(false) || !may_be_capped {
            return Ok(None);
        }

        // Penalties, lateness, rounding and adjustments all follow the cap, so score again.
        let rules_without_caps = CourseRules {
            ignores_caps: true,
            ..rules.clone()
        };
        let automatic = self.mark_automatically(student, &rules_without_caps)?;
        let uncapped = self.add_hand_marks(automatic, &rules_without_caps)?;
        let capped_ids = list_capped(&uncapped);
        if uncapped.row.passed != Some(true) || capped_ids.is_empty() {
            return Ok(None);
        }

        let mut place = Message::from(capped_ids.join(", "));
        if let Some(number) = uncapped.row.attempt
            && uncapped.row.attempt != entry.row.attempt
        {
            place = msg!(
                "remark-place-of-attempt",
                place = place,
                number = number.to_string()
            );
        }
        let text = msg!("remark-capped", place = place);
        Ok(Some(Remark::new(RemarkKind::Capped, text)))
    }
}

/// Returns the IDs of the exercises of `entry` that have points, and fail a critical check that ran.
fn list_capped<'e>(entry: &'e Entry<'_>) -> Vec<&'e str> {
    let is_capped = |it: &&ExerciseScore| {
        it.state == State::Graded && it.failed_critical() && it.exact > Exact::ZERO
    };

    let exercises = entry.card.iter().flat_map(|card| &card.exercises);
    exercises
        .filter(is_capped)
        .map(|it| it.id.as_str())
        .collect()
}
