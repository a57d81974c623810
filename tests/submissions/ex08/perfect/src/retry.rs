//! When a call is tried again.

use std::iter::successors;
use std::time::Duration;

use tonic::Code;

use crate::chance::Chance;

/// Which calls are tried again, how often, and after what time.
#[derive(Debug, Clone)]
pub struct RetryPolicy {
    /// How many attempts may follow the first.
    pub max_retries: u32,
    /// How many milliseconds lie before the second attempt.
    pub initial_backoff_ms: u64,
    /// How many milliseconds lie between attempts at most.
    pub max_backoff_ms: u64,
    /// How much longer each wait is than the one before.
    pub backoff_multiplier: f64,
    /// The codes after which it is worth it.
    pub retryable_codes: Vec<Code>,
}

impl Default for RetryPolicy {
    fn default() -> Self {
        Self {
            max_retries: 3,
            initial_backoff_ms: 100,
            max_backoff_ms: 5000,
            backoff_multiplier: 2.0,
            retryable_codes: vec![Code::Unavailable, Code::DeadlineExceeded],
        }
    }
}

impl RetryPolicy {
    /// The wait before each retry. Any part of it is left out at random: clients that failed together shall not come
    /// back together.
    pub(crate) fn waits(&self) -> impl Iterator<Item = Duration> {
        let longest = self.max_backoff_ms as f64;
        let mut chance = Chance::default();
        successors(Some(self.initial_backoff_ms as f64), |wait| {
            Some(wait * self.backoff_multiplier)
        })
        .take(self.max_retries as usize)
        .map(move |wait| {
            let wait = wait.min(longest).max(0.0);
            Duration::from_secs_f64(wait * chance.share() / 1000.0)
        })
    }
}
