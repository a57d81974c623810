//! Generates schedules of a cluster: successive proposals, mixed with the steps of rivals and with
//! late messages.
//!
//! A broadcast reaches any subset of the acceptors, which also covers a crash in its middle.

use ex12_protocol::{AcceptorSet, LEARNERS, PROPOSERS, RoleIndex, Step, steps::*};
use proptest::{collection::vec, prelude::*};

use super::{acceptor_subsets, bare_majority};

/// The learner that hears of acceptances only through `notify` and `stabilize`.
const LATE_LEARNER: RoleIndex = LEARNERS - 1;

/// Generates a schedule of three to five acceptors, at whose end one proposer is left alone with a
/// bare majority. That proposer gets a value chosen, which shows the harm of earlier mistakes.
pub fn settling_schedules() -> impl Strategy<Value = Vec<Step>> {
    (3..=5_usize).prop_flat_map(settling_schedules_of)
}

fn settling_schedules_of(total: usize) -> impl Strategy<Value = Vec<Step>> {
    let last_majority = sets_of_size(total, bare_majority(total));

    (schedules(total), 0..PROPOSERS, last_majority).prop_map(|(mut script, proposer, reach)| {
        script.push(stabilize(proposer, reach));
        script
    })
}

/// Generates a cluster of `total` acceptors, and several attempts to get a value chosen.
fn schedules(total: usize) -> impl Strategy<Value = Vec<Step>> {
    let attempt = (0..PROPOSERS).prop_flat_map(move |proposer| attempts(total, proposer));

    vec(attempt, 3..=7).prop_map(move |attempts| {
        let mut script = vec![cluster(total)];
        script.extend(attempts.concat());
        script
    })
}

/// Generates a phase 1 of `proposer` and a few later events, most often its phase 2.
fn attempts(total: usize, proposer: RoleIndex) -> impl Strategy<Value = Vec<Step>> {
    let replying = prop_oneof![3 => Just(AcceptorSet::MAX), 2 => any::<AcceptorSet>()];
    let later_events = vec(events_after_campaign(total, proposer), 1..=4);

    (reached_sets(total), replying, later_events).prop_map(move |(reach, back, later_events)| {
        let mut steps = vec![campaign(proposer, reach, back)];
        steps.extend(later_events);
        steps
    })
}

/// Generates an offer or a late delivery, more often for the proposer that has campaigned `latest`.
fn events_after_campaign(total: usize, latest: RoleIndex) -> impl Strategy<Value = Step> {
    let links = || (0..PROPOSERS, 0..total);
    prop_oneof![
        4 => reached_sets(total).prop_map(move |reach| offer(latest, reach)),
        6 => sets_of_size(total, 1).prop_map(move |reach| offer(latest, reach)),
        3 => (0..PROPOSERS, reached_sets(total)).prop_map(|(proposer, reach)| offer(proposer, reach)),
        2 => (0..total).prop_map(move |acceptor| replies_arrive(latest, acceptor)),
        2 => links().prop_map(|(proposer, acceptor)| replies_arrive(proposer, acceptor)),
        2 => links().prop_map(|(proposer, acceptor)| offers_arrive(proposer, acceptor)),
        1 => links().prop_map(|(proposer, acceptor)| prepares_arrive(proposer, acceptor)),
        2 => (0..total).prop_map(|acceptor| notify(LATE_LEARNER, acceptor)),
    ]
}

/// Generates the acceptors that a broadcast reaches, most often a bare majority. Such majorities
/// overlap least, which exposes mistakes.
fn reached_sets(total: usize) -> impl Strategy<Value = AcceptorSet> {
    let all: AcceptorSet = (1 << total) - 1;
    prop_oneof![1 => Just(all), 1 => 0..=all, 4 => sets_of_size(total, bare_majority(total))]
}

/// Generates a set with `size` of the `total` acceptors.
fn sets_of_size(total: usize, size: usize) -> impl Strategy<Value = AcceptorSet> {
    acceptor_subsets(total, size..=size).prop_map(|acceptors| set_of(&acceptors))
}

/// Returns the set in which the bit of each of these `acceptors` is 1.
pub fn set_of(acceptors: &[RoleIndex]) -> AcceptorSet {
    let mut set = 0;
    for acceptor in acceptors {
        set |= 1 << acceptor;
    }
    set
}
