//! Checks of membership changes.

use ex13_protocol::{Reply, Response, Script, Step, UNREACHABLE, steps::*};
use judge::{Progress, PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::invariants::keeps_data;
use crate::judge::{InCluster, LEADER, NO_SNAPSHOTS, each_response, get_a, operation, read_all, script, set_a};

/// Generates a change to any non-empty set of voters among five nodes.
fn voter_change() -> impl Strategy<Value = Step> {
    vec(0..5_u8, 1..5).prop_map(change)
}

/// Asks for the voters after each step.
fn with_voters(steps: Vec<Step>) -> Vec<Step> {
    steps.into_iter().flat_map(|step| [step, reported_voters()]).collect()
}

/// R10: the voters are exactly those that were asked for.
pub fn change_membership_sets_the_given_voters(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(8)
        .forall_in_cluster(
            script(vec![], voter_change(), 5, vec![]).prop_map(with_voters),
            matches_reference,
        )
        .and_then(|| {
            // Keeps the voters, replaces one, brings it back, adds two at once, then keeps one.
            let changes = [
                vec![0, 1, 2],
                vec![0, 1, 3],
                vec![0, 1, 2],
                vec![0, 1, 2, 3, 4],
                vec![4],
            ];
            property.every_in_cluster(vec![with_voters(changes.map(change).to_vec())], matches_reference)
        })
}

/// R10: nodes that become voters have everything that was written before.
pub fn new_voters_receive_earlier_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![8 => operation(), 2 => voter_change(), 1 => Just(isolate(LEADER)), 1 => Just(reboot())];
    // Replaces all three original voters, then keeps only one of the new ones.
    let ending = [vec![change(vec![3, 4]), change(vec![4])], read_all()].concat();
    let verdict = property
        .cases(8)
        .forall_in_cluster(script(vec![], steps, 12, ending), keeps_data);
    let growth = [start_cluster(3, NO_SNAPSHOTS), change(vec![0, 1, 2, 3])];
    let progress = Progress::new(&growth, "no voter can be added", |seen| {
        *seen == Response::change(Reply::Ok)
    });
    property.require_progress(verdict, progress)
}

/// R10: removed voters no longer count towards the majority.
pub fn majority_excludes_removed_voters(property: &mut PropertyRunner<Script>) -> Verdict {
    let three = prop_oneof![Just(vec![0, 1, 2]), Just(vec![2, 3, 4]), Just(vec![0, 2, 4])];
    let scripts = (three, operation()).prop_map(|(three, step)| {
        let script = [
            start_cluster(5, NO_SNAPSHOTS),
            set("a".to_owned(), vec![1]),
            change(three),
            stop(LEADER),
            step,
        ];
        [script.to_vec(), read_all()].concat()
    });
    property.cases(6).forall_in_cluster(scripts, matches_reference)
}

/// R10: an empty list of voters is refused and has no effect.
pub fn empty_voter_list_is_rejected(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => operation(), 1 => Just(change_to_nobody())];
    let ending = [vec![change_to_nobody()], read_all()].concat();
    property
        .cases(4)
        .forall_in_cluster(script(vec![], steps, 8, ending), matches_reference)
}

/// R8, R10: the membership survives a restart of all nodes.
pub fn membership_survives_a_cluster_restart(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (voter_change(), vec(0..5_u8, 1..5)).prop_map(|(first, second)| {
        vec![
            first,
            set("a".to_owned(), vec![1]),
            reboot(),
            reported_voters(),
            get("a".to_owned()),
            change(second),
            reported_voters(),
        ]
    });
    property.cases(8).forall_in_cluster(scripts, matches_reference)
}

/// R10: a new node that cannot be reached does not become a voter, and the cluster keeps serving.
pub fn unreachable_node_does_not_become_a_voter(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |size| {
        vec![
            start_cluster(size, NO_SNAPSHOTS),
            set_a(1),
            add_unreachable(),
            reported_voters(),
            set_a(2),
            get_a(),
        ]
    };
    let is_left_out = |seen: &Response| match seen {
        Response::add_unreachable(reply) => *reply != Reply::Ok,
        Response::reported_voters(voters) => !voters.contains(&UNREACHABLE),
        _ => true,
    };
    let expected = format!("node {UNREACHABLE} is not made a voter, because it has not caught up");
    property.every_in_cluster(vec![script(3), script(1)], |case| {
        each_response(is_left_out, &expected)(case)?;
        keeps_data(case)
    })
}
