//! Checks of a single node in elections: terms, votes and majorities.

use std::collections::{BTreeMap, BTreeSet};

use ex02_protocol::{AppendSent, Peer, Response, Script, Size, Slot, Step, TERMS, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, assuming, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::scenarios::{self, observe, observed};
use crate::judge::{NODE, last_append, matches_reference_except, only_terms, peer, size, slot, started, winning};

/// R1: a vote request or response with a higher term makes the node a follower in that term.
pub fn a_higher_term_is_adopted(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(
        in_any_role(election_message),
        assuming(vote_requests_are_valid, matches_reference_except(only_terms)),
    )
}

/// R1: an `AppendEntries` request or response with a higher term makes the node a follower in that
/// term.
pub fn higher_term_in_append_entries_is_adopted(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .forall(
            in_any_role(append_message),
            assuming(leads_at_most_term_one, matches_reference_except(only_terms)),
        )
        .and_then(|| {
            property.every(
                shrink::never(observed(scenarios::depositions, &[state(NODE), term(NODE)])),
                matches_reference_except(only_terms),
            )
        })
}

/// Generates a follower, candidate or leader of term 1 that receives messages. Its role or term is
/// read after each.
fn in_any_role<S: Strategy<Value = Step>>(message: fn(Slot) -> S) -> impl Strategy<Value = Vec<Step>> {
    (slot(), size(), 0..3_u8).prop_flat_map(move |(n, size, role)| {
        let role = match role {
            0 => vec![start(n, size)],
            1 => vec![start(n, size), election_timeout(n)],
            _ => winning(n, size, 0),
        };
        let asked = vec((message(n), prop_oneof![Just(state(n)), Just(term(n))]), 1..10);
        asked.prop_map(move |asked| [role.clone(), flat(asked)].concat())
    })
}

/// Generates a vote request from a node that every cluster size has, or a refused vote. Refusals
/// have a term above 1, because a candidate that a majority refuses may give up.
fn election_message(n: Slot) -> impl Strategy<Value = Step> {
    let neighbour = select(vec![2, 3]);
    prop_oneof![
        (neighbour, TERMS + 1..12).prop_map(move |(from, term)| request_vote(n, from, term, 0, 0)),
        (peer(), 2..12_u64).prop_map(move |(from, term)| voted(n, from, term, false)),
    ]
}

fn append_message(n: Slot) -> impl Strategy<Value = Step> {
    prop_oneof![
        (peer(), 2..12_u64).prop_map(move |(from, term)| appended(n, from, term, false)),
        (2..=TERMS, 0..4_u64).prop_map(move |(term, prev)| append(n, term, prev, 2, 0)),
    ]
}

/// Returns whether the script has at most one election and no append of term 1, which could come
/// from a second leader.
fn leads_at_most_term_one(steps: &[&Step]) -> bool {
    let timeouts = steps
        .iter()
        .filter(|step| matches!(step, Step::election_timeout { .. }))
        .count();
    timeouts <= 1
        && !steps
            .iter()
            .any(|step| matches!(step, Step::append { term: 0..=1, .. }))
}

fn flat(pairs: Vec<(Step, Step)>) -> Vec<Step> {
    pairs.into_iter().flat_map(|(first, second)| [first, second]).collect()
}

/// R2: an election timeout makes the node a candidate in the next term, with one vote request for
/// each other node.
pub fn a_timeout_starts_an_election(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), size()).prop_flat_map(|(n, size)| {
        let query = prop_oneof![Just(state(n)), Just(term(n)), Just(votes_sent(n))];
        let asked = vec(query, 1..4).prop_map(move |queries| [vec![election_timeout(n)], queries].concat());
        vec(asked, 1..4).prop_map(move |asked| [vec![start(n, size)], asked.concat()].concat())
    });
    property
        .cases(64)
        .forall(script, matches_reference)
        .and_then(|| {
            property.every(
                shrink::never(observed(scenarios::candidacies, &[votes_sent(NODE)])),
                requests_votes,
            )
        })
        .and_then(|| {
            property.every(
                shrink::never([[&scenarios::election_among(300)[..2], &[votes_sent(NODE)]].concat()]),
                matches_reference,
            )
        })
}

/// R2: a vote request carries the index and term of the candidate's last entry.
pub fn vote_request_carries_last_log_index_and_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), size(), 1..=TERMS, 1..9_u64).prop_map(|(n, size, term, count)| {
        vec![
            start(n, size),
            append(n, term, 0, count, 0),
            election_timeout(n),
            votes_sent(n),
        ]
    });
    property.cases(64).forall(script, matches_reference).and_then(|| {
        let scripts = observed(scenarios::log_comparisons, &[]).into_iter().map(|script| {
            [
                script,
                vec![election_timeout(NODE), election_timeout(NODE), votes_sent(NODE)],
            ]
            .concat()
        });
        property.every(shrink::never(scripts), requests_votes)
    })
}

