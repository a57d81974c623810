//! Checks of a single Paxos instance whose acceptors may stop.

use std::ops::RangeInclusive;

use ex12_protocol::{EMPTY, Number, Response, RivalVote, Script, Step, Vote, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::corners::{REACHABLE, adoption_corners, check_groups, instance_corners, majority_corners};
use crate::judge::histories::{acceptor_subsets, bare_majority, role_ids};
use crate::judge::model::instance::{Rule, obeys, without_acceptors};
use crate::judge::progress;

/// The ID of an instance that has rivals. Rivals have lower IDs, so the instance outbids them in
/// their own round.
const OWN_ID: u64 = 7;

/// The number of acceptors in fixed scripts.
const FIXED_TOTAL: usize = 3;

/// The rounds of rivals. Round 0 is left out, because a design may never use it.
const RIVAL_ROUNDS: [u64; 2] = [1, 2];

/// R7: `propose` gets a value chosen if a majority of the acceptors is up.
pub fn propose_succeeds_with_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.forall(
        (3..=7_usize).prop_flat_map(ordinary_histories),
        obeys(Rule::Termination),
    );
    verdict.and_then(|| property.every(shrink::never([acceptors_are_never_asked()]), rejects_rivals))
}

/// R7: `propose` also works with one or two acceptors, an empty value, and repeated or total
/// failures.
pub fn propose_succeeds_in_edge_cases(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..=7_usize).prop_flat_map(|total| edge_histories(total, 0..=total));
    property.forall(scripts, obeys(Rule::Termination))
}

/// Returns a script that offers a lower number to a single acceptor after a promise, and then to
/// the acceptors of an instance after a proposal.
fn acceptors_are_never_asked() -> Vec<Step> {
    let lower = Number { round: 0, proposer: 1 };
    let higher = Number {
        round: 1,
        proposer: OWN_ID,
    };

    let mut script = vec![receive_prepare(0, higher), receive_accept(0, lower)];
    script.extend([instance(OWN_ID, FIXED_TOTAL, 1), propose(1)]);
    script.extend((0..FIXED_TOTAL).map(|acceptor| rival(acceptor, lower)));
    script
}

fn rejects_rivals(case: &Case<'_, Script>) -> Result<(), Violation> {
    let rule = "R7: `propose` runs its phases on `acceptors`, which then reject a lower number.";

    let mut acceptances = 0;
    for (at, _, response) in case.steps() {
        match response {
            // The acceptor is at fault, which the checks of R3 report.
            Response::receive_accept(Vote::Accepted(_)) => return Ok(()),
            Response::rival(RivalVote(Some(Vote::Accepted(_)))) => acceptances += 1,
            Response::rival(RivalVote(None)) => return without_acceptors(at),
            _ => {}
        }
        ensure!(
            acceptances < bare_majority(FIXED_TOTAL),
            Violation::new(at, "Rejected { .. }", "Accepted { .. }").rule(rule)
        );
    }
    Ok(())
}

/// R7: `propose` chooses a proposed value, and never another value once a majority has accepted
/// one.
pub fn chosen_value_never_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_groups(property, 96, 3..=7, ordinary_histories, obeys(Rule::Agreement));
    property.require_progress(verdict, progress::instance_chooses())
}

/// R7: `propose` adopts the value with the highest number that the promises report.
pub fn propose_adopts_the_highest_reported_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts =
        (3..=7_usize, 1..=RIVAL_ROUNDS.len()).prop_flat_map(|(total, rounds)| proposals_after_rivals(total, rounds));

    // These are corners, because an instance that counts from 0 gets a `Nack`, and may panic.
    let verdict = property
        .corners(|property| property.every(older_reports_win(), obeys(Rule::Agreement)))
        .and_then(|| property.corners(|property| property.cases(384).forall(scripts, obeys(Rule::Agreement))))
        .and_then(|| adoption_corners(property));
    property.require_progress(verdict, progress::instance_chooses())
}

/// R7: the chosen value also stays if it is empty or long, and with few or many acceptors and
/// proposals.
pub fn chosen_value_never_changes_in_edge_cases(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..=5_usize).prop_flat_map(|total| edge_histories(total, 0..=total - 1));
    let empty_choice_is_forgotten = vec![instance(OWN_ID, FIXED_TOTAL, 1), propose(EMPTY), propose(1)];

    let verdict = property
        .corners(|property| property.every([empty_choice_is_forgotten], obeys(Rule::Agreement)))
        .and_then(|| property.corners(|property| property.cases(128).forall(scripts, obeys(Rule::Agreement))))
        .and_then(|| instance_corners(property, &[Rule::Agreement], REACHABLE));
    property.require_progress(verdict, progress::instance_chooses())
}

