//! HTTP clients and unified discovery.

use super::http::{Server, closed_port};
use super::{consul_failure, etcd_failure, memory, name_server, sorted};
use ex29::{
    ConsulClient, DiscoveryError, DnsServiceDiscovery, EtcdClient, EtcdServiceRegistry, HealthCheck, UnifiedDiscovery,
};
use ex29_protocol::{
    Answer, Backends, CheckConfig, ConsulCall, EtcdCall, Failure, HttpRequest, Outage, Outcome, ServerMode, System,
};
use runner::{block_on, polling, trace};
use std::pin::pin;
use std::time::{Duration, Instant};

/// The timeout for a server that responds.
pub(super) const LONG: Duration = Duration::from_secs(60);
/// The timeout for a silent server.
pub(super) const SHORT: Duration = Duration::from_millis(200);

/// Awaits a call for a bounded number of polls.
pub(super) async fn await_bounded<T>(call: impl Future<Output = T>) -> Result<T, Failure> {
    let mut call = pin!(call);
    for _ in 0..polling::max_polls() {
        if let Ok(returned) = tokio::time::timeout(polling::INTERVAL, &mut call).await {
            return Ok(returned);
        }
    }
    polling::give_up();
    Err(Failure::StillWaiting)
}

/// Awaits a call that may retry its connection.
async fn eventually(call: impl Future<Output = Outcome>) -> Outcome {
    let outcome = tokio::time::timeout(LONG, call).await;
    outcome.unwrap_or(Outcome::Failed(Failure::StillWaiting))
}

/// Marks a timeout that came too early. Load can only lengthen the elapsed time.
pub(super) fn flag_early_timeout(failure: Failure, start: Instant) -> Failure {
    if failure == Failure::Timeout && start.elapsed() < SHORT / 2 {
        Failure::TimeoutTooEarly
    } else {
        failure
    }
}

/// Awaits a call to a silent server.
async fn await_timeout(call: impl Future<Output = Outcome>) -> Outcome {
    let start = Instant::now();
    match await_bounded(call).await {
        Ok(Outcome::Failed(failure)) | Err(failure) => Outcome::Failed(flag_early_timeout(failure, start)),
        Ok(outcome) => outcome,
    }
}

fn to_outcome<T, E>(answer: Result<T, E>, good: impl FnOnce(T) -> Outcome, bad: impl FnOnce(E) -> Failure) -> Outcome {
    match answer {
        Ok(answer) => good(answer),
        Err(error) => Outcome::Failed(bad(error)),
    }
}

/// Calls etcd.
async fn ask_etcd(client: &EtcdClient, call: EtcdCall) -> Outcome {
    let done = |()| Outcome::Done;
    match call {
        EtcdCall::Put(key, value) => to_outcome(EtcdClient::put(client, &key, &value).await, done, etcd_failure),
        EtcdCall::LeasePut(key, value, lease) => {
            let answer = EtcdClient::put_with_lease(client, &key, &value, lease).await;
            to_outcome(answer, done, etcd_failure)
        }
        EtcdCall::Get(key) => to_outcome(EtcdClient::get(client, &key).await, Outcome::Value, etcd_failure),
        EtcdCall::Prefix(prefix) => {
            let pairs = |pairs| Outcome::Pairs(sorted(pairs));
            to_outcome(EtcdClient::get_prefix(client, &prefix).await, pairs, etcd_failure)
        }
        EtcdCall::Delete(key) => to_outcome(EtcdClient::delete(client, &key).await, Outcome::Flag, etcd_failure),
        EtcdCall::Grant(ttl) => to_outcome(EtcdClient::grant_lease(client, ttl).await, Outcome::Id, etcd_failure),
        EtcdCall::KeepAlive(lease) => to_outcome(EtcdClient::keep_alive(client, lease).await, done, etcd_failure),
        EtcdCall::Revoke(lease) => to_outcome(EtcdClient::revoke_lease(client, lease).await, done, etcd_failure),
    }
}

