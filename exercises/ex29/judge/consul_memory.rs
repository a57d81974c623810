//! Consul in memory.

use crate::judge::{etcd_memory::reads_match, scenarios};
use ex29_protocol::{Health, Instance, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};
use std::collections::BTreeMap;

fn id() -> impl Strategy<Value = String> {
    select(vec!["web-1", "web-2", "api-1"]).prop_map(str::to_owned)
}

fn name() -> impl Strategy<Value = String> {
    select(vec!["web", "api"]).prop_map(str::to_owned)
}

fn instance() -> impl Strategy<Value = Instance> {
    let address = select(vec!["10.0.0.1", "10.0.0.2", "::1"]).prop_map(str::to_owned);
    (id(), name(), address, any::<u16>())
}

fn health() -> impl Strategy<Value = Health> {
    select(vec![Health::Passing, Health::Warning, Health::Critical])
}

/// R6: `healthy_services` returns the latest registration of each instance of exactly that service.
pub fn registered_instances_are_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        instance().prop_map(|instance| register_service(instance, false)),
        name().prop_map(healthy)
    ];
    property
        .cases(48)
        .forall(vec(step, 1..10), matches_reference)
        .and_then(|| property.every(scenarios::instances(), matches_reference))
}

/// Removes unspecified steps: a second registration, or an update of an instance without a check.
fn specified_steps(steps: Vec<Step>) -> Vec<Step> {
    let mut checks = BTreeMap::new();
    let is_specified = |step: &Step| match step {
        Step::register_service { instance, .. } if checks.contains_key(&instance.0) => false,
        Step::register_service { instance, checked } => {
            checks.insert(instance.0.clone(), *checked);
            true
        }
        Step::update { id, .. } => checks.get(id) != Some(&false),
        _ => true,
    };
    steps.into_iter().filter(is_specified).collect()
}

/// R6, R14: an instance with a check is healthy only while its status is `Passing`.
pub fn only_passing_instances_are_healthy(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        (instance(), prop::bool::weighted(0.8)).prop_map(|(instance, checked)| register_service(instance, checked)),
        (id(), health()).prop_map(|(id, health)| update(id, health)),
        name().prop_map(healthy),
    ];
    property
        .cases(64)
        .forall(vec(step, 1..14).prop_map(specified_steps), |case| {
            // Shrinking can introduce unspecified steps.
            let steps: Vec<Step> = case.steps().map(|(_, step, _)| step.clone()).collect();
            if specified_steps(steps.clone()) == steps {
                reads_match(case)
            } else {
                Ok(())
            }
        })
        .and_then(|| property.every(vec![scenarios::health_changes()], reads_match))
}

/// R6, R14: `deregister_service` removes exactly that instance, and an unknown instance gives
/// `NotFound`.
pub fn deregister_service_removes_only_that_instance(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        instance().prop_map(|instance| register_service(instance, false)),
        id().prop_map(deregister_service),
        (id(), health()).prop_map(|(id, health)| update(id, health)),
        name().prop_map(healthy),
    ];
    let once = vec(step, 1..14).prop_map(|steps| {
        let updated = steps.iter().any(|step| matches!(step, Step::update { .. }));
        let kept = |step: &Step| !updated || !matches!(step, Step::register_service { .. });
        // Updating an instance without a check is unspecified.
        steps.into_iter().filter(kept).collect::<Vec<Step>>()
    });
    property
        .cases(48)
        .forall(once, matches_reference)
        .and_then(|| property.every(shrink::never([scenarios::removals()]), matches_reference))
}

/// R7: `kv_get` returns the bytes last written to the key.
pub fn kv_get_returns_the_last_bytes_written(property: &mut PropertyRunner<Script>) -> Verdict {
    let keys = scenarios::related_keys();
    let related = keys
        .iter()
        .zip(0..)
        .map(|(key, byte)| kv_put(key.clone(), vec![byte]))
        .chain(keys.iter().cloned().map(kv_get));
    let values = [vec![0, 255, 0], vec![], vec![], b" x\n".to_vec(), vec![7; 4_097]]
        .map(|value| [kv_put("a".into(), value), kv_get("a".into())]);
    let key = || select(vec!["a", "a/b", "config/é"]).prop_map(str::to_owned);
    let step = prop_oneof![
        (key(), vec(any::<u8>(), 0..6)).prop_map(|(key, value)| kv_put(key, value)),
        key().prop_map(kv_get)
    ];
    property
        .cases(48)
        .forall(vec(step, 1..12), matches_reference)
        .and_then(|| property.every(vec![related.collect(), values.concat()], matches_reference))
}
