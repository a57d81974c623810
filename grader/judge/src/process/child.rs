//! A runner process: its start, its messages and its end. Every wait for it has a timeout.

use std::hash::{BuildHasher, RandomState};
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, killpg};
use nix::sys::wait::{Id, WaitPidFlag, WaitStatus, waitid};
use nix::unistd::Pid;
use runner::repeats::Repeated;
use runner::wire::Hello;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::error::{ReceiveError, StartError};
use super::pipes::Pipes;
use crate::disk::OutOfDisk;
use crate::launcher::{FolderUse, Launcher};
use crate::monitor::{Monitor, Wait};
use crate::sanitize::sanitize;
use crate::subject::Termination;
use crate::timeouts::{Hang, HangReport, PeakTime, Timeouts};

/// Exit status of the dynamic loader when it cannot load a program.
const NOT_LOADED: i32 = 127;
/// The time that a runner gets to exit after it has closed its channel to the judge.
const EXIT_GRACE: Timeouts = Timeouts {
    cpu_ms: 500,
    idle_ms: 500,
};

/// A running runner process. Dropping this value kills the runner's process group and reaps the
/// runner.
pub(crate) struct Process {
    child: Child,
    monitor: Monitor,
    /// The time limits before they are reduced for a submission that has hung.
    full_timeouts: Timeouts,
    pipes: Pipes,
    nonce: u64,
    /// Whether the handshake is complete: the runner has sent back `nonce`, the number in the
    /// judge's first message.
    started: bool,
    /// The total time spent waiting for replies; see [`Self::waited`].
    waited: Duration,
    /// The time that the runner used for its last message.
    last_wait: PeakTime,
    /// Whether a thread was in `thread::sleep` at the end of the last wait for a message.
    has_sleeping_thread: bool,
    /// Measures the runner's files. `None` if the runner has no disk limit.
    folder: Option<FolderUse>,
}

impl Process {
    /// Starts a runner, the sandboxed program that contains the submission, in a new process group.
    /// `task` is appended to the command line of `launcher`; see [`runner::run`]. `full_timeouts`
    /// are the time limits before any reduction after a hang.
    ///
    /// The first message to the runner holds a nonce, a random number that the runner's replies
    /// must repeat.
    pub(crate) fn start(
        launcher: &Launcher,
        task: &[&str],
        full_timeouts: Timeouts,
    ) -> Result<Self, StartError> {
        let folder = launcher.track_disk_use();
        let spawned = Instant::now();
        let (program, arguments) = launcher
            .argv
            .split_first()
            .ok_or(StartError::EmptyLauncher)?;
        let mut child = Command::new(program)
            .args(arguments)
            .args(task)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .process_group(0)
            .spawn()
            .map_err(|error| StartError::Spawn {
                program: program.clone(),
                error,
            })?;

        // From here on, an error drops `process`, which kills the child.
        let nonce = new_nonce();
        let mut process = Self {
            monitor: Monitor::new(child.id(), spawned),
            full_timeouts,
            pipes: Pipes::take_from(&mut child),
            child,
            nonce,
            started: false,
            waited: Duration::ZERO,
            last_wait: PeakTime::default(),
            has_sleeping_thread: false,
            folder,
        };
        process.pipes.set_nonblocking().map_err(StartError::Pipes)?;

        process.send(&Hello { nonce });
        Ok(process)
    }

    /// Returns the nonce, the random number that every reply of this runner must carry.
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

    /// Returns the time that the runner used during the last call of [`Self::receive`].
    pub(crate) fn last_wait(&self) -> PeakTime {
        self.last_wait
    }

    /// Describes the `hang` that ended the last call of [`Self::receive`]. The report names the
    /// limits `timeouts`.
    pub(crate) fn report_hang(&self, hang: Hang, timeouts: Timeouts) -> HangReport {
        if hang == Hang::Busy && self.pipes.has_print_notice {
            return HangReport::of_printing(timeouts);
        }

        match (hang, Repeated::find(&self.pipes.stderr_text())) {
            (Hang::Busy, Some(Repeated::Print)) => HangReport::of_discarded_prints(timeouts),
            (Hang::Busy, Some(Repeated::Sleep)) => HangReport::of_paused_sleeps(timeouts),
            _ => HangReport::new(hang, timeouts, self.has_sleeping_thread),
        }
    }

