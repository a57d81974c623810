//! The critical checks of the in-memory clients. They compare only the data that reads return.
//!
//! No call happens within 2 s after the end of a lease, so a late expiry does not cap the mark.

use std::collections::BTreeSet;

use ex29_protocol::{Action, Health, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::Protocol;
use runner::schedule::Schedule;

use crate::judge::scenarios::{self, DEFAULT_TTL, PAST_ONE_SECOND, PAST_THREE_SECONDS, almost, each_key, fill};
use crate::judge::{BURST, PAST_A_PAGE};

const CASES: u32 = 64;

/// The time in milliseconds by which the end of a lease may be late without harm.
const GRACE: u32 = 2_000;

/// The keys and values that a watch delivered.
type Events = [(String, Option<String>)];

/// Returns the data that a read returned, in order and once each. An error counts as no data.
fn data(response: &Response) -> Option<BTreeSet<String>> {
    fn items<T: IntoIterator<Item: std::fmt::Debug> + Clone, E>(result: &Result<T, E>) -> BTreeSet<String> {
        let all = result.iter().cloned().flatten();
        all.map(|item| format!("{item:?}")).collect()
    }
    Some(match response {
        Response::get(value) => items(value),
        Response::kv_get(value) => items(value),
        Response::prefix(pairs) => items(pairs),
        Response::all_keys(names) | Response::discover(names) => items(names),
        Response::healthy(instances) => items(instances),
        _ => return None,
    })
}

/// Returns whether a call that changes something succeeded.
fn succeeded(response: &Response) -> Option<bool> {
    match response {
        Response::put(result)
        | Response::lease_put(result)
        | Response::grant(result)
        | Response::keep_alive(result)
        | Response::revoke(result)
        | Response::watch(result)
        | Response::listen(result)
        | Response::register(result)
        | Response::heartbeat(result)
        | Response::deregister(result)
        | Response::register_service(result)
        | Response::deregister_service(result)
        | Response::update(result) => Some(result.is_ok()),
        Response::kv_put(result) => Some(result.is_ok()),
        _ => None,
    }
}

/// The state of a watched key, according to the events delivered so far.
struct Watch<'a> {
    key: &'a str,
    has_value: bool,
}

impl Watch<'_> {
    /// Compares events, ignoring those of other keys and deletions of a key that has no value.
    fn delivers(&mut self, expected: &Events, actual: &Events) -> bool {
        let mut expected = expected.iter().peekable();
        for event in actual.iter().filter(|(key, _)| key == self.key) {
            if expected.next_if_eq(&event).is_none() && (self.has_value || event.1.is_some()) {
                return false;
            }
            self.has_value = event.1.is_some();
        }
        expected.next().is_none()
    }
}

/// Compares the values that a task has received, ignoring a deletion that is repeated.
fn has_the_values(expected: &[Option<String>], actual: &[Option<String>]) -> bool {
    let mut actual = actual.to_vec();
    actual.dedup_by(|next, previous| next.is_none() && previous.is_none());
    actual == expected
}

