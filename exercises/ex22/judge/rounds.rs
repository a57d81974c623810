//! The messages and the heartbeat of a round (R7).

use crate::judge::updates::{
    alive, members_at_own_address, mixed_members, names_similar_to_own, update, updates_without_ties,
};
use crate::judge::{MODES, PAST_U8, PORT};
use ex22_protocol::{DEFAULT_FANOUT, Mode, Response, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};
use std::ops::Range;

const ANY_FANOUT: Range<u16> = 0..6;
/// Fan-outs that select every generated member, so that the recipients are not random.
const COMPLETE_FANOUT: Range<u16> = 5..9;

/// Generates an announced node, and then updates mixed with `round_step`.
fn rounds(fanouts: Range<u16>, round_step: Step) -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![2 => updates_without_ties().prop_map(receive), 3 => Just(round_step)];
    (select(&MODES), fanouts, vec(step, 1..7))
        .prop_map(|(mode, fanout, steps)| [vec![node(mode, fanout), announce(PORT)], steps].concat())
}

/// R7: a round increases the heartbeat and makes one message of the node's mode for each peer;
/// `Push` and `PushPull` carry all members.
pub fn round_sends_one_message_per_selected_peer(property: &mut PropertyRunner<Script>) -> Verdict {
    let round_announces_or_keeps_the_fanout = MODES.map(|mode| {
        vec![
            node(mode, DEFAULT_FANOUT),
            receive(mixed_members(6)),
            round(),
            own(),
            set_fanout(1),
            round(),
        ]
    });
    let similar_members = members_at_own_address(&names_similar_to_own(), 1, &[]);
    let peer_is_taken_for_the_node_itself = vec![
        node(Mode::Pull, 9),
        announce(PORT),
        push_records(similar_members),
        round(),
    ];
    let long_message_is_truncated = [Mode::Push, Mode::PushPull]
        .map(|mode| vec![node(mode, 1), announce(PORT), receive(mixed_members(PAST_U8)), round()]);

    let mut fixed = round_announces_or_keeps_the_fanout.to_vec();
    fixed.push(peer_is_taken_for_the_node_itself);
    fixed.extend(long_message_is_truncated);

    property
        .cases(64)
        .forall(rounds(ANY_FANOUT, round()), matches_reference)
        .and_then(|| property.every(fixed, matches_reference))
        .and_then(|| property.every(round_keeps_the_heartbeat(&round()), check_rounds_increase_the_heartbeat))
}

/// R7, R17: `gossip_to_peers` runs a round and returns each message with its recipient.
pub fn gossip_to_peers_pairs_messages_with_recipients(property: &mut PropertyRunner<Script>) -> Verdict {
    // The node is not announced, and n1 is its only possible peer.
    let dead_members = (2..=PAST_U8).map(|node| update(node, 1, State::Dead)).collect();
    let omits_members_or_keeps_the_fanout = vec![
        receive(mixed_members(2)),
        addressed_round(),
        receive(dead_members),
        addressed_round(),
        set_fanout(0),
        addressed_round(),
    ];

    property
        .cases(48)
        .forall(rounds(COMPLETE_FANOUT, addressed_round()), matches_reference)
        .and_then(|| property.every([omits_members_or_keeps_the_fanout], matches_reference))
        .and_then(|| {
            property.every(
                round_keeps_the_heartbeat(&addressed_round()),
                check_rounds_increase_the_heartbeat,
            )
        })
}

/// R14: the futures of the methods can be passed to `tokio::spawn`.
pub fn a_round_can_run_in_a_task(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(16)
        .forall(rounds(ANY_FANOUT, round_in_a_task()), matches_reference)
        .and_then(|| property.every([vec![futures_are_send()]], matches_reference))
}

/// Returns a script for each mode that reads the node's heartbeat around `round_step`: first
/// without a peer, and then twice with a peer.
fn round_keeps_the_heartbeat(round_step: &Step) -> [Vec<Step>; 3] {
    MODES.map(|mode| {
        let mut script = vec![node(mode, DEFAULT_FANOUT), announce(PORT), own()];
        script.extend([round_step.clone(), own()]);

        script.push(receive(vec![alive(1, 1)]));
        script.extend([round_step.clone(), own(), round_step.clone(), own()]);
        script
    })
}

/// Checks that the node's heartbeat rises between two reads that have a round between them.
fn check_rounds_increase_the_heartbeat(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut last_read = None;
    let mut has_run_a_round = false;

    for (at, step, response) in case.steps() {
        has_run_a_round |= matches!(step, Step::round {} | Step::addressed_round {});
        let Response::own(Some(own)) = response else { continue };

        if has_run_a_round
            && let Some(old_heartbeat) = last_read
            && own.heartbeat <= old_heartbeat
        {
            return Err(Violation::new(
                at,
                format!("a heartbeat above {old_heartbeat}"),
                own.heartbeat,
            ));
        }
        last_read = Some(own.heartbeat);
        has_run_a_round = false;
    }
    Ok(())
}
