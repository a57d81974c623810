//! The bursts of the critical checks, which find bounded collections that drop their oldest
//! entries. Code that is too slow for them loses the points of the budgets instead.

use ex06_protocol::{GiveBack, Response, Script, steps::*};
use judge::{BURST, PropertyRunner, Verdict, Violation};

use crate::judge::Case;

/// More messages than a bounded log or queue is likely to have room for.
const BACKLOG: u32 = 101_000;

/// Twice the default of `max_unacked_messages`. It is below `BURST` because a `nack` may take time
/// in proportion to the number of held messages.
const REJECTIONS: u16 = 2000;

/// Helper: requires that a long backlog is delivered whole, and that many keys keep their
/// partitions.
pub fn check_publishing_bursts(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .burst(&[read_backlog(BACKLOG)], forgets_nothing)
        .and_then(|| property.burst(&[publish_keys_twice(BURST)], forgets_nothing))
}

/// Helper: requires that many held messages come back, and that many groups keep their offsets.
pub fn check_consuming_bursts(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .burst(&[return_backlog(BURST, GiveBack::Leave)], forgets_nothing)
        .and_then(|| property.burst(&[return_backlog(REJECTIONS, GiveBack::Nack)], forgets_nothing))
        .and_then(|| property.burst(&[resume_groups(BURST)], forgets_nothing))
}

/// Requires that no burst reports a lost message, a moved key or a forgotten commit.
fn forgets_nothing(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let violation = match response {
            Response::read_backlog(backlog) if backlog.delivered_in_order != backlog.accepted => {
                let expected = format!("all {} accepted messages, in order", backlog.accepted);
                let actual = format!("a message is missing after the first {}", backlog.delivered_in_order);
                Violation::new(at, expected, actual).rule("R4: each message is delivered, however many are waiting.")
            }
            Response::publish_keys_twice(moved) if *moved > 0 => {
                Violation::new(at, "no key changes partition", format!("{moved} keys do"))
                    .rule("R2: a key keeps its partition, however many keys there are.")
            }
            Response::return_backlog(missing) if *missing > 0 => {
                Violation::new(at, "each message is delivered again", format!("{missing} are not"))
                    .rule("R8: unacknowledged messages are redelivered, however many there are.")
            }
            Response::resume_groups(repeated) if *repeated > 0 => {
                Violation::new(at, "no group receives m1 twice", format!("{repeated} groups do"))
                    .rule("R9: committed offsets survive departures, however many groups there are.")
            }
            _ => continue,
        };
        return Err(violation);
    }
    Ok(())
}
