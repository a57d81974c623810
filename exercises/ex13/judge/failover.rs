//! Checks of a cluster in which one node is isolated, or stopped and restarted.

use ex13_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{prelude::*, sample::select};

use crate::judge::invariants::keeps_data;
use crate::judge::{
    InCluster, LEADER, NO_SNAPSHOTS, each_response, get_a, key, operation, read_all, script, set_a, value,
};

/// Isolates or stops a node; 0 means the leader.
fn node_failure(node: impl Strategy<Value = u8>) -> impl Strategy<Value = Step> {
    (node, any::<bool>()).prop_map(|(n, cut)| if cut { isolate(n) } else { stop(n) })
}

/// R11: acknowledged writes stay readable when the leader fails and when it returns.
pub fn acknowledged_writes_survive_leader_failure(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![4 => operation(), 2 => node_failure(Just(LEADER)), 1 => Just(rejoin())];
    property
        .cases(10)
        .forall_in_cluster(script(vec![], steps, 16, read_all()), keeps_data)
        .and_then(|| {
            // Of four leaders among three nodes, one leads for the second time.
            let rounds = (1..4).flat_map(|n| [set_a(n), get_a(), isolate(LEADER), get_a()]);
            property.every_in_cluster(vec![rounds.collect()], keeps_data)
        })
}

/// R11: acknowledged writes stay readable, and no node returns an older value, through any sequence
/// of failures, restarts and snapshots.
pub fn acknowledged_writes_survive_any_node_failure(property: &mut PropertyRunner<Script>) -> Verdict {
    let writes: Vec<fn(String, Vec<u8>) -> Step> = vec![set_at_follower, set_isolated];
    let reads: Vec<fn(String) -> Step> = vec![get_at_follower, get_isolated, get_stopped, get_after_restart];
    let steps = prop_oneof![
        8 => operation(),
        4 => node_failure(0..4_u8),
        1 => Just(rejoin()),
        1 => Just(reboot()),
        1 => (select(writes), key(), value()).prop_map(|(write, key, value)| write(key, value)),
        3 => (select(reads), key()).prop_map(|(read, key)| read(key)),
    ];
    let start = (select(vec![3, 3, 5]), select(vec![0, 5])).prop_map(|(size, every)| start_cluster(size, every));
    let scripts = (start, script(vec![], steps, 20, read_all())).prop_map(|(start, rest)| [vec![start], rest].concat());
    property.cases(8).forall_in_cluster(scripts, keeps_data)
}

/// Requires that no read at the isolated node succeeds, even with a value that is still current.
fn isolated_node_serves_no_read(case: &Case<'_, Script>) -> Result<(), Violation> {
    let is_refused = |seen: &Response| !matches!(seen, Response::get_isolated(reply) if reply.is_success());
    each_response(is_refused, "an error or no answer, because the node has no majority")(case)?;
    keeps_data(case)
}

/// R3, R14: a leader that cannot reach a majority returns no value from a read.
pub fn isolated_leader_serves_no_read(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => operation(),
        1 => Just(isolate(LEADER)),
        1 => Just(rejoin()),
        2 => key().prop_map(get_isolated),
    ];
    let beginning = vec![set("a".to_owned(), vec![1]), isolate(LEADER)];
    property
        .cases(8)
        .forall_in_cluster(script(beginning, steps, 12, vec![]), isolated_node_serves_no_read)
        .and_then(|| {
            let script = [
                start_cluster(3, NO_SNAPSHOTS),
                set_a(1),
                get_a(),
                isolate_leader(),
                get_isolated("a".into()),
                get_isolated("a".into()),
            ];
            property.every(shrink::never([&script]), isolated_node_serves_no_read)
        })
        .and_then(|| {
            let script = [
                start_cluster(2, NO_SNAPSHOTS),
                set_a(1),
                get_a(),
                isolate_leader(),
                get_isolated("b".into()),
                get_isolated("a".into()),
            ];
            property.every(shrink::never([&script]), isolated_node_serves_no_read)
        })
}

/// R2, R11: an isolated leader acknowledges no write, and those writes never become visible.
pub fn isolated_leader_acknowledges_no_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => operation(),
        1 => Just(isolate(LEADER)),
        1 => Just(rejoin()),
        2 => (key(), value()).prop_map(|(key, value)| set_isolated(key, value)),
        1 => key().prop_map(delete_isolated),
    ];
    let ending = [vec![rejoin()], read_all()].concat();
    property
        .cases(8)
        .forall_in_cluster(script(vec![isolate(LEADER)], steps, 12, ending), keeps_data)
        .and_then(|| {
            let write = |byte| set_isolated("a".into(), vec![byte]);
            let script = vec![
                set_a(1),
                isolate(LEADER),
                set_a(2),
                // The next two requests change nothing in the isolated node's own map.
                write(1),
                delete_isolated("b".into()),
                write(3),
                rejoin(),
                get_a(),
                reboot(),
                get_a(),
            ];
            property.every_in_cluster(vec![script], keeps_data)
        })
}

/// R8: acknowledged writes survive a restart of all nodes.
pub fn acknowledged_writes_survive_a_cluster_restart(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![4 => operation(), 1 => Just(reboot())];
    let ending = [vec![reboot()], read_all()].concat();
    property
        .cases(8)
        .forall_in_cluster(script(vec![], steps, 14, ending), keeps_data)
        .and_then(|| {
            property.every_in_cluster(
                vec![vec![set_a(1), reboot(), get_a(), set_a(2), reboot(), get_a()]],
                keeps_data,
            )
        })
        .and_then(|| {
            // A call that must be refused erases nothing.
            let scripts = [initialize_again(), change_to_nobody()].map(|call| {
                vec![
                    start_cluster(1, NO_SNAPSHOTS),
                    set_a(1),
                    call,
                    get_a(),
                    reboot(),
                    get_a(),
                ]
            });
            property.every_unless_panic(scripts, keeps_data)
        })
}

/// R8: a leader that resumes after a restart of all nodes returns no value that a write after its
/// last snapshot has replaced.
pub fn restarted_leader_serves_no_stale_read(property: &mut PropertyRunner<Script>) -> Verdict {
    // At most one of two consecutive writes is the last entry of a snapshot.
    let snapshot_interval = 5;
    let scripts = [(3, 6), (3, 7), (2, 12)].map(|(size, writes)| {
        let mut script = vec![start_cluster(size, snapshot_interval)];
        script.extend((1..=writes).map(set_a));
        script.extend([get_after_restart("a".into()), get_a()]);
        script
    });
    property.every_in_cluster(scripts.to_vec(), keeps_data)
}

/// R5, R14: each node's storage holds the vote of the term it is in.
pub fn storage_holds_the_vote_of_the_current_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![1 => node_failure(Just(LEADER)), 1 => Just(reboot()), 1 => Just(votes_kept())];
    let kept = |seen: &Response| match seen {
        Response::votes_kept(kept) => !kept.is_empty() && kept.iter().all(|kept| *kept),
        _ => true,
    };
    let expected = "true for every node";
    property.cases(6).forall_in_cluster(
        script(vec![], steps, 6, vec![votes_kept()]),
        each_response(kept, expected),
    )
}
