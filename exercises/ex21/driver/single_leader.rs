//! The cluster with one leader.

use super::{Driver, Snapshot, answer, outcome};
use ex21::{ReplicationMode, SingleLeaderCluster};
use ex21_protocol::{Copies, LeaderOp, Mode, Outcome, Slot, TimedWrite, WriteResult, name};
use runner::collections::VecSet;
use runner::schedule::{Raced, Schedule};
use runner::sorting::sort;
use tokio::time::Instant;

/// A cluster and its members, tracked so that only valid additions and removals are made.
#[derive(Default)]
pub struct Single {
    cluster: Option<SingleLeaderCluster>,
    nodes: VecSet<Slot>,
    /// The node that was elected last.
    elected: Option<Slot>,
}

pub(super) fn empty_cluster(driver: &mut Driver, mode: Mode) {
    let mode = match mode {
        Mode::Synchronous => ReplicationMode::Synchronous,
        Mode::Asynchronous => ReplicationMode::Asynchronous,
        Mode::SemiSynchronous(acks) => ReplicationMode::SemiSynchronous {
            min_acks: usize::from(acks),
        },
    };
    let cluster = driver.run(async { SingleLeaderCluster::new(mode) });
    driver.single.cluster = Some(cluster);
    driver.single.nodes.clear();
    driver.single.elected = None;
}

pub(super) fn single_leader(driver: &mut Driver, mode: Mode, lags: Vec<u32>) {
    empty_cluster(driver, mode);
    join(driver, 0, 0);
    elect(driver);
    for (node, lag) in (1..).zip(lags) {
        join(driver, node, lag);
    }
}

pub(super) fn join(driver: &mut Driver, node: Slot, lag: u32) {
    let is_new = driver.single.nodes.insert(node);
    if let Some(cluster) = driver.single.cluster.as_ref().filter(|_| is_new) {
        driver.run(cluster.add_node(&name('n', node), u64::from(lag)));
    }
}

pub(super) fn remove_node(driver: &mut Driver, node: Slot) {
    let was_there = driver.single.nodes.remove(&node);
    if let Some(cluster) = driver.single.cluster.as_ref().filter(|_| was_there) {
        runner::trace::crash(name('n', node));
        driver.run(cluster.remove_node(&name('n', node)));
    }
}

pub(super) fn remove_leader(driver: &mut Driver) {
    if let Some(node) = driver.single.elected.take() {
        remove_node(driver, node);
    }
}

pub(super) fn set_lag(driver: &mut Driver, node: Slot, lag: u32) {
    let is_there = driver.single.nodes.contains(&node);
    if let Some(cluster) = driver.single.cluster.as_ref().filter(|_| is_there) {
        driver.run(cluster.set_lag(&name('n', node), u64::from(lag)));
    }
}

pub(super) fn elect(driver: &mut Driver) -> Option<String> {
    let cluster = driver.single.cluster.as_ref()?;
    let id = driver.run(cluster.elect_leader())?;
    driver.single.elected = driver.single.nodes.iter().copied().find(|node| name('n', *node) == id);
    Some(id)
}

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
    put_timed(driver, key, value).map(|written| written.answer)
}

pub(super) fn put_timed(driver: &mut Driver, key: Slot, value: String) -> Option<TimedWrite> {
    let cluster = driver.single.cluster.as_ref()?;
    Some(driver.run(async {
        let called = Instant::now();
        let answer = answer(cluster.write(name('k', key), value).await);
        let milliseconds = called.elapsed().as_millis() as u64;
        TimedWrite { answer, milliseconds }
    }))
}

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
    let key = name('k', key);
    driver.run(async {
        let mut copies = Copies::new();
        for node in cluster.nodes().await {
            if let Some(held) = node.data.read().await.get(&key) {
                copies.insert(node.id.clone(), held.value.clone());
            }
        }
        copies
    })
}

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

pub(super) fn race(driver: &mut Driver, a: LeaderOp, b: LeaderOp, schedule: Schedule) -> Raced<Outcome> {
    let cluster = driver.single.cluster.as_ref();
    let raced = driver
        .runtime
        .race(schedule, || perform(cluster, a), || perform(cluster, b));
    for op in [a, b] {
        match op {
            LeaderOp::Join(node) => driver.single.nodes.insert(node),
            LeaderOp::Remove(node) => driver.single.nodes.remove(&node),
            LeaderOp::Write(_) | LeaderOp::Read | LeaderOp::Elect => continue,
        };
    }
    raced
}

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

pub(super) fn snapshot(driver: &Driver) -> Snapshot {
    let Some(cluster) = &driver.single.cluster else {
        return Snapshot::new();
    };
    driver.run(async {
        let mut snapshot = Snapshot::new();
        for node in cluster.nodes().await {
            let data = node.data.read().await;
            let entries = data.iter().map(|(key, held)| format!("{key}={}", held.value));
            snapshot.insert(
                node.id.clone(),
                (if node.is_leader { "leader, " } else { "" }, entries.collect()),
            );
        }
        snapshot
    })
}
