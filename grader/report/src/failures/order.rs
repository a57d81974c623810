//! Orders the failures of an exercise, so that a report starts with the most informative failure.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use moulinette_model::ids::CheckKind;
use moulinette_model::run_results::Counterexample;
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::{CheckScore, ExerciseScore, RequirementScore};

use super::{Failure, group, is_wrong_result, lacks_code, possible_requirements};
use crate::stages;

/// A group of failures that are about the same requirement or invariant.
pub struct Section<'c> {
    /// The requirement that the failures are about. `None` if their checks test no requirement, or
    /// test several and the broken one is not known.
    pub(crate) requirement: Option<&'c RequirementScore>,
    /// The failures; never empty.
    pub(crate) failures: Vec<Failure<'c>>,
}

/// The sort key that orders failures in a report. Each field is a reason to show a failure later,
/// and the fields are ordered from the strongest reason to the weakest.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Rank {
    is_no_wrong_result: bool,
    /// Whether the check is neither a wrong result nor a test of the current stage.
    is_outside_stage: bool,
    is_inconclusive: bool,
    is_not_run: bool,
    /// Whether the check is secret, so that the report can say nothing about the failure.
    is_secret: bool,
    /// Whether the check is about a stage after the current stage.
    is_ahead: bool,
    /// Whether the check is not [about the main subject](is_about_main_subject).
    is_side_part: bool,
    is_lint: bool,
    /// Whether the check is a budget. Wrong results should be fixed before performance.
    is_budget: bool,
    /// Whether the check needs an unwritten function, which is no news to the student.
    is_unwritten: bool,
    /// Whether the code ran out of time or of another resource. A wrong answer is a better clue.
    gives_no_answer: bool,
    /// Whether the counterexample has threads, although it fails with no preemption. A sequential
    /// counterexample then shows the same bug more simply.
    has_needless_threads: bool,
    is_race: bool,
    /// The number of requirements that the failure can be about. The fewer requirements and the
    /// smaller the extent, the more *local* the failure is.
    requirements: usize,
    /// In unfinished work, the place of the failure's requirement in the statement. A fault often
    /// shows in the checks of later requirements too.
    position: Option<usize>,
    /// The [`extent`] of the counterexample. A failure without a counterexample sorts last.
    extent: (usize, usize),
}

/// Returns the sort key of the failed `check`.
pub(super) fn rank(exercise: &ExerciseScore, check: &CheckScore) -> Rank {
    let reason = check.reason.as_ref();
    let has_threads = reason.is_some_and(|it| !it.turns.is_empty());
    let is_race = reason.is_some_and(|it| it.is_race);

    let is_wrong = is_wrong_result(exercise, check);
    let is_of_stage = stages::list_open_tests(exercise)
        .iter()
        .any(|it| it.id == check.id);

    let current_stage = stages::find_current(exercise);
    let requirements = possible_requirements(exercise, check);
    let mut stated = exercise.requirements.iter();
    let position = stated.position(|it| requirements.contains(&it));

    Rank {
        is_no_wrong_result: !is_wrong,
        is_outside_stage: !is_wrong && !is_of_stage,
        is_inconclusive: check.verdict == Verdict::Inconclusive,
        is_not_run: check.verdict == Verdict::NotRun,
        is_secret: check.secret,
        is_ahead: stages::find_last_stage(exercise, check) > current_stage,
        is_side_part: !is_about_main_subject(exercise, check),
        is_lint: check.id.kind() == CheckKind::Lint,
        is_budget: check.id.kind() == CheckKind::Budget,
        is_unwritten: lacks_code(exercise, check),
        gives_no_answer: matches!(check.verdict, Verdict::TimedOut | Verdict::Exhausted),
        has_needless_threads: has_threads && !is_race,
        is_race,
        requirements: requirements.len().max(1),
        position: current_stage.map(|_| position.unwrap_or(usize::MAX)),
        extent: check
            .counterexample
            .as_ref()
            .map_or((usize::MAX, 0), extent),
    }
}

/// Returns whether `check` caps the mark. In unfinished work, it is enough to share a requirement
/// with a wrong result that caps the mark or fails a stage.
fn is_about_main_subject(exercise: &ExerciseScore, check: &CheckScore) -> bool {
    if check.triggers_cap() || stages::find_current(exercise).is_none() {
        return check.triggers_cap();
    }

    let requirements = possible_requirements(exercise, check);
    let shares_requirement = |other: &CheckScore| {
        let of_other = possible_requirements(exercise, other);
        of_other.iter().any(|it| requirements.contains(it))
    };

    let is_in_stage = |it: &CheckScore| exercise.stages.iter().any(|stage| stage.has_test(&it.id));
    let mut main_failures = exercise
        .open()
        .filter(|it| it.triggers_cap() || is_in_stage(it))
        .filter(|it| !lacks_code(exercise, it));
    main_failures.any(shares_requirement)
}

/// Counts the things that the reader of `example` must examine: its steps and the different
/// functions that they call. The number of functions follows, to break a tie.
///
/// Either count alone would favour a cluster over a single node. One step of a cluster can call
/// many functions, and many steps that set up a cluster can call the same function.
fn extent(example: &Counterexample) -> (usize, usize) {
    let mut functions = BTreeSet::new();
    for step in &example.steps {
        for (bracket, _) in step.call.match_indices('(') {
            let mut words = step.call[..bracket].rsplit(|c: char| !c.is_alphanumeric() && c != '_');
            functions.extend(
                words
                    .next()
                    .filter(|name| name.starts_with(char::is_lowercase)),
            );
        }
    }
    (example.steps.len() + functions.len(), functions.len())
}

/// Returns the failures of `exercise` in the order in which to fix them. A failure is a group of
/// checks with the same cause. Failures are sorted by [`Rank`], then by their number of checks,
/// most first.
pub(crate) fn by_priority(exercise: &ExerciseScore) -> Vec<Failure<'_>> {
    let mut failures = group(exercise);
    failures.sort_by_cached_key(|it| (rank(exercise, it.first()), Reverse(it.checks.len())));
    failures
}

/// Groups the failures of `exercise` into the sections of a report, in the order of
/// [`by_priority`]. A *section* has the failures about the same requirements.
pub(crate) fn sections(exercise: &ExerciseScore) -> Vec<Section<'_>> {
    let mut sections: Vec<Section<'_>> = Vec::new();
    for failure in by_priority(exercise) {
        let known = sections
            .iter_mut()
            .find(|section| have_same_subject(exercise, &section.failures[0], &failure));
        match known {
            Some(section) => section.failures.push(failure),
            None => sections.push(Section {
                requirement: failure.requirement(exercise),
                failures: vec![failure],
            }),
        }
    }
    sections
}

/// Returns whether two failures belong in one section of a report. The failures must be about the
/// same requirements. If there are several such requirements, the failures must also break the same
/// invariant.
fn have_same_subject<'c>(
    exercise: &'c ExerciseScore,
    left: &Failure<'c>,
    right: &Failure<'c>,
) -> bool {
    let tested = possible_requirements(exercise, left.first());
    if tested != possible_requirements(exercise, right.first()) {
        return false;
    }
    tested.len() < 2 || left.invariant(exercise) == right.invariant(exercise)
}
