//! Safety of the votes of HotStuff. These checks follow the submission's answers, and accept every
//! refusal.

use std::collections::{BTreeMap, BTreeSet};

use ex24_protocol::{Certificate, Phase, RequestId, Response, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, option, prelude::*, sample::select};

use crate::judge::hotstuff::{FLAWS, OTHER_QUORUM, UNTIL_DECIDED, UNTIL_LOCKED, certificate, phases, proposal, spoil};
use crate::judge::refusals::tolerating_invalid_messages;

const EVERYONE: &[u64] = &[0, 1, 2, 3];

const CERTIFICATE_RULE: &str =
    "R14: each phase needs a valid certificate of the previous one, and gets a vote for the next.";
const VOTING_RULE: &str =
    "R15: a replica votes for one proposal per view, never in an earlier view or against its lock.";

/// R15, R14: a replica votes only with a valid certificate, for one proposal per view, never in an
/// earlier view, and never against its lock.
pub fn hotstuff_votes_only_when_safe(property: &mut PropertyRunner<Script>) -> Verdict {
    // A replica may mistake view 0 or the node of all zeros for "no vote yet".
    let second_proposals = [(0, 1), (1, 0)].map(|(view, node)| vec![proposal(view, node), proposal(view, 2)]);
    let against_locks = [(0, 1), (1, 0)].map(|(view, node)| {
        [
            phases(view, node, None, UNTIL_LOCKED, EVERYONE),
            vec![proposal(view + 1, 2)],
        ]
        .concat()
    });
    let scripts = flawed_certificates()
        .into_iter()
        .chain(second_proposals)
        .chain(against_locks);

    let verdict = tolerating_invalid_messages(property, |property| {
        property
            .cases(256)
            .forall(histories(), is_safe)
            .and_then(|| property.every(scripts, is_safe))
    });
    let progress = Progress::new(
        &phases(1, 1, None, UNTIL_LOCKED, EVERYONE),
        "no vote in the Commit phase",
        |seen| matches!(seen, Response::process(Some((Phase::Commit | Phase::Decide, ..)))),
    );
    property.require_progress(verdict, progress)
}

/// R14, R18: a node is decided only by a `Decide` with a valid certificate, in a group of any size.
pub fn hotstuff_decides_only_with_a_certificate(property: &mut PropertyRunner<Script>) -> Verdict {
    let too_few = [1, 2, 3, 33].map(|faults| {
        let signers = Vec::from_iter(0..2 * u64::from(faults));
        [vec![voter(faults)], phases(1, 1, None, UNTIL_DECIDED, &signers)].concat()
    });
    let observe = |script: Vec<Step>| Vec::from_iter(script.into_iter().flat_map(|step| [step, decision()]));
    let scripts: Vec<_> = flawed_certificates().into_iter().chain(too_few).map(observe).collect();
    let verdict = tolerating_invalid_messages(property, |property| {
        property
            .every(scripts, is_safe)
            .and_then(|| property.cases(64).forall(histories().prop_map(observe), is_safe))
    });
    let unanimous = observe(phases(1, 1, None, UNTIL_DECIDED, EVERYONE));
    let progress = Progress::new(&unanimous, "nothing is decided", |seen| {
        matches!(seen, Response::decision(Some(_)))
    });
    property.require_progress(verdict, progress)
}

/// Generates messages of six views, roughly in order. A view certifies one node, and only node 1 is
/// ever decided. Some messages are lost, and some certificates are flawed.
fn histories() -> impl Strategy<Value = Vec<Step>> {
    let kind = select(vec![0_usize, 0, 0, 1, 1, 2, 2, 3]);
    let flaw = option::weighted(0.25, 0..FLAWS);
    let event = (0..6_usize, 0..14_usize, kind, 1..4_u8, option::of(0..6_usize), flaw);
    (vec(1..4_u8, 6), vec(event, 6..24), select(vec![0, 0, 0, 32])).prop_map(|(certified, mut events, shift)| {
        let view_of = |index: usize| (index as u64 + 1) << shift;
        events.sort_by_key(|(index, delay, ..)| 6 * index + delay);
        let mut script = Vec::new();
        for (index, _, kind, node, earlier, flaw) in events {
            let kind = if kind == 3 && certified[index] != 1 { 2 } else { kind };
            let mut step = match earlier.filter(|earlier| *earlier < index) {
                _ if kind > 0 => {
                    phases(view_of(index), certified[index], None, UNTIL_DECIDED, OTHER_QUORUM).swap_remove(kind)
                }
                Some(earlier) => {
                    let justify = certificate(Phase::Prepare, view_of(earlier), certified[earlier], OTHER_QUORUM);
                    process(Phase::Prepare, view_of(index), justify.node, Some(justify))
                }
                None => proposal(view_of(index), node),
            };
            if let Some(flaw) = flaw {
                spoil_step(&mut step, flaw);
            }
            script.push(step);
        }
        script
    })
}

fn spoil_step(step: &mut Step, flaw: u8) {
    if let Step::process { justify, .. } = step {
        *justify = justify.as_ref().and_then(|right| spoil(right, flaw));
    }
}

