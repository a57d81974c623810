//! Executes protocol steps on the API of the exercise.
//!
//! In-memory clients run in virtual time, and network clients in real time.

mod convert;
mod dns;
mod dns_response;
mod dns_wire;
mod http;
mod name_server;
mod races;
mod remote;
mod timeouts;
mod unified;
mod watches;

use std::cell::OnceCell;
use std::net::IpAddr;
use std::time::Duration;

use ex29::{ConsulClient, EtcdClient, EtcdServiceRegistry, WatchStream};
use ex29_protocol::{
    Action, Answer, Backends, ConsulCall, Discovery, Downtime, Endpoint, EtcdCall, Event, Failure, Health, HttpRequest,
    Instance, Lookup, Outcome, Records, ServerMode, Slot, System,
};
use runner::aio::{Flavor, Runtime};
use runner::schedule::{Raced, Schedule};

use convert::{consul_failure, etcd_failure, sorted};

/// The prefix of the keys of the script's registry.
const REGISTRY_PREFIX: &str = "/svc";
/// The domain of every DNS client.
const DOMAIN: &str = "test";
/// The time that a task gets to receive the events of its watch, in milliseconds.
const DELIVERY_MS: u32 = 20;

/// The clients of a script, created on first use.
pub struct Driver {
    runtime: Runtime,
    etcd: OnceCell<EtcdClient>,
    registry: OnceCell<EtcdServiceRegistry>,
    consul: OnceCell<ConsulClient>,
    unified: OnceCell<unified::Discover>,
    /// The ID of each lease that was granted.
    leases: Vec<i64>,
    /// Each watch that was started, or `None` once the watch is dropped.
    watches: Vec<Option<WatchStream>>,
    /// The events that each watching task has received.
    inboxes: Vec<watches::Inbox>,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::Paused),
            etcd: OnceCell::new(),
            registry: OnceCell::new(),
            consul: OnceCell::new(),
            unified: OnceCell::new(),
            leases: Vec::new(),
            watches: Vec::new(),
            inboxes: Vec::new(),
        }
    }
}

impl Discovery for Driver {
    fn put(&mut self, key: String, value: String) -> Result<(), Failure> {
        let etcd = self.etcd().clone();
        let put = async { EtcdClient::put(&etcd, &key, &value).await };
        self.runtime.block_on(put).map_err(etcd_failure)
    }

    fn lease_put(&mut self, key: String, value: String, lease: Slot) -> Result<(), Failure> {
        let etcd = self.etcd().clone();
        let lease = lease_id(&self.leases, lease);
        let put = async { EtcdClient::put_with_lease(&etcd, &key, &value, lease).await };
        self.runtime.block_on(put).map_err(etcd_failure)
    }

    fn get(&mut self, key: String) -> Result<Option<String>, Failure> {
        let etcd = self.etcd().clone();
        let get = async { EtcdClient::get(&etcd, &key).await };
        self.runtime.block_on(get).map_err(etcd_failure)
    }

    fn get_from_new_client(&mut self, key: String) -> Result<Option<String>, Failure> {
        let get = async { EtcdClient::get(&new_etcd(), &key).await };
        self.runtime.block_on(get).map_err(etcd_failure)
    }

    fn prefix(&mut self, prefix: String) -> Result<Vec<(String, String)>, Failure> {
        let etcd = self.etcd().clone();
        let found = async { EtcdClient::get_prefix(&etcd, &prefix).await };
        self.runtime.block_on(found).map(sorted).map_err(etcd_failure)
    }

    fn delete(&mut self, key: String) -> Result<bool, Failure> {
        let etcd = self.etcd().clone();
        let delete = async { EtcdClient::delete(&etcd, &key).await };
        self.runtime.block_on(delete).map_err(etcd_failure)
    }

