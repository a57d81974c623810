//! A service registry on etcd.

use crate::etcd::{EtcdClient, EtcdError};

/// Stores service instances under keys of the form `{prefix}/{service}/{address}`.
pub struct EtcdServiceRegistry {
    client: EtcdClient,
    service_prefix: String,
}

impl EtcdServiceRegistry {
    /// Creates a registry of the keys of `client` under `prefix`.
    pub fn new(client: EtcdClient, prefix: &str) -> Self {
        Self {
            client,
            service_prefix: prefix.to_owned(),
        }
    }

    /// Returns the prefix of a service's keys. The last slash keeps `web` apart from `web-admin`.
    fn prefix(&self, service_name: &str) -> String {
        format!("{}/{service_name}/", self.service_prefix)
    }

    /// Registers an instance.
    pub async fn register(&self, service_name: &str, address: &str) -> Result<(), EtcdError> {
        let key = self.prefix(service_name) + address;
        self.client.put(&key, address).await
    }

    /// Returns the registered addresses of a service.
    pub async fn discover(&self, service_name: &str) -> Result<Vec<String>, EtcdError> {
        let found = self.client.get_prefix(&self.prefix(service_name)).await?;
        Ok(found.into_iter().map(|(_, address)| address).collect())
    }
}
