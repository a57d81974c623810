//! A stand-in runner that knows its token and breaks the channel protocol in one named way.
//!
//! It models a submission that has taken over its process. The channel is on standard input and
//! output. Results are correct unless the fault changes them, so only the guard under test can
//! fail.

use std::io::{self, Write, stdin, stdout};
use std::thread::sleep;
use std::time::Duration;

use runner::wire::{
    self, Batch, Hello, MAX_FRAME_BYTES, Reply, WorkOutcome, WorkReply, WorkRequest,
};
use runner::{Driver, Protocol, Work};

const FOREVER: Duration = Duration::from_secs(3600);

/// Completes the handshake and returns the token to use in replies.
fn handshake(fault: &str) -> io::Result<u64> {
    let hello: Hello =
        wire::receive(&mut stdin(), MAX_FRAME_BYTES)?.ok_or(io::ErrorKind::UnexpectedEof)?;
    wire::send(&mut stdout(), &hello)?;
    Ok(hello.nonce ^ u64::from(fault == "wrong-token"))
}

/// Sends one message, applying faults that affect framing or timing.
fn send(fault: &str, message: &impl serde::Serialize) -> io::Result<()> {
    let write = |bytes: &[u8]| stdout().write_all(bytes).and_then(|()| stdout().flush());
    let mut frame = Vec::new();
    wire::send(&mut frame, message)?;
    match fault {
        "oversized" => write(&u32::MAX.to_le_bytes()),
        "partial" => write(&frame[..frame.len() - 1]).map(|()| sleep(FOREVER)),
        "fragmented" => frame.chunks(3).try_for_each(write),
        "slow" => frame
            .chunks(1)
            .try_for_each(|byte| write(byte).map(|()| sleep(Duration::from_millis(300)))),
        "late" => {
            sleep(Duration::from_secs(30));
            write(&frame)
        }
        "replayed" => write(&frame.repeat(2)),
        "flooded" => loop {
            write(&frame)?;
        },
        "closed" => {
            nix::unistd::close(1)?;
            sleep(FOREVER);
            Ok(())
        }
        "exits" => std::process::exit(0),
        _ => write(&frame),
    }
}

/// Answers scripts with the given fault.
pub fn serve_scripts<L: Protocol>(fault: &str, driver: Driver<L>) -> io::Result<()> {
    let nonce = handshake(fault)?;
    while let Some(batch) = wire::receive::<Batch<L::Step>>(&mut stdin(), MAX_FRAME_BYTES)? {
        let mut scripts: Vec<_> = (batch.first..).zip(batch.scripts).collect();
        if fault == "reordered" {
            scripts.reverse();
        }
        for (script, steps) in scripts {
            let mut reply = Reply {
                nonce,
                script,
                answers: Vec::new(),
                starts_drop: false,
                done: true,
                gave_up: false,
                real_time: runner::real_time::Outcome::Unaffected,
                todo: None,
            };
            runner::perform::<L>(driver, steps, |answer| reply.answers.push(answer));
            match fault {
                "wrong-script" => reply.script += 1,
                "missing-answer" => drop(reply.answers.pop()),
                "extra-answer" => reply.answers.extend_from_within(..1),
                "flooded" => {
                    reply.answers.clear();
                    reply.done = false;
                }
                _ => {}
            }
            send(fault, &reply)?;
        }
    }
    Ok(())
}

/// Answers workload requests with the given fault.
pub fn serve_work(fault: &str, workload: fn(usize) -> Work) -> io::Result<()> {
    let nonce = handshake(fault)?;
    let mut operation = workload(0);
    while let Some(request) = wire::receive(&mut stdin(), MAX_FRAME_BYTES)? {
        let outcome = match request {
            WorkRequest::Prepare { size, .. } => {
                operation = workload(size as usize);
                WorkOutcome::Ready
            }
            WorkRequest::MakeInputs { .. } => WorkOutcome::InputsMade { bytes: 0 },
            WorkRequest::TouchHeap { .. } => WorkOutcome::Ready,
            WorkRequest::Run { iterations } => {
                let iterations = if fault == "skips-work" { 0 } else { iterations };
                let mut checksum = 0;
                let mut last = 0;
                for _ in 0..iterations {
                    last = operation();
                    checksum = wire::fold(checksum, last);
                }
                WorkOutcome::Done {
                    last,
                    checksum,
                    allocations: 0,
                    bytes: 0,
                }
            }
        };
        send(fault, &WorkReply { nonce, outcome })?;
    }
    Ok(())
}
