//! The protocol of EX22: one node that hears news, a cluster that gossips, nodes that average,
//! nodes that write keys.
//!
//! Time is virtual, in milliseconds. A round of the cluster is one second: every node that runs gossips once, and each message is
//! answered before the next one is sent.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The number of a node: node 2 is called `n2`. A node on its own is `n0`.
pub type Node = u8;

/// The node on its own, where somebody speaks of it.
pub const SELF: Node = 0;

/// The time between two rounds, in milliseconds.
pub const INTERVAL: u64 = 1000;

/// `MemberState`, from good to bad.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum State {
    /// `Alive`.
    Alive,
    /// `Suspect`.
    Suspect,
    /// `Dead`.
    Dead,
    /// One of these, but the address or the metadata are not those that came with this heartbeat.
    Mixed,
}

/// What is said of a member. Its address and its metadata follow from its name and its heartbeat.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct News {
    /// Who.
    pub node: Node,
    /// After so many heartbeats.
    pub heartbeat: u64,
    /// How it does.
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

/// `GossipMessage`: what it says of others, sorted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Message {
    /// `Push`.
    Push(Vec<News>),
    /// `Pull`.
    Pull,
    /// `PushPull`.
    PushPull(Vec<News>),
    /// `Ack`.
    Ack,
    /// None of them.
    Other,
}

/// What a node says of itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Own {
    /// How it does.
    pub state: State,
    /// How often it has said so.
    pub heartbeat: u64,
    /// Where it listens; no script uses 65535, which is any other address.
    pub port: u16,
}

/// In what the second of two nodes differs from the first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Difference {
    /// In nothing.
    Nothing,
    /// It heard of everybody later.
    LastSeen,
    /// A heartbeat.
    Heartbeat,
    /// A state.
    State,
    /// An address.
    Address,
    /// Something that a member says of itself.
    Metadata,
    /// It does not know one of them.
    Missing,
    /// It knows one more.
    More,
    /// Instead of one of them it knows somebody else.
    Another,
}

/// How many rounds news may take to reach a cluster of so many: 4 log2 n + 4, the logarithm rounded up.
pub fn rounds(nodes: u64) -> u64 {
    4 * u64::from(nodes.max(1).next_power_of_two().trailing_zeros()) + 4
}

/// How many rounds may pass until a cluster of so many takes a node that has stopped for dead: its last news arrive, then twice the
/// timeout passes.
pub fn farewell(nodes: u64, timeout: u32) -> u64 {
    rounds(nodes) + (2 * u64::from(timeout)).div_ceil(INTERVAL) + 1
}

