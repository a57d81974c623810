//! Service discovery across several backends.

use crate::consul::ConsulClient;
use crate::dns::DnsServiceDiscovery;
use crate::error::{ConsulError, DiscoveryError, DnsError, EtcdError};
use crate::etcd::EtcdClient;
use crate::registry::EtcdServiceRegistry;
use std::net::{IpAddr, SocketAddr};

/// The default etcd key prefix for services.
const PREFIX: &str = "/services";

/// Queries the configured backends concurrently and merges their results.
#[derive(Default)]
pub struct UnifiedDiscovery {
    etcd: Option<EtcdServiceRegistry>,
    consul: Option<ConsulClient>,
    dns: Option<DnsServiceDiscovery>,
}

/// Formats `address:port`, putting an IPv6 address in brackets.
fn host_and_port(address: &str, port: u16) -> String {
    match address.parse::<IpAddr>() {
        Ok(address) => SocketAddr::new(address, port).to_string(),
        Err(_) => format!("{address}:{port}"),
    }
}

impl UnifiedDiscovery {
    /// Creates an instance with no backends.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Uses a new in-memory etcd client, with services under `/services`.
    #[must_use]
    pub fn with_etcd(self, endpoints: Vec<String>) -> Self {
        self.with_etcd_client(EtcdClient::new(endpoints), PREFIX)
    }

    /// Uses a new in-memory Consul client.
    #[must_use]
    pub fn with_consul(self, address: &str) -> Self {
        self.with_consul_client(ConsulClient::new(address))
    }

    /// Uses simulated DNS for `domain`.
    #[must_use]
    pub fn with_dns(self, domain: &str) -> Self {
        self.with_dns_client(DnsServiceDiscovery::new(domain))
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

    /// Uses the given DNS client.
    #[must_use]
    pub fn with_dns_client(mut self, dns: DnsServiceDiscovery) -> Self {
        self.dns = Some(dns);
        self
    }

    async fn ask_etcd(&self, service: &str) -> Result<Vec<String>, EtcdError> {
        match &self.etcd {
            Some(registry) => registry.discover(service).await,
            None => Ok(Vec::new()),
        }
    }

    async fn ask_consul(&self, service: &str) -> Result<Vec<String>, ConsulError> {
        let Some(client) = &self.consul else {
            return Ok(Vec::new());
        };
        let found = client.healthy_services(service).await?;
        let address = |service: &crate::ConsulService| host_and_port(&service.address, service.port);
        Ok(found.iter().map(address).collect())
    }

    async fn ask_dns(&self, service: &str) -> Result<Vec<String>, DnsError> {
        let Some(dns) = &self.dns else {
            return Ok(Vec::new());
        };
        // An unknown service is an empty result, not a backend failure.
        let found = match dns.discover_srv(service).await {
            Err(DnsError::NotFound) => Vec::new(),
            answer => answer?,
        };
        let address = |endpoint: &crate::ServiceEndpoint| SocketAddr::new(endpoint.address, endpoint.port).to_string();
        Ok(found.iter().map(address).collect())
    }

    /// Returns a service's distinct `host:port` addresses from all backends, ignoring backends that
    /// fail.
    pub async fn discover(&self, service: &str) -> Vec<String> {
        self.discover_all(service).await.0
    }

    /// Like [`discover`](Self::discover), but also returns the errors of the backends that failed.
    pub async fn discover_all(&self, service: &str) -> (Vec<String>, Vec<DiscoveryError>) {
        let (etcd, consul, dns) = tokio::join!(self.ask_etcd(service), self.ask_consul(service), self.ask_dns(service));
        let answers = [
            etcd.map_err(DiscoveryError::Etcd),
            consul.map_err(DiscoveryError::Consul),
            dns.map_err(DiscoveryError::Dns),
        ];
        let (mut addresses, mut errors) = (Vec::new(), Vec::new());
        for answer in answers {
            match answer {
                Ok(found) => addresses.extend(found),
                Err(error) => errors.push(error),
            }
        }
        let mut seen = std::collections::HashSet::new();
        addresses.retain(|address| seen.insert(address.clone()));
        (addresses, errors)
    }
}
