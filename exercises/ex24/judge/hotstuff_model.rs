//! The model of a HotStuff replica (Yin et al., algorithm 2). The model follows the submission's
//! votes, and accepts every refusal.

use std::collections::{BTreeMap, BTreeSet};

use ex24_protocol::{Certificate, Phase, RequestId, Response, Script, Step};
use judge::{Case, Violation, ensure, matches_reference};

use crate::judge::certificates::previous_phase;
use crate::judge::messages::{FOUR, Group};

const CERTIFICATE_RULE: &str =
    "R14: each phase needs a valid certificate of the previous one, and gets a vote for the next.";
const VOTING_RULE: &str =
    "R15: a replica votes for one proposal per view, never in an earlier view or against its lock.";

/// A leader's message.
#[derive(Clone, Copy)]
struct Message<'a> {
    phase: Phase,
    view: u64,
    node: RequestId,
    justify: Option<&'a Certificate>,
}

impl<'a> Message<'a> {
    /// Returns the message that `step` delivers, if any.
    fn of(step: &'a Step) -> Option<Self> {
        let Step::process {
            phase,
            view,
            node,
            justify,
        } = step
        else {
            return None;
        };
        Some(Self {
            phase: *phase,
            view: *view,
            node: *node,
            justify: justify.as_ref(),
        })
    }

    /// Returns the view of the attached certificate, if a quorum of `group` has signed it for
    /// `phase` and for the node of this message.
    fn certified_view(&self, phase: Phase, group: Group) -> Option<u64> {
        let justify = self.justify?;
        let signers: BTreeSet<&u64> = justify.signers.iter().filter(|id| group.contains(**id)).collect();

        let is_valid = justify.phase == phase && justify.node == self.node && signers.len() >= group.quorum();
        is_valid.then_some(justify.view)
    }

    /// Returns whether this message has the certificate that its phase needs.
    fn is_justified(&self, group: Group) -> bool {
        match previous_phase(self.phase) {
            Some(previous) => self.certified_view(previous, group) == Some(self.view),
            None => true,
        }
    }

    fn repeats(&self, other: &Self) -> bool {
        self.phase == other.phase && self.view == other.view && self.node == other.node
    }
}

/// The votes that a replica has cast.
struct Voter<'a> {
    group: Group,
    /// The messages that got a vote, except for `Decide`.
    answered: Vec<Message<'a>>,
    /// The latest view in which a `PreCommit` got a vote, for each node.
    precommitted: BTreeMap<RequestId, u64>,
    /// The latest `Commit` that got a vote.
    lock: Option<Message<'a>>,
    /// The nodes that have had a valid `Decide`.
    decidable: BTreeSet<RequestId>,
}

impl<'a> Voter<'a> {
    fn new(group: Group) -> Self {
        Self {
            group,
            answered: Vec::new(),
            precommitted: BTreeMap::new(),
            lock: None,
            decidable: BTreeSet::new(),
        }
    }

    /// Checks that the replica may answer `message` with `vote`, the response to step `at`.
    fn check_vote(&self, at: usize, message: Message<'a>, vote: (Phase, u64, RequestId)) -> Result<(), Violation> {
        let violation = |expected: &str| Violation::new(at, expected, format!("{:?}", Some(vote)));

        if !message.is_justified(self.group) {
            let expected = "None, because there is no valid certificate of the previous phase for this view and node";
            return Err(violation(expected).rule(CERTIFICATE_RULE));
        }
        if let Some(reason) = self.reason_to_refuse(message) {
            return Err(violation(&format!("None, because {reason}")).rule(VOTING_RULE));
        }

        let (phase, view, node) = vote;
        let skips_a_phase = previous_phase(phase) > Some(message.phase);
        if view != message.view || node != message.node || skips_a_phase {
            return Err(violation("no vote but for the next phase of this view and node").rule(CERTIFICATE_RULE));
        }
        Ok(())
    }