    fn grant(&mut self, ttl: u32) -> Result<(), Failure> {
        let etcd = self.etcd().clone();
        let grant = async { EtcdClient::grant_lease(&etcd, i64::from(ttl)).await };
        let lease = self.runtime.block_on(grant).map_err(etcd_failure)?;
        self.leases.push(lease);
        Ok(())
    }

    fn keep_alive(&mut self, lease: Slot) -> Result<(), Failure> {
        let etcd = self.etcd().clone();
        let lease = lease_id(&self.leases, lease);
        let keep_alive = async { EtcdClient::keep_alive(&etcd, lease).await };
        self.runtime.block_on(keep_alive).map_err(etcd_failure)
    }

    fn revoke(&mut self, lease: Slot) -> Result<(), Failure> {
        let etcd = self.etcd().clone();
        let lease = lease_id(&self.leases, lease);
        let revoke = async { EtcdClient::revoke_lease(&etcd, lease).await };
        self.runtime.block_on(revoke).map_err(etcd_failure)
    }

    fn wait(&mut self, millis: u32) {
        self.runtime.advance(Duration::from_millis(u64::from(millis)));
    }

    fn watch(&mut self, key: String) -> Result<(), Failure> {
        let etcd = self.etcd().clone();
        let watch = async { EtcdClient::watch(&etcd, &key).await };
        let watch = self.runtime.block_on(watch).map_err(etcd_failure)?;
        self.watches.push(Some(watch));
        Ok(())
    }

    fn events(&mut self, watch: Slot) -> Vec<Event> {
        match self.watches.get_mut(usize::from(watch)) {
            Some(Some(watch)) => watches::drain(&self.runtime, watch),
            _ => Vec::new(),
        }
    }

    fn drop_watch(&mut self, watch: Slot) {
        let watch = self.watches.get_mut(usize::from(watch)).and_then(Option::take);
        self.runtime.block_on(async {
            // A destructor may need the runtime.
            let _dropped = watch;
        });
    }

    fn abandon_watch(&mut self, key: String) -> Result<(), Failure> {
        let etcd = self.etcd();
        let watch = async { EtcdClient::watch(etcd, &key).await.map(drop) };
        self.runtime.block_on(watch).map_err(etcd_failure)
    }

    fn backlog(&mut self, count: u32) -> Result<Vec<(u32, u32)>, Failure> {
        watches::backlog(&self.runtime, self.etcd(), count)
    }

    fn listen(&mut self, key: String) -> Result<(), Failure> {
        let inbox = watches::listen(&self.runtime, self.etcd(), &key)?;
        self.inboxes.push(inbox);
        Ok(())
    }

    fn received(&mut self) -> Vec<Vec<Event>> {
        self.wait(DELIVERY_MS);
        self.inboxes.iter().map(watches::read_inbox).collect()
    }

    fn all_keys(&mut self) -> Result<Vec<String>, Failure> {
        let entries = self.prefix(String::new())?;
        Ok(entries.into_iter().map(|(key, _)| key).collect())
    }

    fn register(&mut self, service: String, address: String) -> Result<(), Failure> {
        let registry = self.registry();
        let register = async { EtcdServiceRegistry::register(registry, &service, &address).await };
        self.runtime.block_on(register).map_err(etcd_failure)
    }

    fn heartbeat(&mut self, service: String, address: String) -> Result<(), Failure> {
        let registry = self.registry();
        let heartbeat = async { EtcdServiceRegistry::heartbeat(registry, &service, &address).await };
        self.runtime.block_on(heartbeat).map_err(etcd_failure)
    }

    fn deregister(&mut self, service: String, address: String) -> Result<(), Failure> {
        let registry = self.registry();
        let deregister = async { EtcdServiceRegistry::deregister(registry, &service, &address).await };
        self.runtime.block_on(deregister).map_err(etcd_failure)
    }

    fn discover(&mut self, service: String) -> Result<Vec<String>, Failure> {
        let registry = self.registry();
        let discover = async { EtcdServiceRegistry::discover(registry, &service).await };
        self.runtime.block_on(discover).map(sorted).map_err(etcd_failure)
    }

