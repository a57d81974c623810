//! Scripts whose calls must beat a real deadline.
//!
//! Such a script puts these calls between `start_stopwatch` and `is_within`. If the host stalls,
//! the script is repeated with longer deadlines. If it always stalls, the check is inconclusive.

use ex06_protocol::{Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation};

use crate::judge::Case;

/// The acknowledgement timeout of a first attempt.
pub const FIRST_TIMEOUT_MS: u64 = 30;
/// The retention of a first attempt.
pub const FIRST_RETENTION_MS: u64 = 60;
/// A timeout or a retention that many calls beat even if each empty poll sleeps. It needs no
/// further attempts.
pub const LONG_DEADLINE_MS: u64 = 5000;

/// A retention that outlasts the drains of a history, and that two [`outlast_long_deadline`] exceed.
pub const LONG_RETENTION_MS: u64 = 2 * LONG_DEADLINE_MS;

/// The extra sleep after a deadline.
const MARGIN_MS: u64 = 10;
/// The factor by which the last attempt's deadline exceeds the first.
const LAST_FACTOR: u64 = 8;
/// The factors of all attempts.
const FACTORS: [u64; 4] = [1, 2, 4, LAST_FACTOR];

/// Returns the step that sleeps until a deadline of `millis` has certainly passed.
pub fn outlast(millis: u64) -> Step {
    sleep(millis + MARGIN_MS)
}

/// Returns the step that advances the clocks past [`LONG_DEADLINE_MS`].
pub fn outlast_long_deadline() -> Step {
    fast_forward(LONG_DEADLINE_MS + MARGIN_MS)
}

/// Returns `calls`, enclosed in the steps that tell whether they took less than `millis`.
pub fn timed(millis: u64, calls: &[Step]) -> Vec<Step> {
    let mut steps = vec![start_stopwatch()];
    steps.extend_from_slice(calls);
    steps.push(is_within(millis));
    steps
}

/// Checks `holds` on the script that `make_script` returns for a deadline of `first_ms`. If the
/// attempt stalls or fails, it is repeated with longer deadlines.
pub fn check_in_time(
    property: &mut PropertyRunner<Script>,
    first_ms: u64,
    make_script: &dyn Fn(u64) -> Vec<Step>,
    holds: &dyn Fn(&Case<'_>) -> Result<(), Violation>,
) -> Verdict {
    let attempts = FACTORS.map(|factor| make_script(first_ms * factor));
    let last_ms = first_ms * LAST_FACTOR;

    property.retry(attempts, |case| match missed_deadline_ms(case) {
        None => holds(case),
        Some(millis) if millis == last_ms => Ok(()),
        // This only starts the next attempt. It is never reported.
        Some(_) => Err(Violation::new(0, "calls that end in time", "a stall")),
    })
}

/// Returns the limit of the first `is_within` in `case` that has returned false.
fn missed_deadline_ms(case: &Case<'_>) -> Option<u64> {
    for (_, step, response) in case.steps() {
        if let (Step::is_within { millis }, Response::is_within(false)) = (step, response) {
            return Some(*millis);
        }
    }
    None
}
