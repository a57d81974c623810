//! The execution of sagas: actions, compensations and errors.

use ex25_protocol::{Call, Error, FIRST_ORDINARY, Id, Outcome, Plan, Response, Script, Step, UNNAMED, name, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation};

use crate::judge::check_steps;
use crate::judge::scenarios::groups;

/// R12: actions run in the order in which the steps were added, up to the first that fails.
pub fn saga_runs_actions_in_order_until_one_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, plans(true), |at, plan, calls, _| {
        compare_calls(at, plan, calls, |call| matches!(call, Call::Action(_)))
    })
}

/// R13: when an action fails, exactly the completed steps are compensated, in reverse order.
pub fn saga_compensates_completed_steps_in_reverse(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, plans(false), check_compensations)
}

/// R14: every completed step is compensated once, in reverse order, even if compensations fail.
pub fn saga_continues_after_a_failed_compensation(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, plans(true), check_compensations)
}

/// R13, R14: the failed action's error is returned unchanged, or as the `cause` of
/// `CompensationFailed` if a compensation fails.
pub fn saga_returns_the_failed_action_error(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, plans(true), |at, plan, _, result| {
        match (expected_result(plan), result) {
            (Err(Error::CompensationFailed { cause, .. }), Err(Error::CompensationFailed { cause: actual, .. }))
                if cause == *actual && !failed_compensations(plan).is_empty() =>
            {
                Ok(())
            }
            (expected, _) => compare(at, &expected, result),
        }
    })
}

/// R14: `CompensationFailed` names the steps whose compensation failed, in the order attempted.
pub fn saga_error_lists_the_failed_compensations(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, plans(true), |at, plan, _, result| match result {
        _ if failed_compensations(plan).is_empty() => Ok(()),
        Err(Error::CompensationFailed { steps, .. }) => compare(at, &failed_compensations(plan), steps),
        _ => compare(at, &expected_result(plan), result),
    })
}

/// R12, R13: every added step is run, compensated and reported, even if another has the same name.
pub fn saga_steps_may_share_a_name(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, plans_with_repeated_names(), |at, plan, calls, result| {
        compare_calls(at, plan, calls, |_| true)?;
        compare(at, &expected_result(plan), result)
    })
}

/// R13, R12, R14: a saga runs each action once and returns `Ok`, or stops at a failure, compensates
/// exactly the completed steps in reverse order and returns an error.
pub fn sagas_complete_or_are_undone(property: &mut PropertyRunner<Script>) -> Verdict {
    // A saga without steps has nothing to undo, whatever it returns.
    let mut sagas = plans(true);
    sagas.retain(|plan| !plan.is_empty());

    let unnamed = Plan {
        step: UNNAMED,
        action: Outcome::Ok,
        compensation: Outcome::Ok,
    };
    // Each step records two events, so these overflow an event store of 10,000 too.
    let long = plan(&vec![Outcome::Ok; usize::from(BURST / 2)], Outcome::StepFailed, 0);

    let verdict = property.tolerating_panics(&[[saga(vec![unnamed])]], |property| {
        check(property, sagas, is_all_or_nothing)
    });
    verdict
        .and_then(|| check(property, plans_with_repeated_names(), is_all_or_nothing))
        .and_then(|| property.burst(&[saga(with_ordinary_names(long))], undoes_long_saga))
}

/// Renumbers the steps past those whose names are unusual.
fn with_ordinary_names(mut plan: Vec<Plan>) -> Vec<Plan> {
    for step in &mut plan {
        step.step += FIRST_ORDINARY;
    }
    plan
}

fn undoes_long_saga(case: &Case<'_, Script>) -> Result<(), Violation> {
    match case.steps().next() {
        Some((at, Step::saga { plan }, Response::saga((calls, result)))) => is_all_or_nothing(at, plan, calls, result),
        _ => Ok(()),
    }
}

fn is_all_or_nothing(at: usize, plan: &[Plan], calls: &[Call], result: &Result<(), Error>) -> Result<(), Violation> {
    // Retrying a callback that failed does no harm.
    let mut distinct = Vec::new();
    for call in calls {
        let outcome = match *call {
            Call::Action(index) => plan[index].action,
            Call::Compensation(index) => plan[index].compensation,
        };
        if outcome == Outcome::Ok || !distinct.contains(call) {
            distinct.push(*call);
        }
    }
    compare_calls(at, plan, &distinct, |_| true).map_err(|violation| violation.rule(broken_rule(plan, &distinct)))?;

    match (failed_step(plan), result) {
        (Some(index), Ok(())) => {
            let violation = Violation::new(at, format!("an error, because Action({index}) fails"), "Ok(())");
            Err(violation.rule("R13: a saga whose action fails returns an error."))
        }
        (None, Err(_)) => {
            let rule = "R12: a saga whose actions all succeed returns `Ok`.";
            compare(at, &Ok(()), result).map_err(|violation| violation.rule(rule))
        }
        _ => Ok(()),
    }
}

/// Returns the rule that `calls` break, given that they are not the expected ones.
fn broken_rule(plan: &[Plan], calls: &[Call]) -> &'static str {
    let expected = expected_calls(plan);
    let is_action = |call: &&Call| matches!(call, Call::Action(_));
    let has_right_actions = calls.iter().filter(is_action).eq(expected.iter().filter(is_action));
    let ends_with_failed_compensation =
        matches!(calls.last(), Some(Call::Compensation(index)) if plan[*index].compensation != Outcome::Ok);

    if !has_right_actions {
        "R12: actions run once each and in order, up to the first that fails."
    } else if ends_with_failed_compensation && expected.starts_with(calls) {
        "R14: a failed compensation does not prevent the remaining ones."
    } else {
        "R13: after a failed action, exactly the completed steps are compensated, in reverse order."
    }
}

