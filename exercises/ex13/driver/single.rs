//! Single nodes: a cluster of one, an uninitialized node and a stopped node.

use super::cluster::{STEP, read_metrics, set_request};
use super::{Driver, TIMEOUT, answered, outcome, set_up};
use ex13::{MemStorage, RaftNode, Router};
use ex13_protocol::{InvalidConfig, Metrics, Reply};
use openraft::Config;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

/// Creates a single-node cluster and waits for its election.
async fn new(id: u64) -> RaftNode {
    let node = set_up("new", RaftNode::new(id, Config::default())).await;
    let given_up = Instant::now() + TIMEOUT;
    while !node.is_leader() && Instant::now() < given_up {
        sleep(STEP).await;
    }
    node
}

pub(super) fn lone(driver: &mut Driver, id: u64) -> Metrics {
    driver.runtime.block_on(async {
        let node = new(id).await;
        sleep(STEP).await;
        read_metrics(&node)
    })
}

pub(super) fn lone_write(driver: &mut Driver, key: &str, value: Vec<u8>) -> Vec<Reply> {
    driver.runtime.block_on(async {
        let (node, other) = (new(1).await, new(1).await);
        let written = outcome(node.client_write(set_request(key, value)), Some(1), answered).await;
        let read = outcome(node.client_read(key), Some(1), Reply::Value).await;
        let elsewhere = outcome(other.client_read(key), Some(1), Reply::Value).await;
        vec![written, read, elsewhere]
    })
}

pub(super) fn uninitialized(driver: &mut Driver, id: u64) -> (Metrics, [Reply; 2]) {
    driver.runtime.block_on(async {
        let started = RaftNode::start(id, Config::default(), &Router::new(), MemStorage::new()).await;
        let node = started.expect("`start` fails");
        sleep(Duration::from_secs(3)).await;
        let write = node.client_write(set_request("key", vec![1]));
        let reply = outcome(write, None, answered).await;
        let read = outcome(node.client_read("key"), None, Reply::Value).await;
        (read_metrics(&node), [reply, read])
    })
}

fn invalid_config(how: InvalidConfig) -> Config {
    let mut config = Config::default();
    match how {
        InvalidConfig::MinElectionTimeoutAboveMax => config.election_timeout_min = config.election_timeout_max + 1,
        InvalidConfig::HeartbeatAboveElectionTimeout => config.heartbeat_interval = config.election_timeout_max + 1,
        InvalidConfig::EqualElectionTimeouts => config.election_timeout_min = config.election_timeout_max,
        InvalidConfig::ZeroMaxPayloadEntries => config.max_payload_entries = 0,
    }
    config
}

pub(super) fn start_misconfigured(driver: &mut Driver, how: InvalidConfig) -> bool {
    driver.runtime.block_on(async {
        let router = Router::new();
        let starting = RaftNode::start(1, invalid_config(how), &router, MemStorage::new());
        !matches!(timeout(TIMEOUT, starting).await, Ok(Err(_)))
    })
}

pub(super) fn configure(driver: &mut Driver) -> bool {
    let made = driver
        .runtime
        .block_on(async { timeout(TIMEOUT, RaftNode::new(1, Config::default())).await });
    matches!(made, Ok(Ok(_)))
}

pub(super) fn misconfigure(driver: &mut Driver, how: InvalidConfig) -> bool {
    let config = invalid_config(how);
    let made = driver
        .runtime
        .block_on(async { timeout(TIMEOUT, RaftNode::new(1, config)).await });
    // A timeout is not a refusal.
    !matches!(made, Ok(Err(_)))
}

pub(super) fn ask_stopped(driver: &mut Driver) -> Vec<Reply> {
    driver.runtime.block_on(async {
        let node = new(1).await;
        outcome(node.client_write(set_request("key", vec![1])), None, answered).await;
        outcome(node.client_read("key"), None, Reply::Value).await;
        let _ = node.shutdown().await;
        let stopped_at = Instant::now();
        let written = outcome(node.client_write(set_request("key", vec![1])), None, answered).await;
        let read = outcome(node.client_read("key"), None, Reply::Value).await;
        if stopped_at.elapsed() >= Duration::from_millis(500) {
            return vec![Reply::TimedOut];
        }
        vec![written, read]
    })
}
