//! The scheme with a fixed number of partitions.

use ex23_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::starting_with;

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
