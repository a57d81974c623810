//! A runner process and the pipes to it.
//!
//! All I/O is non-blocking and subject to timeouts, so a runner that stops reading, floods a pipe
//! or hangs cannot block the judge.

use std::hash::{BuildHasher, RandomState};
use std::io::{self, Read, Write};
use std::os::fd::AsFd;
use std::os::unix::process::CommandExt;
use std::process::{Child, ChildStderr, ChildStdin, ChildStdout, Command, Stdio};
use std::time::{Duration, Instant};

use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::signal::{Signal, killpg};
use nix::sys::wait::{Id, WaitPidFlag, WaitStatus, waitid};
use nix::unistd::Pid;
use runner::os_error;
use runner::wire::{self, Hello};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::frames::Frames;
use super::monitor::{Monitor, Wait};
use crate::counterexample::sanitize;
use crate::subject::Termination;
use crate::timeouts::{Hang, Timeouts};

/// Bytes kept from the end of standard error. Earlier output is dropped without penalty.
const STDERR_TAIL_BYTES: usize = 4096;
/// Bytes kept when the output is shown to the student.
const CAPTURED_BYTES: usize = 256 << 10;
/// Bounds the reads of standard error after exit, because a surviving child may keep writing.
const MAX_FINAL_READS: usize = 8;
/// Exit status of the dynamic loader when it cannot load a program.
const NOT_LOADED: i32 = 127;
/// Time that a process gets to exit after closing its channel.
const EXIT_GRACE: Timeouts = Timeouts {
    cpu_ms: 500,
    idle_ms: 500,
};

/// A running runner. Dropping it kills its group and reaps it.
pub(crate) struct Process {
    child: Child,
    monitor: Monitor,
    /// The limits before any reduction.
    full: Timeouts,
    requests: Option<ChildStdin>,
    answers: Option<ChildStdout>,
    errors: Option<ChildStderr>,
    unsent: Vec<u8>,
    frames: Frames,
    /// The tail of standard error.
    stderr: Vec<u8>,
    stderr_limit: usize,
    nonce: u64,
    /// Whether the handshake is complete.
    started: bool,
    /// See [`Self::waited`].
    waited: Duration,
    buffer: Box<[u8]>,
}

/// The reason why no message was received.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReceiveError {
    /// The handshake failed, so no submitted code ran. See [`Process::classify_startup_failure`].
    Unstarted,
    /// The process closed its channel or died.
    Ended,
    /// The process deadlocked or exceeded a timeout.
    Hung(Hang),
    /// The bytes received are not a valid frame.
    Invalid,
}

impl Process {
    /// Runs `launcher` with the extra argument `mode` in a new process group, and sends the nonce.
    pub(crate) fn start(launcher: &[String], mode: &str, full: Timeouts) -> io::Result<Self> {
        let spawned = Instant::now();
        let (program, first) = launcher
            .split_first()
            .ok_or_else(|| io::Error::other("the launcher is empty"))?;
        let mut child = Command::new(program)
            .args(first)
            .arg(mode)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .process_group(0)
            .spawn()
            .map_err(|error| io::Error::other(format!("cannot start `{program}`: {error}")))?;
        let (requests, answers, errors) =
            (child.stdin.take(), child.stdout.take(), child.stderr.take());
        let nonce = nonce();
        let mut process = Self {
            monitor: Monitor::new(child.id(), spawned),
            full,
            child,
            requests,
            answers,
            errors,
            unsent: Vec::new(),
            frames: Frames::default(),
            stderr: Vec::new(),
            stderr_limit: STDERR_TAIL_BYTES,
            nonce,
            started: false,
            waited: Duration::ZERO,
            buffer: vec![0; 64 << 10].into_boxed_slice(),
        };
        set_nonblocking(process.requests.as_ref())?;
        set_nonblocking(process.answers.as_ref())?;
        set_nonblocking(process.errors.as_ref())?;
        process.send(&Hello { nonce });
        Ok(process)
    }

    /// Returns the token that every reply must carry.
    pub(crate) fn nonce(&self) -> u64 {
        self.nonce
    }

    /// Returns the CPU time used by all threads.
    pub(crate) fn cpu(&self) -> Duration {
        self.monitor.cpu()
    }

    /// Returns the number of threads other than the main thread.
    pub(crate) fn extra_threads(&self) -> usize {
        self.monitor.threads().saturating_sub(1)
    }

    /// Returns the total time spent waiting for replies, excluding time in the run queue.
    pub(crate) fn waited(&self) -> Duration {
        self.waited
    }

