//! Checks of membership changes.

use ex13_protocol::{LEADER, Reply, Response, Script, UNREACHABLE, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::check_each_response;
use crate::judge::generators::{ending_with, get_a, leader_request, query_after_each, read_keys, set_a, voter_change};
use crate::judge::in_cluster::InCluster;
use crate::judge::model::keeps_data;

/// R9: after `initialize` or `change_membership`, `metrics` shows exactly the given voters.
pub fn change_membership_sets_the_given_voters(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = vec(voter_change(), 1..5).prop_map(|changes| query_after_each(&changes, &[reported_voters()]));

    let keep_all = change(vec![1, 2, 3]);
    let replace_one = change(vec![1, 2, 4]);
    let replace_it_again = change(vec![1, 2, 3]);
    let add_two = change(vec![1, 2, 3, 4, 5]);
    let keep_one = change(vec![5]);
    let changes = [keep_all, replace_one, replace_it_again, add_two, keep_one];
    let some_kind_of_change_fails = query_after_each(&changes, &[reported_voters()]);

    property
        .cases(4)
        .forall_in_cluster(generated, matches_reference)
        .and_then(|| property.every_in_cluster(vec![some_kind_of_change_fails], matches_reference))
}

/// R9: after `change_membership`, the new voters hold all earlier writes.
pub fn new_voters_receive_earlier_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        8 => leader_request(),
        2 => voter_change(),
        1 => Just(isolate(LEADER)),
    ];

    // All three original voters are replaced, and then a single new voter must serve the reads.
    let mut ending = vec![change(vec![4, 5]), change(vec![5])];
    ending.extend(read_keys(get));

    let scripts = ending_with(vec(step, 1..12), ending);

    // The two nodes that are left are a majority of three voters, but not of five.
    let removed_voters_still_count = [vec![1, 2, 3], vec![3, 4, 5], vec![1, 3, 5]].map(|voters| {
        vec![
            start_cluster(5),
            set_a(1),
            change(voters),
            isolate(LEADER),
            get_a(),
            set_a(2),
        ]
    });
    let verdict = property
        .cases(8)
        .forall_in_cluster(scripts, keeps_data)
        .and_then(|| property.every_in_cluster(removed_voters_still_count.into(), keeps_data));

    let add_one_voter = [start_cluster(3), change(vec![1, 2, 3, 4])];
    let is_changed = |response: &Response| *response == Response::change(Reply::Ok);
    let progress = Progress::new(&add_one_voter, "no voter can be added", is_changed);
    property.require_progress(verdict, progress)
}

/// R12: after a restart of all nodes, the cluster has a leader, the same voters and the same data.
pub fn membership_survives_a_cluster_restart(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (voter_change(), voter_change()).prop_map(|(first_change, second_change)| {
        vec![
            first_change,
            set_a(1),
            reboot(),
            reported_voters(),
            get_a(),
            second_change,
            reported_voters(),
        ]
    });
    property.cases(8).forall_in_cluster(scripts, matches_reference)
}

/// R13: `change_membership` makes no unreachable node a voter, and the cluster keeps serving.
pub fn unreachable_node_does_not_become_a_voter(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut promotion_does_not_wait = Vec::new();
    for cluster_size in [3, 1] {
        promotion_does_not_wait.push(vec![
            start_cluster(cluster_size),
            set_a(1),
            add_unreachable(),
            reported_voters(),
            set_a(2),
            get_a(),
        ]);
    }
    property.every_in_cluster(promotion_does_not_wait, leaves_out_unreachable_node)
}

/// Requires that the unreachable node never becomes a voter, and that the leader serves requests.
fn leaves_out_unreachable_node(case: &Case<'_, Script>) -> Result<(), Violation> {
    let expected = format!("node {UNREACHABLE} is not made a voter, because it has not caught up");
    check_each_response(case, &expected, |response| match response {
        Response::add_unreachable(reply) => *reply != Reply::Ok,
        Response::reported_voters(voters) => !voters.contains(&UNREACHABLE),
        _ => true,
    })?;
    keeps_data(case)
}
