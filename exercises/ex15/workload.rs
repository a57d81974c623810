//! The workload of the budget: a rebalance in which every shard moves.

use ex15::{NodeId, ShardId, ShardManager};
use runner::Work;

runner::workloads! { rebalance }

/// Assigns `size` shards to four nodes, then replaces the nodes. Returns the load of the new nodes.
fn rebalance(size: usize) -> Work {
    runner::work(move || {
        let shards = ShardManager::new(size as u32);
        shards.assign(&[1, 2, 3, 4].map(NodeId));
        shards.rebalance(&[5, 6, 7, 8].map(NodeId));

        let owners = (0..size as u32).filter_map(|shard| shards.get_owner(ShardId(shard)));
        owners.filter(|owner| owner.0 >= 5).count() as u64
    })
}
