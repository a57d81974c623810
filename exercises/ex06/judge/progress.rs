//! Guards against vacuous passes by brokers that store and deliver nothing.

use ex06_protocol::{Response, Script, Semantics, Step, steps::*, topic};
use judge::{Progress, PropertyRunner, Verdict};

use crate::judge::{ALICE, GROUP, TOPIC};

/// Fails a vacuous pass: some message must be delivered.
pub fn require_delivery(property: &mut PropertyRunner<Script>, semantics: Semantics, verdict: Verdict) -> Verdict {
    let script = [
        create(TOPIC, 1),
        join(GROUP, ALICE, vec![TOPIC], semantics),
        publish(TOPIC, None),
        poll(GROUP, ALICE, 1),
    ];
    let text = "the published message is not delivered";
    let progress = Progress::new(&script, text, is_progress);
    property.require_progress(verdict, progress)
}

/// Fails a vacuous pass: `publish` must not return the same position for every message.
pub fn require_storage(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let messages = (0..8).map(|number| publish(TOPIC, Some(number % 6)));
    let script: Vec<Step> = [create(TOPIC, 4)].into_iter().chain(messages).collect();
    let text = "all messages are at offset 0 of partition 0";
    let progress = Progress::new(&script, text, is_progress);
    property.require_progress(verdict, progress)
}

/// Fails a vacuous pass: some message must expire.
pub fn require_expiry(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let script = [create_with(TOPIC, 1, Some(1), None), publish(TOPIC, None), cleanup()];
    let text = "the expired message is not removed";
    let progress = Progress::new(&script, text, is_progress);
    property.require_progress(verdict, progress)
}

fn is_progress(seen: &Response) -> bool {
    match seen {
        Response::poll(Ok(records)) => records.iter().any(|record| record.topic == topic(TOPIC)),
        Response::cleanup(removed) => *removed > 0,
        Response::publish(Ok(record)) => (record.partition, record.offset) != (0, 0),
        _ => false,
    }
}
