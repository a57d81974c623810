//! EX04: a member of a SWIM cluster, without sockets.
//!
//! Replace each `todo!()` and choose the internal structure of `GossipProtocol`. Keep the names and
//! types of this interface; the requirements are in the statement. You may split the code into
//! modules, provided that you re-export everything here.

use std::collections::{HashMap, HashSet};
use std::net::SocketAddr;
use std::time::{Duration, Instant};

/// A member's name.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct MemberId(pub String);

/// A member's state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberState {
    /// The member responds.
    Alive,
    /// The member did not respond, and may refute the suspicion.
    Suspect,
    /// The member has failed.
    Dead,
    /// The member has left.
    Left,
}

/// A number that only the member itself increases. The update with the highest incarnation is the
/// most recent.
pub type Incarnation = u64;

/// The local record of a member.
#[derive(Debug, Clone)]
pub struct Member {
    /// The member's ID.
    pub id: MemberId,
    /// The member's address.
    pub address: SocketAddr,
    /// The member's state.
    pub state: MemberState,
    /// The incarnation to which the state applies.
    pub incarnation: Incarnation,
    /// The metadata that the member publishes.
    pub metadata: HashMap<String, String>,
    /// The time of the last update.
    pub last_update: Instant,
}

/// The protocol's settings. Durations are in milliseconds.
#[derive(Debug, Clone)]
pub struct GossipConfig {
    /// The time between calls to `tick`.
    pub probe_interval: u64,
    /// The time allowed for the response to a probe.
    pub probe_timeout: u64,
    /// The number of members asked to probe indirectly.
    pub indirect_probes: usize,
    /// The duration of a suspicion, in intervals.
    pub suspicion_multiplier: u32,
    /// The number of members that receive gossip at each tick.
    pub fanout: usize,
    /// The maximum number of updates per message.
    pub max_piggyback: usize,
    /// The time for which a dead member remains known.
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

/// A message between members.
#[derive(Debug, Clone)]
pub enum GossipMessage {
    /// A direct probe.
    Ping {
        /// The probe's sequence number.
        seq: u64,
        /// The sender of the request.
        from: MemberId,
    },
    /// The response to a probe, direct or relayed.
    Ack {
        /// The probe's sequence number.
        seq: u64,
        /// The member that was probed.
        from: MemberId,
    },
    /// A request to probe a member on the sender's behalf.
    PingReq {
        /// The probe's sequence number.
        seq: u64,
        /// The sender of the request.
        from: MemberId,
        /// The member to probe.
        target: MemberId,
    },
    /// Gossip about members.
    Gossip {
        /// The updates.
        updates: Vec<MemberUpdate>,
    },
    /// The sender's full view.
    Sync {
        /// All known members.
        members: Vec<Member>,
    },
    /// A request for the recipient's full view.
    SyncRequest {
        /// The sender of the request.
        from: MemberId,
    },
}

/// An update about a member.
#[derive(Debug, Clone)]
pub struct MemberUpdate {
    /// The member's ID.
    pub id: MemberId,
    /// The member's state.
    pub state: MemberState,
    /// The incarnation to which the state applies.
    pub incarnation: Incarnation,
    /// The member's address, if given.
    pub address: Option<SocketAddr>,
    /// The member's metadata, if given.
    pub metadata: Option<HashMap<String, String>>,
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
    /// Call `handle_timer` later. A timer replaces any earlier one of the same name.
    ScheduleTimer {
        /// The name.
        name: String,
        /// The delay until the timer expires.
        delay: Duration,
    },
    /// Notify the application of a change.
    MembershipChange {
        /// The member's ID.
        member: MemberId,
        /// The member's previous state.
        old_state: MemberState,
        /// The member's state.
        new_state: MemberState,
    },
}

/// Selects members at random.
pub trait MemberSelector {
    /// Returns at most `count` distinct random members, never an excluded or the local one.
    fn select_random(&self, exclude: &HashSet<MemberId>, count: usize) -> Vec<MemberId>;
}

/// A member of a cluster.
pub struct GossipProtocol {}

impl GossipProtocol {
    /// Creates a member that knows no others.
    #[must_use]
    pub fn new(self_id: MemberId, self_addr: SocketAddr, config: GossipConfig) -> Self {
        let _ = (self_id, self_addr, config);
        todo!()
    }

    /// Asks the seeds for their full views.
    pub fn bootstrap(&mut self, seeds: Vec<SocketAddr>) -> Vec<GossipAction> {
        let _ = seeds;
        todo!()
    }

    /// Handles the end of an interval: probes a member and retransmits updates.
    pub fn tick(&mut self) -> Vec<GossipAction> {
        todo!()
    }

    /// Handles a message received from an address.
    pub fn handle_message(&mut self, from: SocketAddr, message: GossipMessage) -> Vec<GossipAction> {
        let _ = (from, message);
        todo!()
    }

    /// Handles an expired timer.
    pub fn handle_timer(&mut self, timer_name: &str) -> Vec<GossipAction> {
        let _ = timer_name;
        todo!()
    }

    /// Changes this member's metadata.
    pub fn update_metadata(&mut self, key: String, value: String) -> Vec<GossipAction> {
        let _ = (key, value);
        todo!()
    }

    /// Leaves the cluster.
    pub fn leave(&mut self) -> Vec<GossipAction> {
        todo!()
    }

    /// Returns the live members.
    #[must_use]
    pub fn alive_members(&self) -> Vec<&Member> {
        todo!()
    }

    /// Returns all known members.
    #[must_use]
    pub fn all_members(&self) -> Vec<&Member> {
        todo!()
    }

    /// Returns the number of live members.
    #[must_use]
    pub fn cluster_size(&self) -> usize {
        todo!()
    }

    /// Returns whether a member is alive.
    #[must_use]
    pub fn is_alive(&self, id: &MemberId) -> bool {
        let _ = id;
        todo!()
    }

    /// Returns a member's metadata.
    #[must_use]
    pub fn get_metadata(&self, id: &MemberId) -> Option<&HashMap<String, String>> {
        let _ = id;
        todo!()
    }
}
