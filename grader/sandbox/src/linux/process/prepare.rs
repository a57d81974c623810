//! Prepares one job: its slot, its control group and the command line of its sandbox child.

use std::ffi::OsString;

use super::ProcessSandbox;
use crate::error::system;
use crate::linux::cgroups::Cgroups;
use crate::linux::host;
use crate::linux::protocol::{ARGUMENT, Channel, Isolation, Policy, Stage};
use crate::linux::slots::{Lease, chown_directory};
use crate::{Job, Profile, SandboxError, SandboxMode};

impl ProcessSandbox {
    /// Reserves a sandbox slot, which provides a user ID and a control group, for `job`. Sets the
    /// group's limits, and makes the slot's user the owner of the job's directory. Returns `None`
    /// for a trusted job, and if the sandbox has no slots.
    pub(super) fn lease(&self, job: &Job) -> Result<Option<Lease>, SandboxError> {
        let Some(slots) = &self.slots else {
            return Ok(None);
        };
        if job.profile == Profile::Trusted {
            return Ok(None);
        }
        if self.has_users {
            self.check_access(job)?;
        }

        let mut lease = slots.lease()?;
        self.prepare_group(Some(&lease), job)?;

        // When the lease is dropped, this command kills any processes that the job has left.
        let cleanup = self.policy(job, Stage::Cleanup, Some(&lease), Channel::None);
        lease.set_cleanup(self.child_command(&cleanup));

        if let Some(uid) = lease.uid() {
            let action = format!("give `{}` to the job's user", job.dir.display());
            chown_directory(&job.dir, uid).map_err(system(action))?;
        }
        Ok(Some(lease))
    }

    /// Checks that a user other than the grader's can get at the job's program and files.
    fn check_access(&self, job: &Job) -> Result<(), SandboxError> {
        // A tree that is mounted into the job's root does not depend on its parents' permissions.
        let is_in_readable_tree = job
            .reads
            .iter()
            .any(|tree| job.program.starts_with(tree) && tree.is_dir());
        let is_mounted = is_in_readable_tree && self.isolation.namespaces.is_some();
        if !is_mounted {
            host::check_reachable(&job.program)?;
        }

        for path in &job.reads {
            host::check_readable(path)?;
        }
        if let Some(parent) = job.dir.parent() {
            host::check_reachable(parent)?;
        }
        Ok(())
    }

    /// Returns the sandbox's control groups if `job` needs a group, which it does if it can fork or
    /// can reserve more memory than it may use. Otherwise rlimits are enough, and the job saves the
    /// 8 ms that joining a group can take.
    fn groups_if_needed(&self, job: &Job) -> Option<&Cgroups> {
        let may_fork =
            job.profile == Profile::Compile || job.allows_children || !self.isolation.seccomp;
        if may_fork || job.limits.stacks > 0 {
            self.cgroups.as_ref()
        } else {
            None
        }
    }

    /// Gives the slot's control group the job's limits, if the job needs a group.
    pub(super) fn prepare_group(
        &self,
        lease: Option<&Lease>,
        job: &Job,
    ) -> Result<(), SandboxError> {
        let (Some(groups), Some(lease)) = (self.groups_if_needed(job), lease) else {
            return Ok(());
        };
        groups
            .prepare(lease.slot(), &job.limits)
            .map_err(system("prepare a control group"))
    }

    /// Returns the instructions for a sandbox child that plays the role `stage` for a job.
    ///
    /// The sandbox child is a helper process, and `stage` says whether it supervises the job,
    /// probes the host or has another role. `lease` is the job's reserved slot, which provides its
    /// user ID and control group.
    ///
    /// The program exchanges messages over its file descriptors 3 and 4, and `channel` says where
    /// these come from. A trusted job gets no namespaces, Landlock or seccomp.
    pub(super) fn policy(
        &self,
        job: &Job,
        stage: Stage,
        lease: Option<&Lease>,
        channel: Channel,
    ) -> Policy {
        let isolation = if job.profile == Profile::Trusted {
            Isolation::default()
        } else {
            self.isolation
        };

        let group = match (self.groups_if_needed(job), lease) {
            (Some(groups), Some(lease)) => Some(groups.group(lease.slot())),
            _ => None,
        };

        Policy {
            stage,
            name: job.name.clone(),
            dir: job.dir.clone().into(),
            env: job.env.clone(),
            limits: job.limits,
            main_stack: job.main_stack,
            profile: job.profile,
            reads: job.reads.iter().map(OsString::from).collect(),
            network: job.network,
            children: job.allows_children,
            confined: self.mode != SandboxMode::Off,
            refused_limits: self.refused_limits.clone(),
            isolation,
            group,
            uid: lease.and_then(Lease::uid),
            channel,
        }
    }

    /// Returns the command line `EXECUTABLE __sandbox POLICY PROGRAM ARGS...`.
    pub(super) fn command(&self, policy: &Policy, job: &Job) -> Vec<OsString> {
        let mut command = self.child_command(policy);
        command.push(job.program.clone().into());
        command.extend_from_slice(&job.args);
        command
    }

    /// Returns the command line of a sandbox child without a program.
    fn child_command(&self, policy: &Policy) -> Vec<OsString> {
        vec![
            self.executable.clone().into(),
            ARGUMENT.into(),
            policy.to_argument(),
        ]
    }
}
