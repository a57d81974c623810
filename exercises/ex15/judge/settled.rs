//! What the statement settles of a node that is alone with its messages. A failing script is cut down, and must not end with
//! messages that no node hears: what is answered to those is open.

use std::collections::{BTreeMap, BTreeSet};

use ex15_protocol::{Algorithm, Script, Slot, Step, Word};
use judge::{Case, Violation, matches_reference};

/// What a node was told.
struct Node {
    id: u64,
    way: Algorithm,
    peers: Vec<u64>,
    has_stood: bool,
    /// Who asked first for its voice.
    voice: Option<u64>,
}

impl Node {
    fn new(id: u64, way: Algorithm, peers: &[u64]) -> Self {
        Self {
            id,
            way,
            peers: peers.to_vec(),
            has_stood: false,
            voice: None,
        }
    }

    /// Whether its peers are other nodes, each named once.
    fn has_peers(&self) -> bool {
        let different: BTreeSet<&u64> = self.peers.iter().collect();
        different.len() == self.peers.len() && !different.contains(&self.id)
    }

    /// The one before it on the ring.
    fn predecessor(&self) -> Option<u64> {
        let lower = self.peers.iter().filter(|peer| **peer < self.id).max();
        lower.or(self.peers.iter().max()).copied()
    }

    /// Whether this may be said to it by then.
    fn may_hear(&self, from: u64, word: &Word) -> bool {
        let is_own = match word {
            Word::Election(who) | Word::Ok(who) | Word::Coordinator(who) | Word::Elected(who) => *who == from,
            Word::Token(candidates) => *candidates == [from],
        };
        let is_due = match (self.way, word) {
            (Algorithm::Bully, Word::Election(_)) => from < self.id,
            (Algorithm::Bully, Word::Ok(_)) => from > self.id && self.has_stood,
            (Algorithm::Ring, Word::Token(_)) => self.predecessor() == Some(from),
            // Who asks again for a voice that it has, may be answered again or not.
            (Algorithm::RaftBased, Word::Election(_)) => self.voice != Some(from),
            (Algorithm::RaftBased, Word::Ok(_)) => self.has_stood,
            (Algorithm::Bully | Algorithm::RaftBased, Word::Coordinator(_)) => true,
            _ => false,
        };
        self.peers.contains(&from) && is_own && is_due
    }
}

/// As `matches_reference`, if the statement settles every answer.
pub fn settled(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut nodes = BTreeMap::<Slot, Node>::new();
    for (_, step, _) in case.steps() {
        let (Step::node { e, .. }
        | Step::set_peers { e, .. }
        | Step::start { e }
        | Step::hear { e, .. }
        | Step::timeout { e }) = step
        else {
            continue;
        };
        let node = nodes
            .entry(*e)
            .or_insert_with(|| Node::new(3, Algorithm::Bully, &[1, 2, 4, 5]));
        match step {
            Step::node { id, way, peers, .. } => *node = Node::new(*id, *way, peers),
            Step::set_peers { peers, .. } => node.peers.clone_from(peers),
            Step::start { .. } => (node.has_stood, node.voice) = (true, Some(node.id)),
            Step::hear { from, word, .. } => {
                if !node.may_hear(*from, word) {
                    return Ok(());
                }
                node.has_stood |= node.way == Algorithm::Bully;
                if matches!(word, Word::Election(_)) {
                    node.voice = node.voice.or(Some(*from));
                }
            }
            _ => node.voice = None,
        }
        if !node.has_peers() {
            return Ok(());
        }
    }
    matches_reference(case)
}
