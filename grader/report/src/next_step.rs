//! The one rule by which all reports choose what a student should do next.
//!
//! A wrong result of written code comes first. Without a wrong result, the next step is to write the
//! unfinished functions of the current stage. Any other failure comes last. A compile error or a
//! missing completion precedes all of this.

use std::collections::BTreeSet;

use moulinette_model::language::unwrap_lines;
use moulinette_model::locale::{self, tr};
use moulinette_model::run_results::UnwrittenFunction;
use moulinette_score::scorecard::{CheckScore, ExerciseScore};

use crate::failures::{self, Failure, lacks_code, location};
use crate::stages;

/// The thing that a report on graded work starts with.
pub(crate) enum NextStep<'c> {
    /// Mend this failure.
    Fix(Failure<'c>),
    /// Write these functions, each given with its place.
    Write(Vec<String>),
}

/// Returns the next step, or `None` if no check of `exercise` has failed.
pub(crate) fn choose(exercise: &ExerciseScore) -> Option<NextStep<'_>> {
    let failure = failures::by_priority(exercise).into_iter().next()?;
    let functions = list_unfinished(exercise);

    if failures::is_wrong_result(exercise, failure.first()) || functions.is_empty() {
        Some(NextStep::Fix(failure))
    } else {
        Some(NextStep::Write(functions))
    }
}

/// Returns the number of the current stage, with the stage's sentence. If the next step is to fix
/// another stage, the text says so instead.
pub(crate) fn describe_stage(exercise: &ExerciseScore) -> Option<String> {
    let index = stages::find_current(exercise)?;
    let stage = &exercise.stages[index];

    let text = match find_shown_check(exercise) {
        Some(check) if !stages::is_about(exercise, check, stage) => tr!("stage-fix-first"),
        _ => unwrap_lines(stage.text.get(locale::current())),
    };
    Some(tr!(
        "stage-current",
        number = index + 1,
        total = exercise.stages.len(),
        text = text
    ))
}

/// Returns the check whose failure a report on `exercise` starts with, if it starts with a failure.
pub fn find_shown_check(exercise: &ExerciseScore) -> Option<&CheckScore> {
    let shows_other_problem = !exercise.errors.is_empty() || exercise.missing_completion.is_some();
    match choose(exercise)? {
        NextStep::Fix(failure) if !shows_other_problem => Some(failure.first()),
        _ => None,
    }
}

/// Returns the name and the place of each function to write now.
pub(crate) fn list_unfinished(exercise: &ExerciseScore) -> Vec<String> {
    let current = stages::find_current(exercise);

    // Placeholders that cost no check are optional work.
    if current.is_none() && !exercise.open().any(|it| lacks_code(exercise, it)) {
        return Vec::new();
    }

    let open_tests = stages::list_open_tests(exercise);
    let is_reached = |function: &UnwrittenFunction| exercise.open().any(|it| reaches(it, function));
    let is_due =
        |function: &UnwrittenFunction| match stages::find_stage_of(exercise, &function.name) {
            Some(stage) if current.is_some_and(|current| stage > current) => {
                open_tests.iter().any(|test| reaches(test, function))
            }
            // A function outside all stages is a helper, or belongs to an extension.
            None if !exercise.stages.is_empty() => is_reached(function),
            _ => !function.is_partial || is_reached(function),
        };

    // A function that no check has reached comes last, since it may be optional.
    let mut functions = Vec::from_iter(exercise.unwritten.iter().filter(|it| is_due(it)));
    functions.sort_by_cached_key(|it| !is_reached(it));

    let mut listed = BTreeSet::new();
    functions.retain(|it| listed.insert((&it.name, &it.location.file)));
    functions
        .iter()
        .map(|it| format!("{} ({})", it.name, it.location))
        .collect()
}

/// Returns whether `check` has failed at this placeholder of `function`.
fn reaches(check: &CheckScore, function: &UnwrittenFunction) -> bool {
    location(check) == Some(&function.location)
}
