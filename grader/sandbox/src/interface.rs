//! The [`Sandbox`] trait.

use std::ffi::OsString;
use std::fmt::Debug;

use crate::error::SandboxError;
use crate::job::Job;
use crate::layer::Layer;
use crate::outcome::Outcome;

/// Runs jobs.
pub trait Sandbox: Send + Sync {
    /// Runs a job and blocks until all of its processes have ended.
    ///
    /// Call this from a plain thread or a tokio blocking thread, not from async code.
    ///
    /// # Errors
    ///
    /// Fails if the job is cancelled or the host cannot run it.
    fn run(&self, job: &Job) -> Result<Outcome, SandboxError>;

    /// Returns a command line with which a judge can start the job's program itself.
    ///
    /// The job's `stdin`, `channel`, `cancel` and `watchdog` are ignored. The command's standard
    /// input and output become the program's descriptors 3 and 4. Descriptors 0 and 1 are
    /// `/dev/null`, and standard error is inherited. The program keeps the command's process ID and
    /// leads its own process group.
    ///
    /// The program is killed when the *thread* that spawned it ends.
    ///
    /// # Errors
    ///
    /// Fails if no slot is free or the job's user cannot access the job's files.
    fn launcher(&self, job: &Job) -> Result<Launcher, SandboxError>;

    /// Returns the state of each isolation layer.
    fn layers(&self) -> &[Layer];

    /// Returns whether jobs that need a loopback network may be run.
    fn has_loopback(&self) -> bool;
}

/// A command line that starts a runner in the sandbox. The runner's user ID stays reserved until
/// this value is dropped.
#[derive(Debug)]
#[must_use = "dropping it ends the processes that it started"]
pub struct Launcher {
    argv: Vec<OsString>,
    uid: Option<u32>,
    _guard: Box<dyn Debug + Send + Sync>,
}

impl Launcher {
    /// Creates a launcher for the command line `argv`, without reserving a user ID.
    pub(crate) fn new(argv: Vec<OsString>) -> Self {
        Self::guarded(argv, None, ())
    }

    pub(crate) fn guarded(
        argv: Vec<OsString>,
        uid: Option<u32>,
        guard: impl Debug + Send + Sync + 'static,
    ) -> Self {
        Self {
            argv,
            uid,
            _guard: Box::new(guard),
        }
    }

    /// Returns the program and its arguments.
    pub fn argv(&self) -> &[OsString] {
        &self.argv
    }

    /// Returns the runner's user ID, if it differs from the grader's.
    pub fn uid(&self) -> Option<u32> {
        self.uid
    }
}
