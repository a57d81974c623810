//! Answers the judge's batches of scripts.

use std::fs::File;
use std::io::{self, Write};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use serde::Serialize;

use crate::scripts::{Driver, Protocol, perform_and_announce_drop};
use crate::trace::Event;
use crate::wire::{self, Batch, MAX_FRAME_BYTES, Reply};
use crate::{channel, panics, polling, real_time, trace};

/// The time for which replies are buffered, to save context switches.
const FLUSH_INTERVAL: Duration = Duration::from_millis(1);
/// Buffer size above which replies are flushed.
const FLUSH_BYTES: usize = 32 << 10;

/// The shortest time between a keep-alive and the previous message.
const KEEP_ALIVE_INTERVAL: Duration = Duration::from_millis(10);

/// The most traced events in one message to the judge. This keeps each message below the judge's
/// size limit.
const EVENTS_PER_FRAME: usize = 256;

/// The stream to the judge. A static lets a driver send a keep-alive in the middle of a step.
static REPLIES: OnceLock<Mutex<Replies>> = OnceLock::new();

/// Executes the judge's batches of scripts and sends the answers, until the judge closes the
/// channel. `make` creates a new driver for each script.
pub fn serve<L: Protocol>(make: Driver<L>) -> io::Result<()> {
    let Some(mut channel) = channel::accept()? else {
        return Ok(());
    };
    let replies = Replies {
        stream: channel.replies,
        nonce: channel.nonce,
        script: 0,
        buffer: Vec::new(),
        flushed: Instant::now(),
    };
    REPLIES.get_or_init(|| Mutex::new(replies));
    polling::SEND_KEEP_ALIVE.get_or_init(|| send_keep_alive);

    while let Some(batch) = wire::receive::<Batch<L::Step>>(&mut channel.requests, MAX_FRAME_BYTES)?
    {
        // The time for which replies are buffered counts from the start of the batch.
        lock_replies().flushed = Instant::now();
        for (script, number) in batch.scripts.into_iter().zip(batch.first..) {
            lock_replies().script = number;
            let gave_up = answer_script::<L>(make, script, batch.stepwise)?;

            // The driver has waited in vain for background work of the submission, so the rest of
            // the batch is skipped.
            if gave_up {
                break;
            }
        }
        lock_replies().flush()?;
    }
    Ok(())
}

fn lock_replies() -> MutexGuard<'static, Replies> {
    let replies = REPLIES.get().expect("`serve` has opened the channel");
    replies.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Sends a reply without answers. A traced script sends no keep-alives, and has the full limits.
fn send_keep_alive() {
    let mut replies = lock_replies();
    if !trace::is_on() && replies.flushed.elapsed() >= KEEP_ALIVE_INTERVAL {
        // If the channel is broken, the next answer fails too.
        let _ = replies.send_step::<()>(Vec::new());
    }
}

/// Tells the judge that a hang or a crash from now on is in a `drop`, and not in the last step.
fn send_start_of_drop() {
    let replies = &mut *lock_replies();
    let reply = Reply {
        starts_drop: true,
        ..replies.make_partial_reply::<()>(Vec::new())
    };

    // If the channel is broken, the last answer fails too.
    let _ = replies.add(&reply).and_then(|()| replies.flush());
}

/// Runs `script` on a new driver from `make`, and sends its answers to the judge: after each step
/// if `stepwise`, and otherwise all at the end.
///
/// Returns whether the script gave up waiting for background work of the submission, after polling
/// for it the maximum number of times.
fn answer_script<L: Protocol>(
    make: Driver<L>,
    script: Vec<L::Step>,
    stepwise: bool,
) -> io::Result<bool> {
    let mut unsent = Vec::new();
    // The callback cannot stop the script, so an error is kept until the end.
    let mut first_error = None;
    let emit = |answer| {
        unsent.push(answer);
        if stepwise && let Err(error) = lock_replies().send_step(std::mem::take(&mut unsent)) {
            first_error.get_or_insert(error);
        }
    };

    let locates_faults = stepwise && !trace::is_on();
    let announce_drop: fn() = if locates_faults {
        send_start_of_drop
    } else {
        || {}
    };
    let gave_up = perform_and_announce_drop::<L>(make, script, emit, announce_drop);
    if let Some(error) = first_error {
        return Err(error);
    }

    let replies = &mut *lock_replies();

    // Every reply repeats the nonce, a random number from the judge that identifies this process.
    replies.add(&Reply {
        nonce: replies.nonce,
        script: replies.script,
        answers: unsent,
        starts_drop: false,
        done: true,
        gave_up,
        real_time: real_time::outcome(),
        todo: panics::take_todo(),
    })?;
    // In a batch that is not stepwise, replies stay in the buffer until the buffer is large or old
    // enough.
    if stepwise || replies.are_due() {
        replies.flush()?;
    }
    Ok(gave_up)
}

/// A buffered stream of replies to the judge.
struct Replies {
    stream: File,
    nonce: u64,
    /// The sequence number of the running script.
    script: u64,
    buffer: Vec<u8>,
    /// The time of the last flush, or of the start of the batch if that is later.
    flushed: Instant,
}

impl Replies {
    fn add(&mut self, message: &impl Serialize) -> io::Result<()> {
        wire::send(&mut self.buffer, message)
    }

    /// Sends the answer of one step at once, since the next step may end the process.
    fn send_step<A: Serialize>(&mut self, answers: Vec<A>) -> io::Result<()> {
        self.add_trace()?;
        self.add(&self.make_partial_reply(answers))?;
        self.flush()
    }

    /// Returns a reply for a script that goes on.
    fn make_partial_reply<A>(&self, answers: Vec<A>) -> Reply<A> {
        Reply {
            nonce: self.nonce,
            script: self.script,
            answers,
            starts_drop: false,
            done: false,
            gave_up: false,
            real_time: real_time::outcome(),
            todo: None,
        }
    }

    /// In `trace` mode, adds the events of the last step to the buffer, followed by an empty list
    /// that marks their end.
    fn add_trace(&mut self) -> io::Result<()> {
        if !trace::is_on() {
            return Ok(());
        }

        for frame in trace::take().chunks(EVENTS_PER_FRAME) {
            self.add(&frame)?;
        }
        let end: &[Event] = &[];
        self.add(&end)
    }

    fn are_due(&self) -> bool {
        self.buffer.len() > FLUSH_BYTES || self.flushed.elapsed() > FLUSH_INTERVAL
    }

    fn flush(&mut self) -> io::Result<()> {
        self.stream.write_all(&self.buffer)?;
        self.buffer.clear();
        self.flushed = Instant::now();
        Ok(())
    }
}
