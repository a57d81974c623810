//! Checks of the number of calls that a retry makes, of its delays and of its result.

use crate::judge::retry_model::{
    Retry, backs_off_exponentially, each_retry, ends_exactly_as_specified, makes_the_right_number_of_calls,
    returns_the_last_result,
};
use crate::judge::retry_scripts::{
    INSTANT, NO_BACKOFF, Pace, Plan, SHORT_BACKOFF, check_failing_operations, failure, succeeding_plan,
};
use ex20_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

/// R7: `with_retry` calls the operation until its first success, and returns that success at once.
pub fn retry_returns_the_first_success(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = vec(succeeding_plan(Pace::Fast).prop_map(Plan::alone), 1..4);
    property.cases(64).forall(generated, each_retry(ends_with_its_success))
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
    let zero_backoff_panics = vec![retry(3, NO_BACKOFF, vec![failure(INSTANT)])];

    check_failing_operations(property, makes_the_right_number_of_calls)
        .and_then(|| property.every([zero_backoff_panics], each_retry(makes_the_right_number_of_calls)))
}

/// R8: after the n-th failure, `with_retry` waits about `backoff_base_ms × 2^(n-1)`.
pub fn backoff_doubles_after_each_failure(property: &mut PropertyRunner<Script>) -> Verdict {
    let delays_grow_at_another_rate = vec![retry(8, SHORT_BACKOFF, vec![failure(INSTANT)])];

    check_failing_operations(property, backs_off_exponentially)
        .and_then(|| property.every([delays_grow_at_another_rate], each_retry(backs_off_exponentially)))
}
