//! The system calls that are allowed only with certain arguments.
//!
//! A call may have several rules, and one matching rule is enough. Arguments are counted from 0.

use nix::libc;
use nix::unistd::getpid;
use seccompiler::{
    BackendError, SeccompCmpArgLen as Width, SeccompCmpOp as Is, SeccompCondition, SeccompRule,
};

use super::{Rights, Rules};
use crate::Network;

type Result<T> = std::result::Result<T, BackendError>;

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
/// The `prctl` option that names a memory mapping, as the C library does for the memory that it
/// hands out.
const PR_SET_VMA: u64 = 0x5356_4d41;

/// Adds the rules for all calls whose arguments are checked.
pub(super) fn add_rules(rules: &mut Rules, rights: Rights) -> Result<()> {
    let own_pid = u64::from(getpid().as_raw().unsigned_abs());

    allow_signals(rules, rights, own_pid)?;
    allow_own_settings(rules, own_pid)?;
    allow_file_operations(rules, rights)?;
    allow_clone(rules, rights)?;
    allow_sockets(rules, rights.network)
}

/// Adds to the seccomp `rules` the permission for `kill(pid, signal)` and `tgkill(pid, thread,
/// signal)`. A job may signal its own process, `own_pid`, and other processes only if
/// `rights.signal` is set. `SIGSTOP` is never allowed, so a stop always comes from the host.
///
/// The number in each condition is the index of the system call's argument: `equals(0, own_pid)`
/// tests the first argument, and `is_not_stop(2)` requires that the third is not `SIGSTOP`.
fn allow_signals(rules: &mut Rules, rights: Rights, own_pid: u64) -> Result<()> {
    allow(
        rules,
        libc::SYS_tgkill,
        [equals(0, own_pid)?, is_not_stop(2)?],
    )?;

    if rights.signal {
        // A negative ID would name another group, or every process of the user.
        allow(
            rules,
            libc::SYS_kill,
            [is_not_negative(0)?, is_not_stop(1)?],
        )?;
        allow(
            rules,
            libc::SYS_tgkill,
            [is_not_negative(0)?, is_not_stop(2)?],
        )?;
    }

    // Any process may target itself and its own process group, for which 0 stands.
    for target in [own_pid, 0] {
        allow(rules, libc::SYS_kill, [equals(0, target)?, is_not_stop(1)?])?;
    }
    Ok(())
}

/// Allows a process to use its own resource limits, and to name its threads and mappings.
fn allow_own_settings(rules: &mut Rules, own_pid: u64) -> Result<()> {
    // The ID 0 stands for the caller.
    for target in [own_pid, 0] {
        allow(rules, libc::SYS_prlimit64, [equals(0, target)?])?;
    }

    let options = [
        libc::PR_SET_NAME as u64,
        libc::PR_GET_NAME as u64,
        PR_SET_VMA,
    ];
    for option in options {
        allow(rules, libc::SYS_prctl, [equals(0, option)?])?;
    }
    Ok(())
}

/// Adds to the seccomp `rules` the permission for harmless operations on open files: terminal
/// queries, flags, duplicates and locks. `rights` holds the job's extra permissions.
///
/// The number in each condition is the index of the system call's argument: `equals(1, request)`
/// tests the second argument.
fn allow_file_operations(rules: &mut Rules, rights: Rights) -> Result<()> {
    // A job with the right to change file attributes may already set the times of any file. Other
    // jobs must pass a null path (argument 1), which limits them to files that are already open.
    if !rights.attributes {
        allow(rules, libc::SYS_utimensat, [is_null(1)?])?;
    }

    let ioctl_requests = [
        libc::TCGETS,
        libc::TIOCGWINSZ,
        libc::FIONBIO,
        libc::FIONREAD,
        libc::FIOCLEX,
        libc::FIONCLEX,
    ];
    for request in ioctl_requests {
        allow(rules, libc::SYS_ioctl, [equals(1, request)?])?;
    }

    let fcntl_commands = [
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
    for command in fcntl_commands {
        allow(rules, libc::SYS_fcntl, [equals(1, command as u64)?])?;
    }
    Ok(())
}

/// Allows `clone` for threads, and for processes if the job may fork, but never for namespaces.
fn allow_clone(rules: &mut Rules, rights: Rights) -> Result<()> {
    let required = if rights.fork { 0 } else { THREAD };
    let examined = NAMESPACES | required;
    let flags = SeccompCondition::new(0, Width::Qword, Is::MaskedEq(examined), required)?;
    allow(rules, libc::SYS_clone, [flags])
}

/// Allows Unix socket pairs, and TCP and UDP sockets for a job with a network.
fn allow_sockets(rules: &mut Rules, network: Network) -> Result<()> {
    // Only connected pairs are allowed: a datagram socket could send to other addresses.
    for kind in [libc::SOCK_STREAM, libc::SOCK_SEQPACKET] {
        allow(rules, libc::SYS_socketpair, is_socket(libc::AF_UNIX, kind)?)?;
    }

    match network {
        // Without an address, this sends to the other end of a pair.
        Network::None => allow(rules, libc::SYS_sendto, [is_null(4)?])?,
        Network::Loopback => {
            for family in [libc::AF_INET, libc::AF_INET6] {
                for kind in [libc::SOCK_STREAM, libc::SOCK_DGRAM] {
                    allow(rules, libc::SYS_socket, is_socket(family, kind)?)?;
                }
            }
        }
    }
    Ok(())
}

/// Adds a rule that allows `call` if all `conditions` hold.
fn allow<const N: usize>(
    rules: &mut Rules,
    call: i64,
    conditions: [SeccompCondition; N],
) -> Result<()> {
    let rule = SeccompRule::new(conditions.into())?;
    rules.entry(call).or_default().push(rule);
    Ok(())
}

/// Returns the condition that the 32-bit system call argument with index `argument` equals `value`.
/// The other half of the register is ignored.
fn equals(argument: u8, value: u64) -> Result<SeccompCondition> {
    SeccompCondition::new(argument, Width::Dword, Is::Eq, value)
}

fn is_not_negative(argument: u8) -> Result<SeccompCondition> {
    const SIGN_BIT: u64 = 1 << 31;
    SeccompCondition::new(argument, Width::Dword, Is::MaskedEq(SIGN_BIT), 0)
}

fn is_not_stop(argument: u8) -> Result<SeccompCondition> {
    SeccompCondition::new(argument, Width::Dword, Is::Ne, libc::SIGSTOP as u64)
}

fn is_null(argument: u8) -> Result<SeccompCondition> {
    SeccompCondition::new(argument, Width::Qword, Is::Eq, 0)
}

/// Returns the conditions that the first two arguments of `socket` or `socketpair` are `family` and
/// `kind`.
fn is_socket(family: i32, kind: i32) -> Result<[SeccompCondition; 2]> {
    let has_family = equals(0, family as u64)?;
    let has_kind = SeccompCondition::new(1, Width::Dword, Is::MaskedEq(SOCKET_TYPE), kind as u64)?;
    Ok([has_family, has_kind])
}
