//! The corners of joining, of the views, of notifications and of forgetting.

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::{FIRST_IPV6_PEER, Peer, Response, SHORT_INTERVAL, Script, Step, Update, steps::*};
use judge::generators::sizes;
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};

use crate::judge::corners::{FEW, MANY, id_groups, play_corners};
use crate::judge::joining::{newcomer_asks, require_sync, sync_corners, syncs_the_initial_peers};
use crate::judge::messages::{alive, all_in, report, silence, update};
use crate::judge::notifications::reports_each_change_once;
use crate::judge::scenario::Scenario;
use crate::judge::views::queries_agree_with_the_list;
use crate::judge::{P1, P2, P3, P4, P5};

/// R1: `bootstrap` asks any number of seeds, and each `Sync` has the current record of every member.
pub fn joining_handles_many_seeds_and_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let asks =
        |scenario: Scenario, seeds: Vec<Peer>| scenario.returns(bootstrap(seeds.clone()), Response::bootstrap(seeds));

    let mut scenarios = Vec::new();
    for count in sizes(FEW) {
        scenarios.push(asks(Scenario::default(), (P1..=count).collect()));
    }

    let has_asked = asks(Scenario::default(), vec![P1, FIRST_IPV6_PEER]);
    let second_attempt_is_skipped = asks(has_asked, vec![P1, P2, FIRST_IPV6_PEER]);
    let known_seed_is_skipped = asks(Scenario::with_peers(2), vec![P2, P3]);
    scenarios.extend([
        asks(Scenario::default(), Vec::new()),
        second_attempt_is_skipped,
        known_seed_is_skipped,
    ]);

    let mut sync_is_outdated = vec![sync(alive(P1..=P5)), sync_request(P1)];
    for news in [
        update(P2, Alive, 1 << 32),
        update(P3, Suspect, 1),
        update(P4, Dead, 1),
        update(P5, Left, 1),
    ] {
        sync_is_outdated.extend([gossip(P1, vec![news]), members(), sync_request(P1)]);
    }

    let mut requests = Vec::from_iter(id_groups().into_iter().map(newcomer_asks));
    let second_request_is_ignored = vec![sync(alive([P1, P2])), sync_request(P3), sync_request(P3)];
    requests.push(second_request_is_ignored);

    play_corners(property, scenarios)
        .and_then(|| property.corners(|property| property.every(requests, syncs_the_initial_peers)))
        .and_then(|| {
            property.corners(|property| property.every(shrink::never([sync_is_outdated]), syncs_the_listed_members))
        })
        .and_then(|| sync_corners(property))
}

/// Checks that a `SyncRequest` is answered with the latest read of `all_members`.
fn syncs_the_listed_members(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut listed: &[Update] = &[];
    for (at, step, response) in case.steps() {
        match (step, response) {
            (_, Response::members(members)) => listed = members,
            (Step::sync_request { from }, _) => require_sync(at, response, *from, listed)?,
            _ => {}
        }
    }
    Ok(())
}

/// R3, R2, R12: views and notifications stay right with many members and changes, and with any
/// `dead_retention`.
pub fn views_and_notifications_handle_many_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let views_are_right =
        |case: &Case<'_, Script>| queries_agree_with_the_list(case).and_then(|()| reports_each_change_once(case));

    let ids_are_confused = |ids: Vec<String>| {
        let named = ids.len() as Peer - 1;
        let mut script = [vec![rename(ids)], many_changes(named)].concat();
        script.extend((P1..=named + 1).map(is_alive));
        script
    };

    let mut own_decision_is_not_counted = vec![sync(alive([P1])), silence(P1)];
    for _ in 0..8 {
        own_decision_is_not_counted.extend(read_views(P1));
        own_decision_is_not_counted.push(pass(1));
    }

    let mut repeated_change_is_not_reported = vec![sync(alive([P1, P2]))];
    for incarnation in 1..=17 {
        for state in [Alive, Suspect, Dead] {
            repeated_change_is_not_reported.push(report(P2, state, incarnation));
            repeated_change_is_not_reported.extend(read_views(P2));
        }
    }

    let mut scripts = Vec::from_iter(id_groups().into_iter().map(ids_are_confused));
    scripts.extend([own_decision_is_not_counted, repeated_change_is_not_reported]);

    property
        .corners(|property| property.every(shrink::never(scripts), views_are_right))
        .and_then(|| property.burst(FEW, MANY, many_changes, views_are_right))
        .and_then(|| {
            play_corners(
                property,
                vec![forgotten_members_leave_traces(0), forgotten_members_leave_traces(1)],
            )
        })
}

/// Returns the steps that read the members, and then each view.
fn read_views(peer: Peer) -> [Step; 4] {
    [members(), alive_members(), cluster_size(), is_alive(peer)]
}

/// Returns a script in which one message changes the states of most of `peers` peers.
fn many_changes(peers: Peer) -> Vec<Step> {
    let states = [Dead, Alive, Suspect, Left].into_iter().cycle();
    let changes = (P2..=peers).zip(states).map(|(peer, state)| update(peer, state, 1));

    let mut script = vec![sync(alive(P1..=peers))];
    script.extend(read_views(peers));
    script.push(gossip(P1, changes.collect()));
    script.extend(read_views(peers));
    script
}

/// Returns a scenario in which many peers are forgotten after `retention` intervals, and then one of
/// them joins again.
fn forgotten_members_leave_traces(retention: u16) -> Scenario {
    const PEERS: Peer = 18;

    Scenario::configured(PEERS, |config| {
        config.interval = SHORT_INTERVAL;
        config.retention = retention;

        // A member may keep the dead until it has gossiped their deaths, so these all fit into one `Gossip`.
        config.piggyback = 2 * PEERS;
    })
    .then([gossip(P1, all_in(Dead, P2..=PEERS)), pass(32)])
    .returns(members(), Response::members(alive([P1])))
    .then([report(P2, Alive, 1)])
    .lists(update(P2, Alive, 1))
}
