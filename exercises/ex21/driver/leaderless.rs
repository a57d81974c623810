//! The cluster without a leader.

use super::{Driver, Snapshot, answer, outcome};
use ex21::LeaderlessCluster;
use ex21_protocol::{Copies, Hint, Outcome, RingOp, Slot, WriteResult, name};
use runner::collections::VecMap;
use runner::schedule::{Raced, Schedule};
use runner::sorting::sort;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// A cluster and the availability of its nodes.
#[derive(Default)]
pub struct Ring {
    cluster: Option<LeaderlessCluster>,
    nodes: Vec<(Slot, bool)>,
}

/// A cluster, unless making it panics.
fn make(driver: &Driver, n: u16, r: u16, w: u16) -> Option<LeaderlessCluster> {
    let make = || LeaderlessCluster::new(usize::from(n), usize::from(r), usize::from(w));
    driver.run(async { catch_unwind(AssertUnwindSafe(make)).ok() })
}

pub(super) fn possible(driver: &mut Driver, n: u16, r: u16, w: u16) -> bool {
    make(driver, n, r, w).is_some()
}

pub(super) fn ring(driver: &mut Driver, n: u16, r: u16, w: u16, nodes: u16) {
    driver.ring.nodes.clear();
    driver.ring.cluster = None;
    // Other configurations are unspecified.
    if r <= n && w <= n && r + w > n && (w..=n).contains(&nodes) {
        driver.ring.cluster = make(driver, n, r, w);
    }
    for node in 0..nodes {
        join_ring(driver, node);
    }
}

pub(super) fn join_ring(driver: &mut Driver, node: Slot) {
    let Some(cluster) = &driver.ring.cluster else {
        return;
    };
    if driver.ring.nodes.iter().all(|(known, _)| *known != node) {
        driver.run(cluster.add_node(&name('n', node)));
        driver.ring.nodes.push((node, true));
    }
}

pub(super) fn set_available(driver: &mut Driver, node: Slot, available: bool) {
    let (Some(cluster), Some(at)) = (
        &driver.ring.cluster,
        driver.ring.nodes.iter().position(|(known, _)| *known == node),
    ) else {
        return;
    };
    driver.run(cluster.set_available(&name('n', node), available));
    match (driver.ring.nodes[at].1, available) {
        (true, false) => runner::trace::crash(name('n', node)),
        (false, true) => runner::trace::restart(name('n', node)),
        _ => {}
    }
    driver.ring.nodes[at].1 = available;
}

pub(super) fn set_unavailable(driver: &mut Driver, nodes: Vec<Slot>) {
    for node in &nodes {
        set_available(driver, *node, false);
    }
    for (node, is_there) in driver.ring.nodes.clone() {
        if !is_there && !nodes.contains(&node) {
            set_available(driver, node, true);
        }
    }
}

pub(super) fn present(driver: &mut Driver) -> Vec<String> {
    let Some(cluster) = &driver.ring.cluster else {
        return Vec::new();
    };
    let nodes = driver.run(cluster.nodes());
    let present = nodes.into_iter().filter(|node| node.available);
    let mut names: Vec<String> = present.map(|node| node.id).collect();
    sort(&mut names);
    names
}

pub(super) fn store(driver: &mut Driver, key: Slot, value: String) -> Option<WriteResult> {
    let cluster = driver.ring.cluster.as_ref()?;
    Some(answer(driver.run(cluster.write(name('k', key), value))))
}

pub(super) fn store_often(driver: &mut Driver, key: Slot, count: u16) {
    let Some(cluster) = &driver.ring.cluster else { return };
    let key = name('k', key);
    driver.run(async {
        for _ in 0..count {
            let _ = cluster.write(key.clone(), "v".into()).await;
        }
    });
}

pub(super) fn load(driver: &mut Driver, key: Slot) -> Option<String> {
    let cluster = driver.ring.cluster.as_ref()?;
    driver.run(cluster.read(&name('k', key)))
}

pub(super) fn held(driver: &mut Driver, key: Slot) -> Copies {
    let Some(cluster) = &driver.ring.cluster else {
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

pub(super) fn held_version(driver: &mut Driver, key: Slot) -> Option<u64> {
    let cluster = driver.ring.cluster.as_ref()?;
    let key = name('k', key);
    driver.run(async {
        let mut largest = None;
        for node in cluster.nodes().await {
            largest = largest.max(node.data.read().await.get(&key).map(|held| held.version));
        }
        largest
    })
}

pub(super) fn hints(driver: &mut Driver) -> Vec<Hint> {
    let Some(cluster) = &driver.ring.cluster else {
        return Vec::new();
    };
    let newest = driver.run(async {
        let mut newest: VecMap<_, _> = VecMap::new();
        for node in cluster.nodes().await.into_iter().filter(|node| node.available) {
            for hint in node.hints.read().await.iter() {
                let said = (hint.value.version, hint.value.value.clone());
                let known = newest.entry((hint.target_node.clone(), hint.key.clone()));
                let known = known.or_insert_with(|| said.clone());
                *known = said.max(known.clone());
            }
        }
        newest
    });
    let hints = newest.into_iter().map(|((node, key), (_, value))| (node, key, value));
    hints.collect()
}

pub(super) fn repair(driver: &mut Driver) {
    if let Some(cluster) = &driver.ring.cluster {
        driver.run(cluster.anti_entropy());
    }
}

pub(super) fn race(driver: &mut Driver, a: RingOp, b: RingOp, schedule: Schedule) -> Raced<Outcome> {
    let cluster = driver.ring.cluster.as_ref();
    let raced = driver
        .runtime
        .race(schedule, || perform(cluster, a), || perform(cluster, b));
    for (node, is_available) in &mut driver.ring.nodes {
        *is_available |= [a, b].contains(&RingOp::Recover(*node));
    }
    raced
}

async fn perform(cluster: Option<&LeaderlessCluster>, op: RingOp) -> Outcome {
    let Some(cluster) = cluster else { return Outcome::Done };
    match op {
        RingOp::Write(value) => return outcome(value, cluster.write(name('k', 0), name('w', value)).await),
        RingOp::Read => return Outcome::Read(cluster.read(&name('k', 0)).await),
        RingOp::Repair => cluster.anti_entropy().await,
        RingOp::Recover(node) => cluster.set_available(&name('n', node), true).await,
    }
    Outcome::Done
}

pub(super) fn snapshot(driver: &Driver) -> Snapshot {
    let Some(cluster) = &driver.ring.cluster else {
        return Snapshot::new();
    };
    driver.run(async {
        let mut snapshot = Snapshot::new();
        for node in cluster.nodes().await {
            let data = node.data.read().await;
            let entries = data.iter().map(|(key, held)| format!("{key}={}", held.value));
            snapshot.insert(
                node.id.clone(),
                (if node.available { "" } else { "down, " }, entries.collect()),
            );
        }
        snapshot
    })
}
