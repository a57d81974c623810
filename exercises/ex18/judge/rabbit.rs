//! Checks of RabbitMQ's queues and competing consumers.

use ex18_protocol::{Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::Case;
use crate::judge::corners::check_corners;
use crate::judge::model::delivers_once;
use crate::judge::progress::require_delivery;
use crate::judge::scripts::*;

/// R9, R8: `next` returns the messages of its queue in the order of `basic_publish`, and no others.
pub fn queues_are_first_in_first_out(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = vec![declare(QUEUE), declare(OTHER), consume(0, QUEUE), consume(1, OTHER)];
    let step = prop_oneof![3 => one_of_two().prop_map(put), 2 => one_of_two().prop_map(take)];

    property
        .cases(72)
        .forall(after(beginning, step, 20), keeping_declarations(matches_reference))
}

/// Returns a script that publishes each of `payloads` to `queue`, and takes it at once.
fn round_trips(queue: Slot, payloads: Vec<Vec<u8>>) -> Vec<Step> {
    let mut script = vec![declare(queue), consume(0, queue)];
    for payload in payloads {
        script.extend([put_payload(queue, payload), take_payload(0)]);
    }
    script
}

/// The property that `next` returns the same payloads as in the reference.
fn takes_the_same_payloads(case: &Case<'_>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let is_take = matches!(step, Step::take_payload { .. });
        if is_take && *response != case.expected()[at] {
            return Err(case.wrong_response(at));
        }
    }
    Ok(())
}

/// R8: `next` returns each payload as `basic_publish` was given it.
pub fn queue_message_keeps_its_payload(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = vec(short_payload(), 1..4).prop_map(|payloads| round_trips(QUEUE, payloads));

    property
        .cases(32)
        .forall(histories, keeping_declarations(takes_the_same_payloads))
        .and_then(|| check_unusual_queue_payloads(property))
}

/// Helper: requires that unusual payloads pass through a queue unchanged.
pub fn check_unusual_queue_payloads(property: &mut PropertyRunner<Script>) -> Verdict {
    let unusual_content_is_changed = round_trips(QUEUE, unusual_payloads().to_vec());
    check_corners(property, &[unusual_content_is_changed], &takes_the_same_payloads)
}

/// R8: all channels from `create_channel` share the connection's queues and their messages.
pub fn channels_share_the_queues(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = vec![declare(QUEUE), another_channel(), consume(0, QUEUE)];
    let step = prop_oneof![
        3 => Just(put(QUEUE)),
        2 => Just(another_channel()),
        2 => Just(take(0)),
    ];

    property
        .cases(64)
        .forall(after(beginning, step, 14), keeping_declarations(matches_reference))
}

/// R8: a second `queue_declare` leaves the messages of the queue as they are.
pub fn declaring_a_queue_twice_keeps_its_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        declare(QUEUE),
        put(QUEUE),
        declare(QUEUE),
        consume(0, QUEUE),
        take_all(0),
    ];

    let verdict = property.every(shrink::never([&script]), delivers_once);
    require_delivery(property, verdict, &script)
}
