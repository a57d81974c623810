//! Checks of a single Paxos instance whose acceptors may stop.

use std::ops::RangeInclusive;

use ex12_protocol::{EMPTY, Number, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::histories::{acceptor_subsets, bare_majority, role_ids};
use crate::judge::model::instance::{Rule, obeys};
use crate::judge::progress;

/// R7: if a majority of acceptors is up, the first proposed value is chosen.
pub fn propose_succeeds_with_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..=7_usize).prop_flat_map(|total| proposals_between(total, 0..=total - bare_majority(total)));
    property.cases(128).forall(scripts, obeys(Rule::Termination))
}

/// R7: the chosen value was proposed, and later proposals never return another value, even if
/// another proposer got the value chosen.
pub fn chosen_value_never_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..=5_usize).prop_flat_map(|total| proposals_between(total, 0..=total - 1));

    let scripts = prop_oneof![scripts, (3..=7_usize).prop_flat_map(proposal_after_rivals)];

    let verdict = property.cases(512).forall(scripts, obeys(Rule::Agreement));
    property.require_progress(verdict, progress::instance_chooses())
}

/// R7: nothing is chosen unless more than half of the acceptors are up.
pub fn propose_fails_without_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..=7_usize).prop_flat_map(|total| {
        let lost_majority = failures(total, total.div_ceil(2)..=total);
        (instances(total), lost_majority, vec(proposals(), 1..=4))
            .prop_map(|(creation, failures, proposals)| [vec![creation], failures, proposals].concat())
    });
    let no_acceptor_is_up = [instance(0, 1, 1), fail(0), propose(1)];

    let verdict = property.tolerating_panics(&[no_acceptor_is_up], |property| {
        property.cases(128).forall(scripts, obeys(Rule::Majority))
    });
    property.require_progress(verdict, progress::instance_chooses())
}

/// Generates the creation of an instance with `total` acceptors.
fn instances(total: usize) -> impl Strategy<Value = Step> {
    (role_ids(), 1..=3_usize).prop_map(move |(id, learners)| instance(id, total, learners))
}

fn proposals() -> impl Strategy<Value = Step> {
    prop_oneof![1 => Just(EMPTY), 4 => 1..9_u64].prop_map(propose)
}

/// Generates failures of distinct acceptors in any order. `counts` limits the number of failures.
fn failures(total: usize, counts: RangeInclusive<usize>) -> impl Strategy<Value = Vec<Step>> {
    let acceptors = acceptor_subsets(total, counts).prop_shuffle();
    acceptors.prop_map(|acceptors| acceptors.into_iter().map(fail).collect())
}

/// Generates an instance with `total` acceptors, and proposals of several values, which are
/// shuffled with failures. A last proposal follows all failures.
fn proposals_between(total: usize, failure_counts: RangeInclusive<usize>) -> impl Strategy<Value = Vec<Step>> {
    let calls = (failures(total, failure_counts), vec(proposals(), 1..=4));
    let calls = calls.prop_map(|(failures, proposals)| [failures, proposals].concat());

    (instances(total), calls.prop_shuffle(), proposals())
        .prop_map(|(creation, calls, last_proposal)| [vec![creation], calls, vec![last_proposal]].concat())
}

/// Generates a proposal to an instance whose acceptors have heard two other proposers. A minority
/// has accepted the lower number, and a majority the higher number. Some acceptors then fail.
fn proposal_after_rivals(total: usize) -> impl Strategy<Value = Vec<Step>> {
    // Rivals use round 0 and lower IDs, so the instance is never refused, whatever its first round.
    const OWN_ID: u64 = 7;

    let quorum = bare_majority(total);
    let rival_ids = subsequence(Vec::from_iter(1..OWN_ID), 2);
    let acceptors = acceptor_subsets(total, quorum..=total).prop_shuffle();
    let parts = (rival_ids, acceptors, failures(total, 0..=total - quorum), proposals());

    parts.prop_map(move |(rival_ids, acceptors, failures, proposal)| {
        let (majority, minority) = acceptors.split_at(quorum);

        let mut script = vec![instance(OWN_ID, total, 1)];
        for (proposer, reached) in rival_ids.into_iter().zip([minority, majority]) {
            let number = Number { round: 0, proposer };
            script.extend(reached.iter().map(|&acceptor| rival(acceptor, number)));
        }
        script.extend(failures);
        script.push(proposal);
        script
    })
}
