//! etcd in memory: keys, leases, watches and the registry.
//!
//! Scripts never read within 10 ms of the end of a lease.

use crate::judge::PAST_A_PAGE;
use crate::judge::scenarios::{self, each_key, fill};
use ex29_protocol::{Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

/// Generates keys, some of which are prefixes of others.
fn key() -> impl Strategy<Value = String> {
    select(vec!["a", "a/", "a/b", "a/b/c", "ab", "b", "é", "/services/web", ""]).prop_map(str::to_owned)
}

/// Compares only reads with the reference, so that a wrong error code fails few checks.
pub fn reads_match(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, actual) in case.steps() {
        let is_read = matches!(
            step,
            Step::get { .. }
                | Step::prefix { .. }
                | Step::all_keys {}
                | Step::events { .. }
                | Step::discover { .. }
                | Step::healthy { .. }
        );
        if is_read && *actual != case.expected()[at] {
            let [expected, actual] = [&case.expected()[at], actual].map(<Script as runner::Protocol>::show);
            return Err(Violation::wrong_value(
                at,
                format_args!("{expected}"),
                format_args!("{actual}"),
            ));
        }
    }
    Ok(())
}

fn non_empty_key() -> impl Strategy<Value = String> {
    key().prop_filter("a key is not empty", |key| !key.is_empty())
}

fn value() -> impl Strategy<Value = String> {
    prop_oneof![Just(String::new()), "[a-z ]{1,6}", Just("10.0.0.1:80 é".to_owned())]
}

/// Generates waits whose sums avoid whole seconds.
fn millis() -> impl Strategy<Value = u32> {
    select(vec![3_010, 7_030, 13_070])
}

/// R1: `get` returns the last value written to the key, through any clone of the client.
pub fn get_returns_the_last_value_written(property: &mut PropertyRunner<Script>) -> Verdict {
    let non_empty_key = || select(vec!["a", "a/b", "é"]).prop_map(str::to_owned);
    let step = prop_oneof![
        (non_empty_key(), value()).prop_map(|(key, value)| put(key, value)),
        non_empty_key().prop_map(get)
    ];
    property
        .cases(48)
        .forall(vec(step, 1..14), matches_reference)
        .and_then(|| property.every(scenarios::values(), matches_reference))
}

/// R1, R14: `delete` removes exactly its key and returns whether it existed.
pub fn delete_returns_whether_the_key_existed(property: &mut PropertyRunner<Script>) -> Verdict {
    let related = [
        fill(),
        vec![put("a".into(), String::new())],
        each_key(delete),
        vec![all_keys()],
        fill(),
        each_key(get),
    ]
    .concat();
    let key = || select(vec!["a", "a/b", "b"]).prop_map(str::to_owned);
    let step = prop_oneof![
        (key(), value()).prop_map(|(key, value)| put(key, value)),
        key().prop_map(delete),
        key().prop_map(get)
    ];
    property
        .cases(48)
        .forall(vec(step, 1..12), matches_reference)
        .and_then(|| property.every(vec![related], matches_reference))
}

/// R2: `get_prefix` finds all keys that begin with the prefix, and no others.
pub fn get_prefix_returns_exactly_the_matching_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let related = [fill(), each_key(prefix), vec![all_keys()]].concat();
    let many = (0..PAST_A_PAGE)
        .map(|key| put(format!("k{key}"), "x".into()))
        .chain([prefix("k".into())]);
    let writes = vec(
        (non_empty_key(), value()).prop_map(|(key, value)| put(key, value)),
        0..10,
    );
    let reads = vec(key().prop_map(prefix), 1..4);
    let script = (writes, reads).prop_map(|(writes, reads)| [writes, reads].concat());
    property
        .cases(48)
        .forall(script, matches_reference)
        .and_then(|| property.every(vec![related, many.collect()], matches_reference))
}

/// Generates scripts on two leases, with `more` as extra operations.
fn leased(more: Vec<BoxedStrategy<Step>>) -> impl Strategy<Value = Vec<Step>> {
    let key = || select(vec!["a", "a/b", "b"]).prop_map(str::to_owned);
    let write = (key(), value(), 0..2_u16).prop_map(|(key, value, lease)| lease_put(key, value, lease));
    let mut all: Vec<BoxedStrategy<Step>> = vec![
        write.boxed(),
        millis().prop_map(wait).boxed(),
        key().prop_map(get).boxed(),
        Just(prefix(String::new())).boxed(),
    ];
    all.extend(more);
    let steps = vec(proptest::strategy::Union::new(all), 1..14);
    steps.prop_map(|steps| [vec![grant(10), grant(30)], steps].concat())
}

/// R3: a key written with a lease exists until the lease expires or is revoked.
pub fn keys_are_deleted_when_their_lease_ends(property: &mut PropertyRunner<Script>) -> Verdict {
    let revoked = (0..2_u16).prop_map(revoke).boxed();
    property
        .cases(48)
        .forall(leased(vec![revoked]), reads_match)
        .and_then(|| property.every(scenarios::expiries(), reads_match))
}

/// R3: `keep_alive` restarts the full lifetime of the lease.
pub fn keep_alive_restarts_the_lease_ttl(property: &mut PropertyRunner<Script>) -> Verdict {
    let kept = (0..2_u16).prop_map(keep_alive).boxed();
    property
        .cases(48)
        .forall(leased(vec![kept]), reads_match)
        .and_then(|| property.every(scenarios::renewals(), reads_match))
}

