//! The retransmission of updates.

use std::collections::{BTreeMap, BTreeSet};

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::{Action, Answers, Peer, Response, SELF, Script, Step, Update, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};

use crate::judge::bounds::{detection_bound, gossip_bound, log2};
use crate::judge::messages::{actions, alive, gossiped, record, report, silence, update};
use crate::judge::progress::some_effect;
use crate::judge::scenario::{Scenario, gossips_at_least, play};
use crate::judge::{P1, P2, P3, P4, P5, P7, P9};

/// R15: a gossip has at most `max_piggyback` updates.
pub fn gossip_has_at_most_max_piggyback_updates(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scenarios = Vec::new();
    for limit in 1..8 {
        for peers in [10, 39] {
            let newer_updates = (1..=peers).map(|peer| update(peer, Alive, 1)).collect();
            let queue_is_sent_whole = stays_within(limit, [sync(alive(1..=peers)), gossip(P1, newer_updates), pass(6)]);
            scenarios.push(queue_is_sent_whole);
        }
    }

    let own_update_is_not_counted = stays_within(2, [sync(alive(1..=6)), report(SELF, Suspect, 0), pass(3)]);
    scenarios.push(own_update_is_not_counted);

    let verdict = play(property, scenarios);
    property.require_progress(
        verdict,
        some_effect(&[sync(alive(P1..=P3)), report(P2, Alive, 1), pass(1)]),
    )
}

/// Returns a scenario in which `max_piggyback` is `limit`, and none of the `steps` may send a longer
/// `Gossip`.
fn stays_within(limit: u16, steps: impl IntoIterator<Item = Step>) -> Scenario {
    let expected = format!("at most {limit} updates per Gossip");
    let is_too_long =
        move |action: &Action| matches!(action, Action::Gossip { updates, .. } if updates.len() > usize::from(limit));

    let mut scenario = Scenario::configured(0, |config| config.piggyback = limit);
    for step in steps {
        scenario = scenario.never(step, &expected, is_too_long);
    }
    scenario
}

/// R15: an update that is applied is sent to `fanout` random members in at least log2 n ticks.
pub fn received_updates_are_retransmitted(property: &mut PropertyRunner<Script>) -> Verdict {
    /// Enough rounds for the gossip about the first peers to end.
    const QUIET_ROUNDS: u16 = 40;
    const LARGE_FANOUT: u16 = 6;
    const MANY_PEERS: Peer = 64;

    let mut scenarios = Vec::new();
    for peers in 2..9 {
        let has_heard = Scenario::with_peers(peers).then([pass(QUIET_ROUNDS), report(P1, Alive, 1)]);
        let stops_too_soon = then_retransmits(has_heard, update(P1, Alive, 1), peers);
        scenarios.push(stops_too_soon);
    }
    scenarios.extend(second_update_is_not_queued());

    let full_record = record(update(P2, Alive, 1), P2, &[("a", "1"), ("b", "2")]);
    let metadata_is_not_passed_on = Scenario::with_peers(4)
        .then([gossip_record(full_record.clone()), pass(1)])
        .returns(last_sent(P2), Response::last_sent(Some(full_record)));

    let reaches_enough = |response: &Response| gossip_receivers(response).len() >= usize::from(LARGE_FANOUT);
    let fanout_is_ignored = Scenario::configured(9, |config| config.fanout = LARGE_FANOUT)
        .then([report(P2, Alive, 1)])
        .expect(
            pass(1),
            &format!("a Gossip to {LARGE_FANOUT} distinct members"),
            reaches_enough,
        );

    let large_cluster = Scenario::configured(MANY_PEERS, |config| config.piggyback = 256).then([report(P9, Alive, 1)]);
    let count_ignores_the_cluster_size = then_retransmits(large_cluster, update(P9, Alive, 1), MANY_PEERS);

    scenarios.extend([
        metadata_is_not_passed_on,
        fanout_is_ignored,
        count_ignores_the_cluster_size,
    ]);
    play(property, scenarios)
}

/// Extends `scenario`, whose member has `peers` peers: each of the next log2 n ticks must gossip
/// `update`.
fn then_retransmits(mut scenario: Scenario, update: Update, peers: Peer) -> Scenario {
    for _ in 0..log2(peers + 1) {
        scenario = scenario.gossips(pass(1), update);
    }
    scenario
}

/// Returns the peers to which `response` sends a `Gossip`.
fn gossip_receivers(response: &Response) -> BTreeSet<Peer> {
    let mut receivers = BTreeSet::new();
    for action in actions(response) {
        if let Action::Gossip { to, .. } = action {
            receivers.insert(*to);
        }
    }
    receivers
}

