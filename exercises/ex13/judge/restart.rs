//! Checks of a cluster whose nodes stop and start again.

use ex13_protocol::{LEADER, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{any_key, any_pause, ending_with, get_a, leader_request, read_keys, set_a};
use crate::judge::in_cluster::{CLUSTER_RUNS_ON, InCluster};
use crate::judge::model::keeps_data;

/// A snapshot interval that even a short script exceeds.
const FREQUENT_SNAPSHOTS: u8 = 5;

/// R12: `client_read` returns only the last acknowledged write, also after `shutdown` and `start`.
pub fn acknowledged_writes_survive_a_cluster_restart(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        8 => leader_request(),
        3 => Just(reboot()),
        3 => (LEADER..=3).prop_map(stop),
        1 => Just(rejoin()),
        1 => any_pause(),
        1 => any_key().prop_map(get_stopped),
    ];
    let generated = ending_with(vec(step, 1..16), [vec![reboot()], read_keys(get)].concat());

    let second_restart_loses_data = vec![set_a(1), reboot(), get_a(), set_a(2), reboot(), get_a()];
    let stopped_node_reads_its_map = vec![
        set_a(1),
        stop(LEADER),
        set_a(2),
        get_stopped("a".into()),
        stop(LEADER),
        get_a(),
    ];

    property.epilogue(CLUSTER_RUNS_ON);
    property
        .every_in_cluster(vec![second_restart_loses_data, stopped_node_reads_its_map], keeps_data)
        .and_then(|| property.cases(8).forall_in_cluster(generated, keeps_data))
}

/// R12: a restarted leader returns no value that a write after its last snapshot has replaced.
pub fn restarted_leader_serves_no_stale_read(property: &mut PropertyRunner<Script>) -> Verdict {
    // At most one of two consecutive writes is the last entry of a snapshot.
    let commit_index_is_forgotten = vec![
        overwrite_then_restart(3, FREQUENT_SNAPSHOTS + 1),
        overwrite_then_restart(3, FREQUENT_SNAPSHOTS + 2),
        overwrite_then_restart(2, 2 * FREQUENT_SNAPSHOTS + 2),
    ];
    property.every_in_cluster(commit_index_is_forgotten, keeps_data)
}

/// Returns a script that writes `a` several times in a cluster that takes snapshots, restarts all
/// nodes, and reads `a` at once.
fn overwrite_then_restart(cluster_size: u8, writes: u8) -> Vec<Step> {
    let mut script = vec![set_snapshot_policy(FREQUENT_SNAPSHOTS), start_cluster(cluster_size)];
    script.extend((1..=writes).map(set_a));
    script.extend([get_after_restart("a".into()), get_a()]);
    script
}
