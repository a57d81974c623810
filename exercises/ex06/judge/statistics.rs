//! Checks of the statistics.

use ex06_protocol::{Client, DEAD_LETTERS, Response, Script, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{prelude::*, sample::select};
use runner::Protocol;

use crate::judge::generators::{after, any_consumer, one_of_three_topics, publishing_to};
use crate::judge::scenarios::{compare, fill, one_topic, subscribe, two_topics};
use crate::judge::topics::creating;
use crate::judge::{
    ALICE, ALICE_IN_B, ALICE_IN_C, BOB, CASES, Case, DEFAULT_MAX_SIZE, FEW_CASES, GROUP, GROUP_C, PAST_U8, TOPIC,
    TOPIC_B,
};

/// R14: the statistics count the existing topics and partitions, and the retained messages.
pub fn stats_count_topics_partitions_and_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let queries = vec![
        total_messages(),
        total_topics(),
        total_partitions(),
        messages_per_topic(),
    ];
    let steps = prop_oneof![
        2 => creating(),
        4 => publishing_to(one_of_three_topics()),
        1 => one_of_three_topics().prop_map(delete),
        3 => select(queries),
    ];

    let consumed_or_refused_message_changes_the_count = one_topic(
        PAST_U8.into(),
        &[
            consume(ALICE, 2),
            publish_sized(TOPIC, DEFAULT_MAX_SIZE + 1),
            total_messages(),
            messages_per_topic(),
        ],
    );
    let dead_letter_topic_is_not_counted = vec![
        create(TOPIC, PAST_U8),
        create(DEAD_LETTERS, 1),
        fill(DEAD_LETTERS, 1),
        total_partitions(),
        total_topics(),
        total_messages(),
    ];
    let fixed = [
        consumed_or_refused_message_changes_the_count,
        dead_letter_topic_is_not_counted,
    ];

    property
        .cases(CASES)
        .forall(
            after(vec![create(TOPIC, 2)], steps, 20),
            matches_reference_except_receipts,
        )
        .and_then(|| compare(property, &fixed))
}

/// Requires the responses of the reference. Of a `publish`, only its success is compared, because
/// the broker chooses the partition.
fn matches_reference_except_receipts(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, actual) in case.steps() {
        let expected = &case.expected()[at];
        let is_match = match (actual, expected) {
            (Response::publish(actual), Response::publish(expected)) => actual.is_ok() == expected.is_ok(),
            _ => actual == expected,
        };

        if !is_match {
            return Err(Violation::new(at, Script::show(expected), Script::show(actual)));
        }
    }
    Ok(())
}

/// R14: the statistics count consumer groups, not their members.
pub fn stats_count_consumer_groups(property: &mut PropertyRunner<Script>) -> Verdict {
    let clients = (GROUP..=GROUP_C, any_consumer()).prop_map(|(group, namesake)| Client { group, ..namesake });
    let steps = prop_oneof![2 => clients.prop_map(|client| subscribe(client, &[TOPIC])), 1 => Just(total_groups())];

    let departure_or_refused_call_changes_the_count = two_topics(
        1,
        &[
            subscribe(BOB, &[TOPIC_B]),
            leave(BOB),
            poll(ALICE_IN_B, 1),
            leave(ALICE_IN_C),
            total_groups(),
        ],
    );

    property
        .cases(FEW_CASES)
        .forall(after(vec![create(TOPIC, 2)], steps, 12), matches_reference)
        .and_then(|| compare(property, &[departure_or_refused_call_changes_the_count]))
}
