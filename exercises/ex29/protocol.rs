//! The protocol of EX29: clients in memory, and clients of servers that the script makes up.
//!
//! Time is virtual where leases end. A server of a script answers what the script says, and reports what it was asked.

use serde::{Deserialize, Serialize};
use std::{fmt, net::IpAddr};

/// The number of a lease or of a watch, in the order of their making.
pub type Slot = u8;

/// Why something failed, by the names that the exercise has for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Failure {
    /// Nobody could be asked, or the answer was none.
    ConnectionFailed,
    /// The key, or the service, is not in etcd.
    KeyNotFound,
    /// Consul or DNS does not know it.
    NotFound,
    /// The lease is not there.
    LeaseNotFound,
    /// No answer came in time.
    Timeout,
    /// The server refused with this HTTP status.
    Refused(u16),
    /// The name server could not answer.
    ServerFailure,
    /// Nothing came, not even an error.
    StillWaiting,
}

/// What a health check found.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Health {
    /// All is well.
    Passing,
    /// Something is wrong.
    Warning,
    /// Nothing works.
    Critical,
}

/// An instance of a service: id, name, address, port.
pub type Instance = (String, String, String, u16);

/// An SRV record: priority, weight, port, target.
pub type Srv = (u16, u16, u16, String);

/// A record of DNS.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Record {
    /// Where a service is.
    Srv(Srv),
    /// The address of a host.
    Address(IpAddr),
}

/// Records by name.
pub type Records = Vec<(String, Record)>;

/// An endpoint: address, port, priority, weight.
pub type Place = (IpAddr, u16, u16, u16);

/// What etcd is asked over HTTP.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum EtcdCall {
    /// `put(key, value)`.
    Put(String, String),
    /// `put_with_lease(key, value, lease)`.
    LeasePut(String, String, i64),
    /// `get(key)`.
    Get(String),
    /// `get_prefix(prefix)`.
    Prefix(String),
    /// `delete(key)`.
    Delete(String),
    /// `grant_lease(seconds)`.
    Grant(i64),
    /// `keep_alive(lease)`.
    KeepAlive(i64),
    /// `revoke_lease(lease)`.
    Revoke(i64),
}

/// How a registered instance is checked: the URL, or else the TCP address; interval and timeout in ms.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checked {
    /// A URL.
    pub http: Option<String>,
    /// An address.
    pub tcp: Option<String>,
    /// How often, in ms.
    pub interval: u64,
    /// How long, in ms.
    pub timeout: u64,
}

/// What Consul is asked over HTTP.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ConsulCall {
    /// `register_service` of an instance with tags, and with a check or without.
    Register(Instance, Vec<String>, Option<Checked>),
    /// `deregister_service(id)`.
    Deregister(String),
    /// `healthy_services(name)`.
    Healthy(String),
    /// `kv_get(key)`.
    Get(String),
    /// `kv_put(key, value)`.
    Put(String, Vec<u8>),
}

/// What a server answers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The HTTP status.
    pub status: u16,
    /// The body.
    pub body: String,
    /// In chunks, or with its length.
    pub chunked: bool,
}

/// A request that a server got.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sent {
    /// GET, PUT, POST.
    pub method: String,
    /// Path and query.
    pub target: String,
    /// Whether the request needs a `Host` header and has none.
    pub lacks_host: bool,
    /// The header `X-Consul-Token`.
    pub token: Option<String>,
    /// The body.
    pub body: String,
}

/// What a call returned.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// Nothing to tell.
    Done,
    /// Yes or no.
    Flag(bool),
    /// The id of a lease.
    Id(i64),
    /// A value, if there is one.
    Value(Option<String>),
    /// Keys and values, sorted.
    Pairs(Vec<(String, String)>),
    /// Instances, sorted.
    Instances(Vec<Instance>),
    /// Bytes, if there are any.
    Bytes(Option<Vec<u8>>),
    /// An error.
    Failed(Failure),
}

