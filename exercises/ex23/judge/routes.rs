//! Routing and secondary indexes.

use crate::judge::rebalancing::RELATED_NODES;
use ex23_protocol::{Response, Script, Step, ascending, node, steps::*};
use judge::generators::long_lengths;
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::subsequence};
use std::collections::BTreeMap;

/// A partition that 16 bits confuse with partition 0.
pub const PAST_16_BITS: u32 = 65_536;

/// More partitions than a byte counts.
const MANY_PARTITIONS: u32 = 300;

/// Generates updates and queries on a router with four ranges.
fn routing_scripts(query: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let change = (0..4_u32, 0..3_u32).prop_map(|(partition, n)| routing(partition, n));
    let steps = vec(prop_oneof![2 => change, 1 => query], 1..14);
    let boundaries = subsequence((-9..=9_i64).step_by(2).collect::<Vec<i64>>(), 3);
    (boundaries, steps).prop_map(|(boundaries, steps)| [vec![router(boundaries)], steps].concat())
}

/// Compares with the reference, unless the script routes an unknown partition.
fn matches_if_specified(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut partitions = usize::MAX;
    for (_, step, _) in case.steps() {
        match step {
            Step::router { boundaries } => partitions = ascending(boundaries).len() + 1,
            Step::routing { partition, .. } if *partition as usize >= partitions => return Ok(()),
            _ => {}
        }
    }
    matches_reference(case)
}

/// Inserts before each lookup a step that asks an equal partitioner for the key's partition.
fn with_partition_queries(script: Vec<Step>) -> Vec<Step> {
    let (mut steps, mut current) = (Vec::new(), Vec::new());
    for step in script {
        match &step {
            Step::router { boundaries } => current.clone_from(boundaries),
            Step::lookup { key } => steps.push(range(current.clone(), *key)),
            _ => {}
        }
        steps.push(step);
    }
    steps
}

/// Checks each lookup against the routes and the submission's own partitioner.
fn follows_routes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut current: Option<&Vec<i64>> = None;
    let mut last_partition = usize::MAX;
    let (mut routes, mut partitions) = (BTreeMap::new(), BTreeMap::new());
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::router { boundaries }, _) => {
                current = Some(boundaries);
                last_partition = ascending(boundaries).len();
                routes.clear();
            }
            (Step::routing { partition, n }, _) => {
                if *partition as usize > last_partition {
                    return Ok(());
                }
                routes.insert(*partition, node(*n));
            }
            (Step::range { boundaries, key }, Response::range(partition)) => {
                partitions.insert((Some(boundaries), *key), *partition);
            }
            (Step::lookup { key }, Response::lookup(found)) => {
                if let Some(partition) = partitions.get(&(current, *key))
                    && found.as_ref() != routes.get(partition)
                {
                    let expected = format!("{:?}, the route of partition {partition}", routes.get(partition));
                    return Err(Violation::new(at, expected, format!("{found:?}")));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R10: `lookup` returns the node last given to the key's partition, or `None`.
pub fn keys_are_routed_to_their_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed: Vec<_> = RELATED_NODES
        .map(|(one, other)| {
            vec![
                router(vec![0]),
                lookup(1),
                routing(0, one),
                routing(1, one),
                lookup(1),
                routing(1, other),
                lookup(1),
                lookup(-1),
                routing(1, one),
                lookup(1),
            ]
        })
        .into();
    let lookups = [i64::MIN, 0, 128, 512, 1 << 32, i64::MAX].map(lookup);
    fixed.push(large_router(MANY_PARTITIONS, &lookups));
    let scripts = routing_scripts((-5..=5_i64).prop_map(|key| lookup(2 * key)));

    let without_a_route = [router(vec![0]), lookup(1)];
    let verdict = property.tolerating_panics(&[without_a_route], |property| {
        property
            .cases(64)
            .forall(scripts.prop_map(with_partition_queries), follows_routes)
            .and_then(|| property.every(fixed.into_iter().map(with_partition_queries), follows_routes))
    });
    let burst = large_router(BURST.into(), &[i64::MIN, BURST.into(), i64::MAX].map(lookup));
    verdict.and_then(|| property.burst(&with_partition_queries(burst), follows_routes))
}

/// R10: `all_nodes` lists each node that has a partition exactly once.
pub fn all_nodes_lists_each_routed_node_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let moved = vec![
        router(vec![0]),
        routing(0, 1),
        routing(0, 1),
        routing(1, 1),
        routing(0, 2),
        all_nodes(),
        routing(1, 2),
        all_nodes(),
    ];
    let verdict = property
        .cases(64)
        .forall(routing_scripts(Just(all_nodes())), matches_if_specified);
    let related = RELATED_NODES.map(|(one, other)| {
        vec![
            router(vec![0, 5]),
            routing(0, one),
            routing(1, other),
            routing(2, one),
            all_nodes(),
        ]
    });
    verdict
        .and_then(|| property.every(related, matches_if_specified))
        .and_then(|| {
            property.every(
                vec![moved, large_router(MANY_PARTITIONS, &[all_nodes()])],
                matches_if_specified,
            )
        })
}

