//! An operation of a race, as the module of each system prepares it.

use super::Driver;
use ex18_protocol::{Outcome, RACE_TIMEOUT_MS};
use runner::aio::Boxed;
use std::time::Duration;
use tokio::time::Instant;

/// The time limit of an operation that waits for a message.
pub(super) const WAIT: Duration = Duration::from_millis(RACE_TIMEOUT_MS);

/// Records the result of an operation in the driver, after the race.
pub(super) type Finish = Box<dyn FnOnce(&mut Driver) -> Outcome + Send>;

/// An operation that owns the handles it needs.
pub(super) struct Job(Box<dyn FnOnce() -> Boxed<'static, Finish> + Send>);

/// Runs `call`, and returns a function that passes the result to `finish`. That function marks the
/// outcome if the call took until its timeout.
async fn run_timed<T: Send + 'static>(
    call: impl AsyncFnOnce() -> T,
    finish: impl FnOnce(&mut Driver, T) -> Outcome + Send + 'static,
) -> Finish {
    let started = Instant::now();
    let result = call().await;
    let has_timed_out = started.elapsed() >= WAIT;

    Box::new(move |driver| {
        let outcome = finish(driver, result);
        if has_timed_out {
            Outcome::AtTimeout(Box::new(outcome))
        } else {
            outcome
        }
    })
}

impl Job {
    /// Creates a job that runs `call` in the race, and `finish` after it.
    pub(super) fn new<T: Send + 'static>(
        call: impl AsyncFnOnce() -> T + Send + 'static,
        finish: impl FnOnce(&mut Driver, T) -> Outcome + Send + 'static,
    ) -> Self {
        Self(Box::new(move || Box::pin(run_timed(call, finish))))
    }

    /// Creates a job whose result needs no conversion.
    pub(super) fn plain(call: impl AsyncFnOnce() -> Outcome + Send + 'static) -> Self {
        Self::new(call, |_, outcome| outcome)
    }

    /// Starts the operation.
    pub(super) fn start(self) -> Boxed<'static, Finish> {
        self.0()
    }
}
