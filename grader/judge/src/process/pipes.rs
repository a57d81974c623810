//! The pipes to a runner.
//!
//! All I/O is non-blocking, so a runner that stops reading, floods a pipe or hangs cannot block the
//! judge.

use std::io::{self, Read, Write};
use std::os::fd::AsFd;
use std::process::{Child, ChildStderr, ChildStdin, ChildStdout};
use std::time::Duration;

use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use runner::std_hooks::PRINT_NOTICE;
use runner::{os_error, wire};
use serde::Serialize;

use super::frames::Frames;

/// The most bytes that one read takes from a pipe.
const BUFFER_BYTES: usize = 64 << 10;
/// The number of bytes that are kept from the end of a runner's standard error. Earlier output is
/// dropped, and does not count against the submission.
const STDERR_TAIL_BYTES: usize = 4096;
/// The number of bytes that are kept from the end of standard error when the output is shown to the
/// student.
const CAPTURED_BYTES: usize = 256 << 10;
/// Bounds the reads of standard error after exit, because a surviving child may keep writing.
const MAX_FINAL_READS: usize = 8;

/// The pipes to a runner's standard streams, with their buffers. A stream is `None` once it is
/// closed.
pub(super) struct Pipes {
    requests: Option<ChildStdin>,
    replies: Option<ChildStdout>,
    stderr: Option<ChildStderr>,
    /// The bytes of requests that have not fitted in the pipe yet.
    unsent: Vec<u8>,
    /// The replies that have been read.
    pub frames: Frames,
    /// Whether the runner has announced that its workload prints.
    pub has_print_notice: bool,
    stderr_tail: Vec<u8>,
    stderr_limit: usize,
    buffer: Box<[u8]>,
}

impl Pipes {
    /// Takes the streams of `child`. Call [`Self::set_nonblocking`] before using them.
    pub(super) fn take_from(child: &mut Child) -> Self {
        Self {
            requests: child.stdin.take(),
            replies: child.stdout.take(),
            stderr: child.stderr.take(),
            unsent: Vec::new(),
            frames: Frames::default(),
            has_print_notice: false,
            stderr_tail: Vec::new(),
            stderr_limit: STDERR_TAIL_BYTES,
            buffer: vec![0; BUFFER_BYTES].into_boxed_slice(),
        }
    }

    pub(super) fn set_nonblocking(&self) -> io::Result<()> {
        set_nonblocking(self.requests.as_ref())?;
        set_nonblocking(self.replies.as_ref())?;
        set_nonblocking(self.stderr.as_ref())
    }

    /// Queues a message. Bytes that do not fit in the pipe are written during [`Self::transfer`].
    pub(super) fn send(&mut self, message: &impl Serialize) {
        // Writing to memory does not fail.
        let _ = wire::send(&mut self.unsent, message);
        self.write_requests();
    }

    pub(super) fn close_requests(&mut self) {
        self.requests = None;
    }

    pub(super) fn close_replies(&mut self) {
        self.replies = None;
    }

    pub(super) fn are_replies_closed(&self) -> bool {
        self.replies.is_none()
    }

    /// Waits up to `timeout` for one of the runner's pipes to become ready. Then reads replies and
    /// standard error, and writes queued requests, on the pipes that are ready.
    pub(super) fn transfer(&mut self, timeout: Duration) {
        let mut watched = Vec::with_capacity(3);
        let replies_index = watch(&mut watched, self.replies.as_ref(), PollFlags::POLLIN);
        let stderr_index = watch(&mut watched, self.stderr.as_ref(), PollFlags::POLLIN);
        let requests_index = if self.unsent.is_empty() {
            None
        } else {
            watch(&mut watched, self.requests.as_ref(), PollFlags::POLLOUT)
        };

        // An interrupted poll reports no ready pipe, and the caller retries.
        let timeout = PollTimeout::try_from(timeout).unwrap_or(PollTimeout::ZERO);
        let _ = poll(&mut watched, timeout);
        let has_replies = is_ready(&watched, replies_index);
        let has_stderr = is_ready(&watched, stderr_index);
        let accepts_requests = is_ready(&watched, requests_index);

        if has_replies {
            self.read_replies();
        }
        if has_stderr {
            self.read_stderr();
        }
        if accepts_requests {
            self.write_requests();
        }
    }

