//! Checks of seeking.

use ex06_protocol::{Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::generators::{after, key, one_of_two_topics, polling, polling_by, publishing};
use crate::judge::model::{EXACT, obeys};
use crate::judge::scenarios::{compare, configured, empty_topic, fill, one_topic, subscribe, two_topics};
use crate::judge::{ALICE, ALICE_IN_B, BRIEF_MS, CASES, PARTITION, PAST_U8, TOPIC, TOPIC_B};

/// Generates a seek by Alice in one of the `partition_count` partitions of the first topic.
fn seeking(partition_count: u8) -> impl Strategy<Value = Step> {
    let partitions = || 0..partition_count;
    prop_oneof![
        2 => (partitions(), 0..6_u8).prop_map(|(partition, back)| seek_back(ALICE, TOPIC, partition, back)),
        1 => partitions().prop_map(|partition| seek_to_beginning(ALICE, TOPIC, partition)),
        1 => partitions().prop_map(|partition| seek_to_end(ALICE, TOPIC, partition)),
    ]
}

/// R12: after a seek, reading resumes at the new position and held messages are forgotten.
pub fn poll_resumes_at_the_position_of_a_seek(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => Just(publish(TOPIC, None)),
        1 => (1..6_usize).prop_map(|count| fill(TOPIC, count)),
        3 => polling(),
        1 => Just(acknowledge(ALICE)),
        2 => seeking(1),
    ];

    let to_beginning = seek_to_beginning(ALICE, TOPIC, PARTITION);
    let fixed = [
        vec![offset_is_truncated()],
        vec![replayed_messages_count_as_acknowledged(seek_back(
            ALICE, TOPIC, PARTITION, 3,
        ))],
        vec![replayed_messages_count_as_acknowledged(to_beginning.clone())],
        seek_forgets_too_little(&seek_back(ALICE, TOPIC, PARTITION, 1)),
        seek_forgets_too_little(&to_beginning),
        seek_forgets_too_little(&seek_to_end(ALICE, TOPIC, PARTITION)),
    ];

    property
        .cases(CASES)
        .forall(after(empty_topic(), steps, 20), obeys(EXACT))
        .and_then(|| compare(property, &fixed.concat()))
}

/// Returns a script that seeks near the end and to the beginning of a long partition.
fn offset_is_truncated() -> Vec<Step> {
    let count = usize::from(PAST_U8);
    let calls = [
        consume(ALICE, count),
        seek_back(ALICE, TOPIC, PARTITION, 1),
        poll(ALICE, 3),
        seek_to_beginning(ALICE, TOPIC, PARTITION),
        poll(ALICE, count + 1),
    ];
    one_topic(count, &calls)
}

/// Returns a script in which Alice acknowledges four messages, and `rewind` takes her back to the
/// first. She must then be able to hold, reject and acknowledge them like new messages.
fn replayed_messages_count_as_acknowledged(rewind: Step) -> Vec<Step> {
    let mut script = one_topic(4, &[consume(ALICE, 2), consume(ALICE, 2), rewind]);
    script.extend([poll_and_nack(ALICE, 2), consume(ALICE, 2), poll(ALICE, 2)]);
    configured(limit_unacked(2), script)
}

/// Returns scripts in which `seek` must make the broker forget Alice's held or rejected messages.
fn seek_forgets_too_little(seek: &Step) -> Vec<Vec<Step>> {
    let held_messages_still_count = one_topic(5, &[poll(ALICE, 2), seek.clone(), fill(TOPIC, 2), poll(ALICE, 2)]);
    let held_message_still_times_out = one_topic(5, &[poll(ALICE, 1), seek.clone(), wait(), poll(ALICE, 1)]);
    let rejected_message_still_comes = one_topic(5, &[poll_and_nack(ALICE, 1), seek.clone(), poll(ALICE, 9)]);

    vec![
        configured(limit_unacked(2), held_messages_still_count),
        configured(ack_timeout(BRIEF_MS), held_message_still_times_out),
        rejected_message_still_comes,
    ]
}

/// R12: a seek affects only one partition of one group.
pub fn seeking_moves_one_partition_of_one_group(property: &mut PropertyRunner<Script>) -> Verdict {
    const PARTITIONS: u8 = 3;

    let setup = vec![
        create(TOPIC, PARTITIONS.into()),
        subscribe(ALICE, &[TOPIC]),
        subscribe(ALICE_IN_B, &[TOPIC]),
    ];
    let steps = prop_oneof![
        3 => publishing(),
        1 => vec(key(), 1..6).prop_map(|keys| publish_batch(TOPIC, keys)),
        3 => polling_by(select(&[ALICE, ALICE_IN_B])),
        2 => seeking(PARTITIONS),
    ];

    let seek_stops_the_timers_of_another_topic = two_topics(
        1,
        &[
            poll(ALICE, 2),
            seek_to_end(ALICE, TOPIC, PARTITION),
            wait(),
            poll(ALICE, 1),
        ],
    );
    let fixed = [
        seek_moves_another_topic(TOPIC),
        seek_moves_another_topic(TOPIC_B),
        configured(ack_timeout(BRIEF_MS), seek_stops_the_timers_of_another_topic),
    ];

    property
        .cases(CASES)
        .forall(after(setup, steps, 20), obeys(EXACT))
        .and_then(|| compare(property, &fixed))
}

/// Returns a script in which Alice holds the messages of two topics, and seeks back in `topic`.
fn seek_moves_another_topic(topic: Slot) -> Vec<Step> {
    two_topics(
        2,
        &[
            poll(ALICE, 4),
            seek_to_beginning(ALICE, topic, PARTITION),
            poll(ALICE, 4),
        ],
    )
}

/// R12: seeking to a position that does not exist fails and changes nothing.
pub fn seek_to_invalid_position_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    // The second topic does not exist, and neither do partitions 2 and 3.
    let setup = vec![create(TOPIC, 2), subscribe(ALICE, &[TOPIC])];
    let places = || (one_of_two_topics(), 0..4_u8);
    let steps = prop_oneof![
        2 => publishing(),
        1 => polling(),
        1 => (places(), 0..4_u32).prop_map(|((topic, partition), beyond)| seek_beyond(ALICE, topic, partition, beyond)),
        1 => (places(), 0..4_u8).prop_map(|((topic, partition), back)| seek_back(ALICE, topic, partition, back)),
        1 => places().prop_map(|(topic, partition)| seek_to_beginning(ALICE, topic, partition)),
        1 => places().prop_map(|(topic, partition)| seek_to_end(ALICE, topic, partition)),
    ];

    let offset_wraps_in_32_bits = one_topic(2, &[seek_beyond(ALICE, TOPIC, PARTITION, u32::MAX - 1), poll(ALICE, 2)]);

    property
        .cases(CASES)
        .forall(after(setup, steps, 20), obeys(EXACT))
        .and_then(|| compare(property, &[offset_wraps_in_32_bits]))
}
