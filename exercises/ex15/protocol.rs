//! The protocol of EX15: detectors, elections, shards, a manager and health probes.
//!
//! Scripts supply the time, so only probes wait. The driver simulates whole elections and reports
//! their outcome. Lists whose order is unspecified are sorted.

use serde::{Deserialize, Serialize};

/// The number of a detector.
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

/// An `ElectionMessage` of the bully algorithm.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Message {
    /// `Election`, with its `from`.
    Election(u64),
    /// `Ok`, with its `from`.
    Ok(u64),
    /// `Coordinator`, with its `leader`.
    Coordinator(u64),
}

impl Message {
    /// Returns the message as a Rust expression.
    fn text(&self) -> String {
        match self {
            Self::Election(from) => format!("Election {{ from: NodeId({from}) }}"),
            Self::Ok(from) => format!("Ok {{ from: NodeId({from}) }}"),
            Self::Coordinator(leader) => format!("Coordinator {{ leader: NodeId({leader}) }}"),
        }
    }
}

/// Returns a list of nodes as a Rust expression.
fn nodes_text(ids: &[u64]) -> String {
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

/// The way in which a node of the simulated cluster crashes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Crash {
    /// The other nodes learn of the crash through `set_peers`.
    Announced,
    /// The other nodes keep their peers.
    Silent,
}

/// The number of deliveries after which an election counts as endless.
pub const MAX_DELIVERIES: usize = 5000;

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

/// The kind of a `NodeState`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum State {
    /// `Joining` or `Healthy`.
    Trusted,
    /// `Suspected` or `Unreachable`.
    Suspected,
    /// Any other state.
    Gone,
}

/// How a server answers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// With a status.
    Status(u16),
    /// With something that is not HTTP.
    NotHttp,
    /// By closing the connection without a response.
    Closes,
}

/// A `HealthProbes` without its time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Health {
    /// Whether the liveness probe has passed.
    pub liveness: bool,
    /// Whether the readiness probe has passed.
    pub readiness: bool,
}

