//! Conversions between protocol types and the election types of the exercise.

use ex15::{ElectionMessage, LeaderElection, LeaderElectionAlgorithm, NodeId};
use ex15_protocol::{Algorithm, Message, Outgoing};
use runner::sorting::sort_by_key;

pub(super) fn to_node_ids(nodes: &[u64]) -> Vec<NodeId> {
    nodes.iter().copied().map(NodeId).collect()
}

pub(super) fn to_algorithm(algorithm: Algorithm) -> LeaderElectionAlgorithm {
    match algorithm {
        Algorithm::Bully => LeaderElectionAlgorithm::Bully,
        Algorithm::Ring => LeaderElectionAlgorithm::Ring,
        Algorithm::RaftBased => LeaderElectionAlgorithm::RaftBased,
    }
}

/// Creates a node that knows its peers.
pub(super) fn new_node(id: u64, algorithm: Algorithm, peers: &[u64]) -> LeaderElection {
    let mut node = LeaderElection::new(NodeId(id), to_algorithm(algorithm));
    node.set_peers(&to_node_ids(peers));
    node
}

/// Returns the state of `node` as diagrams show it.
pub(super) fn describe_leader(node: &LeaderElection) -> String {
    match node.leader() {
        Some(leader) => format!("leader n{}", leader.0),
        None => "no leader".to_owned(),
    }
}

pub(super) fn to_message(message: &Message) -> ElectionMessage {
    match message {
        Message::Election(from) => ElectionMessage::Election { from: NodeId(*from) },
        Message::Ok(from) => ElectionMessage::Ok { from: NodeId(*from) },
        Message::Coordinator(leader) => ElectionMessage::Coordinator {
            leader: NodeId(*leader),
        },
    }
}

/// Converts the bully messages that a node has `sent`, and leaves out all other messages.
pub(super) fn to_outgoing(sent: Vec<(NodeId, ElectionMessage)>) -> Vec<Outgoing> {
    let mut messages = Vec::new();
    for (to, message) in sent {
        let message = match message {
            ElectionMessage::Election { from } => Message::Election(from.0),
            ElectionMessage::Ok { from } => Message::Ok(from.0),
            ElectionMessage::Coordinator { leader } => Message::Coordinator(leader.0),
            _ => continue,
        };
        messages.push(Outgoing { to: to.0, message });
    }

    sort_by_key(&mut messages, |outgoing| outgoing.to);
    messages
}
