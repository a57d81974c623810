//! The critical checks of whole clusters. They set no bound on time.

use ex04_protocol::{Config, Peer, Response, Script, State, Step, Wait, roomy_config, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::bursts::{late_arrival, sync_names_every_member};
use crate::judge::cluster::{SIZES, awaited_outcome, cluster_size, describe_wait};
use crate::judge::progress::some_effect;

/// Enough rounds for a small cluster to stop retransmitting an update.
const QUIET_ROUNDS: u16 = 16;

/// R18: no member is suspected in a cluster without message loss.
pub fn no_member_is_suspected_without_message_loss(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts =
        (select(&SIZES), 10..40_u16).prop_map(|(size, rounds)| vec![cluster(size, Config::default()), run(rounds)]);
    let verdict = property.cases(8).forall(scripts, all_stay_alive);

    let members_meet = [cluster(2, Config::default()), until(1, State::Alive)];
    property.require_progress(verdict, some_effect(&members_meet))
}

/// Checks that no `run` step has seen a record other than `Alive`.
fn all_stay_alive(case: &Case<'_, Script>) -> Result<(), Violation> {
    if cluster_size(case).is_none() {
        return Ok(());
    }

    for (at, _, response) in case.steps() {
        if let Response::run(Some(record)) = response
            && let Some(state) = record.state
        {
            let actual = format!("p{} lists p{} as {state:?}", record.observer, record.subject);
            return Err(Violation::new(at, "every member stays Alive", actual));
        }
    }
    Ok(())
}

/// R18: without message loss, all members eventually learn of every arrival, metadata change and
/// failure.
pub fn cluster_views_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    let arrivals_are_not_gossiped = vec![seeded(9), until_met()];
    // The source of an update reaches too few of these members by itself.
    let updates_are_not_passed_on = vec![cluster(33, roomy_config(33)), spread(17), run(1), spread(3)];
    let fixed = [arrivals_are_not_gossiped, updates_are_not_passed_on];

    property
        .cases(16)
        .forall(cluster_histories(), every_wait_ends)
        .and_then(|| property.every(shrink::never(fixed), every_wait_ends))
        .and_then(|| property.burst(&late_arrival(), sync_names_every_member))
}

/// Generates the history of a cluster that grows to 4 or 5 members: metadata changes, a late
/// arrival, and then changes and failures. p0 and p1 keep running.
///
/// No member fails before the arrival, because the statement leaves an unknown dead member open.
fn cluster_histories() -> impl Strategy<Value = Vec<Step>> {
    let founders = 3..=4_u16;
    let seed = 0..=1_u16;
    let earlier_events = vec(change_or_pause(), 0..3);
    let later_events = vec(prop_oneof![2 => change_or_pause(), 1 => failure()], 2..6);

    (founders, earlier_events, seed, later_events).prop_map(|(founders, earlier_events, seed, later_events)| {
        let newcomer: Peer = founders;

        let mut script = vec![cluster(founders, Config::default())];
        script.extend(earlier_events.concat());
        script.extend([join(seed), until_met(), spread(newcomer)]);
        script.extend(later_events.concat());
        script.push(until_met());
        script
    })
}

/// Generates a metadata change of p0 or p1, or a pause after which all gossip is over.
fn change_or_pause() -> impl Strategy<Value = Vec<Step>> {
    prop_oneof![
        3 => (0..=1_u16).prop_map(|member| vec![run(1), spread(member)]),
        1 => Just(vec![run(QUIET_ROUNDS)]),
    ]
}

/// Generates the failure of p2, of p3 or of both at once, and the wait for its detection.
fn failure() -> impl Strategy<Value = Vec<Step>> {
    select(vec![vec![2], vec![3], vec![2, 3]]).prop_map(|members| {
        let mut steps: Vec<Step> = members.iter().copied().map(kill).collect();
        for member in members {
            steps.push(until(member, State::Dead));
        }
        steps
    })
}

/// Checks that each wait has ended, however late.
fn every_wait_ends(case: &Case<'_, Script>) -> Result<(), Violation> {
    if cluster_size(case).is_none() {
        return Ok(());
    }

    for (at, step, response) in case.steps() {
        if let Response::spread(wait) | Response::until(wait) | Response::until_met(wait) = response
            && matches!(wait, Wait::GaveUp(_))
            && let Some(outcome) = awaited_outcome(case, step)
        {
            return Err(Violation::new(at, outcome, describe_wait(*wait)));
        }
    }
    Ok(())
}
