//! SWIM membership as a state machine without I/O.

use rand::seq::SliceRandom;
use std::collections::{HashMap, HashSet};
use std::net::SocketAddr;
use std::time::{Duration, Instant};

/// Rounds between two full state exchanges.
const SYNC_PERIOD: u64 = 10;
const RETRANSMIT_FACTOR: u32 = 3;

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct MemberId(pub String);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberState {
    Alive,
    Suspect,
    Dead,
    Left,
}

pub type Incarnation = u64;

#[derive(Debug, Clone)]
pub struct Member {
    pub id: MemberId,
    pub address: SocketAddr,
    pub state: MemberState,
    pub incarnation: Incarnation,
    pub metadata: HashMap<String, String>,
    pub last_update: Instant,
}

#[derive(Debug, Clone)]
pub struct GossipConfig {
    pub probe_interval: u64,
    pub probe_timeout: u64,
    pub indirect_probes: usize,
    pub suspicion_multiplier: u32,
    pub fanout: usize,
    pub max_piggyback: usize,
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
            dead_retention: 30000,
        }
    }
}

#[derive(Debug, Clone)]
pub enum GossipMessage {
    Ping {
        seq: u64,
        from: MemberId,
    },
    Ack {
        seq: u64,
        from: MemberId,
    },
    PingReq {
        seq: u64,
        from: MemberId,
        target: MemberId,
    },
    Gossip {
        updates: Vec<MemberUpdate>,
    },
    Sync {
        members: Vec<Member>,
    },
    SyncRequest {
        from: MemberId,
    },
}

#[derive(Debug, Clone)]
pub struct MemberUpdate {
    pub id: MemberId,
    pub state: MemberState,
    pub incarnation: Incarnation,
    pub address: Option<SocketAddr>,
    pub metadata: Option<HashMap<String, String>>,
}

#[derive(Debug)]
pub enum GossipAction {
    Send {
        to: SocketAddr,
        message: GossipMessage,
    },
    ScheduleTimer {
        name: String,
        delay: Duration,
    },
    MembershipChange {
        member: MemberId,
        old_state: MemberState,
        new_state: MemberState,
    },
}

pub trait MemberSelector {
    fn select_random(&self, exclude: &HashSet<MemberId>, count: usize) -> Vec<MemberId>;
}

impl MemberState {
    /// Precedence between claims about the same incarnation.
    fn rank(self) -> u8 {
        match self {
            Self::Alive => 0,
            Self::Suspect => 1,
            Self::Dead => 2,
            Self::Left => 3,
        }
    }

    fn is_active(self) -> bool {
        matches!(self, Self::Alive | Self::Suspect)
    }
}

impl From<&Member> for MemberUpdate {
    fn from(m: &Member) -> Self {
        Self {
            id: m.id.clone(),
            state: m.state,
            incarnation: m.incarnation,
            address: Some(m.address),
            metadata: Some(m.metadata.clone()),
        }
    }
}

struct Probe {
    seq: u64,
    incarnation: Incarnation,
}

/// A ping sent on behalf of another member.
struct Relay {
    requester: SocketAddr,
    seq: u64,
}

enum Timer {
    Direct(MemberId),
    Indirect(MemberId),
    Relay(u64),
    Suspicion(MemberId, Incarnation),
}

pub struct GossipProtocol {
    id: MemberId,
    config: GossipConfig,
    members: HashMap<MemberId, Member>,
    seeds: Vec<SocketAddr>,
    probe_order: Vec<MemberId>,
    probes: HashMap<MemberId, Probe>,
    relays: HashMap<u64, Relay>,
    timers: HashMap<String, Timer>,
    /// Members whose state is news, with the number of times it was sent.
    rumors: HashMap<MemberId, u32>,
    seq: u64,
    round: u64,
    outbox: Vec<GossipAction>,
}

impl GossipProtocol {
    pub fn new(self_id: MemberId, self_addr: SocketAddr, config: GossipConfig) -> Self {
        let me = Member {
            id: self_id.clone(),
            address: self_addr,
            state: MemberState::Alive,
            incarnation: 0,
            metadata: HashMap::new(),
            last_update: Instant::now(),
        };
        Self {
            members: HashMap::from([(self_id.clone(), me)]),
            rumors: HashMap::from([(self_id.clone(), 0)]),
            id: self_id,
            config,
            seeds: Vec::new(),
            probe_order: Vec::new(),
            probes: HashMap::new(),
            relays: HashMap::new(),
            timers: HashMap::new(),
            seq: 0,
            round: 0,
            outbox: Vec::new(),
        }
    }

