//! Starts the supervisor of one job and waits for it.

use std::ffi::{CString, OsString};
use std::io;
use std::os::fd::AsFd;
use std::os::unix::ffi::OsStrExt;
use std::process::Command;
use std::sync::atomic::Ordering;
use std::time::Duration;

use nix::sys::signal::{Signal, kill};
use nix::sys::wait::{WaitStatus, waitpid};
use nix::unistd::Pid;

use super::capture::{Capture, Output};
use super::classify;
use super::pipes::{Pipes, Received};
use super::protocol::{LOCK, Report};
use super::slots::Lease;
use super::spawn::spawn;
use crate::{Job, Outcome, Resource, Termination};

/// The raw results of a supervisor that has exited.
pub(super) struct Finished {
    pub(crate) capture: Capture,
    /// The report as JSON. Empty if the supervisor died, or stayed stopped and had to be killed.
    pub(crate) report: Vec<u8>,
    /// The supervisor's own exit status, for error messages.
    pub(crate) status: String,
    /// Whether the supervisor ended by itself, rather than by a signal.
    pub(crate) has_exited: bool,
}

/// Runs the supervisor command `argv` and blocks until it has exited.
///
/// The supervisor is the process that runs the job, enforces its limits and reports how it ended.
/// The report in the result is empty if the supervisor died or had to be killed. `lease` reserves a
/// user ID and a control group for the job; it is `None` if the job gets neither.
pub(super) fn supervise(
    job: &Job,
    argv: &[OsString],
    lease: Option<&Lease>,
) -> io::Result<Finished> {
    // This runtime starts no threads, and works whether or not the caller has one of its own.
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    let _context = runtime.enter();

    let (pipes, supervisor) = start(job, argv, lease)?;
    job.supervisor_pid
        .store(supervisor.as_raw().cast_unsigned(), Ordering::Relaxed);

    // Write the job's input and collect its output, until the supervisor has sent its report.
    let received = runtime.block_on(pipes.communicate(job, supervisor));
    let has_report = matches!(
        received,
        Ok(Received {
            report: Some(_),
            ..
        })
    );
    if !has_report {
        // The supervisor is stuck in a stopped state, or the pipes failed, so it may never exit by
        // itself. It is not reaped yet, so its process ID cannot have been reused.
        let _ = kill(supervisor, Signal::SIGKILL);
    }
    let status = waitpid(supervisor, None);

    // An error is returned only now, so that the supervisor is reaped in any case.
    let Received { capture, report } = received?;
    Ok(Finished {
        capture,
        report: report.unwrap_or_default(),
        status: describe(status),
        has_exited: matches!(status, Ok(WaitStatus::Exited(..))),
    })
}

fn describe(status: nix::Result<WaitStatus>) -> String {
    match status {
        Ok(WaitStatus::Exited(_, code)) => format!("status {code}"),
        Ok(WaitStatus::Signaled(_, signal, _)) => format!("signal {signal}"),
        Ok(other) => format!("{other:?}"),
        Err(error) => error.to_string(),
    }
}

/// Spawns the supervisor with the job's pipes and the slot's lock. Returns the grader's ends of the
/// pipes, and the supervisor's process ID.
fn start(job: &Job, argv: &[OsString], lease: Option<&Lease>) -> io::Result<(Pipes, Pid)> {
    let (pipes, supervisor_ends) = Pipes::open(job)?;
    let mut inherited: Vec<_> = supervisor_ends
        .iter()
        .map(|(end, number)| (end.as_fd(), *number))
        .collect();
    if let Some(lease) = lease {
        inherited.push((lease.lock(), LOCK));
    }

    let program = CString::new(argv[0].as_bytes())?;
    let supervisor = spawn(&program, argv.iter().map(OsString::as_os_str), &inherited)?;
    Ok((pipes, supervisor))
}

/// Returns the job's program and arguments, for the log.
pub(super) fn command_line(job: &Job) -> Command {
    let mut command = Command::new(&job.program);
    command.args(&job.args);
    command
}

/// Builds the outcome of a finished `job` from the supervisor's `report` and the job's output in
/// `capture`. `elapsed` is used as the wall-clock time if the supervisor measured none.
pub(super) fn outcome(job: &Job, report: &Report, capture: Capture, elapsed: Duration) -> Outcome {
    let has_fatal_overflow = capture.has_fatal_overflow;
    let truncated = capture.truncated;
    let Output {
        stdout,
        stderr,
        channel,
    } = capture.finish();

    let cpu = Duration::from_nanos(report.cpu);
    let wall = if report.wall == 0 {
        elapsed
    } else {
        Duration::from_nanos(report.wall)
    };
    // A job that wrote too much output was killed for it, whatever end the report states.
    let termination = if has_fatal_overflow {
        Termination::Exhausted(Resource::Output)
    } else {
        classify::termination(&report.end, &stderr)
    };

    tracing::debug!(
        ?cpu,
        ?wall,
        truncated,
        "{} {termination}",
        job.program.display()
    );

    Outcome {
        termination,
        stdout,
        stderr,
        truncated,
        cpu,
        wall,
        max_rss: report.max_rss,
        paused: report.paused,
        host_out_of_memory: report.host_out_of_memory,
        channel,
    }
}