    /// Returns the total size in bytes of the messages received.
    pub(crate) fn received_bytes(&self) -> u64 {
        self.pipes.frames.decoded_bytes()
    }

    /// Fails if the runner has reached its disk limit. Call this while the runner waits for a
    /// request, or after the runner has ended.
    pub(crate) fn check_disk(&mut self) -> Result<(), OutOfDisk> {
        match &mut self.folder {
            Some(folder) => folder.meter.check(),
            None => Ok(()),
        }
    }

    /// Queues a message. Bytes that do not fit in the pipe are written during [`Self::receive`].
    pub(crate) fn send(&mut self, message: &impl Serialize) {
        self.pipes.send(message);
    }

    /// Waits for the next message. May be called again after a timeout to keep waiting.
    pub(crate) fn receive<T: DeserializeOwned>(
        &mut self,
        timeouts: Timeouts,
    ) -> Result<T, ReceiveError> {
        self.handshake()?;

        let mut wait = self.monitor.wait(timeouts, self.full_timeouts);
        let message = self.receive_within(&mut wait);
        self.waited += wait.waited();
        self.last_wait = wait.used();
        self.has_sleeping_thread = wait.has_sleeping_thread();
        message
    }

    /// Waits until the runner echoes the nonce, which shows that the runner has started. Returns at
    /// once if the runner has already done so.
    pub(crate) fn handshake(&mut self) -> Result<(), ReceiveError> {
        if self.started {
            return Ok(());
        }

        let mut wait = self.monitor.wait(Timeouts::default(), self.full_timeouts);
        match self.receive_within::<Hello>(&mut wait) {
            Ok(hello) if hello.nonce == self.nonce => {
                self.started = true;
                Ok(())
            }
            _ => Err(ReceiveError::Unstarted),
        }
    }

    /// Reads and writes the runner's pipes until the runner has sent a complete message, and
    /// returns the message. Fails if the runner first ends, hangs or reaches its disk limit. `wait`
    /// monitors the runner for deadlocks and timeouts.
    fn receive_within<T: DeserializeOwned>(&mut self, wait: &mut Wait) -> Result<T, ReceiveError> {
        loop {
            if let Some(message) = self.decode_next()? {
                return Ok(message);
            }
            if self.pipes.are_replies_closed() {
                return Err(ReceiveError::Ended);
            }

            // Exchange bytes for up to one polling interval. Then measure the runner's files, if
            // the runner has a disk limit.
            self.pipes.transfer(wait.interval());
            if let Some(folder) = &mut self.folder {
                let sampled = folder.meter.poll(&wait.pids());
                sampled.map_err(ReceiveError::OutOfDisk)?;
            }

            // The process is inspected only once per interval, however often its pipes are ready.
            if !wait.is_due() {
                continue;
            }

            if let Some(hang) = wait.poll() {
                // A notice of what the call repeats may still be in the pipe.
                self.pipes.read_stderr();

                // The runner may have replied just before it hung in a later step.
                self.pipes.read_replies();
                return self.decode_next()?.ok_or(ReceiveError::Hung(hang));
            }
            if self.exit_status().is_some() {
                // The runner has exited, but a child of it may keep the pipe open. Read the data
                // that is left and close the pipe, so that the next iteration returns.
                self.pipes.read_replies();
                self.pipes.close_replies();
            }
        }
    }

    /// Returns the next message if all its bytes have been read.
    fn decode_next<T: DeserializeOwned>(&mut self) -> Result<Option<T>, ReceiveError> {
        self.pipes.frames.next().map_err(|_| ReceiveError::Invalid)
    }

