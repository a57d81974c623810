//! Checks of the creation, configuration and deletion of topics.

use ex06_protocol::{Script, Semantics, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{after, one_of_three_topics, one_of_two_topics, poll_size, publishing_to};
use crate::judge::model::{IN_ORDER, obeys};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{compare, empty_topic, fill, published, subscribe, two_topics};
use crate::judge::{ALICE, CASES, TOPIC, TOPIC_B};

/// Generates the creation of one of three topics, with up to four partitions.
pub fn creating() -> impl Strategy<Value = Step> {
    (one_of_three_topics(), 1..=4_u16).prop_map(|(topic, partitions)| create(topic, partitions))
}

/// R1: a topic exists from creation to deletion, and repeating either fails without effect.
pub fn duplicate_topic_create_or_delete_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => creating(), 2 => one_of_three_topics().prop_map(delete), 2 => Just(list_topics())];

    let refused_creation_resets_the_topic = published(
        2,
        &[poll(ALICE, 1), create(TOPIC, 3), publish(TOPIC, None), poll(ALICE, 3)],
    );
    let fixed = [refused_creation_resets_the_topic];
    property
        .cases(CASES)
        .forall(vec(steps, 1..16), matches_reference)
        .and_then(|| compare(property, &fixed))
}

/// R1: a topic's configuration is that with which it was created; an unknown topic has none.
pub fn topics_keep_their_settings(property: &mut PropertyRunner<Script>) -> Verdict {
    let partitions = 1..9_u16;
    let retentions_ms = (1..100_000_u64).prop_map(Some);
    let max_sizes = (1..100_000_usize).prop_map(Some);
    let creations = (one_of_three_topics(), partitions, retentions_ms, max_sizes)
        .prop_map(|(topic, partitions, retention_ms, max_size)| create_with(topic, partitions, retention_ms, max_size));
    let steps = prop_oneof![creations, one_of_three_topics().prop_map(topic_settings)];

    property.cases(CASES).forall(vec(steps, 1..12), matches_reference)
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
    let recreation = vec![
        leave(ALICE),
        delete(TOPIC),
        create(TOPIC, 1),
        subscribe(ALICE, &[TOPIC]),
    ];
    let runs = prop_oneof![
        4 => Just(vec![publish(TOPIC, None)]),
        3 => poll_size().prop_map(|max| vec![consume(ALICE, max)]),
        1 => Just(recreation),
    ];
    let scripts = vec(runs, 1..20).prop_map(|runs| [empty_topic(), runs.concat()].concat());

    let verdict = property.cases(CASES).forall(scripts, obeys(IN_ORDER));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// R1: deleting a topic does not disturb the reading of other topics.
pub fn deleting_a_topic_does_not_affect_other_topics(property: &mut PropertyRunner<Script>) -> Verdict {
    let setup = vec![
        create(TOPIC, 2),
        create(TOPIC_B, 1),
        subscribe(ALICE, &[TOPIC, TOPIC_B]),
    ];
    let steps = prop_oneof![6 => publishing_to(one_of_two_topics()), 3 => poll_size().prop_map(|max| consume(ALICE, max)), 1 => Just(delete(TOPIC_B))];
    let fixed = shrink::never([
        deletion_matches_a_similar_name(TOPIC, TOPIC_B),
        deletion_matches_a_similar_name(TOPIC_B, TOPIC),
    ]);

    let verdict = property
        .cases(CASES)
        .forall(after(setup, steps, 20), obeys(IN_ORDER))
        .and_then(|| property.every(fixed, obeys(IN_ORDER)));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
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
