//! Checks of RabbitMQ's queues and competing consumers.

use ex18_protocol::{Op, Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink, with_suffix};
use proptest::sample::select;
use proptest::{collection::vec, prelude::*};

use crate::judge::model::delivers_once;
use crate::judge::safety::require_delivery;
use crate::judge::scripts::*;

/// Declares [`QUEUE`], and creates its consumer 0.
fn one_consumer() -> Vec<Step> {
    vec![declare(QUEUE), consume(0, QUEUE)]
}

/// Declares [`QUEUE`], and creates its consumers 0 and 1.
pub fn two_consumers() -> Vec<Step> {
    vec![declare(QUEUE), consume(0, QUEUE), consume(1, QUEUE)]
}

/// R12, R11: a queue gives its messages in the order in which they were published, and no others.
pub fn queues_are_first_in_first_out(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = vec![declare(QUEUE), declare(OTHER), consume(0, QUEUE), consume(1, OTHER)];
    let step = prop_oneof![3 => one_of_two().prop_map(put), 2 => one_of_two().prop_map(take)];

    let fixed = [similar_queues_are_confused(), queue_is_bounded()];
    property
        .cases(72)
        .forall(after(beginning, step, 20), matches_reference)
        .and_then(|| property.every(shrink::never(fixed), matches_reference))
}

/// Returns a script that publishes each of `payloads` to `queue`, and takes it at once.
fn round_trips(queue: Slot, payloads: Vec<Vec<u8>>) -> Vec<Step> {
    let mut script = vec![declare(queue), consume(0, queue)];
    for payload in payloads {
        script.extend([put_payload(queue, payload), take_payload(0)]);
    }
    script
}

/// R11: a message carries its routing key and its payload.
pub fn queue_message_keeps_its_routing_key_and_payload(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = vec(short_payload(), 1..4).prop_map(|payloads| round_trips(QUEUE, payloads));
    let unusual_content_is_changed = round_trips(UPPER_CASE, unusual_payloads().to_vec());

    property
        .cases(32)
        .forall(histories, matches_reference)
        .and_then(|| property.every(shrink::never([unusual_content_is_changed]), matches_reference))
}

/// R12: consumers compete: each message goes to the one that asks first, and nothing is set aside
/// for the others.
pub fn queue_consumers_compete_for_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let some_steps = || vec(prop_oneof![Just(put(QUEUE)), one_of_three().prop_map(take)], 1..14);
    let histories = (some_steps(), some_steps()).prop_map(|(before, afterwards)| {
        // The third consumer starts later, and must still receive messages.
        [two_consumers(), before, vec![consume(2, QUEUE)], afterwards].concat()
    });

    property.cases(72).forall(histories, matches_reference)
}

/// R11: declaring an existing queue succeeds and keeps its messages.
pub fn redeclaring_a_queue_keeps_its_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => Just(put(QUEUE)), 2 => Just(declare(QUEUE)), 2 => Just(take(0))];
    let histories = after(one_consumer(), step, 12);

    let other_channel_replaces_the_queue = vec![
        declare(QUEUE),
        put(QUEUE),
        another_channel(),
        declare(QUEUE),
        put(QUEUE),
        consume(0, QUEUE),
        take_all(0),
    ];

    property
        .cases(64)
        .forall(with_suffix(histories, &[take_all(0)]), matches_reference)
        .and_then(|| property.every(shrink::by_steps([other_channel_replaces_the_queue]), matches_reference))
}

/// R11: the channels of a connection share its queues, and other connections do not.
pub fn channels_share_the_queues(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut beginning = vec![declare(QUEUE)];
    for worker in one_of_three() {
        beginning.extend([consume(worker, QUEUE), another_channel()]);
    }
    let step = prop_oneof![
        3 => Just(put(QUEUE)),
        2 => Just(another_channel()),
        2 => one_of_three().prop_map(take),
    ];

    let connections_share_queues = vec![declare(QUEUE), put_elsewhere(QUEUE), consume(0, QUEUE), take_all(0)];
    property
        .cases(64)
        .forall(after(beginning, step, 14), matches_reference)
        .and_then(|| property.every(shrink::by_steps([connections_share_queues]), matches_reference))
}

/// R11: publishing to or consuming from an undeclared queue is an error, and does not create it.
pub fn unknown_queues_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    const FIRST_UNUSED_WORKER: Slot = 3;

    let step = prop_oneof![
        2 => one_of_three().prop_map(put),
        2 => (one_of_three(), one_of_three()).prop_map(|(worker, queue)| consume(worker, queue)),
        1 => one_of_three().prop_map(declare),
    ];

    let mut read_each_queue = Vec::new();
    for queue in one_of_three() {
        let worker = FIRST_UNUSED_WORKER + queue;
        read_each_queue.extend([consume(worker, queue), take_all(worker)]);
    }

    property
        .cases(72)
        .forall(with_suffix(vec(step, 1..14), &read_each_queue), matches_reference)
}

/// R11: only the default exchange `""` exists; publishing on another is refused and reaches no
/// queue.
pub fn unknown_exchanges_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let exchange = select(vec!["nowhere", "q0", " ", "default", "amq.direct", "amq.default"]);
    let step = prop_oneof![
        2 => Just(put(QUEUE)),
        2 => exchange.prop_map(|exchange| put_on_exchange(QUEUE, exchange.to_owned())),
        1 => Just(take(0)),
    ];
    let histories = after(one_consumer(), step, 10);

    property
        .cases(48)
        .forall(with_suffix(histories, &[take_all(0)]), matches_reference)
}

/// R12: a consumer that found the queue empty receives later messages.
pub fn queue_consumer_receives_later_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (1..100_u16).prop_map(|delay_ms| take_meanwhile(0, QUEUE, delay_ms)),
        1 => Just(take(0)),
        1 => Just(put(QUEUE)),
    ];

    property
        .cases(32)
        .forall(after(one_consumer(), step, 6), matches_reference)
}

/// R12: of two consumers that wait, each gets one of two messages.
pub fn waiting_queue_consumers_each_get_one_message(property: &mut PropertyRunner<Script>) -> Verdict {
    const ROUNDS: usize = 3;

    // If `next` returns `None` instead of waiting, the following calls must get the messages.
    let mut script = two_consumers();
    for _ in 0..ROUNDS {
        script.push(while_waiting(vec![Op::Take(0), Op::Take(1)], vec![Op::Put, Op::Put]));
        script.extend([take(0), take(1)]);
    }
    let verdict = property.every(shrink::never([script]), delivers_once);

    let progress = [one_consumer(), vec![put(QUEUE), take_all(0)]].concat();
    require_delivery(property, verdict, &progress)
}
