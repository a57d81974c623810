//! A critical check: a run is a success exactly if the invariants that it checks hold.

use ex10_protocol::{Plan, Response, Script, Step, steps::*};
use judge::generators::related_names;
use judge::{BURST, Progress, PropertyRunner, Verdict, Violation, ensure};
use proptest::bool::weighted;
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::comparison::check_each;
use crate::judge::generators::{action_or_wait, named, plan_of, run_of};
use crate::judge::plans::{
    FAILS, HOLDS, action, answering, check_invariant, crash, failing, holding, run_plan, turn_tracing_off,
};
use crate::judge::{Case, MANY, SMALL_BURST};

/// A way to turn a plan into a run: as a `ChaosScenario`, or with `ScenarioBuilder`.
type Run = fn(&[Plan]) -> Step;

/// R11: a run in which a checked invariant does not hold is never a success. A run in which every
/// invariant holds is a success, even after a failed run.
pub fn violations_are_reported(property: &mut PropertyRunner<Script>) -> Verdict {
    let empty_scenario = [run_plan(&[])];
    let empty_loops = [run_plan(&[Plan::Loop(0, vec![action(1)]), Plan::Loop(1, Vec::new())])];
    let panic_of_a_check_is_swallowed = vec![
        blocking_invariant("one".into(), false),
        run_plan(&[check_invariant("one")]),
    ];

    let mut verdict = property
        .tolerating_panics(&[empty_scenario, empty_loops], check_short_runs)
        .and_then(|| property.every_unless_panic([panic_of_a_check_is_swallowed], hides_no_violation));
    for script in long_violating_runs() {
        verdict = verdict.and_then(|| property.burst(&script, hides_no_violation));
    }

    let failure_outlives_its_run = [
        answering("one", &[false, true]),
        run_plan(&[check_invariant("one")]),
        run_plan(&[check_invariant("one")]),
    ];
    property.require_progress(
        verdict,
        Progress::checked_by(&failure_outlives_its_run, ends_in_success),
    )
}

/// Helper: checks fixed and generated runs. The builder is used too, if the submission has one.
fn check_short_runs(property: &mut PropertyRunner<Script>) -> Verdict {
    let build_and_run: Run = |plan| run_built(plan.to_vec());
    let mut ways_to_run: Vec<Run> = vec![run_plan];
    let every_builder_call = [
        Plan::Loop(1, vec![action(1), Plan::Wait(1), check_invariant(HOLDS)]),
        Plan::Parallel(vec![vec![action(1)]]),
    ];
    if property.returns(&[holding(HOLDS), build_and_run(&every_builder_call)]) {
        ways_to_run.push(build_and_run);
    }

    let fixed = [violating_runs(), violating_branches()].concat();
    check_each(property, &fixed, hides_no_violation)
        .and_then(|| property.cases(16).forall(repeated_checks(), hides_no_violation))
        .and_then(|| {
            property
                .cases(64)
                .forall(nested_violation(ways_to_run), hides_no_violation)
        })
        .and_then(|| property.cases(8).forall(nested_success(), succeeds_if_registered))
}

/// Generates one or two runs that check an invariant that holds, and an invariant that fails at
/// first and may recover.
fn repeated_checks() -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![named(&["one", "two"]).prop_map(Plan::CheckInvariant), action_or_wait()];
    let runs = vec(run_of(plan_of(step)), 1..3);

    (any::<bool>(), runs).prop_map(|(recovers, runs)| {
        let invariants = vec![holding("one"), answering("two", &[false, recovers])];
        [invariants, runs].concat()
    })
}

/// Generates a scenario that checks the invariant `name` somewhere in nested steps, among steps
/// that cannot fail. The condition of each `If` is one of `conditions`, and both its branches are
/// equal.
fn nested_check(name: &str, conditions: &'static [&'static str]) -> impl Strategy<Value = Vec<Plan>> + use<> {
    const MAX_DEPTH: u32 = 3;

    let mut plans = among_other_steps(Just(check_invariant(name))).boxed();
    let mut plans_of_each_depth = Vec::new();
    for _ in 0..MAX_DEPTH {
        let in_loop = (1..3_u32, plans.clone()).prop_map(|(count, body)| Plan::Loop(count, body));
        let in_if = (named(conditions), plans.clone()).prop_map(|(name, body)| Plan::If(name, body.clone(), body));
        let in_parallel = (plans, vec(vec(harmless_step(), 1..3), 1..3))
            .prop_map(|(branch, other_branches)| [vec![branch], other_branches].concat())
            .prop_shuffle()
            .prop_map(Plan::Parallel);

        plans = among_other_steps(prop_oneof![1 => in_loop, 1 => in_if, 2 => in_parallel]).boxed();
        plans_of_each_depth.push(plans.clone());
    }
    proptest::strategy::Union::new(plans_of_each_depth)
}

/// Generates a plan with `step`, and up to two harmless steps before or after it.
fn among_other_steps(step: impl Strategy<Value = Plan>) -> impl Strategy<Value = Vec<Plan>> {
    (step, vec(harmless_step(), 0..3))
        .prop_map(|(step, others)| [vec![step], others].concat())
        .prop_shuffle()
}

