//! The check of the runner's event log.

use ex10_protocol::{ActionCounts, Event, Fault, Plan, Response, Script, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

use crate::judge::Case;
use crate::judge::comparison::{check_each, compare};
use crate::judge::generators::{action_or_wait, plan_of, run_of};
use crate::judge::plans::{action, inject, remove, run_plan};

/// More iterations than a table of 1,024 events holds.
pub const LONG_LOOP: u32 = 1025;
/// More events than a bounded log is likely to keep.
const MANY_EVENTS: u32 = 20_000;

/// R10: `event_log` has the events of all runs, in order of time.
pub fn event_log_holds_the_events_of_all_runs(property: &mut PropertyRunner<Script>) -> Verdict {
    let plan_with_a_fault = plan_of(action_or_wait()).prop_map(|mut plan| {
        plan.extend([inject("f0", &Fault::DiskFull, None), remove("f0")]);
        plan
    });
    let step = prop_oneof![
        2 => run_of(plan_with_a_fault),
        1 => Just(event_log()),
        1 => (0..5_000_000_000_u64).prop_map(advance),
    ];

    let run_or_reading_clears_the_log = vec![
        run_plan(&[Plan::Loop(LONG_LOOP, vec![action(1)])]),
        event_log(),
        run_plan(&[]),
        event_log(),
    ];
    let log_is_bounded = vec![count_actions(MANY_EVENTS)];

    property
        .cases(64)
        .forall(vec(step, 1..6), log_matches_the_reports)
        .and_then(|| compare(property, &[run_or_reading_clears_the_log]))
        .and_then(|| check_each(property, &[log_is_bounded], records_every_action))
}

/// Requires that each reading of the log has the events of all earlier reports.
fn log_matches_the_reports(case: &Case<'_>) -> Result<(), Violation> {
    let mut reported = Vec::new();
    for (at, _, response) in case.steps() {
        match response {
            Response::run(Some(report)) => reported.extend_from_slice(&report.events),
            Response::event_log(log) => check_log(at, log, &reported)?,
            _ => {}
        }
    }
    Ok(())
}

/// Requires that `log` equals the `reported` events, and that its timestamps never decrease.
fn check_log(at: usize, log: &[Event], reported: &[Event]) -> Result<(), Violation> {
    for index in 0..log.len().max(reported.len()) {
        let actual = log.get(index);
        let expected = reported.get(index);
        if actual != expected {
            let expected = format!("event {index} as in the reports: {expected:?}");
            return Err(Violation::new(at, expected, format!("{actual:?}")));
        }
    }

    ensure!(
        log.is_sorted_by_key(|event| event.at),
        Violation::new(at, "timestamps that never decrease", format!("{log:?}"))
    );
    Ok(())
}

/// Requires that the report and the log each list all of [`MANY_EVENTS`] actions.
fn records_every_action(case: &Case<'_>) -> Result<(), Violation> {
    let expected = Some(ActionCounts {
        in_report: MANY_EVENTS as usize,
        in_log: MANY_EVENTS as usize,
    });
    for (at, _, response) in case.steps() {
        if let Response::count_actions(counts) = response {
            ensure!(*counts == expected, Violation::wrong_value(at, expected, counts));
        }
    }
    Ok(())
}
