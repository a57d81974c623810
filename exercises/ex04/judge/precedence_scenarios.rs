//! Fixed scenarios about precedence, which the ordinary and the critical checks share.

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::{Request, SELF, SPECIAL_NAMES, Update, steps::*};
use judge::generators::boundary_values;

use crate::judge::messages::{alive, bare_record, ping, ping_req, record, update};
use crate::judge::scenario::Scenario;
use crate::judge::{P1, P2, P8, P9, PAST_A_BYTE};

/// The highest incarnation that the statement allows.
const HIGHEST: u64 = u64::MAX - 1;

/// Returns scenarios in which an update wins, and may be lost.
pub fn newer_updates() -> Vec<Scenario> {
    let mut incarnation_is_truncated = Scenario::with_peers(2);
    for incarnation in boundary_values(1..=HIGHEST) {
        incarnation_is_truncated = then_accepts(incarnation_is_truncated, update(P2, Alive, incarnation));
    }
    let comparison_wraps = then_accepts(Scenario::with_peers(2), update(P2, Alive, HIGHEST));
    let new_suspect_is_ignored = then_accepts(Scenario::with_peers(1), update(P2, Suspect, 4));

    let similar_peers = alive(SPECIAL_NAMES.map(|(peer, _)| peer));
    let similar_names_are_confused = Scenario::with_peers(1)
        .then([gossip(P1, similar_peers.clone())])
        .lists_exactly([alive([P1]), similar_peers].concat());

    let mut scenarios = vec![
        incarnation_is_truncated,
        comparison_wraps,
        new_suspect_is_ignored,
        similar_names_are_confused,
    ];
    scenarios.extend(ignored_update_ends_the_message());

    for state in [Alive, Suspect, Dead, Left] {
        let newer = update(P2, state, 1);
        let update_without_address_is_ignored = Scenario::with_peers(2)
            .then([gossip_record(bare_record(newer))])
            .lists(newer);
        scenarios.push(update_without_address_is_ignored);
    }

    let many_peers = alive(1..=PAST_A_BYTE);
    let long_message_is_truncated = Scenario::with_peers(1)
        .then([gossip(P1, many_peers.clone())])
        .lists_exactly(many_peers);
    scenarios.push(long_message_is_truncated);
    scenarios
}

/// Extends `scenario`: p1 gossips `winner`, which must then be listed.
fn then_accepts(scenario: Scenario, winner: Update) -> Scenario {
    scenario.then([gossip(P1, vec![winner])]).lists(winner)
}

/// Returns scenarios in which a `Gossip` or a `Sync` has a winning update behind updates that are
/// ignored or refuted.
fn ignored_update_ends_the_message() -> [Scenario; 2] {
    let last = update(P2, Suspect, 2);
    let batch = vec![
        update(P1, Alive, 0),
        update(SELF, Suspect, 0),
        update(P9, Dead, 0),
        update(P2, Alive, 1),
        last,
    ];

    let deliveries = [gossip(P1, batch.clone()), sync(batch)];
    deliveries.map(|delivery| Scenario::with_peers(2).then([delivery]).lists(last))
}

/// Returns scenarios for each specified pair of states at the same incarnation.
pub fn equal_incarnations() -> Vec<Scenario> {
    let p2_in = |state| update(P2, state, 3);

    let mut scenarios = Vec::from(each_delivery(p2_in(Suspect), p2_in(Alive), p2_in(Suspect)));
    for (old, new) in [
        (Alive, Suspect),
        (Alive, Dead),
        (Alive, Left),
        (Suspect, Dead),
        (Suspect, Left),
    ] {
        scenarios.extend(each_delivery(p2_in(old), p2_in(new), p2_in(new)));
    }
    scenarios
}

/// Returns scenarios with incarnations that a narrow or wrapping comparison puts in the wrong order.
pub fn older_updates() -> Vec<Scenario> {
    let adjacent = (5, 4);
    let reversed_in_32_bits = (1 << 32, 7);
    let equal_as_floats = ((1 << 53) + 1, 1 << 53);
    let reversed_by_wrapping = (HIGHEST, 0);

    let mut scenarios = Vec::new();
    for (high, low) in [adjacent, reversed_in_32_bits, equal_as_floats, reversed_by_wrapping] {
        let newer = update(P2, Alive, high);
        scenarios.extend(each_delivery(newer, update(P2, Suspect, low), newer));
    }
    scenarios
}

/// Returns scenarios in which p2 is dead or has left, and only a newer `Alive` may revive p2.
pub fn revivals() -> Vec<Scenario> {
    let mut scenarios = Vec::new();
    for gone in [update(P2, Dead, 3), update(P2, Left, 3)] {
        let death = gossip(P1, vec![gone]);

        for incarnation in [0, gone.incarnation, gone.incarnation + 1] {
            let claim = update(P2, Alive, incarnation);
            let result = if incarnation > gone.incarnation { claim } else { gone };
            scenarios.extend(each_delivery(gone, claim, result));

            let claim_at_new_address = gossip_record(record(claim, P8, &[]));
            let new_address_revives = Scenario::with_peers(2)
                .then([death.clone(), claim_at_new_address])
                .lists(result);
            scenarios.push(new_address_revives);
        }

        // The `Ack` for this request arrives after the death of p2.
        let request = receive(P1, Request::PingReq(ping_req(P1, P2, 7)));
        let ping_or_ack_revives = Scenario::with_peers(2)
            .then([request, death, ping(P2, 1), pass(3)])
            .lists(gone);
        scenarios.push(ping_or_ack_revives);
    }
    scenarios
}

/// Returns three scenarios that apply `old` and then `new`, after which `result` must be listed.
/// `new` comes in a `Gossip` of a third member, in a `Gossip` of p2 itself, or in a `Sync`.
fn each_delivery(old: Update, new: Update, result: Update) -> [Scenario; 3] {
    let deliveries = [gossip(P1, vec![new]), gossip(P2, vec![new]), sync(vec![new])];
    deliveries.map(|delivery| {
        Scenario::with_peers(2)
            .then([gossip(P1, vec![old]), delivery])
            .lists(result)
    })
}
