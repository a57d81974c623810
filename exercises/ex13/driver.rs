//! Executes protocol steps on the API of the exercise.
//!
//! Time is virtual: it advances to the next timer only when all tasks are idle. Elections therefore
//! take no real time, and load changes no result.

mod cluster;
mod concurrency;
mod log;
mod machines;
mod network;
mod single;
mod takeover;

use ex13::{MemStorage, RaftError, Request, Response};
use ex13_protocol::{
    AppliedState, Completed, Contents, InvalidConfig, LogEnds, LogPositions, Metrics, Node, Op, Record, Reply,
    RpcOutcome, Slot, TimedAction,
};
use runner::aio::{Call, Flavor, Runtime};
use runner::schedule::{Raced, Schedule};
use runner::trace;
use std::ops::Bound;
use std::time::Duration;
use tokio::time::timeout;

/// The time limit of an operation: about twenty election timeouts.
const TIMEOUT: Duration = Duration::from_secs(6);

/// The state of one script.
pub struct Driver {
    storage: MemStorage,
    positions: LogPositions,
    machines: machines::Machines,
    peers: network::Peers,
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
            peers: network::Peers::default(),
            cluster: None,
            runtime: Runtime::new(Flavor::Paused),
        }
    }
}

/// An answer of the state machine.
fn answered(response: Response) -> Reply {
    match response {
        Response::Ok => Reply::Ok,
        Response::Value(value) => Reply::Value(value),
        Response::Error(_) => Reply::Error,
    }
}

/// Converts an error, given the actual leader.
fn refused(error: &RaftError, leader: Option<u64>) -> Reply {
    match error {
        RaftError::NotLeader(None) => Reply::NotLeaderWithoutId,
        RaftError::NotLeader(named) if *named == leader => Reply::NotLeaderWithLeaderId,
        RaftError::NotLeader(_) => Reply::NotLeaderWithWrongId,
        RaftError::Storage(_) | RaftError::Network(_) => Reply::Failed,
    }
}

/// Awaits a set-up call. Without the timeout, a stuck call would advance virtual time forever.
async fn set_up<T>(name: &str, operation: impl Future<Output = Result<T, RaftError>>) -> T {
    match timeout(TIMEOUT, operation).await {
        Ok(Ok(value)) => value,
        Ok(Err(_)) => panic!("`{name}` fails"),
        Err(_) => panic!("`{name}` does not end"),
    }
}

/// Awaits an operation and converts its result, given the actual leader.
async fn outcome<T>(
    operation: impl Future<Output = Result<T, RaftError>>,
    leader: Option<u64>,
    success: fn(T) -> Reply,
) -> Reply {
    match timeout(TIMEOUT, operation).await {
        Ok(Ok(value)) => success(value),
        Ok(Err(error)) => refused(&error, leader),
        Err(_) => Reply::TimedOut,
    }
}

/// Traces a client request. Lanes are roles, because elections are random.
fn traced(role: &str, label: &str, reply: Reply) -> Reply {
    trace::message("client", role, label);
    if reply.is_success() {
        trace::message(role, "client", format_args!("{reply:?}"));
    } else {
        trace::local("client", "request failed");
    }
    reply
}

impl Node for Driver {
    fn append_to_log(&mut self, term: u64, ops: Vec<Op>) -> bool {
        log::append_to_log(self, term, ops)
    }

    fn delete_conflict_logs(&mut self, count: u8) -> bool {
        log::delete_conflict_logs(self, count)
    }

    fn get_log_state(&mut self) -> LogEnds {
        log::get_log_state(self)
    }

    fn try_get_log_entries(&mut self, from: u64, to: u64) -> Vec<Record> {
        log::try_get_log_entries(self, from, to)
    }

    fn clone_entry(&mut self, term: u64, index: u64, op: Op) -> Record {
        log::clone_entry(term, index, op)
    }

    fn append(&mut self, term: u64, node: u64, ops: Vec<Op>) -> bool {
        log::append(self, term, node, ops)
    }

    fn truncate(&mut self, count: u8) -> bool {
        log::truncate(self, count)
    }

    fn purge(&mut self, count: u8) -> bool {
        log::purge(self, count)
    }

    fn ends(&mut self) -> LogEnds {
        log::ends(self)
    }

    fn read(&mut self, from: u64, to: u64) -> Vec<Record> {
        log::read(self, from, to)
    }

    fn read_with_reader(&mut self, from: u64) -> Vec<Record> {
        log::read_with_reader(self, from)
    }

    fn save_vote(&mut self, term: u64, node: u64, committed: bool) -> bool {
        log::save_vote(self, term, node, committed)
    }

    fn read_vote(&mut self) -> Option<(u64, u64, bool)> {
        log::read_vote(self)
    }

