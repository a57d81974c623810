//! Clients of servers that speak HTTP, and several systems together.

use super::http::{Server, nobody};
use super::{consul_failure, etcd_failure, memory, sorted};
use ex29::{ConsulClient, DiscoveryError, EtcdClient, EtcdServiceRegistry, HealthCheck, UnifiedDiscovery};
use ex29_protocol::{Answer, Checked, ConsulCall, EtcdCall, Failure, Outcome, Parts, Sent, System};
use runner::{block_on, polling};
use std::pin::pin;
use std::time::Duration;

/// The time of a request that will be answered.
pub(super) const LONG: Duration = Duration::from_secs(60);
/// The time of one that will not.
pub(super) const SHORT: Duration = Duration::from_millis(200);

/// What a call returns, if it ever does. It waits for an answer that is there at once, or for a time that is short.
pub(super) async fn soon<T>(call: impl Future<Output = T>) -> Result<T, Failure> {
    let mut call = pin!(call);
    for _ in 0..polling::max_polls() {
        if let Ok(returned) = tokio::time::timeout(polling::INTERVAL, &mut call).await {
            return Ok(returned);
        }
    }
    polling::give_up();
    Err(Failure::StillWaiting)
}

/// What a call returns that may try several times to reach a server, if it ever does.
async fn eventually(call: impl Future<Output = Outcome>) -> Outcome {
    let outcome = tokio::time::timeout(LONG, call).await;
    outcome.unwrap_or(Outcome::Failed(Failure::StillWaiting))
}

fn told<T, E>(answer: Result<T, E>, good: impl FnOnce(T) -> Outcome, bad: impl FnOnce(E) -> Failure) -> Outcome {
    match answer {
        Ok(answer) => good(answer),
        Err(error) => Outcome::Failed(bad(error)),
    }
}

/// Calls etcd.
async fn ask_etcd(client: &EtcdClient, call: EtcdCall) -> Outcome {
    let done = |()| Outcome::Done;
    match call {
        EtcdCall::Put(key, value) => told(EtcdClient::put(client, &key, &value).await, done, etcd_failure),
        EtcdCall::LeasePut(key, value, lease) => {
            let answer = EtcdClient::put_with_lease(client, &key, &value, lease).await;
            told(answer, done, etcd_failure)
        }
        EtcdCall::Get(key) => told(EtcdClient::get(client, &key).await, Outcome::Value, etcd_failure),
        EtcdCall::Prefix(prefix) => {
            let pairs = |pairs| Outcome::Pairs(sorted(pairs));
            told(EtcdClient::get_prefix(client, &prefix).await, pairs, etcd_failure)
        }
        EtcdCall::Delete(key) => told(EtcdClient::delete(client, &key).await, Outcome::Flag, etcd_failure),
        EtcdCall::Grant(ttl) => told(EtcdClient::grant_lease(client, ttl).await, Outcome::Id, etcd_failure),
        EtcdCall::KeepAlive(lease) => told(EtcdClient::keep_alive(client, lease).await, done, etcd_failure),
        EtcdCall::Revoke(lease) => told(EtcdClient::revoke_lease(client, lease).await, done, etcd_failure),
    }
}

/// Calls an etcd that answers this.
pub(super) fn etcd(call: EtcdCall, answer: Answer) -> (Vec<Sent>, Outcome) {
    block_on(async {
        let server = Server::start(Some(answer)).await;
        let client = EtcdClient::http(vec![server.address.to_string()], LONG);
        let outcome = soon(ask_etcd(&client, call)).await.unwrap_or_else(Outcome::Failed);
        (server.requests(), outcome)
    })
}

/// Calls an etcd of which some endpoints are dead.
pub(super) fn endpoints(dead: u8, alive: bool) -> (usize, Outcome) {
    block_on(async {
        let body = r#"{"kvs":[{"key":"a2V5","value":"eWVz"}],"count":"1"}"#.to_owned();
        let answer = Answer {
            status: 200,
            body,
            chunked: false,
        };
        let server = Server::start(Some(answer)).await;
        let mut endpoints = Vec::new();
        for _ in 0..dead {
            endpoints.push(nobody().await.to_string());
        }
        if alive {
            endpoints.push(server.address.to_string());
        }
        let client = EtcdClient::http(endpoints, LONG);
        let outcome = eventually(ask_etcd(&client, EtcdCall::Get("key".to_owned()))).await;
        (server.requests().len(), outcome)
    })
}

