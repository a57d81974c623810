//! Retries with exponential backoff.

use std::future::Future;
use std::pin::Pin;
use std::time::Duration;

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
                Err(_) => tokio::time::sleep(self.backoff(failed)).await,
            }
        }
        // The last attempt is outside the loop because no delay follows it.
        f().await
    }

    /// Returns the delay after attempt number `failed` (counted from 0).
    fn backoff(&self, failed: u32) -> Duration {
        let factor = 2_u64.saturating_pow(failed);
        Duration::from_millis(self.backoff_base_ms.saturating_mul(factor))
    }
}
