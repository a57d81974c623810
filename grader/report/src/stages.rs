//! Finds out how far the work has come in the order of work, and which failures must wait.

use moulinette_model::stage::{WorkStage, selects_function};
use moulinette_score::scorecard::{CheckScore, ExerciseScore};

use crate::hangs;

/// Returns the index of the *current* stage: the first stage whose public tests do not all pass.
///
/// The code of a later stage may make an earlier test hang. Such a test does not reopen its stage if
/// another check names the call that hangs.
pub(crate) fn find_current(exercise: &ExerciseScore) -> Option<usize> {
    let last_finished = find_last_finished(exercise);
    let is_call_known = exercise.open().any(hangs::names_call);

    (0..exercise.stages.len()).find(|&index| {
        let excuses_hangs = is_call_known && Some(index) < last_finished;
        let is_excused = |test| excuses_hangs && hangs::lacks_call(test);

        let mut tests = tests_of(exercise, &exercise.stages[index]);
        tests.any(|it| !it.verdict.is_pass() && !is_excused(it))
    })
}

/// Returns the index of the last stage that the student can have come to: the current stage, or
/// else the stage after the last finished stage. Students may skip a test that fails.
pub(crate) fn find_furthest(exercise: &ExerciseScore) -> usize {
    let current = find_current(exercise).unwrap_or(exercise.stages.len());
    current.max(find_last_finished(exercise).map_or(0, |index| index + 1))
}

/// Returns the index of the last stage that has tests and passes all its tests.
fn find_last_finished(exercise: &ExerciseScore) -> Option<usize> {
    let is_finished = |stage: &WorkStage| {
        let mut tests = tests_of(exercise, stage).peekable();
        tests.peek().is_some() && tests.all(|it| it.verdict.is_pass())
    };
    exercise.stages.iter().rposition(is_finished)
}

/// Returns the tests of the stage `index` that do not pass. Without a stage, there are none.
pub(crate) fn list_open_tests(exercise: &ExerciseScore, index: Option<usize>) -> Vec<&CheckScore> {
    let Some(index) = index else {
        return Vec::new();
    };
    let tests = tests_of(exercise, &exercise.stages[index]);
    tests.filter(|it| !it.verdict.is_pass()).collect()
}

/// Returns the index of the first stage that lists the function `name`.
pub(crate) fn find_stage_of(exercise: &ExerciseScore, name: &str) -> Option<usize> {
    let mut stages = exercise.stages.iter();
    stages.position(|stage| {
        stage
            .functions
            .iter()
            .any(|entry| selects_function(entry, name))
    })
}

/// Returns the indices of the stages of `check`, whose failure is about the requirement `subject`.
pub(crate) fn list_stages_of(
    exercise: &ExerciseScore,
    check: &CheckScore,
    subject: Option<&String>,
) -> Vec<usize> {
    let mut indices = Vec::from_iter(0..exercise.stages.len());
    if check.id.kind().is_test() {
        indices.retain(|index| exercise.stages[*index].has_test(&check.id));
        return indices;
    }

    let tests_subject = |stage| list_subjects(exercise, stage).any(|id| Some(id) == subject);
    indices.retain(|index| tests_subject(&exercise.stages[*index]));

    // A requirement may have no public test.
    if indices.is_empty() {
        let mut stages = exercise.stages.iter();
        indices.extend(stages.rposition(|stage| calls_function_of(check, stage)));
    }
    indices
}

/// Returns whether the counterexample of `check` names a function of `stage`, and its type.
pub(crate) fn calls_function_of(check: &CheckScore, stage: &WorkStage) -> bool {
    stage.functions.iter().any(|it| calls_function(check, it))
}

/// Returns whether the counterexample of `check` names the function at `path`, and its type.
pub(crate) fn calls_function(check: &CheckScore, path: &str) -> bool {
    let steps = check.counterexample.iter().flat_map(|it| &it.steps);
    let calls = String::from_iter(steps.map(|step| step.call.as_str()));

    let (owner, function) = path.rsplit_once("::").unwrap_or(("", path));
    calls.contains(owner) && calls.contains(&format!("{function}("))
}

/// Returns whether the student has just passed the tests of the stage `index`, and has written
/// nothing of the next stage.
pub(crate) fn has_just_left(exercise: &ExerciseScore, index: usize) -> bool {
    let next = index + 1;
    if find_current(exercise) != Some(next) || find_furthest(exercise) != next {
        return false;
    }

    let has_stub = |entry: &String| {
        let mut stubs = exercise.unwritten.iter().filter(|it| !it.is_partial);
        stubs.any(|stub| selects_function(entry, &stub.name))
    };
    exercise.stages[next].functions.iter().all(has_stub)
}

/// Returns whether `check` cannot be expected to pass yet, because its stage has not begun.
///
/// A hidden check may be about several stages. Such a check waits if none of these stages has begun,
/// or if a stage that has not begun is to extend a written function.
pub(crate) fn awaits_stage(exercise: &ExerciseScore, check: &CheckScore) -> bool {
    if find_current(exercise).is_none() {
        return false;
    }

    let furthest = find_furthest(exercise);
    let (begun, awaited): (Vec<usize>, Vec<usize>) = (0..exercise.stages.len())
        .filter(|index| is_about(exercise, check, &exercise.stages[*index]))
        .partition(|index| has_begun(exercise, *index, furthest));

    let extends_function = |index: usize| {
        let mut entries = exercise.stages[index].functions.iter();
        entries.any(|entry| find_stage_of(exercise, entry).is_some_and(|first| first < index))
    };
    let has_only_awaited_stages = begun.is_empty() && !awaited.is_empty();
    has_only_awaited_stages || awaited.into_iter().any(extends_function)
}

/// Returns whether `check` is a test of `stage`, or a hidden check of such a test's requirement.
fn is_about(exercise: &ExerciseScore, check: &CheckScore, stage: &WorkStage) -> bool {
    if check.id.kind().is_test() {
        return stage.has_test(&check.id);
    }

    list_subjects(exercise, stage).any(|id| check.requirements.contains(id))
}

/// Returns the first requirement of each test of `stage`. A test only uses its other requirements.
fn list_subjects<'c>(
    exercise: &'c ExerciseScore,
    stage: &'c WorkStage,
) -> impl Iterator<Item = &'c String> {
    tests_of(exercise, stage).filter_map(|it| it.requirements.first())
}

/// Returns whether the student has worked on the stage `index`. Students may skip ahead.
fn has_begun(exercise: &ExerciseScore, index: usize, furthest: usize) -> bool {
    let stage = &exercise.stages[index];
    let mut new_entries = Vec::from_iter(&stage.functions);
    new_entries.retain(|entry| find_stage_of(exercise, entry) == Some(index));

    // An entry `Type::*` never counts as unwritten, since the written methods are not known here.
    let stubs = || exercise.unwritten.iter().filter(|it| !it.is_partial);
    let is_stub = |entry: &&String| stubs().any(|it| it.name == **entry);
    let is_untouched = !new_entries.is_empty() && new_entries.iter().all(is_stub);

    let passes_a_test = tests_of(exercise, stage).any(|it| it.verdict.is_pass());
    !is_untouched && (index <= furthest || passes_a_test)
}

fn tests_of<'c>(
    exercise: &'c ExerciseScore,
    stage: &'c WorkStage,
) -> impl Iterator<Item = &'c CheckScore> {
    exercise
        .checks
        .iter()
        .filter(|check| stage.has_test(&check.id))
}
