//! The supervisor: enforces a job's limits, then kills and reaps all of its processes.

use std::ffi::OsString;
use std::fs::File;
use std::io::{self, Read, Write};
use std::os::fd::{AsFd, OwnedFd, RawFd};
use std::os::unix::net::UnixStream;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::prctl;
use nix::sys::signal::{Signal, kill, killpg};
use nix::sys::wait::{Id, WaitPidFlag, WaitStatus, waitid, waitpid};
use nix::unistd::{Pid, dup2_stderr, dup2_stdin, dup2_stdout, getpid, pipe2, setsid};

use super::error::{ChildError, INTERNAL_ERROR, Result, in_step};
use super::init::Init;
use super::oom::OomCounters;
use super::sigchld::ChildSignals;
use super::tree::reap;
use super::wall_clock::WallClock;
use super::{descriptors, enter, kill, sys, tree, usage};
use crate::Profile;
use crate::linux::protocol::{
    CHANNEL_IN, CHANNEL_OUT, CONTROL, Channel, End, LOCK, Policy, Report, Stage,
};

mod limits;

/// How long processes have to disappear once they are killed.
const KILL_TIMEOUT: Duration = Duration::from_secs(5);
/// How long to wait for killed processes before killing again, in milliseconds.
const KILL_INTERVAL_MS: u8 = 10;
/// The longest setup error that is read from the child.
const MAX_ERROR_BYTES: u64 = 4096;

/// The `main` of the supervisor process. Runs `command` under `policy`, the job's sandbox settings,
/// and enforces the job's limits. Sends the program's process ID, and at the end a report, to the
/// grader on the control socket.
pub(super) fn main(policy: Policy, command: &[OsString]) -> ExitCode {
    let Inherited {
        mut control,
        lock,
        channel,
    } = match take_inherited(&policy) {
        Ok(inherited) => inherited,
        Err(error) => {
            eprintln!("moulinette: supervise: {error}");
            return ExitCode::from(INTERNAL_ERROR);
        }
    };

    let started = Supervisor::start(policy, command, &control, channel);
    // The process ID precedes the report. Zero means that the program did not start.
    let pid = match &started {
        Ok(supervisor) => supervisor.program.as_raw(),
        Err(_) => 0,
    };
    let _ = control.write_all(&pid.to_be_bytes());

    let report = match started.and_then(|supervisor| supervisor.wait_and_clean_up(&control)) {
        Ok(report) => report,
        Err(error) => Report::unmeasured(End::Failed(error.to_string())),
    };
    let text = serde_json::to_vec(&report).expect("a report is plain data");
    // If the write fails, the grader is gone, and nobody needs the report.
    let _ = control.write_all(&text);

    // The lock reserves the job's sandbox slot: the user ID and the control group that the job runs
    // under. The lock is released only now, after the job has been cleaned up.
    drop(lock);
    ExitCode::SUCCESS
}

/// The descriptors that the grader passes besides the standard streams.
struct Inherited {
    control: UnixStream,
    lock: Option<OwnedFd>,
    /// The program's descriptors 3 and 4.
    channel: Vec<(OwnedFd, RawFd)>,
}

/// Takes ownership of the file descriptors that, according to `policy`, the grader has passed to
/// the supervisor. Closes all higher descriptors.
fn take_inherited(policy: &Policy) -> io::Result<Inherited> {
    let last_expected = if policy.has_slot() { LOCK } else { CONTROL };
    descriptors::close_from(last_expected + 1)?;

    let control = UnixStream::from(descriptors::take(CONTROL)?);
    let lock = if policy.has_slot() {
        Some(descriptors::take(LOCK)?)
    } else {
        None
    };
    let mut channel = Vec::new();
    if policy.channel == Channel::Inherited {
        for number in [CHANNEL_IN, CHANNEL_OUT] {
            channel.push((descriptors::take(number)?, number));
        }
    }

    Ok(Inherited {
        control,
        lock,
        channel,
    })
}

/// The state of a job whose program has been started.
struct Supervisor {
    policy: Policy,
    program: Pid,
    started: Instant,
    clock: WallClock,
    /// The time of the next check of the limits.
    next_poll: Instant,
    child_signals: ChildSignals,
    /// The init process of the job's PID namespace, if it has one.
    init: Option<Init>,
    /// The counters of out-of-memory kills before the job started.
    oom_before: OomCounters,
    /// The job's CPU time at the last check of the limits. It is kept because the CPU time of
    /// processes that die with their PID namespace cannot be read afterwards.
    sampled_cpu: Duration,
}