/// As the call returns it.
impl fmt::Debug for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Done => f.write_str("Ok(())"),
            Self::Flag(flag) => write!(f, "Ok({flag})"),
            Self::Id(id) => write!(f, "Ok({id})"),
            Self::Value(value) => write!(f, "Ok({value:?})"),
            Self::Pairs(pairs) => write!(f, "Ok({pairs:?})"),
            Self::Instances(instances) => write!(f, "Ok({instances:?})"),
            Self::Bytes(bytes) => write!(f, "Ok({bytes:?})"),
            Self::Failed(Failure::StillWaiting) => f.write_str("nothing yet"),
            Self::Failed(failure) => write!(f, "Err({failure:?})"),
        }
    }
}

/// What DNS is asked over UDP.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Wanted {
    /// `discover_srv`.
    Srv,
    /// `discover_a`.
    A,
}

/// How a name server behaves.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Manner {
    /// Names are written out.
    Plain,
    /// Names point at others of the message.
    Compressed,
    /// Before each answer comes one with another id and other records.
    Foreign,
    /// Names other than SRV targets are aliases: a CNAME record precedes their records.
    Cname,
    /// UDP answers are truncated to 512 bytes. The whole answer is available over TCP.
    Truncates,
    /// Queries for unknown names get code 5, REFUSED.
    RefusesUnknownNames,
    /// It says that it cannot answer.
    Fails,
    /// It says nothing.
    Silent,
}

/// What is merged: services in etcd, instances in Consul, records of DNS. A missing one is not configured.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Parts {
    /// Registered in etcd under the prefix: service, address.
    pub etcd: Option<(String, Vec<(String, String)>)>,
    /// Registered with Consul, without checks.
    pub consul: Option<Vec<Instance>>,
    /// Below the domain `test`.
    pub dns: Option<Records>,
    /// Whether a Consul that cannot be reached takes the place of the one in memory.
    pub broken: bool,
}

/// The system whose failure was reported.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum System {
    /// etcd.
    Etcd,
    /// Consul.
    Consul,
    /// DNS.
    Dns,
}

