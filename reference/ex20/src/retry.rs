//! Retries with exponential backoff and jitter.

use std::future::Future;
use std::pin::Pin;
use std::time::Duration;

/// The maximum backoff before jitter. It limits how long a caller waits after the service recovers.
const MAX_BACKOFF: Duration = Duration::from_secs(60);

/// Handles partial failures by trying again.
#[derive(Debug)]
pub struct PartialFailureHandler {
    /// The maximum number of attempts, including the first. 0 is treated as 1.
    pub retry_count: u32,
    /// The delay after the first failure. It doubles with each further failure.
    pub backoff_base_ms: u64,
}

impl Default for PartialFailureHandler {
    fn default() -> Self {
        Self::new()
    }
}

impl PartialFailureHandler {
    /// Creates a handler with three attempts and an initial backoff of 100 ms.
    pub fn new() -> Self {
        Self {
            retry_count: 3,
            backoff_base_ms: 100,
        }
    }

    /// Calls `f` until it succeeds. Returns the last error after `retry_count` failed attempts.
    pub async fn with_retry<F, T, E>(&self, mut f: F) -> Result<T, E>
    where
        F: FnMut() -> Pin<Box<dyn Future<Output = Result<T, E>> + Send>>,
    {
        for failed in 0..self.retry_count.saturating_sub(1) {
            match f().await {
                Ok(result) => return Ok(result),
                Err(_) => tokio::time::sleep(jittered(self.backoff(failed))).await,
            }
        }
        // The last attempt is outside the loop because no delay follows it.
        f().await
    }

    /// Returns the delay after attempt number `failed` (counted from 0), without jitter.
    fn backoff(&self, failed: u32) -> Duration {
        let factor = 2_u64.saturating_pow(failed);
        MAX_BACKOFF.min(Duration::from_millis(self.backoff_base_ms.saturating_mul(factor)))
    }
}

/// Adds up to 50% at random, so that clients that failed together do not retry together.
fn jittered(wait: Duration) -> Duration {
    wait + wait.mul_f64(rand::random::<f64>() / 2.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waits_double_up_to_a_minute() {
        let handler = PartialFailureHandler {
            retry_count: 0,
            backoff_base_ms: 1,
        };
        let millis: Vec<u128> = [0, 1, 2, 15, 16, 63, 64, u32::MAX]
            .map(|failed| handler.backoff(failed).as_millis())
            .to_vec();
        assert_eq!(millis, [1, 2, 4, 32_768, 60_000, 60_000, 60_000, 60_000]);
    }

    #[test]
    fn jitter_adds_at_most_half() {
        let wait = Duration::from_millis(100);
        assert!((0..1000).all(|_| (wait..=wait * 3 / 2).contains(&jittered(wait))));
        assert!((0..1000).any(|_| jittered(wait) > wait));
    }
}
