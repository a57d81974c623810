//! HotStuff: what a replica votes for. The statement settles the answers here, so each must be the reference's.

use std::collections::BTreeSet;

use ex24_protocol::{Certificate, Phase, Place, Response, Script, Step, Word, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::subsequence};

/// The number of ways in which [`spoil`] invalidates a certificate.
const FLAWS: u8 = 9;

/// R14, R18: a leader that has its certificates gets a vote in each phase.
pub fn a_justified_message_gets_a_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8).prop_flat_map(|faults| {
        let group: Vec<Place> = (0..=3 * faults).collect();
        let signers = subsequence(group, 2 * usize::from(faults) + 1);
        (signers, 1..5_u64, 1..4_u8).prop_map(move |(signers, view, node)| {
            [vec![voter(faults)], phases(view, node, None, 3, &signers)].concat()
        })
    });
    property.cases(48).forall(script, as_settled)
}

/// R14, R18: from the second phase on, a message without the votes of a quorum in the phase before gets none, and decides nothing.
pub fn a_phase_needs_its_certificate(property: &mut PropertyRunner<Script>) -> Verdict {
    let flaws = vec(vec(0..FLAWS, 1..4), 1..4);
    let script = |flaws: Vec<Vec<u8>>| {
        let (view, node) = (2, 1);
        let right = phases(view, node, None, flaws.len(), &[0, 1, 2]);
        let mut script = Vec::new();
        for (step, flaws) in right.into_iter().zip([vec![]].into_iter().chain(flaws)) {
            if let Step::process {
                phase,
                justify: Some(justify),
                ..
            } = &step
            {
                // First what only looks right, then what is.
                let false_ones = flaws
                    .iter()
                    .map(|flaw| process(*phase, view, node, spoil(justify, *flaw)));
                script.extend(false_ones.flat_map(|step| [step, decision()]));
            }
            script.push(step);
        }
        script
    };
    let each_flaw = (0..FLAWS).map(|flaw| script(vec![vec![flaw]; 3]));
    property
        .every(each_flaw.collect(), as_settled)
        .and_then(|| property.cases(96).forall(flaws.prop_map(script), as_settled))
}

/// A certificate with a flaw, or none.
fn spoil(right: &Certificate, flaw: u8) -> Option<Certificate> {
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
        _ => return None,
    }
    Some(spoiled)
}

/// R15: in a view, a replica votes for one proposal.
pub fn a_view_has_one_proposal(property: &mut PropertyRunner<Script>) -> Verdict {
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
    property.cases(24).forall(script, as_settled)
}

/// R15: a replica that is locked votes for nothing else, until it sees a certificate of a later view.
pub fn a_lock_holds_until_a_later_certificate(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(192).forall(views(|_| Vec::new()), as_settled)
}

/// R15: what is not a certificate of a later view for the proposal releases no lock.
pub fn a_lock_needs_a_true_certificate(property: &mut PropertyRunner<Script>) -> Verdict {
    let lock_view = 2;
    let flaws = [
        certificate(Phase::Prepare, 3, 2, &[0, 1]),
        certificate(Phase::Prepare, 3, 2, &[1, 1, 1]),
        certificate(Phase::Prepare, 3, 2, &[3, 0, 3]),
        certificate(Phase::Prepare, 3, 2, &[0, 1, 9]),
        certificate(Phase::Prepare, 3, 1, &[0, 1, 2]),
        certificate(Phase::Prepare, 1, 2, &[0, 1, 2]),
        certificate(Phase::Prepare, lock_view, 2, &[0, 1, 2]),
    ];
    let scripts = flaws.map(|flaw| {
        let first = phases(lock_view, 1, None, 2, &[0, 1, 2]);
        [first, vec![process(Phase::Prepare, 4, 2, Some(flaw))]].concat()
    });
    property.every(scripts.into(), as_settled)
}

