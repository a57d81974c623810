//! The statement's formulas for drift and NTP, with a margin for rounding.

use ex26_protocol::{Nanos, Response, Sample, Script, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::prelude::*;

/// The error that is accepted in any time or duration.
const ROUNDING_NS: i128 = 10_000;

/// Returns how far the server is ahead, in nanoseconds.
fn offset_of(sample: &Sample) -> i128 {
    (sample.t2 - sample.t1 + sample.t3 - sample.t4) / 2
}

/// Returns the time that the two messages spent in transit, in nanoseconds.
fn delay_of(sample: &Sample) -> i128 {
    (sample.t4 - sample.t1) - (sample.t3 - sample.t2)
}

/// Returns the nanoseconds that a clock gains in `elapsed_ns` at the last of `rates`, if any.
fn drift_of(rates: &[f64], elapsed_ns: u64) -> Option<i128> {
    let ppm = rates.last()?;
    Some((ppm * elapsed_ns as f64 / 1e6) as i128)
}

/// The right answers to a step: `value`, give or take `margin`. Both are in nanoseconds.
struct Expected {
    value: i128,
    margin: i128,
}

impl Expected {
    /// Allows each clock reading to be rounded to microseconds.
    fn rounded(value: i128) -> Self {
        Self {
            value,
            margin: ROUNDING_NS,
        }
    }

    /// Allows an error of one part in a million, besides rounding.
    fn floating_point(value: i128) -> Self {
        Self {
            value,
            margin: value.abs() / 1_000_000 + ROUNDING_NS,
        }
    }

    /// Returns a violation at the step `at` unless `actual` is a right answer.
    fn check(&self, at: usize, actual: Nanos) -> Result<(), Violation> {
        let is_right = actual.0.abs_diff(self.value) <= self.margin.unsigned_abs();
        let expected = format!("{:?} ± {:?}", Nanos(self.value), Nanos(self.margin));
        ensure!(is_right, Violation::new(at, expected, format!("{actual:?}")));
        Ok(())
    }
}

/// Returns the right answers to `step` if the client's offset is `client_offset`, or `None` if no
/// formula decides the answer.
fn expected_answer(step: &Step, client_offset: i128) -> Option<Expected> {
    match step {
        Step::drift { rates, elapsed_ns } => Some(Expected::floating_point(drift_of(rates, *elapsed_ns)?.abs())),
        Step::offset { sample } => Some(Expected::rounded(offset_of(sample))),
        // The statement leaves a negative delay open.
        Step::delay { sample } if delay_of(sample) >= 0 => Some(Expected::rounded(delay_of(sample))),
        Step::synchronized_at { local } => Some(Expected::rounded(local + client_offset)),
        _ => None,
    }
}

/// The property that each time and duration in the responses follows the statement's formula.
fn follows_formulas(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut client_offset = 0;

    for (at, step, response) in case.steps() {
        if let Step::apply { sample } = step {
            client_offset = offset_of(sample);
        }

        let (Response::drift(actual)
        | Response::offset(actual)
        | Response::delay(actual)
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
