//! Gossip-based cluster membership.

use crate::member::{MemberInfo, MemberState};
use crate::message::{GossipMessage, GossipMode};
use rand::seq::SliceRandom;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use tokio::sync::RwLock;

/// A node in the membership protocol. It does no I/O: the caller delivers its messages.
#[derive(Debug)]
pub struct GossipProtocol {
    /// The node ID.
    pub node_id: String,
    /// Known members by ID, including this node after `announce`.
    pub members: Arc<RwLock<HashMap<String, MemberInfo>>>,
    /// The intended time between gossip rounds.
    pub gossip_interval: Duration,
    /// The maximum number of peers contacted per round.
    pub fanout: usize,
    /// The kind of message sent in each round.
    pub mode: GossipMode,
}

impl GossipProtocol {
    /// Creates a node with no known members, a one-second interval and a fanout of 3.
    pub fn new(node_id: String, mode: GossipMode) -> Self {
        Self {
            node_id,
            members: Arc::new(RwLock::new(HashMap::new())),
            gossip_interval: Duration::from_millis(1000),
            fanout: 3,
            mode,
        }
    }

    /// Publishes this node's address. The heartbeat is incremented, not reset, so that peers accept
    /// the new record.
    pub async fn announce(&self, address: String) {
        let last_seen = now_ms();
        let mut members = self.members.write().await;
        let before = members.get(&self.node_id).map_or(0, |known| known.heartbeat);
        let info = MemberInfo {
            id: self.node_id.clone(),
            address,
            state: MemberState::Alive,
            heartbeat: before + 1,
            metadata: HashMap::new(),
            last_seen,
        };
        members.insert(self.node_id.clone(), info);
    }

    /// Handles a message and returns the reply.
    pub async fn handle_data(&self, data: GossipMessage) -> GossipMessage {
        match data {
            GossipMessage::Push(news) => {
                self.merge(news).await;
                GossipMessage::Ack
            }
            GossipMessage::Pull => GossipMessage::Push(self.members().await),
            GossipMessage::PushPull(news) => {
                self.merge(news).await;
                GossipMessage::Push(self.members().await)
            }
            GossipMessage::Ack => GossipMessage::Ack,
        }
    }

    /// Returns all known members, including suspect and dead ones.
    pub async fn members(&self) -> Vec<MemberInfo> {
        self.members.read().await.values().cloned().collect()
    }

    /// Picks up to `fanout` live peers at random.
    pub async fn select_peers(&self) -> Vec<MemberInfo> {
        let members = self.members.read().await;
        let others: Vec<&MemberInfo> = members
            .values()
            .filter(|member| member.id != self.node_id && member.state == MemberState::Alive)
            .collect();
        let drawn = others.choose_multiple(&mut rand::thread_rng(), self.fanout);
        drawn.map(|peer| MemberInfo::clone(peer)).collect()
    }

    /// Runs a round: increments the heartbeat and returns a message for each selected peer.
    pub async fn gossip_round(&self) -> Vec<GossipMessage> {
        self.beat().await;
        let peers = self.select_peers().await;
        let known = self.members().await;
        let message = || match self.mode {
            GossipMode::Push => GossipMessage::Push(known.clone()),
            GossipMode::Pull => GossipMessage::Pull,
            GossipMode::PushPull => GossipMessage::PushPull(known.clone()),
        };
        peers.iter().map(|_| message()).collect()
    }

    /// Returns whether both nodes have the same members, with the same heartbeats.
    pub async fn check_convergence(&self, other: &GossipProtocol) -> bool {
        // Clone so that our lock is released before we wait for the other node's lock.
        let ours = self.members.read().await.clone();
        let theirs = other.members.read().await;
        let agree = |info: &MemberInfo| {
            theirs
                .get(&info.id)
                .is_some_and(|other| info.heartbeat == other.heartbeat)
        };
        ours.len() == theirs.len() && ours.values().all(agree)
    }

    /// Increments this node's heartbeat.
    async fn beat(&self) {
        let now = now_ms();
        if let Some(own) = self.members.write().await.get_mut(&self.node_id) {
            own.heartbeat += 1;
            own.last_seen = now;
        }
    }

    /// Merges in the records that are new or have a higher heartbeat.
    async fn merge(&self, incoming: Vec<MemberInfo>) {
        let mut members = self.members.write().await;
        for news in incoming {
            let known = members.get(&news.id);
            if known.is_none_or(|known| news.heartbeat > known.heartbeat) {
                members.insert(news.id.clone(), news);
            }
        }
    }
}

/// Returns the milliseconds since the Unix epoch.
fn now_ms() -> u64 {
    SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as u64
}