/// R14, R15: the third phase locks, the second does not; each keeps its certificate.
pub fn certificates_are_kept_by_phase(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = views(|step| vec![step, lock(), prepared()]);
    property.cases(96).forall(script, |case| {
        matches_on_steps(case, |_, step| matches!(step, Step::lock {} | Step::prepared {}))
    })
}

/// R15: once a replica has voted in a view, messages of earlier ones get no vote and release no lock.
pub fn old_views_are_over(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..5_u64, 1..3_u8, 1..3_usize).prop_flat_map(|(view, node, depth)| {
        (1..view, 1..4_u8).prop_map(move |(old, other)| {
            let now = phases(view, node, None, depth, &[0, 1, 2]);
            let then = phases(old, other, None, 2, &[0, 1, 2]);
            [now, then, vec![lock()]].concat()
        })
    });
    property.cases(64).forall(script, as_settled)
}

/// As the reference votes, up to the first answer that is left open: to a proposal with a worthless
/// certificate that no lock forbids a vote for, and to what the replica has voted for already. No
/// script has these from the start, but a counterexample may come to them while it is shortened.
fn as_settled(case: &Case<'_, Script>) -> Result<(), Violation> {
    matches_reference(case).or_else(|violation| match case.steps().nth(violation.step) {
        Some((_, step, Response::process(None))) if is_worthless(step) => Ok(()),
        Some((at, step, _)) if is_behind(case, at, step) => Ok(()),
        _ => Err(violation),
    })
}

/// These steps return what the reference returns. A wrong answer to others is for another check.
pub fn matches_on_steps(case: &Case<'_, Script>, is_about: impl Fn(usize, &Step) -> bool) -> Result<(), Violation> {
    let expected = case.expected();
    let mut steps = case.steps();
    match steps.find(|(at, step, seen)| is_about(*at, step) && **seen != expected[*at]) {
        Some((at, ..)) => Err(Violation::at(at, "the call returned a different value than expected")),
        None => Ok(()),
    }
}

/// Whether the replica has voted for the same before, or in a later phase of that view.
fn is_behind(case: &Case<'_, Script>, at: usize, step: &Step) -> bool {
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

/// Whether this is a proposal to a group of four, with a certificate that proves nothing about it.
fn is_worthless(step: &Step) -> bool {
    let Step::process {
        phase: Phase::Prepare,
        view,
        node,
        justify: Some(justify),
    } = step
    else {
        return false;
    };
    let signers: BTreeSet<&Place> = justify.signers.iter().filter(|signer| **signer < 4).collect();
    signers.len() < 3 || (justify.phase, justify.node) != (Phase::Prepare, *node) || justify.view >= *view
}

/// Some views one after another. The leader of each proposes something new, or what a quorum prepared in an earlier one, and gets
/// through some phases.
fn views(look: impl Fn(Step) -> Vec<Step> + Clone) -> impl Strategy<Value = Vec<Step>> {
    let view = (0..6_usize, 1..4_u8, 0..3_usize);
    vec(view, 2..6).prop_map(move |plans| {
        let mut nodes: Vec<Word> = Vec::new();
        let mut script = Vec::new();
        for (view, (from, new, depth)) in (1..).zip(plans) {
            let repeated = nodes.get(from).copied();
            let justify = repeated.map(|node| certificate(Phase::Prepare, from as u64 + 1, node, &[0, 1, 2]));
            let node = repeated.unwrap_or(new);
            nodes.push(node);
            for step in phases(view, node, justify, depth, &[0, 1, 2]) {
                let queries = look(step.clone());
                script.extend(if queries.is_empty() { vec![step] } else { queries });
            }
        }
        script
    })
}

fn certificate(phase: Phase, view: u64, node: Word, signers: &[Place]) -> Certificate {
    Certificate {
        phase,
        view,
        node,
        signers: signers.to_vec(),
    }
}

/// A proposal, and so many phases after it.
fn phases(view: u64, node: Word, justify: Option<Certificate>, count: usize, signers: &[Place]) -> Vec<Step> {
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
