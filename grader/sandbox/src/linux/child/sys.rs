//! System calls for which no safe wrapper exists, besides those on
//! [`descriptors`](super::descriptors).
#![expect(unsafe_code, reason = "each use says why it is sound")]

use std::io;
use std::os::fd::{AsRawFd, OwnedFd, RawFd};
use std::panic::{AssertUnwindSafe, catch_unwind};

use nix::errno::Errno;
use nix::fcntl::{FcntlArg, FdFlag, fcntl};
use nix::libc;
use nix::unistd::{self, ForkResult, Pid};

use super::error::INTERNAL_ERROR;

/// Runs `work` in a copy of this process, which exits with the status that `work` returns. This
/// saves loading the executable again, which takes as long as running a small test.
///
/// The copy has the `given` descriptors at the given numbers, which must not be those of other
/// given descriptors. No value of the caller is dropped there, so `work` may close any descriptor.
/// Only the sandbox child may call this, because it never starts a thread.
pub(super) fn fork(given: &[(OwnedFd, RawFd)], work: impl FnOnce() -> u8) -> io::Result<Pid> {
    // SAFETY: this process has one thread, so the copy inherits no lock that it could wait for.
    if let ForkResult::Parent { child } = unsafe { unistd::fork() }? {
        return Ok(child);
    }

    let status = match place_descriptors(given) {
        // A panic must not unwind into the caller's code, which belongs to the parent.
        Ok(()) => catch_unwind(AssertUnwindSafe(work)).unwrap_or(INTERNAL_ERROR),
        Err(_) => INTERNAL_ERROR,
    };
    std::process::exit(status.into())
}

/// Duplicates each descriptor in `given` to the descriptor number that it is paired with. Only the
/// child process that [`fork`] creates may call this function.
fn place_descriptors(given: &[(OwnedFd, RawFd)]) -> nix::Result<()> {
    for (descriptor, number) in given {
        // `dup2` leaves close-on-exec set if both numbers are the same.
        fcntl(descriptor, FcntlArg::F_SETFD(FdFlag::empty()))?;
        // SAFETY: a value that owns `number` is never used or dropped in this process.
        Errno::result(unsafe { libc::dup2(descriptor.as_raw_fd(), *number) })?;
    }
    Ok(())
}

/// Returns true if no process or zombie has the real user ID `uid`. A result of false proves
/// nothing, since gVisor does not check whether the user has processes.
pub(super) fn is_user_unused(uid: u32) -> bool {
    // -1 is also a valid priority, so only `errno` tells an error.
    Errno::clear();
    // SAFETY: getpriority takes two integers and touches no memory of this process.
    let priority = unsafe { libc::getpriority(libc::PRIO_USER, uid) };
    priority == -1 && Errno::last() == Errno::ESRCH
}