impl Supervisor {
    /// Starts a job. Forks a child that confines itself as `policy`, the job's sandbox settings,
    /// says. Then waits until the child has executed `command`.
    ///
    /// `control` is the socket to the grader. `channel` has the descriptors over which the program
    /// exchanges messages, each with the number that it gets in the child.
    fn start(
        mut policy: Policy,
        command: &[OsString],
        control: &UnixStream,
        channel: Vec<(OwnedFd, RawFd)>,
    ) -> Result<Self> {
        become_supervisor()?;
        let child_signals = ChildSignals::open()?;
        kill_leftovers(&policy)?;
        let oom_before = OomCounters::read(&policy);

        let init = Init::start(&policy).map_err(in_step("create a PID namespace"))?;
        // Tell the child whether it runs in a PID namespace.
        policy.isolation.processes = init.is_some();

        control.set_nonblocking(true)?;

        // The child writes a setup error to this pipe, which it gets at the number `CONTROL`. A
        // successful `exec` closes the pipe instead.
        let (error_reader, error_writer) = pipe2(OFlag::O_CLOEXEC)?;
        let supervisor_pid = getpid().as_raw();
        policy.stage = Stage::Supervised(supervisor_pid);

        let started = Instant::now();
        let mut inherited = channel;
        inherited.push((error_writer, CONTROL));
        // The child runs the closure. This process gets the child's process ID.
        let program = sys::fork(&inherited, || enter::main(&policy, command))?;

        // Close this process's copies of the channel, the error pipe and the standard streams, so
        // that readers see end of file when the program exits.
        drop(inherited);
        release_streams()?;

        let mut supervisor = Self {
            policy,
            program,
            started,
            clock: WallClock::start(),
            next_poll: started,
            child_signals,
            init,
            oom_before,
            sampled_cpu: Duration::ZERO,
        };

        // Set the time at which the job's limits are first checked.
        supervisor.schedule_poll();
        if let Err(error) = supervisor.wait_for_exec(File::from(error_reader)) {
            supervisor.kill_all();
            return Err(error);
        }
        Ok(supervisor)
    }

    /// Waits until the child has executed the program, which closes `error_pipe`. A child that
    /// fails writes the reason there instead.
    fn wait_for_exec(&mut self, error_pipe: File) -> Result<()> {
        loop {
            let mut watched = [PollFd::new(error_pipe.as_fd(), PollFlags::POLLIN)];
            match poll(&mut watched, self.until_next_poll()) {
                Ok(0) | Err(Errno::EINTR) => {}
                Ok(_) => break,
                Err(error) => return Err(error.into()),
            }
            if self.check_limits()? == Some(End::Suspended) {
                return Err(ChildError::Suspended);
            }
        }

        let mut message = String::new();
        error_pipe
            .take(MAX_ERROR_BYTES)
            .read_to_string(&mut message)?;
        if message.is_empty() {
            Ok(())
        } else {
            Err(ChildError::Reported(message))
        }
    }

    /// Waits for the end of the job, kills its remaining processes, and returns the report on how
    /// the job ended and what it used. `control` is the socket on which the grader can ask for the
    /// job to be stopped.
    fn wait_and_clean_up(mut self, control: &UnixStream) -> Result<Report> {
        let observed_end = self.wait_for_end(control)?;
        let wall = self.started.elapsed();

        let all_killed = self.kill_all();
        let reaped = usage::of_reaped()?;
        let oom = OomCounters::read(&self.policy);

        // The usage of reaped processes lacks those that died with their PID namespace, so the last
        // sample may be larger.
        let cpu = reaped.cpu.max(self.sampled_cpu);

        // Find out whether the kernel killed a process of the job because the whole host ran out of
        // memory. That is possible if the job's first process got `SIGKILL`. It is also possible if
        // the job can fork, because `observed_end` says nothing about the other processes.
        let was_killed = observed_end == End::Signalled(Signal::SIGKILL as i32);
        let may_fork = self.policy.children || self.policy.profile == Profile::Compile;
        let host_out_of_memory = oom.has_host_run_out(self.oom_before, was_killed || may_fork);

        // Processes that cannot be killed count as exceeding the process limit. A program may also
        // have ended only because one of its children reached the memory or CPU limit. That limit
        // is then reported in place of the program's own exit status.
        let ended_by_itself = matches!(observed_end, End::Exited(_) | End::Signalled(_));
        let end = if !all_killed {
            End::Processes
        } else if ended_by_itself && oom.has_killed_in_group(self.oom_before) {
            End::Memory
        } else if ended_by_itself && cpu >= self.policy.limits.cpu {
            End::Cpu
        } else {
            observed_end
        };

        Ok(Report {
            end,
            cpu: nanoseconds(cpu),
            wall: nanoseconds(wall),
            max_rss: reaped.max_rss,
            paused: self.clock.was_paused(),
            host_out_of_memory,
        })
    }

