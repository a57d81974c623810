//! The cluster with several leaders.

use super::{Driver, NodeState, Snapshot, conflicts, outcome, write_result};
use chrono::Utc;
use ex21::MultiLeaderCluster;
use ex21_protocol::{Copies, Outcome, RegionOp, Resolver, Slot, WriteResult, name};
use runner::collections::VecSet;
use runner::schedule::{Raced, Schedule};
use runner::sorting::sort;

/// A cluster and its leaders: none is added twice.
#[derive(Default)]
pub struct Multi {
    cluster: Option<MultiLeaderCluster>,
    leaders: VecSet<Slot>,
}

/// Waits for the system clock to advance, so that successive writes have different timestamps.
fn wait_for_next_timestamp() {
    const MAX_POLLS: u32 = 10_000_000;

    let before = Utc::now();
    for _ in 0..MAX_POLLS {
        if Utc::now() > before {
            return;
        }
    }
}

/// Replaces the cluster by a new one with so many `leaders`.
pub(super) fn multi_leader(driver: &mut Driver, resolver: Resolver, leaders: u16) {
    driver.multi.cluster = Some(driver.run(async { conflicts::cluster(resolver) }));
    driver.multi.leaders.clear();
    for leader in 0..leaders {
        add_leader(driver, leader);
    }
}

/// Adds a leader, unless the cluster has that leader already. Leaders alternate between two regions.
pub(super) fn add_leader(driver: &mut Driver, leader: Slot) {
    let is_new = driver.multi.leaders.insert(leader);
    if is_new && let Some(cluster) = &driver.multi.cluster {
        let region = format!("region{}", leader % 2);
        driver.run(cluster.add_leader(&name('l', leader), &region));
    }
}

/// Returns the ID and the region of each leader, sorted.
pub(super) fn leader_regions(driver: &mut Driver) -> Vec<(String, String)> {
    let Some(cluster) = &driver.multi.cluster else {
        return Vec::new();
    };
    let leaders = driver.run(cluster.leaders());
    let mut regions: Vec<(String, String)> = leaders.into_iter().map(|leader| (leader.id, leader.region)).collect();
    sort(&mut regions);
    regions
}

/// Writes to one leader. Any later write gets a greater timestamp.
pub(super) fn put_at(driver: &mut Driver, leader: Slot, key: Slot, value: String) -> Option<WriteResult> {
    let cluster = driver.multi.cluster.as_ref()?;
    let written = driver.run(cluster.write(&name('l', leader), name('k', key), value));
    wait_for_next_timestamp();
    Some(write_result(written))
}

/// Returns the value of `key` on each leader that has the key.
pub(super) fn leader_copies(driver: &mut Driver, key: Slot) -> Copies {
    let Some(cluster) = &driver.multi.cluster else {
        return Copies::new();
    };
    let key = name('k', key);
    driver.run(async {
        let mut leader_copies = Copies::new();
        for leader in cluster.leaders().await {
            if let Some(held) = leader.data.read().await.get(&key) {
                leader_copies.insert(leader.id.clone(), held.value.clone());
            }
        }
        leader_copies
    })
}

pub(super) fn replicate(driver: &mut Driver) {
    if let Some(cluster) = &driver.multi.cluster {
        driver.run(cluster.replicate());
    }
}

/// Runs two calls on two threads, and records the changes that they make to the nodes.
pub(super) fn race(driver: &mut Driver, first: RegionOp, second: RegionOp, schedule: Schedule) -> Raced<Outcome> {
    let cluster = driver.multi.cluster.as_ref();
    let raced = driver
        .runtime
        .race(schedule, || perform(cluster, first), || perform(cluster, second));
    for op in [first, second] {
        if let RegionOp::Join(leader) = op {
            driver.multi.leaders.insert(leader);
        }
    }
    raced
}

/// Makes one call of a race. Does nothing if there is no cluster.
async fn perform(cluster: Option<&MultiLeaderCluster>, op: RegionOp) -> Outcome {
    let Some(cluster) = cluster else { return Outcome::Done };
    match op {
        RegionOp::Write { leader, value } => {
            let result = cluster.write(&name('l', leader), name('k', 0), name('w', value)).await;
            return outcome(value, result);
        }
        RegionOp::Replicate => cluster.replicate().await,
        RegionOp::Join(leader) => cluster.add_leader(&name('l', leader), "region0").await,
    }
    Outcome::Done
}

/// Returns the role and the data of each node.
pub(super) fn snapshot(driver: &Driver) -> Snapshot {
    let Some(cluster) = &driver.multi.cluster else {
        return Snapshot::new();
    };
    driver.run(async {
        let mut snapshot = Snapshot::new();
        for node in cluster.leaders().await {
            let data = node.data.read().await;
            let entries = data.iter().map(|(key, held)| format!("{key}={}", held.value));
            let state = NodeState {
                role: "",
                entries: entries.collect(),
            };
            snapshot.insert(node.id.clone(), state);
        }
        snapshot
    })
}