/// Returns scenarios in which each kind of update arrives, in a `Gossip` or a `Sync`, while an older
/// update about p2 is still queued.
fn second_update_is_not_queued() -> Vec<Scenario> {
    const PEERS: Peer = 5;
    let winners = [
        update(P2, Alive, 2),
        update(P2, Suspect, 1),
        update(P2, Dead, 1),
        update(P2, Left, 1),
        update(P7, Alive, 0),
    ];

    let mut scenarios = Vec::new();
    for winner in winners {
        // An `Ack` may lift a suspicion, so a suspect must not answer.
        let answers = if winner.state == Suspect {
            Answers::Never
        } else {
            Answers::Always
        };

        for delivery in [gossip(P1, vec![winner]), sync(vec![update(P1, Alive, 0), winner])] {
            let has_heard = Scenario::configured(PEERS, |config| config.suspicion = 9)
                .then([pass(2), report(P2, Alive, 1), pass(2)])
                .then([behave(P2, answers), delivery]);
            scenarios.push(then_retransmits(has_heard, winner, PEERS));
        }
    }
    scenarios
}

/// R15: a member retransmits its own decisions and refutations.
pub fn own_suspicions_and_refutations_are_retransmitted(property: &mut PropertyRunner<Script>) -> Verdict {
    let gossips_both_decisions = |response: &Response| {
        gossips_at_least(response, update(P1, Suspect, 0)) && gossips_at_least(response, update(P1, Dead, 0))
    };

    let mut scenarios = Vec::new();
    for peers in 2..6 {
        let decision_is_not_queued = Scenario::with_peers(peers).then([silence(P1)]).expect(
            pass(detection_bound(peers + 1)),
            "a Gossip in which p1 is Suspect, and a Gossip in which p1 is Dead",
            gossips_both_decisions,
        );
        let refutation_is_not_queued = Scenario::with_peers(peers)
            .then([report(SELF, Suspect, 0)])
            .gossips(pass(4), update(SELF, Alive, 0));
        scenarios.extend([decision_is_not_queued, refutation_is_not_queued]);
    }

    let mut second_refutation_keeps_the_old_count = Scenario::with_peers(P5).then([pass(4)]);
    for incarnation in [0, 900] {
        let accused = second_refutation_keeps_the_old_count.then([report(SELF, Suspect, incarnation)]);
        second_refutation_keeps_the_old_count = then_retransmits(accused, update(SELF, Alive, incarnation + 1), P5);
    }
    scenarios.push(second_refutation_keeps_the_old_count);

    play(property, scenarios)
}

/// R15: an update is sent in at most 4 log2 n + 4 ticks.
pub fn retransmissions_of_an_update_are_bounded(property: &mut PropertyRunner<Script>) -> Verdict {
    /// Three times the bound for the largest of these clusters.
    const ROUNDS: usize = 60;

    let mut scripts = Vec::new();
    for peers in 2..12 {
        let mut script = vec![sync(alive(1..=peers))];
        script.extend(vec![pass(1); ROUNDS]);
        scripts.push(script);
    }

    let verdict = property.every(shrink::never(scripts), stops_retransmitting_in_time);
    property
        .require_progress(verdict, some_effect(&[sync(alive(P1..=P3)), pass(1)]))
        .and_then(|| play(property, vec![duplicate_restarts_the_count()]))
}

/// Checks that no update is gossiped in more rounds than R15 allows. The script's `Sync` introduces
/// all peers, and each `pass` is one round.
fn stops_retransmitting_in_time(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut bound = 0;
    let mut rounds_by_update = BTreeMap::<Update, u16>::new();

    for (at, step, response) in case.steps() {
        if let Step::sync { updates } = step {
            bound = gossip_bound(updates.len() as u16 + 1);
            continue;
        }

        for update in BTreeSet::from_iter(gossiped(response)) {
            let rounds = rounds_by_update.entry(update).or_default();
            *rounds += 1;
            ensure!(
                *rounds <= bound,
                Violation::new(
                    at,
                    format!("{update:?} is sent in at most {bound} ticks"),
                    format!("it is sent in {rounds} ticks")
                )
            );
        }
    }
    Ok(())
}

/// Returns a scenario in which updates of every kind must expire, although duplicates keep arriving.
fn duplicate_restarts_the_count() -> Scenario {
    const PEERS: Peer = 4;
    let rounds = gossip_bound(PEERS + 1) + 1;

    let mut scenario = Scenario::with_peers(PEERS).then([report(P3, Dead, 0), report(P4, Left, 0)]);
    for _ in 0..rounds {
        let duplicates = gossip(P1, vec![update(P2, Alive, 1), update(SELF, Suspect, 0)]);
        scenario = scenario.then([duplicates, pass(1)]);
    }

    let carries_updates = |action: &Action| matches!(action, Action::Gossip { updates, .. } if !updates.is_empty());
    scenario.never(
        pass(2),
        &format!("no update is still sent after {rounds} ticks"),
        carries_updates,
    )
}
