//! From an unanswered probe to indirect probes and a suspicion.

use std::collections::BTreeSet;

use ex04_protocol::State::{Alive, Dead, Suspect};
use ex04_protocol::{Action, Answers, INTERVAL, Peer, Response, Script, Step, TIMEOUTS_PER_INTERVAL, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};

use crate::judge::bounds::{detection_bound, probe_cycle};
use crate::judge::messages::{actions, alive, all_in, is_change, report, silence, update, watch};
use crate::judge::scenario::{Scenario, play};
use crate::judge::{LIKE_A_TIMER, P1, P2, P3, P4, P10, UPPERCASE, WITH_PUNCTUATION, WITH_UNDERSCORES};

const PROBE_TIMEOUT_MS: u64 = INTERVAL / TIMEOUTS_PER_INTERVAL;

/// R12: a member that stops answering becomes `Suspect`, then `Dead`, and the others stay `Alive`.
pub fn unresponsive_member_becomes_suspect_then_dead(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for peers in 1..7 {
        let first_middle_and_last = BTreeSet::from([P1, peers / 2 + 1, peers]);
        for silent_peer in first_middle_and_last {
            let mut script = vec![sync(alive(1..=peers)), silence(silent_peer)];
            script.extend(watch(detection_bound(peers + 1)));
            scripts.push(script);
        }
    }

    property
        .every(shrink::never(scripts), only_the_silent_peer_is_suspected_then_dead)
        .and_then(|| play(property, unusual_failures()))
}

/// Checks that the script's silent peer is `Suspect` and later `Dead`, and that all other peers stay
/// `Alive`.
fn only_the_silent_peer_is_suspected_then_dead(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some(silent_peer) = silenced_peer(case) else {
        return Ok(());
    };

    let mut was_suspect = false;
    let mut was_dead = false;
    for (at, _, response) in case.steps() {
        // A short suspicion may begin and end between two reads, so a notification counts too.
        was_suspect |= reports_suspicion(response, silent_peer);

        let Response::members(members) = response else {
            continue;
        };
        for member in members {
            if member.peer == silent_peer {
                was_suspect |= member.state == Suspect;
                was_dead |= member.state == Dead;
            } else if member.state != Alive {
                let expected = format!("p{} is Alive, because it answers", member.peer);
                return Err(Violation::new(at, expected, format!("{member:?}")));
            }
        }

        let expected = format!("p{silent_peer} is Suspect before it is Dead");
        ensure!(
            was_suspect || !was_dead,
            Violation::new(at, expected, "it was never Suspect")
        );
    }

    let last_step = case.steps().count() - 1;
    let expected = format!("p{silent_peer} is Dead within the bound of R18");
    ensure!(was_dead, Violation::new(last_step, expected, "it is not Dead"));
    Ok(())
}

/// Returns the peer that the script's first `behave` step names.
fn silenced_peer(case: &Case<'_, Script>) -> Option<Peer> {
    case.steps().find_map(|(_, step, _)| match step {
        Step::behave { peer, .. } => Some(*peer),
        _ => None,
    })
}

/// Returns whether `response` has a `MembershipChange` that makes `suspect` a suspect.
fn reports_suspicion(response: &Response, suspect: Peer) -> bool {
    actions(response)
        .iter()
        .any(|action| matches!(action, Action::Changed { peer, new: Suspect, .. } if *peer == suspect))
}

/// Returns scenarios with similar names, a second failure, and failures without working relays.
fn unusual_failures() -> Vec<Scenario> {
    /// Enough rounds for a member with two peers to declare one of them dead.
    const UNTIL_DEAD: u16 = 16;

    let mut scenarios = Vec::new();
    for peer in [P10, UPPERCASE, WITH_UNDERSCORES, WITH_PUNCTUATION, LIKE_A_TIMER] {
        let timer_name_is_misread = Scenario::with_peers(1)
            .then([sync(alive([peer])), pass(2), silence(peer), pass(UNTIL_DEAD)])
            .lists(update(peer, Dead, 0))
            .lists(update(P1, Alive, 0));
        scenarios.push(timer_name_is_misread);
    }

    let second_failure_is_missed = Scenario::with_peers(2)
        .then([silence(P2), pass(UNTIL_DEAD), report(P2, Alive, 7), pass(UNTIL_DEAD)])
        .lists(update(P2, Dead, 7));
    let indirect_ack_counts_for_ever = Scenario::with_peers(2)
        .then([behave(P2, Answers::ToOthers), pass(8), silence(P2), pass(UNTIL_DEAD)])
        .lists(update(P2, Dead, 0));
    let waits_for_silent_relays = all_fall_silent(P3)
        .then([pass(24)])
        .lists_exactly(all_in(Dead, P1..=P3));

    scenarios.extend([
        second_failure_is_missed,
        indirect_ack_counts_for_ever,
        waits_for_silent_relays,
    ]);
    scenarios
}

/// Starts a scenario in which all `peers` peers answer for one round, and then no more.
fn all_fall_silent(peers: Peer) -> Scenario {
    Scenario::with_peers(peers)
        .then([pass(1)])
        .then((1..=peers).map(silence))
}

