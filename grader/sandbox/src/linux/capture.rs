//! Stores a job's output within its output limit.

use crate::config::Profile;
use crate::job::Job;

/// The number of bytes at the end of standard error that survive truncation. The end is kept
/// because it says why a program aborted.
const TAIL_BYTES: usize = 1024;

/// An output stream of a job.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stream {
    Stdout,
    Stderr,
    Channel,
}

/// The output that a job has written so far. Each stream has the whole size limit to itself, so
/// that a flood on standard error costs no byte of standard output.
#[derive(Default)]
pub(super) struct Capture {
    stdout: Vec<u8>,
    stderr: Vec<u8>,
    /// The last bytes of standard error that did not fit.
    stderr_tail: Vec<u8>,
    channel: Vec<u8>,
    limit: usize,
    max_stdout: Option<u64>,
    max_stderr: Option<u64>,
    /// Whether the output must be complete, because it is parsed. That is so for a compiler and a
    /// judge.
    needs_all_output: bool,
    /// Whether any bytes were dropped.
    pub(crate) truncated: bool,
    /// Whether bytes that the caller needs were dropped, which ends the job.
    pub(crate) has_fatal_overflow: bool,
}

/// The output of a job that has ended.
pub(super) struct Output {
    pub(crate) stdout: Vec<u8>,
    pub(crate) stderr: Vec<u8>,
    pub(crate) channel: Vec<u8>,
}

impl Capture {
    pub(crate) fn new(job: &Job) -> Self {
        Self {
            limit: usize::try_from(job.limits.output).unwrap_or(usize::MAX),
            max_stdout: job.max_stdout,
            max_stderr: job.max_stderr,
            needs_all_output: job.profile != Profile::Run,
            ..Self::default()
        }
    }

    /// Appends as many of `bytes` as fit.
    pub(crate) fn push(&mut self, stream: Stream, bytes: &[u8]) {
        let (buffer, max_bytes) = match stream {
            Stream::Stdout => (&mut self.stdout, self.max_stdout),
            Stream::Stderr => (&mut self.stderr, self.max_stderr),
            Stream::Channel => (&mut self.channel, None),
        };

        let written = (buffer.len() + bytes.len()) as u64;
        self.has_fatal_overflow |= max_bytes.is_some_and(|max| written > max);

        let room = self.limit - buffer.len();
        let (kept, surplus) = bytes.split_at(bytes.len().min(room));
        buffer.extend_from_slice(kept);
        if surplus.is_empty() {
            return;
        }

        self.truncated = true;
        if self.needs_all_output || stream == Stream::Channel {
            self.has_fatal_overflow = true;
        } else if stream == Stream::Stderr {
            self.push_to_tail(surplus);
        }
    }

    /// Appends to the tail of standard error, and drops its oldest bytes if it gets too long.
    fn push_to_tail(&mut self, bytes: &[u8]) {
        self.stderr_tail.extend_from_slice(bytes);

        let capacity = TAIL_BYTES.min(self.limit);
        let excess = self.stderr_tail.len().saturating_sub(capacity);
        self.stderr_tail.drain(..excess);
    }

    /// Returns the job's output. The saved end of standard error is appended to standard error, and
    /// the earlier output is shortened to stay within the limit.
    pub(crate) fn finish(mut self) -> Output {
        self.stderr.truncate(self.limit - self.stderr_tail.len());
        self.stderr.append(&mut self.stderr_tail);

        Output {
            stdout: self.stdout,
            stderr: self.stderr,
            channel: self.channel,
        }
    }
}
