//! Executes protocol steps on the API of the exercise.
//!
//! A submission may keep one simulated server for all clients of a process. To keep scripts apart,
//! every key, service name and ID contains [`STEM`], to which the driver adds the script's number.

use std::any::Any;
use std::cell::OnceCell;
use std::net::IpAddr;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use ex29::{ConsulClient, ConsulServiceConfig, DnsServiceDiscovery, EtcdClient, EtcdServiceRegistry, HealthCheck};
use ex29_protocol::{Backend, Discovery, Health, Instance, Srv};
use runner::aio::{Flavor, Runtime};

const STEM: &str = "web";

const ETCD_ENDPOINT: &str = "localhost:2379";
const CONSUL_ADDRESS: &str = "localhost:8500";

/// The number of scripts that this process has started.
static SCRIPTS: AtomicU32 = AtomicU32::new(0);

/// The clients of a script, created on first use.
pub struct Driver {
    // These three do not name their types, which the submission may lack.
    watches: Vec<Box<dyn Any>>,
    dns: OnceCell<Box<dyn Any>>,
    unified: OnceCell<Box<dyn Any>>,
    etcd: OnceCell<EtcdClient>,
    registry: OnceCell<EtcdServiceRegistry>,
    consul: OnceCell<ConsulClient>,
    srv_records: Vec<(String, Srv)>,
    addresses: Vec<(String, IpAddr)>,
    /// [`STEM`] with the number of the script.
    numbered_stem: String,
    runtime: Runtime,
}

impl Default for Driver {
    fn default() -> Self {
        let number = SCRIPTS.fetch_add(1, Ordering::Relaxed);
        Self {
            watches: Vec::new(),
            dns: OnceCell::new(),
            unified: OnceCell::new(),
            etcd: OnceCell::new(),
            registry: OnceCell::new(),
            consul: OnceCell::new(),
            srv_records: Vec::new(),
            addresses: Vec::new(),
            numbered_stem: format!("{STEM}{number:06}"),
            runtime: Runtime::new(Flavor::CurrentThread),
        }
    }
}

fn sorted<T: Ord>(mut items: Vec<T>) -> Vec<T> {
    items.sort();
    items
}

fn connect_to_etcd() -> EtcdClient {
    EtcdClient::new(vec![ETCD_ENDPOINT.to_owned()])
}

fn to_srv(endpoint: &ex29::ServiceEndpoint) -> Srv {
    Srv {
        priority: endpoint.priority,
        weight: endpoint.weight,
        port: endpoint.port,
        host: endpoint.address.to_string(),
    }
}

impl Driver {
    /// Runs a call to its end. Constructors run here too, because they may spawn tasks.
    fn wait<T>(&self, call: impl Future<Output = T>) -> T {
        self.runtime.block_on(call)
    }

    fn numbered(&self, name: &str) -> String {
        name.replace(STEM, &self.numbered_stem)
    }

    fn unnumbered(&self, name: &str) -> String {
        name.replace(&self.numbered_stem, STEM)
    }

    fn etcd_client(&self) -> &EtcdClient {
        self.etcd.get_or_init(|| self.wait(async { connect_to_etcd() }))
    }

    fn etcd_registry(&self) -> &EtcdServiceRegistry {
        let create = async { EtcdServiceRegistry::new(connect_to_etcd(), "/services") };
        self.registry.get_or_init(|| self.wait(create))
    }

    fn consul_client(&self) -> &ConsulClient {
        let create = async { ConsulClient::new(CONSUL_ADDRESS) };
        self.consul.get_or_init(|| self.wait(create))
    }

    fn dns_client(&self) -> &DnsServiceDiscovery {
        let create = async { DnsServiceDiscovery::new("cluster.local") };
        let client = self.dns.get_or_init(|| Box::new(self.wait(create)));
        client.downcast_ref().expect("only this type is stored")
    }

    fn healthy_instances(&self, client: &ConsulClient, service: &str) -> Vec<Instance> {
        let found = self.wait(client.healthy_services(&self.numbered(service)));
        let mut instances = Vec::new();
        for instance in found.unwrap_or_default() {
            instances.push(Instance {
                id: self.unnumbered(&instance.id),
                name: self.unnumbered(&instance.name),
                address: instance.address,
                port: instance.port,
            });
        }
        sorted(instances)
    }

    fn add_instance(&self, instance: Instance, tags: &[String], check: Option<HealthCheck>) -> bool {
        let config = ConsulServiceConfig {
            name: self.numbered(&instance.name),
            id: self.numbered(&instance.id),
            address: instance.address,
            port: instance.port,
            tags: tags.iter().map(|tag| self.numbered(tag)).collect(),
            check,
        };
        self.wait(self.consul_client().register_service(config)).is_ok()
    }

    fn report_health(&self, id: &str, health: Health) -> bool {
        let status = match health {
            Health::Passing => ex29::HealthStatus::Passing,
            Health::Warning => ex29::HealthStatus::Warning,
            Health::Critical => ex29::HealthStatus::Critical,
        };
        let id = self.numbered(id);
        self.wait(self.consul_client().update_check(&id, status)).is_ok()
    }

