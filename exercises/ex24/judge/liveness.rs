//! Liveness: the requests of an honest primary are executed.

use std::ops::Range;

use ex24_protocol::{Name, ReplicaId, Script, Step, TraitorMessage, Traitors, steps::*};
use judge::{PropertyRunner, Verdict, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::group::follow_the_primary;
use crate::judge::traitors::{ALL, HONEST, traitor_sends};

/// The IDs under which a traitor votes: those of the group of four, and some others.
const FORGED_IDS: Range<ReplicaId> = 0..9;

/// R15: all honest replicas execute an honest primary's requests although `f` replicas are silent.
pub fn requests_execute_despite_f_silent_replicas(property: &mut PropertyRunner<Script>) -> Verdict {
    let optional_delivery = vec(Just(deliver_all()), 0..=1);
    let scripts = (1..=2_u8, vec(optional_delivery, 1..=4)).prop_map(|(faults, batches)| {
        let mut script = vec![group(faults, Traitors::Last)];
        script.extend(propose_before_each(batches));
        script
    });

    property
        .cases(24)
        .forall(with_suffix(scripts, &[deliver_all()]), follow_the_primary)
}

/// R13, R15: requests are executed even if votes arrive before the `PrePrepare`.
pub fn requests_execute_despite_reordered_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let one_link = (select(&HONEST), select(&HONEST)).prop_map(|(from, to)| deliver(from, to));
    let scripts = requests_among(one_link);

    property
        .cases(128)
        .forall(with_suffix(scripts, &[deliver_all()]), follow_the_primary)
}

/// R15: each request is executed once even if messages are duplicated.
pub fn requests_execute_once_despite_duplicate_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let duplicates = (select(&HONEST), select(&HONEST)).prop_map(|(from, to)| replay(from, to));
    let scripts = requests_among(prop_oneof![3 => duplicates, 1 => Just(deliver_all())]);
    let ending = [replay(0, 1), replay(1, 2), deliver_all()];

    property
        .cases(64)
        .forall(with_suffix(scripts, &ending), follow_the_primary)
}

/// R15, R14: an honest primary's requests are executed even if a traitor votes for others, under
/// any ID.
pub fn requests_execute_despite_byzantine_votes(property: &mut PropertyRunner<Script>) -> Verdict {
    let kind = select(&[TraitorMessage::Prepare, TraitorMessage::Commit]);
    let name = prop_oneof![Just(Name::Own), FORGED_IDS.prop_map(Name::Of)];
    let vote = (kind, name, 1..=3_u64, 1..=8_u8)
        .prop_map(|(kind, name, seq, request_id)| traitor_sends(ALL, kind(name, 0, seq, request_id)));
    let scripts = requests_among(prop_oneof![5 => vote, 1 => Just(deliver_all())]);

    property
        .cases(96)
        .forall(with_suffix(scripts, &[deliver_all()]), follow_the_primary)
}

/// Generates one to three requests in a group of four, each followed by steps from `traffic`.
fn requests_among(traffic: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let batch = vec(traffic, 0..10);
    vec(batch, 1..=3).prop_map(propose_before_each)
}

/// Joins the `batches`, and lets replica 0 propose a new request before each batch.
fn propose_before_each(batches: Vec<Vec<Step>>) -> Vec<Step> {
    let mut script = Vec::new();
    for (request_id, batch) in (1..).zip(batches) {
        script.push(propose(0, request_id));
        script.extend(batch);
    }
    script
}
