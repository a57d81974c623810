//! The protocol of EX11: one simulated system, its network, and clients with sessions.
//!
//! Values are numbers; the driver turns them into bytes. Versions are free but for their order, so that the driver says only
//! whether they are what they have to be, or whose they are.

use serde::{Deserialize, Serialize};

/// What a system keeps.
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

/// Why there is no result.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// A write lacks nodes.
    Quorum {
        /// Needed.
        needed: u32,
        /// Reached.
        got: u32,
    },
    /// A write is refused because of a partition.
    Partition,
    /// A read is refused, in whichever way.
    Refused,
    /// Nobody was asked: no system or no such session was made.
    Unmade,
}

/// What a replica is said to hold of a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Holding {
    /// The replica is not listed.
    Unlisted,
    /// Version 0.
    Nothing,
    /// The version of the write of this value.
    Write(u64),
    /// A version that no write of the key has.
    Unknown,
}

/// The name of a node, from 0.
pub fn name_of(node: u8) -> String {
    format!("node-{}", u32::from(node) + 1)
}

/// The nodes of a partition: bit `k` is node `k`.
pub fn listed(nodes: u8) -> Vec<u8> {
    (0..8).filter(|k| nodes >> k & 1 == 1).collect()
}

/// The same as a student writes them.
fn names(nodes: u8) -> String {
    let names = listed(nodes)
        .into_iter()
        .map(|node| format!("{:?}.to_owned()", name_of(node)));
    names.collect::<Vec<_>>().join(", ")
}

runner::protocol! {
    /// One system and its clients. Nothing happens before they are made.
    pub trait Systems {
        /// A new system with quorums of its own.
        fn simulate(kind: Kind, n: u8, w: u8, r: u8) => "let mut sim = CapSimulator::new({n}, CapClassification::{kind:?}).with_quorum(QuorumConfig {{ n: {n}, w: {w}, r: {r} }});";
        /// A new system with the quorums that it chooses.
        fn simulate_plain(kind: Kind, n: u8) => "let mut sim = CapSimulator::new({n}, CapClassification::{kind:?});";
        /// A partition; bit `k` is `node-{k+1}`. Nothing happens if a side is empty, or if there is no such node.
        fn partition(nodes: u8) => { format!("sim.create_partition(vec![{}]).await;", names(*nodes)) };
        /// The client goes to a node, from 0. Nothing happens if there is no such node.
        fn connect(node: u8) => { format!("sim.connect({:?});", name_of(*node)) };
        /// The partition ends.
        fn heal() => "sim.heal_partition().await;";
        /// A write: how many replicas have it.
        fn write(key: String, value: u64) -> Result<u32, Refusal> => "sim.write({key:?}, {value}_u64.to_le_bytes().to_vec()).await.map(|done| done.acks)";
        /// A write: whether its version is above those of all earlier ones.
        fn write_version(key: String, value: u64) -> Result<bool, Refusal> => "sim.write({key:?}, {value}_u64.to_le_bytes().to_vec()).await.map(|done| done.version /* above all earlier ones? */)";
        /// A read: the value.
        fn read(key: String, level: Level) -> Result<Option<u64>, Refusal> => "sim.read({key:?}, ConsistencyLevel::{level:?}).await.map(|found| found.value)";
        /// A read: whether its version is that of the write of this value, or 0 without a value.
        fn read_version(key: String) -> Result<bool, Refusal> => "sim.read({key:?}, ConsistencyLevel::Eventual).await.map(|found| found.version /* that of this value? */)";
        /// Whether the replicas agree.
        fn check(key: String) -> bool => "sim.check_consistency({key:?}).await.consistent";
        /// How many replicas are listed, and what each is said to hold, from `node-1` on.
        fn versions(key: String) -> (u32, Vec<Holding>) => "sim.check_consistency({key:?}).await.versions";
        /// The system's behaviour by PACELC.
        fn pacelc() -> String => "sim.pacelc()";

        /// A new session, with guarantees.
        fn session(s: u8, own: bool, reads: bool, writes: bool) => "let mut s{s} = ClientSession::new(SessionGuarantees {{ read_your_writes: {own}, monotonic_reads: {reads}, monotonic_writes: {writes} }});";
        /// A write in a session.
        fn session_write(s: u8, key: String, value: u64) -> Result<u32, Refusal> => "s{s}.write(&mut sim, {key:?}, {value}_u64.to_le_bytes().to_vec()).await.map(|done| done.acks)";
        /// A read in a session.
        fn session_read(s: u8, key: String, level: Level) -> Result<Option<u64>, Refusal> => "s{s}.read(&mut sim, {key:?}, ConsistencyLevel::{level:?}).await.map(|found| found.value)";

        /// Whether quorums meet.
        fn meets(n: u32, w: u32, r: u32) -> bool => "QuorumConfig {{ n: {n}, w: {w}, r: {r} }}.is_strongly_consistent()";
        /// The strong quorums: n, w and r.
        fn strong(n: u32) -> (u32, u32, u32) => "QuorumConfig::strong({n})";
        /// The available quorums: n, w and r.
        fn available(n: u32) -> (u32, u32, u32) => "QuorumConfig::available({n})";
        /// The properties of a system, sorted: `A`, `C`, `P`.
        fn properties(kind: Kind) -> String => "CapClassification::{kind:?}.properties()";
        /// Whether a level is below another one.
        fn is_weaker(a: Level, b: Level) -> bool => "ConsistencyLevel::{a:?} < ConsistencyLevel::{b:?}";
    }
}
