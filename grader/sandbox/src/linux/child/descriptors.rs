//! Takes and closes inherited file descriptors.
//!
//! An inherited descriptor is a number that no Rust value owns, so the compiler cannot check its
//! use. These functions are sound because the sandbox child has one thread and calls them before it
//! opens anything.
#![expect(
    unsafe_code,
    reason = "inherited descriptors are numbers until somebody takes them; see the module's documentation"
)]

use std::fs::{self, DirEntry, File};
use std::io;
use std::os::fd::{BorrowedFd, FromRawFd, OwnedFd, RawFd};

use nix::errno::Errno;
use nix::fcntl::{FcntlArg, FdFlag, fcntl};
use nix::libc;

/// Takes ownership of an inherited descriptor and marks it close-on-exec. Call this at most once
/// per number, before opening other descriptors.
pub(super) fn take(number: RawFd) -> io::Result<OwnedFd> {
    // SAFETY: the borrow ends with the call; fcntl on a number that is not open fails with EBADF
    // and does nothing else.
    fcntl(
        unsafe { BorrowedFd::borrow_raw(number) },
        FcntlArg::F_SETFD(FdFlag::FD_CLOEXEC),
    )?;
    // SAFETY: the descriptor is open, as fcntl just said; it was inherited, so no value in this
    // process owns it, and the caller takes each number once.
    Ok(unsafe { OwnedFd::from_raw_fd(number) })
}

/// Closes every file descriptor numbered `first` or higher. A value that owns such a descriptor
/// must not be used or dropped afterwards; the sandbox child calls this before it has any such
/// value.
pub(super) fn close_from(first: RawFd) -> io::Result<()> {
    let unsigned_first = libc::c_uint::try_from(first).map_err(io::Error::other)?;
    // SAFETY: close_range takes three integers and touches no memory of this process. No owned
    // descriptor at or above `first` exists yet, as the function's documentation demands.
    let closed =
        unsafe { libc::syscall(libc::SYS_close_range, unsigned_first, libc::c_uint::MAX, 0) };
    match Errno::result(closed) {
        Ok(_) => Ok(()),
        // Old kernels answer ENOSYS, container filters EPERM and gVisor EINVAL.
        Err(_) => close_listed(first),
    }
}

/// Closes the descriptors listed in `/proc/self/fd`, for hosts without `close_range`.
fn close_listed(first: RawFd) -> io::Result<()> {
    // The list is completed first, because the directory is read through one of the descriptors.
    let numbers: Vec<RawFd> = fs::read_dir("/proc/self/fd")?
        .filter_map(number_of)
        .filter(|number| *number >= first)
        .collect();

    for number in numbers {
        // The directory's own descriptor is in the list and already closed.
        let _ = nix::unistd::close(number);
    }
    Ok(())
}

/// Returns the name of an entry in `/proc`, if it is a number: a descriptor or a process ID.
pub(super) fn number_of(entry: io::Result<DirEntry>) -> Option<i32> {
    let name = entry.ok()?.file_name();
    name.to_str()?.parse().ok()
}

/// Opens `/dev/null` for reading and writing.
pub(super) fn null() -> io::Result<File> {
    File::options().read(true).write(true).open("/dev/null")
}
