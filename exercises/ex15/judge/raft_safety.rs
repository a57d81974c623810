//! The critical checks of elections by majority. They follow the submission's own messages, so a
//! node may refuse a vote or demand a larger quorum.

use std::collections::BTreeSet;

use ex15_protocol::{Algorithm, Crash, Message, Response, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, prelude::*};

use crate::judge::elections::elections;
use crate::judge::messages::{
    claims_to_lead, coordinator_from, election_from, leader_queries, ok_from, sends_election, sent_messages,
};
use crate::judge::raft::{first_node_of, scripts};
use crate::judge::{distinct_ids, with_queries_after_each};

/// The votes that a node has given and received.
#[derive(Default)]
struct Votes {
    id: u64,
    peers: Vec<u64>,
    /// The candidate that has had the node's vote since the last timeout.
    voted_for: Option<u64>,
    /// The other nodes that have voted for this node since the last timeout.
    voters: BTreeSet<u64>,
    is_candidate: bool,
    /// Whether the node has won, and has not heard of another leader since.
    has_won: bool,
}

impl Votes {
    /// Records the input that `step` gives to the node.
    fn apply(&mut self, step: &Step) {
        match step {
            Step::set_peers { peers } => self.peers.clone_from(peers),
            Step::timeout {} => {
                self.voted_for = None;
                self.voters.clear();
            }
            Step::receive { from, message } => self.receive(*from, message),
            _ => {}
        }
    }

    /// Counts a vote for the node's candidacy, or ends the candidacy if a peer has won.
    fn receive(&mut self, sender: u64, message: &Message) {
        match message {
            Message::Ok(_) if self.is_candidate => {
                self.voters.insert(sender);
            }
            Message::Coordinator(_) if self.peers.contains(&sender) => {
                self.is_candidate = false;
                self.has_won = false;
                self.voters.clear();
            }
            _ => {}
        }
    }

    /// Records the node's vote for `candidate`. Fails if another candidate has that vote.
    fn record_vote(&mut self, at: usize, candidate: u64) -> Result<(), Violation> {
        let first_choice = *self.voted_for.get_or_insert(candidate);

        let expected = format!("no vote, because node {first_choice} has had it since the last timeout");
        let actual = format!("a vote for node {candidate}");
        ensure!(first_choice == candidate, Violation::new(at, expected, actual));
        Ok(())
    }

    /// Records that the node has become the leader. Fails if the node lacks a majority.
    fn record_victory(&mut self, at: usize) -> Result<(), Violation> {
        let cluster_size = self.peers.len() + 1;
        let majority = cluster_size / 2 + 1;
        let mut votes = self.voters.len();

        // The node spends its own vote only if it needs that vote.
        let is_own_vote_available = self.voted_for.is_none_or(|candidate| candidate == self.id);
        if votes < majority && is_own_vote_available {
            self.voted_for = Some(self.id);
            votes += 1;
        }

        let expected = format!("a leader has more than half of the {cluster_size} votes");
        let actual = format!("node {} leads with {votes}", self.id);
        ensure!(votes >= majority, Violation::new(at, expected, actual));

        self.has_won = true;
        Ok(())
    }
}

/// The property that a node votes for one candidate between two timeouts, and leads only with a
/// majority.
fn counts_each_vote_once(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((_, Step::node { id, peers, .. }, _)) = case.steps().next() else {
        return Ok(());
    };
    let mut votes = Votes {
        id: *id,
        peers: peers.clone(),
        ..Votes::default()
    };

    for (at, step, response) in case.steps() {
        votes.apply(step);
        if sends_election(response) {
            votes.is_candidate = true;
        }

        for outgoing in sent_messages(response) {
            if matches!(outgoing.message, Message::Ok(_)) {
                votes.record_vote(at, outgoing.to)?;
            }
        }

        if claims_to_lead(*id, response) && !votes.has_won {
            votes.record_victory(at)?;
        }
    }
    Ok(())
}