/// R3: the last successful write of a key determines its lease, if any.
pub fn the_last_write_sets_the_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = select(vec!["a", "a/b", "b"]).prop_map(str::to_owned);
    let free = (key, value()).prop_map(|(key, value)| put(key, value)).boxed();
    property
        .cases(48)
        .forall(leased(vec![free.clone(), free]), reads_match)
        .and_then(|| property.every(scenarios::lease_changes(), reads_match))
}

/// R3: only an unknown or ended lease gives `LeaseNotFound`, and nothing is then written.
pub fn unknown_leases_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let on_lease = |lease| [lease_put("a".to_owned(), "x".to_owned(), lease), get("a".to_owned())];
    let mut scripts = Vec::new();
    for lease in [0, 1] {
        let all = [on_lease(lease).to_vec(), vec![keep_alive(lease), revoke(lease)]].concat();
        scripts.push([vec![grant(10), wait(13_070)], all.clone()].concat());
        scripts.push([vec![grant(10), revoke(0)], all.clone()].concat());
        scripts.push(all);
    }
    property
        .every(scripts, matches_reference)
        .and_then(|| property.every(scenarios::stale_leases(), matches_reference))
}

/// R4: a watch delivers each later write and deletion of its key once, in order.
pub fn watch_delivers_each_change_once_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = || select(vec!["a", "a/b"]).prop_map(str::to_owned);
    let step = prop_oneof![
        3 => (key(), value()).prop_map(|(key, value)| put(key, value)),
        2 => key().prop_map(delete),
        1 => key().prop_map(watch),
        2 => (0..3_u16).prop_map(events),
    ];
    let script = (vec(step, 1..14), key()).prop_map(|(steps, key)| {
        let all: Vec<Step> = (0..3).map(events).collect();
        [vec![watch(key)], steps, all].concat()
    });
    property
        .cases(48)
        .forall(script, reads_match)
        .and_then(|| property.every(scenarios::histories(), reads_match))
        .and_then(|| property.every(scenarios::dropped_watches(), reads_match))
}

/// R4, R3: a watch reports the end of its key's lease without any other call.
pub fn watch_reports_the_end_of_a_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = || "a".to_owned();
    let begin = vec![grant(10), watch(key()), lease_put(key(), "x".to_owned(), 0)];
    let ends = [
        vec![wait(7_030), events(0), wait(7_030), events(0)],
        vec![events(0), revoke(0), events(0)],
        vec![
            wait(7_030),
            keep_alive(0),
            wait(7_030),
            events(0),
            wait(7_030),
            events(0),
        ],
        vec![put(key(), "y".to_owned()), wait(13_070), events(0)],
    ];
    let scripts = ends.into_iter().map(|end| [begin.clone(), end].concat());
    property
        .every(scripts, reads_match)
        .and_then(|| property.every(scenarios::watched_leases(), reads_match))
}

fn service() -> impl Strategy<Value = String> {
    select(vec!["web", "web-admin", "we", "api"]).prop_map(str::to_owned)
}

fn address() -> impl Strategy<Value = String> {
    select(vec!["10.0.0.1:80", "10.0.0.2:80", "web:8080"]).prop_map(str::to_owned)
}

/// R5, R14: `register` writes `{prefix}/{service}/{address}`, and `discover` returns each address
/// of exactly that service once.
pub fn services_are_found_by_their_name(property: &mut PropertyRunner<Script>) -> Verdict {
    let add = vec(
        (service(), address()).prop_map(|(name, place)| register(name, place)),
        0..8,
    );
    let look = vec(service().prop_map(discover), 1..4);
    let script = (add, look).prop_map(|(add, look)| [add, look].concat());
    property
        .cases(48)
        .forall(script, matches_reference)
        .and_then(|| property.every(scenarios::registrations(), matches_reference))
}

/// R5, R14: a service expires 30 seconds, or the time set by `with_ttl`, after its last
/// registration or heartbeat.
pub fn services_expire_without_heartbeats(property: &mut PropertyRunner<Script>) -> Verdict {
    let name = || "web".to_owned();
    let place = || select(vec!["10.0.0.1:80", "10.0.0.2:80"]).prop_map(str::to_owned);
    let step = prop_oneof![
        1 => place().prop_map(|place| register(name(), place)),
        3 => place().prop_map(|place| heartbeat(name(), place)),
        3 => millis().prop_map(wait),
        3 => Just(discover(name())),
    ];
    let begin = prop_oneof![
        Just(Vec::new()),
        select(vec![10, 20]).prop_map(|seconds| vec![ttl(seconds)])
    ];
    let script = (begin, vec(step, 4..18)).prop_map(|(begin, steps)| [begin, steps].concat());
    property
        .cases(48)
        .forall(script, reads_match)
        .and_then(|| property.every(scenarios::lifetimes(), reads_match))
}

/// R5, R14: an instance stays until `deregister` or the end of the lifetime in force at its last
/// `register`; only an absent instance gives `KeyNotFound` to `deregister` and `heartbeat`.
pub fn instances_stay_until_deregistered_or_expired(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        (service(), address()).prop_map(|(name, place)| register(name, place)),
        (service(), address()).prop_map(|(name, place)| deregister(name, place)),
        (service(), address()).prop_map(|(name, place)| heartbeat(name, place)),
        service().prop_map(discover),
    ];
    property
        .cases(48)
        .forall(vec(step, 1..14), matches_reference)
        .and_then(|| property.every(scenarios::deregistrations(), matches_reference))
        .and_then(|| property.every(scenarios::changed_lifetimes(), reads_match))
}

/// R4: every task that is waiting in `next` receives each event when it happens.
pub fn waiting_watchers_are_woken(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(scenarios::wakeups(), matches_reference)
}