fn checked(check: Checked) -> HealthCheck {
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
            told(answer, done, consul_failure)
        }
        ConsulCall::Deregister(id) => {
            let answer = ConsulClient::deregister_service(client, &id).await;
            told(answer, done, consul_failure)
        }
        ConsulCall::Healthy(name) => {
            let instances = |found| Outcome::Instances(memory::instances(found));
            let answer = ConsulClient::healthy_services(client, &name).await;
            told(answer, instances, consul_failure)
        }
        ConsulCall::Get(key) => told(ConsulClient::kv_get(client, &key).await, Outcome::Bytes, consul_failure),
        ConsulCall::Put(key, value) => {
            let answer = ConsulClient::kv_put(client, &key, &value).await;
            told(answer, Outcome::Flag, consul_failure)
        }
    }
}

/// Calls a Consul that answers this.
pub(super) fn consul(call: ConsulCall, token: Option<&str>, answer: Answer) -> (Vec<Sent>, Outcome) {
    block_on(async {
        let server = Server::start(Some(answer)).await;
        let client = ConsulClient::http(&server.address.to_string(), token, LONG);
        let outcome = soon(ask_consul(&client, call)).await.unwrap_or_else(Outcome::Failed);
        (server.requests(), outcome)
    })
}

/// Calls a Consul that is not there.
pub(super) fn no_agent() -> Outcome {
    block_on(async {
        let client = ConsulClient::http(&nobody().await.to_string(), None, LONG);
        eventually(ask_consul(&client, ConsulCall::Get("key".to_owned()))).await
    })
}

/// Calls an etcd that says nothing.
pub(super) fn silent_etcd() -> Outcome {
    block_on(async {
        let server = Server::start(None).await;
        let client = EtcdClient::http(vec![server.address.to_string()], SHORT);
        soon(ask_etcd(&client, EtcdCall::Get("key".to_owned())))
            .await
            .unwrap_or_else(Outcome::Failed)
    })
}

/// Calls a Consul that says nothing.
pub(super) fn silent_consul() -> Outcome {
    block_on(async {
        let server = Server::start(None).await;
        let client = ConsulClient::http(&server.address.to_string(), None, SHORT);
        soon(ask_consul(&client, ConsulCall::Get("key".to_owned())))
            .await
            .unwrap_or_else(Outcome::Failed)
    })
}

/// Several systems as a script wants them.
async fn discovery(parts: Parts) -> UnifiedDiscovery {
    let mut discovery = UnifiedDiscovery::new();
    if let Some((prefix, services)) = parts.etcd {
        let client = EtcdClient::new(Vec::new());
        let registry = EtcdServiceRegistry::new(EtcdClient::clone(&client), &prefix);
        for (service, address) in services {
            let _ = EtcdServiceRegistry::register(&registry, &service, &address).await;
        }
        discovery = UnifiedDiscovery::with_etcd_client(discovery, client, &prefix);
    }
    if parts.broken {
        let client = ConsulClient::http(&nobody().await.to_string(), None, LONG);
        discovery = UnifiedDiscovery::with_consul_client(discovery, client);
    } else if let Some(instances) = parts.consul {
        let client = ConsulClient::new("");
        for instance in instances {
            let config = memory::config(instance, Vec::new(), None);
            let _ = ConsulClient::register_service(&client, config).await;
        }
        discovery = UnifiedDiscovery::with_consul_client(discovery, client);
    }
    if let Some(records) = parts.dns {
        discovery = UnifiedDiscovery::with_dns_client(discovery, memory::zone(records));
    }
    discovery
}

/// Asks all of them.
pub(super) fn unified(parts: Parts, service: &str) -> (Vec<String>, Vec<System>) {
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

/// Asks all of them for addresses alone.
pub(super) fn merged(parts: Parts, service: &str) -> Vec<String> {
    block_on(async {
        let discovery = discovery(parts).await;
        sorted(UnifiedDiscovery::discover(&discovery, service).await)
    })
}
