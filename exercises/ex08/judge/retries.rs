//! Checks of the attempts of `call_with_retry`, and of its result.

use ex08_protocol::Code::{DeadlineExceeded, NoResponse, NotFound, ResourceExhausted, Unavailable};
use ex08_protocol::{CODES, Code, Outcome, Policy, Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, shrink};
use proptest::sample::{Index, select, subsequence};
use proptest::{collection::vec, prelude::*};

use crate::judge::attempts::{ENDLESS, gives_up, has_the_right_outcome, stops_at_a_final_result};
use crate::judge::each_alone;

/// The `request_timeout_ms` of most policies.
const TIMEOUT_MS: u64 = 1500;
/// The duration of an attempt that answers at once, in milliseconds.
pub(super) const INSTANT: u64 = 0;
/// The duration of an attempt that exceeds [`TIMEOUT_MS`].
pub(super) const TOO_SLOW: u64 = 9000;

/// The retryable codes of most policies.
pub(super) const RETRYABLE: [Code; 2] = [Unavailable, ResourceExhausted];

/// Returns a policy with the default backoff.
pub(super) fn policy(max_retries: u32, retryable_codes: &[Code]) -> Policy {
    Policy {
        max_retries,
        initial_backoff_ms: 100,
        max_backoff_ms: 5000,
        multiplier: 2.0,
        retryable_codes: retryable_codes.to_vec(),
        request_timeout_ms: TIMEOUT_MS,
    }
}

/// Returns every gRPC code but `Ok`.
fn error_codes() -> Vec<Code> {
    CODES[1..].to_vec()
}

/// Generates calls with any backoff, whose first attempts fail with retryable codes.
pub(super) fn failing_calls() -> impl Strategy<Value = Vec<Step>> {
    let backoff = (1..300_u64, 50..2000_u64, select(vec![1.0, 1.5, 2.0, 3.0]));
    let failures = vec(select(&RETRYABLE), 0..7);

    (0..5_u32, backoff, failures).prop_map(|(max_retries, backoff, failures)| {
        let (initial_backoff_ms, max_backoff_ms, multiplier) = backoff;
        let policy = Policy {
            initial_backoff_ms,
            max_backoff_ms,
            multiplier,
            ..policy(max_retries, &RETRYABLE)
        };
        vec![retry(policy, INSTANT, failures)]
    })
}

/// Generates calls that reach a success, or a code or timeout that is not retryable, before they
/// run out of retries.
fn calls_with_a_final_result() -> impl Strategy<Value = Vec<Step>> {
    let common_codes = vec![Unavailable, DeadlineExceeded, ResourceExhausted, NotFound];
    let retryable_codes = subsequence(common_codes.clone(), 1..=3);
    let retried_failures = vec(any::<Index>(), 0..4);
    let last_failure = prop_oneof![3 => Just(NoResponse), 3 => select(common_codes), 1 => select(error_codes())];
    let spare_retries = 0..3_u32;

    let parts = (retryable_codes, retried_failures, last_failure, spare_retries);
    parts.prop_map(|(retryable_codes, retried_failures, last_failure, spare_retries)| {
        let mut failures = Vec::new();
        for index in retried_failures {
            failures.push(*index.get(&retryable_codes));
        }
        // If this failure is retryable too, a success follows.
        failures.push(last_failure);

        let max_retries = failures.len() as u32 + spare_retries;
        vec![retry(policy(max_retries, &retryable_codes), INSTANT, failures)]
    })
}

/// Returns calls that reach each code when it is not retryable.
fn fatal_calls() -> Vec<Step> {
    let only_the_first_code_is_tested = retry(policy(3, &RETRYABLE), INSTANT, vec![Unavailable, NotFound]);
    let last_code_is_not_tested = retry(policy(1, &RETRYABLE), INSTANT, vec![Unavailable, NotFound]);
    let empty_list_retries_everything = retry(policy(3, &[]), INSTANT, vec![Unavailable]);
    let mut calls = vec![
        last_code_is_not_tested,
        only_the_first_code_is_tested,
        empty_list_retries_everything,
    ];

    for code in error_codes() {
        let mut other_codes = error_codes();
        other_codes.retain(|other| *other != code);

        let code_is_always_retried = retry(policy(3, &other_codes), INSTANT, vec![code]);
        calls.push(code_is_always_retried);
    }
    calls
}

