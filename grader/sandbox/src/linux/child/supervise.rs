//! The supervisor: enforces a job's limits, then kills and reaps all of its processes.

use std::ffi::OsString;
use std::fs::File;
use std::io::{self, Read, Write};
use std::os::fd::{AsFd, OwnedFd, RawFd};
use std::os::unix::net::UnixStream;
use std::process::ExitCode;
use std::thread;
use std::time::{Duration, Instant};

use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::prctl;
use nix::sys::resource::{UsageWho, getrusage};
use nix::sys::signal::{SigSet, Signal, kill, killpg};
use nix::sys::signalfd::{SfdFlags, SignalFd};
use nix::sys::time::TimeVal;
use nix::sys::wait::{Id, WaitPidFlag, WaitStatus, waitid, waitpid};
use nix::unistd::{Pid, dup2_stderr, dup2_stdin, dup2_stdout, getpid, pipe2, setsid};

use super::init::Init;
use super::tree::reap;
use super::wall_clock::{MAX_INTERVAL, WallClock};
use super::{descriptors, enter, kill, sys, tree};
use crate::Profile;
use crate::error::step;
use crate::linux::group::Group;
use crate::linux::protocol::{CONTROL, Channel, End, LOCK, Policy, Report, Stage};

/// How long processes have to disappear once they are killed.
const KILL_TIMEOUT: Duration = Duration::from_secs(5);
/// The shortest interval between reads of the CPU time, which cost about a millisecond each.
const MIN_POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The longest setup error that is read from the child.
const MAX_ERROR_BYTES: u64 = 4096;

