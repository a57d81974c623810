//! Shard assignment and rebalancing.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};

use dashmap::DashMap;

use crate::{NodeId, ShardId};

/// The transfer of a shard between two nodes.
#[derive(Debug)]
pub struct ShardMove {
    /// The shard.
    pub shard: ShardId,
    /// The previous owner.
    pub from: NodeId,
    /// The new owner.
    pub to: NodeId,
}

/// Spreads a fixed number of shards over nodes.
pub struct ShardManager {
    num_shards: u32,
    assignments: DashMap<ShardId, NodeId>,
    pub(crate) coordinator: Option<NodeId>,
    /// Serializes `assign` and `rebalance`, since concurrent updates could unbalance the shards.
    turn: Mutex<()>,
}

impl ShardManager {
    /// Creates a manager with all shards unassigned.
    #[must_use]
    pub fn new(num_shards: u32) -> Self {
        Self::unassigned(num_shards)
    }

    pub(crate) fn unassigned(num_shards: u32) -> Self {
        Self {
            num_shards,
            assignments: DashMap::new(),
            coordinator: None,
            turn: Mutex::new(()),
        }
    }

    /// Reassigns all shards round-robin. If `nodes` is empty, all shards become unassigned.
    pub fn assign(&self, nodes: &[NodeId]) {
        let _turn = self.turn.lock().unwrap_or_else(PoisonError::into_inner);
        let nodes: Vec<NodeId> = nodes.iter().copied().collect::<BTreeSet<_>>().into_iter().collect();
        self.assignments.clear();
        for (shard, node) in (0..self.num_shards).zip(nodes.iter().cycle()) {
            self.assignments.insert(ShardId(shard), *node);
        }
    }

    /// Balances the shards over `nodes` with as few moves as possible, and returns the moves.
    ///
    /// If the shards do not divide evenly, the most loaded nodes each keep one extra.
    pub fn rebalance(&self, nodes: &[NodeId]) -> Vec<ShardMove> {
        self.move_shards(nodes)
    }

    pub(crate) fn move_shards(&self, nodes: &[NodeId]) -> Vec<ShardMove> {
        let _turn = self.turn.lock().unwrap_or_else(PoisonError::into_inner);
        let mut room = self.quotas(nodes);
        let mut unassigned = Vec::new();
        for shard in (0..self.num_shards).map(ShardId) {
            let owner = self.owner_of(shard);
            match owner.and_then(|owner| room.get_mut(&owner)) {
                Some(left) if *left > 0 => *left -= 1,
                _ => unassigned.push((shard, owner)),
            }
        }
        let mut moves = Vec::new();
        let mut free = room.into_iter().flat_map(|(node, left)| (0..left).map(move |_| node));
        for (shard, owner) in unassigned {
            let Some(to) = free.next() else {
                self.assignments.remove(&shard);
                continue;
            };
            self.assignments.insert(shard, to);
            moves.extend(owner.map(|from| ShardMove { shard, from, to }));
        }
        moves
    }

    /// Returns the owner of `shard`, if it is assigned.
    #[must_use]
    pub fn get_owner(&self, shard: ShardId) -> Option<NodeId> {
        self.owner_of(shard)
    }

    fn owner_of(&self, shard: ShardId) -> Option<NodeId> {
        self.assignments.get(&shard).map(|owner| *owner)
    }

    /// Sets the node that coordinates shard assignment.
    pub fn set_coordinator(&mut self, coordinator: NodeId) {
        self.coordinator = Some(coordinator);
    }

    /// The shards of a node, in order.
    pub(crate) fn shards_of(&self, node: NodeId) -> Vec<ShardId> {
        let all = (0..self.num_shards).map(ShardId);
        all.filter(|shard| self.owner_of(*shard) == Some(node)).collect()
    }

    /// Returns the target shard count for each node.
    fn quotas(&self, nodes: &[NodeId]) -> BTreeMap<NodeId, u32> {
        let mut held: BTreeMap<NodeId, u32> = nodes.iter().map(|node| (*node, 0)).collect();
        for owner in &self.assignments {
            if let Some(count) = held.get_mut(owner.value()) {
                *count += 1;
            }
        }
        let Some(total) = u32::try_from(held.len()).ok().filter(|total| *total > 0) else {
            return held;
        };
        let mut by_load: Vec<(NodeId, u32)> = held.into_iter().collect();
        by_load.sort_by_key(|(node, count)| (Reverse(*count), *node));
        let (each, more) = (self.num_shards / total, self.num_shards % total);
        let ranked = by_load.into_iter().zip(0..);
        ranked
            .map(|((node, _), rank)| (node, each + u32::from(rank < more)))
            .collect()
    }
}
