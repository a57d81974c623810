//! The protocol of EX21: a cluster with one leader, one with several, and one with none.
//!
//! Nodes are called `n0`, `n1`.., leaders of regions `l0`, `l1`.., keys `k0`, `k1`... Every write
//! of a script says something else, `v1`, `v2`.., in the order of writing. Versions and times that
//! a submission chooses are compared by properties, never with the reference's.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The number of a node, a leader or a key.
pub type Slot = u8;

/// How many followers a write waits for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mode {
    /// All.
    Synchronous,
    /// None.
    Asynchronous,
    /// So many.
    SemiSynchronous(u8),
}

/// What became of a write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// It was accepted.
    Accepted,
    /// There was nobody to write to.
    NoLeader,
    /// Too few could confirm it.
    QuorumNotReached,
    /// It was refused for another reason.
    Refused,
}

/// A write, and how long it took.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Written {
    /// What became of it.
    pub answer: Answer,
    /// How many milliseconds it took, of a clock that does not move while something can be done.
    pub milliseconds: u64,
}

/// How conflicts are settled.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Rule {
    /// The last write wins.
    LastWrite,
    /// Both are kept: `v1` and `v2` make `v1+v2`, in whichever order.
    Union,
}

/// A write that may be in conflict with another one. Leader `l1` wrote `v1`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Rival {
    /// Which leader took it.
    pub leader: Slot,
    /// Seconds since 1970.
    pub time: i64,
    /// Its version.
    pub version: u64,
}

/// What stays of a conflict.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settled {
    /// What it says.
    pub value: String,
    /// Where it comes from.
    pub origin: String,
    /// Seconds since 1970.
    pub time: i64,
    /// Its version.
    pub version: u64,
}

/// A hint: for whom, which key, which value.
pub type Hint = (String, String, String);

/// What each node holds, without those that hold nothing.
pub type Copies = BTreeMap<String, String>;

/// A name by its first letter and number.
#[must_use]
pub fn name(letter: char, number: Slot) -> String {
    format!("{letter}{number}")
}

fn mode_text(mode: Mode) -> String {
    match mode {
        Mode::SemiSynchronous(acks) => format!("SemiSynchronous {{ min_acks: {acks} }}"),
        Mode::Synchronous | Mode::Asynchronous => format!("{mode:?}"),
    }
}

fn rule_text(rule: Rule) -> &'static str {
    match rule {
        Rule::LastWrite => "ConflictResolver::LastWriteWins",
        Rule::Union => "ConflictResolver::Merge(/* `a` and `b` make `a+b` */)",
    }
}

fn rival_text(rival: &Rival) -> String {
    let Rival { leader, time, version } = rival;
    format!("`v{leader}` of l{leader} at {time} s, version {version}")
}

fn followers_text(lags: &[u16]) -> String {
    let followers = lags.iter().enumerate();
    let texts = followers.map(|(at, lag)| format!(" cluster.add_node(\"n{}\", {lag}).await;", at + 1));
    texts.collect()
}

fn absent_text(nodes: &[Slot]) -> String {
    let names: Vec<String> = nodes.iter().map(|node| format!("\"n{node}\"")).collect();
    format!("[{}]", names.join(", "))
}

