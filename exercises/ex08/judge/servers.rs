//! Checks of health, reflection, limits and shutdown.

use std::collections::BTreeMap;

use ex08_protocol::{Code, Enabled, Health, HealthCall, Method, Response, Script, Shutdown, Step, Timeouts, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, generators::related_names, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::schedule::Schedule;

fn status() -> impl Strategy<Value = Health> {
    select(vec![Health::Serving, Health::NotServing, Health::Unknown])
}

/// R14: `get_status` returns the last status set, and each watcher receives its service's changes
/// in order.
pub fn health_watchers_receive_changes_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    use HealthCall::{Get, Set, Watch, WatchAndDrop};
    let name = || select(vec!["a", "a", "a", "a.b", ""]).prop_map(str::to_owned);
    let call = prop_oneof![
        4 => (name(), status()).prop_map(|(name, status)| Set(name, status)),
        2 => name().prop_map(Get),
        2 => name().prop_map(Watch),
        1 => name().prop_map(WatchAndDrop),
    ];
    let set = |status| Set("a".into(), status);
    let shared = vec![
        WatchAndDrop("a".into()),
        set(Health::Serving),
        Get("a".into()),
        Watch("a".into()),
        WatchAndDrop("a".into()),
        Watch("a".into()),
        Get("a".into()),
        set(Health::NotServing),
        set(Health::Unknown),
        Get("a".into()),
        set(Health::Serving),
    ];
    let mut flapping = vec![Watch("a".into()); 17];
    flapping.extend(
        [Health::Serving, Health::NotServing]
            .repeat(5)
            .into_iter()
            .take(9)
            .map(set),
    );
    let related = related_names("a")
        .into_iter()
        .skip(1)
        .chain([String::new()])
        .flat_map(|other| {
            let calls = vec![
                Set(other.clone(), Health::Serving),
                Get("a".into()),
                set(Health::NotServing),
                Get(other),
            ];
            // A watch may create an entry, so a service is also asked for while it has none.
            [[vec![Watch("a".into())], calls.clone()].concat(), calls]
        });
    let examples = [shared, flapping]
        .into_iter()
        .chain(related)
        .map(|calls| vec![health(calls)]);
    property
        .cases(32)
        .forall(vec(call, 2..11).prop_map(|calls| vec![health(calls)]), reports_health)
        .and_then(|| property.every(shrink::if_short(examples), reports_health))
}

fn reports_health(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, Step::health { calls }, Response::health(results))) = case.steps().next() else {
        return Ok(());
    };
    let mut statuses = BTreeMap::new();
    for (index, call) in calls.iter().enumerate() {
        let current = |name| statuses.get(name).copied().unwrap_or(Health::Unknown);
        let mut actual = results[index].clone();
        let expected = match call {
            HealthCall::Set(name, status) => {
                statuses.insert(name, *status);
                continue;
            }
            HealthCall::WatchAndDrop(_) => continue,
            HealthCall::Get(name) => vec![current(name)],
            HealthCall::Watch(name) => {
                // A watcher may also receive the current status and repeated ones.
                let changes = |mut statuses: Vec<Health>| {
                    statuses.insert(0, current(name));
                    statuses.dedup();
                    statuses.split_off(1)
                };
                actual = changes(actual);
                changes(
                    calls[index..]
                        .iter()
                        .filter_map(|later| match later {
                            HealthCall::Set(other, status) if other == name => Some(*status),
                            _ => None,
                        })
                        .collect(),
                )
            }
        };
        if actual != expected {
            return Err(Violation::new(
                at,
                format!("{expected:?} from call {}, {call:?}", index + 1),
                format!("{:?}", results[index]),
            ));
        }
    }
    Ok(())
}

