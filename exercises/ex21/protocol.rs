//! The protocol of EX21. Keys, values and node IDs are numbers, which the driver writes as strings.
//!
//! Times are virtual milliseconds.

use std::collections::BTreeMap;

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The value of one key on each node that has the key, by node ID.
pub type Copies = BTreeMap<String, String>;

/// A `ReplicationMode`.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Mode {
    /// Waits for all followers.
    Synchronous,
    /// Waits for no follower.
    Asynchronous,
    /// Waits for this many followers.
    SemiSynchronous(usize),
}

/// The circumstances of a write to the leader.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Timing {
    /// Nothing is delayed.
    Normal,
    /// The tasks that the write spawns start after the tasks of the next write.
    TasksStartLate,
    /// A write of another key starts this many milliseconds earlier.
    OverlapsWrite(u64),
    /// Readers hold the `data` of some followers, at most until the write returns.
    SlowFollowers {
        /// One bit per follower, in the order in which the followers were added.
        mask: u8,
        /// The longest time for which the locks are held.
        ms: u64,
    },
}

/// A write to the leader, at the moment when it returns.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Written {
    /// Whether the result is `Ok`.
    pub is_ok: bool,
    /// The duration of the call.
    pub took_ms: u64,
    /// The values of the key.
    pub copies: Copies,
}

/// A call in a race on a single-leader cluster.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum LeaderCall {
    /// Writes this value to key 0.
    Write(u16),
    /// `elect_leader`.
    Elect,
}

/// A call on a leaderless cluster.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum QuorumCall {
    /// `write`, with a key and a value.
    Write(u8, u16),
    /// `read`, with a key.
    Read(u8),
    /// `set_available`, with a node's index.
    SetAvailable(usize, bool),
    /// `anti_entropy`.
    AntiEntropy,
}

/// The parameters of a leaderless cluster.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Quorums {
    /// The number of nodes.
    pub n: usize,
    /// The read quorum.
    pub r: usize,
    /// The write quorum.
    pub w: usize,
}

/// The data of a node: the version and the value of each key.
pub type Table = BTreeMap<String, (u64, String)>;

/// The effects of a [`QuorumCall`].
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Observed {
    /// The value that was read, or successfully written.
    pub value: Option<String>,
    /// The data of each node when the call returns.
    pub at_return: Vec<Table>,
    /// The data of each node after background tasks have had time to finish.
    pub settled: Vec<Table>,
}

/// A `ConflictResolver`.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Resolver {
    /// `LastWriteWins`.
    LastWrite,
    /// `Merge`, with a function that adds two numbers.
    Sum,
}

/// A `ConflictableValue`.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Conflictable {
    /// The value.
    pub value: u16,
    /// The version.
    pub version: u64,
    /// The timestamp, in milliseconds since 1970.
    pub ms: u32,
    /// The ID of the leader that accepted the value.
    pub origin: u8,
}

/// The writes between two replications. Each has a leader, a key and a value.
pub type Round = Vec<(u8, u8, u16)>;

fn show_call(call: QuorumCall) -> String {
    match call {
        QuorumCall::Write(key, value) => format!("cluster.write(\"{key}\", \"{value}\").await"),
        QuorumCall::Read(key) => format!("cluster.read(\"{key}\").await"),
        QuorumCall::SetAvailable(node, available) => format!("cluster.set_available(\"{node}\", {available}).await"),
        QuorumCall::AntiEntropy => "cluster.anti_entropy().await".to_owned(),
    }
}

