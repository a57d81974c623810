//! Checks of NATS subscriptions.

use ex18_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::scripts::*;

/// More unread messages than a buffer of 10,000 holds.
const UNREAD: u16 = 10_100;
/// A wait of over a minute.
const LONG_WAIT_MS: u16 = 61_000;

/// Generates a new subscription to [`SUBJECT`] in one of three slots.
fn listening() -> impl Strategy<Value = Step> {
    one_of_three().prop_map(|subscriber| listen(subscriber, SUBJECT))
}

/// R9: each subscriber receives, in order, all messages published since it subscribed.
pub fn nats_subscribers_receive_all_messages_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        1 => listening(),
        3 => (1..3_u16).prop_map(|messages| publish(SUBJECT, messages)),
        3 => one_of_three().prop_map(receive_all),
    ];
    let histories = after(vec![listen(0, SUBJECT), listen(1, SUBJECT)], step, 14);
    let ending = [receive_all(0), receive_all(1)];

    let fixed = [vec![repeat_payloads()], subscribers_are_limited()].concat();
    property
        .cases(96)
        .forall(with_suffix(histories, &ending), matches_reference)
        .and_then(|| property.every(shrink::by_steps([fixed]), matches_reference))
}

/// R9: a new or dropped subscription affects no other, and earlier messages are not replayed.
pub fn nats_subscriptions_are_independent(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => listening(),
        1 => one_of_three().prop_map(stop_listening),
        3 => Just(publish(SUBJECT, 1)),
        3 => one_of_three().prop_map(receive),
    ];
    let ending: Vec<Step> = one_of_three().map(receive_all).collect();

    let dropped_subscriber_ends_the_delivery = vec![
        listen(0, SUBJECT),
        listen(1, SUBJECT),
        listen(2, SUBJECT),
        stop_listening(0),
        publish(SUBJECT, 1),
        disconnect(),
        receive_all(1),
        receive_all(2),
    ];

    property
        .cases(96)
        .forall(with_suffix(vec(step, 1..20), &ending), matches_reference)
        .and_then(|| {
            property.every(
                shrink::by_steps([dropped_subscriber_ends_the_delivery]),
                matches_reference,
            )
        })
}

/// R9: a subscription receives only its exact subject; publishing without subscribers succeeds.
pub fn nats_subscription_receives_only_its_subject(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => one_of_three().prop_map(|subject| publish(subject, 1)),
        2 => one_of_two().prop_map(receive),
    ];
    let histories = after(vec![listen(0, SUBJECT), listen(1, OTHER)], step, 16);

    property
        .cases(64)
        .forall(histories, matches_reference)
        .and_then(|| property.every(shrink::by_steps([similar_subjects_are_confused()]), matches_reference))
}

/// R9: a message carries its subject and its payload.
pub fn nats_message_keeps_its_subject_and_payload(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        short_payload().prop_map(|payload| publish_payload(SUBJECT, payload)),
        Just(receive_payload(0)),
    ];

    let mut unusual_content_is_changed = vec![listen(0, UPPER_CASE)];
    for payload in unusual_payloads() {
        unusual_content_is_changed.extend([publish_payload(UPPER_CASE, payload), receive_payload(0)]);
    }

    property
        .cases(64)
        .forall(after(vec![listen(0, SUBJECT)], step, 12), matches_reference)
        .and_then(|| property.every(shrink::never([unusual_content_is_changed]), matches_reference))
}

/// R10: a slow subscriber loses no message and does not delay the others.
pub fn a_slow_subscriber_loses_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    const FAST: u8 = 0;
    const SLOW: u8 = 1;

    let histories = (1..PAST_U8, 1..5_u16).prop_map(|(many, more)| {
        vec![
            listen(FAST, SUBJECT),
            listen(SLOW, SUBJECT),
            publish(SUBJECT, many),
            receive_all(FAST),
            publish(SUBJECT, more),
            receive_all(FAST),
            receive_all(SLOW),
        ]
    });

    let channel_is_bounded = [listen(SLOW, SUBJECT), publish(SUBJECT, UNREAD), receive_all(SLOW)];
    property
        .cases(2)
        .forall(histories, matches_reference)
        .and_then(|| property.every(shrink::never([channel_is_bounded]), matches_reference))
}

/// R10: `next` waits until a message is published, then returns it.
pub fn a_subscription_waits_for_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    const SHORT_WAIT_MS: u16 = 5;

    let step = prop_oneof![
        2 => (1..100_u16).prop_map(|delay_ms| receive_meanwhile(0, SUBJECT, delay_ms)),
        2 => Just(receive(0)),
        1 => Just(publish(SUBJECT, 1)),
    ];

    let other_subject_or_timeout_ends_the_wait = vec![
        listen(0, SUBJECT),
        receive_meanwhile(0, OTHER, SHORT_WAIT_MS),
        receive_meanwhile(0, SUBJECT, LONG_WAIT_MS),
    ];

    property
        .cases(48)
        .forall(after(vec![listen(0, SUBJECT)], step, 8), matches_reference)
        .and_then(|| {
            property.every(
                shrink::by_steps([other_subject_or_timeout_ends_the_wait]),
                matches_reference,
            )
        })
}

/// R10: once the client is dropped, `next` returns the remaining messages and then `None`.
pub fn nats_subscription_ends_when_the_client_is_dropped(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = (0..4_u16, 0..3_usize).prop_map(|(messages, early_reads)| {
        let mut script = vec![listen(0, SUBJECT), listen(1, OTHER), publish(SUBJECT, messages)];
        script.extend(vec![receive(0); early_reads]);
        script.push(disconnect());
        script
    });
    let ending = [receive_all(0), receive_all(1), receive(0)];

    let mut waiting_subscriber_is_not_told: Vec<Step> = one_of_three().map(|slot| listen(slot, slot)).collect();
    waiting_subscriber_is_not_told.extend([stop_listening(0), disconnect_meanwhile(2), receive(1)]);

    property
        .cases(24)
        .forall(with_suffix(histories, &ending), matches_reference)
        .and_then(|| property.every(shrink::by_steps([waiting_subscriber_is_not_told]), matches_reference))
}
