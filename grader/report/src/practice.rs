//! Scorecards of the extensions that a student practises, which earn no points.

use moulinette_model::locale::{msg, tr};
use moulinette_score::scorecard::{ExerciseScore, Scorecard};

use crate::failures;

/// The ID of the note that marks such a scorecard.
const NOTE: &str = "note-practice";

/// Marks `card` as the scorecard of a practice, and removes the points of its checks.
pub fn mark(card: &mut Scorecard) {
    card.notes.push(msg!("note-practice"));
    for check in card.exercises.iter_mut().flat_map(|it| &mut it.checks) {
        check.points = None;
    }
}

/// Returns whether `card` has been [marked](mark).
pub fn is_marked(card: &Scorecard) -> bool {
    card.notes.iter().any(|it| it.id.as_deref() == Some(NOTE))
}

/// Says how many checks of the extensions of `exercise` pass.
pub(crate) fn summary(exercise: &ExerciseScore) -> String {
    tr!(
        "watch-extensions",
        passed = exercise.passed(),
        total = exercise.checks.len()
    )
}

/// Returns whether a check of `exercise` shows a mistake in written code. Extensions are optional, so
/// code that is not written is no failure to show.
pub fn has_wrong_result(exercise: &ExerciseScore) -> bool {
    let mut open = exercise.open();
    open.any(|check| failures::is_wrong_result(exercise, check))
}
