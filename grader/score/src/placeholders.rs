//! Finds the checks that no declaration or crate can make pass, because a function is unwritten.
//!
//! Only the exercise's `needed_by` lists say that a check needs a function. A check that no list
//! selects may pass, so an upper bound without the listed checks is still a true bound.

use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::result::ExerciseResult;

/// Returns whether the placeholders of `result` keep the check `id` from earning its points.
pub(crate) fn prevent_pass(result: &ExerciseResult<'_>, id: &CheckId) -> bool {
    if needs_placeholder(result, id) {
        return true;
    }
    if id.kind() != CheckKind::Budget {
        return false;
    }

    let needed_checks = result.rubric.needed_by(id);
    needed_checks.iter().any(|it| needs_placeholder(result, it))
}

fn needs_placeholder(result: &ExerciseResult<'_>, id: &CheckId) -> bool {
    let Some(check) = result.checks.iter().find(|check| check.id == *id) else {
        return false;
    };

    let mut functions = result.exercise.listed_functions();
    functions.any(|(name, it)| result.placeholders.contains(name) && it.is_needed_by(check))
}