    /// Waits until the program exits, exceeds a limit or is stopped by the grader.
    fn wait_for_end(&mut self, control: &UnixStream) -> io::Result<End> {
        loop {
            if let Some(end) = self.program_end()? {
                return Ok(end);
            }
            if let Some(end) = self.check_limits()? {
                return Ok(end);
            }

            // The grader writes nothing, so an event means that it has shut its side down or died.
            let is_stop_requested = self
                .child_signals
                .wait_with(control.as_fd(), self.until_next_poll())?
                .unwrap_or(false);
            if is_stop_requested {
                return Ok(End::Stopped);
            }
        }
    }

    /// Returns how the job's program has ended, or `None` if it is still running. The program stays
    /// unreaped, so that its process group ID cannot be reused before the group is killed.
    fn program_end(&mut self) -> io::Result<Option<End>> {
        // Looks for an ended child, without blocking and without reaping it.
        let peek = WaitPidFlag::WEXITED | WaitPidFlag::WNOHANG | WaitPidFlag::WNOWAIT;
        loop {
            match waitid(Id::All, peek) {
                Ok(WaitStatus::Exited(pid, status)) if pid == self.program => {
                    return Ok(Some(End::Exited(status)));
                }
                Ok(WaitStatus::Signaled(pid, signal, _)) if pid == self.program => {
                    return Ok(Some(End::Signalled(signal as i32)));
                }
                Ok(WaitStatus::Exited(pid, _) | WaitStatus::Signaled(pid, ..)) => {
                    // Reap this adopted orphan, or it would be found again.
                    waitpid(pid, None)?;
                }
                Ok(_) => return Ok(None),
                Err(Errno::EINTR) => {}
                Err(error) => return Err(error.into()),
            }
        }
    }

    /// Kills and reaps every process of the job. Returns false if some outlive the timeout.
    fn kill_all(&self) -> bool {
        let deadline = Instant::now() + KILL_TIMEOUT;

        // The group may not exist yet. The program is unreaped, so its ID cannot have been reused.
        let _ = killpg(self.program, Signal::SIGKILL);
        let _ = kill(self.program, Signal::SIGKILL);
        if let Some(init) = &self.init {
            let _ = kill(init.pid(), Signal::SIGKILL);
        }

        while !reap() {
            if Instant::now() > deadline {
                return false;
            }
            match self.policy.uid {
                // A failure is retried until the deadline.
                Some(uid) => drop(kill::kill_by_uid(uid)),
                None => kill_descendants(),
            }
            self.child_signals.wait(PollTimeout::from(KILL_INTERVAL_MS));
        }
        true
    }
}

/// Makes this process adopt the job's orphans, and protects it from the job and the terminal.
fn become_supervisor() -> Result<()> {
    match prctl::set_child_subreaper(true) {
        // Older versions of gVisor lack the call, which the probe reports.
        Ok(()) | Err(Errno::EINVAL) => {}
        Err(error) => return Err(in_step("adopt orphans")(error)),
    }

    // Keep a job of the same user from tracing this process.
    prctl::set_dumpable(false)?;
    // Ctrl-C must reach only the grader, so that the supervisor survives to clean up.
    setsid().map_err(in_step("start a session"))?;
    Ok(())
}

/// Kills the processes that an earlier job may have left under this job's user or in its control
/// group, if that job's supervisor was killed.
fn kill_leftovers(policy: &Policy) -> Result<()> {
    if let Some(uid) = policy.uid {
        kill::kill_by_uid_and_wait(uid, KILL_TIMEOUT)
            .map_err(in_step("kill leftover processes"))?;
    }
    if let Some(group) = &policy.group {
        group.kill();
    }
    Ok(())
}

fn kill_descendants() {
    for process in tree::descendants(getpid().as_raw()) {
        if process.is_alive() {
            // The process may have exited already.
            let _ = kill(Pid::from_raw(process.pid), Signal::SIGKILL);
        }
    }
}

fn nanoseconds(time: Duration) -> u64 {
    u64::try_from(time.as_nanos()).unwrap_or(u64::MAX)
}

/// Closes the supervisor's copies of the program's standard streams.
fn release_streams() -> io::Result<()> {
    let null = descriptors::null()?;
    dup2_stdin(&null)?;
    dup2_stdout(&null)?;
    dup2_stderr(&null)?;
    Ok(())
}