/// Calls a stand-in etcd.
pub(super) fn etcd(call: EtcdCall, answer: Answer) -> (Vec<HttpRequest>, Outcome) {
    block_on(async {
        let server = Server::start(Some(answer)).await;
        let client = EtcdClient::http(vec![server.address.to_string()], LONG);
        let outcome = await_bounded(ask_etcd(&client, call))
            .await
            .unwrap_or_else(Outcome::Failed);
        (server.requests(), outcome)
    })
}

/// Reads twice through closed ports followed by servers that respond with `statuses`.
pub(super) fn endpoints(dead: u8, statuses: Vec<u16>) -> (Vec<Outcome>, Vec<bool>) {
    block_on(async {
        let (mut servers, mut endpoints, mut outcomes) = (Vec::new(), Vec::new(), Vec::new());
        for status in statuses {
            let body = r#"{"kvs":[{"key":"a2V5","value":"eWVz"}],"count":"1"}"#.to_owned();
            servers.push(
                Server::start(Some(Answer {
                    status,
                    body,
                    chunked: false,
                }))
                .await,
            );
        }
        for _ in 0..dead {
            endpoints.push(closed_port().await.to_string());
        }
        endpoints.extend(servers.iter().map(|server| server.address.to_string()));
        let client = EtcdClient::http(endpoints, LONG);
        for _ in 0..2 {
            outcomes.push(eventually(ask_etcd(&client, EtcdCall::Get("key".to_owned()))).await);
        }
        for (index, server) in servers.iter().enumerate() {
            for request in server.requests() {
                trace::message("client", format_args!("server{index}"), request.target);
            }
        }
        (
            outcomes,
            servers.iter().map(|server| !server.requests().is_empty()).collect(),
        )
    })
}

fn checked(check: CheckConfig) -> HealthCheck {
    HealthCheck {
        http: check.http,
        tcp: check.tcp,
        interval: Duration::from_millis(check.interval),
        timeout: Duration::from_millis(check.timeout),
    }
}

/// Calls Consul.
async fn ask_consul(client: &ConsulClient, call: ConsulCall) -> Outcome {
    let done = |()| Outcome::Done;
    match call {
        ConsulCall::Register(instance, tags, check) => {
            let config = memory::config(instance, tags, check.map(checked));
            let answer = ConsulClient::register_service(client, config).await;
            to_outcome(answer, done, consul_failure)
        }
        ConsulCall::Deregister(id) => {
            let answer = ConsulClient::deregister_service(client, &id).await;
            to_outcome(answer, done, consul_failure)
        }
        ConsulCall::Healthy(name) => {
            let instances = |found| Outcome::Instances(memory::instances(found));
            let answer = ConsulClient::healthy_services(client, &name).await;
            to_outcome(answer, instances, consul_failure)
        }
        ConsulCall::Get(key) => to_outcome(ConsulClient::kv_get(client, &key).await, Outcome::Bytes, consul_failure),
        ConsulCall::Put(key, value) => {
            let answer = ConsulClient::kv_put(client, &key, &value).await;
            to_outcome(answer, Outcome::Flag, consul_failure)
        }
    }
}

/// Calls a stand-in Consul.
pub(super) fn consul(call: ConsulCall, token: Option<&str>, answer: Answer) -> (Vec<HttpRequest>, Outcome) {
    block_on(async {
        let server = Server::start(Some(answer)).await;
        let client = ConsulClient::http(&server.address.to_string(), token, LONG);
        let outcome = await_bounded(ask_consul(&client, call))
            .await
            .unwrap_or_else(Outcome::Failed);
        (server.requests(), outcome)
    })
}

/// Calls a Consul that is not there.
pub(super) fn no_agent() -> Outcome {
    block_on(async {
        let client = ConsulClient::http(&closed_port().await.to_string(), None, LONG);
        eventually(ask_consul(&client, ConsulCall::Get("key".to_owned()))).await
    })
}

