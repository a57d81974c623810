//! Checks of RabbitMQ's queues, competing consumers and acknowledgements.

use ex18_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::{BACKLOG, PAST_U8, after, for_related, payloads};

fn worker() -> impl Strategy<Value = u8> {
    0..3_u8
}

/// Pairs each queue with an otherwise unused consumer, which reads its contents.
fn queues_with_consumers() -> impl Iterator<Item = (u8, u8)> {
    (0..3).map(|q| (q, q + 3))
}

/// Consumers 0 and 10 have the same tag on different channels. Each takes one of three messages
/// before `ending` runs.
fn on_two_channels(ending: &[Step]) -> Vec<Step> {
    let beginning = [
        declare(0),
        consume(0, 0),
        another_channel(),
        consume(10, 0),
        put(0),
        put(0),
        put(0),
        take(0),
        take(10),
    ];
    [&beginning, ending].concat()
}

fn taking() -> impl Strategy<Value = Step> {
    worker().prop_map(take)
}

/// R12, R11: a queue gives its messages in the order in which they were published, and no others.
pub fn queues_are_first_in_first_out(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => (0..2_u8).prop_map(put), 2 => (0..2_u8).prop_map(take)];
    let beginning = vec![declare(0), declare(1), consume(0, 0), consume(1, 1)];
    property
        .cases(72)
        .forall(after(beginning, steps, 20), matches_reference)
        .and_then(|| {
            let script = [
                for_related(&[declare, put]),
                super::RELATED
                    .map(|q| [another_channel(), consume(q, q), take_all(q)])
                    .concat(),
            ]
            .concat();
            property.every(shrink::never([&script]), matches_reference)
        })
        .and_then(|| {
            let script = [
                vec![declare(0), consume(0, 0)],
                vec![put(0); BACKLOG.into()],
                vec![take_all(0)],
            ]
            .concat();
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R11: a message carries its routing key and its payload.
pub fn queue_message_keeps_its_routing_key_and_payload(property: &mut PropertyRunner<Script>) -> Verdict {
    let message = vec(any::<u8>(), 0..6).prop_map(|payload| take_payload(0, 0, payload));
    property
        .cases(32)
        .forall(after(vec![declare(0), consume(0, 0)], message, 4), matches_reference)
        .and_then(|| {
            let script = [
                &[declare(200), consume(0, 200)][..],
                &payloads().map(|payload| take_payload(0, 200, payload)),
            ]
            .concat();
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R12: consumers compete: each message goes to the one that asks first, and nothing is set aside
/// for the others.
pub fn queue_consumers_compete_for_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = || vec(prop_oneof![1 => Just(put(0)), 1 => taking()], 1..14);
    let script = (steps(), steps()).prop_map(|(before, afterwards)| {
        let beginning = vec![declare(0), consume(0, 0), consume(1, 0)];
        // The third consumer starts later, and must still receive messages.
        [beginning, before, vec![consume(2, 0)], afterwards].concat()
    });
    property.cases(72).forall(script, matches_reference)
}

/// R11: declaring an existing queue succeeds and keeps its messages.
pub fn redeclaring_a_queue_keeps_its_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => Just(put(0)), 2 => Just(declare(0)), 2 => Just(take(0))];
    let beginning = vec![declare(0), consume(0, 0)];
    property
        .cases(64)
        .forall(
            with_suffix(after(beginning, steps, 12), &[take_all(0)]),
            matches_reference,
        )
        .and_then(|| {
            let script = vec![
                declare(0),
                put(0),
                another_channel(),
                declare(0),
                put(0),
                consume(0, 0),
                take_all(0),
            ];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R11: the channels of a connection share its queues, and other connections do not.
pub fn channels_share_the_queues(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => Just(put(0)), 2 => Just(another_channel()), 2 => taking()];
    let consumers = (0..3).flat_map(|w| [consume(w, 0), another_channel()]);
    let beginning = [declare(0)].into_iter().chain(consumers).collect();
    property
        .cases(64)
        .forall(after(beginning, steps, 14), matches_reference)
        .and_then(|| {
            let script = vec![declare(0), put_elsewhere(0), consume(0, 0), take_all(0)];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R11: publishing to or consuming from an undeclared queue is an error, and does not create it.
pub fn unknown_queues_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let q = || 0..3_u8;
    let steps = prop_oneof![
        2 => q().prop_map(put),
        2 => (worker(), q()).prop_map(|(w, q)| consume(w, q)),
        1 => q().prop_map(declare),
    ];
    let ending: Vec<Step> = queues_with_consumers()
        .flat_map(|(q, w)| [consume(w, q), take_all(w)])
        .collect();
    property
        .cases(72)
        .forall(with_suffix(vec(steps, 1..14), &ending), matches_reference)
}

/// R11: only the default exchange `""` exists; publishing on another is refused and reaches no
/// queue.
pub fn unknown_exchanges_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let exchange = prop::sample::select(vec!["nowhere", "q0", " ", "default", "amq.direct", "amq.default"]);
    let refused = exchange.prop_map(|name| put_on_exchange(0, name.into()));
    let steps = prop_oneof![2 => Just(put(0)), 2 => refused, 1 => Just(take(0))];
    let beginning = vec![declare(0), consume(0, 0)];
    property.cases(48).forall(
        with_suffix(after(beginning, steps, 10), &[take_all(0)]),
        matches_reference,
    )
}

/// R12: a consumer that found the queue empty receives later messages.
pub fn queue_consumer_receives_later_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => (1..100_u16).prop_map(|after| take_meanwhile(0, 0, after)),
        1 => Just(take(0)),
        1 => Just(put(0)),
    ];
    let beginning = vec![declare(0), consume(0, 0)];
    property.cases(32).forall(after(beginning, steps, 6), matches_reference)
}

/// R12: of two consumers that wait, each gets one of two messages.
pub fn waiting_queue_consumers_each_get_one_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let together = Just(take_together(0, 1, 0));
    let beginning = vec![declare(0), consume(0, 0), consume(1, 0)];
    property
        .cases(8)
        .forall(after(beginning, together, 4), matches_reference)
}

/// R13: dropping a consumer returns its unacknowledged messages to their original positions.
pub fn dropping_a_consumer_requeues_its_messages_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
            4 => Just(put(0)),
            1 => worker().prop_map(|w| consume(w, 0)),
            2 => worker().prop_map(drop_consumer),
    1 => Just(another_channel()),
    1 => Just(declare(0)),
            4 => taking(),
        ];
    let beginning = vec![declare(0), consume(0, 0), consume(1, 0)];
    let ending = [
        drop_consumer(0),
        drop_consumer(1),
        drop_consumer(2),
        consume(0, 0),
        take_all(0),
    ];
    property
        .cases(96)
        .forall(with_suffix(after(beginning, steps, 24), &ending), matches_reference)
        .and_then(|| {
            property.every(
                shrink::never([on_two_channels(&[
                    declare(0),
                    drop_consumer(0),
                    take_all(10),
                    drop_consumer(10),
                    consume(1, 0),
                    take_all(1),
                ])]),
                matches_reference,
            )
        })
        .and_then(|| {
            // Neither the number of held messages nor the number of redeliveries is limited.
            let script = |(messages, rounds)| {
                [
                    vec![declare(0)],
                    vec![put(0); messages],
                    vec![[consume(0, 0), take_all(0)]; rounds].concat(),
                ]
                .concat()
            };
            property.every([(2, 30), (PAST_U8.into(), 2)].map(script).to_vec(), matches_reference)
        })
}

