//! The protocol of EX22: a single node, a cluster, averaging and keys.
//!
//! In a round, every node gossips once, and each message is answered before the next is sent.

use std::fmt;

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The number of a node: node 2 is called `n2`.
pub type Node = u16;

/// A node in a response, which a report shows by its name.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Id(pub Node);

/// The number of a `ChitchatCluster`.
pub type Replica = u8;

/// Keys and values, sorted.
pub type Pairs = Vec<(String, String)>;

/// A `MemberInfo` without `last_seen`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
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
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Own {
    /// Its state.
    pub state: State,
    /// Its heartbeat.
    pub heartbeat: u64,
    /// Its port, or 65535 if the address is not on 127.0.0.1.
    pub port: u16,
}

/// The result of a round of the single node.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Round {
    /// The messages.
    pub messages: Vec<Message>,
    /// Whether each list of members has a higher heartbeat of `n0` than before the round.
    pub carries_new_heartbeat: bool,
}

/// The results of `check_convergence` on the nodes `a` and `b`.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Comparison {
    /// `a.check_convergence(&b)`.
    pub a_with_b: bool,
    /// `b.check_convergence(&a)`.
    pub b_with_a: bool,
}

/// The public numbers of an `AggregateGossip`.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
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
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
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
            lines.push(format!("let n{node} = AggregateGossip::new(\"n{node}\", 0.0);"));
        }
    } else if has_cluster {
        lines.push("// a round, on each node: select_peers(), gossip_round(), handle_data(..)".to_owned());
    } else {
        lines.push(steps::node(Mode::PushPull, DEFAULT_FANOUT).to_string());
        for replica in 0..REPLICAS {
            lines.push(format!("let c{replica} = ChitchatCluster::new(\"n{replica}\");"));
        }
    }

    let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
    runner::default_setup(script, &lines)
}

/// Shows a list of updates. Of a long list, only the start and the length are shown.
fn show_updates(updates: &[Update]) -> String {
    const MAX_LISTED: usize = 8;

    let count = updates.len();
    match updates {
        [first, second, third, ..] if count > MAX_LISTED => {
            format!("[{first:?}, {second:?}, {third:?}, /* {count} members in all */]")
        }
        _ => format!("{updates:?}"),
    }
}

/// The code that creates the two nodes of a comparison.
const NEW_PAIR: &str = "let [a, b] = [\"a\", \"b\"].map(|id| GossipProtocol::new(id, PushPull));";

/// Shows the calls that give two new nodes these members, and compare the nodes.
fn show_comparison(of_a: &str, of_b: &str) -> String {
    let pushes = format!("a.handle_data(Push({of_a})); b.handle_data(Push({of_b}));");
    format!("{NEW_PAIR} {pushes} (a.check_convergence(&b), b.check_convergence(&a))")
}

impl Difference {
    /// Describes the second table, if the first table ends with the member `last`.
    fn describe(self, last: Node) -> String {
        let next = last + 1;
        match self {
            Self::Nothing => "/* the same */".to_owned(),
            Self::LastSeen => format!("/* the same, with another last_seen for n{last} */"),
            Self::Heartbeat => format!("/* the same, with heartbeat 6 for n{last} */"),
            Self::Missing => format!("/* the same, without n{last} */"),
            Self::More => format!("/* the same, and also n{next} */"),
            Self::Another => format!("/* the same, with n{next} in place of n{last} */"),
        }
    }
}

