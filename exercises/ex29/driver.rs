//! Executes protocol steps on the API of the exercise.
//!
//! In-memory clients run in virtual time, and network clients in real time.

mod dns;
mod http;
mod memory;
mod name_server;
mod races;
mod remote;

use ex29::{ConsulClient, ConsulError, DnsError, EtcdClient, EtcdError, EtcdServiceRegistry, WatchStream};
use ex29_protocol::{
    Action, Answer, Backends, ConsulCall, Discovery, Endpoint, EtcdCall, Failure, Health, HttpRequest, Instance,
    Lookup, Outcome, Records, ServerMode, Slot, System,
};
use runner::aio::{Flavor, Runtime};
use runner::schedule::{Raced, Schedule};
use runner::sorting::sort;
use std::cell::OnceCell;
use std::net::IpAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The clients of a script, created on first use.
pub struct Driver {
    runtime: Runtime,
    etcd: OnceCell<EtcdClient>,
    registry: Option<EtcdServiceRegistry>,
    consul: OnceCell<ConsulClient>,
    leases: Vec<i64>,
    watches: Vec<Option<WatchStream>>,
    listeners: Vec<Arc<Mutex<Vec<Option<String>>>>>,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::Paused),
            etcd: OnceCell::new(),
            registry: None,
            consul: OnceCell::new(),
            leases: Vec::new(),
            watches: Vec::new(),
            listeners: Vec::new(),
        }
    }
}

fn etcd_failure(error: EtcdError) -> Failure {
    match error {
        EtcdError::ConnectionFailed => Failure::ConnectionFailed,
        EtcdError::KeyNotFound => Failure::KeyNotFound,
        EtcdError::LeaseNotFound => Failure::LeaseNotFound,
        EtcdError::Timeout => Failure::Timeout,
        EtcdError::Refused(status) => Failure::Refused(status),
    }
}

fn consul_failure(error: ConsulError) -> Failure {
    match error {
        ConsulError::ConnectionFailed => Failure::ConnectionFailed,
        ConsulError::NotFound => Failure::NotFound,
        ConsulError::Timeout => Failure::Timeout,
        ConsulError::Refused(status) => Failure::Refused(status),
    }
}

fn dns_failure(error: DnsError) -> Failure {
    match error {
        DnsError::NotFound => Failure::NotFound,
        DnsError::Timeout => Failure::Timeout,
        DnsError::ServerFailure => Failure::ServerFailure,
    }
}

fn sorted<T: Ord>(mut all: Vec<T>) -> Vec<T> {
    sort(&mut all);
    all
}

impl Discovery for Driver {
    fn put(&mut self, key: String, value: String) -> Result<(), Failure> {
        let etcd = self.etcd().clone();
        let put = async { EtcdClient::put(&etcd, &key, &value).await };
        self.runtime.block_on(put).map_err(etcd_failure)
    }

    fn lease_put(&mut self, key: String, value: String, lease: Slot) -> Result<(), Failure> {
        let (etcd, lease) = (self.etcd().clone(), self.lease(lease));
        let put = async { EtcdClient::put_with_lease(&etcd, &key, &value, lease).await };
        self.runtime.block_on(put).map_err(etcd_failure)
    }

    fn get(&mut self, key: String) -> Result<Option<String>, Failure> {
        let etcd = self.etcd().clone();
        let get = async { EtcdClient::get(&etcd, &key).await };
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
        let (etcd, lease) = (self.etcd().clone(), self.lease(lease));
        let keep = async { EtcdClient::keep_alive(&etcd, lease).await };
        self.runtime.block_on(keep).map_err(etcd_failure)
    }

