//! The protocol of EX15: detectors, elections, shards, a manager and health probes.
//!
//! Scripts supply the time, so only probes wait. The driver simulates whole elections and reports
//! their outcome. Lists whose order is unspecified are sorted.

use std::fmt;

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
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Message {
    /// `Election`, with its `from`.
    Election(u64),
    /// `Ok`, with its `from`.
    Ok(u64),
    /// `Coordinator`, with its `leader`.
    Coordinator(u64),
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Election(from) => write!(f, "Election {{ from: n{from} }}"),
            Self::Ok(from) => write!(f, "Ok {{ from: n{from} }}"),
            Self::Coordinator(leader) => write!(f, "Coordinator {{ leader: n{leader} }}"),
        }
    }
}

/// A `NodeId`, which is shown as a variable such as `n3`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Node(pub u64);

impl fmt::Debug for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "n{}", self.0)
    }
}

/// Returns the text of a list of nodes, such as `[n1, n2]`. The middle of a long list is left out.
#[must_use]
pub fn nodes_text(ids: &[u64]) -> String {
    let nodes: Vec<Node> = ids.iter().copied().map(Node).collect();
    match nodes[..] {
        [first, second, .., last] if nodes.len() > 12 => format!("[{first:?}, {second:?}, .., {last:?}]"),
        _ => format!("{nodes:?}"),
    }
}

/// Returns the text of a list of intervals, such as `[800, 500 (x24)]`.
fn intervals_text(intervals_ms: &[u32]) -> String {
    let mut runs = Vec::new();
    for run in intervals_ms.chunk_by(|left, right| left == right) {
        runs.push(match run.len() {
            1 => run[0].to_string(),
            count => format!("{} (x{count})", run[0]),
        });
    }
    format!("[{}]", runs.join(", "))
}

/// A value of phi. `None` stands for NaN, which would differ from itself.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Phi(pub Option<f64>);

impl fmt::Debug for Phi {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.0.unwrap_or(f64::NAN))
    }
}

/// An outgoing message.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outgoing {
    /// The receiver.
    pub to: u64,
    /// The message.
    pub message: Message,
}

impl fmt::Debug for Outgoing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "(n{}, {:?})", self.to, self.message)
    }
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
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// Each running node and its `leader()`.
    pub leaders: Vec<(u64, Option<u64>)>,
    /// The nodes that became leader during the step, in order.
    pub winners: Vec<u64>,
    /// Whether the nodes stopped sending messages.
    pub is_quiet: bool,
}

impl fmt::Debug for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let leaders = self.leaders.iter().map(|&(id, leader)| (Node(id), leader.map(Node)));
        f.debug_map().entries(leaders).finish()?;

        if !self.winners.is_empty() {
            write!(f, " /* won by {} */", nodes_text(&self.winners))?;
        }
        if !self.is_quiet {
            f.write_str(" /* the messages never stop */")?;
        }
        Ok(())
    }
}

/// A shard that moved.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Move {
    /// The shard.
    pub shard: u32,
    /// The old owner.
    pub from: u64,
    /// The new owner.
    pub to: u64,
}

impl fmt::Debug for Move {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { shard, from, to } = self;
        write!(f, "ShardMove {{ shard: {shard}, from: n{from}, to: n{to} }}")
    }
}

/// The kind of a `NodeState`, or its variant for reports. States of the same kind are equal.
#[derive(Clone, Copy, Eq, Serialize, Deserialize)]
pub enum State {
    /// `Joining` or `Healthy`.
    Trusted,
    /// `Suspected` or `Unreachable`.
    Suspected,
    /// Any other state.
    Gone,
    /// `Joining`.
    Joining,
    /// `Healthy`.
    Healthy,
    /// `Suspected`, and not `Unreachable`.
    OnlySuspected,
    /// `Unreachable`.
    Unreachable,
}

impl PartialEq for State {
    fn eq(&self, other: &Self) -> bool {
        let kind = |state: Self| match state {
            Self::Trusted | Self::Joining | Self::Healthy => 0,
            Self::Suspected | Self::OnlySuspected | Self::Unreachable => 1,
            Self::Gone => 2,
        };
        kind(*self) == kind(*other)
    }
}

impl fmt::Debug for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Trusted => "Joining | Healthy",
            Self::Suspected => "Suspected | Unreachable",
            Self::Gone => "Leaving | Left",
            Self::Joining => "Joining",
            Self::Healthy => "Healthy",
            Self::OnlySuspected => "Suspected",
            Self::Unreachable => "Unreachable",
        })
    }
}

/// How a server answers.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// With a status.
    Status(u16),
    /// With something that is not HTTP.
    NotHttp,
    /// By closing the connection without a response.
    Closes,
}

