//! The checks of sagas. A call that fails may be retried.

use ex25_protocol::{Call, PlannedStep, Response, SagaRun, Script, Step, steps::saga};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{bool::weighted, collection::vec, prelude::*};
use runner::errors::ErrorVariant;

use crate::judge::Case;

/// A rule on a plan, its calls and its result. The error has the expected and the actual outcome.
type Rule = fn(&[PlannedStep], &[Call], &Result<(), ErrorVariant>) -> Result<(), [String; 2]>;

/// R7: `execute` runs the actions in order up to the first failure, and returns `Ok` exactly if
/// none fails.
pub fn saga_runs_actions_until_one_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    check_sagas(property, |plan, calls, result| {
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
    })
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
        let mut actual = calls.to_vec();
        actual.retain(|call| matches!(call, Call::Compensation(_)));

        let stops_at_a_failure = expected.starts_with(&actual) && actual.last().is_some_and(|&call| fails(plan, call));
        if actual != expected && !stops_at_a_failure {
            return Err([format!("{expected:?}"), format!("{actual:?}")]);
        }
        Ok(())
    })
}

/// Checks `rule` on generated sagas, and on long sagas whose last action fails.
fn check_sagas(property: &mut PropertyRunner<Script>, rule: Rule) -> Verdict {
    let holds = |case: &Case<'_>| {
        for (at, step, response) in case.steps() {
            if let (Step::saga { plan }, Response::saga(SagaRun { calls, result })) = (step, response)
                && !plan.is_empty()
            {
                rule(plan, &without_retries(plan, calls), result)
                    .map_err(|[expected, actual]| Violation::new(at, expected, actual))?;
            }
        }
        Ok(())
    };

    let planned = |(name, action_fails, compensation_fails)| PlannedStep {
        name,
        action_fails,
        compensation_fails,
    };
    let any_step = (0..12_usize, weighted(0.2), weighted(0.15)).prop_map(planned);
    let long_plan = |last: usize| (0..=last).map(|name| planned((name, name == last, false))).collect();

    property
        .forall(vec(any_step, 1..10).prop_map(|plan| vec![saga(plan)]), holds)
        .and_then(|| property.every([vec![saga(long_plan(70))]], holds))
        .and_then(|| property.burst(&[saga(long_plan(1100))], holds))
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