/// Returns each flaw in each phase, and in the certificate that would release a lock.
fn flawed_certificates() -> Vec<Vec<Step>> {
    let later = certificate(Phase::Prepare, 3, 2, EVERYONE);
    let unlock = [
        phases(2, 1, None, UNTIL_LOCKED, EVERYONE),
        vec![process(Phase::Prepare, 5, 2, Some(later))],
    ]
    .concat();
    let valid = (1..=3).map(|count| phases(2, 1, None, count, EVERYONE));
    let mut scripts = Vec::new();
    for script in valid.chain([unlock]) {
        for flaw in 0..FLAWS {
            let mut flawed = script.clone();
            spoil_step(&mut flawed[script.len() - 1], flaw);
            scripts.push(flawed);
        }
    }
    scripts
}

/// The votes that a replica has cast.
#[derive(Default)]
struct Voter {
    faults: u64,
    votes: BTreeSet<(u64, Phase, RequestId)>,
    /// The latest view in which it voted in the `PreCommit` phase, for each node.
    precommitted: BTreeMap<RequestId, u64>,
    lock: Option<(u64, RequestId)>,
    decidable: BTreeSet<RequestId>,
}

impl Voter {
    /// Returns the view of a certificate that is valid for this phase and node.
    fn certified_view(&self, justify: Option<&Certificate>, phase: Phase, node: RequestId) -> Option<u64> {
        let justify = justify.filter(|justify| (justify.phase, justify.node) == (phase, node))?;
        let signers: BTreeSet<u64> = justify
            .signers
            .iter()
            .copied()
            .filter(|id| *id <= 3 * self.faults)
            .collect();
        (signers.len() as u64 > 2 * self.faults).then_some(justify.view)
    }

    /// Returns whether a message has the certificate that its phase needs.
    fn is_justified(&self, phase: Phase, view: u64, node: RequestId, justify: Option<&Certificate>) -> bool {
        let previous = match phase {
            Phase::Prepare => return true,
            Phase::PreCommit => Phase::Prepare,
            Phase::Commit => Phase::PreCommit,
            Phase::Decide => Phase::Commit,
        };
        self.certified_view(justify, previous, node) == Some(view)
    }

    /// Returns why the replica must not act on a message, if it must not.
    fn reason_to_refuse(
        &self,
        phase: Phase,
        view: u64,
        node: RequestId,
        justify: Option<&Certificate>,
    ) -> Option<String> {
        if !self.is_justified(phase, view, node, justify) {
            return Some("there is no valid certificate of the previous phase for this view and node".to_owned());
        }
        if phase == Phase::Decide || self.votes.contains(&(view, phase, node)) {
            return None;
        }
        if let Some((latest, ..)) = self.votes.last().filter(|vote| vote.0 > view) {
            return Some(format!("it has voted in view {latest}"));
        }
        if phase != Phase::Prepare {
            return None;
        }
        if let Some((.., other)) = self.votes.iter().find(|vote| (vote.0, vote.1) == (view, phase)) {
            return Some(format!("it has voted for node {other} in this view"));
        }
        // A certificate from an earlier message counts too, so locking one phase early is safe.
        let certified = self.certified_view(justify, Phase::Prepare, node);
        let certified = certified.max(self.precommitted.get(&node).copied());
        self.lock
            .filter(|(since, locked)| *locked != node && certified <= Some(*since))
            .map(|(since, locked)| format!("it is locked on node {locked} since view {since}"))
    }

    fn record(&mut self, phase: Phase, view: u64, node: RequestId) {
        match phase {
            Phase::Prepare => {}
            Phase::PreCommit => {
                let latest = self.precommitted.entry(node).or_default();
                *latest = view.max(*latest);
            }
            Phase::Commit => self.lock = self.lock.max(Some((view, node))),
            Phase::Decide => return,
        }
        self.votes.insert((view, phase, node));
    }
}

fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut voter = Voter {
        faults: 1,
        ..Voter::default()
    };
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::voter { faults }, _) => {
                voter = Voter {
                    faults: u64::from(*faults),
                    ..Voter::default()
                }
            }
            (
                Step::process {
                    phase,
                    view,
                    node,
                    justify,
                },
                Response::process(answer),
            ) => {
                let reason_to_refuse = voter.reason_to_refuse(*phase, *view, *node, justify.as_ref());
                if *phase == Phase::Decide && reason_to_refuse.is_none() {
                    voter.decidable.insert(*node);
                }
                let Some((next, voted_view, voted_node)) = answer else {
                    continue;
                };
                if let Some(reason) = reason_to_refuse {
                    let is_justified = voter.is_justified(*phase, *view, *node, justify.as_ref());
                    let rule = if is_justified { VOTING_RULE } else { CERTIFICATE_RULE };
                    return Err(
                        Violation::new(at, format!("None, because {reason}"), format!("{answer:?}")).rule(rule),
                    );
                }
                if (voted_view, voted_node) != (view, node) || *next as u8 > *phase as u8 + 1 {
                    let expected = "no vote but for the next phase of this view and node";
                    return Err(Violation::new(at, expected, format!("{answer:?}")).rule(CERTIFICATE_RULE));
                }
                voter.record(*phase, *view, *node);
            }
            (_, Response::decision(Some(node))) if !voter.decidable.contains(node) => {
                let expected = "no decision without a valid Decide for that node";
                return Err(Violation::new(at, expected, format!("node {node} is decided")).rule(CERTIFICATE_RULE));
            }
            _ => {}
        }
    }
    Ok(())
}
