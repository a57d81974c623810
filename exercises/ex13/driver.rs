//! Executes protocol steps on the API of the exercise.
//!
//! Time is virtual: it advances to the next timer only when all tasks are idle. Elections therefore
//! take no real time, and load changes no result.

mod cluster;
mod concurrency;
mod entries;
mod faults;
mod leader;
mod log;
mod machines;
mod membership;
mod metrics;
mod replies;
mod requests;
mod snapshots;
mod takeover;

use std::time::Duration;

use ex13::{MemStorage, RaftNode, Request};
use ex13_protocol::{
    AppliedState, Contents, Crowd, History, LogEnds, LogPositions, Metrics, NO_SNAPSHOTS, Node, Op, Record, Reply,
    Slot, StoredVote, TimedAction, valid_voters,
};
use openraft::Config;
use runner::aio::{Flavor, Runtime};
use runner::schedule::{Raced, Schedule};
use runner::trace;

use replies::{read_once, set_request, traced, write_once};

/// The time limit of an operation: about twenty election timeouts.
const TIMEOUT: Duration = Duration::from_secs(6);
/// The time for which nodes are left alone: about ten election timeouts.
const IDLE_TIME: Duration = Duration::from_secs(3);
/// The polling interval, in virtual time.
const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// The number of nodes in a cluster, unless a script asks for another number.
const DEFAULT_SIZE: u8 = 3;

/// The state of one script.
pub struct Driver {
    storage: MemStorage,
    positions: LogPositions,
    machines: machines::Machines,
    snapshot_interval: u8,
    /// The IDs of the nodes 1, 2 and so on, if they are not these numbers.
    ids: Vec<u64>,
    cluster: Option<cluster::Cluster>,
    // Declared last because the other fields may need it while they are dropped.
    runtime: Runtime,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            storage: MemStorage::new(),
            positions: LogPositions::default(),
            machines: machines::Machines::default(),
            snapshot_interval: NO_SNAPSHOTS,
            ids: Vec::new(),
            cluster: None,
            runtime: Runtime::new(Flavor::Paused),
        }
    }
}

impl Driver {
    /// Runs `step` on the script's cluster. Starts a cluster first if there is none.
    fn in_cluster<T>(&mut self, step: impl AsyncFnOnce(&mut cluster::Cluster) -> T) -> T {
        if self.cluster.is_none() {
            self.start_cluster(DEFAULT_SIZE);
        }
        let cluster = self.cluster.as_mut().expect("a cluster was started");
        self.runtime.block_on(step(cluster))
    }
}

impl Node for Driver {
    fn append(&mut self, term: u64, node: u64, ops: Vec<Op>) -> bool {
        log::append(self, term, node, ops)
    }

    fn truncate(&mut self, count: u16) -> bool {
        log::truncate(self, count)
    }

    fn purge(&mut self, count: u16) -> bool {
        log::purge(self, count)
    }

    fn ends(&mut self) -> LogEnds {
        log::ends(self)
    }

    fn read(&mut self, from: u64, to: u64) -> Vec<Record> {
        log::read(self, from, to)
    }

    fn read_before(&mut self, from: Option<u64>, to: u64) -> Vec<Record> {
        log::read_before(self, from, to)
    }

    fn append_to_log(&mut self, term: u64, ops: Vec<Op>) -> Vec<Record> {
        log::append_to_log(self, term, ops)
    }

    fn read_with_reader(&mut self, from: u64) -> Vec<Record> {
        log::read_with_reader(self, from)
    }

    fn save_vote(&mut self, vote: StoredVote) -> bool {
        log::save_vote(self, vote)
    }

    fn read_vote(&mut self) -> Option<StoredVote> {
        log::read_vote(self)
    }

    fn apply(&mut self, machine: Slot, ops: Vec<Op>) -> Vec<Reply> {
        self.runtime.block_on(self.machines.apply(machine, ops))
    }

    fn value(&mut self, machine: Slot, key: String) -> Option<Vec<u8>> {
        self.runtime.block_on(self.machines.value(machine, &key))
    }

    fn applied_state(&mut self, machine: Slot) -> AppliedState {
        self.runtime.block_on(self.machines.applied_state(machine))
    }

    fn build_snapshot(&mut self, machine: Slot, snapshot: Slot) -> AppliedState {
        self.runtime.block_on(self.machines.build_snapshot(machine, snapshot))
    }

    fn install_snapshot(&mut self, machine: Slot, snapshot: Slot) -> bool {
        self.runtime.block_on(self.machines.install_snapshot(machine, snapshot))
    }

    fn purge_installed(&mut self, machine: Slot) {
        self.runtime.block_on(self.machines.purge_installed(machine));
    }

