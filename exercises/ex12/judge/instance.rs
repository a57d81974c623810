//! Checks of a single Paxos instance whose acceptors may stop.

use std::ops::RangeInclusive;

use ex12_protocol::{EMPTY, LONG, Script, Step, ValueId, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::histories::{acceptor_subsets, bare_majority, role_ids};
use crate::judge::model::instance::{Rule, obeys};
use crate::judge::{PAST_64, PAST_U8, progress};

/// The number of learners in a script that is not about learners.
const LEARNERS: usize = 2;
/// The value that a fixed script proposes first.
const VALUE: ValueId = 1;
/// The value that a fixed script proposes second.
const RIVAL_VALUE: ValueId = 2;

/// R11: if a majority of acceptors is up, the first proposed value is chosen.
pub fn propose_succeeds_with_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..=7_usize).prop_flat_map(|total| {
        let most_failures = total - bare_majority(total);
        proposals_between(total, 0..=most_failures, LEARNERS..=LEARNERS)
    });

    let acceptors_overflow_a_mask = after_failures(PAST_64, PAST_64 / 2 - 1);
    let acceptors_overflow_a_counter = after_failures(PAST_U8 + 1, PAST_U8 / 2);
    let decision_needs_a_learner = vec![instance(0, 3, 0), propose(VALUE), propose(RIVAL_VALUE)];
    let empty_value_is_no_value = vec![instance(1, 3, 1), propose(EMPTY), propose(RIVAL_VALUE)];
    let id_or_value_is_truncated = vec![instance(u64::MAX, 3, 9), propose(LONG), propose(RIVAL_VALUE)];
    let fixed = [
        acceptors_overflow_a_mask,
        acceptors_overflow_a_counter,
        decision_needs_a_learner,
        empty_value_is_no_value,
        id_or_value_is_truncated,
    ];

    let verdict = property.cases(128).forall(scripts, obeys(Rule::Exact));
    verdict.and_then(|| property.every(fixed, obeys(Rule::Exact)))
}

/// R11: once a value is chosen, later proposals never return another one.
pub fn chosen_value_never_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..=5_usize).prop_flat_map(|total| proposals_between(total, 0..=total, 0..=5));
    let long_value_is_truncated = vec![instance(0, 5, LEARNERS), propose(LONG), fail(0), propose(RIVAL_VALUE)];

    let verdict = property.tolerating_panics(&edge_calls(), |property| {
        let verdict = property.cases(160).forall(scripts, obeys(Rule::Safe));
        verdict.and_then(|| property.every([long_value_is_truncated], obeys(Rule::Safe)))
    });
    property.require_progress(verdict, progress::instance_chooses())
}

/// R11: nothing is chosen unless more than half of the acceptors are up.
pub fn propose_fails_without_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    // At least half of the acceptors fail. Some scripts report each failure twice.
    let scripts = (1..=7_usize, 1..=2_usize, 0..=3_usize).prop_flat_map(|(total, repetitions, learners)| {
        let lost_majority = failures(total, total.div_ceil(2)..=total);
        lost_majority.prop_map(move |failures| two_proposals(total, learners, vec![failures; repetitions].concat()))
    });
    let acceptors_overflow_a_mask = after_failures(PAST_64, PAST_64 / 2);
    let acceptors_overflow_a_counter = after_failures(PAST_U8 + 1, PAST_U8 / 2 + 1);
    let fixed = [acceptors_overflow_a_mask, acceptors_overflow_a_counter];

    let verdict = property.tolerating_panics(&edge_calls(), |property| {
        property.cases(128).forall(scripts, obeys(Rule::Safe))
    });
    let verdict = verdict.and_then(|| property.every(fixed, obeys(Rule::Safe)));
    property.require_progress(verdict, progress::instance_chooses())
}

/// R11: stopping a stopped or unknown acceptor changes nothing.
pub fn failing_a_stopped_acceptor_changes_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..=5_usize).prop_flat_map(needless_failures);

    // The only acceptor has the ID 0. An index that wraps around would stop that acceptor.
    let unknown_ids = [1, 64, 256, u16::MAX.into()];
    let unknown_id_wraps_around = unknown_ids.map(|id| two_proposals(1, LEARNERS, vec![fail(id)]));

    let verdict = property.cases(96).forall(scripts, obeys(Rule::Exact));
    verdict.and_then(|| property.every(unknown_id_wraps_around, obeys(Rule::Exact)))
}

/// Returns the calls on which a panic does no harm: a proposal without any acceptor, without
/// learners or with more learners than acceptors, and the failure of a stopped acceptor.
fn edge_calls() -> [Vec<Step>; 6] {
    let fail_all = vec![fail(0), fail(1), fail(2)];
    let fail_all_after_a_choice = [vec![propose(VALUE)], fail_all.clone()].concat();
    let fail_repeatedly = vec![fail(0); 4];
    [
        two_proposals(3, LEARNERS, fail_all),
        two_proposals(3, LEARNERS, fail_all_after_a_choice),
        two_proposals(3, LEARNERS, fail_repeatedly),
        two_proposals(1, 5, Vec::new()),
        two_proposals(3, 0, Vec::new()),
        two_proposals(3, 0, vec![fail(0), fail(1)]),
    ]
}

/// Generates failures of distinct acceptors in any order. `counts` limits the number of failures.
fn failures(total: usize, counts: RangeInclusive<usize>) -> impl Strategy<Value = Vec<Step>> {
    let acceptors = acceptor_subsets(total, counts).prop_shuffle();
    acceptors.prop_map(|acceptors| acceptors.into_iter().map(fail).collect())
}

/// Generates an instance with `total` acceptors, and proposals of several values, which are
/// shuffled with failures. A last proposal follows all failures.
fn proposals_between(
    total: usize,
    failure_counts: RangeInclusive<usize>,
    learner_counts: RangeInclusive<usize>,
) -> impl Strategy<Value = Vec<Step>> {
    let creation = (role_ids(), learner_counts).prop_map(move |(id, learners)| instance(id, total, learners));
    let proposal = || prop_oneof![1 => Just(EMPTY), 4 => 1..9_u64].prop_map(propose);

    let calls = (failures(total, failure_counts), vec(proposal(), 1..=4));
    let calls = calls.prop_map(|(failures, proposals)| [failures, proposals].concat());

    (creation, calls.prop_shuffle(), proposal())
        .prop_map(|(creation, calls, last_proposal)| [vec![creation], calls, vec![last_proposal]].concat())
}

/// Generates failures of unknown acceptors and repeated failures, which precede two proposals.
fn needless_failures(total: usize) -> impl Strategy<Value = Vec<Step>> {
    let unknown = vec((total..total + 3).prop_map(fail), 0..4);

    (unknown, failures(total, 0..=total), 1..=3_usize).prop_map(move |(unknown, known, repetitions)| {
        let repeated = vec![known; repetitions].concat();
        two_proposals(total, LEARNERS, [unknown, repeated].concat())
    })
}

/// Returns two proposals to an instance of `total` acceptors, of which the last `failed` have
/// stopped.
fn after_failures(total: usize, failed: usize) -> Vec<Step> {
    let failures = (total - failed..total).map(fail).collect();
    two_proposals(total, LEARNERS, failures)
}

/// Returns a script that creates an instance, takes the `earlier` steps, and proposes two values.
fn two_proposals(acceptors: usize, learners: usize, earlier: Vec<Step>) -> Vec<Step> {
    let mut script = vec![instance(1, acceptors, learners)];
    script.extend(earlier);
    script.extend([propose(VALUE), propose(RIVAL_VALUE)]);
    script
}