    /// Queues a message. Bytes that do not fit in the pipe are written during [`Self::receive`].
    pub(crate) fn send(&mut self, message: &impl Serialize) {
        // Writing to memory does not fail.
        let _ = wire::send(&mut self.unsent, message);
        self.push();
    }

    /// Waits for the next message. May be called again after a timeout to keep waiting.
    pub(crate) fn receive<T: DeserializeOwned>(
        &mut self,
        timeouts: Timeouts,
    ) -> Result<T, ReceiveError> {
        self.handshake()?;
        let mut wait = self.monitor.wait(timeouts, self.full);
        let answer = self.receive_within(&mut wait);
        self.waited += wait.waited();
        answer
    }

    /// Waits for the runner to echo the nonce, unless it already has.
    pub(crate) fn handshake(&mut self) -> Result<(), ReceiveError> {
        if !self.started {
            let hello = self
                .receive_within::<Hello>(&mut self.monitor.wait(Timeouts::default(), self.full));
            self.started = hello.is_ok_and(|hello| hello.nonce == self.nonce);
        }
        self.started.then_some(()).ok_or(ReceiveError::Unstarted)
    }

    fn receive_within<T: DeserializeOwned>(&mut self, wait: &mut Wait) -> Result<T, ReceiveError> {
        loop {
            match self.frames.next() {
                Ok(Some(message)) => return Ok(message),
                Ok(None) if self.answers.is_none() => return Err(ReceiveError::Ended),
                Ok(None) => {}
                Err(_) => return Err(ReceiveError::Invalid),
            }
            self.exchange(wait.interval());
            if wait.is_due() {
                if let Some(hang) = wait.poll() {
                    // The runner may have replied just before it hung in a later step.
                    self.read_replies();
                    return self
                        .frames
                        .next()
                        .map_err(|_| ReceiveError::Invalid)?
                        .ok_or(ReceiveError::Hung(hang));
                }
                if self.status().is_some() {
                    // A child may hold the channel open. Data already in the pipe still counts.
                    self.read_replies();
                    self.answers = None;
                }
            }
        }
    }

    /// Waits up to `timeout` for a pipe to become ready, then reads and writes.
    fn exchange(&mut self, timeout: Duration) {
        let requests = self.requests.as_ref().filter(|_| !self.unsent.is_empty());
        let streams = [
            self.answers
                .as_ref()
                .map(|stream| (stream.as_fd(), PollFlags::POLLIN)),
            self.errors
                .as_ref()
                .map(|stream| (stream.as_fd(), PollFlags::POLLIN)),
            requests.map(|stream| (stream.as_fd(), PollFlags::POLLOUT)),
        ];
        let mut open: Vec<PollFd<'_>> = streams
            .iter()
            .flatten()
            .map(|(fd, flags)| PollFd::new(*fd, *flags))
            .collect();
        // An interrupted poll reports no ready pipe, and the caller retries.
        let _ = poll(
            &mut open,
            PollTimeout::try_from(timeout).unwrap_or(PollTimeout::ZERO),
        );
        let mut states = open.iter().map(|fd| fd.any().unwrap_or(false));
        let [answers, errors, requests] =
            streams.map(|stream| stream.is_some() && states.next().unwrap_or(false));
        if answers {
            self.read_replies();
        }
        if errors {
            self.read_stderr();
        }
        if requests {
            self.push();
        }
    }

    /// Reads up to one buffer of replies.
    fn read_replies(&mut self) {
        match self
            .answers
            .as_mut()
            .map(|stream| stream.read(&mut self.buffer))
        {
            Some(Ok(count @ 1..)) => self.frames.push(&self.buffer[..count]),
            Some(Err(error)) if is_retryable(&error) => {}
            _ => self.answers = None,
        }
    }

    /// Reads standard error and keeps its tail.
    fn read_stderr(&mut self) {
        match self
            .errors
            .as_mut()
            .map(|stream| stream.read(&mut self.buffer))
        {
            Some(Ok(count @ 1..)) => {
                self.stderr.extend_from_slice(&self.buffer[..count]);
                if os_error::is_reported(&self.buffer[..count]) {
                    os_error::report();
                }
                let surplus = self.stderr.len().saturating_sub(self.stderr_limit);
                self.stderr.drain(..surplus);
            }
            Some(Err(error)) if is_retryable(&error) => {}
            _ => self.errors = None,
        }
    }

