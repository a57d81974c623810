//! The calls that critical histories contain only if they return.
//!
//! A panic on a call that must be refused does no harm to any message, and must not cap the mark.
//! So each such call is first tried in a probe.

use std::collections::BTreeSet;

use ex06_protocol::{Client, Script, Step, steps::*};
use judge::PropertyRunner;

use crate::judge::scenarios::published;
use crate::judge::{ALICE, ALICE_IN_B, BOB, GROUP, GROUP_B};

/// Changes a script before it is run.
pub type ScriptFilter = fn(Vec<Step>) -> Vec<Step>;

/// Returns whether `calls` return, after one message was published.
fn all_return(property: &mut PropertyRunner<Script>, calls: &[Step]) -> bool {
    property.returns(&published(1, calls))
}

/// Returns whether `rebalance_group` returns for an unknown group and for a group without members.
pub fn can_rebalance_any_group(property: &mut PropertyRunner<Script>) -> bool {
    all_return(property, &[rebalance(GROUP_B), leave(ALICE), rebalance(GROUP)])
}

/// Returns a filter that removes the calls of non-members from a script. If the submission returns
/// from all such calls, the filter changes nothing.
pub fn non_member_filter(property: &mut PropertyRunner<Script>) -> ScriptFilter {
    let by_stranger = calls_that_need_membership(BOB);
    let in_unknown_group = calls_that_need_membership(ALICE_IN_B);
    let by_former_member = calls_that_need_membership(ALICE);
    let probe = [by_stranger, in_unknown_group, vec![leave(ALICE)], by_former_member];

    if all_return(property, &probe.concat()) {
        std::convert::identity
    } else {
        remove_calls_of_non_members
    }
}

/// Returns the core calls that histories make in the name of non-members. The driver skips the
/// other core calls of a consumer that holds nothing.
fn calls_that_need_membership(client: Client) -> Vec<Step> {
    vec![poll(client, 1), leave(client)]
}

/// Removes from `script` each poll and departure of a non-member.
fn remove_calls_of_non_members(script: Vec<Step>) -> Vec<Step> {
    let mut members = BTreeSet::new();
    let mut kept = Vec::new();

    for step in script {
        let is_kept = match &step {
            Step::join { client, .. } => {
                members.insert(*client);
                true
            }
            Step::leave { client } => members.remove(client),
            Step::poll { client, .. } => members.contains(client),
            _ => true,
        };

        if is_kept {
            kept.push(step);
        }
    }
    kept
}
