//! A sandbox that runs nothing.

use std::ffi::OsString;
use std::fmt;
use std::time::Duration;

use crate::{Job, Launcher, Layer, Outcome, Sandbox, SandboxError, Termination};

/// Computes the result of a job.
type Script = dyn Fn(&Job) -> Result<Outcome, SandboxError> + Send + Sync;

/// A sandbox for tests that runs nothing, and gets the result of each job from a closure.
pub struct ScriptedSandbox {
    script: Box<Script>,
}

impl ScriptedSandbox {
    /// Creates a sandbox that calls `script` for each job.
    pub fn new(
        script: impl Fn(&Job) -> Result<Outcome, SandboxError> + Send + Sync + 'static,
    ) -> Self {
        Self {
            script: Box::new(script),
        }
    }
}

impl fmt::Debug for ScriptedSandbox {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ScriptedSandbox").finish_non_exhaustive()
    }
}

impl Sandbox for ScriptedSandbox {
    fn run(&self, job: &Job) -> Result<Outcome, SandboxError> {
        (self.script)(job)
    }

    fn launcher(&self, job: &Job) -> Result<Launcher, SandboxError> {
        let mut argv = vec![OsString::from(&job.program)];
        argv.extend_from_slice(&job.args);
        Ok(Launcher::new(argv))
    }

    fn layers(&self) -> &[Layer] {
        &[]
    }

    fn has_loopback(&self) -> bool {
        true
    }
}

impl Outcome {
    /// Creates an outcome without output or resource usage, for tests.
    pub fn silent(termination: Termination) -> Self {
        Self {
            termination,
            stdout: Vec::new(),
            stderr: Vec::new(),
            truncated: false,
            cpu: Duration::ZERO,
            wall: Duration::ZERO,
            max_rss: 0,
            paused: false,
            host_out_of_memory: false,
            channel: Vec::new(),
        }
    }
}
