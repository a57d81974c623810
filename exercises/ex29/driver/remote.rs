//! Calls the HTTP clients of etcd and Consul, each time with a new stand-in server.

use std::time::Duration;

use ex29::{ConsulClient, EtcdClient};
use ex29_protocol::{Answer, ConsulCall, Downtime, EtcdCall, HttpRequest, Outcome};
use runner::{block_on, trace};

use super::convert::{self, consul_outcome, done, etcd_outcome, sorted};
use super::http::{Server, closed_port};
use super::timeouts::{LONG_TIMEOUT, SHORT_TIMEOUT, await_bounded, await_retries, await_timeout};

/// The body with which etcd reports that `key` has the value `yes`.
const KEY_IS_YES: &str = r#"{"kvs":[{"key":"a2V5","value":"eWVz"}],"count":"1"}"#;

/// Makes `call` on an etcd client.
async fn call_etcd(client: &EtcdClient, call: EtcdCall) -> Outcome {
    let result = match call {
        EtcdCall::Put(key, value) => EtcdClient::put(client, &key, &value).await.map(done),
        EtcdCall::LeasePut(key, value, lease) => {
            EtcdClient::put_with_lease(client, &key, &value, lease).await.map(done)
        }
        EtcdCall::Get(key) => EtcdClient::get(client, &key).await.map(Outcome::Value),
        EtcdCall::Prefix(prefix) => {
            let entries = EtcdClient::get_prefix(client, &prefix).await;
            entries.map(sorted).map(Outcome::Pairs)
        }
        EtcdCall::Delete(key) => EtcdClient::delete(client, &key).await.map(Outcome::Flag),
        EtcdCall::Grant(ttl) => EtcdClient::grant_lease(client, ttl).await.map(Outcome::Id),
        EtcdCall::KeepAlive(lease) => EtcdClient::keep_alive(client, lease).await.map(done),
        EtcdCall::Revoke(lease) => EtcdClient::revoke_lease(client, lease).await.map(done),
    };
    etcd_outcome(result)
}

/// Makes `call` on a Consul client.
async fn call_consul(client: &ConsulClient, call: ConsulCall) -> Outcome {
    let result = match call {
        ConsulCall::Register(instance, tags, check) => {
            let config = convert::service_config(instance, tags, check.map(convert::health_check));
            ConsulClient::register_service(client, config).await.map(done)
        }
        ConsulCall::Deregister(id) => ConsulClient::deregister_service(client, &id).await.map(done),
        ConsulCall::Healthy(name) => {
            let services = ConsulClient::healthy_services(client, &name).await;
            services.map(convert::sorted_instances).map(Outcome::Instances)
        }
        ConsulCall::Get(key) => ConsulClient::kv_get(client, &key).await.map(Outcome::Bytes),
        ConsulCall::Put(key, value) => ConsulClient::kv_put(client, &key, &value).await.map(Outcome::Flag),
    };
    consul_outcome(result)
}

/// Calls an etcd server that responds with `answer`. Returns its requests and the call's outcome.
pub(super) fn call_etcd_server(call: EtcdCall, answer: Answer) -> (Vec<HttpRequest>, Outcome) {
    block_on(async {
        let server = Server::start(Some(answer)).await;
        let client = EtcdClient::http(vec![server.address.clone()], LONG_TIMEOUT);

        let outcome = await_bounded(call_etcd(&client, call)).await;
        (server.requests(), outcome.unwrap_or_else(Outcome::Failed))
    })
}

/// Calls a Consul agent that responds with `answer`. Returns its requests and the call's outcome.
pub(super) fn call_consul_server(call: ConsulCall, token: Option<&str>, answer: Answer) -> (Vec<HttpRequest>, Outcome) {
    block_on(async {
        let server = Server::start(Some(answer)).await;
        let client = ConsulClient::http(&server.address, token, LONG_TIMEOUT);

        let outcome = await_bounded(call_consul(&client, call)).await;
        (server.requests(), outcome.unwrap_or_else(Outcome::Failed))
    })
}

/// Calls an etcd server that gives no response.
pub(super) fn call_etcd_during(downtime: Downtime, call: EtcdCall) -> Outcome {
    block_on(async {
        let address = start_downtime(downtime).await;
        let client = EtcdClient::http(vec![address], timeout_during(downtime));
        await_during(downtime, call_etcd(&client, call)).await
    })
}

/// Calls a Consul agent that gives no response.
pub(super) fn call_consul_during(downtime: Downtime, call: ConsulCall) -> Outcome {
    block_on(async {
        let address = start_downtime(downtime).await;
        let client = ConsulClient::http(&address, None, timeout_during(downtime));
        await_during(downtime, call_consul(&client, call)).await
    })
}

/// Returns the `host:port` of a closed port or of a new silent server.
async fn start_downtime(downtime: Downtime) -> String {
    match downtime {
        Downtime::ClosedPort | Downtime::ClosedPortWithShortTimeout => closed_port().await,
        Downtime::Silence => Server::start(None).await.address,
    }
}

/// Returns the timeout of a client that meets `downtime`.
fn timeout_during(downtime: Downtime) -> Duration {
    match downtime {
        Downtime::ClosedPort => LONG_TIMEOUT,
        Downtime::ClosedPortWithShortTimeout | Downtime::Silence => SHORT_TIMEOUT,
    }
}

/// Awaits `call` for as long as the timeout of its client makes necessary.
async fn await_during(downtime: Downtime, call: impl Future<Output = Outcome>) -> Outcome {
    match downtime {
        Downtime::ClosedPort => await_retries(call).await,
        Downtime::ClosedPortWithShortTimeout | Downtime::Silence => await_timeout(call).await,
    }
}

/// Reads a key twice through an etcd client whose endpoints are `closed_ports` closed ports, and
/// then one server per status. Returns both outcomes, and whether each server got a request.
pub(super) fn read_through_endpoints(closed_ports: u8, statuses: Vec<u16>) -> (Vec<Outcome>, Vec<bool>) {
    block_on(async {
        // The servers start first, so that none of them can take a port that must stay closed.
        let mut servers = Vec::new();
        for status in statuses {
            let answer = Answer {
                status,
                body: KEY_IS_YES.to_owned(),
                chunked: false,
            };
            servers.push(Server::start(Some(answer)).await);
        }

        let mut endpoints = Vec::new();
        for _ in 0..closed_ports {
            endpoints.push(closed_port().await);
        }
        endpoints.extend(servers.iter().map(|server| server.address.clone()));
        let client = EtcdClient::http(endpoints, LONG_TIMEOUT);

        let mut outcomes = Vec::new();
        for _ in 0..2 {
            let read = call_etcd(&client, EtcdCall::Get("key".to_owned()));
            outcomes.push(await_retries(read).await);
        }

        let mut were_contacted = Vec::new();
        for (index, server) in servers.iter().enumerate() {
            let requests = server.requests();
            were_contacted.push(!requests.is_empty());
            for request in requests {
                trace::message("client", format_args!("server{index}"), request.target);
            }
        }
        (outcomes, were_contacted)
    })
}
