//! A simulated network with partitions, message loss, corruption and latency.

use crate::latency::{LatencyRule, chance};
use crate::node::{NodeId, matches_route};
use crate::sync::lock;
use rand::{Rng, SeedableRng, rngs::StdRng};
use std::collections::HashSet;
use std::sync::Mutex;
use std::time::{Duration, Instant};

/// Settings that apply to all messages.
#[derive(Debug, Clone)]
pub struct NetworkConfig {
    /// The latency before jitter and rules are applied.
    pub base_latency: Duration,
    /// The maximum random deviation from `base_latency`, in either direction.
    pub jitter: Duration,
    /// The probability that a message is dropped, from 0 to 1.
    pub base_drop_rate: f64,
    /// The bandwidth in bytes per second, or `None` for no limit.
    pub bandwidth: Option<u64>,
}

impl Default for NetworkConfig {
    fn default() -> Self {
        Self {
            base_latency: Duration::from_millis(1),
            jitter: Duration::from_micros(100),
            base_drop_rate: 0.0,
            bandwidth: None,
        }
    }
}

/// Two groups of nodes that cannot reach each other.
#[derive(Debug, Clone)]
pub struct NetworkPartition {
    /// The nodes on side A.
    pub group_a: HashSet<NodeId>,
    /// The nodes on side B.
    pub group_b: HashSet<NodeId>,
    /// The blocked directions.
    pub partition_type: PartitionType,
    /// How long the partition lasts after `created_at`, or `None` if it never expires.
    pub duration: Option<Duration>,
    /// The start time of the partition.
    pub created_at: Instant,
}

/// The directions that a partition blocks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PartitionType {
    /// Both directions.
    Bidirectional,
    /// From A to B.
    AsymmetricAtoB,
    /// From B to A.
    AsymmetricBtoA,
}

/// A rule that drops or corrupts matching messages.
#[derive(Debug, Clone)]
pub struct DropRule {
    /// The sender, any if `None`.
    pub from: Option<NodeId>,
    /// The receiver, any if `None`.
    pub to: Option<NodeId>,
    /// The probability that a message is dropped, from 0 to 1.
    pub drop_rate: f64,
    /// The probability that a message is corrupted if not dropped, from 0 to 1.
    pub corrupt_rate: f64,
}

/// Why a message did not arrive.
#[derive(Debug, thiserror::Error)]
pub enum NetworkError {
    /// There is a partition between the nodes.
    #[error("Network partition: {from} cannot reach {to}")]
    Partitioned {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
    },
    /// The message was dropped.
    #[error("Packet dropped")]
    Dropped,
    /// The message was corrupted.
    #[error("Packet corrupted")]
    Corrupted,
    /// Delivery timed out.
    #[error("Timeout")]
    Timeout,
}

/// A rule and the ID of the fault that installed it, if any.
#[derive(Debug)]
struct InstalledRule<T> {
    rule: T,
    fault: Option<String>,
}

#[derive(Debug)]
struct State {
    partitions: Vec<InstalledRule<NetworkPartition>>,
    latencies: Vec<InstalledRule<LatencyRule>>,
    drops: Vec<InstalledRule<DropRule>>,
    rng: StdRng,
}

/// The network between the nodes of a simulation.
#[derive(Debug)]
pub struct NetworkSimulator {
    config: NetworkConfig,
    state: Mutex<State>,
}

impl NetworkSimulator {
    /// Creates a network with no partitions or rules. Uses a random seed if `seed` is `None`.
    pub fn new(config: NetworkConfig, seed: Option<u64>) -> Self {
        let state = State {
            partitions: Vec::new(),
            latencies: Vec::new(),
            drops: Vec::new(),
            rng: StdRng::seed_from_u64(seed.unwrap_or_else(rand::random)),
        };
        Self {
            config,
            state: Mutex::new(state),
        }
    }

    /// Adds a partition.
    pub async fn partition(&self, partition: NetworkPartition) {
        self.cut(partition, None);
    }

    /// Ends all partitions.
    pub async fn heal_all(&self) {
        lock(&self.state).partitions.clear();
    }

    /// Removes expired partitions.
    pub async fn heal_expired(&self) {
        let now = Instant::now();
        lock(&self.state).partitions.retain(|cut| cut.rule.is_active(now));
    }

    /// Adds a latency rule.
    pub async fn add_latency(&self, rule: LatencyRule) {
        self.delay(rule, None);
    }

    /// Adds a drop rule.
    pub async fn add_drop_rule(&self, rule: DropRule) {
        self.lose(rule, None);
    }

