//! Protocol messages and the actions returned to the caller.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::Duration;

use crate::{Incarnation, Member, MemberId, MemberState};

/// A message between members.
#[derive(Debug, Clone)]
pub enum GossipMessage {
    /// A direct probe.
    Ping {
        /// The probe's sequence number.
        seq: u64,
        /// The sender.
        from: MemberId,
    },
    /// A direct or relayed response to a probe.
    Ack {
        /// The sequence number of the acknowledged probe.
        seq: u64,
        /// The probed member.
        from: MemberId,
    },
    /// A request to probe `target` on the sender's behalf.
    PingReq {
        /// The sequence number to use in the relayed `Ack`.
        seq: u64,
        /// The sender.
        from: MemberId,
        /// The member to probe.
        target: MemberId,
    },
    /// A batch of membership updates.
    Gossip {
        /// The updates to apply.
        updates: Vec<MemberUpdate>,
    },
    /// The sender's full member list.
    Sync {
        /// All known members, including the sender.
        members: Vec<Member>,
    },
    /// A request for the full member list.
    SyncRequest {
        /// The sender.
        from: MemberId,
    },
}

/// An update to a member's record.
#[derive(Debug, Clone)]
pub struct MemberUpdate {
    /// The affected member.
    pub id: MemberId,
    /// The new state.
    pub state: MemberState,
    /// The incarnation that `state` applies to.
    pub incarnation: Incarnation,
    /// The new address, or `None` to keep the current one.
    pub address: Option<SocketAddr>,
    /// The new metadata, or `None` to keep the current metadata.
    pub metadata: Option<HashMap<String, String>>,
}

impl From<&Member> for MemberUpdate {
    fn from(member: &Member) -> Self {
        Self {
            id: member.id.clone(),
            state: member.state,
            incarnation: member.incarnation,
            address: Some(member.address),
            metadata: Some(member.metadata.clone()),
        }
    }
}

/// An action that the caller must perform.
#[derive(Debug)]
pub enum GossipAction {
    /// Send a message.
    Send {
        /// The destination address.
        to: SocketAddr,
        /// The message to send.
        message: GossipMessage,
    },
    /// Call `handle_timer` after a delay. Replaces any running timer with the same name.
    ScheduleTimer {
        /// The name to pass to `handle_timer`.
        name: String,
        /// The time until the timer fires.
        delay: Duration,
    },
    /// Notify the application that a member's state changed.
    MembershipChange {
        /// The affected member.
        member: MemberId,
        /// The previous state, or `Dead` for a new member.
        old_state: MemberState,
        /// The new state.
        new_state: MemberState,
    },
}
