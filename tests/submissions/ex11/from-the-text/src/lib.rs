//! A replicated store that shows the CAP trade-offs.

use std::collections::{HashMap, HashSet};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CapProperty {
    Consistency,
    Availability,
    PartitionTolerance,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CapClassification {
    CP,
    AP,
    CA,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[allow(non_camel_case_types)]
pub enum PacelcBehavior {
    PC_EC,
    PA_EL,
    PC_EL,
    PA_EC,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ConsistencyLevel {
    Eventual,
    Session,
    Causal,
    Sequential,
    Linearizable,
}

#[derive(Debug, Clone)]
pub struct QuorumConfig {
    pub n: u32,
    pub w: u32,
    pub r: u32,
}

pub struct ClientSession {
    guarantees: SessionGuarantees,
    last_written: HashMap<String, u64>,
    last_read: HashMap<String, u64>,
}

#[derive(Debug)]
pub struct SessionGuarantees {
    pub read_your_writes: bool,
    pub monotonic_reads: bool,
    pub monotonic_writes: bool,
}

#[derive(Debug, thiserror::Error)]
pub enum CapError {
    #[error("Quorum not met: needed {needed}, got {got}")]
    QuorumNotMet { needed: u32, got: u32 },
    #[error("Partition detected")]
    PartitionUnavailable,
}

impl QuorumConfig {
    pub fn is_strongly_consistent(&self) -> bool {
        u64::from(self.w) + u64::from(self.r) > u64::from(self.n)
    }

    pub fn strong(n: u32) -> Self {
        let majority = n / 2 + 1;
        Self {
            n,
            w: majority,
            r: majority,
        }
    }

    pub fn available(n: u32) -> Self {
        Self { n, w: 1, r: 1 }
    }
}

#[derive(Debug, Clone)]
pub struct WriteResult {
    pub version: u64,
    pub acks: u32,
}

#[derive(Debug, Clone)]
pub struct ReadResult {
    pub value: Option<Vec<u8>>,
    pub version: u64,
}

#[derive(Debug, Clone)]
pub struct ConsistencyCheck {
    pub consistent: bool,
}

#[derive(Debug, Clone)]
struct Versioned {
    version: u64,
    value: Vec<u8>,
}

#[derive(Debug, Default)]
pub struct SimulatedNode {
    data: HashMap<String, Versioned>,
    side: bool,
}

pub struct CapSimulator {
    nodes: HashMap<String, SimulatedNode>,
    classification: CapClassification,
    quorum: QuorumConfig,
    client: String,
    clock: u64,
}

impl CapSimulator {
    pub fn new(num_nodes: u32, classification: CapClassification) -> Self {
        let quorum = match classification {
            CapClassification::AP => QuorumConfig::available(num_nodes),
            _ => QuorumConfig::strong(num_nodes),
        };
        Self {
            nodes: (1..=num_nodes)
                .map(|i| (format!("node-{i}"), SimulatedNode::default()))
                .collect(),
            classification,
            quorum,
            client: "node-1".into(),
            clock: 0,
        }
    }

    pub fn with_quorum(mut self, config: QuorumConfig) -> Self {
        self.quorum = config;
        self
    }

    pub fn connect(&mut self, node: &str) {
        self.client = node.to_owned();
    }

    /// Replaces any earlier cut. The client stays on its node.
    pub async fn create_partition(&mut self, nodes: Vec<String>) {
        for (name, node) in &mut self.nodes {
            node.side = nodes.contains(name);
        }
    }

    /// Reunites the nodes; the last write of each key wins.
    pub async fn heal_partition(&mut self) {
        let mut merged: HashMap<String, Versioned> = HashMap::new();
        for (key, entry) in self.nodes.values().flat_map(|n| &n.data) {
            if merged.get(key).is_none_or(|m| m.version < entry.version) {
                merged.insert(key.clone(), entry.clone());
            }
        }
        for node in self.nodes.values_mut() {
            node.side = false;
            node.data = merged.clone();
        }
    }

    pub async fn write(&mut self, key: &str, value: Vec<u8>) -> Result<WriteResult, CapError> {
        let acks = self.require(self.quorum.w)?;
        self.clock += 1;
        let version = self.clock;
        self.replicate(key, &Versioned { version, value });
        Ok(WriteResult { version, acks })
    }

    /// Weak levels take what the client's side has; strong ones must meet every write quorum.
    pub async fn read(
        &mut self,
        key: &str,
        level: ConsistencyLevel,
    ) -> Result<ReadResult, CapError> {
        let overlap = (self.nodes.len() as u32 + 1).saturating_sub(self.quorum.w.max(1));
        let needed = match level {
            ConsistencyLevel::Eventual => 1,
            ConsistencyLevel::Session | ConsistencyLevel::Causal => self.quorum.r,
            ConsistencyLevel::Sequential | ConsistencyLevel::Linearizable => {
                self.quorum.r.max(overlap)
            }
        };
        self.require(needed)?;
        let newest = self
            .reachable()
            .filter_map(|n| n.data.get(key))
            .max_by_key(|e| e.version)
            .cloned();
        if let Some(entry) = &newest {
            self.replicate(key, entry);
        }
        Ok(ReadResult {
            version: newest.as_ref().map_or(0, |e| e.version),
            value: newest.map(|e| e.value),
        })
    }

    pub async fn check_consistency(&self, key: &str) -> ConsistencyCheck {
        let values: HashSet<_> = self
            .nodes
            .values()
            .map(|n| n.data.get(key).map(|e| &e.value))
            .collect();
        ConsistencyCheck {
            consistent: values.len() <= 1,
        }
    }

    fn client_side(&self) -> Option<bool> {
        self.nodes.get(&self.client).map(|n| n.side)
    }

    fn reachable(&self) -> impl Iterator<Item = &SimulatedNode> {
        let side = self.client_side();
        self.nodes.values().filter(move |n| Some(n.side) == side)
    }

    fn replicate(&mut self, key: &str, entry: &Versioned) {
        let side = self.client_side();
        for node in self.nodes.values_mut().filter(|n| Some(n.side) == side) {
            node.data.insert(key.to_owned(), entry.clone());
        }
    }

    /// Counts the reachable nodes, or refuses. AP gives up its quorum rather than fail.
    fn require(&self, needed: u32) -> Result<u32, CapError> {
        let got = self.reachable().count() as u32;
        match self.classification {
            CapClassification::AP if got > 0 => Ok(got),
            CapClassification::CA if got < self.nodes.len() as u32 => {
                Err(CapError::PartitionUnavailable)
            }
            _ if got < needed.max(1) => Err(CapError::QuorumNotMet { needed, got }),
            _ => Ok(got),
        }
    }
}

impl ClientSession {
    pub fn new(guarantees: SessionGuarantees) -> Self {
        Self {
            guarantees,
            last_written: HashMap::new(),
            last_read: HashMap::new(),
        }
    }

    pub async fn write(
        &mut self,
        sim: &mut CapSimulator,
        key: &str,
        value: Vec<u8>,
    ) -> Result<WriteResult, CapError> {
        if self.guarantees.monotonic_writes {
            for (earlier, &version) in &self.last_written {
                if sim.read(earlier, ConsistencyLevel::Eventual).await?.version < version {
                    return Err(CapError::PartitionUnavailable);
                }
            }
        }
        let result = sim.write(key, value).await?;
        self.last_written.insert(key.to_owned(), result.version);
        Ok(result)
    }

    pub async fn read(
        &mut self,
        sim: &mut CapSimulator,
        key: &str,
    ) -> Result<ReadResult, CapError> {
        let result = sim.read(key, ConsistencyLevel::Session).await?;
        let behind =
            |seen: &HashMap<String, u64>| seen.get(key).is_some_and(|&v| result.version < v);
        if (self.guarantees.read_your_writes && behind(&self.last_written))
            || (self.guarantees.monotonic_reads && behind(&self.last_read))
        {
            return Err(CapError::PartitionUnavailable);
        }
        self.last_read.insert(key.to_owned(), result.version);
        Ok(result)
    }
}
