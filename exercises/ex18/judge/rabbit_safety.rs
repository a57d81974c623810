//! The critical checks of RabbitMQ on sequential histories.

use ex18_protocol::{Response, Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, shrink};
use proptest::prelude::*;
use proptest::sample::select;

use crate::judge::Case;
use crate::judge::bursts::{BURST, loses_no_message};
use crate::judge::safety::{Scripts, check_delivery};
use crate::judge::scripts::*;

/// A consumer that has the same tag as consumer 0, on another channel.
pub const SAME_TAG: Slot = 10;
/// The consumers of generated histories.
const WORKERS: [Slot; 4] = [0, 1, 2, SAME_TAG];

/// Declares two queues. Consumer 1 reads the second queue, and the other [`WORKERS`] read the
/// first.
fn beginning() -> Vec<Step> {
    vec![
        declare(QUEUE),
        declare(OTHER),
        consume(SAME_TAG, QUEUE),
        another_channel(),
        consume(0, QUEUE),
        consume(1, OTHER),
        consume(2, QUEUE),
    ]
}

/// Like [`beginning`], but consumers of both queues hold a message, so that positions and tags
/// coincide.
fn beginning_with_held_messages() -> Vec<Step> {
    let mut script = beginning();
    script.extend([put(QUEUE), put(OTHER), put(QUEUE)]);
    script.extend([take(0), take(1), take(SAME_TAG)]);
    script
}

fn worker() -> impl Strategy<Value = Slot> {
    select(WORKERS.to_vec())
}

/// Generates a step that neither acknowledges a message nor drops a consumer.
fn delivery_step() -> impl Strategy<Value = Step> {
    const DELAY_MS: u16 = 5;

    // Consumers 0 and 1 begin on the queues with the same numbers.
    let waiting = one_of_two().prop_map(|slot| take_meanwhile(slot, slot, DELAY_MS));
    let cancelling = (one_of_two(), 0..3_u8).prop_map(|(slot, polls)| take_cancelled(slot, slot, polls));
    prop_oneof![
        16 => one_of_two().prop_map(put),
        16 => worker().prop_map(take),
        2 => waiting,
        3 => cancelling,
        2 => one_of_two().prop_map(declare),
        2 => Just(another_channel()),
        1 => one_of_two().prop_map(put_elsewhere),
        1 => Just(idle()),
    ]
}

/// R12, R11: each message of a queue goes to one of its consumers, in order.
pub fn queues_deliver_each_message_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = Scripts {
        ending: WORKERS.map(take_all).to_vec(),
        progress: vec![declare(QUEUE), put(QUEUE), consume(0, QUEUE), take_all(0)],
        fixed: vec![similar_queues_are_confused(), queue_is_bounded()],
        ..Scripts::default()
    };
    check_delivery(property, after(beginning(), delivery_step(), 24), scripts)
}

/// Drops all consumers, and reads what is left in both queues.
fn requeue_everything() -> Vec<Step> {
    let mut script = WORKERS.map(drop_consumer).to_vec();
    script.extend([consume(0, QUEUE), consume(1, OTHER), take_all(0), take_all(1)]);
    script
}

/// Generates deliveries among right and wrong acknowledgements, while consumers come and go.
fn acknowledgement_step() -> impl Strategy<Value = Step> {
    prop_oneof![
        12 => delivery_step(),
        2 => (worker(), 0..3_u8).prop_map(|(worker, number)| ack(worker, number)),
        3 => (worker(), worker()).prop_map(|(worker, holder)| ack_for(worker, holder)),
        1 => worker().prop_map(ack_again),
        1 => worker().prop_map(ack_returned),
        1 => worker().prop_map(drop_consumer),
        1 => (one_of_three(), one_of_two()).prop_map(|(worker, queue)| consume(worker, queue)),
    ]
}

/// R13: a message is redelivered after its consumer is dropped, unless that consumer acknowledged
/// it.
pub fn unacknowledged_messages_are_redelivered(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = prop_oneof![
        after(beginning(), acknowledgement_step(), 40),
        after(beginning_with_held_messages(), acknowledgement_step(), 12),
    ];

    let mut late_ack_removes_a_message = beginning_with_held_messages();
    late_ack_removes_a_message.extend([drop_consumer(SAME_TAG), ack(1, 0), ack_returned(0), ack_again(0)]);
    late_ack_removes_a_message.extend(requeue_everything());

    let mut fixed = redelivery_is_limited();
    fixed.push(late_ack_removes_a_message);
    let scripts = Scripts {
        ending: requeue_everything(),
        progress: vec![declare(QUEUE), put(QUEUE), consume(0, QUEUE), take_all(0)],
        fixed,
        ..Scripts::default()
    };

    check_delivery(property, histories, scripts)
        .and_then(|| property.every(shrink::never([ack_matches_the_payload()]), redelivers_two_messages))
        .and_then(|| property.burst(&[put_burst(BURST)], loses_no_message))
        .and_then(|| property.burst(&[requeue_burst(judge::BURST.into())], loses_no_message))
}

/// Returns a script that acknowledges one of three equal messages twice, replaces the consumer, and
/// takes the remaining messages.
fn ack_matches_the_payload() -> Vec<Step> {
    let mut script = vec![repeat_payloads(), declare(QUEUE), consume(0, QUEUE)];
    script.extend(vec![put(QUEUE); 3]);
    script.extend([take_all(0), ack(0, 0), ack_again(0)]);
    script.extend([consume(0, QUEUE), take_all(0)]);
    script
}

/// The property that the last step of [`ack_matches_the_payload`] returns at least two messages.
fn redelivers_two_messages(case: &Case<'_>) -> Result<(), Violation> {
    if let Some((at, _, Response::take_all(payloads))) = case.steps().next_back()
        && payloads.len() < 2
    {
        let expected = "the two messages that were not acknowledged";
        return Err(Violation::new(at, expected, format!("{payloads:?}")));
    }
    Ok(())
}
