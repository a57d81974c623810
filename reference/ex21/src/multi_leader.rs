//! Multi-leader replication: each region's leader accepts writes locally and synchronizes later.

mod conflict;

use std::collections::HashMap;
use std::sync::Arc;

use chrono::Utc;
use tokio::sync::RwLock;

pub use conflict::{ConflictResolver, ConflictableValue, MergeFn};

use crate::ReplicationError;

/// A leader of a region.
#[derive(Clone, Debug)]
pub struct LeaderNode {
    /// The node ID.
    pub id: String,
    /// The leader's copy of the data.
    pub data: Arc<RwLock<HashMap<String, ConflictableValue>>>,
    /// The region that the leader serves.
    pub region: String,
}

/// Leaders that replicate to each other.
pub struct MultiLeaderCluster {
    conflict_resolver: ConflictResolver,
    members: RwLock<Members>,
}

/// The leaders and their last common state.
#[derive(Debug, Default)]
struct Members {
    leaders: Vec<LeaderNode>,
    /// The state after the last replication. A leader with a different version of a key has written
    /// that key since.
    agreed: HashMap<String, ConflictableValue>,
}

impl MultiLeaderCluster {
    /// A cluster without leaders.
    pub fn new(resolver: ConflictResolver) -> Self {
        Self {
            conflict_resolver: resolver,
            members: RwLock::default(),
        }
    }

    /// Adds a leader, initialized with the state after the last replication.
    pub async fn add_leader(&self, leader: LeaderNode) {
        let mut members = self.members.write().await;
        leader.data.write().await.clone_from(&members.agreed);
        members.leaders.push(leader);
    }

    /// Writes to one leader. The others receive the write on the next call to `replicate`.
    pub async fn write(&self, leader: &str, key: String, value: String) -> Result<(), ReplicationError> {
        let members = self.members.read().await;
        let leader = members.leaders.iter().find(|node| node.id == leader);
        let leader = leader.ok_or(ReplicationError::NoLeader)?;
        let mut data = leader.data.write().await;
        let version = data.get(&key).map_or(0, |held| held.version) + 1;
        let written = ConflictableValue {
            value,
            version,
            timestamp: Utc::now(),
            origin: leader.id.clone(),
        };
        data.insert(key, written);
        Ok(())
    }

    /// Synchronizes all leaders so that they hold the same data.
    ///
    /// This is a three-way merge against the last common state: a key conflicts only if several
    /// leaders changed it (Kleppmann, *Designing Data-Intensive Applications*, 2017, chapter 5,
    /// "Handling Write Conflicts").
    pub async fn replicate(&self) {
        let mut members = self.members.write().await;
        let mut changes: HashMap<String, ConflictableValue> = HashMap::new();
        for leader in &members.leaders {
            for (key, value) in leader.data.read().await.iter() {
                if members
                    .agreed
                    .get(key)
                    .is_some_and(|base| base.version == value.version)
                {
                    continue;
                }
                let settled = match changes.get(key) {
                    Some(other) => self.resolve_conflict(other, value),
                    None => value.clone(),
                };
                changes.insert(key.clone(), settled);
            }
        }
        members.agreed.extend(changes);
        for leader in &members.leaders {
            leader.data.write().await.clone_from(&members.agreed);
        }
    }

    /// Resolves two conflicting values with the cluster's resolver.
    pub fn resolve_conflict(&self, v1: &ConflictableValue, v2: &ConflictableValue) -> ConflictableValue {
        self.conflict_resolver.resolve(v1, v2)
    }
}
