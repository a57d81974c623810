//! Spawns processes with descriptors at fixed numbers.

use std::ffi::{CStr, CString, OsStr};
use std::io;
use std::os::fd::{AsFd, AsRawFd, BorrowedFd, OwnedFd, RawFd};
use std::os::unix::ffi::OsStrExt;

use nix::libc::STDERR_FILENO;
use nix::spawn::{PosixSpawnAttr, PosixSpawnFileActions, PosixSpawnFlags, posix_spawn};
use nix::sys::signal::SigSet;
use nix::unistd::Pid;

use super::protocol::{ARGUMENT, Policy};

/// The current executable, even if its file has been moved or deleted.
const CURRENT_EXE: &CStr = c"/proc/self/exe";

/// Spawns a process with an empty environment, default signal handling and the `given` descriptors
/// at the given numbers.
///
/// The descriptors are duplicated in the new process, so they cannot leak to processes that other
/// threads spawn.
pub(super) fn spawn<'a>(
    program: &CStr,
    argv: impl IntoIterator<Item = &'a OsStr>,
    given: &[(BorrowedFd<'_>, RawFd)],
) -> io::Result<Pid> {
    let actions = placing_actions(given)?;
    let attributes = default_signal_handling()?;

    let mut c_argv = Vec::new();
    for argument in argv {
        c_argv.push(CString::new(argument.as_bytes())?);
    }
    let environment: [CString; 0] = [];

    Ok(posix_spawn(
        program,
        &actions,
        &attributes,
        &c_argv,
        &environment,
    )?)
}

/// Returns the actions that put each descriptor at its number in the new process.
///
/// All descriptors are first copied to spare numbers, above every source and target, because one
/// descriptor's source may be another descriptor's target.
fn placing_actions(given: &[(BorrowedFd<'_>, RawFd)]) -> io::Result<PosixSpawnFileActions> {
    let highest = given
        .iter()
        .map(|(source, target)| source.as_raw_fd().max(*target))
        .max()
        .unwrap_or(STDERR_FILENO);
    let first_spare = highest + 1;

    let mut actions = PosixSpawnFileActions::init()?;
    for (spare, (source, _)) in (first_spare..).zip(given) {
        actions.add_dup2(source.as_raw_fd(), spare)?;
    }
    for (spare, (_, target)) in (first_spare..).zip(given) {
        actions.add_dup2(spare, *target)?;
        actions.add_close(spare)?;
    }
    Ok(actions)
}

/// Returns the attributes with which the new process neither ignores nor blocks any signal.
fn default_signal_handling() -> io::Result<PosixSpawnAttr> {
    let mut attributes = PosixSpawnAttr::init()?;
    attributes.set_flags(
        PosixSpawnFlags::POSIX_SPAWN_SETSIGDEF | PosixSpawnFlags::POSIX_SPAWN_SETSIGMASK,
    )?;
    attributes.set_sigdefault(&SigSet::all())?;
    attributes.set_sigmask(&SigSet::empty())?;
    Ok(attributes)
}

/// Spawns another sandbox child. It inherits the standard streams unless `given` replaces them.
pub(super) fn spawn_child(policy: &Policy, given: &[(OwnedFd, RawFd)]) -> io::Result<Pid> {
    let argument = policy.to_argument();
    let argv = [OsStr::new("moulinette"), OsStr::new(ARGUMENT), &argument];
    let borrowed: Vec<_> = given
        .iter()
        .map(|(descriptor, number)| (descriptor.as_fd(), *number))
        .collect();
    spawn(CURRENT_EXE, argv, &borrowed)
}
