//! Waits for network calls, in real time, so that a call which never returns becomes a result.

use std::pin::pin;
use std::time::{Duration, Instant};

use ex29_protocol::{Failure, Outcome};
use runner::polling;
use tokio::time::timeout;

/// The timeout of a client whose server responds.
pub(super) const LONG_TIMEOUT: Duration = Duration::from_secs(60);
/// The timeout of a client whose server is silent.
pub(super) const SHORT_TIMEOUT: Duration = Duration::from_millis(200);

/// Awaits `call` for a bounded number of polls, and gives `StillWaiting` after the last.
pub(super) async fn await_bounded<T>(call: impl Future<Output = T>) -> Result<T, Failure> {
    let mut call = pin!(call);
    for _ in 0..polling::max_polls() {
        if let Ok(returned) = timeout(polling::INTERVAL, &mut call).await {
            return Ok(returned);
        }
    }

    polling::give_up();
    Err(Failure::StillWaiting)
}

/// Awaits a call to a closed port. The client may retry its connection until [`LONG_TIMEOUT`].
pub(super) async fn await_retries(call: impl Future<Output = Outcome>) -> Outcome {
    let outcome = timeout(LONG_TIMEOUT, call).await;
    outcome.unwrap_or(Outcome::Failed(Failure::StillWaiting))
}

/// Awaits a call of a client with [`SHORT_TIMEOUT`], and marks a `Timeout` that comes too early.
pub(super) async fn await_timeout(call: impl Future<Output = Outcome>) -> Outcome {
    let start = Instant::now();
    match await_bounded(call).await {
        Ok(Outcome::Failed(failure)) | Err(failure) => Outcome::Failed(flag_early_timeout(failure, start)),
        Ok(outcome) => outcome,
    }
}

/// Turns `Timeout` into `TimeoutTooEarly` if less than half of [`SHORT_TIMEOUT`] has passed since
/// `start`. Load can only lengthen that time.
pub(super) fn flag_early_timeout(failure: Failure, start: Instant) -> Failure {
    let is_early = start.elapsed() < SHORT_TIMEOUT / 2;
    if failure == Failure::Timeout && is_early {
        Failure::TimeoutTooEarly
    } else {
        failure
    }
}
