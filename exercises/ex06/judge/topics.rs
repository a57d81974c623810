//! Checks of the creation, configuration and deletion of topics.

use ex06_protocol::{Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{after, one_of_three_topics, one_of_two_topics, poll_size, publishing_to};
use crate::judge::model::{DRAINED_SAFELY, IN_ORDER, obeys};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{subscribe, two_topics};
use crate::judge::{ALICE, CASES, FEW_CASES, GROUP, TOPIC, TOPIC_B};

/// Generates the creation of one of three topics, with up to four partitions.
pub fn creating() -> impl Strategy<Value = Step> {
    (one_of_three_topics(), 1..=4_u16).prop_map(|(topic, partitions)| create(topic, partitions))
}

/// R1: a topic exists from `create_topic` to `delete_topic`, and repeating either call fails.
pub fn duplicate_topic_create_or_delete_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => creating(), 2 => one_of_three_topics().prop_map(delete), 2 => Just(list_topics())];

    property.cases(FEW_CASES).forall(vec(steps, 1..16), matches_reference)
}

/// R1: `get_topic_config` returns the settings of the first `create_topic`, or `None`.
pub fn topics_keep_their_settings(property: &mut PropertyRunner<Script>) -> Verdict {
    let partitions = 1..9_u16;
    let retentions_ms = (1..100_000_u64).prop_map(Some);
    let max_sizes = (1..100_000_usize).prop_map(Some);
    let creations = (one_of_three_topics(), partitions, retentions_ms, max_sizes)
        .prop_map(|(topic, partitions, retention_ms, max_size)| create_with(topic, partitions, retention_ms, max_size));
    let steps = prop_oneof![creations, one_of_three_topics().prop_map(topic_settings)];

    property.cases(FEW_CASES).forall(vec(steps, 1..12), matches_reference)
}

/// R1: `delete_topic` removes one topic with its messages, and a new topic starts at offset 0.
pub fn recreated_topic_starts_empty(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => one_of_two_topics().prop_map(|topic| create(topic, 1)),
        4 => one_of_two_topics().prop_map(|topic| publish(topic, None)),
        1 => one_of_two_topics().prop_map(delete),
    ];
    property
        .cases(FEW_CASES)
        .forall(after(vec![create(TOPIC, 1)], steps, 16), matches_reference)
}

/// R1: after `delete_topic`, a group reads the new topic from the start, and keeps its place in the
/// others.
pub fn a_recreated_topic_is_read_from_its_beginning(property: &mut PropertyRunner<Script>) -> Verdict {
    let recreate_while_empty = |topic| {
        vec![
            leave(ALICE),
            delete(topic),
            create(topic, 1),
            subscribe(ALICE, &[TOPIC, TOPIC_B]),
        ]
    };
    let runs = prop_oneof![
        8 => one_of_two_topics().prop_map(|topic| vec![publish(topic, None)]),
        5 => poll_size().prop_map(|max| vec![consume(ALICE, max)]),
        2 => one_of_two_topics().prop_map(recreate_while_empty),
        1 => one_of_two_topics().prop_map(|topic| vec![delete(topic), create(topic, 1), rejoin(ALICE)]),
    ];
    let scripts = vec(runs, 1..20).prop_map(|runs| two_topics(0, &runs.concat()));

    let verdict = property
        .cases(CASES)
        .forall(with_suffix(scripts, &[drain(GROUP)]), obeys(DRAINED_SAFELY));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// R1: `delete_topic` ends the deliveries of its topic, and does not disturb the other topics.
pub fn deleting_a_topic_does_not_affect_other_topics(property: &mut PropertyRunner<Script>) -> Verdict {
    let setup = vec![
        create(TOPIC, 2),
        create(TOPIC_B, 1),
        subscribe(ALICE, &[TOPIC, TOPIC_B]),
    ];
    let steps = prop_oneof![6 => publishing_to(one_of_two_topics()), 3 => poll_size().prop_map(|max| consume(ALICE, max)), 1 => Just(delete(TOPIC_B))];

    let verdict = property
        .cases(FEW_CASES)
        .forall(after(setup, steps, 20), obeys(IN_ORDER));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}
