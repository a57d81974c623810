//! The gRPC server and its builder.

use std::net::SocketAddr;
use std::time::Duration;

use tokio::net::TcpListener;
use tonic::transport::Server;
use tonic::transport::server::Router;

use crate::chain::Chain;
use crate::config::GrpcServerConfig;
use crate::error::ServerError;
use crate::gate::guests;
use crate::interceptor::Interceptor;
use crate::proto::DESCRIPTORS;
use crate::proto::task_service_server::TaskServiceServer;
use crate::tasks::TaskServiceImpl;

/// Builds a [`GrpcServer`].
pub struct GrpcServerBuilder {
    config: GrpcServerConfig,
    interceptors: Vec<Box<dyn Interceptor>>,
}

impl GrpcServerBuilder {
    /// Creates a builder with the given configuration.
    #[must_use]
    pub fn new(config: GrpcServerConfig) -> Self {
        Self {
            config,
            interceptors: Vec::new(),
        }
    }

    /// Appends an interceptor to the chain.
    #[must_use]
    pub fn with_interceptor(mut self, interceptor: impl Interceptor + 'static) -> Self {
        self.interceptors.push(Box::new(interceptor));
        self
    }

    /// Enables server reflection, overriding the configuration.
    #[must_use]
    pub fn with_reflection(mut self) -> Self {
        self.config.enable_reflection = true;
        self
    }

    /// Enables the health service, overriding the configuration.
    #[must_use]
    pub fn with_health_check(mut self) -> Self {
        self.config.enable_health_check = true;
        self
    }

    /// Binds the listen address. Incoming connections are queued until serving starts.
    ///
    /// # Errors
    ///
    /// Fails if the address is invalid or cannot be bound.
    pub async fn build(self) -> Result<GrpcServer, ServerError> {
        let config = self.config;
        let address: SocketAddr = config
            .listen_addr
            .parse()
            .map_err(|error| ServerError::ConfigError(format!("`{}`: {error}", config.listen_addr)))?;
        let refused = |error: std::io::Error| ServerError::BindError(format!("{address}: {error}"));
        let listener = TcpListener::bind(address).await.map_err(refused)?;
        let tasks = TaskServiceServer::new(TaskServiceImpl::new())
            .max_decoding_message_size(config.max_message_size)
            .max_encoding_message_size(config.max_message_size);
        let mut router = Server::builder()
            .timeout(Duration::from_millis(config.request_timeout_ms))
            .add_service(Chain::new(tasks, self.interceptors.into()));
        if config.enable_health_check {
            let (reporter, health) = tonic_health::server::health_reporter();
            reporter.set_serving::<TaskServiceServer<TaskServiceImpl>>().await;
            router = router.add_service(health);
        }
        if config.enable_reflection {
            let mut builder = tonic_reflection::server::Builder::configure();
            if config.enable_health_check {
                // Clients such as grpcurl can call only the services that reflection describes.
                builder = builder.register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET);
            }
            let reflection = builder
                .register_encoded_file_descriptor_set(DESCRIPTORS)
                .build_v1()
                .map_err(|error| ServerError::ConfigError(error.to_string()))?;
            router = router.add_service(reflection);
        }
        Ok(GrpcServer {
            router,
            listener,
            connections: config.max_concurrent_connections,
        })
    }
}

/// A server that is bound to an address and ready to serve.
pub struct GrpcServer {
    router: Router,
    listener: TcpListener,
    connections: usize,
}

impl GrpcServer {
    /// Serves requests indefinitely.
    ///
    /// # Errors
    ///
    /// Returns an error if the transport fails.
    pub async fn serve(self) -> Result<(), ServerError> {
        self.run(std::future::pending()).await
    }

    /// Serves requests until `shutdown` completes, then waits for calls in progress to finish.
    ///
    /// # Errors
    ///
    /// Returns an error if the transport fails.
    pub async fn serve_with_shutdown<F>(self, shutdown: F) -> Result<(), ServerError>
    where
        F: Future<Output = ()> + Send + 'static,
    {
        self.run(shutdown).await
    }

    async fn run(self, shutdown: impl Future<Output = ()> + Send + 'static) -> Result<(), ServerError> {
        let guests = guests(self.listener, self.connections);
        self.router
            .serve_with_incoming_shutdown(guests, shutdown)
            .await
            .map_err(|error| ServerError::TransportError(error.to_string()))
    }
}