    pub fn bootstrap(&mut self, mut seeds: Vec<SocketAddr>) -> Vec<GossipAction> {
        seeds.retain(|&s| s != self.me().address);
        self.seeds = seeds;
        self.contact_seeds();
        self.flush()
    }

    pub fn tick(&mut self) -> Vec<GossipAction> {
        if self.has_left() {
            return Vec::new();
        }
        self.round += 1;
        let retention = Duration::from_millis(self.config.dead_retention);
        self.members
            .retain(|_, m| m.state.is_active() || m.last_update.elapsed() < retention);
        self.rumors.retain(|id, _| self.members.contains_key(id));
        self.start_probe();
        for to in self.random_peers(self.config.fanout, None) {
            self.piggyback(to);
        }
        if self.members.len() == 1 {
            self.contact_seeds();
        } else if self.round.is_multiple_of(SYNC_PERIOD) {
            self.anti_entropy();
        }
        self.flush()
    }

    pub fn handle_message(
        &mut self,
        from: SocketAddr,
        message: GossipMessage,
    ) -> Vec<GossipAction> {
        if self.has_left() {
            if matches!(
                message,
                GossipMessage::Ping { .. } | GossipMessage::SyncRequest { .. }
            ) {
                self.tell(from, &self.id.clone());
            }
            return self.flush();
        }
        match message {
            GossipMessage::Ping { seq, from: sender } => {
                self.send(
                    from,
                    GossipMessage::Ack {
                        seq,
                        from: self.id.clone(),
                    },
                );
                self.heard_from(sender, from);
                self.piggyback(from);
            }
            GossipMessage::Ack { seq, from: sender } => {
                self.probes.retain(|_, probe| probe.seq != seq);
                if let Some(relay) = self.relays.remove(&seq) {
                    self.send(
                        relay.requester,
                        GossipMessage::Ack {
                            seq: relay.seq,
                            from: sender,
                        },
                    );
                }
            }
            GossipMessage::PingReq { seq, target, .. } => {
                if let Some(member) = self.members.get(&target) {
                    let own = self.ping(member.address);
                    self.relays.insert(
                        own,
                        Relay {
                            requester: from,
                            seq,
                        },
                    );
                    self.schedule(
                        format!("relay_{own}"),
                        self.config.probe_timeout,
                        Timer::Relay(own),
                    );
                }
            }
            GossipMessage::Gossip { updates } => {
                for update in updates {
                    self.receive(update, from);
                }
            }
            GossipMessage::Sync { members } => {
                for member in &members {
                    self.receive(member.into(), from);
                }
            }
            GossipMessage::SyncRequest { from: sender } => {
                self.heard_from(sender, from);
                self.push_state(from);
            }
        }
        self.flush()
    }

    pub fn handle_timer(&mut self, timer_name: &str) -> Vec<GossipAction> {
        match self.timers.remove(timer_name) {
            Some(Timer::Direct(id)) => self.probe_indirectly(id),
            Some(Timer::Indirect(id)) => self.fail_probe(id),
            Some(Timer::Relay(seq)) => {
                self.relays.remove(&seq);
            }
            Some(Timer::Suspicion(id, incarnation)) => {
                self.declare(id, MemberState::Dead, incarnation)
            }
            None => {}
        }
        self.flush()
    }

    pub fn update_metadata(&mut self, key: String, value: String) -> Vec<GossipAction> {
        self.me_mut().metadata.insert(key, value);
        self.announce(self.me().incarnation, None);
        self.flush()
    }

    pub fn leave(&mut self) -> Vec<GossipAction> {
        self.me_mut().state = MemberState::Left;
        self.timers.clear();
        self.announce(self.me().incarnation, None);
        self.flush()
    }

    pub fn alive_members(&self) -> Vec<&Member> {
        self.members
            .values()
            .filter(|m| m.state == MemberState::Alive)
            .collect()
    }

    pub fn all_members(&self) -> Vec<&Member> {
        self.members.values().collect()
    }

    pub fn cluster_size(&self) -> usize {
        self.alive_members().len()
    }

    pub fn is_alive(&self, id: &MemberId) -> bool {
        self.members
            .get(id)
            .is_some_and(|m| m.state == MemberState::Alive)
    }

    pub fn get_metadata(&self, id: &MemberId) -> Option<&HashMap<String, String>> {
        self.members.get(id).map(|m| &m.metadata)
    }

