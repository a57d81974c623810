//! Checks of the creation, configuration and deletion of topics.

use ex06_protocol::{DEAD_LETTERS, Script, Semantics, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, option, prelude::*};

use crate::judge::generators::{after, one_of_three_topics, one_of_two_topics, poll_size, polling, publishing_to};
use crate::judge::model::{EXACT, IN_ORDER, obeys};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{compare, empty_topic, fill, one_topic, subscribe, two_topics};
use crate::judge::{ALICE, ALICE_IN_B, CASES, FEW_CASES, PAST_U8, TOPIC, TOPIC_B};

/// More topics than a list of 128 holds.
const MANY_TOPICS: Slot = 130;

/// Generates the creation of one of three topics, with up to four partitions.
pub fn creating() -> impl Strategy<Value = Step> {
    (one_of_three_topics(), 1..=4_u16).prop_map(|(topic, partitions)| create(topic, partitions))
}

/// R1: a topic exists from creation to deletion, and repeating either fails without effect.
pub fn duplicate_topic_create_or_delete_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => creating(), 2 => one_of_three_topics().prop_map(delete), 2 => Just(list_topics())];

    let refused_creation_resets_the_topic = one_topic(
        2,
        &[poll(ALICE, 1), create(TOPIC, 3), publish(TOPIC, None), poll(ALICE, 3)],
    );
    let dead_letter_topic_is_hidden_or_deleted = vec![
        create(TOPIC, 1),
        create(DEAD_LETTERS, 1),
        list_topics(),
        delete(TOPIC),
        list_topics(),
    ];

    let mut long_list_is_truncated = Vec::from_iter((0..MANY_TOPICS).map(|topic| create(topic, 1)));
    long_list_is_truncated.push(list_topics());

    let fixed = [
        refused_creation_resets_the_topic,
        dead_letter_topic_is_hidden_or_deleted,
        long_list_is_truncated,
    ];
    property
        .cases(CASES)
        .forall(vec(steps, 1..16), matches_reference)
        .and_then(|| compare(property, &fixed))
}

/// R1: a topic's configuration is that with which it was created; an unknown topic has none.
pub fn topics_keep_their_settings(property: &mut PropertyRunner<Script>) -> Verdict {
    let partitions = 1..9_u16;
    let retentions_ms = option::of(1..100_000_u64);
    let max_sizes = option::of(0..100_000_usize);
    let creations = (one_of_three_topics(), partitions, retentions_ms, max_sizes)
        .prop_map(|(topic, partitions, retention_ms, max_size)| create_with(topic, partitions, retention_ms, max_size));
    let steps = prop_oneof![creations, one_of_three_topics().prop_map(topic_settings)];

    let gibibyte = 1 << 30;
    let extreme_settings_are_changed = vec![
        create_with(TOPIC, PAST_U8, Some(u64::MAX), Some(gibibyte)),
        topic_settings(TOPIC),
        delete(TOPIC),
        topic_settings(TOPIC),
        create_with(TOPIC, 1, Some(0), Some(0)),
        topic_settings(TOPIC),
    ];

    property
        .cases(CASES)
        .forall(vec(steps, 1..12), matches_reference)
        .and_then(|| compare(property, &[extreme_settings_are_changed]))
}

/// R1: a recreated topic starts empty, at offset 0.
pub fn recreated_topic_starts_empty(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => one_of_two_topics().prop_map(|topic| create(topic, 1)),
        4 => one_of_two_topics().prop_map(|topic| publish(topic, None)),
        1 => one_of_two_topics().prop_map(delete),
    ];
    property
        .cases(CASES)
        .forall(after(vec![create(TOPIC, 1)], steps, 16), matches_reference)
}

/// R1: a group reads a recreated topic from the beginning.
pub fn a_recreated_topic_is_read_from_its_beginning(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => Just(publish(TOPIC, None)),
        3 => poll_size().prop_map(|max| consume(ALICE, max)),
        1 => Just(recreate_topic(ALICE, TOPIC)),
    ];
    let fixed = shrink::never([progress_outlives_its_topic(1), progress_outlives_its_topic(3)]);

    let verdict = property
        .cases(CASES)
        .forall(after(empty_topic(), steps, 20), obeys(IN_ORDER))
        .and_then(|| property.every(fixed, obeys(IN_ORDER)));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// Returns a script in which two groups read a topic before and after it is recreated with
/// `new_partitions` partitions. One group is empty during the deletion, and the other is not.
fn progress_outlives_its_topic(new_partitions: u16) -> Vec<Step> {
    let before_deletion = [
        subscribe(ALICE_IN_B, &[TOPIC]),
        consume(ALICE, 1),
        consume(ALICE_IN_B, 1),
        poll(ALICE, 1),
        poll(ALICE_IN_B, 1),
        leave(ALICE),
    ];

    let mut script = one_topic(3, &before_deletion);
    script.extend([delete(TOPIC), create(TOPIC, new_partitions), fill(TOPIC, 4)]);
    script.extend([
        subscribe(ALICE, &[TOPIC]),
        rejoin(ALICE_IN_B),
        poll(ALICE, 9),
        poll(ALICE_IN_B, 9),
    ]);
    script
}

/// R1: deleting a topic does not disturb the reading of other topics.
pub fn deleting_a_topic_does_not_affect_other_topics(property: &mut PropertyRunner<Script>) -> Verdict {
    let setup = vec![
        create(TOPIC, 2),
        create(TOPIC_B, 1),
        subscribe(ALICE, &[TOPIC, TOPIC_B]),
    ];
    let steps = prop_oneof![6 => publishing_to(one_of_two_topics()), 3 => polling(), 1 => Just(delete(TOPIC_B))];
    let fixed = [
        deletion_matches_a_similar_name(TOPIC, TOPIC_B),
        deletion_matches_a_similar_name(TOPIC_B, TOPIC),
    ];

    property
        .cases(CASES)
        .forall(after(setup, steps, 20), obeys(EXACT))
        .and_then(|| compare(property, &fixed))
}

/// Returns a script in which Alice reads two topics, and goes on with the topic `kept` after the
/// topic `deleted` is gone.
fn deletion_matches_a_similar_name(deleted: Slot, kept: Slot) -> Vec<Step> {
    two_topics(
        1,
        &[
            consume(ALICE, 2),
            delete(deleted),
            fill(kept, 1),
            consume(ALICE, 3),
            rejoin(ALICE),
            poll(ALICE, 3),
        ],
    )
}

/// R1: a topic that requests 0 partitions has `default_partitions`.
pub fn zero_partitions_selects_default_partitions(property: &mut PropertyRunner<Script>) -> Verdict {
    let defaults = 1..9_u16;
    let requests = vec(option::of(1..5_u16), 1..4);
    let scripts = (defaults, requests).prop_map(|(default, requests)| create_and_count_partitions(default, &requests));
    property.cases(FEW_CASES / 2).forall(scripts, matches_reference)
}

/// Returns a script that sets `default_partitions` to `default`, creates a topic for each of the
/// `requests`, and counts the partitions. A request of `None` asks for 0 partitions.
fn create_and_count_partitions(default: u16, requests: &[Option<u16>]) -> Vec<Step> {
    let mut script = vec![default_partitions(default)];
    for (topic, request) in (TOPIC..).zip(requests) {
        match request {
            Some(partitions) => script.push(create(topic, *partitions)),
            None => script.push(create_default(topic)),
        }
    }
    script.push(total_partitions());
    script
}
