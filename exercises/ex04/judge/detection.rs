//! The critical check that a member which stops answering is declared dead, however late.

use std::collections::BTreeSet;

use ex04_protocol::State::{Alive, Dead, Suspect};
use ex04_protocol::{Answers, Config, Peer, Response, Script, Step, name, steps::*};
use judge::{Case, Epilogue, PropertyRunner, Verdict, Violation, ensure};
use proptest::prelude::*;

use crate::judge::bursts::{many_suspicions, suspects_end_up_dead};
use crate::judge::histories::{peer_histories, short_timeouts, updates_that_add_nobody};
use crate::judge::messages::{alive, report, silence, state_of, update};
use crate::judge::scenario::{Scenario, play};
use crate::judge::{LIKE_A_TIMER, P1, P2, P3, P6, P10, WITH_PUNCTUATION, WITH_UNDERSCORES};

/// At least twice the bound of R18 for the clusters of this check.
const PATIENT_ROUNDS: u16 = 112;

/// After each history, p2 and p3 stop for good.
const PEERS_STOP: Epilogue<Step> = Epilogue {
    pass_time: |_| vec![silence(P2), silence(P3), pass(PATIENT_ROUNDS)],
    is_query: |step| matches!(step, Step::members {}),
};

/// R12, R13: a member that stops answering ends up `Dead`, whoever suspected it first, also after
/// an earlier failure or together with others.
pub fn unresponsive_member_is_eventually_declared_dead(property: &mut PropertyRunner<Script>) -> Verdict {
    // `PATIENT_ROUNDS` assumes the default length of a suspicion.
    let suspicion = Config::default().suspicion;
    let configs = short_timeouts().prop_map(move |config| Config { suspicion, ..config });

    property.epilogue(PEERS_STOP).cases(48);
    let check_histories =
        |property: &mut PropertyRunner<Script>| property.forall(peer_histories(configs), silent_peers_are_gone);

    play(property, probes_never_conclude())
        .and_then(|| play(property, suspicions_get_no_deadline()))
        .and_then(|| play(property, members_are_never_probed()))
        .and_then(|| property.tolerating_panics(&updates_that_add_nobody(), check_histories))
        .and_then(|| check_without_indirect_probes(property))
        .and_then(|| property.burst(&many_suspicions(PATIENT_ROUNDS), suspects_end_up_dead))
}

/// Checks that no peer is listed as `Alive` or `Suspect` after [`PATIENT_ROUNDS`] rounds in which
/// the peer was silent and no message arrived.
fn silent_peers_are_gone(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut silent_peers = BTreeSet::new();
    let mut quiet_rounds = 0;

    for (at, step, response) in case.steps() {
        match step {
            Step::pass { rounds } => quiet_rounds += rounds,
            Step::members {} => {}
            _ => quiet_rounds = 0,
        }

        match (step, response) {
            (Step::behave { peer, answers }, _) => {
                if *answers == Answers::Never {
                    silent_peers.insert(*peer);
                } else {
                    silent_peers.remove(peer);
                }
            }
            (_, Response::members(members)) if quiet_rounds >= PATIENT_ROUNDS => {
                for member in members {
                    let is_active = matches!(member.state, Alive | Suspect);
                    ensure!(
                        !(is_active && silent_peers.contains(&member.peer)),
                        Violation::new(at, format!("{} is Dead", name(member.peer)), format!("{member:?}"))
                    );
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Extends `scenario`: `peer` stops answering, and must be `Dead` after [`PATIENT_ROUNDS`].
fn then_dies(scenario: Scenario, peer: Peer) -> Scenario {
    let is_dead = move |response: &Response| match response {
        Response::members(members) => state_of(members, peer) == Some(Dead),
        _ => false,
    };

    let expected = format!("{} is Dead", name(peer));
    scenario
        .then([silence(peer), pass(PATIENT_ROUNDS)])
        .expect(members(), &expected, is_dead)
}

/// Returns scenarios in which an unanswered probe may fail to cause a suspicion.
fn probes_never_conclude() -> Vec<Scenario> {
    let waits_for_relays_that_do_not_exist = then_dies(Scenario::with_peers(1), P1);

    let answered_indirectly = Scenario::with_peers(2).then([behave(P2, Answers::ToOthers), pass(8)]);
    let indirect_ack_counts_for_ever = then_dies(answered_indirectly, P2);

    let mut tracks_one_failure_at_a_time = Scenario::with_peers(P6).then((P2..=P6).map(silence));
    for peer in P2..=P6 {
        tracks_one_failure_at_a_time = then_dies(tracks_one_failure_at_a_time, peer);
    }

    let mut scenarios = vec![
        waits_for_relays_that_do_not_exist,
        indirect_ack_counts_for_ever,
        tracks_one_failure_at_a_time,
    ];
    for peer in [P10, WITH_UNDERSCORES, WITH_PUNCTUATION, LIKE_A_TIMER] {
        let timer_name_is_misread = then_dies(Scenario::with_peers(1).then([sync(alive([peer]))]), peer);
        scenarios.push(timer_name_is_misread);
    }
    scenarios
}

/// Returns scenarios in which a suspicion of p2 may be left without a deadline.
fn suspicions_get_no_deadline() -> Vec<Scenario> {
    let suspected = || Scenario::with_peers(2).then([report(P2, Suspect, 0)]);

    let newer_suspicion_cancels_the_deadline = suspected().then([report(P2, Suspect, 1)]);
    let refutation_cancels_later_deadlines = suspected().then([pass(1), report(P2, Alive, 7)]);
    let sync_sets_no_deadline =
        Scenario::with_peers(2).then([sync(vec![update(P1, Alive, 0), update(P2, Suspect, 0)])]);
    // The `Sync` adds p2 if the suspicion of an unknown member was ignored.
    let new_suspect_gets_no_deadline = Scenario::with_peers(1).then([report(P2, Suspect, 0), sync(alive([P2]))]);

    let beginnings = [
        newer_suspicion_cancels_the_deadline,
        refutation_cancels_later_deadlines,
        sync_sets_no_deadline,
        new_suspect_gets_no_deadline,
    ];
    beginnings.map(|scenario| then_dies(scenario, P2)).into()
}

/// Returns scenarios in which p2 arrives late or returns, and may be left out of the probe order.
fn members_are_never_probed() -> Vec<Scenario> {
    const RETENTION: u16 = 2 * PATIENT_ROUNDS;

    let requester_is_left_out = Scenario::with_peers(1).then([pass(3), sync_request(P2), sync(alive([P2]))]);
    let gossiped_member_is_left_out = Scenario::with_peers(1).then([pass(3), report(P2, Alive, 0)]);
    let returned_member_is_left_out = then_dies(Scenario::with_peers(2), P2).then([report(P2, Alive, 7)]);
    let forgotten_member_is_left_out = Scenario::configured(2, |config| config.retention = RETENTION).then([
        report(P2, Dead, 0),
        pass(RETENTION + 2),
        report(P2, Alive, 7),
    ]);

    let beginnings = [
        requester_is_left_out,
        gossiped_member_is_left_out,
        returned_member_is_left_out,
        forgotten_member_is_left_out,
    ];
    beginnings.map(|scenario| then_dies(scenario, P2)).into()
}

/// Helper: checks that a silent member dies if `indirect_probes` is 0. A submission may refuse that
/// configuration with a panic.
fn check_without_indirect_probes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scenario = || then_dies(Scenario::configured(2, |config| config.indirect = 0), P2);
    property.tolerating_panics(&[scenario().into_script()], |property| play(property, vec![scenario()]))
}
