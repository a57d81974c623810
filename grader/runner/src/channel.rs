//! The channel to the judge, on descriptors 3 and 4. The submission may use the standard streams.

use std::ffi::c_int;
use std::fs::File;
use std::io;
use std::os::fd::{FromRawFd, RawFd};
use std::sync::atomic::{AtomicBool, Ordering};

use crate::wire::{self, Hello, MAX_FRAME_BYTES};

/// The file descriptor on which the judge's requests arrive.
const REQUESTS: RawFd = 3;
/// The file descriptor on which the runner sends its replies to the judge.
const ANSWERS: RawFd = 4;

/// Whether the two file descriptors of the channel already have an owner.
static TAKEN: AtomicBool = AtomicBool::new(false);

/// The runner's channel to the judge, after the handshake.
pub(crate) struct Channel {
    pub requests: File,
    pub replies: File,
    /// The token that every reply must carry.
    pub nonce: u64,
}

/// Opens the channel and echoes the judge's [`Hello`]. Returns `None` if the judge has closed the
/// channel instead.
pub(crate) fn accept() -> io::Result<Option<Channel>> {
    let (mut requests, mut replies) = open()?;
    let Some(Hello { nonce }) = wire::receive(&mut requests, MAX_FRAME_BYTES)? else {
        return Ok(None);
    };

    wire::send(&mut replies, &Hello { nonce })?;
    Ok(Some(Channel {
        requests,
        replies,
        nonce,
    }))
}

/// Returns the request and reply streams. Fails if called twice.
#[expect(
    unsafe_code,
    reason = "there is no safe way to name an inherited descriptor"
)]
fn open() -> io::Result<(File, File)> {
    if TAKEN.swap(true, Ordering::SeqCst) {
        return Err(io::Error::other("the channel is already open"));
    }
    // SAFETY: the launcher opened both for this process alone, nothing else in it opens descriptors
    // before `run` calls this, and `TAKEN` makes this the only place and time that claims to own
    // them. If a launcher did not open them, or a hostile submission closed them, reads and writes
    // fail or go astray, which is for the judge to notice; no memory depends on them.
    Ok(unsafe { (File::from_raw_fd(REQUESTS), File::from_raw_fd(ANSWERS)) })
}

#[expect(unsafe_code, reason = "the standard library has no `dup2`")]
unsafe extern "C" {
    /// Call this only with a standard stream as `to`. No Rust value owns those descriptors, so they
    /// can be replaced.
    safe fn dup2(from: c_int, to: c_int) -> c_int;
}

/// Redirects standard output to standard error, so that both are captured in order.
pub(crate) fn merge_output() {
    dup2(2, 1);
}
