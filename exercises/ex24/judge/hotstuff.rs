//! Checks of HotStuff's voting rules, by comparison with the reference.

use ex24_protocol::{Phase, RequestId, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, prelude::*};

use crate::judge::certificates::{
    CERTIFIED_PHASES, Flaw, OTHER_QUORUM, QUORUM, all_phases_in, certificate, justified_proposal, one_too_few,
    open_phase, phases_until, proposal,
};
use crate::judge::hotstuff_model::matches_if_specified;
use crate::judge::messages::{FOUR, Group, HUNDRED, SEVEN, TEN};
use crate::judge::{PAST_U32, matches_on_steps, observe};

/// The nodes that generated scripts propose.
const NODES: &[RequestId] = &[1, 2, 3];
/// The node whose hash is all zeros.
pub const ZERO_NODE: RequestId = 0;

/// R14, R18: a message with a valid certificate gets a vote for the next phase.
pub fn hotstuff_votes_on_a_valid_certificate(property: &mut PropertyRunner<Script>) -> Verdict {
    let group_and_signers =
        select(&[FOUR, SEVEN]).prop_flat_map(|group| (Just(group), subsequence(group.members(), group.quorum())));
    let scripts = (group_and_signers, 1..5_u64, select(NODES)).prop_map(|((group, signers), view, node)| {
        let mut script = vec![voter(group.faults)];
        script.extend(phases_until(Phase::Decide, view, node, &signers));
        script
    });

    let unsorted_signers_are_refused = all_phases_in(FOUR, &[3, 2, 1, 0]);
    let extra_signatures_are_refused = all_phases_in(FOUR, &[0, 0, 9, 3, 2]);
    let mut fixed = vec![unsorted_signers_are_refused, extra_signatures_are_refused];
    fixed.extend([HUNDRED, Group { faults: 200 }].map(high_ids_are_lost));

    let zero_means_none = [0, 1, PAST_U32].map(|view| phases_until(Phase::Decide, view, ZERO_NODE, QUORUM));
    fixed.extend(zero_means_none);

    let verdict = property.cases(48).forall(scripts, matches_if_specified);
    verdict.and_then(|| property.every(shrink::never(fixed), matches_reference))
}

/// Returns a script whose certificates have the signatures of the last `2f + 1` replicas of
/// `group`.
fn high_ids_are_lost(group: Group) -> Vec<Step> {
    let signers: Vec<u64> = (u64::from(group.faults)..group.size()).collect();
    all_phases_in(group, &signers)
}

/// R14, R18: `PreCommit`, `Commit` and `Decide` take effect only with a valid certificate of the
/// previous phase for the same view and node.
pub fn hotstuff_phase_needs_the_previous_certificate(property: &mut PropertyRunner<Script>) -> Verdict {
    let each_flaw = Flaw::ALL.map(|flaw| flawed_then_valid(vec![vec![flaw]; CERTIFIED_PHASES.len()]));

    let flaws_of_one_phase = vec(select(&Flaw::ALL), 1..=3);
    let mixed_flaws = vec(flaws_of_one_phase, 1..=CERTIFIED_PHASES.len()).prop_map(flawed_then_valid);

    let mut quorum_of_four_is_used = Vec::new();
    for group in [SEVEN, TEN, HUNDRED] {
        let mut script = all_phases_in(group, &one_too_few(group));
        script.push(decision());
        quorum_of_four_is_used.push(script);
    }

    property
        .every(each_flaw, matches_if_specified)
        .and_then(|| property.cases(96).forall(mixed_flaws, matches_if_specified))
        .and_then(|| property.every(shrink::never(quorum_of_four_is_used), matches_reference))
}

/// Returns the phases of one view. Each phase after the proposal comes first with each of its
/// flaws, and then with a valid certificate. The state is read after each flawed message.
fn flawed_then_valid(flaws_by_phase: Vec<Vec<Flaw>>) -> Vec<Step> {
    const VIEW: u64 = 2;
    const NODE: RequestId = 1;

    let mut script = vec![proposal(VIEW, NODE)];
    for (phase, flaws) in CERTIFIED_PHASES.into_iter().zip(flaws_by_phase) {
        let valid = open_phase(phase, VIEW, NODE, QUORUM);
        for flaw in flaws {
            script.extend([flaw.spoil_step(valid.clone(), FOUR), decision(), lock(), prepared()]);
        }
        script.push(valid);
    }
    script
}

