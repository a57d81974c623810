//! Checks of `call_with_retry`.

use ex08_protocol::Code::{DeadlineExceeded, NotFound, ResourceExhausted, Unavailable};
use ex08_protocol::{CODES, Code, Outcome, Policy, Response, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, prelude::*};

use crate::judge::each_alone;

/// A second call shows whether a client keeps the state of the first call.
const TWICE: u8 = 2;
/// With full jitter, so many waits are all below half of their backoff only once in 10^12.
pub(super) const SAMPLES: u8 = 40;
/// The share of a backoff by which the longest of its waits may differ.
const JITTER: f64 = 0.5;
/// The margin of a wait, because timers and backoffs are rounded to milliseconds.
const MARGIN_MS: f64 = 5.0;

/// Returns a policy with the default backoff.
pub(super) fn policy(max_retries: u32, retryable_codes: &[Code]) -> Policy {
    Policy {
        max_retries,
        initial_backoff_ms: 100,
        max_backoff_ms: 5000,
        multiplier: 2.0,
        retryable_codes: retryable_codes.to_vec(),
    }
}

/// Generates a call with any policy, whose first attempts fail.
fn any_call() -> impl Strategy<Value = Vec<Step>> {
    let usual_codes = vec![Unavailable, DeadlineExceeded, ResourceExhausted, NotFound];
    let failure = prop_oneof![3 => select(usual_codes.clone()), 1 => select(CODES[1..].to_vec())];

    let arguments = (0..5_u32, subsequence(usual_codes, 0..=4), vec(failure, 0..6));
    arguments
        .prop_map(|(max_retries, retryable, failures)| vec![retry(policy(max_retries, &retryable), failures, TWICE)])
}

/// R12: `call_with_retry` retries a retryable code up to `max_retries` times, and reports why it
/// stops.
pub fn retry_stops_at_success_fatal_code_or_max_retries(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = Vec::new();
    for &code in &CODES[1..] {
        let code_is_always_retried = [vec![code], vec![NotFound, code]];
        fixed.extend(code_is_always_retried.map(|codes| retry(policy(3, &[NotFound]), codes, TWICE)));
    }

    let listed_code_is_not_retried = retry(policy(16, &CODES[1..]), CODES[1..].to_vec(), TWICE);
    fixed.push(listed_code_is_not_retried);

    property
        .cases(128)
        .forall(any_call(), has_the_right_outcome)
        .and_then(|| property.every(each_alone(fixed), has_the_right_outcome))
}

/// Returns the number of attempts of a call that fails with `codes`, and the outcomes that describe
/// the call's end.
fn required_ending(policy: &Policy, codes: &[Code]) -> (usize, Vec<Outcome>) {
    for (retries, &code) in codes.iter().enumerate() {
        let is_retryable = policy.retryable_codes.contains(&code);
        let is_last = retries == policy.max_retries as usize;
        if is_retryable && !is_last {
            continue;
        }

        let mut outcomes = Vec::new();
        if !is_retryable || retries == 0 {
            outcomes.push(Outcome::GrpcError(code));
        }
        if is_last {
            outcomes.push(Outcome::RetriesExhausted);
        }
        if code == DeadlineExceeded {
            outcomes.push(Outcome::Timeout);
        }
        return (retries + 1, outcomes);
    }
    (codes.len() + 1, vec![Outcome::Success])
}

pub(super) fn has_the_right_outcome(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((
        at,
        Step::retry { policy, codes, .. } | Step::retry_concurrently { policy, codes },
        Response::retry(calls) | Response::retry_concurrently(calls),
    )) = case.steps().next()
    else {
        return Ok(());
    };

    let (attempts, outcomes) = required_ending(policy, codes);
    for (number, call) in (1..).zip(calls) {
        let is_right = call.attempts == attempts && outcomes.contains(&call.outcome);
        let expected = format!("{:?} after attempt {}", outcomes[0], attempts);
        let actual = format!("{:?} after attempt {} of call {number}", call.outcome, call.attempts);
        ensure!(is_right, Violation::new(at, expected, actual));
    }
    Ok(())
}

/// R13: `call_with_retry` waits `initial_backoff_ms`, then `backoff_multiplier` times longer, up to
/// `max_backoff_ms`.
pub fn retry_backoff_grows_up_to_max_backoff(property: &mut PropertyRunner<Script>) -> Verdict {
    const RETRIES: u32 = 8;

    let backoffs = (100..2000_u64, 1..40_u64, select(vec![1.0, 1.5, 2.0, 3.0]));
    let calls = backoffs.prop_map(|(initial_backoff_ms, max_growth, multiplier)| {
        let policy = Policy {
            initial_backoff_ms,
            max_backoff_ms: initial_backoff_ms * max_growth,
            multiplier,
            ..policy(RETRIES, &[Unavailable])
        };
        vec![retry(policy, vec![Unavailable; RETRIES as usize], SAMPLES)]
    });
    let verdict = property.cases(16).forall(calls, waits_as_configured);

    let is_retried =
        |response: &Response| matches!(response, Response::retry(calls) if calls.iter().any(|call| call.attempts > 1));
    let outage = [retry(policy(3, &[Unavailable]), vec![Unavailable], TWICE)];
    property.require_progress(verdict, Progress::new(&outage, "no call is retried", is_retried))
}

/// Compares the longest wait after each attempt with the backoff. Jitter may shorten other waits.
pub(super) fn waits_as_configured(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, Step::retry { policy, .. }, Response::retry(calls))) = case.steps().next() else {
        return Ok(());
    };

    let mut backoff_ms = policy.initial_backoff_ms as f64;
    for attempt in 1..=policy.max_retries as usize {
        let waits_ms = calls.iter().filter_map(|call| call.waits_ms.get(attempt - 1));
        let Some(&longest_ms) = waits_ms.max() else {
            break;
        };
        let error_ms = longest_ms as f64 - backoff_ms;
        let is_close = error_ms.abs() <= backoff_ms * JITTER + MARGIN_MS;

        // The report does not show the wait, because jitter makes it differ between runs.
        let expected = format!("a wait of about {backoff_ms:.0} ms after attempt {attempt}");
        let actual = if error_ms < 0.0 {
            format!("always less than {:.0} ms", backoff_ms * (1.0 - JITTER))
        } else {
            format!("more than {:.0} ms", backoff_ms * (1.0 + JITTER))
        };
        ensure!(is_close, Violation::new(at, expected, actual));

        backoff_ms = (backoff_ms * policy.multiplier).min(policy.max_backoff_ms as f64);
    }
    Ok(())
}
