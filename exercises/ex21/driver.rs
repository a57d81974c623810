//! Executes protocol steps on the API of the exercise.

mod conflicts;
mod leaderless;
mod multi_leader;
mod single_leader;

use ex21::ReplicationError;
use ex21_protocol::{
    Clusters, Conflictable, Copies, Hint, LeaderOp, Mode, ObservedWrite, Outcome, RegionOp, Resolver, RingOp, Slot,
    TimedWrite, WriteResult, name,
};
use runner::aio::{Boxed, Flavor, Runtime};
use runner::collections::{VecMap, to_btree_map};
use runner::schedule::{Raced, Schedule};
use runner::sorting::sort;
use runner::trace;
use std::collections::BTreeMap;
use std::mem;
use std::time::Duration;

/// The virtual time after which a call counts as deadlocked.
const DEADLOCK_TIMEOUT: Duration = Duration::from_secs(1000);

/// One cluster of each kind.
pub struct Driver {
    runtime: Runtime,
    single: single_leader::Single,
    multi: multi_leader::Multi,
    ring: leaderless::Ring,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::Paused),
            single: single_leader::Single::default(),
            multi: multi_leader::Multi::default(),
            ring: leaderless::Ring::default(),
        }
    }
}

impl Drop for Driver {
    /// Drops the clusters inside the runtime, which their destructors may need.
    fn drop(&mut self) {
        let single = mem::take(&mut self.single);
        let multi = mem::take(&mut self.multi);
        let ring = mem::take(&mut self.ring);
        self.runtime.block_on(async { drop((single, multi, ring)) });
    }
}

/// The most entries that a diagram lists for one node.
const MAX_LISTED_ENTRIES: usize = 5;

/// The state of each node of a cluster, by ID.
type Snapshot = VecMap<String, NodeState>;

/// The state of a node, as a diagram shows it.
struct NodeState {
    /// A prefix such as `leader, `. An ordinary node has none.
    role: &'static str,
    /// The data, as `key=value`.
    entries: Vec<String>,
}

/// Returns the number of keys on each node.
fn sizes(snapshot: Snapshot) -> BTreeMap<String, usize> {
    to_btree_map(snapshot.into_iter().map(|(id, node)| (id, node.entries.len())))
}

impl Driver {
    /// Records the state of each node for the diagram.
    fn trace_states(&self, snapshot: fn(&Self) -> Snapshot) {
        if !trace::is_on() {
            return;
        }

        for (id, NodeState { role, mut entries }) in snapshot(self) {
            sort(&mut entries);
            let data = if (1..=MAX_LISTED_ENTRIES).contains(&entries.len()) {
                entries.join(" ")
            } else {
                format!("{} keys", entries.len())
            };
            trace::state(id, format_args!("{role}{data}"));
        }
    }

    /// Runs a future, and panics if it deadlocks.
    fn run<T>(&self, future: impl Future<Output = T>) -> T {
        self.runtime.block_on(unless_deadlocked(Box::pin(future)))
    }
}

/// Awaits `call`, and panics if it has not returned after [`DEADLOCK_TIMEOUT`].
async fn unless_deadlocked<T>(call: Boxed<'_, T>) -> T {
    let ended = tokio::time::timeout(DEADLOCK_TIMEOUT, call).await;
    ended.unwrap_or_else(|_| panic!("the call never returns (deadlock?)"))
}

/// Converts the result of a write to the protocol's type.
fn write_result(result: Result<(), ReplicationError>) -> WriteResult {
    match result {
        Ok(()) => WriteResult::Accepted,
        Err(ReplicationError::NoLeader) => WriteResult::NoLeader,
        Err(ReplicationError::QuorumNotReached) => WriteResult::QuorumNotReached,
        Err(_) => WriteResult::Refused,
    }
}

/// Returns the outcome of a concurrent write of the value with this number.
fn outcome(value: Slot, result: Result<(), ReplicationError>) -> Outcome {
    match result {
        Ok(()) => Outcome::Wrote(name('w', value)),
        Err(_) => Outcome::Rejected,
    }
}

