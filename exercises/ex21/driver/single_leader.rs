//! The cluster with one leader.

use super::{Driver, NodeState, Snapshot, outcome, unless_deadlocked, write_result};
use ex21::{ReplicationMode, SingleLeaderCluster};
use ex21_protocol::{Copies, LeaderOp, Mode, ObservedWrite, Outcome, Slot, TimedWrite, WriteResult, name};
use runner::aio::Boxed;
use runner::collections::VecSet;
use runner::schedule::{Raced, Schedule};
use runner::sorting::sort;
use std::rc::Rc;
use tokio::time::Instant;

/// A cluster and its members, tracked so that only valid additions and removals are made.
#[derive(Default)]
pub struct Single {
    cluster: Option<Rc<SingleLeaderCluster>>,
    nodes: VecSet<Slot>,
    /// The node that was elected last.
    elected: Option<Slot>,
}

/// Replaces the cluster by a new one without nodes.
pub(super) fn empty_cluster(driver: &mut Driver, mode: Mode) {
    let mode = match mode {
        Mode::Synchronous => ReplicationMode::Synchronous,
        Mode::Asynchronous => ReplicationMode::Asynchronous,
        Mode::SemiSynchronous(acks) => ReplicationMode::SemiSynchronous {
            min_acks: usize::from(acks),
        },
    };
    let cluster = driver.run(async { SingleLeaderCluster::new(mode) });
    driver.single.cluster = Some(Rc::new(cluster));
    driver.single.nodes.clear();
    driver.single.elected = None;
}

/// Replaces the cluster by a new one in which `n0` leads followers with these `lags`.
pub(super) fn single_leader(driver: &mut Driver, mode: Mode, lags: Vec<u32>) {
    empty_cluster(driver, mode);
    join(driver, 0, 0);
    elect(driver);
    for (node, lag) in (1..).zip(lags) {
        join(driver, node, lag);
    }
}

/// Adds a follower, unless the cluster has that node already.
pub(super) fn join(driver: &mut Driver, node: Slot, lag: u32) {
    let is_new = driver.single.nodes.insert(node);
    if is_new && let Some(cluster) = &driver.single.cluster {
        driver.run(cluster.add_node(&name('n', node), u64::from(lag)));
    }
}

/// Removes a node, if the cluster has that node.
pub(super) fn remove_node(driver: &mut Driver, node: Slot) {
    let was_member = driver.single.nodes.remove(&node);
    if was_member && let Some(cluster) = &driver.single.cluster {
        runner::trace::crash(name('n', node));
        driver.run(cluster.remove_node(&name('n', node)));
    }
}

/// Removes the node that was elected last, if the cluster still has that node.
pub(super) fn remove_leader(driver: &mut Driver) {
    if let Some(node) = driver.single.elected.take() {
        remove_node(driver, node);
    }
}

/// Changes the lag of a node, if the cluster has that node.
pub(super) fn set_lag(driver: &mut Driver, node: Slot, lag: u32) {
    let is_member = driver.single.nodes.contains(&node);
    if is_member && let Some(cluster) = &driver.single.cluster {
        driver.run(cluster.set_lag(&name('n', node), u64::from(lag)));
    }
}

/// Elects a leader, and remembers the winner for [`remove_leader`].
pub(super) fn elect(driver: &mut Driver) -> Option<String> {
    let cluster = driver.single.cluster.as_ref()?;
    let id = driver.run(cluster.elect_leader())?;
    driver.single.elected = driver.single.nodes.iter().copied().find(|node| name('n', *node) == id);
    Some(id)
}

/// Returns the sorted IDs of the nodes with `is_leader`.
pub(super) fn leaders(driver: &mut Driver) -> Vec<String> {
    let Some(cluster) = &driver.single.cluster else {
        return Vec::new();
    };
    let nodes = driver.run(cluster.nodes());
    let leaders = nodes.into_iter().filter(|node| node.is_leader);
    let mut names: Vec<String> = leaders.map(|node| node.id).collect();
    sort(&mut names);
    names
}

/// Returns the ID and the lag of each node, sorted.
pub(super) fn lags(driver: &mut Driver) -> Vec<(String, u64)> {
    let Some(cluster) = &driver.single.cluster else {
        return Vec::new();
    };
    let nodes = driver.run(cluster.nodes());
    let mut lags: Vec<(String, u64)> = nodes.into_iter().map(|node| (node.id, node.replication_lag)).collect();
    sort(&mut lags);
    lags
}

pub(super) fn put(driver: &mut Driver, key: Slot, value: String) -> Option<WriteResult> {
    put_timed(driver, key, value).map(|write| write.result)
}

/// Writes to the leader, and measures the virtual time until the write returns.
pub(super) fn put_timed(driver: &mut Driver, key: Slot, value: String) -> Option<TimedWrite> {
    let cluster = driver.single.cluster.as_ref()?;
    let write = driver.run(async {
        let start = Instant::now();
        let result = write_result(cluster.write(name('k', key), value).await);
        let milliseconds = start.elapsed().as_millis() as u64;
        TimedWrite { result, milliseconds }
    });
    Some(write)
}

