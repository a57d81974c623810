//! Checks of HotStuff's voting rules, by comparison with the reference.

use std::collections::BTreeSet;

use ex24_protocol::{Certificate, Phase, RequestId, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::subsequence};

/// IDs outside the group that become 2 in 6, 8 or 32 bits.
const LIKE_REPLICA_2: [u64; 3] = [66, 258, (1 << 32) + 2];

/// The number of ways in which [`spoil`] invalidates a certificate.
pub const FLAWS: u8 = 15;

/// Two quorums of a group of four.
const QUORUM: &[u64] = &[0, 1, 2];
pub const OTHER_QUORUM: &[u64] = &[0, 2, 3];

/// The numbers of phases after a proposal with which a node is locked, and decided.
pub const UNTIL_LOCKED: usize = 2;
pub const UNTIL_DECIDED: usize = 3;

/// R14, R18: a message with a valid certificate gets a vote for the next phase.
pub fn hotstuff_votes_on_a_valid_certificate(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8).prop_flat_map(|faults| {
        let group: Vec<u64> = (0..=3 * u64::from(faults)).collect();
        let signers = subsequence(group, 2 * usize::from(faults) + 1);
        (signers, 1..5_u64, 1..4_u8).prop_map(move |(signers, view, node)| {
            [vec![voter(faults)], phases(view, node, None, UNTIL_DECIDED, &signers)].concat()
        })
    });
    property.cases(48).forall(script, matches_if_specified).and_then(|| {
        let groups = [
            (1, vec![3, 2, 1, 0]),
            (1, vec![0, 0, 9, 3, 2]),
            (33, (33..100).collect()),
            (200, (200..601).collect()),
        ];
        let scripts =
            groups.map(|(faults, signers)| [vec![voter(faults)], phases(1, 1, None, UNTIL_DECIDED, &signers)].concat());
        let zeros = [0, 1, 1 << 32].map(|view| phases(view, 0, None, UNTIL_DECIDED, QUORUM));
        property.every(shrink::never(scripts.into_iter().chain(zeros)), matches_reference)
    })
}

/// R14, R18: `PreCommit`, `Commit` and `Decide` take effect only with a valid certificate of the
/// previous phase for the same view and node.
pub fn hotstuff_phase_needs_the_previous_certificate(property: &mut PropertyRunner<Script>) -> Verdict {
    let flaws = vec(vec(0..FLAWS, 1..4), 1..4);
    let script = |flaws: Vec<Vec<u8>>| {
        let (view, node) = (2, 1);
        let right = phases(view, node, None, flaws.len(), QUORUM);
        let mut script = Vec::new();
        for (step, flaws) in right.into_iter().zip([vec![]].into_iter().chain(flaws)) {
            if let Step::process {
                phase,
                justify: Some(justify),
                ..
            } = &step
            {
                // Invalid certificates first, then the valid one.
                let invalid = flaws
                    .iter()
                    .map(|flaw| process(*phase, view, node, spoil(justify, *flaw)));
                script.extend(invalid.flat_map(|step| [step, decision(), lock(), prepared()]));
            }
            script.push(step);
        }
        script
    };
    let each_flaw = (0..FLAWS).map(|flaw| script(vec![vec![flaw]; 3]));
    property
        .every(each_flaw, matches_if_specified)
        .and_then(|| property.cases(96).forall(flaws.prop_map(script), matches_if_specified))
        .and_then(|| {
            let too_few = [2, 3, 33].map(|faults| {
                [
                    vec![voter(faults)],
                    phases(1, 1, None, UNTIL_DECIDED, &Vec::from_iter(0..2 * u64::from(faults))),
                    vec![decision()],
                ]
                .concat()
            });
            property.every(shrink::never(too_few), matches_reference)
        })
}

