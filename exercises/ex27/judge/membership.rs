//! Checks of membership changes and of quorums before, during and after changes.

use ex27_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, assuming, matches_reference};

use crate::judge::compare::{Aspect, agrees_on};
use crate::judge::membership_scripts::{all_small_quorums, changes, has_valid_changes, quorums_near_a_majority};

/// R16: a quorum is a majority of the current servers and, during a change, also of the next ones.
pub fn joint_quorum_needs_old_and_new_majorities(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = assuming(has_valid_changes, agrees_on(&[Aspect::Quorum]));
    property
        .every(all_small_quorums(), &predicate)
        .and_then(|| property.cases(48).forall(changes(quorums_near_a_majority), &predicate))
}

/// R11: only one change is in progress at a time, and it takes effect when it is committed.
pub fn membership_changes_apply_one_at_a_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = changes(|_| vec![joint_consensus(), current_config()]);

    let predicate = assuming(has_valid_changes, matches_reference);
    property.forall(scripts, &predicate)
}
