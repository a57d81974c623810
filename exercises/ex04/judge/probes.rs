//! Direct probes: answering them, choosing their targets, and ending them.

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::{Action, INTERVAL, Peer, Request, Response, SELF, Script, TIMEOUTS_PER_INTERVAL, name, steps::*};
use judge::{PropertyRunner, Verdict, generators::boundary_values};

use crate::judge::bounds::probe_cycle;
use crate::judge::messages::{actions, alive, all_in, is_change, ping, ping_req, report, silence, update};
use crate::judge::progress::some_effect;
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P1, P2, P3, P4, P5, P9, PAST_A_WORD, UPPERCASE, WITH_PUNCTUATION};

/// R9: a `Ping` is answered at its source address with an `Ack` that has the same `seq`.
pub fn a_ping_is_acknowledged(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut unknown_sender_is_ignored = Scenario::with_peers(0);
    for seq in boundary_values(0..=u64::MAX) {
        let ack = Action::Ack {
            to: P1,
            seq,
            from: SELF,
        };
        unknown_sender_is_ignored = unknown_sender_is_ignored.emits(ping(P1, seq), [ack]);
    }

    let mut scenarios = vec![unknown_sender_is_ignored];
    for state in [Alive, Suspect, Dead, Left] {
        // p2 pings from the address of p9, with falling and repeated numbers.
        let mut ack_depends_on_the_record = Scenario::with_peers(2).then([report(P2, state, 0)]);
        for seq in [u64::MAX, 7, 7, 0] {
            let from_new_address = receive(P9, Request::Ping { from: P2, seq });
            let ack = Action::Ack {
                to: P9,
                seq,
                from: SELF,
            };
            ack_depends_on_the_record = ack_depends_on_the_record.emits(from_new_address, [ack]);
        }
        scenarios.push(ack_depends_on_the_record);
    }
    play(property, scenarios)
}

/// R10: each member is probed at least once in 2n ticks.
pub fn every_member_is_probed_within_2n_ticks(property: &mut PropertyRunner<Script>) -> Verdict {
    const CYCLES: usize = 3;

    let mut scenarios = Vec::new();
    for peers in 1..10 {
        let mut targets_are_random = Scenario::with_peers(peers);
        for _ in 0..CYCLES {
            targets_are_random = then_probes_all(targets_are_random, peers);
        }
        scenarios.push(targets_are_random);
    }

    let membership_changes = Scenario::configured(4, |config| config.suspicion = 30).then([
        pass(2),
        silence(P2),
        report(P2, Suspect, 0),
        report(P3, Dead, 0),
        report(P4, Left, 0),
        pass(5),
        report(P3, Alive, 1),
        report(P4, Alive, 1),
        sync_request(P5),
    ]);
    let probe_order_is_not_updated = then_probes_all(membership_changes, P5);

    // Little gossip keeps the responses short.
    let large_cluster = Scenario::configured(PAST_A_WORD, |config| {
        config.fanout = 1;
        config.piggyback = PAST_A_WORD;
    });
    let probe_order_is_truncated = then_probes_all(large_cluster, PAST_A_WORD);

    scenarios.extend([probe_order_is_not_updated, probe_order_is_truncated]);
    play(property, scenarios)
}

/// Extends `scenario` by 2n rounds, in which p1 to p`peers` must each get a `Ping`.
fn then_probes_all(scenario: Scenario, peers: Peer) -> Scenario {
    scenario.emits(pass(probe_cycle(peers + 1)), (1..=peers).map(Action::Ping))
}