    fn install_during_build(&mut self, machine: Slot, snapshot: Slot) -> bool {
        self.runtime
            .block_on(self.machines.install_during_build(machine, snapshot))
    }

    fn abandon_transfer(&mut self, machine: Slot) {
        self.runtime.block_on(self.machines.abandon_transfer(machine));
    }

    fn reopen(&mut self, machine: Slot) -> AppliedState {
        self.runtime.block_on(self.machines.reopen(machine))
    }

    fn set_snapshot_policy(&mut self, interval: u8) {
        self.snapshot_interval = interval;
    }

    fn use_ids(&mut self, ids: Vec<u64>) {
        self.ids = ids;
    }

    fn start_cluster(&mut self, size: u8) {
        self.cluster = None;
        let starting = cluster::Cluster::start_cluster(size, self.snapshot_interval, self.ids.clone());
        self.cluster = Some(self.runtime.block_on(starting));
    }

    fn lone(&mut self, id: u16, extra_ms: u16) -> bool {
        self.runtime.block_on(async {
            let node = replies::set_up("new", RaftNode::new(id.into(), Config::default())).await;
            tokio::time::sleep(Duration::from_millis(500 + u64::from(extra_ms))).await;
            write_once(&node, set_request("a", vec![1]), None).await.is_success()
        })
    }

    fn lone_pair(&mut self) -> Vec<Reply> {
        self.runtime.block_on(async {
            let mut nodes = Vec::new();
            for id in [1, 2] {
                nodes.push(replies::set_up("new", RaftNode::new(id, Config::default())).await);
            }
            tokio::time::sleep(Duration::from_millis(500)).await;

            for (id, node) in (1..).zip(&nodes) {
                write_once(node, set_request("a", vec![id]), None).await;
            }
            let mut replies = Vec::new();
            for node in &nodes {
                replies.push(read_once(node, "a", None).await);
            }
            replies
        })
    }

    fn set(&mut self, key: String, value: Vec<u8>) -> Reply {
        let label = format!("Set({key:?}, {value:?})");
        let request = Request::Set { key, value };
        let reply = self.in_cluster(async |cluster| cluster.write_at_leader(request).await);
        traced("leader", &label, reply)
    }

    fn delete(&mut self, key: String) -> Reply {
        let label = format!("Delete({key:?})");
        let request = Request::Delete { key };
        let reply = self.in_cluster(async |cluster| cluster.write_at_leader(request).await);
        traced("leader", &label, reply)
    }

    fn get(&mut self, key: String) -> Reply {
        let reply = self.in_cluster(async |cluster| cluster.read_at_leader(&key).await);
        traced("leader", &format!("client_read({key:?})"), reply)
    }

    fn fill(&mut self, count: u8) -> u8 {
        self.in_cluster(async |cluster| cluster.fill(count).await)
    }

    fn crowd(&mut self, clients: u16) -> Crowd {
        self.in_cluster(async |cluster| cluster.crowd(clients).await)
    }

    fn cut_off(&mut self, node: u8) {
        trace::note("a node is isolated");
        self.in_cluster(async |cluster| cluster.cut_off(node).await);
    }

    fn restore(&mut self, node: u8) {
        trace::note("the absent node returns");
        self.in_cluster(async |cluster| cluster.restore(node).await);
    }

    fn receivers(&mut self) -> Vec<u64> {
        self.in_cluster(async |cluster| cluster.receivers().await)
    }

    fn isolate(&mut self, node: u8) -> bool {
        trace::note("a node is isolated");
        self.in_cluster(async |cluster| cluster.isolate(node).await)
    }

    fn strand_leader(&mut self) -> bool {
        trace::note("a node is isolated");
        self.in_cluster(async |cluster| cluster.strand_leader().await)
    }

    fn stop(&mut self, node: u8) -> bool {
        trace::note("a node stops");
        self.in_cluster(async |cluster| cluster.stop(node).await)
    }

    fn rejoin(&mut self) -> bool {
        trace::note("the absent node returns");
        self.in_cluster(async |cluster| cluster.rejoin().await)
    }

    fn reboot(&mut self) -> bool {
        trace::note("all nodes restart");
        self.in_cluster(async |cluster| cluster.reboot().await)
    }

    fn idle(&mut self, millis: u16) {
        trace::note("time passes");
        self.runtime.advance(Duration::from_millis(millis.into()));
    }

    fn get_isolated(&mut self, key: String) -> Reply {
        let reply = self.in_cluster(async |cluster| cluster.read_at_isolated(&key).await);
        traced("isolated", &format!("client_read({key:?})"), reply)
    }

