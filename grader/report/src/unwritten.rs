//! Chooses the unwritten functions that a student should write now.

use std::collections::BTreeSet;

use moulinette_model::run_results::UnwrittenFunction;
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::{CheckScore, ExerciseScore};

use crate::failures::{lacks_code, location};
use crate::stages;

/// The functions to write now.
pub(crate) struct DueFunctions<'c> {
    /// The functions, each once. A function that no check needs comes last, as it may be optional.
    pub(crate) functions: Vec<&'c UnwrittenFunction>,
    /// The index of the stage of these functions, if that stage is known.
    pub(crate) stage: Option<usize>,
    /// Whether the current stage needs any of the functions.
    pub(crate) blocks_stage: bool,
}

impl<'c> DueFunctions<'c> {
    /// Returns the functions of the current stage, and the functions that a failed check needs. The
    /// functions of later stages wait until the current stage is written, and the student has come
    /// to their stage.
    pub(crate) fn find(exercise: &'c ExerciseScore) -> Self {
        let current = stages::find_current(exercise);
        let stage_of = |it: &UnwrittenFunction| stages::find_stage_of(exercise, &it.name);

        let mut functions = Vec::from_iter(&exercise.unwritten);
        let blocks_stage = functions.iter().any(|it| is_of_current_stage(exercise, it));
        let last_stage = match current {
            Some(current) if blocks_stage => current,
            _ => stages::find_furthest(exercise),
        };

        functions.retain(|function| {
            let is_ahead = stage_of(function).is_some_and(|stage| stage > last_stage);
            is_of_current_stage(exercise, function)
                || (!is_ahead && seems_to_cost_a_check(exercise, function))
        });
        functions.sort_by_cached_key(|it| !stops_any_check(exercise, it));

        let mut listed = BTreeSet::new();
        functions.retain(|it| listed.insert((&it.name, &it.location.file)));

        // A function may belong to several stages, and then its tests tell the unwritten part.
        let is_held_up = |index: &usize| {
            let tests = stages::list_open_tests(exercise, Some(*index));
            let is_stopped =
                |test: &&CheckScore| functions.iter().any(|it| has_stopped_at(test, it));
            tests.iter().any(is_stopped)
        };
        let held_up = (0..exercise.stages.len()).find(is_held_up);
        let first_stage = held_up.or(functions.iter().filter_map(|it| stage_of(it)).min());

        Self {
            functions,
            stage: if blocks_stage { current } else { first_stage },
            blocks_stage,
        }
    }

    /// Returns whether `check` has failed for lack of one of the functions.
    pub(crate) fn are_needed_by(&self, check: &CheckScore) -> bool {
        self.functions.iter().any(|it| has_stopped_at(check, it))
    }

    /// Returns the name and the place of each function.
    pub(crate) fn describe(&self) -> Vec<String> {
        let describe = |it: &&UnwrittenFunction| format!("{} ({})", it.name, it.location);
        self.functions.iter().map(describe).collect()
    }
}

/// Returns whether the current stage lists `function`, or has a test that needs `function`.
fn is_of_current_stage(exercise: &ExerciseScore, function: &UnwrittenFunction) -> bool {
    let current = stages::find_current(exercise);
    let open_tests = stages::list_open_tests(exercise, current);
    if open_tests.iter().any(|test| has_stopped_at(test, function)) {
        return true;
    }

    let stage = stages::find_stage_of(exercise, &function.name);
    let is_listed = current.is_some() && stage == current;
    is_listed && (stops_any_check(exercise, function) || is_required_stub(exercise, function))
}

/// Returns whether a check has stopped at `function`, or would probably stop there after passing
/// an earlier placeholder.
fn seems_to_cost_a_check(exercise: &ExerciseScore, function: &UnwrittenFunction) -> bool {
    if stops_any_check(exercise, function) {
        return true;
    }
    if !is_required_stub(exercise, function) {
        return false;
    }
    if exercise.stages.is_empty() {
        return exercise.open().any(|check| lacks_code(exercise, check));
    }

    // A check stops at its first placeholder, and then misses the other methods of that type. A
    // stage cannot list the methods of a type that the student has named.
    let is_unlisted = |it: &UnwrittenFunction| stages::find_stage_of(exercise, &it.name).is_none();
    let is_stopping_sibling = |other: &UnwrittenFunction| {
        type_of(other) == type_of(function)
            && is_unlisted(other)
            && stops_any_check(exercise, other)
    };
    let is_method = type_of(function).is_some();
    is_method && is_unlisted(function) && exercise.unwritten.iter().any(is_stopping_sibling)
}

/// Returns whether a check that counts has stopped at `function`.
fn stops_any_check(exercise: &ExerciseScore, function: &UnwrittenFunction) -> bool {
    exercise.open().any(|check| has_stopped_at(check, function))
}

/// Returns whether the whole body of `function` is a placeholder, and nothing shows that `function`
/// is optional. A function is taken as optional if a voided check has stopped at it.
fn is_required_stub(exercise: &ExerciseScore, function: &UnwrittenFunction) -> bool {
    let earns_nothing = exercise
        .voided
        .iter()
        .any(|it| has_stopped_at(&it.check, function));
    !function.is_partial && !earns_nothing
}

/// Returns whether `check` has failed at this placeholder of `function`, or could not run without
/// `function`.
fn has_stopped_at(check: &CheckScore, function: &UnwrittenFunction) -> bool {
    if check.verdict == Verdict::Unwritten {
        return check.detail.contains(&format!("`{}`", function.name));
    }
    location(check) == Some(&function.location)
}

fn type_of(function: &UnwrittenFunction) -> Option<&str> {
    Some(function.name.rsplit_once("::")?.0)
}
