//! Membership records and the rule for choosing between two of them.

use serde::{Deserialize, Serialize};
use std::collections::HashMap;

/// One node's record of a cluster member.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct MemberInfo {
    /// The member's node ID.
    pub id: String,
    /// The member's network address.
    pub address: String,
    /// The member's health.
    pub state: MemberState,
    /// A counter that the member increments to show that it is alive.
    pub heartbeat: u64,
    /// Key-value data published by the member.
    pub metadata: HashMap<String, String>,
    /// The time of the last heartbeat increase, in milliseconds on the local node's clock. Not
    /// comparable across nodes.
    pub last_seen: u64,
}

/// The health of a member, ordered from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum MemberState {
    /// The member has a recent heartbeat.
    Alive,
    /// No new heartbeat arrived within the timeout.
    Suspect,
    /// No new heartbeat arrived within twice the timeout.
    Dead,
}

impl MemberInfo {
    /// Returns whether this record replaces `known`: it has a higher heartbeat, or the same
    /// heartbeat and a worse state.
    ///
    /// The tie-break lets suspicions spread, since a failed member's heartbeat no longer changes.
    /// SWIM does the same with incarnation numbers (Das, Gupta and Motivala 2002, section 4.2).
    pub(crate) fn supersedes(&self, known: &Self) -> bool {
        (self.heartbeat, self.state) > (known.heartbeat, known.state)
    }

    /// Returns whether two records of a member match, ignoring the node-local `last_seen`.
    pub(crate) fn has_same_content(&self, other: &Self) -> bool {
        self.heartbeat == other.heartbeat
            && self.state == other.state
            && self.address == other.address
            && self.metadata == other.metadata
    }
}