    fn zone_client(&self) -> DnsServiceDiscovery {
        let mut zone = Vec::new();
        for (name, srv) in &self.srv_records {
            let record = ex29::SrvRecord {
                priority: srv.priority,
                weight: srv.weight,
                port: srv.port,
                target: srv.host.clone(),
            };
            zone.push((name.clone(), ex29::DnsRecord::Srv(record)));
        }
        for (name, address) in &self.addresses {
            zone.push((name.clone(), ex29::DnsRecord::Address(*address)));
        }
        self.wait(async { DnsServiceDiscovery::with_zone("test", zone) })
    }
}

impl Discovery for Driver {
    fn put(&mut self, key: String, value: String) -> bool {
        self.wait(self.etcd_client().put(&self.numbered(&key), &value)).is_ok()
    }

    fn put_leased(&mut self, key: String, value: String, lease: i64) -> bool {
        let key = self.numbered(&key);
        let etcd = self.etcd_client();
        self.wait(etcd.put_with_lease(&key, &value, lease)).is_ok() || self.wait(etcd.put(&key, &value)).is_ok()
    }

    fn get(&mut self, key: String) -> Option<String> {
        self.wait(self.etcd_client().get(&self.numbered(&key))).ok()?
    }

    fn get_prefix(&mut self, prefix: String) -> Vec<(String, String)> {
        let found = self.wait(self.etcd_client().get_prefix(&self.numbered(&prefix)));
        let mut entries = Vec::new();
        for (key, value) in found.unwrap_or_default() {
            // A prefix without the stem also matches the keys of earlier scripts.
            if prefix.contains(STEM) || key.contains(&self.numbered_stem) {
                entries.push((self.unnumbered(&key), value));
            }
        }
        sorted(entries)
    }

    fn get_is_ok(&mut self, key: String) -> bool {
        self.wait(self.etcd_client().get(&self.numbered(&key))).is_ok()
    }

    fn get_prefix_is_ok(&mut self, prefix: String) -> bool {
        self.wait(self.etcd_client().get_prefix(&self.numbered(&prefix)))
            .is_ok()
    }

    fn put_many(&mut self, count: u16) -> bool {
        (0..count).all(|number| self.put(format!("/web/{number}"), number.to_string()))
    }

    fn get_many(&mut self, count: u16) -> Vec<Option<String>> {
        (0..count).map(|number| self.get(format!("/web/{number}"))).collect()
    }

    fn watch(&mut self, key: String) -> bool {
        let Ok(stream) = self.wait(self.etcd_client().watch(&self.numbered(&key))) else {
            return false;
        };
        self.watches.push(Box::new(stream));
        true
    }

    fn drop_watches(&mut self) {
        let watches = std::mem::take(&mut self.watches);
        self.wait(async { drop(watches) });
    }

    fn connect_to_etcd(&mut self) {
        self.wait(async {
            connect_to_etcd();
        });
    }

    fn new_registry(&mut self, prefix: String) {
        let client = self.etcd.take();
        let create = async { EtcdServiceRegistry::new(client.unwrap_or_else(connect_to_etcd), &prefix) };
        self.registry = self.wait(create).into();
    }

    fn register(&mut self, service: String, address: String) -> bool {
        let service = self.numbered(&service);
        self.wait(self.etcd_registry().register(&service, &address)).is_ok()
    }

    fn discover(&mut self, service: String) -> Vec<String> {
        let found = self.wait(self.etcd_registry().discover(&self.numbered(&service)));
        sorted(found.unwrap_or_default())
    }

    fn discover_is_ok(&mut self, service: String) -> bool {
        self.wait(self.etcd_registry().discover(&self.numbered(&service)))
            .is_ok()
    }

    fn register_many(&mut self, count: u16, services: u16) -> bool {
        (0..count).all(|number| {
            self.register(
                format!("web-{}", number % services),
                format!("127.0.1.1:{}", number + 1),
            )
        })
    }

    fn kv_put(&mut self, key: String, value: Vec<u8>) -> bool {
        let key = self.numbered(&key);
        self.wait(self.consul_client().kv_put(&key, &value)).is_ok()
    }

    fn kv_get(&mut self, key: String) -> Option<Vec<u8>> {
        self.wait(self.consul_client().kv_get(&self.numbered(&key))).ok()?
    }

    fn kv_put_result(&mut self, key: String, value: Vec<u8>) -> Option<bool> {
        self.wait(self.consul_client().kv_put(&self.numbered(&key), &value))
            .ok()
    }

    fn kv_get_is_ok(&mut self, key: String) -> bool {
        self.wait(self.consul_client().kv_get(&self.numbered(&key))).is_ok()
    }

    fn kv_put_many(&mut self, count: u16) -> bool {
        (0..count).all(|number| self.kv_put(format!("web/{number}"), number.to_be_bytes().into()))
    }

