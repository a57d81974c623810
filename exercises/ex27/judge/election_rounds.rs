//! Long random histories of one node, in which every response is compared with the reference.

use std::collections::{BTreeMap, BTreeSet};

use ex27_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, assuming, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

/// The terms at which scripts start: half of them 0, the others just below the limit of 8, 16 or 32
/// bits.
const FIRST_TERMS: [u64; 6] = [0, 0, 0, 254, 65_534, (1 << 32) - 2];

/// Tracks enough of a history to exclude impossible calls and those with an unspecified result.
#[derive(Default)]
struct Context {
    term: u64,
    candidacies: BTreeSet<u64>,
    /// The terms that another node is known to lead.
    followed: BTreeSet<u64>,
    /// Vote responses by term and sender.
    votes: BTreeMap<(u64, u64), bool>,
    /// The last entries of candidates, by term and sender.
    logs: BTreeMap<(u64, u64), (u64, u64)>,
}

impl Context {
    /// Returns whether two of the four other nodes have voted for this one.
    fn has_won(&self, term: u64) -> bool {
        self.votes
            .range((term, 0)..(term + 1, 0))
            .filter(|(_, granted)| **granted)
            .count()
            >= 2
    }

    /// Records `step` if it is valid, and returns whether it is.
    fn admit(&mut self, step: &Step) -> bool {
        let (term, is_valid) = match *step {
            Step::start_election { .. } => (
                self.term + 1,
                !self.has_won(self.term) && self.candidacies.insert(self.term + 1),
            ),
            Step::request_vote {
                from,
                term,
                last_index,
                last_term,
                ..
            } => {
                let log = (last_index, last_term);
                let is_possible = last_term < term && (last_index == 0) == (last_term == 0);
                let is_specified = term < self.term || !self.followed.contains(&term);
                (
                    term,
                    is_possible && is_specified && *self.logs.entry((term, from)).or_insert(log) == log,
                )
            }
            Step::vote_response {
                from, term, granted, ..
            } => {
                let is_possible = term > 0 && (!granted || self.candidacies.contains(&term));
                (
                    term,
                    is_possible && *self.votes.entry((term, from)).or_insert(granted) == granted,
                )
            }
            Step::observe_leader { term, .. } => {
                let is_possible = term > 0 && !self.has_won(term);
                self.followed.extend(is_possible.then_some(term));
                (term, is_possible)
            }
            Step::observe_term { term, .. } => (term, true),
            Step::update_log { term, .. } => (
                term,
                (1..=self.term).contains(&term) && (self.followed.contains(&self.term) || self.has_won(self.term)),
            ),
            _ => (0, true),
        };
        if is_valid {
            self.term = self.term.max(term);
        }
        is_valid
    }
}

/// Generates valid histories whose terms stay close to the node's own.
pub fn histories(extended: bool) -> impl Strategy<Value = Vec<Step>> {
    let kinds = if extended { 15_u8 } else { 10 };
    let offset = select(&[-2_i64, -1, -1, 0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 2000][..]);
    let start = select(FIRST_TERMS.to_vec());
    (start, vec((0..kinds, 2..6_u64, offset, 0..4_u64, 1..4_u64), 10..60)).prop_map(|(start, events)| {
        let mut context = Context::default();
        let mut script = vec![node(0, 5), request_vote(0, 2, start, 0, 0)];
        script.retain(|step| context.admit(step));
        for (kind, from, offset, index, age) in events {
            let near = context.term.saturating_add_signed(offset);
            let last_term = if index == 0 { 0 } else { near.saturating_sub(age) };
            let step = match kind {
                0..2 => start_election(0),
                2..5 => request_vote(0, from, near, index, last_term),
                5..10 => vote_response(0, from, near, kind > 5),
                10 => observe_term(0, near),
                11..13 => observe_leader(0, near),
                _ => update_log(0, age, near),
            };
            if context.admit(&step) {
                script.extend([step, state(0), term(0)]);
            }
        }
        script
    })
}

fn is_valid(steps: &[&Step]) -> bool {
    let mut context = Context::default();
    steps.iter().all(|step| context.admit(step))
}

/// R3, R4: in every term, a node grants its vote to the first eligible candidate, repeats that
/// answer, and reports a win only for the deciding vote.
pub fn votes_are_granted_and_counted_in_every_term(property: &mut PropertyRunner<Script>) -> Verdict {
    // Repeated refusals must not end a candidacy that can still win.
    let responses = [2, 2, 2, 3, 4, 4, 5, 5].map(|from| vote_response(0, from, 1, from > 3));
    property
        .cases(96)
        .forall(histories(false), assuming(is_valid, matches_reference))
        .and_then(|| {
            property.every(
                shrink::never([[&[node(0, 5), start_election(0)][..], &responses].concat()]),
                matches_reference,
            )
        })
}

/// R5, R3, R19: the rules for terms and votes still apply after changes of leader and of the log.
pub fn elections_continue_after_leader_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = assuming(is_valid, matches_reference);
    // A refused candidate does not use up the vote.
    let eligible = [(3, 2), (4, 2), (1 << 32, 2), (1, 3)].map(|(index, last)| {
        vec![
            node(0, 5),
            observe_leader(0, 2),
            update_log(0, 1 << 40, 1),
            update_log(0, 3, 2),
            request_vote(0, 2, 4, 2, 2),
            term(0),
            request_vote(0, 3, 4, index, last),
        ]
    });
    property
        .cases(128)
        .forall(histories(true), &predicate)
        .and_then(|| property.every(eligible.to_vec(), &predicate))
}
