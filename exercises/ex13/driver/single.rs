//! Single nodes: a cluster of one, an uninitialized node and a stopped node.

use std::time::Duration;

use ex13::{MemStorage, RaftNode, Router};
use ex13_protocol::{InvalidConfig, Metrics, Reply, UninitializedNode};
use openraft::Config;
use tokio::time::{Instant, sleep, timeout};

use super::metrics::read_metrics;
use super::replies::{read_once, set_request, set_up, write_once};
use super::{IDLE_TIME, POLL_INTERVAL, TIMEOUT};

/// The ID of a node whose ID does not matter.
const NODE_ID: u64 = 1;
/// The time within which a stopped node must refuse a write and a read.
const REFUSAL_TIME: Duration = Duration::from_millis(500);

/// Creates a single-node cluster and waits for its election.
async fn new_leader(id: u64) -> RaftNode {
    let node = set_up("new", RaftNode::new(id, Config::default())).await;

    let deadline = Instant::now() + TIMEOUT;
    while !node.is_leader() && Instant::now() < deadline {
        sleep(POLL_INTERVAL).await;
    }
    node
}

/// Returns the metrics of a single-node cluster after its election.
pub(super) async fn lone(id: u64) -> Metrics {
    let node = new_leader(id).await;
    sleep(POLL_INTERVAL).await;
    read_metrics(&node)
}

/// Writes to a single-node cluster, then reads `key` there and in another such cluster.
pub(super) async fn lone_write(key: &str, value: Vec<u8>) -> Vec<Reply> {
    let node = new_leader(NODE_ID).await;
    let unrelated_node = new_leader(NODE_ID).await;

    let write = write_once(&node, set_request(key, value), Some(NODE_ID)).await;
    let read = read_once(&node, key, Some(NODE_ID)).await;
    let unrelated_read = read_once(&unrelated_node, key, Some(NODE_ID)).await;
    vec![write, read, unrelated_read]
}

/// Starts a node outside any cluster, and queries the node after several election timeouts.
pub(super) async fn uninitialized(id: u64) -> UninitializedNode {
    let started = RaftNode::start(id, Config::default(), &Router::new(), MemStorage::new()).await;
    let node = started.expect("`start` fails");
    sleep(IDLE_TIME).await;

    let write = write_once(&node, set_request("key", vec![1]), None).await;
    let read = read_once(&node, "key", None).await;
    let metrics = read_metrics(&node);
    UninitializedNode { metrics, write, read }
}

/// Returns the default configuration with one `mistake`.
fn invalid_config(mistake: InvalidConfig) -> Config {
    let mut config = Config::default();
    let longest_timeout = config.election_timeout_max;
    match mistake {
        InvalidConfig::MinElectionTimeoutAboveMax => config.election_timeout_min = longest_timeout + 1,
        InvalidConfig::HeartbeatAboveElectionTimeout => config.heartbeat_interval = longest_timeout + 1,
        InvalidConfig::EqualElectionTimeouts => config.election_timeout_min = longest_timeout,
        InvalidConfig::ZeroMaxPayloadEntries => config.max_payload_entries = 0,
    }
    config
}

/// Returns whether `new` accepts the default configuration.
pub(super) async fn configure() -> bool {
    let created = timeout(TIMEOUT, RaftNode::new(NODE_ID, Config::default())).await;
    matches!(created, Ok(Ok(_)))
}

/// Returns whether `new` accepts an invalid configuration. A timeout is not a refusal.
pub(super) async fn misconfigure(mistake: InvalidConfig) -> bool {
    let creating = RaftNode::new(NODE_ID, invalid_config(mistake));
    let is_refused = matches!(timeout(TIMEOUT, creating).await, Ok(Err(_)));
    !is_refused
}

/// Returns whether `start` accepts an invalid configuration. A timeout is not a refusal.
pub(super) async fn start_misconfigured(mistake: InvalidConfig) -> bool {
    let router = Router::new();
    let starting = RaftNode::start(NODE_ID, invalid_config(mistake), &router, MemStorage::new());
    let is_refused = matches!(timeout(TIMEOUT, starting).await, Ok(Err(_)));
    !is_refused
}

/// Returns the replies of a node to a write and a read after `shutdown`, or only `TimedOut` if the
/// replies are slow.
pub(super) async fn ask_stopped() -> Vec<Reply> {
    // A node that has served the same requests before might answer from a cache.
    let node = new_leader(NODE_ID).await;
    write_once(&node, set_request("key", vec![1]), None).await;
    read_once(&node, "key", None).await;

    let _ = node.shutdown().await;
    let stopped_at = Instant::now();
    let write = write_once(&node, set_request("key", vec![1]), None).await;
    let read = read_once(&node, "key", None).await;

    if stopped_at.elapsed() >= REFUSAL_TIME {
        return vec![Reply::TimedOut];
    }
    vec![write, read]
}
