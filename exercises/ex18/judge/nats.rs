//! Checks of NATS subscriptions.

use ex18_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::{PAST_64, after, for_related, payloads};

/// More unread messages than a buffer of 10,000 holds.
const UNREAD: u16 = 10_100;
/// A wait of over a minute.
const LONG_WAIT_MS: u16 = 61_000;

fn listener() -> impl Strategy<Value = u8> {
    0..3_u8
}

/// R9: each subscriber receives, in order, all messages published since it subscribed.
pub fn nats_subscribers_receive_all_messages_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        1 => listener().prop_map(|l| listen(l, 0)),
        3 => (1..3_u16).prop_map(|messages| publish(0, messages)),
        3 => listener().prop_map(receive_all),
    ];
    let beginning = vec![listen(0, 0), listen(1, 0)];
    property
        .cases(96)
        .forall(
            with_suffix(after(beginning, steps, 14), &[receive_all(0), receive_all(1)]),
            matches_reference,
        )
        .and_then(|| {
            let script = (0..PAST_64)
                .map(|l| listen(l, 0))
                .chain([repeat_payloads(), publish(0, 2)])
                .chain((0..PAST_64).map(receive_all))
                .collect();
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R9: a new or dropped subscription affects no other, and earlier messages are not replayed.
pub fn nats_subscriptions_are_independent(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => listener().prop_map(|l| listen(l, 0)),
        1 => listener().prop_map(stop_listening),
        3 => Just(publish(0, 1)),
        3 => listener().prop_map(receive),
    ];
    let ending: Vec<Step> = (0..3).map(receive_all).collect();
    property
        .cases(96)
        .forall(with_suffix(vec(steps, 1..20), &ending), matches_reference)
        .and_then(|| {
            let script = vec![
                listen(0, 0),
                listen(1, 0),
                listen(2, 0),
                stop_listening(0),
                publish(0, 1),
                disconnect(),
                receive_all(1),
                receive_all(2),
            ];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R9: a subscription receives only its exact subject; publishing without subscribers succeeds.
pub fn nats_subscription_receives_only_its_subject(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => (0..3_u8).prop_map(|s| publish(s, 1)),
        2 => (0..2_u8).prop_map(receive),
    ];
    let beginning = vec![listen(0, 0), listen(1, 1)];
    property
        .cases(64)
        .forall(after(beginning, steps, 16), matches_reference)
        .and_then(|| {
            let script = for_related(&[|s| listen(s, s), |s| publish(s, 1), receive_all]);
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R9: a message carries its subject and its payload.
pub fn nats_message_keeps_its_subject_and_payload(property: &mut PropertyRunner<Script>) -> Verdict {
    let message = vec(any::<u8>(), 0..6).prop_map(|payload| publish_payload(0, payload));
    let steps = prop_oneof![1 => message, 1 => Just(receive_payload(0))];
    property
        .cases(64)
        .forall(after(vec![listen(0, 0)], steps, 12), matches_reference)
        .and_then(|| {
            let script = [
                vec![listen(0, 200)],
                payloads()
                    .map(|payload| [publish_payload(200, payload), receive_payload(0)])
                    .concat(),
            ]
            .concat();
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R10: a slow subscriber loses no message and does not delay the others.
pub fn a_slow_subscriber_loses_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..300_u16, 1..5_u16).prop_map(|(many, more)| {
        let received = || vec![receive_all(0)];
        let begin = vec![listen(0, 0), listen(1, 0), publish(0, many)];
        [
            begin,
            received(),
            vec![publish(0, more)],
            received(),
            vec![receive_all(1)],
        ]
        .concat()
    });
    property.cases(2).forall(script, matches_reference).and_then(|| {
        let script = [listen(0, 0), publish(0, UNREAD), receive_all(0)];
        property.every(shrink::never([&script]), matches_reference)
    })
}

/// R10: `next` waits until a message is published, then returns it.
pub fn a_subscription_waits_for_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => (1..100_u16).prop_map(|after| receive_meanwhile(0, 0, after)),
        2 => Just(receive(0)),
        1 => Just(publish(0, 1)),
    ];
    property
        .cases(48)
        .forall(after(vec![listen(0, 0)], steps, 8), matches_reference)
        .and_then(|| {
            let script = vec![
                listen(0, 0),
                receive_meanwhile(0, 1, 5),
                receive_meanwhile(0, 0, LONG_WAIT_MS),
            ];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R10: once the client is dropped, `next` returns the remaining messages and then `None`.
pub fn nats_subscription_ends_when_the_client_is_dropped(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (0..4_u16, 0..3_usize).prop_map(|(messages, received)| {
        let read = vec![receive(0); received];
        [
            vec![listen(0, 0), listen(1, 1), publish(0, messages)],
            read,
            vec![disconnect()],
        ]
        .concat()
    });
    let ending = [receive_all(0), receive_all(1), receive(0)];
    property
        .cases(24)
        .forall(with_suffix(script, &ending), matches_reference)
        .and_then(|| {
            let script = vec![
                listen(0, 0),
                listen(1, 1),
                listen(2, 2),
                stop_listening(0),
                disconnect_meanwhile(2),
                receive(1),
            ];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}
