//! A member's response to updates about itself.

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::{Response, SELF, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{bool::weighted, collection::vec, prelude::*, sample::select};

use crate::judge::messages::{actions, alive, announced_incarnation, entry_of, gossiped, report, sync_to, update};
use crate::judge::precedence::within_sync;
use crate::judge::progress::some_effect;
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P1, P2, P3};

/// R7: a member that is reported `Suspect` or `Dead` immediately gossips that it is `Alive`, with a
/// higher incarnation.
pub fn a_suspicion_is_refuted_at_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (0..=P3, vec(accusation(), 1..4))
        .prop_map(|(peers, accusations)| [vec![sync(alive(1..=peers))], accusations].concat());
    property
        .cases(64)
        .forall(scripts, refutes_each_current_accusation)
        .and_then(|| play(property, unusual_accusations()))
}

/// Generates a `Gossip` or a `Sync` that accuses the local member.
fn accusation() -> impl Strategy<Value = Step> {
    (select(vec![Suspect, Dead]), 0..4_u64, weighted(0.25)).prop_map(|(state, incarnation, is_sync)| {
        if is_sync {
            within_sync(update(SELF, state, incarnation))
        } else {
            report(SELF, state, incarnation)
        }
    })
}

/// Returns the highest incarnation with which `step` accuses the local member.
fn accused_incarnation(step: &Step) -> Option<u64> {
    let (Step::gossip { updates, .. } | Step::sync { updates }) = step else {
        return None;
    };

    let accusations = updates
        .iter()
        .filter(|update| update.peer == SELF && matches!(update.state, Suspect | Dead));
    accusations.map(|update| update.incarnation).max()
}

/// Checks that each accusation that is not outdated is refuted in the response to its message.
fn refutes_each_current_accusation(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut own_incarnation = 0;
    for (at, step, response) in case.steps() {
        let Some(accused) = accused_incarnation(step) else {
            continue;
        };
        let announced = announced_incarnation(response).unwrap_or(0);

        let is_outdated = accused < own_incarnation;
        let is_refuted = announced > accused;
        let expected = format!("a Gossip to a peer in which p0 is Alive with an incarnation above {accused}");
        ensure!(
            is_outdated || is_refuted,
            Violation::new(at, expected, format!("{:?}", actions(response)))
        );

        own_incarnation = own_incarnation.max(announced);
    }
    Ok(())
}

/// Returns scenarios with large incarnations, two accusations in one message, and no live peer.
fn unusual_accusations() -> Vec<Scenario> {
    let large_incarnations = [0, u8::MAX.into(), u16::MAX.into(), u32::MAX.into(), 1 << 53, 1 << 63];

    let mut scenarios = Vec::new();
    for state in [Suspect, Dead] {
        let mut incarnation_overflows = Scenario::with_peers(2);
        for incarnation in large_incarnations {
            let refutation = update(SELF, Alive, incarnation + 1);
            incarnation_overflows = incarnation_overflows.gossips(report(SELF, state, incarnation), refutation);
        }

        let two_accusations = vec![update(SELF, state, 0), update(SELF, state, 900), update(P2, Alive, 0)];
        let refutes_once_per_message =
            Scenario::with_peers(2).gossips(gossip(P1, two_accusations), update(SELF, Alive, 901));

        let is_silent_without_live_peers = Scenario::with_peers(2)
            .then([report(P1, Dead, 0), report(P2, Left, 0)])
            .gossips(report(SELF, state, 0), update(SELF, Alive, 1));

        scenarios.extend([
            incarnation_overflows,
            refutes_once_per_message,
            is_silent_without_live_peers,
        ]);
    }
    scenarios
}

/// R7: an accusation with an outdated incarnation does not change the member's incarnation.
pub fn outdated_suspicion_of_self_keeps_the_incarnation(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..6_u64, vec(0..6_u64, 1..4)).prop_map(|(first, later)| {
        let mut script = vec![sync(alive([P1])), report(SELF, Suspect, first)];
        for incarnation in later {
            if incarnation < first {
                script.push(report(SELF, Suspect, incarnation));
            }
        }
        script.push(sync_request(P1));
        script
    });
    let verdict = property
        .cases(48)
        .forall(scripts, only_current_accusations_change_the_incarnation);

    let responds = [sync(alive(P1..=P3)), report(SELF, Suspect, 1), sync_request(P1)];
    property.require_progress(verdict, some_effect(&responds))
}

/// Returns the highest incarnation of the local member in a `Gossip` of `response`, or else its
/// incarnation in a `Sync` to p1.
fn shown_incarnation(response: &Response) -> Option<u64> {
    let own_updates = gossiped(response).into_iter().filter(|update| update.peer == SELF);
    let in_gossip = own_updates.map(|update| update.incarnation).max();
    in_gossip.or(incarnation_in_sync(response))
}

/// Returns the incarnation of the local member in the `Sync` that `response` sends to p1.
fn incarnation_in_sync(response: &Response) -> Option<u64> {
    let members = sync_to(response, P1)?;
    let own_entry = entry_of(members, SELF)?;
    Some(own_entry.incarnation)
}

/// Checks that the incarnation that the member shows changes only at an accusation that is not
/// outdated.
fn only_current_accusations_change_the_incarnation(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut last_shown = None;
    for (at, step, response) in case.steps() {
        // The member need not have heard any accusation when it greets its first peers.
        if matches!(step, Step::sync { .. }) {
            continue;
        }
        let Some(shown) = shown_incarnation(response) else {
            continue;
        };

        if let Some(before) = last_shown {
            let is_accusation_current = accused_incarnation(step).is_some_and(|accused| accused >= before);
            ensure!(
                shown == before || is_accusation_current,
                Violation::new(
                    at,
                    format!("p0 keeps incarnation {before}"),
                    format!("incarnation {shown}")
                )
            );
        }
        last_shown = Some(shown);
    }
    Ok(())
}

/// R7: a member that hears that it is `Alive` keeps its incarnation.
pub fn alive_update_about_self_keeps_the_incarnation(property: &mut PropertyRunner<Script>) -> Verdict {
    let is_still_zero = |response: &Response| incarnation_in_sync(response).unwrap_or(0) == 0;

    let mut scenarios = Vec::new();
    for echoes in 1..=4 {
        let echo_is_refuted = Scenario::with_peers(1)
            .then(vec![report(SELF, Alive, 0); echoes])
            .expect(sync_request(P1), "p0 keeps incarnation 0", is_still_zero);
        scenarios.push(echo_is_refuted);
    }

    let verdict = play(property, scenarios);
    property.require_progress(verdict, some_effect(&[sync(alive(P1..=P3)), sync_request(P1)]))
}
