//! Checks of membership changes and of quorums before, during and after changes.

use ex27_protocol::{Change, Response, Script, steps::*};
use judge::{PropertyRunner, Verdict, Violation, assuming, matches_reference};

use crate::judge::Case;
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

/// R11: `start_change` refuses during a change, and `commit_change` applies exactly the accepted
/// change.
pub fn membership_changes_never_overlap(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = changes(|_| vec![current_config()]);
    let add = |server| start_change(Change::Add(server));
    let second_change = [new_members(vec![1, 2, 3]), add(4), add(5)];
    let needless_commit = [new_members(vec![1, 2, 3]), current_config(), commit_change()];

    property.tolerating_panics(&[second_change, needless_commit], |property| {
        property.forall(scripts, assuming(has_valid_changes, changes_are_safe))
    })
}

/// Compares the responses with the reference's, up to the first needless refusal, which is safe.
/// The configuration is not compared during a change.
fn changes_are_safe(case: &Case<'_>) -> Result<(), Violation> {
    let mut is_changing = false;
    for (at, _, response) in case.steps() {
        let differs = *response != case.expected()[at];
        match response {
            Response::start_change(false) if differs => break,
            Response::current_config(_) if is_changing => {}
            _ if differs => return Err(case.wrong_response(at)),
            Response::start_change(true) => is_changing = true,
            Response::commit_change(_) => is_changing = false,
            _ => {}
        }
    }
    Ok(())
}
