//! Direct probes: answering them, choosing their targets, and ending them.

use ex04_protocol::State::{Alive, Dead};
use ex04_protocol::{Action, Peer, Response, SELF, Script, show_peers, steps::*};
use judge::{PropertyRunner, Verdict};

use crate::judge::bounds::probe_cycle;
use crate::judge::messages::{actions, all_in, ping, report, show_actions};
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P1, P2, P5};

/// R7: `handle_message` answers a `Ping` with an `Ack` that has the same `seq` and the member's own
/// name.
pub fn a_ping_is_acknowledged(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scenario = Scenario::with_peers(1);
    for seq in [1, 2, 42] {
        let ack = Action::Ack {
            to: P1,
            seq,
            from: SELF,
        };
        scenario = scenario.emits(ping(P1, seq), [ack]);
    }

    play(property, vec![scenario])
}

/// R16: `tick` probes each of the n members at least once in 2n calls.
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

    let membership_changes = Scenario::with_peers(4).then([pass(2), report(P5, Alive, 0)]);
    let probe_order_is_not_updated = then_probes_all(membership_changes, P5);
    scenarios.push(probe_order_is_not_updated);
    play(property, scenarios)
}

/// Extends `scenario` by 2n rounds, in which p1 to p`peers` must each get a `Ping`.
fn then_probes_all(scenario: Scenario, peers: Peer) -> Scenario {
    scenario.emits(pass(probe_cycle(peers + 1)), (1..=peers).map(Action::Ping))
}

/// R7: each `tick` probes another member that is `Alive` or `Suspect`.
pub fn tick_probes_a_live_member(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scenarios = Vec::new();
    for (peers, deaths) in [(3, 1), (3, 2), (5, 1), (5, 4), (7, 2), (7, 5)] {
        for rounds_before in 0..6 {
            scenarios.push(tick_is_spent_on_a_dead_member(peers, deaths, rounds_before));
        }
    }

    play(property, scenarios)
}

/// Returns a scenario in which `deaths` of `peers` peers die after `rounds_before` rounds. Each
/// later tick must still probe a survivor, and not the local member, whose record has come back.
fn tick_is_spent_on_a_dead_member(peers: Peer, deaths: Peer, rounds_before: u16) -> Scenario {
    let victims = P2..P2 + deaths;
    let survivors: Vec<Peer> = (1..=peers).filter(|peer| !victims.contains(peer)).collect();
    let news = gossip(P1, all_in(Dead, victims));
    let expected = format!("a Ping to one of the live peers {}", show_peers(survivors.clone()));
    let show = |response: &Response| show_actions(response, |action| matches!(action, Action::Ping(_)));

    let mut scenario =
        Scenario::with_optional_timers(peers, |_| ()).then([report(SELF, Alive, 0), pass(rounds_before), news]);
    for _ in 0..peers {
        let survivors = survivors.clone();
        scenario = scenario.expect(pass(1), &expected, show, move |response| {
            pings_any(response, &survivors)
        });
    }
    scenario
}

/// Returns whether `response` sends a `Ping` to any of the `peers`.
fn pings_any(response: &Response, peers: &[Peer]) -> bool {
    peers
        .iter()
        .any(|peer| actions(response).contains(&Action::Ping(*peer)))
}
