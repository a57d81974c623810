//! The scheme with a fixed number of partitions.

use ex23_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::starting_with;

/// R6: `get_node` returns the node last assigned to a partition below `num_partitions`.
pub fn get_node_returns_the_assigned_node(property: &mut PropertyRunner<Script>) -> Verdict {
    // A panic on a partition that does not exist misplaces nothing.
    let unknown_partitions = if property.returns(&[fixed(1), assign(1, 0)]) {
        2
    } else {
        0
    };

    let scripts = (1..8_u32, vec((0..9_u32, 0..3_u32), 0..12)).prop_map(move |(count, moves)| {
        let first_assignments = (0..count).map(|partition| assign(partition, partition));
        let mut script = starting_with(fixed(count), first_assignments);
        for (partition, node) in moves {
            script.push(assign(partition % (count + unknown_partitions), node));
        }
        script.extend((0..count).map(assigned));
        script
    });
    property.cases(64).forall(scripts, matches_reference)
}
