//! The protocol of EX15: detectors, elections, shards, a manager and health probes.
//!
//! Scripts supply the time, so only probes wait. The driver simulates whole elections and reports
//! their outcome. Lists whose order is unspecified are sorted.

use std::fmt;

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The number of a detector, a node, a set of shards or a subscriber.
pub type Slot = u8;

/// How a leader is elected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Algorithm {
    /// The highest wins.
    Bully,
    /// A token goes round.
    Ring,
    /// A majority decides.
    RaftBased,
}

/// An `ElectionMessage`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Message {
    /// `Election`, with its `from`.
    Election(u64),
    /// `Ok`, with its `from`.
    Ok(u64),
    /// `Coordinator`, with its `leader`.
    Coordinator(u64),
    /// `Token`, with its `candidates`.
    Token(Vec<u64>),
    /// `Elected`, with its `leader`.
    Elected(u64),
}

impl Message {
    /// Returns the message as a Rust expression.
    fn text(&self) -> String {
        match self {
            Self::Election(from) => format!("Election {{ from: NodeId({from}) }}"),
            Self::Ok(from) => format!("Ok {{ from: NodeId({from}) }}"),
            Self::Coordinator(leader) => format!("Coordinator {{ leader: NodeId({leader}) }}"),
            Self::Token(candidates) => format!("Token {{ candidates: {} }}", nodes(candidates)),
            Self::Elected(leader) => format!("Elected {{ leader: NodeId({leader}) }}"),
        }
    }
}

fn nodes(ids: &[u64]) -> String {
    let names: Vec<String> = ids.iter().map(|id| format!("NodeId({id})")).collect();
    format!("vec![{}]", names.join(", "))
}

/// An outgoing message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outgoing {
    /// The receiver.
    pub to: u64,
    /// The message.
    pub message: Message,
}

/// The result of an election in the simulated cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// Each running node and its `leader()`.
    pub leaders: Vec<(u64, Option<u64>)>,
    /// The nodes that became leader during the step, in order.
    pub winners: Vec<u64>,
    /// Whether the nodes stopped sending messages.
    pub is_quiet: bool,
}

/// A shard that moved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Move {
    /// The shard.
    pub shard: u32,
    /// The old owner.
    pub from: u64,
    /// The new owner.
    pub to: u64,
}

/// A `NodeState`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum State {
    /// `Joining`.
    Joining,
    /// `Healthy`.
    Healthy,
    /// `Suspected`.
    Suspected,
    /// `Unreachable`.
    Unreachable,
    /// `Leaving`.
    Leaving,
    /// `Left`.
    Left,
}

/// The state of a subscriber's receiver.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Notification {
    /// Whether a value was sent since the last read.
    pub has_changed: bool,
    /// The members, sorted.
    pub members: Vec<u64>,
}

/// A call to the manager that runs on a thread of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Op {
    /// A heartbeat of this node.
    Beat(u64),
    /// A check of the members.
    Check,
    /// The local node leaves.
    Leave,
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Beat(from) => write!(f, "manager.on_heartbeat_at(NodeId({from}), now)"),
            Self::Check => f.write_str("manager.check_members_at(now)"),
            Self::Leave => f.write_str("manager.leave()"),
        }
    }
}

/// How a server answers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// With a status.
    Status(u16),
    /// With something that is not HTTP.
    NotHttp,
    /// It closes the connection without a response.
    Closes,
    /// With an HTTP/1.0 200 whose status line arrives in two parts.
    Split200,
    /// With a 200 whose body is not UTF-8.
    Binary200,
    /// With a 503 whose reason and body mention 200.
    Error503Mentioning200,
    /// With a 302 to `/ready`.
    RedirectToReady,
    /// With `RTSP/1.0 200 OK`.
    Rtsp200,
}

/// A `HealthProbes` without its time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Health {
    /// Alive.
    pub liveness: bool,
    /// Ready.
    pub readiness: bool,
}

fn algorithm_text(algorithm: Algorithm) -> String {
    format!("LeaderElectionAlgorithm::{algorithm:?}")
}