fn entry() -> impl Strategy<Value = (u32, u32, u32)> {
    (0..4_u32, 0..3_u32, 0..4_u32)
}

fn local(query: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let add = entry().prop_map(|(partition, key, value)| local_add(partition, key, value));
    vec(prop_oneof![3 => add, 2 => query], 1..16)
}

/// Returns scripts that index one key in many partitions, then query it.
pub fn large_indexes(add: fn(u32, u32, u32) -> Step, query: fn(u32) -> Step) -> Vec<Vec<Step>> {
    let entry = |at: usize| add((at / 2) as u32, 0, (at % 2) as u32);
    long_lengths(257)
        .map(|length| (0..length).map(entry).chain([query(0)]).collect())
        .chain([[dense_entries(add), vec![query(1), query(0)]].concat()])
        .collect()
}

/// R11: `LocalSecondaryIndex::query` returns the key's entries from all partitions.
pub fn local_index_query_covers_all_partitions(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property
        .cases(48)
        .forall(local((0..3_u32).prop_map(local_query)), matches_reference);
    verdict.and_then(|| property.every(large_indexes(local_add, local_query), matches_reference))
}

/// R11, R13: `query_partition` returns the key's entries from that partition only.
pub fn query_partition_returns_only_that_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [
        dense_entries(local_add),
        vec![local_part(PAST_16_BITS, 1), local_part(256, 0), local_part(0, 0)],
    ];
    let query = entry().prop_map(|(partition, key, _)| local_part(partition, key));
    property
        .cases(48)
        .forall(local(query), matches_reference)
        .and_then(|| property.every(vec![fixed.concat()], matches_reference))
}

/// R11: `GlobalSecondaryIndex::query` returns each entry of the key with its partition.
pub fn global_index_query_returns_values_with_partitions(property: &mut PropertyRunner<Script>) -> Verdict {
    let add = entry().prop_map(|(partition, key, value)| global_add(partition, key, value));
    let step = prop_oneof![3 => add, 2 => (0..3_u32).prop_map(global_query)];
    let verdict = property.cases(48).forall(vec(step, 1..16), matches_reference);
    verdict.and_then(|| property.every(large_indexes(global_add, global_query), matches_reference))
}

/// R11, R13: `remove` removes exactly that entry and returns whether it was there.
pub fn index_remove_deletes_the_entry_and_reports_it(property: &mut PropertyRunner<Script>) -> Verdict {
    let history = |add: fn(u32, u32, u32) -> Step, remove: fn(u32, u32, u32) -> Step, query: fn(u32) -> Step| {
        let reuse = vec![
            add(0, 0, 0),
            add(0, 1, 0),
            remove(0, 0, 0),
            remove(0, 0, 0),
            query(1),
            add(0, 0, 0),
            query(0),
            remove(0, 0, 0),
            query(0),
        ];
        [
            reuse,
            [
                dense_entries(add),
                vec![
                    remove(PAST_16_BITS, 1, 0),
                    query(1),
                    remove(0, 0, 256),
                    remove(0, 0, 3),
                    remove(0, 0, 255),
                    add(2, 0, 0),
                    add(1, 0, 0),
                    add(0, 0, 3),
                    remove(2, 0, 0),
                    query(0),
                ],
            ]
            .concat(),
        ]
    };
    let fixed = [
        history(local_add, local_remove, local_query),
        history(global_add, global_remove, global_query),
    ];
    // Few distinct entries, so that removals often succeed.
    let few = || (0..2_u32, 0..2_u32, 0..2_u32);
    let both = |step: fn(u32, u32, u32) -> Step, other: fn(u32, u32, u32) -> Step| {
        few().prop_map(move |(partition, key, value)| vec![step(partition, key, value), other(partition, key, value)])
    };
    let look = (0..2_u32).prop_map(|key| vec![local_query(key), global_query(key)]);
    let steps = prop_oneof![4 => both(local_add, global_add), 3 => both(local_remove, global_remove), 2 => look];
    let script = vec(steps, 2..16).prop_map(|steps| steps.concat());
    property
        .cases(64)
        .forall(script, matches_reference)
        .and_then(|| property.every(fixed.concat(), matches_reference))
}

/// Returns a script that routes `count` partitions to distinct nodes, followed by `queries`.
fn large_router(count: u32, queries: &[Step]) -> Vec<Step> {
    let routes = (0..count).map(|partition| routing(partition, partition));
    [router((1..2 * i64::from(count) - 1).step_by(2).collect())]
        .into_iter()
        .chain(routes)
        .chain(queries.iter().cloned())
        .collect()
}

/// Returns entries whose partitions are equal in their low bits, and 257 entries in one partition.
pub fn dense_entries(add: fn(u32, u32, u32) -> Step) -> Vec<Step> {
    [0, 64, 256, PAST_16_BITS]
        .into_iter()
        .map(|partition| add(partition, 1, 0))
        .chain((0..257).map(|value| add(0, 0, value)))
        .collect()
}
