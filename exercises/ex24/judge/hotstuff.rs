//! Checks of HotStuff's voting rules (Yin et al., algorithm 2).

use std::collections::BTreeMap;
use std::ops::Range;

use ex24_protocol::{Certificate, HotStuffVote, Phase, RequestId, Response, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::messages::{FOUR, SEVEN, TEN};

const PHASES: [Phase; 4] = [Phase::Prepare, Phase::PreCommit, Phase::Commit, Phase::Decide];
const VIEWS: Range<u64> = 0..4;
const GENESIS: RequestId = 0;
const NODE: RequestId = 1;
const RIVAL: RequestId = 2;

/// The most views in which a replica locks the same node again before a rival is proposed.
const MOST_RENEWALS: u64 = 17;

/// A reading of the points that the course text leaves open.
#[derive(Clone, Copy)]
struct Convention {
    first_view: u64,
    /// By how many phases a certificate precedes its message: 1 in the paper, or 0 if a certificate
    /// has the phase of the votes that `process` returns.
    phase_lag: usize,
}

const PAPER: Convention = Convention {
    first_view: 1,
    phase_lag: 1,
};

impl Convention {
    /// Returns the convention under which the submission votes in the most phases of a view, by
    /// preference the paper's.
    fn detect(property: &mut PropertyRunner<Script>) -> Self {
        let mut detected = PAPER;
        for last in [Phase::Prepare, Phase::PreCommit, Phase::Commit] {
            for (first_view, phase_lag) in [(0, 0), (1, 0), (0, 1), (1, 1)] {
                let convention = Self { first_view, phase_lag };
                let script = convention.until(last, first_view, NODE);
                if property.every(shrink::never([script]), votes_in_each_phase) == Verdict::Passed {
                    detected = convention;
                }
            }
        }
        detected
    }

    /// Returns the certificate with which four replicas justify a message of `phase`.
    fn certificate(self, phase: Phase, view: u64, node: RequestId) -> Option<Certificate> {
        (phase != Phase::Prepare).then(|| Certificate {
            phase: PHASES[phase as usize - self.phase_lag],
            view,
            node,
            signers: FOUR.members(),
        })
    }

    /// Returns the valid messages of `view` up to the phase `last`.
    fn until(self, last: Phase, view: u64, node: RequestId) -> Vec<Step> {
        let phases = PHASES[..=last as usize].iter();
        phases
            .map(|&phase| process(phase, view, node, self.certificate(phase, view, node)))
            .collect()
    }

    /// Returns the valid messages of the first view before `phase`, and then a message of `phase`
    /// with `justify`.
    fn ending_with(self, phase: Phase, justify: Option<Certificate>) -> Vec<Step> {
        let mut script = self.until(phase, self.first_view, NODE);
        script[phase as usize] = process(phase, self.first_view, NODE, justify);
        script
    }

    /// Returns a proposal of `node` in `view`, with a certificate for that node from `certified_view`.
    fn justified_proposal(self, view: u64, node: RequestId, certified_view: u64) -> Step {
        process(
            Phase::Prepare,
            view,
            node,
            self.certificate(Phase::PreCommit, certified_view, node),
        )
    }

    /// Returns all four phases of `view`. The proposal has a certificate from the view before.
    fn later_view(self, view: u64, node: RequestId) -> Vec<Step> {
        let mut script = self.until(Phase::Decide, view, node);
        script[0] = self.justified_proposal(view, node, view - 1);
        script
    }

    /// Returns a script that locks `NODE` in `view`, and `RIVAL` two views later. Of the view between
    /// them, only the `Decide` arrives.
    fn changing_locks(self, view: u64) -> Vec<Step> {
        let mut script = self.until(Phase::Decide, view, NODE);
        script.extend(self.until(Phase::Decide, view + 1, RIVAL).pop());
        script.extend(self.later_view(view + 2, RIVAL));
        script
    }

    /// Generates the messages of several views, in any order. Each view certifies only one node, but
    /// its leader may propose another node, with the certificate of an earlier view or without any.
    fn histories(self) -> impl Strategy<Value = Vec<Step>> {
        let certified_node = |view: u64| view as RequestId + 1;

        let valid =
            (VIEWS, select(&PHASES[..3])).prop_map(move |(view, last)| self.until(last, view, certified_node(view)));
        let rival = (VIEWS, VIEWS).prop_map(move |(view, other_view)| {
            let node = certified_node(other_view);
            let justify = self.certificate(Phase::PreCommit, other_view, node);
            vec![process(
                Phase::Prepare,
                view,
                node,
                justify.filter(|_| other_view < view),
            )]
        });
        vec(prop_oneof![valid, rival], 2..8).prop_map(|rounds| rounds.concat())
    }
}

/// Requires a vote for a first proposal, which may be justified by a genesis block.
fn votes_for_a_proposal() -> Progress<'static, Script> {
    let genesis = PAPER.certificate(Phase::PreCommit, 0, GENESIS);
    let script = [
        proposal(0, NODE),
        proposal(1, NODE),
        process(Phase::Prepare, 1, NODE, genesis),
    ];

    let is_vote = |response: &Response| matches!(response, Response::process(Some(_)));
    Progress::new(&script, "the first proposal gets no vote", is_vote)
}

