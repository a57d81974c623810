//! Checks of the limit on unacknowledged messages.

use ex06_protocol::{Client, Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, shrink};
use proptest::prelude::*;

use crate::judge::generators::{after, after_any, polling, publishing};
use crate::judge::model::{EXACT, Rule, obeys};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{compare, configured, fill, one_topic, subscribe};
use crate::judge::{
    ALICE, ALICE_IN_B, BOB, CAROL, CASES, DEFAULT_MAX_UNACKED, FEW_CASES, PAST_A_BATCH, TOPIC, TOPIC_B,
};

/// The `max_unacked_messages` of most fixed scripts. Each of their polls either fits in the limit
/// or finds no room at all, so its result is determined.
const LIMIT: u8 = 2;

/// R10: each consumer can hold up to `max_unacked_messages` unacknowledged messages, and no more.
pub fn unacknowledged_messages_are_limited(property: &mut PropertyRunner<Script>) -> Verdict {
    let setups = (1..7_u8).prop_map(|limit| vec![limit_unacked(limit), create(TOPIC, 2), subscribe(ALICE, &[TOPIC])]);
    let steps = prop_oneof![
        3 => publishing(),
        3 => (1..5_usize).prop_map(|max| poll(ALICE, max)),
        1 => Just(acknowledge(ALICE)),
    ];

    let mut fixed = Vec::new();
    for script in counting_mistakes() {
        fixed.push(configured(limit_unacked(LIMIT), script));
    }
    fixed.extend([
        consumers_share_the_limit(ALICE, BOB),
        consumers_share_the_limit(BOB, ALICE),
        consumers_share_the_limit(ALICE, CAROL),
        consumers_share_the_limit(ALICE, ALICE_IN_B),
    ]);

    let default_limit_is_wrong = one_topic(
        DEFAULT_MAX_UNACKED + 1,
        &[poll(ALICE, DEFAULT_MAX_UNACKED), poll(ALICE, 1)],
    );
    fixed.push(default_limit_is_wrong);

    property
        .cases(CASES)
        .forall(after_any(setups, steps, 30), obeys(&[Rule::Limit]))
        .and_then(|| compare(property, &fixed))
}

/// Returns scripts, for a broker with [`LIMIT`], in which the number of Alice's messages changes.
fn counting_mistakes() -> Vec<Vec<Step>> {
    let redelivery_is_not_counted_or_another_group_frees_room = one_topic(
        5,
        &[
            subscribe(ALICE_IN_B, &[TOPIC]),
            poll(ALICE, 2),
            rejoin(ALICE),
            poll(ALICE, 2),
            leave(ALICE_IN_B),
            poll(ALICE, 1),
        ],
    );

    let partial_acknowledgement_frees_the_wrong_room = one_topic(
        5,
        &[
            poll(ALICE, 2),
            acknowledge_up_to(ALICE, 0),
            poll(ALICE, 1),
            poll(ALICE, 1),
            rejoin(ALICE),
            poll(ALICE, 2),
        ],
    );

    let topics_are_counted_apart_or_after_deletion = vec![
        create(TOPIC, 1),
        create(TOPIC_B, 1),
        fill(TOPIC, 4),
        subscribe(ALICE, &[TOPIC, TOPIC_B]),
        poll(ALICE, 2),
        fill(TOPIC_B, 2),
        poll(ALICE, 1),
        delete(TOPIC),
        poll(ALICE, 2),
    ];

    let exactly_once_is_not_limited = vec![
        create(TOPIC, 1),
        fill(TOPIC, 4),
        join(ALICE, vec![TOPIC], Semantics::ExactlyOnce),
        consume(ALICE, 1),
        poll(ALICE, 2),
        poll(ALICE, 1),
    ];

    vec![
        redelivery_is_not_counted_or_another_group_frees_room,
        partial_acknowledgement_frees_the_wrong_room,
        topics_are_counted_apart_or_after_deletion,
        exactly_once_is_not_limited,
    ]
}

/// Returns a script in which the consumer `full` reaches its limit. The consumer `other` must still
/// read another topic, and its acknowledgement must free no room for `full`.
fn consumers_share_the_limit(full: Client, other: Client) -> Vec<Step> {
    vec![
        limit_unacked(LIMIT),
        create(TOPIC, 1),
        create(TOPIC_B, 1),
        fill(TOPIC, 4),
        fill(TOPIC_B, 4),
        subscribe(full, &[TOPIC]),
        subscribe(other, &[TOPIC_B]),
        poll(full, LIMIT.into()),
        consume(other, LIMIT.into()),
        poll(full, 1),
    ]
}

/// R10: `max_unacked_messages` does not limit an `AtMostOnce` consumer.
pub fn at_most_once_ignores_max_unacked_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let join_at_most_once = join(ALICE, vec![TOPIC], Semantics::AtMostOnce);
    let setup = vec![limit_unacked(LIMIT), create(TOPIC, 2), join_at_most_once.clone()];
    let steps = prop_oneof![3 => publishing(), 1 => polling()];

    let default_limit_applies = vec![
        create(TOPIC, 1),
        join_at_most_once,
        fill(TOPIC, PAST_A_BATCH),
        poll(ALICE, 2 * DEFAULT_MAX_UNACKED),
    ];

    let verdict = property
        .cases(FEW_CASES)
        .forall(after(setup, steps, 20), obeys(EXACT))
        .and_then(|| property.every(shrink::by_steps([default_limit_applies]), obeys(EXACT)));
    require_delivery(property, Semantics::AtMostOnce, verdict)
}
