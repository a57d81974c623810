//! Steps in which the single `GossipProtocol` selects peers or runs a round.

use super::conversions::{node_number, own_entry, to_message};
use super::{Driver, single_node, wait};
use ex22::{GossipMessage, MemberInfo};
use ex22_protocol::{Message, Node, Round};
use runner::collections::VecMap;
use runner::sorting::{sort, sort_by_key};

/// Calls `select_peers`, and returns the numbers of the peers, sorted.
pub(super) fn peers(driver: &mut Driver) -> Vec<Node> {
    let (runtime, node) = single_node(driver);
    let peers = wait(runtime, node.select_peers());

    let mut numbers: Vec<Node> = peers.iter().map(|peer| node_number(&peer.id)).collect();
    sort(&mut numbers);
    numbers
}

/// Calls `select_peers` repeatedly, and returns each selected peer with its number of selections.
pub(super) fn draws(driver: &mut Driver, times: u16) -> Vec<(Node, u32)> {
    let (runtime, node) = single_node(driver);

    let mut counts: VecMap<Node, u32> = VecMap::new();
    wait(runtime, async {
        for _ in 0..times {
            for peer in node.select_peers().await {
                *counts.entry(node_number(&peer.id)).or_default() += 1;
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
fn to_round(messages: &[GossipMessage], old_heartbeat: Option<u64>) -> Round<Message> {
    Round {
        messages: messages.iter().map(to_message).collect(),
        carries_new_heartbeat: messages
            .iter()
            .all(|message| carries_new_heartbeat(message, old_heartbeat)),
    }
}

/// Calls `gossip_round`.
pub(super) fn round(driver: &mut Driver) -> Round<Message> {
    let (runtime, node) = single_node(driver);
    let old_heartbeat = own_heartbeat(&wait(runtime, node.members()));

    let messages = wait(runtime, node.gossip_round());
    to_round(&messages, old_heartbeat)
}

/// Calls `gossip_round` in a spawned task, which compiles only if the future is `Send`.
pub(super) fn round_in_a_task(driver: &mut Driver) -> Round<Message> {
    let (runtime, node) = single_node(driver);
    let old_heartbeat = own_heartbeat(&wait(runtime, node.members()));

    // A task cannot borrow the node, so the task takes the node and returns it.
    let node = driver.node.take().expect("`single_node` has created the node");
    let task = async move {
        let messages = node.gossip_round().await;
        (node, messages)
    };
    let (node, messages) = wait(&driver.runtime, async {
        runner::task::spawn(task).await.expect("a round ends")
    });
    driver.node = Some(node);

    to_round(&messages, old_heartbeat)
}

/// Calls `gossip_to_peers`, and sorts the messages by recipient.
pub(super) fn addressed_round(driver: &mut Driver) -> Round<(Node, Message)> {
    let (runtime, node) = single_node(driver);
    let old_heartbeat = own_heartbeat(&wait(runtime, node.members()));

    let mut addressed = wait(runtime, node.gossip_to_peers());
    sort_by_key(&mut addressed, |(peer, _)| node_number(&peer.id));

    let mut round = Round {
        messages: Vec::new(),
        carries_new_heartbeat: true,
    };
    for (peer, message) in &addressed {
        round.messages.push((node_number(&peer.id), to_message(message)));
        round.carries_new_heartbeat &= carries_new_heartbeat(message, old_heartbeat);
    }
    round
}
