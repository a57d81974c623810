//! Orders the failures of an exercise, so that a report starts with the most informative failure.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use moulinette_model::ids::CheckKind;
use moulinette_model::points::Points;
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::{CheckScore, ExerciseScore, RequirementScore};

use super::requirements::awaits_requirement;
use super::{Failure, group, is_wrong_result, possible_requirements};
use crate::stages;

/// The most characters of a counterexample that still fits a screen beside its reason.
const MAX_SHORT_CHARS: usize = 1000;

/// A group of failures that are about the same requirement or invariant.
pub struct Section<'c> {
    /// The requirement that the failures are about. `None` if their checks test no requirement, or
    /// test several and the broken one is not known.
    pub(crate) requirement: Option<&'c RequirementScore>,
    /// The failures; never empty.
    pub(crate) failures: Vec<Failure<'c>>,
}

/// The kinds of failures, from the most urgent to the least urgent.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Urgency {
    /// A wrong result that caps the mark, or that breaks a requirement behind such a result.
    CappingBug,
    /// Any other wrong result of written code.
    Bug,
    /// A test of the current stage that lacks code.
    StageTest,
    /// A check that waits for unwritten code, for a later stage or for another requirement.
    Waiting,
    Budget,
    Lint,
    /// A check about whose failure the report may say nothing.
    Secret,
    NotRun,
    Inconclusive,
}

/// The ways in which a check fails, from the best clue to the worst clue.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Clue {
    WrongAnswer,
    Race,
    /// The counterexample has threads, although it fails with no preemption.
    NeedlessThreads,
    /// The code ran out of time or of another resource.
    NoAnswer,
}

/// The sort key of a failed check. The first field is the strongest reason to show a check later.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    urgency: Urgency,
    /// Whether the counterexample does not fit a screen.
    is_long: bool,
    /// The points that the check's criterion has lost. The cap counts as all points.
    loss: Reverse<Points>,
    clue: Clue,
    is_not_critical: bool,
    /// The characters of the counterexample. A failure without a counterexample sorts last.
    size: usize,
}

/// Ranks the failed checks of one exercise.
pub(crate) struct Ranking<'c> {
    exercise: &'c ExerciseScore,
    /// The IDs of the requirements of the wrong results that cap the mark.
    capping: BTreeSet<&'c String>,
    /// The IDs of the requirements that the `capping` requirements build on.
    underlying: BTreeSet<&'c String>,
}

impl<'c> Ranking<'c> {
    pub(crate) fn new(exercise: &'c ExerciseScore) -> Self {
        let mut capping = BTreeSet::new();
        let mut underlying = BTreeSet::new();
        for check in exercise.open() {
            if !check.triggers_cap() || !is_wrong_result(exercise, check) {
                continue;
            }

            for requirement in possible_requirements(exercise, check) {
                capping.insert(&requirement.id);
                underlying.extend(&requirement.builds_on);
            }
        }

        Self {
            exercise,
            capping,
            underlying,
        }
    }

    /// Returns the kind of the failure of `check`.
    pub(crate) fn urgency(&self, check: &CheckScore) -> Urgency {
        let exercise = self.exercise;
        if is_wrong_result(exercise, check) && !awaits_requirement(exercise, check) {
            let is_behind_cap = self.is_about_cap(check) || self.tests(check, &self.underlying);
            return if is_behind_cap {
                Urgency::CappingBug
            } else {
                Urgency::Bug
            };
        }

        let stage = stages::find_current(exercise).map(|index| &exercise.stages[index]);
        match (check.verdict, check.id.kind()) {
            (Verdict::Inconclusive, _) => Urgency::Inconclusive,
            (Verdict::NotRun, _) => Urgency::NotRun,
            _ if check.secret => Urgency::Secret,
            _ if stage.is_some_and(|stage| stage.has_test(&check.id)) => Urgency::StageTest,
            (_, CheckKind::Budget) => Urgency::Budget,
            (_, CheckKind::Lint) => Urgency::Lint,
            _ => Urgency::Waiting,
        }
    }

    /// Returns the points that the criterion of `check` has lost. The cap counts as all points.
    pub(crate) fn loss(&self, check: &CheckScore) -> Points {
        if self.is_about_cap(check) {
            return Points::FULL;
        }

        let mut criteria = self.exercise.criteria.iter();
        match criteria.find(|it| Some(&it.id) == check.criterion.as_ref()) {
            Some(it) => it.points.possible.saturating_sub(it.points.earned),
            None => Points::ZERO,
        }
    }

    /// Returns whether `check` caps the mark, or shares a requirement with a wrong result that caps.
    fn is_about_cap(&self, check: &CheckScore) -> bool {
        check.triggers_cap() || self.tests(check, &self.capping)
    }

    /// Returns whether the failure of `check` can be about one of the requirements `ids`.
    fn tests(&self, check: &CheckScore, ids: &BTreeSet<&String>) -> bool {
        let requirements = possible_requirements(self.exercise, check);
        requirements.iter().any(|it| ids.contains(&it.id))
    }

    fn rank(&self, check: &CheckScore) -> Rank {
        let size = count_characters(check);
        Rank {
            urgency: self.urgency(check),
            is_long: size.is_some_and(|size| size > MAX_SHORT_CHARS),
            loss: Reverse(self.loss(check)),
            clue: find_clue(check),
            is_not_critical: !check.triggers_cap(),
            size: size.unwrap_or(usize::MAX),
        }
    }
}

fn find_clue(check: &CheckScore) -> Clue {
    match (check.verdict, check.reason.as_deref()) {
        (Verdict::TimedOut | Verdict::Exhausted, _) => Clue::NoAnswer,
        (_, Some(reason)) if reason.is_race => Clue::Race,
        (_, Some(reason)) if !reason.turns.is_empty() => Clue::NeedlessThreads,
        _ => Clue::WrongAnswer,
    }
}

/// Counts the characters of the calls and the responses in the counterexample of `check`.
fn count_characters(check: &CheckScore) -> Option<usize> {
    let steps = check.counterexample.as_ref()?.steps.iter();
    Some(steps.map(|it| it.call.len() + it.actual.len()).sum())
}

/// Returns the failures of `exercise` in the order in which to fix them. A failure is a group of
/// checks with the same cause. Failures and their checks are sorted by [`Rank`].
pub(crate) fn by_priority(exercise: &ExerciseScore) -> Vec<Failure<'_>> {
    let ranking = Ranking::new(exercise);

    let mut failures = group(exercise);
    for failure in &mut failures {
        failure.checks.sort_by_cached_key(|it| ranking.rank(it));
    }
    failures.sort_by_cached_key(|it| ranking.rank(it.first()));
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
