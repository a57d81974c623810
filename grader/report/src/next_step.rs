//! The one rule by which all reports choose what a student should do next.
//!
//! A bug that caps the mark comes first, then the unwritten functions of the current stage, and then
//! the bug or the functions that cost most. `failures/order.rs` chooses among the failures. A compile
//! error or a missing completion precedes all of this.

use moulinette_model::language::unwrap_lines;
use moulinette_model::locale::{self, tr};
use moulinette_score::scorecard::{CheckScore, ExerciseScore};

use crate::failures::{self, Failure, Ranking, Urgency};
use crate::stages;
use crate::unwritten::DueFunctions;

/// The thing that a report on graded work starts with.
pub(crate) enum NextStep<'c> {
    /// Mend this failure.
    Fix(Failure<'c>),
    /// Write these functions.
    Write(DueFunctions<'c>),
}

/// Returns the next step, or `None` if no check of `exercise` has failed.
pub(crate) fn choose(exercise: &ExerciseScore) -> Option<NextStep<'_>> {
    list(exercise).into_iter().next()
}

/// Returns the next step. If the work has both a bug and functions to write, the other step follows.
pub(crate) fn list(exercise: &ExerciseScore) -> Vec<NextStep<'_>> {
    let Some(failure) = failures::by_priority(exercise).into_iter().next() else {
        return Vec::new();
    };
    let due = DueFunctions::find(exercise);
    if due.functions.is_empty() {
        return vec![NextStep::Fix(failure)];
    }

    let ranking = Ranking::new(exercise);
    let check = failure.first();
    let costs_more = |other: &CheckScore| ranking.loss(other) >= ranking.loss(check);

    // A student who follows the order of work stays in a stage until its code passes.
    let stage = find_stage_of_failure(exercise, check);
    let keeps_stage = stage.is_some_and(|stage| stages::has_just_left(exercise, stage));

    let is_bug_first = match ranking.urgency(check) {
        Urgency::CappingBug => true,
        // Without stages, the unwritten functions may be all the rest of the exercise.
        Urgency::Bug if exercise.stages.is_empty() => true,
        Urgency::Bug if keeps_stage => true,
        Urgency::Bug => {
            let mut lacking = exercise.open().filter(|it| due.are_needed_by(it));
            !due.blocks_stage && !lacking.any(costs_more)
        }
        _ => return vec![NextStep::Write(due)],
    };

    if is_bug_first {
        vec![NextStep::Fix(failure), NextStep::Write(due)]
    } else {
        vec![NextStep::Write(due), NextStep::Fix(failure)]
    }
}

/// Returns the index of the stage of the next step, if that stage is known.
pub(crate) fn find_stage(exercise: &ExerciseScore) -> Option<usize> {
    match choose(exercise)? {
        NextStep::Fix(failure) => find_stage_of_failure(exercise, failure.first()),
        NextStep::Write(due) => due.stage,
    }
}

/// Returns the index of the stage in which to fix `check`. A failure may concern several stages, so
/// this is the latest of them that the student has reached. Returns `None` if the student has
/// reached none of them, or has finished all stages.
fn find_stage_of_failure(exercise: &ExerciseScore, check: &CheckScore) -> Option<usize> {
    let current = stages::find_current(exercise)?;
    let stages = failures::list_stages(exercise, check);
    stages.into_iter().rfind(|stage| *stage <= current)
}

/// Returns the number of the stage of the next step, with the stage's sentence.
pub(crate) fn describe_stage(exercise: &ExerciseScore) -> Option<String> {
    let index = find_stage(exercise)?;
    Some(tr!(
        "stage-current",
        number = index + 1,
        total = exercise.stages.len(),
        text = unwrap_lines(exercise.stages[index].text.get(locale::current()))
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
