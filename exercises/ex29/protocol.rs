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

runner::protocol! {
    /// An etcd client, a registry on another etcd client, a Consul client and a DNS zone.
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

        /// Registers an address.
        fn register(service: String, address: String) -> bool => "registry.register({service:?}, {address:?}).await.is_ok()";
        /// Lists the addresses of a service.
        fn discover(service: String) -> Vec<String>
            => "registry.discover({service:?}).await.unwrap_or_default() // sorted";

        /// Writes a key of Consul.
        fn kv_put(key: String, value: Vec<u8>) -> bool => "consul.kv_put({key:?}, &{value:?}).await.is_ok()";
        /// Reads a key of Consul.
        fn kv_get(key: String) -> Option<Vec<u8>> => "consul.kv_get({key:?}).await.unwrap_or(None)";
        /// Registers an instance without a check.
        fn register_service(instance: Instance) -> bool => { instance.registration("None") + ".is_ok()" };
        /// Registers an instance with a check.
        fn register_with_check(instance: Instance) -> bool => { instance.registration("Some(..)") + ".is_ok()" };
        /// Lists the healthy instances of a service.
        fn healthy(service: String) -> Vec<Instance>
            => "consul.healthy_services({service:?}).await.unwrap_or_default() // sorted";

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
        "let mut zone = Vec::new();",
    ]);
}