runner::protocol! {
    /// The steps of a script. A step does nothing if its cluster has not been created.
    pub trait Clusters {
        /// Creates a single-leader cluster without nodes.
        fn single_leader(mode: Mode) => "let cluster = SingleLeaderCluster::new({mode:?})";
        /// Adds an empty follower, unless the cluster has that ID.
        fn add_node(id: u8, lag: u64) =>
            "cluster.add_node(ReplicaNode {{ id: \"{id}\", replication_lag: {lag}, .. }}).await";
        /// Holds an election.
        fn elect() -> Option<String> => "cluster.elect_leader().await";
        /// Writes to the leader.
        fn put(key: u8, value: u16, timing: Timing) -> Written =>
            "cluster.write(\"{key}\", \"{value}\").await /* {timing:?} */";
        /// Writes `count` times to the leader, under a key that no step reads.
        fn put_many(count: u16) => "for value in 0..{count} {{ cluster.write(\"busy\", value).await; }}";
        /// Reads from the leader.
        fn get(key: u8) -> Option<String> => "cluster.read_from_leader(\"{key}\").await";
        /// Lets background tasks finish, and looks at the nodes.
        fn settled_copies(key: u8) -> Copies => "/* a minute later: key \"{key}\" on each node */";
        /// Makes two calls on two threads. Each returns the value that it has written.
        fn race_leader(a: LeaderCall, b: LeaderCall, schedule: Schedule) -> Raced<Option<String>> =>
            "race(|| {a:?}, || {b:?})";

        /// Returns whether `LeaderlessCluster::new` does not panic.
        fn accepts_quorums(quorums: Quorums) -> bool => "LeaderlessCluster::new({quorums:?}) /* returns? */";
        /// Creates a leaderless cluster. `versions[node][key]` is a version that the node already
        /// holds, or 0 for none. Its value is the version too.
        fn leaderless(quorums: Quorums, versions: Vec<Vec<u8>>) -> Vec<Table> =>
            "let cluster = LeaderlessCluster::new({quorums:?}) /* add n nodes; versions held: {versions:?} */";
        /// Makes a call on the leaderless cluster.
        fn perform(call: QuorumCall) -> Observed => { show_call(*call) };
        /// Writes `count` times to the leaderless cluster, under a key that no step reads.
        fn write_many(count: u16) => "for value in 0..{count} {{ cluster.write(\"busy\", value).await; }}";
        /// Runs anti-entropy on two new nodes, of which one has `count` keys. Returns their sizes.
        fn synchronize_keys(count: u16, rounds: usize) -> Vec<usize> =>
            "/* one of two nodes has {count} keys; their sizes after {rounds} calls of */ anti_entropy()";
        /// Makes two calls on two threads. Each returns the value that it has read or written.
        fn race_quorum(a: QuorumCall, b: QuorumCall, schedule: Schedule) -> Raced<Option<String>> =>
            "race(|| {a:?}, || {b:?})";

        /// Returns the value and the version of a resolved conflict.
        fn resolve(resolver: Resolver, left: Conflictable, right: Conflictable) -> (String, u64) =>
            "MultiLeaderCluster::new({resolver:?}).resolve_conflict({left:?}, {right:?})";

        /// Removes the node that was last elected.
        fn remove_leader() => "cluster.remove_node(leader).await";
        /// Replicates among three leaders after each round. Returns the copies of key 0 before and
        /// after each replication.
        fn replicate(resolver: Resolver, rounds: Vec<Round>) -> Vec<(Copies, Copies)> =>
            "/* {resolver:?}; rounds of write(leader, key, value): {rounds:?}; key 0 around each */ replicate()";
        /// Writes `count` keys to one of three leaders, and replicates. Returns their sizes.
        fn replicate_keys(count: u16) -> Vec<usize> =>
            "/* one of three leaders writes {count} keys; their sizes after */ replicate()";
        /// Creates three leaders, and writes "1" to key 0 while another thread replicates. Each call
        /// returns whether it has succeeded.
        fn race_replication(schedule: Schedule) -> Raced<bool> =>
            "race(|| cluster.write(\"0\", \"0\", \"1\"), || cluster.replicate())";
        /// Replicates among the leaders of the last race, and returns the copies of key 0.
        fn replicated_copies() -> Copies => "/* key 0 on each leader after */ cluster.replicate().await";
    }
}
