//! The scheme with a fixed number of partitions.

use std::collections::BTreeMap;

use ex23_protocol::{Response, Script, Step, node, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::{WRAPS_U8, WRAPS_U16, ZERO_IN_U8, ZERO_IN_U16, burst_sample, starting_with};

/// Generates a script that creates a scheme of `count` partitions, and then assigns and reads the
/// partitions that `partition` generates.
fn histories(count: u32, partition: impl Strategy<Value = u32> + Clone) -> impl Strategy<Value = Vec<Step>> {
    let assignment = (partition.clone(), 0..3_u32).prop_map(|(partition, node)| assign(partition, node));
    let step = prop_oneof![assignment, partition.prop_map(assigned)];
    vec(step, 2..16).prop_map(move |steps| starting_with(fixed(count), steps))
}

/// R6: `get_node` returns the node last assigned to a partition below `num_partitions`, and
/// otherwise `None`.
pub fn get_node_returns_the_assigned_node_or_none(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = (1..8_u32).prop_flat_map(|count| histories(count, 0..8_u32));
    let numbers_are_truncated = [0, 1, WRAPS_U8, WRAPS_U16].map(assign_extreme_partitions);

    property
        .cases(64)
        .forall(generated, matches_reference)
        .and_then(|| property.every(numbers_are_truncated, matches_reference))
}

/// Returns a script that assigns extreme partition numbers to `n10` in a scheme of `count`
/// partitions, moves partition 0 to `n1`, and reads them all.
fn assign_extreme_partitions(count: u32) -> Vec<Step> {
    let partitions = [0, ZERO_IN_U8, ZERO_IN_U16, count, u32::MAX];

    let mut script = vec![fixed(count)];
    script.extend(partitions.map(|partition| assign(partition, 10)));
    script.push(assign(0, 1));
    script.extend(partitions.map(assigned));
    script
}

/// R6: a partition below `num_partitions` is on the node that it was last assigned to.
pub fn existing_partitions_keep_their_last_node(property: &mut PropertyRunner<Script>) -> Verdict {
    const COUNT: u32 = 2;

    let count = prop_oneof![1..8_u32, Just(WRAPS_U8), Just(WRAPS_U16)];
    let generated = count.prop_flat_map(|count| {
        let first_or_last = prop_oneof![3 => 0..count.min(4), 1 => Just(count - 1)];
        histories(count, first_or_last)
    });

    let unknown_partitions = [COUNT, COUNT + 1, ZERO_IN_U8, ZERO_IN_U16, u32::MAX];
    let unknown_partition_moves_a_known_one = unknown_partitions.map(|unknown| {
        vec![
            fixed(COUNT),
            assign(0, 0),
            assign(1, 1),
            assign(unknown, 2),
            assigned(0),
            assigned(1),
        ]
    });

    let mut table_is_bounded = vec![fixed(BURST.into())];
    table_is_bounded.extend((0..BURST.into()).map(|partition| assign(partition, partition)));
    table_is_bounded.extend(burst_sample().map(assigned));

    let unassigned = [fixed(COUNT), assigned(0)];
    property
        .tolerating_panics(&[unassigned], |property| {
            property.cases(64).forall(generated, follows_assignments)
        })
        .and_then(|| property.every_unless_panic(unknown_partition_moves_a_known_one, follows_assignments))
        .and_then(|| property.burst(&table_is_bounded, follows_assignments))
}

/// Requires that each existing partition is on the node that it was last assigned to.
fn follows_assignments(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut count = 0;
    let mut nodes = BTreeMap::new();

    for (at, step, response) in case.steps() {
        match (step, response) {
            (&Step::fixed { partitions }, _) => {
                count = partitions;
                nodes.clear();
            }
            (&Step::assign { partition, node_number }, _) => {
                nodes.insert(partition, node(node_number));
            }
            (&Step::assigned { partition }, Response::assigned(found)) if partition < count => {
                let expected = nodes.get(&partition);
                ensure!(found.as_ref() == expected, Violation::wrong_value(at, expected, found));
            }
            _ => {}
        }
    }
    Ok(())
}