/// R14: after concurrent calls, the status is one that was set, and every watcher ends with the
/// current status.
pub fn concurrent_health_calls_lose_no_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let (up, down) = (Some(Health::Serving), Some(Health::NotServing));
    let scripts = [(up, down), (up, None), (None, None)].map(|(a, b)| vec![race_health(a, b, Schedule::default())]);
    property.races(scripts.to_vec(), |case| {
        let Some((at, Step::race_health { a, b, .. }, Response::race_health(raced))) = case.steps().next() else {
            return Ok(());
        };
        for seen in &raced.results {
            let expected = a.unwrap_or(Health::Unknown);
            ensure!(
                seen.status == expected || Some(seen.status) == *b,
                Violation::new(at, "the status that was set", format!("{:?}", seen.status))
            );
            let last = if b.is_some() { seen.status } else { Health::NotServing };
            if seen.last_received != Some(last) {
                let expected = format!("each watcher receives {last:?} last");
                return Err(Violation::new(at, expected, format!("{:?}", seen.last_received)));
            }
        }
        Ok(())
    })
}

/// R15, R20: health and reflection are served if the configuration or the builder says so, and not
/// otherwise.
///
/// grpcurl 1.9.3 calls `Health/Check` only if `file_containing_symbol` (`reflection.proto`) finds
/// it.
pub fn health_and_reflection_are_served_only_if_enabled(property: &mut PropertyRunner<Script>) -> Verdict {
    use Enabled::{ByBoth, ByBuilder, ByConfig, No};
    let settings = [
        (No, No),
        (ByConfig, No),
        (ByBuilder, No),
        (No, ByConfig),
        (No, ByBuilder),
        (ByConfig, ByConfig),
        (ByBuilder, ByBuilder),
        (ByBoth, ByBoth),
    ];
    property.every(
        shrink::if_short(settings.map(|(health, reflection)| vec![extras(health, reflection)])),
        matches_reference,
    )
}

/// R16: a message above `max_message_size` is rejected, and a shorter one is served.
pub fn message_above_max_message_size_is_rejected(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![
        message(1500, 1501),
        message(1500, 1499),
        message(200, 300),
        message(70_000, 69_000),
        message(6 << 20, 5 << 20),
    ];
    property.every(shrink::by_steps([script]), matches_reference)
}

/// R17: a request fails if its response has not started after `request_timeout_ms`; other requests
/// are served.
pub fn requests_have_a_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::never([[timeout()]]), |case| {
        let Some((at, _, Response::timeout(actual))) = case.steps().next() else {
            return Ok(());
        };
        let stalled_call = match actual.stalled_call {
            Code::Cancelled => Code::Cancelled,
            _ => Code::DeadlineExceeded,
        };
        let expected = Timeouts {
            stalled_call,
            failed_early: false,
            started_stream: Code::Ok,
            quick_call: Code::Ok,
        };
        if *actual == expected {
            return Ok(());
        }
        Err(Violation::new(at, format!("{expected:?}"), format!("{actual:?}")))
    })
}

/// R18: a shutdown finishes the calls in progress, and then `serve_with_shutdown` returns `Ok`.
pub fn a_shutdown_waits_for_running_calls(property: &mut PropertyRunner<Script>) -> Verdict {
    let examples = [Method::ImportTasks, Method::StreamUpdates].map(|method| vec![shutdown(method)]);
    property.every(shrink::if_short(examples), |case| {
        let expected = Shutdown {
            returned_early: false,
            items_served: Ok(4),
            returned_ok: true,
        };
        match case.steps().next() {
            Some((at, _, Response::shutdown(actual))) if *actual != expected => {
                Err(Violation::wrong_value(at, expected, actual))
            }
            _ => Ok(()),
        }
    })
}

/// R16: beyond `max_concurrent_connections` a connection is not served until another closes.
pub fn connections_are_limited(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::by_steps([vec![limit_connections(1), limit_connections(3)]]),
        matches_reference,
    )
}

/// R15: `build` binds a free address, and gives `BindError` for an address in use.
pub fn build_returns_bind_error_for_an_address_in_use(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![taken()]], matches_reference)
}