runner::protocol! {
    /// Discovery of all kinds.
    pub trait Discovery {
        /// Writes a key.
        fn put(key: String, value: String) -> Result<(), Failure> => "etcd.put({key:?}, {value:?}).await?;";
        /// Writes a key on a lease.
        fn lease_put(key: String, value: String, lease: Slot) -> Result<(), Failure> => "etcd.put_with_lease({key:?}, {value:?}, leases.get({lease}).copied().unwrap_or(i64::MAX)).await";
        /// Reads a key, through a clone of the client.
        fn get(key: String) -> Result<Option<String>, Failure> => "etcd.clone().get({key:?}).await";
        /// Reads keys, sorted.
        fn prefix(prefix: String) -> Result<Vec<(String, String)>, Failure> => "etcd.get_prefix({prefix:?}).await";
        /// Deletes a key.
        fn delete(key: String) -> Result<bool, Failure> => "etcd.delete({key:?}).await";
        /// Grants the next lease, in seconds.
        fn grant(ttl: u16) -> Result<(), Failure> => "leases.push(etcd.grant_lease({ttl}).await?);";
        /// Keeps a lease alive.
        fn keep_alive(lease: Slot) -> Result<(), Failure> => "etcd.keep_alive(leases.get({lease}).copied().unwrap_or(i64::MAX)).await";
        /// Revokes a lease.
        fn revoke(lease: Slot) -> Result<(), Failure> => "etcd.revoke_lease(leases.get({lease}).copied().unwrap_or(i64::MAX)).await";
        /// Lets so many ms pass.
        fn wait(millis: u32) => "tokio::time::sleep(Duration::from_millis({millis})).await;";
        /// Begins the next watch.
        fn watch(key: String) -> Result<(), Failure> => "watches.push(etcd.watch({key:?}).await?);";
        /// What a watch has delivered since it was last asked: key and new value.
        fn events(watch: Slot) -> Vec<(String, Option<String>)> => "/* everything that watches[{watch}].next() delivers by now */";

        /// Registers a service in etcd.
        fn register(service: String, address: String) -> Result<(), Failure> => "registry.register({service:?}, {address:?}).await?;";
        /// A sign of life.
        fn heartbeat(service: String, address: String) -> Result<(), Failure> => "registry.heartbeat({service:?}, {address:?}).await";
        /// Takes a service back.
        fn deregister(service: String, address: String) -> Result<(), Failure> => "registry.deregister({service:?}, {address:?}).await";
        /// The addresses of a service, sorted.
        fn discover(service: String) -> Result<Vec<String>, Failure> => "registry.discover({service:?}).await";
        /// Changes the life of services registered from now on, in seconds.
        fn ttl(seconds: u16) => "let registry = EtcdServiceRegistry::new(etcd.clone(), \"/svc\").with_ttl({seconds});";

        /// Registers an instance with Consul, with a check or without.
        fn enrol(instance: Instance, checked: bool) -> Result<(), Failure> => "consul.register_service(/* {instance:?}, check: {checked} */).await?;";
        /// Takes it back.
        fn withdraw(id: String) -> Result<(), Failure> => "consul.deregister_service({id:?}).await";
        /// Says what its check found.
        fn update(id: String, health: Health) -> Result<(), Failure> => "consul.update_check({id:?}, HealthStatus::{health:?}).await";
        /// The healthy instances of a service, sorted.
        fn healthy(name: String) -> Result<Vec<Instance>, Failure> => "consul.clone().healthy_services({name:?}).await";
        /// Writes a key of Consul's.
        fn kv_put(key: String, value: Vec<u8>) -> Result<bool, Failure> => "consul.kv_put({key:?}, &{value:?}).await";
        /// Reads it.
        fn kv_get(key: String) -> Result<Option<Vec<u8>>, Failure> => "consul.kv_get({key:?}).await";

        /// The endpoints of a service in a zone, in the order in which they come.
        fn srv(records: Records, service: String) -> Result<Vec<Place>, Failure> => "DnsServiceDiscovery::with_zone(\"test\", /* {records:?} */).discover_srv({service:?}).await";
        /// The addresses of a name in a zone, sorted.
        fn addresses(records: Records, service: String) -> Result<Vec<IpAddr>, Failure> => "DnsServiceDiscovery::with_zone(\"test\", /* {records:?} */).discover_a({service:?}).await";

        /// The addresses of a service from several systems, sorted, and which systems failed.
        fn unified(parts: Parts, service: String) -> (Vec<String>, Vec<System>) => "UnifiedDiscovery::new()/* {parts:?} */.discover_all({service:?}).await";
        /// The addresses alone.
        fn merged(parts: Parts, service: String) -> Vec<String> => "UnifiedDiscovery::new()/* {parts:?} */.discover({service:?}).await";

        /// Asks an etcd that answers this: what it was asked, what the call returned.
        fn etcd_http(call: EtcdCall, answer: Answer) -> (Vec<Sent>, Outcome) => "EtcdClient::http(/* a server that answers {answer:?} */)./* {call:?} */.await;";
        /// Asks a Consul that answers this.
        fn consul_http(call: ConsulCall, token: Option<String>, answer: Answer) -> (Vec<Sent>, Outcome) => "ConsulClient::http(/* a server that answers {answer:?} */, {token:?})./* {call:?} */.await;";
        /// Asks an etcd with so many endpoints where nobody listens, and then one that answers if there is one.
        fn endpoints(dead: u8, alive: bool) -> (usize, Outcome) => "EtcdClient::http(/* {dead} dead endpoints, then one alive: {alive}; first comes how often that one is asked */).get(\"key\").await;";
        /// Asks a Consul that is not there.
        fn no_agent() -> Outcome => "ConsulClient::http(/* nobody listens */).kv_get(\"key\").await;";
        /// Asks an etcd that never answers.
        fn silent_etcd() -> Outcome => "EtcdClient::http(/* it accepts, and says nothing */, 200 ms).get(\"key\").await;";
        /// Asks a Consul that never answers.
        fn silent_consul() -> Outcome => "ConsulClient::http(/* it accepts, and says nothing */, 200 ms).kv_get(\"key\").await;";
        /// Asks a name server with these records: the questions as bytes, what was found.
        fn name_server(wanted: Wanted, service: String, records: Records, manner: Manner) -> (Vec<Vec<u8>>, Result<Vec<Place>, Failure>) => "DnsServiceDiscovery::with_server(\"test\", /* {manner:?}: {records:?} */)./* {wanted:?} */({service:?}).await;";
    }
}
