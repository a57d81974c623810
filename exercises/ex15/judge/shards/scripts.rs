//! Scripts of a `ShardManager` that the ordinary checks and the critical check share.

use ex15_protocol::{Step, steps::*};
use proptest::prelude::*;

use crate::judge::{EXTREME_IDS, PAST_U8, distinct_ids};

/// More shards than a table of 1,024 holds.
const MANY_SHARDS: u16 = 1025;

/// Generates a list of distinct nodes, in any order.
pub fn some_nodes() -> impl Strategy<Value = Vec<u64>> {
    distinct_ids(1..12, 1..8).prop_shuffle()
}

/// Returns assignments with extreme IDs and sizes. The step `read_owners` follows each assignment.
pub fn extreme_assignments(read_owners: fn() -> Step) -> Vec<Vec<Step>> {
    let assignment = |shard_count, nodes| vec![shards(shard_count), assign(nodes), read_owners()];

    let ids_are_narrowed = assignment(13, EXTREME_IDS.to_vec());
    let shards_are_bounded = assignment(MANY_SHARDS, vec![3, 1, 2]);
    let node_count_is_narrowed = assignment(301, (0..PAST_U8.into()).collect());
    vec![ids_are_narrowed, shards_are_bounded, node_count_is_narrowed]
}

/// Returns a script that rebalances `shard_count` shards over each of the `node_lists` in turn. The
/// step `read_owners` comes before and after each rebalance.
pub fn rebalances_over(shard_count: u16, node_lists: &[&[u64]], read_owners: fn() -> Step) -> Vec<Step> {
    let mut script = vec![shards(shard_count), read_owners()];
    for nodes in node_lists {
        script.extend([rebalance(nodes.to_vec()), read_owners()]);
    }
    script
}

/// Lists of nodes in which nodes join, are all replaced, and return.
pub const CHANGING_NODES: [&[u64]; 6] = [&[0], &EXTREME_IDS, &[1, 4], &[2, 3], &[0, 2, 3], &[2, 3]];

/// Returns rebalances with extreme IDs and sizes. The step `read_owners` surrounds each rebalance.
pub fn extreme_rebalances(read_owners: fn() -> Step) -> Vec<Vec<Step>> {
    let more_than_64_nodes = Vec::from_iter(0..66);

    let each_node_needs_a_shard = rebalances_over(2, &CHANGING_NODES, read_owners);
    let ids_are_narrowed = rebalances_over(13, &CHANGING_NODES, read_owners);
    let nodes_are_bounded = rebalances_over(70, &[&[1], &more_than_64_nodes], read_owners);
    let moves_are_bounded = rebalances_over(MANY_SHARDS, &[&[1], &[1, 2, 3]], read_owners);

    let mut remembers_nodes_across_assign = vec![shards(8), rebalance(vec![1, 2]), assign(vec![3])];
    remembers_nodes_across_assign.extend([read_owners(), rebalance(vec![1, 2]), read_owners()]);

    vec![
        each_node_needs_a_shard,
        ids_are_narrowed,
        nodes_are_bounded,
        moves_are_bounded,
        remembers_nodes_across_assign,
    ]
}
