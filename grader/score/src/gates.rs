//! Applies gates to a complete scorecard.
//!
//! A gate fails only if it would fail however the inconclusive checks turn out, and is met only if
//! it would be met. Otherwise it is undecided.

use moulinette_model::gate::{Gate, GateCause, GateOutcome, GateResult};
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::points::Points;
use moulinette_model::rubric::Rubric;
use moulinette_model::scorecard::{ExerciseScore, Scorecard, State};
use moulinette_model::verdict::Verdict;

/// Requires the mark to reach `threshold`, a percentage.
pub fn fail_under(card: &Scorecard, threshold: f64) -> GateResult {
    GateResult {
        gate: Gate::FailUnder(threshold),
        outcome: card.mark.map_or(GateOutcome::Undecided, |mark| {
            reaches(
                (mark, card.mark_at_most),
                card.scale.gate_threshold(threshold),
            )
        }),
        causes: Vec::new(),
    }
}

/// Requires every exercise to reach `threshold`, a percentage.
pub fn fail_under_each(card: &Scorecard, threshold: f64) -> GateResult {
    let each = card.exercises.iter().map(|exercise| {
        let outcome = reaches(
            card.marks_of(exercise),
            card.scale.gate_threshold(threshold),
        );
        (outcome, &exercise.id, None)
    });
    combine(Gate::FailUnderEach(threshold), each.collect())
}

/// Requires every critical check to pass, whether or not the cap lowers the mark. A missing
/// exercise fails those of its `rubric`, so that removing faulty work does not help.
pub fn fail_on_critical<'r>(
    card: &Scorecard,
    rubric: impl Fn(&ExerciseId) -> &'r Rubric,
) -> GateResult {
    let mut each = Vec::new();
    for exercise in &card.exercises {
        let rubric = rubric(&exercise.id);
        let critical = rubric.critical().checks.iter();
        let counted = critical.filter(|id| !rubric.voided().contains_key(id));
        each.extend(counted.map(|id| (passes(exercise, id), &exercise.id, Some(id))));
    }
    combine(Gate::FailOnCritical, each)
}

/// Requires every check that passed in `baseline` to pass again. An exercise that is no longer
/// submitted fails all of them. Checks and exercises that were not graded this time are left out.
pub fn baseline(card: &Scorecard, baseline: &Scorecard) -> GateResult {
    let mut each = Vec::new();
    for before in &baseline.exercises {
        let Some(now) = card.exercise(&before.id) else {
            continue;
        };
        let passed = before
            .checks
            .iter()
            .filter(|check| check.verdict == Verdict::Passed);
        each.extend(passed.map(|check| (passes(now, &check.id), &before.id, Some(&check.id))));
    }
    combine(Gate::Baseline, each)
}

fn reaches((mark, at_most): (Points, Option<Points>), threshold: Points) -> GateOutcome {
    if mark >= threshold {
        GateOutcome::Met
    } else if at_most.is_some_and(|at_most| at_most >= threshold) {
        GateOutcome::Undecided
    } else {
        GateOutcome::Failed
    }
}

fn passes(exercise: &ExerciseScore, id: &CheckId) -> GateOutcome {
    let check = exercise.checks.iter().find(|check| check.id == *id);
    match check.map(|check| check.verdict) {
        Some(Verdict::Passed) => GateOutcome::Met,
        Some(Verdict::Inconclusive) => GateOutcome::Undecided,
        None if exercise.state != State::Missing => GateOutcome::NotApplicable,
        _ => GateOutcome::Failed,
    }
}

/// Returns the worst of the outcomes of exercises or checks, which are grouped by exercise.
fn combine(gate: Gate, mut each: Vec<(GateOutcome, &ExerciseId, Option<&CheckId>)>) -> GateResult {
    let worst = each.iter().map(|(outcome, ..)| *outcome).max();
    let outcome = worst.unwrap_or(GateOutcome::NotApplicable);
    each.retain(|(own, ..)| *own == outcome && outcome > GateOutcome::Met);
    let causes = each.chunk_by(|a, b| a.1 == b.1).map(|group| GateCause {
        exercise: group[0].1.clone(),
        checks: group
            .iter()
            .filter_map(|(.., check)| check.cloned())
            .collect(),
    });
    GateResult {
        gate,
        outcome,
        causes: causes.collect(),
    }
}

#[cfg(test)]
mod tests;
