//! A service registry on etcd. Each instance has a lease and expires when its heartbeats stop.

use crate::error::EtcdError;
use crate::etcd::EtcdClient;
use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Stores service instances under keys of the form `{prefix}/{service}/{address}`.
pub struct EtcdServiceRegistry {
    client: EtcdClient,
    service_prefix: String,
    lease_ttl: i64,
    /// The lease ID of each key registered through this registry.
    leases: Mutex<HashMap<String, i64>>,
}

impl EtcdServiceRegistry {
    /// Creates a registry whose instances expire 30 seconds after their last heartbeat.
    #[must_use]
    pub fn new(client: EtcdClient, prefix: &str) -> Self {
        Self {
            client,
            service_prefix: prefix.to_owned(),
            lease_ttl: 30,
            leases: Mutex::default(),
        }
    }

    /// Sets the lease TTL for new registrations, in seconds.
    #[must_use]
    pub fn with_ttl(mut self, seconds: i64) -> Self {
        self.lease_ttl = seconds;
        self
    }

    fn prefix(&self, service_name: &str) -> String {
        format!("{}/{service_name}/", self.service_prefix)
    }

    fn leases(&self) -> MutexGuard<'_, HashMap<String, i64>> {
        self.leases.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Registers an instance. Registering it again restarts its TTL.
    ///
    /// # Errors
    ///
    /// Fails if etcd is unreachable or rejects the request.
    pub async fn register(&self, service_name: &str, address: &str) -> Result<(), EtcdError> {
        let key = self.prefix(service_name) + address;
        let lease = self.client.grant_lease(self.lease_ttl).await?;
        self.client.put_with_lease(&key, address, lease).await?;
        self.leases().insert(key, lease);
        Ok(())
    }

    /// Renews an instance's lease.
    ///
    /// # Errors
    ///
    /// Returns `KeyNotFound` if the instance is not registered or has expired.
    pub async fn heartbeat(&self, service_name: &str, address: &str) -> Result<(), EtcdError> {
        let key = self.prefix(service_name) + address;
        let lease = self.leases().get(&key).copied().ok_or(EtcdError::KeyNotFound)?;
        match self.client.keep_alive(lease).await {
            Err(EtcdError::LeaseNotFound) => Err(EtcdError::KeyNotFound),
            answer => answer,
        }
    }

    /// Removes an instance.
    ///
    /// # Errors
    ///
    /// Returns `KeyNotFound` if the instance is not registered or has expired.
    pub async fn deregister(&self, service_name: &str, address: &str) -> Result<(), EtcdError> {
        let key = self.prefix(service_name) + address;
        self.leases().remove(&key);
        if self.client.delete(&key).await? {
            Ok(())
        } else {
            Err(EtcdError::KeyNotFound)
        }
    }

    /// Returns the registered addresses of a service.
    ///
    /// # Errors
    ///
    /// Fails if etcd is unreachable or rejects the request.
    pub async fn discover(&self, service_name: &str) -> Result<Vec<String>, EtcdError> {
        let found = self.client.get_prefix(&self.prefix(service_name)).await?;
        Ok(found.into_iter().map(|(_, address)| address).collect())
    }
}
