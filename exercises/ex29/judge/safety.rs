//! The critical checks of the in-memory clients. They compare only the data that reads return.
//!
//! No call happens within 2 s after the end of a lease, so a late expiry does not cap the mark.

use std::collections::BTreeSet;

use ex29_protocol::{Action, Health, Response, Script, Step, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::Protocol;
use runner::schedule::Schedule;

use crate::judge::scenarios::{self, DEFAULT_TTL, PAST_ONE_SECOND, PAST_THREE_SECONDS, almost, each_key, fill};
use crate::judge::{BACKLOG, PAST_A_PAGE};

const CASES: u32 = 64;

/// The time in milliseconds by which the end of a lease may be late without harm.
const GRACE: u32 = 2_000;

/// The number of watches that a generated script reads or drops.
const WATCHES: u16 = 4;

/// The most items that a report lists in full.
const MAX_LISTED: usize = 32;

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
        | Response::update(result)
        | Response::put_many(result)
        | Response::lease_put_many(result)
        | Response::watch_many(result)
        | Response::register_many(result)
        | Response::register_service_many(result) => Some(result.is_ok()),
        Response::kv_put_many(result) => Some(*result == Ok(true)),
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
    let mut watches = Vec::new();
    let (mut checked, mut unknown_status) = (BTreeSet::new(), BTreeSet::new());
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
            (Step::watch_many { count, key }, ..) => {
                watches.extend((0..*count).map(|_| Watch { key, has_value: false }));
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
            ) => {
                if !checked.insert(&instance.0) {
                    unknown_status.insert(&instance.0);
                }
                true
            }
            (Step::update { id, .. }, ..) => {
                unknown_status.remove(id);
                true
            }
            (Step::deregister_service { id }, ..) => {
                checked.remove(id);
                unknown_status.remove(id);
                true
            }
            (Step::healthy { .. }, ..) if !unknown_status.is_empty() => true,
            _ => data(expected) == data(actual),
        };
        if !is_safe {
            return Err(difference(at, expected, actual).rule(broken_rule(step, has_leased_keys)));
        }
        has_leased_keys |= matches!(step, Step::lease_put { .. } | Step::lease_put_many { .. });
    }
    Ok(())
}

