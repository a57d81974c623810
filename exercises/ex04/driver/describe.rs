//! The labels of messages and members in diagrams.

use super::convert::{from_state, known_peers};
use ex04::{GossipMessage, GossipProtocol};
use ex04_protocol::{Peer, State, name};

/// Returns the label of a message's arrow.
#[allow(unreachable_patterns, reason = "a submission may have more variants")]
pub(super) fn label(message: &GossipMessage) -> String {
    match message {
        GossipMessage::Ping { seq, .. } => format!("Ping {seq}"),
        GossipMessage::Ack { seq, .. } => format!("Ack {seq}"),
        GossipMessage::PingReq { seq, target, .. } => format!("PingReq {seq} ({})", target.0),
        GossipMessage::Gossip { updates } => match updates.as_slice() {
            [update] => format!("Gossip {} {:?}", update.id.0, from_state(update.state)),
            _ => format!("Gossip ({})", updates.len()),
        },
        GossipMessage::Sync { members } => format!("Sync ({})", members.len()),
        GossipMessage::SyncRequest { .. } => "SyncRequest".to_owned(),
        _ => "other".to_owned(),
    }
}

/// Counts the peers that `node` considers alive and lists the others, as in `3 Alive, p2 Dead`.
pub(super) fn describe_view(node: &GossipProtocol, itself: Peer) -> String {
    let mut alive = 0;
    let mut others = String::new();
    for member in known_peers(node, itself) {
        if member.state == State::Alive {
            alive += 1;
        } else {
            others += &format!(", {} {:?}", name(member.peer), member.state);
        }
    }
    format!("{alive} Alive{others}")
}