fn harmless_step() -> impl Strategy<Value = Plan> {
    prop_oneof![2 => action_or_wait(), 1 => Just(check_invariant(HOLDS))]
}

/// Generates a run with a nested check that fails, with or without tracing.
fn nested_violation(ways_to_run: Vec<Run>) -> impl Strategy<Value = Vec<Step>> {
    let plan = nested_check(FAILS, &[HOLDS, FAILS]);

    (plan, select(ways_to_run), weighted(0.2)).prop_map(|(plan, run, is_untraced)| {
        let mut script = Vec::from_iter(is_untraced.then(turn_tracing_off));
        script.extend([holding(HOLDS), failing(FAILS), run(&plan)]);
        script
    })
}

/// Generates a run with nested checks that all hold, during a fault.
fn nested_success() -> impl Strategy<Value = Vec<Step>> {
    nested_check(HOLDS, &[HOLDS]).prop_map(|plan| {
        let plan = [vec![crash("f1", None)], plan].concat();
        vec![holding(HOLDS), run_plan(&plan)]
    })
}

fn is_success(response: &Response) -> bool {
    matches!(response, Response::run(Some(report)) | Response::run_built(Some(report)) if report.success)
}

/// Requires that the last step of the script is a successful run.
fn ends_in_success(case: &Case<'_>) -> Result<(), Violation> {
    if let Some((at, Step::run { .. }, response)) = case.steps().next_back() {
        let expected = "success: true, because the invariant holds in this run";
        ensure!(
            is_success(response),
            Violation::new(at, expected, "an error, or success: false")
        );
    }
    Ok(())
}

/// Like [`ends_in_success`], unless shrinking has removed the invariant's registration.
fn succeeds_if_registered(case: &Case<'_>) -> Result<(), Violation> {
    let is_registered = case.steps().any(|(_, step, _)| *step == holding(HOLDS));
    if is_registered { ends_in_success(case) } else { Ok(()) }
}

/// Requires that no run is a success where the reference's run is not. An error from `run` also
/// reports the violation.
fn hides_no_violation(case: &Case<'_>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let is_hidden = is_success(actual) && !is_success(expected);
        let wanted = "success: false, because an invariant does not hold";
        ensure!(!is_hidden, Violation::new(at, wanted, "success: true"));
    }
    Ok(())
}

/// Returns scripts with violations in each position, in nested steps and under similar names.
pub fn violating_runs() -> Vec<Vec<Step>> {
    let check = || check_invariant("one");
    let plans_with_two_checks = [
        vec![check(), check(), action(1)],
        vec![Plan::Loop(2, vec![check()])],
        vec![Plan::Parallel(vec![vec![check(), check()], vec![]])],
    ];

    let mut scripts = Vec::new();
    for answers in [[true, true], [false, false], [false, true], [true, false]] {
        for plan in &plans_with_two_checks {
            let only_one_check_counts = vec![answering("one", &answers), run_plan(plan)];
            scripts.push(only_one_check_counts);
        }
    }

    for later in ["one", "two"] {
        let later_check_restores_success = vec![
            holding("one"),
            answering("two", &[false, true]),
            run_plan(&[check_invariant("two"), check_invariant(later)]),
        ];
        scripts.push(later_check_restores_success);
    }

    for similar in related_names("one").iter().skip(1) {
        let names_are_compared_inexactly = vec![
            failing(similar),
            holding("one"),
            run_plan(&[check()]),
            run_plan(&[check_invariant(similar)]),
        ];
        scripts.push(names_are_compared_inexactly);
    }

    let violations_need_tracing = vec![turn_tracing_off(), failing("one"), run_plan(&[check()])];
    scripts.push(violations_need_tracing);
    scripts
}

/// Returns scripts whose only violation is in the last of many branches, or during a fault.
fn violating_branches() -> Vec<Vec<Step>> {
    let mut branches = vec![vec![action(1)]; MANY.into()];
    branches.push(vec![check_invariant(FAILS)]);
    let late_branches_are_skipped = Plan::Parallel(branches);

    let fault_excuses_the_violation = Plan::Loop(1, vec![crash("f1", None), check_invariant(FAILS)]);

    let steps = [late_branches_are_skipped, fault_excuses_the_violation];
    Vec::from(steps.map(|step| vec![failing(FAILS), run_plan(&[step])]))
}

/// Returns scripts whose only violation is before or after many events, or in the last of many
/// iterations.
fn long_violating_runs() -> [Vec<Step>; 3] {
    let check = || check_invariant("one");
    let many_actions = || Plan::Loop(BURST.into(), vec![action(1)]);

    let old_events_are_forgotten = vec![failing("one"), run_plan(&[check(), many_actions()])];
    let new_events_are_dropped = vec![failing("one"), run_plan(&[many_actions(), check()])];

    let mut answers = vec![true; usize::from(SMALL_BURST) - 1];
    answers.push(false);
    let many_checks = Plan::Loop(SMALL_BURST.into(), vec![check()]);
    let loop_is_cut_short = vec![answering("one", &answers), run_plan(&[many_checks])];

    [old_events_are_forgotten, new_events_are_dropped, loop_is_cut_short]
}
