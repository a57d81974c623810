//! Executes protocol steps on the API of the exercise.

mod averages;
mod cluster;
mod convergence;
mod keys;
mod members;

use averages::Averages;
use cluster::Cluster;
use ex22::{GossipMessage, GossipProtocol};
use ex22_protocol::{
    AverageCall, Difference, Gossip, KeyCall, MemberCall, Message, Mode, Node, Own, Pairs, Record, Replica, Update,
};
use keys::Keys;
use runner::aio::{Boxed, Flavor, Runtime};
use runner::schedule::{Raced, Schedule};
use std::future::Future;
use std::time::Duration;
use tokio::time::timeout;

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

/// Longer than all rounds of any script.
const FOR_EVER: Duration = Duration::from_secs(1_000_000);

/// Runs a call to completion. Virtual time makes a deadlock time out immediately.
fn wait<T>(runtime: &Runtime, call: impl Future<Output = T>) -> T {
    let mut output = None;
    drive(runtime, Box::pin(async { output = Some(call.await) }));
    output.expect("deadlock: the call waits for a lock that is never released")
}

/// Compiled once for all calls.
fn drive(runtime: &Runtime, call: Boxed<'_>) {
    let _ = runtime.block_on(async { timeout(FOR_EVER, call).await });
}

impl Gossip for Driver {
    fn new_node(&mut self, mode: Mode) -> (u64, u32, Mode, u32) {
        members::new_node(self, mode)
    }

    fn node(&mut self, mode: Mode, fanout: u16) {
        self.node = Some(members::node(&self.runtime, mode, fanout));
    }

    fn announce(&mut self, port: u16) {
        members::announce(self, port);
    }

    fn receive(&mut self, news: Vec<Update>) {
        members::push(self, news);
    }

    fn push(&mut self, news: Vec<Update>) -> Message {
        members::push(self, news)
    }

    fn pull(&mut self) -> Message {
        members::pull(self)
    }

    fn push_pull(&mut self, news: Vec<Update>) -> Message {
        members::push_pull(self, news)
    }

    fn members(&mut self) -> Vec<Update> {
        members::members(self)
    }

    fn own(&mut self) -> Option<Own> {
        members::own(self)
    }

    fn peers(&mut self) -> Vec<Node> {
        members::peers(self)
    }

    fn draws(&mut self, times: u16) -> Vec<(Node, u32)> {
        members::draws(self, times)
    }

    fn round(&mut self) -> (Vec<Message>, bool) {
        members::round(self)
    }

    fn round_in_a_task(&mut self) -> (Vec<Message>, bool) {
        members::round_in_a_task(self)
    }

    fn addressed_round(&mut self) -> (Vec<(Node, Message)>, bool) {
        members::addressed_round(self)
    }

    fn advance(&mut self, millis: u64) {
        let time = Duration::from_millis(millis);
        self.runtime.block_on(tokio::time::advance(time));
    }

    fn last_seen(&mut self) -> Vec<(Node, u64)> {
        members::last_seen(self)
    }

    fn detect(&mut self, timeout: u64) {
        members::detect(self, timeout);
    }

    fn agree(&mut self, more: u16, difference: Difference) -> (bool, bool) {
        convergence::agree(&self.runtime, more, difference)
    }

