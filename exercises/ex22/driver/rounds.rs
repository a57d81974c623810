//! Steps in which the single `GossipProtocol` selects peers or runs a round.

use super::conversions::{node_number, own_entry, to_message};
use super::{Driver, single_node, wait};
use ex22::{GossipMessage, MemberInfo};
use ex22_protocol::{Id, Round};
use runner::collections::VecMap;
use runner::sorting::sort;

/// Calls `select_peers`, and returns the numbers of the peers, sorted.
pub(super) fn peers(driver: &mut Driver) -> Vec<Id> {
    let (runtime, node) = single_node(driver);
    let peers = wait(runtime, node.select_peers());

    let mut numbers: Vec<Id> = peers.iter().map(|peer| Id(node_number(&peer.id))).collect();
    sort(&mut numbers);
    numbers
}

/// Calls `select_peers` repeatedly, and returns each selected peer with its number of selections.
pub(super) fn draws(driver: &mut Driver, times: u16) -> Vec<(Id, u32)> {
    let (runtime, node) = single_node(driver);

    let mut counts: VecMap<Id, u32> = VecMap::new();
    wait(runtime, async {
        for _ in 0..times {
            for peer in node.select_peers().await {
                *counts.entry(Id(node_number(&peer.id))).or_default() += 1;
            }
        }
    });
    counts.into_iter().collect()
}

/// Returns the heartbeat of `n0`, if it is among `members`.
fn own_heartbeat(members: &[MemberInfo]) -> Option<u64> {
    own_entry(members).map(|own| own.heartbeat)
}

/// Returns whether `message` has a heartbeat of `n0` above `old_heartbeat`. A message without a
/// list of members passes. If `n0` had no heartbeat, the message must not list `n0`.
fn carries_new_heartbeat(message: &GossipMessage, old_heartbeat: Option<u64>) -> bool {
    let (GossipMessage::Push(members) | GossipMessage::PushPull(members)) = message else {
        return true;
    };
    match (old_heartbeat, own_heartbeat(members)) {
        (Some(old), Some(sent)) => sent > old,
        (None, None) => true,
        _ => false,
    }
}

/// Converts the `messages` of a round, before which `n0` had `old_heartbeat`.
fn to_round(messages: &[GossipMessage], old_heartbeat: Option<u64>) -> Round {
    Round {
        messages: messages.iter().map(to_message).collect(),
        carries_new_heartbeat: messages
            .iter()
            .all(|message| carries_new_heartbeat(message, old_heartbeat)),
    }
}

/// Calls `gossip_round`.
pub(super) fn round(driver: &mut Driver) -> Round {
    let (runtime, node) = single_node(driver);
    let old_heartbeat = own_heartbeat(&wait(runtime, node.members()));

    let messages = wait(runtime, node.gossip_round());
    to_round(&messages, old_heartbeat)
}