runner::protocol! {
    /// A node on its own; a cluster; averages and keys by node.
    pub trait Gossip {
        /// The interval, the fan-out and the mode of a new node, and how many members it knows.
        fn new_node(mode: Mode) -> (u64, u32, Mode, u32) => "GossipProtocol::new(\"n0\".into(), GossipMode::{mode:?})";
        /// The node from here on.
        fn node(mode: Mode, fanout: u8) => "let mut node = GossipProtocol::new(\"n0\".into(), GossipMode::{mode:?}); node.fanout = {fanout};";
        /// It says where it is to be found.
        fn announce(port: u16) => "node.announce(\"127.0.0.1:{port}\".into()).await;";
        /// It hears news.
        fn hear(news: Vec<News>) => "node.handle_data(GossipMessage::Push(/* {news:?} */)).await;";
        /// It hears news, and what it answers.
        fn push(news: Vec<News>) -> Message => "node.handle_data(GossipMessage::Push(/* {news:?} */)).await";
        /// It is asked.
        fn pull() -> Message => "node.handle_data(GossipMessage::Pull).await";
        /// It hears news and is asked.
        fn push_pull(news: Vec<News>) -> Message => "node.handle_data(GossipMessage::PushPull(/* {news:?} */)).await";
        /// The others that it knows, sorted.
        fn members() -> Vec<News> => "/* but for n0 */ node.members().await";
        /// What it says of itself.
        fn own() -> Option<Own> => "/* n0 of */ node.members().await";
        /// It draws peers.
        fn peers() -> Vec<Node> => "node.select_peers().await";
        /// How often each peer is drawn, in so many draws; sorted.
        fn draws(times: u16) -> Vec<(Node, u32)> => "/* {times} times */ node.select_peers().await";
        /// It makes a round: the messages, and whether each that carries news has a heartbeat of its own that nobody has heard yet.
        fn round() -> (Vec<Message>, bool) => "node.gossip_round().await";
        /// The same in a task.
        fn round_in_a_task() -> (Vec<Message>, bool) => "tokio::spawn(async move {{ node.gossip_round().await }}).await";
        /// It makes a round: the messages with their addressees, sorted by these.
        fn addressed_round() -> (Vec<(Node, Message)>, bool) => "node.gossip_to_peers().await";
        /// Time passes.
        fn advance(millis: u32) => "tokio::time::advance(Duration::from_millis({millis})).await;";
        /// When the others' heartbeats grew, sorted.
        fn last_seen() -> Vec<(Node, u64)> => "/* last_seen of */ node.members().await";
        /// It looks for members that are silent.
        fn detect(timeout: u32) => "node.detect_failures(Duration::from_millis({timeout})).await;";

        /// Whether two nodes that know n1 and so many more members converged, asked on both sides.
        fn agree(more: u8, difference: Difference) -> (bool, bool) => {
            format!("/* both know n1 and {more} more; difference: {difference:?} */ (a.check_convergence(&b).await, b.check_convergence(&a).await)")
        };
        /// Two nodes that have heard of different members, after one has sent the other a `PushPull` and taken the answer.
        fn meet(one: Vec<News>, other: Vec<News>) -> bool => {
            format!("/* a has heard {one:?}, b {other:?} */ let answer = b.handle_data(PushPull(a.members().await)).await; a.handle_data(answer).await; a.check_convergence(&b).await")
        };

        /// A new cluster whose nodes know each other.
        fn cluster(nodes: u8, mode: Mode, fanout: u8) => "/* {nodes} nodes that know each other, GossipMode::{mode:?}, fanout {fanout} */";
        /// A new cluster whose nodes know the first one only.
        fn seeded(nodes: u8, mode: Mode) => "/* {nodes} nodes that know the first one, GossipMode::{mode:?} */";
        /// A node makes one more heartbeat than anybody knows of: the rounds until all know it.
        fn spread(node: Node) -> Option<u64> => "// rounds until all have a heartbeat of n{node} that is new now";
        /// The rounds until all know all.
        fn until_met() -> Option<u64> => "// rounds until all know all";
        /// Rounds pass, each with a look for silent members: how often a node that runs was taken for anything but alive.
        fn watch(rounds: u16, timeout: u32) -> u64 => "// {rounds} rounds; each node also calls detect_failures({timeout} ms)";
        /// A node stops.
        fn stop(node: Node) => "// n{node} stops";
        /// The rounds until all that run take a node for dead.
        fn until_dead(node: Node, timeout: u32) -> Option<u64> => "// rounds until n{node} is Dead for all; each node also calls detect_failures({timeout} ms)";

        /// A node that averages, with its value.
        fn value(n: Node, value: f64) => "let n{n} = AggregateGossip::new(\"n{n}\".into(), {value:?});";
        /// The same with a weight.
        fn weighted(n: Node, value: f64, weight: f64) => {
            format!("let n{n} = AggregateGossip::new(\"n{n}\".into(), {value:?}); *n{n}.estimate.write().await = {value:?} * {weight:?}; *n{n}.weight.write().await = {weight:?};")
        };
        /// Two nodes exchange.
        fn exchange(n: Node, peer: Node) => "n{n}.exchange(&n{peer}).await;";
        /// Exchanges at the same time, each in a task that has to pause when it has taken so many locks; 0 for never. Nobody exchanges with
        /// itself here.
        fn together(exchanges: Vec<(Node, Node, u8)>) => {
            let made = exchanges.iter().filter(|(n, peer, _)| n != peer);
            let tasks = made.map(|(n, peer, pause)| match pause {
                0 => format!("n{n}.exchange(&n{peer})"),
                _ => format!("n{n}.exchange(&n{peer}) /* interrupted at the lock that it takes as number {pause} */"),
            });
            format!("/* at the same time, each in a task */ {};", tasks.collect::<Vec<_>>().join(", "))
        };
        /// What a node takes for the average.
        fn average(n: Node) -> f64 => "n{n}.cluster_average().await";
        /// A node has another value from now on.
        fn change(n: Node, value: f64) => "n{n}.set_local_value({value:?}).await;";

        /// A node writes a key.
        fn set(c: Node, key: u8, value: u8) => "c{c}.set(\"k{key}\".into(), \"v{value}\".into()).await;";
        /// What a node has written, sorted.
        fn own_keys(c: Node) -> Option<Vec<(String, String)>> => "c{c}.self_node_state().await";
        /// What a node knows of all that write, sorted.
        fn keys(c: Node) -> Vec<(Node, Vec<(String, String)>)> => "c{c}.node_states().await";
        /// The versions that it knows, sorted.
        fn versions(c: Node) -> Vec<(Node, u64)> => "/* versions of */ c{c}.node_states().await";
        /// A node takes in the state of another.
        fn merge(c: Node, other: Node) => "c{c}.merge(&c{other}.state.read().await.clone()).await;";
        /// A node that writes nothing takes in a state.
        fn copy(c: Node, copy: Node) => "let c{copy} = ChitchatCluster::new(\"reader\".into()); c{copy}.merge(&c{c}.state.read().await.clone()).await;";
    }
}

impl fmt::Debug for News {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "n{} {:?} {}", self.node, self.state, self.heartbeat)
    }
}
