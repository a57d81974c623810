//! Runs one script with tracing on. It gets a process of its own, so it cannot affect any check.

use std::time::Duration;

use runner::Protocol;
use runner::trace::{Event, MAX_EVENTS};
use runner::wire::{Answer, Batch, Reply};

use super::child::Process;
use crate::launcher::Launcher;
use crate::subject::Traced;
use crate::timeouts::Timeouts;

/// The limit on the total size of the events and answers of a traced script, in bytes.
const MAX_BYTES: u64 = 4 << 20;

/// Runs `script` in a new runner with tracing on. Returns the answer to each step and the events
/// that the driver recorded in each step, such as sent messages. Returns `None` if the runner fails
/// in any way.
pub(super) fn run<L: Protocol>(
    launcher: &Launcher,
    timeouts: Timeouts,
    script: &[L::Step],
) -> Option<Traced<L>> {
    let mut process = Process::start(launcher, &["trace"], timeouts).ok()?;
    process.send(&Batch {
        first: 0,
        stepwise: true,
        scripts: vec![script.to_vec()],
    });

    // For each step, the runner sends its events and then its answer.
    let mut answers = Vec::new();
    let mut trace = Vec::new();
    let mut events_left = MAX_EVENTS;
    for _ in script {
        trace.push(receive_events(&mut process, timeouts, &mut events_left)?);

        let mut reply: Reply<Answer<L::Response>> = process.receive(timeouts).ok()?;

        // A genuine reply repeats the nonce, a random number that the judge gave to this runner.
        if reply.nonce != process.nonce() {
            return None;
        }
        answers.push(reply.answers.pop()?);
    }
    Some((answers, trace))
}

/// Reads the events of one step, which end with an empty list, and subtracts their number from
/// `events_left`. Returns `None` if the runner fails or exceeds a limit.
fn receive_events(
    process: &mut Process,
    timeouts: Timeouts,
    events_left: &mut usize,
) -> Option<Vec<Event>> {
    let mut events = Vec::new();
    while is_within_limits(process, timeouts) {
        let frame: Vec<Event> = process.receive(timeouts).ok()?;
        if frame.is_empty() {
            return Some(events);
        }
        *events_left = events_left.checked_sub(frame.len())?;
        events.extend(frame);
    }
    None
}

/// Returns whether the whole run so far is within [`MAX_BYTES`] and `timeouts`.
fn is_within_limits(process: &Process, timeouts: Timeouts) -> bool {
    process.received_bytes() < MAX_BYTES
        && process.cpu() < Duration::from_millis(timeouts.cpu_ms)
        && process.waited() < Duration::from_millis(timeouts.idle_ms)
}