impl Clusters for Driver {
    fn single_leader(&mut self, mode: Mode, lags: Vec<u32>) {
        single_leader::single_leader(self, mode, lags);
        self.trace_states(single_leader::snapshot);
    }

    fn empty_cluster(&mut self, mode: Mode) {
        single_leader::empty_cluster(self, mode);
    }

    fn join(&mut self, node: Slot, lag: u32) {
        single_leader::join(self, node, lag);
        self.trace_states(single_leader::snapshot);
    }

    fn remove_node(&mut self, node: Slot) {
        single_leader::remove_node(self, node);
        self.trace_states(single_leader::snapshot);
    }

    fn remove_leader(&mut self) {
        single_leader::remove_leader(self);
        self.trace_states(single_leader::snapshot);
    }

    fn set_lag(&mut self, node: Slot, lag: u32) {
        single_leader::set_lag(self, node, lag);
    }

    fn elect(&mut self) -> Option<String> {
        trace::note(format_args!("election"));
        let result = single_leader::elect(self);
        self.trace_states(single_leader::snapshot);
        result
    }

    fn leaders(&mut self) -> Vec<String> {
        single_leader::leaders(self)
    }

    fn lags(&mut self) -> Vec<(String, u64)> {
        single_leader::lags(self)
    }

    fn put(&mut self, key: Slot, value: String) -> Option<WriteResult> {
        trace::note(format_args!("write {}={value}", name('k', key)));
        let result = single_leader::put(self, key, value);
        self.trace_states(single_leader::snapshot);
        result
    }

    fn put_timed(&mut self, key: Slot, value: String) -> Option<TimedWrite> {
        trace::note(format_args!("write {}={value}", name('k', key)));
        let result = single_leader::put_timed(self, key, value);
        self.trace_states(single_leader::snapshot);
        result
    }

    fn put_overlapping(&mut self, count: Slot, value: String) -> Vec<ObservedWrite> {
        trace::note(format_args!("{count} overlapping writes"));
        let writes = single_leader::put_overlapping(self, count, &value);
        self.trace_states(single_leader::snapshot);
        writes
    }

    fn get(&mut self, key: Slot) -> Option<String> {
        single_leader::get(self, key)
    }

    fn copies(&mut self, key: Slot) -> Copies {
        single_leader::copies(self, key)
    }

    fn version(&mut self, key: Slot) -> Option<u64> {
        single_leader::version(self, key)
    }

    fn wait(&mut self, milliseconds: u32) {
        trace::note(format_args!("{milliseconds} ms pass"));
        self.runtime.advance(Duration::from_millis(u64::from(milliseconds)));
        self.trace_states(single_leader::snapshot);
    }

    fn race_leader(&mut self, first: LeaderOp, second: LeaderOp, schedule: Schedule) -> Raced<Outcome> {
        trace::note(format_args!("concurrent calls"));
        let raced = single_leader::race(self, first, second, schedule);
        self.trace_states(single_leader::snapshot);
        raced
    }

    fn multi_leader(&mut self, resolver: Resolver, leaders: u16) {
        multi_leader::multi_leader(self, resolver, leaders);
        self.trace_states(multi_leader::snapshot);
    }

    fn add_leader(&mut self, leader: Slot) {
        multi_leader::add_leader(self, leader);
        self.trace_states(multi_leader::snapshot);
    }

    fn leader_regions(&mut self) -> Vec<(String, String)> {
        multi_leader::leader_regions(self)
    }

    fn put_at(&mut self, leader: Slot, key: Slot, value: String) -> Option<WriteResult> {
        trace::local(name('l', leader), format_args!("write {}={value}", name('k', key)));
        let result = multi_leader::put_at(self, leader, key, value);
        self.trace_states(multi_leader::snapshot);
        result
    }

    fn leader_copies(&mut self, key: Slot) -> Copies {
        multi_leader::leader_copies(self, key)
    }

    fn replicate(&mut self) {
        trace::note(format_args!("replicate"));
        multi_leader::replicate(self);
        self.trace_states(multi_leader::snapshot);
    }

    fn race_regions(&mut self, first: RegionOp, second: RegionOp, schedule: Schedule) -> Raced<Outcome> {
        trace::note(format_args!("concurrent calls"));
        let raced = multi_leader::race(self, first, second, schedule);
        self.trace_states(multi_leader::snapshot);
        raced
    }

