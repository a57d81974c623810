//! [`ProcessSandbox`]: selects the isolation layers and prepares each job's user and control group.

use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Instant;

use nix::libc;

use super::cgroups::Cgroups;
use super::layers::Layers;
use super::protocol::{ARGUMENT, Channel, End, Isolation, Owner, Policy, Report, Stage, Support};
use super::slots::{Lease, Slots, chown_directory};
use super::{execute, host, layers};
use crate::error::system;
use crate::{
    CPU_CLOCK, Job, Launcher, Layer, LayerName, LayerState, Limits, Network, Outcome,
    PRIVATE_LOOPBACK, Profile, Sandbox, SandboxError, SandboxMode, Termination, Without,
};

/// Runs jobs as supervised processes.
#[derive(Debug)]
pub struct ProcessSandbox {
    /// The executable of the sandbox child.
    executable: PathBuf,
    mode: SandboxMode,
    /// Slots for jobs, if they have users or groups.
    slots: Option<Slots>,
    /// Whether each job runs as its slot's user.
    users: bool,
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

    /// Like [`Self::new`], but disables some layers.
    pub fn without(
        executable: PathBuf,
        mode: SandboxMode,
        without: &Without,
    ) -> Result<Self, SandboxError> {
        let mut sandbox = Self {
            executable,
            mode,
            slots: None,
            users: false,
            cgroups: None,
            isolation: Isolation::default(),
            refused_limits: Vec::new(),
            layers: Layers::new(),
            landlock_abi: None,
            host_loopback: false,
        };
        if mode == SandboxMode::Off {
            for name in [
                "rlimits",
                "no-new-privileges",
                "user",
                "namespaces",
                "landlock",
                "landlock-tcp",
                "landlock-scope",
                "seccomp",
                "cgroup",
            ] {
                sandbox.layers.add(name, LayerState::Off);
            }
            return Ok(sandbox);
        }
        sandbox.layers.add("rlimits", LayerState::Active);
        sandbox.layers.add("no-new-privileges", LayerState::Active);
        let users = sandbox.open_users(without);
        let mut cgroup = sandbox.open_cgroups(without);
        let (found, shared_proc) = sandbox.probe()?;
        if let (LayerState::Active, Err(reason)) = (&cgroup, found.group.as_ref()) {
            cgroup = LayerState::Unavailable(reason.clone());
            sandbox.close_cgroups();
        }
        sandbox.layers.add("user", users);
        sandbox.isolation = sandbox.layers.add_probed(&found, shared_proc, without);
        sandbox.refused_limits = found
            .refused_limits
            .into_iter()
            .map(|(layer, _)| layer)
            .collect();
        sandbox.layers.add("cgroup", cgroup);
        sandbox.landlock_abi = found.landlock.ok().filter(|_| sandbox.isolation.landlock);
        if mode == SandboxMode::Strict {
            let missing = sandbox.layers.below_strict();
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

    fn open_users(&mut self, without: &Without) -> LayerState {
        if without.contains(&LayerName::User) {
            return LayerState::Off;
        }
        match host::users().and_then(|users| Slots::open(Some(users))) {
            Ok(slots) => {
                self.slots = Some(slots);
                self.users = true;
                LayerState::Active
            }
            Err(reason) => LayerState::Unavailable(reason),
        }
    }

    fn open_cgroups(&mut self, without: &Without) -> LayerState {
        if without.contains(&LayerName::Cgroup) {
            return LayerState::Off;
        }
        let slots = self.slots.take().map_or_else(|| Slots::open(None), Ok);
        let opened = slots.and_then(|slots| {
            let groups = Cgroups::open();
            // Users need the slots whether there are groups or not.
            if self.users || groups.is_ok() {
                self.slots = Some(slots);
            }
            groups
        });
        match opened {
            Ok(groups) => {
                self.cgroups = Some(groups);
                LayerState::Active
            }
            Err(reason) => LayerState::Unavailable(reason),
        }
    }

    fn close_cgroups(&mut self) {
        if let Some(groups) = self.cgroups.take() {
            groups.close();
        }
        if !self.users {
            self.slots = None;
        }
    }

    /// Probes the host with each kind of namespaces, strongest first. Also returns whether the kind
    /// that works needs the host's `/proc`.
    fn probe(&self) -> Result<(Support, bool), SandboxError> {
        let lease = self.slots.as_ref().map(Slots::lease).transpose()?;
        // Any directory that exists; nothing is written there.
        let job = Job::new(
            &self.executable,
            "/usr",
            Limits::trusted(),
            Profile::Compile,
        );
        self.prepare_group(lease.as_ref(), &job)?;
        let policy = self.policy(&job, Stage::Probe, lease.as_ref(), Channel::None);
        let attempt = |owner, shared_proc| {
            let mut policy = policy.clone();
            policy.network = Network::Loopback;
            policy.isolation.namespaces = Some(owner);
            policy.isolation.shared_proc = shared_proc;
            (layers::probe(&self.executable, &policy), shared_proc)
        };
        // In a container, root usually lacks CAP_SYS_ADMIN, but may be allowed a user namespace.
        let owners: &[Owner] = if self.users {
            &[Owner::Root, Owner::User]
        } else {
            &[Owner::User]
        };
        let works = |(found, _): &(Support, bool)| found.namespaces.is_ok();
        let strongest = attempt(owners[0], false);
        if works(&strongest) {
            return Ok(strongest);
        }
        let weaker = owners.iter().map(|owner| attempt(*owner, true)).find(works);
        Ok(weaker.unwrap_or(strongest))
    }

    /// Returns the control groups if the job can fork or reserve more memory than it may use.
    /// Otherwise rlimits are enough, and the job saves the 8 ms that joining a group can take.
    fn groups_for(&self, job: &Job) -> Option<&Cgroups> {
        let may_fork = job.profile == Profile::Compile || job.children || !self.isolation.seccomp;
        self.cgroups
            .as_ref()
            .filter(|_| may_fork || job.limits.stacks > 0)
    }

    fn prepare_group(&self, lease: Option<&Lease>, job: &Job) -> Result<(), SandboxError> {
        match (self.groups_for(job), lease) {
            (Some(groups), Some(lease)) => groups
                .prepare(lease.slot(), &job.limits)
                .map_err(system("prepare a control group")),
            _ => Ok(()),
        }
    }

    fn policy(&self, job: &Job, stage: Stage, lease: Option<&Lease>, channel: Channel) -> Policy {
        Policy {
            stage,
            dir: job.dir.clone().into(),
            env: job.env.clone(),
            limits: job.limits,
            profile: job.profile,
            reads: job.reads.iter().map(OsString::from).collect(),
            network: job.network,
            children: job.children,
            confined: self.mode != SandboxMode::Off,
            refused_limits: self.refused_limits.clone(),
            isolation: if job.profile == Profile::Trusted {
                Isolation::default()
            } else {
                self.isolation
            },
            group: match (self.groups_for(job), lease) {
                (Some(groups), Some(lease)) => Some(groups.group(lease.slot())),
                _ => None,
            },
            uid: lease.and_then(Lease::uid),
            channel,
        }
    }

    /// Reserves a slot and makes its user the owner of the job's directory.
    fn lease(&self, job: &Job) -> Result<Option<Lease>, SandboxError> {
        let (Some(slots), true) = (&self.slots, job.profile != Profile::Trusted) else {
            return Ok(None);
        };
        if self.users {
            let is_mounted = job
                .reads
                .iter()
                .any(|tree| job.program.starts_with(tree) && tree.is_dir());
            if !is_mounted || self.isolation.namespaces.is_none() {
                host::reachable(&job.program)?;
            }
            job.reads
                .iter()
                .try_for_each(|path| host::check_readable(path))?;
            job.dir.parent().map_or(Ok(()), host::reachable)?;
        }
        let mut lease = slots.lease()?;
        self.prepare_group(Some(&lease), job)?;
        let policy = self.policy(job, Stage::Cleanup, Some(&lease), Channel::None);
        lease.set_cleanup(vec![
            self.executable.clone().into(),
            ARGUMENT.into(),
            policy.to_argument(),
        ]);
        if let Some(uid) = lease.uid() {
            chown_directory(&job.dir, uid).map_err(system(format!(
                "give `{}` to the job's user",
                job.dir.display()
            )))?;
        }
        Ok(Some(lease))
    }

    fn shares_our_user(&self, job: &Job) -> bool {
        !self.users && job.profile != Profile::Trusted
    }

    fn command(&self, policy: &Policy, job: &Job) -> Vec<OsString> {
        let child = [
            self.executable.clone().into(),
            ARGUMENT.into(),
            policy.to_argument(),
        ];
        child
            .into_iter()
            .chain([job.program.clone().into()])
            .chain(job.args.iter().cloned())
            .collect()
    }
}

impl Drop for ProcessSandbox {
    fn drop(&mut self) {
        self.close_cgroups();
    }
}

impl Sandbox for ProcessSandbox {
    fn run(&self, job: &Job) -> Result<Outcome, SandboxError> {
        if job.cancel.is_cancelled() {
            return Err(SandboxError::Interrupted);
        }
        tracing::debug!(profile = ?job.profile, dir = %job.dir.display(), "running {:?}", execute::command_line(job));
        let mut lease = self.lease(job)?;
        let channel = if job.channel.is_some() {
            Channel::Inherited
        } else {
            Channel::None
        };
        let policy = self.policy(job, Stage::Supervise, lease.as_ref(), channel);
        let started = Instant::now();
        let execute::Finished {
            capture,
            report,
            status,
            has_exited,
        } = execute::supervise(job, &self.command(&policy, job), lease.as_ref())
            .map_err(system("supervise a job"))?;
        let report = match serde_json::from_slice::<Report>(&report) {
            Ok(report) => {
                if let Some(lease) = &mut lease {
                    lease.skip_cleanup();
                }
                Some(report)
            }
            // A job that runs as the grader's user may have killed or stopped its supervisor. One that
            // exits without a report has failed by itself.
            Err(_) => (self.shares_our_user(job) && !has_exited)
                .then(|| Report::unmeasured(End::Signalled(libc::SIGKILL))),
        };
        if job.cancel.is_cancelled() {
            return Err(SandboxError::Interrupted);
        }
        let report = report.ok_or_else(|| SandboxError::Lost {
            program: job.program.clone(),
            status,
        })?;
        match report.end {
            End::Failed(message) => Err(SandboxError::Setup {
                program: job.program.clone(),
                message,
            }),
            _ => {
                let mut outcome = execute::outcome(job, &report, capture, started.elapsed());
                let is_timeout = matches!(
                    outcome.termination,
                    Termination::TimedOut(_) | Termination::Stalled
                );
                outcome.paused |=
                    is_timeout && self.layers().iter().any(|layer| layer.name == CPU_CLOCK);
                Ok(outcome)
            }
        }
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
