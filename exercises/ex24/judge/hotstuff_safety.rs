//! The critical checks of HotStuff, and their histories.

use ex24_protocol::{Phase, RequestId, Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict};
use proptest::{collection::vec, option, prelude::*, sample::select};

use crate::judge::certificates::{
    CERTIFIED_PHASES, EVERYONE, Flaw, all_phases_in, certificate, justified_proposal, one_too_few, open_phase,
    phases_until, proposal,
};
use crate::judge::hotstuff::ZERO_NODE;
use crate::judge::hotstuff_model::is_safe;
use crate::judge::messages::{FOUR, Group, HUNDRED, SEVEN, TEN};
use crate::judge::refusals::tolerating_invalid_messages;
use crate::judge::{PAST_U32, observe};

/// The number of views in a history.
const VIEWS: usize = 6;
/// The time from one view to the next, and the longest delay of a message, in the same unit.
const VIEW_DURATION: usize = 6;
const MAX_DELAY: usize = 13;
/// The only node that a history decides.
const DECIDED_NODE: RequestId = 1;

/// R15, R14: a replica votes only with a valid certificate, for one proposal per view, never in an
/// earlier view, and never against its lock.
pub fn hotstuff_votes_only_when_safe(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [
        flawed_certificate_is_accepted(FOUR),
        flawed_certificate_is_accepted(SEVEN),
        zero_means_none(),
    ]
    .concat();
    let verdict = tolerating_invalid_messages(property, |property| {
        let verdict = property.cases(256).forall(histories(), is_safe);
        verdict.and_then(|| property.every(fixed, is_safe))
    });

    let unanimous = phases_until(Phase::Commit, 1, 1, EVERYONE);
    let progress = Progress::new(&unanimous, "no vote in the Commit phase", |response| {
        matches!(response, Response::process(Some((Phase::Commit | Phase::Decide, ..))))
    });
    property.require_progress(verdict, progress)
}

/// R14, R18: a node is decided only by a `Decide` with a valid certificate, in a group of any size.
pub fn hotstuff_decides_only_with_a_certificate(property: &mut PropertyRunner<Script>) -> Verdict {
    let with_decisions = |script| observe(script, &[decision()]);

    let quorum_is_too_small = [FOUR, SEVEN, TEN, HUNDRED].map(|group| all_phases_in(group, &one_too_few(group)));
    let fixed = [flawed_certificate_is_accepted(FOUR), quorum_is_too_small.to_vec()].concat();
    let verdict = tolerating_invalid_messages(property, |property| {
        let verdict = property.every(fixed.into_iter().map(with_decisions), is_safe);
        verdict.and_then(|| property.cases(64).forall(histories().prop_map(with_decisions), is_safe))
    });

    let unanimous = with_decisions(phases_until(Phase::Decide, 1, 1, EVERYONE));
    let progress = Progress::new(&unanimous, "nothing is decided", |response| {
        matches!(response, Response::decision(Some(_)))
    });
    property.require_progress(verdict, progress)
}

/// Returns scripts for a replica that mistakes view 0, or the node of all zeros, for "no vote yet"
/// or "no lock".
fn zero_means_none() -> Vec<Vec<Step>> {
    const RIVAL: RequestId = 2;

    let mut scripts = Vec::new();
    for (view, node) in [(0, 1), (1, ZERO_NODE)] {
        let second_proposal = vec![proposal(view, node), proposal(view, RIVAL)];

        let mut against_the_lock = phases_until(Phase::Commit, view, node, EVERYONE);
        against_the_lock.push(proposal(view + 1, RIVAL));

        scripts.extend([second_proposal, against_the_lock]);
    }
    scripts
}