/// Generates the creation of a node in a cluster of `cluster_size`, and any inputs to that node.
fn node_histories(cluster_size: u64) -> impl Strategy<Value = Vec<Step>> {
    let peer = 2..=cluster_size;
    let input = prop_oneof![
        3 => Just(start()),
        2 => Just(timeout()),
        3 => peer.clone().prop_map(election_from),
        8 => peer.clone().prop_map(ok_from),
        1 => peer.prop_map(coordinator_from),
        1 => distinct_ids(2..9, 1..7).prop_map(set_peers),
    ];
    vec(input, 2..16).prop_map(move |inputs| [vec![first_node_of(cluster_size)], inputs].concat())
}

/// R6: between two timeouts, a node's vote counts for one candidate, possibly itself, and a
/// candidate leads only with a majority of such votes.
pub fn vote_counts_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let queries = leader_queries(property);
    let with_leader_queries = |mut steps: Vec<Step>| {
        // The fixed scripts call `is_leader`, which the submission may lack.
        steps.retain(|step| *step != is_leader());
        with_queries_after_each(steps, &queries)
    };

    let fixed = [
        scripts::kept_votes(),
        scripts::bare_majorities(),
        scripts::repeated_votes(),
        scripts::stray_votes(),
    ];
    let fixed = fixed.concat().into_iter().map(with_leader_queries);
    let generated = (2..8_u64).prop_flat_map(node_histories).prop_map(with_leader_queries);

    property
        .every(fixed, counts_each_vote_once)
        .and_then(|| property.cases(256).forall(generated, counts_each_vote_once))
}

/// The property that all elections of a script have at most one winner together, and that no node
/// follows another node than that winner.
fn elects_at_most_one(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut winners = BTreeSet::new();

    for election in elections(case) {
        winners.extend(election.outcome.winners.iter().copied());
        if winners.len() > 1 {
            let expected = "at most one leader, because no timeout occurs";
            return Err(Violation::new(
                election.at,
                expected,
                format!("nodes {winners:?} became leader"),
            ));
        }

        let leaders = &election.outcome.leaders;
        for (_, leader) in leaders {
            if leader.is_some_and(|leader| !winners.contains(&leader)) {
                let actual = format!("by node: {leaders:?}");
                return Err(Violation::new(election.at, "leader() is the winner or None", actual));
            }
        }
    }
    Ok(())
}

/// Generates a cluster of the nodes `ids`, and elections and silent crashes without any timeout.
fn cluster_histories(ids: Vec<u64>) -> impl Strategy<Value = Vec<Step>> {
    let starters = subsequence(ids.clone(), 1..=2);
    let event = prop_oneof![
        4 => (starters, any::<u16>()).prop_map(|(starters, order)| elect(starters, order)),
        1 => select(ids.clone()).prop_map(|id| crash(id, Crash::Silent)),
    ];
    vec(event, 1..6).prop_map(move |events| [vec![cluster(Algorithm::RaftBased, ids.clone())], events].concat())
}

/// R6: without a timeout, at most one node ever wins, whichever nodes start an election and
/// whenever they do.
pub fn majority_elects_at_most_one_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    const CANDIDATE: u64 = 2;

    let generated = distinct_ids(1..9, 2..8).prop_flat_map(cluster_histories);
    let verdict = property.cases(96).forall(generated, elects_at_most_one);

    let sole_candidacy = [cluster(Algorithm::RaftBased, vec![1, 2, 3]), elect(vec![CANDIDATE], 0)];
    let failure = "the only candidate does not become everyone's leader";
    let progress = Progress::new(&sole_candidacy, failure, |response| match response {
        Response::elect(outcome) => outcome.leaders.iter().all(|(_, leader)| *leader == Some(CANDIDATE)),
        _ => false,
    });
    property.require_progress(verdict, progress)
}