    fn apply(&mut self, m: Slot, ops: Vec<Op>) -> Vec<Reply> {
        machines::apply(self, m, ops)
    }

    fn value(&mut self, m: Slot, key: String) -> Option<Vec<u8>> {
        machines::value(self, m, &key)
    }

    fn applied_state(&mut self, m: Slot) -> AppliedState {
        machines::applied_state(self, m)
    }

    fn build_snapshot(&mut self, m: Slot, s: Slot) -> AppliedState {
        machines::build_snapshot(self, m, s)
    }

    fn install_snapshot(&mut self, m: Slot, s: Slot) -> bool {
        machines::install_snapshot(self, m, s)
    }

    fn install_during_build(&mut self, m: Slot, s: Slot) -> bool {
        machines::install_during_build(self, m, s)
    }

    fn abandon_transfer(&mut self, m: Slot) {
        machines::abandon_transfer(self, m);
    }

    fn current_snapshot(&mut self, m: Slot) -> Option<AppliedState> {
        machines::current_snapshot(self, m)
    }

    fn reopen(&mut self, m: Slot) -> AppliedState {
        machines::reopen(self, m)
    }

    fn call(&mut self, from: u8, to: u8, term: u64) -> RpcOutcome {
        network::call(self, from, to, term)
    }

    fn cut(&mut self, n: u64) {
        network::cut(self, n);
    }

    fn reconnect(&mut self, n: u64) {
        network::reconnect(self, n);
    }

    fn halt(&mut self, n: u8) {
        network::halt(self, n);
    }

    fn start_cluster(&mut self, size: u8, every: u8) {
        self.cluster = None;
        self.cluster = Some(self.runtime.block_on(cluster::Cluster::start_cluster(size, every)));
    }

    fn lone(&mut self, id: u64) -> Metrics {
        single::lone(self, id)
    }

    fn lone_write(&mut self, key: String, value: Vec<u8>) -> Vec<Reply> {
        single::lone_write(self, &key, value)
    }

    fn uninitialized(&mut self, id: u64) -> (Metrics, [Reply; 2]) {
        single::uninitialized(self, id)
    }

    fn configure(&mut self) -> bool {
        single::configure(self)
    }

    fn misconfigure(&mut self, how: InvalidConfig) -> bool {
        single::misconfigure(self, how)
    }

    fn ask_stopped(&mut self) -> Vec<Reply> {
        single::ask_stopped(self)
    }

    fn set(&mut self, key: String, value: Vec<u8>) -> Reply {
        let label = format!("Set {key} = {value:?}");
        let reply = self.runtime.block_on(cluster::set(&mut self.cluster, key, value));
        traced("leader", &label, reply)
    }

    fn delete(&mut self, key: String) -> Reply {
        let label = format!("Delete {key}");
        let reply = self.runtime.block_on(cluster::delete(&mut self.cluster, key));
        traced("leader", &label, reply)
    }

    fn get(&mut self, key: String) -> Reply {
        let label = format!("Get {key}");
        let reply = self.runtime.block_on(cluster::get(&mut self.cluster, &key));
        traced("leader", &label, reply)
    }

    fn fill(&mut self, count: u8) -> u8 {
        self.runtime.block_on(cluster::fill(&mut self.cluster, count))
    }

    fn isolate(&mut self, n: u8) -> bool {
        trace::note("a node is isolated");
        self.runtime.block_on(cluster::isolate(&mut self.cluster, n))
    }

    fn stop(&mut self, n: u8) -> bool {
        trace::note("a node stops");
        self.runtime.block_on(cluster::stop(&mut self.cluster, n))
    }

    fn rejoin(&mut self) -> bool {
        trace::note("the absent node returns");
        self.runtime.block_on(cluster::rejoin(&mut self.cluster))
    }

    fn reboot(&mut self) -> bool {
        trace::note("all nodes restart");
        self.runtime.block_on(cluster::reboot(&mut self.cluster))
    }

    fn get_isolated(&mut self, key: String) -> Reply {
        let label = format!("Get {key}");
        let reply = self.runtime.block_on(cluster::get_isolated(&mut self.cluster, &key));
        traced("isolated", &label, reply)
    }

    fn set_isolated(&mut self, key: String, value: Vec<u8>) -> Reply {
        let label = format!("Set {key} = {value:?}");
        let writing = cluster::write_isolated(&mut self.cluster, Request::Set { key, value });
        traced("isolated", &label, self.runtime.block_on(writing))
    }

    fn delete_isolated(&mut self, key: String) -> Reply {
        let label = format!("Delete {key}");
        let writing = cluster::write_isolated(&mut self.cluster, Request::Delete { key });
        traced("isolated", &label, self.runtime.block_on(writing))
    }

