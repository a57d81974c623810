//! The messages and the heartbeat of a round (R6).

use crate::judge::updates::{alive, mixed_members, updates_without_conflicts};
use crate::judge::{MODES, PAST_U8, PORT};
use ex22_protocol::{DEFAULT_FANOUT, Mode, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, assuming, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

/// Generates an announced node, and then updates mixed with rounds.
fn rounds() -> impl Strategy<Value = Vec<Step>> {
    let step =
        prop_oneof![2 => updates_without_conflicts().prop_map(receive), 3 => Just(round()), 1 => Just(set_fanout(1))];
    (select(&MODES), 0..6_u16, vec(step, 1..7))
        .prop_map(|(mode, fanout, steps)| [vec![node(mode, fanout), announce(PORT)], steps].concat())
}

/// Returns whether shrinking has kept the announcement. The statement leaves open the rounds of a
/// node that has no entry for itself.
fn is_announced(steps: &[&Step]) -> bool {
    steps.iter().any(|step| matches!(step, Step::announce { .. }))
}

/// R6: `gossip_round` makes one message of its mode per peer: `Pull`, or all members and the new
/// heartbeat.
pub fn round_sends_one_message_per_selected_peer(property: &mut PropertyRunner<Script>) -> Verdict {
    let long_message_is_truncated = [Mode::Push, Mode::PushPull]
        .map(|mode| vec![node(mode, 1), announce(PORT), receive(mixed_members(PAST_U8)), round()]);

    property
        .cases(64)
        .forall(rounds(), assuming(is_announced, matches_reference))
        .and_then(|| property.every(long_message_is_truncated, assuming(is_announced, matches_reference)))
        .and_then(|| property.every(round_keeps_the_heartbeat(), check_rounds_increase_the_heartbeat))
}

/// Returns a script for each mode that reads the node's heartbeat around a round: first
/// without a peer, and then twice with a peer.
fn round_keeps_the_heartbeat() -> [Vec<Step>; 3] {
    MODES.map(|mode| {
        let mut script = vec![node(mode, DEFAULT_FANOUT), announce(PORT), own()];
        script.extend([round(), own()]);

        script.push(receive(vec![alive(1, 1)]));
        script.extend([round(), own(), round(), own()]);
        script
    })
}

/// Checks that the node's heartbeat rises between two reads that have a round between them.
fn check_rounds_increase_the_heartbeat(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut last_read = None;
    let mut has_run_a_round = false;

    for (at, step, response) in case.steps() {
        has_run_a_round |= matches!(step, Step::round {});
        let Response::own(Some(own)) = response else { continue };

        if has_run_a_round
            && let Some(old_heartbeat) = last_read
            && own.heartbeat <= old_heartbeat
        {
            return Err(
                Violation::new(at, format!("a heartbeat above {old_heartbeat}"), own.heartbeat)
                    .rule("R6: `gossip_round` increases the node's heartbeat, in each mode and even without peers."),
            );
        }
        last_read = Some(own.heartbeat);
        has_run_a_round = false;
    }
    Ok(())
}
