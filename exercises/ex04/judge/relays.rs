//! Probes on behalf of other members.

use ex04_protocol::State::Alive;
use ex04_protocol::{Action, Answers, Peer, PingReq, Request, SELF, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::corners::REACHABLE_COUNT;
use crate::judge::messages::{actions, alive, ping_req, silence};
use crate::judge::progress::some_action;
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P1, P2, P3, P4, P6, P7};

/// The rounds for which a relay may vouch for a peer that has answered. That breaks R10, but only
/// delays the death of a peer that has stopped since.
const FRESH_ROUNDS: u16 = 2;

/// R10: `handle_message` pings the target of a `PingReq`, and relays its `Ack` with the request's
/// `seq`.
pub fn ping_req_pings_the_target_and_relays_its_ack(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [1..1000_u64, 1000..2000].prop_map(|[first_seq, second_seq]| {
        vec![
            sync(alive(P1..=P3)),
            ping_reqs(vec![ping_req(P1, P2, first_seq)]),
            ping_reqs(vec![ping_req(P3, P2, second_seq)]),
        ]
    });

    property
        .cases(24)
        .forall(scripts, relays_each_request)
        .and_then(|| property.corners(|property| property.every([seq_is_cut(REACHABLE_COUNT)], relays_each_request)))
}

/// Returns a script in which p1 asks for probes of p2, with the boundary values up to `highest_seq`.
pub fn seq_is_cut(highest_seq: u64) -> Vec<Step> {
    let mut script = vec![sync(alive(P1..=P3))];
    for seq in boundary_values(0..=highest_seq) {
        script.push(ping_reqs(vec![ping_req(P1, P2, seq)]));
    }
    script
}

