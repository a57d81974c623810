//! EX08: a complete gRPC service.
//!
//! Replace each `todo!()` and choose the internal structure of the types. Keep the names and types
//! of this interface; the requirements are in the statement. You may split the code into modules,
//! provided that you re-export everything here. You must also write the task service itself
//! (`proto::task_service_server::TaskService`), and the message in each `#[error("")]`.

use std::marker::PhantomData;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::broadcast;
use tokio_stream::Stream;
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;
use tonic::{Code, Request, Response, Status};

/// The code generated from `proto/task_service.proto`.
#[allow(missing_docs, unused_qualifications, reason = "generated code")]
pub mod proto {
    tonic::include_proto!("taskservice");

    /// The descriptors that reflection serves.
    pub const DESCRIPTORS: &[u8] = tonic::include_file_descriptor_set!("task_service");
}

/// A stream of responses.
pub type ResponseStream<T> = Pin<Box<dyn Stream<Item = Result<T, Status>> + Send>>;

/// The server's configuration.
#[derive(Debug, Clone)]
pub struct GrpcServerConfig {
    /// The address to listen on.
    pub listen_addr: String,
    /// Whether to serve reflection.
    pub enable_reflection: bool,
    /// Whether to serve health checks.
    pub enable_health_check: bool,
    /// The maximum size of a message, in bytes.
    pub max_message_size: usize,
    /// The maximum time until a response starts, in milliseconds.
    pub request_timeout_ms: u64,
    /// The maximum number of open connections.
    pub max_concurrent_connections: usize,
}

impl Default for GrpcServerConfig {
    fn default() -> Self {
        todo!()
    }
}

/// The client's configuration.
#[derive(Debug, Clone)]
pub struct GrpcClientConfig {
    /// The servers, in the form `http://host:port`.
    pub endpoints: Vec<String>,
    /// The load-balancing strategy.
    pub load_balancing: LoadBalancingStrategy,
    /// The number of connections per server.
    pub connection_pool_size: usize,
    /// The maximum time to connect, in milliseconds.
    pub connect_timeout_ms: u64,
    /// The maximum time of one attempt, in milliseconds.
    pub request_timeout_ms: u64,
    /// The retry policy.
    pub retry_policy: RetryPolicy,
}

/// The load-balancing strategy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LoadBalancingStrategy {
    /// Each server in turn.
    RoundRobin,
    /// A random server.
    Random,
    /// The server with the fewest connections in use.
    LeastConnections,
    /// Each server in turn, as many times as its weight.
    WeightedRoundRobin(Vec<u32>),
}

/// The retry policy.
#[derive(Debug, Clone)]
pub struct RetryPolicy {
    /// The maximum number of retries.
    pub max_retries: u32,
    /// The first backoff, in milliseconds.
    pub initial_backoff_ms: u64,
    /// The maximum backoff, in milliseconds.
    pub max_backoff_ms: u64,
    /// The factor between successive backoffs.
    pub backoff_multiplier: f64,
    /// The codes that cause a retry.
    pub retryable_codes: Vec<Code>,
}

impl Default for RetryPolicy {
    fn default() -> Self {
        todo!()
    }
}

/// Middleware between the network and the service.
pub trait Interceptor: Send + Sync {
    /// Inspects a request, and may change its metadata or reject it.
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status>;

    /// Inspects a whole response.
    fn intercept_response<T>(&self, response: &mut Response<T>) -> Result<(), Status>
    where
        Self: Sized;

    /// Returns the name used in logs.
    fn name(&self) -> &str;

    /// Extension: inspects the metadata of a successful response.
    fn intercept_metadata(&self, _metadata: &mut MetadataMap) -> Result<(), Status> {
        Ok(())
    }

    /// Extension: called at the end of a call whose request this interceptor accepted.
    fn completed(&self, _method: &str, _status: Code, _duration: Duration) {}
}

/// Logs calls.
#[derive(Default)]
pub struct LoggingInterceptor {}

impl LoggingInterceptor {
    /// Creates the interceptor.
    pub fn new() -> Self {
        todo!()
    }
}

/// Validates tokens.
pub trait TokenValidator: Send + Sync {
    /// Returns a token's claims, or the reason for rejecting it.
    fn validate(&self, token: &str) -> Result<Claims, AuthError>;
}

/// A token's claims.
#[derive(Debug, Clone)]
pub struct Claims {
    /// The ID of the subject.
    pub subject: String,
    /// The subject's roles.
    pub roles: Vec<String>,
    /// The expiry time.
    pub expires_at: i64,
}

/// The reason for which a token is rejected.
#[derive(Debug, thiserror::Error)]
pub enum AuthError {
    /// There is no token.
    #[error("")]
    MissingToken,
    /// The token is invalid.
    #[error("")]
    InvalidToken(String),
    /// The token has expired.
    #[error("")]
    TokenExpired,
    /// The token does not grant the required permissions.
    #[error("")]
    InsufficientPermissions,
}

/// Accepts only requests with a valid token.
pub struct AuthInterceptor {}

impl AuthInterceptor {
    /// Creates an interceptor that uses this validator.
    pub fn new(_validator: Arc<dyn TokenValidator>) -> Self {
        todo!()
    }
}

