//! Checks of a single Paxos instance whose acceptors may stop.

use std::ops::RangeInclusive;

use ex12_protocol::{EMPTY, Number, Response, RivalVote, Script, Step, Vote, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::histories::{acceptor_subsets, bare_majority, role_ids};
use crate::judge::model::instance::{Rule, obeys};
use crate::judge::progress;

/// The ID of an instance that has rivals. Rivals have lower IDs, so their numbers of round 0 are
/// below all numbers of the instance.
const OWN_ID: u64 = 7;

/// The rounds of rivals. Round 1 is left out, since only an instance that counts from 0 loses it.
const RIVAL_ROUNDS: [u64; 2] = [0, 2];

/// R7: `propose` gets a value chosen if a majority of the acceptors is up.
pub fn propose_succeeds_with_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..=7_usize).prop_flat_map(|total| proposals_between(total, 0..=total));
    let late_rival = rival(0, Number { round: 0, proposer: 1 });
    let acceptor_is_never_asked = vec![instance(OWN_ID, 1, 1), propose(1), late_rival];

    property
        .forall(scripts, obeys(Rule::Termination))
        .and_then(|| property.every(shrink::never([acceptor_is_never_asked]), rejects_rivals))
}

fn rejects_rivals(case: &Case<'_, Script>) -> Result<(), Violation> {
    let rule = "R7: `propose` runs its phases on `acceptors`, which then reject a lower number.";
    for (at, _, response) in case.steps() {
        let is_accepted = matches!(response, Response::rival(RivalVote(Some(Vote::Accepted(_)))));
        ensure!(
            !is_accepted,
            Violation::new(at, "Rejected { .. }", "Accepted { .. }").rule(rule)
        );
    }
    Ok(())
}

/// R7: `propose` chooses a proposed value, and never another value once a majority has accepted
/// one.
pub fn chosen_value_never_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..=5_usize).prop_flat_map(|total| proposals_between(total, 0..=total - 1));

    let with_rivals =
        (3..=7_usize, 1..=RIVAL_ROUNDS.len()).prop_flat_map(|(total, rounds)| proposals_after_rivals(total, rounds));
    let scripts = prop_oneof![1 => scripts, 3 => with_rivals];

    let verdict = property.cases(768).forall(scripts, obeys(Rule::Agreement));
    property.require_progress(verdict, progress::instance_chooses())
}

/// R7: `propose` chooses nothing unless more than half of all acceptors are up.
pub fn propose_fails_without_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..=7_usize).prop_flat_map(|total| {
        let lost_majority = failures(total, total.div_ceil(2)..=total);
        (instances(total), lost_majority, vec(proposals(), 1..=4))
            .prop_map(|(creation, failures, proposals)| [vec![creation], failures, proposals].concat())
    });

    let verdict = property.cases(128).forall(scripts, obeys(Rule::Majority));
    property.require_progress(verdict, progress::instance_survives_a_failure())
}

/// Generates the creation of an instance with `total` acceptors.
fn instances(total: usize) -> impl Strategy<Value = Step> {
    (role_ids(), 1..=3_usize).prop_map(move |(id, learners)| instance(id, total, learners))
}

fn proposals() -> impl Strategy<Value = Step> {
    prop_oneof![1 => Just(EMPTY), 4 => 1..9_u64].prop_map(propose)
}

/// Generates failures in any order, which may be repeated. `counts` limits the failing acceptors.
fn failures(total: usize, counts: RangeInclusive<usize>) -> impl Strategy<Value = Vec<Step>> {
    let acceptors = acceptor_subsets(total, counts).prop_shuffle();
    (acceptors, 1..=2_usize).prop_map(|(acceptors, times)| acceptors.repeat(times).into_iter().map(fail).collect())
}

/// Generates an instance with `total` acceptors, and proposals of several values, which are
/// shuffled with failures. A last proposal follows all failures.
fn proposals_between(total: usize, failure_counts: RangeInclusive<usize>) -> impl Strategy<Value = Vec<Step>> {
    let calls = (failures(total, failure_counts), vec(proposals(), 1..=4));
    let calls = calls.prop_map(|(failures, proposals)| [failures, proposals].concat());

    (instances(total), calls.prop_shuffle(), proposals())
        .prop_map(|(creation, calls, last_proposal)| [vec![creation], calls, vec![last_proposal]].concat())
}

/// Generates proposals to an instance whose acceptors have heard two other proposals, from the
/// first `rounds` of [`RIVAL_ROUNDS`]. A minority has accepted the lower number, and a majority the
/// higher number. Some acceptors then fail.
fn proposals_after_rivals(total: usize, rounds: usize) -> impl Strategy<Value = Vec<Step>> {
    let numbers_of = |round| (1..OWN_ID).map(move |proposer| Number { round, proposer });
    let numbers = subsequence(
        Vec::from_iter(RIVAL_ROUNDS.into_iter().take(rounds).flat_map(numbers_of)),
        2,
    );
    let quorum = bare_majority(total);
    let acceptors = acceptor_subsets(total, quorum..=total).prop_shuffle();
    let failures = failures(total, 0..=total - quorum);
    let parts = (0..=3_usize, numbers, acceptors, failures, vec(proposals(), 3));

    parts.prop_map(move |(learners, numbers, acceptors, failures, proposals)| {
        let (majority, minority) = acceptors.split_at(quorum);
        let mut script = vec![instance(OWN_ID, total, learners)];
        for (number, reached) in numbers.into_iter().zip([minority, majority]) {
            script.extend(reached.iter().map(|&acceptor| rival(acceptor, number)));
        }
        [script, failures, proposals].concat()
    })
}
