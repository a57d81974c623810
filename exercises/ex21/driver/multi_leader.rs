//! The cluster with several leaders.

use super::wait_for_next_timestamp;
use chrono::{DateTime, TimeDelta};
use ex21::{ConflictResolver, ConflictableValue, LeaderNode, MultiLeaderCluster};
use ex21_protocol::{Conflictable, Copies, NodeId, Resolved, Resolver, Round, Value};
use runner::errors::*;
use std::collections::HashMap;
use std::sync::Arc;
use tokio::sync::RwLock;

type SharedData = Arc<RwLock<HashMap<String, ConflictableValue>>>;

/// Adds two numbers. The order of merges does not matter, but a repeated merge shows.
fn sum(left: &str, right: &str) -> String {
    let number = |text: &str| text.parse::<u64>().unwrap_or(0);
    number(left).wrapping_add(number(right)).to_string()
}

fn new_cluster(resolver: Resolver) -> MultiLeaderCluster {
    MultiLeaderCluster::new(match resolver {
        Resolver::LastWrite => ConflictResolver::LastWriteWins,
        Resolver::Sum => ConflictResolver::Merge(Box::new(sum)),
        Resolver::Join => ConflictResolver::Merge(Box::new(|left: &str, right: &str| format!("{left}+{right}"))),
    })
}

fn to_api(value: Conflictable) -> ConflictableValue {
    let (seconds, nanos) = value.timestamp;
    ConflictableValue {
        value: value.value,
        version: value.version,
        timestamp: DateTime::UNIX_EPOCH + TimeDelta::seconds(seconds) + TimeDelta::nanoseconds(nanos.into()),
        origin: value.origin,
    }
}

pub(super) fn resolve(resolver: Resolver, left: Conflictable, right: Conflictable) -> Resolved {
    let resolved = new_cluster(resolver).resolve_conflict(&to_api(left), &to_api(right));
    Resolved {
        value: Value(resolved.value),
        version: resolved.version,
    }
}

/// A cluster and the data of its leaders.
pub(super) struct MultiLeader {
    cluster: MultiLeaderCluster,
    leaders: [SharedData; 3],
}

impl MultiLeader {
    pub(super) async fn new(resolver: Resolver) -> Self {
        let cluster = new_cluster(resolver);
        let leaders: [SharedData; 3] = Default::default();
        for (id, data) in leaders.iter().enumerate() {
            let leader = LeaderNode {
                id: id.to_string(),
                data: Arc::clone(data),
                region: format!("region-{id}"),
            };
            cluster.add_leader(leader).await;
        }
        Self { cluster, leaders }
    }

    pub(super) async fn write(&self, leader: u8, key: u16, value: u16) -> Result<(), ErrorVariant> {
        self.cluster
            .write(&leader.to_string(), key.to_string(), value.to_string())
            .await
            .map(|_| ())
            .map_err(|error| AnyError(&error).variant())
    }

    pub(super) async fn replicate(&self) {
        self.cluster.replicate().await;
    }

    /// Returns the copies of key 0.
    pub(super) async fn copies(&self) -> Copies {
        let mut copies = Copies::new();
        for (id, data) in self.leaders.iter().enumerate() {
            if let Some(held) = data.read().await.get("0") {
                copies.insert(NodeId(id.to_string()), Value(held.value.clone()));
            }
        }
        copies
    }
}

pub(super) async fn replicate(resolver: Resolver, rounds: Vec<Round>) -> Vec<(Copies, Copies)> {
    let multi = MultiLeader::new(resolver).await;

    let mut observations = Vec::new();
    for round in rounds {
        for (leader, key, value) in round {
            wait_for_next_timestamp();
            let _ = multi.write(leader, key.into(), value).await;
        }

        let before = multi.copies().await;
        multi.replicate().await;
        observations.push((before, multi.copies().await));
    }
    observations
}

pub(super) async fn replicate_keys(count: u16) -> Vec<usize> {
    let multi = MultiLeader::new(Resolver::LastWrite).await;
    for key in 0..count {
        let _ = multi.write(0, key, 1).await;
    }
    multi.replicate().await;

    let mut sizes = Vec::new();
    for data in &multi.leaders {
        sizes.push(data.read().await.len());
    }
    sizes
}
