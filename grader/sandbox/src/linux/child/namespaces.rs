//! Mount, IPC, network, PID and user namespaces.
//!
//! The current process enters them without forking, because a judge reads a runner's CPU clock by
//! its process ID. A PID namespace applies only to children, so the supervisor creates that one.

use std::fs;
use std::path::Path;

use nix::sched::{CloneFlags, unshare};
use nix::sys::prctl;
use nix::unistd::{getegid, geteuid};

use super::error::{Result, in_step};
use super::view::AllowedPath;
use crate::Network;
use crate::linux::protocol::{Channel, Owner, Policy};
use crate::linux::users;

mod loopback;
mod mounts;

/// The contents of a job's namespaces.
pub(super) struct Namespaces<'a> {
    /// The paths to mount in the new root.
    allowed_paths: &'a [AllowedPath],
    /// A directory that the job may access, although this process may lack the permission to enter
    /// its parents.
    ///
    /// The directory must be this process's working directory. In a new mount namespace, there is
    /// no other way to reach the directory.
    pub(crate) working_directory: Option<&'a Path>,
    /// The network access of the job's network namespace, or `None` if the job needs no such
    /// namespace. A network namespace is slow to create, and unnecessary when seccomp denies all
    /// sockets.
    network: Option<Network>,
    /// Whether the job has a PID namespace.
    processes: bool,
    /// The job's `/proc`, if it has one.
    proc: Option<Proc>,
    /// Whether the job gets `/proc/self/fd` alone, for `/dev/stdin` and the like. That folder shows
    /// one process, so it cannot serve a job that starts programs. A job with a channel does not
    /// get the folder, so that the channel has no name there.
    has_only_descriptors: bool,
}

/// The origin of a job's `/proc`. Programs use `/proc` to find their libraries and each other.
enum Proc {
    /// A new `/proc`, which shows only the job's PID namespace.
    Private,
    /// The host's `/proc`. The kernel refuses to mount a new `/proc` in a container that has masked
    /// parts of the existing one.
    Shared,
}

impl<'a> Namespaces<'a> {
    /// Returns the namespaces that the job's sandbox settings (`policy`) ask for. `allowed_paths`
    /// are the paths to mount.
    pub(crate) fn of(policy: &Policy, allowed_paths: &'a [AllowedPath]) -> Self {
        let isolation = policy.isolation;
        let has_channel = policy.channel != Channel::None;
        let needs_network_namespace = policy.network == Network::Loopback || !isolation.seccomp;
        let proc = if isolation.processes && !isolation.shared_proc {
            Some(Proc::Private)
        } else if isolation.shared_proc && policy.starts_programs() {
            Some(Proc::Shared)
        } else {
            None
        };

        Self {
            allowed_paths,
            working_directory: None,
            network: needs_network_namespace.then_some(policy.network),
            processes: isolation.processes,
            has_only_descriptors: proc.is_none() && !policy.starts_programs() && !has_channel,
            proc,
        }
    }
}

/// Moves this single-threaded process into new namespaces, whose file system has only the allowed
/// paths of `config`. `owner` says whether the namespaces are created with root's privileges or
/// inside a new user namespace.
pub(super) fn enter(owner: Owner, config: &Namespaces<'_>) -> Result<()> {
    let mut namespaces = CloneFlags::CLONE_NEWNS | CloneFlags::CLONE_NEWIPC;
    namespaces.set(CloneFlags::CLONE_NEWNET, config.network.is_some());

    // With a PID namespace, the user namespace exists already; see `separate_processes`.
    if owner == Owner::User && !config.processes {
        become_user_of_namespace(namespaces)?;
    } else {
        unshare(namespaces).map_err(in_step("unshare"))?;
    }

    if config.network == Some(Network::Loopback) {
        loopback::bring_up().map_err(in_step("bring up the loopback interface"))?;
    }
    mounts::change_root(config)?;

    if owner == Owner::User && config.processes {
        // This process is root in the namespace that owns the mounts. Entering a nested one drops
        // those capabilities.
        become_user_of_namespace(CloneFlags::empty())?;
    }
    Ok(())
}

/// Creates a PID namespace for this process's children. With `Owner::User`, also enters a new user
/// namespace, which supplies the privileges for that.
pub(super) fn separate_processes(owner: Owner) -> Result<()> {
    match owner {
        Owner::Root => Ok(unshare(CloneFlags::CLONE_NEWPID)?),
        Owner::User => enter_user_namespace(CloneFlags::CLONE_NEWPID, 0, 0),
    }
}

/// Enters a user namespace as a non-root user, so that `execve` drops all capabilities.
fn become_user_of_namespace(namespaces: CloneFlags) -> Result<()> {
    let user = non_root(geteuid().as_raw());
    let group = non_root(getegid().as_raw());
    enter_user_namespace(namespaces, user, group)
}

/// Replaces root's user or group ID with an unprivileged one.
fn non_root(id: u32) -> u32 {
    if id == 0 { users::SMALL.first } else { id }
}

/// Enters a user namespace that maps only this process's user and group, to `user` and `group`.
fn enter_user_namespace(namespaces: CloneFlags, user: u32, group: u32) -> Result<()> {
    let outer_user = geteuid();
    let outer_group = getegid();

    // Only a dumpable process owns its files in `/proc`.
    prctl::set_dumpable(true)?;
    unshare(CloneFlags::CLONE_NEWUSER | namespaces).map_err(in_step("unshare"))?;

    // An unprivileged process must give up `setgroups` before it may map its group.
    write_own("setgroups", "deny")?;
    write_own("uid_map", &format!("{user} {outer_user} 1"))?;
    write_own("gid_map", &format!("{group} {outer_group} 1"))
}

fn write_own(file: &str, text: &str) -> Result<()> {
    fs::write(format!("/proc/self/{file}"), text).map_err(in_step(file))
}