runner::protocol! {
    /// Steps on a single node, pairs of nodes, a cluster, averages and keys.
    pub trait Gossip {
        /// Replaces the single node.
        fn node(mode: Mode, fanout: u16) => "let mut node = GossipProtocol::new(\"n0\", {mode:?}); node.fanout = {fanout};";
        /// Calls `announce`.
        fn announce(port: u16) => "node.announce(\"127.0.0.1:{port}\");";
        /// Replaces the single node with a node that has this ID.
        fn named_node(id: String, mode: Mode) => "let mut node = GossipProtocol::new({id:?}, {mode:?});";
        /// Calls `announce` with any address.
        fn announce_at(address: String) => "node.announce({address:?});";
        /// Returns the address and the state of each entry that has the node's ID.
        fn own_addresses() -> Vec<(String, State)> => "node.members() // the node's own address and state";
        /// Delivers a `Push` whose members all have this `last_seen`, and ignores the reply.
        fn receive_seen(updates: Vec<Update>, last_seen: u64) => {
            format!("node.handle_data(Push({})); // last_seen: {last_seen}", show_updates(updates))
        };
        /// Delivers a `Push` and ignores the reply.
        fn receive(updates: Vec<Update>) => { format!("node.handle_data(Push({}));", show_updates(updates)) };
        /// Delivers a `Push`.
        fn push(updates: Vec<Update>) -> Message => { format!("node.handle_data(Push({}))", show_updates(updates)) };
        /// Delivers an `Ack` and ignores the reply.
        fn ack() => "node.handle_data(Ack);";
        /// Delivers a `Pull`.
        fn pull() -> Message => "node.handle_data(Pull)";
        /// Delivers a `PushPull`. Returns the reply without the `updates`, which a reply may omit.
        fn push_pull(updates: Vec<Update>) -> Message => {
            format!("node.handle_data(PushPull({})) // reply shown without these updates", show_updates(updates))
        };
        /// Returns the other members, sorted.
        fn members() -> Vec<Update> => "node.members() // apart from n0";
        /// Returns the node's own entry.
        fn own() -> Option<Own> => "node.members() // the entry of n0";
        /// Calls `select_peers`.
        fn peers() -> Vec<Id> => "node.select_peers()";
        /// Counts how often each peer is selected.
        fn draws(times: u16) -> Vec<(Id, u32)> => "node.select_peers() // {times} calls: (peer, times selected)";
        /// Calls `gossip_round`.
        fn round() -> Round => "node.gossip_round()";
        /// Changes the fan-out.
        fn set_fanout(fanout: u16) => "node.fanout = {fanout};";
        /// Delivers a `Push` of full records.
        fn push_records(records: Vec<Record>) => "node.handle_data(Push({records:?}));";
        /// Returns the full records of the other members, sorted.
        fn records() -> Vec<Record> => "node.members() // apart from n0";
        /// Changes the mode.
        fn set_mode(mode: Mode) => "node.mode = {mode:?};";
        /// Delivers a `PushPull` of full records, and ignores the reply.
        fn push_pull_records(records: Vec<Record>) => "node.handle_data(PushPull({records:?}));";
        /// Returns the full records of the other members in the reply to a `Pull`, sorted.
        fn pull_records() -> Vec<Record> => "node.handle_data(Pull) // the other members";
        /// Returns the full records of the selected peers, sorted.
        fn peer_records() -> Vec<Record> => "node.select_peers()";
        /// Returns the full records of the other members in each message of a round, sorted.
        fn round_records() -> Vec<Vec<Record>> => "node.gossip_round() // the other members";
        /// Returns whether the reply to a `Pull` includes the node itself.
        fn pull_has_own() -> bool => "node.handle_data(Pull) // is the reply a Push that includes n0?";
        /// Makes two calls on two threads.
        fn race_members(first: MemberCall, second: MemberCall, schedule: Schedule) -> Raced<()> => "race(|| {first}, || {second});";

        /// Calls `check_convergence` in both directions.
        fn agree(more: u16, difference: Difference) -> Comparison => {
            let last = 1 + *more;
            let members = if last == 1 { "n1".to_owned() } else { format!("n1..=n{last}") };
            show_comparison(&format!("[{members} Alive (heartbeat: 5)]"), &difference.describe(last))
        };
        /// Compares two nodes that received these records, in both directions.
        fn compare(one: Vec<Record>, other: Vec<Record>) -> Comparison => {
            show_comparison(&format!("{one:?}"), &format!("{other:?}"))
        };
        /// Returns whether two nodes have converged after a `PushPull` and its reply.
        fn meet(one: Vec<Update>, other: Vec<Update>) -> bool => {
            let pushes = format!("a.handle_data(Push({one:?})); b.handle_data(Push({other:?}));");
            let exchange = "a.handle_data(b.handle_data(PushPull(a.members())));";
            format!("{NEW_PAIR} a.announce(..); b.announce(..); {pushes} {exchange} a.check_convergence(&b)")
        };

        /// Compares a node that knows one member with itself.
        fn agree_with_itself() -> bool => "a.announce(..); a.check_convergence(&a)";
        /// Compares two nodes that have met, after a round of the first whose messages are lost.
        fn agree_after_round() -> Comparison =>
            "/* a and b have converged */ a.gossip_round(); (a.check_convergence(&b), b.check_convergence(&a))";
        /// A new cluster whose nodes know each other.
        fn cluster(nodes: u16, mode: Mode, fanout: u16) => "// {nodes} announced nodes that know each other, mode {mode:?}, fanout {fanout}";
        /// A new cluster whose nodes know the first one only.
        fn seeded(nodes: u16, mode: Mode) => "// {nodes} announced nodes that know only n0, mode {mode:?}, fanout 3";
        /// Returns the rounds until all nodes have a new heartbeat of `node`.
        fn spread(node: Node) -> Option<u64> => "// rounds until all nodes have a new heartbeat of n{node}";
        /// Returns the rounds until all nodes know each other.
        fn until_met() -> Option<u64> => "// rounds until all nodes know each other";
        /// Delivers a `Push` to a node of the cluster.
        fn tell(node: Node, updates: Vec<Update>) => { format!("n{node}.handle_data(Push({}));", show_updates(updates)) };
        /// Runs rounds of the cluster.
        fn run_rounds(count: u32) => "// {count} rounds of gossip";
        /// Announces a node again. Returns whether all list its address within [`SETTLING_ROUNDS`].
        fn change_address(node: Node, port: u16) -> bool => "n{node}.announce(\"127.0.0.1:{port}\") // known to all within 100 rounds?";
        /// Runs rounds until all member tables agree. Returns a member on which they still differ
        /// after [`SETTLING_ROUNDS`].
        fn settle() -> Option<Id> => "// runs up to 100 rounds, then returns a member whose news has not reached all nodes";

        /// Creates an `AggregateGossip`.
        fn value(node: Node, value: f64) => "let n{node} = AggregateGossip::new(\"n{node}\", {value:?});";
        /// Like `value`, with any ID.
        fn value_named(node: Node, id: String, value: f64) => "let n{node} = AggregateGossip::new({id:?}, {value:?});";
        /// Like `value`, with a weight.
        fn weighted(node: Node, value: f64, weight: f64) => {
            let estimate = *value * *weight;
            format!("let n{node} = AggregateGossip::new(\"n{node}\", {value:?}); (*n{node}.estimate.write(), *n{node}.weight.write()) = ({estimate:?}, {weight:?});")
        };
        /// Two nodes exchange.
        fn exchange(node: Node, peer: Node) => "n{node}.exchange(&n{peer});";
        /// Two nodes exchange, while another task reads the peer's estimate and yields so many `times`.
        fn exchange_while_read(node: Node, peer: Node, times: u16) =>
            "n{node}.exchange(&n{peer}); // another task holds n{peer}.estimate.read(), and yields {times} times";
        /// Runs concurrent exchanges. Exchanges of a node with itself are skipped.
        fn together(exchanges: Vec<PausedExchange>) => {
            let made = exchanges.iter().filter(|exchange| exchange.node != exchange.peer);
            let tasks: Vec<String> = made.map(|exchange| format!("spawn({exchange});")).collect();
            format!("{} join_all(..); // these tasks run at the same time", tasks.join(" "))
        };
        /// Reads the public fields.
        fn shares(node: Node) -> Shares => "n{node}";
        /// Calls `cluster_average`.
        fn average(node: Node) -> f64 => "n{node}.cluster_average()";
        /// Makes two calls on two threads.
        fn race_averages(first: AverageCall, second: AverageCall, schedule: Schedule) -> Raced<()> => "race(|| {first}, || {second});";

        /// A node writes a key.
        fn set(replica: Replica, key: u8, value: u8) => "c{replica}.set(\"k{key}\", \"v{value}\");";
        /// Like `set`, with any key and value.
        fn set_text(replica: Replica, key: String, value: String) => "c{replica}.set({key:?}, {value:?});";
        /// Returns a node's own keys, sorted.
        fn own_keys(replica: Replica) -> Option<Pairs> => "c{replica}.self_node_state().map(|state| state.key_values)";
        /// Returns the keys that a node knows, sorted by writer. Nodes without keys are left out.
        fn keys(replica: Replica) -> Vec<(Id, Pairs)> => "c{replica}.node_states() // (id, key_values), if not empty";
        /// Like `keys`, but reads the public field `state`.
        fn stored_keys(replica: Replica) -> Vec<(String, Pairs)> => "c{replica}.state.read().nodes // (id, key_values), if not empty";
        /// Returns the version of each writer that a node knows, sorted.
        fn versions(replica: Replica) -> Vec<(Id, u64)> => "c{replica}.node_states() // (id, version)";
        /// Merges a state with these IDs, versions and keys.
        fn merge_nodes(replica: Replica, nodes: Vec<KeyState>) => {
            match nodes.as_slice() {
                [first, _, ..] => format!("c{replica}.merge(&ClusterState {{ nodes: [{first:?}, /* {} nodes in all */] }});", nodes.len()),
                _ => format!("c{replica}.merge(&ClusterState {{ nodes: {nodes:?} }});"),
            }
        };
        /// Returns the ID, version and keys of each other node, sorted.
        fn other_nodes(replica: Replica) -> Vec<KeyState> => "c{replica}.node_states() // apart from n{replica}";
        /// Merges the state of `other` into `replica`.
        fn merge(replica: Replica, other: Replica) => "c{replica}.merge(&c{other}.state.read().clone());";
        /// Merges the state of `replica` into a new node that never writes.
        fn copy(replica: Replica, copy: Replica) => "let c{copy} = ChitchatCluster::new(\"reader\"); c{copy}.merge(&c{replica}.state.read().clone());";
        /// Makes two calls on two threads.
        fn race_keys(first: KeyCall, second: KeyCall, schedule: Schedule) -> Raced<()> => "race(|| {first}, || {second});";
    }
    setup = implicit_setup;
}

