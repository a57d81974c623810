//! Backlogs that exceed the buffers and retention limits that a student is likely to choose.

use ex18_protocol::{Response, Script};
use judge::{Case, Violation};

/// More messages than a log or a queue of 10,000 or 16,384 keeps.
pub const BURST: u32 = 20_000;
/// More messages than `broadcast::channel(100_000)` keeps, which rounds up to a power of two.
pub const SUBSCRIBER_BURST: u32 = 140_000;

/// The property that no message of a burst is lost.
pub fn loses_no_message(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let missed = |number: &u32, rule| {
            let actual = format!("message {number}, counted from 0, does not arrive in its turn");
            Violation::new(at, "every accepted message, in order", actual).rule(rule)
        };

        let violation = match response {
            Response::send_burst(Some(number)) => missed(number, "R7: each group receives all messages, in order."),
            Response::publish_burst(Some(number)) => missed(
                number,
                "R10: a subscriber that does not read for a while loses nothing.",
            ),
            Response::put_burst(Some(number)) => {
                missed(number, "R13: a message stays in its queue until it is acknowledged.")
            }
            Response::add_burst(Some(number)) => missed(number, "R17: a group receives all entries, in order."),
            Response::requeue_burst(Some(number)) => {
                let actual = format!("message {number}, counted from 0, is lost or repeated");
                Violation::new(at, "each message that w0 held, once", actual)
            }
            _ => continue,
        };
        return Err(violation);
    }
    Ok(())
}
