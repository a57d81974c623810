//! Bursts, which find bounded collections that drop their oldest entries. Code that is too slow for
//! a burst passes, if it passes the smaller sizes.

use ex06_protocol::{GiveBack, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure};

use crate::judge::Case;
use crate::judge::timing::{Pace, patient, prompt};

/// More messages than a bounded log or queue is likely to have room for.
const BACKLOG: u32 = 101_000;

/// Twice the default of `max_unacked_messages`. It is below `judge::BURST` because a `nack` may take time
/// in proportion to the number of held messages.
const REJECTIONS: u16 = 2000;

/// The largest number of messages for which a naive broker is quick.
const QUICK: u16 = 1025;

/// Helper: requires that a long backlog is delivered whole, as far as the broker has accepted it.
pub fn check_publishing_bursts(property: &mut PropertyRunner<Script>) -> Verdict {
    property.burst(
        QUICK.into(),
        BACKLOG,
        |count| patient(vec![read_backlog(count)]),
        forgets_nothing,
    )
}

/// Helper: requires that a backlog is accepted and delivered whole.
pub fn check_backlogs(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |count| vec![read_backlog(count)];
    property.sizes(u32::from(QUICK), script, |case| {
        accepts_backlog(case).and_then(|()| forgets_nothing(case))
    })
}

/// Helper: requires that up to `largest` held messages come back after a departure.
pub fn check_departure_burst(property: &mut PropertyRunner<Script>, pace: Pace, largest: u16) -> Verdict {
    let script = |count| pace(vec![return_backlog(count, GiveBack::Leave)]);
    property.burst(QUICK, largest, script, forgets_nothing)
}

/// Helper: requires that many held messages come back at once after a departure, and after
/// rejections.
pub fn check_returned_backlogs(property: &mut PropertyRunner<Script>) -> Verdict {
    let rejections = |count| vec![return_backlog(count, GiveBack::Nack)];
    check_departure_burst(property, prompt, QUICK)
        .and_then(|| property.burst(257, REJECTIONS, rejections, forgets_nothing))
}

/// Requires that the broker accepts every message of a backlog.
fn accepts_backlog(case: &Case<'_>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::read_backlog { messages }, Response::read_backlog(backlog)) = (step, response) {
            ensure!(backlog.accepted == *messages as usize, case.wrong_response(at));
        }
    }
    Ok(())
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
