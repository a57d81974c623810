//! The rules for one call of `with_retry`. Time is virtual, so delays are exact up to the timer's
//! rounding.

use crate::judge::SLACK_MS;
use ex20_protocol::{Attempt, Response, RetryLog, Script, Step};
use judge::{Case, Violation, ensure};
use std::collections::BTreeMap;

/// The lowest limit at which a design may stop doubling the delay.
const LOWEST_CAP_MS: u64 = 1000;
/// The shortest backoff that the timer's rounding cannot double.
const MIN_MEASURABLE_BACKOFF_MS: u64 = 10;
/// The most delays of one retry that jitter may double by chance.
const MAX_DOUBLED_DELAYS: usize = 6;

/// One call of `with_retry`: its arguments, and what the driver observed.
pub struct Retry<'a> {
    /// The index of the step.
    at: usize,
    count: u32,
    base_ms: u64,
    attempts: &'a [Attempt],
    pub log: &'a RetryLog,
}

/// A rule that each call of `with_retry` must obey.
pub type Rule = fn(&Retry<'_>) -> Result<(), Violation>;

/// Returns the property that each retry of a script obeys `rule`.
pub fn each_retry(rule: Rule) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| {
        for (at, step, response) in case.steps() {
            for retry in retries_of(at, step, response) {
                rule(&retry)?;
            }
        }
        Ok(())
    }
}

/// Returns the calls of `with_retry` that a step has made.
fn retries_of<'a>(at: usize, step: &'a Step, response: &'a Response) -> Vec<Retry<'a>> {
    let (Step::retry {
        count,
        base_ms,
        attempts,
    }
    | Step::retry_together {
        count,
        base_ms,
        attempts,
    }) = step
    else {
        return Vec::new();
    };

    let logs = match response {
        Response::retry(log) => std::slice::from_ref(log),
        Response::retry_together(logs) => logs,
        _ => &[],
    };

    let mut retries = Vec::new();
    for log in logs {
        retries.push(Retry {
            at,
            count: (*count).max(1),
            base_ms: *base_ms,
            attempts,
            log,
        });
    }
    retries
}

impl Retry<'_> {
    /// Returns the number of calls of the operation that `retry_count` allows.
    pub fn max_calls(&self) -> usize {
        self.count as usize
    }

    /// Returns the index of the first call that succeeds, among the first `calls` calls.
    pub fn first_success(&self, calls: usize) -> Option<usize> {
        (0..calls).find(|index| Attempt::of_call(self.attempts, *index).answer.is_ok())
    }

    /// Returns the delay without jitter after the call `index`, counted from 0.
    fn backoff_ms(&self, index: usize) -> u64 {
        let factor = 2_u64.saturating_pow(index as u32);
        self.base_ms.saturating_mul(factor)
    }
}

/// Checks that the operation is called until its first success, or else `retry_count` times.
pub fn makes_the_right_number_of_calls(retry: &Retry<'_>) -> Result<(), Violation> {
    let expected_calls = match retry.first_success(retry.max_calls()) {
        Some(index) => index + 1,
        None => retry.max_calls(),
    };
    let calls = retry.log.calls.len();

    let expected = format!("{expected_calls} call(s) of the operation");
    let actual = match retry.log.answer {
        Some(_) => format!("{calls} call(s)"),
        None => format!("{calls} call(s), and still no result"),
    };
    ensure!(calls == expected_calls, Violation::new(retry.at, expected, actual));
    Ok(())
}

/// Checks that `with_retry` returns the result of its last call of the operation.
pub fn returns_the_last_result(retry: &Retry<'_>) -> Result<(), Violation> {
    let calls = retry.log.calls.len();
    if calls == 0 {
        return makes_the_right_number_of_calls(retry);
    }
    let last_result = Attempt::of_call(retry.attempts, calls - 1).answer;

    let expected = format!("{last_result:?}, the result of call {calls}");
    let actual = match retry.log.answer {
        Some(answer) => format!("{answer:?}"),
        None => "no result".to_owned(),
    };
    ensure!(
        retry.log.answer == Some(last_result),
        Violation::new(retry.at, expected, actual)
    );
    Ok(())
}

