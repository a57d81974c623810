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
        Message::Token(candidates) => ElectionMessage::Token {
            candidates: to_node_ids(candidates),
        },
        Message::Elected(leader) => ElectionMessage::Elected {
            leader: NodeId(*leader),
        },
    }
}

pub(super) fn from_message(message: ElectionMessage) -> Message {
    match message {
        ElectionMessage::Election { from } => Message::Election(from.0),
        ElectionMessage::Ok { from } => Message::Ok(from.0),
        ElectionMessage::Coordinator { leader } => Message::Coordinator(leader.0),
        ElectionMessage::Token { candidates } => Message::Token(candidates.into_iter().map(|node| node.0).collect()),
        ElectionMessage::Elected { leader } => Message::Elected(leader.0),
    }
}

/// Converts the messages that a node has `sent`, and sorts them by receiver and then by kind.
pub(super) fn to_outgoing(sent: Vec<(NodeId, ElectionMessage)>) -> Vec<Outgoing> {
    let mut messages = Vec::new();
    for (to, message) in sent {
        messages.push(Outgoing {
            to: to.0,
            message: from_message(message),
        });
    }

    sort_by_key(&mut messages, |outgoing| (outgoing.to, rank_of_kind(&outgoing.message)));
    messages
}

/// Returns the place of a message among the messages to one receiver.
fn rank_of_kind(message: &Message) -> u8 {
    match message {
        Message::Election(_) => 0,
        Message::Ok(_) => 1,
        Message::Coordinator(_) => 2,
        Message::Token(_) => 3,
        Message::Elected(_) => 4,
    }
}
