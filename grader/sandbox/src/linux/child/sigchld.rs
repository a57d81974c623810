//! Waits for the end of a child process together with another event.

use std::io;
use std::os::fd::{AsFd, BorrowedFd};

use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::signal::{SigSet, Signal};
use nix::sys::signalfd::{SfdFlags, SignalFd};

/// The `SIGCHLD` signals of this process, as a descriptor that is readable when a child has ended.
pub(super) struct ChildSignals(SignalFd);

impl ChildSignals {
    /// Blocks `SIGCHLD`, so that it is delivered only through the descriptor.
    pub(crate) fn open() -> io::Result<Self> {
        let mut signals = SigSet::empty();
        signals.add(Signal::SIGCHLD);
        signals.thread_block()?;

        let flags = SfdFlags::SFD_CLOEXEC | SfdFlags::SFD_NONBLOCK;
        Ok(Self(SignalFd::with_flags(&signals, flags)?))
    }

    /// Waits until a child has ended or `timeout` has passed. It may return earlier, so the caller
    /// must check again in any case.
    pub(crate) fn wait(&self, timeout: PollTimeout) {
        let mut watched = [PollFd::new(self.0.as_fd(), PollFlags::POLLIN)];
        let _ = poll(&mut watched, timeout);
        self.discard_pending();
    }

    /// Like [`Self::wait`], but also returns when `other` is readable or closed.
    ///
    /// Returns whether `other` had an event, or `None` if the kernel reported an unknown one.
    pub(crate) fn wait_with(
        &self,
        other: BorrowedFd<'_>,
        timeout: PollTimeout,
    ) -> io::Result<Option<bool>> {
        let mut watched = [
            PollFd::new(other, PollFlags::POLLIN),
            PollFd::new(self.0.as_fd(), PollFlags::POLLIN),
        ];
        match poll(&mut watched, timeout) {
            Ok(_) | Err(Errno::EINTR) => {}
            Err(error) => return Err(error.into()),
        }

        self.discard_pending();
        Ok(watched[0].any())
    }

    fn discard_pending(&self) {
        while let Ok(Some(_)) = self.0.read_signal() {}
    }
}
