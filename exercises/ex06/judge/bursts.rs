//! Bursts, which find bounded collections that drop their oldest entries. Code that is too slow for
//! a burst passes.

use ex06_protocol::{GiveBack, Response, Script, steps::*};
use judge::{BURST, PropertyRunner, Verdict, Violation};

use crate::judge::Case;

/// More messages than a bounded log or queue is likely to have room for.
const BACKLOG: u32 = 101_000;

/// Twice the default of `max_unacked_messages`. It is below `BURST` because a `nack` may take time
/// in proportion to the number of held messages.
const REJECTIONS: u16 = 2000;

/// Helper: requires that a long backlog is delivered whole.
pub fn check_publishing_bursts(property: &mut PropertyRunner<Script>) -> Verdict {
    property.burst(&[read_backlog(BACKLOG)], forgets_nothing)
}

/// Helper: requires that many held messages come back after a departure.
pub fn check_departure_burst(property: &mut PropertyRunner<Script>) -> Verdict {
    property.burst(&[return_backlog(BURST, GiveBack::Leave)], forgets_nothing)
}

/// Helper: requires that many rejected messages come back.
pub fn check_rejection_burst(property: &mut PropertyRunner<Script>) -> Verdict {
    property.burst(&[return_backlog(REJECTIONS, GiveBack::Nack)], forgets_nothing)
}

/// Requires that no burst reports a lost message.
fn forgets_nothing(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let violation = match response {
            Response::read_backlog(backlog) if backlog.delivered_in_order != backlog.accepted => {
                let expected = format!("all {} accepted messages, in order", backlog.accepted);
                let actual = format!("a message is missing after the first {}", backlog.delivered_in_order);
                Violation::new(at, expected, actual).rule("R4: each message is delivered, however many are waiting.")
            }
            Response::return_backlog(missing) if *missing > 0 => Violation::new(
                at,
                "each message is delivered again",
                format!("messages that never come again: {missing}"),
            )
            .rule("R8: unacknowledged messages are redelivered, however many there are."),
            _ => continue,
        };
        return Err(violation);
    }
    Ok(())
}