impl fmt::Debug for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Status(status) => write!(f, "{status}"),
            Self::NotHttp => f.write_str("text that is not HTTP"),
            Self::Closes => f.write_str("connection closed"),
        }
    }
}

/// The condition of a node, on which its `NodeState` and its server agree.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Condition {
    /// Both endpoints give 200.
    Healthy,
    /// Readiness gives 503.
    Joining,
    /// Connections are refused.
    Unreachable,
}

/// A `HealthProbes` without its time.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Health {
    /// Whether the liveness probe has passed.
    pub liveness: bool,
    /// Whether the readiness probe has passed.
    pub readiness: bool,
}

impl fmt::Debug for Health {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { liveness, readiness } = self;
        write!(f, "HealthProbes {{ liveness: {liveness}, readiness: {readiness}, .. }}")
    }
}

runner::protocol! {
    /// The steps. Objects that a script does not create have defaults: a detector with threshold 8
    /// and 10 samples, bully node 3 of 1 to 5, a cluster of 5, 16 shards, and manager 5.
    pub trait Clusters {
        /// Creates a detector whose threshold is given in `tenths`.
        fn detector(slot: Slot, tenths: u16, samples: u16) => {
            let threshold = f64::from(*tenths) / 10.0;
            format!("let mut d{slot} = PhiAccrualDetector::new({threshold:.1}, {samples});")
        };
        /// Records heartbeats at these intervals. A detector's first heartbeat is at time zero.
        fn beats(slot: Slot, millis: Vec<u32>) => {
            format!("d{slot}.heartbeat_at(..); // at intervals of {} ms", intervals_text(millis))
        };
        /// Returns phi after a silence.
        fn phi(slot: Slot, millis: u32) -> Phi => "d{slot}.phi(last_beat + millis({millis}), last_beat)";
        /// Returns whether a silence is suspicious.
        fn suspects(slot: Slot, millis: u32) -> bool => "d{slot}.is_suspected(last_beat + millis({millis}), last_beat)";

        /// Creates a single node that knows its peers.
        fn node(id: u64, algorithm: Algorithm, peers: Vec<u64>) => {
            format!("let mut node = LeaderElection::new(n{id}, {algorithm:?}); node.set_peers(&{});", nodes_text(peers))
        };
        /// Calls `set_peers`.
        fn set_peers(peers: Vec<u64>) => { format!("node.set_peers(&{});", nodes_text(peers)) };
        /// Starts an election. Returns the messages.
        fn start() -> Vec<Outgoing> => "node.start_election() /* sorted by receiver */";
        /// Delivers a message. Returns the messages.
        fn receive(from: u64, message: Message) -> Vec<Outgoing> => "node.handle_message(n{from}, {message:?}).unwrap_or_default() /* sorted by receiver */";
        /// Calls `on_timeout`. Returns the messages.
        fn timeout() -> Vec<Outgoing> => "node.on_timeout() /* sorted by receiver */";
        /// Returns the node's leader.
        fn leader() -> Option<Node> => "node.leader()";

        /// Creates a cluster of these nodes.
        fn cluster(algorithm: Algorithm, ids: Vec<u64>) => {
            format!("let nodes = {}.map(|id| LeaderElection::new(id, {algorithm:?})); // then set_peers", nodes_text(ids))
        };
        /// Stops a node.
        fn crash(id: u64, kind: Crash) => {
            match kind {
                Crash::Announced => format!("// n{id} stops; set_peers on the others"),
                Crash::Silent => format!("// n{id} stops; nobody notices"),
            }
        };
        /// Starts or restarts a node with no state, and calls `set_peers` on all nodes.
        fn revive(id: u64) => "// n{id} comes up, as a new LeaderElection; set_peers on all";
        /// Starts elections, and delivers all messages in an order seeded by `order`.
        fn elect(starters: Vec<u64>, order: u16) -> Outcome => {
            let starters = nodes_text(starters);
            format!("{starters}.map(start_election); nodes.map(leader) // after handle_message on all messages")
        };
        /// Calls `on_timeout` from the highest node down, and delivers all messages after each
        /// call.
        fn time_out_all(order: u16) -> Outcome =>
            "nodes.rev().map(on_timeout); nodes.map(leader) // after handle_message on all messages";
        /// Returns the running nodes whose `is_leader` is true.
        fn claimants() -> Vec<Node> => "nodes.filter(is_leader)";

        /// Creates a `ShardManager`.
        fn shards(count: u16) => "let shards = ShardManager::new({count});";
        /// Calls `assign`.
        fn assign(ids: Vec<u64>) => { format!("shards.assign(&{});", nodes_text(ids)) };
        /// Calls `rebalance`. Returns the moves, sorted by shard.
        fn rebalance(ids: Vec<u64>) -> Vec<Move> => { format!("shards.rebalance(&{}) /* sorted by shard */", nodes_text(ids)) };
        /// Returns the owner of each shard.
        fn owners() -> Vec<Option<Node>> => "all_shards.map(|shard| shards.get_owner(shard))";

        /// Creates a `ClusterManager` with a `heartbeat_interval` of this many `millis`.
        fn manager(id: u64, millis: u32, num_shards: u32) =>
            "let manager = ClusterManager::new(n{id}, ..); // {millis} ms, phi_threshold: 8.0, Bully, num_shards: {num_shards}";
        /// Returns the silence in milliseconds after which a manager with this threshold, in
        /// tenths, suspects an irregular node.
        fn detection_delay(tenths: u16) -> Option<u32> => {
            let threshold = f64::from(*tenths) / 10.0;
            format!(
                "let manager = ClusterManager::new(n5, /* phi_threshold: {threshold:.1} */); \
                manager.on_heartbeat_at(n1, /* after 500 ms and 1500 ms in turn */); \
                manager.check_members_at(..) // ms of silence until n1 is suspected"
            )
        };
        /// Advances the manager's clock.
        fn pass(millis: u32) => "now += millis({millis});";
        /// Delivers a heartbeat of each node after each `heartbeat_interval`, this many `times`.
        fn beat_regularly(ids: Vec<u64>, times: u8) => {
            format!("manager.on_heartbeat_at(.., now); // from {}, on time for {times} intervals", nodes_text(ids))
        };
        /// Checks the members. Returns the ID and the state of each member, sorted.
        fn check() -> Vec<(Node, State)> => "manager.check_members_at(now); manager.members().map(|m| (m.id, m.state)) /* sorted */";
        /// Returns the IDs that a new subscriber sees, sorted.
        fn published() -> Vec<Node> => "manager.subscribe().borrow() /* sorted */";
        /// Creates two subscribers, which live until the end of the script.
        fn subscribe() => "let mut subscribers = [manager.subscribe(), manager.subscribe()];";
        /// Returns, for each such subscriber, whether it was notified and the IDs that it sees, sorted.
        fn notified() -> Vec<(bool, Vec<Node>)> => "subscribers.map(|s| (s.has_changed(), s.borrow_and_update()))";
        /// Joins through a seed that closes each connection. Returns whether `join` has succeeded.
        fn join() -> bool => "manager.join(seed).await.is_ok()";
        /// Returns whether `leave` has succeeded.
        fn leave() -> bool => "manager.leave().await.is_ok()";
        /// Returns the ID and the state of each member, sorted, without a check.
        fn members() -> Vec<(Node, State)> => "manager.members().map(|m| (m.id, m.state)) /* sorted */";
        /// Returns the shards of the manager's own node, sorted.
        fn my_shards() -> Vec<u32> => "manager.my_shards() /* sorted */";
        /// Holds an election. Returns the manager's leader.
        fn trigger_election() -> Option<Node> => "manager.trigger_election().await; manager.leader()";

        /// Probes a server with these responses. Other paths give 404.
        fn probe(live: Answer, ready: Answer) -> Health =>
            "checker.check(&member).await // Healthy; /live gives {live:?}; /ready gives {ready:?}";
        /// Probes a `Joining` node whose server is alive but not ready.
        fn probe_joining() -> Health => "checker.check(&member).await // Joining; /live gives 200; /ready gives 503";
        /// Probes a node in each of these conditions, with one checker that has these endpoints.
        fn probe_series(live: String, ready: String, conditions: Vec<Condition>) -> Vec<Health> =>
            "{conditions:?}.map(|member| checker.check(&member).await) // the endpoints are {live:?} and {ready:?}";
        /// Probes a server that never answers.
        fn probe_unanswered(interval_ms: u32) -> Health =>
            "checker.check(&member).await // interval of {interval_ms} ms; the server never answers";
        /// Probes an `Unreachable` node whose port refuses connections.
        fn probe_closed_port() -> Health => "checker.check(&member).await // Unreachable; connections are refused";
    }
    setup = |script| runner::default_setup(script, &[
        "let checker = HealthChecker::new(..).with_liveness(\"/live\").with_readiness(\"/ready\");",
        "let mut d0 = PhiAccrualDetector::new(8.0, 10);",
        "let mut d1 = PhiAccrualDetector::new(8.0, 10);",
        "let mut node = LeaderElection::new(n3, Bully); node.set_peers(&[n1, n2, n4, n5]);",
        "let nodes = [n1, n2, n3, n4, n5].map(|id| LeaderElection::new(id, Bully)); // then set_peers",
        "let shards = ShardManager::new(16);",
        "let manager = ClusterManager::new(n5, ..);",
    ]);

    refusal = |script, _| match script.last()? {
        // Trusting a node is a main answer of a detector.
        Step::suspects { .. } => Some(false),
        // A single node may have cleared a leader that the reference keeps.
        Step::leader {} => Some(true),
        _ => None,
    };
}