    fn ttl(&mut self, seconds: u16) {
        let registry = self.registry.take().unwrap_or_else(|| self.new_registry());
        let registry = EtcdServiceRegistry::with_ttl(registry, i64::from(seconds));
        self.registry = OnceCell::from(registry);
    }

    fn register_service(&mut self, instance: Instance, checked: bool) -> Result<(), Failure> {
        let consul = self.consul().clone();
        let config = convert::service_config(instance, Vec::new(), checked.then(convert::usual_check));
        let register_service = async { ConsulClient::register_service(&consul, config).await };
        self.runtime.block_on(register_service).map_err(consul_failure)
    }

    fn deregister_service(&mut self, id: String) -> Result<(), Failure> {
        let consul = self.consul().clone();
        let deregister_service = async { ConsulClient::deregister_service(&consul, &id).await };
        self.runtime.block_on(deregister_service).map_err(consul_failure)
    }

    fn update(&mut self, id: String, health: Health) -> Result<(), Failure> {
        let consul = self.consul().clone();
        let status = convert::health_status(health);
        let update = async { ConsulClient::update_check(&consul, &id, status).await };
        self.runtime.block_on(update).map_err(consul_failure)
    }

    fn healthy(&mut self, name: String) -> Result<Vec<Instance>, Failure> {
        let consul = self.consul().clone();
        let healthy = async { ConsulClient::healthy_services(&consul, &name).await };
        let services = self.runtime.block_on(healthy).map_err(consul_failure)?;
        Ok(convert::sorted_instances(services))
    }

    fn kv_put(&mut self, key: String, value: Vec<u8>) -> Result<bool, Failure> {
        let consul = self.consul().clone();
        let put = async { ConsulClient::kv_put(&consul, &key, &value).await };
        self.runtime.block_on(put).map_err(consul_failure)
    }

    fn kv_get(&mut self, key: String) -> Result<Option<Vec<u8>>, Failure> {
        let consul = self.consul().clone();
        let get = async { ConsulClient::kv_get(&consul, &key).await };
        self.runtime.block_on(get).map_err(consul_failure)
    }

    fn kv_get_from_new_client(&mut self, key: String) -> Result<Option<Vec<u8>>, Failure> {
        let get = async { ConsulClient::kv_get(&new_consul(), &key).await };
        self.runtime.block_on(get).map_err(consul_failure)
    }

    fn put_many(&mut self, count: u16) -> Result<(), Failure> {
        for number in 0..count {
            self.put(format!("k{number}"), "x".into())?;
        }
        Ok(())
    }

    fn lease_put_many(&mut self, count: u16, lease: Slot) -> Result<(), Failure> {
        for number in 0..count {
            self.lease_put(format!("k{number}"), "x".into(), lease)?;
        }
        Ok(())
    }

    fn watch_many(&mut self, count: u16, key: String) -> Result<(), Failure> {
        for _ in 0..count {
            self.watch(key.clone())?;
        }
        Ok(())
    }

    fn register_many(&mut self, count: u16) -> Result<(), Failure> {
        for port in 1..=count {
            self.register("web".into(), format!("h:{port}"))?;
        }
        Ok(())
    }

    fn register_service_many(&mut self, count: u16) -> Result<(), Failure> {
        let has_check = false;
        for port in 1..=count {
            let instance = Instance {
                id: format!("web-{port}"),
                name: "web".into(),
                address: "h".into(),
                port,
            };
            self.register_service(instance, has_check)?;
        }
        Ok(())
    }

