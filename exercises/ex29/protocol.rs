//! The protocol of EX29. Lists are sorted, and a read that fails counts as finding nothing.

use std::fmt;

use serde::{Deserialize, Serialize};

/// An instance in Consul's catalog.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Instance {
    /// The ID of the instance.
    pub id: String,
    /// The name of its service.
    pub name: String,
    /// Its host.
    pub address: String,
    /// Its port.
    pub port: u16,
}

impl Instance {
    /// Shows the fields that `ConsulService` and `ConsulServiceConfig` share.
    fn fields(&self) -> String {
        format!(
            "id: {:?}, name: {:?}, address: {:?}, port: {}",
            self.id, self.name, self.address, self.port
        )
    }

    /// Shows the call that registers this instance. `check` is the code of its health check.
    fn registration(&self, check: &str) -> String {
        let fields = self.fields();
        format!("consul.register_service(ConsulServiceConfig {{ {fields}, check: {check}, .. }}).await")
    }
}

impl fmt::Debug for Instance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{{ {} }}", self.fields())
    }
}

/// The result of a health check.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Health {
    /// `Passing`.
    Passing,
    /// `Warning`.
    Warning,
    /// `Critical`.
    Critical,
}

/// An SRV record, or the endpoint that the record resolves to.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Srv {
    /// The priority.
    pub priority: u16,
    /// The weight.
    pub weight: u16,
    /// The port.
    pub port: u16,
    /// The target of a record, or the IP address of an endpoint.
    pub host: String,
}

impl Srv {
    /// Shows the fields that `SrvRecord` and `ServiceEndpoint` share.
    fn fields(&self) -> String {
        format!(
            "port: {}, priority: {}, weight: {}",
            self.port, self.priority, self.weight
        )
    }
}

impl fmt::Debug for Srv {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{{ address: {}, {} }}", self.host, self.fields())
    }
}

/// A backend of unified discovery.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Backend {
    /// The etcd server of the script's other clients.
    Etcd,
    /// The Consul agent of the script's other clients.
    Consul,
    /// The simulated DNS of a domain.
    Dns(String),
}

impl Backend {
    /// Shows the call that adds this backend.
    fn code(&self) -> String {
        match self {
            Self::Etcd => ".with_etcd(..)".to_owned(),
            Self::Consul => ".with_consul(..)".to_owned(),
            Self::Dns(domain) => format!(".with_dns({domain:?})"),
        }
    }
}