/// Writes `value` to the first `count` keys, each in a task of its own. A write starts without
/// waiting for the earlier writes to return.
pub(super) fn put_overlapping(driver: &mut Driver, count: Slot, value: &str) -> Vec<ObservedWrite> {
    let Some(cluster) = &driver.single.cluster else {
        return Vec::new();
    };

    let mut writes: Vec<Boxed<'static, ObservedWrite>> = Vec::new();
    for key in 0..count {
        let write = write_and_observe(Rc::clone(cluster), name('k', key), value.to_owned());
        writes.push(Box::pin(unless_deadlocked(Box::pin(write))));
    }
    driver.runtime.while_waiting(writes, Vec::new())
}

/// Writes to the leader, and then looks at the key on every node.
async fn write_and_observe(cluster: Rc<SingleLeaderCluster>, key: String, value: String) -> ObservedWrite {
    let result = write_result(cluster.write(key.clone(), value).await);
    let copies = copies_of(&cluster, &key).await;
    ObservedWrite { result, copies }
}

/// Writes one key `count` times, and ignores the results.
pub(super) fn put_often(driver: &mut Driver, key: Slot, count: u16) {
    let Some(cluster) = &driver.single.cluster else { return };
    let key = name('k', key);
    driver.run(async {
        for _ in 0..count {
            let _ = cluster.write(key.clone(), "v".into()).await;
        }
    });
}

pub(super) fn get(driver: &mut Driver, key: Slot) -> Option<String> {
    let cluster = driver.single.cluster.as_ref()?;
    driver.run(cluster.read_from_leader(&name('k', key)))
}

pub(super) fn copies(driver: &mut Driver, key: Slot) -> Copies {
    let Some(cluster) = &driver.single.cluster else {
        return Copies::new();
    };
    driver.run(copies_of(cluster, &name('k', key)))
}

/// Returns the value of `key` on each node that has the key.
async fn copies_of(cluster: &SingleLeaderCluster, key: &str) -> Copies {
    let mut copies = Copies::new();
    for node in cluster.nodes().await {
        if let Some(held) = node.data.read().await.get(key) {
            copies.insert(node.id.clone(), held.value.clone());
        }
    }
    copies
}

/// Returns the largest version of `key` on any node.
pub(super) fn version(driver: &mut Driver, key: Slot) -> Option<u64> {
    let cluster = driver.single.cluster.as_ref()?;
    let key = name('k', key);
    driver.run(async {
        let mut largest = None;
        for node in cluster.nodes().await {
            largest = largest.max(node.data.read().await.get(&key).map(|held| held.version));
        }
        largest
    })
}

/// Runs two calls on two threads, and records the changes that they make to the nodes.
pub(super) fn race(driver: &mut Driver, first: LeaderOp, second: LeaderOp, schedule: Schedule) -> Raced<Outcome> {
    let cluster = driver.single.cluster.as_deref();
    let raced = driver
        .runtime
        .race(schedule, || perform(cluster, first), || perform(cluster, second));

    for op in [first, second] {
        match op {
            LeaderOp::Join(node) => driver.single.nodes.insert(node),
            LeaderOp::Remove(node) => driver.single.nodes.remove(&node),
            LeaderOp::Write(_) | LeaderOp::Read | LeaderOp::Elect => continue,
        };
    }
    raced
}

/// Makes one call of a race. Does nothing if there is no cluster.
async fn perform(cluster: Option<&SingleLeaderCluster>, op: LeaderOp) -> Outcome {
    let Some(cluster) = cluster else { return Outcome::Done };
    match op {
        LeaderOp::Write(value) => return outcome(value, cluster.write(name('k', 0), name('w', value)).await),
        LeaderOp::Read => return Outcome::Read(cluster.read_from_leader(&name('k', 0)).await),
        LeaderOp::Elect => drop(cluster.elect_leader().await),
        LeaderOp::Join(node) => cluster.add_node(&name('n', node), 5).await,
        LeaderOp::Remove(node) => cluster.remove_node(&name('n', node)).await,
    }
    Outcome::Done
}

/// Returns the role and the data of each node.
pub(super) fn snapshot(driver: &Driver) -> Snapshot {
    let Some(cluster) = &driver.single.cluster else {
        return Snapshot::new();
    };
    driver.run(async {
        let mut snapshot = Snapshot::new();
        for node in cluster.nodes().await {
            let data = node.data.read().await;
            let entries = data.iter().map(|(key, held)| format!("{key}={}", held.value));
            let state = NodeState {
                role: if node.is_leader { "leader, " } else { "" },
                entries: entries.collect(),
            };
            snapshot.insert(node.id.clone(), state);
        }
        snapshot
    })
}