/// R13: only unacknowledged messages are delivered again.
pub fn acknowledged_messages_are_not_redelivered(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => Just(put(0)),
        4 => (0..2_u8).prop_map(take),
        3 => (0..2_u8, any::<u8>()).prop_map(|(w, number)| ack(w, number)),
        1 => (0..2_u8).prop_map(|w| consume(w, 0)),
    ];
    let beginning = vec![declare(0), consume(0, 0), consume(1, 0)];
    let ending = [drop_consumer(0), drop_consumer(1), consume(0, 0), take_all(0)];
    property
        .cases(96)
        .forall(with_suffix(after(beginning, steps, 24), &ending), matches_reference)
        .and_then(|| {
            let script = on_two_channels(&[
                take(0),
                ack(0, 1),
                drop_consumer(0),
                take(10),
                ack(10, 1),
                drop_consumer(10),
                consume(1, 0),
                take_all(1),
            ]);
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R13: acknowledging a message that the consumer does not hold is an error and has no effect.
pub fn ack_of_a_message_that_is_not_held_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let w = || 0..2_u8;
    let steps = prop_oneof![
        3 => Just(put(0)),
        3 => w().prop_map(take),
        1 => w().prop_map(|w| ack(w, 0)),
        2 => w().prop_map(|w| ack_for(w, 1 - w)),
        2 => w().prop_map(ack_again),
    ];
    let beginning = vec![declare(0), consume(0, 0), consume(1, 0)];
    let ending = [drop_consumer(0), drop_consumer(1), consume(0, 0), take_all(0)];
    property
        .cases(96)
        .forall(with_suffix(after(beginning, steps, 20), &ending), matches_reference)
        .and_then(|| {
            let script = [
                vec![repeat_payloads()],
                on_two_channels(&[
                    take(0),
                    ack_for(0, 10),
                    ack(0, 0),
                    ack_again(0),
                    drop_consumer(0),
                    take_all(10),
                ]),
            ]
            .concat();
            property.every(shrink::never([&script]), matches_reference)
        })
        .and_then(|| {
            // Messages at the same position of two queues are different messages.
            let script = vec![
                declare(0),
                declare(1),
                consume(0, 0),
                consume(1, 1),
                put(0),
                put(1),
                take(0),
                take(1),
                ack_for(0, 1),
                ack(0, 0),
                ack(1, 0),
            ];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}
