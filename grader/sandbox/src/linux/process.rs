//! [`ProcessSandbox`], which runs each job under a supervisor process.
//!
//! `detect` selects the isolation layers once. `prepare` gives each job its user, control group and
//! policy.

use std::path::PathBuf;
use std::time::Instant;

use nix::libc;

use super::cgroups::Cgroups;
use super::execute::{self, Finished};
use super::layers::Layers;
use super::protocol::{Channel, End, Isolation, Report, Stage};
use super::slots::{Lease, Slots};
use crate::error::system;
use crate::{
    Job, Launcher, Layer, LayerState, Outcome, PRIVATE_LOOPBACK, Profile, Sandbox, SandboxError,
    SandboxMode, Without,
};

mod detect;
mod prepare;

/// The layers that [`SandboxMode::Off`] lists as off.
const CONFINING_LAYERS: [&str; 9] = [
    "rlimits",
    "no-new-privileges",
    "user",
    "namespaces",
    "landlock",
    "landlock-tcp",
    "landlock-scope",
    "seccomp",
    "cgroup",
];

/// Runs jobs as supervised processes.
#[derive(Debug)]
pub struct ProcessSandbox {
    /// The executable that is started as the sandbox child, the helper process that confines or
    /// supervises a job.
    executable: PathBuf,
    mode: SandboxMode,
    /// The sandbox slots, each of which reserves a user ID and a control group for one job. `None`
    /// if jobs get neither.
    slots: Option<Slots>,
    /// Whether each job runs as its slot's user.
    has_users: bool,
    cgroups: Option<Cgroups>,
    /// The optional layers that are applied to untrusted jobs.
    isolation: Isolation,
    /// The resource limits that this host does not let a process lower.
    refused_limits: Vec<String>,
    layers: Layers,
    landlock_abi: Option<i32>,
    host_loopback: bool,
}

impl ProcessSandbox {
    /// Probes the host and creates a sandbox. `executable` must call [`crate::run_if_child`].
    ///
    /// # Errors
    ///
    /// Fails if no slot can be prepared, or if strict mode is requested and not met.
    pub fn new(executable: PathBuf, mode: SandboxMode) -> Result<Self, SandboxError> {
        Self::without(executable, mode, &Without::new())
    }

    /// Like [`Self::new`], but disables the isolation layers that `without` names. `executable` is
    /// started as the helper process that confines each job.
    ///
    /// In strict mode, this fails if a layer that the mode requires is not active.
    pub fn without(
        executable: PathBuf,
        mode: SandboxMode,
        without: &Without,
    ) -> Result<Self, SandboxError> {
        let mut sandbox = Self {
            executable,
            mode,
            slots: None,
            has_users: false,
            cgroups: None,
            isolation: Isolation::default(),
            refused_limits: Vec::new(),
            layers: Layers::new(),
            landlock_abi: None,
            host_loopback: false,
        };

        if mode == SandboxMode::Off {
            for name in CONFINING_LAYERS {
                sandbox.layers.add(name, LayerState::Off);
            }
            return Ok(sandbox);
        }

        sandbox.detect_layers(without)?;
        if mode == SandboxMode::Strict {
            let missing = sandbox.layers.unmet_strict_requirements();
            if !missing.is_empty() {
                return Err(SandboxError::BelowStrict(missing.join("; ")));
            }
        }
        Ok(sandbox)
    }

    /// Lets jobs that need a loopback use the host's network, if the host has no namespaces.
    ///
    /// Such jobs can then reach every address that the host can, and [`PRIVATE_LOOPBACK`] is listed
    /// as off. This changes nothing where jobs already have a loopback.
    ///
    /// # Errors
    ///
    /// Fails in [`SandboxMode::Strict`].
    pub fn allow_host_loopback(&mut self) -> Result<(), SandboxError> {
        if self.mode == SandboxMode::Strict {
            return Err(SandboxError::StrictHostLoopback);
        }

        if !self.has_loopback() {
            self.host_loopback = true;
            self.layers.add(PRIVATE_LOOPBACK, LayerState::Off);
        }
        Ok(())
    }