    fn revoke(&mut self, lease: Slot) -> Result<(), Failure> {
        let (etcd, lease) = (self.etcd().clone(), self.lease(lease));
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

    fn events(&mut self, watch: Slot) -> Vec<(String, Option<String>)> {
        match self.watches.get_mut(usize::from(watch)) {
            Some(Some(watch)) => memory::delivered(&self.runtime, watch),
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
        memory::backlog(&self.runtime, self.etcd(), count)
    }

    fn listen(&mut self, key: String) -> Result<(), Failure> {
        let values = Arc::new(Mutex::new(Vec::new()));
        self.listeners.push(Arc::clone(&values));
        let mut watch = self
            .runtime
            .block_on(EtcdClient::watch(self.etcd(), &key))
            .map_err(etcd_failure)?;
        let task = async move {
            for _ in 0..memory::MAX_EVENTS {
                let Some(event) = WatchStream::next(&mut watch).await else {
                    break;
                };
                values.lock().expect("no panic under the lock").push(event.value);
            }
        };
        self.runtime.block_on(async { drop(runner::task::spawn(task)) });
        self.wait(1);
        Ok(())
    }

    fn received(&mut self) -> Vec<Vec<Option<String>>> {
        self.wait(20);
        self.listeners
            .iter()
            .map(|values| values.lock().expect("no panic under the lock").clone())
            .collect()
    }

    fn all_keys(&mut self) -> Result<Vec<String>, Failure> {
        Ok(self.prefix(String::new())?.into_iter().map(|(key, _)| key).collect())
    }

    fn register(&mut self, service: String, address: String) -> Result<(), Failure> {
        self.with_registry();
        memory::register(&self.runtime, self.registry.as_ref(), &service, &address)
    }

    fn heartbeat(&mut self, service: String, address: String) -> Result<(), Failure> {
        self.with_registry();
        memory::heartbeat(&self.runtime, self.registry.as_ref(), &service, &address)
    }

    fn deregister(&mut self, service: String, address: String) -> Result<(), Failure> {
        self.with_registry();
        memory::deregister(&self.runtime, self.registry.as_ref(), &service, &address)
    }

    fn discover(&mut self, service: String) -> Result<Vec<String>, Failure> {
        self.with_registry();
        memory::discover(&self.runtime, self.registry.as_ref(), &service)
    }

    fn ttl(&mut self, seconds: u16) {
        self.with_registry();
        let registry = self.registry.take().expect("the registry exists");
        self.registry = Some(EtcdServiceRegistry::with_ttl(registry, i64::from(seconds)));
    }

    fn register_service(&mut self, instance: Instance, checked: bool) -> Result<(), Failure> {
        let consul = self.consul().clone();
        memory::register_service(&self.runtime, &consul, instance, checked)
    }

    fn deregister_service(&mut self, id: String) -> Result<(), Failure> {
        let consul = self.consul().clone();
        let deregister_service = async { ConsulClient::deregister_service(&consul, &id).await };
        self.runtime.block_on(deregister_service).map_err(consul_failure)
    }

    fn update(&mut self, id: String, health: Health) -> Result<(), Failure> {
        let consul = self.consul().clone();
        memory::update(&self.runtime, &consul, &id, health)
    }

    fn healthy(&mut self, name: String) -> Result<Vec<Instance>, Failure> {
        let consul = self.consul().clone();
        let found = async { ConsulClient::healthy_services(&consul, &name).await };
        self.runtime
            .block_on(found)
            .map(memory::instances)
            .map_err(consul_failure)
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

    fn put_many(&mut self, count: u16) -> Result<(), Failure> {
        (0..count).try_for_each(|n| self.put(format!("k{n}"), "x".into()))
    }

    fn lease_put_many(&mut self, count: u16, lease: Slot) -> Result<(), Failure> {
        (0..count).try_for_each(|n| self.lease_put(format!("k{n}"), "x".into(), lease))
    }

    fn watch_many(&mut self, count: u16, key: String) -> Result<(), Failure> {
        (0..count).try_for_each(|_| self.watch(key.clone()))
    }

    fn register_many(&mut self, count: u16) -> Result<(), Failure> {
        (1..=count).try_for_each(|n| self.register("web".into(), format!("h:{n}")))
    }

    fn register_service_many(&mut self, count: u16) -> Result<(), Failure> {
        (1..=count).try_for_each(|n| self.register_service((format!("web-{n}"), "web".into(), "h".into(), n), false))
    }

    fn kv_put_many(&mut self, count: u16) -> Result<bool, Failure> {
        for n in 0..count {
            if !self.kv_put(format!("k{n}"), vec![1])? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn race(&mut self, a: Action, b: Action, schedule: Schedule) -> Raced<Result<(), Failure>> {
        races::race(self, a, b, schedule)
    }

    fn srv(&mut self, records: Records, service: String) -> Result<Vec<Endpoint>, Failure> {
        memory::srv(&self.runtime, records, &service)
    }

    fn addresses(&mut self, records: Records, service: String) -> Result<Vec<IpAddr>, Failure> {
        memory::addresses(&self.runtime, records, &service)
    }

    fn unified(&mut self, parts: Backends, service: String) -> (Vec<String>, Vec<System>) {
        remote::unified(parts, &service)
    }

    fn merged(&mut self, parts: Backends, service: String) -> Vec<String> {
        remote::merged(parts, &service)
    }

    fn simulated(&mut self) -> Vec<String> {
        remote::simulated()
    }

    fn etcd_http(&mut self, call: EtcdCall, answer: Answer) -> (Vec<HttpRequest>, Outcome) {
        remote::etcd(call, answer)
    }

    fn consul_http(&mut self, call: ConsulCall, token: Option<String>, answer: Answer) -> (Vec<HttpRequest>, Outcome) {
        remote::consul(call, token.as_deref(), answer)
    }

    fn endpoints(&mut self, dead: u8, statuses: Vec<u16>) -> (Vec<Outcome>, Vec<bool>) {
        remote::endpoints(dead, statuses)
    }

    fn no_agent(&mut self) -> Outcome {
        remote::no_agent()
    }

    fn silent_etcd(&mut self) -> Outcome {
        remote::silent_etcd()
    }

    fn silent_consul(&mut self) -> Outcome {
        remote::silent_consul()
    }

    fn name_server(
        &mut self,
        wanted: Lookup,
        service: String,
        records: Records,
        manner: ServerMode,
    ) -> (Vec<Vec<u8>>, Result<Vec<Endpoint>, Failure>) {
        dns::ask(wanted, &service, records, manner)
    }
}

impl Driver {
    /// The client of the script's etcd. Steps call `.clone()` on it to check that clones share
    /// their data. If the client is not `Clone`, as in the course text, that copies the reference.
    fn etcd(&self) -> &EtcdClient {
        let new = || EtcdClient::new(vec!["localhost:2379".to_owned()]);
        let runtime = &self.runtime;
        self.etcd.get_or_init(|| runtime.block_on(async { new() }))
    }

    /// Makes the registry if there is none yet.
    fn with_registry(&mut self) {
        if self.registry.is_none() {
            self.registry = Some(memory::registry(EtcdClient::clone(self.etcd())));
        }
    }

    /// The client of the script's Consul. Steps clone it like the etcd client.
    fn consul(&self) -> &ConsulClient {
        let new = || ConsulClient::new("localhost:8500");
        let runtime = &self.runtime;
        self.consul.get_or_init(|| runtime.block_on(async { new() }))
    }

    /// Returns the ID of a lease, or an unused ID if it was never granted.
    fn lease(&self, lease: Slot) -> i64 {
        let id = self.leases.get(usize::from(lease));
        id.copied().unwrap_or(i64::MAX)
    }
}
