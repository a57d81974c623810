//! The lists of present members that the manager's subscribers receive.

use std::collections::BTreeMap;

use ex15_protocol::{Notification, Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

use crate::judge::histories::{bully_manager, life_cycle, membership_event, outage};
use crate::judge::model::{Call, Model, determined_calls};
use crate::judge::{check_fixed, progress, with_queries};

/// A subscriber's read of its receiver.
struct Read<'a> {
    call: Call<'a>,
    notification: &'a Notification,
    /// The model at the subscriber's previous read or its subscription, if there was one.
    previous: Option<Model>,
}

/// Returns the reads of all subscribers, as far as the statement determines the members.
fn reads<'a>(case: &Case<'a, Script>) -> Vec<Read<'a>> {
    let mut model_at_last_read = BTreeMap::<Slot, Model>::new();

    let mut reads = Vec::new();
    for call in determined_calls(case) {
        let (Step::subscribe { slot } | Step::read_receiver { slot }) = call.step else {
            continue;
        };
        let previous = model_at_last_read.insert(*slot, call.model.clone());

        if let Response::read_receiver(notification) = call.response {
            reads.push(Read {
                call,
                notification,
                previous,
            });
        }
    }
    reads
}

/// Requires that `notification` lists the local node after `join`, and not after `leave`.
pub fn require_local_node_listed_while_joined(call: &Call<'_>, notification: &Notification) -> Result<(), Violation> {
    let local_id = call.model.local_id;
    let is_listed = notification.members.contains(&local_id);

    match call.model.has_joined {
        Some(true) if !is_listed => Err(call.violation(format!("{local_id} has joined: subscribers see it"))),
        Some(false) if is_listed => Err(call.violation(format!("{local_id} has left: subscribers do not see it"))),
        _ => Ok(()),
    }
}

/// Returns whether the present members certainly differ between two states of the model.
fn has_membership_changed(before: &Model, after: &Model) -> bool {
    // The local node may be present before its first `join`.
    let has_local_node_changed = before.has_joined.is_some() && before.has_joined != after.has_joined;
    has_local_node_changed || before.present_others() != after.present_others()
}

/// The property that each read shows the present members, and is marked as changed if the members
/// differ from those at the previous read.
fn misses_no_change(case: &Case<'_, Script>) -> Result<(), Violation> {
    for read in reads(case) {
        let model = &read.call.model;
        let mut listed_others = read.notification.members.clone();
        listed_others.retain(|id| *id != model.local_id);

        let present_others = model.present_others();
        let expected = format!("the members besides {} are {present_others:?}", model.local_id);
        ensure!(listed_others == present_others, read.call.violation(expected));
        require_local_node_listed_while_joined(&read.call, read.notification)?;

        if let Some(previous) = &read.previous
            && has_membership_changed(previous, model)
        {
            ensure!(read.notification.has_changed, read.call.violation("has_changed: true"));
        }
    }
    Ok(())
}

/// The property that a read is not marked as changed if nothing has happened to the membership
/// since the previous read.
fn invents_no_change(case: &Case<'_, Script>) -> Result<(), Violation> {
    for read in reads(case) {
        if let Some(previous) = &read.previous
            && previous.changes == read.call.model.changes
        {
            ensure!(
                !read.notification.has_changed,
                read.call.violation("has_changed: false")
            );
        }
    }
    Ok(())
}

/// Generates membership changes, after each of which the same subscriber reads its receiver.
fn changes_with_reads() -> impl Strategy<Value = Vec<Step>> {
    let subscriber = || 0..2_u8;
    let event = prop_oneof![
        4 => membership_event(),
        2 => outage(1),
        1 => Just(vec![check()]),
        1 => subscriber().prop_map(|slot| vec![subscribe(slot)]),
        3 => subscriber().prop_map(|slot| vec![read_receiver(slot)]),
    ];

    (vec(event, 2..8), subscriber()).prop_map(|(events, reader)| {
        let mut script = vec![bully_manager(), join(), subscribe(reader)];
        script.extend(with_queries(events, &[read_receiver(reader)]));
        script
    })
}

fn fixed_scripts() -> [Vec<Step>; 2] {
    let some_state_change_is_mishandled = life_cycle(read_receiver(0));

    let more_than_64_members = (6..72).collect();
    let list_is_lost_without_subscribers = vec![
        bully_manager(),
        join(),
        beat_regularly(more_than_64_members, 1),
        read_receiver(0),
        beat(6),
        read_receiver(0),
    ];
    [some_state_change_is_mishandled, list_is_lost_without_subscribers]
}

/// R11, R15: every subscriber sees the present members and is notified of each change.
pub fn subscribers_see_each_change(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(48)
        .forall(changes_with_reads(), misses_no_change)
        .and_then(|| check_fixed(property, &fixed_scripts(), misses_no_change))
}

/// R11, R15: a heartbeat or a check that changes nothing does not notify subscribers.
pub fn subscribers_are_not_notified_without_a_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.cases(48).forall(changes_with_reads(), invents_no_change);
    property
        .require_progress(verdict, progress::subscriber_is_notified())
        .and_then(|| check_fixed(property, &fixed_scripts(), invents_no_change))
}