    fn set_isolated(&mut self, key: String, value: Vec<u8>) -> Reply {
        let label = format!("Set({key:?}, {value:?})");
        let request = Request::Set { key, value };
        let reply = self.in_cluster(async |cluster| cluster.write_at_isolated(request).await);
        traced("isolated", &label, reply)
    }

    fn delete_isolated(&mut self, key: String) -> Reply {
        let label = format!("Delete({key:?})");
        let request = Request::Delete { key };
        let reply = self.in_cluster(async |cluster| cluster.write_at_isolated(request).await);
        traced("isolated", &label, reply)
    }

    fn set_at_follower(&mut self, key: String, value: Vec<u8>) -> Reply {
        let label = format!("Set({key:?}, {value:?})");
        let request = Request::Set { key, value };
        let reply = self.in_cluster(async |cluster| cluster.write_at_follower(request).await);
        traced("follower", &label, reply)
    }

    fn get_at_follower(&mut self, key: String) -> Reply {
        let reply = self.in_cluster(async |cluster| cluster.read_at_follower(&key).await);
        traced("follower", &format!("client_read({key:?})"), reply)
    }

    fn change(&mut self, voters: Vec<u8>) -> Reply {
        trace::note("the voters change");
        self.in_cluster(async |cluster| cluster.change_voters(valid_voters(&voters)).await)
    }

    fn change_exactly(&mut self, nodes: Vec<u8>) -> Reply {
        trace::note("the voters change");
        self.in_cluster(async |cluster| cluster.change_exactly(nodes).await)
    }

    fn change_at_follower(&mut self) -> Reply {
        self.in_cluster(async |cluster| cluster.change_at_follower().await)
    }

    fn purged(&mut self) -> Vec<bool> {
        self.in_cluster(async |cluster| cluster.purged().await)
    }

    fn node_metrics(&mut self) -> Vec<Metrics> {
        self.in_cluster(async |cluster| cluster.node_metrics().await)
    }

    fn new_node_metrics(&mut self, id: u64) -> Metrics {
        self.runtime.block_on(metrics::of_new_node(id))
    }

    fn voters_match_log(&mut self) -> bool {
        self.in_cluster(async |cluster| cluster.voters_match_log().await)
    }

    fn isolated_metrics(&mut self) -> Option<Metrics> {
        self.in_cluster(async |cluster| cluster.isolated_metrics().await)
    }

    fn together(&mut self, programs: Vec<Vec<TimedAction>>) -> History {
        History(concurrency::together(self, programs))
    }

    fn delete_at_follower(&mut self, key: String) -> Reply {
        let label = format!("Delete({key:?})");
        let request = Request::Delete { key };
        let reply = self.in_cluster(async |cluster| cluster.write_at_follower(request).await);
        traced("follower", &label, reply)
    }

    fn last_index_matches(&mut self) -> bool {
        self.in_cluster(async |cluster| cluster.last_index_matches().await)
    }

    fn get_at_new_leader(&mut self, writes: u8) -> Reply {
        let reply = self.runtime.block_on(takeover::get_at_new_leader(writes));
        traced("n1", "client_read(\"a\")", reply)
    }

    fn start_at_zero(&mut self) {
        self.positions.starts_at_zero = true;
    }

    fn purge_beyond(&mut self, gap: u64) -> bool {
        log::purge_beyond(self, gap)
    }

    fn fetch_snapshot(&mut self, machine: Slot, snapshot: Slot) -> Option<AppliedState> {
        self.runtime.block_on(self.machines.fetch_snapshot(machine, snapshot))
    }

    fn build_after_apply(&mut self) -> Contents {
        self.runtime.block_on(snapshots::build_after_apply())
    }

    fn build_during_apply(&mut self, schedule: Schedule) -> Raced<Option<Contents>> {
        snapshots::build_during_apply(self, schedule)
    }

    fn reported_voters(&mut self) -> Vec<u64> {
        self.in_cluster(async |cluster| cluster.reported_voters().await)
    }

    fn add_unreachable(&mut self) -> Reply {
        self.in_cluster(async |cluster| cluster.add_unreachable().await)
    }

    fn get_stopped(&mut self, key: String) -> Reply {
        let reply = self.in_cluster(async |cluster| cluster.read_at_stopped(&key).await);
        traced("stopped", &format!("client_read({key:?})"), reply)
    }

    fn get_after_restart(&mut self, key: String) -> Reply {
        trace::note("all nodes restart");
        let reply = self.in_cluster(async |cluster| cluster.read_after_restart(&key).await);
        traced("leader", &format!("client_read({key:?})"), reply)
    }
}