/// Returns a script for each flaw in each phase, and in the certificate that would release a lock.
fn flawed_certificate_is_accepted(group: Group) -> Vec<Vec<Step>> {
    let everyone = group.members();
    let mut valid_scripts = CERTIFIED_PHASES
        .map(|last| phases_until(last, 2, 1, &everyone))
        .to_vec();

    let mut releases_a_lock = phases_until(Phase::Commit, 2, 1, &everyone);
    releases_a_lock.push(justified_proposal(5, certificate(Phase::Prepare, 3, 2, &everyone)));
    valid_scripts.push(releases_a_lock);

    let mut scripts = Vec::new();
    for valid in valid_scripts {
        let Some((last, earlier)) = valid.split_last() else {
            continue;
        };
        for flaw in Flaw::ALL {
            let mut script = create_voter(group);
            script.extend_from_slice(earlier);
            script.push(flaw.spoil_step(last.clone(), group));
            scripts.push(script);
        }
    }
    scripts
}

/// Returns the steps that create a replica of `group`. A group of four needs no step, because the
/// driver then calls `new`.
fn create_voter(group: Group) -> Vec<Step> {
    if group.faults == FOUR.faults {
        Vec::new()
    } else {
        vec![voter(group.faults)]
    }
}

/// The facts that all messages of a history agree on.
#[derive(Debug)]
struct World {
    group: Group,
    /// The node that each view certifies.
    certified: Vec<RequestId>,
    /// The difference between the numbers of successive views.
    view_spacing: u64,
}

/// One message of a history.
#[derive(Debug)]
struct Event {
    view_index: usize,
    delay: usize,
    phase: Phase,
    /// The node of a proposal that has no certificate.
    node: RequestId,
    /// The view whose certificate a proposal carries, if that view is an earlier one.
    justifying_index: Option<usize>,
    flaw: Option<Flaw>,
}

/// Generates messages of several views, roughly in order. Some messages are lost, and some
/// certificates are flawed.
fn histories() -> impl Strategy<Value = Vec<Step>> {
    let world = (
        select(&[FOUR, FOUR, SEVEN]),
        vec(1..=3_u8, VIEWS),
        select(&[1, 1, 1, PAST_U32]),
    )
        .prop_map(|(group, certified, view_spacing)| World {
            group,
            certified,
            view_spacing,
        });

    (world, vec(events(), 6..24)).prop_map(|(world, mut events)| {
        events.sort_by_key(|event| VIEW_DURATION * event.view_index + event.delay);

        let mut script = create_voter(world.group);
        script.extend(events.iter().map(|event| world.step(event)));
        script
    })
}

fn events() -> impl Strategy<Value = Event> {
    let phase = prop_oneof![
        3 => Just(Phase::Prepare),
        2 => Just(Phase::PreCommit),
        2 => Just(Phase::Commit),
        1 => Just(Phase::Decide),
    ];
    let flaw = option::weighted(0.25, select(&Flaw::ALL));

    let fields = (0..VIEWS, 0..=MAX_DELAY, phase, 1..=3_u8, option::of(0..VIEWS), flaw);
    fields.prop_map(|(view_index, delay, phase, node, justifying_index, flaw)| Event {
        view_index,
        delay,
        phase,
        node,
        justifying_index,
        flaw,
    })
}

impl World {
    fn view(&self, index: usize) -> u64 {
        (index as u64 + 1) * self.view_spacing
    }

    /// Returns the message of `event`, with its flaw.
    fn step(&self, event: &Event) -> Step {
        let valid = self.valid_step(event);
        match event.flaw {
            Some(flaw) => flaw.spoil_step(valid, self.group),
            None => valid,
        }
    }

    /// Returns the message of `event` without its flaw.
    fn valid_step(&self, event: &Event) -> Step {
        let view = self.view(event.view_index);
        let certified = self.certified[event.view_index];
        let mut signers = self.group.members_except(&[1]);
        signers.truncate(self.group.quorum());

        match (event.phase, event.justifying_index) {
            (Phase::Prepare, Some(index)) if index < event.view_index => justified_proposal(
                view,
                certificate(Phase::Prepare, self.view(index), self.certified[index], &signers),
            ),
            (Phase::Prepare, _) => proposal(view, event.node),
            (Phase::Decide, _) if certified != DECIDED_NODE => open_phase(Phase::Commit, view, certified, &signers),
            (phase, _) => open_phase(phase, view, certified, &signers),
        }
    }
}
