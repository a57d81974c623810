//! Executes protocol steps on the API of the exercise.

mod averages;
mod cluster;
mod convergence;
mod conversions;
mod keys;
mod members;
mod rounds;

use averages::Averages;
use cluster::Cluster;
use ex22::{GossipMessage, GossipProtocol};
use ex22_protocol::{
    AverageCall, Comparison, DEFAULT_FANOUT, Difference, Gossip, Id, KeyCall, KeyState, MemberCall, Message, Mode,
    Node, Own, Pairs, PausedExchange, Record, Replica, Round, Shares, State, Update,
};
use keys::Keys;
use runner::aio::{Flavor, Runtime};
use runner::schedule::{Raced, Schedule};
use std::future::Future;

/// A node on its own, a cluster, averages and keys.
pub struct Driver {
    /// Virtual time: it passes only when nothing else can happen.
    runtime: Runtime,
    node: Option<GossipProtocol>,
    cluster: Option<Cluster>,
    averages: Averages,
    keys: Keys,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::Paused),
            node: None,
            cluster: Default::default(),
            averages: Averages::default(),
            keys: Keys::default(),
        }
    }
}

/// Runs a call to completion.
fn wait<T>(runtime: &Runtime, call: impl Future<Output = T>) -> T {
    runtime.block_on(call)
}

/// Returns the single node with the runtime for its calls. Creates the node if no step has done so.
fn single_node(driver: &mut Driver) -> (&Runtime, &mut GossipProtocol) {
    let Driver { runtime, node, .. } = driver;
    let node = node.get_or_insert_with(|| members::create_node(runtime, Mode::PushPull, DEFAULT_FANOUT));
    (runtime, node)
}

impl Gossip for Driver {
    fn node(&mut self, mode: Mode, fanout: u16) {
        self.node = Some(members::create_node(&self.runtime, mode, fanout));
    }

    fn announce(&mut self, port: u16) {
        members::announce(self, port);
    }

    fn named_node(&mut self, id: String, mode: Mode) {
        let mode = conversions::to_gossip_mode(mode);
        self.node = Some(wait(&self.runtime, async { GossipProtocol::new(id, mode) }));
    }

    fn announce_at(&mut self, address: String) {
        let (runtime, node) = single_node(self);
        wait(runtime, node.announce(address));
    }

    fn own_addresses(&mut self) -> Vec<(String, State)> {
        members::own_addresses(self)
    }

    fn receive_seen(&mut self, updates: Vec<Update>, last_seen: u64) {
        let mut members = conversions::to_member_infos(updates);
        for member in &mut members {
            member.last_seen = last_seen;
        }
        members::deliver(self, GossipMessage::Push(members));
    }

    fn receive(&mut self, updates: Vec<Update>) {
        members::push(self, updates);
    }

    fn push(&mut self, updates: Vec<Update>) -> Message {
        members::push(self, updates)
    }

    fn ack(&mut self) {
        members::deliver(self, GossipMessage::Ack);
    }

    fn pull(&mut self) -> Message {
        members::pull(self)
    }

    fn push_pull(&mut self, updates: Vec<Update>) -> Message {
        members::push_pull(self, updates)
    }

    fn members(&mut self) -> Vec<Update> {
        members::members(self)
    }

    fn own(&mut self) -> Option<Own> {
        members::own(self)
    }

    fn peers(&mut self) -> Vec<Id> {
        rounds::peers(self)
    }

    fn draws(&mut self, times: u16) -> Vec<(Id, u32)> {
        rounds::draws(self, times)
    }

    fn round(&mut self) -> Round {
        rounds::round(self)
    }

    fn agree(&mut self, more: u16, difference: Difference) -> Comparison {
        convergence::agree(&self.runtime, more, difference)
    }

    fn meet(&mut self, one: Vec<Update>, other: Vec<Update>) -> bool {
        convergence::meet(&self.runtime, &one, &other)
    }

    fn agree_with_itself(&mut self) -> bool {
        wait(&self.runtime, convergence::agree_with_itself())
    }

    fn agree_after_round(&mut self) -> Comparison {
        wait(&self.runtime, convergence::agree_after_round())
    }

    fn cluster(&mut self, nodes: u16, mode: Mode, fanout: u16) {
        self.cluster = Some(wait(&self.runtime, Cluster::connected(nodes, mode, fanout)));
    }

    fn seeded(&mut self, nodes: u16, mode: Mode) {
        self.cluster = Some(wait(&self.runtime, Cluster::seeded(nodes, mode)));
    }

    fn spread(&mut self, node: Node) -> Option<u64> {
        let cluster = self.cluster.get_or_insert_with(Cluster::empty);
        wait(&self.runtime, cluster.spread(node))
    }

    fn until_met(&mut self) -> Option<u64> {
        let cluster = self.cluster.get_or_insert_with(Cluster::empty);
        wait(&self.runtime, cluster.until_met())
    }

    fn tell(&mut self, node: Node, updates: Vec<Update>) {
        let cluster = self.cluster.get_or_insert_with(Cluster::empty);
        wait(&self.runtime, cluster.tell(node, updates));
    }

    fn run_rounds(&mut self, count: u32) {
        let cluster = self.cluster.get_or_insert_with(Cluster::empty);
        for _ in 0..count {
            wait(&self.runtime, cluster.round());
        }
    }

