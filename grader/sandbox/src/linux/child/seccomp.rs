//! The seccomp system call filter.
//!
//! Two filters are stacked. The first answers `ENOSYS` to some newer calls. The second is an
//! allowlist, partly with argument checks, and answers `EPERM` to the rest. If both deny a call the
//! later filter wins, so the allowlist includes the calls of the first.
//!
//! A submission's program cannot fork unless its job allows it, so its per-process limits usually
//! cover the whole job. No job can leave its process group or session.

use std::collections::BTreeMap;
use std::io;

use nix::libc;
use nix::unistd::getpid;
use seccompiler::{
    SeccompAction, SeccompCmpArgLen as Width, SeccompCmpOp as Is, SeccompCondition, SeccompFilter,
    SeccompRule, TargetArch,
};

use crate::linux::protocol::Policy;
use crate::{Network, Profile};

mod calls;

/// The `clone` flags that create namespaces or trace the child.
const NAMESPACES: u64 = (libc::CLONE_NEWNS
    | libc::CLONE_NEWCGROUP
    | libc::CLONE_NEWUTS
    | libc::CLONE_NEWIPC
    | libc::CLONE_NEWUSER
    | libc::CLONE_NEWPID
    | libc::CLONE_NEWNET
    | libc::CLONE_PTRACE) as u64;
const THREAD: u64 = libc::CLONE_THREAD as u64;
/// Masks out the flags in the `type` argument of `socket`.
const SOCKET_TYPE: u64 = 0xf;
/// Names a mapping, as the C library does for the memory it hands out.
const PR_SET_VMA: u64 = 0x5356_4d41;

/// The calls that a job needs beyond those of every job.
#[derive(Clone, Copy, Default)]
pub(super) struct Rights {
    network: Network,
    /// Starting processes and waiting for them.
    fork: bool,
    /// Signals to other processes. Other layers restrict them to the job.
    signal: bool,
    /// Changing modes and times by path, which Landlock does not restrict.
    attributes: bool,
    /// Reading the CPU affinity. Without it or `/sys`, glibc reports two CPUs on every host, so
    /// thread pools have the same size everywhere.
    affinity: bool,
}

impl Rights {
    pub fn of(policy: &Policy) -> Self {
        Self {
            network: policy.network,
            fork: policy.starts_programs(),
            signal: policy.children,
            attributes: policy.isolation.namespaces.is_some() || policy.uid.is_some(),
            affinity: policy.profile == Profile::Compile,
        }
    }
}

/// Installs the filters. Requires no-new-privileges.
pub(super) fn restrict(rights: Rights) -> io::Result<()> {
    let architecture = architecture().map_err(io::Error::other)?;
    let hidden = (!rights.affinity).then_some(&libc::SYS_sched_getaffinity);
    let absent = calls::ABSENT
        .iter()
        .chain(hidden)
        .map(|call| (*call, Vec::new()))
        .collect();
    install(SeccompFilter::new(
        absent,
        SeccompAction::Allow,
        SeccompAction::Errno(libc::ENOSYS as u32),
        architecture,
    ))?;
    install(SeccompFilter::new(
        allowed(rights).map_err(io::Error::other)?,
        SeccompAction::Errno(libc::EPERM as u32),
        SeccompAction::Allow,
        architecture,
    ))
}

fn install(filter: Result<SeccompFilter, seccompiler::BackendError>) -> io::Result<()> {
    let program: seccompiler::BpfProgram = filter
        .and_then(TryInto::try_into)
        .map_err(|error| io::Error::other(error.to_string()))?;
    seccompiler::apply_filter(&program).map_err(|error| io::Error::other(error.to_string()))
}

/// Returns the current architecture, if the allowlists support it.
fn architecture() -> Result<TargetArch, String> {
    match std::env::consts::ARCH {
        "x86_64" => Ok(TargetArch::x86_64),
        "aarch64" => Ok(TargetArch::aarch64),
        other => Err(format!("there is no list of system calls for {other}")),
    }
}

type Rules = BTreeMap<i64, Vec<SeccompRule>>;

fn allowed(rights: Rights) -> Result<Rules, seccompiler::BackendError> {
    let mut plain = [calls::RUN, calls::RUN_LEGACY, calls::ABSENT].concat();
    if rights.fork {
        plain.extend(calls::FORK);
    }
    if rights.attributes {
        plain.extend(calls::ATTRIBUTES);
    }
    if rights.network == Network::Loopback {
        plain.extend(calls::LOOPBACK);
    }
    let mut rules: Rules = plain.into_iter().map(|call| (call, Vec::new())).collect();
    for (call, arguments) in checked(rights) {
        let arguments = arguments.into_iter().map(|(index, width, is, value)| {
            let value = SeccompCondition::new(index, width, is, value)?;
            Ok::<_, seccompiler::BackendError>(value)
        });
        let rule = SeccompRule::new(arguments.collect::<Result<_, _>>()?)?;
        rules.entry(call).or_default().push(rule);
    }
    Ok(rules)
}