    /// Writes queued requests until the pipe is full.
    fn push(&mut self) {
        while let Some(stream) = self.requests.as_mut().filter(|_| !self.unsent.is_empty()) {
            match stream.write(&self.unsent) {
                Ok(count @ 1..) => drop(self.unsent.drain(..count)),
                Err(error) if is_retryable(&error) => return,
                // A broken pipe shows up later as a missing reply.
                _ => self.requests = None,
            }
        }
    }

    /// Returns the exit status, if any, without reaping, so that the PID and CPU clock stay valid.
    fn status(&self) -> Option<WaitStatus> {
        let flags = WaitPidFlag::WEXITED | WaitPidFlag::WNOHANG | WaitPidFlag::WNOWAIT;
        match waitid(Id::Pid(self.pid()), flags) {
            Ok(WaitStatus::StillAlive) | Err(_) => None,
            Ok(status) => Some(status),
        }
    }

    /// Waits briefly for the process to exit and classifies the exit.
    pub(crate) fn termination(&mut self) -> Termination {
        self.requests = None;
        let mut wait = self.monitor.wait(EXIT_GRACE, self.full);
        let status = loop {
            let status = self.status();
            // The abort message may still be in the pipe.
            if status.is_some() {
                (0..MAX_FINAL_READS).any(|_| !self.read_more_stderr());
            }
            if status.is_some() || wait.is_due() && wait.poll().is_some() {
                break status;
            }
            std::thread::sleep(Duration::from_millis(1));
        };
        let stderr = String::from_utf8_lossy(&self.stderr);
        match status {
            Some(WaitStatus::Exited(_, code)) => Termination::Exited(code),
            Some(WaitStatus::Signaled(_, Signal::SIGABRT, _))
                if stderr.contains("memory allocation of ") =>
            {
                Termination::OutOfMemory
            }
            Some(WaitStatus::Signaled(_, Signal::SIGABRT, _))
                if stderr.contains("overflowed its stack") =>
            {
                Termination::StackOverflow
            }
            Some(WaitStatus::Signaled(_, signal, _)) => Termination::Killed(signal as i32),
            // The process closed its channel but is still running.
            _ => Termination::InvalidReply,
        }
    }

    /// Classifies a failed handshake. The submission is at fault if the kernel or loader ended the
    /// process, as happens when its statics or thread-locals exceed the memory limit.
    ///
    /// # Errors
    ///
    /// Fails if the host or the launcher is at fault.
    pub(crate) fn classify_startup_failure(&mut self) -> Result<Termination, io::Error> {
        let termination = self.termination();
        let stderr = String::from_utf8_lossy(&self.stderr).into_owned();
        match termination {
            Termination::Killed(_) | Termination::OutOfMemory => Ok(Termination::Unstartable),
            Termination::Exited(NOT_LOADED) if stderr.contains(" TLS ") => {
                Ok(Termination::Unstartable)
            }
            // Submitted code cannot choose an exit status before the handshake.
            termination => Err(Self::fault(termination, &stderr)),
        }
    }

    fn fault(termination: Termination, stderr: &str) -> io::Error {
        let stderr = sanitize(stderr.trim());
        io::Error::other(format!(
            "the runner failed to start: {termination}: {stderr}"
        ))
    }

    /// Returns the total size in bytes of the messages received.
    pub(crate) fn taken(&self) -> u64 {
        self.frames.taken()
    }

    /// Keeps more of standard error, for [`Self::take_output`].
    pub(crate) fn capture_output(&mut self) {
        self.stderr_limit = CAPTURED_BYTES;
    }

    /// Removes and returns the tail of standard error.
    pub(crate) fn take_output(&mut self) -> Vec<u8> {
        (0..MAX_FINAL_READS).for_each(|_| self.read_stderr());
        std::mem::take(&mut self.stderr)
    }

    fn read_more_stderr(&mut self) -> bool {
        let before = self.stderr.clone();
        self.read_stderr();
        self.errors.is_some() && self.stderr != before
    }

    fn pid(&self) -> Pid {
        Pid::from_raw(self.child.id().cast_signed())
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // The process is not reaped yet, so its PID cannot have been reused.
        let _ = killpg(self.pid(), Signal::SIGKILL);
        let _ = self.child.kill();
        let _ = self.child.wait();
        // A report of an OS error may still be in the pipe.
        self.read_stderr();
    }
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

/// Returns an unpredictable token that authenticates the replies of one process.
fn nonce() -> u64 {
    RandomState::new().hash_one(std::process::id())
}
