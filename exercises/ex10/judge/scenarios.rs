//! Checks of how scenarios are built, and of the order and time of their steps.

use ex10_protocol::{EventKind, NODES, Plan, Response, Script, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, option, prelude::*};
use runner::Protocol;

use crate::judge::comparison::{check_each, compare, same_view};
use crate::judge::events::LONG_LOOP;
use crate::judge::generators::{action_or_wait, any_action, named, network_fault, plan_of, run_of};
use crate::judge::plans::{
    FAILS, HOLDS, action, answering, details_of, failing, holding, inject, run_plan, turn_checks_off,
};
use crate::judge::{Case, DEPTH, ODD_NANOS, PAST_F64, PAST_U16, SEEDS};

/// R9, R10: steps run in order, loops repeat, waits advance the clock, and the report records it.
pub fn steps_run_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => run_of(plan_of(action_or_wait())), 1 => Just(now())];

    let mut fixed = Vec::new();
    for seed in SEEDS {
        let report_changes_the_seed = vec![run_seeded(seed, vec![])];
        fixed.push(report_changes_the_seed);
    }
    for nanos in [0, ODD_NANOS, PAST_F64] {
        let wait_is_rounded = vec![advance(7), run_plan(&[Plan::WaitNanos(nanos), action(1)]), now()];
        fixed.push(wait_is_rounded);
    }

    let mut deep_loops = action(1);
    for _ in 0..DEPTH {
        deep_loops = Plan::Loop(1, vec![deep_loops]);
    }
    let depth_is_bounded = vec![run_plan(&[deep_loops])];
    let loop_is_cut_short = vec![run_plan(&[Plan::Loop(LONG_LOOP, vec![action(1), Plan::Wait(1)])])];
    let report_needs_the_settings_on = vec![configure(false, false), run_plan(&[action(1)])];
    fixed.extend([loop_is_cut_short, depth_is_bounded, report_needs_the_settings_on]);

    let verdict = property.cases(64).forall(vec(step, 1..4), matches_reference);
    verdict.and_then(|| compare(property, &fixed))
}

/// R9: `If` runs `then` if its invariant is registered and holds, else `else_`, without a
/// violation.
pub fn if_step_branches_on_its_invariant(property: &mut PropertyRunner<Script>) -> Verdict {
    let branch = || vec(any_action(), 0..3);
    let any_if = (named(&[HOLDS, FAILS, "nobody"]), branch(), branch())
        .prop_map(|(condition, then, else_)| Plan::If(condition, then, else_));
    let generated = plan_of(prop_oneof![2 => any_if, 1 => any_action()])
        .prop_map(|plan| vec![holding(HOLDS), failing(FAILS), run_plan(&plan)]);

    let choice = Plan::If("one".into(), vec![action(1)], vec![action(2)]);
    let condition_is_cached = vec![
        answering("one", &[true, false]),
        run_plan(&[Plan::Loop(2, vec![choice.clone()])]),
    ];
    let condition_needs_checks_on = [vec![turn_checks_off()], condition_is_cached.clone()].concat();
    let condition_runs_on_the_runtime = vec![blocking_invariant("one".into(), true), run_plan(&[choice])];
    let fixed = [
        condition_is_cached,
        condition_needs_checks_on,
        condition_runs_on_the_runtime,
    ];

    let verdict = property.cases(48).forall(generated, takes_the_same_branches);
    verdict.and_then(|| check_each(property, &fixed, takes_the_same_branches))
}

/// Compares actions and violations. Evaluating a condition may or may not log `InvariantChecked`.
fn takes_the_same_branches(case: &Case<'_>) -> Result<(), Violation> {
    same_view(case, describe_branches)
}

/// Describes a run by its actions and by whether it shows any sign of a violation. Describes other
/// responses in full.
fn describe_branches(response: &Response) -> String {
    let Response::run(Some(report)) = response else {
        return Script::show(response);
    };
    let actions = details_of(&report.events, EventKind::StepExecuted);
    let logged_violations = details_of(&report.events, EventKind::InvariantViolated);

    let is_clean = report.success && report.violations.is_empty() && logged_violations.is_empty();
    let violation = if is_clean { "no violation" } else { "a violation" };
    format!("actions {actions:?}, with {violation}")
}

/// R9: in `Simulated` mode, `Wait` does not sleep.
pub fn simulated_waits_take_no_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let waits = vec((1_000..100_000_u32).prop_map(Plan::Wait), 1..4);
    let generated = waits.prop_map(|plan| vec![time_run(plan)]);
    property.cases(16).forall(generated, never_sleeps)
}

fn never_sleeps(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::time_run(Some(millis)) = response {
            ensure!(
                *millis == 0,
                Violation::new(at, "no sleep", format!("a sleep of {millis} ms"))
            );
        }
    }
    Ok(())
}

/// R9: `ScenarioBuilder` adds one step per call, in order.
pub fn scenario_builder_adds_steps_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let injection = (network_fault(NODES), option::of(0..5000_u32))
        .prop_map(|(fault, duration_ms)| inject("f0", &fault, duration_ms));
    let step = prop_oneof![
        action_or_wait(),
        named(&["one", "two"]).prop_map(Plan::CheckInvariant),
        named(&["f0", "f1"]).prop_map(Plan::RemoveFault),
        injection,
        vec(vec(any_action(), 1..3), 1..3).prop_map(Plan::Parallel),
    ];
    let generated = plan_of(step).prop_map(|plan| vec![build(plan)]);

    let extreme_steps_are_changed = vec![build(vec![
        Plan::Wait(0),
        Plan::WaitNanos(1),
        Plan::Loop(PAST_U16, vec![action(1)]),
        Plan::Parallel(vec![]),
    ])];

    let verdict = property.cases(64).forall(generated, matches_reference);
    verdict.and_then(|| compare(property, &[extreme_steps_are_changed]))
}
