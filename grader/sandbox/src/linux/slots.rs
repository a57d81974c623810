//! Host-wide slots that give each running job its own user ID and control group.
//!
//! Jobs of the same user could signal and trace each other, and cleaning up after one would kill
//! the other. A slot is a lock file that the grader shares with the supervisor, so it becomes free
//! only when both have closed it or died.

use std::ffi::OsString;
use std::fs::{self, File, TryLockError};
use std::io;
use std::os::fd::{AsFd, BorrowedFd};
use std::os::unix::fs::{DirBuilderExt, MetadataExt, lchown};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use nix::errno::Errno;
use nix::unistd::{AccessFlags, access};

use super::identity;
use super::protocol::SLOT_COUNT;
use super::users::{self, UserRange};
use crate::error::{SandboxError, system};

/// The directory of root's lock files.
const DIRECTORY: &str = "/run/moulinette";

/// The directory of the lock files cannot be used.
#[derive(Debug, thiserror::Error)]
pub(super) enum SlotsError {
    #[error("cannot create `{}`: {source}", .directory.display())]
    Create {
        directory: PathBuf,
        source: io::Error,
    },
    #[error("cannot write to `{}`: {}", .directory.display(), .source.desc())]
    Write { directory: PathBuf, source: Errno },
}

/// The host's sandbox slots. A slot is a lock file that reserves a user ID and a control group for
/// one job.
#[derive(Debug)]
pub(super) struct Slots {
    directory: PathBuf,
    /// The range of user IDs for jobs, and the offset in that range at which this container's IDs
    /// start.
    users: Option<(UserRange, u32)>,
}

/// The exclusive use of a sandbox slot, which provides one job's user ID and control group. The
/// slot stays reserved until this value is dropped.
#[derive(Debug)]
pub struct Lease {
    slot: u32,
    uid: Option<u32>,
    lock: File,
    /// The command that kills the slot's remaining processes on drop.
    cleanup: Option<Vec<OsString>>,
}

impl Slots {
    /// Opens the directory of the current user's lock files, one for each sandbox slot. If `users`
    /// is given, each slot has a user ID from that range.
    pub(crate) fn open(users: Option<UserRange>) -> Result<Self, SlotsError> {
        let directory = match identity::host_user() {
            0 => PathBuf::from(DIRECTORY),
            user => PathBuf::from(format!("/run/user/{user}/moulinette")),
        };
        Self::at(directory, users)
    }

    pub(super) fn at(directory: PathBuf, users: Option<UserRange>) -> Result<Self, SlotsError> {
        let created = fs::DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(&directory);
        if let Err(source) = created {
            return Err(SlotsError::Create { directory, source });
        }

        // The root of a user namespace may see a directory that the host's root has created.
        if let Err(source) = access(&directory, AccessFlags::W_OK | AccessFlags::X_OK) {
            return Err(SlotsError::Write { directory, source });
        }

        let users = users.map(|range| (range, users::container_offset(&directory)));
        Ok(Self { directory, users })
    }

    fn open_lock_file(&self, slot: u32) -> io::Result<File> {
        let path = self.directory.join(format!("slot-{slot:03}"));
        File::options()
            .create(true)
            .truncate(false)
            .write(true)
            .open(path)
    }

    /// Returns the locked file of a slot, or `None` if the slot is in use.
    fn try_lock(&self, slot: u32) -> io::Result<Option<File>> {
        let file = self.open_lock_file(slot)?;
        match file.try_lock() {
            Ok(()) => Ok(Some(file)),
            Err(TryLockError::WouldBlock) => Ok(None),
            Err(TryLockError::Error(error)) => Err(error),
        }
    }

    /// Reserves the first free sandbox slot, by locking its file. A slot provides one job's user ID
    /// and control group.
    pub(crate) fn lease(&self) -> Result<Lease, SandboxError> {
        for index in 0..SLOT_COUNT {
            let uid = self.users.map(|(range, offset)| range.user(offset, index));
            // Graders that share the directory may start at different user IDs, so a slot is named
            // after its user ID if it has one.
            let slot = uid.unwrap_or(index);

            let action = format!("lock slot {slot} in `{}`", self.directory.display());
            if let Some(lock) = self.try_lock(slot).map_err(system(action))? {
                return Ok(Lease {
                    slot,
                    uid,
                    lock,
                    cleanup: None,
                });
            }
        }

        Err(SandboxError::NoSlot {
            count: SLOT_COUNT,
            directory: self.directory.clone(),
        })
    }
}