/// R10: each tick probes an `Alive` or `Suspect` member and requests its `probe_timeout` timer.
pub fn tick_probes_a_live_member_and_sets_its_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scenarios = Vec::new();
    for (peers, deaths) in [(3, 1), (3, 2), (5, 1), (5, 4), (7, 2), (7, 5)] {
        for rounds_before in 0..6 {
            scenarios.push(tick_is_spent_on_a_dead_member(peers, deaths, rounds_before));
        }
    }

    for (peer, interval) in [(P1, 50), (UPPERCASE, INTERVAL), (WITH_PUNCTUATION, 400_500)] {
        let timer_name = format!("probe_timeout_{}", name(peer));
        let timer_has_another_name_or_delay = Scenario::configured(0, |config| config.interval = interval)
            .then([sync(alive([peer])), pass(2), silence(peer), tick()])
            .returns(
                timer(timer_name),
                Response::timer(Some(interval / TIMEOUTS_PER_INTERVAL)),
            );
        scenarios.push(timer_has_another_name_or_delay);
    }
    play(property, scenarios)
}

/// Returns a scenario in which `deaths` of `peers` peers die after `rounds_before` rounds. Each
/// later tick must still probe a survivor.
fn tick_is_spent_on_a_dead_member(peers: Peer, deaths: Peer, rounds_before: u16) -> Scenario {
    let victims = P2..P2 + deaths;
    let survivors: Vec<Peer> = (1..=peers).filter(|peer| !victims.contains(peer)).collect();
    let news = sync([alive([P1]), all_in(Dead, victims)].concat());
    let expected = format!("a Ping to one of the live peers {survivors:?}");

    let mut scenario = Scenario::with_peers(peers).then([pass(rounds_before), news]);
    for _ in 0..peers {
        let survivors = survivors.clone();
        scenario = scenario.expect(pass(1), &expected, move |response| pings_any(response, &survivors));
    }
    scenario
}

/// Returns whether `response` sends a `Ping` to any of the `peers`.
fn pings_any(response: &Response, peers: &[Peer]) -> bool {
    peers
        .iter()
        .any(|peer| actions(response).contains(&Action::Ping(*peer)))
}

/// R11: a member that answers every probe is never suspected.
pub fn responsive_member_is_never_suspected(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scenarios = Vec::new();
    for peers in 1..8 {
        let mut ack_does_not_end_the_probe = Scenario::with_peers(peers);
        for _ in 0..3 * peers + 6 {
            ack_does_not_end_the_probe = ack_does_not_end_the_probe
                .then([pass(1)])
                .lists_exactly(alive(1..=peers));
        }
        scenarios.push(ack_does_not_end_the_probe);
    }

    scenarios.extend(timely_ack_is_missed());
    play(property, scenarios)
}

/// Returns scenarios in which p1 answers every probe, but a member may fail to match an `Ack`.
pub fn timely_ack_is_missed() -> Vec<Scenario> {
    /// More probes than a byte can number.
    const MANY_ROUNDS: u16 = 300;
    let seq_wraps = Scenario::with_peers(1).never(pass(MANY_ROUNDS), "p1 stays Alive", is_change);

    // The request has the `seq` that most members give to their second probe.
    let request = receive(P9, Request::PingReq(ping_req(P9, P1, 2)));
    let own_ack_is_taken_for_a_relayed_ack = Scenario::with_peers(1)
        .then([pass(1), request, tick(), wait(INTERVAL)])
        .lists(update(P1, Alive, 0));

    vec![seq_wraps, own_ack_is_taken_for_a_relayed_ack]
}

/// R17: a member that has left no longer probes.
pub fn member_stops_probing_after_leave(property: &mut PropertyRunner<Script>) -> Verdict {
    const NO_PING: &str = "no Ping after leave()";
    let is_ping = |action: &Action| matches!(action, Action::Ping(_));

    let mut scenarios = Vec::new();
    for peers in 1..5 {
        let tick_still_probes = Scenario::with_peers(peers)
            .then([leave()])
            .never(pass(6), NO_PING, is_ping);
        scenarios.push(tick_still_probes);
    }

    let accusation_undoes_the_departure = Scenario::with_peers(2)
        .then([pass(2), leave(), report(SELF, Suspect, 9), report(SELF, Dead, 20)])
        .never(pass(40), NO_PING, is_ping);
    scenarios.push(accusation_undoes_the_departure);

    let verdict = play(property, scenarios);
    property.require_progress(verdict, some_effect(&[sync(alive(P1..=P3)), pass(1), leave()]))
}
