//! Clients that choose among several servers.

use super::tasks::{create, list, titled};
use super::{Client, config, start};
use ex08::{Connection, GrpcClient, GrpcClientConfig, LoadBalancingStrategy, RetryPolicy};
use ex08_protocol::Balance;
use runner::aio::Runtime;
use runner::schedule::{Raced, Schedule};
use std::net::TcpListener;

/// Returns the configuration of a round-robin client of `endpoints`.
pub(super) fn client_config(endpoints: Vec<String>) -> GrpcClientConfig {
    GrpcClientConfig {
        endpoints,
        load_balancing: LoadBalancingStrategy::RoundRobin,
        connection_pool_size: 2,
        connect_timeout_ms: 8000,
        request_timeout_ms: 8000,
        retry_policy: RetryPolicy {
            max_retries: 3,
            initial_backoff_ms: 100,
            max_backoff_ms: 5000,
            backoff_multiplier: 2.0,
            retryable_codes: vec![tonic::Code::Unavailable],
        },
    }
}

/// Returns the configuration of a client that chooses among `endpoints` by `strategy`.
fn balancing_config(strategy: Balance, endpoints: &[String]) -> GrpcClientConfig {
    let mut config = client_config(endpoints.to_vec());
    config.load_balancing = match strategy {
        Balance::RoundRobin => LoadBalancingStrategy::RoundRobin,
        Balance::Random => LoadBalancingStrategy::Random,
        Balance::LeastConnections => LoadBalancingStrategy::LeastConnections,
        Balance::WeightedRoundRobin(weights) => LoadBalancingStrategy::WeightedRoundRobin(weights),
    };
    config
}

/// Opens `count` listeners, so that a client may connect eagerly. Returns them with their URLs.
pub(super) fn listen(count: u8) -> (Vec<TcpListener>, Vec<String>) {
    let mut listeners = Vec::new();
    let mut endpoints = Vec::new();
    for _ in 0..count {
        let listener = TcpListener::bind("127.0.0.1:0").expect("the loopback");
        let address = listener.local_addr().expect("an address");
        listeners.push(listener);
        endpoints.push(format!("http://{address}"));
    }
    (listeners, endpoints)
}

/// Returns the position among `endpoints` of the server that `connection` names.
fn server_of(connection: &Connection, endpoints: &[String]) -> Option<usize> {
    endpoints.iter().position(|endpoint| endpoint == connection.endpoint())
}

/// Acquires two connections at once from a client of two servers. Returns the chosen servers.
pub(super) fn race_acquire(runtime: &Runtime, strategy: Balance, schedule: Schedule) -> Raced<Option<usize>> {
    let (_listeners, endpoints) = listen(2);
    let connected = runtime.block_on(GrpcClient::<()>::connect(balancing_config(strategy, &endpoints)));
    let client = connected.as_ref().ok();

    let acquire = move || async move { client.map(GrpcClient::acquire) };
    let connections = runtime.race(schedule, acquire, acquire);
    connections.map(|connection| server_of(&connection?, &endpoints))
}

/// Acquires `count` connections, and returns the server of each. `held` gives in turn the number of
/// later choices during which a connection stays in use.
pub(super) async fn balance(strategy: Balance, servers: u8, count: u16, held: Vec<u8>) -> Option<Vec<u8>> {
    let (_listeners, endpoints) = listen(servers);
    let config = balancing_config(strategy, &endpoints);
    let client = GrpcClient::<Client>::connect(config).await.ok()?;

    let mut in_use: Vec<(u16, Connection)> = Vec::new();
    let mut chosen = Vec::new();
    for (turn, held_turns) in (0..count).zip(held.iter().cycle()) {
        in_use.retain(|(last_turn, _)| *last_turn >= turn);

        let connection = client.acquire();
        let server = server_of(&connection, &endpoints)?;
        chosen.push(server as u8);

        let last_turn = turn + u16::from(*held_turns);
        in_use.push((last_turn, connection));
    }
    Some(chosen)
}

/// Makes `calls` calls through a round-robin client of two servers. Each call creates a task whose
/// title is the endpoint of its connection. Returns how many tasks with its own name each server
/// has.
pub(super) async fn spread(calls: u8) -> Vec<u32> {
    let mut addresses = Vec::new();
    for _ in 0..2 {
        addresses.push(start(config()).await);
    }
    let endpoints: Vec<String> = addresses.iter().map(|address| format!("http://{address}")).collect();
    let Ok(client) = GrpcClient::<Client>::connect(client_config(endpoints.clone())).await else {
        return Vec::new();
    };

    for _ in 0..calls {
        let connection = client.acquire();
        let request = titled(connection.endpoint().to_owned());
        let _ = create(Client::new(connection.channel()), request).await;
    }

    let mut counts = Vec::new();
    for (address, endpoint) in addresses.into_iter().zip(endpoints) {
        let count = match list(super::client(address)).await {
            Ok(tasks) => tasks.iter().filter(|task| task.title == endpoint).count() as u32,
            Err(_) => u32::MAX,
        };
        counts.push(count);
    }
    counts
}