/// R3: a node votes for at most one candidate per term, itself included, and never in a stale term.
pub fn a_vote_is_given_once_a_term(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(128)
        .forall(rival_requests(), no_extra_vote)
        .and_then(|| property.every(shrink::never(observed(scenarios::rivals, &[])), no_extra_vote))
        .and_then(|| require_a_vote(property))
}

/// R3: a node never votes for a candidate whose log is less up to date than its own.
pub fn a_vote_needs_an_up_to_date_log(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(192)
        .forall(requests_with_logs(), assuming(vote_requests_are_valid, no_extra_vote))
        .and_then(|| property.every(shrink::never(observed(scenarios::log_comparisons, &[])), no_extra_vote))
        .and_then(|| require_a_vote(property))
}

/// Returns whether vote requests use only terms without a known leader, and each candidate reports
/// the same log throughout a term.
fn vote_requests_are_valid(steps: &[&Step]) -> bool {
    let mut ends = BTreeMap::new();
    steps.iter().all(|step| match step {
        Step::request_vote {
            from,
            term,
            last_index,
            last_term,
            ..
        } => {
            let end = (*last_index, *last_term);
            *term > TERMS
                && (*last_index == 0) == (*last_term == 0)
                && *ends.entry((*from, *term)).or_insert(end) == end
        }
        _ => true,
    })
}

/// R4: a candidate becomes leader exactly when more than half of the nodes have voted for it in the
/// current term.
pub fn candidate_becomes_leader_with_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), size(), 1..4_u64, 0..4_u64).prop_flat_map(|(n, size, timeouts, salt)| {
        // A node's answer in a term is always the same.
        let answers = move |from: Peer, term: u64| voted(n, from, term, !(from + term + salt).is_multiple_of(4));
        // All elections but the last are lost: nobody answers in a cluster of three, one node does
        // in larger ones.
        let lost = (1..timeouts).flat_map(|term| {
            let answer = (size != Size::Three).then(|| answers(2, term));
            [election_timeout(n)].into_iter().chain(answer)
        });
        let begin: Vec<Step> = [start(n, size)]
            .into_iter()
            .chain(lost)
            .chain([election_timeout(n)])
            .collect();
        // Most answers are of the current term.
        let answer = (peer(), prop_oneof![1 => 1..=timeouts, 3 => Just(timeouts)]);
        let answer = answer.prop_map(move |(from, term)| answers(from, term));
        let asked = vec((answer, prop_oneof![3 => Just(state(n)), 1 => Just(term(n))]), 1..8);
        asked.prop_map(move |asked| [begin.clone(), flat(asked)].concat())
    });
    property
        .forall(script, assuming(votes_are_possible, matches_reference))
        .and_then(|| {
            property.every(
                shrink::never(observed(scenarios::candidacies, &[state(NODE)])),
                matches_reference_except(only_terms),
            )
        })
        .and_then(|| {
            property.every(
                shrink::never(
                    [2, 4, 6, 7, 70, 300].map(|size| observe(scenarios::election_among(size), &[state(NODE)])),
                ),
                matches_reference,
            )
        })
}

/// Returns whether the votes are possible: no election follows a win, each vote belongs to an
/// election that was held, and a node gives one answer per term.
fn votes_are_possible(steps: &[&Step]) -> bool {
    let of_three = |step: &&Step| matches!(step, Step::start { size: Size::Three, .. });
    // The candidate's own vote is not counted.
    let votes_needed = if steps.iter().any(of_three) { 1 } else { 2 };
    let mut elections = 0;
    let mut answers = BTreeMap::new();
    steps.iter().all(|step| match step {
        Step::election_timeout { .. } => {
            let given = answers
                .iter()
                .filter(|((_, term), granted)| *term == elections && **granted);
            let lost = given.count() < votes_needed;
            elections += 1;
            lost
        }
        Step::voted {
            from, term, granted, ..
        } => (1..=elections).contains(term) && *answers.entry((*from, *term)).or_insert(*granted) == *granted,
        _ => true,
    })
}

/// R4: a new leader is its own `leader_id` and at once sends `AppendEntries` to every other node.
pub fn new_leader_sends_append_entries_immediately(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), size(), 0..=TERMS)
        .prop_map(|(n, size, term)| [winning(n, size, term), vec![state(n), leader(n), appends_sent(n)]].concat());
    property
        .cases(64)
        .forall(script, assuming(wins_the_next_term, sends_requests))
        .and_then(|| {
            property.every(
                shrink::never(observed(scenarios::candidacies, &[leader(NODE), appends_sent(NODE)])),
                sends_requests,
            )
        })
}

/// Returns whether the script has at most one election, and all votes have its term.
fn wins_the_next_term(steps: &[&Step]) -> bool {
    let term = last_append(steps) + 1;
    let timeouts = steps
        .iter()
        .filter(|step| matches!(step, Step::election_timeout { .. }))
        .count();
    timeouts <= 1
        && steps
            .iter()
            .all(|step| !matches!(step, Step::voted { term: voted, .. } if *voted != term))
}

