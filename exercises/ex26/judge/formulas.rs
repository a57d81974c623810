//! The statement's formulas for skew, drift and NTP, with the rounding that the statement allows.

use ex26_protocol::{Nanos, Response, Sample, Script, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::prelude::*;

/// Returns how far the server is ahead, in nanoseconds.
pub fn offset_of(sample: &Sample) -> i128 {
    (sample.t2 - sample.t1 + sample.t3 - sample.t4) / 2
}

/// Returns the time that the two messages spent in transit, in nanoseconds.
pub fn delay_of(sample: &Sample) -> i128 {
    (sample.t4 - sample.t1) - (sample.t3 - sample.t2)
}

/// Returns the nanoseconds that a clock gains in `elapsed_ns` at the last of `rates`, if any.
fn drift_of(rates: &[f64], elapsed_ns: u64) -> Option<i128> {
    let ppm = rates.last()?;
    Some((ppm * elapsed_ns as f64 / 1e6) as i128)
}

/// The right answers to a step: `value`, give or take `margin`. Both are in nanoseconds.
pub struct Expected {
    pub value: i128,
    pub margin: i128,
}

impl Expected {
    fn exactly(value: i128) -> Self {
        Self { value, margin: 0 }
    }

    /// Allows half a nanosecond to be rounded either way.
    fn rounded(value: i128) -> Self {
        Self { value, margin: 1 }
    }

    /// Allows an error of one part in a billion, and the rounding of both computations.
    fn floating_point(value: i128) -> Self {
        Self {
            value,
            margin: value.abs() / 1_000_000_000 + 2,
        }
    }

    /// Returns a violation at the step `at` unless `actual` is a right answer.
    pub fn check(&self, at: usize, actual: Nanos) -> Result<(), Violation> {
        let is_right = actual.0.abs_diff(self.value) <= self.margin.unsigned_abs();
        ensure!(is_right, Violation::new(at, self.describe(), format!("{actual:?}")));
        Ok(())
    }

    fn describe(&self) -> String {
        match self.margin {
            0 => format!("{:?}", Nanos(self.value)),
            margin => format!("{:?} ± {:?}", Nanos(self.value), Nanos(margin)),
        }
    }
}

/// Returns the right answers to `step` if the client's offset is `client_offset`, or `None` if no
/// formula decides the answer.
fn expected_answer(step: &Step, client_offset: i128) -> Option<Expected> {
    match step {
        Step::skew { local, remote } => Some(Expected::exactly(remote - local)),
        Step::drift { rates, elapsed_ns } => Some(Expected::floating_point(drift_of(rates, *elapsed_ns)?.abs())),
        Step::signed_drift { rates, elapsed_ns } => Some(Expected::floating_point(drift_of(rates, *elapsed_ns)?)),
        Step::offset { sample } => Some(Expected::rounded(offset_of(sample))),
        // Shrinking can make the delay negative, which the statement leaves open.
        Step::delay { sample } if delay_of(sample) >= 0 => Some(Expected::exactly(delay_of(sample))),
        Step::client_offset { .. } => Some(Expected::rounded(client_offset)),
        Step::synchronized_at { local } => Some(Expected::rounded(local + client_offset)),
        _ => None,
    }
}

/// The property that each time and duration in the responses follows the statement's formula.
pub fn follows_formulas(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut client_offset = 0;

    for (at, step, response) in case.steps() {
        if let Step::apply { sample } = step {
            client_offset = offset_of(sample);
        }

        let (Response::skew(actual)
        | Response::drift(actual)
        | Response::signed_drift(actual)
        | Response::offset(actual)
        | Response::delay(actual)
        | Response::client_offset(actual)
        | Response::synchronized_at(actual)) = response
        else {
            continue;
        };
        if let Some(expected) = expected_answer(step, client_offset) {
            expected.check(at, *actual)?;
        }
    }
    Ok(())
}

/// Checks the formulas on the `fixed` scripts, and then on `generated` scripts. The fixed scripts
/// come first because their round numbers are easier to read in a report.
pub fn check_formulas(
    property: &mut PropertyRunner<Script>,
    fixed: Vec<Vec<Step>>,
    generated: impl Strategy<Value = Vec<Step>>,
) -> Verdict {
    property
        .every(shrink::if_short(fixed), follows_formulas)
        .and_then(|| property.cases(64).forall(generated, follows_formulas))
}
