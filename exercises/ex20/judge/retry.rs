//! Retries and backoff. Time is virtual, so delays are exact up to the timer's rounding.

use crate::judge::{TICKS, check_frequency, network};
use ex20_protocol::{Attempt, Response, RetryLog, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};
use std::ops::RangeInclusive;

/// The longest wait without jitter, in milliseconds.
const MAX_BACKOFF_MS: u64 = 60_000;

/// Values of `backoff_base_ms`.
const NO_BACKOFF: u64 = 0;
const SHORT_BACKOFF: u64 = 10;
const DEFAULT_BACKOFF: u64 = 100;

/// Durations of one call, in milliseconds.
const INSTANT: u32 = 0;
const BRIEF: u32 = 5;
const SECOND: u32 = 1000;
const OVER_A_MINUTE: u32 = 100_000;
const OVER_AN_HOUR: u32 = 4_000_000;

/// Enough calls to overflow a delay that doubles in 64 bits, or in an `f64`.
const OVERFLOWS_U64: u32 = 70;
const OVERFLOWS_F64: u32 = 1030;

/// The values of `retry_count` for which a critical check demands a second call. It tolerates one
/// call too few, and a huge count that is truncated.
const COUNTS_THAT_RETRY: RangeInclusive<u32> = 3..=100;

/// The arguments of a retry step.
struct Plan<'a> {
    at: usize,
    count: u32,
    base: u64,
    attempts: &'a [Attempt],
}

impl Plan<'_> {
    /// Returns the maximum number of calls.
    fn limit(&self) -> usize {
        self.count.max(1) as usize
    }

    /// Returns the result of a call, counted from 0.
    fn answer(&self, number: usize) -> Result<u32, u32> {
        let attempt = self.attempts.get(number).or(self.attempts.last());
        attempt.map_or(Ok(0), |attempt| attempt.answer)
    }

    /// Returns the expected number of calls and the expected result.
    fn outcome(&self) -> (usize, Result<u32, u32>) {
        let success = (0..self.limit()).find(|number| self.answer(*number).is_ok());
        let calls = success.map_or(self.limit(), |number| number + 1);
        (calls, self.answer(calls - 1))
    }

    /// Returns the delay without jitter after a call, counted from 0.
    fn wait(&self, number: usize) -> u64 {
        let factor = 2_u64.saturating_pow(u32::try_from(number).unwrap_or(u32::MAX));
        self.base.saturating_mul(factor).min(MAX_BACKOFF_MS)
    }
}

