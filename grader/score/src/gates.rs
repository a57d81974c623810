//! Applies gates to a scorecard.
//!
//! A gate fails only if it would fail however the inconclusive checks turn out. It is met only if
//! it would be met however they turn out. Otherwise it is undecided, as it is if there is no
//! result to judge.
//!
//! Checks that wait for a missing completion or crate count as failed, so that deleting a stub or
//! naming an invented crate gains nothing.

use crate::overall::{Bound, lower_bound, round, unrounded_mean, upper_bound};
use crate::scorecard::{ExerciseScore, Scorecard, State};
use moulinette_model::exact::Exact;
use moulinette_model::gate::{Gate, GateCause, GateOutcome, GateResult};
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::rubric::Rubric;
use moulinette_model::rules::CourseRules;
use moulinette_model::verdict::Verdict;

/// The outcome of a gate for one exercise, or for one of its checks.
struct Part<'a> {
    outcome: GateOutcome,
    exercise: &'a ExerciseId,
    check: Option<&'a CheckId>,
}

/// Requires the mark to reach `threshold`, a percentage. `card` must come from scoring under `rules`,
/// without an adjustment.
pub fn fail_under(card: &Scorecard, threshold: f64, rules: &CourseRules) -> GateResult {
    let outcome = if card.mark.is_none() {
        GateOutcome::Undecided
    } else if reaches(card, lower_bound, threshold, rules) {
        GateOutcome::Met
    } else if reaches(card, gate_bound, threshold, rules) {
        GateOutcome::Undecided
    } else {
        GateOutcome::Failed
    };

    GateResult {
        gate: Gate::FailUnder(threshold),
        outcome,
        causes: Vec::new(),
    }
}

/// Requires that no critical check caps an exercise. An exercise that was not submitted fails all
/// critical checks of its rubric, so that removing faulty work does not help.
pub fn fail_on_critical<'r>(
    card: &Scorecard,
    rubric_of: impl Fn(&ExerciseId) -> &'r Rubric,
) -> GateResult {
    let mut parts = Vec::new();
    for exercise in &card.exercises {
        let rubric = rubric_of(&exercise.id);
        for check in &rubric.critical().checks {
            if !rubric.voided().contains_key(check) {
                parts.push(require_no_cap(exercise, check));
            }
        }
    }
    combine(Gate::FailOnCritical, parts)
}

/// Requires every check that passed in `baseline`, an earlier scorecard, to pass again in `card`.
/// An exercise that is no longer submitted fails all of its checks. Checks and exercises that were
/// not graded this time are left out.
pub fn baseline(card: &Scorecard, baseline: &Scorecard) -> GateResult {
    let mut parts = Vec::new();
    for before in &baseline.exercises {
        let Some(now) = card.exercise(&before.id) else {
            continue;
        };
        for check in &before.checks {
            if check.verdict == Verdict::Passed {
                parts.push(require_pass(now, &check.id));
            }
        }
    }
    combine(Gate::Baseline, parts)
}

/// Makes a gate fail if an exercise has compile errors that the rubric only penalises. The mark of
/// such work can be high, although cargo cannot build the work.
pub fn require_compilation(card: &Scorecard, result: &mut GateResult) {
    let mut causes = Vec::new();
    for exercise in card.exercises.iter().filter(|it| it.must_fail_gates()) {
        causes.push(GateCause {
            exercise: exercise.id.clone(),
            checks: Vec::new(),
        });
    }

    if !causes.is_empty() && result.outcome != GateOutcome::Failed {
        result.outcome = GateOutcome::Failed;
        result.causes = causes;
    }
}

/// Leaves a met threshold undecided if the mark counts `untested` exercises, in which any work that
/// compiles gets full points.
pub fn require_tests(untested: &[ExerciseId], result: &mut GateResult) {
    if result.outcome != GateOutcome::Met {
        return;
    }

    for id in untested {
        result.outcome = GateOutcome::Undecided;
        result.causes.push(GateCause {
            exercise: id.clone(),
            checks: Vec::new(),
        });
    }
}