/// Calls an etcd that says nothing.
pub(super) fn silent_etcd() -> Outcome {
    block_on(async {
        let server = Server::start(None).await;
        let client = EtcdClient::http(vec![server.address.to_string()], SHORT);
        await_timeout(ask_etcd(&client, EtcdCall::Get("key".to_owned()))).await
    })
}

/// Calls a Consul that says nothing.
pub(super) fn silent_consul() -> Outcome {
    block_on(async {
        let server = Server::start(None).await;
        let client = ConsulClient::http(&server.address.to_string(), None, SHORT);
        await_timeout(ask_consul(&client, ConsulCall::Get("key".to_owned()))).await
    })
}

/// Configures and fills the backends.
async fn discovery(parts: Backends) -> UnifiedDiscovery {
    let mut discovery = UnifiedDiscovery::new();
    if parts.outages.contains(&Outage::EtcdDown) {
        let client = EtcdClient::http(vec![closed_port().await.to_string()], LONG);
        discovery = UnifiedDiscovery::with_etcd_client(discovery, client, "/services");
    } else if let Some((prefix, services)) = parts.etcd {
        let client = EtcdClient::new(Vec::new());
        let registry = EtcdServiceRegistry::new(EtcdClient::clone(&client), &prefix);
        for (service, address) in services {
            let _ = EtcdServiceRegistry::register(&registry, &service, &address).await;
        }
        discovery = UnifiedDiscovery::with_etcd_client(discovery, client, &prefix);
    }
    if parts.outages.contains(&Outage::ConsulDown) {
        let client = ConsulClient::http(&closed_port().await.to_string(), None, LONG);
        discovery = UnifiedDiscovery::with_consul_client(discovery, client);
    } else if let Some(instances) = parts.consul {
        let client = ConsulClient::new("");
        for instance in instances {
            let config = memory::config(instance, Vec::new(), None);
            let _ = ConsulClient::register_service(&client, config).await;
        }
        discovery = UnifiedDiscovery::with_consul_client(discovery, client);
    }
    if let Some(&Outage::Dns(manner)) = parts.outages.iter().find(|outage| matches!(outage, Outage::Dns(_))) {
        let server = name_server::start(Vec::new(), manner, Default::default()).await;
        let timeout = if manner == ServerMode::Silent { SHORT } else { LONG };
        discovery =
            UnifiedDiscovery::with_dns_client(discovery, DnsServiceDiscovery::with_server("test", server, timeout));
    } else if let Some(records) = parts.dns {
        discovery = UnifiedDiscovery::with_dns_client(discovery, memory::zone(records));
    }
    discovery
}

/// Calls `discover_all`.
pub(super) fn unified(parts: Backends, service: &str) -> (Vec<String>, Vec<System>) {
    block_on(async {
        let discovery = discovery(parts).await;
        let (found, errors) = UnifiedDiscovery::discover_all(&discovery, service).await;
        let system = |error| match error {
            DiscoveryError::Etcd(_) => System::Etcd,
            DiscoveryError::Consul(_) => System::Consul,
            DiscoveryError::Dns(_) => System::Dns,
        };
        (sorted(found), sorted(errors.into_iter().map(system).collect()))
    })
}

/// Calls `discover` on a discovery that has the simulated backends.
pub(super) fn simulated() -> Vec<String> {
    block_on(async {
        let discovery = UnifiedDiscovery::new()
            .with_dns("test")
            .with_etcd(vec!["localhost:2379".to_owned()])
            .with_consul("localhost:8500");
        UnifiedDiscovery::discover(&discovery, "web").await
    })
}

/// Calls `discover`.
pub(super) fn merged(parts: Backends, service: &str) -> Vec<String> {
    block_on(async {
        let discovery = discovery(parts).await;
        sorted(UnifiedDiscovery::discover(&discovery, service).await)
    })
}
