//! A distributed system is a set of independent machines that looks like one.
//! This crate models why we build them, what we wrongly assume, and how they fail.

use rand::Rng;
use std::pin::Pin;
use std::time::{Duration, Instant};

pub struct DistributedSystem {
    pub nodes: Vec<Node>,
    pub network: NetworkSimulator,
}

pub struct Node {
    pub id: String,
    pub state: NodeState,
}

#[derive(Clone, Debug, PartialEq)]
pub enum NodeState {
    Healthy,
    Degraded,
    Failed,
    Partitioned,
}

pub mod distribution_reasons {
    pub const SCALABILITY: &str = "Handle more load by adding nodes";
    pub const AVAILABILITY: &str = "Survive node failures";
    pub const LATENCY: &str = "Serve users from nearby locations";
    pub const DATA_LOCALITY: &str = "Legal requirements for data location";
    pub const RESOURCE_SHARING: &str = "Share expensive resources";
}

#[derive(Debug, Clone)]
pub enum DistributedChallenge {
    NetworkPartition,
    ClockSkew,
    ProcessCrash,
    MessageLoss,
    MessageDelay,
    MessageReorder,
    MessageDuplication,
}

/// Each method refutes one of the eight classic false assumptions.
pub struct Fallacies;

impl Fallacies {
    pub fn network_is_reliable() -> &'static str {
        "Networks fail: packets are lost, connections drop, routers fail"
    }

    pub fn latency_is_zero() -> &'static str {
        "Network latency varies from microseconds (local) to hundreds of ms (global)"
    }

    pub fn bandwidth_is_infinite() -> &'static str {
        "Bandwidth is limited; large data transfers take time"
    }

    pub fn network_is_secure() -> &'static str {
        "Networks can be compromised; encryption and authentication are needed"
    }

    pub fn topology_doesnt_change() -> &'static str {
        "Network topology changes: nodes join/leave, routes change"
    }

    pub fn one_administrator() -> &'static str {
        "Distributed systems span multiple administrative domains"
    }

    pub fn transport_cost_is_zero() -> &'static str {
        "Serialization, network transport, and deserialization have costs"
    }

    pub fn network_is_homogeneous() -> &'static str {
        "Networks have different protocols, speeds, and characteristics"
    }
}

#[derive(Debug, Clone)]
pub enum FailureMode {
    Partial(Vec<String>),

    Byzantine {
        node_id: String,
        behavior: ByzantineBehavior,
    },

    FailStop {
        node_id: String,
    },
}

#[derive(Debug, Clone)]
pub enum ByzantineBehavior {
    SendWrongData,
    SendConflictingMessages,
    SelectivelyRespond,
    Impersonate,
}

#[derive(Debug)]
pub enum NetworkError {
    PacketLost,
    Timeout,
    Partitioned,
    ConnectionRefused,
}

pub struct NetworkSimulator {
    pub packet_loss_rate: f64,
    pub min_latency_ms: u64,
    pub max_latency_ms: u64,
    pub partition_probability: f64,
}

impl NetworkSimulator {
    pub fn reliable() -> Self {
        Self {
            packet_loss_rate: 0.0,
            min_latency_ms: 0,
            max_latency_ms: 0,
            partition_probability: 0.0,
        }
    }

    pub fn unreliable() -> Self {
        Self {
            packet_loss_rate: 0.1,
            min_latency_ms: 10,
            max_latency_ms: 500,
            partition_probability: 0.05,
        }
    }

    /// Loses the message, or delivers it after a random delay.
    pub async fn send_message<T>(&self, msg: T) -> Result<T, NetworkError> {
        let latency = self.draw_fate()?;
        if !latency.is_zero() {
            tokio::time::sleep(latency).await;
        }
        Ok(msg)
    }

    // Synchronous, because the thread's generator must not cross an await.
    fn draw_fate(&self) -> Result<Duration, NetworkError> {
        let mut rng = rand::thread_rng();
        if rng.r#gen::<f64>() < self.packet_loss_rate {
            return Err(NetworkError::PacketLost);
        }
        if rng.r#gen::<f64>() < self.partition_probability {
            return Err(NetworkError::Partitioned);
        }
        let max = self.max_latency_ms.max(self.min_latency_ms);
        let millis = rng.gen_range(self.min_latency_ms..=max);
        Ok(Duration::from_millis(millis))
    }
}

pub struct FailureDetector {
    pub timeout: Duration,
    pub heartbeat_interval: Duration,
    pub suspicion_threshold: u32,
}

impl FailureDetector {
    pub fn new(timeout_ms: u64) -> Self {
        Self {
            timeout: Duration::from_millis(timeout_ms),
            heartbeat_interval: Duration::from_millis(timeout_ms / 3),
            suspicion_threshold: 3,
        }
    }

    pub async fn is_node_alive(&self, _node_id: &str, last_heartbeat: Instant) -> bool {
        last_heartbeat.elapsed() < self.timeout
    }
}

pub struct PartialFailureHandler {
    pub retry_count: u32,
    pub backoff_base_ms: u64,
}

impl Default for PartialFailureHandler {
    fn default() -> Self {
        Self::new()
    }
}

impl PartialFailureHandler {
    pub fn new() -> Self {
        Self {
            retry_count: 3,
            backoff_base_ms: 100,
        }
    }

    /// Makes up to `retry_count` attempts (at least one), doubling the pause between them.
    pub async fn with_retry<F, T, E>(&self, mut f: F) -> Result<T, E>
    where
        F: FnMut() -> Pin<Box<dyn Future<Output = Result<T, E>> + Send>>,
    {
        let mut pause = self.backoff_base_ms;
        for _ in 1..self.retry_count {
            if let Ok(value) = f().await {
                return Ok(value);
            }
            tokio::time::sleep(Duration::from_millis(pause)).await;
            pause = pause.saturating_mul(2);
        }
        f().await
    }
}
