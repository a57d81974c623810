//! EX29: service discovery with etcd, Consul and DNS.
//!
//! Replace each `todo!()` and choose the internal structure of the types. Do not change the names
//! and types of this interface. The requirements are in the statement. You may split the code into
//! several modules, provided that you re-export everything here.

use std::net::IpAddr;
use std::time::Duration;

/// The reason an etcd request failed.
#[derive(Debug)]
pub enum EtcdError {
    /// No server could be reached, or the response is malformed.
    ConnectionFailed,
    /// The key or service does not exist.
    KeyNotFound,
    /// The server did not respond in time.
    Timeout,
}

/// The reason a Consul request failed.
#[derive(Debug)]
pub enum ConsulError {
    /// The agent could not be reached, or its response is malformed.
    ConnectionFailed,
    /// The service is not registered.
    NotFound,
}

/// The reason a name lookup failed.
#[derive(Debug)]
pub enum DnsError {
    /// The name does not exist, or has no record of this type.
    NotFound,
    /// The name server did not respond in time.
    Timeout,
}

/// An etcd client.
pub struct EtcdClient {}

impl EtcdClient {
    /// Creates a client of a simulated server.
    pub fn new(endpoints: Vec<String>) -> Self {
        let _ = endpoints;
        todo!()
    }

    /// Writes a key without a lease.
    pub async fn put(&self, key: &str, value: &str) -> Result<(), EtcdError> {
        let _ = (key, value);
        todo!()
    }

    /// Writes a key with a lease.
    pub async fn put_with_lease(&self, key: &str, value: &str, lease_id: i64) -> Result<(), EtcdError> {
        let _ = (key, value, lease_id);
        todo!()
    }

    /// Returns the value of a key.
    pub async fn get(&self, key: &str) -> Result<Option<String>, EtcdError> {
        let _ = key;
        todo!()
    }

    /// Returns the keys that start with a prefix, with their values.
    pub async fn get_prefix(&self, prefix: &str) -> Result<Vec<(String, String)>, EtcdError> {
        let _ = prefix;
        todo!()
    }

    /// Watches a key from now on.
    pub async fn watch(&self, key: &str) -> Result<WatchStream, EtcdError> {
        let _ = key;
        todo!()
    }
}

/// The changes to a key.
pub struct WatchStream {}

/// A service registry in etcd.
pub struct EtcdServiceRegistry {}

impl EtcdServiceRegistry {
    /// Creates a registry with keys `{prefix}/{service}/{address}`.
    pub fn new(client: EtcdClient, prefix: &str) -> Self {
        let _ = (client, prefix);
        todo!()
    }

    /// Registers a service at an address.
    pub async fn register(&self, service_name: &str, address: &str) -> Result<(), EtcdError> {
        let _ = (service_name, address);
        todo!()
    }

    /// Returns the addresses of a service.
    pub async fn discover(&self, service_name: &str) -> Result<Vec<String>, EtcdError> {
        let _ = service_name;
        todo!()
    }
}

/// An instance to register.
#[derive(Debug, Clone)]
pub struct ConsulServiceConfig {
    /// The name of the service.
    pub name: String,
    /// The ID of the instance.
    pub id: String,
    /// The host of the instance, without the port.
    pub address: String,
    /// The port of the instance.
    pub port: u16,
    /// Free labels of the instance, such as a version.
    pub tags: Vec<String>,
    /// The health check. An instance without a check is healthy.
    pub check: Option<HealthCheck>,
}

/// The health check that the agent runs on an instance.
#[derive(Debug, Clone)]
pub struct HealthCheck {
    /// A URL that must respond.
    pub http: Option<String>,
    /// An address that must accept connections.
    pub tcp: Option<String>,
    /// The interval between checks.
    pub interval: Duration,
    /// The time limit of a check.
    pub timeout: Duration,
}

/// A discovered instance.
#[derive(Debug, Clone)]
pub struct ConsulService {
    /// The ID of the instance.
    pub id: String,
    /// The name of the service.
    pub name: String,
    /// The host of the instance, without the port.
    pub address: String,
    /// The port of the instance.
    pub port: u16,
}

/// A Consul client.
pub struct ConsulClient {}

impl ConsulClient {
    /// Creates a client of a simulated server.
    pub fn new(address: &str) -> Self {
        let _ = address;
        todo!()
    }

    /// Registers an instance, replacing the one with the same ID.
    pub async fn register_service(&self, config: ConsulServiceConfig) -> Result<(), ConsulError> {
        let _ = config;
        todo!()
    }

