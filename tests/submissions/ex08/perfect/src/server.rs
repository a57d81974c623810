//! The server: what it serves, where, and until when.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use tokio::net::TcpListener;
use tonic::service::Routes;
use tonic::transport::Server;
use tonic_health::pb::health_server::HealthServer;

use crate::door::guests;
use crate::handlers::Handlers;
use crate::health::{HealthCheckService, HealthDesk, HealthStatus};
use crate::interceptors::Interceptor;
use crate::ledger::Ledger;
use crate::owner::Owner;
use crate::proto::DESCRIPTORS;
use crate::proto::task_service_server::{SERVICE_NAME, TaskServiceServer};
use crate::reception::Reception;

/// How a server is set up.
#[derive(Debug, Clone)]
pub struct GrpcServerConfig {
    /// The address, or a name and a port; with port 0 the machine chooses.
    pub listen_addr: String,
    /// Whether clients may ask which services there are.
    pub enable_reflection: bool,
    /// Whether clients may ask how the services are.
    pub enable_health_check: bool,
    /// How many bytes a message to the server may have.
    pub max_message_size: usize,
    /// How many milliseconds a response may take to begin.
    pub request_timeout_ms: u64,
    /// How many connections may be open.
    pub max_concurrent_connections: usize,
}

impl Default for GrpcServerConfig {
    fn default() -> Self {
        Self {
            listen_addr: "[::1]:50051".to_owned(),
            enable_reflection: true,
            enable_health_check: true,
            max_message_size: 4 << 20,
            request_timeout_ms: 30_000,
            max_concurrent_connections: 1000,
        }
    }
}

/// Why there is no server.
#[derive(Debug, thiserror::Error)]
pub enum ServerError {
    /// It did not get its address.
    #[error("Failed to bind: {0}")]
    BindError(String),
    /// Its connections failed.
    #[error("Transport error: {0}")]
    TransportError(String),
    /// It cannot be set up like this.
    #[error("Configuration error: {0}")]
    ConfigError(String),
}

/// A server that is not there yet.
pub struct GrpcServerBuilder {
    config: GrpcServerConfig,
    interceptors: Vec<Box<dyn Interceptor>>,
}

impl GrpcServerBuilder {
    /// Begins with a configuration and no interceptors.
    pub fn new(config: GrpcServerConfig) -> Self {
        Self {
            config,
            interceptors: Vec::new(),
        }
    }

    /// Adds an interceptor: requests come to it after those that were added before.
    pub fn with_interceptor(mut self, interceptor: impl Interceptor + 'static) -> Self {
        self.interceptors.push(Box::new(interceptor));
        self
    }

    /// Turns the reflection on.
    pub fn with_reflection(mut self) -> Self {
        self.config.enable_reflection = true;
        self
    }

    /// Turns the health check on.
    pub fn with_health_check(mut self) -> Self {
        self.config.enable_health_check = true;
        self
    }

    /// Makes the services.
    ///
    /// # Errors
    /// If reflection cannot be set up.
    pub async fn build(self) -> Result<GrpcServer, ServerError> {
        let config = self.config;

        let ledger = Owner::of(Ledger::default());
        let handlers = Handlers {
            ledger: ledger.clone(),
            reception: Reception::new(self.interceptors),
        };
        let tasks = TaskServiceServer::new(handlers).max_decoding_message_size(config.max_message_size);
        let mut routes = Routes::new(tasks);

        let health = Arc::new(HealthCheckService::new());
        if config.enable_health_check {
            // The empty name stands for the whole server.
            health.set_status("", HealthStatus::Serving).await;
            health.set_status(SERVICE_NAME, HealthStatus::Serving).await;
            routes = routes.add_service(HealthServer::new(HealthDesk::new(&health)));
        }
        if config.enable_reflection {
            let mut builder = tonic_reflection::server::Builder::configure();
            if config.enable_health_check {
                // Clients such as grpcurl can call only the services that reflection describes.
                builder = builder.register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET);
            }
            let reflection = builder.register_encoded_file_descriptor_set(DESCRIPTORS).build_v1();
            routes = routes.add_service(reflection.map_err(|error| ServerError::ConfigError(error.to_string()))?);
        }
        Ok(GrpcServer {
            config,
            routes,
            ledger,
            health,
        })
    }
}

/// A server that takes its address only when it serves.
pub struct GrpcServer {
    config: GrpcServerConfig,
    routes: Routes,
    ledger: Owner<Ledger>,
    health: Arc<HealthCheckService>,
}

impl GrpcServer {
    /// Serves, and never stops by itself.
    ///
    /// # Errors
    /// If the connections fail as a whole.
    pub async fn serve(self) -> Result<(), ServerError> {
        self.serve_with_shutdown(std::future::pending()).await
    }

    /// Serves until `shutdown` ends; then no connection is accepted, and calls that run are finished. Watches could
    /// last for ever, so they are ended.
    ///
    /// # Errors
    /// If the connections fail as a whole.
    pub async fn serve_with_shutdown<F>(self, shutdown: F) -> Result<(), ServerError>
    where
        F: Future<Output = ()> + Send + 'static,
    {
        let refused = |error: io::Error| ServerError::BindError(format!("{}: {error}", self.config.listen_addr));
        let listener = TcpListener::bind(self.config.listen_addr.as_str())
            .await
            .map_err(refused)?;
        let (ledger, health) = (self.ledger, self.health);
        let stop = async move {
            shutdown.await;
            ledger.tell(Ledger::close);
            drop(health);
        };
        Server::builder()
            .timeout(Duration::from_millis(self.config.request_timeout_ms))
            .add_routes(self.routes)
            .serve_with_incoming_shutdown(guests(listener, self.config.max_concurrent_connections), stop)
            .await
            .map_err(|error| ServerError::TransportError(error.to_string()))
    }
}
