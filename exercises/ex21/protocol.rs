//! The protocol of EX21: single-leader, multi-leader and leaderless clusters.
//!
//! Steps number nodes, leaders and keys; [`name`] gives the strings passed to the submission. The
//! leaderless cluster is called a *ring*, as in Dynamo. A write and a read are `put` and `get` with
//! a single leader, and `store` and `load` on the ring.

use std::collections::BTreeMap;
use std::fmt;

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The number of a node, a leader or a key.
pub type Slot = u16;

/// The number of the name `N1`.
const UPPER_CASE: Slot = 9001;
/// The number of the name `n1` with a trailing space.
const PADDED: Slot = 9002;
/// The number of the name `é:/n1`.
const PREFIXED: Slot = 9003;

/// The numbers of `n1` and of the names that an inexact comparison confuses with `n1`.
pub const RELATED: [Slot; 5] = [1, 10, UPPER_CASE, PADDED, PREFIXED];

/// How many followers a write waits for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mode {
    /// All.
    Synchronous,
    /// None.
    Asynchronous,
    /// This many.
    SemiSynchronous(u16),
}

/// The result of a write.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum WriteResult {
    /// `Ok(())`.
    Accepted,
    /// There is no such leader.
    NoLeader,
    /// Too few nodes are available.
    QuorumNotReached,
    /// Any other error.
    Refused,
}

impl fmt::Debug for WriteResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Accepted => "Ok(())",
            Self::NoLeader => "Err(NoLeader)",
            Self::QuorumNotReached => "Err(QuorumNotReached)",
            Self::Refused => "Err(another error)",
        })
    }
}

/// A write, and how long it took.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimedWrite {
    /// The result.
    pub result: WriteResult,
    /// The duration in milliseconds of virtual time.
    pub milliseconds: u64,
}

/// A write, and the data of the nodes when the write had returned.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObservedWrite {
    /// The result.
    pub result: WriteResult,
    /// Each node's value of the written key.
    pub copies: Copies,
}

/// A conflict resolver.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Resolver {
    /// The last write wins.
    LastWrite,
    /// Both are kept: `v1` and `v2` make `v1+v2`, in whichever order.
    Union,
    /// Like `Union`, but repeated parts are kept: `v1` and `v1` make `v1+v1`.
    Sum,
}

/// The fields of a `ConflictableValue`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Conflictable {
    /// The value.
    pub value: String,
    /// The leader that wrote it.
    pub origin: String,
    /// Nanoseconds since 1970.
    pub nanos: i64,
    /// Its version.
    pub version: u64,
}

/// Replaces a timestamp that no argument had, which keeps clock readings out of reports.
pub const OTHER_TIME: i64 = i64::MIN;

/// A call on the single-leader cluster that runs concurrently with another. All use the key `k0`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum LeaderOp {
    /// Writes the value with this number: `w1`, `w2` and so on.
    Write(Slot),
    /// Reads from the leader.
    Read,
    /// Elects a leader.
    Elect,
    /// Adds a node with a lag of 5 ms.
    Join(Slot),
    /// Removes a node.
    Remove(Slot),
}

/// Like [`LeaderOp`], on the multi-leader cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RegionOp {
    /// Writes to one leader.
    Write {
        /// The number of the leader.
        leader: Slot,
        /// The number of the value.
        value: Slot,
    },
    /// Has the leaders replicate.
    Replicate,
    /// Adds a leader.
    Join(Slot),
}

/// Like [`LeaderOp`], on the leaderless cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RingOp {
    /// Writes the value with this number.
    Write(Slot),
    /// Reads.
    Read,
    /// Runs anti-entropy.
    AntiEntropy,
    /// Makes a node available.
    Recover(Slot),
}

/// The result of a concurrent call.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// A write of this value was accepted.
    Wrote(String),
    /// A write was rejected.
    Rejected,
    /// A read returned this.
    Read(Option<String>),
    /// Another call returned.
    Done,
}

impl fmt::Display for LeaderOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Write(value) => write!(f, "cluster.write(\"k0\".into(), {:?}.into())", name('w', value)),
            Self::Read => f.write_str("cluster.read_from_leader(\"k0\")"),
            Self::Elect => f.write_str("cluster.elect_leader()"),
            Self::Join(node) => write!(f, "cluster.add_node({:?}, 5)", name('n', node)),
            Self::Remove(node) => write!(f, "cluster.remove_node({:?})", name('n', node)),
        }
    }
}

