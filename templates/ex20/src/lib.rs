//! EX20: distributed systems fundamentals: fallacies, failures, an unreliable network, failure
//! detection and retries.
//!
//! Replace each `todo!()`. Do not change the names and types of this interface. The requirements
//! are in the statement. You may add private fields to `NetworkSimulator`, `FailureDetector` and
//! `PartialFailureHandler`, and split the code into several modules, provided that you re-export
//! everything here.

use std::future::Future;
use std::pin::Pin;
use std::time::{Duration, Instant};

/// Independent computers that appear to their users as one.
pub struct DistributedSystem {
    /// The computers.
    pub nodes: Vec<Node>,
    /// The network between them.
    pub network: NetworkSimulator,
}

/// A computer.
pub struct Node {
    /// Its name.
    pub id: String,
    /// Its state.
    pub state: NodeState,
}

/// The health of a node.
#[derive(Clone, Debug, PartialEq)]
pub enum NodeState {
    /// The node works correctly.
    Healthy,
    /// The node responds, but not always correctly.
    Degraded,
    /// The node has stopped.
    Failed,
    /// The node is running but unreachable.
    Partitioned,
}

/// Reasons to distribute a system. Replace these empty strings.
pub mod distribution_reasons {
    /// Handling more load.
    pub const SCALABILITY: &str = "";
    /// Surviving failures.
    pub const AVAILABILITY: &str = "";
    /// Serving users from nearby.
    pub const LATENCY: &str = "";
    /// Keeping data where the law requires.
    pub const DATA_LOCALITY: &str = "";
    /// Sharing expensive resources.
    pub const RESOURCE_SHARING: &str = "";
}

/// A difficulty of distributed systems.
#[derive(Debug, Clone)]
pub enum DistributedChallenge {
    /// Some nodes cannot reach others.
    NetworkPartition,
    /// Clocks disagree.
    ClockSkew,
    /// A process stops in the middle of its work.
    ProcessCrash,
    /// A message never arrives.
    MessageLoss,
    /// A message arrives late.
    MessageDelay,
    /// Messages arrive out of order.
    MessageReorder,
    /// A message arrives twice.
    MessageDuplication,
}

/// The eight fallacies. Each function is named after a fallacy and describes the reality.
pub struct Fallacies;

impl Fallacies {
    /// Fallacy 1: the network is reliable.
    pub fn network_is_reliable() -> &'static str {
        todo!()
    }

    /// Fallacy 2: latency is zero.
    pub fn latency_is_zero() -> &'static str {
        todo!()
    }

    /// Fallacy 3: bandwidth is infinite.
    pub fn bandwidth_is_infinite() -> &'static str {
        todo!()
    }

    /// Fallacy 4: the network is secure.
    pub fn network_is_secure() -> &'static str {
        todo!()
    }

    /// Fallacy 5: topology does not change.
    pub fn topology_doesnt_change() -> &'static str {
        todo!()
    }

    /// Fallacy 6: there is one administrator.
    pub fn one_administrator() -> &'static str {
        todo!()
    }

    /// Fallacy 7: transport cost is zero.
    pub fn transport_cost_is_zero() -> &'static str {
        todo!()
    }

    /// Fallacy 8: the network is homogeneous.
    pub fn network_is_homogeneous() -> &'static str {
        todo!()
    }
}

/// A failure and the nodes that it affects.
#[derive(Debug, Clone)]
pub enum FailureMode {
    /// These nodes stop while the others continue.
    Partial(Vec<String>),
    /// A node behaves arbitrarily.
    Byzantine {
        /// The affected node.
        node_id: String,
        /// Its behavior.
        behavior: ByzantineBehavior,
    },
    /// A node stops permanently, and the others can detect it.
    FailStop {
        /// The affected node.
        node_id: String,
    },
}

/// The behavior of a Byzantine node.
#[derive(Debug, Clone)]
pub enum ByzantineBehavior {
    /// Sends false data.
    SendWrongData,
    /// Tells different nodes different things.
    SendConflictingMessages,
    /// Responds to some nodes only.
    SelectivelyRespond,
    /// Poses as another node.
    Impersonate,
}

/// An unreliable network. Rates are probabilities from 0 to 1.
pub struct NetworkSimulator {
    /// The fraction of messages that are lost.
    pub packet_loss_rate: f64,
    /// The shortest latency.
    pub min_latency_ms: u64,
    /// The longest latency.
    pub max_latency_ms: u64,
    /// The fraction of messages that meet a partition.
    pub partition_probability: f64,
}

impl NetworkSimulator {
    /// Creates a network with no loss, partitions or latency.
    pub fn reliable() -> Self {
        todo!()
    }

    /// Creates an unreliable network (R4).
    pub fn unreliable() -> Self {
        todo!()
    }

    /// Sends a message and returns it once it has arrived (R4, R5).
    pub async fn send_message<T>(&self, msg: T) -> Result<T, NetworkError> {
        let _ = msg;
        todo!()
    }
}

/// The reason a message did not arrive.
#[derive(Debug)]
pub enum NetworkError {
    /// The message was lost.
    PacketLost,
    /// The message did not arrive in time.
    Timeout,
    /// There is no path between the two nodes.
    Partitioned,
    /// Nothing is listening at the destination.
    ConnectionRefused,
}

/// Considers a node dead when it has been silent for too long.
pub struct FailureDetector {
    /// A node that has been silent for less than this is alive.
    pub timeout: Duration,
    /// The interval between two heartbeats of a live node.
    pub heartbeat_interval: Duration,
    /// The number of heartbeats that fit into the timeout.
    pub suspicion_threshold: u32,
}

impl FailureDetector {
    /// Creates a detector that expects three heartbeats per `timeout_ms` (R6).
    pub fn new(timeout_ms: u64) -> Self {
        let _ = timeout_ms;
        todo!()
    }

    /// Returns whether a node last heard from at `last_heartbeat` is considered alive (R6).
    pub async fn is_node_alive(&self, node_id: &str, last_heartbeat: Instant) -> bool {
        let _ = (node_id, last_heartbeat);
        todo!()
    }
}

/// Retries when part of the system does not respond.
pub struct PartialFailureHandler {
    /// The total number of calls.
    pub retry_count: u32,
    /// The delay after the first failure, in milliseconds.
    pub backoff_base_ms: u64,
}

impl PartialFailureHandler {
    /// Creates a handler with three calls and a base delay of 100 ms (R7).
    pub fn new() -> Self {
        todo!()
    }

    /// Calls the operation until it succeeds, with increasing delays (R7, R8).
    pub async fn with_retry<F, T, E>(&self, mut f: F) -> Result<T, E>
    where
        F: FnMut() -> Pin<Box<dyn Future<Output = Result<T, E>> + Send>>,
    {
        let _ = f();
        todo!()
    }
}

// Extensions. The statement says whether they count.

impl NetworkSimulator {
    /// Sends a message and waits at most `limit` for it (R10).
    pub async fn send_with_timeout<T>(&self, msg: T, limit: Duration) -> Result<T, NetworkError> {
        let _ = (msg, limit);
        todo!()
    }
}

impl DistributedSystem {
    /// Applies a failure to the nodes that it names (R11).
    pub fn inject(&mut self, failure: &FailureMode) {
        let _ = failure;
        todo!()
    }

    /// Sends a message from one node to another (R12).
    pub async fn send<T>(&self, from: &str, to: &str, msg: T) -> Result<T, NetworkError> {
        let _ = (from, to, msg);
        todo!()
    }
}