/// Reports two responses. Of long lists, it names only the first item that differs.
fn difference(at: usize, expected: &Response, actual: &Response) -> Violation {
    let wanted = data(expected).unwrap_or_default();
    let found = data(actual).unwrap_or_default();
    let is_long = wanted.len().max(found.len()) > MAX_LISTED;
    let Some(item) = wanted.symmetric_difference(&found).next().filter(|_| is_long) else {
        return Violation::new(at, Script::show(expected), Script::show(actual));
    };

    let describe = |items: &BTreeSet<String>| {
        let relation = if items.contains(item) { "with" } else { "without" };
        format!("{} items, {relation} {item}", items.len())
    };
    Violation::new(at, describe(&wanted), describe(&found))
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

/// Checks that scripts with very many keys, watches or instances read no wrong data.
fn check_bursts(property: &mut PropertyRunner<Script>, scripts: &[Vec<Step>]) -> Verdict {
    scripts.iter().fold(Verdict::Passed, |verdict, script| {
        verdict.and_then(|| property.burst(script, |case| compare(case, true)))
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
    // Consul may treat a leading slash as part of the path, so `each_key` does not suit it.
    let keys = scenarios::related_keys();
    let writes = keys.iter().map(|key| kv_put(key.clone(), key.clone().into()));
    examples.push(writes.chain(keys.iter().cloned().map(kv_get)).collect());
    for value in [Vec::new(), vec![u8::MAX; scenarios::LONG_VALUE]] {
        examples.push(vec![kv_put("a".into(), value), kv_get("a".into())]);
    }
    examples.push(vec![put_many(PAST_A_PAGE), all_keys()]);

    let last_key = format!("k{}", BURST - 1);
    let bursts = [
        vec![put_many(BURST), all_keys()],
        vec![kv_put_many(BURST), kv_get("k0".into()), kv_get(last_key)],
    ];
    let round = |value: &str| {
        [
            put("a".into(), value.into()),
            get("a".into()),
            kv_put("a".into(), value.into()),
            kv_get("a".into()),
        ]
    };
    check(property, &[round("x"), round("y")].concat(), vec(step, 4..16), examples)
        .and_then(|| check_bursts(property, &bursts))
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
        2 => prop_oneof![key(), Just("a".to_owned())].prop_map(watch),
        1 => (0..WATCHES).prop_map(drop_watch),
        2 => (0..WATCHES).prop_map(events),
        2 => prop_oneof![key().prop_map(get), Just(prefix(String::new()))],
    ];
    let scripts = vec(step, 8..24).prop_map(|steps| {
        let end = vec![prefix(String::new()), wait(DEFAULT_TTL * 1000 + GRACE), all_keys()];
        let pending = (0..WATCHES).map(events).collect();
        [vec![grant(10), grant(30), watch("a".into())], steps, end, pending].concat()
    });
    let attach = |lease| lease_put("a".into(), "x".into(), lease);
    let read = || get("a".into());
    let fixed = [
        scenarios::expiries(),
        scenarios::lease_changes(),
        scenarios::watched_leases(),
        scenarios::histories(),
        scenarios::dropped_watches(),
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
    let mut bursts = Vec::new();
    for end in [revoke(0), wait(10_000 + GRACE)] {
        bursts.push(vec![grant(10), lease_put_many(BURST, 0), all_keys(), end, all_keys()]);
    }
    bursts.push(vec![
        watch_many(BURST, "a".into()),
        put("a".into(), "x".into()),
        events(0),
        events(BURST - 1),
    ]);
    check(property, &simple.concat(), scripts, examples)
        .and_then(|| check_bursts(property, &bursts))
        .and_then(|| property.burst(&[backlog(BACKLOG)], delivers_the_backlog))
}

/// The property that a watch delivers all writes that were accepted before its first `next`.
fn delivers_the_backlog(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::backlog { count }, Response::backlog(Ok(runs))) = (step, response)
            && *runs != [(0, count - 1)]
        {
            let expected = format!("the values from 0 to {}, in order", count - 1);
            let ranges: Vec<_> = runs.iter().map(|(first, last)| first..=last).collect();
            let violation = Violation::new(at, expected, format!("the values {ranges:?}"));
            return Err(violation.rule("R4: a watch keeps its events however far its reader lags."));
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
            register_service((id, name, "h".into(), port), checked)
        }),
        4 => (one_of(&["checked", "checked-2"]), health).prop_map(|(id, health)| update(id, health)),
        1 => id().prop_map(deregister_service),
        3 => name().prop_map(healthy),
    ];
    let scripts = prop_oneof![vec(registry, 8..24), vec(consul, 8..24)];
    let web = |step: fn(String, String) -> Step| step("web".into(), "h:80".into());
    let (find, passing) = (|| discover("web".into()), || healthy("web".into()));
    let mut examples = scenarios::instances();
    examples.extend([scenarios::health_changes(), scenarios::removals()]);
    examples.extend(stretched(scenarios::deregistrations()));
    // An instance with a check moves to another port.
    let on_port = |port| {
        [
            register_service(("web-1".into(), "web".into(), "h".into(), port), true),
            update("web-1".into(), Health::Passing),
            passing(),
        ]
    };
    examples.push([on_port(80), on_port(81)].concat());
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
    let bursts = [
        // Each instance has a lease, and R15 lets every call go through all leases.
        vec![
            register_many(PAST_A_PAGE),
            find(),
            wait(DEFAULT_TTL * 1000 + GRACE),
            find(),
        ],
        vec![register_service_many(BURST), passing()],
    ];
    check(property, &simple.concat(), scripts, examples).and_then(|| check_bursts(property, &bursts))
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