/// Compares reads with the reference. If `may_refuse`, a refused change ends the comparison.
fn compare(case: &Case<'_, Script>, may_refuse: bool) -> Result<(), Violation> {
    let (mut watches, mut checked) = (Vec::new(), BTreeSet::new());
    let mut has_leased_keys = false;
    for ((at, step, actual), expected) in case.steps().zip(case.expected()) {
        let is_safe = match (step, expected, actual) {
            _ if may_refuse && succeeded(expected) == Some(true) && succeeded(actual) == Some(false) => break,
            (Step::lease_put { .. } | Step::keep_alive { .. } | Step::heartbeat { .. }, ..) => {
                succeeded(actual) <= succeeded(expected)
            }
            (Step::watch { key }, ..) => {
                watches.push(Watch { key, has_value: false });
                true
            }
            (Step::events { watch }, Response::events(expected), Response::events(actual)) => {
                let watch = watches.get_mut(usize::from(*watch));
                watch.is_none_or(|watch| watch.delivers(expected, actual))
            }
            (_, Response::received(expected), Response::received(actual)) => expected
                .iter()
                .zip(actual)
                .all(|(expected, actual)| has_the_values(expected, actual)),
            // The status after a second registration is unspecified.
            (
                Step::register_service {
                    instance,
                    checked: true,
                },
                ..,
            ) if !checked.insert(&instance.0) => break,
            (Step::deregister_service { id }, ..) => {
                checked.remove(id);
                true
            }
            _ => data(expected) == data(actual),
        };
        if !is_safe {
            let violation = Violation::new(at, Script::show(expected), Script::show(actual));
            return Err(violation.rule(broken_rule(step, has_leased_keys)));
        }
        has_leased_keys |= matches!(step, Step::lease_put { .. });
    }
    Ok(())
}

/// Returns the rule that a wrong response to `step` breaks.
fn broken_rule(step: &Step, has_leased_keys: bool) -> &'static str {
    match step {
        Step::lease_put { .. } | Step::keep_alive { .. } => "R3: an ended lease cannot be used again.",
        Step::events { .. } | Step::received { .. } => "R4: a watch delivers each change once and in order.",
        Step::heartbeat { .. } => "R5: a registration that has ended cannot be renewed.",
        Step::discover { .. } => "R5: the registry returns exactly the live instances of a service.",
        Step::healthy { .. } => "R6: Consul returns exactly the healthy instances of a service.",
        Step::kv_get { .. } => "R7: `kv_get` returns the last bytes written.",
        // Only the reads of etcd remain.
        _ if has_leased_keys => "R3: a key lasts as long as its current lease.",
        Step::get { .. } => "R1: `get` returns the last value written.",
        _ => "R2: `get_prefix` returns exactly the keys that start with the prefix, with their values.",
    }
}

/// Requires that the calls of `simple` take effect, then that no other script reads wrong data.
fn check(
    property: &mut PropertyRunner<Script>,
    simple: &[Step],
    scripts: impl Strategy<Value = Vec<Step>>,
    examples: Vec<Vec<Step>>,
) -> Verdict {
    property
        .every(shrink::never([simple]), |case| compare(case, false))
        .and_then(|| {
            property.tolerating_panics(&[refusals()], |property| {
                property
                    .cases(CASES)
                    .forall(scripts, |case| compare(case, true))
                    .and_then(|| property.every(examples, |case| compare(case, true)))
            })
        })
}

/// Returns calls on a lease, key or instance that does not exist.
fn refusals() -> Vec<Step> {
    vec![
        keep_alive(0),
        lease_put("a".into(), "x".into(), 0),
        revoke(0),
        delete("a".into()),
        heartbeat("web".into(), "h:80".into()),
        deregister("web".into(), "h:80".into()),
        update("web-1".into(), Health::Passing),
        deregister_service("web-1".into()),
    ]
}

fn one_of(names: &'static [&'static str]) -> impl Strategy<Value = String> {
    select(names).prop_map(str::to_owned)
}

fn key() -> impl Strategy<Value = String> {
    one_of(&["a", "a/b", "b"])
}

fn value() -> impl Strategy<Value = String> {
    one_of(&["", "x", "y", "10.0.0.1:80 é"])
}

/// Generates waits that end 2 s away from the end of any lease of 6, 10 or 30 s.
fn waiting() -> impl Strategy<Value = Step> {
    select(vec![4_000, 8_000, 16_000]).prop_map(wait)
}

