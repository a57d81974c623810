//! A simulated cluster: messages arrive at once and in order, timers run on virtual time.

use super::convert::{id, summarize, to_config, to_member};
use super::describe::{describe_view, label};
use super::timers::{Expired, Timers};
use ex04::{GossipAction, GossipMessage, GossipProtocol, MemberUpdate};
use ex04_protocol::{Config, INTERVAL, Peer, State, Update, address, name, peer_at, roomy_config};
use runner::collections::{VecMap, VecSet};
use runner::network::{Envelope, Network};
use runner::sorting::sort;

/// The metadata key whose value a member changes.
pub(super) const VERSION_KEY: &str = "version";

/// Messages delivered per event before an endless exchange is cut short.
const MAX_DELIVERIES: u32 = 200_000;

/// The members, their network and the virtual time.
pub(super) struct Cluster {
    nodes: Vec<Node>,
    config: Config,
    network: Network<Peer, GossipMessage>,
    /// The virtual time, in milliseconds.
    now: u64,
    /// For each sender and update, the rounds in which the sender gossiped the update.
    gossip_rounds: VecMap<(Peer, Update), VecSet<u64>>,
}

/// A member of the cluster.
pub(super) struct Node {
    pub(super) protocol: GossipProtocol,
    /// The number of metadata changes so far, which is also the value of [`VERSION_KEY`].
    pub(super) version: u32,
    timers: Timers,
}

/// An expired timer of a member. The earlier deadline sorts first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct DueTimer {
    deadline: u64,
    owner: Peer,
    name: String,
}

impl Cluster {
    pub(super) fn empty() -> Self {
        Self {
            nodes: Vec::new(),
            config: Config::default(),
            network: Network::new(name, label),
            now: 0,
            gossip_rounds: VecMap::new(),
        }
    }

    /// Creates members that know each other.
    pub(super) fn connected(size: u16, config: Config) -> Self {
        let mut cluster = Self {
            config,
            ..Self::empty()
        };
        for _ in 0..size {
            cluster.add_node();
        }

        for receiver in 0..size {
            let mut members = Vec::new();
            for peer in (0..size).filter(|peer| *peer != receiver) {
                members.push(to_member(Update {
                    peer,
                    state: State::Alive,
                    incarnation: 0,
                }));
            }

            let sender = if receiver == 0 { 1 } else { 0 };
            cluster.network.send(sender, receiver, GossipMessage::Sync { members });
            cluster.deliver_all();
        }
        cluster
    }

    /// Creates members that know only the address of p0.
    pub(super) fn seeded(size: u16) -> Self {
        let mut cluster = Self {
            config: roomy_config(size),
            ..Self::empty()
        };
        let seed = cluster.add_node();
        for _ in 1..size {
            cluster.join(seed);
        }
        cluster
    }

    /// Adds a member that knows no other member, and returns its number.
    fn add_node(&mut self) -> Peer {
        let peer = self.nodes.len() as Peer;
        self.nodes.push(Node {
            protocol: GossipProtocol::new(id(peer), address(peer), to_config(self.config)),
            version: 0,
            timers: Timers::default(),
        });
        peer
    }

    /// Adds a member that bootstraps from `seed`.
    pub(super) fn join(&mut self, seed: Peer) {
        let newcomer = self.add_node();
        let actions = self.node_mut(newcomer).protocol.bootstrap(vec![address(seed)]);
        self.perform(newcomer, actions);
        self.deliver_all();
    }

    pub(super) fn contains(&self, peer: Peer) -> bool {
        usize::from(peer) < self.nodes.len()
    }

    pub(super) fn node(&self, peer: Peer) -> &Node {
        &self.nodes[usize::from(peer)]
    }

    fn node_mut(&mut self, peer: Peer) -> &mut Node {
        &mut self.nodes[usize::from(peer)]
    }

    /// Returns the members that have not stopped.
    pub(super) fn running(&self) -> Vec<Peer> {
        let size = self.nodes.len() as Peer;
        (0..size).filter(|peer| self.network.is_up(*peer)).collect()
    }