/// Checks `predicate` on each retry of a script.
fn check_each_retry(
    case: &Case<'_, Script>,
    predicate: impl Fn(&Plan<'_>, &RetryLog) -> Result<(), Violation>,
) -> Result<(), Violation> {
    for (at, step, seen) in case.steps() {
        let (Step::retry { count, base, attempts }
        | Step::retry_in_a_task { count, base, attempts }
        | Step::retry_together { count, base, attempts }) = step
        else {
            continue;
        };
        let plan = Plan {
            at,
            count: *count,
            base: *base,
            attempts,
        };
        match seen {
            Response::retry(log) | Response::retry_in_a_task(log) => predicate(&plan, log)?,
            Response::retry_together(logs) => logs.iter().try_for_each(|log| predicate(&plan, log))?,
            _ => {}
        }
    }
    Ok(())
}

/// Returns the index of each call but the last, with the delay that followed it.
fn waits(at: usize, log: &RetryLog) -> Result<Vec<(usize, u64)>, Violation> {
    let mut waits = Vec::new();
    for (number, pair) in log.calls.windows(2).enumerate() {
        match (pair[0].1, pair[1].0) {
            (Some(ended), called) if ended <= called => waits.push((number, called - ended)),
            _ => {
                let expected = format!("call {} starts after call {} has finished", number + 2, number + 1);
                let violation = Violation::new(at, expected, "the earlier call was still running or had been dropped");
                return Err(violation.rule("Each call waits for the previous one to finish."));
            }
        }
    }
    Ok(waits)
}

/// Checks each delay against the range that `allowed` returns for the delay without jitter.
fn check_waits(plan: &Plan<'_>, log: &RetryLog, allowed: fn(u64) -> RangeInclusive<u64>) -> Result<(), Violation> {
    for (number, wait) in waits(plan.at, log)? {
        let base = plan.wait(number);
        if !allowed(base).contains(&wait) {
            let expected = format!("{base} to {} ms after failure {}", base * 3 / 2, number + 1);
            return Err(Violation::new(plan.at, expected, format!("{wait} ms")));
        }
    }
    Ok(())
}

fn check_calls(plan: &Plan<'_>, log: &RetryLog) -> Result<(), Violation> {
    let (expected, actual) = (plan.outcome().0, log.calls.len());
    if actual == expected {
        return Ok(());
    }
    let unfinished = if log.answer.is_none() {
        ", and still no result"
    } else {
        ""
    };
    Err(Violation::new(
        plan.at,
        format!("{expected} call(s) of the operation"),
        format!("{actual} call(s){unfinished}"),
    ))
}

fn check_no_final_wait(plan: &Plan<'_>, log: &RetryLog) -> Result<(), Violation> {
    match log.calls.last() {
        Some((_, Some(ended))) if log.returned > ended + TICKS => Err(Violation::new(
            plan.at,
            "no delay after the last call",
            format!("a delay of {} ms", log.returned - ended),
        )),
        _ => Ok(()),
    }
}

/// Returns `count` failures with distinct errors, each of which takes `takes` ms.
fn failures(count: u32, takes: u32) -> Vec<Attempt> {
    (1..=count)
        .map(|error| Attempt {
            takes,
            answer: Err(error),
        })
        .collect()
}

/// Like [`check_failing_retries`], but also requires that an operation is retried.
fn check_failing(
    property: &mut PropertyRunner<Script>,
    check: fn(&Plan<'_>, &RetryLog) -> Result<(), Violation>,
) -> Verdict {
    let verdict = check_failing_retries(property, check);
    property.require_progress(verdict, retries_once())
}

/// Checks operations that always fail, including slow ones and a reused or shared handler.
fn check_failing_retries(
    property: &mut PropertyRunner<Script>,
    check: fn(&Plan<'_>, &RetryLog) -> Result<(), Violation>,
) -> Verdict {
    let fixed = vec![
        vec![
            retry(1, DEFAULT_BACKOFF, failures(1, INSTANT)),
            retry(3, NO_BACKOFF, failures(3, BRIEF)),
            retry(3, DEFAULT_BACKOFF, failures(3, INSTANT)),
        ],
        vec![retry(3, SHORT_BACKOFF, failures(3, OVER_AN_HOUR))],
        vec![retry_together(4, DEFAULT_BACKOFF, failures(4, BRIEF))],
    ];
    property
        .cases(12)
        .forall(vec(failing_retry(), 1..4), |case| check_each_retry(case, check))
        .and_then(|| property.every(fixed, |case| check_each_retry(case, check)))
}

fn failure() -> impl Strategy<Value = Attempt> {
    (0..50_u32, 1..1000_u32).prop_map(|(takes, error)| Attempt {
        takes,
        answer: Err(error),
    })
}

fn success() -> impl Strategy<Value = Attempt> {
    (0..50_u32, 1..1000_u32).prop_map(|(takes, value)| Attempt {
        takes,
        answer: Ok(value),
    })
}

/// Generates a retry whose calls all fail.
fn failing_retry() -> impl Strategy<Value = Step> {
    (1..8_usize, 10..200_u64).prop_flat_map(|(count, base)| {
        vec(failure(), count).prop_map(move |attempts| retry(count as u32, base, attempts))
    })
}

/// Generates a retry in which one of the allowed calls succeeds.
fn succeeding_retry() -> impl Strategy<Value = Step> {
    (1..8_usize, 10..200_u64).prop_flat_map(|(count, base)| {
        (vec(failure(), 0..count), success()).prop_map(move |(mut attempts, last)| {
            attempts.push(last);
            retry(count as u32, base, attempts)
        })
    })
}

/// Returns the requirement that the operation is retried at least once.
fn retries_once() -> Progress<'static, Script> {
    Progress::checked_by(&[retry(3, SHORT_BACKOFF, failures(1, INSTANT))], |case| {
        check_each_retry(case, |plan, log| match log.calls.len() {
            0 | 1 => check_calls(plan, log).map_err(|violation| violation.rule("A failed operation is retried.")),
            _ => Ok(()),
        })
    })
}

/// R9: `PartialFailureHandler::new` sets `retry_count` to 3 and `backoff_base_ms` to 100.
pub fn new_handler_has_default_retry_settings(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![new_handler()]], matches_reference)
}

