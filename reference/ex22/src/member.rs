//! Membership records.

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
    /// The time of the heartbeat, in milliseconds since the Unix epoch on the member's clock.
    pub last_seen: u64,
}

/// The health of a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum MemberState {
    /// The member has a recent heartbeat.
    Alive,
    /// The member may have failed.
    Suspect,
    /// The member has failed.
    Dead,
}