/// A condition on an argument: index, width, comparison and value.
type Argument = (u8, Width, Is, u64);

/// Returns the calls that are allowed only with certain arguments. One matching rule is enough.
fn checked(rights: Rights) -> Vec<(i64, Vec<Argument>)> {
    // A process id is 32 bits wide, whatever is in the other half of the register.
    let is = |index, value| (index, Width::Dword, Is::Eq, value);
    let one_of = |call, index, values: &[u64]| -> Vec<(i64, Vec<Argument>)> {
        values
            .iter()
            .map(|value| (call, vec![is(index, *value)]))
            .collect()
    };
    let own = u64::from(getpid().as_raw().unsigned_abs());
    // A job cannot stop itself, so a stop always comes from the host.
    let no_stop = |index| (index, Width::Dword, Is::Ne, libc::SIGSTOP as u64);
    let mut rules = vec![(libc::SYS_tgkill, vec![is(0, own), no_stop(2)])];
    if rights.signal {
        // A negative ID would name another group, or every process of the user.
        let one_process = || (0, Width::Dword, Is::MaskedEq(1 << 31), 0);
        rules.push((libc::SYS_kill, vec![one_process(), no_stop(1)]));
        rules.push((libc::SYS_tgkill, vec![one_process(), no_stop(2)]));
    }
    if !rights.attributes {
        // Without a path, this sets the times of an open file.
        rules.push((libc::SYS_utimensat, vec![(1, Width::Qword, Is::Eq, 0)]));
    }
    // Only connected pairs are allowed: a datagram socket could send to other addresses.
    for kind in [libc::SOCK_STREAM, libc::SOCK_SEQPACKET] {
        let kind = (1, Width::Dword, Is::MaskedEq(SOCKET_TYPE), kind as u64);
        rules.push((
            libc::SYS_socketpair,
            vec![is(0, libc::AF_UNIX as u64), kind],
        ));
    }
    // Any process may target itself and its own process group.
    rules.extend([own, 0].map(|target| (libc::SYS_kill, vec![is(0, target), no_stop(1)])));
    rules.extend(one_of(libc::SYS_prlimit64, 0, &[own, 0]));
    let prctl = [
        libc::PR_SET_NAME as u64,
        libc::PR_GET_NAME as u64,
        PR_SET_VMA,
    ];
    rules.extend(one_of(libc::SYS_prctl, 0, &prctl));
    let ioctl = [
        libc::TCGETS,
        libc::TIOCGWINSZ,
        libc::FIONBIO,
        libc::FIONREAD,
        libc::FIOCLEX,
        libc::FIONCLEX,
    ];
    rules.extend(one_of(libc::SYS_ioctl, 1, &ioctl));
    let fcntl = [
        libc::F_DUPFD,
        libc::F_DUPFD_CLOEXEC,
        libc::F_GETFD,
        libc::F_SETFD,
        libc::F_GETFL,
        libc::F_SETFL,
        libc::F_GETLK,
        libc::F_SETLK,
        libc::F_SETLKW,
        libc::F_OFD_GETLK,
        libc::F_OFD_SETLK,
        libc::F_OFD_SETLKW,
    ];
    rules.extend(one_of(
        libc::SYS_fcntl,
        1,
        &fcntl.map(|command| command as u64),
    ));
    let required = if rights.fork { 0 } else { THREAD };
    rules.push((
        libc::SYS_clone,
        vec![(
            0,
            Width::Qword,
            Is::MaskedEq(NAMESPACES | required),
            required,
        )],
    ));
    match rights.network {
        Network::None => rules.push((libc::SYS_sendto, vec![(4, Width::Qword, Is::Eq, 0)])),
        Network::Loopback => {
            for family in [libc::AF_INET, libc::AF_INET6] {
                for kind in [libc::SOCK_STREAM, libc::SOCK_DGRAM] {
                    rules.push((
                        libc::SYS_socket,
                        vec![
                            is(0, family as u64),
                            (1, Width::Dword, Is::MaskedEq(SOCKET_TYPE), kind as u64),
                        ],
                    ));
                }
            }
        }
    }
    rules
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
        let (least, most) = (allowed(Rights::default()).unwrap(), allowed(ALL).unwrap());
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
