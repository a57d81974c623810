//! The protocol of EX21. Keys, values and node IDs are numbers, which the driver writes as strings.
//!
//! Times are virtual milliseconds.

// This file is a crate root; the inline module places its parts in `protocol/`.
mod protocol {
    pub mod lines;
    pub mod responses;
}

use protocol::lines;
pub use protocol::responses::{
    Bulk, Copies, Hint, InitialData, NodeId, Observed, Resolved, Returned, Table, Value, Written, show_tables, variable,
};
use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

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
    /// An equal write starts just before, and readers hold the `data` of all followers for at most
    /// this many milliseconds.
    RepeatsWrite(u64),
    /// Readers hold the `data` of some followers, at most until the write returns.
    SlowFollowers {
        /// One bit per follower, in the order in which the followers were added.
        mask: u8,
        /// The longest time for which the locks are held.
        ms: u64,
    },
    /// Like `SlowFollowers`, for the followers that were added last.
    SlowLastFollowers {
        /// The number of slow followers.
        count: usize,
        /// The longest time for which the locks are held.
        ms: u64,
    },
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

/// The state in which the nodes join a leaderless cluster.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Start {
    /// `versions[node][key]` is a version that the node holds, or 0 for none. The value is the
    /// version too.
    pub versions: Vec<Vec<u64>>,
    /// Whether greater versions have earlier timestamps, and not later ones.
    pub has_skewed_clocks: bool,
    /// The indices of the nodes with `available: false`.
    pub unavailable: Vec<usize>,
}

/// A `ConflictResolver`.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Resolver {
    /// `LastWriteWins`.
    LastWrite,
    /// `Merge`, with a function that adds two numbers.
    Sum,
    /// `Merge`, with a function that joins two texts with `+`.
    Join,
}

/// A `ConflictableValue`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Conflictable {
    /// The value.
    pub value: String,
    /// The version.
    pub version: u64,
    /// The timestamp, in whole seconds since 1970 and further nanoseconds.
    pub timestamp: (i64, u32),
    /// The ID of the leader that accepted the value.
    pub origin: String,
}

/// The writes between two replications. Each has a leader, a key and a value.
pub type Round = Vec<(u8, u8, u16)>;

