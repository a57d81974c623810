//! Log compaction and snapshot transfer in clusters.

use ex13_protocol::{Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::invariants::keeps_data;
use crate::judge::{InCluster, NO_SNAPSHOTS, each_response, operation, with_rule};

/// The number of entries between snapshots.
const EVERY: u8 = 8;
const SNAPSHOT_RULE: &str = "R7: a snapshot takes the place of the purged entries, without loss.";

/// Reads what `fill` and the operations wrote.
fn read_filled() -> Vec<Step> {
    let filled = (0..10).map(|n| get(format!("k{n}")));
    filled.chain(crate::judge::read_all()).collect()
}

/// Generates enough writes for several snapshots, and a deletion.
fn many_writes() -> impl Strategy<Value = Vec<Step>> {
    (20..40_u8, 0..10_u8, vec(operation(), 0..4)).prop_map(|(count, removed, more)| {
        let writes = vec![fill(count), delete(format!("k{removed}"))];
        [writes, more].concat()
    })
}

/// R7: every node takes snapshots and purges its log as the configured policy says.
pub fn log_is_compacted_by_the_snapshot_policy(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts =
        (1..4_u8, 30..60_u8).prop_map(|(size, count)| vec![start_cluster(size, EVERY), fill(count), purged()]);
    let all_purged = |seen: &Response| match seen {
        Response::purged(purged) => !purged.is_empty() && purged.iter().all(|purged| *purged),
        _ => true,
    };
    let predicate = each_response(all_purged, "true for every node");
    property
        .cases(4)
        .forall(scripts, move |case| {
            // Shrinking may remove the writes or the snapshot policy.
            let filled = case
                .steps()
                .any(|(_, step, _)| matches!(step, Step::fill { count } if *count >= 30));
            let set_up = case
                .steps()
                .next()
                .is_some_and(|(_, step, _)| matches!(step, Step::start_cluster { every: EVERY, .. }));
            if filled && set_up { predicate(case) } else { Ok(()) }
        })
        .and_then(|| {
            property.every(
                shrink::never([[start_cluster(1, NO_SNAPSHOTS), fill(110), purged()]]),
                matches_reference,
            )
        })
}

/// R7, R10: a node that joins after the log was purged receives all the data.
pub fn new_node_catches_up_from_a_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (many_writes(), 1..5_u8).prop_map(|(writes, new)| {
        let beginning = vec![start_cluster(1, EVERY)];
        let replace_voter = vec![change(vec![0, new]), change(vec![new])];
        [beginning, writes, replace_voter, read_filled()].concat()
    });
    property
        .cases(6)
        .forall_in_cluster(scripts, with_rule(SNAPSHOT_RULE, keeps_data))
}

/// R7, R11: a node that missed purged entries catches up with all writes and deletions.
pub fn lagging_node_catches_up_from_a_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (many_writes(), many_writes(), 1..4_u8, any::<bool>()).prop_map(|(before, after, late, is_cut)| {
        let failure = if is_cut { isolate(late) } else { stop(late) };
        let recovery = vec![rejoin(), change(vec![late - 1])];
        [
            vec![start_cluster(3, EVERY)],
            before,
            vec![failure],
            after,
            recovery,
            read_filled(),
        ]
        .concat()
    });
    property
        .cases(6)
        .forall_in_cluster(scripts, with_rule(SNAPSHOT_RULE, keeps_data))
}

/// R7, R8: a cluster with purged logs keeps its data when all nodes restart.
pub fn compacted_data_survives_a_cluster_restart(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (many_writes(), 1..4_u8, vec(operation(), 1..4)).prop_map(|(writes, size, more)| {
        [
            vec![start_cluster(size, EVERY)],
            writes,
            vec![reboot()],
            more,
            vec![reboot()],
            read_filled(),
        ]
        .concat()
    });
    property
        .cases(6)
        .forall_in_cluster(scripts, with_rule(SNAPSHOT_RULE, keeps_data))
}