    fn me(&self) -> &Member {
        &self.members[&self.id]
    }

    fn me_mut(&mut self) -> &mut Member {
        self.members.get_mut(&self.id).expect("self is a member")
    }

    fn has_left(&self) -> bool {
        self.me().state == MemberState::Left
    }

    fn log_size(&self) -> u32 {
        self.members.len().ilog2() + 1
    }

    fn flush(&mut self) -> Vec<GossipAction> {
        std::mem::take(&mut self.outbox)
    }

    fn send(&mut self, to: SocketAddr, message: GossipMessage) {
        self.outbox.push(GossipAction::Send { to, message });
    }

    fn schedule(&mut self, name: String, millis: u64, timer: Timer) {
        self.timers.insert(name.clone(), timer);
        self.outbox.push(GossipAction::ScheduleTimer {
            name,
            delay: Duration::from_millis(millis),
        });
    }

    fn random_peers(&self, count: usize, except: Option<&MemberId>) -> Vec<SocketAddr> {
        self.select_random(&except.into_iter().cloned().collect(), count)
            .iter()
            .map(|id| self.members[id].address)
            .collect()
    }

    fn contact_seeds(&mut self) {
        for to in self.seeds.clone() {
            self.pull_state(to);
        }
    }

    fn pull_state(&mut self, to: SocketAddr) {
        self.send(
            to,
            GossipMessage::SyncRequest {
                from: self.id.clone(),
            },
        );
    }

    fn push_state(&mut self, to: SocketAddr) {
        let members = self.members.values().cloned().collect();
        self.send(to, GossipMessage::Sync { members });
    }

    /// Dead members are candidates too, so that partitions can heal.
    fn anti_entropy(&mut self) {
        let mut peers: Vec<_> = self
            .members
            .values()
            .filter(|m| m.id != self.id && m.state != MemberState::Left)
            .map(|m| m.address)
            .collect();
        peers.shuffle(&mut rand::rng());
        if let Some(to) = peers.pop() {
            self.push_state(to);
            self.pull_state(to);
        }
    }

    fn ping(&mut self, to: SocketAddr) -> u64 {
        self.seq += 1;
        self.send(
            to,
            GossipMessage::Ping {
                seq: self.seq,
                from: self.id.clone(),
            },
        );
        self.seq
    }

    fn start_probe(&mut self) {
        self.probe_order
            .retain(|id| self.members.get(id).is_some_and(|m| m.state.is_active()));
        if self.probe_order.is_empty() {
            self.probe_order =
                self.select_random(&self.probes.keys().cloned().collect(), usize::MAX);
        }
        let Some(id) = self.probe_order.pop() else {
            return;
        };
        let Member {
            address,
            incarnation,
            state,
            ..
        } = self.members[&id];
        let seq = self.ping(address);
        if state == MemberState::Suspect {
            self.tell(address, &id);
        }
        self.probes.insert(id.clone(), Probe { seq, incarnation });
        self.timers
            .retain(|_, t| !matches!(t, Timer::Indirect(old) if *old == id));
        self.schedule(
            format!("probe_timeout_{}", id.0),
            self.config.probe_timeout,
            Timer::Direct(id),
        );
    }

    fn probe_indirectly(&mut self, id: MemberId) {
        let Some(&Probe { seq, .. }) = self.probes.get(&id) else {
            return;
        };
        let helpers = self.random_peers(self.config.indirect_probes, Some(&id));
        if helpers.is_empty() {
            return self.fail_probe(id);
        }
        for to in helpers {
            self.send(
                to,
                GossipMessage::PingReq {
                    seq,
                    from: self.id.clone(),
                    target: id.clone(),
                },
            );
        }
        self.schedule(
            format!("indirect_timeout_{seq}"),
            self.config.probe_timeout,
            Timer::Indirect(id),
        );
    }

    fn fail_probe(&mut self, id: MemberId) {
        if let Some(probe) = self.probes.remove(&id) {
            self.declare(id.clone(), MemberState::Suspect, probe.incarnation);
            if let Some(member) = self.members.get(&id) {
                self.tell(member.address, &id);
            }
        }
    }

    fn declare(&mut self, id: MemberId, state: MemberState, incarnation: Incarnation) {
        self.apply(MemberUpdate {
            id,
            state,
            incarnation,
            address: None,
            metadata: None,
        });
    }

