//! Gossip modes and messages.

use crate::member::MemberInfo;
use serde::{Deserialize, Serialize};

/// The direction in which state flows in a gossip round.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GossipMode {
    /// Sends state to peers. Most effective while few nodes have an update.
    Push,
    /// Requests state from peers. Most effective once most nodes have an update.
    Pull,
    /// Sends state and receives the peer's state in reply.
    PushPull,
}

/// A message between nodes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum GossipMessage {
    /// Carries the sender's member list.
    Push(Vec<MemberInfo>),
    /// Requests the receiver's member list.
    Pull,
    /// Carries the sender's member list and requests the receiver's.
    PushPull(Vec<MemberInfo>),
    /// Acknowledges a message.
    Ack,
}
