//! A simulated cluster. Links are FIFO and take turns at random. Messages to stopped nodes are
//! lost.

use super::messages::{elector, ids};
use ex15::{ElectionMessage, LeaderElection, NodeId};
use ex15_protocol::{Algorithm, Outcome};
use runner::collections::VecMap;
use runner::network::{Envelope, Network, RandomOrder};

/// The number of deliveries after which an election counts as endless.
const MAX_DELIVERIES: usize = 2000;

type Outgoing = Vec<(NodeId, ElectionMessage)>;

/// The cluster.
pub struct Cluster {
    algorithm: Algorithm,
    nodes: VecMap<u64, LeaderElection>,
    network: Network<u64, ElectionMessage>,
    winners: Vec<u64>,
}

impl Cluster {
    /// Creates a cluster in which each node has all others as peers.
    pub fn new(algorithm: Algorithm, nodes: Vec<u64>) -> Self {
        Self {
            algorithm,
            nodes: nodes
                .iter()
                .map(|id| (*id, elector(*id, algorithm, &nodes_but(&nodes, *id))))
                .collect(),
            network: Network::new(|id| format!("n{id}"), label),
            winners: Vec::new(),
        }
    }

    /// Stops a node. If `is_noticed`, the others get new lists of peers.
    pub fn crash(&mut self, id: u64, is_noticed: bool) {
        self.nodes.remove(&id);
        self.network.crash(id);
        if is_noticed {
            self.introduce();
        }
    }

    /// Restarts a node with no state.
    pub fn revive(&mut self, id: u64) {
        self.nodes.insert(id, elector(id, self.algorithm, &[]));
        self.network.restart(id);
        self.introduce();
    }

    /// Gives each node the list of running peers.
    fn introduce(&mut self) {
        let all: Vec<u64> = self.nodes.keys().copied().collect();
        for (id, node) in &mut self.nodes {
            node.set_peers(&ids(&nodes_but(&all, *id)));
        }
    }

    /// Starts elections and delivers all messages.
    pub fn elect(&mut self, starters: &[u64], order: u16) -> Outcome {
        self.winners.clear();
        let mut order = RandomOrder::new(order.into());
        for id in starters {
            self.act(*id, LeaderElection::start_election);
        }
        let is_quiet = self.deliver_all(&mut order);
        self.outcome(is_quiet)
    }

    /// Like [`Self::elect`], but `victim` stops once it has sent or received this many `messages`.
    pub fn elect_with_crash(&mut self, starters: &[u64], order: u16, victim: u64, messages: u8) -> Outcome {
        self.network.crash_after(victim, messages.into());
        let is_quiet = self.elect(starters, order).is_quiet;

        // The election may have ended before the victim had that many messages.
        self.crash(victim, false);
        self.outcome(is_quiet)
    }

    /// Times out each node, from the highest down.
    pub fn expire(&mut self, order: u16) -> Outcome {
        self.winners.clear();
        let mut order = RandomOrder::new(order.into());
        let mut is_quiet = true;
        let all: Vec<u64> = self.nodes.keys().copied().collect();
        for id in all.into_iter().rev() {
            self.network.local(id, "timeout");
            self.act(id, LeaderElection::on_timeout);
            is_quiet &= self.deliver_all(&mut order);
        }
        self.outcome(is_quiet)
    }

    /// Drops any remaining messages and reports the leaders.
    fn outcome(&mut self, is_quiet: bool) -> Outcome {
        self.network.lose_all();
        let leaders = self
            .nodes
            .iter()
            .map(|(id, node)| (*id, node.leader().map(|leader| leader.0)));
        Outcome {
            leaders: leaders.collect(),
            winners: self.winners.clone(),
            is_quiet,
        }
    }

    /// Delivers messages up to the limit. Returns whether none is left.
    fn deliver_all(&mut self, order: &mut RandomOrder<u64>) -> bool {
        for _ in 0..MAX_DELIVERIES {
            let Some(Envelope { from, to, message, .. }) = order.deliver(&mut self.network) else {
                return true;
            };
            self.act(to, |node| {
                node.handle_message(NodeId(from), message).unwrap_or_default()
            });
        }
        self.network.peek().is_none()
    }

    /// Calls a running node and sends the messages that it returns.
    fn act(&mut self, id: u64, what: impl FnOnce(&mut LeaderElection) -> Outgoing) {
        let Some(node) = self.nodes.get_mut(&id) else { return };
        let was_leader = node.leader() == Some(NodeId(id));
        let post = what(node);
        if !was_leader && node.leader() == Some(NodeId(id)) {
            self.winners.push(id);
        }
        self.network.state(id, || match node.leader() {
            Some(leader) => format!("leader n{}", leader.0),
            None => "no leader".to_owned(),
        });
        for (to, message) in post {
            let sent = self.network.send(id, to.0, message);
            if !self.nodes.contains_key(&to.0) {
                self.network.lose(sent);
            }
        }
    }
}

#[allow(unreachable_patterns, reason = "a submission may have more variants")]
fn label(message: &ElectionMessage) -> String {
    match message {
        ElectionMessage::Election { .. } => "Election".to_owned(),
        ElectionMessage::Ok { .. } => "Ok".to_owned(),
        ElectionMessage::Coordinator { leader } => format!("Coordinator n{}", leader.0),
        ElectionMessage::Token { candidates } => {
            format!("Token {:?}", candidates.iter().map(|id| id.0).collect::<Vec<_>>())
        }
        ElectionMessage::Elected { leader } => format!("Elected n{}", leader.0),
        _ => "other".to_owned(),
    }
}

fn nodes_but(all: &[u64], one: u64) -> Vec<u64> {
    all.iter().copied().filter(|id| *id != one).collect()
}
