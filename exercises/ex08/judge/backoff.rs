//! The check of the waits between attempts.

use ex08_protocol::Code::{DeadlineExceeded, Unavailable};
use ex08_protocol::{Policy, Script, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};

use crate::judge::attempts::{Call, attempted_calls};
use crate::judge::each_alone;
use crate::judge::retries::{INSTANT, RETRYABLE, TOO_SLOW, failing_calls, policy};

/// The margins of a wait, because tokio rounds timers up to milliseconds.
const EARLY_MARGIN_MS: f64 = 2.0;
const LATE_MARGIN_MS: f64 = 3.0;

/// R10: each wait is between half and all of the policy's backoff, and no wait follows the last
/// attempt.
pub fn retry_backoff_grows_up_to_max_backoff(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut calls = Vec::new();
    for policy in unusual_backoffs() {
        let every_attempt_fails = vec![Unavailable; policy.max_retries as usize + 1];
        calls.push(retry(policy, INSTANT, every_attempt_fails));
    }

    for attempt_ms in [1000, TOO_SLOW] {
        let attempt_shortens_the_wait = retry(policy(3, &[DeadlineExceeded]), attempt_ms, vec![DeadlineExceeded; 2]);
        calls.push(attempt_shortens_the_wait);
    }

    property
        .cases(16)
        .forall(failing_calls(), waits_as_configured)
        .and_then(|| property.every(each_alone(calls), waits_as_configured))
}

/// Returns policies at the limits of the backoff's formula, each named after the mistake it
/// catches.
fn unusual_backoffs() -> [Policy; 7] {
    let with_retries = |max_retries| policy(max_retries, &RETRYABLE);

    let power_overflows = with_retries(70);
    let exponent_is_limited = Policy {
        initial_backoff_ms: 1,
        max_backoff_ms: 10_000_000,
        ..with_retries(20)
    };
    let multiplier_is_rounded = Policy {
        initial_backoff_ms: 256,
        max_backoff_ms: 100_000,
        multiplier: 1.5,
        ..with_retries(8)
    };
    let capped_wait_is_multiplied = Policy {
        initial_backoff_ms: 1600,
        max_backoff_ms: 500,
        multiplier: 0.5,
        ..with_retries(4)
    };
    let jitter_is_too_wide = Policy {
        initial_backoff_ms: 400,
        max_backoff_ms: 900,
        multiplier: 1.0,
        ..with_retries(40)
    };
    let zero_backoff_is_replaced = Policy {
        initial_backoff_ms: 0,
        max_backoff_ms: 500,
        ..with_retries(2)
    };
    let zero_maximum_is_ignored = Policy {
        max_backoff_ms: 0,
        ..with_retries(2)
    };

    [
        power_overflows,
        exponent_is_limited,
        multiplier_is_rounded,
        capped_wait_is_multiplied,
        jitter_is_too_wide,
        zero_backoff_is_replaced,
        zero_maximum_is_ignored,
    ]
}

/// Requires the right number of attempts in each call, and the right wait after each attempt.
fn waits_as_configured(case: &Case<'_, Script>) -> Result<(), Violation> {
    for call in attempted_calls(case)? {
        let required = call.required.attempts;
        ensure!(
            call.attempts() == required,
            call.violation(
                &format!("{required} attempts"),
                &format!("{} attempts", call.attempts())
            )
        );
        check_waits(&call)?;
    }
    Ok(())
}

/// Requires that each wait of `call` lasts between half and all of its backoff, and that no wait
/// follows the last attempt.
fn check_waits(call: &Call<'_>) -> Result<(), Violation> {
    let max_backoff_ms = call.policy.max_backoff_ms as f64;
    let mut backoff_ms = call.policy.initial_backoff_ms as f64;

    for (attempt, interval_ms) in (1..).zip(&call.actual.intervals_ms) {
        let is_last = attempt == call.attempts();
        let longest_ms = if is_last { 0.0 } else { backoff_ms.min(max_backoff_ms) };
        let shortest_ms = longest_ms / 2.0;
        let wait_ms = interval_ms.saturating_sub(call.attempt_ms) as f64;

        // The report does not show the wait, because jitter makes it differ between runs.
        let expected = format!("a wait of {shortest_ms:.0} to {longest_ms:.0} ms after attempt {attempt}");
        ensure!(
            wait_ms >= shortest_ms - EARLY_MARGIN_MS,
            call.violation(&expected, "a shorter wait")
        );
        ensure!(
            wait_ms <= longest_ms + LATE_MARGIN_MS,
            call.violation(&expected, "a longer wait")
        );

        backoff_ms *= call.policy.multiplier;
    }
    Ok(())
}
