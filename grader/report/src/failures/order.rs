//! Orders the failures of an exercise, so that a report starts with the most informative failure.

use std::cmp::Reverse;

use moulinette_model::ids::CheckKind;
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::{CheckScore, ExerciseScore, RequirementScore};

use super::requirements::is_called_by;
use super::{Failure, group, has_threads, possible_requirements};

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
struct Rank {
    is_inconclusive: bool,
    is_not_run: bool,
    /// Whether the check is secret, so that the report can say nothing about the failure.
    is_secret: bool,
    /// Whether the check is a budget. Wrong results should be fixed before performance.
    is_budget: bool,
    is_minor_lint: bool,
    /// Whether the check hangs, and checks of unrelated requirements hang too. A check that gave a
    /// wrong answer is then a better clue to the bug than this check.
    is_one_of_many_hangs: bool,
    /// Whether the counterexample has threads, although it fails with no preemption. A sequential
    /// counterexample then shows the same bug more simply.
    has_needless_threads: bool,
    /// Whether the failure is unrelated to the cap. That is so if the check is not critical, and no
    /// failed critical check tests the same requirement or calls the function that this requirement
    /// is about.
    is_unrelated_to_cap: bool,
    is_race: bool,
    has_several_requirements: bool,
}

/// The facts about a whole exercise that are needed to compute the [`Rank`] of each failure.
struct Ranking<'c> {
    exercise: &'c ExerciseScore,
    /// Whether failures that may explain the cap are shown before the other failures.
    favours_critical: bool,
    /// The requirements that the failed critical checks test, or whose functions these checks call.
    critical_requirements: Vec<&'c RequirementScore>,
    /// Whether some requirement is tested by every check that hangs.
    hangs_share_a_requirement: bool,
}

impl<'c> Ranking<'c> {
    /// Collects the facts about all checks of `exercise` that decide the order in which its
    /// failures are shown. With `favours_critical`, the failures that may explain a failed critical
    /// check come first.
    fn new(exercise: &'c ExerciseScore, favours_critical: bool) -> Self {
        // A counterexample may also fail because it calls another requirement's function.
        let mut critical_requirements = Vec::new();
        for check in exercise.open().filter(|check| check.triggers_cap()) {
            critical_requirements.extend(possible_requirements(exercise, check));
            for requirement in &exercise.requirements {
                if is_called_by(requirement, check) {
                    critical_requirements.push(requirement);
                }
            }
        }

        // Keep the requirements that every hanging check tests. If there is one, the hangs point to
        // that requirement. A check "hangs" if it runs out of time or of another resource.
        let mut shared = Vec::from_iter(&exercise.requirements);
        for check in exercise.open().filter(|check| hangs(check)) {
            let tested = possible_requirements(exercise, check);
            shared.retain(|requirement| tested.contains(requirement));
        }

        Self {
            exercise,
            favours_critical,
            critical_requirements,
            hangs_share_a_requirement: !shared.is_empty(),
        }
    }

    fn rank(&self, failure: &Failure<'c>) -> Rank {
        let check = failure.first();
        let tested = possible_requirements(self.exercise, check);
        let is_critical = self.favours_critical && failure.is_critical();
        let may_explain_cap =
            matches!(tested.as_slice(), [only] if self.critical_requirements.contains(only));

        let is_race = check.reason.as_ref().is_some_and(|reason| reason.is_race);

        Rank {
            is_inconclusive: failure.is_inconclusive(),
            is_not_run: check.verdict == Verdict::NotRun,
            is_secret: check.secret,
            is_budget: check.id.kind() == CheckKind::Budget,
            is_minor_lint: check.id.kind() == CheckKind::Lint && !is_critical,
            is_one_of_many_hangs: hangs(check)
                && !tested.is_empty()
                && !self.hangs_share_a_requirement,
            has_needless_threads: has_threads(check) && !is_race,
            is_unrelated_to_cap: self.favours_critical && !is_critical && !may_explain_cap,
            is_race,
            has_several_requirements: tested.len() > 1,
        }
    }
}

/// Returns whether the submission gave no answer in `check`, because it ran out of time or of
/// another resource. Budgets do not count.
fn hangs(check: &CheckScore) -> bool {
    let is_budget = check.id.kind() == CheckKind::Budget;
    !is_budget && matches!(check.verdict, Verdict::TimedOut | Verdict::Exhausted)
}

/// Returns the failures of `exercise` in the order in which to fix them. A failure is a group of
/// checks with the same cause. Failures are sorted by [`Rank`], then by the length of the
/// counterexample, shortest first, then by their number of checks, most first.
pub(crate) fn by_priority(exercise: &ExerciseScore) -> Vec<Failure<'_>> {
    let ranking = Ranking::new(exercise, exercise.cap.is_some());
    let mut failures = group(exercise);
    failures.sort_by_cached_key(|failure| {
        (
            ranking.rank(failure),
            counterexample_length(failure),
            Reverse(failure.checks.len()),
            !failure.is_critical(),
        )
    });
    failures
}

/// Returns a sort key for the shortest counterexample of `failure`: its number of steps, and the
/// length of their text. A failure without a counterexample sorts last.
fn counterexample_length(failure: &Failure<'_>) -> (usize, usize) {
    let mut shortest = (usize::MAX, 0);
    for check in &failure.checks {
        let Some(example) = &check.counterexample else {
            continue;
        };

        // Among counterexamples with equally many steps, the shorter text has fewer calls.
        let text_length = example.steps.iter().map(|step| step.call.len()).sum();
        shortest = shortest.min((example.steps.len(), text_length));
    }
    shortest
}

/// Groups the failures of `exercise` into the sections of a report. A *failure* is a group of
/// checks with the same cause, and a *section* has the failures about the same requirements.
///
/// The sections are sorted by the [`Rank`] of their first failure, which puts the most informative
/// failure first, then by the number of steps of its counterexample, and then by the position of
/// their requirement in the statement.
pub(crate) fn sections(exercise: &ExerciseScore) -> Vec<Section<'_>> {
    // If a critical check did not pass, the points are capped. Failures that are related to that
    // check then rank before unrelated failures.
    let ranking = Ranking::new(exercise, exercise.failed_critical());
    let mut failures = group(exercise);
    failures.sort_by_cached_key(|failure| {
        let (step_count, _) = counterexample_length(failure);
        (ranking.rank(failure), step_count, !failure.is_critical())
    });

    let mut sections: Vec<Section<'_>> = Vec::new();
    for failure in failures {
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

    sections.sort_by_cached_key(|section| {
        let mut requirements = exercise.requirements.iter();
        let position = requirements.position(|it| Some(it) == section.requirement);
        let (step_count, _) = counterexample_length(&section.failures[0]);
        (
            ranking.rank(&section.failures[0]),
            step_count,
            position.unwrap_or(usize::MAX),
        )
    });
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
