//! The instances and keys of the in-memory Consul.

use std::collections::BTreeSet;

use ex29_protocol::{Health, Instance, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, assuming, matches_reference, shrink};
use proptest::bool::weighted;
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::comparison::reads_match;
use crate::judge::histories::without_updates_of_plain_instances;
use crate::judge::scenarios::{consul, keys};
use crate::judge::shorthand::register_plain;
use crate::judge::{CASES, one_of};

/// More bytes than a buffer of 4 KiB holds.
const PAST_A_BUFFER: usize = 4_097;

fn id() -> impl Strategy<Value = String> {
    one_of(&["web-1", "web-2", "api-1"])
}

fn name() -> impl Strategy<Value = String> {
    one_of(&["web", "api"])
}

fn instance() -> impl Strategy<Value = Instance> {
    let address = one_of(&["10.0.0.1", "10.0.0.2", "::1"]);
    (id(), name(), address, any::<u16>()).prop_map(|(id, name, address, port)| Instance {
        id,
        name,
        address,
        port,
    })
}

/// Generates an `update_check` of any instance to any status.
fn status_update() -> impl Strategy<Value = Step> {
    let health = select(&[Health::Passing, Health::Warning, Health::Critical]);
    (id(), health).prop_map(|(id, health)| update(id, health))
}

/// R6: `healthy_services` returns the latest registration of each instance of exactly that service.
pub fn registered_instances_are_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![instance().prop_map(register_plain), name().prop_map(healthy)];

    let verdict = property.cases(CASES).forall(vec(step, 1..10), matches_reference);
    verdict.and_then(|| property.every(consul::registrations(), matches_reference))
}

/// Removes the steps after which the statement leaves a status open: each second registration of an
/// ID, and each update of an instance without a check.
fn without_open_statuses(mut steps: Vec<Step>) -> Vec<Step> {
    let mut registered_ids = BTreeSet::new();
    steps.retain(|step| match step {
        Step::register_service { instance, .. } => registered_ids.insert(instance.id.clone()),
        _ => true,
    });
    without_updates_of_plain_instances(steps)
}

/// Returns whether `steps` leave no status open. Shrinking can make a script that does.
fn has_no_open_status(steps: &[&Step]) -> bool {
    let owned_steps = steps.iter().copied().cloned().collect();
    without_open_statuses(owned_steps).len() == steps.len()
}

/// R6, R14: an instance with a check is healthy only while its status is `Passing`.
pub fn only_passing_instances_are_healthy(property: &mut PropertyRunner<Script>) -> Verdict {
    let has_check = weighted(0.8);
    let step = prop_oneof![
        (instance(), has_check).prop_map(|(instance, has_check)| register_service(instance, has_check)),
        status_update(),
        name().prop_map(healthy),
    ];
    let scripts = vec(step, 1..14).prop_map(without_open_statuses);

    let verdict = property
        .cases(64)
        .forall(scripts, assuming::<Script>(has_no_open_status, reads_match));
    verdict.and_then(|| property.every([consul::wrong_status_is_kept()], reads_match))
}

/// R6, R14: `deregister_service` removes exactly that instance, and an unknown instance gives
/// `NotFound`.
pub fn deregister_service_removes_only_that_instance(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        instance().prop_map(register_plain),
        id().prop_map(deregister_service),
        status_update(),
        name().prop_map(healthy),
    ];
    let scripts = vec(step, 1..14).prop_map(without_updates_of_plain_instances);

    let verdict = property.cases(CASES).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(shrink::never([consul::wrong_instance_is_removed()]), matches_reference))
}

/// R7: `kv_get` returns the bytes last written to the key.
pub fn kv_get_returns_the_last_bytes_written(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = || one_of(&["a", "a/b", "config/é"]);
    let bytes = vec(any::<u8>(), 0..6);
    let step = prop_oneof![
        (key(), bytes).prop_map(|(key, bytes)| kv_put(key, bytes)),
        key().prop_map(kv_get)
    ];

    let unusual_values = [
        vec![0, 255, 0],
        vec![],
        vec![],
        b" x\n".to_vec(),
        vec![7; PAST_A_BUFFER],
    ];
    let mut value_is_altered = Vec::new();
    for value in unusual_values {
        value_is_altered.extend([kv_put("a".into(), value), kv_get("a".into())]);
    }

    let verdict = property.cases(CASES).forall(vec(step, 1..12), matches_reference);
    verdict.and_then(|| property.every([keys::consul_keys_are_confused(), value_is_altered], matches_reference))
}
