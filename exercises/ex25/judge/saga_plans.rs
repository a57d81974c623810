//! The sagas that the checks execute. A *plan* lists the steps of a saga with their outcomes.

use ex25_protocol::Outcome::{self, CompensationFailed, StepFailed};
use ex25_protocol::{Id, PlannedStep};
use proptest::{bool::weighted, collection::vec, prelude::*};

use crate::judge::lists::lists_up_to;

pub type Plan = Vec<PlannedStep>;

const EVERY_OUTCOME: [Outcome; 3] = [Outcome::Ok, StepFailed, CompensationFailed];
/// More steps than a buffer of 16 holds.
const PAST_16: usize = 17;
/// More steps than a `u8` counts.
const PAST_A_BYTE: usize = 260;

/// Adds a step with a new name and these outcomes to `plan`.
fn add_step(plan: &mut Plan, action: Outcome, compensation: Outcome) {
    let step = plan.len() as Id;
    plan.push(PlannedStep {
        step,
        action,
        compensation,
    });
}

/// Returns a plan with a successful action for each outcome in `compensations`.
fn completed_steps(compensations: &[Outcome]) -> Plan {
    let mut plan = Plan::new();
    for &compensation in compensations {
        add_step(&mut plan, Outcome::Ok, compensation);
    }
    plan
}

/// Returns a plan with a successful action for each outcome in `compensations`, and then an action
/// that fails.
pub fn failing_after(compensations: &[Outcome]) -> Plan {
    let mut plan = completed_steps(compensations);
    add_step(&mut plan, StepFailed, Outcome::Ok);
    plan
}

/// Returns a plan of `length` steps in which nothing fails.
pub fn succeeding(length: usize) -> Plan {
    completed_steps(&vec![Outcome::Ok; length])
}

/// Returns all short plans and two long plans in which every compensation succeeds.
pub fn plans_with_working_compensations() -> Vec<Plan> {
    let mut plans = short_plans(&[Outcome::Ok]);
    plans.extend(long_plans(&[Outcome::Ok]));
    plans
}

/// Returns all short plans and a few long plans, in which compensations may fail.
pub fn all_plans() -> Vec<Plan> {
    const OUTCOMES: [Outcome; 2] = [Outcome::Ok, StepFailed];

    let flattens_a_nested_error = failing_after(&EVERY_OUTCOME);
    let lists_16_failures = failing_after(&[StepFailed; PAST_16]);

    let mut plans = short_plans(&OUTCOMES);
    plans.extend([flattens_a_nested_error, lists_16_failures]);
    plans.extend(long_plans(&OUTCOMES));
    plans
}

/// Returns the empty plan, and plans with up to four completed steps, whose compensations have
/// every combination of the `outcomes`. A failing action follows the completed steps. In further
/// plans, an action with any outcome and two more steps follow up to two completed steps.
fn short_plans(outcomes: &[Outcome]) -> Vec<Plan> {
    let mut combinations = vec![Vec::new()];
    combinations.extend(lists_up_to(outcomes, 4));

    let mut plans = vec![Plan::new()];
    for compensations in combinations {
        plans.push(failing_after(&compensations));
        if compensations.len() > 2 {
            continue;
        }

        for action in EVERY_OUTCOME {
            let mut plan = completed_steps(&compensations);
            add_step(&mut plan, action, Outcome::Ok);
            add_step(&mut plan, Outcome::Ok, Outcome::Ok);
            add_step(&mut plan, Outcome::Ok, Outcome::Ok);
            plans.push(plan);
        }
    }
    plans
}

/// Returns long plans whose last action fails. Their compensations cycle through the `outcomes`.
fn long_plans(outcomes: &[Outcome]) -> Vec<Plan> {
    let mut plans = Vec::new();
    for length in [PAST_16, PAST_A_BYTE] {
        let compensations: Vec<Outcome> = outcomes.iter().copied().cycle().take(length).collect();
        plans.push(failing_after(&compensations));
    }
    plans
}

/// Returns short plans whose steps use only one or two names.
pub fn plans_with_repeated_names() -> Vec<Plan> {
    let mut plans = Vec::new();
    for compensations in lists_up_to(&[Outcome::Ok, StepFailed], 3) {
        for name_count in [1, 2] {
            plans.push(with_repeated_names(failing_after(&compensations), name_count));
        }
    }
    plans
}

/// Renames the steps of `plan`, so that they cycle through `name_count` names.
fn with_repeated_names(mut plan: Plan, name_count: Id) -> Plan {
    for planned in &mut plan {
        planned.step %= name_count;
    }
    plan
}

/// Generates a plan of up to eight steps. Any action or compensation may fail, and names may
/// repeat.
pub fn any_plan() -> impl Strategy<Value = Plan> {
    let outcome = || prop_oneof![8 => Just(Outcome::Ok), 1 => Just(StepFailed), 1 => Just(CompensationFailed)];
    let steps = vec((outcome(), outcome()), 1..=8);

    (steps, weighted(0.3)).prop_map(|(steps, repeats_names)| {
        let mut plan = Plan::new();
        for (action, compensation) in steps {
            add_step(&mut plan, action, compensation);
        }
        if repeats_names {
            with_repeated_names(plan, 2)
        } else {
            plan
        }
    })
}
