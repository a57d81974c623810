//! Gossip for membership, averaging and key-value dissemination.

use rand::seq::SliceRandom;
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::RwLock;

pub struct GossipProtocol {
    pub node_id: String,
    pub members: Arc<RwLock<HashMap<String, MemberInfo>>>,
    pub gossip_interval: Duration,
    pub fanout: usize,
    pub mode: GossipMode,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct MemberInfo {
    pub id: String,
    pub address: String,
    pub state: MemberState,
    pub heartbeat: u64,
    pub metadata: HashMap<String, String>,
    pub last_seen: u64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum MemberState {
    Alive,
    Suspect,
    Dead,
}

impl MemberInfo {
    /// The higher heartbeat wins; on a tie, the worse state does.
    fn freshness(&self) -> (u64, u8) {
        let severity = match self.state {
            MemberState::Alive => 0,
            MemberState::Suspect => 1,
            MemberState::Dead => 2,
        };
        (self.heartbeat, severity)
    }
}

#[derive(Clone)]
pub enum GossipMode {
    Push,
    Pull,
    PushPull,
}

impl GossipProtocol {
    pub fn new(node_id: String, mode: GossipMode) -> Self {
        Self {
            node_id,
            members: Arc::new(RwLock::new(HashMap::new())),
            gossip_interval: Duration::from_millis(1000),
            fanout: 3,
            mode,
        }
    }

    pub async fn announce(&self, address: String) {
        let mut members = self.members.write().await;
        // A new announcement has to supersede the earlier ones.
        let (heartbeat, metadata) = members
            .remove(&self.node_id)
            .map(|m| (m.heartbeat, m.metadata))
            .unwrap_or_default();
        let info = MemberInfo {
            id: self.node_id.clone(),
            address,
            state: MemberState::Alive,
            heartbeat: heartbeat.saturating_add(1),
            metadata,
            last_seen: Self::now_ms(),
        };
        members.insert(self.node_id.clone(), info);
    }

    pub async fn handle_data(&self, data: GossipMessage) -> GossipMessage {
        match data {
            GossipMessage::Push(members) => {
                self.merge_members(members).await;
                GossipMessage::Ack
            }
            GossipMessage::Pull => {
                let members = self.members.read().await.values().cloned().collect();
                GossipMessage::Push(members)
            }
            GossipMessage::PushPull(their_members) => {
                self.merge_members(their_members).await;
                let our_members = self.members.read().await.values().cloned().collect();
                GossipMessage::Push(our_members)
            }
            GossipMessage::Ack => GossipMessage::Ack,
        }
    }

    pub async fn members(&self) -> Vec<MemberInfo> {
        self.members.read().await.values().cloned().collect()
    }

    async fn merge_members(&self, incoming: Vec<MemberInfo>) {
        let mut members = self.members.write().await;
        for member in incoming {
            match members.get_mut(&member.id) {
                Some(known) if known.freshness() >= member.freshness() => {}
                // Only we speak for ourselves: outbid the rumour.
                Some(own) if own.id == self.node_id => {
                    own.heartbeat = member.heartbeat.saturating_add(1)
                }
                _ => {
                    members.insert(member.id.clone(), member);
                }
            }
        }
    }

    pub async fn select_peers(&self) -> Vec<MemberInfo> {
        let members = self.members.read().await;
        let mut peers: Vec<_> = members
            .values()
            .filter(|m| m.id != self.node_id && m.state == MemberState::Alive)
            .cloned()
            .collect();

        let mut rng = rand::thread_rng();
        peers.shuffle(&mut rng);
        peers.truncate(self.fanout);
        peers
    }

    pub async fn gossip_round(&self) -> Vec<GossipMessage> {
        let peers = self.select_peers().await;
        let mut responses = Vec::new();

        if let Some(self_info) = self.members.write().await.get_mut(&self.node_id) {
            self_info.heartbeat = self_info.heartbeat.saturating_add(1);
            self_info.last_seen = Self::now_ms();
        }

        let our_members: Vec<_> = self.members.read().await.values().cloned().collect();

        for _peer in peers {
            let message = match &self.mode {
                GossipMode::Push => GossipMessage::Push(our_members.clone()),
                GossipMode::Pull => GossipMessage::Pull,
                GossipMode::PushPull => GossipMessage::PushPull(our_members.clone()),
            };
            responses.push(message);
        }

        responses
    }

    pub async fn check_convergence(&self, other: &GossipProtocol) -> bool {
        self.digest().await == other.digest().await
    }

    fn now_ms() -> u64 {
        std::time::SystemTime::now()
            .duration_since(std::time::UNIX_EPOCH)
            .unwrap()
            .as_millis() as u64
    }

    async fn digest(&self) -> HashMap<String, (u64, u8)> {
        self.members
            .read()
            .await
            .iter()
            .map(|(id, m)| (id.clone(), m.freshness()))
            .collect()
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum GossipMessage {
    Push(Vec<MemberInfo>),
    Pull,
    PushPull(Vec<MemberInfo>),
    Ack,
}

pub struct AggregateGossip {
    pub node_id: String,
    pub local_value: Arc<RwLock<f64>>,
    pub estimate: Arc<RwLock<f64>>,
    pub weight: Arc<RwLock<f64>>,
}

impl AggregateGossip {
    pub fn new(node_id: String, initial_value: f64) -> Self {
        Self {
            node_id,
            local_value: Arc::new(RwLock::new(initial_value)),
            estimate: Arc::new(RwLock::new(initial_value)),
            weight: Arc::new(RwLock::new(1.0)),
        }
    }

    pub async fn exchange(&self, peer: &AggregateGossip) {
        // Locking in address order keeps crossed exchanges from deadlocking.
        let (a, b) = match Arc::as_ptr(&self.estimate).cmp(&Arc::as_ptr(&peer.estimate)) {
            Ordering::Less => (self, peer),
            Ordering::Greater => (peer, self),
            Ordering::Equal => return,
        };
        let mut a_estimate = a.estimate.write().await;
        let mut a_weight = a.weight.write().await;
        let mut b_estimate = b.estimate.write().await;
        let mut b_weight = b.weight.write().await;
        *a_estimate = a_estimate.midpoint(*b_estimate);
        *b_estimate = *a_estimate;
        *a_weight = a_weight.midpoint(*b_weight);
        *b_weight = *a_weight;
    }

    pub async fn cluster_average(&self) -> f64 {
        let estimate = self.estimate.read().await;
        let weight = self.weight.read().await;
        if *weight > 0.0 {
            *estimate / *weight
        } else {
            0.0
        }
    }
}

pub struct ChitchatCluster {
    pub node_id: String,
    pub state: Arc<RwLock<ClusterState>>,
}

#[derive(Clone, Default)]
pub struct ClusterState {
    pub nodes: HashMap<String, NodeState>,
}

#[derive(Clone)]
pub struct NodeState {
    pub id: String,
    pub key_values: HashMap<String, String>,
    pub version: u64,
}

impl ChitchatCluster {
    pub fn new(node_id: String) -> Self {
        let mut state = ClusterState::default();
        state.nodes.insert(
            node_id.clone(),
            NodeState {
                id: node_id.clone(),
                key_values: HashMap::new(),
                version: 0,
            },
        );

        Self {
            node_id,
            state: Arc::new(RwLock::new(state)),
        }
    }

    pub async fn self_node_state(&self) -> Option<NodeState> {
        self.state.read().await.nodes.get(&self.node_id).cloned()
    }

    pub async fn set(&self, key: String, value: String) {
        let mut state = self.state.write().await;
        if let Some(node) = state.nodes.get_mut(&self.node_id) {
            node.key_values.insert(key, value);
            node.version += 1;
        }
    }

    pub async fn node_states(&self) -> HashMap<String, NodeState> {
        self.state.read().await.nodes.clone()
    }

    pub async fn merge(&self, other_state: &ClusterState) {
        let mut state = self.state.write().await;
        for (id, other_node) in &other_state.nodes {
            match state.nodes.get(id) {
                Some(existing) if existing.version >= other_node.version => continue,
                _ => {
                    state.nodes.insert(id.clone(), other_node.clone());
                }
            }
        }
    }
}
