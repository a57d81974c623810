//! Checks of the number of calls that a retry makes, of its delays and of its result.

use crate::judge::retry_model::{
    Retry, delays_between_calls, each_retry, ends_exactly_as_specified, has_no_excessive_delay, longest_delays_grow,
    makes_the_right_number_of_calls, returns_the_last_result,
};
use crate::judge::retry_scripts::{
    DEFAULT_BACKOFF, INSTANT, OVER_A_MINUTE, Pace, Plan, SECOND, SHORT_BACKOFF, check_failing_operations, failing_plan,
    failure, retries_once, succeeding_plan, success, unusual_failing_retries,
};
use ex20_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*};

/// With full jitter, so many delays are all below half of their backoff only once in 10^12.
pub const SAMPLES: usize = 40;

/// Generates a history of retries on one handler: fast and slow, alone and two at once.
fn histories() -> impl Strategy<Value = Vec<Step>> {
    let plan = |pace| prop_oneof![2 => succeeding_plan(pace), 1 => failing_plan(pace)];

    // Concurrent retries are fast, so that a handler that runs them in turn meets the time limit.
    let step = prop_oneof![
        3 => plan(Pace::Mixed).prop_map(Plan::alone),
        1 => plan(Pace::Fast).prop_map(Plan::twice_at_once),
    ];
    vec(step, 1..5)
}

/// R7: `with_retry` waits for each call to finish before the next.
pub fn retry_attempts_do_not_overlap(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property
        .cases(24)
        .forall(histories(), each_retry(has_no_overlap))
        .and_then(|| property.every(unusual_failing_retries(), each_retry(has_no_overlap)));
    property.require_progress(verdict, retries_once())
}

fn has_no_overlap(retry: &Retry<'_>) -> Result<(), Violation> {
    delays_between_calls(retry)?;
    Ok(())
}

/// R7: `with_retry` calls the operation until its first success, and returns that success at once.
pub fn retry_returns_the_first_success(property: &mut PropertyRunner<Script>) -> Verdict {
    let slow_recovery = vec![failure(OVER_A_MINUTE), success(OVER_A_MINUTE)];
    let concurrent_retries_interfere = vec![retry_together(4, DEFAULT_BACKOFF, slow_recovery)];

    property
        .cases(64)
        .forall(histories(), each_retry(ends_with_its_success))
        .and_then(|| property.every([concurrent_retries_interfere], each_retry(ends_with_its_success)))
}

/// Checks the end of a retry in which one of the allowed calls succeeds. Other retries pass.
fn ends_with_its_success(retry: &Retry<'_>) -> Result<(), Violation> {
    match retry.first_success(retry.max_calls()) {
        Some(_) => ends_exactly_as_specified(retry),
        None => Ok(()),
    }
}

/// R7: if all calls fail, `with_retry` returns the last error.
pub fn retry_returns_the_last_error(property: &mut PropertyRunner<Script>) -> Verdict {
    check_failing_operations(property, returns_the_last_result)
}

/// R7: `with_retry` calls a failing operation `retry_count` times.
pub fn retry_makes_retry_count_attempts(property: &mut PropertyRunner<Script>) -> Verdict {
    check_failing_operations(property, makes_the_right_number_of_calls)
}

/// R8: after the n-th failure, `with_retry` waits about `backoff_base_ms × 2^(n-1)`.
pub fn backoff_doubles_after_each_failure(property: &mut PropertyRunner<Script>) -> Verdict {
    let delays_grow_at_another_rate = retry(8, SHORT_BACKOFF, vec![failure(INSTANT)]);
    let call_counts_as_delay = retry(6, DEFAULT_BACKOFF, vec![failure(SECOND)]);
    let retries = [delays_grow_at_another_rate, call_counts_as_delay];
    let single = retries.clone().map(|step| vec![step]);
    let repeated = retries.map(|step| vec![step; SAMPLES]);

    check_failing_operations(property, has_no_excessive_delay)
        .and_then(|| property.every(single, each_retry(has_no_excessive_delay)))
        .and_then(|| property.every(shrink::never(repeated), longest_delays_grow))
}