runner::protocol! {
    /// One cluster of each kind. Steps on a cluster that was never made do nothing.
    pub trait Clusters {
        /// Makes a cluster in which `n0` leads, and adds followers `n1`, `n2`.. with these lags.
        fn lead(mode: Mode, lags: Vec<u16>) => {
            format!("let cluster = SingleLeaderCluster::new(ReplicationMode::{}); cluster.add_node(\"n0\", 0).await; cluster.elect_leader().await;{}", mode_text(*mode), followers_text(lags))
        };
        /// Makes a cluster without nodes.
        fn lead_nobody(mode: Mode) => { format!("let cluster = SingleLeaderCluster::new(ReplicationMode::{});", mode_text(*mode)) };
        /// Adds a node.
        fn join(node: Slot, lag: u16) => "cluster.add_node(\"n{node}\", {lag}).await;";
        /// Takes a node out at once.
        fn lose(node: Slot) => "cluster.remove_node(\"n{node}\").await;";
        /// Takes a node out when everything has arrived that is under way.
        fn retire(node: Slot) => "tokio::time::sleep(Duration::from_secs(8)).await; cluster.remove_node(\"n{node}\").await;";
        /// Changes the lag of a node.
        fn set_lag(node: Slot, lag: u16) => "cluster.set_lag(\"n{node}\", {lag}).await;";
        /// Elects a leader.
        fn elect() -> Option<String> => "cluster.elect_leader().await";
        /// Who is marked as the leader. Sorted.
        fn leaders() -> Vec<String> => "cluster.nodes().await // those with is_leader";
        /// The nodes and their lags. Sorted.
        fn lags() -> Vec<(String, u64)> => "cluster.nodes().await // id, replication_lag";
        /// Writes the next value.
        fn put(key: Slot) -> Option<Answer> => "cluster.write(\"k{key}\".into(), /* the next value */).await";
        /// The same, with the time that it takes.
        fn put_timed(key: Slot) -> Option<Written> => "cluster.write(\"k{key}\".into(), /* the next value */).await // how long it takes";
        /// Reads from the leader.
        fn get(key: Slot) -> Option<String> => "cluster.read_from_leader(\"k{key}\").await";
        /// What each node holds.
        fn copies(key: Slot) -> Copies => "cluster.nodes().await // what each holds of k{key}";
        /// The largest version of a key that a node holds.
        fn version(key: Slot) -> Option<u64> => "cluster.nodes().await // the largest version of k{key}";
        /// Lets time pass.
        fn wait(milliseconds: u32) => "tokio::time::sleep(Duration::from_millis({milliseconds})).await;";
        /// Has tasks elect at the same time, each so many times.
        fn elect_together(tasks: u8, times: u8) => "for _ in 0..{tasks} {{ tokio::spawn(/* cluster.elect_leader().await, {times} times */); }} // all end";
        /// Has tasks write to a key at the same time, each the next values, so many; how many were accepted.
        fn put_together(key: Slot, tasks: u8, times: u8) -> u32 => "for _ in 0..{tasks} {{ tokio::spawn(/* cluster.write(\"k{key}\", ..).await, {times} times */); }} // all end";

        /// Makes a cluster with leaders `l0`, `l1`...
        fn regions(rule: Rule, leaders: u8) => {
            format!("let cluster = MultiLeaderCluster::new({}); // with leaders l0 to l{}", rule_text(*rule), leaders.saturating_sub(1))
        };
        /// Adds a leader.
        fn join_region(l: Slot) => "cluster.add_leader(\"l{l}\", \"region{l}\").await;";
        /// The leaders and their regions. Sorted.
        fn map() -> Vec<(String, String)> => "cluster.leaders().await // id, region";
        /// Writes the next value to a leader.
        fn put_at(l: Slot, key: Slot) -> Option<Answer> => "cluster.write(\"l{l}\", \"k{key}\".into(), /* the next value */).await";
        /// What each leader holds.
        fn views(key: Slot) -> Copies => "cluster.leaders().await // what each holds of k{key}";
        /// Has the leaders replicate.
        fn replicate() => "cluster.replicate().await;";
        /// Resolves the conflict between the first two, then between what stays and the third, and so on.
        fn resolve(rule: Rule, rivals: Vec<Rival>) -> Option<Settled> => {
            let rivals: Vec<String> = rivals.iter().map(rival_text).collect();
            format!("MultiLeaderCluster::new({}).resolve_conflict(/* {} */)", rule_text(*rule), rivals.join(", then "))
        };

        /// Whether a cluster with these quorums can be made.
        fn possible(n: u8, r: u8, w: u8) -> bool => "LeaderlessCluster::new({n}, {r}, {w})";
        /// Makes a cluster for `n` nodes and adds so many, `n0`, `n1`.. Nothing is made if the quorums are impossible, or if there are
        /// fewer than `w` nodes or more than `n`.
        fn ring(n: u8, r: u8, w: u8, nodes: u8) => "let cluster = LeaderlessCluster::new({n}, {r}, {w}); for i in 0..{nodes} {{ cluster.add_node(&format!(\"n{{i}}\")).await; }}";
        /// Adds a node.
        fn join_ring(node: Slot) => "cluster.add_node(\"n{node}\").await;";
        /// Has exactly these nodes be away: they leave, and then the others come back.
        fn away(nodes: Vec<Slot>) => { format!("for i in {} {{ cluster.set_available(i, false).await; }} // then the others come back", absent_text(nodes)) };
        /// A node is away.
        fn leave(node: Slot) => "cluster.set_available(\"n{node}\", false).await;";
        /// A node is back.
        fn come_back(node: Slot) => "cluster.set_available(\"n{node}\", true).await;";
        /// Which nodes are there. Sorted.
        fn present() -> Vec<String> => "cluster.nodes().await // those that are available";
        /// Writes the next value.
        fn store(key: Slot) -> Option<Answer> => "cluster.write(\"k{key}\".into(), /* the next value */).await";
        /// Reads.
        fn load(key: Slot) -> Option<String> => "cluster.read(\"k{key}\").await";
        /// What each node holds, away or not.
        fn held(key: Slot) -> Copies => "cluster.nodes().await // what each holds of k{key}";
        /// The largest version of a key that a node holds, away or not.
        fn held_version(key: Slot) -> Option<u64> => "cluster.nodes().await // the largest version of k{key}";
        /// The newest hint for each node and key that a node keeps which is there. Sorted.
        fn hints() -> Vec<Hint> => "cluster.nodes().await // the hints of those that are available: target, key, value";
        /// Runs the anti-entropy process.
        fn repair() => "cluster.anti_entropy().await;";
        /// Has tasks run it at the same time, each so many times.
        fn repair_together(tasks: u8, times: u8) => "for _ in 0..{tasks} {{ tokio::spawn(/* cluster.anti_entropy().await, {times} times */); }} // all end";
        /// Has tasks write to a key at the same time, each the next values, so many; how many were accepted.
        fn store_together(key: Slot, tasks: u8, times: u8) -> u32 => "for _ in 0..{tasks} {{ tokio::spawn(/* cluster.write(\"k{key}\", ..).await, {times} times */); }} // all end";
    }
}
