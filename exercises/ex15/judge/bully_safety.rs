//! The critical check of a single bully node. The check follows the node's own messages, so the
//! node may delay or repeat anything that elects no second leader.

use ex15_protocol::{Algorithm, Message, Response, Script, Step, steps::*};
use judge::generators::swarm;
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;
use proptest::sample::{select, subsequence};

use crate::judge::bully::middle_node;
use crate::judge::messages::{
    claims_to_lead, coordinator_from, election_from, leader_queries, ok_from, sends_election, sent_messages,
};
use crate::judge::{PAST_U8, check_fixed, with_queries_after_each};

/// The facts that decide whether a bully node may lead.
struct BullyNode {
    id: u64,
    peers: Vec<u64>,
    /// Whether the node has sent an `Election` that no higher node has answered.
    is_unanswered: bool,
    /// Whether the node has had a reason to win since it last heard of a higher leader.
    may_lead: bool,
}

impl BullyNode {
    /// Records `step`, and the messages that the node has sent in its `response`.
    fn apply(&mut self, step: &Step, response: &Response) {
        match step {
            Step::set_peers { peers } => self.peers.clone_from(peers),
            Step::timeout {} if self.is_unanswered => self.may_lead = true,
            Step::receive { from, message } if *from > self.id && self.peers.contains(from) => {
                self.receive_from_higher_peer(message);
            }
            _ => {}
        }

        if sends_election(response) {
            self.is_unanswered = true;
        }

        let is_highest = self.peers.iter().all(|peer| *peer < self.id);
        if is_highest {
            self.may_lead = true;
        }
    }

    fn receive_from_higher_peer(&mut self, message: &Message) {
        match message {
            Message::Ok(_) => self.is_unanswered = false,
            Message::Coordinator(_) => {
                self.is_unanswered = false;
                self.may_lead = false;
            }
            _ => {}
        }
    }
}

/// The property that a node answers each lower candidate, and leads only if it is the highest node
/// or its election has timed out unanswered.
fn yields_to_higher_nodes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((_, Step::node { id, peers, .. }, _)) = case.steps().next() else {
        return Ok(());
    };
    let mut node = BullyNode {
        id: *id,
        peers: peers.clone(),
        is_unanswered: false,
        may_lead: false,
    };

    for (at, step, response) in case.steps() {
        node.apply(step, response);

        if let Step::receive { from, message } = step {
            let is_lower_peer = *from < node.id && node.peers.contains(from);
            if is_lower_peer && matches!(message, Message::Election(_)) {
                require_answer(at, *from, response)?;
            }
        }

        if claims_to_lead(node.id, response) && !node.may_lead {
            let expected = "with higher peers, a node leads only after they let its election time out unanswered";
            let violation = Violation::new(at, expected, format!("node {id} claims to lead"));
            return Err(violation.rule("R3: a node yields to a higher node that answers or leads."));
        }
    }
    Ok(())
}

/// Requires that `response` sends `candidate` an `Ok` or a `Coordinator`. Either message keeps the
/// candidate from winning.
fn require_answer(at: usize, candidate: u64, response: &Response) -> Result<(), Violation> {
    let sent = sent_messages(response);
    for outgoing in sent {
        let is_answer = matches!(outgoing.message, Message::Ok(_) | Message::Coordinator(_));
        if is_answer && outgoing.to == candidate {
            return Ok(());
        }
    }

    let expected = format!("an answer to node {candidate}, which otherwise wins at its timeout");
    let violation = Violation::new(at, expected, format!("{sent:?}"));
    Err(violation.rule("R3: a node answers an `Election` from a lower node."))
}

/// Generates the creation of [`middle_node`], and any inputs to that node.
fn histories() -> impl Strategy<Value = Vec<Step>> {
    let peers = subsequence(vec![5, 1, 4, 2], 1..=4);
    let inputs = vec![
        (2, Just(start()).boxed()),
        (3, Just(timeout()).boxed()),
        (2, select(vec![1, 2]).prop_map(election_from).boxed()),
        (3, select(vec![4, 5]).prop_map(ok_from).boxed()),
        (2, select(vec![1, 4, 5]).prop_map(coordinator_from).boxed()),
        (1, peers.prop_map(set_peers).boxed()),
    ];
    swarm(inputs, 1..14).prop_map(|inputs| [vec![middle_node()], inputs].concat())
}

/// Returns a script in which the only higher node is the last of many peers.
fn peers_are_truncated() -> Vec<Step> {
    let id = u64::from(PAST_U8);
    let highest = id + 1;

    let mut peers = Vec::from_iter(0..id);
    peers.push(highest);
    vec![node(id, Algorithm::Bully, peers), start(), ok_from(highest), timeout()]
}

/// R3, R15: a bully node answers lower candidates, leads only if no higher node has answered, and
/// steps down for a higher leader.
pub fn bully_node_yields_to_higher_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let queries = leader_queries(property);
    let with_leader_queries = |steps| with_queries_after_each(steps, &queries);

    let election_erases_the_ok = vec![middle_node(), election_from(1), ok_from(4), election_from(2), timeout()];
    let election_erases_the_ok = with_leader_queries(election_erases_the_ok);
    let peers_are_truncated = with_leader_queries(peers_are_truncated());
    let histories = histories().prop_map(with_leader_queries);

    property
        .every([election_erases_the_ok], yields_to_higher_nodes)
        .and_then(|| property.cases(192).forall(histories, yields_to_higher_nodes))
        .and_then(|| check_fixed(property, &[peers_are_truncated], yields_to_higher_nodes))
}
