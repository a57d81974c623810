//! Checks of RabbitMQ's acknowledgements and redeliveries.

use ex18_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink, with_suffix};
use proptest::prelude::*;

use crate::judge::rabbit::two_consumers;
use crate::judge::rabbit_safety::SAME_TAG;
use crate::judge::scripts::*;

/// Returns a script in which two consumers have the same tag on different channels. Each consumer
/// takes one of three messages before `ending` runs.
fn on_two_channels(ending: &[Step]) -> Vec<Step> {
    let mut script = vec![
        declare(QUEUE),
        consume(0, QUEUE),
        another_channel(),
        consume(SAME_TAG, QUEUE),
    ];
    script.extend(vec![put(QUEUE); 3]);
    script.extend([take(0), take(SAME_TAG)]);
    script.extend_from_slice(ending);
    script
}

/// Drops the consumers 0 to 2, and lets a new consumer take all that is left.
fn requeue_and_take() -> Vec<Step> {
    let mut script: Vec<Step> = one_of_three().map(drop_consumer).collect();
    script.extend([consume(0, QUEUE), take_all(0)]);
    script
}

/// R13: dropping a consumer returns its unacknowledged messages to their original positions.
pub fn dropping_a_consumer_requeues_its_messages_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        4 => Just(put(QUEUE)),
        1 => one_of_three().prop_map(|worker| consume(worker, QUEUE)),
        2 => one_of_three().prop_map(drop_consumer),
        1 => Just(another_channel()),
        1 => Just(declare(QUEUE)),
        4 => one_of_three().prop_map(take),
    ];
    let histories = after(two_consumers(), step, 24);

    let drop_requeues_by_tag = on_two_channels(&[
        declare(QUEUE),
        drop_consumer(0),
        take_all(SAME_TAG),
        drop_consumer(SAME_TAG),
        consume(1, QUEUE),
        take_all(1),
    ]);

    property
        .cases(96)
        .forall(with_suffix(histories, &requeue_and_take()), matches_reference)
        .and_then(|| property.every(shrink::never([drop_requeues_by_tag]), matches_reference))
        .and_then(|| property.every(redelivery_is_limited(), matches_reference))
}

/// R13: only unacknowledged messages are delivered again.
pub fn acknowledged_messages_are_not_redelivered(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        4 => Just(put(QUEUE)),
        4 => one_of_two().prop_map(take),
        3 => (one_of_two(), any::<u8>()).prop_map(|(worker, number)| ack(worker, number)),
        1 => one_of_two().prop_map(|worker| consume(worker, QUEUE)),
    ];
    let histories = after(two_consumers(), step, 24);

    // Each consumer acknowledges only the second message that it holds.
    let ack_covers_earlier_messages = on_two_channels(&[
        take(0),
        ack(0, 1),
        drop_consumer(0),
        take(SAME_TAG),
        ack(SAME_TAG, 1),
        drop_consumer(SAME_TAG),
        consume(1, QUEUE),
        take_all(1),
    ]);

    property
        .cases(96)
        .forall(with_suffix(histories, &requeue_and_take()), matches_reference)
        .and_then(|| property.every(shrink::never([ack_covers_earlier_messages]), matches_reference))
}

/// R13: acknowledging a message that the consumer does not hold is an error and has no effect.
pub fn ack_of_a_message_that_is_not_held_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => Just(put(QUEUE)),
        3 => one_of_two().prop_map(take),
        1 => one_of_two().prop_map(|worker| ack(worker, 0)),
        2 => prop_oneof![Just(ack_for(0, 1)), Just(ack_for(1, 0))],
        2 => one_of_two().prop_map(ack_again),
    ];
    let histories = after(two_consumers(), step, 20);

    property
        .cases(96)
        .forall(with_suffix(histories, &requeue_and_take()), matches_reference)
        .and_then(|| property.every(shrink::never([ack_matches_the_payload_or_tag()]), matches_reference))
        .and_then(|| property.every(shrink::by_steps([ack_matches_the_position()]), matches_reference))
}

/// Returns a script with wrong acknowledgements among equal payloads and equal consumer tags.
fn ack_matches_the_payload_or_tag() -> Vec<Step> {
    let mut script = vec![repeat_payloads()];
    script.extend(on_two_channels(&[
        take(0),
        ack_for(0, SAME_TAG),
        ack(0, 0),
        ack_again(0),
        drop_consumer(0),
        take_all(SAME_TAG),
    ]));
    script
}

/// Returns a script in which a consumer acknowledges a message of another queue, which has the same
/// position as the consumer's own message.
fn ack_matches_the_position() -> Vec<Step> {
    vec![
        declare(QUEUE),
        declare(OTHER),
        consume(0, QUEUE),
        consume(1, OTHER),
        put(QUEUE),
        put(OTHER),
        take(0),
        take(1),
        ack_for(0, 1),
        ack(0, 0),
        ack(1, 0),
    ]
}