/// R9: the first success is returned at once, and nothing is called after it.
pub fn retry_returns_the_first_success(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = |case: &Case<'_, Script>| {
        check_each_retry(case, |plan, log| {
            if !plan
                .attempts
                .iter()
                .take(plan.limit())
                .any(|attempt| attempt.answer.is_ok())
            {
                return Ok(());
            }
            check_calls(plan, log)?;
            check_result(plan, log)?;
            check_no_final_wait(plan, log)
        })
    };
    let attempts = [
        failures(2, INSTANT),
        vec![Attempt {
            takes: INSTANT,
            answer: Ok(7),
        }],
    ]
    .concat();
    let counts = [3, 256, 65_537, 1 << 31, u32::MAX].map(|count| {
        vec![
            retry(2, SHORT_BACKOFF, failures(1, INSTANT)),
            retry(count, SHORT_BACKOFF, attempts.clone()),
        ]
    });
    let verdict = property.cases(16).forall(vec(succeeding_retry(), 1..4), predicate);
    verdict.and_then(|| property.every(shrink::never(counts), predicate))
}

/// Checks that `with_retry` returned the result of the last call.
fn check_result(plan: &Plan<'_>, log: &RetryLog) -> Result<(), Violation> {
    let Some(last) = log.calls.len().checked_sub(1) else {
        return check_calls(plan, log);
    };
    let expected = plan.answer(last);
    if log.answer == Some(expected) {
        return Ok(());
    }
    let actual = log
        .answer
        .map_or("no result".to_owned(), |answer| format!("{answer:?}"));
    Err(Violation::new(
        plan.at,
        format!("{expected:?}, the result of call {}", last + 1),
        actual,
    ))
}

/// R9: if all calls fail, the error of the last one is returned.
pub fn retry_returns_the_last_error(property: &mut PropertyRunner<Script>) -> Verdict {
    check_failing(property, check_result)
}

/// R9: an operation that fails is called `retry_count` times.
pub fn retry_makes_retry_count_attempts(property: &mut PropertyRunner<Script>) -> Verdict {
    check_failing(property, check_calls)
}

/// R9: a retry calls the operation again only when the call before has ended.
pub fn retry_attempts_do_not_overlap(property: &mut PropertyRunner<Script>) -> Verdict {
    // Random jitter often panics on a backoff of 0, which does no harm.
    let without_backoff = [retry(3, NO_BACKOFF, failures(3, BRIEF))];
    let verdict = property.tolerating_panics(&[without_backoff], |property| {
        check_failing_retries(property, |plan, log| waits(plan.at, log).map(drop))
    });
    property.require_progress(verdict, retries_once())
}

/// R9: an operation that has succeeded is not called again, and its value is returned. One that
/// keeps failing is retried, but not without end.
pub fn retry_terminates_and_never_repeats_a_success(property: &mut PropertyRunner<Script>) -> Verdict {
    let slow = |answer| Attempt {
        takes: OVER_A_MINUTE,
        answer,
    };
    let fixed = vec![
        vec![retry(3, SHORT_BACKOFF, vec![slow(Ok(7))])],
        vec![retry(3, SHORT_BACKOFF, failures(1, SECOND)); 3],
        vec![retry_together(4, DEFAULT_BACKOFF, vec![slow(Err(1)), slow(Ok(7))])],
    ];
    // Each call takes time, so that the driver's time limit ends a loop without a backoff too.
    let extremes = [
        retry(0, DEFAULT_BACKOFF, failures(1, SECOND)),
        retry(0, DEFAULT_BACKOFF, vec![slow(Ok(7))]),
        retry(1, DEFAULT_BACKOFF, failures(1, SECOND)),
        retry(3, NO_BACKOFF, failures(1, SECOND)),
        retry(3, NO_BACKOFF, vec![slow(Err(1)), slow(Ok(7))]),
        retry(OVERFLOWS_U64, DEFAULT_BACKOFF, failures(1, SECOND)),
        retry(u32::MAX, SHORT_BACKOFF, vec![slow(Err(1)), slow(Ok(7))]),
    ];
    let scripts = vec(prop_oneof![3 => succeeding_retry(), 1 => failing_retry()], 1..4);

    let verdict = property
        .cases(32)
        .forall(scripts, terminates)
        .and_then(|| property.every(fixed, terminates))
        .and_then(|| property.every_unless_panic(extremes.map(|step| vec![step]), terminates));
    property.require_progress(verdict, retries_once())
}

fn terminates(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_retry(case, check_termination)
}

