//! The protocol of EX11: one simulator and its client sessions.
//!
//! Nodes are numbered from 1. Version numbers are unspecified, so the driver reports only their
//! order and the write that they identify.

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
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// Too few nodes are reachable for a write.
    QuorumNotMet {
        /// The write quorum.
        needed: u32,
        /// The number of reachable nodes.
        got: u32,
    },
    /// A write is refused because of a partition.
    PartitionUnavailable,
    /// A read returned an error, whose kind is unspecified.
    Refused,
    /// The script has not created the simulator or the session.
    NotCreated,
}

/// The version of a key that `check_consistency` reports for a replica.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReplicaVersion {
    /// The replica is not listed.
    Unlisted,
    /// Version 0.
    Zero,
    /// The version of the write of this value.
    VersionOf(Vec<u8>),
    /// A version that no write of the key has.
    Unknown,
}

/// The `versions` of a `ConsistencyCheck`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listing {
    /// The number of listed replicas, whatever their names.
    pub replicas: usize,
    /// The version at each node, from node 1 on.
    pub versions: Vec<ReplicaVersion>,
}

/// Mirrors `QuorumConfig`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quorums {
    /// The number of nodes.
    pub n: u32,
    /// The size of a write quorum.
    pub w: u32,
    /// The size of a read quorum.
    pub r: u32,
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

/// Formats node names as Rust expressions.
fn names(nodes: &[u32]) -> String {
    let mut expressions = Vec::new();
    for node in nodes {
        expressions.push(format!("{:?}.into()", name_of(*node)));
    }
    expressions.join(", ")
}

runner::protocol! {
    /// Operations on a simulator. Steps are skipped until it has been created.
    pub trait Systems {
        /// Creates a simulator with explicit quorums.
        fn simulate(kind: Kind, n: u32, w: u32, r: u32) => "let mut sim = CapSimulator::new({n}, CapClassification::{kind:?}).with_quorum(QuorumConfig {{ n: {n}, w: {w}, r: {r} }});";
        /// Creates a simulator with default quorums.
        fn simulate_plain(kind: Kind, n: u32) => "let mut sim = CapSimulator::new({n}, CapClassification::{kind:?});";
        /// Separates `nodes` from the rest. Skipped if a side is empty or a node is unknown.
        fn partition(nodes: Vec<u32>) => { format!("sim.create_partition(vec![{}]).await;", names(nodes)) };
        /// Moves the client. Skipped if the node is unknown.
        fn connect(node: u32) => { format!("sim.connect({:?});", name_of(*node)) };
        /// Heals the partition.
        fn heal() => "sim.heal_partition().await;";
        /// Writes a value and returns `acks`.
        fn write(key: String, value: Vec<u8>) -> Result<u32, Refusal> => "sim.write({key:?}, vec!{value:?}).await.map(|done| done.acks)";
        /// Writes many numbered keys. Returns how many writes are acknowledged.
        fn write_many(count: u32) -> u32 => "/* for each key from \"0\" until \"{count}\" */ sim.write(key, vec![0]).await /* the number of successes */";
        /// Reads many numbered keys. Returns how many have no value.
        fn count_absent(count: u32) -> u32 => "/* for each key from \"0\" until \"{count}\" */ sim.read(key, ConsistencyLevel::Eventual).await /* the number of keys without a value */";
        /// Writes a value and returns whether its version exceeds all earlier ones.
        fn write_version(key: String, value: Vec<u8>) -> Result<bool, Refusal> => "sim.write({key:?}, vec!{value:?}).await.map(|done| done.version > highest_version_so_far)";
        /// Reads a value.
        fn read(key: String, level: Level) -> Result<Option<Vec<u8>>, Refusal> => "sim.read({key:?}, ConsistencyLevel::{level:?}).await.map(|found| found.value)";
        /// Returns whether a read reports the version of its value, or 0 without a value.
        fn read_version(key: String, level: Level) -> Result<bool, Refusal> => "sim.read({key:?}, ConsistencyLevel::{level:?}).await.map(|found| found.version == version_of(found.value))";
        /// Returns whether all replicas have the same version of a key.
        fn is_consistent(key: String) -> bool => "sim.check_consistency({key:?}).await.consistent";
        /// Returns the version of a key at each replica.
        fn versions(key: String) -> Listing => "sim.check_consistency({key:?}).await.versions";
        /// Returns the PACELC class.
        fn pacelc() -> String => "sim.pacelc()";

        /// Creates a session, which later steps name by its slot.
        fn new_session(slot: u8, guarantees: Guarantees) => "let mut s{slot} = ClientSession::new(Session{guarantees:?});";
        /// Writes through a session and returns `acks`.
        fn session_write(slot: u8, key: String, value: Vec<u8>) -> Result<u32, Refusal> => "s{slot}.write(&mut sim, {key:?}, vec!{value:?}).await.map(|done| done.acks)";
        /// Reads through a session.
        fn session_read(slot: u8, key: String, level: Level) -> Result<Option<Vec<u8>>, Refusal> => "s{slot}.read(&mut sim, {key:?}, ConsistencyLevel::{level:?}).await.map(|found| found.value)";
        /// Writes and reads many numbered keys through a session, and ignores the results.
        fn session_use_keys(slot: u8, count: u32) => "for key in (0..{count}).map(|i| i.to_string()) {{ let _ = s{slot}.write(&mut sim, &key, vec![0]).await; let _ = s{slot}.read(&mut sim, &key, ConsistencyLevel::Eventual).await; }}";

        /// Returns whether the quorums overlap.
        fn overlaps(n: u32, w: u32, r: u32) -> bool => "QuorumConfig {{ n: {n}, w: {w}, r: {r} }}.is_strongly_consistent()";
        /// Returns the strong quorums of `n` nodes.
        fn strong(n: u32) -> Quorums => "QuorumConfig::strong({n})";
        /// Returns the available quorums of `n` nodes.
        fn available(n: u32) -> Quorums => "QuorumConfig::available({n})";
        /// Returns the initials of a classification's properties, in alphabetical order.
        fn properties(kind: Kind) -> String => "CapClassification::{kind:?}.properties()";
        /// Returns whether the level `a` is below the level `b`.
        fn is_weaker(a: Level, b: Level) -> bool => "ConsistencyLevel::{a:?} < ConsistencyLevel::{b:?}";
    }
}
