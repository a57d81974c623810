//! Checks of membership changes and of quorums before, during and after changes.

use ex27_protocol::{Change, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, assuming, matches_reference, shrink};

use crate::judge::compare::{Aspect, agrees_on};
use crate::judge::membership_scripts::{Kinds, changes, has_valid_changes, quorums_near_a_majority};

/// R16: `has_quorum` asks for a majority of the current servers and, during a change, of the next
/// servers too.
pub fn joint_quorum_needs_old_and_new_majorities(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = assuming(has_valid_changes, agrees_on(&[Aspect::Quorum]));
    property.forall(changes(Kinds::All, quorums_near_a_majority), predicate)
}

fn read_configuration() -> Vec<Step> {
    vec![joint_consensus(), current_config()]
}

/// Checks `changes` to a cluster of five servers. Each change is committed before the next starts.
fn check_successive_changes(property: &mut PropertyRunner<Script>, changes: [Change; 2]) -> Verdict {
    let mut script = vec![new_members(vec![1, 2, 3, 4, 5])];
    for change in changes {
        for step in [start_change(change), commit_change()] {
            script.push(step);
            script.extend(read_configuration());
        }
    }
    property.every(shrink::never([script]), matches_reference)
}

/// R11: `AddServer` starts a change, and the server joins `current_config` at `commit_change`.
pub fn added_server_joins_at_the_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    check_successive_changes(property, [Change::Add(10), Change::Add(7)])
}

/// R11: `RemoveServer` starts a change, and the server leaves `current_config` at `commit_change`.
pub fn removed_server_leaves_at_the_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    check_successive_changes(property, [Change::Remove(2), Change::Remove(5)])
}

/// R11: `start_change` accepts one change at a time, which stays in progress until `commit_change`
/// applies it.
pub fn membership_changes_apply_one_at_a_time(property: &mut PropertyRunner<Script>) -> Verdict {
    // A removal that fails even alone costs the points of its own check.
    let can_remove = removed_server_leaves_at_the_commit(property) == Verdict::Passed;
    let kinds = if can_remove { Kinds::All } else { Kinds::Additions };
    let scripts = changes(kinds, |_| read_configuration());

    let predicate = assuming(has_valid_changes, matches_reference);
    property.cases(128).forall(scripts, &predicate)
}
