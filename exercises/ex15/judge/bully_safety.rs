//! The checks of a single bully node. The checks follow the node's own messages, so the
//! node may delay or repeat anything that elects no second leader.

use std::collections::BTreeSet;

use ex15_protocol::{Algorithm, Message, Response, Script, Step, steps::*};
use judge::generators::swarm;
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use runner::Protocol;

use crate::judge::corners::{FEW, first_ids, ordinary_ids};
use crate::judge::messages::{claims_to_lead, coordinator_from, election_from, ok_from, sends_election, sent_messages};
use crate::judge::{Property, distinct_ids};

/// The facts that decide whether a bully node may lead.
struct BullyNode {
    id: u64,
    peers: Vec<u64>,
    /// Whether the node has sent an `Election` that no higher node has answered.
    is_unanswered: bool,
    /// Whether the node has had a reason to win since it last heard of a higher leader.
    may_lead: bool,
    /// The candidates that the node has answered since the last election ended.
    answered: BTreeSet<u64>,
}

impl BullyNode {
    /// Records `step`, and the messages that the node has sent in its `response`.
    fn apply(&mut self, step: &Step, response: &Response) {
        match step {
            Step::set_peers { peers } => self.peers.clone_from(peers),
            Step::timeout {} if self.is_unanswered => self.may_lead = true,
            Step::receive { from, message } if *from > self.id => {
                self.is_unanswered = false;

                // A node may ignore a winner that is not the highest of its peers.
                let is_from_highest = self.peers.iter().max() == Some(from);
                if is_from_highest && matches!(message, Message::Coordinator(_)) {
                    self.may_lead = false;
                    self.answered.clear();
                }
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
}

/// The requests of a lower candidate that a node must answer.
#[derive(Clone, Copy, PartialEq)]
enum Answers {
    /// The first of each election. Without timeouts, a candidate needs no other answer.
    First,
    All,
}

/// The property that a node answers each lower candidate, and leads only if it is the highest node
/// or its election has timed out unanswered.
fn yields_to_higher_nodes(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_node(case, Answers::First)
}

/// Like [`yields_to_higher_nodes`], but a repeated `Election` needs an answer too.
pub fn yields_and_always_answers(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_node(case, Answers::All)
}

fn check_node(case: &Case<'_, Script>, answers: Answers) -> Result<(), Violation> {
    let Some((_, Step::node { id, peers, .. }, _)) = case.steps().next() else {
        return Ok(());
    };
    let mut node = BullyNode {
        id: *id,
        peers: peers.clone(),
        is_unanswered: false,
        may_lead: false,
        answered: BTreeSet::new(),
    };

    for (at, step, response) in case.steps() {
        // A node may take the sender of a message for a peer again, or ignore the message.
        if matches!(step, Step::receive { from, .. } if !node.peers.contains(from)) {
            return Ok(());
        }
        node.apply(step, response);

        if let Step::receive { from, message } = step {
            let is_lower_peer = *from < node.id;
            if is_lower_peer && matches!(message, Message::Election(_)) {
                let is_first = node.answered.insert(*from);
                if is_first || answers == Answers::All {
                    require_answer(at, *from, response)?;
                }
            }
        }

        let is_leading = claims_to_lead(node.id, response);
        if is_leading {
            node.answered.clear();
        }
        if is_leading && !node.may_lead {
            let expected = format!("n{id} does not claim to lead");
            let violation = Violation::new(at, expected, Script::show(response));
            let rule = "R3: a node yields to its higher peers, unless its election has timed out unanswered.";
            return Err(violation.rule(rule));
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

    let expected = format!("an Ok or a Coordinator for n{candidate}");
    let violation = Violation::new(at, expected, format!("{sent:?}"));
    Err(violation.rule("R3: `handle_message` answers each `Election` from a lower node."))
}

/// Generates the middle node of five, and any inputs to that node, each followed by `leader`.
/// `calls` are the inputs other than messages and `set_peers`. A lower node announces a victory only
/// if these include a timeout, without which it cannot win.
fn histories(calls: Vec<Step>) -> impl Strategy<Value = Vec<Step>> {
    let parts = distinct_ids(0..40, 5..6).prop_flat_map(move |ids| {
        let lower = ids[..2].to_vec();
        let higher = ids[3..].to_vec();
        let peers = vec![higher[1], lower[0], higher[0], lower[1]];
        let winners = if calls.contains(&timeout()) { &peers } else { &higher }.clone();

        let inputs = vec![
            (5, select(calls.clone()).boxed()),
            (2, select(lower).prop_map(election_from).boxed()),
            (3, select(higher).prop_map(ok_from).boxed()),
            (2, select(winners).prop_map(coordinator_from).boxed()),
            (1, subsequence(peers.clone(), 1..=4).prop_map(set_peers).boxed()),
        ];
        (Just(node(ids[2], Algorithm::Bully, peers)), swarm(inputs, 1..14))
    });

    parts.prop_map(|(creation, inputs)| {
        let mut script = vec![creation];
        for input in inputs {
            script.extend([input, leader()]);
        }
        script
    })
}

/// R3: a bully node answers lower candidates, and yields to higher peers.
pub fn bully_node_yields_to_higher_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = histories(vec![start()]);
    property
        .cases(192)
        .forall(scripts, yields_to_higher_nodes)
        .and_then(|| bully_node_corners(property, &ordinary_ids(), yields_to_higher_nodes))
}

/// Helper: checks `holds` on a single bully node with each of the `id_groups`, many peers and many
/// requests.
pub fn bully_node_corners(property: &mut PropertyRunner<Script>, id_groups: &[Vec<u64>], holds: Property) -> Verdict {
    let mut scripts = Vec::new();
    for ids in id_groups {
        let [lower, middle, higher] = [ids[0], ids[1], ids[2]];
        let mut script = vec![node(middle, Algorithm::Bully, vec![higher, lower])];
        for input in [start(), election_from(lower), ok_from(higher), coordinator_from(higher)] {
            script.extend([input, leader()]);
        }
        scripts.push(script);
    }

    let peers_are_limited = |count| vec![node(0, Algorithm::Bully, first_ids(count)), start(), leader()];
    let answers_run_out = |count| {
        let mut script = vec![node(2, Algorithm::Bully, vec![1, 3])];
        script.extend(vec![election_from(1); usize::from(count)]);
        script.push(leader());
        script
    };

    property
        .corners(|property| property.every(scripts, holds))
        .and_then(|| property.sizes(FEW, peers_are_limited, holds))
        .and_then(|| property.sizes(FEW, answers_run_out, holds))
}

/// R14: `on_timeout` does not let a node win after a higher node has answered.
pub fn bully_waits_for_a_coordinator_after_ok(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = histories(vec![start(), timeout()]);
    property.cases(192).forall(scripts, yields_and_always_answers)
}