/// Checks the role, and a leader's `leader_id` and the targets of its requests.
fn sends_requests(case: &Case<'_, Script>) -> Result<(), Violation> {
    let targets = |sent: &[AppendSent]| -> BTreeSet<u64> { sent.iter().map(|append| append.target).collect() };
    for ((at, _, seen), expected) in case.steps().zip(case.expected()) {
        match (seen, expected) {
            (Response::state(role), Response::state(right)) if role != right => return Err(case.wrong_response(at)),
            (Response::leader(leader), Response::leader(right @ Some(_))) if leader != right => {
                return Err(case.wrong_response(at));
            }
            (Response::appends_sent(sent), Response::appends_sent(right))
                if !right.is_empty() && targets(sent) != targets(right) =>
            {
                return Err(Violation::new(
                    at,
                    format!("requests to {:?}", targets(right)),
                    format!("requests to {:?}", targets(sent)),
                ));
            }
            _ => {}
        }
    }
    Ok(())
}

fn rival_requests() -> impl Strategy<Value = Vec<Step>> {
    let asks = |n: Slot| (peer(), 1..5_u64).prop_map(move |(from, term)| request_vote(n, from, term, 0, 0));
    slot().prop_flat_map(move |n| {
        vec(prop_oneof![6 => asks(n), 1 => Just(election_timeout(n))], 1..16).prop_map(move |steps| started(n, steps))
    })
}

fn requests_with_logs() -> impl Strategy<Value = Vec<Step>> {
    (slot(), 1..=TERMS).prop_flat_map(|(n, term)| {
        let end = prop_oneof![1 => Just((0, 0)), 9 => (1..9_u64, 1..=TERMS)];
        let asks = (peer(), TERMS + 1..TERMS + 9, end);
        let asks = asks.prop_map(move |(from, term, (index, last))| request_vote(n, from, term, index, last));
        vec(asks, 1..8).prop_map(move |asks| [started(n, vec![append(n, term, 0, u64::MAX, 0)]), asks].concat())
    })
}

/// Compares the vote requests that follow an election timeout.
fn requests_votes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut pairs = case.steps().zip(case.expected());
    let wrong = pairs.find(|((_, _, seen), expected)| {
        matches!(expected, Response::votes_sent(sent) if !sent.is_empty()) && seen != expected
    });
    wrong.map_or(Ok(()), |((at, ..), _)| Err(case.wrong_response(at)))
}

fn is_granted(seen: &Response) -> bool {
    matches!(seen, Response::request_vote(ballot) if ballot.granted)
}

/// Rejects a vote that the reference refuses. A needless refusal is safe, so it only ends the
/// comparison.
fn no_extra_vote(case: &Case<'_, Script>) -> Result<(), Violation> {
    match case
        .steps()
        .find(|(at, _, seen)| is_granted(seen) != is_granted(&case.expected()[*at]))
    {
        Some((at, _, seen)) if is_granted(seen) => Err(case.wrong_response(at)),
        _ => Ok(()),
    }
}

/// Helper: fails a node that never votes.
fn require_a_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    let progress = Progress::new(
        &started(NODE, vec![request_vote(NODE, 2, 1, 0, 0)]),
        "a new node refuses the first candidate",
        is_granted,
    );
    property.require_progress(Verdict::Passed, progress)
}

/// R3: hearing from a leader does not allow a second vote in the same term.
pub fn append_entries_does_not_reset_the_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .every(shrink::never(observed(scenarios::late_rivals, &[])), no_extra_vote)
        .and_then(|| require_a_vote(property))
}

/// R3: in each term, the vote goes to the first candidate with an up-to-date log, also when it asks
/// again.
pub fn an_eligible_candidate_gets_the_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [
        observed(scenarios::rivals, &[]),
        observed(scenarios::log_comparisons, &[]),
    ];
    property
        .cases(96)
        .forall(rival_requests(), matches_reference)
        .and_then(|| {
            property.forall(
                requests_with_logs(),
                assuming(vote_requests_are_valid, matches_reference),
            )
        })
        .and_then(|| property.every(shrink::never(scripts.concat()), matches_reference))
}

/// R1: elections and replication also work with node IDs and terms that need more than 32 bits.
pub fn large_ids_and_terms_work(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = scenarios::EXTREME.into_iter().flat_map(|setup| {
        let histories = [
            scenarios::candidacies,
            scenarios::log_comparisons,
            scenarios::following,
            scenarios::leading_twice,
        ]
        .into_iter()
        .flat_map(move |scenario| scenario(setup));
        histories
            .map(|script| observe(script, &[state(NODE), term(NODE), log(NODE), commit(NODE)]))
            .chain(scenarios::rivals(setup))
    });
    property.every(shrink::never(scripts), matches_reference)
}