/// Returns a copy of a valid certificate with flaw number `flaw`. The last flaw is a missing
/// certificate.
pub fn spoil(right: &Certificate, flaw: u8) -> Option<Certificate> {
    let mut spoiled = right.clone();
    match flaw {
        0 => spoiled.signers = vec![0, 1],
        1 => spoiled.signers = vec![3, 3, 3, 3],
        2 => spoiled.signers = vec![0, 1, 7, 8],
        3 => spoiled.view -= 1,
        4 => spoiled.node += 1,
        5 if right.phase == Phase::Prepare => spoiled.phase = Phase::Commit,
        5 => spoiled.phase = Phase::Prepare,
        6 => spoiled.signers = vec![3, 0, 3],
        7 => spoiled.signers = vec![0, 1, 4],
        8 => spoiled.signers = [0, 1].into_iter().chain(LIKE_REPLICA_2).collect(),
        9 => spoiled.signers.clear(),
        10 => spoiled.view += 1,
        11 => spoiled.view += 1 << 32,
        12 if right.phase == Phase::PreCommit => spoiled.phase = Phase::Commit,
        12 => spoiled.phase = Phase::PreCommit,
        13 => spoiled.phase = Phase::Decide,
        _ => return None,
    }
    Some(spoiled)
}

/// R15: in a view, a replica votes for one proposal.
pub fn hotstuff_votes_for_one_proposal_per_view(property: &mut PropertyRunner<Script>) -> Verdict {
    let views = vec(Just(vec![1_u8, 2, 3]).prop_shuffle(), 1..4);
    let script = views.prop_map(|views| {
        let all = (1..).zip(views);
        all.flat_map(|(view, nodes)| {
            nodes
                .into_iter()
                .map(move |node| process(Phase::Prepare, view, node, None))
        })
        .collect()
    });
    property.cases(24).forall(script, matches_if_specified).and_then(|| {
        let scripts = [(0, 0), (1, 1), (1, 3), (1 << 32, 0)].map(|(view, count)| {
            [
                phases(view, 0, None, count, QUORUM),
                vec![proposal(view, 2), proposal(view, 2)],
            ]
            .concat()
        });
        let justified = process(
            Phase::Prepare,
            2,
            2,
            Some(certificate(Phase::Prepare, 1, 2, OTHER_QUORUM)),
        );
        property.every(
            shrink::never(scripts.into_iter().chain([vec![proposal(2, 1), justified]])),
            // Refusing the first proposal, such as that of view 0, is safe.
            |case| match case.steps().next() {
                Some((_, _, Response::process(None))) => Ok(()),
                _ => matches_reference(case),
            },
        )
    })
}

/// R15: a locked replica votes for another node only with a `Prepare` certificate from a view after
/// the lock.
pub fn hotstuff_lock_holds_until_a_later_certificate(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(192)
        .forall(views(|_| Vec::new()), matches_if_specified)
        .and_then(|| {
            property.every(
                shrink::never([[
                    phases(1, 1, None, UNTIL_DECIDED, QUORUM),
                    vec![proposal(2, 2), proposal(1 << 40, 2)],
                ]
                .concat()]),
                matches_reference,
            )
        })
}

/// R15: only a valid `Prepare` certificate for the proposed node, from a later view, overrides a
/// lock.
pub fn hotstuff_lock_ignores_invalid_certificates(property: &mut PropertyRunner<Script>) -> Verdict {
    let lock_view = 2;
    let flaws = [
        certificate(Phase::Prepare, 3, 2, &[0, 1]),
        certificate(Phase::PreCommit, 3, 2, QUORUM),
        certificate(Phase::Commit, 3, 2, QUORUM),
        certificate(Phase::Prepare, 3, 3, QUORUM),
        certificate(Phase::Prepare, 3, 2, &[1, 1, 1]),
        certificate(Phase::Prepare, 3, 2, &[3, 0, 3]),
        certificate(Phase::Prepare, 3, 2, &[0, 1, 9]),
        certificate(Phase::Prepare, 3, 1, QUORUM),
        certificate(Phase::Prepare, 1, 2, QUORUM),
        certificate(Phase::Prepare, lock_view, 2, QUORUM),
    ];
    let scripts = flaws.map(|flaw| {
        let first = phases(lock_view, 1, None, UNTIL_LOCKED, QUORUM);
        [first, vec![process(Phase::Prepare, 4, 2, Some(flaw))]].concat()
    });
    property.every(scripts, matches_if_specified)
}

