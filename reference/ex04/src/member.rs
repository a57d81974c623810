//! Member records and protocol configuration.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::Instant;

/// The name of a member.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct MemberId(pub String);

/// The liveness state of a member.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum MemberState {
    /// The member is believed to be running.
    Alive,
    /// The member missed a probe, but can still refute the suspicion.
    Suspect,
    /// The member was declared failed.
    Dead,
    /// The member left voluntarily.
    Left,
}

impl MemberState {
    /// Returns whether members in this state are active, that is, receive probes and gossip.
    pub(crate) fn is_active(self) -> bool {
        matches!(self, Self::Alive | Self::Suspect)
    }
}

/// A version number that only the member itself increments. Updates with a higher number are newer.
pub type Incarnation = u64;

/// The local record of a cluster member.
#[derive(Debug, Clone)]
pub struct Member {
    /// The member's ID.
    pub id: MemberId,
    /// The member's network address.
    pub address: SocketAddr,
    /// The last known state.
    pub state: MemberState,
    /// The incarnation that `state` applies to.
    pub incarnation: Incarnation,
    /// Key-value data published by the member.
    pub metadata: HashMap<String, String>,
    /// The time of the last update. Informational only; the protocol does not read it.
    pub last_update: Instant,
}

/// Protocol settings.
#[derive(Debug, Clone)]
pub struct GossipConfig {
    /// Time between two calls of `tick`, in ms.
    pub probe_interval: u64,
    /// How long an answer to a probe may take, in ms.
    pub probe_timeout: u64,
    /// How many others are asked to probe a member that does not answer.
    pub indirect_probes: usize,
    /// The suspicion timeout in probe intervals. Scaled by log10(n) in clusters of more than ten
    /// members.
    pub suspicion_multiplier: u32,
    /// The number of members to gossip to per round.
    pub fanout: usize,
    /// The maximum number of updates per gossip message.
    pub max_piggyback: usize,
    /// How long to keep records of dead or departed members, in ms.
    pub dead_retention: u64,
}

impl Default for GossipConfig {
    fn default() -> Self {
        Self {
            probe_interval: 1000,
            probe_timeout: 500,
            indirect_probes: 3,
            suspicion_multiplier: 5,
            fanout: 3,
            max_piggyback: 10,
            dead_retention: 30_000,
        }
    }
}
