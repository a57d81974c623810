//! Un nœud qui ne discute pas ce que l'on dit de lui : au tour suivant, il bat plus haut.

use crate::members::{GossipMessage, GossipMode, MemberInfo, MemberState};
use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::sync::RwLock;
use tokio::time::Instant;

/// Un nœud.
pub struct GossipProtocol {
    /// Son nom.
    pub node_id: String,
    /// Ses membres.
    pub members: Arc<RwLock<HashMap<String, MemberInfo>>>,
    /// L'intervalle entre deux tours.
    pub gossip_interval: Duration,
    /// Le nombre de pairs d'un tour.
    pub fanout: usize,
    /// Le mode.
    pub mode: GossipMode,
    /// Le plus haut battement que quelqu'un lui prête.
    claimed: AtomicU64,
    /// Le début de son horloge, qui marque alors une heure.
    birth: Instant,
}

const HOUR: u64 = 3_600_000;

impl GossipProtocol {
    /// Un nœud seul.
    pub fn new(node_id: String, mode: GossipMode) -> Self {
        Self {
            node_id,
            mode,
            fanout: 3,
            gossip_interval: Duration::from_secs(1),
            members: Arc::default(),
            claimed: AtomicU64::new(0),
            birth: Instant::now(),
        }
    }

    fn clock(&self) -> u64 {
        HOUR + self.birth.elapsed().as_millis() as u64
    }

    /// Le battement et les métadonnées restent : le tour suivant rend la nouvelle adresse crédible.
    pub async fn announce(&self, address: String) {
        let last_seen = self.clock();
        let mut members = self.members.write().await;
        let own = members.entry(self.node_id.clone()).or_insert_with(|| MemberInfo {
            id: self.node_id.clone(),
            address: String::new(),
            state: MemberState::Alive,
            heartbeat: 0,
            metadata: HashMap::new(),
            last_seen,
        });
        own.address = address;
    }

    /// Reçoit un message.
    pub async fn handle_data(&self, data: GossipMessage) -> GossipMessage {
        let (news, asks) = match data {
            GossipMessage::Push(news) => (news, false),
            GossipMessage::Pull => (Vec::new(), true),
            GossipMessage::PushPull(news) => (news, true),
            GossipMessage::Ack => return GossipMessage::Ack,
        };
        let now = self.clock();
        let mut members = self.members.write().await;
        for one in news {
            if one.id == self.node_id {
                self.claimed.fetch_max(one.heartbeat, Ordering::Relaxed);
            } else {
                learn(&mut members, one, now);
            }
        }
        if asks {
            GossipMessage::Push(members.values().cloned().collect())
        } else {
            GossipMessage::Ack
        }
    }

    /// Les membres, par nom.
    pub async fn members(&self) -> Vec<MemberInfo> {
        let mut members: Vec<MemberInfo> = self.members.read().await.values().cloned().collect();
        members.sort_by(|one, other| one.id.cmp(&other.id));
        members
    }

    /// Un réservoir : le k-ième candidat entre avec la probabilité `fanout / k`.
    pub async fn select_peers(&self) -> Vec<MemberInfo> {
        let members = self.members().await;
        let others = members.into_iter().filter(|member| member.id != self.node_id);
        let mut peers = Vec::new();
        for (seen, member) in others.filter(|member| member.state == MemberState::Alive).enumerate() {
            if peers.len() < self.fanout {
                peers.push(member);
            } else {
                let place = rand::Rng::gen_range(&mut rand::thread_rng(), 0..=seen);
                if let Some(peer) = peers.get_mut(place) {
                    *peer = member;
                }
            }
        }
        peers
    }

    async fn beat(&self) {
        let now = self.clock();
        if let Some(own) = self.members.write().await.get_mut(&self.node_id) {
            own.heartbeat = own.heartbeat.max(self.claimed.load(Ordering::Relaxed)) + 1;
            own.last_seen = now;
        }
    }

    fn message(&self, members: &[MemberInfo]) -> GossipMessage {
        match self.mode {
            GossipMode::Push => GossipMessage::Push(members.to_vec()),
            GossipMode::Pull => GossipMessage::Pull,
            GossipMode::PushPull => GossipMessage::PushPull(members.to_vec()),
        }
    }

    /// Un tour.
    pub async fn gossip_round(&self) -> Vec<GossipMessage> {
        self.beat().await;
        let members = self.members().await;
        let peers = self.select_peers().await;
        peers.iter().map(|_| self.message(&members)).collect()
    }

    /// Compare deux vues, sans les heures.
    pub async fn check_convergence(&self, other: &GossipProtocol) -> bool {
        let timeless = |mut members: Vec<MemberInfo>| {
            members.iter_mut().for_each(|member| member.last_seen = 0);
            members
        };
        timeless(self.members().await) == timeless(other.members().await)
    }
}

/// Apprend une nouvelle d'un autre.
fn learn(members: &mut HashMap<String, MemberInfo>, mut news: MemberInfo, now: u64) {
    news.last_seen = now;
    match members.entry(news.id.clone()) {
        Entry::Vacant(place) => drop(place.insert(news)),
        Entry::Occupied(mut known) => {
            let known = known.get_mut();
            if news.heartbeat > known.heartbeat {
                *known = news;
            } else if news.heartbeat == known.heartbeat {
                if known.state.clone().worst(news.state.clone()) != known.state {
                    known.address.clone_from(&news.address);
                    known.metadata.clone_from(&news.metadata);
                }
                known.state = known.state.clone().worst(news.state);
            }
        }
    }
}
