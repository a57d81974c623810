//! The protocol of EX29: in-memory clients, and network clients with stand-in servers.
//!
//! Leases use virtual time. A stand-in server sends the response given in the step and records the
//! requests.

use std::fmt;
use std::net::IpAddr;

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The index of a lease or watch, in order of creation.
pub type Slot = u16;

/// An event of a watch: the key, and its new value or `None` for a deletion.
pub type Event = (String, Option<String>);

/// An error of any client.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Failure {
    /// No server was reachable.
    ConnectionFailed,
    /// The key, or the service, is not in etcd.
    KeyNotFound,
    /// The Consul instance or DNS name is unknown.
    NotFound,
    /// The lease is unknown or has ended.
    LeaseNotFound,
    /// No answer came in time.
    Timeout,
    /// The server refused with this HTTP status.
    Refused(u16),
    /// The name server could not answer.
    ServerFailure,
    /// The call did not return.
    StillWaiting,
    /// The call returned `Timeout` before half of its timeout had elapsed.
    TimeoutTooEarly,
}

/// The result of a health check.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Health {
    /// The instance is healthy.
    Passing,
    /// The instance is degraded.
    Warning,
    /// The instance is failing.
    Critical,
}

/// An instance of a service in Consul.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Instance {
    /// The ID of the instance.
    pub id: String,
    /// The name of the service.
    pub name: String,
    /// The host name or IP address.
    pub address: String,
    /// The port.
    pub port: u16,
}

/// An SRV record (RFC 2782).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Srv {
    /// Lower priorities are tried first.
    pub priority: u16,
    /// The share of traffic among records of equal priority.
    pub weight: u16,
    /// The port.
    pub port: u16,
    /// The name of the host.
    pub target: String,
}

/// A DNS record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Record {
    /// The location of a service.
    Srv(Srv),
    /// The address of a host.
    Address(IpAddr),
}

/// Records by name.
pub type Records = Vec<(String, Record)>;

/// An SRV record with an address of its target. `discover_a` leaves all numbers at zero.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Endpoint {
    /// The address of the host.
    pub address: IpAddr,
    /// The port.
    pub port: u16,
    /// The priority of the record.
    pub priority: u16,
    /// The weight of the record.
    pub weight: u16,
}

impl From<IpAddr> for Endpoint {
    fn from(address: IpAddr) -> Self {
        Self {
            address,
            port: 0,
            priority: 0,
            weight: 0,
        }
    }
}

/// A call to an etcd HTTP client.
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

/// The health check of an instance.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckConfig {
    /// A URL.
    pub http: Option<String>,
    /// An address.
    pub tcp: Option<String>,
    /// The time between two checks.
    pub interval_ms: u64,
    /// The time that a check may take.
    pub timeout_ms: u64,
}

/// A call to a Consul HTTP client.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ConsulCall {
    /// `register_service` of an instance with tags, and with a check or without.
    Register(Instance, Vec<String>, Option<CheckConfig>),
    /// `deregister_service(id)`.
    Deregister(String),
    /// `healthy_services(name)`.
    Healthy(String),
    /// `kv_get(key)`.
    Get(String),
    /// `kv_put(key, value)`.
    Put(String, Vec<u8>),
}

/// An HTTP response.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The HTTP status.
    pub status: u16,
    /// The body.
    pub body: String,
    /// Whether the body is chunked.
    pub chunked: bool,
}

/// A request that a server got.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HttpRequest {
    /// GET, PUT, POST.
    pub method: String,
    /// Path and query.
    pub target: String,
    /// Whether the request needs a `Host` header and has none.
    pub lacks_host: bool,
    /// The header `X-Consul-Token`.
    pub token: Option<String>,
    /// The body as text, with invalid UTF-8 replaced.
    pub body: String,
    /// The body, if it is not valid UTF-8.
    pub binary_body: Option<Vec<u8>>,
}

impl HttpRequest {
    /// Returns the body as it was sent.
    #[must_use]
    pub fn body_bytes(&self) -> &[u8] {
        self.binary_body.as_deref().unwrap_or(self.body.as_bytes())
    }
}

impl fmt::Debug for HttpRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.method, self.target)?;
        if let Some(token) = &self.token {
            write!(f, " (token {token})")?;
        }
        match &self.binary_body {
            Some(bytes) => write!(f, " {bytes:?}"),
            None => write!(f, " {}", self.body),
        }
    }
}

