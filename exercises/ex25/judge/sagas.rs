//! The execution of sagas: actions, compensations and errors.

use std::collections::BTreeSet;

use ex25_protocol::{Call, Error, FIRST_ORDINARY, Outcome, PlannedStep, Response, Script, Step, UNNAMED, steps::saga};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::check_steps;
use crate::judge::saga_model::*;
use crate::judge::saga_plans::*;

/// A property of a saga's calls and result.
type Rule = fn(&SagaRun<'_>) -> Result<(), Violation>;

/// Checks `rule` on each saga of a script.
fn check_sagas(case: &Case<'_, Script>, rule: impl Fn(&SagaRun<'_>) -> Result<(), Violation>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::saga { plan }, Response::saga((calls, result))) = (step, response) {
            rule(&SagaRun {
                at,
                plan,
                calls,
                result,
            })?;
        }
    }
    Ok(())
}

/// Checks `rule` on the sagas of the `plans`, whose steps have distinct names. Skips a saga in
/// which shrinking has repeated a name, because repeated names have a check of their own.
fn check_plans(property: &mut PropertyRunner<Script>, plans: Vec<Plan>, rule: Rule) -> Verdict {
    let obeys_or_repeats = |run: &SagaRun<'_>| {
        if has_repeated_names(run.plan) {
            Ok(())
        } else {
            rule(run)
        }
    };
    check_steps(property, plans.into_iter().map(saga), |case| {
        check_sagas(case, obeys_or_repeats)
    })
}

fn has_repeated_names(plan: &[PlannedStep]) -> bool {
    let names: BTreeSet<_> = plan.iter().map(|planned| planned.step).collect();
    names.len() < plan.len()
}

/// R12: actions run in the order in which the steps were added, up to the first that fails.
pub fn saga_runs_actions_in_order_until_one_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    check_plans(property, all_plans(), |run| run.check_calls(is_action))
}

/// R13: when an action fails, exactly the completed steps are compensated, in reverse order.
pub fn saga_compensates_completed_steps_in_reverse(property: &mut PropertyRunner<Script>) -> Verdict {
    check_plans(property, plans_with_working_compensations(), |run| {
        run.check_calls(is_compensation)
    })
}

/// R14: every completed step is compensated once, in reverse order, even if compensations fail.
pub fn saga_continues_after_a_failed_compensation(property: &mut PropertyRunner<Script>) -> Verdict {
    check_plans(property, all_plans(), |run| run.check_calls(is_compensation))
}

/// R13, R14: the failed action's error is returned unchanged, or as the `cause` of
/// `CompensationFailed` if a compensation fails.
pub fn saga_returns_the_failed_action_error(property: &mut PropertyRunner<Script>) -> Verdict {
    check_plans(property, all_plans(), returns_the_right_cause)
}

/// Checks the result, except for the list of failed compensations.
fn returns_the_right_cause(run: &SagaRun<'_>) -> Result<(), Violation> {
    let has_failed_compensation = !failed_compensations(run.plan).is_empty();

    if has_failed_compensation
        && let Err(Error::CompensationFailed { cause: expected, .. }) = expected_result(run.plan)
        && let Err(Error::CompensationFailed { cause: actual, .. }) = run.result
        && expected == *actual
    {
        return Ok(());
    }
    run.check_result()
}

/// R14: `CompensationFailed` names the steps whose compensation failed, in the order attempted.
pub fn saga_error_lists_the_failed_compensations(property: &mut PropertyRunner<Script>) -> Verdict {
    check_plans(property, all_plans(), |run| {
        let expected_steps = failed_compensations(run.plan);
        if expected_steps.is_empty() {
            return Ok(());
        }

        match run.result {
            Err(Error::CompensationFailed { steps, .. }) => run.compare(&expected_steps, steps),
            _ => run.check_result(),
        }
    })
}

