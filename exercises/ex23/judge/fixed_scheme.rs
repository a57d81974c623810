//! The scheme with a fixed number of partitions.

use ex23_protocol::{Script, UNUSUAL_NODES, steps::*};
use judge::generators::boundary_values;
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::{PAST_A_BATCH, WRAPS_U16, ZERO_IN_U16, starting_with};

/// R6: `get_node` returns the node last assigned to a partition below `num_partitions`.
pub fn get_node_returns_the_assigned_node(property: &mut PropertyRunner<Script>) -> Verdict {
    const PARTITIONS: std::ops::Range<u32> = 0..9;

    let assignment = (PARTITIONS, 0..3_u32).prop_map(|(partition, node)| assign(partition, node));
    let scripts = (1..8_u32, vec(assignment, 0..16)).prop_map(|(count, assignments)| {
        let mut script = starting_with(fixed(count), assignments);
        script.extend(PARTITIONS.map(assigned));
        script
    });
    property.cases(64).forall(scripts, matches_reference)
}

/// R6: a fixed scheme keeps any name of a node, and has exactly `num_partitions` partitions, however
/// many these are.
pub fn fixed_scheme_handles_unusual_nodes_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut names_are_changed = vec![fixed(2), assign(0, 1)];
    for (partition, number) in [1, 0].into_iter().cycle().zip(UNUSUAL_NODES) {
        names_are_changed.extend([assign(partition, number), assigned(0), assigned(1)]);
    }

    let mut scripts = vec![names_are_changed];
    for count in boundary_values(1..=WRAPS_U16) {
        let partitions = [0, count - 1, count, 256, ZERO_IN_U16, 1 << 31, u32::MAX];

        let mut number_is_narrowed = vec![fixed(count)];
        number_is_narrowed.extend((0..).zip(partitions).map(|(node, partition)| assign(partition, node)));
        number_is_narrowed.extend(partitions.map(assigned));
        scripts.push(number_is_narrowed);
    }

    let assignments_are_limited = |count| {
        let mut script = starting_with(fixed(count), (0..count).map(|partition| assign(partition, partition)));
        script.extend([0, count / 2, count - 1].map(assigned));
        script.extend([assign(count - 1, 0), assigned(count - 1), assigned(0)]);
        script
    };

    property
        .corners(|property| property.every(scripts, matches_reference))
        .and_then(|| property.sizes(PAST_A_BATCH, assignments_are_limited, matches_reference))
}