    /// Returns the healthy instances of a service.
    pub async fn healthy_services(&self, service_name: &str) -> Result<Vec<ConsulService>, ConsulError> {
        let _ = service_name;
        todo!()
    }

    /// Returns the value of a key.
    pub async fn kv_get(&self, key: &str) -> Result<Option<Vec<u8>>, ConsulError> {
        let _ = key;
        todo!()
    }

    /// Writes a key and returns whether it was written.
    pub async fn kv_put(&self, key: &str, value: &[u8]) -> Result<bool, ConsulError> {
        let _ = (key, value);
        todo!()
    }
}

/// An SRV record.
#[derive(Debug, Clone)]
pub struct SrvRecord {
    /// The lowest priority comes first.
    pub priority: u16,
    /// The relative share of traffic among hosts of equal priority.
    pub weight: u16,
    /// The port.
    pub port: u16,
    /// The host name.
    pub target: String,
}

/// An endpoint to connect to.
#[derive(Debug, Clone)]
pub struct ServiceEndpoint {
    /// The address.
    pub address: IpAddr,
    /// The port.
    pub port: u16,
    /// The lowest priority comes first.
    pub priority: u16,
    /// The relative share of traffic among hosts of equal priority.
    pub weight: u16,
}

/// Discovers services under a domain.
pub struct DnsServiceDiscovery {}

impl DnsServiceDiscovery {
    /// Creates a simulation in which every service has one host, at 127.0.0.1:8080.
    pub fn new(domain_suffix: &str) -> Self {
        let _ = domain_suffix;
        todo!()
    }

    /// Returns the endpoints of a service, from its SRV records.
    pub async fn discover_srv(&self, service: &str) -> Result<Vec<ServiceEndpoint>, DnsError> {
        let _ = service;
        todo!()
    }

    /// Returns the addresses of `service.domain`.
    pub async fn discover_a(&self, service: &str) -> Result<Vec<IpAddr>, DnsError> {
        let _ = service;
        todo!()
    }

    /// Returns the name of a service in Kubernetes.
    pub fn kubernetes_dns(service: &str, namespace: &str) -> String {
        let _ = (service, namespace);
        todo!()
    }
}

/// Queries several backends together.
pub struct UnifiedDiscovery {}

impl UnifiedDiscovery {
    /// Creates a client with no backends.
    pub fn new() -> Self {
        todo!()
    }

    /// Adds a new etcd client, with services under `/services`.
    pub fn with_etcd(self, endpoints: Vec<String>) -> Self {
        let _ = endpoints;
        todo!()
    }

    /// Adds a new Consul client.
    pub fn with_consul(self, address: &str) -> Self {
        let _ = address;
        todo!()
    }

    /// Adds the DNS simulation.
    pub fn with_dns(self, domain: &str) -> Self {
        let _ = domain;
        todo!()
    }

    /// Returns the `host:port` addresses of a service.
    pub async fn discover(&self, service: &str) -> Vec<String> {
        let _ = service;
        todo!()
    }
}

// Extensions. The statement says whether they count.

/// The result of a health check.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HealthStatus {
    /// The instance is healthy.
    Passing,
    /// The instance has a problem.
    Warning,
    /// The instance is failing.
    Critical,
}

impl ConsulClient {
    /// Removes an instance.
    pub async fn deregister_service(&self, service_id: &str) -> Result<(), ConsulError> {
        let _ = service_id;
        todo!()
    }

    /// Reports the result of an instance's health check.
    pub async fn update_check(&self, service_id: &str, status: HealthStatus) -> Result<(), ConsulError> {
        let _ = (service_id, status);
        todo!()
    }
}

/// A record of a zone.
#[derive(Debug, Clone)]
pub enum DnsRecord {
    /// The location of a service.
    Srv(SrvRecord),
    /// The address of a host.
    Address(IpAddr),
}

impl DnsServiceDiscovery {
    /// Answers from the records of a zone, by name.
    pub fn with_zone(domain_suffix: &str, records: Vec<(String, DnsRecord)>) -> Self {
        let _ = (domain_suffix, records);
        todo!()
    }
}

impl UnifiedDiscovery {
    /// Adds this etcd client, with services under `prefix`.
    pub fn with_etcd_client(self, client: EtcdClient, prefix: &str) -> Self {
        let _ = (client, prefix);
        todo!()
    }

    /// Adds this Consul client.
    pub fn with_consul_client(self, client: ConsulClient) -> Self {
        let _ = client;
        todo!()
    }
}
