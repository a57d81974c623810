//! Request metrics.

use std::sync::Arc;
use std::time::Duration;

use tonic::{Code, Request, Response, Status};

use crate::interceptor::Interceptor;

/// Collects metrics about calls.
pub trait MetricsCollector: Send + Sync {
    /// Records the status and duration of a finished call.
    fn record_request(&self, method: &str, status: Code, duration_ms: u64);
    /// Increments the number of calls in progress.
    fn increment_active_requests(&self);
    /// Decrements the number of calls in progress.
    fn decrement_active_requests(&self);
}

/// Reports each call to a [`MetricsCollector`].
pub struct MetricsInterceptor {
    metrics: Arc<dyn MetricsCollector>,
}

impl MetricsInterceptor {
    /// Creates an interceptor that reports to `metrics`.
    #[must_use]
    pub fn new(metrics: Arc<dyn MetricsCollector>) -> Self {
        Self { metrics }
    }
}

impl Interceptor for MetricsInterceptor {
    fn intercept_request(&self, _request: &mut Request<()>) -> Result<(), Status> {
        self.metrics.increment_active_requests();
        Ok(())
    }

    fn intercept_response<T>(&self, _response: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn name(&self) -> &str {
        "metrics"
    }

    fn completed(&self, method: &str, status: Code, duration: Duration) {
        self.metrics.decrement_active_requests();
        let duration = u64::try_from(duration.as_millis()).unwrap_or(u64::MAX);
        self.metrics.record_request(method, status, duration);
    }
}
