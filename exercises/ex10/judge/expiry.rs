//! The check of faults that have a duration.

use ex10_protocol::{EventKind, Fault, NODES, Plan, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, assuming};
use proptest::{option, prelude::*};
use runner::Protocol;

use crate::judge::comparison::{check_each, same_view};
use crate::judge::faults::{fault_plan, has_distinct_ids, observe_each, observed_runs, sample_faults};
use crate::judge::generators::network_fault;
use crate::judge::plans::{action, crash, inject, remove, run_plan};
use crate::judge::{Case, NANOS_PER_MS};

/// The lifetime of most faults in fixed scripts.
const LIFE_MS: u32 = 100;
/// Longer than any generated fault lasts.
const PAST_EVERY_END_MS: u32 = 10_000;
/// More faults than a batch of 16 holds.
const MANY_FAULTS: u32 = 17;

/// R12: a fault is removed once simulated time reaches its duration, before the next step.
pub fn faults_expire(property: &mut PropertyRunner<Script>) -> Verdict {
    let duration_ms = option::of((1..6_u32).prop_map(|seconds| seconds * 1000 + 1));
    let final_wait = option::of(Just(Plan::Wait(PAST_EVERY_END_MS)));
    let plans = (fault_plan(network_fault(NODES), duration_ms), final_wait).prop_map(|(mut plan, final_wait)| {
        plan.extend(final_wait);
        // A step after the last wait forces the removal of the expired faults.
        plan.push(Plan::Action("last".to_owned()));
        plan
    });

    let mut fixed = Vec::from_iter(sample_faults().iter().map(deadline_is_off_by_one));
    fixed.extend(missed_deadlines());

    let mut simultaneous_ends =
        Vec::from_iter((0..MANY_FAULTS).map(|number| crash(&format!("f{number}"), Some(LIFE_MS))));
    simultaneous_ends.extend([Plan::Wait(LIFE_MS), action(1)]);
    let only_some_faults_expire = vec![run_plan(&simultaneous_ends)];

    property
        .cases(40)
        .forall(
            observed_runs(plans),
            assuming(has_distinct_ids, same_events_in_any_order),
        )
        .and_then(|| check_each(property, &fixed, same_events_in_order))
        .and_then(|| check_each(property, &[only_some_faults_expire], same_events_in_any_order))
}

/// Returns a wait followed by an action, before which every expired fault must be removed.
fn wait_and_act(millis: u32) -> Plan {
    Plan::Loop(1, vec![Plan::Wait(millis), action(1)])
}

/// Returns a script that observes `fault` just before its deadline, and exactly at its deadline.
fn deadline_is_off_by_one(fault: &Fault) -> Vec<Step> {
    let start_ms = 700;
    let life_ms = 1500;

    let until_just_before = [
        wait_and_act(start_ms),
        inject("f1", fault, Some(life_ms)),
        wait_and_act(life_ms - 1),
    ];
    observe_each(&[run_plan(&until_just_before), run_plan(&[wait_and_act(1)])])
}

/// Returns scripts in which the deadline of the fault `f1` is easily missed or misapplied.
fn missed_deadlines() -> Vec<Vec<Step>> {
    let short_crash = |id| crash(id, Some(LIFE_MS));
    let over_half_a_life = || wait_and_act(LIFE_MS / 2 + 10);

    let zero_duration_never_ends = vec![crash("f1", Some(0)), action(1)];
    let wait_in_a_branch_ends_nothing = vec![
        crash("f2", None),
        short_crash("f1"),
        Plan::Parallel(vec![vec![wait_and_act(LIFE_MS)]]),
        remove("f1"),
    ];
    let faults_end_in_order_of_injection = vec![
        crash("f1", Some(9 * LIFE_MS)),
        short_crash("f2"),
        wait_and_act(LIFE_MS),
        wait_and_act(8 * LIFE_MS),
    ];
    let waits_do_not_add_up = vec![Plan::Loop(
        3,
        vec![short_crash("f1"), over_half_a_life(), over_half_a_life()],
    )];
    let old_deadline_ends_the_successor = vec![
        short_crash("f1"),
        remove("f1"),
        crash("f1", None),
        wait_and_act(2 * LIFE_MS),
    ];

    let mut scripts = Vec::new();
    for plan in [
        zero_duration_never_ends,
        wait_in_a_branch_ends_nothing,
        faults_end_in_order_of_injection,
        waits_do_not_add_up,
        old_deadline_ends_the_successor,
    ] {
        scripts.push(vec![run_plan(&plan), count_errors("f1".into(), 1)]);
    }

    let only_waits_count_as_time = vec![
        run_plan(&[short_crash("f1")]),
        advance(u64::from(2 * LIFE_MS) * NANOS_PER_MS),
        run_plan(&[action(1)]),
        count_errors("f1".into(), 1),
    ];
    scripts.push(only_waits_count_as_time);
    scripts
}

/// Compares with the reference, but ignores timestamps.
fn same_events_in_order(case: &Case<'_>) -> Result<(), Violation> {
    same_view(case, |response| describe_without_times(response).join(", "))
}

/// Compares with the reference, but ignores timestamps and the order of events. Both are
/// unspecified for the removals within one wait.
fn same_events_in_any_order(case: &Case<'_>) -> Result<(), Violation> {
    same_view(case, |response| {
        let mut events = describe_without_times(response);
        events.sort();
        events.join(", ")
    })
}

/// Describes a run by its fault and action events without timestamps, and other responses in full.
fn describe_without_times(response: &Response) -> Vec<String> {
    let Response::run(Some(report)) = response else {
        return vec![Script::show(response)];
    };

    let mut descriptions = Vec::new();
    for event in &report.events {
        let is_start_or_end = matches!(event.kind, EventKind::ScenarioStarted | EventKind::ScenarioCompleted);
        if !is_start_or_end {
            descriptions.push(format!("{:?} {}", event.kind, event.details));
        }
    }

    if descriptions.is_empty() {
        descriptions.push("no fault or action events".into());
    }
    descriptions
}
