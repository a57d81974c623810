//! Client operations on a single node and on a healthy cluster.

use ex13_protocol::{InvalidConfig, Reply, Response, Role, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::prelude::*;

use crate::judge::invariants::keeps_data;
use crate::judge::{
    InCluster, LEADER, LONG_KEY, LONG_VALUE, NO_SNAPSHOTS, binary_value, each_response, get_a, key, operation,
    read_all, related_keys, script, set_a, value, with_rule,
};

const INVALID: [InvalidConfig; 4] = [
    InvalidConfig::MinElectionTimeoutAboveMax,
    InvalidConfig::EqualElectionTimeouts,
    InvalidConfig::HeartbeatAboveElectionTimeout,
    InvalidConfig::ZeroMaxPayloadEntries,
];

/// R1: `new` makes a cluster of one node, which becomes its leader.
pub fn single_node_becomes_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [1, 0, 7, 256, 1 << 32, u64::MAX].map(|id| vec![lone(id)]);
    property.every(scripts.to_vec(), |case| {
        for (at, step, seen) in case.steps() {
            let (Step::lone { id }, Response::lone(node_metrics)) = (step, seen) else {
                continue;
            };
            let leads = node_metrics.is_leader && node_metrics.role == Role::Leader && node_metrics.term > 0;
            let known = node_metrics.leader == Some(*id) && node_metrics.current_leader == Some(*id);
            if node_metrics.id != *id || !leads || !known || node_metrics.voters != [*id] {
                return Err(Violation::new(
                    at,
                    format!("node {id} is the leader and only voter, in a term above 0"),
                    format!("{node_metrics:?}"),
                ));
            }
        }
        Ok(())
    })
}

/// R1, R2, R3: a node created by `new` serves writes and reads, and shares no data with other
/// nodes.
pub fn single_node_serves_writes_and_reads(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (key(), value()).prop_map(|(key, value)| vec![lone_write(key, value)]);
    property
        .cases(6)
        .forall(scripts, matches_reference)
        .and_then(|| {
            let writes = [("", vec![]), (" É/a ", binary_value(1))];
            property.every(
                writes.map(|(key, value)| vec![lone_write(key.into(), value)]).to_vec(),
                matches_reference,
            )
        })
        .and_then(|| {
            property.every(
                shrink::never([[lone_write("k".repeat(LONG_KEY), vec![7; LONG_VALUE])]]),
                matches_reference,
            )
        })
}

/// R1, R14: `start` validates the configuration and creates a follower that knows no leader.
pub fn start_creates_a_follower_without_a_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [0, 1, 5].map(|id| vec![uninitialized(id)]).to_vec();
    let is_idle_follower = |seen: &Response| match seen {
        Response::uninitialized((node_metrics, reply)) => {
            let follows = !node_metrics.is_leader && node_metrics.role == Role::Follower;
            let has_no_cluster = node_metrics.leader.is_none()
                && node_metrics.current_leader.is_none()
                && node_metrics.voters.is_empty();
            let has_no_log = (node_metrics.term, node_metrics.last_log, node_metrics.last_applied) == (0, 0, 0);
            follows && has_no_cluster && has_no_log && *reply == [Reply::NotLeaderWithoutId, Reply::NotLeaderWithoutId]
        }
        _ => true,
    };
    let expected = "a follower in term 0 with no log, leader or voters, which answers NotLeader(None)";
    property
        .every(scripts, each_response(is_idle_follower, expected))
        .and_then(|| {
            property.every(
                shrink::by_steps([INVALID.map(start_misconfigured).to_vec()]),
                matches_reference,
            )
        })
}

/// R1: a configuration that the library's own validation refuses is an error, and the default
/// configuration is not.
pub fn invalid_config_is_rejected(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .every(INVALID.map(|how| vec![misconfigure(how)]).to_vec(), matches_reference)
        .and_then(|| property.every([vec![configure()]], matches_reference))
}

/// R13: a node that was shut down answers with errors, and without delay.
pub fn requests_fail_after_shutdown(property: &mut PropertyRunner<Script>) -> Verdict {
    let refuses = |seen: &Response| match seen {
        Response::ask_stopped(replies) => replies
            .iter()
            .all(|reply| !reply.is_success() && *reply != Reply::TimedOut),
        _ => true,
    };
    property.every(
        [vec![ask_stopped()]],
        each_response(refuses, "two errors, without waiting"),
    )
}