/// R9: a call ends with its first success, with `GrpcError` for a code that is not retryable, or
/// with `RetriesExhausted` after `max_retries` retries.
pub fn retry_stops_at_success_fatal_code_or_max_retries(property: &mut PropertyRunner<Script>) -> Verdict {
    let zero_retries_is_special = quick_outage(0, 1);
    let one_retry_too_few = quick_outage(2, 2);
    let one_retry_too_many = quick_outage(2, 3);
    let counter_is_a_byte = quick_outage(260, 261);
    let number_of_attempts_overflows = quick_outage(u32::MAX, 1);
    let some_code_is_never_retried = retry(policy(16, &error_codes()), INSTANT, error_codes());

    let mut calls = vec![
        zero_retries_is_special,
        one_retry_too_few,
        one_retry_too_many,
        counter_is_a_byte,
        number_of_attempts_overflows,
        some_code_is_never_retried,
    ];
    calls.extend(fatal_calls());

    property
        .cases(12)
        .forall(failing_calls(), has_the_right_outcome)
        .and_then(|| property.every(each_alone(calls), has_the_right_outcome))
}

/// Returns a call with a constant backoff of 1 ms, whose first `failures` attempts are
/// `Unavailable`.
fn quick_outage(max_retries: u32, failures: usize) -> Step {
    let policy = Policy {
        initial_backoff_ms: 1,
        max_backoff_ms: 1,
        multiplier: 1.0,
        ..policy(max_retries, &RETRYABLE)
    };
    retry(policy, INSTANT, vec![Unavailable; failures])
}

/// R9: a call is never repeated after a success, after a code or timeout that is not retryable, or
/// without end.
pub fn only_retryable_codes_are_retried(property: &mut PropertyRunner<Script>) -> Verdict {
    let usual = || policy(3, &RETRYABLE);
    let first_success_is_repeated = retry(usual(), INSTANT, Vec::new());
    let timeout_is_retried = retry(usual(), TOO_SLOW, Vec::new());

    let mut calls = fatal_calls();
    calls.extend([first_success_is_repeated, timeout_is_retried]);

    let limit_is_ignored =
        [0, 1, 3].map(|max_retries| [endless_outage(policy(max_retries, &RETRYABLE), &[Unavailable])]);

    let verdict = property
        .every(each_alone(calls), stops_at_a_final_result)
        .and_then(|| {
            property
                .cases(40)
                .forall(calls_with_a_final_result(), stops_at_a_final_result)
        })
        .and_then(|| property.every(shrink::never(limit_is_ignored), gives_up))
        .and_then(|| property.every_unless_panic(unusual_outages(), gives_up));

    let healthy_call = [retry(usual(), INSTANT, Vec::new())];
    let progress = Progress::new(&healthy_call, "a successful attempt is not returned", is_success);
    property.require_progress(verdict, progress)
}

/// Returns whether both calls of a `retry` step have succeeded.
fn is_success(response: &Response) -> bool {
    let Response::retry(calls) = response else {
        return false;
    };
    calls.iter().all(|call| call.outcome == Outcome::Success)
}

/// Returns a call whose attempts fail at once with each of `codes` in turn, for longer than any
/// client may try.
fn endless_outage(policy: Policy, codes: &[Code]) -> Step {
    retry(policy, INSTANT, codes.repeat(ENDLESS))
}

/// Returns outages that never end for a client that counts its attempts indirectly.
fn unusual_outages() -> Vec<Vec<Step>> {
    let usual = || policy(3, &RETRYABLE);
    let timeouts_are_not_counted = retry(
        policy(3, &[DeadlineExceeded]),
        TOO_SLOW,
        vec![DeadlineExceeded; ENDLESS],
    );
    let mut scripts = vec![vec![timeouts_are_not_counted]];

    // These catch a count that a new code resets, and a loop that ends when the backoff has grown.
    let backoffs_that_never_grow = [
        Policy {
            multiplier: 1.0,
            ..usual()
        },
        Policy {
            max_backoff_ms: 100,
            ..usual()
        },
        Policy {
            initial_backoff_ms: 0,
            ..usual()
        },
    ];
    for policy in backoffs_that_never_grow {
        scripts.push(vec![endless_outage(policy, &RETRYABLE)]);
    }
    scripts
}

/// R9: an attempt is abandoned after `request_timeout_ms`, and gives `Timeout` unless
/// `DeadlineExceeded` is retryable.
pub fn retry_attempt_times_out_after_request_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    const MARGIN_MS: u64 = 10;

    let policies = [
        policy(2, &RETRYABLE),
        policy(0, &RETRYABLE),
        policy(2, &[Unavailable, DeadlineExceeded]),
    ];
    let mut calls = Vec::new();
    for policy in policies {
        for attempt_ms in [TIMEOUT_MS - MARGIN_MS, TIMEOUT_MS + MARGIN_MS] {
            calls.push(retry(policy.clone(), attempt_ms, vec![Unavailable; 2]));
        }
    }

    let patient = Policy {
        request_timeout_ms: 100_000,
        ..policy(0, &[])
    };
    let long_timeout_is_shortened = retry(patient, 99_000, Vec::new());
    calls.push(long_timeout_is_shortened);

    property.every(each_alone(calls), has_the_right_outcome)
}