/// R14, R15: the certificate in `PreCommit` becomes `prepare_qc`, and the one in `Commit` becomes
/// `locked_qc`.
pub fn hotstuff_updates_prepare_qc_and_locked_qc(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = views(|step| vec![step, lock(), prepared()]);
    property
        .cases(96)
        .forall(script, |case| {
            matches_on_steps(case, |_, step| matches!(step, Step::lock {} | Step::prepared {}))
        })
        .and_then(|| {
            let rounds = [1, 1 << 32]
                .into_iter()
                .flat_map(|view| phases(view, 1, None, UNTIL_DECIDED, QUORUM));
            property.every(
                shrink::never([rounds.flat_map(|step| [step, lock(), prepared()]).collect::<Vec<_>>()]),
                matches_reference,
            )
        })
}

/// R15: once a replica has voted in a view, messages of earlier ones get no vote and release no
/// lock.
pub fn hotstuff_ignores_messages_of_earlier_views(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..5_u64, 1..3_u8, 1..3_usize).prop_flat_map(|(view, node, depth)| {
        (1..view, 1..4_u8).prop_map(move |(old, other)| {
            let now = phases(view, node, None, depth, QUORUM);
            let then = phases(old, other, None, UNTIL_LOCKED, QUORUM);
            [now, then, vec![lock()]].concat()
        })
    });
    property.cases(64).forall(script, matches_if_specified).and_then(|| {
        let votes = phases(1 << 32, 1, None, UNTIL_LOCKED, OTHER_QUORUM).into_iter();
        let scripts = votes.map(|vote| {
            [
                vec![vote],
                phases(2, 1, None, UNTIL_LOCKED, OTHER_QUORUM),
                vec![lock(), prepared()],
            ]
            .concat()
        });
        property.every(shrink::never(scripts), matches_reference)
    })
}

/// Compares with the reference up to the first unspecified response, which shrinking can produce:
/// to a repeated message, or to a proposal with an invalid certificate.
fn matches_if_specified(case: &Case<'_, Script>) -> Result<(), Violation> {
    matches_reference(case).or_else(|violation| match case.steps().nth(violation.step) {
        Some((_, step, Response::process(None))) if has_invalid_certificate(step) => Ok(()),
        Some((at, step, _)) if is_repeated_or_late(case, at, step) => Ok(()),
        _ => Err(violation),
    })
}

/// Compares with the reference only the steps that `is_selected` accepts. Other checks cover the
/// rest.
pub fn matches_on_steps(case: &Case<'_, Script>, is_selected: impl Fn(usize, &Step) -> bool) -> Result<(), Violation> {
    let expected = case.expected();
    let mut steps = case.steps();
    match steps.find(|(at, step, seen)| is_selected(*at, step) && **seen != expected[*at]) {
        Some((at, ..)) => Err(case.wrong_response(at)),
        None => Ok(()),
    }
}

/// Returns whether the replica has already cast this vote, or one in a later phase of that view.
fn is_repeated_or_late(case: &Case<'_, Script>, at: usize, step: &Step) -> bool {
    let Step::process { phase, view, node, .. } = step else {
        return false;
    };
    case.steps().take(at).any(|(_, earlier, seen)| match (earlier, seen) {
        (
            Step::process {
                phase: voted,
                view: then,
                node: other,
                ..
            },
            Response::process(Some(_)),
        ) => then == view && (voted > phase || (voted, other) == (phase, node)),
        _ => false,
    })
}

