//! Executes protocol steps on the API of the exercise.
//!
//! A submission may keep one simulated server for all clients of a process. To keep scripts apart,
//! every key, service name and ID contains [`STEM`], to which the driver adds the script's number.

use std::cell::OnceCell;
use std::net::IpAddr;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use ex29::{ConsulClient, ConsulServiceConfig, DnsServiceDiscovery, EtcdClient, EtcdServiceRegistry, HealthCheck};
use ex29_protocol::{Discovery, Health, Instance, Srv};
use runner::aio::{Flavor, Runtime};

const STEM: &str = "web";

/// The number of scripts that this process has started.
static SCRIPTS: AtomicU32 = AtomicU32::new(0);

/// The clients of a script, created on first use.
pub struct Driver {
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
    EtcdClient::new(vec!["localhost:2379".to_owned()])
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
        let create = async { ConsulClient::new("localhost:8500") };
        self.consul.get_or_init(|| self.wait(create))
    }

    fn add_instance(&self, instance: Instance, check: Option<HealthCheck>) -> bool {
        let config = ConsulServiceConfig {
            name: self.numbered(&instance.name),
            id: self.numbered(&instance.id),
            address: instance.address,
            port: instance.port,
            tags: vec!["v1".to_owned()],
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
            entries.push((self.unnumbered(&key), value));
        }
        sorted(entries)
    }

    fn register(&mut self, service: String, address: String) -> bool {
        let service = self.numbered(&service);
        self.wait(self.etcd_registry().register(&service, &address)).is_ok()
    }

    fn discover(&mut self, service: String) -> Vec<String> {
        let found = self.wait(self.etcd_registry().discover(&self.numbered(&service)));
        sorted(found.unwrap_or_default())
    }

    fn kv_put(&mut self, key: String, value: Vec<u8>) -> bool {
        let key = self.numbered(&key);
        self.wait(self.consul_client().kv_put(&key, &value)).is_ok()
    }

    fn kv_get(&mut self, key: String) -> Option<Vec<u8>> {
        self.wait(self.consul_client().kv_get(&self.numbered(&key))).ok()?
    }

    fn register_service(&mut self, instance: Instance) -> bool {
        self.add_instance(instance, None)
    }

    fn healthy(&mut self, service: String) -> Vec<Instance> {
        let found = self.wait(self.consul_client().healthy_services(&self.numbered(&service)));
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

    fn register_with_check(&mut self, instance: Instance) -> bool {
        let check = HealthCheck {
            http: None,
            tcp: Some(format!("{}:{}", instance.address, instance.port)),
            interval: Duration::from_secs(3600),
            timeout: Duration::from_secs(1),
        };
        self.add_instance(instance, Some(check))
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
        let mut endpoints = Vec::new();
        for found in self.wait(self.zone_client().discover_srv(&service)).ok()? {
            endpoints.push(Srv {
                priority: found.priority,
                weight: found.weight,
                port: found.port,
                host: found.address.to_string(),
            });
        }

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
