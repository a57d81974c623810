//! The check of the runner's report and event log.

use ex10_protocol::{Event, EventKind, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure, shrink};

use crate::judge::SEEDS;
use crate::judge::comparison::is_subsequence;
use crate::judge::plans::{FAILS, HOLDS, brief_fault, check_invariant, failing, holding, run_plan};

/// R10: the report has the scenario's name and the seed, and it and `event_log` list the events.
pub fn report_and_log_record_the_run(property: &mut PropertyRunner<Script>) -> Verdict {
    use EventKind::{
        FaultInjected, FaultRemoved, InvariantChecked, InvariantViolated, ScenarioCompleted, ScenarioStarted,
    };

    let with_a_fault = SEEDS.map(|seed| vec![run_seeded(seed, vec![brief_fault(1)]), event_log(), event_log()]);
    let with_a_check = [vec![holding(HOLDS), run_plan(&[check_invariant(HOLDS)]), event_log()]];
    let with_a_violation = [vec![failing(FAILS), run_plan(&[check_invariant(FAILS)]), event_log()]];

    check_records(
        property,
        &with_a_fault,
        &[ScenarioStarted, FaultInjected, FaultRemoved, ScenarioCompleted],
    )
    .and_then(|| check_records(property, &with_a_check, &[InvariantChecked]))
    .and_then(|| check_records(property, &with_a_violation, &[InvariantViolated]))
}

/// Requires that each report and log of `scripts` has the `kinds` of event, in order.
fn check_records(property: &mut PropertyRunner<Script>, scripts: &[Vec<Step>], kinds: &[EventKind]) -> Verdict {
    property.every(shrink::never(scripts), |case| {
        for (at, step, response) in case.steps() {
            match (step, response) {
                (Step::run_seeded { seed, .. }, Response::run_seeded(Some(report))) => {
                    let expected = ("scenario", *seed);
                    let actual = (report.name.as_str(), report.seed);
                    ensure!(actual == expected, Violation::wrong_value(at, expected, actual));
                    check_events(at, &report.events, kinds)?;
                }
                (_, Response::run(Some(report))) => check_events(at, &report.events, kinds)?,
                (_, Response::event_log(events)) => check_events(at, events, kinds)?,
                _ => {}
            }
        }
        Ok(())
    })
}

fn check_events(at: usize, events: &[Event], kinds: &[EventKind]) -> Result<(), Violation> {
    let actual = Vec::from_iter(events.iter().map(|event| event.kind));
    let expected = format!("{kinds:?} among the events");
    ensure!(
        is_subsequence(kinds, &actual),
        Violation::new(at, expected, format!("{actual:?}"))
    );
    Ok(())
}