    /// Starts the timers and sends the messages that the member `actor` has requested.
    fn perform(&mut self, actor: Peer, actions: Vec<GossipAction>) {
        let protocol = &self.node(actor).protocol;
        self.network.state(actor, || describe_view(protocol, actor));

        for action in actions {
            match action {
                GossipAction::Send { to, message } => {
                    if let GossipMessage::Gossip { updates } = &message {
                        self.record_gossip(actor, updates);
                    }
                    self.network.send(actor, peer_at(to), message);
                }
                GossipAction::ScheduleTimer { name, delay } => {
                    let deadline = self.now + delay.as_millis() as u64;
                    self.node_mut(actor).timers.start(name, deadline);
                }
                GossipAction::MembershipChange { .. } => {}
            }
        }
    }

    /// Records that `sender` has gossiped `updates` in the current round.
    fn record_gossip(&mut self, sender: Peer, updates: &[MemberUpdate]) {
        let round = self.now / INTERVAL;
        for update in updates {
            let rounds = self.gossip_rounds.entry((sender, summarize(update))).or_default();
            rounds.insert(round);
        }
    }

    /// Delivers messages in order until none is in flight.
    fn deliver_all(&mut self) {
        for _ in 0..MAX_DELIVERIES {
            let Some(Envelope { from, to, message, .. }) = self.network.deliver_next() else {
                return;
            };
            if self.contains(to) {
                let actions = self.node_mut(to).protocol.handle_message(address(from), message);
                self.perform(to, actions);
            }
        }
        self.network.lose_all();
    }

    /// Runs one probe interval: each running member ticks, and then timers expire.
    pub(super) fn run_round(&mut self) {
        for peer in self.running() {
            let actions = self.node_mut(peer).protocol.tick();
            self.perform(peer, actions);
            self.deliver_all();
        }

        let end = self.now + INTERVAL;
        loop {
            let timers = self.pop_due_timers(end);
            if timers.is_empty() {
                break;
            }

            for timer in timers {
                self.now = self.now.max(timer.deadline);
                let actions = self.node_mut(timer.owner).protocol.handle_timer(&timer.name);
                self.perform(timer.owner, actions);
                self.deliver_all();
            }
        }
        self.now = end;
    }

    /// Removes the earliest timer of each running member if the timer expires by `end`. Returns
    /// these timers, earliest first.
    fn pop_due_timers(&mut self, end: u64) -> Vec<DueTimer> {
        let mut timers = Vec::new();
        for owner in self.running() {
            if let Some(Expired { deadline, name }) = self.node_mut(owner).timers.pop_expired(end) {
                timers.push(DueTimer { deadline, owner, name });
            }
        }

        sort(&mut timers);
        timers
    }

    /// Lets `member` publish its next version as metadata.
    pub(super) fn change_metadata(&mut self, member: Peer) {
        if !self.contains(member) {
            return;
        }

        let node = self.node_mut(member);
        node.version += 1;
        let actions = node
            .protocol
            .update_metadata(VERSION_KEY.to_owned(), node.version.to_string());

        self.perform(member, actions);
        self.deliver_all();
    }

    pub(super) fn kill(&mut self, member: Peer) {
        self.network.crash(member);
    }

    /// Calls `leave` on `member`, which stops once it has sent its messages.
    pub(super) fn depart(&mut self, member: Peer) {
        if !self.contains(member) {
            return;
        }

        let actions = self.node_mut(member).protocol.leave();
        self.perform(member, actions);
        self.network.crash(member);
        self.deliver_all();
    }

    /// Runs `rounds` rounds. Returns the most rounds in which one sender gossiped the same update
    /// about `member`.
    pub(super) fn count_repeats(&mut self, member: Peer, rounds: u16) -> u16 {
        self.gossip_rounds.clear();
        for _ in 0..rounds {
            self.run_round();
        }

        let mut most = 0;
        for ((_, update), rounds_sent) in self.gossip_rounds.iter() {
            if update.peer == member {
                most = most.max(rounds_sent.len());
            }
        }
        most as u16
    }
}
