//! A client of a simulated Consul agent.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::sync::Mutex;

/// The reason a Consul request failed.
#[derive(Debug)]
pub enum ConsulError {
    /// The agent could not be reached, or its response is malformed.
    ConnectionFailed,
    /// The service is not registered.
    NotFound,
}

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

struct Instance {
    service: ConsulService,
    status: HealthStatus,
}

/// A Consul client with a catalog and a store of its own.
pub struct ConsulClient {
    /// The instances by ID.
    instances: Mutex<BTreeMap<String, Instance>>,
    values: Mutex<BTreeMap<String, Vec<u8>>>,
}

impl ConsulClient {
    /// Creates a client without instances or keys. The address is not contacted.
    pub fn new(_address: &str) -> Self {
        Self {
            instances: Mutex::default(),
            values: Mutex::default(),
        }
    }

    /// Registers an instance, replacing any with the same ID. An instance with a check is
    /// `Critical` until the check passes.
    pub async fn register_service(&self, config: ConsulServiceConfig) -> Result<(), ConsulError> {
        let status = match config.check {
            Some(_) => HealthStatus::Critical,
            None => HealthStatus::Passing,
        };
        let service = ConsulService {
            id: config.id.clone(),
            name: config.name,
            address: config.address,
            port: config.port,
        };

        let mut instances = self.instances.lock().await;
        instances.insert(config.id, Instance { service, status });
        Ok(())
    }

    /// Returns the instances of a service whose status is `Passing`.
    pub async fn healthy_services(&self, service_name: &str) -> Result<Vec<ConsulService>, ConsulError> {
        let mut healthy = Vec::new();
        for instance in self.instances.lock().await.values() {
            if instance.service.name == service_name && instance.status == HealthStatus::Passing {
                healthy.push(instance.service.clone());
            }
        }
        Ok(healthy)
    }

    /// Returns the value of `key`, if any.
    pub async fn kv_get(&self, key: &str) -> Result<Option<Vec<u8>>, ConsulError> {
        Ok(self.values.lock().await.get(key).cloned())
    }

    /// Writes a key, and returns `true`.
    pub async fn kv_put(&self, key: &str, value: &[u8]) -> Result<bool, ConsulError> {
        self.values.lock().await.insert(key.to_owned(), value.to_vec());
        Ok(true)
    }

    /// Removes an instance. Returns `NotFound` if the instance is not registered.
    pub async fn deregister_service(&self, service_id: &str) -> Result<(), ConsulError> {
        let removed = self.instances.lock().await.remove(service_id);
        removed.map(drop).ok_or(ConsulError::NotFound)
    }

    /// Sets an instance's status. Returns `NotFound` if the instance is not registered.
    pub async fn update_check(&self, service_id: &str, status: HealthStatus) -> Result<(), ConsulError> {
        let mut instances = self.instances.lock().await;
        let instance = instances.get_mut(service_id).ok_or(ConsulError::NotFound)?;
        instance.status = status;
        Ok(())
    }
}