    fn kv_get_many(&mut self, count: u16) -> Vec<Option<Vec<u8>>> {
        (0..count).map(|number| self.kv_get(format!("web/{number}"))).collect()
    }

    fn connect_to_consul(&mut self) {
        self.wait(async {
            ConsulClient::new(CONSUL_ADDRESS);
        });
    }

    fn register_with_tags(&mut self, instance: Instance, tags: Vec<String>) -> bool {
        self.add_instance(instance, &tags, None)
    }

    fn register_many_instances(&mut self, count: u16, services: u16) -> bool {
        (0..count).all(|number| {
            self.register_service(Instance {
                id: format!("web-{number}"),
                name: format!("web-{}", number % services),
                address: "127.0.0.1".to_owned(),
                port: number + 1,
            })
        })
    }

    fn register_service(&mut self, instance: Instance) -> bool {
        self.add_instance(instance, &["v1".to_owned()], None)
    }

    fn healthy(&mut self, service: String) -> Vec<Instance> {
        self.healthy_instances(self.consul_client(), &service)
    }

    fn healthy_for_a_new_client(&mut self, service: String) -> Vec<Instance> {
        let client = self.wait(async { ConsulClient::new(CONSUL_ADDRESS) });
        self.healthy_instances(&client, &service)
    }

    fn new_dns(&mut self, domain: String) {
        let client: Box<dyn Any> = Box::new(self.wait(async { DnsServiceDiscovery::new(&domain) }));
        self.dns = client.into();
    }

    fn simulated_srv(&mut self, service: String) -> Vec<Srv> {
        let found = self.wait(self.dns_client().discover_srv(&self.numbered(&service)));
        found.unwrap_or_default().iter().map(to_srv).collect()
    }

    fn simulated_a(&mut self, service: String) -> Vec<String> {
        let found = self.wait(self.dns_client().discover_a(&self.numbered(&service)));
        found.unwrap_or_default().iter().map(IpAddr::to_string).collect()
    }

    fn kubernetes_dns(&mut self, service: String, namespace: String) -> String {
        DnsServiceDiscovery::kubernetes_dns(&service, &namespace)
    }

    fn new_unified(&mut self, backends: Vec<Backend>) {
        let create = async {
            let mut unified = ex29::UnifiedDiscovery::new();
            for backend in backends {
                unified = match backend {
                    Backend::Etcd => unified.with_etcd(vec![ETCD_ENDPOINT.to_owned()]),
                    Backend::Consul => unified.with_consul(CONSUL_ADDRESS),
                    Backend::Dns(domain) => unified.with_dns(&domain),
                };
            }
            unified
        };
        let unified: Box<dyn Any> = Box::new(self.wait(create));
        self.unified = unified.into();
    }

    fn discover_unified(&mut self, service: String) -> Vec<String> {
        let create = async { ex29::UnifiedDiscovery::new() };
        let unified = self.unified.get_or_init(|| Box::new(self.wait(create)));
        let unified: &ex29::UnifiedDiscovery = unified.downcast_ref().expect("only this type is stored");
        sorted(self.wait(unified.discover(&self.numbered(&service))))
    }

    fn register_with_check(&mut self, instance: Instance) -> bool {
        let check = HealthCheck {
            http: None,
            tcp: Some(format!("{}:{}", instance.address, instance.port)),
            interval: Duration::from_secs(3600),
            timeout: Duration::from_secs(1),
        };
        self.add_instance(instance, &["v1".to_owned()], Some(check))
    }

    fn register_checked(&mut self, instance: Instance, health: Health) -> bool {
        let id = instance.id.clone();
        self.register_with_check(instance) && self.report_health(&id, health)
    }

    fn update_check(&mut self, id: String, health: Health) -> bool {
        self.report_health(&id, health)
    }

    fn deregister(&mut self, id: String) -> bool {
        let id = self.numbered(&id);
        self.wait(self.consul_client().deregister_service(&id)).is_ok()
    }

    fn add_srv(&mut self, name: String, record: Srv) {
        self.srv_records.push((name, record));
    }

    fn add_address(&mut self, name: String, last_byte: u8) {
        let record = (name, IpAddr::from([10, 0, 0, last_byte]));
        // A submission may return a repeated address once or twice.
        if !self.addresses.iter().any(|(_, address)| *address == record.1) {
            self.addresses.push(record);
        }
    }

    fn discover_srv(&mut self, service: String) -> Option<Vec<Srv>> {
        let found = self.wait(self.zone_client().discover_srv(&service)).ok()?;
        let mut endpoints = Vec::from_iter(found.iter().map(to_srv));

        // Only the order among equal priorities is free.
        for equals in endpoints.chunk_by_mut(|first, second| first.priority == second.priority) {
            equals.sort();
        }
        Some(endpoints)
    }

    fn discover_a(&mut self, service: String) -> Option<Vec<String>> {
        let found = self.wait(self.zone_client().discover_a(&service)).ok()?;
        Some(sorted(found.iter().map(IpAddr::to_string).collect()))
    }
}
