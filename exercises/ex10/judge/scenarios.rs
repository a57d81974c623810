//! Checks of how scenarios are built, and of which steps they run.

use ex10_protocol::{Plan, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, assuming, matches_reference};
use proptest::{collection::vec, prelude::*};
use runner::Protocol;

use crate::judge::Case;
use crate::judge::comparison::{check_each, same_view};
use crate::judge::generators::{named, plan_of};
use crate::judge::plans::{FAILS, HOLDS, brief_fault, failing, holding, injections, loss, wait_minutes};

/// Compares the number of injections with the reference's, which shows how often steps have run.
pub fn injects_as_often(case: &Case<'_>) -> Result<(), Violation> {
    same_view(case, |response| match response {
        Response::run(Ok(report)) | Response::run_built(Ok(report)) => {
            format!(
                "`FaultInjected` events: {}, success: {}",
                injections(report).len(),
                report.success
            )
        }
        other => Script::show(other),
    })
}

/// R9: `run` runs and logs every step: a `Loop` `count` times, and each branch of a `Parallel`.
pub fn loops_and_branches_run_every_step(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = plan_of((0..3_u32).prop_map(brief_fault)).prop_map(|plan| vec![run(plan)]);

    let branch_is_cut_short = vec![run(vec![nested_branches(), brief_fault(5)])];

    property
        .cases(40)
        .forall(generated, injects_as_often)
        .and_then(|| check_each(property, &[branch_is_cut_short], injects_as_often))
}

/// R9: `run` succeeds on a scenario without steps.
pub fn empty_scenario_succeeds(property: &mut PropertyRunner<Script>) -> Verdict {
    // The second script shows that `run` executes steps at all.
    let scripts = [vec![run(Vec::new())], vec![run(vec![Plan::InjectFault(loss(0))])]];
    check_each(property, &scripts, injects_as_often)
}

/// R9: a scenario from `ScenarioBuilder::parallel` runs every step of every branch.
pub fn scenario_builder_keeps_every_branch(property: &mut PropertyRunner<Script>) -> Verdict {
    check_each(property, &[vec![run_built(vec![nested_branches()])]], injects_as_often)
}

fn nested_branches() -> Plan {
    let branch = |id| vec![brief_fault(id), wait_minutes(id), brief_fault(id + 10)];
    let inner = Plan::Parallel(vec![branch(2), branch(1)]);
    Plan::Parallel(vec![branch(3), vec![inner], branch(4)])
}

/// R9: `Wait` advances the clock in `Simulated` mode, and waits in `RealTime` mode.
pub fn wait_follows_the_mode(property: &mut PropertyRunner<Script>) -> Verdict {
    let simulated = vec((1000..100_000_u32).prop_map(wait_simulated), 1..4);
    let real = (100..300_u32).prop_map(|millis| vec![wait_in_real_time(millis)]);

    let verdict = property.cases(16).forall(simulated, matches_reference);
    verdict.and_then(|| property.cases(2).forall(real, matches_reference))
}

/// R9: `ScenarioBuilder` keeps the name, and adds the step of each call in order.
pub fn scenario_builder_adds_steps_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        (1..60_u32).prop_map(wait_minutes),
        named(&["read", "write"]).prop_map(Plan::Action),
        named(&["one", "two"]).prop_map(Plan::CheckInvariant),
        (0..3_u32).prop_map(Plan::RemoveFault),
        (0..3_u32).prop_map(|id| Plan::InjectFault(loss(id))),
    ];
    let generated = plan_of(step).prop_map(|plan| vec![build(plan)]);
    property.cases(32).forall(generated, matches_reference)
}

/// R16: `If` runs `then` if its invariant holds, and otherwise `else_`, without a violation.
pub fn if_step_branches_on_its_invariant(property: &mut PropertyRunner<Script>) -> Verdict {
    let branch = || vec(Just(brief_fault(0)), 0..3);
    let generated = (named(&[HOLDS, FAILS]), branch(), branch())
        .prop_map(|(name, then, else_)| vec![holding(HOLDS), failing(FAILS), run(vec![Plan::If(name, then, else_)])]);

    // An unknown name is unspecified, so shrinking must keep the registrations.
    let registrations = [holding(HOLDS), failing(FAILS)];
    let knows_both = |steps: &[&Step]| steps.starts_with(&registrations.each_ref());
    property
        .cases(48)
        .forall(generated, assuming(knows_both, injects_as_often))
}