impl Lease {
    /// Returns the slot's user ID, which is also its group ID.
    pub(crate) fn uid(&self) -> Option<u32> {
        self.uid
    }

    pub(super) fn slot(&self) -> u32 {
        self.slot
    }

    pub(super) fn lock(&self) -> BorrowedFd<'_> {
        self.lock.as_fd()
    }

    /// Sets the command that kills the job's remaining processes when the lease is dropped.
    pub(super) fn set_cleanup(&mut self, command: Vec<OsString>) {
        self.cleanup = Some(command);
    }

    /// Cancels the command that would kill the job's remaining processes on drop, because the
    /// supervisor has already killed them.
    pub(super) fn skip_cleanup(&mut self) {
        self.cleanup = None;
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        if let Some([program, args @ ..]) = self.cleanup.as_deref() {
            // If this fails, the slot's next supervisor cleans up before it starts its job.
            let _ = Command::new(program)
                .args(args)
                .env_clear()
                .stdin(Stdio::null())
                .stdout(Stdio::null())
                .stderr(Stdio::null())
                .status();
        }
    }
}

/// Makes `uid` the owner of a directory and its contents, except hard links to the host's files. No
/// job is running in the directory, so no job can change the files during the walk.
pub(super) fn chown_directory(directory: &Path, uid: u32) -> io::Result<()> {
    if fs::symlink_metadata(directory)?.uid() == uid {
        return Ok(());
    }
    lchown(directory, Some(uid), Some(uid))?;

    let contents = walkdir::WalkDir::new(directory)
        .follow_links(false)
        .min_depth(1);
    for entry in contents {
        let Ok(entry) = entry else { continue };
        let Ok(metadata) = entry.metadata() else {
            continue;
        };

        let has_other_links = !metadata.is_dir() && metadata.nlink() != 1;
        if !has_other_links || users::is_job_user(metadata.uid()) {
            lchown(entry.path(), Some(uid), Some(uid))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_leases_never_share_a_user() {
        let directory = tempfile::tempdir().unwrap();
        let slots = Slots::at(directory.path().into(), Some(users::SMALL)).unwrap();
        let others = Slots::at(directory.path().into(), Some(users::SMALL)).unwrap();

        let first = slots.lease().unwrap();
        let second = others.lease().unwrap();
        assert_ne!(first.uid(), second.uid());

        let freed = first.uid();
        drop(first);
        assert_eq!(others.lease().unwrap().uid(), freed);
    }

    #[test]
    fn graders_with_separate_lock_directories_use_different_users() {
        let directories = [(); 3].map(|()| tempfile::tempdir().unwrap());
        let first_user = |directory: &Path| {
            Slots::at(directory.into(), Some(users::LARGE))
                .unwrap()
                .lease()
                .unwrap()
                .uid()
        };

        let a = first_user(directories[0].path());
        let b = first_user(directories[1].path());
        let c = first_user(directories[2].path());

        assert!(a != b || b != c);
    }

    #[test]
    fn a_closed_lock_directory_gives_no_slots() {
        if crate::testing::lacks("file-permissions", !nix::unistd::geteuid().is_root()) {
            return;
        }
        let directory = tempfile::tempdir().unwrap();
        let closed = directory.path().join("locks");
        fs::DirBuilder::new().mode(0o500).create(&closed).unwrap();

        let reason = Slots::at(closed, None).unwrap_err().to_string();
        assert!(reason.contains("cannot write to"), "{reason}");
    }

    #[test]
    fn running_out_of_users_is_our_error() {
        let directory = tempfile::tempdir().unwrap();
        let slots = Slots::at(directory.path().into(), Some(users::SMALL)).unwrap();
        let _held: Vec<Lease> = (0..SLOT_COUNT).map(|_| slots.lease().unwrap()).collect();
        assert!(matches!(slots.lease(), Err(SandboxError::NoSlot { .. })));
    }
}