/// The property that a replica votes for one proposal per view, and obeys `safeNode`. Only the
/// replica's own vote on `Commit` locks the replica, and any later certificate may unlock it.
fn votes_safely(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut supported = BTreeMap::new();
    let mut lock = None;
    let mut last_certified_view = 0;

    for (at, step, response) in case.steps() {
        let Step::process {
            phase,
            view,
            node,
            justify,
        } = step
        else {
            continue;
        };
        if let Some(certificate) = justify {
            last_certified_view = last_certified_view.max(certificate.view);
        }

        let Response::process(Some(vote)) = response else {
            continue;
        };
        if *phase == Phase::Commit {
            lock = lock.max(Some((*view, *node)));
        }
        if *phase != Phase::Prepare {
            continue;
        }

        let forbid = |expected: &str| Violation::new(at, expected, format!("Some({vote:?})"));
        let first_node = *supported.entry(view).or_insert(node);
        ensure!(
            first_node == node,
            forbid(&format!(
                "None, as the replica has voted for node{first_node} in view {view}"
            ))
        );

        if let Some((locked_view, locked_node)) = lock {
            let is_locked = *view > locked_view && last_certified_view <= locked_view;
            let extends_lock = *node == locked_node || justify.as_ref().is_some_and(|it| it.node == locked_node);
            ensure!(
                !is_locked || extends_lock,
                forbid(&format!(
                    "None, as the replica locked node{locked_node} in view {locked_view}"
                ))
            );
        }
    }
    Ok(())
}

fn proposal(view: u64, node: RequestId) -> Step {
    process(Phase::Prepare, view, node, None)
}

/// The property that each message before `Decide` gets a vote for the next phase.
fn votes_in_each_phase(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (&Step::process { phase, view, node, .. }, &Response::process(vote)) = (step, response) {
            let expected = PHASES
                .get(phase as usize + 1)
                .map(|&next| HotStuffVote(next, view, node));
            ensure!(vote == expected, Violation::wrong_value(at, expected, vote));
        }
    }
    Ok(())
}

/// The property that the last message gets no vote.
fn last_message_gets_no_vote(case: &Case<'_, Script>) -> Result<(), Violation> {
    match case.steps().last() {
        Some((at, _, Response::process(Some(vote)))) => Err(Violation::new(at, "None", format!("Some({vote:?})"))),
        _ => Ok(()),
    }
}

/// R9: `process` answers the first proposal with a vote for `PreCommit`.
pub fn hotstuff_votes_for_a_first_proposal(property: &mut PropertyRunner<Script>) -> Verdict {
    let convention = Convention::detect(property);
    let scripts = [NODE, RIVAL].map(|node| convention.until(Phase::Prepare, convention.first_view, node));
    property.every(shrink::never(scripts), votes_in_each_phase)
}

/// R9: `process` answers a valid message with a vote for the next phase.
pub fn hotstuff_votes_on_a_valid_certificate(property: &mut PropertyRunner<Script>) -> Verdict {
    let convention = Convention::detect(property);
    let scripts = [NODE, RIVAL].map(|node| convention.until(Phase::Commit, convention.first_view, node));
    property.every(shrink::never(scripts), votes_in_each_phase)
}

