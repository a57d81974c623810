//! The resource limits of a job's processes.

use std::{fs, io};

use nix::sys::resource::{Resource, getrlimit, setrlimit};
use procfs::KernelVersion;

use super::error::{Result, in_step};
use crate::Profile;
use crate::linux::protocol::{ADDRESS_SPACE, DATA, Owner, Policy};
use crate::linux::users;

/// The usual size limit of the main thread's stack, in bytes.
const STACK: u64 = 8 << 20;
/// Address space that each thread reserves, in bytes: a 64 MiB malloc arena and a stack.
const RESERVED_BY_THREAD: u64 = 72 << 20;
/// The number of file descriptors that a program may have open. The limit is raised if the program
/// needs more to have three for each thread.
const OPEN_FILES: u64 = 1024;
/// Memory that a program may lock, in bytes.
const LOCKED_MEMORY: u64 = 64 << 10;
/// The number of tasks (processes and threads) that a host is assumed to have if `/proc/loadavg`
/// does not give the number.
const ASSUMED_HOST_TASKS: u64 = 1 << 15;
/// The number of tasks that other jobs of the same user may start while a compiler runs.
const ROOM_FOR_OTHER_JOBS: u64 = 1 << 13;

/// One resource limit.
pub(super) struct Rlimit {
    /// The layer that is listed as unavailable if the host refuses this limit.
    pub(crate) layer: &'static str,
    resource: Resource,
    value: u64,
}

impl Rlimit {
    fn new(layer: &'static str, resource: Resource, value: u64) -> Self {
        Self {
            layer,
            resource,
            value,
        }
    }

    /// Sets the resource limit on this process. A stricter hard limit that is already in place is
    /// kept.
    pub(crate) fn set(&self) -> io::Result<()> {
        let soft = self.value;
        // SIGXCPU comes one second before SIGKILL.
        let hard = if self.resource == Resource::RLIMIT_CPU {
            soft + 1
        } else {
            soft
        };

        let (_, ceiling) = getrlimit(self.resource)?;
        setrlimit(self.resource, soft.min(ceiling), hard.min(ceiling))?;
        Ok(())
    }

    /// Returns whether this is the limit on tasks (processes and threads). A new user namespace
    /// applies its creator's limit to all tasks of the user, so this limit must be set after
    /// entering the namespace.
    pub(crate) fn is_on_tasks(&self) -> bool {
        self.resource == Resource::RLIMIT_NPROC
    }
}

/// Returns the resource limits of a job, except the limits that the host refuses. Reads the host's
/// `/proc`.
pub(super) fn of(policy: &Policy) -> Vec<Rlimit> {
    if !policy.confined {
        return Vec::new();
    }

    let mut rlimits = vec![Rlimit::new("rlimit-core", Resource::RLIMIT_CORE, 0)];
    if policy.profile != Profile::Trusted {
        rlimits.extend(of_untrusted(policy));
    }

    rlimits.retain(|limit| {
        !policy
            .refused_limits
            .iter()
            .any(|refused| refused == limit.layer)
    });
    rlimits
}

