//! Checks of acknowledgements and rejections.

use ex06_protocol::{Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::prelude::*;

use crate::judge::generators::{after, polling};
use crate::judge::model::{IN_ORDER, obeys};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{
    compare, configured, empty_topic, fill, one_topic, subscribe, two_topics, unusual_contents,
};
use crate::judge::{ALICE, ALICE_IN_B, BOB, CASES, PAST_U8, TOPIC, TOPIC_B};

/// Generates an acknowledgement of one of the first four messages that Alice holds.
fn acknowledging() -> impl Strategy<Value = Step> {
    (0..4_u8).prop_map(|nth| acknowledge_up_to(ALICE, nth))
}

/// R8: a consumer that rejoins resumes right after the last acknowledged offset.
pub fn acknowledged_messages_are_not_redelivered(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => Just(publish(TOPIC, None)),
        3 => polling(),
        3 => acknowledging(),
        1 => Just(leave(ALICE)),
        2 => Just(subscribe(ALICE, &[TOPIC])),
    ];

    let verdict = property
        .cases(CASES)
        .forall(after(empty_topic(), steps, 24), obeys(IN_ORDER))
        .and_then(|| property.every(acknowledgement_mistakes(), obeys(IN_ORDER)));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// Returns scripts in which Alice acknowledges some of her messages, rejoins and reads on.
fn acknowledgement_mistakes() -> Vec<Vec<Step>> {
    let covers_the_wrong_messages = one_topic(
        3,
        &[
            poll(ALICE, 3),
            acknowledge_up_to(ALICE, 1),
            rejoin(ALICE),
            poll(ALICE, 3),
        ],
    );

    let covers_another_topic = two_topics(
        2,
        &[
            poll(ALICE, 4),
            acknowledge_up_to(ALICE, 0),
            rejoin(ALICE),
            consume(ALICE, 4),
            rejoin(ALICE),
            poll(ALICE, 4),
        ],
    );

    let many = usize::from(PAST_U8);
    let offset_is_truncated = one_topic(
        many,
        &[
            poll(ALICE, many),
            rejoin(ALICE),
            consume(ALICE, many - 1),
            rejoin(ALICE),
            poll(ALICE, 2),
        ],
    );

    vec![covers_the_wrong_messages, covers_another_topic, offset_is_truncated]
}

/// R8: a message rejected by `nack` is redelivered before later messages.
pub fn nacked_message_is_redelivered_before_later_ones(property: &mut PropertyRunner<Script>) -> Verdict {
    // The step `nack` needs a consumer that holds exactly one message.
    let poll_sizes = prop_oneof![2 => Just(1), 1 => 2..4_usize];
    let steps = prop_oneof![
        3 => Just(publish(TOPIC, None)),
        3 => poll_sizes.prop_map(|max| poll(ALICE, max)),
        2 => Just(nack(ALICE)),
        1 => acknowledging(),
    ];

    property
        .cases(CASES)
        .forall(after(empty_topic(), steps, 24), matches_reference)
        .and_then(|| compare(property, &mistakes_in_redelivery()))
        .and_then(|| compare(property, &rejections_that_affect_others()))
}

/// Returns scripts in which Alice rejects messages, and must receive them again.
fn mistakes_in_redelivery() -> Vec<Vec<Step>> {
    let only_one_entry_counts = two_topics(
        1,
        &[
            poll(ALICE, 2),
            nack_offsets(ALICE, vec![(TOPIC, 0), (TOPIC_B, 0)]),
            poll(ALICE, 3),
            poll(ALICE, 3),
        ],
    );

    let wrong_message_comes_first = one_topic(
        3,
        &[poll(ALICE, 3), nack_offsets(ALICE, vec![(TOPIC, 0)]), poll(ALICE, 1)],
    );

    let mut contents_are_changed = empty_topic();
    contents_are_changed.extend([
        publish_contents(TOPIC, unusual_contents()),
        poll_and_nack(ALICE, 1),
        poll_contents(ALICE, 1),
    ]);

    let rejection_frees_no_room = one_topic(2, &[poll_and_nack(ALICE, 3), consume(ALICE, 1), poll(ALICE, 1)]);

    vec![
        only_one_entry_counts,
        wrong_message_comes_first,
        contents_are_changed,
        configured(limit_unacked(1), rejection_frees_no_room),
    ]
}

/// Returns scripts in which another consumer must keep its message when Alice rejects hers.
fn rejections_that_affect_others() -> Vec<Vec<Step>> {
    let another_member_is_rewound = [
        create(TOPIC_B, 1),
        fill(TOPIC_B, 1),
        subscribe(BOB, &[TOPIC_B]),
        poll(BOB, 1),
        poll_and_nack(ALICE, 1),
        poll(BOB, 1),
    ];
    let another_group_is_rewound = [
        subscribe(ALICE_IN_B, &[TOPIC]),
        poll(ALICE_IN_B, 1),
        poll_and_nack(ALICE, 1),
        poll(ALICE_IN_B, 1),
        rejoin(ALICE),
        poll(ALICE, 3),
    ];

    vec![
        one_topic(1, &another_member_is_rewound),
        one_topic(1, &another_group_is_rewound),
    ]
}
