//! The protocol of EX22: a single node, a cluster, averaging and keys.
//!
//! In a round, every node gossips once, and each message is answered before the next is sent.

use std::fmt;

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The number of a node: node 2 is called `n2`.
pub type Node = u16;

/// The number of a `ChitchatCluster`.
pub type Replica = u8;

/// Keys and values, sorted.
pub type Pairs = Vec<(String, String)>;

/// A `MemberInfo` without `last_seen`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Record {
    /// The member's name.
    pub id: String,
    /// Its address.
    pub address: String,
    /// Its state.
    pub state: State,
    /// Its heartbeat.
    pub heartbeat: u64,
    /// Its metadata.
    pub metadata: Pairs,
}

/// The single node under test.
pub const SELF: Node = 0;

/// The fan-out of a new node (R1).
pub const DEFAULT_FANOUT: u16 = 3;

/// `MemberState`, from good to bad.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum State {
    /// `Alive`.
    Alive,
    /// `Suspect`.
    Suspect,
    /// `Dead`.
    Dead,
    /// The address or metadata is not that of the update with this heartbeat.
    WrongAddressOrMetadata,
}

/// A `MemberInfo` whose address and metadata are derived from its node and heartbeat.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Update {
    /// The member.
    pub node: Node,
    /// Its heartbeat.
    pub heartbeat: u64,
    /// Its state.
    pub state: State,
}

/// `GossipMode`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mode {
    /// `Push`.
    Push,
    /// `Pull`.
    Pull,
    /// `PushPull`.
    PushPull,
}

/// A `GossipMessage`, sorted and without the entry of `n0`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Message {
    /// `Push`.
    Push(Vec<Update>),
    /// `Pull`.
    Pull,
    /// `PushPull`.
    PushPull(Vec<Update>),
    /// `Ack`.
    Ack,
    /// A variant that the submission added.
    Other,
}

/// A node's entry for itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Own {
    /// Its state.
    pub state: State,
    /// Its heartbeat.
    pub heartbeat: u64,
    /// Its port, or 65535 if the address is not on 127.0.0.1.
    pub port: u16,
}

/// The result of a round of the single node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Round {
    /// The messages.
    pub messages: Vec<Message>,
    /// Whether each list of members has a higher heartbeat of `n0` than before the round.
    pub carries_new_heartbeat: bool,
}

/// The results of `check_convergence` on the nodes `a` and `b`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Comparison {
    /// `a.check_convergence(&b)`.
    pub a_with_b: bool,
    /// `b.check_convergence(&a)`.
    pub b_with_a: bool,
}

/// The public numbers of an `AggregateGossip`.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Shares {
    /// `estimate`.
    pub estimate: f64,
    /// `weight`.
    pub weight: f64,
    /// `local_value`.
    pub local_value: f64,
}

/// An exchange in a task that yields once.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct PausedExchange {
    /// The node on which `exchange` is called.
    pub node: Node,
    /// The argument of `exchange`.
    pub peer: Node,
    /// The number of the lock at which the task yields, counted from 1, or 0 for no lock.
    pub pause_at_lock: u16,
}

/// A `NodeState`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct KeyState {
    /// The name of the node that wrote the keys.
    pub id: String,
    /// The version of the keys.
    pub version: u64,
    /// The keys and their values.
    pub keys: Pairs,
}

/// The difference between the member tables of two nodes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Difference {
    /// None.
    Nothing,
    /// A `last_seen`.
    LastSeen,
    /// A heartbeat.
    Heartbeat,
    /// The second node lacks a member.
    Missing,
    /// The second node has an extra member.
    More,
    /// The second node has one member in place of another.
    Another,
}

/// A call on the single node that may overlap with another.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum MemberCall {
    /// Delivers a `Push`.
    Push(Vec<Update>),
    /// Delivers a `PushPull`.
    PushPull(Vec<Update>),
    /// Delivers a `Pull`.
    Pull,
    /// Calls `gossip_round`.
    Round,
    /// Calls `announce` with this port.
    Announce(u16),
}