/// Receives metrics.
pub trait MetricsCollector: Send + Sync {
    /// Records a finished call.
    fn record_request(&self, method: &str, status: Code, duration_ms: u64);
    /// Records that a call has started.
    fn increment_active_requests(&self);
    /// Records that a call is no longer active.
    fn decrement_active_requests(&self);
}

/// Measures calls.
pub struct MetricsInterceptor {}

impl MetricsInterceptor {
    /// Creates an interceptor that reports to this collector.
    pub fn new(_metrics: Arc<dyn MetricsCollector>) -> Self {
        todo!()
    }
}

impl Interceptor for LoggingInterceptor {
    fn intercept_request(&self, _request: &mut Request<()>) -> Result<(), Status> {
        todo!()
    }

    fn intercept_response<T>(&self, _response: &mut Response<T>) -> Result<(), Status> {
        todo!()
    }

    fn name(&self) -> &str {
        todo!()
    }
}

impl Interceptor for AuthInterceptor {
    fn intercept_request(&self, _request: &mut Request<()>) -> Result<(), Status> {
        todo!()
    }

    fn intercept_response<T>(&self, _response: &mut Response<T>) -> Result<(), Status> {
        todo!()
    }

    fn name(&self) -> &str {
        todo!()
    }
}

impl Interceptor for MetricsInterceptor {
    fn intercept_request(&self, _request: &mut Request<()>) -> Result<(), Status> {
        todo!()
    }

    fn intercept_response<T>(&self, _response: &mut Response<T>) -> Result<(), Status> {
        todo!()
    }

    fn name(&self) -> &str {
        todo!()
    }
}

/// A builder for a server.
pub struct GrpcServerBuilder {}

impl GrpcServerBuilder {
    /// Creates a builder with this configuration.
    pub fn new(_config: GrpcServerConfig) -> Self {
        todo!()
    }

    /// Adds an interceptor after the others.
    pub fn with_interceptor(self, _interceptor: impl Interceptor + 'static) -> Self {
        todo!()
    }

    /// Enables reflection.
    pub fn with_reflection(self) -> Self {
        todo!()
    }

    /// Enables health checks.
    pub fn with_health_check(self) -> Self {
        todo!()
    }

    /// Builds the server.
    pub async fn build(self) -> Result<GrpcServer, ServerError> {
        todo!()
    }
}

/// A server of the task service.
pub struct GrpcServer {}

impl GrpcServer {
    /// Serves forever.
    pub async fn serve(self) -> Result<(), ServerError> {
        todo!()
    }

    /// Serves until `shutdown` completes, then finishes the calls in progress.
    pub async fn serve_with_shutdown<F>(self, _shutdown: F) -> Result<(), ServerError>
    where
        F: Future<Output = ()> + Send + 'static,
    {
        todo!()
    }
}

/// A client of service `T` on several servers.
pub struct GrpcClient<T> {
    _phantom: PhantomData<T>,
}

impl<T> GrpcClient<T> {
    /// Creates a client of these servers.
    pub async fn connect(_config: GrpcClientConfig) -> Result<Self, ClientError> {
        todo!()
    }

    /// Makes a call, and retries it according to the policy.
    pub async fn call_with_retry<Req, Res, F, Fut>(&self, _request: Req, _call: F) -> Result<Res, ClientError>
    where
        F: Fn(Req) -> Fut + Clone,
        Fut: Future<Output = Result<Response<Res>, Status>>,
        Req: Clone,
    {
        todo!()
    }
}

/// A service's health.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HealthStatus {
    /// No status has been set.
    Unknown,
    /// The service is healthy.
    Serving,
    /// The service is unhealthy.
    NotServing,
}

/// Tracks the health of services.
#[derive(Default)]
pub struct HealthCheckService {}

impl HealthCheckService {
    /// Creates a tracker that knows no services.
    pub fn new() -> Self {
        todo!()
    }

    /// Sets a service's status.
    pub async fn set_status(&self, _service: &str, _status: HealthStatus) {
        todo!()
    }

    /// Returns a service's status.
    pub async fn get_status(&self, _service: &str) -> HealthStatus {
        todo!()
    }

    /// Subscribes to a service's status changes.
    pub fn watch(&self, _service: &str) -> broadcast::Receiver<HealthStatus> {
        todo!()
    }
}

/// An error in building or running a server.
#[derive(Debug, thiserror::Error)]
pub enum ServerError {
    /// The address cannot be bound.
    #[error("")]
    BindError(String),
    /// The transport failed.
    #[error("")]
    TransportError(String),
    /// The configuration is invalid.
    #[error("")]
    ConfigError(String),
}

/// The reason for which a call failed.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    /// No connection could be made.
    #[error("")]
    ConnectionFailed(String),
    /// All attempts failed.
    #[error("")]
    RetriesExhausted,
    /// An attempt took too long.
    #[error("")]
    Timeout,
    /// The server returned an error.
    #[error("")]
    GrpcError(#[from] Status),
}

// Extensions. The statement says whether they count.

impl<T> GrpcClient<T> {
    /// Extension: returns a connection to the server that the strategy chooses.
    pub fn acquire(&self) -> Connection {
        todo!()
    }
}

/// Extension: a connection, in use until it is dropped.
pub struct Connection {}

impl Connection {
    /// Returns the channel from which to build a generated client.
    pub fn channel(&self) -> Channel {
        todo!()
    }

    /// Returns the server, as written in the configuration.
    pub fn endpoint(&self) -> &str {
        todo!()
    }
}
