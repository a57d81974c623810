//! Checks of `HealthCheckService`.

use std::collections::BTreeMap;

use ex08_protocol::Health::{NotServing, Serving, Unknown};
use ex08_protocol::HealthCall::{Get, Set, Watch, WatchAndDrop};
use ex08_protocol::{Health, HealthCall, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::each_alone;

/// The service that most calls name.
const SERVICE: &str = "a";

/// R8: `get_status` returns the last status set, and each watcher receives its service's changes
/// in order.
pub fn health_watchers_receive_changes_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let name = || select(vec![SERVICE, SERVICE, SERVICE, "a.b", "b"]).prop_map(str::to_owned);
    let status = select(vec![Serving, NotServing, Unknown]);
    let call = prop_oneof![
        4 => (name(), status).prop_map(|(name, status)| Set(name, status)),
        2 => name().prop_map(Get),
        2 => name().prop_map(Watch),
        1 => name().prop_map(WatchAndDrop),
    ];
    let generated = vec(call, 2..11).prop_map(|calls| vec![health(calls)]);

    let fixed = [dropped_watcher_closes_the_channel()];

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
