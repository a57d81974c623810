//! Finds out which isolation layers the host has, when a sandbox is created.

use std::process::{Command, Stdio};

use super::ProcessSandbox;
use crate::linux::cgroups::Cgroups;
use crate::linux::host;
use crate::linux::protocol::{ARGUMENT, Channel, Owner, Policy, Stage, Support};
use crate::linux::slots::Slots;
use crate::{Job, LayerName, LayerState, Limits, Network, Profile, SandboxError, Without};

/// The result of one run of the probe process.
struct Probed {
    support: Support,
    /// Whether the process that tested the layers ran with the host's `/proc`, and not with a newly
    /// mounted `/proc`.
    shared_proc: bool,
}

impl ProcessSandbox {
    /// Turns on every isolation layer that the host has and `without` does not name, and records
    /// the state of all layers.
    ///
    /// A layer is one means of isolation, such as a separate user, Landlock or a control group. The
    /// probe is a disposable process that tries to apply them.
    pub(super) fn detect_layers(&mut self, without: &Without) -> Result<(), SandboxError> {
        // The probe needs a user and a control group, because it takes the same steps as a job.
        let user_state = self.open_users(without);
        let mut cgroup_state = self.open_cgroups(without);
        let Probed {
            support,
            shared_proc,
        } = self.probe()?;

        // A group that can be created may still be impossible to join.
        if let (LayerState::Active, Err(reason)) = (&cgroup_state, &support.group) {
            cgroup_state = LayerState::Unavailable(reason.clone());
            self.close_cgroups();
        }

        self.layers.add("rlimits", LayerState::Active);
        self.layers.add("no-new-privileges", LayerState::Active);
        self.layers.add("user", user_state);

        self.isolation = self.layers.add_probed(&support, shared_proc, without);
        self.layers.add("cgroup", cgroup_state);

        // Jobs will skip the resource limits that the host refused to set.
        for (layer, _reason) in support.refused_limits {
            self.refused_limits.push(layer);
        }
        if self.isolation.landlock {
            self.landlock_abi = support.landlock.ok();
        }
        Ok(())
    }

    /// Tries to give each job a user ID of its own, by opening sandbox slots that have user IDs.
    /// Returns the state of the isolation layer `user`.
    fn open_users(&mut self, without: &Without) -> LayerState {
        if without.contains(&LayerName::User) {
            return LayerState::Off;
        }
        let users = match host::users() {
            Ok(users) => users,
            Err(error) => return LayerState::Unavailable(error.to_string()),
        };

        match Slots::open(Some(users)) {
            Ok(slots) => {
                self.slots = Some(slots);
                self.has_users = true;
                LayerState::Active
            }
            Err(error) => LayerState::Unavailable(error.to_string()),
        }
    }

    /// Tries to give jobs control groups. Each group belongs to a sandbox slot, so slots are opened
    /// if `open_users` has not done so. Returns the state of the isolation layer `cgroup`.
    fn open_cgroups(&mut self, without: &Without) -> LayerState {
        if without.contains(&LayerName::Cgroup) {
            return LayerState::Off;
        }
        if self.slots.is_none() {
            match Slots::open(None) {
                Ok(slots) => self.slots = Some(slots),
                Err(error) => return LayerState::Unavailable(error.to_string()),
            }
        }

        match Cgroups::open() {
            Ok(groups) => {
                self.cgroups = Some(groups);
                LayerState::Active
            }
            Err(error) => {
                self.close_cgroups();
                LayerState::Unavailable(error.to_string())
            }
        }
    }

    /// Removes the control groups, if there are any. Also gives up the sandbox slots, unless they
    /// are still needed to reserve user IDs.
    pub(super) fn close_cgroups(&mut self) {
        if let Some(groups) = self.cgroups.take() {
            groups.close();
        }
        if !self.has_users {
            self.slots = None;
        }
    }

    /// Finds out which isolation layers work on this host, by running a disposable process (the
    /// probe) that tries them. The probe runs with each kind of namespaces, strongest first, until
    /// a kind works. If none does, returns the result for the strongest kind.
    ///
    /// `Owner` says how the namespaces are created: by root (`Owner::Root`), or without privileges
    /// in a user namespace (`Owner::User`). Root is possible only if jobs have their own users. The
    /// kinds are tried in this order:
    ///
    /// - a new `/proc`, with `Owner::Root` if possible and otherwise `Owner::User`
    /// - the host's `/proc`, with each possible `Owner` in turn
    fn probe(&self) -> Result<Probed, SandboxError> {
        // Reserve a slot, which provides a user ID and a control group, as a real job would.
        let lease = match &self.slots {
            Some(slots) => Some(slots.lease()?),
            None => None,
        };

        // This job is never run: it only provides the policy for the probe. Any existing directory
        // will do, because nothing is written there.
        let job = Job::new(
            &self.executable,
            "/usr",
            Limits::trusted(),
            Profile::Compile,
        );
        self.prepare_group(lease.as_ref(), &job)?;
        let mut policy = self.policy(&job, Stage::Probe, lease.as_ref(), Channel::None);
        policy.network = Network::Loopback;

        // In a container, root usually lacks CAP_SYS_ADMIN, but may be allowed a user namespace.
        let creators: &[Owner] = if self.has_users {
            &[Owner::Root, Owner::User]
        } else {
            &[Owner::User]
        };

        policy.isolation.namespaces = Some(creators[0]);
        policy.isolation.shared_proc = false;
        let strongest = self.run_probe(&policy);
        if strongest.support.namespaces.is_ok() {
            return Ok(strongest);
        }

        policy.isolation.shared_proc = true;
        for &creator in creators {
            policy.isolation.namespaces = Some(creator);
            let weaker = self.run_probe(&policy);
            if weaker.support.namespaces.is_ok() {
                return Ok(weaker);
            }
        }
        Ok(strongest)
    }

    /// Runs the probe process once, which tries the isolation layers with the settings in `policy`
    /// and prints which layers work. If the probe gives no answer, every layer counts as
    /// unavailable.
    fn run_probe(&self, policy: &Policy) -> Probed {
        let output = Command::new(&self.executable)
            .arg(ARGUMENT)
            .arg(policy.to_argument())
            .env_clear()
            .stdin(Stdio::null())
            .stderr(Stdio::null())
            .output();

        let support = match output {
            Ok(output) => match serde_json::from_slice(&output.stdout) {
                Ok(support) => support,
                Err(_) => Support::none(&format!("the probe process ended with {}", output.status)),
            },
            Err(error) => Support::none(&format!(
                "cannot start `{}`: {error}",
                self.executable.display()
            )),
        };
        Probed {
            support,
            shared_proc: policy.isolation.shared_proc,
        }
    }
}
