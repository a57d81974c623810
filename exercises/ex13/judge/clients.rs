//! Checks of one client's reads and writes in a cluster.

use ex13_protocol::{LEADER, NO_SNAPSHOTS, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::generators::{
    any_key, any_write, binary_value, ending_with, get_a, leader_request, read_keys, related_keys, set_a,
};
use crate::judge::in_cluster::InCluster;
use crate::judge::model::keeps_data;
use crate::judge::{LONG_VALUE, with_rule};

const READ_RULE: &str = "R3: the leader serves reads, which see every acknowledged write.";

/// A node that follows after the first election, because node 1 initializes the cluster.
const FOLLOWER: u8 = 2;

/// A way to take a node out of a cluster and then read at that node.
#[derive(Debug, Clone)]
struct Absence {
    leave: Step,
    read: fn(String) -> Step,
}

/// Returns the absences of an isolated leader, an isolated follower and a stopped leader.
fn absences() -> Vec<Absence> {
    let absence = |leave, read| Absence { leave, read };
    vec![
        absence(isolate(LEADER), get_isolated),
        absence(isolate(FOLLOWER), get_isolated),
        absence(stop(LEADER), get_stopped),
    ]
}

/// R3, R2, R14: a read returns the last acknowledged write. A node that is isolated or stopped
/// returns that value or none.
pub fn reads_see_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let reads_last_write = with_rule(READ_RULE, keeps_data);
    let request = prop_oneof![
        8 => leader_request(),
        1 => any_write(set_at_follower),
        1 => any_key().prop_map(delete_at_follower),
    ];
    let requests = ending_with(vec(request, 6..20), read_keys(get));

    let cached_value_is_served = vec![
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
    let mut fixed = vec![cached_value_is_served, related_keys_are_confused()];
    fixed.extend(absences().into_iter().map(absent_node_reads_its_map));

    let long_value_is_not_replicated = [
        start_cluster(3, NO_SNAPSHOTS),
        set("a".into(), vec![7; LONG_VALUE]),
        isolate(LEADER),
        get_a(),
    ];

    property
        .cases(6)
        .forall_in_cluster(requests, reads_last_write)
        .and_then(|| property.every_in_cluster(fixed, reads_last_write))
        .and_then(|| property.every(shrink::never([long_value_is_not_replicated]), reads_last_write))
        .and_then(|| {
            property
                .cases(3)
                .forall_in_cluster(reads_at_absent_node(), reads_last_write)
        })
}

/// Generates scripts in which a node leaves, misses some requests, and is then asked for every key.
fn reads_at_absent_node() -> impl Strategy<Value = Vec<Step>> {
    let earlier_requests = vec(leader_request(), 2..8);
    let missed_requests = vec(leader_request(), 3..8);

    (earlier_requests, select(absences()), missed_requests).prop_map(|(mut script, absence, missed)| {
        script.push(absence.leave);
        script.extend(missed);
        script.extend(read_keys(absence.read));
        script.extend(read_keys(get));
        script
    })
}

/// Returns a script that reads at an absent node, which holds an old value of `a` and none of `b`.
fn absent_node_reads_its_map(absence: Absence) -> Vec<Step> {
    let read_at_absent_node = absence.read;
    vec![
        set_a(1),
        get_a(),
        absence.leave,
        set_a(2),
        set("b".into(), vec![3]),
        read_at_absent_node("a".into()),
        read_at_absent_node("b".into()),
    ]
}

/// Returns a script that gives similar keys different values, deletes one key, and reads all.
fn related_keys_are_confused() -> Vec<Step> {
    let mut script = Vec::new();
    for (tag, key) in (0..).zip(related_keys()) {
        script.push(set(key, binary_value(tag)));
    }

    script.push(delete("a".into()));
    script.extend(related_keys().into_iter().map(get));
    script
}

/// R2, R3, R10: the leader serves requests; a follower returns `NotLeader` with the leader's ID.
pub fn follower_returns_not_leader_with_the_leader_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => any_write(set_at_follower),
        1 => any_key().prop_map(get_at_follower),
        1 => Just(change_at_follower()),
        2 => leader_request(),
    ];
    let generated = ending_with(vec(step, 1..12), read_keys(get));
    let fixed = vec![redirect_is_skipped_or_outdated()];

    property
        .cases(7)
        .forall_in_cluster(generated, redirects_like_reference)
        .and_then(|| property.every_in_cluster(fixed, redirects_like_reference))
}

/// Returns a script in which a follower gets requests that would change nothing, before and after a
/// change of leader. At the end, the leader deletes a present and an absent key.
fn redirect_is_skipped_or_outdated() -> Vec<Step> {
    let requests_without_effect = [
        set_at_follower("a".into(), vec![1]),
        delete_at_follower("b".into()),
        get_at_follower("a".into()),
        get_at_follower("b".into()),
        change_at_follower(),
    ];

    let mut script = vec![set_a(1)];
    script.extend(requests_without_effect.clone());
    script.extend([isolate(LEADER), rejoin()]);
    script.extend(requests_without_effect);
    script.extend([delete("a".into()), delete("a".into())]);
    script
}

/// Matches the reference, and names the requirement of a request that a follower did not redirect.
fn redirects_like_reference(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Err(violation) = matches_reference(case) else {
        return Ok(());
    };

    let wrong_step = case.steps().nth(violation.step).map(|(_, step, _)| step);
    let rule = match wrong_step {
        Some(Step::set_at_follower { .. } | Step::delete_at_follower { .. }) => {
            "R2: a follower answers a write with `NotLeader` and the leader's ID."
        }
        Some(Step::get_at_follower { .. }) => "R3: a follower answers a read with `NotLeader` and the leader's ID.",
        Some(Step::change_at_follower { .. }) => {
            "R10: a follower answers a change of voters with `NotLeader` and the leader's ID."
        }
        _ => return Err(violation),
    };
    Err(violation.rule(rule))
}

/// R1, R14: initializing an existing cluster again has no effect, and its leader returns a
/// `Storage` or `Network` error.
pub fn initializing_a_cluster_twice_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![1 => Just(initialize_again()), 2 => leader_request()];
    let generated = ending_with(vec(step, 1..8), read_keys(get));
    let restart_forgets_the_initialization = vec![set_a(1), initialize_again(), reboot(), initialize_again(), get_a()];

    property
        .cases(3)
        .forall_in_cluster(generated, matches_reference)
        .and_then(|| property.every_in_cluster(vec![restart_forgets_the_initialization], matches_reference))
}
