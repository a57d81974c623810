//! Heartbeat-based failure detection.

use crate::member::MemberState;
use crate::protocol::GossipProtocol;
use std::time::Duration;

impl GossipProtocol {
    /// Marks a member `Suspect` after `timeout` without a new heartbeat, and `Dead` after twice
    /// that.
    ///
    /// Heartbeats spread by gossip, so no direct contact is needed. Dead members stay in the list
    /// so that stale gossip cannot add them again (van Renesse, Minsky and Hayden, *A Gossip-Style
    /// Failure Detection Service*, 1998, section 3).
    pub async fn detect_failures(&self, timeout: Duration) {
        let now = self.now();
        let timeout = timeout.as_millis() as u64;
        let mut members = self.members.write().await;
        for member in members.values_mut().filter(|member| member.id != self.node_id) {
            let silence = now.saturating_sub(member.last_seen);
            let judged = if silence >= timeout.saturating_mul(2) {
                MemberState::Dead
            } else if silence >= timeout {
                MemberState::Suspect
            } else {
                MemberState::Alive
            };
            // Keep a worse state reported by a peer. Only a new heartbeat can clear it.
            member.state = member.state.max(judged);
        }
    }
}
