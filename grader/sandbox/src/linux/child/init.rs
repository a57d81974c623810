//! The init process (PID 1) of a job's PID namespace.

use std::io;
use std::os::fd::{AsFd, OwnedFd};
use std::process::ExitCode;

use nix::fcntl::OFlag;
use nix::libc::{STDERR_FILENO, STDIN_FILENO, STDOUT_FILENO};
use nix::poll::PollTimeout;
use nix::sys::prctl;
use nix::unistd::{Pid, pipe2};

use super::error::{INTERNAL_ERROR, Result};
use super::sigchld::ChildSignals;
use super::tree::reap;
use super::{descriptors, namespaces};
use crate::linux::protocol::{CONTROL, Policy, Stage};
use crate::linux::spawn::spawn_child;

/// A handle to the init process of a job's PID namespace, which adopts the job's orphans. The init
/// process exits when the supervisor does, and the kernel then kills the rest of the namespace.
pub(super) struct Init {
    pid: Pid,
    /// The init process exits when this pipe is closed.
    _liveness_pipe: OwnedFd,
}

impl Init {
    /// Creates a PID namespace for this process's children, and starts the namespace's init
    /// process. Returns `None` if `policy`, the job's sandbox settings, gives the job no PID
    /// namespace.
    pub(super) fn start(policy: &Policy) -> Result<Option<Self>> {
        let Some(namespace_owner) = policy.pid_namespace() else {
            return Ok(None);
        };
        namespaces::separate_processes(namespace_owner)?;
        // Keep a job of the same user from tracing this process.
        prctl::set_dumpable(false)?;

        // The init process is another instance of this executable. It needs neither the job's
        // environment nor the paths that the job may read.
        let init_policy = Policy {
            stage: Stage::Init,
            env: Vec::new(),
            reads: Vec::new(),
            ..policy.clone()
        };

        // The init process watches the read end of this pipe, and exits when the write end is
        // closed. That happens when the returned value is dropped, or when this process dies.
        let (read_end, write_end) = pipe2(OFlag::O_CLOEXEC)?;
        let null = OwnedFd::from(descriptors::null()?);
        // Each descriptor is paired with the number that it gets in the init process.
        let mut inherited = vec![(read_end, CONTROL)];
        for number in [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO] {
            inherited.push((null.try_clone()?, number));
        }

        // The first child becomes PID 1 of the new namespace.
        let pid = spawn_child(&init_policy, &inherited)?;
        Ok(Some(Self {
            pid,
            _liveness_pipe: write_end,
        }))
    }

    pub(super) fn pid(&self) -> Pid {
        self.pid
    }
}

/// Reaps orphans until the supervisor exits.
pub(super) fn main() -> ExitCode {
    match reap_orphans() {
        Ok(()) => ExitCode::SUCCESS,
        Err(_) => ExitCode::from(INTERNAL_ERROR),
    }
}

fn reap_orphans() -> io::Result<()> {
    descriptors::close_from(CONTROL + 1)?;
    let liveness_pipe = descriptors::take(CONTROL)?;
    let child_signals = ChildSignals::open()?;

    loop {
        reap();

        // Nothing is written to the pipe, so any event means that the supervisor has closed it.
        let is_closed = child_signals
            .wait_with(liveness_pipe.as_fd(), PollTimeout::NONE)?
            .unwrap_or(true);
        if is_closed {
            return Ok(());
        }
    }
}