    fn resolve(&mut self, resolver: Resolver, left: Conflictable, right: Conflictable) -> Conflictable {
        conflicts::resolve(resolver, left, right)
    }

    fn accepts_quorums(&mut self, n: u16, r: u16, w: u16) -> bool {
        leaderless::accepts_quorums(self, n, r, w)
    }

    fn ring(&mut self, n: u16, r: u16, w: u16, nodes: u16) {
        leaderless::ring(self, n, r, w, nodes);
        self.trace_states(leaderless::snapshot);
    }

    fn join_ring(&mut self, node: Slot) {
        leaderless::join_ring(self, node);
        self.trace_states(leaderless::snapshot);
    }

    fn set_unavailable(&mut self, nodes: Vec<Slot>) {
        leaderless::set_unavailable(self, nodes);
        self.trace_states(leaderless::snapshot);
    }

    fn leave(&mut self, node: Slot) {
        leaderless::set_available(self, node, false);
        self.trace_states(leaderless::snapshot);
    }

    fn recover(&mut self, node: Slot) {
        leaderless::set_available(self, node, true);
        self.trace_states(leaderless::snapshot);
    }

    fn available_nodes(&mut self) -> Vec<String> {
        leaderless::available_nodes(self)
    }

    fn store(&mut self, key: Slot, value: String) -> Option<WriteResult> {
        trace::note(format_args!("write {}={value}", name('k', key)));
        let result = leaderless::store(self, key, value);
        self.trace_states(leaderless::snapshot);
        result
    }

    fn load(&mut self, key: Slot) -> Option<String> {
        trace::note(format_args!("read {}", name('k', key)));
        let result = leaderless::load(self, key);
        self.trace_states(leaderless::snapshot);
        result
    }

    fn ring_copies(&mut self, key: Slot) -> Copies {
        leaderless::ring_copies(self, key)
    }

    fn ring_version(&mut self, key: Slot) -> Option<u64> {
        leaderless::ring_version(self, key)
    }

    fn hints(&mut self) -> Vec<Hint> {
        leaderless::hints(self)
    }

    fn put_keys(&mut self, count: Slot) {
        trace::note(format_args!("write {count} keys"));
        for key in 0..count {
            single_leader::put(self, key, "v".into());
        }
        self.trace_states(single_leader::snapshot);
    }

    fn put_often(&mut self, key: Slot, count: u16) {
        single_leader::put_often(self, key, count);
    }

    fn store_often(&mut self, key: Slot, count: u16) {
        leaderless::store_often(self, key, count);
    }

    fn put_keys_at(&mut self, count: Slot) {
        trace::note(format_args!("write {count} keys"));
        for key in 0..count {
            multi_leader::put_at(self, 0, key, "v".into());
        }
        self.trace_states(multi_leader::snapshot);
    }

    fn store_keys(&mut self, count: Slot) -> bool {
        trace::note(format_args!("write {count} keys"));
        let mut are_accepted = true;
        for key in 0..count {
            are_accepted &= leaderless::store(self, key, "v".into()) == Some(WriteResult::Accepted);
        }
        self.trace_states(leaderless::snapshot);
        are_accepted
    }

    fn replica_sizes(&mut self) -> BTreeMap<String, usize> {
        sizes(single_leader::snapshot(self))
    }

    fn leader_sizes(&mut self) -> BTreeMap<String, usize> {
        sizes(multi_leader::snapshot(self))
    }

    fn ring_sizes(&mut self) -> BTreeMap<String, usize> {
        sizes(leaderless::snapshot(self))
    }

    fn anti_entropy(&mut self) {
        trace::note(format_args!("anti-entropy"));
        leaderless::anti_entropy(self);
        self.trace_states(leaderless::snapshot);
    }

    fn race_ring(&mut self, first: RingOp, second: RingOp, schedule: Schedule) -> Raced<Outcome> {
        trace::note(format_args!("concurrent calls"));
        let raced = leaderless::race(self, first, second, schedule);
        self.trace_states(leaderless::snapshot);
        raced
    }
}