/// R15: in a view, a replica votes for one proposal.
pub fn hotstuff_votes_for_one_proposal_per_view(property: &mut PropertyRunner<Script>) -> Verdict {
    let nodes_of_one_view = Just(NODES.to_vec()).prop_shuffle();
    let scripts = vec(nodes_of_one_view, 1..=3).prop_map(|nodes_by_view| {
        let mut script = Vec::new();
        for (view, nodes) in (1..).zip(nodes_by_view) {
            script.extend(nodes.into_iter().map(|node| proposal(view, node)));
        }
        script
    });

    let mut first_vote_is_forgotten = Vec::new();
    for (view, last_phase) in [
        (0, Phase::Prepare),
        (1, Phase::PreCommit),
        (1, Phase::Decide),
        (PAST_U32, Phase::Prepare),
    ] {
        let mut script = phases_until(last_phase, view, ZERO_NODE, QUORUM);
        script.extend([proposal(view, 2), proposal(view, 2)]);
        first_vote_is_forgotten.push(script);
    }
    let justified_rival = justified_proposal(2, certificate(Phase::Prepare, 1, 2, OTHER_QUORUM));
    let certificate_allows_a_second_vote = vec![proposal(2, 1), justified_rival];
    let fixed = [first_vote_is_forgotten, vec![certificate_allows_a_second_vote]].concat();

    let verdict = property.cases(24).forall(scripts, matches_if_specified);
    verdict.and_then(|| property.every(shrink::never(fixed), matches_if_the_first_proposal_is_accepted))
}

/// Compares with the reference, unless the replica refuses the first proposal. Refusing a proposal,
/// such as one of view 0, is safe.
fn matches_if_the_first_proposal_is_accepted(case: &Case<'_, Script>) -> Result<(), Violation> {
    match case.steps().next() {
        Some((_, _, Response::process(None))) => Ok(()),
        _ => matches_reference(case),
    }
}

/// One view of a generated script.
#[derive(Debug, Clone)]
struct ViewPlan {
    /// The view whose node is proposed again, with its certificate, if that view is an earlier one.
    repeated_view: u64,
    /// The node that is proposed otherwise.
    new_node: RequestId,
    last_phase: Phase,
}

/// Generates successive views. Each proposes a new or an earlier node and completes some phases.
fn successive_views() -> impl Strategy<Value = Vec<Step>> {
    let last_phase = select(&[Phase::Prepare, Phase::PreCommit, Phase::Commit]);
    let plan = (1..=6_u64, select(NODES), last_phase).prop_map(|(repeated_view, new_node, last_phase)| ViewPlan {
        repeated_view,
        new_node,
        last_phase,
    });

    vec(plan, 2..6).prop_map(run_views)
}

/// Returns the messages of the views from 1 on, each of which follows its plan.
fn run_views(plans: Vec<ViewPlan>) -> Vec<Step> {
    let mut nodes: Vec<RequestId> = Vec::new();
    let mut script = Vec::new();

    for (view, plan) in (1..).zip(plans) {
        let repeated_node = nodes.get(plan.repeated_view as usize - 1).copied();
        let node = repeated_node.unwrap_or(plan.new_node);
        nodes.push(node);

        let mut steps = phases_until(plan.last_phase, view, node, QUORUM);
        if repeated_node.is_some() {
            steps[0] = justified_proposal(view, certificate(Phase::Prepare, plan.repeated_view, node, QUORUM));
        }
        script.extend(steps);
    }
    script
}

/// R15: a locked replica votes for another node only with a `Prepare` certificate from a view after
/// the lock.
pub fn hotstuff_lock_holds_until_a_later_certificate(property: &mut PropertyRunner<Script>) -> Verdict {
    const DISTANT_VIEW: u64 = 1 << 40;

    let mut decision_or_time_ends_the_lock = phases_until(Phase::Decide, 1, 1, QUORUM);
    decision_or_time_ends_the_lock.extend([proposal(2, 2), proposal(DISTANT_VIEW, 2)]);

    let verdict = property.cases(192).forall(successive_views(), matches_if_specified);
    verdict.and_then(|| property.every(shrink::never([decision_or_time_ends_the_lock]), matches_reference))
}

/// R15: only a valid `Prepare` certificate for the proposed node, from a later view, overrides a
/// lock.
pub fn hotstuff_lock_ignores_invalid_certificates(property: &mut PropertyRunner<Script>) -> Verdict {
    const LOCK_VIEW: u64 = 2;
    const LATER_VIEW: u64 = 3;
    const LOCKED: RequestId = 1;
    const RIVAL: RequestId = 2;

    let invalid_certificates = [
        certificate(Phase::Prepare, LATER_VIEW, RIVAL, &[0, 1]),
        certificate(Phase::Prepare, LATER_VIEW, RIVAL, &[1, 1, 1]),
        certificate(Phase::Prepare, LATER_VIEW, RIVAL, &[3, 0, 3]),
        certificate(Phase::Prepare, LATER_VIEW, RIVAL, &[0, 1, 9]),
        certificate(Phase::PreCommit, LATER_VIEW, RIVAL, QUORUM),
        certificate(Phase::Commit, LATER_VIEW, RIVAL, QUORUM),
        certificate(Phase::Prepare, LATER_VIEW, RIVAL + 1, QUORUM),
        certificate(Phase::Prepare, LATER_VIEW, LOCKED, QUORUM),
        certificate(Phase::Prepare, LOCK_VIEW - 1, RIVAL, QUORUM),
        certificate(Phase::Prepare, LOCK_VIEW, RIVAL, QUORUM),
    ];
    let scripts = invalid_certificates.map(|justify| {
        let mut script = phases_until(Phase::Commit, LOCK_VIEW, LOCKED, QUORUM);
        script.push(process(Phase::Prepare, LATER_VIEW + 1, RIVAL, Some(justify)));
        script
    });

    property.every(scripts, matches_if_specified)
}