/// The result of a call to an HTTP client, or of a call in a race.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// `Ok(())`.
    Done,
    /// A boolean result.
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

/// Prints the result as the API returns it.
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
            Self::Failed(Failure::StillWaiting) => f.write_str("the call does not return"),
            Self::Failed(Failure::TimeoutTooEarly) => f.write_str("Err(Timeout), long before the timeout has elapsed"),
            Self::Failed(failure) => write!(f, "Err({failure:?})"),
        }
    }
}

/// The reason why an HTTP server gives no response.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Downtime {
    /// Nothing listens on the port.
    ClosedPort,
    /// Nothing listens on the port, and the client has little time to retry.
    ClosedPortWithShortTimeout,
    /// The server accepts the connection and never responds. The client has a short timeout.
    Silence,
}

impl fmt::Display for Downtime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ClosedPort => f.write_str("the port is closed"),
            Self::ClosedPortWithShortTimeout => f.write_str("the port is closed; the timeout is 200 ms"),
            Self::Silence => f.write_str("the server never responds; the timeout is 200 ms"),
        }
    }
}

/// The kind of DNS lookup.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Lookup {
    /// `discover_srv`.
    Srv,
    /// `discover_a`.
    A,
}

/// How a name server behaves.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ServerMode {
    /// Names are not compressed.
    Plain,
    /// Names are compressed (RFC 1035, section 4.1.4).
    Compressed,
    /// Responses with other IDs precede each response.
    Foreign,
    /// Names other than SRV targets are aliases: a CNAME record precedes their records.
    Cname,
    /// UDP answers are truncated to 512 bytes. The whole answer is available over TCP.
    Truncates,
    /// Queries for unknown names get code 5, REFUSED.
    RefusesUnknownNames,
    /// Every response has this error code.
    Fails(u8),
    /// Responses are authoritative and list the name server's address as an additional record.
    AdditionalRecords,
    /// The server never responds.
    Silent,
}

/// The contents of a registry in etcd.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Registry {
    /// The prefix of the registry's keys.
    pub prefix: String,
    /// The service and the address of each registration.
    pub registrations: Vec<(String, String)>,
}

/// The backends of a `UnifiedDiscovery`. `None` means not configured.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backends {
    /// The registry in etcd.
    pub etcd: Option<Registry>,
    /// The instances in Consul, which have no checks.
    pub consul: Option<Vec<Instance>>,
    /// The records of the domain `test`.
    pub dns: Option<Records>,
    /// Failing backends, which replace the in-memory ones.
    pub outages: Vec<Outage>,
}

/// A failure of one backend.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outage {
    /// The port of etcd is closed.
    EtcdDown,
    /// The port of Consul is closed.
    ConsulDown,
    /// The name server fails in this way.
    Dns(ServerMode),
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

impl fmt::Display for EtcdCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Put(key, value) => write!(f, "put({key:?}, {value:?})"),
            Self::LeasePut(key, value, lease) => write!(f, "put_with_lease({key:?}, {value:?}, {lease})"),
            Self::Get(key) => write!(f, "get({key:?})"),
            Self::Prefix(prefix) => write!(f, "get_prefix({prefix:?})"),
            Self::Delete(key) => write!(f, "delete({key:?})"),
            Self::Grant(ttl) => write!(f, "grant_lease({ttl})"),
            Self::KeepAlive(lease) => write!(f, "keep_alive({lease})"),
            Self::Revoke(lease) => write!(f, "revoke_lease({lease})"),
        }
    }
}

impl fmt::Display for ConsulCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Register(instance, tags, check) => write!(
                f,
                "register_service(/* {instance:?}, tags {tags:?}, check {check:?} */)"
            ),
            Self::Deregister(id) => write!(f, "deregister_service({id:?})"),
            Self::Healthy(name) => write!(f, "healthy_services({name:?})"),
            Self::Get(key) => write!(f, "kv_get({key:?})"),
            Self::Put(key, value) => write!(f, "kv_put({key:?}, b\"{}\")", value.escape_ascii()),
        }
    }
}