/// Checks that `with_retry` returns as soon as its last call of the operation has ended.
fn returns_without_delay(retry: &Retry<'_>) -> Result<(), Violation> {
    let Some(last_end_ms) = retry.log.calls.last().and_then(|call| call.end_ms) else {
        return Ok(());
    };

    let delay_ms = retry.log.returned_ms.saturating_sub(last_end_ms);
    let violation = Violation::new(
        retry.at,
        "no delay after the last call",
        format!("a delay of {delay_ms} ms"),
    );
    ensure!(delay_ms <= SLACK_MS, violation);
    Ok(())
}

/// Checks the number of calls, the result, and that the result is not delayed.
pub fn ends_exactly_as_specified(retry: &Retry<'_>) -> Result<(), Violation> {
    makes_the_right_number_of_calls(retry)?;
    returns_the_last_result(retry)?;
    returns_without_delay(retry)
}

/// Returns the time between each call and the next. Fails if a call starts before the previous call
/// has ended.
pub fn delays_between_calls(retry: &Retry<'_>) -> Result<Vec<u64>, Violation> {
    let calls = &retry.log.calls;

    let mut delays = Vec::new();
    for next in 1..calls.len() {
        let next_start_ms = calls[next].start_ms;
        match calls[next - 1].end_ms {
            Some(end_ms) if end_ms <= next_start_ms => delays.push(next_start_ms - end_ms),
            _ => {
                // The message counts calls from 1.
                let expected = format!("call {} starts after call {next} has finished", next + 1);
                let actual = "the earlier call was still running or had been dropped";
                let rule = "`with_retry` waits for each call to finish before the next.";
                return Err(Violation::new(retry.at, expected, actual).rule(rule));
            }
        }
    }
    Ok(delays)
}

/// Checks each delay between two calls. Jitter may double a delay, but not every delay.
pub fn has_no_excessive_delay(retry: &Retry<'_>) -> Result<(), Violation> {
    let mut doubled_delays = 0;
    for (index, delay_ms) in delays_between_calls(retry)?.into_iter().enumerate() {
        let backoff_ms = retry.backoff_ms(index);
        let doubled_ms = backoff_ms.saturating_mul(2);
        let is_allowed = delay_ms <= doubled_ms.saturating_add(SLACK_MS);
        if backoff_ms >= MIN_MEASURABLE_BACKOFF_MS && delay_ms >= doubled_ms {
            doubled_delays += 1;
        }

        let expected = format!("about {backoff_ms} ms after failure {}", index + 1);
        ensure!(
            is_allowed && doubled_delays <= MAX_DOUBLED_DELAYS,
            Violation::new(retry.at, expected, format!("{delay_ms} ms"))
        );
    }
    Ok(())
}

/// Checks that the longest delay after each failure is at least half of the backoff, in a script
/// that repeats one retry. Jitter may shorten the other delays to 0.
pub fn longest_delays_grow(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut retries = Vec::new();
    for (at, step, response) in case.steps() {
        retries.extend(retries_of(at, step, response));
    }
    let Some(last) = retries.last() else {
        return Ok(());
    };

    let mut longest_delays = BTreeMap::new();
    for retry in &retries {
        for (index, delay_ms) in delays_between_calls(retry)?.into_iter().enumerate() {
            let longest_ms = longest_delays.entry(index).or_insert(0);
            *longest_ms = delay_ms.max(*longest_ms);
        }
    }

    for (index, longest_ms) in longest_delays {
        let backoff_ms = last.backoff_ms(index);
        let required_ms = backoff_ms.min(LOWEST_CAP_MS) / 2;

        let expected = format!("about {backoff_ms} ms after failure {}", index + 1);
        let actual = format!("always less than {required_ms} ms");
        ensure!(longest_ms >= required_ms, Violation::new(last.at, expected, actual));
    }
    Ok(())
}
