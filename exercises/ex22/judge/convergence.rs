//! `check_convergence` (R8).

use crate::judge::updates::{record, updates_without_ties};
use ex22_protocol::State::{self, Alive, Dead, Suspect};
use ex22_protocol::{Difference, Record, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::prelude::*;

const DIFFERENCES: [Difference; 9] = [
    Difference::Nothing,
    Difference::LastSeen,
    Difference::Heartbeat,
    Difference::State,
    Difference::Address,
    Difference::Metadata,
    Difference::Missing,
    Difference::More,
    Difference::Another,
];

/// R8, R4: two nodes have converged after a `PushPull` and its reply.
pub fn two_nodes_converge_after_push_pull(property: &mut PropertyRunner<Script>) -> Verdict {
    let tables = (updates_without_ties(), updates_without_ties());
    let scripts = tables.prop_map(|(known_to_a, known_to_b)| vec![meet(known_to_a, known_to_b)]);
    property.cases(48).forall(scripts, matches_reference)
}

/// R8: `check_convergence` compares all members in all fields except `last_seen`.
pub fn check_convergence_compares_all_but_last_seen(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for more_members in [0, 1, 4] {
        scripts.extend(DIFFERENCES.map(|difference| vec![agree(more_members, difference)]));
    }

    let empty_table_or_own_entry_is_special = vec![compare(Vec::new(), Vec::new()), compare_after_move()];
    let large_table_is_compared_in_part = vec![agree(98, Difference::Heartbeat), agree(299, Difference::More)];
    scripts.extend([empty_table_or_own_entry_is_special, large_table_is_compared_in_part]);

    for (state, other_state) in [(Alive, Dead), (Suspect, Dead), (Dead, Suspect)] {
        scripts.extend(small_difference_is_overlooked(state, other_state));
    }
    scripts.push(heartbeats_are_summed());

    property.every(scripts, matches_reference)
}

/// Returns scripts that compare a member in `state` with the same member, with each slightly
/// different member, and with an empty table.
fn small_difference_is_overlooked(state: State, other_state: State) -> Vec<Vec<Step>> {
    /// An `f64` cannot tell this heartbeat from the next.
    const HEARTBEAT: u64 = 1 << 53;

    let metadata = [("a", "1"), ("b", "2"), ("c", "3"), ("d", "4"), ("e", "5")];
    let member = record("n1", HEARTBEAT, state, "a:1", &metadata);
    let with_first_metadata = |key: &str, value: &str| {
        let mut variant = member.clone();
        variant.metadata[0] = (key.to_owned(), value.to_owned());
        variant
    };
    let variants = [
        member.clone(),
        Record {
            state: other_state,
            ..member.clone()
        },
        Record {
            heartbeat: HEARTBEAT + 1,
            ..member.clone()
        },
        Record {
            heartbeat: 0,
            ..member.clone()
        },
        Record {
            address: "a:10".to_owned(),
            ..member.clone()
        },
        Record {
            id: "N1".to_owned(),
            ..member.clone()
        },
        with_first_metadata("a", ""),
        with_first_metadata("a0", "1"),
    ];

    let mut scripts = Vec::new();
    for variant in variants {
        scripts.push(vec![compare(vec![member.clone()], vec![variant])]);
    }
    scripts.push(vec![compare(vec![member], Vec::new())]);
    scripts
}

/// Returns a script that compares two tables in which the heartbeats of n1 and n2 are swapped.
fn heartbeats_are_summed() -> Vec<Step> {
    let table = |heartbeat_of_n1, heartbeat_of_n2| {
        vec![
            record("n1", heartbeat_of_n1, Alive, "a:1", &[]),
            record("n2", heartbeat_of_n2, Alive, "a:1", &[]),
        ]
    };
    vec![compare(table(1, 2), table(2, 1))]
}
