//! Plans for partitions that change nodes.

use super::sorted;
use ex23::{PartitionRebalancer, RebalanceStrategy};
use ex23_protocol::{Move, PlanStrategy, capacity_table, node_names, placement};
use std::collections::HashMap;

/// Creates a rebalancer with `new`.
pub(super) fn with_strategy(strategy: PlanStrategy) -> PartitionRebalancer {
    PartitionRebalancer::new(match strategy {
        PlanStrategy::MinimumMovement => RebalanceStrategy::MinimumMovement,
        PlanStrategy::ProportionalCapacity => RebalanceStrategy::ProportionalCapacity,
        PlanStrategy::Random => RebalanceStrategy::Random,
    })
}

/// Creates a rebalancer for which node `i` has `capacities[i]`.
pub(super) fn with_capacities(capacities: &[u32]) -> PartitionRebalancer {
    PartitionRebalancer::with_capacities(capacity_table(capacities).into_iter().collect())
}

/// Plans the moves from the `current` placement onto `nodes`. Returns them sorted by partition.
pub(super) fn plan(rebalancer: &PartitionRebalancer, current: &[u32], nodes: &[u32]) -> Vec<Move> {
    let current: HashMap<u32, String> = placement(current).into_iter().collect();
    let moves = PartitionRebalancer::plan_rebalance(rebalancer, &current, &node_names(nodes));
    sorted(
        moves
            .into_iter()
            .map(|(partition, from, to)| Move { partition, from, to }),
    )
}