/// Checks that each `PingReq` for a known live peer causes a `Ping` and a relayed `Ack`.
pub fn relays_each_request(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut known_peers = Vec::new();
    for (at, step, response) in case.steps() {
        match step {
            Step::sync { updates } => {
                let live_members = updates.iter().filter(|update| update.state == Alive);
                known_peers.extend(live_members.map(|update| update.peer));
            }
            Step::ping_reqs { requests } => {
                // An unknown target arises only from shrinking.
                for request in requests.iter().filter(|request| known_peers.contains(&request.target)) {
                    check_relayed(at, *request, actions(response))?;
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Helper: checks that a relay which pings the target passes its answer on, with any reachable `seq`.
pub fn relay_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    property.corners(|property| property.every([seq_is_cut(REACHABLE_COUNT)], relays_each_answer))
}

/// Like [`relays_each_request`], but a member may ignore a request, and then has no answer to relay.
fn relays_each_answer(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let Step::ping_reqs { requests } = step else { continue };

        for request in requests {
            if actions(response).contains(&Action::Ping(request.target)) {
                check_relayed(at, *request, actions(response))?;
            }
        }
    }
    Ok(())
}

/// Checks that the `actions` of the step `at` ping the target of `request` and relay its `Ack`.
fn check_relayed(at: usize, request: PingReq, actions: &[Action]) -> Result<(), Violation> {
    let PingReq { from, target, seq } = request;
    // The `Ack` may name the target or the relay.
    let is_relayed = [target, SELF].into_iter().any(|name| {
        actions.contains(&Action::Ack {
            to: from,
            seq,
            from: name,
        })
    });

    let expected = format!("Ping -> p{target}, Ack {{ seq: {seq}, .. }} -> p{from}");
    ensure!(
        actions.contains(&Action::Ping(target)) && is_relayed,
        Violation::new(at, expected, format!("{actions:?}"))
    );
    Ok(())
}

/// R10: concurrent `PingReq`s each get their own `Ack`, even with the same target or `seq`.
pub fn concurrent_ping_reqs_each_get_their_own_ack(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (vec(P1..=P4, 2..6), 0..1000_u64).prop_map(|(targets, first_seq)| {
        vec![
            sync(alive(P1..=P7)),
            ping_reqs(alternating_requests(&targets, first_seq)),
        ]
    });

    property
        .cases(24)
        .forall(scripts, relays_each_request)
        .and_then(|| play(property, vec![earlier_ack_is_relayed_again(0)]))
}

/// Returns a request for each of the `targets`. p6 and p7 take turns, and each numbers its own
/// requests from `first_seq`, so every `seq` occurs twice.
pub fn alternating_requests(targets: &[Peer], first_seq: u64) -> Vec<PingReq> {
    let mut requests = Vec::new();
    let mut seq = first_seq;
    for pair in targets.chunks(2) {
        for (requester, &target) in [P6, P7].into_iter().zip(pair) {
            requests.push(ping_req(requester, target, seq));
        }
        seq = seq.wrapping_add(1);
    }
    requests
}

/// R10: no `Ack` is relayed unless the target responds.
pub fn ping_req_gets_no_ack_if_the_target_is_unresponsive(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (0..4_u16, vec(event_around_silent_p2(), 1..10)).prop_map(|(rounds_before, events)| {
        let start = vec![
            sync(alive(P1..=P3)),
            pass(rounds_before),
            silence(P2),
            pass(FRESH_ROUNDS),
        ];
        [start, events, vec![pass(4)]].concat()
    });
    let verdict = property.cases(48).forall(scripts, never_acks_for_a_silent_peer);

    let acts = [
        sync(alive(P1..=P3)),
        receive(P1, Request::PingReq(ping_req(P1, P2, 1))),
        pass(1),
    ];
    property
        .require_progress(verdict, some_action(&acts))
        .and_then(|| play(property, vec![earlier_ack_is_relayed_again(FRESH_ROUNDS)]))
}

/// Generates a request to probe p2, an answered request to probe p1, or a round.
fn event_around_silent_p2() -> impl Strategy<Value = Step> {
    // Small numbers collide with each other, and with the numbers of the member's own probes.
    let seqs = 0..8_u64;
    let about_p2 = (select(vec![P1, P3]), seqs.clone())
        .prop_map(|(from, seq)| receive(from, Request::PingReq(ping_req(from, P2, seq))));
    let about_p1 = seqs.prop_map(|seq| ping_reqs(vec![ping_req(P3, P1, seq)]));

    prop_oneof![2 => about_p2, 1 => about_p1, 1 => Just(pass(1))]
}

/// Checks that no `Ack` names the script's silent peer, once its last answer is no longer fresh.
fn never_acks_for_a_silent_peer(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut silent_peer = None;
    let mut silent_rounds = 0;
    for (at, step, response) in case.steps() {
        if let Step::behave {
            peer,
            answers: Answers::Never,
        } = step
        {
            silent_peer = Some(*peer);
            silent_rounds = 0;
        }

        if silent_rounds < FRESH_ROUNDS {
            if let Step::pass { rounds } = step {
                silent_rounds += rounds;
            }
            continue;
        }

        for action in actions(response) {
            if let Action::Ack { from, .. } = action
                && silent_peer == Some(*from)
            {
                let expected = format!("no Ack in the name of p{from}, which has not responded");
                return Err(Violation::new(at, expected, format!("{action:?}")));
            }
        }
    }
    Ok(())
}

/// Returns a scenario in which p2 answers one relayed probe, but not the next, `rounds` later.
fn earlier_ack_is_relayed_again(rounds: u16) -> Scenario {
    let is_false_ack = |action: &Action| matches!(action, Action::Ack { .. });

    Scenario::with_peers(3)
        .then([pass(3), ping_reqs(vec![ping_req(P1, P2, 4)]), silence(P2)])
        .then((rounds > 0).then(|| pass(rounds)))
        .never(
            receive(P1, Request::PingReq(ping_req(P1, P2, 5))),
            "no Ack, because p2 has not responded",
            is_false_ack,
        )
        .never(pass(8), "no Ack, because p2 has not responded", is_false_ack)
}
