//! Checks of `HealthCheckService`.

use std::collections::BTreeMap;

use ex08_protocol::Health::{NotServing, Serving, Unknown};
use ex08_protocol::HealthCall::{Get, Set, Watch, WatchAndDrop};
use ex08_protocol::{Health, HealthCall, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::schedule::Schedule;

const STATUS_RULE: &str = "R8: `get_status` returns the last status set for the service, or else `Unknown`.";

/// The service that most calls name.
const SERVICE: &str = "a";

fn any_name() -> impl Strategy<Value = String> {
    select(vec![SERVICE, SERVICE, SERVICE, "a.b", "b"]).prop_map(str::to_owned)
}

fn any_set_or_get() -> impl Strategy<Value = HealthCall> {
    let status = select(vec![Serving, NotServing, Unknown]);
    prop_oneof![
        2 => (any_name(), status).prop_map(|(name, status)| Set(name, status)),
        1 => any_name().prop_map(Get),
    ]
}

/// R8: `get_status` returns the last status set for the service, or else `Unknown`.
pub fn get_status_returns_the_last_status_set(property: &mut PropertyRunner<Script>) -> Verdict {
    check_calls(property.cases(48), vec(any_set_or_get(), 2..20))
}

/// R8: a receiver from `watch` gets each later change that `set_status` makes to its service, in
/// order.
pub fn health_watchers_receive_changes_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let call = prop_oneof![
        6 => any_set_or_get(),
        2 => any_name().prop_map(Watch),
        2 => any_name().prop_map(WatchAndDrop),
    ];
    check_calls(property.cases(128), vec(call, 8..24))
}

/// Checks [`reports_health`] on each of the `histories`.
fn check_calls(property: &mut PropertyRunner<Script>, histories: impl Strategy<Value = Vec<HealthCall>>) -> Verdict {
    let scripts = histories.prop_map(|calls| vec![health(calls)]);
    property.forall(scripts, reports_health)
}

/// R8: after two concurrent calls of `set_status`, a watcher's last status is the current status.
pub fn concurrent_health_changes_arrive_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    property.races(vec![vec![race_health(Schedule::default())]], |case| {
        if let Some((at, _, Response::race_health(raced))) = case.steps().next() {
            ensure!(raced.results[0], Violation::wrong_value(at, true, false));
        }
        Ok(())
    })
}

/// Requires that each `Get` gives the last status set, and each `Watch` the later changes.
pub(super) fn reports_health(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, Step::health { calls }, Response::health(results))) = case.steps().next() else {
        return Ok(());
    };

    let mut statuses = BTreeMap::new();
    for (index, (call, result)) in calls.iter().zip(&results.0).enumerate() {
        match call {
            Set(name, status) => {
                statuses.insert(name, *status);
            }
            Get(name) => {
                let current = statuses.get(name).copied().unwrap_or(Unknown);
                let shown = |status: &Health| format!("r{index} = {status:?}");
                let actual = String::from_iter(result.iter().map(shown));
                ensure!(
                    *result == [current],
                    Violation::new(at, shown(&current), actual).rule(STATUS_RULE)
                );
            }
            Watch(name) => {
                // A watcher may also receive the current status and repeated ones.
                let current = statuses.get(name).copied().unwrap_or(Unknown);
                let expected = changes_from(current, &statuses_set(name, &calls[index..]));
                let shown = |changes: &[Health]| format!("r{index} receives {changes:?}");
                ensure!(
                    changes_from(current, result) == expected,
                    Violation::new(at, shown(&expected), shown(result))
                );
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
