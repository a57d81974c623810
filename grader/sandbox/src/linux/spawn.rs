//! Spawns processes with descriptors at fixed numbers.

use std::ffi::{CStr, CString, OsStr};
use std::io;
use std::os::fd::{AsFd, AsRawFd, BorrowedFd, OwnedFd, RawFd};
use std::os::unix::ffi::OsStrExt;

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
/// threads spawn. They pass through unused numbers first, because one descriptor's source may be
/// another's target.
pub(super) fn spawn<'a>(
    program: &CStr,
    argv: impl IntoIterator<Item = &'a OsStr>,
    given: &[(BorrowedFd<'_>, RawFd)],
) -> io::Result<Pid> {
    let mut actions = PosixSpawnFileActions::init()?;
    let highest = given
        .iter()
        .map(|(source, number)| source.as_raw_fd().max(*number))
        .max()
        .unwrap_or(2);
    let copies = (highest + 1..).zip(given);
    for (copy, (source, _)) in copies.clone() {
        actions.add_dup2(source.as_raw_fd(), copy)?;
    }
    for (copy, (_, number)) in copies {
        actions.add_dup2(copy, *number)?;
        actions.add_close(copy)?;
    }
    let mut attributes = PosixSpawnAttr::init()?;
    attributes.set_flags(
        PosixSpawnFlags::POSIX_SPAWN_SETSIGDEF | PosixSpawnFlags::POSIX_SPAWN_SETSIGMASK,
    )?;
    attributes.set_sigdefault(&SigSet::all())?;
    attributes.set_sigmask(&SigSet::empty())?;
    let argv = argv
        .into_iter()
        .map(|argument| CString::new(argument.as_bytes()))
        .collect::<Result<Vec<_>, _>>()?;
    let environment: [CString; 0] = [];
    Ok(posix_spawn(
        program,
        &actions,
        &attributes,
        &argv,
        &environment,
    )?)
}

/// Spawns another sandbox child. It inherits the standard streams unless `given` replaces them.
pub(super) fn spawn_child(policy: &Policy, given: &[(OwnedFd, RawFd)]) -> io::Result<Pid> {
    let policy = policy.to_argument();
    let child = [OsStr::new("moulinette"), OsStr::new(ARGUMENT), &policy];
    let given: Vec<_> = given
        .iter()
        .map(|(descriptor, number)| (descriptor.as_fd(), *number))
        .collect();
    spawn(CURRENT_EXE, child, &given)
}
