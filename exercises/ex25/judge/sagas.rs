//! The checks of sagas. A call that fails may be retried.

use ex25_protocol::{Call, PlannedStep, Response, Script, Step, steps::saga};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{bool::weighted, collection::vec, prelude::*};

use crate::judge::Case;

/// A rule on a plan, its calls, and whether its result is `Ok`. The error says what was expected.
type Rule = fn(&[PlannedStep], &[Call], bool) -> Result<(), String>;

/// R7: actions run in order up to the first failure, and the result is `Ok` only if none fails.
pub fn saga_runs_actions_until_one_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    check_sagas(property, |plan, calls, is_ok| {
        let failed = plan.iter().position(|step| step.action_fails);
        if is_ok != failed.is_none() {
            return Err(format!("`is_ok()` is {}", failed.is_none()));
        }

        let count = failed.map_or(plan.len(), |failed| failed + 1);
        let expected: Vec<_> = (0..count).map(Call::Action).collect();
        let actions = calls.iter().filter(|call| matches!(call, Call::Action(_)));
        if !calls.starts_with(&expected) || actions.count() != count {
            return Err(format!("the actions {expected:?}"));
        }
        Ok(())
    })
}

/// R7: a saga without steps returns `Ok`.
pub fn empty_saga_succeeds(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![saga(Vec::new())]], matches_reference)
}

/// R8: after a failure, exactly the completed steps are compensated, in reverse order.
pub fn saga_compensates_completed_steps_in_reverse(property: &mut PropertyRunner<Script>) -> Verdict {
    check_sagas(property, |plan, calls, _| {
        let to_undo = plan.iter().position(|step| step.action_fails).unwrap_or(0);
        let expected: Vec<_> = (0..to_undo).rev().map(Call::Compensation).collect();
        let mut actual = calls.to_vec();
        actual.retain(|call| matches!(call, Call::Compensation(_)));

        let stops_at_a_failure = expected.starts_with(&actual) && actual.last().is_some_and(|&call| fails(plan, call));
        if actual != expected && !stops_at_a_failure {
            return Err(format!("the compensations {expected:?}"));
        }
        Ok(())
    })
}

/// Checks `rule` on generated sagas, and on long sagas whose last action fails.
fn check_sagas(property: &mut PropertyRunner<Script>, rule: Rule) -> Verdict {
    let holds = |case: &Case<'_>| {
        for (at, step, response) in case.steps() {
            if let (Step::saga { plan }, Response::saga((calls, is_ok))) = (step, response)
                && !plan.is_empty()
            {
                rule(plan, &without_retries(plan, calls), *is_ok)
                    .map_err(|expected| Violation::new(at, expected, format!("{calls:?}, {is_ok}")))?;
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
