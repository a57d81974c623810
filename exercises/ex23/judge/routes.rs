//! Routing.

use ex23_protocol::{Script, Step, UPPER_CASE_NODE, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select, sample::subsequence};

use crate::judge::starting_with;

/// More partitions than a byte counts.
const MANY_PARTITIONS: u32 = 300;

/// Generates updates and `query` steps on a router with four ranges. The boundaries are odd
/// numbers and keys are even, so that a partitioner that misplaces a boundary is not charged again.
fn histories(query: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let odd_numbers: Vec<i64> = (1..20).step_by(2).collect();
    let boundaries = subsequence(odd_numbers, 3);

    let similar_nodes = select(&[1, 10, UPPER_CASE_NODE]);
    let update = (0..4_u32, similar_nodes).prop_map(|(partition, node)| routing(partition, node));
    let steps = vec(prop_oneof![2 => update, 1 => query], 1..32);
    (boundaries, steps).prop_map(|(boundaries, steps)| starting_with(router(boundaries), steps))
}

/// Returns a script that routes many partitions to distinct nodes, followed by `queries`.
fn large_router(queries: &[Step]) -> Vec<Step> {
    let odd_boundaries = (1..i64::from(MANY_PARTITIONS)).map(|number| 2 * number - 1).collect();

    let mut script = vec![router(odd_boundaries)];
    script.extend((0..MANY_PARTITIONS).map(|partition| routing(partition, partition)));
    script.extend_from_slice(queries);
    script
}

/// R10: `lookup` returns the node that `update_routing` last gave to the key's partition, or
/// `None`.
pub fn keys_are_routed_to_their_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let lookup_of_even_key = (0..=10_i64).prop_map(|half| lookup(2 * half));
    let generated = histories(lookup_of_even_key);

    let distant_keys = [0, 128, 512, 1 << 32, i64::MAX];
    let partition_is_a_byte = large_router(&distant_keys.map(lookup));

    let verdict = property.cases(64).forall(generated, matches_reference);
    verdict.and_then(|| property.every([partition_is_a_byte], matches_reference))
}

/// R10: `all_nodes` lists each node that has a partition, and no other node.
pub fn all_nodes_lists_the_routed_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(64)
        .forall(histories(Just(all_nodes())), matches_reference)
}