    /// Returns the Landlock ABI version that is enforced, if any.
    pub fn landlock_abi(&self) -> Option<i32> {
        self.landlock_abi
    }

    /// Parses the report of the supervisor that has `finished`. A valid report shows that the
    /// supervisor has killed the job's processes, so the `lease` is told to skip its own cleanup.
    ///
    /// If the report is missing and the job may have killed its supervisor, returns a report that
    /// the job was killed. If the job cannot be the cause, returns `None`.
    fn read_report(
        &self,
        job: &Job,
        finished: &Finished,
        lease: Option<&mut Lease>,
    ) -> Option<Report> {
        if let Ok(report) = serde_json::from_slice(&finished.report) {
            if let Some(lease) = lease {
                lease.skip_cleanup();
            }
            return Some(report);
        }

        // A job that runs as the grader's user may have killed or stopped its supervisor. A
        // supervisor that exits without a report has failed by itself.
        let shares_our_user = !self.has_users && job.profile != Profile::Trusted;
        if shares_our_user && !finished.has_exited {
            Some(Report::unmeasured(End::Signalled(libc::SIGKILL)))
        } else {
            None
        }
    }
}

impl Drop for ProcessSandbox {
    fn drop(&mut self) {
        self.close_cgroups();
    }
}

impl Sandbox for ProcessSandbox {
    /// Runs `job` under a supervisor process, and returns its outcome. Fails if the job is
    /// cancelled, if the sandbox cannot be set up, or if the supervisor is lost through no fault of
    /// the job.
    fn run(&self, job: &Job) -> Result<Outcome, SandboxError> {
        if job.cancel.is_cancelled() {
            return Err(SandboxError::Interrupted);
        }

        tracing::debug!(profile = ?job.profile, dir = %job.dir.display(), "running {:?}", execute::command_line(job));
        // The lease reserves a slot, which provides the job's user ID and control group.
        let mut lease = self.lease(job)?;
        let channel = if job.channel.is_some() {
            Channel::Inherited
        } else {
            Channel::None
        };

        // The policy holds the instructions for the supervisor, which gets them on its command
        // line.
        let policy = self.policy(job, Stage::Supervise, lease.as_ref(), channel);

        let started = Instant::now();
        let finished = execute::supervise(job, &self.command(&policy, job), lease.as_ref())
            .map_err(system("supervise a job"))?;
        // A valid report shows that the supervisor has killed the job's processes, so the lease can
        // then skip its own cleanup.
        let report = self.read_report(job, &finished, lease.as_mut());

        if job.cancel.is_cancelled() {
            return Err(SandboxError::Interrupted);
        }
        let Some(report) = report else {
            return Err(SandboxError::Lost {
                program: job.program.clone(),
                status: finished.status,
            });
        };
        if let End::Failed(message) = report.end {
            return Err(SandboxError::Setup {
                program: job.program.clone(),
                message,
            });
        }

        Ok(execute::outcome(
            job,
            &report,
            finished.capture,
            started.elapsed(),
        ))
    }

    fn launcher(&self, job: &Job) -> Result<Launcher, SandboxError> {
        let lease = self.lease(job)?;
        let policy = self.policy(job, Stage::Launched, lease.as_ref(), Channel::Stdio);
        tracing::debug!(dir = %job.dir.display(), "the judge will run {:?}", execute::command_line(job));
        Ok(Launcher::guarded(
            self.command(&policy, job),
            policy.uid,
            lease,
        ))
    }

    fn layers(&self) -> &[Layer] {
        self.layers.all()
    }

    fn has_loopback(&self) -> bool {
        self.mode == SandboxMode::Off || self.isolation.namespaces.is_some() || self.host_loopback
    }
}
