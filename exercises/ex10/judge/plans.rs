//! Plans of scenarios, and the steps that run them.

use ex10_protocol::{Plan, Step, steps::run};
use proptest::{collection::vec, prelude::*};

use crate::judge::named;

pub fn any_action() -> impl Strategy<Value = Plan> {
    named(&["act1", "act2", "act3"]).prop_map(Plan::Action)
}

pub fn plan_of(leaf: impl Strategy<Value = Plan> + 'static) -> impl Strategy<Value = Vec<Plan>> {
    let step = leaf.prop_recursive(3, 12, 4, |inner| {
        (0..4_u32, vec(inner, 0..4)).prop_map(|(count, steps)| Plan::Loop(count, steps))
    });
    vec(step, 0..6)
}

pub fn action_or_wait() -> impl Strategy<Value = Plan> {
    prop_oneof![2 => any_action(), 1 => (0..50_000_u32).prop_map(Plan::Wait)]
}

pub fn run_of(plan: impl Strategy<Value = Vec<Plan>>) -> impl Strategy<Value = Step> {
    plan.prop_map(|plan| run("scenario".to_owned(), plan))
}

/// Returns the action `act<number>`.
pub fn action(number: u32) -> Plan {
    Plan::Action(format!("act{number}"))
}

/// Runs a scenario with these steps.
pub fn run_plan(plan: &[Plan]) -> Step {
    run("scenario".into(), plan.to_vec())
}
