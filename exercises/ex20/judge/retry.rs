//! Checks of the number of calls that a retry makes, and of its result.

use crate::judge::check_frequency;
use crate::judge::network_model::{Rates, observations};
use crate::judge::retry_model::{
    Retry, each_retry, ends_exactly_as_specified, makes_the_right_number_of_calls, returns_the_last_result,
};
use crate::judge::retry_scripts::{
    BRIEF, DEFAULT_BACKOFF, INSTANT, Pace, Plan, SHORT_BACKOFF, check_failing_operations, failing_plan, failure,
    failures, retries_once, succeeding_plan, success,
};
use ex20_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

/// R9: `PartialFailureHandler::new` sets `retry_count` to 3 and `backoff_base_ms` to 100.
pub fn new_handler_has_default_retry_settings(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![new_handler()]], matches_reference)
}

/// R9: the first success is returned at once, and nothing is called after it.
pub fn retry_returns_the_first_success(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = vec(succeeding_plan(Pace::Fast).prop_map(Plan::alone), 1..4);

    let mut third_call_succeeds = failures(2, INSTANT);
    third_call_succeeds.push(success(INSTANT));
    let count_is_stale_or_truncated = [3, 256, 65_537, 1 << 31, u32::MAX].map(|count| {
        vec![
            retry(2, SHORT_BACKOFF, vec![failure(INSTANT)]),
            retry(count, SHORT_BACKOFF, third_call_succeeds.clone()),
        ]
    });

    property
        .cases(16)
        .forall(generated, each_retry(ends_with_its_success))
        .and_then(|| {
            property.every(
                shrink::never(count_is_stale_or_truncated),
                each_retry(ends_with_its_success),
            )
        })
}

/// Checks the end of a retry in which one of the allowed calls succeeds. Other retries pass.
fn ends_with_its_success(retry: &Retry<'_>) -> Result<(), Violation> {
    match retry.first_success(retry.max_calls()) {
        Some(_) => ends_exactly_as_specified(retry),
        None => Ok(()),
    }
}

/// R9: if all calls fail, the error of the last one is returned.
pub fn retry_returns_the_last_error(property: &mut PropertyRunner<Script>) -> Verdict {
    check_failing_operations(property, returns_the_last_result)
}

/// R9: an operation that fails is called `retry_count` times.
pub fn retry_makes_retry_count_attempts(property: &mut PropertyRunner<Script>) -> Verdict {
    check_failing_operations(property, makes_the_right_number_of_calls)
}

/// R9: with a `retry_count` of 0, the operation is called once and its result is returned at once.
pub fn retry_count_of_zero_makes_one_attempt(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [success(BRIEF), failure(BRIEF)].map(|attempt| vec![retry(0, DEFAULT_BACKOFF, vec![attempt])]);
    let verdict = property.every(scripts, each_retry(ends_exactly_as_specified));
    property.require_progress(verdict, retries_once())
}

/// R6, R9: `with_retry` can run in `tokio::spawn` and returns the result of the last call.
pub fn a_retry_can_run_in_a_task(property: &mut PropertyRunner<Script>) -> Verdict {
    let plan = prop_oneof![failing_plan(Pace::Fast), succeeding_plan(Pace::Fast)];
    let scripts = plan.prop_map(|plan| vec![plan.in_a_task()]);
    let verdict = property.cases(16).forall(scripts, each_retry(returns_the_last_result));
    property.require_progress(verdict, retries_once())
}

/// R6, R9, R13: a retried message fails only if every attempt is lost.
pub fn retried_message_fails_only_if_all_attempts_are_lost(property: &mut PropertyRunner<Script>) -> Verdict {
    const LOSS: f64 = 0.65;
    const MESSAGES: u16 = 3000;
    const RETRY_COUNT: u32 = 2;

    let script = vec![
        Rates::of_loss(LOSS).without_latency(),
        retry_messages(MESSAGES, RETRY_COUNT),
    ];
    property.every(shrink::by_steps([script]), retries_make_up_for_losses)
}

/// Checks that retried messages arrive about as often as one of their attempts gets through.
fn retries_make_up_for_losses(case: &Case<'_, Script>) -> Result<(), Violation> {
    for seen in observations(case) {
        if let (Step::retry_messages { times, count }, Response::retry_messages(tally)) = (seen.step, seen.response) {
            let all_attempts_are_lost = seen.network.rates.loss.powf(f64::from(*count));
            let arrival_rate = 1.0 - all_attempts_are_lost;
            check_frequency(
                seen.at,
                "messages arrive",
                tally.arrived,
                u32::from(*times),
                arrival_rate,
            )?;
        }
    }
    Ok(())
}
