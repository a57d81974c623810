//! The service registry on the in-memory etcd.

use ex29_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, option, prelude::*, sample::select};

use crate::judge::comparison::reads_match;
use crate::judge::etcd_leases::uneven_wait;
use crate::judge::scenarios::registry as scenarios;
use crate::judge::{CASES, one_of};

/// Generates services of which some are prefixes of others.
fn service() -> impl Strategy<Value = String> {
    one_of(&["web", "web-admin", "we", "api"])
}

/// Generates the step `call` for any service and address.
fn on_any_instance(call: fn(String, String) -> Step) -> impl Strategy<Value = Step> {
    let address = one_of(&["10.0.0.1:80", "10.0.0.2:80", "web:8080"]);
    (service(), address).prop_map(move |(service, address)| call(service, address))
}

/// Generates the step `call` for one of two addresses of `web`.
fn on_web_instance(call: fn(String, String) -> Step) -> impl Strategy<Value = Step> {
    let address = one_of(&["10.0.0.1:80", "10.0.0.2:80"]);
    address.prop_map(move |address| call("web".into(), address))
}

/// R5, R14: `register` writes `{prefix}/{service}/{address}`, and `discover` returns each address
/// of exactly that service once.
pub fn services_are_found_by_their_name(property: &mut PropertyRunner<Script>) -> Verdict {
    let registrations = vec(on_any_instance(register), 0..8);
    let reads = vec(service().prop_map(discover), 1..4);
    let scripts = (registrations, reads).prop_map(|(registrations, reads)| [registrations, reads].concat());

    let keys_have_another_layout = [scenarios::addresses_are_confused(), vec![all_keys()]].concat();
    let fixed = [
        scenarios::services_are_confused(),
        keys_have_another_layout,
        scenarios::only_one_page_is_discovered(),
    ];

    let verdict = property.cases(CASES).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(fixed, matches_reference))
}

/// R5, R14: a service expires 30 seconds, or the time set by `with_ttl`, after its last
/// registration or heartbeat.
pub fn services_expire_without_heartbeats(property: &mut PropertyRunner<Script>) -> Verdict {
    let other_ttl = option::of(select(&[10, 20]).prop_map(ttl));
    let step = prop_oneof![
        1 => on_web_instance(register),
        3 => on_web_instance(heartbeat),
        3 => uneven_wait(),
        3 => Just(discover("web".into())),
    ];
    let scripts = (other_ttl, vec(step, 4..18)).prop_map(|(other_ttl, steps)| {
        let mut script = Vec::from_iter(other_ttl);
        script.extend(steps);
        script
    });

    let verdict = property.cases(CASES).forall(scripts, reads_match);
    verdict.and_then(|| property.every(scenarios::lifetimes(), reads_match))
}

/// R5, R14: an instance stays until `deregister` or the end of the lifetime in force at its last
/// `register`; only an absent instance gives `KeyNotFound` to `deregister` and `heartbeat`.
pub fn instances_stay_until_deregistered_or_expired(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        on_any_instance(register),
        on_any_instance(deregister),
        on_any_instance(heartbeat),
        service().prop_map(discover),
    ];

    let verdict = property.cases(CASES).forall(vec(step, 1..14), matches_reference);
    verdict
        .and_then(|| property.every(scenarios::deregistrations(), matches_reference))
        .and_then(|| property.every(scenarios::changed_lifetimes(), reads_match))
}
