//! The checks of sagas. A call that fails may be retried.

use ex25_protocol::{Call, PlannedStep, Response, SagaRun, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{bool::weighted, collection::vec, prelude::*};
use runner::errors::ErrorVariant;

use crate::judge::Case;
use crate::judge::panics::ignore_panic;

/// A rule on a plan, its calls and its result. The error has the expected and the actual outcome.
type Rule = fn(&[PlannedStep], &[Call], &Result<(), ErrorVariant>) -> Result<(), [String; 2]>;

/// R7: `execute` runs the actions in order up to the first failure, and returns `Ok` exactly if
/// none fails.
pub fn saga_runs_actions_until_one_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let successful_sagas = [1, 2, 5].map(|steps| vec![saga(plan_of(steps, None))]);
    let verdict = property.every(successful_sagas, |case| check_runs(case, actions_run_in_order));

    // The check of compensations reports a panic after a failed action.
    verdict.and_then(|| ignore_panic(check_sagas(property, actions_run_in_order)))
}

fn actions_run_in_order(
    plan: &[PlannedStep],
    calls: &[Call],
    result: &Result<(), ErrorVariant>,
) -> Result<(), [String; 2]> {
    let failed = plan.iter().position(|step| step.action_fails);
    if result.is_ok() != failed.is_none() {
        let expected = if failed.is_some() { "Err(..)" } else { "Ok(())" };
        return Err([expected.to_owned(), format!("{result:?}")]);
    }

    let count = failed.map_or(plan.len(), |failed| failed + 1);
    let expected: Vec<_> = (0..count).map(Call::Action).collect();
    let actions = calls.iter().filter(|call| matches!(call, Call::Action(_)));
    if !calls.starts_with(&expected) || actions.count() != count {
        return Err([format!("{expected:?}, then no other action"), format!("{calls:?}")]);
    }
    Ok(())
}

/// R7: `execute` returns `Ok` for a saga without steps.
pub fn empty_saga_succeeds(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![saga(Vec::new())]], matches_reference)
}

/// R8: `execute` compensates only if an action fails, and then exactly the completed steps, last
/// first.
pub fn saga_compensates_completed_steps_in_reverse(property: &mut PropertyRunner<Script>) -> Verdict {
    check_sagas(property, |plan, calls, _| {
        let to_undo = plan.iter().position(|step| step.action_fails).unwrap_or(0);
        let expected: Vec<_> = (0..to_undo).rev().map(Call::Compensation).collect();
        let actual = compensations(calls);

        let stops_at_a_failure = expected.starts_with(&actual) && actual.last().is_some_and(|&call| fails(plan, call));
        if actual != expected && !stops_at_a_failure {
            return Err([format!("{expected:?}"), format!("{actual:?}")]);
        }
        Ok(())
    })
}

/// R8: a saga that runs again compensates only the steps of the run that fails.
pub fn saga_compensates_only_the_current_run(property: &mut PropertyRunner<Script>) -> Verdict {
    const STEPS: usize = 4;

    let verdict = property.every([vec![saga_three_times(STEPS)]], runs_are_independent);

    let script = [saga(plan_of(STEPS, Some(STEPS - 1)))];
    let compensates =
        |response: &Response| matches!(response, Response::saga(run) if !compensations(&run.calls).is_empty());
    let progress = Progress::new(&script, "a failed action is followed by no compensation", compensates);
    property.require_progress(verdict, progress)
}

/// The property that the second run compensates nothing, and the third run compensates as the first
/// run does. A later run that calls no action must call no compensation either.
fn runs_are_independent(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let Response::saga_three_times(runs) = response else {
            continue;
        };
        let [first, second, third] = runs.as_slice() else {
            continue;
        };

        let starts_again = third.calls.contains(&Call::Action(0));
        let due_in_third = if starts_again {
            compensations(&first.calls)
        } else {
            Vec::new()
        };

        for (number, run, expected) in [(2, second, Vec::new()), (3, third, due_in_third)] {
            let actual = compensations(&run.calls);
            let violation = Violation::new(at, format!("in run {number}, {expected:?}"), format!("{actual:?}"));
            ensure!(actual == expected, violation);
        }
    }
    Ok(())
}

/// Checks `rule` on generated sagas, and on long sagas whose last action fails.
fn check_sagas(property: &mut PropertyRunner<Script>, rule: Rule) -> Verdict {
    let holds = |case: &Case<'_>| check_runs(case, rule);

    let planned = |(name, action_fails, compensation_fails)| PlannedStep {
        name,
        action_fails,
        compensation_fails,
    };
    let any_step = (0..12_usize, weighted(0.2), weighted(0.15)).prop_map(planned);
    let long_plan = |last: usize| plan_of(last + 1, Some(last));

    property
        .forall(vec(any_step, 1..10).prop_map(|plan| vec![saga(plan)]), holds)
        .and_then(|| property.every([vec![saga(long_plan(70))]], holds))
        .and_then(|| property.burst(&[saga(long_plan(1100))], holds))
}

/// Checks `rule` on each saga of a script that has steps.
fn check_runs(case: &Case<'_>, rule: Rule) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::saga { plan }, Response::saga(SagaRun { calls, result })) = (step, response)
            && !plan.is_empty()
        {
            rule(plan, &without_retries(plan, calls), result)
                .map_err(|[expected, actual]| Violation::new(at, expected, actual))?;
        }
    }
    Ok(())
}

/// Returns a plan of `steps` steps, in which only the action with the index `failing` fails.
fn plan_of(steps: usize, failing: Option<usize>) -> Vec<PlannedStep> {
    let planned = |name| PlannedStep {
        name,
        action_fails: Some(name) == failing,
        compensation_fails: false,
    };
    (0..steps).map(planned).collect()
}

fn compensations(calls: &[Call]) -> Vec<Call> {
    let mut compensations = calls.to_vec();
    compensations.retain(|call| matches!(call, Call::Compensation(_)));
    compensations
}

fn fails(plan: &[PlannedStep], call: Call) -> bool {
    match call {
        Call::Action(index) => plan.get(index).is_some_and(|step| step.action_fails),
        Call::Compensation(index) => plan.get(index).is_some_and(|step| step.compensation_fails),
    }
}

fn without_retries(plan: &[PlannedStep], calls: &[Call]) -> Vec<Call> {
    let mut kept = Vec::new();
    for &call in calls {
        let is_retry = fails(plan, call) && kept.contains(&call);
        if !is_retry {
            kept.push(call);
        }
    }
    kept
}
