//! The calls that critical histories contain only if they return.
//!
//! A method outside the core API may be missing. A panic on a call that must be refused does no
//! harm to any message. Neither may cap the mark, so each such call is first tried in a probe.

use std::collections::BTreeSet;

use ex06_protocol::{Client, Script, Slot, Step, steps::*};
use judge::PropertyRunner;
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::generators::{key, one_of_two_topics};
use crate::judge::moves::Moves;
use crate::judge::scenarios::{fill, published, subscribe};
use crate::judge::{
    ALICE, ALICE_IN_B, ALICE_IN_C, BOB, DEFAULT_MAX_SIZE, GROUP, GROUP_B, GROUP_C, PARTITION, TOPIC, TOPIC_B,
};

/// Makes a seek from its client, topic and partition.
type MakeSeek = fn(Client, Slot, u8) -> Step;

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

    let too_large = DEFAULT_MAX_SIZE + 1;
    let mut oversized = vec![
        publish_sized(TOPIC, too_large),
        publish_batch_sized(TOPIC, vec![1, too_large]),
    ];
    oversized.retain(|call| all_return(property, std::slice::from_ref(call)));
    if !oversized.is_empty() {
        moves.add(1, select(oversized));
    }

    let create_existing_topic = create(TOPIC, 2);
    if all_return(property, &[create_existing_topic]) {
        moves.add(1, one_of_two_topics().prop_map(|topic| create(topic, 2)));
    }

    let rebalance_known_unknown_and_empty_groups =
        [rebalance(GROUP), rebalance(GROUP_B), leave(ALICE), rebalance(GROUP)];
    if all_return(property, &rebalance_known_unknown_and_empty_groups) {
        moves.add(1, (GROUP..=GROUP_C).prop_map(rebalance));
    }

    add_seeks(property, moves);
}

/// Adds to `moves` each kind of seek that the submission returns from.
fn add_seeks(property: &mut PropertyRunner<Script>, moves: &mut Moves) {
    let targets = || (select(&[ALICE, ALICE_IN_B, ALICE_IN_C]), one_of_two_topics(), 0..2_u8);

    let seek_to_last: MakeSeek = |client, topic, partition| seek_back(client, topic, partition, 0);
    if all_return(property, &seek_probe(seek_to_last)) {
        let seeks = (targets(), 0..3_u8);
        moves.add(
            1,
            seeks.prop_map(|((client, topic, partition), back)| seek_back(client, topic, partition, back)),
        );
    }

    let seek_past_the_end: MakeSeek = |client, topic, partition| seek_beyond(client, topic, partition, 0);
    for seek in [seek_past_the_end, seek_to_beginning, seek_to_end] {
        if all_return(property, &seek_probe(seek)) {
            moves.add(
                1,
                targets().prop_map(move |(client, topic, partition)| seek(client, topic, partition)),
            );
        }
    }
}

/// Returns a valid seek, and a seek for each reason to refuse one.
fn seek_probe(seek: MakeSeek) -> Vec<Step> {
    let missing_partition = PARTITION + 1;
    vec![
        seek(ALICE, TOPIC, PARTITION),
        seek(ALICE, TOPIC, missing_partition),
        seek(BOB, TOPIC, PARTITION),
        seek(ALICE_IN_B, TOPIC, PARTITION),
        // The second topic is empty, and only the second group subscribes to it.
        create(TOPIC_B, 1),
        subscribe(ALICE_IN_B, &[TOPIC_B]),
        seek(ALICE, TOPIC_B, PARTITION),
        seek(ALICE_IN_B, TOPIC_B, PARTITION),
    ]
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
    vec![
        poll(client, 1),
        acknowledge_offsets(client, vec![(TOPIC, 0)]),
        commit_offsets(client, vec![(TOPIC, 0)]),
        leave(client),
    ]
}

/// Removes from `script` each poll, acknowledgement, commit and departure of a non-member.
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
            Step::poll { client, .. }
            | Step::acknowledge_offsets { client, .. }
            | Step::commit_offsets { client, .. } => members.contains(client),
            _ => true,
        };

        if is_kept {
            kept.push(step);
        }
    }
    kept
}
