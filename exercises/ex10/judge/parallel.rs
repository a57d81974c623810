//! The check of `Parallel` steps, whose branches may interleave in any way.

use ex10_protocol::{EventKind, Plan, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation};

use crate::judge::comparison::check_each;
use crate::judge::plans::{action, details_of, run_plan};
use crate::judge::{Case, MANY};

/// The number of the action before each `Parallel`.
const BEFORE: u32 = 0;
/// The number of the action that ends the scenario.
const AFTER: u32 = 99;

/// R9: each branch of a `Parallel` runs in order, and all finish before the next step.
pub fn parallel_step_runs_every_branch(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for branches in layouts() {
        let body = vec![action(BEFORE), Plan::Parallel(branches)];
        let plan = vec![Plan::Loop(2, body), action(AFTER)];
        scripts.push(vec![run_plan(&plan)]);
        scripts.push(vec![run_built(plan)]);
    }
    check_each(property, &scripts, runs_an_interleaving)
}

/// Returns a branch with the actions `number` and `number + 1`, and a wait between the two.
fn slow_branch(number: u32, wait_ms: u32) -> Vec<Plan> {
    vec![action(number), Plan::Wait(wait_ms), action(number + 1)]
}

/// Returns the branches of several `Parallel` steps. No two branches of a step share an action, so
/// each branch can be picked out of the events.
fn layouts() -> [Vec<Vec<Plan>>; 8] {
    let no_branch = vec![];
    let empty_branch = vec![vec![], vec![action(1)]];
    let unequal_lengths = vec![
        vec![action(1), action(2), action(3)],
        vec![action(4)],
        vec![action(5), action(5)],
    ];
    let first_is_slowest = vec![slow_branch(1, 300), slow_branch(3, 100), slow_branch(5, 100)];
    let last_is_slowest = vec![slow_branch(1, 100), slow_branch(3, 300)];
    let nested = vec![
        vec![
            Plan::Parallel(vec![slow_branch(1, 200), slow_branch(3, 100)]),
            action(5),
        ],
        vec![Plan::Loop(2, slow_branch(6, 50))],
    ];
    let many_branches = Vec::from_iter((1..=MANY).map(|number| vec![action(number.into())]));
    let empty_loop = vec![vec![Plan::Loop(0, vec![action(1)]), action(2)], vec![Plan::Wait(5)]];

    [
        no_branch,
        empty_branch,
        unequal_lengths,
        first_is_slowest,
        last_is_slowest,
        nested,
        many_branches,
        empty_loop,
    ]
}

/// Requires that each run executes the actions of its plan in a valid order.
fn runs_an_interleaving(case: &Case<'_>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::run { plan, .. } | Step::run_built { plan }) = step else {
            continue;
        };
        let (Response::run(Some(report)) | Response::run_built(Some(report))) = response else {
            return Err(Violation::new(at, "a report", "an error"));
        };

        let executed = details_of(&report.events, EventKind::StepExecuted);
        if !is_valid_order(plan, &executed) {
            let expected = format!("{:?}, or another interleaving of the branches", actions_of(plan));
            return Err(Violation::new(at, expected, format!("{executed:?}")));
        }
    }
    Ok(())
}

/// Returns the actions that `plan` runs if its branches run one after another.
fn actions_of(plan: &[Plan]) -> Vec<&str> {
    let mut actions = Vec::new();
    for step in plan {
        match step {
            Plan::Action(name) => actions.push(name.as_str()),
            Plan::Loop(count, body) => actions.extend(actions_of(body).repeat(*count as usize)),
            Plan::Parallel(branches) => {
                for branch in branches {
                    actions.extend(actions_of(branch));
                }
            }
            _ => {}
        }
    }
    actions
}

/// Returns whether `executed` has exactly the actions of `plan`, one step after another.
fn is_valid_order(plan: &[Plan], executed: &[&str]) -> bool {
    let mut remaining = executed;
    for step in plan {
        let expected = actions_of(std::slice::from_ref(step));
        let Some((of_this_step, later)) = remaining.split_at_checked(expected.len()) else {
            return false;
        };

        let is_valid = match step {
            Plan::Loop(count, body) => {
                let unrolled = vec![body.clone(); *count as usize].concat();
                is_valid_order(&unrolled, of_this_step)
            }
            Plan::Parallel(branches) => branches.iter().all(|branch| has_branch_in_order(branch, of_this_step)),
            _ => of_this_step == expected,
        };
        if !is_valid {
            return false;
        }
        remaining = later;
    }
    remaining.is_empty()
}

/// Returns whether `executed` has the actions of `branch` in a valid order, among other actions.
fn has_branch_in_order(branch: &[Plan], executed: &[&str]) -> bool {
    let own_actions = actions_of(branch);

    let mut executed_by_branch = executed.to_vec();
    executed_by_branch.retain(|name| own_actions.contains(name));
    is_valid_order(branch, &executed_by_branch)
}
