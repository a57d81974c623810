//! The calls that critical histories contain only if they return.
//!
//! A method outside the core API may be missing. A panic on a call that must be refused does no
//! harm to any message. Neither may cap the mark, so each such call is first tried in a probe.

use std::collections::BTreeSet;

use ex06_protocol::{Client, Script, Step, steps::*};
use judge::PropertyRunner;
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{key, one_of_two_topics};
use crate::judge::moves::Moves;
use crate::judge::scenarios::{fill, published};
use crate::judge::{ALICE, ALICE_IN_B, BOB, GROUP, GROUP_B, GROUP_C, TOPIC};

/// Changes a script before it is run.
pub type ScriptFilter = fn(Vec<Step>) -> Vec<Step>;

/// Returns whether `calls` compile and return, after one message was published.
fn all_return(property: &mut PropertyRunner<Script>, calls: &[Step]) -> bool {
    property.returns(&published(1, calls))
}

/// Adds to `moves` the optional calls on topics and groups that the submission returns from.
pub fn add_optional_moves(property: &mut PropertyRunner<Script>, moves: &mut Moves) {
    if all_return(property, &[fill(TOPIC, 1)]) {
        let batches = (one_of_two_topics(), vec(key(), 1..5));
        moves.add(3, batches.prop_map(|(topic, keys)| publish_batch(topic, keys)));
    }

    let rebalance_known_unknown_and_empty_groups =
        [rebalance(GROUP), rebalance(GROUP_B), leave(ALICE), rebalance(GROUP)];
    if all_return(property, &rebalance_known_unknown_and_empty_groups) {
        moves.add(1, (GROUP..=GROUP_C).prop_map(rebalance));
    }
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