    fn set_at_follower(&mut self, key: String, value: Vec<u8>) -> Reply {
        let label = format!("Set {key} = {value:?}");
        let reply = self
            .runtime
            .block_on(cluster::set_at_follower(&mut self.cluster, key, value));
        traced("follower", &label, reply)
    }

    fn get_at_follower(&mut self, key: String) -> Reply {
        let label = format!("Get {key}");
        let reply = self.runtime.block_on(cluster::get_at_follower(&mut self.cluster, &key));
        traced("follower", &label, reply)
    }

    fn change(&mut self, named: Vec<u8>) -> Reply {
        trace::note("the voters change");
        self.runtime.block_on(cluster::change(&mut self.cluster, &named))
    }

    fn change_at_follower(&mut self) -> Reply {
        self.runtime.block_on(cluster::change_at_follower(&mut self.cluster))
    }

    fn change_to_nobody(&mut self) -> bool {
        self.runtime.block_on(cluster::change_to_nobody(&mut self.cluster))
    }

    fn initialize_again(&mut self) -> Reply {
        self.runtime.block_on(cluster::initialize_again(&mut self.cluster))
    }

    fn purged(&mut self) -> Vec<bool> {
        self.runtime.block_on(cluster::purged(&mut self.cluster))
    }

    fn votes_kept(&mut self) -> Vec<bool> {
        self.runtime.block_on(cluster::votes_kept(&mut self.cluster))
    }

    fn node_metrics(&mut self) -> Vec<Metrics> {
        self.runtime.block_on(cluster::node_metrics(&mut self.cluster))
    }

    fn isolated_metrics(&mut self) -> Option<Metrics> {
        self.runtime.block_on(cluster::isolated_metrics(&mut self.cluster))
    }

    fn together(&mut self, programs: Vec<Vec<TimedAction>>) -> Vec<Call<Completed>> {
        concurrency::together(self, programs)
    }

    fn isolate_leader(&mut self) {
        trace::note("the leader is isolated");
        self.runtime.block_on(cluster::isolate_leader(&mut self.cluster));
    }

    fn delete_at_follower(&mut self, key: String) -> Reply {
        let label = format!("Delete {key}");
        let reply = self
            .runtime
            .block_on(cluster::delete_at_follower(&mut self.cluster, key));
        traced("follower", &label, reply)
    }

    fn last_index_matches(&mut self) -> bool {
        self.runtime.block_on(cluster::last_index_matches(&mut self.cluster))
    }

    fn get_at_new_leader(&mut self, writes: u8) -> Reply {
        traced(
            "n1",
            "Get a",
            self.runtime.block_on(takeover::get_at_new_leader(writes)),
        )
    }

    fn start_misconfigured(&mut self, how: InvalidConfig) -> bool {
        single::start_misconfigured(self, how)
    }

    fn start_at_zero(&mut self) {
        self.positions.starts_at_zero = true;
    }

    fn purge_beyond(&mut self, gap: u64) -> bool {
        log::purge_beyond(self, gap)
    }

    fn entries_after(&mut self, index: u64) -> Vec<Record> {
        log::entries_in(self, (Bound::Excluded(index), Bound::Unbounded))
    }

    fn entries_through(&mut self, index: u64) -> Vec<Record> {
        log::entries_in(self, (Bound::Unbounded, Bound::Included(index)))
    }

    fn fetch_snapshot(&mut self, m: Slot, s: Slot) -> Option<AppliedState> {
        machines::fetch_snapshot(self, m, s)
    }

    fn build_after_apply(&mut self) -> Contents {
        self.runtime.block_on(machines::build_after_apply())
    }

    fn build_during_apply(&mut self, schedule: Schedule) -> Raced<Option<Contents>> {
        machines::build_during_apply(self, schedule)
    }

    fn replicate(&mut self, from: u64, to: u64) -> [RpcOutcome; 2] {
        network::replicate(self, from, to)
    }

    fn replace_node(&mut self, n: u8) {
        network::halt(self, n);
        network::erase(self, n);
        network::start(self, n);
    }

    fn restart_node(&mut self, n: u8) {
        network::halt(self, n);
        network::start(self, n);
    }

    fn reported_voters(&mut self) -> Vec<u64> {
        self.runtime.block_on(cluster::reported_voters(&mut self.cluster))
    }

    fn add_unreachable(&mut self) -> Reply {
        self.runtime.block_on(cluster::add_unreachable(&mut self.cluster))
    }

    fn get_stopped(&mut self, key: String) -> Reply {
        let reply = self.runtime.block_on(cluster::get_stopped(&mut self.cluster, &key));
        traced("stopped", &format!("Get {key}"), reply)
    }

    fn get_after_restart(&mut self, key: String) -> Reply {
        trace::note("all nodes restart");
        let reply = self
            .runtime
            .block_on(cluster::get_after_restart(&mut self.cluster, &key));
        traced("leader", &format!("Get {key}"), reply)
    }
}
