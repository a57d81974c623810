//! The [`Sandbox`] trait.

use std::ffi::OsString;
use std::fmt::Debug;

use tokio_util::sync::CancellationToken;

use crate::error::SandboxError;
use crate::job::Job;
use crate::layer::Layer;
use crate::outcome::Outcome;

/// Runs jobs. There are two implementations: processes, and a script for tests.
pub trait Sandbox: Send + Sync {
    /// Runs a job to its end. When this returns, no process of the job is alive.
    fn run(&self, job: &Job) -> Result<Outcome, SandboxError>;

    /// A command line that starts a job's program under the same limits, for a judge that talks to it step by step.
    ///
    /// The job's `stdin` and `channel` are not used. Whoever runs the command gives it the script channel as standard input and
    /// output: the program finds them on descriptors 3 and 4, `/dev/null` on 0 and 1, and standard error as it was given. The
    /// program replaces the launched process, so that its process id is the launched one, and leads a process group of its own.
    /// It is killed when the *thread* that started it ends: start it from a thread that outlives it.
    fn launcher(&self, job: &Job) -> Result<Launcher, SandboxError>;

    /// What confines the jobs of this sandbox.
    fn layers(&self) -> &[Layer];

    /// Whether a job can have a loopback that is its own. Without that, one that talks to itself could talk to the machine.
    fn has_loopback(&self) -> bool;
}

/// A command line that starts a runner, and what must be held while it may be used.
#[derive(Debug)]
#[must_use = "dropping it ends the processes that it started"]
pub struct Launcher {
    argv: Vec<OsString>,
    uid: Option<u32>,
    _guard: Box<dyn Debug + Send + Sync>,
}

impl Launcher {
    /// A command line that needs nothing held.
    pub fn new(argv: Vec<OsString>) -> Self {
        Self::guarded(argv, None, ())
    }

    pub(crate) fn guarded(argv: Vec<OsString>, uid: Option<u32>, guard: impl Debug + Send + Sync + 'static) -> Self {
        Self {
            argv,
            uid,
            _guard: Box::new(guard),
        }
    }

    /// The program and its arguments.
    pub fn argv(&self) -> &[OsString] {
        &self.argv
    }

    /// The user that the runner runs as, if it is not the grader's.
    pub fn uid(&self) -> Option<u32> {
        self.uid
    }
}

/// A sandbox whose jobs are all cancelled by one token.
pub struct Cancellable<'a> {
    /// The sandbox that runs the jobs.
    pub sandbox: &'a dyn Sandbox,
    /// Replaces [`Job::cancel`] in every job.
    pub token: CancellationToken,
}

impl Sandbox for Cancellable<'_> {
    fn run(&self, job: &Job) -> Result<Outcome, SandboxError> {
        self.sandbox.run(&Job {
            cancel: self.token.clone(),
            ..job.clone()
        })
    }

    fn launcher(&self, job: &Job) -> Result<Launcher, SandboxError> {
        self.sandbox.launcher(job)
    }

    fn layers(&self) -> &[Layer] {
        self.sandbox.layers()
    }

    fn has_loopback(&self) -> bool {
        self.sandbox.has_loopback()
    }
}
