//! Heartbeat-based failure detection.

use std::time::{Duration, Instant};

/// Considers a node dead when it has sent no heartbeat for too long.
///
/// In an asynchronous network a slow node looks like a dead one, so such a detector is at best
/// *eventually* accurate (Chandra and Toueg, *Unreliable Failure Detectors for Reliable Distributed
/// Systems*, 1996). A longer timeout gives fewer false positives but slower detection.
#[derive(Debug)]
pub struct FailureDetector {
    /// The time without a heartbeat before a node is considered dead.
    pub timeout: Duration,
    /// The expected time between heartbeats.
    pub heartbeat_interval: Duration,
    /// The number of heartbeats that fit into the timeout.
    pub suspicion_threshold: u32,
}

impl FailureDetector {
    /// Creates a detector with a threshold of three heartbeats, spaced `timeout_ms / 3` apart.
    pub fn new(timeout_ms: u64) -> Self {
        Self {
            timeout: Duration::from_millis(timeout_ms),
            heartbeat_interval: Duration::from_millis(timeout_ms) / 3,
            suspicion_threshold: 3,
        }
    }

    /// Returns whether `last_heartbeat` is recent enough. The same limit applies to all nodes.
    pub async fn is_node_alive(&self, _node_id: &str, last_heartbeat: Instant) -> bool {
        last_heartbeat.elapsed() < self.timeout
    }
}