runner::protocol! {
    /// An etcd client, a registry on another etcd client, a Consul client, DNS clients and unified
    /// discovery.
    pub trait Discovery {
        /// Writes a key. Returns whether the call succeeded, as the other writes do.
        fn put(key: String, value: String) -> bool => "etcd.put({key:?}, {value:?}).await.is_ok()";
        /// Writes a key with a lease. Nobody has granted the lease, so a refusal is followed by a
        /// plain `put`.
        fn put_leased(key: String, value: String, lease: i64) -> bool
            => "etcd.put_with_lease({key:?}, {value:?}, {lease}).await.is_ok() || etcd.put(..).await.is_ok()";
        /// Reads a key.
        fn get(key: String) -> Option<String> => "etcd.get({key:?}).await.unwrap_or(None)";
        /// Reads the keys with a prefix.
        fn get_prefix(prefix: String) -> Vec<(String, String)>
            => "etcd.get_prefix({prefix:?}).await.unwrap_or_default() // sorted";
        /// Returns whether a read succeeds, as the other steps that end in `is_ok` do.
        fn get_is_ok(key: String) -> bool => "etcd.get({key:?}).await.is_ok()";
        /// Reads the keys with a prefix.
        fn get_prefix_is_ok(prefix: String) -> bool => "etcd.get_prefix({prefix:?}).await.is_ok()";
        /// Writes numbered keys.
        fn put_many(count: u16) -> bool => "(0..{count}).all(|n| etcd.put(\"/web/{{n}}\", \"{{n}}\").await.is_ok())";
        /// Reads numbered keys.
        fn get_many(count: u16) -> Vec<Option<String>>
            => "(0..{count}).map(|n| etcd.get(\"/web/{{n}}\").await.unwrap_or(None))";
        /// Starts a watch, whose stream stays open and unread.
        fn watch(key: String) -> bool => "etcd.watch({key:?}).await.map(|it| watches.push(it)).is_ok()";
        /// Drops the streams of all watches.
        fn drop_watches() => "watches.clear();";
        /// Creates another etcd client, and drops it.
        fn connect_to_etcd() => "drop(EtcdClient::new(..));";

        /// Replaces the registry by one that takes over the etcd client.
        fn new_registry(prefix: String) => "let registry = EtcdServiceRegistry::new(etcd, {prefix:?});";
        /// Registers an address.
        fn register(service: String, address: String) -> bool => "registry.register({service:?}, {address:?}).await.is_ok()";
        /// Lists the addresses of a service.
        fn discover(service: String) -> Vec<String>
            => "registry.discover({service:?}).await.unwrap_or_default() // sorted";
        /// Lists the addresses of a service.
        fn discover_is_ok(service: String) -> bool => "registry.discover({service:?}).await.is_ok()";
        /// Registers numbered addresses, for each of the numbered services in turn.
        fn register_many(count: u16, services: u16) -> bool
            => "(0..{count}).all(|n| registry.register(\"web-{{n % {services}}}\", \"127.0.1.1:{{n + 1}}\").await.is_ok())";

        /// Writes a key of Consul.
        fn kv_put(key: String, value: Vec<u8>) -> bool => "consul.kv_put({key:?}, &{value:?}).await.is_ok()";
        /// Reads a key of Consul.
        fn kv_get(key: String) -> Option<Vec<u8>> => "consul.kv_get({key:?}).await.unwrap_or(None)";
        /// Writes a key of Consul, and returns the call's result, or `None` on an error.
        fn kv_put_result(key: String, value: Vec<u8>) -> Option<bool> => "consul.kv_put({key:?}, &{value:?}).await.ok()";
        /// Reads a key of Consul.
        fn kv_get_is_ok(key: String) -> bool => "consul.kv_get({key:?}).await.is_ok()";
        /// Writes numbered keys of Consul.
        fn kv_put_many(count: u16) -> bool
            => "(0..{count}).all(|n| consul.kv_put(\"web/{{n}}\", &n.to_be_bytes()).await.is_ok())";
        /// Reads numbered keys of Consul.
        fn kv_get_many(count: u16) -> Vec<Option<Vec<u8>>>
            => "(0..{count}).map(|n| consul.kv_get(\"web/{{n}}\").await.unwrap_or(None))";
        /// Creates another Consul client, and drops it.
        fn connect_to_consul() => "drop(ConsulClient::new(..));";
        /// Registers an instance with these tags, and without a check.
        fn register_with_tags(instance: Instance, tags: Vec<String>) -> bool
            => { instance.registration(&format!("None, tags: {tags:?}")) + ".is_ok()" };
        /// Registers numbered instances without a check, for each of the numbered services in turn.
        fn register_many_instances(count: u16, services: u16) -> bool
            => "(0..{count}).all(|n| consul.register_service(ConsulServiceConfig {{ id: \"web-{{n}}\", name: \"web-{{n % {services}}}\", port: n + 1, .. }}).await.is_ok())";
        /// Registers an instance without a check.
        fn register_service(instance: Instance) -> bool => { instance.registration("None") + ".is_ok()" };
        /// Registers an instance with a check.
        fn register_with_check(instance: Instance) -> bool => { instance.registration("Some(..)") + ".is_ok()" };
        /// Lists the healthy instances of a service.
        fn healthy(service: String) -> Vec<Instance>
            => "consul.healthy_services({service:?}).await.unwrap_or_default() // sorted";
        /// Lists the healthy instances of a service through another client of the same agent.
        fn healthy_for_a_new_client(service: String) -> Vec<Instance>
            => "ConsulClient::new(..).healthy_services({service:?}).await.unwrap_or_default() // sorted";

        /// Replaces the client of the simulated DNS.
        fn new_dns(domain: String) => "let dns = DnsServiceDiscovery::new({domain:?});";
        /// Returns the simulated endpoints of a service.
        fn simulated_srv(service: String) -> Vec<Srv> => "dns.discover_srv({service:?}).await.unwrap_or_default()";
        /// Returns the simulated addresses of a service.
        fn simulated_a(service: String) -> Vec<String> => "dns.discover_a({service:?}).await.unwrap_or_default()";
        /// Returns the name of a service in Kubernetes.
        fn kubernetes_dns(service: String, namespace: String) -> String
            => "DnsServiceDiscovery::kubernetes_dns({service:?}, {namespace:?})";

        /// Replaces unified discovery. The backends are added in this order.
        fn new_unified(backends: Vec<Backend>) => {
            let calls = String::from_iter(backends.iter().map(Backend::code));
            format!("let unified = UnifiedDiscovery::new(){calls};")
        };
        /// Lists the addresses of a service from all backends.
        fn discover_unified(service: String) -> Vec<String> => "unified.discover({service:?}).await // sorted";

        /// Registers an instance with a check, and reports a first result of the check.
        fn register_checked(instance: Instance, health: Health) -> bool => {
            let registration = instance.registration("Some(..)");
            format!("{registration}?; consul.update_check({:?}, {health:?}).await.is_ok()", instance.id)
        };
        /// Reports the result of a check.
        fn update_check(id: String, health: Health) -> bool => "consul.update_check({id:?}, {health:?}).await.is_ok()";
        /// Removes an instance.
        fn deregister(id: String) -> bool => "consul.deregister_service({id:?}).await.is_ok()";

        /// Adds an SRV record to the zone.
        fn add_srv(name: String, record: Srv)
            => { format!("zone.push(({name:?}, Srv(SrvRecord {{ target: {:?}, {} }})));", record.host, record.fields()) };
        /// Adds an A record to the zone.
        fn add_address(name: String, last_byte: u8)
            => "zone.push(({name:?}, Address(10.0.0.{last_byte}))); // unless the address is in use";
        /// Returns the endpoints of a service, or `None` on an error.
        fn discover_srv(service: String) -> Option<Vec<Srv>> => "DnsServiceDiscovery::with_zone(\"test\", zone).discover_srv({service:?}).await.ok()";
        /// Returns the addresses of a service, or `None` on an error.
        fn discover_a(service: String) -> Option<Vec<String>>
            => "DnsServiceDiscovery::with_zone(\"test\", zone).discover_a({service:?}).await.ok() // sorted";
    }
    setup = |script| runner::default_setup(script, &[
        "// etcd, Consul: `web` is short for a name such as `web123`.",
        r#"let etcd = EtcdClient::new(vec!["localhost:2379".into()]);"#,
        r#"let registry = EtcdServiceRegistry::new(EtcdClient::new(..), "/services");"#,
        r#"let consul = ConsulClient::new("localhost:8500");"#,
        r#"let dns = DnsServiceDiscovery::new("cluster.local");"#,
        "let mut watches = Vec::new();",
        "let mut zone = Vec::new();",
    ]);
}
