//! From an unanswered probe to indirect probes and a suspicion.

use std::collections::BTreeSet;

use ex04_protocol::State::Alive;
use ex04_protocol::{Action, Answers, INTERVAL, Peer, Response, Script, TIMEOUTS_PER_INTERVAL, show_peers, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, shrink};

use crate::judge::messages::{actions, alive, state_of};
use crate::judge::progress::some_probe;
use crate::judge::relays::relay_corners;
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P1, P2};

const PROBE_TIMEOUT_MS: u64 = INTERVAL / TIMEOUTS_PER_INTERVAL;

/// Enough rounds for even a random choice of targets to probe p1.
const ROUNDS: u16 = 100;

/// R8: if a probe gets no `Ack`, `handle_timer` sends a `PingReq` to `indirect_probes` other
/// members.
pub fn probe_timeout_triggers_indirect_probes(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scenarios = Vec::new();
    for peers in [3, 6] {
        for indirect_probes in 1..5 {
            scenarios.push(asks_the_wrong_relays(peers, indirect_probes));
        }
    }
    let verdict = play(property, scenarios);
    property.require_progress(verdict, some_ping_req())
}

/// Returns the requirement that an unanswered probe causes a `PingReq`.
fn some_ping_req() -> Progress<'static, Script> {
    let script = [sync(alive([P1, P2])), behave(P1, Answers::ToOthers), pass(ROUNDS)];
    Progress::new(&script, "no PingReq for p1 is sent", |response: &Response| {
        !relays_for_p1(response).is_empty()
    })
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
pub fn asks_the_wrong_relays(peers: Peer, indirect_probes: u16) -> Scenario {
    let expected_count = usize::from(indirect_probes.min(peers - 1));
    let expected = format!("a PingReq about p1 to exactly {expected_count} of the other peers");
    let show = |response: &Response| format!("PingReq -> {}", show_peers(relays_for_p1(response)));

    let asks_correctly = move |response: &Response| {
        let relays = relays_for_p1(response);
        let are_distinct = BTreeSet::from_iter(&relays).len() == relays.len();
        relays.is_empty() || (relays.len() == expected_count && are_distinct && !relays.contains(&P1))
    };

    let mut scenario = Scenario::configured(peers, |config| config.indirect = indirect_probes)
        .then([pass(1), behave(P1, Answers::ToOthers)]);
    for _ in 0..3 * peers {
        scenario = scenario.expect(pass(1), &expected, show, asks_correctly);
    }
    scenario
}

/// R8: a relayed `Ack` ends the probe, so its target is not suspected afterwards.
pub fn indirect_ack_prevents_suspicion(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [2, 3, 5].map(|peers| {
        let mut script = vec![sync(alive(1..=peers)), behave(P1, Answers::ToOthers)];
        for _ in 0..4 * peers {
            for step in [tick(), wait(PROBE_TIMEOUT_MS), wait(INTERVAL - PROBE_TIMEOUT_MS)] {
                script.extend([step, members()]);
            }
        }
        script
    });
    let verdict = property.every(shrink::never(scripts), heeds_relayed_acks);
    let verdict = verdict.and_then(|| relay_corners(property));
    property.require_progress(verdict, some_probe())
}

/// Checks that p1 stays `Alive` once the member has asked relays. A member may also suspect p1 while
/// sending its `PingReq`s, as the course's test suggests, and then wait for a refutation.
fn heeds_relayed_acks(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut has_asked = false;
    let mut has_just_asked = false;
    for (at, _, response) in case.steps() {
        if let Response::members(members) = response
            && state_of(members, P1) != Some(Alive)
        {
            ensure!(
                !has_asked || has_just_asked,
                Violation::new(at, "p1 is Alive, because relays reach it", format!("{members:?}"))
            );
            break;
        }
        has_just_asked = !relays_for_p1(response).is_empty();
        has_asked |= has_just_asked;
    }
    Ok(())
}
