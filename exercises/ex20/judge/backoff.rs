//! Checks of the delays between the calls of a retry.

use crate::judge::SLACK_MS;
use crate::judge::retry_model::{
    Retry, check_delays, each_retry, makes_the_right_number_of_calls, returns_without_delay, with_most_jitter,
};
use crate::judge::retry_scripts::{
    DEFAULT_BACKOFF, INSTANT, NO_BACKOFF, OVERFLOWS_U64, check_failing_operations, failure,
};
use ex20_protocol::{Script, steps::*};
use judge::generators::boundary_values;
use judge::{PropertyRunner, Verdict, Violation};

/// Enough calls to overflow a delay that doubles in an `f64`.
const OVERFLOWS_F64: u32 = 1030;

/// R10: the delay after the n-th failure is at least `backoff_base_ms × 2^(n-1)`.
pub fn backoff_doubles_after_each_failure(property: &mut PropertyRunner<Script>) -> Verdict {
    check_failing_operations(property, waits_long_enough)
}

fn waits_long_enough(retry: &Retry<'_>) -> Result<(), Violation> {
    check_delays(retry, |backoff_ms| backoff_ms..=u64::MAX)
}

/// R10: the delay after the n-th failure is at most 1.5 times `backoff_base_ms × 2^(n-1)`.
pub fn backoff_jitter_adds_at_most_half(property: &mut PropertyRunner<Script>) -> Verdict {
    check_failing_operations(property, does_not_wait_too_long)
}

fn does_not_wait_too_long(retry: &Retry<'_>) -> Result<(), Violation> {
    check_delays(retry, |backoff_ms| 0..=with_most_jitter(backoff_ms) + SLACK_MS)
}

/// R10: after the last failure the error is returned at once.
pub fn retry_does_not_wait_after_the_last_attempt(property: &mut PropertyRunner<Script>) -> Verdict {
    check_failing_operations(property, returns_without_delay)
}

/// R10: the delay before jitter doubles up to one minute and stays there, for any base and any
/// number of failures.
pub fn backoff_is_capped_at_one_minute(property: &mut PropertyRunner<Script>) -> Verdict {
    let failing_retry = |count, base_ms| vec![retry(count, base_ms, vec![failure(INSTANT)])];

    let mut scripts = Vec::new();
    for base_ms in boundary_values(0..=u64::MAX) {
        scripts.push(failing_retry(4, base_ms));
    }
    for base_ms in [NO_BACKOFF, 1, 3, 1024] {
        scripts.push(failing_retry(OVERFLOWS_U64, base_ms));
    }
    scripts.push(failing_retry(OVERFLOWS_F64, DEFAULT_BACKOFF));

    property.every(scripts, each_retry(waits_as_specified_until_the_end))
}

/// Checks every delay, and that no call is missing. Another check reports surplus calls.
fn waits_as_specified_until_the_end(retry: &Retry<'_>) -> Result<(), Violation> {
    waits_long_enough(retry)?;
    does_not_wait_too_long(retry)?;

    if retry.log.calls.len() < retry.max_calls() {
        return makes_the_right_number_of_calls(retry);
    }
    Ok(())
}
