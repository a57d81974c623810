//! A Consul client with in-memory and HTTP backends.

mod agent;
mod memory;

use crate::error::ConsulError;
use agent::Agent;
use memory::Memory;
use std::sync::Arc;
use std::time::Duration;

/// A service to register.
#[derive(Debug, Clone)]
pub struct ConsulServiceConfig {
    /// The service name used for lookups.
    pub name: String,
    /// The id of this instance.
    pub id: String,
    /// The host name or IP address.
    pub address: String,
    /// Its port.
    pub port: u16,
    /// Its tags.
    pub tags: Vec<String>,
    /// The health check. An instance without one starts out healthy.
    pub check: Option<HealthCheck>,
}

/// How the agent checks a service.
#[derive(Debug, Clone)]
pub struct HealthCheck {
    /// A URL that must answer.
    pub http: Option<String>,
    /// An address that must accept connections.
    pub tcp: Option<String>,
    /// The time between checks.
    pub interval: Duration,
    /// How long an answer may take.
    pub timeout: Duration,
}

/// The result of a health check.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HealthStatus {
    /// The instance is healthy.
    Passing,
    /// The instance is degraded.
    Warning,
    /// The instance is failing, or has not passed its check yet.
    Critical,
}

/// A service that was found.
#[derive(Debug, Clone)]
pub struct ConsulService {
    /// The id of the instance.
    pub id: String,
    /// The name of the service.
    pub name: String,
    /// The host name or IP address.
    pub address: String,
    /// Its port.
    pub port: u16,
}

/// The operations that each Consul backend implements.
pub(crate) trait Catalog {
    /// Registers an instance, replacing any with the same ID.
    async fn register(&self, config: ConsulServiceConfig) -> Result<(), ConsulError>;
    /// Removes an instance.
    async fn deregister(&self, id: &str) -> Result<(), ConsulError>;
    /// Sets an instance's health status.
    async fn update(&self, id: &str, status: HealthStatus) -> Result<(), ConsulError>;
    /// The instances of a service whose check passes.
    async fn healthy(&self, name: &str) -> Result<Vec<ConsulService>, ConsulError>;
    /// The value of a key.
    async fn get(&self, key: &str) -> Result<Option<Vec<u8>>, ConsulError>;
    /// Writes a key.
    async fn put(&self, key: &str, value: &[u8]) -> Result<bool, ConsulError>;
}

/// The backends.
enum Backend {
    Memory(Memory),
    Agent(Agent),
}

/// Evaluates `$call` on the client's backend.
macro_rules! on {
    ($client:expr, $backend:ident => $call:expr) => {
        match &*$client.backend {
            Backend::Memory($backend) => $call,
            Backend::Agent($backend) => $call,
        }
    };
}

/// A client of Consul. Clones share their data if it is in memory.
#[derive(Clone)]
pub struct ConsulClient {
    backend: Arc<Backend>,
}

impl ConsulClient {
    /// Creates a client with its own in-memory catalog. It makes no connections.
    #[must_use]
    pub fn new(address: &str) -> Self {
        // The address is accepted only to match the API of a real client.
        let _ = address;
        let backend = Arc::new(Backend::Memory(Memory::default()));
        Self { backend }
    }

    /// Creates a client for the agent at `address` (`host:port`), with an optional ACL token and a
    /// per-request timeout.
    #[must_use]
    pub fn http(address: &str, token: Option<&str>, timeout: Duration) -> Self {
        let backend = Arc::new(Backend::Agent(Agent::new(address, token, timeout)));
        Self { backend }
    }

    /// Registers an instance, replacing any with the same ID. An instance with a check is
    /// `Critical` until the check passes.
    ///
    /// # Errors
    ///
    /// Fails if the agent is unreachable or rejects the request.
    pub async fn register_service(&self, config: ConsulServiceConfig) -> Result<(), ConsulError> {
        on!(self, backend => backend.register(config).await)
    }

    /// Removes an instance.
    ///
    /// # Errors
    ///
    /// Fails if the agent is unreachable or rejects the request, or with `NotFound` if the instance
    /// is not registered.
    pub async fn deregister_service(&self, service_id: &str) -> Result<(), ConsulError> {
        on!(self, backend => backend.deregister(service_id).await)
    }

    /// Sets an instance's health status.
    ///
    /// # Errors
    ///
    /// Fails if the agent is unreachable or rejects the request, or with `NotFound` if the instance
    /// is not registered.
    pub async fn update_check(&self, service_id: &str, status: HealthStatus) -> Result<(), ConsulError> {
        on!(self, backend => backend.update(service_id, status).await)
    }

    /// Returns the instances of a service whose status is `Passing`.
    ///
    /// # Errors
    ///
    /// Fails if the agent is unreachable or rejects the request.
    pub async fn healthy_services(&self, service_name: &str) -> Result<Vec<ConsulService>, ConsulError> {
        on!(self, backend => backend.healthy(service_name).await)
    }

    /// Returns the value of `key`, if any.
    ///
    /// # Errors
    ///
    /// Fails if the agent is unreachable or rejects the request.
    pub async fn kv_get(&self, key: &str) -> Result<Option<Vec<u8>>, ConsulError> {
        on!(self, backend => backend.get(key).await)
    }

    /// Writes a key and returns whether the write was applied.
    ///
    /// # Errors
    ///
    /// Fails if the agent is unreachable or rejects the request.
    pub async fn kv_put(&self, key: &str, value: &[u8]) -> Result<bool, ConsulError> {
        on!(self, backend => backend.put(key, value).await)
    }
}
