//! Guards against vacuous passes by brokers that store and deliver nothing.

use ex06_protocol::{Response, Script, Semantics, steps::*, topic_name};
use judge::{Progress, PropertyRunner, Verdict};

use crate::judge::scenarios::{create_with_retention, published};
use crate::judge::{ALICE, BRIEF_MS, GROUP, PARTITION, TOPIC};

/// Turns a passing `verdict` into a failure unless a published message is delivered to a consumer
/// with these `semantics`.
pub fn require_delivery(property: &mut PropertyRunner<Script>, semantics: Semantics, verdict: Verdict) -> Verdict {
    let script = [
        create(TOPIC, 1),
        join(ALICE, vec![TOPIC], semantics),
        publish(TOPIC, None),
        poll(ALICE, 1),
    ];
    let progress = Progress::new(&script, "the published message is not delivered", is_delivery);
    property.require_progress(verdict, progress)
}

/// Turns a passing `verdict` of a critical check into a failure unless a published message is
/// delivered, even if late.
pub fn require_eventual_delivery(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let script = published(1, &[allow_pauses(), drain(GROUP)]);

    let is_drained = |response: &Response| match response {
        Response::drain(drained) => drained.records().any(|record| record.topic == topic_name(TOPIC)),
        _ => false,
    };
    let progress = Progress::new(&script, "the published message is not delivered", is_drained);
    property.require_progress(verdict, progress)
}

fn is_delivery(response: &Response) -> bool {
    let Response::poll(Ok(records)) = response else {
        return false;
    };
    records.iter().any(|record| record.topic == topic_name(TOPIC))
}

/// Turns a passing `verdict` into a failure unless a member can acknowledge a message and leave.
pub fn require_acknowledge_and_leave(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let script = published(1, &[poll(ALICE, 1), acknowledge(ALICE), leave(ALICE)]);

    let is_acknowledged = |response: &Response| *response == Response::acknowledge(Ok(()));
    let acknowledgement = Progress::new(&script, "the acknowledgement is refused", is_acknowledged);
    let verdict = property.require_progress(verdict, acknowledgement);

    let has_left = |response: &Response| *response == Response::leave(Ok(()));
    let departure = Progress::new(&script, "the member cannot leave", has_left);
    property.require_progress(verdict, departure)
}

/// Turns a passing `verdict` into a failure unless a cleanup removes an expired message.
pub fn require_expiry(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let script = [create_with_retention(TOPIC, BRIEF_MS), publish(TOPIC, None), cleanup()];

    let is_removal = |response: &Response| matches!(response, Response::cleanup(1..));
    let progress = Progress::new(&script, "the expired message is not removed", is_removal);
    property.require_progress(verdict, progress)
}

/// Turns a passing `verdict` into a failure unless a member can reject a message that it holds.
pub fn require_rejection(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let script = published(1, &[poll(ALICE, 1), nack(ALICE)]);

    let is_rejected = |response: &Response| *response == Response::nack(Ok(()));
    let progress = Progress::new(&script, "`nack` is refused", is_rejected);
    property.require_progress(verdict, progress)
}

/// Turns a passing `verdict` into a failure unless a seek to offset 0 brings back a message.
pub fn require_replay(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let seek_to_offset_zero = seek_back(ALICE, TOPIC, PARTITION, u8::MAX);
    let script = published(3, &[poll_contents(ALICE, 3), seek_to_offset_zero, poll(ALICE, 3)]);

    let progress = Progress::new(&script, "`seek` replays no message", is_delivery);
    property.require_progress(verdict, progress)
}
