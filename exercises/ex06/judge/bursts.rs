//! Bursts, which find bounded collections that drop their oldest entries. Code that is too slow for
//! a burst passes, if it passes the smaller sizes.

use ex06_protocol::{GiveBack, Response, Returned, Script, Step, steps::*};
use judge::{BURST, PropertyRunner, Verdict, Violation, ensure};

use crate::judge::Case;
use crate::judge::demand::Demand;

/// More messages than a bounded log or queue is likely to have room for.
const BACKLOG: u32 = 101_000;

/// Twice the default of `max_unacked_messages`. It is below `judge::BURST` because a `nack` may take time
/// in proportion to the number of held messages.
const REJECTIONS: u16 = 2000;

/// The largest number of messages for which a naive broker is quick.
const QUICK: u16 = 1025;

/// Helper: checks a long backlog.
pub fn check_publishing_burst(property: &mut PropertyRunner<Script>, demand: Demand) -> Verdict {
    let script = |count| vec![read_backlog(count)];
    property.burst(demand.quick(QUICK.into()), BACKLOG, script, |case| {
        forgets_nothing(case, demand)
    })
}

/// Helper: checks the departure of a member that holds many messages.
pub fn check_departure_burst(property: &mut PropertyRunner<Script>, demand: Demand) -> Verdict {
    let script = |count| vec![return_backlog(count, GiveBack::Leave)];
    property.burst(demand.quick(QUICK), BURST, script, |case| forgets_nothing(case, demand))
}

/// Helper: requires that many held messages come back at once after a departure, and after
/// rejections.
pub fn check_returned_backlogs(property: &mut PropertyRunner<Script>) -> Verdict {
    let rejections = |count| vec![return_backlog(count, GiveBack::Nack)];
    check_departure_burst(property, Demand::Progress).and_then(|| {
        property.burst(257, REJECTIONS, rejections, |case| {
            forgets_nothing(case, Demand::Progress)
        })
    })
}

/// Requires that no burst skips a message. With [`Demand::Progress`], none may be missing either.
fn forgets_nothing(case: &Case<'_>, demand: Demand) -> Result<(), Violation> {
    let must_deliver = demand == Demand::Progress;

    for (at, step, response) in case.steps() {
        if let (Step::read_backlog { messages }, Response::read_backlog(backlog)) = (step, response) {
            let must_accept = must_deliver && *messages <= QUICK.into();
            ensure!(
                !must_accept || backlog.accepted == *messages as usize,
                case.wrong_response(at)
            );

            let is_short = backlog.delivered_in_order < backlog.accepted;
            if backlog.has_gap || (must_deliver && is_short) {
                let expected = format!("all {} accepted messages, in order", backlog.accepted);
                let actual = format!("a message is missing after the first {}", backlog.delivered_in_order);
                let rule = "R4: each message is delivered, however many are waiting.";
                return Err(Violation::new(at, expected, actual).rule(rule));
            }
        }

        if let Response::return_backlog(Returned { missing, has_gap }) = *response
            && missing > 0
            && (has_gap || must_deliver)
        {
            let actual = format!("messages that never come again: {missing}");
            let rule = "R8: unacknowledged messages are redelivered, however many there are.";
            return Err(Violation::new(at, "each message is delivered again", actual).rule(rule));
        }
    }
    Ok(())
}
