//! `check_convergence` (R7).

use crate::judge::progress::About;
use crate::judge::updates::{record, updates_without_ties};
use ex22_protocol::State::Alive;
use ex22_protocol::{Difference, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::prelude::*;

pub const DIFFERENCES: [Difference; 4] = [
    Difference::Heartbeat,
    Difference::Missing,
    Difference::More,
    Difference::Another,
];

/// R7: `check_convergence` is true for equal members and heartbeats, as after a `PushPull` and its
/// reply.
pub fn two_nodes_converge_after_push_pull(property: &mut PropertyRunner<Script>) -> Verdict {
    let tables = (updates_without_ties(), updates_without_ties());
    let scripts = tables.prop_map(|(known_to_a, known_to_b)| vec![meet(known_to_a, known_to_b)]);
    let equal_tables = vec![agree(4, Difference::LastSeen), compare(Vec::new(), Vec::new())];

    let verdict = property
        .cases(48)
        .forall(scripts, matches_reference)
        .and_then(|| property.every([equal_tables], matches_reference));
    property.require_progress(verdict, About::Oneself.progress())
}

/// R7: `check_convergence` is true exactly if both nodes have the same members, with the same
/// heartbeats.
pub fn check_convergence_compares_members_and_heartbeats(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for more_members in [0, 1, 4] {
        scripts.extend(DIFFERENCES.map(|difference| vec![agree(more_members, difference)]));
    }

    let tables_never_agree = vec![agree(1, Difference::Nothing)];
    scripts.push(tables_never_agree);

    scripts.push(heartbeats_are_summed());

    property.every(shrink::never(scripts), matches_reference)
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
