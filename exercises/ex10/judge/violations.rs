//! Checks that the runner reports the violations of invariants.

use ex10_protocol::{Plan, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, assuming, matches_reference};
use proptest::bool::weighted;
use proptest::{collection::vec, prelude::*};

use crate::judge::Case;
use crate::judge::comparison::{check_each, same_view};
use crate::judge::plans::{HOLDS, answering, check_invariant, holding, run_plan, wait_minutes};

/// The invariant that may fail.
const RULE: &str = "rule";

/// R11: `run` succeeds if each of its `CheckInvariant` steps holds, and otherwise reports a
/// violation.
pub fn violations_are_reported(property: &mut PropertyRunner<Script>) -> Verdict {
    check_outcomes(property, among_other_steps(Just(check_invariant(RULE))))
}

/// Runs the `plans`, which check the invariant [`RULE`], and compares their outcomes.
fn check_outcomes(property: &mut PropertyRunner<Script>, plans: impl Strategy<Value = Vec<Plan>>) -> Verdict {
    let generated = (plans, weighted(0.2), weighted(0.2)).prop_map(|(plan, holds, is_untraced)| {
        let mut script = Vec::from_iter(is_untraced.then(turn_tracing_off));
        script.extend([holding(HOLDS), answering(RULE, &[holds]), run(plan)]);
        script
    });
    property
        .cases(48)
        .forall(generated, assuming(registers_both, has_the_same_outcomes))
}

/// R11: `run` also reports a violation inside a `Loop` or a `Parallel`.
pub fn nested_violations_are_reported(property: &mut PropertyRunner<Script>) -> Verdict {
    let check_twice = || run_plan(&[Plan::Loop(2, vec![check_invariant(RULE)])]);
    let only_the_first_check_counts = vec![answering(RULE, &[true, false]), check_twice()];
    let violation_is_erased_or_outlives_its_run = vec![answering(RULE, &[false, true]), check_twice(), check_twice()];
    let fixed = [only_the_first_check_counts, violation_is_erased_or_outlives_its_run];

    check_outcomes(property, nested_check(RULE)).and_then(|| check_each(property, &fixed, has_the_same_outcomes))
}

/// Returns whether shrinking has left both invariants. The check of an unknown name is unspecified.
fn registers_both(steps: &[&Step]) -> bool {
    [HOLDS, RULE].iter().all(|wanted| {
        steps
            .iter()
            .any(|step| matches!(step, Step::register_invariant { name, .. } if name == wanted))
    })
}

/// Compares the outcomes of runs with the reference's. An error from `run` reports a violation too.
pub fn has_the_same_outcomes(case: &Case<'_>) -> Result<(), Violation> {
    same_view(case, |response| match response {
        Response::run(Ok(report)) if report.success || report.violations.is_empty() => {
            format!(
                "success: {}, invariant_violations: {:?}",
                report.success, report.violations
            )
        }
        Response::check_all(is_ok) => is_ok.to_string(),
        _ => "`success: false` with a violation, or `Err(_)`".to_owned(),
    })
}

/// Generates a scenario that checks the invariant `name` somewhere in nested steps, among steps
/// that cannot fail.
fn nested_check(name: &str) -> impl Strategy<Value = Vec<Plan>> + use<> {
    const MAX_DEPTH: u32 = 3;

    let mut plans = among_other_steps(Just(check_invariant(name))).boxed();
    let mut plans_of_each_depth = Vec::new();
    for _ in 0..MAX_DEPTH {
        let in_loop = (1..3_u32, plans.clone()).prop_map(|(count, body)| Plan::Loop(count, body));
        let in_parallel = (plans, vec(vec(harmless_step(), 1..3), 1..3))
            .prop_map(|(branch, other_branches)| [vec![branch], other_branches].concat())
            .prop_shuffle()
            .prop_map(Plan::Parallel);

        plans = among_other_steps(prop_oneof![1 => in_loop, 2 => in_parallel]).boxed();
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
    prop_oneof![2 => (1..3_u32).prop_map(wait_minutes), 1 => Just(check_invariant(HOLDS))]
}

/// R11: `check_all_invariants` returns a violation exactly if some invariant does not hold.
pub fn check_all_invariants_finds_any_violation(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = vec(weighted(0.7), 1..6).prop_map(|answers| {
        let mut script = Vec::new();
        for (number, holds) in answers.into_iter().enumerate() {
            script.extend([answering(&format!("rule{number}"), &[holds]), check_all()]);
        }
        script
    });

    property.cases(48).forall(generated, matches_reference)
}
