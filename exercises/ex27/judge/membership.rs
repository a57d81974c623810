//! Checks of membership changes and of quorums before, during and after changes.

use ex27_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, assuming, matches_reference};

use crate::judge::compare::{Aspect, agrees_on};
use crate::judge::membership_scripts::{changes, has_valid_changes, quorums_near_a_majority};

/// R16: `has_quorum` asks for a majority of the current servers and, during a change, of the next
/// servers too.
pub fn joint_quorum_needs_old_and_new_majorities(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = assuming(has_valid_changes, agrees_on(&[Aspect::Quorum]));
    property.forall(changes(quorums_near_a_majority), predicate)
}

/// R11: `start_change` accepts one change at a time, which stays in progress until `commit_change`
/// applies it.
pub fn membership_changes_apply_one_at_a_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = changes(|_| vec![joint_consensus(), current_config()]);

    let predicate = assuming(has_valid_changes, matches_reference);
    property.forall(scripts, &predicate)
}
