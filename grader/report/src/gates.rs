//! States which gates were applied, and why some were not met. Callers escape the text.

use moulinette_model::gate::{Gate, GateCause, GateOutcome, GateResult};
use moulinette_model::locale::tr;
use moulinette_model::scorecard::{Scorecard, State};

use super::view;

/// Maximum number of exercises that are named for one gate.
const MAX_CAUSES: usize = 5;

/// Names the gates that decided an unsuccessful exit status, as the end of the headline.
pub(super) fn verdict(card: &Scorecard) -> Option<String> {
    let outcome = card.unmet_gates()?;
    let gates = names(card, outcome);
    let message = match outcome {
        GateOutcome::Failed => "gates-failed",
        _ => "gates-undecided",
    };
    Some(tr!(message, count = gates.len(), gates = gates.join(", ")))
}

/// Returns one line for the gates that were met, then one for each other gate.
pub(super) fn lines(card: &Scorecard) -> Vec<(GateOutcome, String)> {
    let met = names(card, GateOutcome::Met);
    let met =
        (!met.is_empty()).then(|| (GateOutcome::Met, tr!("gates-met", gates = met.join(", "))));
    let others = card
        .gates
        .iter()
        .filter(|result| result.outcome != GateOutcome::Met);
    let others = others.map(|result| {
        let line = tr!("gate", gate = result.gate, text = reason(card, result));
        (result.outcome, line)
    });
    met.into_iter().chain(others).collect()
}

/// Returns the text of [`lines`].
pub(super) fn texts(card: &Scorecard) -> Vec<String> {
    lines(card).into_iter().map(|(_, text)| text).collect()
}

fn names(card: &Scorecard, outcome: GateOutcome) -> Vec<String> {
    let results = card.gates.iter().filter(|result| result.outcome == outcome);
    results.map(|result| result.gate.to_string()).collect()
}

fn reason(card: &Scorecard, result: &GateResult) -> String {
    let causes = result
        .causes
        .iter()
        .take(MAX_CAUSES)
        .map(|one| cause(card, one));
    let names = causes.collect::<Vec<_>>().join(", ");
    let names = match result.causes.len().saturating_sub(MAX_CAUSES) {
        0 => names,
        count => tr!("and-more", names = names, count = count),
    };
    match (result.outcome, result.gate) {
        (GateOutcome::NotApplicable, Gate::Baseline) => tr!("gate-nothing-compared"),
        (GateOutcome::NotApplicable, _) => tr!("gate-no-checks"),
        (GateOutcome::Undecided, Gate::FailUnder(_)) => tr!("gate-undecided-mark"),
        (GateOutcome::Undecided, _) => tr!("gate-undecided", names = names),
        (_, Gate::FailUnder(threshold)) => tr!(
            "gate-mark-below",
            threshold = card.scale.gate_threshold(threshold)
        ),
        (_, Gate::FailUnderEach(threshold)) => tr!(
            "gate-each-below",
            threshold = card.scale.gate_threshold(threshold),
            names = names
        ),
        (_, Gate::FailOnCritical) => tr!("gate-critical", names = names),
        (_, Gate::Baseline) => tr!("gate-regressions", names = names),
    }
}

/// Names an exercise with its checks, its mark, or the reason why no check ran.
fn cause(card: &Scorecard, cause: &GateCause) -> String {
    let detail = match card.exercise(&cause.exercise) {
        Some(exercise) if exercise.state != State::Graded => view::state(exercise),
        Some(exercise) if cause.checks.is_empty() => view::mark(card, exercise),
        _ => view::first_checks(cause.checks.iter()),
    };
    format!("{} ({detail})", cause.exercise)
}