    /// Reads up to one buffer of replies.
    pub(super) fn read_replies(&mut self) {
        let Some(stream) = &mut self.replies else {
            return;
        };
        match stream.read(&mut self.buffer) {
            Ok(count @ 1..) => self.frames.push(&self.buffer[..count]),
            Err(error) if is_retryable(&error) => {}
            Ok(0) | Err(_) => self.replies = None,
        }
    }

    /// Reads up to one buffer of standard error, and keeps its tail.
    pub(super) fn read_stderr(&mut self) {
        let Some(stream) = &mut self.stderr else {
            return;
        };
        match stream.read(&mut self.buffer) {
            Ok(count @ 1..) => {
                let bytes = &self.buffer[..count];
                // The runner has reported an error of the operating system. The grader sees only
                // the judge's standard error, so repeat the report there.
                if os_error::is_reported(bytes) {
                    os_error::report();
                }

                // No print of the submission precedes the notice.
                self.has_print_notice |= bytes.starts_with(PRINT_NOTICE.as_bytes());

                self.stderr_tail.extend_from_slice(bytes);
                let surplus = self.stderr_tail.len().saturating_sub(self.stderr_limit);
                self.stderr_tail.drain(..surplus);
            }
            Err(error) if is_retryable(&error) => {}
            Ok(0) | Err(_) => self.stderr = None,
        }
    }

    /// Reads standard error after an exit, until it closes or its tail stops changing.
    pub(super) fn drain_stderr(&mut self) {
        for _ in 0..MAX_FINAL_READS {
            let before = self.stderr_tail.clone();
            self.read_stderr();
            if self.stderr.is_none() || self.stderr_tail == before {
                break;
            }
        }
    }

    /// Returns the tail of standard error that has been read so far.
    pub(super) fn stderr_text(&self) -> String {
        String::from_utf8_lossy(&self.stderr_tail).into_owned()
    }

    /// Raises the amount of standard error that is kept for [`Self::take_stderr`].
    pub(super) fn capture_stderr(&mut self) {
        self.stderr_limit = CAPTURED_BYTES;
    }

    /// Removes and returns the tail of standard error.
    pub(super) fn take_stderr(&mut self) -> Vec<u8> {
        for _ in 0..MAX_FINAL_READS {
            self.read_stderr();
        }
        std::mem::take(&mut self.stderr_tail)
    }

    /// Writes queued requests until the pipe is full.
    fn write_requests(&mut self) {
        while !self.unsent.is_empty() {
            let Some(stream) = &mut self.requests else {
                return;
            };
            match stream.write(&self.unsent) {
                Ok(count @ 1..) => drop(self.unsent.drain(..count)),
                Err(error) if is_retryable(&error) => return,
                // A broken pipe shows up later as a missing reply.
                Ok(0) | Err(_) => self.requests = None,
            }
        }
    }
}

/// Adds `stream` to `watched` if it is open, and returns its index there.
fn watch<'a>(
    watched: &mut Vec<PollFd<'a>>,
    stream: Option<&'a impl AsFd>,
    events: PollFlags,
) -> Option<usize> {
    watched.push(PollFd::new(stream?.as_fd(), events));
    Some(watched.len() - 1)
}

/// Returns whether `poll` has reported an event for the stream that [`watch`] put at `index`.
fn is_ready(watched: &[PollFd<'_>], index: Option<usize>) -> bool {
    index.is_some_and(|index| watched[index].any() == Some(true))
}

fn set_nonblocking(stream: Option<&impl AsFd>) -> io::Result<()> {
    if let Some(stream) = stream {
        let flags = OFlag::from_bits_retain(fcntl(stream, FcntlArg::F_GETFL)?);
        fcntl(stream, FcntlArg::F_SETFL(flags | OFlag::O_NONBLOCK))?;
    }
    Ok(())
}

fn is_retryable(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::WouldBlock | io::ErrorKind::Interrupted
    )
}