/// R9: `process` answers `Decide` with `None`.
pub fn hotstuff_decide_gets_no_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    let convention = Convention::detect(property);
    let script = convention.until(Phase::Decide, convention.first_view, NODE);

    let verdict = property.every(shrink::never([script]), last_message_gets_no_vote);
    property.require_progress(verdict, votes_for_a_proposal())
}

/// R10: `process` votes on `PreCommit` and `Commit` only with a certificate for the same view and
/// node.
pub fn hotstuff_phase_needs_the_previous_certificate(property: &mut PropertyRunner<Script>) -> Verdict {
    let convention = Convention::detect(property);
    let view = convention.first_view;

    let mut scripts = Vec::new();
    for phase in [Phase::PreCommit, Phase::Commit] {
        let of_another_node = convention.certificate(phase, view, RIVAL);
        let of_another_view = convention.certificate(phase, view + 1, NODE);
        for justify in [None, of_another_node, of_another_view] {
            scripts.push(convention.ending_with(phase, justify));
        }

        let mut old_certificate_counts = convention.until(Phase::Decide, view, NODE);
        old_certificate_counts.extend_from_slice(&convention.later_view(view + 1, NODE)[..phase as usize]);
        old_certificate_counts.push(process(
            phase,
            view + 1,
            NODE,
            convention.certificate(phase, view, NODE),
        ));
        scripts.push(old_certificate_counts);
    }

    let verdict = property.every(shrink::never(scripts), last_message_gets_no_vote);
    property.require_progress(verdict, votes_for_a_proposal())
}

/// R10: `process` votes for one proposal per view, and never against the replica's lock.
pub fn hotstuff_votes_only_when_safe(property: &mut PropertyRunner<Script>) -> Verdict {
    let convention = Convention::detect(property);
    let view = convention.first_view;

    let mut old_view_moves_the_lock = convention.until(Phase::Commit, view + 1, NODE).split_off(1);
    old_view_moves_the_lock.extend(convention.until(Phase::Commit, view, RIVAL));
    old_view_moves_the_lock.push(proposal(view + 2, RIVAL));

    let verdict = property
        .cases(192)
        .forall(convention.histories(), votes_safely)
        .and_then(|| property.every(shrink::never([old_view_moves_the_lock]), votes_safely));
    property.require_progress(verdict, votes_for_a_proposal())
}

