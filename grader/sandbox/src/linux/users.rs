//! The user IDs that jobs run as.
//!
//! The kernel counts a user's tasks across containers, and lets a user signal its own processes in
//! every container that it can see. Containers share no lock files, so each starts at a different
//! place in a large range of IDs.

use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use procfs::process::Process;

/// A range of user IDs for jobs. Equally many IDs after the range are reserved for the processes
/// that kill the jobs; see [`guard`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct UserRange {
    pub(crate) first: u32,
    pub(crate) count: u32,
}

/// The usual range of user IDs for jobs. The range lies above the IDs that systemd gives to
/// containers.
pub(super) const LARGE: UserRange = UserRange {
    first: 0x7000_0000,
    count: 1 << 25,
};
/// The range of user IDs for jobs in a container that maps only 65,536 IDs. Neighbouring containers
/// may choose the same user in this range.
pub(super) const SMALL: UserRange = UserRange {
    first: 61_000,
    count: 256,
};

impl UserRange {
    /// Returns whether `uid` is a job's user in this range.
    pub(crate) fn contains(self, uid: u32) -> bool {
        (self.first..self.first + self.count).contains(&uid)
    }

    /// Returns the user ID that is reserved for the sandbox slot `slot`. In this container, slot 0
    /// gets the ID at position `offset` of the range. Later slots get the following IDs, wrapping
    /// around at the end of the range.
    pub(crate) fn user(self, offset: u32, slot: u32) -> u32 {
        self.first + (offset % self.count + slot) % self.count
    }
}

/// Returns whether a job may run as `uid`.
pub(super) fn is_job_user(uid: u32) -> bool {
    guard(uid).is_some()
}

/// Returns the guard ID of the job's user `uid`, or `None` if `uid` is not a job's user. The guard
/// ID is reserved together with `uid`, and no job runs as it. The process that kills the job's
/// processes takes this ID.
pub(super) fn guard(uid: u32) -> Option<u32> {
    let range = [LARGE, SMALL]
        .into_iter()
        .find(|range| range.contains(uid))?;
    Some(uid + range.count)
}

/// Returns the offset at which this container starts in the range of user IDs for jobs. The offset
/// differs between containers. It stays the same within a container, so that a grader finds the
/// processes that a killed grader has left. `locks` is the directory of the slots' lock files.
pub(super) fn container_offset(locks: &Path) -> u32 {
    // The directory may come from a shared image, and the kernel reuses the numbers of namespaces.
    // So neither is enough, and the start time of the container's first process is added.
    let directory = fs::metadata(locks)
        .map(|metadata| (metadata.dev(), metadata.ino(), metadata.created().ok()));
    let init_start_time = Process::new(1)
        .and_then(|init| init.stat())
        .map(|stat| stat.starttime);
    let mount_namespace = fs::read_link("/proc/self/ns/mnt");

    let mut hasher = DefaultHasher::new();
    directory.ok().hash(&mut hasher);
    mount_namespace.ok().hash(&mut hasher);
    init_start_time.ok().hash(&mut hasher);
    hasher.finish() as u32
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::linux::protocol::SLOT_COUNT;

    #[test]
    fn slots_have_distinct_users_and_guards_at_any_offset() {
        for range in [LARGE, SMALL] {
            for offset in [0, 255, range.count - 1, u32::MAX] {
                let users: BTreeSet<_> = (0..SLOT_COUNT)
                    .map(|slot| range.user(offset, slot))
                    .collect();
                assert_eq!(users.len(), SLOT_COUNT as usize);
                assert!(users.iter().all(|uid| !is_job_user(guard(*uid).unwrap())));
            }
        }
        assert!(!is_job_user(0) && !is_job_user(1000) && !is_job_user(65_534));
    }
}
