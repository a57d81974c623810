//! Backlogs that exceed the buffers and retention limits that a student is likely to choose.

use ex18_protocol::{Response, Script};
use judge::{Case, Violation};

/// More messages than a log or a queue of 10,000 or 16,384 keeps.
pub const BURST: u32 = 20_000;

/// The property that no accepted message of a burst is lost.
pub fn loses_no_message(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let (backlog, rule) = match response {
            Response::send_burst(backlog) => (backlog, "R5: each group receives all messages, in order."),
            Response::put_burst(backlog) => (backlog, "R9: a queue delivers all messages, in order."),
            Response::add_burst(backlog) => (backlog, "R13: a group receives all entries, in order."),
            _ => continue,
        };

        let number = backlog.delivered_in_order;
        if number < backlog.accepted {
            let actual = format!("message {number}, counted from 0, does not arrive in its turn");
            return Err(Violation::new(at, "every accepted message, in order", actual).rule(rule));
        }
    }
    Ok(())
}