/// R9, R10: `process` goes on voting in later views, and keeps its lock until a newer certificate
/// comes.
pub fn hotstuff_handles_later_views(property: &mut PropertyRunner<Script>) -> Verdict {
    let convention = Convention::detect(property);
    let view = convention.first_view;
    let locking = |node| convention.until(Phase::Decide, view, node);

    let many_views = |count: u64| -> Vec<Step> {
        let later = (1..=count).flat_map(|index| convention.later_view(view + index, NODE));
        locking(NODE).into_iter().chain(later).collect()
    };

    // A replica need not follow a leader into a view that skips others. Its lock then never changes,
    // because only a view in which it has not voted can certify another node.
    let distant_start = convention.until(Phase::Commit, view + 3, NODE);
    let later_gap = [locking(NODE), convention.later_view(view + 2, NODE)].concat();
    let skipping = shrink::never([distant_start, later_gap]);
    let follows_any_view = property.every(skipping, votes_in_each_phase) == Verdict::Passed;
    let views = if follows_any_view {
        boundary_values(view..=u64::MAX / 2)
    } else {
        Vec::new()
    };

    let mut valid = vec![locking(GENESIS)];
    let mut refused = Vec::new();
    for view in views {
        valid.push(convention.changing_locks(view));
        let old_certificate_unlocks = convention.justified_proposal(view + 3, NODE, view);
        refused.push([convention.changing_locks(view), vec![old_certificate_unlocks]].concat());
    }

    // Each vote on `Commit` renews the lock, so the certificate is one view too old.
    for count in boundary_values(1..=MOST_RENEWALS) {
        let lock_keeps_its_old_view = convention.justified_proposal(view + count + 1, RIVAL, view + count - 1);
        refused.push([many_views(count), vec![lock_keeps_its_old_view]].concat());
    }

    // The hash of `GENESIS` has only zeros, like a field that was never set.
    for (node, rival) in [(NODE, RIVAL), (GENESIS, NODE), (NODE, GENESIS)] {
        refused.push(vec![proposal(view, node), proposal(view, node), proposal(view, rival)]);
        refused.push([locking(node), vec![proposal(view + 1, rival)]].concat());
        refused.push(
            [
                locking(node),
                vec![proposal(view + 1, rival), proposal(view + 1, rival)],
            ]
            .concat(),
        );

        let new_view_unlocks = vec![
            convention.justified_proposal(view + 1, node, view),
            proposal(view + 2, rival),
        ];
        refused.push([locking(node), new_view_unlocks].concat());
    }
    for distance in [1 << 8, 1 << 16, 1 << 32] {
        let justify = convention.certificate(Phase::PreCommit, view + distance, NODE);
        refused.push(convention.ending_with(Phase::PreCommit, justify));
    }

    // A refused message changes nothing, so the last proposal gets a vote.
    let unjustified = [proposal(view + 1, RIVAL), process(Phase::Commit, view + 1, RIVAL, None)];
    let next = convention.justified_proposal(view + 1, NODE, view);
    let recovering = unjustified.map(|message| [locking(NODE), vec![message, next.clone()]].concat());

    let old_votes_are_forgotten = |count: u64| {
        let mut script = Vec::from_iter((0..=count).map(|index| proposal(view + index, NODE)));
        script.push(proposal(view, RIVAL));
        script
    };

    property
        .corners(|property| {
            property
                .every(shrink::never(valid), votes_in_each_phase)
                .and_then(|| property.every(shrink::never(refused), refuses_once_locked))
                .and_then(|| property.every(shrink::never(recovering), last_proposal_gets_a_vote))
        })
        .and_then(|| property.sizes(257, many_views, votes_in_each_phase))
        .and_then(|| property.sizes(257, old_votes_are_forgotten, votes_safely))
}

/// The property that the last message gets no vote, if the replica has voted on each earlier
/// certificate. A replica with another convention has not, and so has no lock.
fn refuses_once_locked(case: &Case<'_, Script>) -> Result<(), Violation> {
    let earlier = case.steps().count().saturating_sub(1);
    for (_, step, response) in case.steps().take(earlier) {
        if let (
            Step::process {
                phase: Phase::PreCommit | Phase::Commit,
                ..
            },
            Response::process(None),
        ) = (step, response)
        {
            return Ok(());
        }
    }
    last_message_gets_no_vote(case)
}

/// The property that the last message, which is a proposal, gets a vote.
fn last_proposal_gets_a_vote(case: &Case<'_, Script>) -> Result<(), Violation> {
    if let Some((at, &Step::process { view, node, .. }, &Response::process(vote))) = case.steps().last() {
        let expected = Some(HotStuffVote(Phase::PreCommit, view, node));
        ensure!(vote == expected, Violation::wrong_value(at, expected, vote));
    }
    Ok(())
}

/// R18: `process` accepts a certificate exactly if `2f + 1` distinct members have signed it.
pub fn hotstuff_certificate_needs_a_quorum_of_signers(property: &mut PropertyRunner<Script>) -> Verdict {
    let view = PAPER.first_view;

    let mut scripts = Vec::new();
    for group in [FOUR, SEVEN, TEN] {
        let one_too_few = &group.members()[..group.quorum() - 1];
        // The last signer is a new member, a repeated member, or a stranger.
        for last_signer in [group.size() - 1, 0, group.size()] {
            let signers = [one_too_few, &[last_signer]].concat();
            let justify = Certificate {
                phase: Phase::Prepare,
                view,
                node: NODE,
                signers,
            };
            scripts.push(
                [
                    vec![voter(group.faults)],
                    PAPER.ending_with(Phase::PreCommit, Some(justify)),
                ]
                .concat(),
            );
        }
    }
    property.every(shrink::never(scripts), matches_reference)
}