impl fmt::Display for ServerMode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Plain => f.write_str("does not compress names"),
            Self::Compressed => f.write_str("compresses names"),
            Self::Foreign => f.write_str("first sends responses with other IDs"),
            Self::Cname => f.write_str("puts a CNAME record before the answer"),
            Self::Truncates => f.write_str("cuts UDP responses at 512 bytes and sets TC, but answers fully over TCP"),
            Self::RefusesUnknownNames => f.write_str("answers unknown names with code 5"),
            Self::Fails(code) => write!(f, "answers with code {code}"),
            Self::AdditionalRecords => f.write_str("adds its own address in the additional section"),
            Self::Silent => f.write_str("never answers"),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let framing = if self.chunked { ", chunked" } else { "" };
        write!(f, "{} ({} bytes{framing}) {}", self.status, self.body.len(), self.body)
    }
}

/// A call to an in-memory client, on a thread of its own.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Action {
    /// `put(key, value)`.
    Put(String, String),
    /// `put_with_lease(key, "leased", lease)`.
    LeasePut(String, Slot),
    /// `get(key)`.
    Get(String),
    /// `delete(key)`.
    Delete(String),
    /// `watch(key)`, which starts the next watch.
    Watch(String),
    /// `grant_lease(30)`, which grants the next lease.
    Grant,
    /// `keep_alive(lease)`.
    KeepAlive(Slot),
    /// `revoke_lease(lease)`.
    Revoke(Slot),
    /// `kv_put(key, &[1])`.
    KvPut(String),
    /// `register_service` of an instance without a check.
    Register(Instance),
    /// `register_service` of an instance with a check.
    RegisterChecked(Instance),
    /// `update_check(id, Passing)`.
    Pass(String),
    /// `deregister_service(id)`.
    Deregister(String),
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Put(key, value) => write!(f, "etcd.put({key:?}, {value:?})"),
            Self::LeasePut(key, lease) => write!(f, "etcd.put_with_lease({key:?}, \"leased\", lease{lease})"),
            Self::Get(key) => write!(f, "etcd.get({key:?})"),
            Self::Delete(key) => write!(f, "etcd.delete({key:?})"),
            Self::Watch(key) => write!(f, "etcd.watch({key:?}) /* added to `watches` */"),
            Self::Grant => f.write_str("etcd.grant_lease(30)"),
            Self::KeepAlive(lease) => write!(f, "etcd.keep_alive(lease{lease})"),
            Self::Revoke(lease) => write!(f, "etcd.revoke_lease(lease{lease})"),
            Self::KvPut(key) => write!(f, "consul.kv_put({key:?}, &[1])"),
            Self::Register(instance) => write!(f, "consul.register_service(/* {instance:?}, check: false */)"),
            Self::RegisterChecked(instance) => write!(f, "consul.register_service(/* {instance:?}, check: true */)"),
            Self::Pass(id) => write!(f, "consul.update_check({id:?}, HealthStatus::Passing)"),
            Self::Deregister(id) => write!(f, "consul.deregister_service({id:?})"),
        }
    }
}

