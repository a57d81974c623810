//! Checks of membership changes and of quorums before, during and after changes.

use ex27_protocol::{Change, Script, steps::*};
use judge::{PropertyRunner, Verdict, assuming, matches_reference, shrink};

use crate::judge::compare::{Aspect, agrees_on};
use crate::judge::membership_scripts::{
    all_small_quorums, changes, has_valid_changes, last_server_is_removed, quorums_near_a_majority,
    server_count_overflows,
};

/// R15: a quorum is a majority of the current servers and, during a change, also of the next ones.
pub fn joint_quorum_needs_old_and_new_majorities(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = assuming(has_valid_changes, agrees_on(&[Aspect::Quorum]));
    property
        .every([all_small_quorums(), server_count_overflows()].concat(), &predicate)
        .and_then(|| property.cases(48).forall(changes(quorums_near_a_majority), &predicate))
}

/// R14: only one change is in progress at a time, and it takes effect when it is committed.
pub fn membership_changes_apply_one_at_a_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = changes(|_| vec![joint_consensus(), current_config()]);

    let mut cluster_size_is_limited = vec![new_members(vec![1, 2, 3])];
    for server in 4..300 {
        cluster_size_is_limited.extend([start_change(Change::Add(server)), commit_change()]);
    }
    cluster_size_is_limited.push(current_config());

    let predicate = assuming(has_valid_changes, matches_reference);
    property
        .forall(scripts, &predicate)
        .and_then(|| property.every(shrink::by_steps([cluster_size_is_limited]), &predicate))
}

/// R14: a change that would leave no server is refused and has no effect.
pub fn removing_the_last_server_is_rejected(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = last_server_is_removed(&[joint_consensus(), current_config()]);
    property.every(shrink::never([script]), matches_reference)
}
