//! Operations that are retried.

use super::Driver;
use super::messages::elapsed_ms;
use ex20::PartialFailureHandler;
use ex20_protocol::{Attempt, CallTimes, RetryLog};
use runner::busy_wait::{self, Pace};
use std::future::Future;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

/// A call in progress.
type Call<T, E> = Pin<Box<dyn Future<Output = Result<T, E>> + Send>>;

/// The time allowed per backoff, beyond twice its length.
const TIME_PER_BACKOFF: Duration = Duration::from_secs(120);
/// The most calls for which the time limit makes room.
const MAX_AWAITED_CALLS: u32 = 2000;
/// The longest time allowed for all backoffs. tokio's timers end at 2^36 ms.
const MAX_BACKOFFS_MS: u64 = 1 << 35;

/// An operation that follows a list of attempts, and records the times of its calls.
struct Operation {
    attempts: Vec<Attempt>,
    created: Instant,
    calls: Mutex<Vec<CallTimes>>,
}

impl Operation {
    fn new(attempts: Vec<Attempt>) -> Arc<Self> {
        Arc::new(Self {
            attempts,
            created: Instant::now(),
            calls: Mutex::default(),
        })
    }

    fn calls(&self) -> MutexGuard<'_, Vec<CallTimes>> {
        self.calls.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records the start of the next call. The returned future takes the time of the call's
    /// attempt, records the end, and returns the attempt's answer.
    fn call(self: &Arc<Self>) -> Call<u32, u32> {
        busy_wait::restart(Pace::Growing);

        let index = self.calls().len();
        self.calls().push(CallTimes {
            start_ms: elapsed_ms(self.created),
            end_ms: None,
        });

        let attempt = Attempt::of_call(&self.attempts, index);
        let operation = Arc::clone(self);
        Box::pin(async move {
            if attempt.takes_ms > 0 {
                sleep(Duration::from_millis(attempt.takes_ms.into())).await;
            }
            operation.calls()[index].end_ms = Some(elapsed_ms(operation.created));
            attempt.answer
        })
    }

    /// Returns a time within which a correct handler with these settings has returned.
    fn time_limit(&self, retry_count: u32, base_ms: u64) -> Duration {
        let longest_call_ms = self.attempts.iter().map(|attempt| attempt.takes_ms).max().unwrap_or(0);
        let time_per_call = TIME_PER_BACKOFF + Duration::from_millis(longest_call_ms.into());
        let calls = time_per_call * (retry_count.min(MAX_AWAITED_CALLS) + 1);

        let backoffs_ms = base_ms.saturating_mul(2_u64.saturating_pow(retry_count));
        calls + Duration::from_millis(backoffs_ms.saturating_mul(2).min(MAX_BACKOFFS_MS))
    }

    /// Returns the log of a retry that has just returned `answer`, or has just been abandoned.
    fn log(&self, answer: Option<Result<u32, u32>>) -> RetryLog {
        RetryLog {
            calls: self.calls().clone(),
            answer,
            returned_ms: elapsed_ms(self.created),
        }
    }
}

/// Takes the script's handler out of the driver, and sets its fields.
fn take_handler(driver: &mut Driver, count: u32, base_ms: u64) -> PartialFailureHandler {
    #[allow(clippy::unwrap_or_default, reason = "the API does not require `Default`")]
    let mut handler = driver.handler.take().unwrap_or_else(PartialFailureHandler::new);
    // Shrinking may lower the count to 0, which is unspecified.
    handler.retry_count = count.max(1);
    handler.backoff_base_ms = base_ms;
    handler
}

/// Lets `handler` retry an operation that follows `attempts`, until the time limit at the latest.
async fn observe(handler: &PartialFailureHandler, attempts: Vec<Attempt>) -> RetryLog {
    let operation = Operation::new(attempts);
    let time_limit = operation.time_limit(handler.retry_count, handler.backoff_base_ms);

    let retried = Arc::clone(&operation);
    let answer = timeout(time_limit, handler.with_retry(move || retried.call())).await;
    operation.log(answer.ok())
}

pub(super) fn retry(driver: &mut Driver, count: u32, base_ms: u64, attempts: Vec<Attempt>) -> RetryLog {
    let handler = take_handler(driver, count, base_ms);
    let log = driver.runtime.block_on(observe(&handler, attempts));
    driver.handler = Some(handler);
    log
}

/// Lets the script's handler retry two operations at once, which both follow `attempts`.
pub(super) fn retry_together(driver: &mut Driver, count: u32, base_ms: u64, attempts: Vec<Attempt>) -> Vec<RetryLog> {
    let handler = take_handler(driver, count, base_ms);

    let first = observe(&handler, attempts.clone());
    let second = observe(&handler, attempts);
    let (first_log, second_log) = driver.runtime.block_on(async { tokio::join!(first, second) });

    driver.handler = Some(handler);
    vec![first_log, second_log]
}
