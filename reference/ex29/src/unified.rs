//! Service discovery across several backends.

use crate::consul::ConsulClient;
use crate::dns::DnsServiceDiscovery;
use crate::etcd::EtcdClient;
use crate::registry::EtcdServiceRegistry;

/// The default etcd key prefix for services.
const PREFIX: &str = "/services";

/// Queries the configured backends and joins their results.
#[derive(Default)]
pub struct UnifiedDiscovery {
    etcd: Option<EtcdServiceRegistry>,
    consul: Option<ConsulClient>,
    dns: Option<DnsServiceDiscovery>,
}

impl UnifiedDiscovery {
    /// Creates an instance with no backends.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Uses a new in-memory etcd client, with services under `/services`.
    #[must_use]
    pub fn with_etcd(mut self, endpoints: Vec<String>) -> Self {
        self.etcd = Some(EtcdServiceRegistry::new(EtcdClient::new(endpoints), PREFIX));
        self
    }

    /// Uses a new in-memory Consul client.
    #[must_use]
    pub fn with_consul(mut self, address: &str) -> Self {
        self.consul = Some(ConsulClient::new(address));
        self
    }

    /// Uses simulated DNS for `domain`.
    #[must_use]
    pub fn with_dns(mut self, domain: &str) -> Self {
        self.dns = Some(DnsServiceDiscovery::new(domain));
        self
    }

    /// Uses the given etcd client, with services under `prefix`.
    #[must_use]
    pub fn with_etcd_client(mut self, client: EtcdClient, prefix: &str) -> Self {
        self.etcd = Some(EtcdServiceRegistry::new(client, prefix));
        self
    }

    /// Uses the given Consul client.
    #[must_use]
    pub fn with_consul_client(mut self, client: ConsulClient) -> Self {
        self.consul = Some(client);
        self
    }

    /// Returns a service's `host:port` addresses from all backends, ignoring backends that fail.
    pub async fn discover(&self, service: &str) -> Vec<String> {
        let mut addresses = Vec::new();
        if let Some(registry) = &self.etcd {
            addresses.extend(registry.discover(service).await.unwrap_or_default());
        }

        if let Some(consul) = &self.consul {
            for instance in consul.healthy_services(service).await.unwrap_or_default() {
                addresses.push(format!("{}:{}", instance.address, instance.port));
            }
        }

        if let Some(dns) = &self.dns {
            for endpoint in dns.discover_srv(service).await.unwrap_or_default() {
                addresses.push(format!("{}:{}", endpoint.address, endpoint.port));
            }
        }
        addresses
    }
}
