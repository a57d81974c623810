//! A simulated cluster. Links are FIFO and take turns at random. Messages to stopped nodes are
//! lost.

use super::messages::{describe_leader, new_node, to_algorithm, to_node_ids};
use ex15::{ElectionMessage, LeaderElection, NodeId};
use ex15_protocol::{Algorithm, Crash, MAX_DELIVERIES, Node, Outcome};
use runner::collections::VecMap;
use runner::network::{Envelope, Network, RandomOrder};
use std::panic::{AssertUnwindSafe, catch_unwind};

/// The messages that a node sends, each with its receiver.
type Outgoing = Vec<(NodeId, ElectionMessage)>;

/// The running nodes, and the network between them.
pub struct Cluster {
    algorithm: Algorithm,
    nodes: VecMap<u64, LeaderElection>,
    network: Network<u64, ElectionMessage>,
    /// The nodes that have become leader during the current step.
    winners: Vec<u64>,
}

impl Cluster {
    /// Creates a cluster in which each node has all others as peers.
    pub(super) fn new(algorithm: Algorithm, ids: &[u64]) -> Self {
        let mut nodes = VecMap::new();
        for &id in ids {
            nodes.insert(id, new_node(id, algorithm, &peers_of(id, ids)));
        }

        Self {
            algorithm,
            nodes,
            network: Network::new(|id| format!("n{id}"), label),
            winners: Vec::new(),
        }
    }

    /// Stops a node. If the crash is announced, the other nodes get new lists of peers.
    pub(super) fn crash(&mut self, id: u64, kind: Crash) {
        self.nodes.remove(&id);
        self.network.crash(id);

        if kind == Crash::Announced {
            self.announce_peers();
        }
    }

    /// Starts or restarts a node with no state. All nodes get new lists of peers.
    pub(super) fn revive(&mut self, id: u64) {
        self.nodes
            .insert(id, LeaderElection::new(NodeId(id), to_algorithm(self.algorithm)));
        self.network.restart(id);
        self.announce_peers();
    }

    /// Gives each node the list of running peers.
    fn announce_peers(&mut self) {
        let running: Vec<u64> = self.nodes.keys().copied().collect();
        for (id, node) in &mut self.nodes {
            node.set_peers(&to_node_ids(&peers_of(*id, &running)));
        }
    }

    /// Starts an election on each of the `starters`, and delivers all messages in the order that
    /// `seed` chooses.
    pub(super) fn elect(&mut self, starters: &[u64], seed: u16) -> Outcome {
        self.winners.clear();
        if !starters.iter().any(|id| self.nodes.contains_key(id)) {
            return self.finish_step(true, leader_if_any);
        }

        let mut order = RandomOrder::new(seed.into());
        for &id in starters {
            self.call_node(id, LeaderElection::start_election);

            // The next candidate may have voted before it stands.
            if self.algorithm == Algorithm::RaftBased {
                self.deliver(&mut order, usize::from(seed % 3));
            }
        }

        let is_quiet = self.deliver(&mut order, MAX_DELIVERIES);
        self.finish_step(is_quiet, LeaderElection::leader)
    }

    /// Times out each node, from the highest down, and delivers all messages after each timeout.
    pub(super) fn time_out_all(&mut self, seed: u16) -> Outcome {
        self.winners.clear();
        let running: Vec<u64> = self.nodes.keys().copied().collect();

        let mut order = RandomOrder::new(seed.into());
        let mut is_quiet = true;
        for id in running.into_iter().rev() {
            self.network.local(id, "on_timeout");
            self.call_node(id, LeaderElection::on_timeout);
            is_quiet &= self.deliver(&mut order, MAX_DELIVERIES);
        }
        self.finish_step(is_quiet, LeaderElection::leader)
    }

    /// Returns the running nodes whose `is_leader` is true.
    pub(super) fn claimants(&self) -> Vec<Node> {
        let mut claimants = Vec::new();
        for (id, node) in self.nodes.iter() {
            if node.is_leader() {
                claimants.push(Node(*id));
            }
        }
        claimants
    }

    /// Drops any remaining messages and reports the leader that `read_leader` gives for each node.
    fn finish_step(&mut self, is_quiet: bool, read_leader: fn(&LeaderElection) -> Option<NodeId>) -> Outcome {
        self.network.lose_all();

        let mut leaders = Vec::new();
        for (id, node) in self.nodes.iter() {
            let leader = read_leader(node).map(|leader| leader.0);
            leaders.push((*id, leader));
        }

        Outcome {
            leaders,
            winners: self.winners.clone(),
            is_quiet,
        }
    }

    /// Delivers up to `limit` messages. Returns whether none is left.
    fn deliver(&mut self, order: &mut RandomOrder<u64>, limit: usize) -> bool {
        for _ in 0..limit {
            let Some(Envelope { from, to, message, .. }) = order.deliver(&mut self.network) else {
                return true;
            };
            self.call_node(to, |node| {
                node.handle_message(NodeId(from), message).unwrap_or_default()
            });
        }
        self.network.peek().is_none()
    }

    /// Makes `call` on the node `id` if that node runs, and sends the messages that the call
    /// returns.
    fn call_node(&mut self, id: u64, call: impl FnOnce(&mut LeaderElection) -> Outgoing) {
        let Some(node) = self.nodes.get_mut(&id) else { return };

        let was_leader = leader_if_any(node) == Some(NodeId(id));
        let outgoing = call(node);
        let is_leader = leader_if_any(node) == Some(NodeId(id));

        if is_leader && !was_leader {
            self.winners.push(id);
        }
        self.network.state(id, || describe_leader(node));

        for (to, message) in outgoing {
            let message_id = self.network.send(id, to.0, message);
            if !self.nodes.contains_key(&to.0) {
                self.network.lose(message_id);
            }
        }
    }
}

/// Returns the leader of a node that need not know one yet. A panic names no leader, and so counts
/// as `None`.
fn leader_if_any(node: &LeaderElection) -> Option<NodeId> {
    catch_unwind(AssertUnwindSafe(|| node.leader())).ok().flatten()
}

/// Returns the text of a message in diagrams.
#[allow(unreachable_patterns, reason = "a submission may have more variants")]
fn label(message: &ElectionMessage) -> String {
    match message {
        ElectionMessage::Election { .. } => "Election".to_owned(),
        ElectionMessage::Ok { .. } => "Ok".to_owned(),
        ElectionMessage::Coordinator { leader } => format!("Coordinator n{}", leader.0),
        ElectionMessage::Token { candidates } => {
            format!("Token {:?}", candidates.iter().map(|id| Node(id.0)).collect::<Vec<_>>())
        }
        ElectionMessage::Elected { leader } => format!("Elected n{}", leader.0),
        _ => "another variant".to_owned(),
    }
}

fn peers_of(id: u64, nodes: &[u64]) -> Vec<u64> {
    nodes.iter().copied().filter(|other| *other != id).collect()
}
