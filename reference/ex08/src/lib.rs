//! A gRPC task service with interceptors, authentication, metrics, health checks, reflection,
//! resource limits and graceful shutdown.
//!
//! [`GrpcServerBuilder`] builds the server, which runs each task service call through a chain of
//! [`Interceptor`]s. [`GrpcClient`] balances calls across servers and retries them according to its
//! [`RetryPolicy`].

mod auth;
mod balance;
mod chain;
mod client;
mod config;
mod error;
mod gate;
mod health;
mod interceptor;
mod metrics;
mod server;
mod tasks;

/// Messages, clients and servers, generated from `proto/task_service.proto`.
#[allow(
    missing_docs,
    unused_qualifications,
    clippy::allow_attributes_without_reason,
    reason = "generated code"
)]
pub mod proto {
    tonic::include_proto!("taskservice");

    /// The encoded file descriptor set for the reflection service.
    pub const DESCRIPTORS: &[u8] = tonic::include_file_descriptor_set!("task_service");
}

use std::pin::Pin;

pub use auth::{AuthInterceptor, Claims, TokenValidator};
pub use client::{Connection, GrpcClient};
pub use config::{GrpcClientConfig, GrpcServerConfig, LoadBalancingStrategy, RetryPolicy};
pub use error::{AuthError, ClientError, ServerError};
pub use health::{HealthCheckService, HealthStatus};
pub use interceptor::{Interceptor, LoggingInterceptor};
pub use metrics::{MetricsCollector, MetricsInterceptor};
pub use server::{GrpcServer, GrpcServerBuilder};
pub use tasks::TaskServiceImpl;

/// The response stream of a streaming RPC.
pub type ResponseStream<T> = Pin<Box<dyn tokio_stream::Stream<Item = Result<T, tonic::Status>> + Send>>;