/// Returns scripts in which one acceptor reports an older proposal, and only one acceptor that is
/// up reports the chosen proposal. The older proposal has the same round, or a higher proposer.
fn older_reports_win() -> Vec<Vec<Step>> {
    let number = |round, proposer| Number { round, proposer };
    let older_and_chosen = [(number(1, 1), number(1, 2)), (number(1, 2), number(2, 1))];

    let mut scripts = Vec::new();
    for (older, chosen) in older_and_chosen {
        for [outdated, current, failed] in [[0, 1, 2], [1, 0, 2]] {
            let mut script = vec![instance(OWN_ID, FIXED_TOTAL, 1), rival(outdated, older)];
            script.extend([rival(current, chosen), rival(failed, chosen), fail(failed)]);
            script.extend([propose(8), propose(8), propose(8)]);
            scripts.push(script);
        }
    }
    scripts
}

/// R7: `propose` chooses nothing unless more than half of all acceptors are up.
pub fn propose_fails_without_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = |total: usize| {
        let lost_majority = failures(total, total.div_ceil(2)..=total);
        (instances(total), lost_majority, vec(ordinary_proposals(), 1..=4))
            .prop_map(|(creation, failures, proposals)| [vec![creation], failures, proposals].concat())
    };

    let verdict = check_groups(property, 160, 1..=7, scripts, obeys(Rule::Majority))
        .and_then(|| majority_corners(property, Rule::Majority));
    property.require_progress(verdict, progress::instance_survives_a_failure())
}

/// Generates the creation of an instance with `total` acceptors, and a few learners.
fn instances(total: usize) -> impl Strategy<Value = Step> {
    (role_ids(), 1..=3_usize).prop_map(move |(id, learners)| instance(id, total, learners))
}

/// Generates the proposal of a value that is not empty.
fn ordinary_proposals() -> impl Strategy<Value = Step> {
    (1..9_u64).prop_map(propose)
}

fn any_proposals() -> impl Strategy<Value = Step> {
    prop_oneof![1 => Just(propose(EMPTY)), 4 => ordinary_proposals()]
}

/// Generates failures of fewer than half of `total` acceptors, each of which fails once.
fn minority_failures(total: usize) -> impl Strategy<Value = Vec<Step>> {
    let acceptors = acceptor_subsets(total, 0..=total - bare_majority(total)).prop_shuffle();
    acceptors.prop_map(|acceptors| acceptors.into_iter().map(fail).collect())
}

/// Generates failures in any order, which may be repeated. `counts` limits the failing acceptors.
fn failures(total: usize, counts: RangeInclusive<usize>) -> impl Strategy<Value = Vec<Step>> {
    let acceptors = acceptor_subsets(total, counts).prop_shuffle();
    (acceptors, 1..=2_usize).prop_map(|(acceptors, times)| acceptors.repeat(times).into_iter().map(fail).collect())
}

/// Generates histories of `total` acceptors, of which a minority fails.
fn ordinary_histories(total: usize) -> impl Strategy<Value = Vec<Step>> {
    histories(instances(total), minority_failures(total), ordinary_proposals().boxed())
}

/// Generates histories of `total` acceptors, with empty values and repeated failures.
fn edge_histories(total: usize, failure_counts: RangeInclusive<usize>) -> impl Strategy<Value = Vec<Step>> {
    let failures = failures(total, failure_counts);
    histories(instances(total), failures, any_proposals().boxed())
}

/// Generates one of the `instances`, and several `proposals`, which are shuffled with `failures`.
/// A last proposal follows all failures.
fn histories(
    instances: impl Strategy<Value = Step>,
    failures: impl Strategy<Value = Vec<Step>>,
    proposals: BoxedStrategy<Step>,
) -> impl Strategy<Value = Vec<Step>> {
    let calls = (failures, vec(proposals.clone(), 1..=4));
    let calls = calls.prop_map(|(failures, proposals)| [failures, proposals].concat());

    (instances, calls.prop_shuffle(), proposals)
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
    let proposals = vec(ordinary_proposals(), 3);
    let parts = (1..=3_usize, numbers, acceptors, minority_failures(total), proposals);

    parts.prop_map(move |(learners, numbers, acceptors, failures, proposals)| {
        let (majority, minority) = acceptors.split_at(quorum);
        let mut script = vec![instance(OWN_ID, total, learners)];
        for (number, reached) in numbers.into_iter().zip([minority, majority]) {
            script.extend(reached.iter().map(|&acceptor| rival(acceptor, number)));
        }
        [script, failures, proposals].concat()
    })
}
