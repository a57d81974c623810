//! The seccomp system call filter.
//!
//! Three filters are stacked. The first two answer `ENOSYS` or `EOPNOTSUPP` to some calls for which
//! programs have a fallback. The last is an allowlist, partly with argument checks, and answers
//! `EPERM` to the rest. If two deny a call the later one wins, so the allowlist includes the calls
//! of the others.
//!
//! A submission's program cannot fork unless its job allows it, so its per-process limits usually
//! cover the whole job. No job can leave its process group or session.

use std::collections::BTreeMap;

use nix::libc;
use seccompiler::{
    BackendError, BpfProgram, SeccompAction, SeccompFilter, SeccompRule, TargetArch, sock_filter,
};

use super::error::{ChildError, Result};
use crate::linux::protocol::Policy;
use crate::{Network, Profile};

mod arguments;
mod calls;

/// An instruction that loads the first argument of a call, at offset 16 of `seccomp_data`.
const LOAD_FIRST_ARGUMENT: sock_filter = sock_filter {
    code: (libc::BPF_LD | libc::BPF_W | libc::BPF_ABS) as u16,
    jt: 0,
    jf: 0,
    k: 16,
};

/// Rules by system call number. A call with an empty list matches whatever its arguments are.
type Rules = BTreeMap<i64, Vec<SeccompRule>>;

/// The permissions for system calls that a job needs beyond the calls that every job may make.
#[derive(Clone, Copy, Default)]
pub(super) struct Rights {
    network: Network,
    /// Whether the job may start processes and wait for them.
    fork: bool,
    /// Whether the job may signal other processes. Other layers restrict the signals to the job's
    /// own processes.
    signal: bool,
    /// Whether the job may change the modes and times of files by path, which Landlock does not
    /// restrict.
    attributes: bool,
    /// Whether the job may read its CPU affinity. Without the affinity or `/sys`, glibc reports two
    /// CPUs on every host, so thread pools have the same size everywhere.
    affinity: bool,
}

impl Rights {
    pub(crate) fn of(policy: &Policy) -> Self {
        Self {
            network: policy.network,
            fork: policy.starts_programs(),
            signal: policy.children,
            attributes: policy.isolation.namespaces.is_some() || policy.uid.is_some(),
            affinity: policy.profile == Profile::Compile,
        }
    }
}

/// Installs the seccomp filters, which allow this process only the system calls that every job
/// needs plus those in `rights`. Requires no-new-privileges.
pub(super) fn restrict(rights: Rights) -> Result<()> {
    let architecture = architecture()?;

    // The first action is for calls that match no rule, and the second for those that match.
    let unsupported = with_any_arguments(calls::UNSUPPORTED);
    for (rules, errno) in [
        (absent(rights), libc::ENOSYS),
        (unsupported, libc::EOPNOTSUPP),
    ] {
        let denied = SeccompAction::Errno(errno as u32);
        let denylist = SeccompFilter::new(rules, SeccompAction::Allow, denied, architecture)?;
        install(denylist)?;
    }

    let allowlist = SeccompFilter::new(
        allowed(rights)?,
        SeccompAction::Errno(libc::EPERM as u32),
        SeccompAction::Allow,
        architecture,
    )?;
    install(allowlist)
}

fn install(filter: SeccompFilter) -> Result<()> {
    let mut program = BpfProgram::try_from(filter)?;

    // Linux interprets a new filter for every call number to fill a cache, which costs a short job
    // more than the cache saves. Reading an argument ends that work, and changes no decision.
    program.insert(0, LOAD_FIRST_ARGUMENT);

    seccompiler::apply_filter(&program)?;
    Ok(())
}

/// Returns the current architecture, if the allowlists support it.
fn architecture() -> Result<TargetArch> {
    match std::env::consts::ARCH {
        "x86_64" => Ok(TargetArch::x86_64),
        "aarch64" => Ok(TargetArch::aarch64),
        other => Err(ChildError::UnknownArchitecture(other)),
    }
}

/// Returns the seccomp rules for the system calls that fail as if the kernel did not have them.
fn absent(rights: Rights) -> Rules {
    let mut rules = with_any_arguments(calls::ABSENT);
    if !rights.affinity {
        rules.insert(libc::SYS_sched_getaffinity, Vec::new());
    }
    rules
}

/// Returns the seccomp rules for the system calls that a job with `rights` may make.
fn allowed(rights: Rights) -> Result<Rules, BackendError> {
    let mut unconditional = [
        calls::RUN,
        calls::RUN_LEGACY,
        calls::ABSENT,
        calls::UNSUPPORTED,
    ]
    .concat();
    if rights.fork {
        unconditional.extend(calls::FORK);
    }
    if rights.attributes {
        unconditional.extend(calls::ATTRIBUTES);
    }
    if rights.network == Network::Loopback {
        unconditional.extend(calls::LOOPBACK);
    }

    let mut rules = with_any_arguments(&unconditional);
    arguments::add_rules(&mut rules, rights)?;
    Ok(rules)
}

fn with_any_arguments(calls: &[i64]) -> Rules {
    calls.iter().map(|call| (*call, Vec::new())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const ALL: Rights = Rights {
        network: Network::Loopback,
        fork: true,
        signal: true,
        attributes: true,
        affinity: true,
    };

    #[test]
    fn rights_add_their_calls_and_never_allow_leaving_the_job() {
        let least = allowed(Rights::default()).unwrap();
        let most = allowed(ALL).unwrap();

        for call in calls::FORK
            .iter()
            .chain(&[libc::SYS_socket, libc::SYS_fchmodat])
        {
            assert!(!least.contains_key(call) && most.contains_key(call));
        }
        for call in [
            libc::SYS_setsid,
            libc::SYS_setpgid,
            libc::SYS_ptrace,
            libc::SYS_mount,
        ] {
            assert!(!most.contains_key(&call));
        }
    }

    #[test]
    fn no_call_is_allowed_both_with_and_without_conditions() {
        let free = [calls::RUN, calls::RUN_LEGACY, calls::FORK, calls::ABSENT].concat();
        for rights in [Rights::default(), ALL] {
            let rules = allowed(rights).unwrap();
            let mut unconditional = free.iter().filter_map(|call| rules.get(call));
            assert!(unconditional.all(Vec::is_empty));
            assert!(calls::ABSENT.iter().all(|call| rules.contains_key(call)));
        }
    }
}
