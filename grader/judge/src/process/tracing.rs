//! Runs one script with tracing on. It gets a process of its own, so it cannot affect any check.

use std::time::Duration;

use runner::Protocol;
use runner::trace::{Event, MAX_EVENTS};
use runner::wire::{Answer, Batch, Reply};

use super::child::Process;
use crate::subject::Traced;
use crate::timeouts::Timeouts;

/// Limit on the total size of the events and answers.
const MAX_BYTES: u64 = 4 << 20;

/// Returns the answers and the events of `script`, or `None` after any fault.
pub(super) fn run<L: Protocol>(
    launcher: &[String],
    timeouts: Timeouts,
    script: &[L::Step],
) -> Option<Traced<L>> {
    let mut process = Process::start(launcher, "trace", timeouts).ok()?;
    process.send(&Batch {
        first: 0,
        stepwise: true,
        scripts: vec![script.to_vec()],
    });
    let (mut answers, mut trace, mut allowance) = (Vec::new(), Vec::new(), MAX_EVENTS);
    for _ in script {
        trace.push(receive_events(&mut process, timeouts, &mut allowance)?);
        let mut reply: Reply<Answer<L::Response>> = process.receive(timeouts).ok()?;
        answers.push(
            reply
                .answers
                .pop()
                .filter(|_| reply.nonce == process.nonce())?,
        );
    }
    Some((answers, trace))
}

/// Reads the events of one step, and deducts their number from `allowance`.
fn receive_events(
    process: &mut Process,
    timeouts: Timeouts,
    allowance: &mut usize,
) -> Option<Vec<Event>> {
    let mut events = Vec::new();
    while process.taken() < MAX_BYTES
        && process.cpu() < Duration::from_millis(timeouts.cpu_ms)
        && process.waited() < Duration::from_millis(timeouts.idle_ms)
    {
        let frame: Vec<Event> = process.receive(timeouts).ok()?;
        if frame.is_empty() {
            return Some(events);
        }
        *allowance = allowance.checked_sub(frame.len())?;
        events.extend(frame);
    }
    None
}
