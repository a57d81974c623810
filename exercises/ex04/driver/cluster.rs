//! A simulated cluster: messages arrive at once and in order, timers run on virtual time.

use super::clock::Clock;
use super::convert::{id, sync_of_alive, to_config, to_update};
use super::describe::{describe_view, label};
use super::timers::{Expired, Timers};
use ex04::{GossipAction, GossipMessage, GossipProtocol};
use ex04_protocol::{Config, Peer, State, Update, address, name, peer_at};
use runner::network::{Envelope, Network};
use std::collections::BTreeMap;

/// Messages delivered per event before an endless exchange is cut short.
const MAX_DELIVERIES: u32 = 200_000;

/// The members, their network and the virtual time.
pub(super) struct Cluster {
    nodes: Vec<Node>,
    config: Config,
    network: Network<Peer, GossipMessage>,
    clock: Clock,
}

/// A member of the cluster.
pub(super) struct Node {
    pub(super) protocol: GossipProtocol,
    /// The metadata that the member has published.
    pub(super) metadata: BTreeMap<String, String>,
    /// The number of metadata changes so far.
    version: u32,
    timers: Timers,
}

impl Cluster {
    pub(super) fn empty() -> Self {
        Self {
            nodes: Vec::new(),
            config: Config::default(),
            network: Network::new(name, label),
            clock: Clock::default(),
        }
    }

    /// Creates members that know each other.
    pub(super) fn connected(size: u16, config: Config, clock: Clock) -> Self {
        let mut cluster = Self {
            config,
            clock,
            ..Self::empty()
        };
        for _ in 0..size {
            cluster.add_node();
        }

        for receiver in 0..size {
            let others = (0..size).filter(|peer| *peer != receiver);
            let sender = if receiver == 0 { 1 } else { 0 };
            cluster.network.send(sender, receiver, sync_of_alive(others));
            cluster.deliver_all();
        }
        cluster
    }

    /// Adds a member that knows no other member, and returns its number.
    fn add_node(&mut self) -> Peer {
        let peer = self.nodes.len() as Peer;
        self.nodes.push(Node {
            protocol: GossipProtocol::new(id(peer), address(peer), to_config(self.config)),
            metadata: BTreeMap::new(),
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
                    self.network.send(actor, peer_at(to), message);
                }
                GossipAction::ScheduleTimer { name, delay } => {
                    let clock = self.clock;
                    self.node_mut(actor).timers.start(name, delay, clock);
                }
                _ => {}
            }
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

        let end = self.clock.now + self.config.interval;
        while let Some((owner, timer)) = self.pop_next_timer(end) {
            self.clock.advance_to(timer.deadline);
            let actions = timer.fire(&mut self.node_mut(owner).protocol);
            self.perform(owner, actions);
            self.deliver_all();
        }
        self.clock.advance_to(end);
    }

    /// Removes the earliest timer of any running member, if the timer expires by `end`.
    fn pop_next_timer(&mut self, end: u64) -> Option<(Peer, Expired)> {
        let owner = self
            .running()
            .into_iter()
            .min_by_key(|peer| self.node(*peer).timers.next_deadline())?;
        let timer = self.node_mut(owner).timers.pop_expired(end)?;
        Some((owner, timer))
    }

    /// Tells `member` that it is suspected, at the incarnation that p0 knows.
    pub(super) fn accuse(&mut self, member: Peer) {
        let Some(accuser) = self.nodes.first() else { return };
        let records = accuser.protocol.all_members();
        let Some(record) = records.into_iter().find(|record| record.id == id(member)) else {
            return;
        };

        self.accuse_at(member, record.incarnation);
    }

    /// Tells `member` that it is suspected at this `incarnation`.
    pub(super) fn accuse_at(&mut self, member: Peer, incarnation: u64) {
        let updates = vec![to_update(Update {
            peer: member,
            state: State::Suspect,
            incarnation,
        })];
        self.network.send(0, member, GossipMessage::Gossip { updates });
        self.deliver_all();
    }

    /// Lets `member` publish its next version as metadata. Two keys take turns.
    pub(super) fn change_metadata(&mut self, member: Peer) {
        if self.contains(member) {
            let version = self.node(member).version + 1;
            self.publish(member, format!("k{}", version % 2), version.to_string());
        }
    }

    /// Calls `update_metadata` on `member`, and delivers the messages.
    pub(super) fn publish(&mut self, member: Peer, key: String, value: String) {
        if !self.contains(member) {
            return;
        }

        let node = self.node_mut(member);
        node.version += 1;
        node.metadata.insert(key.clone(), value.clone());

        let actions = node.protocol.update_metadata(key, value);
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
}