/// R14, R15: the certificate in `PreCommit` becomes `prepare_qc`, and the one in `Commit` becomes
/// `locked_qc`.
pub fn hotstuff_updates_prepare_qc_and_locked_qc(property: &mut PropertyRunner<Script>) -> Verdict {
    let queries = [lock(), prepared()];
    let scripts = successive_views().prop_map(|steps| observe(steps, &[lock(), prepared()]));
    let queries_match = |case: &Case<'_, Script>| matches_on_steps(case, |_, step| queries.contains(step));

    let same_node_twice = [1, PAST_U32].map(|view| phases_until(Phase::Decide, view, 1, QUORUM));
    let certificate_is_not_renewed = observe(same_node_twice.concat(), &queries);

    let verdict = property.cases(96).forall(scripts, queries_match);
    verdict.and_then(|| property.every(shrink::never([certificate_is_not_renewed]), matches_reference))
}

/// R15: once a replica has voted in a view, messages of earlier ones get no vote and release no
/// lock.
pub fn hotstuff_ignores_messages_of_earlier_views(property: &mut PropertyRunner<Script>) -> Verdict {
    let view_and_earlier_view = (2..5_u64).prop_flat_map(|view| (Just(view), 1..view));
    let last_phase = select(&[Phase::PreCommit, Phase::Commit]);
    let choices = (view_and_earlier_view, last_phase, select(NODES), select(NODES));
    let scripts = choices.prop_map(|((view, earlier_view), last_phase, node, earlier_node)| {
        let mut script = phases_until(last_phase, view, node, QUORUM);
        script.extend(phases_until(Phase::Commit, earlier_view, earlier_node, QUORUM));
        script.push(lock());
        script
    });

    let one_phase_keeps_the_old_view = [Phase::Prepare, Phase::PreCommit, Phase::Commit].map(|phase| {
        let mut script = vec![open_phase(phase, PAST_U32, 1, OTHER_QUORUM)];
        script.extend(phases_until(Phase::Commit, 2, 1, OTHER_QUORUM));
        script.extend([lock(), prepared()]);
        script
    });

    let verdict = property.cases(64).forall(scripts, matches_if_specified);
    verdict.and_then(|| property.every(shrink::never(one_phase_keeps_the_old_view), matches_reference))
}

/// Returns the messages of a view after its proposal, with valid certificates.
fn certified_phases(view: u64, node: RequestId) -> Vec<Step> {
    CERTIFIED_PHASES
        .map(|phase| open_phase(phase, view, node, OTHER_QUORUM))
        .to_vec()
}

/// R14, R15, R18: a valid certificate takes effect whatever the replica voted for earlier in that
/// view, and a refused message changes nothing.
pub fn hotstuff_state_changes_only_on_accepted_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    const FAR_VIEW: u64 = 9;

    let first_decision_is_kept = [certified_phases(1, ZERO_NODE), certified_phases(2, 2)].concat();
    let old_view_takes_effect = [vec![proposal(3, 1)], certified_phases(2, 2)].concat();
    let refused_proposal_is_recorded = vec![
        open_phase(Phase::PreCommit, 1, 1, OTHER_QUORUM),
        open_phase(Phase::Commit, 1, 1, OTHER_QUORUM),
        proposal(FAR_VIEW, 2),
        proposal(2, 2),
        proposal(2, 1),
    ];
    let mut scripts = vec![
        first_decision_is_kept,
        old_view_takes_effect,
        refused_proposal_is_recorded,
    ];

    for certified in certified_phases(2, 2) {
        let certificate_needs_an_earlier_vote = vec![certified.clone()];
        let other_vote_blocks_the_certificate = vec![proposal(2, 1), certified];
        scripts.extend([certificate_needs_an_earlier_vote, other_vote_blocks_the_certificate]);
    }

    for phase in CERTIFIED_PHASES {
        let mut invalid_certificate_raises_the_view = vec![open_phase(phase, FAR_VIEW, 2, &[3]), proposal(1, 1)];
        invalid_certificate_raises_the_view.extend(certified_phases(1, 1));
        invalid_certificate_raises_the_view.push(proposal(FAR_VIEW, 1));
        scripts.push(invalid_certificate_raises_the_view);
    }

    let observed = scripts
        .into_iter()
        .map(|script| observe(script, &[lock(), prepared(), decision()]));
    property.every(shrink::never(observed), matches_reference)
}
