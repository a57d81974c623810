//! States which gates were applied, and why some were not met. Callers escape the text.

use moulinette_model::command_line;
use moulinette_model::gate::{Gate, GateCause, GateOutcome, GateResult};
use moulinette_model::locale::tr;
use moulinette_score::scorecard::{Scorecard, State};

use super::view;

/// Maximum number of exercises that are named for one gate.
const MAX_CAUSES: usize = 5;

/// Returns a phrase for the end of the report's headline that names the gates which failed or, if
/// none failed, the gates which are undecided. Returns `None` if there is no such gate.
pub(super) fn verdict(card: &Scorecard) -> Option<String> {
    let outcome = card.unmet_gates()?;
    let gates = names(card, outcome);
    let message = match outcome {
        GateOutcome::Failed => "gates-failed",
        _ => "gates-undecided",
    };
    Some(tr!(message, count = gates.len(), gates = gates.join(", ")))
}

/// Returns one line for all gates that were met, then one line for each other gate. Each line comes
/// with the outcome that it describes.
pub(super) fn lines(card: &Scorecard) -> Vec<(GateOutcome, String)> {
    let mut lines = Vec::new();

    let met = names(card, GateOutcome::Met);
    if !met.is_empty() {
        lines.push((GateOutcome::Met, tr!("gates-met", gates = met.join(", "))));
    }

    for result in &card.gates {
        if result.outcome != GateOutcome::Met {
            let option = result.gate.to_option(card.scale);
            let line = tr!("gate", gate = option, text = reason(card, result));
            lines.push((result.outcome, line));
        }
    }
    lines
}

/// Returns the report's lines about the gates, as [`lines`] does, but without their outcomes.
pub(super) fn texts(card: &Scorecard) -> Vec<String> {
    lines(card).into_iter().map(|(_, text)| text).collect()
}

fn names(card: &Scorecard, outcome: GateOutcome) -> Vec<String> {
    let results = card.gates.iter().filter(|result| result.outcome == outcome);
    results.map(|it| it.gate.to_option(card.scale)).collect()
}

/// Says why a gate failed, is undecided or does not apply, naming the first exercises at fault.
///
/// A gate is a condition on the scorecard, such as `--fail-under`, that sets the exit status.
fn reason(card: &Scorecard, result: &GateResult) -> String {
    // Each cause is an exercise that kept the gate from being met.
    let mut causes = Vec::new();
    for gate_cause in result.causes.iter().take(MAX_CAUSES) {
        causes.push(cause(card, gate_cause));
    }
    let mut names = causes.join(", ");
    let unnamed = result.causes.len() - causes.len();
    if unnamed > 0 {
        names = tr!("and-more", names = names, count = unnamed);
    }

    match (result.outcome, result.gate) {
        _ if card.mark.is_none() => tr!("gate-no-mark"),
        (GateOutcome::Undecided, Gate::FailUnder(_)) if causes.is_empty() => {
            tr!("gate-undecided-mark")
        }
        (GateOutcome::Undecided, Gate::FailUnder(_)) => {
            tr!("gate-untested", exercise = result.causes[0].exercise)
        }
        (_, Gate::Baseline) if causes.is_empty() => tr!("gate-nothing-compared"),
        (_, Gate::FailOnCritical) if causes.is_empty() => tr!("gate-no-checks"),
        (GateOutcome::Undecided, _) => tr!("gate-undecided", names = names),
        // In the remaining cases, the gate failed.
        _ if result.causes.iter().any(|it| it.checks.is_empty()) => names,
        (_, Gate::FailUnder(percent)) => describe_low_mark(card, percent),
        (_, Gate::FailOnCritical) => tr!("gate-critical", names = names),
        (_, Gate::Baseline) => tr!("gate-regressions", names = names),
    }
}

/// Says that the mark of `card` is below a threshold of `percent`. If some exercises are missing,
/// also gives the command that judges only the submitted ones.
fn describe_low_mark(card: &Scorecard, percent: f64) -> String {
    let threshold = card.scale.gate_threshold(percent);
    let is_rounded_up = card.mark.is_some_and(|mark| mark >= threshold);
    let reason = if is_rounded_up {
        tr!("gate-unrounded-mark-below", threshold = threshold)
    } else {
        tr!("gate-mark-below", threshold = threshold)
    };

    let submitted = Vec::from_iter(view::submitted(card));
    if submitted.is_empty() || submitted.len() == card.exercises.len() {
        return reason;
    }

    let mut command = command_line::grade_again();
    for exercise in submitted {
        command = command.value(&exercise.id);
    }
    let command = command.option("--fail-under", format!("{threshold}/{}", card.scale));
    tr!("gate-grade-submitted", reason = reason, command = command)
}

/// Formats an exercise that kept a gate from being met. In brackets follow the checks at fault, or
/// the reason why no check ran.
fn cause(card: &Scorecard, cause: &GateCause) -> String {
    let detail = match card.exercise(&cause.exercise) {
        Some(exercise) if exercise.state != State::Graded => view::state(exercise),
        _ if cause.checks.is_empty() => tr!("state-build-failed"),
        _ => view::first_checks(cause.checks.iter()),
    };
    format!("{} ({detail})", cause.exercise)
}