/// R12, R13: every added step is run, compensated and reported, even if another has the same name.
pub fn saga_steps_may_share_a_name(property: &mut PropertyRunner<Script>) -> Verdict {
    let matches_the_model: Rule = |run| {
        run.check_calls(|_| true)?;
        run.check_result()
    };
    let steps = plans_with_repeated_names().into_iter().map(saga);
    check_steps(property, steps, |case| check_sagas(case, matches_the_model))
}

/// R13, R12, R14: a saga runs each action once and returns `Ok`, or stops at a failure, compensates
/// exactly the completed steps in reverse order and returns an error.
pub fn sagas_complete_or_are_undone(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = |case: &Case<'_, Script>| check_sagas(case, is_all_or_nothing);
    let generated = any_plan().prop_map(|plan| vec![saga(plan)]);

    // A saga without steps has nothing to undo, whatever it returns.
    let mut plans = all_plans();
    plans.retain(|plan| !plan.is_empty());

    let unnamed_step = PlannedStep {
        step: UNNAMED,
        action: Outcome::Ok,
        compensation: Outcome::Ok,
    };
    let verdict = property.tolerating_panics(&[[saga(vec![unnamed_step])]], |property| {
        check_plans(property, plans, is_all_or_nothing)
    });

    verdict
        .and_then(|| property.cases(96).forall(generated, predicate))
        .and_then(|| property.burst(&[saga(full_buffer_drops_steps())], predicate))
}

/// Returns a very long plan with ordinary names, whose last action fails. Each step records two
/// events, so the saga also overflows a bounded event store.
fn full_buffer_drops_steps() -> Plan {
    let mut plan = failing_after(&vec![Outcome::Ok; usize::from(BURST / 2)]);
    for planned in &mut plan {
        planned.step += FIRST_ORDINARY;
    }
    plan
}

/// Checks the calls of a saga, and that the saga returns an error exactly if an action has failed.
/// Any error is accepted, and so is the retry of a callback that has failed.
fn is_all_or_nothing(run: &SagaRun<'_>) -> Result<(), Violation> {
    let calls = without_retries(run.plan, run.calls);
    let run = SagaRun { calls: &calls, ..*run };
    if let Err(violation) = run.check_calls(|_| true) {
        return Err(violation.rule(broken_requirement(&run)));
    }

    match (failed_step(run.plan), run.result) {
        (Some(failed), Ok(())) => {
            let violation = Violation::new(run.at, format!("an error, because Action({failed}) fails"), "Ok(())");
            Err(violation.rule("R13: a saga whose action fails returns an error."))
        }
        (None, Err(error)) => {
            let violation = Violation::new(run.at, "Ok(())", format!("Err({error:?})"));
            Err(violation.rule("R12: a saga whose actions all succeed returns `Ok`."))
        }
        _ => Ok(()),
    }
}

/// Returns `calls` without the repeated calls of callbacks that fail.
fn without_retries(plan: &[PlannedStep], calls: &[Call]) -> Vec<Call> {
    let mut kept = Vec::new();
    for &call in calls {
        let is_retry = outcome_of(plan, call) != Outcome::Ok && kept.contains(&call);
        if !is_retry {
            kept.push(call);
        }
    }
    kept
}

/// Returns the requirement that a saga breaks, given that its calls are not the expected calls.
fn broken_requirement(run: &SagaRun<'_>) -> &'static str {
    if run.check_calls(is_action).is_err() {
        return "R12: actions run once each and in order, up to the first that fails.";
    }

    let stops_early = expected_calls(run.plan).starts_with(run.calls);
    let is_failed_compensation = |call: &Call| is_compensation(call) && outcome_of(run.plan, *call) != Outcome::Ok;
    if stops_early && run.calls.last().is_some_and(is_failed_compensation) {
        return "R14: a failed compensation does not prevent the remaining ones.";
    }

    "R13: after a failed action, exactly the completed steps are compensated, in reverse order."
}