/// Stretches the scripts whose leases and waits last 1, 1.5 or 2 s, and leaves out closer ones.
fn stretched(scripts: Vec<Vec<Step>>) -> impl Iterator<Item = Vec<Step>> {
    let stretch = |step| match step {
        Step::grant { ttl: ttl @ ..=10 } => Some(grant(4 * ttl)),
        Step::wait {
            millis: PAST_ONE_SECOND | PAST_THREE_SECONDS,
        } => Some(wait(6_000)),
        Step::wait { .. } => None,
        step => Some(step),
    };
    scripts
        .into_iter()
        .filter_map(move |script| script.into_iter().map(stretch).collect())
}

/// R1, R2, R7: reads of etcd and Consul return the last values written, and no other keys.
pub fn reads_return_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => (key(), value()).prop_map(|(key, value)| put(key, value)),
        2 => key().prop_map(get),
        1 => one_of(&["", "a", "a/"]).prop_map(prefix),
        2 => (key(), vec(any::<u8>(), 0..6)).prop_map(|(key, value)| kv_put(key, value)),
        2 => key().prop_map(kv_get),
    ];
    let mut examples = scenarios::values();
    examples.push([fill(), each_key(prefix)].concat());
    examples.push([each_key(|key| kv_put(key.clone(), key.into())), each_key(kv_get)].concat());
    examples.push(
        (0..PAST_A_PAGE)
            .map(|key| put(format!("k{key}"), "x".into()))
            .chain([all_keys()])
            .collect(),
    );
    let round = |value: &str| {
        [
            put("a".into(), value.into()),
            get("a".into()),
            kv_put("a".into(), value.into()),
            kv_get("a".into()),
        ]
    };
    check(property, &[round("x"), round("y")].concat(), vec(step, 4..16), examples)
}

/// R3, R4: a key lasts as long as its current lease, an ended lease cannot be used again, and a
/// watch delivers each change once and in order.
pub fn keys_and_watches_follow_writes_and_leases(property: &mut PropertyRunner<Script>) -> Verdict {
    let lease = || 0..4_u16;
    let step = prop_oneof![
        4 => (key(), value(), lease()).prop_map(|(key, value, lease)| lease_put(key, value, lease)),
        2 => (key(), value()).prop_map(|(key, value)| put(key, value)),
        1 => key().prop_map(delete),
        2 => select(vec![6, 10]).prop_map(grant),
        2 => lease().prop_map(keep_alive),
        1 => lease().prop_map(revoke),
        3 => waiting(),
        1 => key().prop_map(watch),
        2 => prop_oneof![key().prop_map(get), Just(prefix(String::new()))],
    ];
    let scripts = vec(step, 8..24).prop_map(|steps| {
        let end = vec![
            prefix(String::new()),
            wait(DEFAULT_TTL * 1000 + GRACE),
            all_keys(),
            events(0),
            events(1),
        ];
        [vec![grant(10), grant(30), watch("a".into())], steps, end].concat()
    });
    let attach = |lease| lease_put("a".into(), "x".into(), lease);
    let read = || get("a".into());
    let fixed = [
        scenarios::expiries(),
        scenarios::lease_changes(),
        scenarios::watched_leases(),
        scenarios::histories(),
    ];
    let mut examples: Vec<_> = stretched(fixed.concat()).collect();
    examples.push([fill(), vec![delete("a".into()), all_keys()]].concat());
    examples.push(vec![
        grant(10),
        attach(0),
        almost(10),
        read(),
        keep_alive(0),
        almost(10),
        read(),
    ]);
    // Each change must wake both tasks.
    let mut waiting_tasks = vec![grant(10), listen("a".into()), listen("a".into())];
    for change in [attach(0), wait(10_000), put("a".into(), "y".into()), delete("a".into())] {
        waiting_tasks.extend([change, wait(GRACE), received()]);
    }
    examples.push(waiting_tasks);
    let simple = [
        vec![
            grant(10),
            watch("a".into()),
            attach(0),
            wait(10_000 - GRACE),
            keep_alive(0),
            wait(10_000 - GRACE),
            read(),
        ],
        vec![wait(2 * GRACE), read(), grant(10), attach(1), revoke(1), read()],
        vec![put("a".into(), "y".into()), delete("a".into()), read(), events(0)],
    ];
    check(property, &simple.concat(), scripts, examples)
        .and_then(|| property.burst(&[backlog(BURST)], delivers_the_backlog))
}

