//! A node's entry for itself: announcements, and updates from others about the node (R1, R2, R4).

use crate::judge::member_model::Model;
use crate::judge::progress::About;
use crate::judge::updates::{alive, any_update, update};
use crate::judge::{MODES, NEXT_PORT, PORT};
use ex22_protocol::{DEFAULT_FANOUT, Mode, Response, SELF, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};
use std::ops::Range;

const PORTS: Range<u16> = 1..9999;

/// R1: a new node has no members, an interval of one second, a `fanout` of 3 and the given mode.
pub fn new_node_has_default_settings(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = MODES.map(new_node).to_vec();
    property.every(shrink::by_steps([script]), matches_reference)
}

/// R2: a node that announces itself again has the new address and, after its next round, a higher
/// heartbeat than ever before.
pub fn address_change_increases_the_heartbeat(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => Just(round()), 2 => Just(own())];
    let moves = (PORTS, vec(step, 1..8), PORTS).prop_map(|(first_port, steps, second_port)| {
        [vec![announce(first_port)], steps, vec![own(), announce(second_port)]].concat()
    });

    let ports = [PORT, NEXT_PORT, NEXT_PORT, PORT];
    let known_address_is_ignored = ports.map(|port| [announce(port), round(), round(), own()]).concat();
    let announcement_forgets_a_claim = [
        announce(PORT),
        receive(vec![alive(SELF, 900)]),
        announce(NEXT_PORT),
        round(),
        own(),
    ];

    let verdict = property
        .cases(32)
        .forall(with_suffix(moves, &[round(), own()]), check_address_changes);
    property
        .require_progress(verdict, About::Oneself.progress())
        .and_then(|| property.every(shrink::never([known_address_is_ignored]), check_address_changes))
        .and_then(|| property.every(shrink::never([announcement_forgets_a_claim]), check_claims_are_exceeded))
}

/// Checks that the node lists the port that it announced last. The first heartbeat that is read
/// after a second announcement must exceed all heartbeats that were read before.
fn check_address_changes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut announced_port = None;
    let mut highest_heartbeat = None;
    let mut has_just_moved = false;

    for (at, step, response) in case.steps() {
        if let Step::announce { port } = step {
            has_just_moved = announced_port.is_some();
            announced_port = Some(*port);
        }
        let Response::own(Some(own)) = response else { continue };

        if Some(own.port) != announced_port {
            let expected = format!("the port announced last, {}", announced_port.unwrap_or(0));
            return Err(Violation::new(at, expected, format!("{own:?}")));
        }
        if has_just_moved && let Some(highest) = highest_heartbeat {
            ensure!(
                own.heartbeat > highest,
                Violation::new(at, format!("a heartbeat above {highest}"), own.heartbeat)
            );
        }

        has_just_moved = false;
        highest_heartbeat = highest_heartbeat.max(Some(own.heartbeat));
    }
    Ok(())
}

/// Generates an announcement, and then updates about `n0` mixed with `other_step`.
fn claims_mixed_with(other_step: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let claim = any_update(SELF..SELF + 1, 0..20_u64).prop_map(|update| receive(vec![update]));
    let step = prop_oneof![3 => claim, 2 => other_step];
    (PORTS, vec(step, 1..8)).prop_map(|(port, steps)| [vec![announce(port)], steps].concat())
}

/// R4: updates from others change neither a node's state nor its address.
pub fn updates_do_not_change_own_state_or_address(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = claims_mixed_with(PORTS.prop_map(announce));
    let node_believes_it_is_dead = [0, 1, 1 << 40].map(|heartbeat| {
        vec![
            announce(PORT),
            receive(vec![update(SELF, heartbeat, State::Dead)]),
            own(),
        ]
    });

    property
        .cases(64)
        .forall(with_suffix(scripts, &[own()]), check_own_state_and_address)
        .and_then(|| property.every(node_believes_it_is_dead, check_own_state_and_address))
}

/// Checks that an announced node always lists itself as `Alive` at its latest address.
fn check_own_state_and_address(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::new();
    for (at, step, response) in case.steps() {
        model.apply(step);
        if let Response::own(own) = response {
            model.check_own_state_and_address(at, *own)?;
        }
    }
    Ok(())
}

/// R4: after its next round, a node's heartbeat exceeds any that others attribute to it.
pub fn own_heartbeat_exceeds_any_received_for_itself(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = claims_mixed_with(Just(round()));

    let claim_in_push_pull_is_ignored = vec![
        node(Mode::Pull, DEFAULT_FANOUT),
        announce(PORT),
        push_pull(vec![alive(1, 1), alive(SELF, 900)]),
        round(),
        own(),
    ];
    let mut fixed = high_claim_is_narrowed_or_overwritten();
    fixed.push(claim_in_push_pull_is_ignored);

    let verdict = property
        .cases(64)
        .forall(with_suffix(scripts, &[round(), own()]), check_claims_are_exceeded);
    property
        .require_progress(verdict, About::Oneself.progress())
        .and_then(|| property.every(shrink::never(fixed), check_claims_are_exceeded))
}

/// Returns scripts in which the node is told a heartbeat of its own at the limit of a number type,
/// and then a low heartbeat.
fn high_claim_is_narrowed_or_overwritten() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for heartbeat in [255, 65_535, 1 << 32, (1 << 53) + 1, 1 << 63] {
        for state in [State::Alive, State::Dead] {
            let high_claim = receive(vec![update(SELF, heartbeat, state)]);
            let low_claim = receive(vec![alive(SELF, 3)]);
            scripts.push(vec![announce(PORT), high_claim, low_claim, round(), own()]);
        }
    }
    scripts
}

/// Checks that the node's heartbeat exceeds each heartbeat that others attributed to the node at
/// least one round earlier.
fn check_claims_are_exceeded(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::new();
    for (at, step, response) in case.steps() {
        model.apply(step);

        if let Response::own(Some(own)) = response
            && let Some(claimed) = model.heartbeat_to_exceed(1)
            && own.heartbeat <= claimed
        {
            return Err(Violation::new(
                at,
                format!("a heartbeat above {claimed}"),
                own.heartbeat,
            ));
        }
    }
    Ok(())
}