    fn kv_put_many(&mut self, count: u16) -> Result<bool, Failure> {
        for number in 0..count {
            let is_written = self.kv_put(format!("k{number}"), vec![1])?;
            if !is_written {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn race(&mut self, first: Action, second: Action, schedule: Schedule) -> Raced<Outcome> {
        races::race(self, first, second, schedule)
    }

    fn srv(&mut self, records: Records, service: String) -> Result<Vec<Endpoint>, Failure> {
        let client = dns::client_with_zone(records);
        self.runtime.block_on(dns::discover_srv(&client, &service))
    }

    fn addresses(&mut self, records: Records, service: String) -> Result<Vec<IpAddr>, Failure> {
        let client = dns::client_with_zone(records);
        self.runtime.block_on(dns::discover_a(&client, &service)).map(sorted)
    }

    fn discover_all(&mut self, backends: Backends, service: String) -> (Vec<String>, Vec<System>) {
        unified::discover_all(backends, &service)
    }

    fn merged(&mut self, backends: Backends, service: String) -> Vec<String> {
        unified::discover(backends, &service)
    }

    fn merged_again(&mut self, service: String) -> Vec<String> {
        let discover = self
            .unified
            .get_or_init(|| unified::over_clients(self.etcd(), self.consul()));
        discover(&self.runtime, &service)
    }

    fn simulated(&mut self) -> Vec<String> {
        unified::discover_in_simulation()
    }

    fn etcd_http(&mut self, call: EtcdCall, answer: Answer) -> (Vec<HttpRequest>, Outcome) {
        remote::call_etcd_server(call, answer)
    }

    fn consul_http(&mut self, call: ConsulCall, token: Option<String>, answer: Answer) -> (Vec<HttpRequest>, Outcome) {
        remote::call_consul_server(call, token.as_deref(), answer)
    }

    fn endpoints(&mut self, closed_ports: u8, statuses: Vec<u16>) -> (Vec<Outcome>, Vec<bool>) {
        remote::read_through_endpoints(closed_ports, statuses)
    }

    fn etcd_down(&mut self, call: EtcdCall, downtime: Downtime) -> Outcome {
        remote::call_etcd_during(downtime, call)
    }

    fn consul_down(&mut self, call: ConsulCall, downtime: Downtime) -> Outcome {
        remote::call_consul_during(downtime, call)
    }

    fn name_server(
        &mut self,
        lookup: Lookup,
        service: String,
        records: Records,
        mode: ServerMode,
    ) -> (Vec<Vec<u8>>, Result<Vec<Endpoint>, Failure>) {
        dns::ask_name_server(lookup, &service, records, mode)
    }
}

impl Driver {
    /// Returns the script's etcd client. Steps call `.clone()` on the result to check that clones
    /// share their data. If the client is not `Clone`, as in the course text, that call copies the
    /// reference.
    fn etcd(&self) -> &EtcdClient {
        self.etcd.get_or_init(|| self.runtime.block_on(async { new_etcd() }))
    }

    /// Returns the script's Consul client. Steps clone the result like the etcd client.
    fn consul(&self) -> &ConsulClient {
        self.consul
            .get_or_init(|| self.runtime.block_on(async { new_consul() }))
    }

    /// Returns the script's registry.
    fn registry(&self) -> &EtcdServiceRegistry {
        self.registry.get_or_init(|| self.new_registry())
    }

    /// Creates a registry that keeps its keys in the script's etcd client.
    fn new_registry(&self) -> EtcdServiceRegistry {
        EtcdServiceRegistry::new(EtcdClient::clone(self.etcd()), REGISTRY_PREFIX)
    }
}

/// Returns the ID of `lease` among the `granted` IDs, or an unused ID if there is none.
fn lease_id(granted: &[i64], lease: Slot) -> i64 {
    let id = granted.get(usize::from(lease));
    id.copied().unwrap_or(i64::MAX)
}

/// Creates an empty in-memory etcd client.
fn new_etcd() -> EtcdClient {
    EtcdClient::new(vec!["localhost:2379".to_owned()])
}

/// Creates an empty in-memory Consul client.
fn new_consul() -> ConsulClient {
    ConsulClient::new("localhost:8500")
}