/// A call on an `AggregateGossip` that may overlap with another.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum AverageCall {
    /// The first node exchanges with the second.
    Exchange(Node, Node),
}

/// A call on a `ChitchatCluster` that may overlap with another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum KeyCall {
    /// Writes this key and value.
    Set(Replica, u8, u8),
    /// Merges the state of the second node into the first.
    Merge(Replica, Replica),
}

/// The rounds after which a cluster that still disagrees is taken never to converge.
pub const SETTLING_ROUNDS: u32 = 100;

/// Returns 4 log2 n + 4 for n `nodes`, with the logarithm rounded up: the bound in rounds of R8.
pub fn spreading_rounds(nodes: u64) -> u64 {
    let log2 = nodes.max(1).next_power_of_two().trailing_zeros();
    4 * u64::from(log2) + 4
}

/// Declares the nodes that the driver creates when a script first mentions them.
fn implicit_setup(script: &[Step]) -> Vec<String> {
    const LAST_AVERAGING_NODE: Node = 10;
    const REPLICAS: Replica = 100;

    let uses_averages = script.iter().any(|step| {
        matches!(
            step,
            Step::average { .. } | Step::shares { .. } | Step::exchange { .. } | Step::together { .. }
        )
    });
    let has_cluster = script
        .iter()
        .any(|step| matches!(step, Step::cluster { .. } | Step::seeded { .. }));

    // Clusters and updates also call their nodes `n1` and so on, so not all lines always apply.
    let mut lines = Vec::new();
    if uses_averages {
        for node in 0..=LAST_AVERAGING_NODE {
            lines.push(format!("let n{node} = AggregateGossip::new(\"n{node}\".into(), 0.0);"));
        }
    } else if !has_cluster {
        lines.push(steps::node(Mode::PushPull, DEFAULT_FANOUT).to_string());
        for replica in 0..REPLICAS {
            lines.push(format!("let c{replica} = ChitchatCluster::new(\"n{replica}\".into());"));
        }
    }

    let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
    runner::default_setup(script, &lines)
}

