//! Checks of polling: contents, order and batch size.

use ex06_protocol::{Client, Contents, Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{prelude::*, sample::select};

use crate::judge::generators::{
    after, any_contents, one_of_two_topics, poll_size, polling_by, publishing, publishing_to,
};
use crate::judge::model::{EXACT, IN_ORDER, obeys};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{compare, empty_topic, fill, large_contents, one_topic, subscribe, unusual_contents};
use crate::judge::{ALICE, ALICE_IN_B, ALICE_IN_C, CASES, FEW_CASES, PAST_A_BATCH, PAST_U8, TOPIC, TOPIC_B};

/// More messages than a poll that is capped at 500 or 512 returns.
const LONG_POLL: usize = 600;

/// R4: a message arrives with the key, the payload and the headers with which it was published.
pub fn messages_arrive_as_they_were_published(property: &mut PropertyRunner<Script>) -> Verdict {
    const PAST_A_PAGE: usize = 5000;
    const MANY_HEADERS: usize = 65;

    let steps = prop_oneof![
        2 => any_contents().prop_map(|contents| publish_contents(TOPIC, contents)),
        1 => poll_size().prop_map(|max| poll_contents(ALICE, max)),
    ];

    let contents_are_normalised = read_in_two_groups(unusual_contents());
    let contents_are_truncated = read_in_two_groups(large_contents(PAST_U8.into(), PAST_A_PAGE, MANY_HEADERS));

    property
        .cases(CASES)
        .forall(after(empty_topic(), steps, 16), matches_reference)
        .and_then(|| compare(property, &[contents_are_normalised, contents_are_truncated]))
}

/// Returns a script in which two groups read one message with these `contents`.
fn read_in_two_groups(contents: Contents) -> Vec<Step> {
    vec![
        create(TOPIC, 1),
        subscribe(ALICE, &[TOPIC]),
        subscribe(ALICE_IN_B, &[TOPIC]),
        publish_contents(TOPIC, contents),
        poll_contents(ALICE, 1),
        poll_contents(ALICE_IN_B, 1),
    ]
}

/// R5, R4: every group receives every message at its own pace, even if it joins later.
pub fn groups_read_independently(property: &mut PropertyRunner<Script>) -> Verdict {
    const ONE_OF_EACH_GROUP: [Client; 3] = [ALICE, ALICE_IN_B, ALICE_IN_C];

    let setup = vec![create(TOPIC, 2), subscribe(ALICE, &[TOPIC])];
    let steps = prop_oneof![
        4 => publishing(),
        1 => select(&ONE_OF_EACH_GROUP).prop_map(|client| subscribe(client, &[TOPIC])),
        3 => polling_by(select(&ONE_OF_EACH_GROUP)),
    ];
    let fixed = [2, PAST_A_BATCH].map(acknowledgement_deletes_messages);

    let verdict = property
        .cases(CASES)
        .forall(after(setup, steps, 24), obeys(IN_ORDER))
        .and_then(|| property.every(fixed, obeys(IN_ORDER)));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// Returns a script in which one group acknowledges messages, and a later group must still receive
/// the whole `backlog`. The backlog is at most [`PAST_A_BATCH`] messages.
fn acknowledgement_deletes_messages(backlog: usize) -> Vec<Step> {
    let half = PAST_A_BATCH / 2;
    let calls = [
        consume(ALICE, LONG_POLL),
        subscribe(ALICE_IN_B, &[TOPIC]),
        leave(ALICE),
        consume(ALICE_IN_B, half),
        consume(ALICE_IN_B, half),
        consume(ALICE_IN_B, 1),
    ];
    one_topic(backlog, &calls)
}

/// R4: `poll` returns as many messages as there are to read, up to `max_messages`.
pub fn poll_returns_available_messages_up_to_max_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let setup = vec![
        create(TOPIC, 3),
        create(TOPIC_B, 1),
        subscribe(ALICE, &[TOPIC, TOPIC_B]),
    ];
    let steps = prop_oneof![
        2 => publishing_to(one_of_two_topics()),
        1 => (0..6_usize).prop_map(|max| poll(ALICE, max)),
    ];

    let zero_in_16_bits = 1 << 16;
    let extreme_max_is_misread = vec![
        create(TOPIC, 2),
        join(ALICE, vec![TOPIC], Semantics::AtMostOnce),
        fill(TOPIC, 5),
        poll(ALICE, 0),
        poll(ALICE, 2),
        poll(ALICE, zero_in_16_bits),
    ];
    let poll_visits_few_partitions = vec![
        create(TOPIC, PAST_U8),
        subscribe(ALICE, &[TOPIC]),
        fill(TOPIC, LONG_POLL),
        poll(ALICE, LONG_POLL + 1),
    ];
    let long_poll_is_capped = one_topic(LONG_POLL, &[poll(ALICE, LONG_POLL - 1), poll(ALICE, 2)]);
    let fixed = [extreme_max_is_misread, poll_visits_few_partitions, long_poll_is_capped];

    let verdict = property
        .cases(FEW_CASES)
        .forall(after(setup, steps, 24), obeys(EXACT))
        .and_then(|| property.every(fixed, obeys(EXACT)));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}