/// R3, R2, R14: a read returns the last acknowledged write. A node that is isolated or stopped
/// returns that value or none.
pub fn reads_see_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let reads_last_write = with_rule(
        "R3: the leader serves reads, which see every acknowledged write.",
        keeps_data,
    );
    property
        .cases(9)
        .forall_in_cluster(script(vec![], operation(), 20, read_all()), reads_last_write)
        .and_then(|| {
            let writes = related_keys()
                .into_iter()
                .zip(0..)
                .map(|(key, n)| set(key, binary_value(n)));
            let related = writes
                .chain([delete("a".into())])
                .chain(related_keys().into_iter().map(get));
            let repeated = vec![
                get_a(),
                set_a(1),
                get_a(),
                set_a(2),
                set_a(1),
                get_a(),
                delete("a".into()),
                get_a(),
                set_a(1),
                get_a(),
            ];
            property.every_in_cluster(vec![repeated, related.collect()], reads_last_write)
        })
        .and_then(|| {
            let script = [
                start_cluster(3, NO_SNAPSHOTS),
                set("a".into(), vec![7; LONG_VALUE]),
                isolate(LEADER),
                get_a(),
            ];
            property.every(shrink::never([&script]), reads_last_write)
        })
        .and_then(|| {
            // The absent node holds an old value of `a` and none of `b`.
            let stale = |leave: Step, read: fn(String) -> Step| {
                let writes = [set_a(1), get_a(), leave, set_a(2), set("b".into(), vec![3])];
                [&writes[..], &[read("a".into()), read("b".into())]].concat()
            };
            let scripts = vec![
                stale(isolate(LEADER), get_isolated),
                stale(isolate(2), get_isolated),
                stale(stop(LEADER), get_stopped),
            ];
            property.every_in_cluster(scripts, reads_last_write)
        })
}

/// R2, R3, R10: the leader serves requests; a follower returns `NotLeader` with the leader's ID.
pub fn follower_returns_not_leader_with_the_leader_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => (key(), value()).prop_map(|(key, value)| set_at_follower(key, value)),
        1 => key().prop_map(get_at_follower),
        1 => Just(change_at_follower()),
        2 => operation(),
    ];
    property
        .cases(7)
        .forall_in_cluster(script(vec![], steps, 12, read_all()), redirects_like_reference)
        .and_then(|| {
            // Requests that would change nothing are redirected too, and to the current leader.
            let requests = [
                set_at_follower("a".into(), vec![1]),
                delete_at_follower("b".into()),
                get_at_follower("a".into()),
                get_at_follower("b".into()),
                change_at_follower(),
            ];
            let deletions = [delete("a".into()), delete("a".into())];
            property.every_in_cluster(
                vec![
                    [
                        &[set_a(1)][..],
                        &requests,
                        &[isolate(LEADER), rejoin()],
                        &requests,
                        &deletions,
                    ]
                    .concat(),
                ],
                redirects_like_reference,
            )
        })
}

/// Matches the reference, and names the requirement of a request that a follower did not redirect.
fn redirects_like_reference(case: &Case<'_, Script>) -> Result<(), Violation> {
    matches_reference(case).map_err(|violation| match case.steps().nth(violation.step) {
        Some((_, Step::set_at_follower { .. } | Step::delete_at_follower { .. }, _)) => {
            violation.rule("R2: a follower answers a write with `NotLeader` and the leader's ID.")
        }
        Some((_, Step::get_at_follower { .. }, _)) => {
            violation.rule("R3: a follower answers a read with `NotLeader` and the leader's ID.")
        }
        Some((_, Step::change_at_follower { .. }, _)) => {
            violation.rule("R10: a follower answers a change of voters with `NotLeader` and the leader's ID.")
        }
        _ => violation,
    })
}

/// R1, R14: initializing an existing cluster again has no effect, and its leader returns a
/// `Storage` or `Network` error.
pub fn initializing_a_cluster_twice_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![1 => Just(initialize_again()), 2 => operation()];
    property
        .cases(3)
        .forall_in_cluster(script(vec![], steps, 8, read_all()), matches_reference)
        .and_then(|| {
            property.every_in_cluster(
                vec![vec![
                    set_a(1),
                    initialize_again(),
                    reboot(),
                    initialize_again(),
                    get_a(),
                ]],
                matches_reference,
            )
        })
}
