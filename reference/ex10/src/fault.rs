//! Faults that a scenario can inject.

use crate::latency::LatencyConfig;
use crate::network::PartitionType;
use crate::node::NodeId;
use std::collections::BTreeSet;
use std::time::Duration;

/// A fault to inject.
#[derive(Debug, Clone)]
pub struct FaultSpec {
    /// The ID used to remove the fault.
    pub id: String,
    /// The kind of fault.
    pub fault_type: FaultType,
    /// The affected nodes.
    pub target: FaultTarget,
    /// How long the fault lasts. With `None`, it lasts until removed.
    pub duration: Option<Duration>,
    /// How likely the injection is, from 0 to 1.
    pub probability: f64,
}

/// The kind of a fault.
#[derive(Debug, Clone)]
pub enum FaultType {
    /// Partitions the first target node from the other targets.
    NetworkPartition(PartitionType),
    /// Delays messages sent by the targets.
    NetworkLatency(LatencyConfig),
    /// Drops messages sent by the targets with this probability.
    NetworkDrop(f64),
    /// Simulates a crash: the failpoint named by the fault ID returns an error.
    ProcessCrash,
    /// Simulates a paused process: the failpoint named by the fault ID returns an error.
    ProcessPause,
    /// Simulates a full disk: the failpoint named by the fault ID returns an error.
    DiskFull,
    /// Simulates a slow disk: the failpoint named by the fault ID sleeps for this duration.
    DiskSlow(Duration),
    /// Simulates a shortage of this many bytes: the failpoint named by the fault ID returns an
    /// error.
    MemoryPressure(u64),
    /// Simulates losing this fraction of the CPU (0 to 1): the failpoint named by the fault ID
    /// sleeps for that fraction of 10 ms.
    CpuThrottle(f64),
    /// Offsets the targets' clocks by this many milliseconds.
    ClockSkew(i64),
}

/// The nodes affected by a fault.
#[derive(Debug, Clone)]
pub enum FaultTarget {
    /// One node.
    Node(NodeId),
    /// A list of nodes.
    Nodes(Vec<NodeId>),
    /// A random sample of the nodes named in the scenario.
    Random {
        /// The sample size.
        count: usize,
    },
    /// All nodes named in the scenario.
    All,
}

impl FaultTarget {
    /// Returns the nodes that this target lists explicitly.
    pub(crate) fn named(&self) -> Vec<NodeId> {
        match self {
            Self::Node(node) => vec![node.clone()],
            Self::Nodes(nodes) => nodes.clone(),
            Self::Random { .. } | Self::All => Vec::new(),
        }
    }

    /// Resolves the target to a list of nodes. `Random` and `All` select from `known`.
    pub(crate) fn resolve(&self, known: &BTreeSet<NodeId>, rng: &mut rand::rngs::StdRng) -> Vec<NodeId> {
        match self {
            Self::Random { count } => {
                let all: Vec<NodeId> = known.iter().cloned().collect();
                let chosen = rand::seq::index::sample(rng, all.len(), (*count).min(all.len()));
                chosen.into_iter().map(|place| all[place].clone()).collect()
            }
            Self::All => known.iter().cloned().collect(),
            named => named.named(),
        }
    }
}
