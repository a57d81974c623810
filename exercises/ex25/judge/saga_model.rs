//! The model of a saga: the calls and the result that follow from its plan.

use std::fmt::Debug;

use ex25_protocol::{Call, Error, Outcome, PlannedStep, name};
use judge::Violation;

/// Returns the position of the first step whose action fails.
pub fn failed_step(plan: &[PlannedStep]) -> Option<usize> {
    plan.iter().position(|planned| planned.action != Outcome::Ok)
}

/// Returns the outcome that `plan` gives to `call`.
pub fn outcome_of(plan: &[PlannedStep], call: Call) -> Outcome {
    match call {
        Call::Action(position) => plan[position].action,
        Call::Compensation(position) => plan[position].compensation,
    }
}

/// Returns the calls of a correct saga: the actions up to the first that fails, and then the
/// compensations of the earlier steps in reverse order.
pub fn expected_calls(plan: &[PlannedStep]) -> Vec<Call> {
    let Some(failed) = failed_step(plan) else {
        return (0..plan.len()).map(Call::Action).collect();
    };

    let actions = (0..=failed).map(Call::Action);
    let compensations = (0..failed).rev().map(Call::Compensation);
    actions.chain(compensations).collect()
}

/// Returns the names of the steps whose compensation fails, in the order attempted.
pub fn failed_compensations(plan: &[PlannedStep]) -> Vec<String> {
    let mut names = Vec::new();
    for call in expected_calls(plan) {
        if let Call::Compensation(position) = call
            && plan[position].compensation != Outcome::Ok
        {
            names.push(name("step", plan[position].step));
        }
    }
    names
}

/// Returns the result of a correct saga: `Ok`, the failed action's error, or that error as the
/// cause of `CompensationFailed`.
pub fn expected_result(plan: &[PlannedStep]) -> Result<(), Error> {
    let Some(failed) = failed_step(plan) else {
        return Ok(());
    };
    let action_result = plan[failed].action.result(Call::Action(failed));

    let steps = failed_compensations(plan);
    if steps.is_empty() {
        return action_result;
    }
    action_result.map_err(|cause| Error::CompensationFailed {
        cause: Box::new(cause),
        steps,
    })
}

pub fn is_action(call: &Call) -> bool {
    matches!(call, Call::Action(_))
}

pub fn is_compensation(call: &Call) -> bool {
    matches!(call, Call::Compensation(_))
}

/// One executed saga, with its observed effects.
pub struct SagaRun<'a> {
    /// The index of the step in its script.
    pub at: usize,
    pub plan: &'a [PlannedStep],
    /// The actions and compensations that ran, in order.
    pub calls: &'a [Call],
    pub result: &'a Result<(), Error>,
}

impl SagaRun<'_> {
    /// Checks that `actual` equals `expected`.
    pub fn compare<T: PartialEq + Debug>(&self, expected: &T, actual: &T) -> Result<(), Violation> {
        if actual == expected {
            return Ok(());
        }
        Err(Violation::new(self.at, format!("{expected:?}"), format!("{actual:?}")))
    }

    /// Checks that the result is exactly the model's.
    pub fn check_result(&self) -> Result<(), Violation> {
        self.compare(&expected_result(self.plan), self.result)
    }

    /// Checks that the calls for which `is_compared` holds are exactly the model's. A violation
    /// describes the first difference.
    pub fn check_calls(&self, is_compared: fn(&Call) -> bool) -> Result<(), Violation> {
        let expected: Vec<Call> = expected_calls(self.plan).into_iter().filter(is_compared).collect();
        let actual: Vec<Call> = self.calls.iter().copied().filter(is_compared).collect();
        if actual == expected {
            return Ok(());
        }

        let mut difference = 0;
        while expected.get(difference) == actual.get(difference) {
            difference += 1;
        }
        let moment = match expected[..difference].last() {
            Some(previous) => format!("after {previous:?}"),
            None => "first".to_owned(),
        };

        let expected = format!("{} runs {moment}", describe(expected.get(difference)));
        let actual = format!("{} runs", describe(actual.get(difference)));
        Err(Violation::new(self.at, expected, actual))
    }
}

fn describe(call: Option<&Call>) -> String {
    match call {
        Some(call) => format!("{call:?}"),
        None => "nothing".to_owned(),
    }
}
