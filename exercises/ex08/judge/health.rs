//! Checks of `HealthCheckService`.

use std::collections::BTreeMap;

use ex08_protocol::Health::{NotServing, Serving, Unknown};
use ex08_protocol::HealthCall::{Get, Set, Watch, WatchAndDrop};
use ex08_protocol::{Health, HealthCall, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, generators::related_names};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::schedule::Schedule;

use crate::judge::each_alone;

/// The service that most calls name.
const SERVICE: &str = "a";

/// R14: `get_status` returns the last status set, and each watcher receives its service's changes
/// in order.
pub fn health_watchers_receive_changes_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let name = || select(vec![SERVICE, SERVICE, SERVICE, "a.b", ""]).prop_map(str::to_owned);
    let status = select(vec![Serving, NotServing, Unknown]);
    let call = prop_oneof![
        4 => (name(), status).prop_map(|(name, status)| Set(name, status)),
        2 => name().prop_map(Get),
        2 => name().prop_map(Watch),
        1 => name().prop_map(WatchAndDrop),
    ];
    let generated = vec(call, 2..11).prop_map(|calls| vec![health(calls)]);

    let mut fixed = vec![dropped_watcher_closes_the_channel(), small_channel_overflows()];
    fixed.extend(names_are_compared_inexactly());

    property
        .cases(32)
        .forall(generated, reports_health)
        .and_then(|| property.every(each_alone(fixed), reports_health))
}

/// Returns calls in which watchers leave before and between those that stay.
fn dropped_watcher_closes_the_channel() -> Step {
    let service = || SERVICE.to_owned();
    health(vec![
        WatchAndDrop(service()),
        Set(service(), Serving),
        Get(service()),
        Watch(service()),
        WatchAndDrop(service()),
        Watch(service()),
        Get(service()),
        Set(service(), NotServing),
        Set(service(), Unknown),
        Get(service()),
        Set(service(), Serving),
    ])
}

/// Returns calls in which many watchers fall several changes behind.
fn small_channel_overflows() -> Step {
    const WATCHERS: usize = 17;
    const CHANGES: usize = 9;

    let mut calls = vec![Watch(SERVICE.into()); WATCHERS];
    for status in [Serving, NotServing].into_iter().cycle().take(CHANGES) {
        calls.push(Set(SERVICE.into(), status));
    }
    health(calls)
}

/// Returns calls that give different statuses to [`SERVICE`] and to a similar or empty name.
fn names_are_compared_inexactly() -> Vec<Step> {
    let mut other_names = related_names(SERVICE);
    other_names.retain(|name| name != SERVICE);
    other_names.push(String::new());

    let mut steps = Vec::new();
    for other in other_names {
        let mut calls = vec![
            Set(other.clone(), Serving),
            Get(SERVICE.into()),
            Set(SERVICE.into(), NotServing),
            Get(other),
        ];
        // A watch may create an entry, so the calls run both without and with one.
        steps.push(health(calls.clone()));
        calls.insert(0, Watch(SERVICE.into()));
        steps.push(health(calls));
    }
    steps
}

/// Requires that each `Get` gives the last status set, and each `Watch` the later changes.
fn reports_health(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, Step::health { calls }, Response::health(results))) = case.steps().next() else {
        return Ok(());
    };

    let mut statuses = BTreeMap::new();
    for (index, (call, result)) in calls.iter().zip(results).enumerate() {
        let wrong = |expected: &[Health]| {
            let expected = format!("{expected:?} from call {}, {call:?}", index + 1);
            Violation::new(at, expected, format!("{result:?}"))
        };

        match call {
            Set(name, status) => {
                statuses.insert(name, *status);
            }
            Get(name) => {
                let current = statuses.get(name).copied().unwrap_or(Unknown);
                ensure!(*result == [current], wrong(&[current]));
            }
            Watch(name) => {
                // A watcher may also receive the current status and repeated ones.
                let current = statuses.get(name).copied().unwrap_or(Unknown);
                let expected = changes_from(current, &statuses_set(name, &calls[index..]));
                ensure!(changes_from(current, result) == expected, wrong(&expected));
            }
            WatchAndDrop(_) => {}
        }
    }
    Ok(())
}

/// Returns the statuses that `calls` set for `service`, in order.
fn statuses_set(service: &str, calls: &[HealthCall]) -> Vec<Health> {
    let mut statuses = Vec::new();
    for call in calls {
        if let Set(name, status) = call
            && name == service
        {
            statuses.push(*status);
        }
    }
    statuses
}

/// Returns each of `statuses` that differs from the status before it. `initial` precedes the first.
fn changes_from(initial: Health, statuses: &[Health]) -> Vec<Health> {
    let mut changes = Vec::new();
    let mut previous = initial;
    for &status in statuses {
        if status != previous {
            changes.push(status);
        }
        previous = status;
    }
    changes
}

/// R14: after concurrent calls, the status is one that was set, and every watcher ends with the
/// current status.
pub fn concurrent_health_calls_lose_no_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let race = |first, second| vec![race_health(first, second, Schedule::default())];

    let two_sets = race(Some(Serving), Some(NotServing));
    let set_and_watch = race(Some(Serving), None);
    let two_watches = race(None, None);
    property.races(vec![two_sets, set_and_watch, two_watches], loses_no_change)
}

/// Requires that a race leaves a status that one of its calls set, and that each watcher receives
/// the final status last.
fn loses_no_change(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, Step::race_health { first, second, .. }, Response::race_health(raced))) = case.steps().next() else {
        return Ok(());
    };

    for result in &raced.results {
        let was_set = result.status == first.unwrap_or(Unknown) || Some(result.status) == *second;
        ensure!(
            was_set,
            Violation::new(at, "the status that was set", format!("{:?}", result.status))
        );

        // After a race with `watch`, the driver sets `NotServing`.
        let has_watch = second.is_none();
        let final_status = if has_watch { NotServing } else { result.status };
        let expected = format!("each watcher receives {final_status:?} last");
        ensure!(
            result.last_received == Some(final_status),
            Violation::new(at, expected, format!("{:?}", result.last_received))
        );
    }
    Ok(())
}
