//! The critical checks of retries. They tolerate wrong delays, and a call too many or too few.

use crate::judge::retry_model::{
    Retry, delays_between_calls, each_retry, makes_the_right_number_of_calls, returns_the_last_result,
};
use crate::judge::retry_scripts::{
    DEFAULT_BACKOFF, NO_BACKOFF, OVER_A_MINUTE, Pace, Plan, SECOND, SHORT_BACKOFF, failing_plan, failure, retries_once,
    succeeding_plan, success, unusual_failing_retries,
};
use ex20_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

/// The lowest `retry_count` for which a second call is demanded. It tolerates one call too few.
const MIN_COUNT_THAT_RETRIES: u32 = 3;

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

/// R7: `with_retry` stops at the first success or after `retry_count` calls, and returns that
/// result.
pub fn retry_terminates_and_never_repeats_a_success(property: &mut PropertyRunner<Script>) -> Verdict {
    let slow_success_is_repeated = vec![retry(3, SHORT_BACKOFF, vec![success(OVER_A_MINUTE)])];
    let attempts_are_used_up_for_good = vec![retry(3, SHORT_BACKOFF, vec![failure(SECOND)]); 3];
    let slow_recovery = vec![failure(OVER_A_MINUTE), success(OVER_A_MINUTE)];
    let concurrent_retries_interfere = vec![retry_together(4, DEFAULT_BACKOFF, slow_recovery)];
    let fixed = [
        slow_success_is_repeated,
        attempts_are_used_up_for_good,
        concurrent_retries_interfere,
    ];
    // Random jitter often panics on a backoff of 0, which does no harm.
    let zero_backoff_is_special = vec![retry(3, NO_BACKOFF, vec![failure(SECOND)])];

    let verdict = property
        .cases(32)
        .forall(histories(), each_retry(terminates_safely))
        .and_then(|| property.every(fixed, each_retry(terminates_safely)))
        .and_then(|| property.every_unless_panic([zero_backoff_is_special], each_retry(terminates_safely)));
    property.require_progress(verdict, retries_once())
}

/// Checks that a retry ends with its first success, or after about `retry_count` failures.
fn terminates_safely(retry: &Retry<'_>) -> Result<(), Violation> {
    let calls = retry.log.calls.len();
    let first_success = retry.first_success(calls);
    let was_abandoned = retry.log.answer.is_none();
    let returned_an_error = matches!(retry.log.answer, Some(Err(_)));

    let is_still_retrying = was_abandoned && calls > retry.max_calls() + 1;
    let made_far_too_many_calls = calls > 2 * retry.max_calls() + 1;
    let gave_up_at_once = calls == 1 && first_success.is_none() && returned_an_error;
    let had_to_retry = retry.count >= MIN_COUNT_THAT_RETRIES;
    if is_still_retrying || made_far_too_many_calls || (gave_up_at_once && had_to_retry) {
        return makes_the_right_number_of_calls(retry);
    }

    if let Some(index) = first_success {
        let needed_calls = index + 1;
        let expected = format!("no call after call {needed_calls}, which succeeds");
        ensure!(
            calls == needed_calls,
            Violation::new(retry.at, expected, format!("{calls} calls"))
        );
        return returns_the_last_result(retry);
    }

    // Any of the errors may be returned. The driver stops waiting if a backoff is too long.
    let has_long_backoff = was_abandoned && calls > 1;
    if returned_an_error || has_long_backoff {
        return Ok(());
    }
    returns_the_last_result(retry)
}
