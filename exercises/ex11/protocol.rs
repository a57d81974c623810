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

/// Returns the name of a node.
pub fn name_of(node: u32) -> String {
    format!("node-{node}")
}

/// Returns whether `nodes` are some of `size` nodes, but not all. A node may be listed twice.
pub fn is_side(nodes: &[u32], size: u32) -> bool {
    let listed = (1..=size).filter(|node| nodes.contains(node)).count();
    nodes.iter().all(|node| (1..=size).contains(node)) && (1..size as usize).contains(&listed)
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
        /// Heals the partition, if there is one.
        fn heal() => "sim.heal_partition().await;";
        /// Writes a value through a node.
        fn write(node: u32, key: String, value: Vec<u8>) -> Result<(), Refusal> =>
            "sim.connect(\"node-{node}\"); sim.write({key:?}, vec!{value:?}).await.map(drop)";
        /// Writes through a node, under a key that no step reads. Returns `needed` and `got`, if the
        /// result is `QuorumNotMet`.
        fn quorum_error(node: u32) -> Option<(u32, u32)> =>
            "sim.connect(\"node-{node}\"); sim.write(\"other\", vec![0]).await // (needed, got) of QuorumNotMet";
        /// Connects the client to a node.
        fn connect(node: u32) => "sim.connect(\"node-{node}\");";
        /// Writes a value through the client's current node.
        fn write_here(key: String, value: Vec<u8>) -> Result<(), Refusal> =>
            "sim.write({key:?}, vec!{value:?}).await.map(drop)";
        /// Reads a value through the client's current node.
        fn read_here(key: String, level: Level) -> Found => "sim.read({key:?}, {level:?}).await.map(|r| r.value)";
        /// Writes `count` times through a node, under `keys` keys in turn. Counts the refusals.
        fn write_many(node: u32, count: u16, keys: u16) -> usize => {
            let call = format!("sim.write(&format!(\"busy{{}}\", i % {keys}), i.to_le_bytes().into()).await");
            format!("sim.connect(\"node-{node}\"); for i in 0..{count} {{ {call}; }} // errors")
        };
        /// Makes a strong read of each key of `write_many`, and counts the stale answers.
        fn read_many(node: u32) -> usize =>
            "sim.connect(\"node-{node}\"); sim.read(key, Linearizable).await // stale answers among the `busy` keys";
        /// Like `survey` for each key of `write_many`, but counts the stale answers.
        fn survey_many() -> usize =>
            "sim.read(key, Eventual).await // stale `busy` keys on each node, cut off after strong reads";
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
