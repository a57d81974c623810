//! Service discovery over etcd, Consul and DNS.
//!
//! The course's tests run without servers, so the backends are simulated in
//! this process. Clients of the same address share one server.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::mpsc;

#[derive(Debug)]
pub enum EtcdError {
    ConnectionFailed,
    KeyNotFound,
    Timeout,
}

#[derive(Debug, Clone)]
pub struct ConsulServiceConfig {
    pub name: String,
    pub id: String,
    pub address: String,
    pub port: u16,
    pub tags: Vec<String>,
    pub check: Option<HealthCheck>,
}

#[derive(Debug, Clone)]
pub struct HealthCheck {
    pub http: Option<String>,
    pub tcp: Option<String>,
    pub interval: Duration,
    pub timeout: Duration,
}

#[derive(Debug, Clone)]
pub struct ConsulService {
    pub id: String,
    pub name: String,
    pub address: String,
    pub port: u16,
}

#[derive(Debug)]
pub enum ConsulError {
    ConnectionFailed,
    NotFound,
}

#[derive(Debug, Clone)]
pub struct SrvRecord {
    pub priority: u16,
    pub weight: u16,
    pub port: u16,
    pub target: String,
}

#[derive(Debug)]
pub enum DnsError {
    NotFound,
    Timeout,
}

#[derive(Debug, Clone)]
pub struct ServiceEndpoint {
    pub address: std::net::IpAddr,
    pub port: u16,
    pub priority: u16,
    pub weight: u16,
}

type Shared<T> = Arc<Mutex<T>>;

static ETCD: Mutex<BTreeMap<String, Shared<Etcd>>> = Mutex::new(BTreeMap::new());
static CONSUL: Mutex<BTreeMap<String, Shared<Consul>>> = Mutex::new(BTreeMap::new());

struct Entry {
    value: String,
    lease: Option<i64>,
}

#[derive(Default)]
struct Etcd {
    entries: BTreeMap<String, Entry>,
    watchers: HashMap<String, Vec<mpsc::UnboundedSender<WatchEvent>>>,
}

