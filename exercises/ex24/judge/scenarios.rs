//! Fixed scripts for one PBFT replica, in a group of four unless stated. Each script is named after
//! the mistake that it catches.
//!
//! The scripts avoid behaviour that the statement leaves open: repeated proposals, votes for a
//! future view, and progress that depends on a replica that has voted twice.

pub mod invalid_view_changes;
pub mod view_changes;

use ex24_protocol::{Message, RequestId, Step, steps::*};

use crate::judge::messages::{FOUR, Proposal, pre_prepares};

/// The replica that receives the messages of most scripts. It leads views 2 and 6.
const SUBJECT: u64 = 2;

/// Returns a script in which a new [`SUBJECT`] takes the steps of all `parts`.
fn on_subject(parts: &[&[Step]]) -> Vec<Step> {
    let mut script = vec![FOUR.create(SUBJECT)];
    script.extend(parts.concat());
    script
}

/// Returns the step that delivers `proposal` from the primary of its view.
fn proposed(proposal: Proposal) -> Step {
    FOUR.deliver(proposal)
}

/// Returns the steps with which the subject prepares a `proposal` of replica 0 or 1.
fn until_prepared(proposal: Proposal) -> [Step; 2] {
    [proposed(proposal), proposal.prepare_from(3)]
}

/// Returns the votes with which the subject executes a `proposal` of replica 0 or 1. The log is
/// read before and after the deciding vote.
fn finish(proposal: Proposal) -> [Step; 5] {
    [
        proposal.prepare_from(3),
        proposal.commit_from(0),
        executed(),
        proposal.commit_from(3),
        executed(),
    ]
}

/// Returns a valid dossier in which `signer` requests `view`.
fn dossier(view: u64, signer: u64, prepared: &[Proposal]) -> Vec<Message> {
    FOUR.dossier(view, signer, prepared, SUBJECT)
}

/// Returns the step that delivers a valid dossier in which `signer` requests `view`.
fn report(view: u64, signer: u64, prepared: &[Proposal]) -> Step {
    on_view_change(signer, dossier(view, signer, prepared))
}

/// Returns steps in which the subject, which is in view `current`, requests each view up to
/// `target` and receives its own dossier.
fn await_view(current: u64, target: u64) -> Vec<Step> {
    let mut steps = vec![request_view_change(); (target - current) as usize];
    steps.push(report(target, SUBJECT, &[]));
    steps
}

/// Returns a `NewView` in which replica 3 proves that it has `prepared` these proposals, and which
/// numbers the `carried` requests from 1.
fn new_view(view: u64, prepared: &[Proposal], carried: &[RequestId]) -> Step {
    let dossiers = [dossier(view, 0, &[]), dossier(view, 1, &[]), dossier(view, 3, prepared)];
    on_new_view(FOUR.primary(view), view, dossiers.concat(), pre_prepares(view, carried))
}
