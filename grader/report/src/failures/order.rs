//! Orders the failures of an exercise, so that a report starts with the most informative failure.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::locale::phrases::length_without_comments;
use moulinette_model::points::Points;
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::{CheckScore, ExerciseScore, RequirementScore};

use super::requirements::list_causes;
use super::{Failure, group, is_wrong_result, list_stages, possible_requirements};
use crate::reason::message;
use crate::{hangs, stages};

/// The characters that the response of a step is taken to have.
const RESPONSE_CHARS: usize = 40;
/// The largest [size](measure) of a counterexample that still fits a screen.
const MAX_SHORT_SIZE: usize = 1200;
/// The words by which a judge says that the submission does nothing.
const NO_PROGRESS: &str = "progress, because no fault occurs";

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
    /// The code made no progress, or ran out of time or of another resource.
    NoAnswer,
}

/// The efforts that it takes to follow a failure, from the least to the greatest.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Effort {
    Low,
    /// The counterexample exceeds a screen, or there is neither a counterexample nor an answer.
    High,
    /// A public test timed out, and the student has to search for the call.
    Search,
}

/// The sort key of a failed check. The first field is the strongest reason to show a check later.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    urgency: Urgency,
    effort: Effort,
    /// The points that the check's criterion has lost. The cap counts as all points.
    loss: Reverse<Points>,
    /// Whether the failure is only about stages after the current stage.
    is_ahead: bool,
    clue: Clue,
    is_not_critical: bool,
    /// The [size](measure) of the counterexample. A failure without a counterexample sorts last.
    size: usize,
    /// The number of requirements that the failure can be about.
    requirements: usize,
}

/// Ranks the failed checks of one exercise.
pub(crate) struct Ranking<'c> {
    exercise: &'c ExerciseScore,
    /// The IDs of the requirements of the wrong results that cap the mark.
    capping: BTreeSet<&'c String>,
    /// The failures from which those wrong results may follow.
    causes: BTreeSet<&'c CheckId>,
    /// The index of the stage that the student is working on.
    current_stage: Option<usize>,
}

impl<'c> Ranking<'c> {
    pub(crate) fn new(exercise: &'c ExerciseScore) -> Self {
        let mut capping = BTreeSet::new();
        let mut causes = BTreeSet::new();
        for check in exercise.open() {
            if !check.triggers_cap() || !is_wrong_result(exercise, check) {
                continue;
            }

            let requirements = possible_requirements(exercise, check);
            capping.extend(requirements.into_iter().map(|it| &it.id));
            causes.extend(list_causes(exercise, check).into_iter().map(|it| &it.id));
        }

        Self {
            exercise,
            capping,
            causes,
            current_stage: stages::find_current(exercise),
        }
    }

    /// Returns the kind of the failure of `check`. A timeout that names its call stands in for the
    /// public tests that timed out without a call, and so is as urgent as these tests.
    pub(crate) fn urgency(&self, check: &CheckScore) -> Urgency {
        let own = self.own_urgency(check);
        if !hangs::names_call(check) {
            return own;
        }

        let tests = self.exercise.open().filter(|it| hangs::lacks_call(it));
        tests.map(|it| self.own_urgency(it)).fold(own, Urgency::min)
    }

    fn own_urgency(&self, check: &CheckScore) -> Urgency {
        let exercise = self.exercise;
        if is_wrong_result(exercise, check) && list_causes(exercise, check).is_empty() {
            let is_behind_cap = self.is_about_cap(check) || self.causes.contains(&check.id);
            return if is_behind_cap {
                Urgency::CappingBug
            } else {
                Urgency::Bug
            };
        }

        let stage = self.current_stage.map(|index| &exercise.stages[index]);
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
        let requirements = possible_requirements(self.exercise, check);
        check.triggers_cap() || requirements.iter().any(|it| self.capping.contains(&it.id))
    }

    fn rank(&self, check: &CheckScore) -> Rank {
        let clue = find_clue(check);
        let size = measure(check);
        let effort = match size {
            _ if hangs::lacks_call(check) => Effort::Search,
            Some(size) if size > MAX_SHORT_SIZE => Effort::High,
            None if clue == Clue::NoAnswer => Effort::High,
            _ => Effort::Low,
        };

        let first_stage = list_stages(self.exercise, check).first().copied();
        let current = self.current_stage;

        Rank {
            urgency: self.urgency(check),
            effort,
            loss: Reverse(self.loss(check)),
            is_ahead: current.is_some() && first_stage > current,
            clue,
            is_not_critical: !check.triggers_cap(),
            size: size.unwrap_or(usize::MAX),
            requirements: possible_requirements(self.exercise, check).len().max(1),
        }
    }
}

fn find_clue(check: &CheckScore) -> Clue {
    match (check.verdict, check.reason.as_deref()) {
        (Verdict::TimedOut | Verdict::Exhausted, _) => Clue::NoAnswer,
        _ if message(check).contains(NO_PROGRESS) => Clue::NoAnswer,
        (_, Some(reason)) if reason.is_race => Clue::Race,
        (_, Some(reason)) if !reason.turns.is_empty() => Clue::NeedlessThreads,
        _ => Clue::WrongAnswer,
    }
}

/// Estimates the characters of the counterexample of `check`. Comments and responses are not
/// measured, because they are translated, and every language must get the same order.
fn measure(check: &CheckScore) -> Option<usize> {
    let steps = check.counterexample.as_ref()?.steps.iter();
    let sizes = steps.map(|step| length_without_comments(&step.call) + RESPONSE_CHARS);
    Some(sizes.sum())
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
