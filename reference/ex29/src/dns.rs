//! Finding services by DNS: SRV records (RFC 2782) and the addresses of their targets.

use std::net::IpAddr;

/// The reason a name lookup failed.
#[derive(Debug)]
pub enum DnsError {
    /// The name does not exist, or has no record of this type.
    NotFound,
    /// The name server did not respond in time.
    Timeout,
}

/// An SRV record, giving the host and port of a service instance.
#[derive(Debug, Clone)]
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
#[derive(Debug, Clone)]
pub enum DnsRecord {
    /// The host and port of a service instance.
    Srv(SrvRecord),
    /// The address of a host.
    Address(IpAddr),
}

/// A service instance resolved to an IP address.
#[derive(Debug, Clone)]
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

/// Finds services below a domain.
pub struct DnsServiceDiscovery {
    domain_suffix: String,
    /// The records by name, or `None` if every name resolves to the local host.
    zone: Option<Vec<(String, DnsRecord)>>,
}

impl DnsServiceDiscovery {
    /// Creates a simulation in which every service has one host, at 127.0.0.1:8080.
    pub fn new(domain_suffix: &str) -> Self {
        Self {
            domain_suffix: domain_suffix.to_owned(),
            zone: None,
        }
    }

    /// Creates a client that resolves from `records`.
    pub fn with_zone(domain_suffix: &str, records: Vec<(String, DnsRecord)>) -> Self {
        Self {
            zone: Some(records),
            ..Self::new(domain_suffix)
        }
    }

    /// Returns the records of `name`, of both types.
    fn look_up(&self, name: &str) -> Vec<DnsRecord> {
        let Some(zone) = &self.zone else {
            let host = SrvRecord {
                priority: 0,
                weight: 100,
                port: 8080,
                target: format!("node1.{name}"),
            };
            return vec![DnsRecord::Srv(host), DnsRecord::Address(IpAddr::from([127, 0, 0, 1]))];
        };

        let matching = zone.iter().filter(|(owner, _)| owner.eq_ignore_ascii_case(name));
        matching.map(|(_, record)| record.clone()).collect()
    }

    fn addresses(&self, name: &str) -> Vec<IpAddr> {
        let mut addresses = Vec::new();
        for record in self.look_up(name) {
            if let DnsRecord::Address(address) = record {
                addresses.push(address);
            }
        }
        addresses
    }

    /// Resolves a service's SRV records to endpoints, by ascending priority. Returns `NotFound` if
    /// no target has an address.
    pub async fn discover_srv(&self, service: &str) -> Result<Vec<ServiceEndpoint>, DnsError> {
        let mut endpoints = Vec::new();
        for record in self.look_up(&format!("_{service}._tcp.{}", self.domain_suffix)) {
            let DnsRecord::Srv(record) = record else { continue };
            for address in self.addresses(&record.target) {
                endpoints.push(ServiceEndpoint {
                    address,
                    port: record.port,
                    priority: record.priority,
                    weight: record.weight,
                });
            }
        }

        endpoints.sort_by_key(|endpoint| endpoint.priority);
        require_any(endpoints)
    }

    /// Returns the addresses of `service.domain`, or `NotFound`.
    pub async fn discover_a(&self, service: &str) -> Result<Vec<IpAddr>, DnsError> {
        require_any(self.addresses(&format!("{service}.{}", self.domain_suffix)))
    }

    /// Returns the name of a service in Kubernetes.
    pub fn kubernetes_dns(service: &str, namespace: &str) -> String {
        format!("{service}.{namespace}.svc.cluster.local")
    }
}

fn require_any<T>(found: Vec<T>) -> Result<Vec<T>, DnsError> {
    if found.is_empty() {
        return Err(DnsError::NotFound);
    }
    Ok(found)
}