runner::protocol! {
    /// The steps of a script. A step does nothing if its cluster has not been created.
    pub trait Clusters {
        /// Makes `number` stand for `text` in the clusters that are created later.
        fn spell(number: u8, text: String) => "let [n{number}, k{number}, v{number}] = [{text:?}; 3];";
        /// Lets background tasks finish. Returns the least number of nodes that have the last
        /// confirmed value of a key of `put_many` or `write_many`, if there is such a key.
        fn fewest_copies() -> Option<usize> => "sleep(900 s).await /* then the fewest up-to-date copies of a `busy` key */";

        /// Creates a single-leader cluster without nodes.
        fn single_leader(mode: Mode) => { lines::single_leader(*mode) };
        /// Adds an empty follower, unless the cluster has that ID.
        fn add_node(id: u8, lag: u64) =>
            "cluster.add_node(ReplicaNode {{ id: n{id}, replication_lag: {lag}, .. }}).await;";
        /// Holds an election.
        fn elect() -> Option<NodeId> => "cluster.elect_leader().await";
        /// Writes to the leader.
        fn put(key: u8, value: u16, timing: Timing) -> Written => { lines::put(*key, *value, *timing) };
        /// Writes `count` times to the leader, under `keys` keys in turn. With `is_slow`, the first
        /// follower is locked until a write has waited for a second.
        fn put_many(count: u16, keys: u16, is_slow: bool) -> Bulk => { lines::write_many(*count, *keys, *is_slow) };
        /// Counts the keys of `put_many` for which the leader misses the last confirmed write.
        fn get_many() -> usize => "cluster.read_from_leader(key).await /* outdated answers among the `busy` keys */";
        /// Reads from the leader.
        fn get(key: u8) -> Option<Value> => "cluster.read_from_leader(k{key}).await";
        /// Lets background tasks finish, and looks at the nodes.
        fn settled_copies(key: u8) -> Copies => "sleep(60 s).await /* then k{key} on each node */";
        /// Makes two calls on two threads.
        fn race_leader(a: LeaderCall, b: LeaderCall, schedule: Schedule) -> Raced<Returned> =>
            { format!("race(|| {}, || {})", lines::leader_call(*a), lines::leader_call(*b)) };

        /// Returns whether `LeaderlessCluster::new` does not panic.
        fn accepts_quorums(quorums: Quorums) -> bool => {
            let Quorums { n, r, w } = *quorums;
            format!("catch_unwind(|| LeaderlessCluster::new({n}, {r}, {w})).is_ok()")
        };
        /// Creates a leaderless cluster.
        fn leaderless(quorums: Quorums, start: Start) -> InitialData => { lines::leaderless(*quorums, start) };
        /// Makes a call on the leaderless cluster.
        fn perform(call: QuorumCall) -> Observed => { format!("{}.await", lines::quorum_call(*call)) };
        /// Returns the hints of all nodes.
        fn hints() -> Vec<Hint> => "node.hints /* of each node */";
        /// Writes `count` times to the leaderless cluster, under `keys` keys in turn.
        fn write_many(count: u16, keys: u16) -> Bulk => { lines::write_many(*count, *keys, false) };
        /// Counts the keys of `write_many` for which a read misses the last confirmed write.
        fn read_many() -> usize => "cluster.read(key).await /* outdated answers among the `busy` keys */";
        /// Runs anti-entropy on two new nodes, of which one has `count` keys. Returns their sizes.
        fn synchronize_keys(count: u16, rounds: usize) -> Vec<usize> => {
            let create = format!("let cluster = LeaderlessCluster::new(2, 2, 1) /* n0 has {count} keys, n1 none */;");
            format!("{create} for _ in 0..{rounds} {{ cluster.anti_entropy().await; }} // keys per node")
        };
        /// Makes two calls on two threads.
        fn race_quorum(a: QuorumCall, b: QuorumCall, schedule: Schedule) -> Raced<Returned> =>
            { format!("race(|| {}, || {})", lines::quorum_call(*a), lines::quorum_call(*b)) };

        /// Returns the value and the version of a resolved conflict.
        fn resolve(resolver: Resolver, left: Conflictable, right: Conflictable) -> Resolved =>
            { lines::resolve(*resolver, left, right) };

        /// Removes the node that was last elected.
        fn remove_leader() => "cluster.remove_node(leader).await; // the node last elected";
        /// Replicates among three leaders after each round. Returns the copies of key 0 before and
        /// after each replication.
        fn replicate(resolver: Resolver, rounds: Vec<Round>) -> Vec<(Copies, Copies)> =>
            { lines::replicate(*resolver, rounds) };
        /// Writes `count` keys to one of three leaders, and replicates. Returns their sizes.
        fn replicate_keys(count: u16) -> Vec<usize> => {
            let writes = format!("for key in 0..{count} {{ cluster.write(n0, key, v1).await }};");
            let calls = format!("{writes} cluster.replicate().await; // keys per node");
            lines::with_three_leaders(Resolver::LastWrite, &calls)
        };
        /// Creates three leaders, and writes "1" to key 0 while another thread replicates.
        fn race_replication(schedule: Schedule) -> Raced<Returned> => {
            lines::with_three_leaders(Resolver::LastWrite, "race(|| cluster.write(n0, k0, v1), || cluster.replicate())")
        };
        /// Replicates among the leaders of the last race, and returns the copies of key 0.
        fn replicated_copies() -> Copies => "cluster.replicate().await; // then k0 on each leader";
    }
    setup = lines::setup;
    refusal = |script, responses| match responses.last()? {
        Response::put(written) => Some(!written.is_ok),
        Response::perform(_) if ends_with_sloppy_write(script) => Some(true),
        Response::perform(observed) => Some(matches!(observed.returned, Returned::Write(Err(_)) | Returned::Read(None))),
        _ => None,
    };
}

/// Returns whether the last step of `script` is a write with fewer than `W` available nodes. A
/// critical check has such a write only after it has dropped a call of `set_available`.
fn ends_with_sloppy_write(script: &[Step]) -> bool {
    let spellings = script.iter().take_while(|step| matches!(step, Step::spell { .. }));
    let [Step::leaderless { quorums, start }, .., Step::perform { call }] = &script[spellings.count()..] else {
        return false;
    };

    let mut unavailable = start.unavailable.clone();
    for step in script {
        if let Step::perform { call } = step
            && let QuorumCall::SetAvailable(node, is_available) = *call
        {
            unavailable.retain(|&other| other != node);
            if !is_available {
                unavailable.push(node);
            }
        }
    }

    let has_quorum = quorums.n >= quorums.w + unavailable.len();
    matches!(call, QuorumCall::Write(..)) && !has_quorum
}