/// Checks that a retry ends with its first success, or after about `retry_count` failures.
fn check_termination(plan: &Plan<'_>, log: &RetryLog) -> Result<(), Violation> {
    let calls = log.calls.len();
    let is_still_retrying = log.answer.is_none() && calls > plan.limit() + 1;
    if is_still_retrying || calls > 2 * plan.limit() + 1 {
        return check_calls(plan, log);
    }

    let gave_up_at_once = calls == 1 && matches!(log.answer, Some(Err(_))) && plan.answer(0).is_err();
    if gave_up_at_once && COUNTS_THAT_RETRY.contains(&plan.count) {
        return check_calls(plan, log);
    }

    match (0..calls).find(|number| plan.answer(*number).is_ok()) {
        Some(success) if success + 1 < calls => Err(Violation::new(
            plan.at,
            format!("no call after call {}, which succeeds", success + 1),
            format!("{calls} calls"),
        )),
        None if matches!(log.answer, Some(Err(_))) => Ok(()),
        // The driver stops waiting if a backoff is too long.
        None if log.answer.is_none() && calls > 1 => Ok(()),
        _ => check_result(plan, log),
    }
}

/// R10: the delay after the n-th failure is at least `backoff_base_ms × 2^(n-1)`.
pub fn backoff_doubles_after_each_failure(property: &mut PropertyRunner<Script>) -> Verdict {
    check_failing(property, |plan, log| check_waits(plan, log, |base| base..=u64::MAX))
}

/// R10: the delay after the n-th failure is at most 1.5 times `backoff_base_ms × 2^(n-1)`.
pub fn backoff_jitter_adds_at_most_half(property: &mut PropertyRunner<Script>) -> Verdict {
    check_failing(property, |plan, log| {
        check_waits(plan, log, |base| 0..=base * 3 / 2 + TICKS)
    })
}

/// R10: after the last failure the error is returned at once.
pub fn retry_does_not_wait_after_the_last_attempt(property: &mut PropertyRunner<Script>) -> Verdict {
    check_failing(property, check_no_final_wait)
}

/// R10: the delay before jitter doubles up to one minute and stays there, for any base and any
/// number of failures.
pub fn backoff_is_capped_at_one_minute(property: &mut PropertyRunner<Script>) -> Verdict {
    let edges = boundary_values(0..=u64::MAX).into_iter().map(|base| (4, base));
    let long = [NO_BACKOFF, 1, 3, 1024].map(|base| (OVERFLOWS_U64, base));
    let scripts = edges
        .chain(long)
        .chain([(OVERFLOWS_F64, DEFAULT_BACKOFF)])
        .map(|(count, base)| vec![retry(count, base, failures(1, INSTANT))]);
    property.every(scripts, |case| {
        check_each_retry(case, |plan, log| {
            check_waits(plan, log, |base| base..=base * 3 / 2 + TICKS)?;
            // `retry_makes_retry_count_attempts` reports surplus calls.
            if log.calls.len() < plan.limit() {
                check_calls(plan, log)?;
            }
            Ok(())
        })
    })
}

/// R9: with a `retry_count` of 0, the operation is called once and its result is returned at once.
pub fn retry_count_of_zero_makes_one_attempt(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [Ok(7), Err(1)].map(|answer| vec![retry(0, DEFAULT_BACKOFF, vec![Attempt { takes: BRIEF, answer }])]);
    let verdict = property.every(scripts, |case| {
        check_each_retry(case, |plan, log| {
            check_calls(plan, log)?;
            check_result(plan, log)?;
            check_no_final_wait(plan, log)
        })
    });
    property.require_progress(verdict, retries_once())
}

/// R6, R9: `with_retry` can run in `tokio::spawn` and returns the result of the last call.
pub fn a_retry_can_run_in_a_task(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = prop_oneof![failing_retry(), succeeding_retry()].prop_map(|step| match step {
        Step::retry { count, base, attempts } => vec![retry_in_a_task(count, base, attempts)],
        other => vec![other],
    });
    let verdict = property
        .cases(16)
        .forall(script, |case| check_each_retry(case, check_result));
    property.require_progress(verdict, retries_once())
}

/// R6, R9, R13: a retried message fails only if every attempt is lost.
pub fn retried_message_fails_only_if_all_attempts_are_lost(property: &mut PropertyRunner<Script>) -> Verdict {
    let loss = 0.65;
    let messages = 3000;
    let retry_count = 2;
    property.every(
        shrink::by_steps([vec![network::instant(loss, 0.0), retry_messages(messages, retry_count)]]),
        |case| {
            network::check_each_step(case, |at, network, step, seen| {
                let (Step::retry_messages { times, count }, Response::retry_messages(tally)) = (step, seen) else {
                    return Ok(());
                };
                let rate = 1.0 - network.loss.powf(f64::from(*count));
                check_frequency(at, "messages arrive", tally.arrived, u32::from(*times), rate)
            })
        },
    )
}