/// Leaves undecided the gates that have no result to judge, so that work never succeeds unseen.
///
/// `--fail-on-critical` may lack checks if another gate applies, since generated workflows give that
/// option to every course.
pub fn require_evidence(card: &Scorecard, results: &mut [GateResult]) {
    let lacks_checks = |result: &GateResult| result.outcome == GateOutcome::NotApplicable;

    // A threshold of 0 judges nothing, and so cannot stand in for the missing checks.
    let mut conditions = results.iter().filter(|it| it.gate != Gate::FailUnder(0.0));
    let all_lack_checks = conditions.all(lacks_checks);

    for result in results {
        let needs_checks = all_lack_checks || result.gate == Gate::Baseline;
        if card.mark.is_none() || (needs_checks && lacks_checks(result)) {
            result.outcome = GateOutcome::Undecided;
            result.causes.clear();
        }
    }
}

/// Returns the percentage of `exercise` if every inconclusive check passed.
fn gate_bound(exercise: &ExerciseScore) -> &Exact {
    exercise
        .gate_bound
        .as_ref()
        .unwrap_or(upper_bound(exercise))
}

/// Returns whether the mark for one `bound` of the exercises reaches `threshold`, a percentage.
fn reaches(card: &Scorecard, bound: Bound, threshold: f64, rules: &CourseRules) -> bool {
    let mean = unrounded_mean(&card.exercises, bound, rules);

    // A threshold of 100 % asks for every point, and rounding could hide a failed check.
    if threshold >= 100.0 {
        return mean >= Exact::hundred();
    }

    let mark = rules.scale.mark(&round(mean, rules));
    mark >= rules.scale.gate_threshold(threshold)
}

/// Returns the outcome of the critical check `id`. In graded work, a lint fails only by a finding.
fn require_no_cap<'a>(exercise: &'a ExerciseScore, id: &'a CheckId) -> Part<'a> {
    let mut part = require_pass(exercise, id);
    let check = exercise.checks.iter().find(|check| check.id == *id);
    if exercise.state == State::Graded && check.is_some_and(|it| !it.triggers_cap()) {
        part.outcome = GateOutcome::Met;
    }
    part
}

/// Returns the outcome of requiring the check `id` of `exercise` to pass.
fn require_pass<'a>(exercise: &'a ExerciseScore, id: &'a CheckId) -> Part<'a> {
    let outcome = match exercise.checks.iter().find(|check| check.id == *id) {
        Some(check) => match check.verdict {
            Verdict::Passed => GateOutcome::Met,
            Verdict::Inconclusive => GateOutcome::Undecided,
            _ => GateOutcome::Failed,
        },
        None if exercise.missing_checks.contains(id) => GateOutcome::Failed,
        None => GateOutcome::NotApplicable,
    };
    Part {
        outcome,
        exercise: &exercise.id,
        check: Some(id),
    }
}

/// Returns the result of `gate`: the worst outcome among `parts`, each of which is the outcome for
/// one check. If the gate is failed or undecided, the checks with that outcome are listed as its
/// causes. The parts of one exercise must be adjacent.
fn combine(gate: Gate, mut parts: Vec<Part<'_>>) -> GateResult {
    let worst = parts.iter().map(|part| part.outcome).max();
    let outcome = worst.unwrap_or(GateOutcome::NotApplicable);

    let mut causes = Vec::new();

    // Outcomes are ordered from best to worst, so this means undecided or failed.
    if outcome > GateOutcome::Met {
        parts.retain(|part| part.outcome == outcome);
        for of_exercise in parts.chunk_by(|a, b| a.exercise == b.exercise) {
            causes.push(GateCause {
                exercise: of_exercise[0].exercise.clone(),
                checks: of_exercise
                    .iter()
                    .filter_map(|part| part.check.cloned())
                    .collect(),
            });
        }
    }
    GateResult {
        gate,
        outcome,
        causes,
    }
}

#[cfg(test)]
mod tests;