/// Returns the resource limits for an untrusted job, that is, a compiler or a submission's program.
/// The limits are derived from `policy`, the job's sandbox settings. Each has the name under which
/// it is reported if the host refuses it.
fn of_untrusted(policy: &Policy) -> [Rlimit; 9] {
    let limits = &policy.limits;

    // `RLIMIT_DATA` covers private memory but not shared mappings, so `RLIMIT_AS` bounds the
    // address space as well. That limit has to be larger, because each thread reserves much address
    // space that it never touches.
    let data = limits.memory + limits.stacks;
    let reserved = limits.tasks.saturating_mul(RESERVED_BY_THREAD);
    let address_space = limits.memory.saturating_mul(2).saturating_add(reserved);

    let stack = policy.main_stack.unwrap_or(STACK);

    // The supervisor enforces the exact total of CPU time, and `RLIMIT_CPU` must not act first. If
    // the kernel killed a test's child process, the test would take that death for the child's
    // result. The kernel counts in ticks, which can run ahead, and the limit is in whole seconds.
    // So set it higher.
    let cpu_seconds = limits.cpu.as_secs() + limits.cpu.as_secs() / 4 + 2;

    // A task is a thread or a process. Each may have three descriptors open.
    let open_files = OPEN_FILES.max(3 * limits.tasks);
    // `RLIMIT_NPROC` counts all tasks of a user. If the job may share its user with others, the
    // limit must leave room for their tasks.
    let tasks = if counts_only_own_tasks(policy) {
        limits.tasks
    } else if policy.profile == Profile::Compile {
        // A compiler starts its threads late, and a refused thread would cost the whole exercise.
        // It runs no code of the submission, so its limit need not be tight.
        limits.tasks + tasks_of_host() + ROOM_FOR_OTHER_JOBS
    } else {
        limits.tasks + tasks_of_host()
    };

    [
        Rlimit::new(DATA, Resource::RLIMIT_DATA, data),
        Rlimit::new(ADDRESS_SPACE, Resource::RLIMIT_AS, address_space),
        Rlimit::new("rlimit-cpu", Resource::RLIMIT_CPU, cpu_seconds),
        Rlimit::new("rlimit-fsize", Resource::RLIMIT_FSIZE, limits.disk),
        Rlimit::new("rlimit-nofile", Resource::RLIMIT_NOFILE, open_files),
        Rlimit::new("rlimit-stack", Resource::RLIMIT_STACK, stack),
        Rlimit::new("rlimit-memlock", Resource::RLIMIT_MEMLOCK, LOCKED_MEMORY),
        Rlimit::new("rlimit-msgqueue", Resource::RLIMIT_MSGQUEUE, 0),
        Rlimit::new("rlimit-nproc", Resource::RLIMIT_NPROC, tasks),
    ]
}

/// Sets `limits` on this process. A refused limit is an error, since the host accepted these limits
/// when it was probed.
pub(super) fn apply(limits: &[Rlimit]) -> Result<()> {
    for limit in limits {
        limit.set().map_err(in_step(limit.layer))?;
    }
    Ok(())
}

/// Returns whether the data limit covers mapped memory, as it does since Linux 4.7. It lowers the
/// limit for a moment and tries to allocate twice as much.
pub(super) fn is_data_limit_enforced() -> bool {
    const LIMIT: usize = 64 << 20;

    let Ok((soft, hard)) = getrlimit(Resource::RLIMIT_DATA) else {
        return false;
    };
    let lowered = setrlimit(Resource::RLIMIT_DATA, hard.min(LIMIT as u64), hard);

    let mut memory = Vec::<u8>::new();
    let is_refused = memory.try_reserve_exact(2 * LIMIT).is_err();
    // The compiler may otherwise remove an allocation that is never used.
    std::hint::black_box(&memory);

    let restored = setrlimit(Resource::RLIMIT_DATA, soft, hard);
    lowered.is_ok() && restored.is_ok() && is_refused
}

/// Returns whether only the job's tasks count towards `RLIMIT_NPROC`. The kernel counts by user,
/// and since Linux 5.14 also by user namespace.
fn counts_only_own_tasks(policy: &Policy) -> bool {
    // In the small range, a neighbouring container may have chosen the same user.
    let has_own_user = policy.uid.is_some_and(|uid| users::LARGE.contains(uid));
    if has_own_user {
        return true;
    }

    let has_user_namespace = policy.isolation.namespaces == Some(Owner::User);
    has_user_namespace
        && KernelVersion::current().is_ok_and(|kernel| kernel >= KernelVersion::new(5, 14, 0))
}

/// Returns the number of tasks (processes and threads) on the host, which is a cheap upper bound on
/// the tasks of the job's user.
fn tasks_of_host() -> u64 {
    let load = fs::read_to_string("/proc/loadavg").unwrap_or_default();
    match total_tasks(&load) {
        // gVisor always reports none.
        None | Some(0) => ASSUMED_HOST_TASKS,
        Some(tasks) => tasks,
    }
}

/// Parses `/proc/loadavg`. For `0.20 0.18 0.12 1/80 11206`, it returns 80.
fn total_tasks(load: &str) -> Option<u64> {
    let tasks = load.split_ascii_whitespace().nth(3)?;
    let (_runnable, total) = tasks.split_once('/')?;
    total.parse().ok()
}
