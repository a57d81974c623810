//! The cluster without a leader.

use super::{Driver, NodeState, Snapshot, outcome, write_result};
use ex21::LeaderlessCluster;
use ex21_protocol::{Copies, Hint, Outcome, RingOp, Slot, WriteResult, is_valid_ring, name};
use runner::collections::VecMap;
use runner::schedule::{Raced, Schedule};
use runner::sorting::sort;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// A cluster and the availability of its nodes.
#[derive(Default)]
pub struct Ring {
    cluster: Option<LeaderlessCluster>,
    is_available: VecMap<Slot, bool>,
}

/// Creates a cluster, or returns `None` if the constructor panics.
fn try_new(driver: &Driver, n: u16, r: u16, w: u16) -> Option<LeaderlessCluster> {
    let constructor = || LeaderlessCluster::new(usize::from(n), usize::from(r), usize::from(w));
    driver.run(async { catch_unwind(AssertUnwindSafe(constructor)).ok() })
}

/// Returns whether the constructor accepts these sizes without a panic.
pub(super) fn accepts_quorums(driver: &mut Driver, n: u16, r: u16, w: u16) -> bool {
    try_new(driver, n, r, w).is_some()
}

/// Replaces the cluster by a new one with so many `nodes`. Leaves no cluster if the statement does
/// not specify this configuration.
pub(super) fn ring(driver: &mut Driver, n: u16, r: u16, w: u16, nodes: u16) {
    driver.ring = Ring::default();
    if is_valid_ring(n, r, w, nodes) {
        driver.ring.cluster = try_new(driver, n, r, w);
    }

    for node in 0..nodes {
        join_ring(driver, node);
    }
}

/// Adds a node, unless the cluster has that node already.
pub(super) fn join_ring(driver: &mut Driver, node: Slot) {
    let is_new = !driver.ring.is_available.contains_key(&node);
    if is_new && let Some(cluster) = &driver.ring.cluster {
        driver.run(cluster.add_node(&name('n', node)));
        driver.ring.is_available.insert(node, true);
    }
}

/// Sets the availability of a node, if the cluster has that node. A diagram shows a change as a
/// crash or a restart.
pub(super) fn set_available(driver: &mut Driver, node: Slot, available: bool) {
    let Some(cluster) = &driver.ring.cluster else { return };
    let Some(&was_available) = driver.ring.is_available.get(&node) else {
        return;
    };

    driver.run(cluster.set_available(&name('n', node), available));
    driver.ring.is_available.insert(node, available);

    if was_available && !available {
        runner::trace::crash(name('n', node));
    } else if !was_available && available {
        runner::trace::restart(name('n', node));
    }
}

/// Makes `nodes` unavailable, and then makes all other nodes available.
pub(super) fn set_unavailable(driver: &mut Driver, nodes: Vec<Slot>) {
    for node in &nodes {
        set_available(driver, *node, false);
    }

    for (node, is_available) in driver.ring.is_available.clone() {
        if !is_available && !nodes.contains(&node) {
            set_available(driver, node, true);
        }
    }
}

/// Returns the sorted IDs of the available nodes.
pub(super) fn available_nodes(driver: &mut Driver) -> Vec<String> {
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
    Some(write_result(driver.run(cluster.write(name('k', key), value))))
}

/// Writes one key `count` times, and ignores the results.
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

/// Returns the value of `key` on each node that has the key, even if the node is unavailable.
pub(super) fn ring_copies(driver: &mut Driver, key: Slot) -> Copies {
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

/// Returns the largest version of `key` on any node.
pub(super) fn ring_version(driver: &mut Driver, key: Slot) -> Option<u64> {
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

/// Returns the newest hint for each target and key on the available nodes, sorted by target and key.
pub(super) fn hints(driver: &mut Driver) -> Vec<Hint> {
    let Some(cluster) = &driver.ring.cluster else {
        return Vec::new();
    };

    // Each entry is a target, a key, a version and a value.
    let mut entries = Vec::new();
    driver.run(async {
        for node in cluster.nodes().await.into_iter().filter(|node| node.available) {
            for hint in node.hints.read().await.iter() {
                let write = &hint.value;
                entries.push((
                    hint.target_node.clone(),
                    hint.key.clone(),
                    write.version,
                    write.value.clone(),
                ));
            }
        }
    });
    sort(&mut entries);

    // Versions now ascend, so each hint replaces the previous hint for the same target and key.
    let mut newest: Vec<Hint> = Vec::new();
    for (target, key, _, value) in entries {
        newest.pop_if(|previous| previous.target == target && previous.key == key);
        newest.push(Hint { target, key, value });
    }
    newest
}

pub(super) fn anti_entropy(driver: &mut Driver) {
    if let Some(cluster) = &driver.ring.cluster {
        driver.run(cluster.anti_entropy());
    }
}

/// Runs two calls on two threads, and records the changes that they make to the nodes.
pub(super) fn race(driver: &mut Driver, first: RingOp, second: RingOp, schedule: Schedule) -> Raced<Outcome> {
    let cluster = driver.ring.cluster.as_ref();
    let raced = driver
        .runtime
        .race(schedule, || perform(cluster, first), || perform(cluster, second));

    for op in [first, second] {
        if let RingOp::Recover(node) = op
            && let Some(is_available) = driver.ring.is_available.get_mut(&node)
        {
            *is_available = true;
        }
    }
    raced
}

/// Makes one call of a race. Does nothing if there is no cluster.
async fn perform(cluster: Option<&LeaderlessCluster>, op: RingOp) -> Outcome {
    let Some(cluster) = cluster else { return Outcome::Done };
    match op {
        RingOp::Write(value) => return outcome(value, cluster.write(name('k', 0), name('w', value)).await),
        RingOp::Read => return Outcome::Read(cluster.read(&name('k', 0)).await),
        RingOp::AntiEntropy => cluster.anti_entropy().await,
        RingOp::Recover(node) => cluster.set_available(&name('n', node), true).await,
    }
    Outcome::Done
}

/// Returns the role and the data of each node.
pub(super) fn snapshot(driver: &Driver) -> Snapshot {
    let Some(cluster) = &driver.ring.cluster else {
        return Snapshot::new();
    };
    driver.run(async {
        let mut snapshot = Snapshot::new();
        for node in cluster.nodes().await {
            let data = node.data.read().await;
            let entries = data.iter().map(|(key, held)| format!("{key}={}", held.value));
            let state = NodeState {
                role: if node.available { "" } else { "down, " },
                entries: entries.collect(),
            };
            snapshot.insert(node.id.clone(), state);
        }
        snapshot
    })
}