impl fmt::Display for RegionOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Write { leader, value } => {
                let leader = name('l', leader);
                let value = name('w', value);
                write!(f, "cluster.write({leader:?}, \"k0\".into(), {value:?}.into())")
            }
            Self::Replicate => f.write_str("cluster.replicate()"),
            Self::Join(leader) => write!(f, "cluster.add_leader({:?}, \"region0\")", name('l', leader)),
        }
    }
}

impl fmt::Display for RingOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Write(value) => write!(f, "cluster.write(\"k0\".into(), {:?}.into())", name('w', value)),
            Self::Read => f.write_str("cluster.read(\"k0\")"),
            Self::AntiEntropy => f.write_str("cluster.anti_entropy()"),
            Self::Recover(node) => write!(f, "cluster.set_available({:?}, true)", name('n', node)),
        }
    }
}

/// A write that a node keeps for an unavailable node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hint {
    /// The node that missed the write.
    pub target: String,
    /// The key.
    pub key: String,
    /// The value.
    pub value: String,
}

/// The value of a key by node. Nodes that lack the key are omitted.
pub type Copies = BTreeMap<String, String>;

/// Returns a name such as `n1`, or a variant of it for the last numbers in [`RELATED`].
#[must_use]
pub fn name(letter: char, number: Slot) -> String {
    match number {
        UPPER_CASE => format!("{}1", letter.to_ascii_uppercase()),
        PADDED => format!("{letter}1 "),
        PREFIXED => format!("é:/{letter}1"),
        _ => format!("{letter}{number}"),
    }
}

/// Returns whether the statement specifies a leaderless cluster of size `n`, with the read quorum
/// `r` and the write quorum `w`, that has so many `nodes`.
#[must_use]
pub fn is_valid_ring(n: u16, r: u16, w: u16, nodes: u16) -> bool {
    let quorums_fit = r <= n && w <= n;
    let quorums_overlap = u32::from(r) + u32::from(w) > u32::from(n);
    quorums_fit && quorums_overlap && (w..=n).contains(&nodes)
}

/// Returns the variant of `ReplicationMode` as a trace prints it.
fn mode_text(mode: Mode) -> String {
    match mode {
        Mode::SemiSynchronous(acks) => format!("SemiSynchronous {{ min_acks: {acks} }}"),
        Mode::Synchronous | Mode::Asynchronous => format!("{mode:?}"),
    }
}

/// Returns the `ConflictResolver` as a trace prints it.
fn resolver_text(resolver: Resolver) -> &'static str {
    match resolver {
        Resolver::LastWrite => "ConflictResolver::LastWriteWins",
        Resolver::Sum => "ConflictResolver::Merge(/* `a` and `b` make `a+b`, `a` and `a` make `a+a` */)",
        Resolver::Union => "ConflictResolver::Merge(/* `a` and `b` make `a+b` */)",
    }
}

/// Returns the statements that add the followers `n1`, `n2` and so on, with these `lags`.
fn followers_text(lags: &[u32]) -> String {
    let mut statements = Vec::new();
    for (node, lag) in (1..).zip(lags) {
        statements.push(format!(" cluster.add_node({:?}, {lag}).await;", name('n', node)));
    }
    statements.concat()
}

/// Returns the statement that makes exactly these `nodes` unavailable.
fn outage_text(nodes: &[Slot]) -> String {
    let names: Vec<String> = nodes.iter().map(|node| name('n', *node)).collect();
    if names.is_empty() {
        return "/* for each unavailable node: */ cluster.set_available(id, true).await;".to_owned();
    }
    format!("for id in {names:?} {{ cluster.set_available(id, false).await; }} // then all others become available")
}

