//! Decides which calls to one node a real cluster can cause, and generates long histories of such
//! calls.

use std::collections::{BTreeMap, BTreeSet};

use ex27_protocol::{Position, Step, steps::*};
use judge::{Violation, assuming};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::Case;
use crate::judge::compare::{Aspect, agrees_on};
use crate::judge::election_scripts::{OWN_ID, ask_for_vote, grant, refuse};

/// The size of the cluster in a generated history.
const CLUSTER_SIZE: u16 = 5;

/// The differences between a message's term and the node's. A repeated value is more frequent.
const TERM_OFFSETS: &[i64] = &[-2, -1, -1, 0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 7];

/// Another node in one term.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Peer {
    id: u64,
    term: u64,
}

/// The facts that the calls so far have established about the cluster.
#[derive(Default)]
struct Context {
    own_id: u64,
    cluster_size: usize,
    /// The term of a correct node.
    term: u64,
    /// The terms in which the node has stood for election.
    candidacies: BTreeSet<u64>,
    /// Whether each peer that has answered has granted its vote.
    votes: BTreeMap<Peer, bool>,
    /// The last entry of each candidate.
    logs: BTreeMap<Peer, Position>,
}

impl Context {
    /// Returns whether a majority has voted for the node in `term`.
    fn has_won(&self, term: u64) -> bool {
        let mut supporters = 1;
        for (voter, granted) in &self.votes {
            if voter.term == term && *granted {
                supporters += 1;
            }
        }
        self.candidacies.contains(&term) && 2 * supporters > self.cluster_size
    }

    /// Returns whether `step` can happen next, and the statement determines the step's result.
    fn allows(&self, step: &Step) -> bool {
        match *step {
            Step::new_node { size, .. } => size > 0,
            Step::start_election {} => !self.has_won(self.term),
            Step::request_vote { from, term, last } => self.allows_request(Peer { id: from, term }, last),
            Step::vote_response { from, term, granted } => self.allows_response(Peer { id: from, term }, granted),
            Step::update_log { last } => is_possible_log(last) && last.term <= self.term,
            _ => true,
        }
    }

    /// Returns whether `candidate` can ask for a vote with a log that ends at `last`.
    fn allows_request(&self, candidate: Peer, last: Position) -> bool {
        let predates_candidacy = last.term < candidate.term;
        let is_same_log = self.logs.get(&candidate).is_none_or(|earlier| *earlier == last);

        candidate.id != self.own_id && is_possible_log(last) && predates_candidacy && is_same_log
    }

    /// Returns whether `voter` can send this answer. A voter never changes its answer in a term.
    fn allows_response(&self, voter: Peer, granted: bool) -> bool {
        let is_unasked_vote = granted && !self.candidacies.contains(&voter.term);
        let is_same_answer = self.votes.get(&voter).is_none_or(|earlier| *earlier == granted);

        voter.id != self.own_id && voter.term > 0 && !is_unasked_vote && is_same_answer
    }

    /// Returns whether `step` is a response, although the node has asked for no vote up to its term.
    fn is_unasked(&self, step: &Step) -> bool {
        let Step::vote_response { term, .. } = step else {
            return false;
        };
        self.candidacies.first().is_none_or(|first| first > term)
    }

    /// Returns whether only a response has told the node its term.
    fn has_term_of_a_response(&self) -> bool {
        let is_requested = self.logs.keys().any(|candidate| candidate.term == self.term);
        self.term > 0 && !is_requested && !self.candidacies.contains(&self.term)
    }

    /// Records the facts that `step` establishes.
    fn record(&mut self, step: &Step) {
        match *step {
            Step::new_node { id, size } => {
                self.own_id = id;
                self.cluster_size = usize::from(size);
            }
            Step::start_election {} => {
                self.term += 1;
                self.candidacies.insert(self.term);
            }
            Step::request_vote { from, term, last } => {
                self.term = self.term.max(term);
                self.logs.insert(Peer { id: from, term }, last);
            }
            Step::vote_response { from, term, granted } => {
                self.term = self.term.max(term);
                self.votes.insert(Peer { id: from, term }, granted);
            }
            _ => {}
        }
    }
}