/// Returns whether a step is a proposal whose certificate is invalid for it in a group of four.
fn has_invalid_certificate(step: &Step) -> bool {
    let Step::process {
        phase: Phase::Prepare,
        view,
        node,
        justify: Some(justify),
    } = step
    else {
        return false;
    };
    let signers: BTreeSet<&u64> = justify.signers.iter().filter(|signer| **signer < 4).collect();
    signers.len() < 3 || (justify.phase, justify.node) != (Phase::Prepare, *node) || justify.view >= *view
}

/// Generates successive views. Each proposes a new or an earlier node and completes some phases.
fn views(with_queries: impl Fn(Step) -> Vec<Step> + Clone) -> impl Strategy<Value = Vec<Step>> {
    let view = (0..6_usize, 1..4_u8, 0..3_usize);
    vec(view, 2..6).prop_map(move |plans| {
        let mut nodes: Vec<RequestId> = Vec::new();
        let mut script = Vec::new();
        for (view, (from, new, depth)) in (1..).zip(plans) {
            let repeated = nodes.get(from).copied();
            let justify = repeated.map(|node| certificate(Phase::Prepare, from as u64 + 1, node, QUORUM));
            let node = repeated.unwrap_or(new);
            nodes.push(node);
            for step in phases(view, node, justify, depth, QUORUM) {
                let queries = with_queries(step.clone());
                script.extend(if queries.is_empty() { vec![step] } else { queries });
            }
        }
        script
    })
}

/// Returns a certificate with the signatures of `signers`.
pub fn certificate(phase: Phase, view: u64, node: RequestId, signers: &[u64]) -> Certificate {
    Certificate {
        phase,
        view,
        node,
        signers: signers.to_vec(),
    }
}

/// Returns a proposal and the next `count` phases.
pub fn phases(view: u64, node: RequestId, justify: Option<Certificate>, count: usize, signers: &[u64]) -> Vec<Step> {
    let first = process(Phase::Prepare, view, node, justify);
    let after = [
        (Phase::PreCommit, Phase::Prepare),
        (Phase::Commit, Phase::PreCommit),
        (Phase::Decide, Phase::Commit),
    ];
    let rest = after.into_iter().take(count).map(|(opens, voted)| {
        let justify = certificate(voted, view, node, signers);
        process(opens, view, node, Some(justify))
    });
    [first].into_iter().chain(rest).collect()
}

/// Returns a proposal without a certificate.
pub fn proposal(view: u64, node: RequestId) -> Step {
    process(Phase::Prepare, view, node, None)
}

/// R14, R15, R18: a valid certificate takes effect whatever the replica voted for earlier in that
/// view, and a refused message changes nothing.
pub fn hotstuff_state_changes_only_on_accepted_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let certified = |view, node| phases(view, node, None, UNTIL_DECIDED, OTHER_QUORUM).split_off(1);
    let mut scripts = vec![
        [certified(1, 0), certified(2, 2)].concat(),
        [vec![proposal(3, 1)], certified(2, 2)].concat(),
        [&certified(1, 1)[..2], &[proposal(9, 2), proposal(2, 2), proposal(2, 1)]].concat(),
    ];
    for step in certified(2, 2) {
        scripts.extend([vec![step.clone()], vec![proposal(2, 1), step]]);
    }
    for invalid in phases(9, 2, None, UNTIL_DECIDED, &[3]).split_off(1) {
        scripts.push([vec![invalid, proposal(1, 1)], certified(1, 1), vec![proposal(9, 1)]].concat());
    }
    let observe = |script: Vec<Step>| {
        script
            .into_iter()
            .flat_map(|step| [step, lock(), prepared(), decision()])
            .collect::<Vec<_>>()
    };
    property.every(shrink::never(scripts.into_iter().map(observe)), matches_reference)
}
