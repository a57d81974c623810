//! Plans partition moves when nodes join or leave.

use crate::hashing;
use std::collections::HashMap;
use std::iter::repeat_n;

/// The goal of a rebalancing plan.
#[derive(Debug, Clone)]
pub enum RebalanceStrategy {
    /// Balances partition counts to within one, using as few moves as possible.
    MinimumMovement,
    /// Assigns partitions in proportion to node capacity.
    ProportionalCapacity,
    /// Assigns each partition to a pseudo-random node, regardless of load.
    Random,
}

/// Plans which partitions move.
pub struct PartitionRebalancer {
    strategy: RebalanceStrategy,
    capacities: HashMap<String, u32>,
}

/// A partition ID and its current node.
type Place<'a> = (u32, &'a String);
/// A partition, the node that it leaves, and the one that it goes to.
type Move = (u32, String, String);

impl PartitionRebalancer {
    /// Creates a rebalancer that treats all nodes as having equal capacity.
    #[must_use]
    pub fn new(strategy: RebalanceStrategy) -> Self {
        Self {
            strategy,
            capacities: HashMap::new(),
        }
    }

    /// Creates a `ProportionalCapacity` rebalancer. Unlisted nodes have capacity 1.
    #[must_use]
    pub fn with_capacities(capacities: HashMap<String, u32>) -> Self {
        Self {
            strategy: RebalanceStrategy::ProportionalCapacity,
            capacities,
        }
    }

    /// Returns the `(partition, from, to)` moves that distribute all partitions over `nodes`.
    /// Returns no moves if `nodes` is empty.
    #[must_use]
    pub fn plan_rebalance(&self, current: &HashMap<u32, String>, nodes: &[String]) -> Vec<Move> {
        // Sort so that the plan is deterministic.
        let mut places: Vec<Place<'_>> = current.iter().map(|(partition, node)| (*partition, node)).collect();
        places.sort_unstable();
        match self.strategy {
            _ if nodes.is_empty() => Vec::new(),
            RebalanceStrategy::MinimumMovement => fill(&places, nodes, &shares(&places, nodes, |_| 1)),
            RebalanceStrategy::ProportionalCapacity => {
                let capacity = |node: &String| self.capacities.get(node).copied().unwrap_or(1);
                fill(&places, nodes, &shares(&places, nodes, capacity))
            }
            RebalanceStrategy::Random => scatter(&places, nodes),
        }
    }
}

/// Returns each node's target partition count, using the largest remainder (Hamilton) method. Ties
/// favour the nodes that already hold the most partitions, which saves moves.
fn shares(places: &[Place<'_>], nodes: &[String], capacity: impl Fn(&String) -> u32) -> Vec<usize> {
    let capacities: Vec<usize> = nodes.iter().map(|node| capacity(node) as usize).collect();
    let total = capacities.iter().sum::<usize>().max(1);
    let mut shares: Vec<usize> = capacities.iter().map(|own| places.len() * own / total).collect();
    let held = |at: usize| places.iter().filter(|(_, node)| **node == nodes[at]).count();
    let mut order: Vec<usize> = (0..nodes.len()).collect();
    order.sort_by_cached_key(|at| std::cmp::Reverse((places.len() * capacities[*at] % total, held(*at))));
    let left = places.len() - shares.iter().sum::<usize>();
    for at in order.into_iter().take(left) {
        shares[at] += 1;
    }
    shares
}

/// Keeps each node's partitions up to its target count and moves the rest to nodes below theirs.
fn fill(places: &[Place<'_>], nodes: &[String], shares: &[usize]) -> Vec<Move> {
    let mut room: HashMap<&String, usize> = nodes.iter().zip(shares.iter().copied()).collect();
    let mut moving = places.to_vec();
    moving.retain(|(_, node)| match room.get_mut(node) {
        Some(left) if *left > 0 => {
            *left -= 1;
            false
        }
        // The node has reached its target or left the cluster, so the partition must move.
        _ => true,
    });
    let free = nodes.iter().flat_map(|node| repeat_n(node, room[node]));
    let planned = moving.into_iter().zip(free);
    planned
        .map(|((partition, from), to)| (partition, from.clone(), to.clone()))
        .collect()
}

/// Assigns each partition to a node by hashing its ID, so rebalancing a second time moves nothing.
fn scatter(places: &[Place<'_>], nodes: &[String]) -> Vec<Move> {
    let drawn = |partition: u32| &nodes[(hashing::hash(&partition.to_be_bytes()) % nodes.len() as u64) as usize];
    let planned = places
        .iter()
        .map(|(partition, from)| (*partition, *from, drawn(*partition)));
    planned
        .filter(|(_, from, to)| from != to)
        .map(|(partition, from, to)| (partition, from.clone(), to.clone()))
        .collect()
}