/// Returns whether a log can end at `last`: only the empty log has index 0 or term 0.
fn is_possible_log(last: Position) -> bool {
    (last.index == 0) == (last.term == 0)
}

/// Returns whether a real cluster can cause these steps, and the statement determines their
/// results.
pub fn is_possible(steps: &[&Step]) -> bool {
    let mut context = Context::default();
    for step in steps {
        if !context.allows(step) {
            return false;
        }
        context.record(step);
    }
    true
}

/// Returns the property that a possible script agrees with the reference in all `aspects`.
pub fn agrees_if_possible(aspects: &'static [Aspect]) -> impl Fn(&Case<'_>) -> Result<(), Violation> {
    assuming(is_possible, agrees_on(aspects))
}

/// The kind of a call in a history.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Kind {
    Timeout,
    Request,
    Grant,
    Refusal,
}

/// The kinds of generated calls. A repeated kind is more frequent.
const KINDS: &[Kind] = {
    use Kind::*;
    &[
        Timeout, Timeout, Request, Request, Request, Refusal, Grant, Grant, Grant, Grant,
    ]
};

/// A call whose term is relative to the node's term.
#[derive(Debug, Clone)]
struct Call {
    kind: Kind,
    from: u64,
    term_offset: i64,
    /// The length of the log that the call mentions.
    log_length: u64,
    /// The number of terms by which a candidate's last entry precedes the candidacy.
    log_age: u64,
}

impl Call {
    /// Returns this call as a step for a node that is in `own_term`.
    fn step(&self, own_term: u64) -> Step {
        let term = own_term.saturating_add_signed(self.term_offset);
        match self.kind {
            Kind::Timeout => start_election(),
            Kind::Request if self.log_length == 0 => ask_for_vote(self.from, term),
            Kind::Request => {
                let last = Position::new(self.log_length, term.saturating_sub(self.log_age));
                request_vote(self.from, term, last)
            }
            Kind::Grant => grant(self.from, term),
            Kind::Refusal => refuse(self.from, term),
        }
    }
}

/// Generates possible histories of calls.
pub fn histories() -> impl Strategy<Value = Vec<Step>> {
    plans().prop_map(|(first_term, calls)| history(first_term, &calls, TermSource::AnyMessage))
}

/// Generates histories that are also possible for a node that ignores the terms of responses.
pub fn histories_of_requested_terms() -> impl Strategy<Value = Vec<Step>> {
    plans().prop_map(|(first_term, calls)| history(first_term, &calls, TermSource::Requests))
}

/// The messages from which a history expects the node to learn a higher term.
#[derive(Clone, Copy, PartialEq)]
enum TermSource {
    AnyMessage,
    /// A request repeats the term of a response before the node stands again.
    Requests,
}

/// Generates the first term and the calls of a history.
fn plans() -> impl Strategy<Value = (u64, Vec<Call>)> {
    let peer = 2..=u64::from(CLUSTER_SIZE);
    let fields = (select(KINDS), peer, select(TERM_OFFSETS), 0..4_u64, 1..4_u64);
    let call = fields.prop_map(|(kind, from, term_offset, log_length, log_age)| Call {
        kind,
        from,
        term_offset,
        log_length,
        log_age,
    });

    (0..4_u64, vec(call, 10..60))
}

/// Returns a script that brings a new node to `first_term`, and then makes each of the `calls` that
/// is possible. The role is read after each call.
fn history(first_term: u64, calls: &[Call], source: TermSource) -> Vec<Step> {
    let mut script = vec![new_node(OWN_ID, CLUSTER_SIZE)];
    if first_term > 0 {
        script.push(ask_for_vote(2, first_term));
    }

    let mut context = Context::default();
    for step in &script {
        context.record(step);
    }

    for call in calls {
        if source == TermSource::Requests && call.kind == Kind::Timeout && context.has_term_of_a_response() {
            let request = ask_for_vote(call.from, context.term);
            context.record(&request);
            script.extend([request, role()]);
        }

        let step = call.step(context.term);
        if context.allows(&step) && !context.is_unasked(&step) {
            context.record(&step);
            script.extend([step, role()]);
        }
    }
    script
}
