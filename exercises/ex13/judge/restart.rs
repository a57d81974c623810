//! Checks of a cluster whose nodes all stop and start again.

use ex13_protocol::{NO_SNAPSHOTS, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::failover::FREQUENT_SNAPSHOTS;
use crate::judge::generators::{ending_with, get_a, leader_request, read_keys, set_a};
use crate::judge::in_cluster::{CLUSTER_RUNS_ON, InCluster};
use crate::judge::model::keeps_data;

/// R8: acknowledged writes survive a restart of all nodes.
pub fn acknowledged_writes_survive_a_cluster_restart(property: &mut PropertyRunner<Script>) -> Verdict {
    let second_restart_loses_data = vec![set_a(1), reboot(), get_a(), set_a(2), reboot(), get_a()];
    let refused_call_erases_data = [initialize_again(), change_to_nobody()].map(restart_lone_node_after);

    property
        .every_in_cluster(vec![second_restart_loses_data], keeps_data)
        .and_then(|| property.every_unless_panic(refused_call_erases_data, keeps_data))
        .and_then(|| {
            let scripts = restarts_with(calls_refused_without_panic(property));
            property.epilogue(CLUSTER_RUNS_ON);
            property.cases(8).forall_in_cluster(scripts, keeps_data)
        })
}

/// Returns a script in which a cluster of one node must keep its data through `call` and a restart.
fn restart_lone_node_after(call: Step) -> Vec<Step> {
    vec![
        start_cluster(1, NO_SNAPSHOTS),
        set_a(1),
        call,
        get_a(),
        reboot(),
        get_a(),
    ]
}

/// Returns the calls that a cluster must refuse, except for the calls at which the submission
/// panics. Such a panic loses no data, so other checks report it.
fn calls_refused_without_panic(property: &mut PropertyRunner<Script>) -> Vec<Step> {
    let mut calls = Vec::new();
    for call in [initialize_again(), change_to_nobody(), change_at_follower()] {
        if property.returns(&[start_cluster(3, NO_SNAPSHOTS), call.clone()]) {
            calls.push(call);
        }
    }
    calls
}

/// Generates requests between restarts and `refused_calls`. All keys are read after a last restart.
fn restarts_with(refused_calls: Vec<Step>) -> impl Strategy<Value = Vec<Step>> {
    let mut disturbances = vec![reboot(); 3];
    disturbances.extend(refused_calls);

    let step = prop_oneof![2 => leader_request(), 1 => select(disturbances)];
    ending_with(vec(step, 1..16), [vec![reboot()], read_keys(get)].concat())
}

/// R8: a leader that resumes after a restart of all nodes returns no value that a write after its
/// last snapshot has replaced.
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
    let mut script = vec![start_cluster(cluster_size, FREQUENT_SNAPSHOTS)];
    script.extend((1..=writes).map(set_a));
    script.extend([get_after_restart("a".into()), get_a()]);
    script
}