/// The property that a watch delivers all writes that were accepted before its first `next`.
fn delivers_the_backlog(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::backlog { count }, Response::backlog(Ok(runs))) = (step, response)
            && *runs != [(0, count - 1)]
        {
            let expected = format!("the values from 0 to {}, in order", count - 1);
            return Err(Violation::new(at, expected, format!("values in the ranges {runs:?}")));
        }
    }
    Ok(())
}

/// R5, R6, R14: the registry and Consul return each live instance of a service, and none that has
/// expired, was removed, is not `Passing` or belongs to another service.
pub fn discovery_returns_exactly_the_live_instances(property: &mut PropertyRunner<Script>) -> Verdict {
    let name = || one_of(&["web", "web", "web-admin"]);
    let place = || (name(), one_of(&["h:80", "h:8080"]));
    let registry = prop_oneof![
        3 => place().prop_map(|(name, address)| register(name, address)),
        3 => place().prop_map(|(name, address)| heartbeat(name, address)),
        1 => place().prop_map(|(name, address)| deregister(name, address)),
        4 => waiting(),
        3 => name().prop_map(discover),
    ];
    let id = || one_of(&["plain", "plain-2", "checked", "checked-2"]);
    let health = select(vec![
        Health::Passing,
        Health::Passing,
        Health::Warning,
        Health::Critical,
    ]);
    let consul = prop_oneof![
        3 => (id(), name(), 80..82_u16).prop_map(|(id, name, port)| {
            let checked = id.starts_with("checked");
            let removal = checked.then(|| deregister_service(id.clone()));
            removal.into_iter().chain([register_service((id, name, "h".into(), port), checked)]).collect::<Vec<_>>()
        }),
        3 => (one_of(&["checked", "checked-2"]), health).prop_map(|(id, health)| vec![update(id, health)]),
        1 => id().prop_map(|id| vec![deregister_service(id)]),
        3 => name().prop_map(|name| vec![healthy(name)]),
    ];
    let scripts = prop_oneof![
        vec(registry, 8..24),
        vec(consul, 8..20).prop_map(|steps| steps.concat())
    ];
    let web = |step: fn(String, String) -> Step| step("web".into(), "h:80".into());
    let (find, passing) = (|| discover("web".into()), || healthy("web".into()));
    let mut examples = scenarios::instances();
    examples.extend([scenarios::health_changes(), scenarios::removals()]);
    examples.extend(scenarios::registrations().into_iter().map(|mut script| {
        // The layout of the registry's keys is not a matter of safety.
        script.retain(|step| *step != all_keys());
        script
    }));
    examples.push(vec![
        web(register),
        almost(DEFAULT_TTL),
        find(),
        web(register),
        almost(DEFAULT_TTL),
        find(),
    ]);
    let simple = [
        vec![
            web(register),
            wait(DEFAULT_TTL * 1000 - GRACE),
            web(heartbeat),
            wait(DEFAULT_TTL * 1000 - GRACE),
            find(),
            wait(2 * GRACE),
            find(),
        ],
        vec![web(register), find(), web(deregister), find()],
        vec![
            register_service(instance("web-1"), true),
            update("web-1".into(), Health::Passing),
            passing(),
        ],
        vec![deregister_service("web-1".into()), passing()],
    ];
    check(property, &simple.concat(), scripts, examples)
}

fn instance(id: &str) -> ex29_protocol::Instance {
    (id.into(), "web".into(), "h".into(), 80)
}