    /// Returns how the runner ended, after waiting for its message has failed with `error`.
    ///
    /// # Errors
    ///
    /// Fails if the handshake failed through a fault of the host or the launcher.
    pub(crate) fn diagnose(&mut self, error: ReceiveError) -> Result<Termination, StartError> {
        // Reaching the disk limit may have caused any other end.
        if let Err(excess) = self.check_disk() {
            return Ok(Termination::OutOfDisk(excess));
        }

        match error {
            ReceiveError::Unstarted => self.classify_startup_failure(),
            ReceiveError::Ended => Ok(self.classify_exit()),
            ReceiveError::Hung(hang) => Ok(Termination::Hung(hang)),
            ReceiveError::OutOfDisk(excess) => Ok(Termination::OutOfDisk(excess)),
            ReceiveError::Invalid => Ok(Termination::InvalidReply),
        }
    }

    /// Classifies a failed handshake. The submission is at fault if the kernel or loader ended the
    /// process, as happens when its statics or thread-locals exceed the memory limit.
    fn classify_startup_failure(&mut self) -> Result<Termination, StartError> {
        let termination = self.classify_exit();
        let stderr = self.pipes.stderr_text();

        match termination {
            Termination::Killed(_) | Termination::OutOfMemory => Ok(Termination::Unstartable),
            Termination::Exited(NOT_LOADED) if stderr.contains(" TLS ") => {
                Ok(Termination::Unstartable)
            }
            // Submitted code cannot choose an exit status before the handshake.
            _ => Err(StartError::Handshake {
                termination,
                stderr: sanitize(stderr.trim()),
            }),
        }
    }

    /// Waits briefly for the process to exit and classifies the exit.
    fn classify_exit(&mut self) -> Termination {
        let status = self.wait_for_exit();
        let stderr = self.pipes.stderr_text();

        if let Some(WaitStatus::Signaled(_, Signal::SIGXFSZ, _)) = status
            && let Some(folder) = &self.folder
            && let Some(excess) = folder.meter.oversized_file()
        {
            return Termination::OutOfDisk(excess);
        }

        match status {
            Some(WaitStatus::Exited(_, code)) => Termination::Exited(code),
            Some(WaitStatus::Signaled(_, signal, _)) => classify_signal(signal, &stderr),
            // The process closed its channel but is still running.
            _ => Termination::InvalidReply,
        }
    }

    /// Closes the runner's standard input and waits for the runner to exit. Returns the exit
    /// status, or `None` if the runner is still running after [`EXIT_GRACE`].
    fn wait_for_exit(&mut self) -> Option<WaitStatus> {
        self.pipes.close_requests();

        let mut wait = self.monitor.wait(EXIT_GRACE, self.full_timeouts);
        loop {
            if let Some(status) = self.exit_status() {
                // The abort message may still be in the pipe.
                self.pipes.drain_stderr();
                return Some(status);
            }
            if wait.is_due() && wait.poll().is_some() {
                return None;
            }
            std::thread::sleep(Duration::from_millis(1));
        }
    }

    /// Returns the exit status, if any, without reaping, so that the PID and CPU clock stay valid.
    fn exit_status(&self) -> Option<WaitStatus> {
        let flags = WaitPidFlag::WEXITED | WaitPidFlag::WNOHANG | WaitPidFlag::WNOWAIT;
        match waitid(Id::Pid(self.pid()), flags) {
            Ok(WaitStatus::StillAlive) | Err(_) => None,
            Ok(status) => Some(status),
        }
    }

    /// Raises the amount of the runner's standard error that is kept for [`Self::take_output`].
    pub(crate) fn capture_output(&mut self) {
        self.pipes.capture_stderr();
    }

    /// Removes and returns the tail of standard error.
    pub(crate) fn take_output(&mut self) -> Vec<u8> {
        self.pipes.take_stderr()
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
        self.pipes.read_stderr();
    }
}

/// Classifies a fatal signal. Rust aborts for several reasons, which only its message tells apart.
fn classify_signal(signal: Signal, stderr: &str) -> Termination {
    match signal {
        Signal::SIGABRT if stderr.contains("memory allocation of ") => Termination::OutOfMemory,
        Signal::SIGABRT if stderr.contains("overflowed its stack") => Termination::StackOverflow,
        _ => Termination::Killed(signal as i32),
    }
}

/// Returns an unpredictable token that authenticates the replies of one process.
fn new_nonce() -> u64 {
    RandomState::new().hash_one(std::process::id())
}