    fn change_address(&mut self, node: Node, port: u16) -> bool {
        let cluster = self.cluster.get_or_insert_with(Cluster::empty);
        wait(&self.runtime, cluster.change_address(node, port))
    }

    fn settle(&mut self) -> Option<Id> {
        let cluster = self.cluster.get_or_insert_with(Cluster::empty);
        wait(&self.runtime, cluster.settle()).map(Id)
    }

    fn race_members(&mut self, first: MemberCall, second: MemberCall, schedule: Schedule) -> Raced<()> {
        members::race(self, first, second, schedule)
    }

    fn race_averages(&mut self, first: AverageCall, second: AverageCall, schedule: Schedule) -> Raced<()> {
        self.averages.race(&self.runtime, first, second, schedule)
    }

    fn race_keys(&mut self, first: KeyCall, second: KeyCall, schedule: Schedule) -> Raced<()> {
        self.keys.race(&self.runtime, first, second, schedule)
    }

    fn value(&mut self, node: Node, value: f64) {
        self.averages.value(node, value);
    }

    fn value_named(&mut self, node: Node, id: String, value: f64) {
        self.averages.value_named(node, id, value);
    }

    fn weighted(&mut self, node: Node, value: f64, weight: f64) {
        self.averages.value(node, value);
        wait(&self.runtime, self.averages.weigh(node, value, weight));
    }

    fn exchange(&mut self, node: Node, peer: Node) {
        wait(&self.runtime, self.averages.exchange(node, peer));
    }

    fn exchange_while_read(&mut self, node: Node, peer: Node, times: u16) {
        wait(&self.runtime, self.averages.exchange_while_read(node, peer, times));
    }

    fn together(&mut self, exchanges: Vec<PausedExchange>) {
        wait(&self.runtime, self.averages.together(exchanges));
    }

    fn average(&mut self, node: Node) -> f64 {
        wait(&self.runtime, self.averages.average(node))
    }

    fn set(&mut self, replica: Replica, key: u8, value: u8) {
        wait(
            &self.runtime,
            self.keys.set(replica, format!("k{key}"), format!("v{value}")),
        );
    }

    fn set_text(&mut self, replica: Replica, key: String, value: String) {
        wait(&self.runtime, self.keys.set(replica, key, value));
    }

    fn own_keys(&mut self, replica: Replica) -> Option<Pairs> {
        wait(&self.runtime, self.keys.own(replica))
    }

    fn keys(&mut self, replica: Replica) -> Vec<(Id, Pairs)> {
        wait(&self.runtime, self.keys.all(replica))
    }

    fn stored_keys(&mut self, replica: Replica) -> Vec<(String, Pairs)> {
        wait(&self.runtime, self.keys.stored(replica))
    }

    fn versions(&mut self, replica: Replica) -> Vec<(Id, u64)> {
        wait(&self.runtime, self.keys.versions(replica))
    }

    fn merge(&mut self, replica: Replica, other: Replica) {
        wait(&self.runtime, self.keys.merge(replica, other));
    }

    fn copy(&mut self, replica: Replica, copy: Replica) {
        wait(&self.runtime, self.keys.copy(replica, copy));
    }

    fn set_fanout(&mut self, fanout: u16) {
        let (_, node) = single_node(self);
        node.fanout = usize::from(fanout);
    }

    fn push_records(&mut self, records: Vec<Record>) {
        let (runtime, node) = single_node(self);
        wait(runtime, node.handle_data(conversions::push_of_records(records)));
    }

    fn records(&mut self) -> Vec<Record> {
        members::records(self)
    }

    fn set_mode(&mut self, mode: Mode) {
        let (_, node) = single_node(self);
        node.mode = conversions::to_gossip_mode(mode);
    }

    fn push_pull_records(&mut self, records: Vec<Record>) {
        members::deliver(self, GossipMessage::PushPull(conversions::from_records(records)));
    }

    fn pull_records(&mut self) -> Vec<Record> {
        let (runtime, node) = single_node(self);
        let reply = wait(runtime, node.handle_data(GossipMessage::Pull));
        conversions::records_in(reply, &node.node_id)
    }

    fn peer_records(&mut self) -> Vec<Record> {
        let (runtime, node) = single_node(self);
        conversions::to_records(wait(runtime, node.select_peers()))
    }

    fn round_records(&mut self) -> Vec<Vec<Record>> {
        let (runtime, node) = single_node(self);
        let messages = wait(runtime, node.gossip_round());
        messages
            .into_iter()
            .map(|message| conversions::records_in(message, &node.node_id))
            .collect()
    }

    fn pull_has_own(&mut self) -> bool {
        let (runtime, node) = single_node(self);
        match wait(runtime, node.handle_data(GossipMessage::Pull)) {
            GossipMessage::Push(members) => conversions::own_entry(&members).is_some(),
            _ => false,
        }
    }

    fn compare(&mut self, one: Vec<Record>, other: Vec<Record>) -> Comparison {
        wait(&self.runtime, convergence::compare(one, other))
    }

    fn shares(&mut self, node: Node) -> Shares {
        wait(&self.runtime, self.averages.shares(node))
    }

    fn merge_nodes(&mut self, replica: Replica, nodes: Vec<KeyState>) {
        wait(&self.runtime, self.keys.merge_nodes(replica, nodes));
    }

    fn other_nodes(&mut self, replica: Replica) -> Vec<KeyState> {
        wait(&self.runtime, self.keys.other_nodes(replica))
    }
}