    /// Learns of a new sender, or gives an accused one the chance to refute.
    fn heard_from(&mut self, id: MemberId, address: SocketAddr) {
        if !self.members.contains_key(&id) {
            self.apply(MemberUpdate {
                id,
                state: MemberState::Alive,
                incarnation: 0,
                address: Some(address),
                metadata: None,
            });
        } else if !self.is_alive(&id) {
            self.tell(address, &id);
        }
    }

    fn receive(&mut self, update: MemberUpdate, from: SocketAddr) {
        if update.id != self.id {
            self.apply(update);
        } else if supersedes(&update, self.me()) {
            self.announce(update.incarnation, Some(from));
        } else if update.state != MemberState::Alive {
            self.tell(from, &update.id);
        }
    }

    fn apply(&mut self, update: MemberUpdate) {
        let MemberUpdate {
            state, incarnation, ..
        } = update;
        let id = update.id.clone();
        let known = self.members.get(&id);
        if known.is_some_and(|m| !supersedes(&update, m)) {
            return;
        }
        let Some(address) = update.address.or(known.map(|m| m.address)) else {
            return;
        };
        let metadata = update
            .metadata
            .or_else(|| known.map(|m| m.metadata.clone()))
            .unwrap_or_default();
        let member = Member {
            id: id.clone(),
            address,
            state,
            incarnation,
            metadata,
            last_update: Instant::now(),
        };
        let old_state = match self.members.insert(id.clone(), member) {
            Some(old) => old.state,
            // A join is reported as a return from the dead.
            None if state.is_active() => MemberState::Dead,
            None => return,
        };
        self.rumors.insert(id.clone(), 0);
        if old_state != state {
            self.outbox.push(GossipAction::MembershipChange {
                member: id.clone(),
                old_state,
                new_state: state,
            });
        }
        if state == MemberState::Suspect {
            let scale = (self.members.len() as f64).log10().max(1.0);
            let millis =
                self.config.probe_interval as f64 * self.config.suspicion_multiplier as f64 * scale;
            self.schedule(
                format!("suspicion_{}_{incarnation}", id.0),
                millis as u64,
                Timer::Suspicion(id, incarnation),
            );
        }
    }

    /// Publishes our own state under an incarnation greater than `above`.
    fn announce(&mut self, above: Incarnation, accuser: Option<SocketAddr>) {
        let me = self.me_mut();
        me.incarnation = above.saturating_add(1);
        me.last_update = Instant::now();
        self.rumors.insert(self.id.clone(), 0);
        let mut targets = self.random_peers(self.config.fanout, None);
        if let Some(accuser) = accuser
            && !targets.contains(&accuser)
        {
            targets.pop();
            targets.push(accuser);
        }
        if targets.is_empty() {
            // A lone node must emit its announcement too; loopback is harmless.
            targets.push(self.seeds.first().copied().unwrap_or(self.me().address));
        }
        for to in targets {
            self.tell(to, &self.id.clone());
        }
    }

    fn tell(&mut self, to: SocketAddr, about: &MemberId) {
        let updates = vec![(&self.members[about]).into()];
        self.send(to, GossipMessage::Gossip { updates });
    }

    /// Sends the least transmitted rumors; each lives for O(log n) transmissions.
    fn piggyback(&mut self, to: SocketAddr) {
        let limit = RETRANSMIT_FACTOR * self.log_size();
        let mut rumors: Vec<_> = self.rumors.iter_mut().collect();
        rumors.sort_by_key(|(_, sent)| **sent);
        let mut updates = Vec::new();
        for (id, sent) in rumors.into_iter().take(self.config.max_piggyback) {
            *sent += 1;
            updates.push((&self.members[id]).into());
        }
        self.rumors.retain(|_, sent| *sent < limit);
        if !updates.is_empty() {
            self.send(to, GossipMessage::Gossip { updates });
        }
    }
}

fn supersedes(update: &MemberUpdate, known: &Member) -> bool {
    (update.incarnation, update.state.rank()) > (known.incarnation, known.state.rank())
}

impl MemberSelector for GossipProtocol {
    fn select_random(&self, exclude: &HashSet<MemberId>, count: usize) -> Vec<MemberId> {
        let mut peers: Vec<_> = self
            .members
            .values()
            .filter(|m| m.id != self.id && m.state.is_active() && !exclude.contains(&m.id))
            .collect();
        let (chosen, _) = peers.partial_shuffle(&mut rand::rng(), count);
        chosen.iter().map(|m| m.id.clone()).collect()
    }
}
