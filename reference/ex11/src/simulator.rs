//! Replicas of a key-value store, a client that talks to one of them, and a network that may be
//! split in two.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use crate::{CapClassification, CapError, ConsistencyLevel, PacelcBehavior, QuorumConfig};

/// The result of a successful write.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WriteResult {
    /// The assigned version, greater than that of any earlier write.
    pub version: u64,
}

/// The result of a successful read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReadResult {
    /// The value, if there is one.
    pub value: Option<Vec<u8>>,
    /// The value's version, or 0 if the key is absent.
    pub version: u64,
}

/// A comparison of one key's value across all replicas.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConsistencyCheck {
    /// Whether all replicas have the same value, or all have none.
    pub consistent: bool,
}

/// A replica's data: maps each key to `(version, value)`.
type SimulatedNode = HashMap<String, (u64, Vec<u8>)>;

/// A simulated system. Its nodes are `node-1` to `node-n`.
#[derive(Debug)]
pub struct CapSimulator {
    nodes: BTreeMap<String, SimulatedNode>,
    classification: CapClassification,
    quorum: QuorumConfig,
    /// One side of the partition, if there is one.
    split: Option<BTreeSet<String>>,
    /// The node that the client is connected to.
    client: String,
    /// The version of the latest write.
    clock: u64,
}

impl CapSimulator {
    /// Creates an unpartitioned system with the client connected to `node-1`.
    pub fn new(num_nodes: u32, classification: CapClassification) -> Self {
        let quorum = match classification {
            CapClassification::CP | CapClassification::CA => QuorumConfig::majorities(num_nodes),
            CapClassification::AP => QuorumConfig {
                n: num_nodes,
                w: 1,
                r: 1,
            },
        };
        Self {
            nodes: (1..=num_nodes)
                .map(|number| (format!("node-{number}"), SimulatedNode::new()))
                .collect(),
            classification,
            quorum,
            split: None,
            client: "node-1".to_owned(),
            clock: 0,
        }
    }

    /// Sets the quorum sizes.
    #[must_use]
    pub fn with_quorum(mut self, config: QuorumConfig) -> Self {
        self.quorum = config;
        self
    }

    /// Returns the PACELC class. The CAP classification determines the behavior during a partition,
    /// and quorum overlap determines it otherwise.
    pub fn pacelc(&self) -> PacelcBehavior {
        match (self.classification, self.quorum.is_strongly_consistent()) {
            (CapClassification::AP, true) => PacelcBehavior::PA_EC,
            (CapClassification::AP, false) => PacelcBehavior::PA_EL,
            (CapClassification::CP | CapClassification::CA, true) => PacelcBehavior::PC_EC,
            (CapClassification::CP | CapClassification::CA, false) => PacelcBehavior::PC_EL,
        }
    }

    /// Partitions `nodes` from the rest, replacing any existing partition, and connects the client
    /// to the first node listed.
    pub async fn create_partition(&mut self, nodes: Vec<String>) {
        if let Some(first) = nodes.first() {
            self.client.clone_from(first);
        }
        self.split = Some(nodes.into_iter().collect());
    }

    /// Connects the client to `node` without changing the partition.
    pub fn connect(&mut self, node: &str) {
        node.clone_into(&mut self.client);
    }

    /// Ends the partition: all replicas take the latest version of each key.
    pub async fn heal_partition(&mut self) {
        self.split = None;
        let mut latest = SimulatedNode::new();
        for (key, (version, value)) in self.nodes.values().flatten() {
            if latest.get(key).is_none_or(|(known, _)| known < version) {
                latest.insert(key.clone(), (*version, value.clone()));
            }
        }
        for node in self.nodes.values_mut() {
            node.clone_from(&latest);
        }
    }

    /// Writes to all nodes that the client can reach.
    ///
    /// # Errors
    ///
    /// Returns [`CapError::QuorumNotMet`] if a CP system lacks a write quorum, or
    /// [`CapError::PartitionUnavailable`] if a CA system is partitioned. A failed write changes
    /// nothing.
    pub async fn write(&mut self, key: &str, value: Vec<u8>) -> Result<WriteResult, CapError> {
        self.admit(self.quorum.w)?;
        self.clock += 1;
        let side = self.side();
        for name in &side {
            if let Some(node) = self.nodes.get_mut(name) {
                node.insert(key.to_owned(), (self.clock, value.clone()));
            }
        }
        Ok(WriteResult { version: self.clock })
    }

    /// Returns the latest value of `key` among the nodes that the client can reach.
    ///
    /// # Errors
    ///
    /// Fails like [`Self::write`], but uses the read quorum. A CP system requires that quorum only
    /// at [`ConsistencyLevel::Sequential`] or stronger.
    pub async fn read(&mut self, key: &str, level: ConsistencyLevel) -> Result<ReadResult, CapError> {
        let needed = if level >= ConsistencyLevel::Sequential {
            self.quorum.r
        } else {
            1
        };
        self.admit(needed)?;
        let side = self.side();
        let found = side.iter().filter_map(|name| self.nodes.get(name)?.get(key));
        Ok(match found.max_by_key(|(version, _)| *version) {
            Some((version, value)) => ReadResult {
                value: Some(value.clone()),
                version: *version,
            },
            None => ReadResult {
                value: None,
                version: 0,
            },
        })
    }

    /// Compares the value of `key` on all replicas, regardless of any partition.
    pub async fn check_consistency(&self, key: &str) -> ConsistencyCheck {
        let value = |node: &SimulatedNode| node.get(key).map(|(_, value)| value.clone());
        let distinct: BTreeSet<_> = self.nodes.values().map(value).collect();
        ConsistencyCheck {
            consistent: distinct.len() <= 1,
        }
    }

    /// The nodes that the client can reach.
    fn side(&self) -> Vec<String> {
        let is_near = |name: &&String| match &self.split {
            Some(split) => split.contains(*name) == split.contains(&self.client),
            None => true,
        };
        self.nodes.keys().filter(is_near).cloned().collect()
    }

    /// Checks that the system can serve an operation with a quorum of `needed` nodes.
    fn admit(&self, needed: u32) -> Result<(), CapError> {
        let got = count(&self.side());
        match self.classification {
            CapClassification::CP if got < needed => Err(CapError::QuorumNotMet { needed, got }),
            CapClassification::CA if (got as usize) < self.nodes.len() => Err(CapError::PartitionUnavailable),
            CapClassification::CP | CapClassification::AP | CapClassification::CA => Ok(()),
        }
    }
}

/// Returns the number of nodes in `side`. It always fits, since the cluster size is a `u32`.
fn count(side: &[String]) -> u32 {
    u32::try_from(side.len()).unwrap_or(u32::MAX)
}
