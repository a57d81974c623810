//! Consul in memory.

use ex29_protocol::{Health, Instance, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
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

/// R6: an instance that was registered is found, as it was registered last, under its name.
pub fn registered_instances_are_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        instance().prop_map(|instance| enrol(instance, false)),
        name().prop_map(healthy)
    ];
    property.cases(48).forall(vec(step, 1..10), matches_reference)
}

/// Leaves out what the statement leaves open: to register an instance again, and to update a check that an instance does not have.
fn settled(steps: Vec<Step>) -> Vec<Step> {
    let mut checks = BTreeMap::new();
    let is_settled = |step: &Step| match step {
        Step::enrol { instance, .. } if checks.contains_key(&instance.0) => false,
        Step::enrol { instance, checked } => {
            checks.insert(instance.0.clone(), *checked);
            true
        }
        Step::update { id, .. } => checks.get(id) != Some(&false),
        _ => true,
    };
    steps.into_iter().filter(is_settled).collect()
}

/// R6, R14: an instance with a check is healthy from when the check passes, and as long as it does.
pub fn only_passing_instances_are_healthy(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        (instance(), prop::bool::weighted(0.8)).prop_map(|(instance, checked)| enrol(instance, checked)),
        (id(), health()).prop_map(|(id, health)| update(id, health)),
        name().prop_map(healthy),
    ];
    property.cases(64).forall(vec(step, 1..14).prop_map(settled), |case| {
        // Shrinking makes scripts that are not settled.
        let steps: Vec<Step> = case.steps().map(|(_, step, _)| step.clone()).collect();
        if settled(steps.clone()) == steps {
            matches_reference(case)
        } else {
            Ok(())
        }
    })
}

/// R6, R14: an instance that was taken back is no longer found, and unknown ones cannot be.
pub fn instances_are_taken_back(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        instance().prop_map(|instance| enrol(instance, false)),
        id().prop_map(withdraw),
        (id(), health()).prop_map(|(id, health)| update(id, health)),
        name().prop_map(healthy),
    ];
    let once = vec(step, 1..14).prop_map(|steps| {
        let updated = steps.iter().any(|step| matches!(step, Step::update { .. }));
        let kept = |step: &Step| !updated || !matches!(step, Step::enrol { .. });
        // With updates, only of instances that are not there.
        steps.into_iter().filter(kept).collect::<Vec<Step>>()
    });
    property.cases(48).forall(once, matches_reference)
}

/// R7: a key of Consul's keeps whatever bytes were written last.
pub fn kv_keeps_bytes(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = || select(vec!["a", "a/b", "config/é"]).prop_map(str::to_owned);
    let step = prop_oneof![
        (key(), vec(any::<u8>(), 0..6)).prop_map(|(key, value)| kv_put(key, value)),
        key().prop_map(kv_get)
    ];
    property.cases(48).forall(vec(step, 1..12), matches_reference)
}
