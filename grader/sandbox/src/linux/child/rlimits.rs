//! The resource limits of a job's processes.

use std::{fs, io};

use nix::sys::resource::{Resource, getrlimit, setrlimit};
use procfs::KernelVersion;

use crate::Profile;
use crate::error::step;
use crate::linux::protocol::{ADDRESS_SPACE, DATA, Owner, Policy};
use crate::linux::users;

/// The stack of the main thread, bytes.
const STACK: u64 = 8 << 20;
/// Address space that each thread reserves, in bytes: a 64 MiB malloc arena and a stack.
const RESERVED_BY_THREAD: u64 = 72 << 20;
/// Descriptors that a program may have open, unless it needs more to have three for each thread.
const OPEN_FILES: u64 = 1024;

/// One resource limit.
pub(super) struct Rlimit {
    /// The layer that is listed as unavailable if the host refuses this limit.
    pub layer: &'static str,
    resource: Resource,
    value: u64,
}

impl Rlimit {
    /// Sets the limit, or leaves a stricter one.
    pub fn set(&self) -> io::Result<()> {
        // SIGXCPU comes one second before SIGKILL.
        let hard = self.value + u64::from(self.resource == Resource::RLIMIT_CPU);
        let (_, ceiling) = getrlimit(self.resource)?;
        Ok(setrlimit(
            self.resource,
            self.value.min(ceiling),
            hard.min(ceiling),
        )?)
    }

    /// Returns whether this is the limit on tasks. A new user namespace applies its creator's limit
    /// to all tasks of the user, so this one must be set after entering it.
    pub fn is_on_tasks(&self) -> bool {
        self.resource == Resource::RLIMIT_NPROC
    }
}

/// Returns the limits of a job, except those that the host refuses. Reads the host's `/proc`.
pub(super) fn of(policy: &Policy) -> Vec<Rlimit> {
    if !policy.confined {
        return Vec::new();
    }
    let limits = &policy.limits;
    let mut all = vec![("rlimit-core", Resource::RLIMIT_CORE, 0)];
    if policy.profile != Profile::Trusted {
        // Private memory counts as data; shared mappings do not, so the address space is bounded as
        // well. It has to be larger: threads reserve much that they never touch.
        let reserved = limits.tasks.saturating_mul(RESERVED_BY_THREAD);
        let space = limits.memory.saturating_mul(2).saturating_add(reserved);
        // This limit is per process and in whole seconds; the supervisor enforces the exact total.
        let seconds = limits.cpu.as_secs() + u64::from(limits.cpu.subsec_nanos() > 0);
        let others = if counts_only_own_tasks(policy) {
            0
        } else {
            tasks_of_host()
        };
        all.extend([
            (DATA, Resource::RLIMIT_DATA, limits.memory + limits.stacks),
            (ADDRESS_SPACE, Resource::RLIMIT_AS, space),
            ("rlimit-cpu", Resource::RLIMIT_CPU, seconds),
            ("rlimit-fsize", Resource::RLIMIT_FSIZE, limits.file_size),
            (
                "rlimit-nofile",
                Resource::RLIMIT_NOFILE,
                OPEN_FILES.max(3 * limits.tasks),
            ),
            ("rlimit-stack", Resource::RLIMIT_STACK, STACK),
            ("rlimit-memlock", Resource::RLIMIT_MEMLOCK, 64 << 10),
            ("rlimit-msgqueue", Resource::RLIMIT_MSGQUEUE, 0),
            (
                "rlimit-nproc",
                Resource::RLIMIT_NPROC,
                limits.tasks + others,
            ),
        ]);
    }
    all.into_iter()
        .filter(|(layer, ..)| !policy.refused_limits.iter().any(|refused| refused == layer))
        .map(|(layer, resource, value)| Rlimit {
            layer,
            resource,
            value,
        })
        .collect()
}

/// Sets some limits. A host that accepted them in the probe must accept them now.
pub(super) fn apply(limits: &[Rlimit]) -> io::Result<()> {
    limits
        .iter()
        .try_for_each(|limit| limit.set().map_err(step(limit.layer)))
}

/// Returns whether the data limit covers mapped memory, as it does since Linux 4.7.
pub(super) fn is_data_limit_enforced() -> bool {
    const LIMIT: usize = 64 << 20;
    let Ok((soft, hard)) = getrlimit(Resource::RLIMIT_DATA) else {
        return false;
    };
    let lowered = setrlimit(Resource::RLIMIT_DATA, hard.min(LIMIT as u64), hard);
    let mut memory = Vec::<u8>::new();
    let refused = memory.try_reserve_exact(2 * LIMIT).is_err();
    std::hint::black_box(&memory);
    lowered
        .and(setrlimit(Resource::RLIMIT_DATA, soft, hard))
        .is_ok()
        && refused
}

/// Returns whether only the job's tasks count towards `RLIMIT_NPROC`. The kernel counts by user,
/// and since Linux 5.14 also by user namespace.
fn counts_only_own_tasks(policy: &Policy) -> bool {
    let counts_by_namespace =
        || KernelVersion::current().is_ok_and(|kernel| kernel >= KernelVersion::new(5, 14, 0));
    policy.uid.is_some_and(|uid| users::LARGE.contains(uid))
        || (policy.isolation.namespaces == Some(Owner::User) && counts_by_namespace())
}

/// Returns the number of tasks on the host: a cheap upper bound for those of the job's user.
fn tasks_of_host() -> u64 {
    let load = fs::read_to_string("/proc/loadavg").unwrap_or_default();
    let tasks = load
        .split_ascii_whitespace()
        .nth(3)
        .and_then(|pair| pair.split_once('/')?.1.parse().ok());
    // gVisor always reports none.
    tasks.filter(|tasks| *tasks > 0).unwrap_or(1 << 15)
}
