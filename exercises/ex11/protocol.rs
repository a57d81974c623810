//! The protocol of EX11: one simulator and a client session.
//!
//! Nodes are numbered from 1. Each read and write follows a call that connects the client to a
//! node, so no step depends on the side on which a partition leaves the client.

use std::fmt;

use runner::errors::ErrorVariant;
use serde::{Deserialize, Serialize};

/// Mirrors `CapClassification`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Kind {
    /// Consistent under partitions.
    CP,
    /// Available under partitions.
    AP,
    /// Without partitions.
    CA,
}

/// A consistency level.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Level {
    /// The weakest.
    Eventual,
    /// One client.
    Session,
    /// Causes first.
    Causal,
    /// One order.
    Sequential,
    /// The strongest.
    Linearizable,
}

/// The reason why an operation failed.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// The call has returned an error.
    Refused(ErrorVariant),
    /// The script has not created the node or the session.
    NotCreated,
}

impl fmt::Debug for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Refused(error) => write!(f, "{error:?}"),
            Self::NotCreated => f.write_str("/* not called */"),
        }
    }
}

/// The result of a read.
pub type Found = Result<Option<Vec<u8>>, Refusal>;

/// Mirrors `QuorumConfig`.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quorums {
    /// The number of nodes.
    pub n: u32,
    /// The size of a write quorum.
    pub w: u32,
    /// The size of a read quorum.
    pub r: u32,
}

impl fmt::Debug for Quorums {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { n, w, r } = self;
        write!(f, "QuorumConfig {{ n: {n}, w: {w}, r: {r} }}")
    }
}

/// Mirrors `SessionGuarantees`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Guarantees {
    /// No read is older than the session's last write of that key.
    pub read_your_writes: bool,
    /// No read is older than the session's earlier reads of that key.
    pub monotonic_reads: bool,
    /// No write is made on a side that lacks an earlier write of the session.
    pub monotonic_writes: bool,
}

/// The `value` of a write that has no bytes.
pub const EMPTY: u8 = u8::MAX;

/// Returns the bytes that a write of `value` stores.
pub fn bytes_of(value: u8) -> Vec<u8> {
    if value == EMPTY { Vec::new() } else { vec![value] }
}

/// Returns the name of a node.
pub fn name_of(node: u32) -> String {
    format!("node-{node}")
}

/// Returns whether `nodes` are some of `size` nodes, but not all, each listed once.
pub fn is_side(nodes: &[u32], size: u32) -> bool {
    let listed = (1..=size).filter(|node| nodes.contains(node)).count();
    listed == nodes.len() && (1..size as usize).contains(&listed)
}

runner::protocol! {
    /// Operations on a simulator. Steps are skipped until it has been created.
    pub trait Systems {
        /// Creates a simulator with explicit quorums.
        fn simulate(kind: Kind, n: u32, w: u32, r: u32) =>
            "let mut sim = CapSimulator::new({n}, {kind:?}); \
            sim = sim.with_quorum(QuorumConfig {{ n: {n}, w: {w}, r: {r} }});";
        /// Creates a simulator with default quorums.
        fn simulate_plain(kind: Kind, n: u32) => "let mut sim = CapSimulator::new({n}, {kind:?});";
        /// Separates `nodes` from the rest. Skipped unless [`is_side`].
        fn partition(nodes: Vec<u32>) => {
            let names: Vec<String> = nodes.iter().copied().map(name_of).collect();
            format!("sim.create_partition(vec!{names:?}).await;")
        };
        /// Heals the partition. Skipped if there is none.
        fn heal() => "sim.heal_partition().await;";
        /// Writes the [`bytes_of`] a value through a node.
        fn write(node: u32, key: String, value: u8) -> Result<(), Refusal> => { format!("sim.connect(\"node-{node}\"); sim.write({key:?}, vec!{:?}).await.map(drop)", bytes_of(*value)) };
        /// Connects the client to a node.
        fn connect(node: u32) => "sim.connect(\"node-{node}\");";
        /// Writes the [`bytes_of`] a value through the client's current node.
        fn write_here(key: String, value: u8) -> Result<(), Refusal> => {
            format!("sim.write({key:?}, vec!{:?}).await.map(drop)", bytes_of(*value))
        };
        /// Reads a value through the client's current node.
        fn read_here(key: String, level: Level) -> Found => "sim.read({key:?}, {level:?}).await.map(|r| r.value)";
        /// Writes `count` times through a node, under a key that no step reads.
        fn write_many(node: u32, count: u16) => "sim.connect(\"node-{node}\"); for _ in 0..{count} {{ sim.write(\"busy\", vec![0]).await; }}";
        /// Reads a value through a node.
        fn read(node: u32, key: String, level: Level) -> Found => "sim.connect(\"node-{node}\"); sim.read({key:?}, {level:?}).await.map(|r| r.value)";
        /// Reads a key through each node, so that reads may repair the replicas, and then returns
        /// the answer of each node when it is isolated. Skipped during a partition.
        fn survey(key: String) -> Vec<Found> =>
            "sim.read({key:?}, Eventual).await // on each node, cut off after strong reads";
        /// Returns whether all replicas agree on a key.
        fn is_consistent(key: String) -> bool => "sim.check_consistency({key:?}).await.consistent";
        /// Returns the PACELC class.
        fn pacelc() -> String => "sim.pacelc()";

        /// Creates the session.
        fn new_session(guarantees: Guarantees) => "let mut session = ClientSession::new(Session{guarantees:?});";
        /// Writes through the session.
        fn session_write(node: u32, key: String, value: u8) -> Result<(), Refusal> => "sim.connect(\"node-{node}\"); session.write(&mut sim, {key:?}, vec![{value}]).await.map(drop)";
        /// Reads through the session.
        fn session_read(node: u32, key: String, level: Level) -> Found => "sim.connect(\"node-{node}\"); session.read(&mut sim, {key:?}, {level:?}).await.map(|r| r.value)";

        /// Returns whether the quorums overlap.
        fn overlaps(n: u32, w: u32, r: u32) -> bool => "QuorumConfig {{ n: {n}, w: {w}, r: {r} }}.is_strongly_consistent()";
        /// Returns the strong quorums of `n` nodes.
        fn strong(n: u32) -> Quorums => "QuorumConfig::strong({n})";
        /// Returns the available quorums of `n` nodes.
        fn available(n: u32) -> Quorums => "QuorumConfig::available({n})";
    }
    refusal = is_refusal;
}

/// Returns whether the last step finds nothing, or is a read that the system may refuse.
fn is_refusal(script: &[Step], responses: &[Response]) -> Option<bool> {
    let is_ap = matches!(script.first()?, Step::simulate_plain { kind: Kind::AP, .. });
    match (script.last()?, responses.last()?) {
        (Step::read { level, .. } | Step::read_here { level, .. }, _) if is_ap && *level != Level::Eventual => {
            Some(true)
        }
        (_, Response::survey(answers)) => Some(answers.iter().all(|answer| *answer == Ok(None))),
        _ => None,
    }
}
