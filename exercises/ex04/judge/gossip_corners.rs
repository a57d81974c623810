//! The corners of retransmissions and departures.

use std::collections::BTreeSet;

use ex04_protocol::State::{Alive, Left, Suspect};
use ex04_protocol::{Config, Peer, SELF, Script, Step, steps::*};
use judge::generators::sizes;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};

use crate::judge::cluster::waits_end_within;
use crate::judge::corners::{FEW, MANY, play_corners};
use crate::judge::gossip::{GRACE_ROUNDS, require_gossip, stays_within, stays_within_fanout};
use crate::judge::messages::{alive, gossiped, publish, report, update};
use crate::judge::scenario::Scenario;
use crate::judge::{P1, P2, P3, P4};

/// The largest setting, and the most updates about one peer.
const LARGEST: Peer = 65;

/// R11: gossip keeps to any `fanout` and `max_piggyback`, and omits none of many updates.
pub fn gossip_handles_many_updates_and_any_limit(property: &mut PropertyRunner<Script>) -> Verdict {
    let accusation = report(SELF, Suspect, 0);
    let own_updates_are_extra = stays_within(1, [sync(alive(P1..=P4)), accusation, publish("k", "v"), pass(2)]);

    let mut scenarios = vec![
        own_updates_are_extra,
        stays_within_fanout(4, 0),
        stays_within_fanout(FEW, 1),
    ];
    for limit in sizes(LARGEST) {
        scenarios.push(stays_within(
            limit,
            [sync(alive(P1..=2 * limit)), report(P2, Alive, 1), pass(1)],
        ));
        scenarios.push(stays_within_fanout(limit + 3, limit));
    }

    let news = update(P2, Alive, 1);
    let sync_is_not_passed_on =
        Scenario::with_optional_timers(4, |_| ()).then([pass(2), sync(vec![news]), pass(GRACE_ROUNDS)]);

    play_corners(property, scenarios)
        .and_then(|| {
            property.corners(|property| {
                property.every(shrink::never([sync_is_not_passed_on.into_steps()]), |case| {
                    require_gossip(case, news)
                })
            })
        })
        .and_then(|| retransmission_corners(property))
}

/// Helper: checks that many updates, and the last of many updates about one peer, are gossiped.
pub fn retransmission_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    let count_is_not_reset = |count: u16| {
        let mut scenario = Scenario::with_optional_timers(3, |_| ());
        for incarnation in 1..=u64::from(count) {
            scenario = scenario.then([pass(1), report(P2, Alive, incarnation)]);
        }
        scenario.then([pass(GRACE_ROUNDS)]).into_steps()
    };

    property
        .sizes(LARGEST, count_is_not_reset, gossips_the_last_message)
        .and_then(|| property.burst(FEW, MANY, queue_is_bounded, gossips_the_last_message))
}

/// Returns a script in which one `Gossip` brings `count` new members, which all fit into the next.
fn queue_is_bounded(count: Peer) -> Vec<Step> {
    let scenario = Scenario::with_optional_timers(3, |config| {
        config.piggyback = 2 * count;
        config.fanout = 1;
    });
    scenario
        .then([pass(2), gossip(P1, alive(P4..=P3 + count)), pass(GRACE_ROUNDS)])
        .into_steps()
}

/// Checks that each update of the last `Gossip` that has arrived is passed on.
fn gossips_the_last_message(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut sent = BTreeSet::new();
    let mut has_ticked = false;
    for (_, step, response) in case.steps().rev() {
        sent.extend(gossiped(response));
        has_ticked |= matches!(step, Step::pass { .. });

        let Step::gossip { updates, .. } = step else { continue };
        let last_step = case.steps().count() - 1;
        for expected in updates {
            let peer = expected.peer;
            // The rounds are missing if they have panicked, which another check reports.
            ensure!(
                !has_ticked || sent.contains(expected),
                Violation::new(
                    last_step,
                    format!("a Gossip with {expected:?}"),
                    format!("no Gossip about p{peer}")
                )
            );
        }
        break;
    }
    Ok(())
}

/// R13: the only peer of a member that leaves knows at once, whatever the member's incarnation.
pub fn leave_is_heard_at_any_incarnation(property: &mut PropertyRunner<Script>) -> Verdict {
    let left_is_outdated = |refutations: u16| {
        let mut script = vec![cluster(2, Config::default())];
        script.extend(vec![accuse(P1); usize::from(refutations)]);
        script.extend([
            publish_all(P1, vec![("k".to_owned(), "v".to_owned())]),
            depart(P1),
            until(P1, Left),
        ]);
        script
    };
    property.sizes(FEW, left_is_outdated, |case| waits_end_within(case, |_| 0))
}