/// R3, R1, R4, R6: two concurrent calls leave the keys, events and instances that one call after
/// the other would.
pub fn concurrent_calls_lose_no_update(property: &mut PropertyRunner<Script>) -> Verdict {
    let set = |key: &str, value: &str| Action::Put(key.into(), value.into());
    let script = |before: &[Step], (a, b), after: &[Step]| [before, &[race(a, b, Schedule::default())], after].concat();
    let leased = [grant(30), lease_put("a".into(), "old".into(), 0), watch("a".into())];
    let etcd = [
        (set("a", "x"), set("a", "y")),
        (set("a", "x"), set("b", "y")),
        (set("a", "x"), Action::Delete),
        (set("a", "x"), Action::Revoke),
        (set("a", "x"), Action::LeasePut),
        (Action::LeasePut, Action::Revoke),
    ];
    let after = [prefix(String::new()), revoke(0), prefix(String::new()), events(0)];
    let mut scripts = Vec::from(etcd.map(|pair| script(&leased, pair, &after)));
    let both = [
        lease_put("a".into(), "x".into(), 0),
        lease_put("b".into(), "y".into(), 1),
        revoke(0),
        all_keys(),
    ];
    scripts.push(script(&[], (Action::Grant, Action::Grant), &both));
    // A renewal must not bring back the lease that is being revoked.
    let reuse = [lease_put("b".into(), "y".into(), 0), all_keys()];
    scripts.push(script(&leased, (Action::KeepAlive, Action::Revoke), &reuse));
    let writes = (Action::KvPut("a".into()), Action::KvPut("b".into()));
    scripts.push(script(&[], writes, &[kv_get("a".into()), kv_get("b".into())]));

    let add = |id| Action::Register(instance(id));
    let consul = [
        (add("web-2"), add("web-3")),
        (Action::Pass, Action::Deregister),
        (add("web-2"), Action::Pass),
    ];
    let registered = [register_service(instance("web-1"), true)];
    scripts.extend(consul.map(|pair| script(&registered, pair, &[healthy("web".into())])));
    let reads = |case: &Case<'_, Script>| -> Vec<String> {
        let is_read = |response: &&Response| data(response).is_some() || matches!(response, Response::events(_));
        case.steps()
            .map(|(_, _, response)| response)
            .filter(is_read)
            .map(Script::show)
            .collect()
    };
    property
        .every(shrink::never([[&leased[..], &after].concat()]), |case| {
            compare(case, false)
        })
        .and_then(|| {
            // In one order, some races make a call that must be refused. A panic there is harmless.
            if !property.returns(&refusals()) {
                scripts.retain(|script| returns_in_both_orders(property, script));
            }
            property.atomic_by(scripts, reads)
        })
}

/// Returns whether a script with a race returns if either call ends before the other starts.
fn returns_in_both_orders(property: &mut PropertyRunner<Script>, script: &[Step]) -> bool {
    let mut reversed = script.to_vec();
    for step in &mut reversed {
        if let Step::race { schedule, .. } = step {
            schedule.is_reversed = true;
        }
    }
    property.returns(script) && property.returns(&reversed)
}

/// R3, R5: no call reports success for a lease or a registration that has ended.
pub fn ended_leases_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let attach = || lease_put("a".into(), "x".into(), 0);
    let web = |step: fn(String, String) -> Step| step("web".into(), "h:80".into());
    let start = [grant(DEFAULT_TTL), attach(), get("a".into()), web(register)];
    let uses = [
        keep_alive(0),
        attach(),
        grant(DEFAULT_TTL),
        keep_alive(0),
        attach(),
        web(heartbeat),
    ];
    let scripts = [revoke(0), wait(DEFAULT_TTL * 1000 + GRACE)].map(|end| [&start[..], &[end], &uses].concat());

    property
        .every(shrink::never([&start]), |case| compare(case, false))
        .and_then(|| {
            property.tolerating_panics(&[refusals()], |property| {
                property.every(scripts, |case| compare(case, false))
            })
        })
}