runner::protocol! {
    /// One cluster of each kind. Steps on a cluster that was never made do nothing.
    pub trait Clusters {
        /// Makes a cluster in which `n0` leads, and adds followers `n1`, `n2`.. with these lags.
        fn single_leader(mode: Mode, lags: Vec<u32>) => {
            format!("let cluster = SingleLeaderCluster::new(ReplicationMode::{}); cluster.add_node(\"n0\", 0).await; cluster.elect_leader().await;{}", mode_text(*mode), followers_text(lags))
        };
        /// Makes a cluster without nodes.
        fn empty_cluster(mode: Mode) => { format!("let cluster = SingleLeaderCluster::new(ReplicationMode::{});", mode_text(*mode)) };
        /// Adds a node.
        fn join(node: Slot, lag: u32) => {
            format!("cluster.add_node(\"{}\", {lag}).await;", name('n', *node))
        };
        /// Removes a node.
        fn remove_node(node: Slot) => {
            format!("cluster.remove_node(\"{}\").await;", name('n', *node))
        };
        /// Removes the node that was elected last, if it is still there.
        fn remove_leader() => "cluster.remove_node(/* the node that was elected last */).await;";
        /// Changes the lag of a node.
        fn set_lag(node: Slot, lag: u32) => {
            format!("cluster.set_lag(\"{}\", {lag}).await;", name('n', *node))
        };
        /// Elects a leader.
        fn elect() -> Option<String> => "cluster.elect_leader().await";
        /// Returns the nodes with `is_leader`, sorted.
        fn leaders() -> Vec<String> => "cluster.nodes().await // the IDs of the nodes with is_leader";
        /// The nodes and their lags. Sorted.
        fn lags() -> Vec<(String, u64)> => "cluster.nodes().await // id, replication_lag";
        /// Writes to the leader.
        fn put(key: Slot, value: String) -> Option<WriteResult> => {
            format!("cluster.write(\"{}\".into(), {value:?}.into()).await", name('k', *key))
        };
        /// Writes to the leader and measures the duration.
        fn put_timed(key: Slot, value: String) -> Option<TimedWrite> => {
            format!("cluster.write(\"{}\".into(), {value:?}.into()).await // how long it takes", name('k', *key))
        };
        /// Writes `count` keys, each in a task that starts while the earlier writes may still wait.
        /// Each task looks at the nodes as soon as its write has returned.
        fn put_overlapping(count: Slot, value: String) -> Vec<ObservedWrite> => {
            format!("for i in 0..{count} {{ spawn(cluster.write(format!(\"k{{i}}\"), {value:?}.into())); }} // each result, and the key's value on each node when that write returns")
        };
        /// Reads from the leader.
        fn get(key: Slot) -> Option<String> => {
            format!("cluster.read_from_leader(\"{}\").await", name('k', *key))
        };
        /// Returns each node's value of a key.
        fn copies(key: Slot) -> Copies => {
            format!("cluster.nodes().await // the value of {} on each node", name('k', *key))
        };
        /// The largest version of a key that a node holds.
        fn version(key: Slot) -> Option<u64> => {
            format!("cluster.nodes().await // the largest version of {}", name('k', *key))
        };
        /// Lets time pass.
        fn wait(milliseconds: u32) => "tokio::time::sleep(Duration::from_millis({milliseconds})).await;";
        /// Runs two calls on two threads.
        fn race_leader(first: LeaderOp, second: LeaderOp, schedule: Schedule) -> Raced<Outcome> => "race(|| {first}, || {second})";

        /// Makes a cluster with leaders `l0`, `l1`...
        fn multi_leader(resolver: Resolver, leaders: u16) => {
            format!("let cluster = MultiLeaderCluster::new({}); for i in 0..{leaders} {{ cluster.add_leader(&format!(\"l{{i}}\"), &format!(\"region{{}}\", i % 2)).await; }}", resolver_text(*resolver))
        };
        /// Adds a leader.
        fn add_leader(leader: Slot) => {
            format!("cluster.add_leader(\"{}\", \"region{}\").await;", name('l', *leader), leader % 2)
        };
        /// The leaders and their regions. Sorted.
        fn leader_regions() -> Vec<(String, String)> => "cluster.leaders().await // id, region";
        /// Writes to one leader.
        fn put_at(leader: Slot, key: Slot, value: String) -> Option<WriteResult> => {
            format!("cluster.write(\"{}\", \"{}\".into(), {value:?}.into()).await", name('l', *leader), name('k', *key))
        };
        /// Returns each leader's value of a key.
        fn leader_copies(key: Slot) -> Copies => {
            format!("cluster.leaders().await // the value of {} on each node", name('k', *key))
        };
        /// Has the leaders replicate.
        fn replicate() => "cluster.replicate().await;";
        /// Runs two calls on two threads.
        fn race_regions(first: RegionOp, second: RegionOp, schedule: Schedule) -> Raced<Outcome> => "race(|| {first}, || {second})";
        /// Resolves a conflict on a new cluster.
        fn resolve(resolver: Resolver, left: Conflictable, right: Conflictable) -> Conflictable => {
            format!("resolve_conflict(&{left:?}, &{right:?}) // {}", resolver_text(*resolver))
        };

        /// Whether a cluster with these quorums can be made.
        fn accepts_quorums(n: u16, r: u16, w: u16) -> bool => "LeaderlessCluster::new({n}, {r}, {w}) // false if it panics";
        /// Creates a leaderless cluster with `nodes` nodes, unless the quorums are invalid or
        /// `nodes` is outside `w..=n`.
        fn ring(n: u16, r: u16, w: u16, nodes: u16) => "let cluster = LeaderlessCluster::new({n}, {r}, {w}); for i in 0..{nodes} {{ cluster.add_node(&format!(\"n{{i}}\")).await; }}";
        /// Adds a node.
        fn join_ring(node: Slot) => {
            format!("cluster.add_node(\"{}\").await;", name('n', *node))
        };
        /// Makes these nodes unavailable, then all others available.
        fn set_unavailable(nodes: Vec<Slot>) => { outage_text(nodes) };
        /// Makes a node unavailable.
        fn leave(node: Slot) => {
            format!("cluster.set_available(\"{}\", false).await;", name('n', *node))
        };
        /// Makes a node available.
        fn recover(node: Slot) => {
            format!("cluster.set_available(\"{}\", true).await;", name('n', *node))
        };
        /// Returns the available nodes, sorted.
        fn available_nodes() -> Vec<String> => "cluster.nodes().await // the IDs of the available nodes";
        /// Writes to the leaderless cluster.
        fn store(key: Slot, value: String) -> Option<WriteResult> => {
            format!("cluster.write(\"{}\".into(), {value:?}.into()).await", name('k', *key))
        };
        /// Reads.
        fn load(key: Slot) -> Option<String> => {
            format!("cluster.read(\"{}\").await", name('k', *key))
        };
        /// Returns each node's value of a key, including unavailable nodes.
        fn ring_copies(key: Slot) -> Copies => {
            format!("cluster.nodes().await // the value of {} on each node", name('k', *key))
        };
        /// Returns the largest version of a key on any node.
        fn ring_version(key: Slot) -> Option<u64> => {
            format!("cluster.nodes().await // the largest version of {}", name('k', *key))
        };
        /// Returns the newest hint for each target and key on the available nodes, sorted.
        fn hints() -> Vec<Hint> => "cluster.nodes().await // the hints of those that are available: target, key, value";
        /// Writes `count` keys to the single leader.
        fn put_keys(count: Slot) => "for i in 0..{count} {{ cluster.write(format!(\"k{{i}}\"), \"v\".into()).await; }}";
        /// Writes `count` keys to leader `l0`.
        fn put_keys_at(count: Slot) => "for i in 0..{count} {{ cluster.write(\"l0\", format!(\"k{{i}}\"), \"v\".into()).await; }}";
        /// Writes `count` keys to the leaderless cluster. Returns whether all were accepted.
        fn store_keys(count: Slot) -> bool => "for i in 0..{count} {{ cluster.write(format!(\"k{{i}}\"), \"v\".into()).await; }} // whether all succeed";
        /// Writes one key of the single-leader cluster `count` times.
        fn put_often(key: Slot, count: u16) => "for _ in 0..{count} {{ cluster.write(\"k{key}\".into(), \"v\".into()).await; }}";
        /// Writes one key of the leaderless cluster `count` times.
        fn store_often(key: Slot, count: u16) => "for _ in 0..{count} {{ cluster.write(\"k{key}\".into(), \"v\".into()).await; }}";
        /// Counts the keys on each node of the single-leader cluster.
        fn replica_sizes() -> BTreeMap<String, usize> => "cluster.nodes().await // the number of keys on each node";
        /// Counts the keys on each leader.
        fn leader_sizes() -> BTreeMap<String, usize> => "cluster.leaders().await // the number of keys on each node";
        /// Counts the keys on each node of the leaderless cluster.
        fn ring_sizes() -> BTreeMap<String, usize> => "cluster.nodes().await // the number of keys on each node";
        /// Runs the anti-entropy process.
        fn anti_entropy() => "cluster.anti_entropy().await;";
        /// Runs two calls on two threads.
        fn race_ring(first: RingOp, second: RingOp, schedule: Schedule) -> Raced<Outcome> => "race(|| {first}, || {second})";
    }
}
