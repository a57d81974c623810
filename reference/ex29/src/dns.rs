//! Finding services by DNS: SRV records (RFC 2782) and the addresses of their targets.

mod resolver;
mod wire;
mod zone;

use crate::error::DnsError;
use resolver::Resolver;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;
use zone::Zone;

/// An SRV record, giving the host and port of a service instance.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SrvRecord {
    /// The priority. Lower values are tried first.
    pub priority: u16,
    /// The relative share of traffic among records of equal priority.
    pub weight: u16,
    /// The port.
    pub port: u16,
    /// The name of the host.
    pub target: String,
}

/// A record of a zone.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DnsRecord {
    /// The host and port of a service instance.
    Srv(SrvRecord),
    /// The address of a host.
    Address(IpAddr),
}

/// A service instance resolved to an IP address.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServiceEndpoint {
    /// The address.
    pub address: IpAddr,
    /// The port.
    pub port: u16,
    /// The priority. Lower values are tried first.
    pub priority: u16,
    /// The relative share of traffic among endpoints of equal priority.
    pub weight: u16,
}

/// The source of DNS records.
#[derive(Clone)]
enum Source {
    /// Resolves every name to localhost, for use without a name server.
    Simulated,
    /// An in-memory table of records.
    Zone(Zone),
    /// A name server.
    Server(Resolver),
}

/// Finds services below a domain.
#[derive(Clone)]
pub struct DnsServiceDiscovery {
    domain_suffix: String,
    source: Source,
}

impl DnsServiceDiscovery {
    /// A simulation in which every service has one host, `node1`, at 127.0.0.1:8080.
    #[must_use]
    pub fn new(domain_suffix: &str) -> Self {
        Self::of(domain_suffix, Source::Simulated)
    }

    /// Creates a client that resolves from `records`. Names match regardless of case and trailing
    /// dots.
    #[must_use]
    pub fn with_zone(domain_suffix: &str, records: Vec<(String, DnsRecord)>) -> Self {
        Self::of(domain_suffix, Source::Zone(Zone::new(records)))
    }

    /// Creates a client that queries `server` over UDP, with a per-query timeout.
    #[must_use]
    pub fn with_server(domain_suffix: &str, server: SocketAddr, timeout: Duration) -> Self {
        Self::of(domain_suffix, Source::Server(Resolver { server, timeout }))
    }

    fn of(domain_suffix: &str, source: Source) -> Self {
        Self {
            domain_suffix: domain_suffix.to_owned(),
            source,
        }
    }

    async fn srv(&self, name: &str) -> Result<Vec<SrvRecord>, DnsError> {
        match &self.source {
            Source::Simulated => Ok(vec![SrvRecord {
                priority: 0,
                weight: 100,
                port: 8080,
                target: format!("node1.{name}"),
            }]),
            Source::Zone(zone) => zone.srv(name),
            Source::Server(resolver) => resolver.srv(name).await,
        }
    }

    async fn addresses(&self, name: &str) -> Result<Vec<IpAddr>, DnsError> {
        match &self.source {
            Source::Simulated => Ok(vec![IpAddr::from([127, 0, 0, 1])]),
            Source::Zone(zone) => zone.addresses(name),
            Source::Server(resolver) => resolver.addresses(name).await,
        }
    }

    /// Resolves a service's SRV records to endpoints, sorted by ascending priority and then
    /// descending weight. Targets that cannot be resolved are skipped.
    ///
    /// # Errors
    ///
    /// Fails if there are no endpoints, with the error of a failed query or else `NotFound`.
    pub async fn discover_srv(&self, service: &str) -> Result<Vec<ServiceEndpoint>, DnsError> {
        let mut records = self.srv(&format!("_{service}._tcp.{}", self.domain_suffix)).await?;
        records.sort_by_key(|record| (record.priority, u16::MAX - record.weight));
        let mut endpoints = Vec::new();
        let mut failure = DnsError::NotFound;
        for record in records {
            let addresses = match self.addresses(&record.target).await {
                Err(DnsError::NotFound) => continue,
                Err(error) => {
                    failure = error;
                    continue;
                }
                Ok(addresses) => addresses,
            };
            endpoints.extend(addresses.into_iter().map(|address| ServiceEndpoint {
                address,
                port: record.port,
                priority: record.priority,
                weight: record.weight,
            }));
        }
        if endpoints.is_empty() {
            return Err(failure);
        }
        Ok(endpoints)
    }

    /// Returns the addresses of `service.domain`.
    ///
    /// # Errors
    ///
    /// Returns `NotFound` if there are none, or the error of a failed query.
    pub async fn discover_a(&self, service: &str) -> Result<Vec<IpAddr>, DnsError> {
        self.addresses(&format!("{service}.{}", self.domain_suffix)).await
    }

    /// The name of a service in Kubernetes.
    #[must_use]
    pub fn kubernetes_dns(service: &str, namespace: &str) -> String {
        format!("{service}.{namespace}.svc.cluster.local")
    }
}
