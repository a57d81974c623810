//! The check of the runner's report and event log.

use ex10_protocol::{Event, EventKind, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure, shrink};

use crate::judge::comparison::is_subsequence;
use crate::judge::plans::{FAILS, HOLDS, brief_fault, check_invariant, failing, holding, run_plan};
use crate::judge::{Case, SEEDS};

/// R10: `run` reports the scenario's name, the seed and the events, and `event_log` keeps the
/// events.
pub fn report_and_log_record_the_run(property: &mut PropertyRunner<Script>) -> Verdict {
    use EventKind::{
        FaultInjected, FaultRemoved, InvariantChecked, InvariantViolated, ScenarioCompleted, ScenarioStarted,
    };

    let with_a_fault = SEEDS.map(|seed| vec![run_seeded(seed, vec![brief_fault(1)]), event_log(), event_log()]);
    let with_a_check = [vec![holding(HOLDS), run_plan(&[check_invariant(HOLDS)]), event_log()]];
    let with_a_violation = [vec![failing(FAILS), run_plan(&[check_invariant(FAILS)]), event_log()]];

    let whole_run = &[ScenarioStarted, FaultInjected, FaultRemoved, ScenarioCompleted];
    property
        .every(shrink::never(with_a_fault), records(whole_run))
        .and_then(|| property.every(shrink::never(with_a_check), records(&[InvariantChecked])))
        .and_then(|| property.every(shrink::never(with_a_violation), records(&[InvariantViolated])))
}

/// Returns the property that each report and log has the `kinds` of event, in order.
fn records(kinds: &'static [EventKind]) -> impl Fn(&Case<'_>) -> Result<(), Violation> {
    move |case| {
        for (at, step, response) in case.steps() {
            match (step, response) {
                (Step::run_seeded { seed, .. }, Response::run_seeded(Ok(report))) => {
                    let shown = |name: &str, seed: u64| format!("scenario_name: {name:?}, seed: {seed}");
                    let expected = shown("scenario", *seed);
                    let actual = shown(&report.name, report.seed);
                    ensure!(actual == expected, Violation::new(at, expected, actual));
                    check_events(at, &report.events, kinds)?;
                }
                (_, Response::run(Ok(report))) => check_events(at, &report.events, kinds)?,
                // Only a violation may make a run fail.
                (_, Response::run(Err(_)) | Response::run_seeded(Err(_))) => {
                    ensure!(kinds.contains(&EventKind::InvariantViolated), case.wrong_response(at));
                }
                (_, Response::event_log(events)) => check_events(at, events, kinds)?,
                _ => {}
            }
        }
        Ok(())
    }
}

fn check_events(at: usize, events: &[Event], kinds: &[EventKind]) -> Result<(), Violation> {
    let mut actual = Vec::from_iter(events.iter().map(|event| event.kind));
    actual.retain(|kind| *kind != EventKind::Other);

    let expected = format!("{kinds:?} in order among the events");
    ensure!(
        is_subsequence(kinds, &actual),
        Violation::new(at, expected, format!("{actual:?}"))
    );
    Ok(())
}