runner::protocol! {
    /// The steps. Objects that a script does not create have defaults: a detector with threshold 8
    /// and 10 samples, bully node 3 of 1 to 5, a cluster of 5, 16 shards, and manager 5.
    pub trait Clusters {
        /// A new detector; its threshold in tenths.
        fn detector(d: Slot, tenths: u16, samples: u16) =>
            "let mut d{d} = PhiAccrualDetector::new({tenths} as f64 / 10.0, {samples});";
        /// Records heartbeats at these intervals. A detector's first heartbeat is at time zero.
        fn beats(d: Slot, millis: Vec<u32>) => "for ms in {millis:?} {{ t{d} += millis(ms); d{d}.heartbeat_at(t{d}); }}";
        /// Returns phi after a silence, or `None` for NaN.
        fn phi(d: Slot, millis: u32) -> Option<f64> => "d{d}.phi(t{d} + millis({millis}), t{d})";
        /// The level of suspicion at a moment before the last heartbeat.
        fn phi_before(d: Slot, millis: u32) -> Option<f64> => "d{d}.phi(t{d} - millis({millis}), t{d})";
        /// Whether such a silence is suspicious.
        fn suspects(d: Slot, millis: u32) -> bool => "d{d}.is_suspected(t{d} + millis({millis}), t{d})";

        /// A new node that knows its peers.
        fn node(e: Slot, id: u64, algorithm: Algorithm, peers: Vec<u64>) => {
            let text = format!("let mut e{e} = LeaderElection::new(NodeId({id}), {});", algorithm_text(*algorithm));
            format!("{text} e{e}.set_peers(&{});", nodes(peers))
        };
        /// Calls `set_peers`.
        fn set_peers(e: Slot, peers: Vec<u64>) => { format!("e{e}.set_peers(&{});", nodes(peers)) };
        /// Starts an election. Returns the messages, sorted by receiver.
        fn start(e: Slot) -> Vec<Outgoing> => "e{e}.start_election()";
        /// Delivers a message. Returns the messages, sorted by receiver.
        fn receive(e: Slot, from: u64, message: Message) -> Vec<Outgoing> => {
            format!("e{e}.handle_message(NodeId({from}), ElectionMessage::{})", message.text())
        };
        /// Calls `on_timeout`. Returns the messages, sorted by receiver.
        fn timeout(e: Slot) -> Vec<Outgoing> => "e{e}.on_timeout()";
        /// Its leader.
        fn leader(e: Slot) -> Option<u64> => "e{e}.leader()";
        /// Whether it leads.
        fn is_leader(e: Slot) -> bool => "e{e}.is_leader()";

        /// A new cluster, of these nodes.
        fn cluster(algorithm: Algorithm, ids: Vec<u64>) => {
            format!("// a cluster of {ids:?}, all of which know each other: {}", algorithm_text(*algorithm))
        };
        /// Stops a node. If `is_noticed`, calls `set_peers` on the others.
        fn crash(id: u64, is_noticed: bool) => {
            format!("// node {id} stops; {}", if *is_noticed { "set_peers on the others" } else { "nobody notices" })
        };
        /// Restarts a node with no state, and calls `set_peers` on all.
        fn revive(id: u64) => "// node {id} comes back, as a new LeaderElection; set_peers on all";
        /// Starts elections, then delivers all messages in an order seeded by `order`.
        fn elect(starters: Vec<u64>, order: u16) -> Outcome =>
            "// start_election on {starters:?}; deliver all messages (order {order})";
        /// Like `elect`, but `victim` stops unnoticed once it has sent or received this many
        /// `messages`, or else after the last message.
        fn elect_with_crash(starters: Vec<u64>, order: u16, victim: u64, messages: u8) -> Outcome =>
            "// start_election on {starters:?}; deliver all messages (order {order}); node {victim} stops unnoticed after it has sent or received {messages} of them";
        /// Calls `on_timeout` from the highest node down, delivering all messages after each.
        fn expire(order: u16) -> Outcome => "// on_timeout on each, from the highest; deliver all messages each time (order {order})";

        /// Creates a `ShardManager`.
        fn shards(s: Slot, count: u16) => "let s{s} = ShardManager::new({count});";
        /// Calls `assign`.
        fn assign(s: Slot, ids: Vec<u64>) => { format!("s{s}.assign(&{});", nodes(ids)) };
        /// Calls `rebalance`. Returns the moves, sorted by shard.
        fn rebalance(s: Slot, ids: Vec<u64>) -> Vec<Move> => { format!("s{s}.rebalance(&{})", nodes(ids)) };
        /// Returns the owner of each shard, and of one past the last.
        fn owners(s: Slot) -> Vec<Option<u64>> => "(0..=count{s}).map(|shard| s{s}.get_owner(ShardId(shard)))";

        /// Returns the owner of each shard that exists.
        fn existing_owners(s: Slot) -> Vec<Option<u64>> => "(0..count{s}).map(|shard| s{s}.get_owner(ShardId(shard)))";
        /// Calls `assign` without nodes. Returns the owners that remain, or none after a panic.
        fn owners_without_nodes(s: Slot) -> Vec<u64> => "s{s}.assign(&[]); /* may panic */ (0..count{s}).filter_map(|shard| s{s}.get_owner(ShardId(shard)))";
        /// A new manager.
        fn manager(id: u64, shards: u16, algorithm: Algorithm) => {
            format!("let manager = ClusterManager::new(NodeId({id}), config(/* shards */ {shards}, {}, /* phi_threshold */ 8.0));", algorithm_text(*algorithm))
        };
        /// Returns the silence in milliseconds after which a manager with this threshold, in
        /// tenths, suspects an irregular node.
        fn detection_delay(tenths: u16) -> Option<u32> => {
            let threshold = f64::from(*tenths) / 10.0;
            format!("// phi_threshold: {threshold:.1}; a node is heard after 500 ms and 1500 ms in turn, then no more: silence in ms at the first check that finds it")
        };
        /// Time passes for the manager.
        fn pass(millis: u32) => "now += millis({millis});";
        /// Joins through a seed that accepts connections.
        fn join() -> bool => "manager.join(seed).await.is_ok()";
        /// Calls `leave`.
        fn leave() -> bool => "manager.leave().await.is_ok()";
        /// A heartbeat.
        fn beat(from: u64) => "manager.on_heartbeat_at(NodeId({from}), now);";
        /// Heartbeats of these nodes, so many each, one second apart.
        fn beat_regularly(ids: Vec<u64>, times: u8) =>
            "for _ in 0..{times} {{ now += secs(1); for id in {ids:?} {{ manager.on_heartbeat_at(NodeId(id), now); }} }}";
        /// Runs two calls on two threads.
        fn race(a: Op, b: Op, schedule: Schedule) -> Raced<()> => "race(|| {a}, || {b});";
        /// Returns the suspected members, sorted.
        fn check() -> Vec<u64> => "manager.check_members_at(now)";
        /// Like `check`, at the real time.
        fn check_now() -> Vec<u64> => "manager.check_members().await";
        /// The members, sorted.
        fn members() -> Vec<(u64, State)> => "manager.members() // id, state";
        /// When a member was last heard of, in milliseconds since the clock began.
        fn heard(id: u64) -> Option<u32> => "manager.members() // last_heartbeat of {id}";
        /// The shards of each member, sorted.
        fn spread() -> Vec<(u64, Vec<u32>)> => "manager.members() // id, shards";
        /// The shards of the manager's node, sorted.
        fn my_shards() -> Vec<u32> => "manager.my_shards()";
        /// Subscribes.
        fn subscribe(w: Slot) => "let mut w{w} = manager.subscribe(); w{w}.borrow_and_update();";
        /// Reads a receiver, subscribing first if necessary.
        fn look(w: Slot) -> Notification => "(w{w}.has_changed(), w{w}.borrow_and_update())";
        /// Calls `trigger_election`.
        fn trigger() => "manager.trigger_election().await;";
        /// The manager's leader.
        fn manager_leader() -> Option<u64> => "manager.leader()";

        /// Probes a server with these responses. Other paths give 404.
        fn probe(live: Answer, ready: Answer) -> Health =>
            "check(server).await // /live: {live:?}, /ready: {ready:?}, other paths: 404";
        /// Probes a server that never responds on one path, and gives 200 on the other.
        fn probe_mute(is_live_mute: bool) -> Health => {
            let (mute, other) = if *is_live_mute { ("/live", "/ready") } else { ("/ready", "/live") };
            format!("check(server).await // {mute} is never answered, {other} with 200")
        };
        /// Returns whether the path that responds passes while the other never responds.
        fn other_probe_passes(is_live_mute: bool) -> bool => {
            let (mute, other) = if *is_live_mute { ("/live", "readiness") } else { ("/ready", "liveness") };
            format!("check(server).await.{other} // only {mute} is never answered")
        };
        /// Uses one checker on successive servers that give these statuses on `path`.
        fn probe_again(path: String, statuses: Vec<u16>) -> Vec<Health> =>
            "checker.check(server).await // both probes on {path:?}, once for each status of {statuses:?}";
        /// Uses one checker on one server, which gives these answers in turn and then stops.
        fn probe_in_turn(answers: Vec<Answer>) -> Vec<Health> =>
            "checker.check(server).await // once for each answer of {answers:?}, and again after the server has stopped";
        /// Probes a port that refuses connections.
        fn probe_nobody() -> Health => "check(server).await // connections are refused";
        /// Returns whether `last_check` is within the call.
        fn is_dated() -> bool => "check(server).await.last_check // whether it is within the call";
    }
}
