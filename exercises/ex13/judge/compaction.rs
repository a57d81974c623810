//! Checks of log compaction and snapshot transfer in clusters.

use ex13_protocol::{FILLED_KEYS, Reply, Response, Script, Step, filled_key, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{ending_with, leader_request, read_keys};
use crate::judge::in_cluster::{InCluster, serves_requests};
use crate::judge::model::keeps_data;
use crate::judge::{Property, check_each_response};

/// The number of entries between snapshots.
const SNAPSHOT_INTERVAL: u8 = 8;
/// The number of writes after which every node has certainly purged its log.
const WRITES_FOR_PURGE: u8 = 30;

/// Generates enough writes for several snapshots, and a few more requests.
fn many_writes() -> impl Strategy<Value = Vec<Step>> {
    let later_requests = vec(leader_request(), 0..4);
    (20..40_u8, later_requests).prop_map(|(count, later_requests)| [vec![fill(count)], later_requests].concat())
}

/// Generates [`many_writes`], and the deletion of a written key.
fn many_writes_and_a_deletion() -> impl Strategy<Value = Vec<Step>> {
    let deletion = (0..FILLED_KEYS).prop_map(filled_key).prop_map(delete);
    (many_writes(), deletion).prop_map(|(writes, deletion)| [writes, vec![deletion]].concat())
}

/// Runs `histories`, and requires that every key can then be read with its last value.
fn check_all_keys_after(
    property: &mut PropertyRunner<Script>,
    histories: impl Strategy<Value = Vec<Step>>,
    holds: Property,
) -> Verdict {
    let mut reads: Vec<Step> = (0..FILLED_KEYS).map(filled_key).map(get).collect();
    reads.extend(read_keys(get));

    let scripts = ending_with(histories, reads);
    let verdict = property.cases(6).forall_in_cluster(scripts, holds);
    property.require_progress(verdict, serves_requests())
}

/// R7: every node takes snapshots and purges its log as the configured policy says.
pub fn log_is_compacted_by_the_snapshot_policy(property: &mut PropertyRunner<Script>) -> Verdict {
    let size_and_writes = (2..=3_u8, WRITES_FOR_PURGE..2 * WRITES_FOR_PURGE);
    let generated = size_and_writes.prop_map(|(size, writes)| {
        vec![
            set_snapshot_policy(SNAPSHOT_INTERVAL),
            start_cluster(size),
            fill(writes),
            purged(),
        ]
    });

    property.cases(4).forall_in_cluster(generated, every_node_purges)
}

/// Requires that every node has purged its log, unless shrinking has removed the writes or the
/// snapshot policy from the script.
fn every_node_purges(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut takes_snapshots = false;
    let mut has_enough_writes = false;
    for (_, step, _) in case.steps() {
        match step {
            Step::set_snapshot_policy { interval } => takes_snapshots = *interval == SNAPSHOT_INTERVAL,
            Step::fill { count } => has_enough_writes = *count >= WRITES_FOR_PURGE,
            _ => {}
        }
    }
    if !takes_snapshots || !has_enough_writes {
        return Ok(());
    }

    check_each_response(case, "true for every node", |response| match response {
        Response::purged(has_purged) => !has_purged.is_empty() && !has_purged.contains(&false),
        _ => true,
    })
}

/// R7, R9: a node that joins after the log was purged gets all the data through `install_snapshot`.
pub fn new_node_catches_up_from_a_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = (many_writes(), 2..=5_u8).prop_map(|(writes, new_node)| {
        let mut script = vec![set_snapshot_policy(SNAPSHOT_INTERVAL), start_cluster(1)];
        script.extend(writes);

        // The new node joins and then becomes the only voter, so the reads show its data.
        script.extend([change(vec![1, new_node]), change(vec![new_node])]);
        script
    });
    check_all_keys_after(property, histories, changes_voters_and_keeps_data)
}

/// Requires that each change succeeds. After a refusal, the reads would not reach the new node.
fn changes_voters_and_keeps_data(case: &Case<'_, Script>) -> Result<(), Violation> {
    keeps_data(case)?;
    check_each_response(case, "Ok(())", |response| match response {
        Response::change(reply) => *reply == Reply::Ok,
        _ => true,
    })
}

/// R7, R8: a node that missed purged entries gets all writes and deletions through
/// `install_snapshot`.
pub fn lagging_node_catches_up_from_a_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    let choices = (many_writes(), 1..=3_u8, many_writes_and_a_deletion());
    let histories = choices.prop_map(|(earlier_writes, lagging_node, missed_writes)| {
        let mut script = vec![set_snapshot_policy(SNAPSHOT_INTERVAL), start_cluster(3)];
        script.extend(earlier_writes);
        script.push(isolate(lagging_node));
        script.extend(missed_writes);

        // Random elections shift the indices. These writes put the deletion into a snapshot anyway.
        script.extend((0..SNAPSHOT_INTERVAL).map(|value| set("last".to_owned(), vec![value])));

        // With another node isolated, a write succeeds only if the lagging node has caught up.
        let other_node = lagging_node % 3 + 1;
        script.extend([rejoin(), isolate(other_node), set("last".to_owned(), vec![0])]);

        // The node becomes the only voter, so the reads show its data.
        script.push(change(vec![lagging_node]));
        script
    });
    check_all_keys_after(property, histories, keeps_data)
}

/// R12: a cluster with purged logs keeps its data when all nodes restart.
pub fn compacted_data_survives_a_cluster_restart(property: &mut PropertyRunner<Script>) -> Verdict {
    let choices = (1..=3_u8, many_writes_and_a_deletion(), vec(leader_request(), 1..4));
    let histories = choices.prop_map(|(size, writes, requests_between_restarts)| {
        let mut script = vec![set_snapshot_policy(SNAPSHOT_INTERVAL), start_cluster(size)];
        script.extend(writes);
        script.push(reboot());
        script.extend(requests_between_restarts);
        script.push(reboot());
        script
    });
    check_all_keys_after(property, histories, keeps_data)
}
