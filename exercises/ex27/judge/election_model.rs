//! A model of one node in elections, built from the submission's responses. The model rejects only
//! unsafe actions: a node may refuse any vote or lose any election.

use std::collections::{BTreeMap, BTreeSet};

use ex27_protocol::{Response, Role, Step, VoteRequest};
use judge::Violation;

use crate::judge::{Case, Mismatch};

/// The term and votes that the node has reported, and the votes that the node has received.
#[derive(Default)]
struct Model {
    own_id: u64,
    cluster_size: u64,
    /// The highest term that the node has reported or voted in.
    term: u64,
    /// The candidate for which the node has voted in each term.
    votes: BTreeMap<u64, u64>,
    /// The term of the node's latest candidacy.
    candidacy_term: u64,
    /// The members that have voted for the node in that term.
    supporters: BTreeSet<u64>,
}

/// Checks that the node votes at most once per term, never returns to an earlier term, and
/// leads only with a majority.
pub fn election_is_safe(case: &Case<'_>) -> Result<(), Violation> {
    let mut model = None;
    for (at, step, response) in case.steps() {
        if let Step::new_node { id, size } = step {
            model = Some(Model {
                own_id: *id,
                cluster_size: u64::from(*size),
                ..Model::default()
            });
        }

        if let Some(model) = &mut model
            && let Err(mismatch) = model.record(step, response)
        {
            return Err(mismatch.into_violation(at, broken_rule(step)));
        }
    }
    Ok(())
}

/// Returns the rule that an unsafe response to `step` breaks.
fn broken_rule(step: &Step) -> &'static str {
    match step {
        Step::start_election {} => "R1: `start_election` stands in a new term, with the node's own ID.",
        Step::request_vote { .. } => {
            "R2: a node votes for one candidate per term, itself included, and never in a stale term."
        }
        _ => "R3: a node leads only if more than half of the nodes voted for it in its current term.",
    }
}

impl Model {
    /// Records a step, and fails if the response is unsafe.
    fn record(&mut self, step: &Step, response: &Response) -> Result<(), Mismatch> {
        match (step, response) {
            (_, Response::start_election(request)) => self.record_candidacy(request)?,
            (&Step::request_vote { from, term, .. }, Response::request_vote(vote)) if vote.granted => {
                self.record_vote(term, from)?;
            }
            (_, Response::request_vote(refusal)) => self.term = self.term.max(refusal.term),
            (&Step::vote_response { from, term, granted }, Response::vote_response(has_won)) => {
                if granted && term == self.candidacy_term {
                    self.supporters.insert(from);
                }
                if *has_won {
                    self.check_majority()?;
                }
            }
            (_, Response::role(Role::Leader)) => self.check_majority()?,
            _ => {}
        }
        Ok(())
    }

    /// Records that the node stands for election. Fails if the request has another ID than the
    /// node's.
    fn record_candidacy(&mut self, request: &VoteRequest) -> Result<(), Mismatch> {
        self.record_vote(request.term, self.own_id)?;

        if request.candidate != self.own_id {
            return Err(Mismatch::new(
                format!("candidate_id: {}", self.own_id),
                format!("candidate_id: {}", request.candidate),
            ));
        }

        if self.candidacy_term != request.term {
            self.candidacy_term = request.term;
            self.supporters = BTreeSet::from([self.own_id]);
        }
        Ok(())
    }

    /// Records a vote. Fails if `term` is stale, or another candidate has the vote of that term.
    fn record_vote(&mut self, term: u64, candidate: u64) -> Result<(), Mismatch> {
        if term < self.term {
            let expected = format!("no term below {}, which the node has reached", self.term);
            return Err(Mismatch::new(expected, format!("a vote in term {term}")));
        }
        self.term = term;

        let first_candidate = *self.votes.entry(term).or_insert(candidate);
        if first_candidate != candidate {
            let actual = format!("votes for nodes {first_candidate} and {candidate} in term {term}");
            return Err(Mismatch::new("at most one vote per term", actual));
        }
        Ok(())
    }

    /// Fails unless a majority has voted for the node in the current term.
    fn check_majority(&self) -> Result<(), Mismatch> {
        let is_current = self.candidacy_term == self.term;
        let votes = if is_current { self.supporters.len() as u64 } else { 0 };

        if 2 * votes <= self.cluster_size {
            let expected = format!("no Leader with fewer than {} distinct votes", self.cluster_size / 2 + 1);
            let actual = format!(
                "Leader with {votes} of {} votes in term {}",
                self.cluster_size, self.term
            );
            return Err(Mismatch::new(expected, actual));
        }
        Ok(())
    }
}
