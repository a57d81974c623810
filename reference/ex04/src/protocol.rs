//! The protocol state machine: message and timer handling for one member.

use std::cell::RefCell;
use std::collections::{HashMap, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use rand::SeedableRng;
use rand::rngs::StdRng;
use rand::seq::index;

use crate::gossip::Rumours;
use crate::probe::{PendingProbe, Prober};
use crate::roster::Roster;
use crate::{GossipAction, GossipConfig, GossipMessage, Member, MemberId, MemberState, MemberUpdate};

/// Timer name prefix for the direct probe timeout.
const PROBE: &str = "probe_timeout_";
/// Timer name prefix for the indirect probe timeout.
const INDIRECT: &str = "indirect_timeout_";
/// Timer name prefix for declaring a suspected member dead.
const SUSPICION: &str = "suspicion_timeout_";
/// Timer name prefix for removing a dead or departed member.
const RETENTION: &str = "retention_timeout_";

/// Selects random peers.
pub trait MemberSelector {
    /// Returns up to `count` distinct random members that are alive or suspected, excluding the
    /// local member and those in `exclude`.
    fn select_random(&self, exclude: &HashSet<MemberId>, count: usize) -> Vec<MemberId>;
}

/// One member of a cluster.
#[derive(Debug)]
pub struct GossipProtocol {
    config: GossipConfig,
    local: Member,
    roster: Roster,
    rumours: Rumours,
    prober: Prober,
    rng: RefCell<StdRng>,
}

impl GossipProtocol {
    /// Creates a member with no known peers.
    #[must_use]
    pub fn new(self_id: MemberId, self_addr: SocketAddr, config: GossipConfig) -> Self {
        // Seed the RNG from the ID, so that members differ but runs are reproducible.
        let mut hasher = DefaultHasher::new();
        self_id.hash(&mut hasher);
        let local = Member {
            id: self_id,
            address: self_addr,
            state: MemberState::Alive,
            incarnation: 0,
            metadata: HashMap::new(),
            last_update: Instant::now(),
        };
        Self {
            config,
            local,
            roster: Roster::default(),
            rumours: Rumours::default(),
            prober: Prober::default(),
            rng: RefCell::new(StdRng::seed_from_u64(hasher.finish())),
        }
    }

    /// Requests the full member list from each seed address.
    pub fn bootstrap(&mut self, seeds: Vec<SocketAddr>) -> Vec<GossipAction> {
        let ask = |to| GossipAction::Send {
            to,
            message: GossipMessage::SyncRequest {
                from: self.local.id.clone(),
            },
        };
        seeds.into_iter().map(ask).collect()
    }

    /// Probes the next member and gossips queued updates. Call once per probe interval.
    pub fn tick(&mut self) -> Vec<GossipAction> {
        if self.local.state == MemberState::Left {
            return Vec::new();
        }
        let mut actions = Vec::new();
        let is_active = |id: &MemberId| self.roster.get(id).is_some_and(|member| member.state.is_active());
        if let Some(target) = self.prober.next(self.roster.active(), is_active, self.rng.get_mut()) {
            self.probe(&target, &mut actions);
        }
        let updates = self.rumours.next(self.config.max_piggyback, self.active_count());
        self.spread(&updates, &mut actions);
        actions
    }

    /// Handles a message received from the address `from`.
    pub fn handle_message(&mut self, from: SocketAddr, message: GossipMessage) -> Vec<GossipAction> {
        let mut actions = Vec::new();
        match message {
            GossipMessage::Ping { seq, .. } => {
                let from_us = self.local.id.clone();
                actions.push(send(from, GossipMessage::Ack { seq, from: from_us }));
            }
            GossipMessage::Ack { seq, from: who } => {
                if let Some(PendingProbe::Relayed { requester, seq, .. }) = self.prober.acknowledge(seq, &who) {
                    actions.push(send(requester, GossipMessage::Ack { seq, from: who }));
                }
            }
            GossipMessage::PingReq { seq, target, .. } => self.probe_for(from, seq, &target, &mut actions),
            GossipMessage::Gossip { updates } => {
                for update in updates {
                    self.receive_update(&update, from, &mut actions);
                }
            }
            GossipMessage::Sync { members } => {
                for member in &members {
                    self.receive_update(&MemberUpdate::from(member), from, &mut actions);
                }
            }
            GossipMessage::SyncRequest { from: who } => {
                let newcomer = MemberUpdate {
                    id: who,
                    state: MemberState::Alive,
                    incarnation: 0,
                    address: Some(from),
                    metadata: None,
                };
                self.receive_update(&newcomer, from, &mut actions);
                let members = self.roster.all().chain([&self.local]).cloned().collect();
                actions.push(send(from, GossipMessage::Sync { members }));
            }
        }
        actions
    }

    /// Handles an expired timer. Ignores timers that no longer apply.
    pub fn handle_timer(&mut self, timer_name: &str) -> Vec<GossipAction> {
        let mut actions = Vec::new();
        let of = |prefix| timer_name.strip_prefix(prefix).map(|id| MemberId(id.to_owned()));
        if let Some(target) = of(PROBE) {
            self.probe_timed_out(&target, &mut actions);
        } else if let Some(target) = of(INDIRECT) {
            if self.prober.pending_seq(&target).is_some() {
                self.suspect(&target, &mut actions);
            }
        } else if let Some(target) = of(SUSPICION) {
            if self.state(&target) == Some(MemberState::Suspect) {
                self.declare(&target, MemberState::Dead, &mut actions);
            }
        } else if let Some(target) = of(RETENTION)
            && self.state(&target).is_some_and(|state| !state.is_active())
        {
            self.roster.remove(&target);
        }
        actions
    }

    /// Sets a metadata entry of the local member and gossips the change.
    pub fn update_metadata(&mut self, key: String, value: String) -> Vec<GossipAction> {
        self.local.metadata.insert(key, value);
        self.local.incarnation += 1;
        self.announce(self.local.address)
    }

    /// Marks the local member as `Left` and gossips the change.
    pub fn leave(&mut self) -> Vec<GossipAction> {
        self.local.state = MemberState::Left;
        self.announce(self.local.address)
    }

    /// The members that are alive, without the local one.
    #[must_use]
    pub fn alive_members(&self) -> Vec<&Member> {
        let is_alive = |member: &&Member| member.state == MemberState::Alive;
        self.roster.all().filter(is_alive).collect()
    }

    /// All members that are known, without the local one.
    #[must_use]
    pub fn all_members(&self) -> Vec<&Member> {
        self.roster.all().collect()
    }

    /// Returns the number of alive members, excluding the local one.
    #[must_use]
    pub fn cluster_size(&self) -> usize {
        self.alive_members().len()
    }

    /// Whether a member is alive.
    #[must_use]
    pub fn is_alive(&self, id: &MemberId) -> bool {
        self.member(id).is_some_and(|member| member.state == MemberState::Alive)
    }

    /// Returns a member's metadata, or `None` if the member is unknown.
    #[must_use]
    pub fn get_metadata(&self, id: &MemberId) -> Option<&HashMap<String, String>> {
        self.member(id).map(|member| &member.metadata)
    }

    fn member(&self, id: &MemberId) -> Option<&Member> {
        if *id == self.local.id {
            Some(&self.local)
        } else {
            self.roster.get(id)
        }
    }

    fn state(&self, id: &MemberId) -> Option<MemberState> {
        self.roster.get(id).map(|member| member.state)
    }

    fn probe(&mut self, target: &MemberId, actions: &mut Vec<GossipAction>) {
        let Some(address) = self.roster.get(target).map(|member| member.address) else {
            return;
        };
        let seq = self.prober.start_probe(PendingProbe::Own(target.clone()));
        let from = self.local.id.clone();
        actions.push(send(address, GossipMessage::Ping { seq, from }));
        actions.push(timer(PROBE, target, Duration::from_millis(self.config.probe_timeout)));
    }

    /// Probes `target` on behalf of `requester`. The `Ack` is relayed when it arrives.
    fn probe_for(&mut self, requester: SocketAddr, seq: u64, target: &MemberId, actions: &mut Vec<GossipAction>) {
        if *target == self.local.id {
            let from = self.local.id.clone();
            actions.push(send(requester, GossipMessage::Ack { seq, from }));
        } else if let Some(address) = self.roster.get(target).map(|member| member.address) {
            let relayed = PendingProbe::Relayed {
                target: target.clone(),
                requester,
                seq,
            };
            let seq = self.prober.start_probe(relayed);
            let from = self.local.id.clone();
            actions.push(send(address, GossipMessage::Ping { seq, from }));
        }
    }

    /// Starts indirect probes after a direct probe times out. Suspects `target` immediately if no
    /// other member is available.
    fn probe_timed_out(&mut self, target: &MemberId, actions: &mut Vec<GossipAction>) {
        let Some(seq) = self.prober.pending_seq(target) else {
            return;
        };
        let exclude = HashSet::from([target.clone()]);
        let helpers = self.sample(&exclude, self.config.indirect_probes);
        if helpers.is_empty() {
            self.suspect(target, actions);
            return;
        }
        for helper in helpers.iter().filter_map(|helper| self.roster.get(helper)) {
            let message = GossipMessage::PingReq {
                seq,
                from: self.local.id.clone(),
                target: target.clone(),
            };
            actions.push(send(helper.address, message));
        }
        let delay = Duration::from_millis(self.config.probe_timeout);
        actions.push(timer(INDIRECT, target, delay));
    }

    fn suspect(&mut self, target: &MemberId, actions: &mut Vec<GossipAction>) {
        self.prober.cancel(target);
        if self.state(target) == Some(MemberState::Alive) {
            self.declare(target, MemberState::Suspect, actions);
        }
    }

    /// Sets the state of `target`, using the same code path as a received update.
    fn declare(&mut self, target: &MemberId, state: MemberState, actions: &mut Vec<GossipAction>) {
        if let Some(member) = self.roster.get(target) {
            let update = MemberUpdate {
                state,
                ..MemberUpdate::from(member)
            };
            self.take(&update, actions);
        }
    }

    /// Handles a received update. Refutes it if it marks the local member as suspected or dead.
    fn receive_update(&mut self, update: &MemberUpdate, from: SocketAddr, actions: &mut Vec<GossipAction>) {
        if update.id != self.local.id {
            self.take(update, actions);
            return;
        }
        let accuses = matches!(update.state, MemberState::Suspect | MemberState::Dead);
        if accuses && update.incarnation >= self.local.incarnation && self.local.state == MemberState::Alive {
            self.local.incarnation = update.incarnation + 1;
            actions.extend(self.announce(from));
        }
    }

    /// Applies an update if it is newer, queues it for gossip and starts any timer for the new
    /// state.
    fn take(&mut self, update: &MemberUpdate, actions: &mut Vec<GossipAction>) {
        let Some(change) = self.roster.take(update) else {
            return;
        };
        if let Some(member) = self.roster.get(&update.id) {
            self.rumours.receive_update(MemberUpdate::from(member));
        }
        if change.old != Some(change.new) {
            actions.push(GossipAction::MembershipChange {
                member: update.id.clone(),
                // A new member has no previous state; `Dead` is the closest match.
                old_state: change.old.unwrap_or(MemberState::Dead),
                new_state: change.new,
            });
        }
        match change.new {
            MemberState::Alive => {}
            MemberState::Suspect => actions.push(timer(SUSPICION, &update.id, self.suspicion())),
            MemberState::Dead | MemberState::Left => {
                self.prober.cancel(&update.id);
                let delay = Duration::from_millis(self.config.dead_retention);
                actions.push(timer(RETENTION, &update.id, delay));
            }
        }
    }

    /// Returns the number of active members, including the local one.
    fn active_count(&self) -> usize {
        self.roster.active().len() + 1
    }

    /// Returns the suspicion timeout. It grows with cluster size, because refutations take longer
    /// to spread.
    fn suspicion(&self) -> Duration {
        let members = self.active_count() as f64;
        let interval = Duration::from_millis(self.config.probe_interval);
        (interval * self.config.suspicion_multiplier).mul_f64(members.log10().max(1.0))
    }

    /// Gossips the local member's record immediately. Sends it to `otherwise` if no peer is
    /// available.
    fn announce(&mut self, otherwise: SocketAddr) -> Vec<GossipAction> {
        self.local.last_update = Instant::now();
        let update = MemberUpdate::from(&self.local);
        self.rumours.receive_update(update.clone());
        let mut actions = Vec::new();
        self.spread(std::slice::from_ref(&update), &mut actions);
        if actions.is_empty() {
            let updates = vec![update];
            actions.push(send(otherwise, GossipMessage::Gossip { updates }));
        }
        actions
    }

    /// Sends `updates` to up to `fanout` random members.
    fn spread(&self, updates: &[MemberUpdate], actions: &mut Vec<GossipAction>) {
        if updates.is_empty() {
            return;
        }
        let listeners = self.sample(&HashSet::new(), self.config.fanout);
        for listener in listeners.iter().filter_map(|listener| self.roster.get(listener)) {
            let updates = updates.to_vec();
            actions.push(send(listener.address, GossipMessage::Gossip { updates }));
        }
    }

    /// Returns up to `count` distinct random active members that are not in `exclude`.
    fn sample(&self, exclude: &HashSet<MemberId>, count: usize) -> Vec<MemberId> {
        let active = self.roster.active();
        // Oversample to allow for excluded members, which avoids scanning the whole list.
        let drawn = active.len().min(count.saturating_add(exclude.len()));
        index::sample(&mut *self.rng.borrow_mut(), active.len(), drawn)
            .into_iter()
            .map(|at| &active[at])
            .filter(|id| !exclude.contains(*id))
            .take(count)
            .cloned()
            .collect()
    }
}

fn send(to: SocketAddr, message: GossipMessage) -> GossipAction {
    GossipAction::Send { to, message }
}

fn timer(prefix: &str, target: &MemberId, delay: Duration) -> GossipAction {
    let name = format!("{prefix}{}", target.0);
    GossipAction::ScheduleTimer { name, delay }
}
