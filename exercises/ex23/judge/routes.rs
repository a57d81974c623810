//! Routing.

use std::collections::BTreeMap;

use ex23_protocol::{Response, Script, Step, node, range_count, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::{RELATED_NODES, starting_with};

/// More partitions than a byte counts.
const MANY_PARTITIONS: u32 = 300;

/// Generates updates and `query` steps on a router with four ranges. The boundaries are odd
/// numbers.
fn histories(query: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let odd_numbers: Vec<i64> = (-9..=9).step_by(2).collect();
    let boundaries = subsequence(odd_numbers, 3);

    let update = (0..4_u32, 0..3_u32).prop_map(|(partition, node)| routing(partition, node));
    let steps = vec(prop_oneof![2 => update, 1 => query], 1..14);
    (boundaries, steps).prop_map(|(boundaries, steps)| starting_with(router(boundaries), steps))
}

/// Returns a script that routes `count` partitions to distinct nodes, followed by `queries`.
fn large_router(count: u32, queries: &[Step]) -> Vec<Step> {
    let odd_boundaries = (1..i64::from(count)).map(|number| 2 * number - 1).collect();

    let mut script = vec![router(odd_boundaries)];
    script.extend((0..count).map(|partition| routing(partition, partition)));
    script.extend_from_slice(queries);
    script
}

/// R10: `lookup` returns the node last given to the key's partition, or `None`.
pub fn keys_are_routed_to_their_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let lookup_of_even_key = (-5..=5_i64).prop_map(|half| lookup(2 * half));
    let generated = histories(lookup_of_even_key).prop_map(with_partition_queries);

    let mut fixed = Vec::new();
    for (node, similar_node) in RELATED_NODES {
        fixed.push(with_partition_queries(move_to_similar_node_is_ignored(
            node,
            similar_node,
        )));
    }
    let distant_keys = [i64::MIN, 0, 128, 512, 1 << 32, i64::MAX];
    let partition_is_a_byte = large_router(MANY_PARTITIONS, &distant_keys.map(lookup));
    fixed.push(with_partition_queries(partition_is_a_byte));

    let table_is_bounded = large_router(BURST.into(), &[i64::MIN, BURST.into(), i64::MAX].map(lookup));

    let without_a_route = [router(vec![0]), lookup(1)];
    let verdict = property.tolerating_panics(&[without_a_route], |property| {
        let verdict = property.cases(64).forall(generated, follows_routes);
        verdict.and_then(|| property.every(fixed, follows_routes))
    });
    verdict.and_then(|| property.burst(&with_partition_queries(table_is_bounded), follows_routes))
}

/// Returns a script that routes two partitions to `node`, and moves the second to `similar_node`
/// and back. Lookups come before and after each change.
fn move_to_similar_node_is_ignored(node: u32, similar_node: u32) -> Vec<Step> {
    const KEY_OF_FIRST: i64 = -1;
    const KEY_OF_SECOND: i64 = 1;

    vec![
        router(vec![0]),
        lookup(KEY_OF_SECOND),
        routing(0, node),
        routing(1, node),
        lookup(KEY_OF_SECOND),
        routing(1, similar_node),
        lookup(KEY_OF_SECOND),
        lookup(KEY_OF_FIRST),
        routing(1, node),
        lookup(KEY_OF_SECOND),
    ]
}

/// Inserts before each lookup a step that asks an equal partitioner for the key's partition.
fn with_partition_queries(script: Vec<Step>) -> Vec<Step> {
    let mut steps = Vec::new();
    let mut router_boundaries = Vec::new();

    for step in script {
        match &step {
            Step::router { boundaries } => router_boundaries.clone_from(boundaries),
            Step::lookup { key } => steps.push(range(router_boundaries.clone(), *key)),
            _ => {}
        }
        steps.push(step);
    }
    steps
}

/// Returns whether the script routes a partition that its router does not have. The statement
/// leaves the effect open, and only shrinking produces such a script.
fn routes_unknown_partition(case: &Case<'_, Script>) -> bool {
    let mut count = u32::MAX;
    for (_, step, _) in case.steps() {
        match step {
            Step::router { boundaries } => count = range_count(boundaries),
            Step::routing { partition, .. } if *partition >= count => return true,
            _ => {}
        }
    }
    false
}

/// Requires that each lookup gives the last route of the key's partition. That partition is the one
/// that the submission's own partitioner gave in an earlier `range` step.
fn follows_routes(case: &Case<'_, Script>) -> Result<(), Violation> {
    if routes_unknown_partition(case) {
        return Ok(());
    }

    let mut router_boundaries = None;
    let mut routes = BTreeMap::new();
    let mut known_partitions = BTreeMap::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::router { boundaries }, _) => {
                router_boundaries = Some(boundaries);
                routes.clear();
            }
            (&Step::routing { partition, node_number }, _) => {
                routes.insert(partition, node(node_number));
            }
            (Step::range { boundaries, key }, Response::range(partition)) => {
                known_partitions.insert((Some(boundaries), *key), *partition);
            }
            (Step::lookup { key }, Response::lookup(found)) => {
                let Some(partition) = known_partitions.get(&(router_boundaries, *key)) else {
                    continue;
                };
                let route = routes.get(partition);
                if found.as_ref() != route {
                    let expected = format!("{route:?}, the route of partition {partition}");
                    return Err(Violation::new(at, expected, format!("{found:?}")));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R10: `all_nodes` lists each node that has a partition exactly once.
pub fn all_nodes_lists_each_routed_node_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = Vec::new();
    for (node, similar_node) in RELATED_NODES {
        let routes = [
            routing(0, node),
            routing(1, similar_node),
            routing(2, node),
            all_nodes(),
        ];
        let similar_names_are_merged = starting_with(router(vec![0, 5]), routes);
        fixed.push(similar_names_are_merged);
    }

    let partitions_of_a_node_are_miscounted = vec![
        router(vec![0]),
        routing(0, 1),
        routing(0, 1),
        routing(1, 1),
        routing(0, 2),
        all_nodes(),
        routing(1, 2),
        all_nodes(),
    ];
    let long_list_is_cut = large_router(MANY_PARTITIONS, &[all_nodes()]);
    fixed.extend([partitions_of_a_node_are_miscounted, long_list_is_cut]);

    property
        .cases(64)
        .forall(histories(Just(all_nodes())), matches_if_specified)
        .and_then(|| property.every(fixed, matches_if_specified))
}

/// Compares with the reference, unless the script routes an unknown partition.
fn matches_if_specified(case: &Case<'_, Script>) -> Result<(), Violation> {
    if routes_unknown_partition(case) {
        return Ok(());
    }
    matches_reference(case)
}
