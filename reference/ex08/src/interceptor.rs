//! The interceptor trait and a logging interceptor.

use std::time::Duration;

use tonic::metadata::MetadataMap;
use tonic::{Code, Request, Response, Status};

/// Hooks that run before and after the service handles a call.
///
/// The server stores interceptors as trait objects, so it cannot call the generic
/// `intercept_response`. It calls [`intercept_metadata`](Self::intercept_metadata) instead.
pub trait Interceptor: Send + Sync {
    /// Inspects a request and may modify its metadata.
    ///
    /// # Errors
    ///
    /// Returns a status to reject the request.
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status>;

    /// Inspects or modifies a typed response.
    ///
    /// # Errors
    ///
    /// Returns a status to reject the response.
    fn intercept_response<T>(&self, response: &mut Response<T>) -> Result<(), Status>
    where
        Self: Sized;

    /// Returns the interceptor's name for logging.
    fn name(&self) -> &str;

    /// Inspects or modifies the metadata of a successful response.
    ///
    /// # Errors
    ///
    /// Returns a status to send instead of the response.
    fn intercept_metadata(&self, _metadata: &mut MetadataMap) -> Result<(), Status> {
        Ok(())
    }

    /// Called when a call ends, if this interceptor accepted its request.
    fn completed(&self, _method: &str, _status: Code, _duration: Duration) {}
}

/// Writes calls to the standard error output.
#[derive(Debug, Default)]
pub struct LoggingInterceptor {}

impl LoggingInterceptor {
    const NAME: &str = "logging";

    /// Creates a logging interceptor.
    #[must_use]
    pub fn new() -> Self {
        Self {}
    }
}

impl Interceptor for LoggingInterceptor {
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status> {
        eprintln!("[{}] a request with {} metadata", Self::NAME, request.metadata().len());
        Ok(())
    }

    fn intercept_response<T>(&self, _response: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn name(&self) -> &str {
        Self::NAME
    }

    fn completed(&self, method: &str, status: Code, duration: Duration) {
        eprintln!("[{}] {method}: {status:?} after {duration:?}", Self::NAME);
    }
}