runner::protocol! {
    /// Steps on a single node, pairs of nodes, a cluster, averages and keys.
    pub trait Gossip {
        /// Replaces the single node.
        fn node(mode: Mode, fanout: u16) => "let mut node = GossipProtocol::new(\"n0\".into(), GossipMode::{mode:?}); node.fanout = {fanout};";
        /// Calls `announce`.
        fn announce(port: u16) => "node.announce(\"127.0.0.1:{port}\".into()).await;";
        /// Delivers a `Push` and ignores the reply.
        fn receive(updates: Vec<Update>) => "node.handle_data(GossipMessage::Push(/* {updates:?} */)).await;";
        /// Delivers a `Push`.
        fn push(updates: Vec<Update>) -> Message => "node.handle_data(GossipMessage::Push(/* {updates:?} */)).await";
        /// Delivers a `Pull`.
        fn pull() -> Message => "node.handle_data(GossipMessage::Pull).await";
        /// Delivers a `PushPull`. Returns the reply without the `updates`, which a reply may omit.
        fn push_pull(updates: Vec<Update>) -> Message => "node.handle_data(GossipMessage::PushPull(/* {updates:?} */)).await /* without these updates */";
        /// Returns the other members, sorted.
        fn members() -> Vec<Update> => "/* without n0 */ node.members().await";
        /// Returns the node's own entry.
        fn own() -> Option<Own> => "/* n0 of */ node.members().await";
        /// Calls `select_peers`.
        fn peers() -> Vec<Node> => "node.select_peers().await";
        /// Counts how often each peer is selected.
        fn draws(times: u16) -> Vec<(Node, u32)> => "/* {times} times */ node.select_peers().await";
        /// Calls `gossip_round`.
        fn round() -> Round => "node.gossip_round().await";
        /// Changes the fan-out.
        fn set_fanout(fanout: u16) => "node.fanout = {fanout};";
        /// Delivers a `Push` of full records.
        fn push_records(records: Vec<Record>) => "node.handle_data(GossipMessage::Push(/* {records:?} */)).await;";
        /// Returns the full records of the other members, sorted.
        fn records() -> Vec<Record> => "/* all fields, without n0 */ node.members().await";
        /// Returns whether the reply to a `Pull` includes the node itself.
        fn pull_has_own() -> bool => "node.handle_data(GossipMessage::Pull).await /* does it include n0? */";
        /// Makes two calls on two threads.
        fn race_members(first: MemberCall, second: MemberCall, schedule: Schedule) -> Raced<()> => "race(|| {first}, || {second});";

        /// Calls `check_convergence` in both directions.
        fn agree(more: u16, difference: Difference) -> Comparison => {
            format!("/* both know n1 and {more} more; difference: {difference:?} */ (a.check_convergence(&b).await, b.check_convergence(&a).await)")
        };
        /// Compares two nodes that received these records, in both directions.
        fn compare(one: Vec<Record>, other: Vec<Record>) -> Comparison => "/* a knows {one:?}, b knows {other:?} */ (a.check_convergence(&b).await, b.check_convergence(&a).await)";
        /// Returns whether two nodes have converged after a `PushPull` and its reply.
        fn meet(one: Vec<Update>, other: Vec<Update>) -> bool => {
            format!("/* a has heard {one:?}, b {other:?} */ let answer = b.handle_data(PushPull(a.members().await)).await; a.handle_data(answer).await; a.check_convergence(&b).await")
        };

        /// A new cluster whose nodes know each other.
        fn cluster(nodes: u16, mode: Mode, fanout: u16) => "/* {nodes} nodes that know each other, GossipMode::{mode:?}, fanout {fanout} */";
        /// A new cluster whose nodes know the first one only.
        fn seeded(nodes: u16, mode: Mode) => "/* {nodes} nodes that know n0, GossipMode::{mode:?}, fanout 3 */";
        /// Returns the rounds until all nodes have a new heartbeat of `node`.
        fn spread(node: Node) -> Option<u64> => "// rounds until all have a heartbeat of n{node} that is new now";
        /// Returns the rounds until all nodes know each other.
        fn until_met() -> Option<u64> => "// rounds until all know all";
        /// Delivers a `Push` to a node of the cluster.
        fn tell(node: Node, updates: Vec<Update>) => "n{node}.handle_data(GossipMessage::Push(/* {updates:?} */)).await;";
        /// Runs rounds of the cluster.
        fn run_rounds(count: u32) => "// {count} rounds";
        /// Announces a node again. Returns whether all list its address within [`SETTLING_ROUNDS`].
        fn change_address(node: Node, port: u16) -> bool => "n{node}.announce(\"127.0.0.1:{port}\".into()).await /* do all nodes list this address within 100 rounds? */";
        /// Runs rounds until all member tables agree. Returns a member on which they still differ
        /// after [`SETTLING_ROUNDS`].
        fn settle() -> Option<Node> => "// rounds until all tables agree; else a member on which they differ";

        /// Creates an `AggregateGossip`.
        fn value(node: Node, value: f64) => "let n{node} = AggregateGossip::new(\"n{node}\".into(), {value:?});";
        /// Like `value`, with a weight.
        fn weighted(node: Node, value: f64, weight: f64) => {
            format!("let n{node} = AggregateGossip::new(\"n{node}\".into(), {value:?}); *n{node}.estimate.write().await = {value:?} * {weight:?}; *n{node}.weight.write().await = {weight:?};")
        };
        /// Two nodes exchange.
        fn exchange(node: Node, peer: Node) => "n{node}.exchange(&n{peer}).await;";
        /// Runs concurrent exchanges. Exchanges of a node with itself are skipped.
        fn together(exchanges: Vec<PausedExchange>) => {
            let made = exchanges.iter().filter(|exchange| exchange.node != exchange.peer);
            let tasks: Vec<String> = made.map(ToString::to_string).collect();
            format!("/* at the same time, each in a task */ {};", tasks.join(", "))
        };
        /// Reads the public fields.
        fn shares(node: Node) -> Shares => "(*n{node}.estimate.read().await, *n{node}.weight.read().await, *n{node}.local_value.read().await)";
        /// Calls `cluster_average`.
        fn average(node: Node) -> f64 => "n{node}.cluster_average().await";
        /// Makes two calls on two threads.
        fn race_averages(first: AverageCall, second: AverageCall, schedule: Schedule) -> Raced<()> => "race(|| {first}, || {second});";

        /// A node writes a key.
        fn set(replica: Replica, key: u8, value: u8) => "c{replica}.set(\"k{key}\".into(), \"v{value}\".into()).await;";
        /// Returns a node's own keys, sorted.
        fn own_keys(replica: Replica) -> Option<Pairs> => "c{replica}.self_node_state().await";
        /// Returns the keys that a node knows, sorted by writer. Nodes without keys are left out.
        fn keys(replica: Replica) -> Vec<(Replica, Pairs)> => "/* nodes with keys in */ c{replica}.node_states().await";
        /// Returns the version of each writer that a node knows, sorted.
        fn versions(replica: Replica) -> Vec<(Replica, u64)> => "/* versions of */ c{replica}.node_states().await";
        /// Merges a state with these IDs, versions and keys.
        fn merge_nodes(replica: Replica, nodes: Vec<KeyState>) => "c{replica}.merge(/* {nodes:?} */).await;";
        /// Returns the ID, version and keys of each other node, sorted.
        fn other_nodes(replica: Replica) -> Vec<KeyState> => "/* without n{replica} */ c{replica}.node_states().await";
        /// Merges the state of `other` into `replica`.
        fn merge(replica: Replica, other: Replica) => "c{replica}.merge(&c{other}.state.read().await.clone()).await;";
        /// Merges the state of `replica` into a new node that never writes.
        fn copy(replica: Replica, copy: Replica) => "let c{copy} = ChitchatCluster::new(\"reader\".into()); c{copy}.merge(&c{replica}.state.read().await.clone()).await;";
        /// Makes two calls on two threads.
        fn race_keys(first: KeyCall, second: KeyCall, schedule: Schedule) -> Raced<()> => "race(|| {first}, || {second});";
    }
    setup = implicit_setup;
}