    fn meet(&mut self, one: Vec<Update>, other: Vec<Update>) -> bool {
        convergence::meet(&self.runtime, &one, &other)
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

    fn watch(&mut self, rounds: u16, timeout: u64) -> u64 {
        let cluster = self.cluster.get_or_insert_with(Cluster::empty);
        wait(&self.runtime, cluster.watch(rounds, timeout))
    }

    fn stop(&mut self, node: Node) {
        self.cluster.get_or_insert_with(Cluster::empty).stop(node);
    }

    fn until_dead(&mut self, node: Node, timeout: u64) -> Option<u64> {
        let cluster = self.cluster.get_or_insert_with(Cluster::empty);
        wait(&self.runtime, cluster.until_dead(node, timeout))
    }

    fn tell(&mut self, node: Node, news: Vec<Update>) {
        let cluster = self.cluster.get_or_insert_with(Cluster::empty);
        wait(&self.runtime, cluster.tell(node, news));
    }

    fn relocate(&mut self, node: Node, port: u16) {
        let cluster = self.cluster.get_or_insert_with(Cluster::empty);
        wait(&self.runtime, cluster.relocate(node, port));
    }

    fn settle(&mut self) -> Option<Node> {
        let cluster = self.cluster.get_or_insert_with(Cluster::empty);
        wait(&self.runtime, cluster.settle())
    }

    fn race_members(&mut self, a: MemberCall, b: MemberCall, schedule: Schedule) -> Raced<()> {
        members::race(self, a, b, schedule)
    }

    fn race_averages(&mut self, a: AverageCall, b: AverageCall, schedule: Schedule) -> Raced<()> {
        self.averages.race(&self.runtime, a, b, schedule)
    }

    fn race_keys(&mut self, a: KeyCall, b: KeyCall, schedule: Schedule) -> Raced<()> {
        self.keys.race(&self.runtime, a, b, schedule)
    }

    fn value(&mut self, n: Node, value: f64) {
        self.averages.value(n, value);
    }

    fn weighted(&mut self, n: Node, value: f64, weight: f64) {
        self.averages.value(n, value);
        wait(&self.runtime, self.averages.weigh(n, value, weight));
    }

    fn exchange(&mut self, n: Node, peer: Node) {
        wait(&self.runtime, self.averages.exchange(n, peer));
    }

    fn exchange_with_itself(&mut self, n: Node) -> bool {
        let mut has_finished = false;
        let exchange = async {
            self.averages.exchange(n, n).await;
            has_finished = true;
        };
        drive(&self.runtime, Box::pin(exchange));
        has_finished
    }

    fn together(&mut self, exchanges: Vec<(Node, Node, u16)>) {
        wait(&self.runtime, self.averages.together(exchanges));
    }

    fn average(&mut self, n: Node) -> f64 {
        wait(&self.runtime, self.averages.average(n))
    }

    fn change(&mut self, n: Node, value: f64) {
        wait(&self.runtime, self.averages.change(n, value));
    }

    fn set(&mut self, c: Replica, key: u8, value: u8) {
        wait(&self.runtime, self.keys.set(c, key, value));
    }

    fn own_keys(&mut self, c: Replica) -> Option<Vec<(String, String)>> {
        wait(&self.runtime, self.keys.own(c))
    }

    fn keys(&mut self, c: Replica) -> Vec<(Replica, Vec<(String, String)>)> {
        wait(&self.runtime, self.keys.all(c))
    }

    fn versions(&mut self, c: Replica) -> Vec<(Replica, u64)> {
        wait(&self.runtime, self.keys.versions(c))
    }

    fn merge(&mut self, c: Replica, other: Replica) {
        wait(&self.runtime, self.keys.merge(c, other));
    }

    fn copy(&mut self, c: Replica, copy: Replica) {
        wait(&self.runtime, self.keys.copy(c, copy));
    }

    fn set_fanout(&mut self, fanout: u16) {
        members::of(self);
        if let Some(node) = &mut self.node {
            node.fanout = usize::from(fanout);
        }
    }

    fn push_records(&mut self, records: Vec<Record>) {
        let (runtime, node) = members::of(self);
        wait(runtime, node.handle_data(members::push_of(records)));
    }

    fn records(&mut self) -> Vec<Record> {
        members::records(self)
    }

    fn pull_has_own(&mut self) -> bool {
        let (runtime, node) = members::of(self);
        let reply = wait(runtime, node.handle_data(GossipMessage::Pull));
        matches!(reply, GossipMessage::Push(members) if members.iter().any(|member| member.id == "n0"))
    }

    fn futures_are_send(&mut self) {
        fn require_send(_: impl Send) {}
        let (_, node) = members::of(self);
        require_send((
            node.announce(String::new()),
            node.handle_data(GossipMessage::Pull),
            node.members(),
            node.select_peers(),
            node.check_convergence(node),
        ));
    }

    fn compare(&mut self, one: Vec<Record>, other: Vec<Record>) -> (bool, bool) {
        wait(&self.runtime, convergence::compare(one, other))
    }

    fn compare_after_move(&mut self) -> (bool, bool, bool) {
        wait(&self.runtime, convergence::compare_after_move())
    }

    fn shares(&mut self, n: Node) -> (f64, f64, f64) {
        wait(&self.runtime, self.averages.shares(n))
    }

    fn set_text(&mut self, c: Replica, key: String, value: String) {
        wait(&self.runtime, self.keys.set_text(c, key, value));
    }

    fn merge_nodes(&mut self, c: Replica, nodes: Vec<(String, u64, Pairs)>) {
        wait(&self.runtime, self.keys.merge_nodes(c, nodes));
    }

    fn other_nodes(&mut self, c: Replica) -> Vec<(String, u64, Pairs)> {
        wait(&self.runtime, self.keys.other_nodes(c))
    }
}
