//! Server, client and retry configuration.

use std::time::Duration;

use tonic::Code;

/// Server settings.
#[derive(Debug, Clone)]
pub struct GrpcServerConfig {
    /// The address to listen on.
    pub listen_addr: String,
    /// Whether to enable gRPC server reflection.
    pub enable_reflection: bool,
    /// Whether to enable the gRPC health service.
    pub enable_health_check: bool,
    /// The maximum size of a sent or received message, in bytes.
    pub max_message_size: usize,
    /// The time limit for starting a response, in milliseconds.
    pub request_timeout_ms: u64,
    /// The maximum number of open connections. Further connections wait.
    pub max_concurrent_connections: usize,
}

impl Default for GrpcServerConfig {
    fn default() -> Self {
        Self {
            listen_addr: "[::1]:50051".to_owned(),
            enable_reflection: true,
            enable_health_check: true,
            max_message_size: 4 * 1024 * 1024,
            request_timeout_ms: 30_000,
            max_concurrent_connections: 1000,
        }
    }
}

/// Client settings.
#[derive(Debug, Clone)]
pub struct GrpcClientConfig {
    /// The servers, as `http://host:port`.
    pub endpoints: Vec<String>,
    /// The strategy for choosing a server.
    pub load_balancing: LoadBalancingStrategy,
    /// The number of connections per server.
    pub connection_pool_size: usize,
    /// The connection timeout, in milliseconds.
    pub connect_timeout_ms: u64,
    /// The timeout per attempt, in milliseconds.
    pub request_timeout_ms: u64,
    /// The policy for retrying failed calls.
    pub retry_policy: RetryPolicy,
}

/// How calls are spread over servers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LoadBalancingStrategy {
    /// Picks each server in turn.
    RoundRobin,
    /// Picks a random server.
    Random,
    /// Picks the server with the fewest connections in use.
    LeastConnections,
    /// Picks servers in turn, in proportion to their weights (one per endpoint).
    WeightedRoundRobin(Vec<u32>),
}

/// Settings for retries with exponential backoff.
#[derive(Debug, Clone)]
pub struct RetryPolicy {
    /// The maximum number of retries after the first attempt.
    pub max_retries: u32,
    /// The delay before the first retry, in milliseconds.
    pub initial_backoff_ms: u64,
    /// The maximum delay between attempts, in milliseconds.
    pub max_backoff_ms: u64,
    /// The factor by which the delay grows after each retry.
    pub backoff_multiplier: f64,
    /// The status codes that trigger a retry.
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
    /// Returns the delay before retry number `retry`, counted from 0.
    pub(crate) fn wait(&self, retry: u32) -> Duration {
        let grown = self.initial_backoff_ms as f64 * self.backoff_multiplier.powf(f64::from(retry));
        Duration::from_millis(grown.min(self.max_backoff_ms as f64) as u64)
    }

    pub(crate) fn retries(&self, code: Code) -> bool {
        self.retryable_codes.contains(&code)
    }
}
