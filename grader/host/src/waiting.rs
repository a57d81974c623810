//! Finds the process that holds a lock, and tells the user about long waits for one.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::OnceLock;
use std::time::Duration;

use procfs::LockType;
use procfs::process::Process;

/// A wait for another grader is announced after this long.
pub(crate) const ANNOUNCE_AFTER: Duration = Duration::from_secs(5);

static LISTENER: OnceLock<fn(&str)> = OnceLock::new();

/// The process that holds a lock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Holder {
    /// The ID of the process.
    pub(crate) pid: i32,
    /// Whether the process is stopped, as by Ctrl-Z.
    pub(crate) is_suspended: bool,
}

/// Sets the function that tells the user about a long wait for another grader. Only the first call
/// has an effect.
pub fn listen(listener: fn(&str)) {
    LISTENER.get_or_init(|| listener);
}

/// Shows `message` to the user through the function that `listen` has set, if there is one.
pub(crate) fn announce(message: &str) {
    if let Some(listener) = LISTENER.get() {
        listener(message);
    }
}

/// Returns the process that holds the lock on `path`. Returns `None` if there is none or if `/proc`
/// hides it, as happens for the processes of other containers.
pub(crate) fn holder(path: &Path) -> Option<Holder> {
    let file = fs::metadata(path).ok()?;
    let major = nix::sys::stat::major(file.dev());
    let minor = nix::sys::stat::minor(file.dev());

    let mut locks = procfs::locks().ok()?;
    locks.retain(|lock| matches!(lock.lock_type, LockType::FLock) && lock.inode == file.ino());

    // Btrfs and overlays list their locks under another device, so the device only breaks ties.
    let on_same_device = locks
        .iter()
        .find(|lock| u64::from(lock.devmaj) == major && u64::from(lock.devmin) == minor);
    let lock = on_same_device.or(locks.first())?;

    let pid = lock.pid?;
    let state = Process::new(pid).ok()?.stat().ok()?.state;
    Some(Holder {
        pid,
        is_suspended: state == 'T',
    })
}