runner::protocol! {
    /// The steps. Objects that a script does not create have defaults: a detector with threshold 8
    /// and 10 samples, bully node 3 of 1 to 5, a cluster of 5, 16 shards, and manager 5.
    pub trait Clusters {
        /// Creates a detector whose threshold is given in `tenths`.
        fn detector(slot: Slot, tenths: u16, samples: u16) =>
            "let mut d{slot} = PhiAccrualDetector::new({tenths} as f64 / 10.0, {samples});";
        /// Records heartbeats at these intervals. A detector's first heartbeat is at time zero.
        fn beats(slot: Slot, millis: Vec<u32>) =>
            "for ms in {millis:?} {{ t{slot} += millis(ms); d{slot}.heartbeat_at(t{slot}); }}";
        /// Returns phi after a silence, or `None` for NaN.
        fn phi(slot: Slot, millis: u32) -> Option<f64> => "d{slot}.phi(t{slot} + millis({millis}), t{slot})";
        /// Returns whether a silence is suspicious.
        fn suspects(slot: Slot, millis: u32) -> bool => "d{slot}.is_suspected(t{slot} + millis({millis}), t{slot})";

        /// Creates a single node that knows its peers.
        fn node(id: u64, algorithm: Algorithm, peers: Vec<u64>) => {
            let arguments = format!("NodeId({id}), LeaderElectionAlgorithm::{algorithm:?}");
            format!("let mut node = LeaderElection::new({arguments}); node.set_peers(&{});", nodes_text(peers))
        };
        /// Calls `set_peers`.
        fn set_peers(peers: Vec<u64>) => { format!("node.set_peers(&{});", nodes_text(peers)) };
        /// Starts an election. Returns the messages.
        fn start() -> Vec<Outgoing> => "node.start_election()";
        /// Delivers a message. Returns the messages.
        fn receive(from: u64, message: Message) -> Vec<Outgoing> => {
            format!("node.handle_message(NodeId({from}), ElectionMessage::{})", message.text())
        };
        /// Calls `on_timeout`. Returns the messages.
        fn timeout() -> Vec<Outgoing> => "node.on_timeout()";
        /// Returns the node's leader.
        fn leader() -> Option<u64> => "node.leader()";
        /// Returns whether the node leads.
        fn is_leader() -> bool => "node.is_leader()";

        /// Creates a cluster of these nodes.
        fn cluster(algorithm: Algorithm, ids: Vec<u64>) =>
            "// a cluster of {ids:?}, all of which know each other: LeaderElectionAlgorithm::{algorithm:?}";
        /// Stops a node.
        fn crash(id: u64, kind: Crash) => {
            match kind {
                Crash::Announced => format!("// node {id} stops; set_peers on the others"),
                Crash::Silent => format!("// node {id} stops; nobody notices"),
            }
        };
        /// Starts or restarts a node with no state, and calls `set_peers` on all nodes.
        fn revive(id: u64) => "// node {id} comes up, as a new LeaderElection; set_peers on all";
        /// Starts elections, and delivers all messages in an order seeded by `order`.
        fn elect(starters: Vec<u64>, order: u16) -> Outcome =>
            "// start_election on {starters:?}; deliver all messages (order {order})";
        /// Calls `on_timeout` from the highest node down, and delivers all messages after each
        /// call.
        fn time_out_all(order: u16) -> Outcome =>
            "// on_timeout on each, from the highest; deliver all messages each time (order {order})";

        /// Creates a `ShardManager`.
        fn shards(count: u16) => "let count = {count}; let shards = ShardManager::new(count);";
        /// Calls `assign`.
        fn assign(ids: Vec<u64>) => { format!("shards.assign(&{});", nodes_text(ids)) };
        /// Calls `rebalance`. Returns the moves, sorted by shard.
        fn rebalance(ids: Vec<u64>) -> Vec<Move> => { format!("shards.rebalance(&{})", nodes_text(ids)) };
        /// Returns the owner of each shard.
        fn owners() -> Vec<Option<u64>> => "(0..count).map(|shard| shards.get_owner(ShardId(shard)))";

        /// Creates a `ClusterManager`.
        fn manager(id: u64) => "let manager = ClusterManager::new(NodeId({id}), ClusterConfig::default());";
        /// Returns the silence in milliseconds after which a manager with this threshold, in
        /// tenths, suspects an irregular node.
        fn detection_delay(tenths: u16) -> Option<u32> => {
            let threshold = f64::from(*tenths) / 10.0;
            format!(
                "// phi_threshold: {threshold:.1}; a node is heard after 500 ms and 1500 ms in turn, then no more: \
                silence in ms at the first check that finds it"
            )
        };
        /// Advances the manager's clock.
        fn pass(millis: u32) => "now += millis({millis});";
        /// Delivers a heartbeat of each node every second, this many `times`.
        fn beat_regularly(ids: Vec<u64>, times: u8) =>
            "for _ in 0..{times} {{ now += secs(1); for id in {ids:?} {{ manager.on_heartbeat_at(NodeId(id), now); }} }}";
        /// Checks the members. Returns the ID and the state of each member, sorted.
        fn check() -> Vec<(u64, State)> => "manager.check_members_at(now); manager.members() // id, state";
        /// Returns the IDs that a new subscriber sees, sorted.
        fn published() -> Vec<u64> => "manager.subscribe().borrow()";
        /// Holds an election. Returns the manager's leader.
        fn trigger_election() -> Option<u64> => "manager.trigger_election().await; manager.leader()";

        /// Probes a server with these responses. Other paths give 404.
        fn probe(live: Answer, ready: Answer) -> Health =>
            "check(server).await // /live: {live:?}, /ready: {ready:?}, other paths: 404";
        /// Probes a `Joining` node whose server is alive but not ready.
        fn probe_joining() -> Health => "check(node).await // state: Joining, /live: 200, /ready: 503";
        /// Probes a server that never answers.
        fn probe_unanswered(interval_ms: u32) -> Health => "check(server).await // interval: {interval_ms} ms; no answer";
        /// Probes an `Unreachable` node whose port refuses connections.
        fn probe_closed_port() -> Health => "check(server).await // state: Unreachable, connections are refused";
    }
}