impl fmt::Display for MemberCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Push(updates) => write!(f, "node.handle_data(Push({updates:?}))"),
            Self::PushPull(updates) => write!(f, "node.handle_data(PushPull({updates:?}))"),
            Self::Pull => write!(f, "node.handle_data(Pull)"),
            Self::Round => write!(f, "node.gossip_round()"),
            Self::Announce(port) => write!(f, "node.announce(\"127.0.0.1:{port}\")"),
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
            write!(f, " /* interrupted at its lock number {} */", self.pause_at_lock)?;
        }
        Ok(())
    }
}

impl fmt::Display for KeyCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Set(replica, key, value) => write!(f, "c{replica}.set(\"k{key}\", \"v{value}\")"),
            Self::Merge(replica, other) => write!(f, "c{replica}.merge(&c{other}.state.read().clone())"),
        }
    }
}

impl fmt::Debug for Update {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { node, heartbeat, state } = self;
        match state {
            State::WrongAddressOrMetadata => write!(
                f,
                "n{node} (heartbeat: {heartbeat}) /* address or metadata not from that update */"
            ),
            _ => write!(f, "n{node} {state:?} (heartbeat: {heartbeat})"),
        }
    }
}

impl fmt::Debug for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "n{}", self.0)
    }
}

impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} {:?} (heartbeat: {}, ", self.id, self.state, self.heartbeat)?;
        write!(f, "address: {:?}, metadata: {:?})", self.address, self.metadata)
    }
}

impl fmt::Debug for Own {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "n0 {:?} (heartbeat: {}, ", self.state, self.heartbeat)?;
        match self.port {
            u16::MAX => f.write_str("/* an address that was not announced */)"),
            port => write!(f, "address: \"127.0.0.1:{port}\")"),
        }
    }
}

/// Shows equal messages once, with their number.
impl fmt::Debug for Round {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.carries_new_heartbeat {
            f.write_str("/* without a new heartbeat of n0 */ ")?;
        }

        let are_equal = self.messages.windows(2).all(|pair| pair[0] == pair[1]);
        match self.messages.first() {
            Some(message) if are_equal => write!(f, "{} × {message:?}", self.messages.len()),
            _ => write!(f, "{:?}", self.messages),
        }
    }
}

impl fmt::Debug for Comparison {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "({}, {})", self.a_with_b, self.b_with_a)
    }
}

impl fmt::Debug for Shares {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{{ estimate: {:?}, weight: {:?}, local_value: {:?} }}",
            self.estimate, self.weight, self.local_value
        )
    }
}

impl fmt::Debug for KeyState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("NodeState")
            .field("id", &self.id)
            .field("version", &self.version)
            .field("key_values", &self.keys)
            .finish()
    }
}
