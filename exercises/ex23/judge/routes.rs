//! Routing. A key's partition is the answer of the submission's own partitioner, so that a mistake
//! in the ranges is not charged again.

use std::collections::BTreeMap;

use ex23_protocol::{Response, Script, Step, UPPER_CASE_NODE, node, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select, sample::subsequence};

use crate::judge::starting_with;

/// More partitions than a byte counts.
const MANY_PARTITIONS: u32 = 300;

/// Generates the boundaries of four ranges.
fn any_boundaries() -> impl Strategy<Value = Vec<i64>> {
    let odd_numbers: Vec<i64> = (1..20).step_by(2).collect();
    subsequence(odd_numbers, 3)
}

/// Generates updates of four partitions, mixed with `query` steps.
fn updates_and(query: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let similar_nodes = select(&[1, 10, UPPER_CASE_NODE]);
    let update = (0..4_u32, similar_nodes).prop_map(|(partition, node)| routing(partition, node));
    vec(prop_oneof![2 => update, 1 => query], 1..32)
}

/// Returns a script that runs `steps` on a new router, and asks for the partition of each key
/// before its lookup.
fn with_partitions_of_keys(boundaries: &[i64], steps: impl IntoIterator<Item = Step>) -> Vec<Step> {
    let mut script = vec![router(boundaries.to_vec())];
    for step in steps {
        if let Step::lookup { key } = step {
            script.push(range(boundaries.to_vec(), key));
        }
        script.push(step);
    }
    script
}

/// Returns a script that routes many partitions to distinct nodes, and looks up distant keys.
fn partition_is_a_byte() -> Vec<Step> {
    let odd_boundaries = Vec::from_iter((1..i64::from(MANY_PARTITIONS)).map(|number| 2 * number - 1));

    let updates = (0..MANY_PARTITIONS).map(|partition| routing(partition, partition));
    let lookups = [0, 128, 512, 1 << 32, i64::MAX].map(lookup);
    with_partitions_of_keys(&odd_boundaries, updates.chain(lookups))
}

/// R10: `lookup` returns the node that `update_routing` last gave to the key's partition, or
/// `None`.
pub fn keys_are_routed_to_their_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let lookup_of_even_key = (0..=10_i64).prop_map(|half| lookup(2 * half));
    let generated = (any_boundaries(), updates_and(lookup_of_even_key))
        .prop_map(|(boundaries, steps)| with_partitions_of_keys(&boundaries, steps));

    let verdict = property
        .cases(64)
        .forall(generated, finds_the_routed_node)
        .and_then(|| property.every([partition_is_a_byte()], finds_the_routed_node));

    let second_range_is_routed = [router(vec![1]), routing(1, 1), lookup(0), lookup(2)];
    let finds_a_node = |response: &Response| matches!(response, Response::lookup(Some(_)));
    let progress = Progress::new(&second_range_is_routed, "no key has a node", finds_a_node);
    property.require_progress(verdict, progress)
}

/// Requires that a lookup returns the last node of the key's partition, if an earlier step has shown
/// that partition.
fn finds_the_routed_node(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut partition_by_key = BTreeMap::new();
    let mut node_by_partition = None;

    for (at, step, response) in case.steps() {
        match (step, response, &mut node_by_partition) {
            (Step::router { .. }, ..) => node_by_partition = Some(BTreeMap::new()),
            (Step::range { key, .. }, Response::range(partition), _) => {
                partition_by_key.insert(key, partition);
            }
            (Step::routing { partition, node_number }, _, Some(routes)) => {
                routes.insert(partition, node(*node_number));
            }
            (Step::lookup { key }, Response::lookup(found), Some(routes)) => {
                if let Some(partition) = partition_by_key.get(key) {
                    let expected = routes.get(partition);
                    ensure!(found.as_ref() == expected, Violation::wrong_value(at, expected, found));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R10: `all_nodes` lists each node that has a partition, and no other node.
pub fn all_nodes_lists_the_routed_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (any_boundaries(), updates_and(Just(all_nodes())))
        .prop_map(|(boundaries, steps)| starting_with(router(boundaries), steps));
    property.cases(64).forall(scripts, matches_reference)
}