runner::protocol! {
    /// Calls to the discovery clients.
    pub trait Discovery {
        /// Writes a key.
        fn put(key: String, value: String) -> Result<(), Failure> => "etcd.put({key:?}, {value:?}).await?;";
        /// Writes a key on a lease.
        fn lease_put(key: String, value: String, lease: Slot) -> Result<(), Failure> => "etcd.put_with_lease({key:?}, {value:?}, lease{lease}).await";
        /// Reads a key, through a clone of the client.
        fn get(key: String) -> Result<Option<String>, Failure> => "etcd.clone().get({key:?}).await";
        /// Reads a key through a new client, which shares no data with the script's client.
        fn get_from_new_client(key: String) -> Result<Option<String>, Failure> => "EtcdClient::new(vec![\"localhost:2379\".into()]).get({key:?}).await";
        /// Reads keys, sorted.
        fn prefix(prefix: String) -> Result<Vec<(String, String)>, Failure> => "etcd.get_prefix({prefix:?}).await";
        /// Deletes a key.
        fn delete(key: String) -> Result<bool, Failure> => "etcd.delete({key:?}).await";
        /// Grants the next lease, in seconds.
        fn grant(ttl: u32) -> Result<(), Failure> => "etcd.grant_lease({ttl}).await?; // leases are numbered from lease0";
        /// Keeps a lease alive.
        fn keep_alive(lease: Slot) -> Result<(), Failure> => "etcd.keep_alive(lease{lease}).await";
        /// Revokes a lease.
        fn revoke(lease: Slot) -> Result<(), Failure> => "etcd.revoke_lease(lease{lease}).await";
        /// Advances virtual time.
        fn wait(millis: u32) => "tokio::time::sleep(Duration::from_millis({millis})).await;";
        /// Starts a watch.
        fn watch(key: String) -> Result<(), Failure> => "watches.push(etcd.watch({key:?}).await?);";
        /// Returns the key and new value of each pending event.
        fn events(watch: Slot) -> Vec<Event> => "watches[{watch}].next().await // until no event is pending";
        /// Drops a watch. It then has no events.
        fn drop_watch(watch: Slot) => "drop(watches[{watch}]); // the other watches keep their numbers";
        /// Starts a watch and drops it at once.
        fn abandon_watch(key: String) -> Result<(), Failure> => "drop(etcd.watch({key:?}).await?);";
        /// Watches a key, writes the numbers below `count` to it, and only then reads the events.
        /// Returns their values as runs of consecutive numbers, each with its first and its last.
        fn backlog(count: u32) -> Result<Vec<(u32, u32)>, Failure> => "let mut watch = etcd.watch(\"n\").await?; for n in 0..{count} {{ etcd.put(\"n\", &n.to_string()).await?; }} watch.next().await // until no event is pending";
        /// Watches a key from a task that keeps waiting in `next`.
        fn listen(key: String) -> Result<(), Failure> => "let mut watch = etcd.watch({key:?}).await?; tokio::spawn(/* loop on watch.next().await */);";
        /// Returns the events that each such task has received so far.
        fn received() -> Vec<Vec<Event>> => "// the events that each watching task has received";
        /// Returns all keys, sorted.
        fn all_keys() -> Result<Vec<String>, Failure> => "etcd.get_prefix(\"\").await // keys only";

        /// Registers a service in etcd.
        fn register(service: String, address: String) -> Result<(), Failure> => "registry.register({service:?}, {address:?}).await?;";
        /// Renews a registration.
        fn heartbeat(service: String, address: String) -> Result<(), Failure> => "registry.heartbeat({service:?}, {address:?}).await";
        /// Removes a registration.
        fn deregister(service: String, address: String) -> Result<(), Failure> => "registry.deregister({service:?}, {address:?}).await";
        /// The addresses of a service, sorted.
        fn discover(service: String) -> Result<Vec<String>, Failure> => "registry.discover({service:?}).await";
        /// Sets the lifetime of later registrations.
        fn ttl(seconds: u16) => "let registry = registry.with_ttl({seconds});";

        /// Registers an instance with Consul, with a check or without.
        fn register_service(instance: Instance, checked: bool) -> Result<(), Failure> => "consul.register_service(/* {instance:?}, check: {checked} */).await?;";
        /// Removes an instance.
        fn deregister_service(id: String) -> Result<(), Failure> => "consul.deregister_service({id:?}).await";
        /// Sets the health of an instance.
        fn update(id: String, health: Health) -> Result<(), Failure> => "consul.update_check({id:?}, HealthStatus::{health:?}).await";
        /// The healthy instances of a service, sorted.
        fn healthy(name: String) -> Result<Vec<Instance>, Failure> => "consul.clone().healthy_services({name:?}).await";
        /// Writes a Consul key.
        fn kv_put(key: String, value: Vec<u8>) -> Result<bool, Failure> => "consul.kv_put({key:?}, &{value:?}).await";
        /// Reads a Consul key.
        fn kv_get(key: String) -> Result<Option<Vec<u8>>, Failure> => "consul.kv_get({key:?}).await";
        /// Reads a Consul key through a new client, which shares no data with the script's client.
        fn kv_get_from_new_client(key: String) -> Result<Option<Vec<u8>>, Failure> => "ConsulClient::new(\"localhost:8500\").kv_get({key:?}).await";

        /// Writes `count` keys.
        fn put_many(count: u16) -> Result<(), Failure> => "for n in 0..{count} {{ etcd.put(&format!(\"k{{n}}\"), \"x\").await?; }}";
        /// Writes `count` keys on one lease.
        fn lease_put_many(count: u16, lease: Slot) -> Result<(), Failure> => "for n in 0..{count} {{ etcd.put_with_lease(&format!(\"k{{n}}\"), \"x\", lease{lease}).await?; }}";
        /// Starts `count` watches of one key.
        fn watch_many(count: u16, key: String) -> Result<(), Failure> => "for _ in 0..{count} {{ watches.push(etcd.watch({key:?}).await?); }}";
        /// Registers `count` instances of `web` in etcd.
        fn register_many(count: u16) -> Result<(), Failure> => "for n in 1..={count} {{ registry.register(\"web\", &format!(\"h:{{n}}\")).await?; }}";
        /// Registers `count` instances of `web` with Consul, without checks.
        fn register_service_many(count: u16) -> Result<(), Failure> => "for n in 1..={count} {{ consul.register_service(/* \"web-n\" of \"web\" at h:n, check: false */).await?; }}";
        /// Writes `count` Consul keys. Returns whether all writes were accepted.
        fn kv_put_many(count: u16) -> Result<bool, Failure> => "for n in 0..{count} {{ consul.kv_put(&format!(\"k{{n}}\"), &[1]).await?; }}";

        /// Runs two calls on two threads.
        fn race(first: Action, second: Action, schedule: Schedule) -> Raced<Outcome> => "race(|| {first}, || {second})";

        /// Returns the endpoints of a service, in the submission's order.
        fn srv(records: Records, service: String) -> Result<Vec<Endpoint>, Failure> => "DnsServiceDiscovery::with_zone(\"test\", /* {records:?} */).discover_srv({service:?}).await";
        /// The addresses of a name in a zone, sorted.
        fn addresses(records: Records, service: String) -> Result<Vec<IpAddr>, Failure> => "DnsServiceDiscovery::with_zone(\"test\", /* {records:?} */).discover_a({service:?}).await";

        /// The addresses of a service from several systems, sorted, and which systems failed.
        fn discover_all(backends: Backends, service: String) -> (Vec<String>, Vec<System>) => "UnifiedDiscovery::new()/* {backends:?} */.discover_all({service:?}).await";
        /// Returns the sorted addresses of a service.
        fn merged(backends: Backends, service: String) -> Vec<String> => "UnifiedDiscovery::new()/* {backends:?} */.discover({service:?}).await";
        /// Asks the script's one `UnifiedDiscovery`, over its etcd and Consul clients. Returns the
        /// sorted addresses of a service.
        fn merged_again(service: String) -> Vec<String> => "unified.discover({service:?}).await // one UnifiedDiscovery over `etcd` and `consul`";
        /// Returns the addresses of `web` in simulated DNS, after two empty backends were added.
        fn simulated() -> Vec<String> => "UnifiedDiscovery::new().with_dns(\"test\").with_etcd(..).with_consul(..).discover(\"web\").await";

        /// Calls a stand-in etcd. Returns its requests and the result.
        fn etcd_http(call: EtcdCall, answer: Answer) -> (Vec<HttpRequest>, Outcome) => "etcd.{call}.await // the server responds {answer}";
        /// Calls a stand-in Consul. Returns its requests and the result.
        fn consul_http(call: ConsulCall, token: Option<String>, answer: Answer) -> (Vec<HttpRequest>, Outcome) => "consul.{call}.await // token {token:?}; the server responds {answer}";
        /// Reads twice through some closed ports followed by one server per status. Returns the
        /// results, and whether each server received a request.
        fn endpoints(closed_ports: u8, statuses: Vec<u16>) -> (Vec<Outcome>, Vec<bool>) => "EtcdClient::http(/* {closed_ports} closed ports, then servers responding {statuses:?} */).get(\"key\").await // twice: results, servers contacted";
        /// Calls an etcd that gives no response.
        fn etcd_down(call: EtcdCall, downtime: Downtime) -> Outcome => "etcd.{call}.await // over HTTP; {downtime}";
        /// Calls a Consul that gives no response.
        fn consul_down(call: ConsulCall, downtime: Downtime) -> Outcome => "consul.{call}.await // over HTTP; {downtime}";
        /// Queries a stand-in name server. Returns the queries without their IDs, and the result.
        fn name_server(lookup: Lookup, service: String, records: Records, mode: ServerMode) -> (Vec<Vec<u8>>, Result<Vec<Endpoint>, Failure>) => {
            let method = if *lookup == Lookup::Srv { "discover_srv" } else { "discover_a" };
            format!("dns.{method}({service:?}).await // the server for \"test\" {mode}; its records: {records:?}")
        };
    }
    setup = |script| runner::default_setup(script, &[
        r#"let etcd = EtcdClient::new(vec!["localhost:2379".into()]);"#,
        r#"let consul = ConsulClient::new("localhost:8500");"#,
        r#"let registry = EtcdServiceRegistry::new(/* the in-memory client */, "/svc");"#,
    ]);
}