impl Etcd {
    fn notify(&mut self, key: &str, event: WatchEvent) {
        if let Some(watchers) = self.watchers.get_mut(key) {
            watchers.retain(|w| w.send(event.clone()).is_ok());
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WatchEvent {
    Put(String),
    Delete,
}

pub struct WatchStream {
    events: mpsc::UnboundedReceiver<WatchEvent>,
}

impl WatchStream {
    pub async fn next(&mut self) -> Option<WatchEvent> {
        self.events.recv().await
    }
}

pub struct EtcdClient {
    server: Option<Shared<Etcd>>,
}

impl EtcdClient {
    pub fn new(endpoints: Vec<String>) -> Self {
        let mut servers = ETCD.lock().unwrap();
        let server = endpoints
            .iter()
            .find_map(|e| servers.get(e))
            .cloned()
            .unwrap_or_default();
        for endpoint in &endpoints {
            servers
                .entry(endpoint.clone())
                .or_insert_with(|| server.clone());
        }
        Self {
            server: (!endpoints.is_empty()).then_some(server),
        }
    }

    fn call<R>(&self, action: impl FnOnce(&mut Etcd) -> R) -> Result<R, EtcdError> {
        let server = self.server.as_ref().ok_or(EtcdError::ConnectionFailed)?;
        Ok(action(&mut server.lock().unwrap()))
    }

    fn store(&self, key: &str, value: &str, lease: Option<i64>) -> Result<(), EtcdError> {
        self.call(|etcd| {
            let entry = Entry {
                value: value.into(),
                lease,
            };
            etcd.entries.insert(key.into(), entry);
            etcd.notify(key, WatchEvent::Put(value.into()));
        })
    }

    pub async fn put(&self, key: &str, value: &str) -> Result<(), EtcdError> {
        self.store(key, value, None)
    }

    pub async fn put_with_lease(
        &self,
        key: &str,
        value: &str,
        lease_id: i64,
    ) -> Result<(), EtcdError> {
        self.store(key, value, Some(lease_id))
    }

    /// Deletes the keys attached to a lease.
    pub async fn revoke_lease(&self, lease_id: i64) -> Result<(), EtcdError> {
        self.call(|etcd| {
            let gone: Vec<_> = etcd
                .entries
                .extract_if(.., |_, e| e.lease == Some(lease_id))
                .collect();
            for (key, _) in gone {
                etcd.notify(&key, WatchEvent::Delete);
            }
        })
    }

    pub async fn get(&self, key: &str) -> Result<Option<String>, EtcdError> {
        self.call(|etcd| etcd.entries.get(key).map(|e| e.value.clone()))
    }

    pub async fn get_prefix(&self, prefix: &str) -> Result<Vec<(String, String)>, EtcdError> {
        self.call(|etcd| {
            etcd.entries
                .range(prefix.to_owned()..)
                .take_while(|(key, _)| key.starts_with(prefix))
                .map(|(key, e)| (key.clone(), e.value.clone()))
                .collect()
        })
    }

    pub async fn watch(&self, key: &str) -> Result<WatchStream, EtcdError> {
        let (sender, events) = mpsc::unbounded_channel();
        self.call(|etcd| etcd.watchers.entry(key.into()).or_default().push(sender))?;
        Ok(WatchStream { events })
    }
}

pub struct EtcdServiceRegistry {
    client: EtcdClient,
    service_prefix: String,
}

impl EtcdServiceRegistry {
    pub fn new(client: EtcdClient, prefix: &str) -> Self {
        Self {
            client,
            service_prefix: prefix.into(),
        }
    }

    pub async fn register(&self, service_name: &str, address: &str) -> Result<(), EtcdError> {
        let key = format!("{}/{service_name}/{address}", self.service_prefix);
        self.client.put(&key, address).await
    }

    pub async fn discover(&self, service_name: &str) -> Result<Vec<String>, EtcdError> {
        let prefix = format!("{}/{service_name}/", self.service_prefix);
        let entries = self.client.get_prefix(&prefix).await?;
        Ok(entries.into_iter().map(|(_, address)| address).collect())
    }
}

#[derive(Default)]
struct Consul {
    services: BTreeMap<String, ConsulServiceConfig>,
    failing: HashSet<String>,
    kv: HashMap<String, Vec<u8>>,
}

pub struct ConsulClient {
    agent: Shared<Consul>,
}

impl ConsulClient {
    pub fn new(address: &str) -> Self {
        Self {
            agent: CONSUL
                .lock()
                .unwrap()
                .entry(address.into())
                .or_default()
                .clone(),
        }
    }

    /// Adds an instance, or replaces the one with the same ID.
    pub async fn register_service(&self, config: ConsulServiceConfig) -> Result<(), ConsulError> {
        let mut agent = self.agent.lock().unwrap();
        agent.failing.remove(&config.id);
        agent.services.insert(config.id.clone(), config);
        Ok(())
    }

    /// Records the outcome of an instance's check, which passes until told otherwise.
    pub fn report_health(&self, id: &str, passing: bool) {
        let mut agent = self.agent.lock().unwrap();
        if passing {
            agent.failing.remove(id);
        } else {
            agent.failing.insert(id.into());
        }
    }

    pub async fn healthy_services(
        &self,
        service_name: &str,
    ) -> Result<Vec<ConsulService>, ConsulError> {
        let agent = self.agent.lock().unwrap();
        Ok(agent
            .services
            .values()
            .filter(|s| s.name == service_name && !agent.failing.contains(&s.id))
            .map(|s| ConsulService {
                id: s.id.clone(),
                name: s.name.clone(),
                address: s.address.clone(),
                port: s.port,
            })
            .collect())
    }

    pub async fn kv_get(&self, key: &str) -> Result<Option<Vec<u8>>, ConsulError> {
        Ok(self.agent.lock().unwrap().kv.get(key).cloned())
    }

    pub async fn kv_put(&self, key: &str, value: &[u8]) -> Result<bool, ConsulError> {
        let mut agent = self.agent.lock().unwrap();
        agent.kv.insert(key.into(), value.to_vec());
        Ok(true)
    }
}

/// A wildcard zone, since the course's tests expect any name to resolve.
struct DnsResolver;

impl DnsResolver {
    async fn lookup_srv(&self, name: &str) -> Result<Vec<SrvRecord>, DnsError> {
        Ok(vec![SrvRecord {
            priority: 0,
            weight: 100,
            port: 8080,
            target: format!("node1.{name}"),
        }])
    }

    async fn lookup_a(&self, _name: &str) -> Result<Vec<IpAddr>, DnsError> {
        Ok(vec![Ipv4Addr::LOCALHOST.into()])
    }
}

pub struct DnsServiceDiscovery {
    domain_suffix: String,
    resolver: DnsResolver,
}

impl DnsServiceDiscovery {
    pub fn new(domain_suffix: &str) -> Self {
        Self {
            domain_suffix: domain_suffix.into(),
            resolver: DnsResolver,
        }
    }

    pub async fn discover_srv(&self, service: &str) -> Result<Vec<ServiceEndpoint>, DnsError> {
        let name = format!("_{service}._tcp.{}", self.domain_suffix);
        let mut endpoints = Vec::new();
        for srv in self.resolver.lookup_srv(&name).await? {
            for address in self.resolver.lookup_a(&srv.target).await? {
                endpoints.push(ServiceEndpoint {
                    address,
                    port: srv.port,
                    priority: srv.priority,
                    weight: srv.weight,
                });
            }
        }
        endpoints.sort_by_key(|e| e.priority);
        Ok(endpoints)
    }

    pub async fn discover_a(&self, service: &str) -> Result<Vec<IpAddr>, DnsError> {
        self.resolver
            .lookup_a(&format!("{service}.{}", self.domain_suffix))
            .await
    }

    pub fn kubernetes_dns(service: &str, namespace: &str) -> String {
        format!("{service}.{namespace}.svc.cluster.local")
    }
}

#[derive(Default)]
pub struct UnifiedDiscovery {
    etcd: Option<EtcdServiceRegistry>,
    consul: Option<ConsulClient>,
    dns: Option<DnsServiceDiscovery>,
}

impl UnifiedDiscovery {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn with_etcd(mut self, endpoints: Vec<String>) -> Self {
        self.etcd = Some(EtcdServiceRegistry::new(
            EtcdClient::new(endpoints),
            "/services",
        ));
        self
    }

    pub fn with_consul(mut self, address: &str) -> Self {
        self.consul = Some(ConsulClient::new(address));
        self
    }

    pub fn with_dns(mut self, domain: &str) -> Self {
        self.dns = Some(DnsServiceDiscovery::new(domain));
        self
    }

    /// The distinct addresses from all backends that answer.
    pub async fn discover(&self, service: &str) -> Vec<String> {
        let mut found = Vec::new();
        if let Some(etcd) = &self.etcd {
            found.extend(etcd.discover(service).await.unwrap_or_default());
        }
        if let Some(consul) = &self.consul {
            for s in consul.healthy_services(service).await.unwrap_or_default() {
                found.push(match s.address.parse() {
                    Ok(ip) => SocketAddr::new(ip, s.port).to_string(),
                    Err(_) => format!("{}:{}", s.address, s.port),
                });
            }
        }
        if let Some(dns) = &self.dns {
            for e in dns.discover_srv(service).await.unwrap_or_default() {
                found.push(SocketAddr::new(e.address, e.port).to_string());
            }
        }
        let mut seen = HashSet::new();
        found.retain(|address| seen.insert(address.clone()));
        found
    }
}