    /// Returns why the replica's earlier votes forbid a vote on `message`, if they do.
    fn reason_to_refuse(&self, message: Message<'a>) -> Option<String> {
        let is_repeated = self.answered.iter().any(|earlier| message.repeats(earlier));
        if message.phase == Phase::Decide || is_repeated {
            return None;
        }

        let latest_view = self.answered.iter().map(|earlier| earlier.view).max()?;
        if latest_view > message.view {
            return Some(format!("the replica has voted in view {latest_view}"));
        }
        if message.phase != Phase::Prepare {
            return None;
        }

        let is_rival = |earlier: &&Message<'_>| earlier.phase == Phase::Prepare && earlier.view == message.view;
        if let Some(rival) = self.answered.iter().find(is_rival) {
            return Some(format!("the replica has voted for node {} in this view", rival.node));
        }

        let lock = self.lock?;
        let is_released = self.latest_certified_view(message) > Some(lock.view);
        if lock.node != message.node && !is_released {
            return Some(format!(
                "the replica is locked on node {} since view {}",
                lock.node, lock.view
            ));
        }
        None
    }

    /// Returns the latest view with a `Prepare` certificate for the node of `proposal`. A
    /// certificate from an earlier message counts too, so locking one phase early is safe.
    fn latest_certified_view(&self, proposal: Message<'a>) -> Option<u64> {
        let attached = proposal.certified_view(Phase::Prepare, self.group);
        let seen_earlier = self.precommitted.get(&proposal.node).copied();
        attached.max(seen_earlier)
    }

    /// Records that the replica has voted on `message`.
    fn record_vote(&mut self, message: Message<'a>) {
        match message.phase {
            Phase::Prepare => {}
            Phase::PreCommit => {
                let latest = self.precommitted.entry(message.node).or_default();
                *latest = message.view.max(*latest);
            }
            Phase::Commit => {
                let is_latest = self.lock.is_none_or(|lock| lock.view <= message.view);
                if is_latest {
                    self.lock = Some(message);
                }
            }
            Phase::Decide => return,
        }
        self.answered.push(message);
    }
}

/// The property that each vote and each decision is justified.
pub fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut voter = Voter::new(FOUR);
    for (at, step, response) in case.steps() {
        if let Step::voter { faults } = *step {
            voter = Voter::new(Group { faults });
        }
        if let Response::decision(Some(node)) = response {
            let expected = "no decision without a valid Decide for that node";
            ensure!(
                voter.decidable.contains(node),
                Violation::new(at, expected, format!("node {node} is decided")).rule(CERTIFICATE_RULE)
            );
        }

        let Some(message) = Message::of(step) else { continue };
        if message.phase == Phase::Decide && message.is_justified(voter.group) {
            voter.decidable.insert(message.node);
        }
        if let Response::process(Some(vote)) = *response {
            voter.check_vote(at, message, vote)?;
            voter.record_vote(message);
        }
    }
    Ok(())
}

/// Compares with the reference up to the first unspecified response, which shrinking can produce:
/// to a repeated message, or to a proposal with an invalid certificate.
pub fn matches_if_specified(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Err(violation) = matches_reference(case) else {
        return Ok(());
    };
    let Some((at, step, response)) = case.steps().nth(violation.step) else {
        return Err(violation);
    };
    let Some(message) = Message::of(step) else {
        return Err(violation);
    };

    let is_optional_refusal = *response == Response::process(None) && is_badly_justified_proposal(message);
    if is_optional_refusal || is_repeated_or_late(case, at, message) {
        return Ok(());
    }
    Err(violation)
}

/// Returns whether the replica has voted, before step `at`, on `message` or in a later phase of the
/// same view.
fn is_repeated_or_late(case: &Case<'_, Script>, at: usize, message: Message<'_>) -> bool {
    for (_, step, response) in case.steps().take(at) {
        let (Some(earlier), Response::process(Some(_))) = (Message::of(step), response) else {
            continue;
        };

        let is_late = earlier.view == message.view && earlier.phase > message.phase;
        if is_late || message.repeats(&earlier) {
            return true;
        }
    }
    false
}

/// Returns whether `message` is a proposal with a certificate that is not a valid `Prepare`
/// certificate of an earlier view, in a group of four.
fn is_badly_justified_proposal(message: Message<'_>) -> bool {
    let certified_view = message.certified_view(Phase::Prepare, FOUR);
    let is_valid = certified_view.is_some_and(|view| view < message.view);

    message.phase == Phase::Prepare && message.justify.is_some() && !is_valid
}