/// Returns a saga with a completed step per compensation, then a step whose action has the outcome
/// `action`, and `rest` more steps.
pub fn plan(compensations: &[Outcome], action: Outcome, rest: usize) -> Vec<Plan> {
    let step = |index: usize| Plan {
        step: index as Id,
        action: if index == compensations.len() {
            action
        } else {
            Outcome::Ok
        },
        compensation: compensations.get(index).copied().unwrap_or(Outcome::Ok),
    };
    (0..=compensations.len() + rest).map(step).collect()
}

/// Returns all short sagas and a few long ones, shortest first.
pub fn plans(failing_compensations: bool) -> Vec<Vec<Plan>> {
    let outcomes = [Outcome::Ok, Outcome::StepFailed, Outcome::CompensationFailed];
    let compensations = &outcomes[..if failing_compensations { 2 } else { 1 }];
    let mut all = vec![Vec::new()];
    for before in [vec![Vec::new()], groups(compensations, 4)].concat() {
        all.push(plan(&before, Outcome::StepFailed, 0));
        if before.len() < 3 {
            all.extend(outcomes.map(|action| plan(&before, action, 2)));
        }
    }
    if failing_compensations {
        all.push(plan(&outcomes, Outcome::StepFailed, 0));
        all.push(plan(&[Outcome::StepFailed; 17], Outcome::StepFailed, 0));
    }
    all.extend([17, 260].map(|length| plan(&compensations.repeat(length)[..length], Outcome::StepFailed, 0)));
    all
}

/// Returns short sagas whose steps use only one or two names.
pub fn plans_with_repeated_names() -> Vec<Vec<Plan>> {
    let rename = |before: Vec<Outcome>| {
        [1, 2].map(|names| {
            let steps = plan(&before, Outcome::StepFailed, 0).into_iter();
            steps
                .map(|plan| Plan {
                    step: plan.step % names,
                    ..plan
                })
                .collect()
        })
    };
    groups(&[Outcome::Ok, Outcome::StepFailed], 3)
        .into_iter()
        .flat_map(rename)
        .collect()
}

fn failed_step(plan: &[Plan]) -> Option<usize> {
    plan.iter().position(|step| step.action != Outcome::Ok)
}

/// Returns the steps whose compensation fails, in the order attempted.
fn failed_compensations(plan: &[Plan]) -> Vec<String> {
    let completed = plan[..failed_step(plan).unwrap_or(0)].iter().rev();
    completed
        .filter(|plan| plan.compensation != Outcome::Ok)
        .map(|plan| name("step", plan.step))
        .collect()
}

pub fn expected_calls(plan: &[Plan]) -> Vec<Call> {
    let (actions, compensations) = failed_step(plan).map_or((plan.len(), 0), |failed| (failed + 1, failed));
    (0..actions)
        .map(Call::Action)
        .chain((0..compensations).rev().map(Call::Compensation))
        .collect()
}

fn expected_result(plan: &[Plan]) -> Result<(), Error> {
    let result = failed_step(plan).map_or(Ok(()), |failed| plan[failed].action.result(Call::Action(failed)));
    let steps = failed_compensations(plan);
    if steps.is_empty() {
        return result;
    }
    result.map_err(|cause| Error::CompensationFailed {
        cause: Box::new(cause),
        steps,
    })
}

fn compare<T: PartialEq + std::fmt::Debug>(at: usize, expected: &T, actual: &T) -> Result<(), Violation> {
    if actual == expected {
        return Ok(());
    }
    Err(Violation::new(at, format!("{expected:?}"), format!("{actual:?}")))
}

/// Compares the selected calls, and reports the first difference.
fn compare_calls(at: usize, plan: &[Plan], calls: &[Call], select: fn(&Call) -> bool) -> Result<(), Violation> {
    let [expected, actual] =
        [expected_calls(plan), calls.to_vec()].map(|calls| Vec::from_iter(calls.into_iter().filter(select)));
    if actual == expected {
        return Ok(());
    }
    let common = expected.iter().zip(&actual).take_while(|(a, b)| a == b).count();
    let position = expected[..common]
        .last()
        .map_or("first".to_owned(), |call| format!("after {call:?}"));
    let show = |calls: &[Call]| {
        calls
            .get(common)
            .map_or("nothing".to_owned(), |call| format!("{call:?}"))
    };
    Err(Violation::new(
        at,
        format!("{} runs {position}", show(&expected)),
        format!("{} runs", show(&actual)),
    ))
}

fn check_compensations(at: usize, plan: &[Plan], calls: &[Call], _: &Result<(), Error>) -> Result<(), Violation> {
    compare_calls(at, plan, calls, |call| matches!(call, Call::Compensation(_)))
}

/// A property of a saga's calls and result.
type Rule = fn(usize, &[Plan], &[Call], &Result<(), Error>) -> Result<(), Violation>;

fn check(property: &mut PropertyRunner<Script>, plans: Vec<Vec<Plan>>, rule: Rule) -> Verdict {
    let has_repeats =
        |plan: &[Plan]| std::collections::BTreeSet::from_iter(plan.iter().map(|plan| plan.step)).len() < plan.len();
    // Shrinking must not introduce repeated names, which have a check of their own.
    let allows_repeats = plans.iter().any(|plan| has_repeats(plan));
    check_steps(property, plans.into_iter().map(saga), |case| {
        case.steps()
            .try_for_each(|(at, step, response)| match (step, response) {
                (Step::saga { plan }, Response::saga((calls, result))) if allows_repeats || !has_repeats(plan) => {
                    rule(at, plan, calls, result)
                }
                _ => Ok(()),
            })
    })
}