impl fmt::Display for MemberCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Push(updates) => write!(f, "node.handle_data(GossipMessage::Push(/* {updates:?} */))"),
            Self::PushPull(updates) => write!(f, "node.handle_data(GossipMessage::PushPull(/* {updates:?} */))"),
            Self::Pull => write!(f, "node.handle_data(GossipMessage::Pull)"),
            Self::Round => write!(f, "node.gossip_round()"),
            Self::Announce(port) => write!(f, "node.announce(\"127.0.0.1:{port}\".into())"),
        }
    }
}

impl fmt::Display for AverageCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Exchange(node, peer) => write!(f, "n{node}.exchange(&n{peer})"),
        }
    }
}

impl fmt::Display for PausedExchange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "n{}.exchange(&n{})", self.node, self.peer)?;
        if self.pause_at_lock > 0 {
            write!(
                f,
                " /* interrupted at the lock that it takes as number {} */",
                self.pause_at_lock
            )?;
        }
        Ok(())
    }
}

impl fmt::Display for KeyCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Set(replica, key, value) => write!(f, "c{replica}.set(\"k{key}\".into(), \"v{value}\".into())"),
            Self::Merge(replica, other) => write!(f, "c{replica}.merge(/* a copy of c{other}.state */)"),
        }
    }
}

impl fmt::Debug for Update {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "n{} {:?} {}", self.node, self.state, self.heartbeat)
    }
}
