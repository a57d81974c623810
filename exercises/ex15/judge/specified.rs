//! Compares a single node with the reference, unless shrinking has produced a message whose
//! response the statement leaves open.

use std::collections::BTreeSet;

use ex15_protocol::{Algorithm, Message, Script, Step};
use judge::{Case, Violation, matches_reference};

/// The inputs of a node so far.
struct Node {
    id: u64,
    algorithm: Algorithm,
    peers: Vec<u64>,
    /// Whether the node may have started an election.
    has_started: bool,
    /// The candidate that has the node's vote.
    voted_for: Option<u64>,
}

impl Node {
    fn new(id: u64, algorithm: Algorithm, peers: &[u64]) -> Self {
        Self {
            id,
            algorithm,
            peers: peers.to_vec(),
            has_started: false,
            voted_for: None,
        }
    }

    /// Returns whether the peers are distinct and exclude the node itself.
    fn has_valid_peers(&self) -> bool {
        let distinct_peers = BTreeSet::from_iter(&self.peers);
        distinct_peers.len() == self.peers.len() && !distinct_peers.contains(&self.id)
    }

    /// Returns the node's predecessor on the ring: the next lower peer, or else the highest peer.
    fn predecessor(&self) -> Option<u64> {
        let next_lower = self.peers.iter().filter(|peer| **peer < self.id).max();
        let highest = self.peers.iter().max();
        next_lower.or(highest).copied()
    }

    /// Returns whether the statement specifies the node's response to `message` from `sender`.
    fn is_specified(&self, sender: u64, message: &Message) -> bool {
        let names_its_sender = match message {
            Message::Election(id) | Message::Ok(id) | Message::Coordinator(id) | Message::Elected(id) => *id == sender,
            Message::Token(candidates) => *candidates == [sender],
        };

        let can_occur = match (self.algorithm, message) {
            (Algorithm::Bully, Message::Election(_)) => sender < self.id,
            (Algorithm::Bully, Message::Ok(_)) => sender > self.id && self.has_started,
            (Algorithm::Ring, Message::Token(_)) => self.predecessor() == Some(sender),
            // A repeated request from the chosen candidate may or may not be answered.
            (Algorithm::RaftBased, Message::Election(_)) => self.voted_for != Some(sender),
            (Algorithm::RaftBased, Message::Ok(_)) => self.has_started,
            (Algorithm::Bully | Algorithm::RaftBased, Message::Coordinator(_)) => true,
            _ => false,
        };

        self.peers.contains(&sender) && names_its_sender && can_occur
    }

    /// Records the input that `step` gives to the node.
    fn apply(&mut self, step: &Step) {
        match step {
            Step::node { id, algorithm, peers } => *self = Self::new(*id, *algorithm, peers),
            Step::set_peers { peers } => {
                self.peers.clone_from(peers);
            }
            Step::start {} => {
                self.has_started = true;
                self.voted_for.get_or_insert(self.id);
            }
            Step::receive { from, message } => {
                // A message can make a bully node start an election of its own.
                self.has_started |= self.algorithm == Algorithm::Bully;
                if matches!(message, Message::Election(_)) {
                    self.voted_for.get_or_insert(*from);
                }
            }
            Step::timeout {} => self.voted_for = None,
            _ => {}
        }
    }
}

/// Returns whether the script begins by creating its node, and the statement specifies the response
/// to each step.
fn is_specified(case: &Case<'_, Script>) -> bool {
    let Some((_, Step::node { id, algorithm, peers }, _)) = case.steps().next() else {
        return false;
    };
    let mut node = Node::new(*id, *algorithm, peers);

    for (_, step, _) in case.steps() {
        if let Step::receive { from, message } = step
            && !node.is_specified(*from, message)
        {
            return false;
        }

        node.apply(step);
        if !node.has_valid_peers() {
            return false;
        }
    }
    true
}

/// Compares with the reference, if the statement specifies every response.
pub fn matches_if_specified(case: &Case<'_, Script>) -> Result<(), Violation> {
    if is_specified(case) {
        matches_reference(case)
    } else {
        Ok(())
    }
}