    /// Simulates delivery: waits for the latency and transfer time, then returns the message.
    ///
    /// # Errors
    ///
    /// Fails if the message is blocked by a partition, dropped or corrupted.
    pub async fn send<M: Clone>(&self, from: &NodeId, to: &NodeId, message: M) -> Result<M, NetworkError> {
        let latency = {
            let mut state = lock(&self.state);
            state.pass(&self.config, from, to)?;
            state.latency(&self.config, from, to)
        };
        let bytes = size_of_val(&message) as f64;
        let transfer = self.config.bandwidth.map_or(Duration::ZERO, |rate| {
            Duration::try_from_secs_f64(bytes / rate as f64).unwrap_or(Duration::MAX)
        });
        let all = latency.saturating_add(transfer);
        if !all.is_zero() {
            tokio::time::sleep(all).await;
        }
        Ok(message)
    }

    /// Returns whether no active partition blocks messages from `from` to `to`.
    pub async fn can_communicate(&self, from: &NodeId, to: &NodeId) -> bool {
        lock(&self.state).connects(from, to)
    }

    /// Samples the latency of one message.
    pub async fn get_latency(&self, from: &NodeId, to: &NodeId) -> Duration {
        lock(&self.state).latency(&self.config, from, to)
    }

    pub(crate) fn cut(&self, rule: NetworkPartition, fault: Option<String>) {
        lock(&self.state).partitions.push(InstalledRule { rule, fault });
    }

    pub(crate) fn delay(&self, rule: LatencyRule, fault: Option<String>) {
        lock(&self.state).latencies.push(InstalledRule { rule, fault });
    }

    pub(crate) fn lose(&self, rule: DropRule, fault: Option<String>) {
        lock(&self.state).drops.push(InstalledRule { rule, fault });
    }

    /// Removes the partitions and rules installed by `fault`.
    pub(crate) fn undo(&self, fault: &str) {
        let mut state = lock(&self.state);
        state.partitions.retain(|cut| cut.fault.as_deref() != Some(fault));
        state.latencies.retain(|rule| rule.fault.as_deref() != Some(fault));
        state.drops.retain(|rule| rule.fault.as_deref() != Some(fault));
    }
}

impl State {
    fn connects(&self, from: &NodeId, to: &NodeId) -> bool {
        let now = Instant::now();
        !self.partitions.iter().any(|cut| cut.rule.separates(from, to, now))
    }

    /// Applies partitions and drop rules to one message. Returns `Ok` if it is delivered.
    fn pass(&mut self, config: &NetworkConfig, from: &NodeId, to: &NodeId) -> Result<(), NetworkError> {
        if !self.partitions.is_empty() && !self.connects(from, to) {
            return Err(NetworkError::Partitioned {
                from: from.clone(),
                to: to.clone(),
            });
        }
        if chance(config.base_drop_rate, &mut self.rng) {
            return Err(NetworkError::Dropped);
        }
        for InstalledRule { rule, .. } in &self.drops {
            if !matches_route(&rule.from, &rule.to, from, to) {
                continue;
            }
            if chance(rule.drop_rate, &mut self.rng) {
                return Err(NetworkError::Dropped);
            }
            if chance(rule.corrupt_rate, &mut self.rng) {
                return Err(NetworkError::Corrupted);
            }
        }
        Ok(())
    }

    fn latency(&mut self, config: &NetworkConfig, from: &NodeId, to: &NodeId) -> Duration {
        let least = config.base_latency.saturating_sub(config.jitter);
        let most = config.base_latency.saturating_add(config.jitter);
        let mut latency = self.rng.gen_range(least..=most);
        for InstalledRule { rule, .. } in &self.latencies {
            latency = latency.saturating_add(rule.delay(from, to, &mut self.rng));
        }
        latency
    }
}

impl NetworkPartition {
    fn is_active(&self, now: Instant) -> bool {
        // If the end time overflows `Instant`, the partition never expires.
        let end = self.duration.and_then(|duration| self.created_at.checked_add(duration));
        end.is_none_or(|end| now < end)
    }

    fn separates(&self, from: &NodeId, to: &NodeId, now: Instant) -> bool {
        let a_to_b = self.group_a.contains(from) && self.group_b.contains(to);
        let b_to_a = self.group_b.contains(from) && self.group_a.contains(to);
        let cut = match self.partition_type {
            PartitionType::Bidirectional => a_to_b || b_to_a,
            PartitionType::AsymmetricAtoB => a_to_b,
            PartitionType::AsymmetricBtoA => b_to_a,
        };
        cut && self.is_active(now)
    }
}
