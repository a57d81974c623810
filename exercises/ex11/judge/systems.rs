//! Checks of exactly which reads and writes each kind of system serves during a partition.

use ex11_protocol::{Kind, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::prelude::*;

use crate::judge::calls::{get, get_strongly, isolate, put};
use crate::judge::comparison::{same_outcomes, same_responses};
use crate::judge::generators::{any_write, history, network_change, overlapping_system, read_at};
use crate::judge::model::Cluster;
use crate::judge::scenarios::{after_a_missed_write, sides_are_miscounted};
use crate::judge::{Case, KINDS, LEVELS};

/// R4, R3: a CP system accepts a write exactly if at least `w` nodes are reachable.
pub fn a_cp_write_needs_its_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![network_change(), any_write()];
    let generated = history(overlapping_system(&[Kind::CP]), step);
    let fixed = sides_are_miscounted(Kind::CP, &put("y", 1));

    let verdict = property.cases(128).forall(generated, same_outcomes);
    verdict.and_then(|| property.every(fixed, same_outcomes))
}

/// R4, R6, R8, R10: `acks` and `QuorumNotMet` count the reachable nodes, and a partitioned CA
/// system returns `PartitionUnavailable`.
pub fn writes_report_the_reachable_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![network_change(), any_write()];
    let generated = history(overlapping_system(&KINDS), step);

    let mut fixed = KINDS.map(|kind| sides_are_miscounted(kind, &put("x", 1))).concat();
    for w in 1..=3 {
        let disjoint_quorums_are_replaced = vec![simulate(Kind::CP, 5, w, 1), partition(vec![1, 2]), put("x", 1)];
        fixed.push(disjoint_quorums_are_replaced);
    }

    let verdict = property.cases(128).forall(generated, writes_match_reference);
    verdict.and_then(|| property.every(fixed, writes_match_reference))
}

/// Compares with the reference. A wrong write names the requirement of the script's kind of system.
fn writes_match_reference(case: &Case<'_>) -> Result<(), Violation> {
    let Err(violation) = matches_reference(case) else {
        return Ok(());
    };
    let Some((_, Step::write { .. }, _)) = case.steps().nth(violation.step) else {
        return Err(violation);
    };
    let Some(cluster) = case.steps().find_map(|(_, step, _)| Cluster::created_by(step)) else {
        return Err(violation);
    };

    let rule = match cluster.kind {
        Kind::CP => "R4: a CP write needs `w` reachable nodes, and `acks` and `QuorumNotMet` count them.",
        Kind::AP => "R6: an AP system accepts every write, and `acks` counts the reachable nodes.",
        Kind::CA => "R8: a CA system refuses writes exactly while it is partitioned.",
    };
    Err(violation.rule(rule))
}

/// R5, R10: without a read quorum, a CP system answers weak reads from the reachable nodes and
/// refuses strong reads.
pub fn cp_minorities_serve_weak_reads_only(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => network_change(), 2 => any_write(), 3 => read_at(&LEVELS)];
    let generated = history(overlapping_system(&[Kind::CP]), step);

    let write_repairs_another_key = after_a_missed_write(put("y", 1));
    let healing_repairs_nothing = after_a_missed_write(heal());

    let mut fixed = sides_are_miscounted(Kind::CP, &get_strongly("x"));
    fixed.extend([write_repairs_another_key, healing_repairs_nothing]);

    let verdict = property.forall(generated, same_outcomes);
    verdict.and_then(|| property.every(fixed, same_outcomes))
}

/// R6, R10: an AP system always answers from the reachable nodes, whatever the quorums and level.
pub fn ap_always_answers(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![network_change(), any_write(), read_at(&LEVELS)];
    let generated = history(overlapping_system(&[Kind::AP]), step);

    let mut fixed = sides_are_miscounted(Kind::AP, &get_strongly("x"));
    for only_current_node in 1..=4 {
        let read_asks_only_r_nodes = vec![
            simulate(Kind::AP, 5, 1, 1),
            put("x", 2),
            isolate(only_current_node),
            put("x", 1),
            partition(vec![1, 2, 3, 4]),
            get("x"),
        ];
        fixed.push(read_asks_only_r_nodes);
    }

    let verdict = property.forall(generated, same_responses);
    verdict.and_then(|| property.every(fixed, same_responses))
}

/// R8, R10: a CA system refuses reads and writes during a partition, and works otherwise.
pub fn ca_refuses_under_a_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![1 => network_change(), 1 => Just(heal()), 2 => any_write(), 2 => read_at(&LEVELS)];
    let generated = history(overlapping_system(&[Kind::CA]), step);
    let fixed = sides_are_miscounted(Kind::CA, &get("x"));

    let verdict = property.cases(64).forall(generated, same_outcomes);
    verdict.and_then(|| property.every(fixed, same_outcomes))
}

/// R3: with default quorums, only an AP system accepts a write on a side without a majority.
pub fn only_ap_accepts_minority_writes_by_default(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for kind in KINDS {
        for size in [2, 3, 4, 5, 12] {
            let at_most_half = Vec::from_iter(1..=size / 2);
            scripts.push(vec![
                simulate_plain(kind, size),
                put("x", 1),
                get_strongly("x"),
                partition(at_most_half),
                put("x", 2),
                heal(),
                get_strongly("x"),
            ]);
        }
    }
    property.every(scripts, same_outcomes)
}