/// R12: if a probe gets no matching `Ack`, `indirect_probes` other members receive a `PingReq` and
/// have `probe_timeout` to answer.
pub fn probe_timeout_triggers_indirect_probes(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scenarios = Vec::new();
    for peers in [3, 4, 7] {
        let asks_nobody = Scenario::with_peers(peers)
            .then([behave(P1, Answers::ToOthers)])
            .expect(
                pass(probe_cycle(peers + 1) + 1),
                "a PingReq for p1, which does not answer",
                |response| !relays_for_p1(response).is_empty(),
            );
        scenarios.push(asks_nobody);

        for indirect_probes in 1..5 {
            scenarios.push(asks_the_wrong_relays(peers, indirect_probes));
        }
    }

    scenarios.extend(unusual_timeouts());
    play(property, scenarios)
}

/// Returns the receivers of the `PingReq`s for p1 in `response`.
fn relays_for_p1(response: &Response) -> Vec<Peer> {
    let mut relays = Vec::new();
    for action in actions(response) {
        if let Action::PingReq { to, target: P1 } = action {
            relays.push(*to);
        }
    }
    relays
}

/// Returns a scenario in which p1 answers only relays. Each round must ask either no relay, or the
/// right number of distinct members other than p1.
fn asks_the_wrong_relays(peers: Peer, indirect_probes: u16) -> Scenario {
    let expected_count = usize::from(indirect_probes.min(peers - 1));
    let expected = format!("a PingReq for p1 to each of {expected_count} distinct other members");

    let asks_correctly = move |response: &Response| {
        let relays = relays_for_p1(response);
        let are_distinct = BTreeSet::from_iter(&relays).len() == relays.len();
        relays.is_empty() || (relays.len() == expected_count && are_distinct && !relays.contains(&P1))
    };

    let mut scenario =
        Scenario::configured(peers, |config| config.indirect = indirect_probes).then([behave(P1, Answers::ToOthers)]);
    for _ in 0..3 * peers {
        scenario = scenario.expect(pass(1), &expected, asks_correctly);
    }
    scenario
}

/// Returns scenarios with `Ack`s that do not match, many relays or none, and exact timeouts.
fn unusual_timeouts() -> Vec<Scenario> {
    let mut scenarios = Vec::new();
    for answers in [Answers::WithWrongSeq, Answers::WithWrongName] {
        let any_ack_ends_the_probe = Scenario::with_peers(2)
            .then([pass(4), behave(P1, answers)])
            .emits(pass(6), [Action::PingReq { to: P2, target: P1 }]);
        scenarios.push(any_ack_ends_the_probe);
    }

    let requests_to_all = (P2..=P10).map(|to| Action::PingReq { to, target: P1 });
    let number_of_relays_is_limited = Scenario::configured(P10, |config| config.indirect = 9)
        .then([behave(P1, Answers::ToOthers)])
        .emits(pass(probe_cycle(P10 + 1)), requests_to_all);

    let is_ping_req = |action: &Action| matches!(action, Action::PingReq { .. });
    let asks_despite_an_ack = Scenario::with_peers(3).never(pass(8), "no PingReq, because all answer", is_ping_req);

    let waits_without_relays = all_fall_silent(P1)
        .then([tick(), wait(PROBE_TIMEOUT_MS)])
        .lists(update(P1, Suspect, 0));

    let almost_two_timeouts = 2 * PROBE_TIMEOUT_MS - 1;
    let all_alive = Response::members(alive(P1..=P4));
    let second_timeout_has_the_wrong_length = all_fall_silent(P4)
        .then([tick()])
        .never(
            wait(almost_two_timeouts),
            "no suspicion before two probe_timeouts of 200 ms",
            is_change,
        )
        .then([wait(INTERVAL - almost_two_timeouts), pass(1)])
        .expect(members(), "a suspected member", move |response| *response != all_alive);

    scenarios.extend([
        number_of_relays_is_limited,
        asks_despite_an_ack,
        waits_without_relays,
        second_timeout_has_the_wrong_length,
    ]);
    scenarios
}

/// R12: a member that answers indirect probes is not suspected.
pub fn indirect_ack_prevents_suspicion(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scenarios = Vec::new();
    for peers in 2..7 {
        let mut is_listed_as_a_suspect = Scenario::with_peers(peers).then([behave(P1, Answers::ToOthers)]);
        for _ in 0..3 * peers + 12 {
            is_listed_as_a_suspect = is_listed_as_a_suspect.then([pass(1)]).lists(update(P1, Alive, 0));
        }
        scenarios.push(is_listed_as_a_suspect);
    }

    scenarios.extend(indirect_ack_is_ignored());
    play(property, scenarios)
}

/// Returns scenarios in which p1 answers only through few or many relays. A suspicion counts even if
/// it is lifted within the round.
fn indirect_ack_is_ignored() -> Vec<Scenario> {
    let mut scenarios = Vec::new();
    for peers in [2, 3, 5] {
        let scenario = Scenario::with_peers(peers).then([pass(1), behave(P1, Answers::ToOthers)]);
        scenarios.push(scenario.never(pass(24), "p1 stays Alive", is_change));
    }
    scenarios
}