/// Supervises the program that a policy describes and reports to the caller on the control socket.
pub(super) fn main(policy: Policy, command: &[OsString]) -> ExitCode {
    let Inherited {
        mut control,
        lock,
        channel,
    } = match inherited(&policy) {
        Ok(inherited) => inherited,
        Err(error) => {
            eprintln!("moulinette: supervise: {error}");
            return ExitCode::from(70);
        }
    };
    let supervisor = Supervisor::start(policy, command, &control, channel);
    // The process ID precedes the report. Zero means that the program did not start.
    let pid = supervisor
        .as_ref()
        .map_or(0, |supervisor| supervisor.program.as_raw());
    let _ = control.write_all(&pid.to_be_bytes());
    let report = supervisor.and_then(|supervisor| supervisor.watch(&control));
    let report = report.unwrap_or_else(|error| Report::unmeasured(End::Failed(error.to_string())));
    let text = serde_json::to_vec(&report).expect("a report is plain data");
    // Without a reader the caller is gone, and nobody needs the report.
    let _ = control.write_all(&text);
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

fn inherited(policy: &Policy) -> io::Result<Inherited> {
    descriptors::close_from(LOCK + i32::from(policy.has_slot()))?;
    let channel: &[RawFd] = if policy.channel == Channel::Inherited {
        &[3, 4]
    } else {
        &[]
    };
    Ok(Inherited {
        control: UnixStream::from(descriptors::take(CONTROL)?),
        lock: policy
            .has_slot()
            .then(|| descriptors::take(LOCK))
            .transpose()?,
        channel: channel
            .iter()
            .map(|number| Ok((descriptors::take(*number)?, *number)))
            .collect::<io::Result<_>>()?,
    })
}

struct Supervisor {
    policy: Policy,
    program: Pid,
    started: Instant,
    clock: WallClock,
    /// The time of the next check of the limits.
    next_poll: Instant,
    /// Readable when a child ended.
    ended: SignalFd,
    /// The init process of the job's PID namespace, if it has one.
    init: Option<Init>,
    /// The control group's count of out-of-memory kills before the job started.
    killed_before: u64,
    /// The CPU time at the last check. That of processes that die with their namespace is lost.
    used: Duration,
}

impl Supervisor {
    fn start(
        mut policy: Policy,
        command: &[OsString],
        control: &UnixStream,
        channel: Vec<(OwnedFd, RawFd)>,
    ) -> io::Result<Self> {
        match prctl::set_child_subreaper(true) {
            // Older versions of gVisor lack the call, which the probe reports.
            Ok(()) | Err(Errno::EINVAL) => {}
            Err(error) => return Err(step("adopt orphans")(error)),
        }
        // Keep a job of the same user from tracing this process.
        prctl::set_dumpable(false)?;
        // Ctrl-C must reach only the grader, so that the supervisor survives to clean up.
        setsid().map_err(step("start a session"))?;
        let mut child = SigSet::empty();
        child.add(Signal::SIGCHLD);
        child.thread_block()?;
        let ended = SignalFd::with_flags(&child, SfdFlags::SFD_CLOEXEC | SfdFlags::SFD_NONBLOCK)?;
        if let Some(uid) = policy.uid {
            // A killed supervisor may have left processes of this user.
            kill::kill_by_uid_and_wait(uid, KILL_TIMEOUT)
                .map_err(step("kill leftover processes"))?;
        }
        if let Some(group) = &policy.group {
            group.kill();
        }
        let killed_before = policy.group.as_ref().map_or(0, Group::killed_for_memory);
        let init = Init::start(&policy).map_err(step("create a PID namespace"))?;
        policy.isolation.processes = init.is_some();
        control.set_nonblocking(true)?;
        let (error_pipe, writer) =
            pipe2(OFlag::O_CLOEXEC).map(|(reader, writer)| (File::from(reader), writer))?;
        policy.stage = Stage::Supervised(getpid().as_raw());
        let started = Instant::now();
        let mut given = channel;
        given.push((writer, CONTROL));
        let program = sys::fork(&given, || enter::main(&policy, command))?;
        // Close our copies, so that readers see end of file when the program exits.
        drop(given);
        release_streams()?;
        let mut supervisor = Self {
            policy,
            program,
            started,
            clock: WallClock::start(),
            next_poll: started,
            ended,
            init,
            killed_before,
            used: Duration::ZERO,
        };
        supervisor.schedule_poll(Duration::ZERO);
        if let Err(error) = supervisor.wait_for_exec(error_pipe) {
            supervisor.kill_all();
            return Err(error);
        }
        Ok(supervisor)
    }

    /// Waits until the child has executed the program, which closes `error_pipe`.
    fn wait_for_exec(&mut self, error_pipe: File) -> io::Result<()> {
        loop {
            let mut ready = [PollFd::new(error_pipe.as_fd(), PollFlags::POLLIN)];
            match poll(&mut ready, self.until_next_poll()) {
                Ok(0) | Err(Errno::EINTR) => {}
                Ok(_) => break,
                Err(error) => return Err(error.into()),
            }
            if self.exceeded_limit()? == Some(End::Suspended) {
                return Err(io::Error::other(
                    "it was suspended by a signal and not continued",
                ));
            }
        }
        let mut message = String::new();
        match error_pipe
            .take(MAX_ERROR_BYTES)
            .read_to_string(&mut message)?
        {
            0 => Ok(()),
            _ => Err(io::Error::other(message)),
        }
    }

    /// Waits until the program exits, exceeds a limit or is stopped by the grader.
    fn watch(mut self, control: &UnixStream) -> io::Result<Report> {
        let end = loop {
            if let Some(end) = self.program_end()? {
                break end;
            }
            if let Some(end) = self.exceeded_limit()? {
                break end;
            }
            let mut ready = [
                PollFd::new(control.as_fd(), PollFlags::POLLIN),
                PollFd::new(self.ended.as_fd(), PollFlags::POLLIN),
            ];
            match poll(&mut ready, self.until_next_poll()) {
                Ok(_) | Err(Errno::EINTR) => {}
                Err(error) => return Err(error.into()),
            }
            let called = ready[0].revents().is_some_and(|events| !events.is_empty());
            while let Ok(Some(_)) = self.ended.read_signal() {}
            if called {
                break End::Stopped;
            }
        };
        let wall = self.started.elapsed();
        let all_killed = self.kill_all();
        let used = reaped()?;
        let killed = self
            .policy
            .group
            .as_ref()
            .map_or(0, Group::killed_for_memory);
        Ok(Report {
            end: match end {
                _ if !all_killed => End::Processes,
                End::Exited(_) | End::Signalled(_) if killed > self.killed_before => End::Memory,
                end => end,
            },
            cpu: nanoseconds(used.cpu.max(self.used)),
            wall: nanoseconds(wall),
            max_rss: used.max_rss,
            paused: self.clock.was_paused(),
        })
    }

    /// Returns the program's exit status, if any. The program stays unreaped, so that its process
    /// group ID cannot be reused before the group is killed.
    fn program_end(&mut self) -> io::Result<Option<End>> {
        loop {
            match waitid(
                Id::All,
                WaitPidFlag::WEXITED | WaitPidFlag::WNOHANG | WaitPidFlag::WNOWAIT,
            ) {
                Ok(WaitStatus::Exited(pid, status)) if pid == self.program => {
                    return Ok(Some(End::Exited(status)));
                }
                Ok(WaitStatus::Signaled(pid, signal, _)) if pid == self.program => {
                    return Ok(Some(End::Signalled(signal as i32)));
                }
                Ok(WaitStatus::Exited(pid, _) | WaitStatus::Signaled(pid, ..)) => {
                    // An orphan that was adopted.
                    waitpid(pid, None)?;
                }
                Ok(_) => return Ok(None),
                Err(Errno::EINTR) => {}
                Err(error) => return Err(error.into()),
            }
        }
    }

    /// Returns the limit that the job has exceeded, if any.
    fn exceeded_limit(&mut self) -> io::Result<Option<End>> {
        if Instant::now() < self.next_poll {
            return Ok(None);
        }
        let mut processes = tree::descendants(getpid().as_raw());
        let live = tree::time(processes.iter().map(|process| process.ticks).sum());
        let used = live + reaped()?.cpu;
        self.clock.sample(&processes, used);
        self.schedule_poll(used);
        self.used = used;
        processes.retain(|process| {
            self.init
                .as_ref()
                .is_none_or(|init| init.pid().as_raw() != process.pid)
        });
        let Policy {
            limits,
            profile,
            confined,
            children,
            ..
        } = self.policy;
        // Without a control group, only these samples limit what rlimits cannot.
        let samples_memory =
            confined && self.policy.group.is_none() && (children || limits.stacks > 0);
        let memory = processes
            .iter()
            .filter_map(|process| tree::private_memory(process.pid));
        let tasks: u64 = processes.iter().map(|process| process.threads).sum();
        Ok(if used >= limits.cpu {
            Some(End::Cpu)
        } else if self.clock.counted() >= limits.wall {
            Some(End::Wall)
        } else if profile != Profile::Trusted && confined && tasks > limits.tasks {
            Some(End::Processes)
        } else if samples_memory && memory.sum::<u64>() > limits.resident() {
            Some(End::Memory)
        } else {
            self.clock.is_suspended().then_some(End::Suspended)
        })
    }

    /// Schedules the next check for the earliest time at which a time limit could be reached.
    fn schedule_poll(&mut self, used: Duration) {
        let processors = thread::available_parallelism()
            .map_or(1, |count| u32::try_from(count.get()).unwrap_or(1));
        let limits = &self.policy.limits;
        let left = (limits.cpu.saturating_sub(used) / processors)
            .min(limits.wall.saturating_sub(self.clock.counted()));
        self.next_poll = Instant::now() + left.clamp(MIN_POLL_INTERVAL, MAX_INTERVAL);
    }

    fn until_next_poll(&self) -> PollTimeout {
        let wait =
            self.next_poll.saturating_duration_since(Instant::now()) + Duration::from_millis(1);
        PollTimeout::try_from(wait).unwrap_or(PollTimeout::MAX)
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
            let mut ready = [PollFd::new(self.ended.as_fd(), PollFlags::POLLIN)];
            // The loop checks again, whatever the result.
            let _ = poll(&mut ready, PollTimeout::from(10u8));
            while let Ok(Some(_)) = self.ended.read_signal() {}
        }
        true
    }
}

fn kill_descendants() {
    for process in tree::descendants(getpid().as_raw())
        .iter()
        .filter(|process| process.is_alive())
    {
        // The process may have exited already.
        let _ = kill(Pid::from_raw(process.pid), Signal::SIGKILL);
    }
}

/// The resource usage of the job's reaped processes.
struct Used {
    cpu: Duration,
    max_rss: u64,
}

fn reaped() -> io::Result<Used> {
    let usage = getrusage(UsageWho::RUSAGE_CHILDREN)?;
    let time = |value: TimeVal| {
        Duration::new(u64::try_from(value.tv_sec()).unwrap_or(0), 0)
            + Duration::from_micros(u64::try_from(value.tv_usec()).unwrap_or(0))
    };
    Ok(Used {
        cpu: time(usage.user_time()) + time(usage.system_time()),
        max_rss: u64::try_from(usage.max_rss())
            .unwrap_or(0)
            .saturating_mul(1024),
    })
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
