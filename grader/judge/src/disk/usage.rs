//! Adds up the files of an untrusted program, which may be changing them meanwhile.
//!
//! A file counts with its length, not with the blocks that it occupies. Those differ between file
//! systems, and a sparse file can be filled at any time.

use std::collections::HashSet;
use std::fs::{self, File, Metadata, Permissions};
use std::io::{self, ErrorKind};
use std::os::fd::{AsFd, AsRawFd};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};

use nix::NixPath;
use nix::fcntl::{AT_FDCWD, OFlag, openat};
use nix::sys::stat::Mode;
use nix::unistd::{Gid, Uid, geteuid, setfsgid, setfsuid};

/// Each file, folder and link counts as a whole number of such blocks, and at least as one.
pub(super) const BLOCK_BYTES: u64 = 4096;
/// A deeper tree counts as endless, because each level takes a descriptor to read.
pub(super) const MAX_DEPTH: usize = 128;
/// The permissions that the owner of a folder needs to read it.
const READ_AND_SEARCH: u32 = 0o500;

/// Returns the bytes that the contents of `folder` count as: the length of each file, rounded up to
/// 4 KiB, and 4 KiB for each folder, link or empty file. Symlinks are not followed.
pub fn usage(folder: &Path) -> u64 {
    let mut tally = Tally::new(u64::MAX, Locked::Open);
    tally.add_folder(folder);
    tally.bytes()
}

/// The treatment of a folder whose owner may not read it. Root reads it in any case.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Locked {
    Skip,
    /// Changes its permissions for as long as it is read.
    Open,
}

/// A running total of files. One that vanishes or cannot be read is left out.
pub(super) struct Tally {
    bytes: u64,
    /// Counting stops at this total, so that a program cannot prolong it.
    ceiling: u64,
    locked: Locked,
    /// The device and inode of each file whose length is counted.
    counted: HashSet<(u64, u64)>,
}

impl Tally {
    pub fn new(ceiling: u64, locked: Locked) -> Self {
        Self {
            bytes: 0,
            ceiling,
            locked,
            counted: HashSet::new(),
        }
    }

    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Adds everything below `path`.
    pub fn add_folder(&mut self, path: &Path) {
        if let Ok(folder) = Folder::open(AT_FDCWD, path) {
            self.add_tree(&folder, 0);
        }
    }

    /// Adds the files that process `pid` keeps open although they have no name.
    pub fn add_deleted_files(&mut self, pid: u32) {
        let Ok(descriptors) = fs::read_dir(format!("/proc/{pid}/fd")) else {
            return;
        };

        for descriptor in descriptors.flatten() {
            if let Ok(file) = describe_open_file(&descriptor.path())
                && file.is_file()
                && file.nlink() == 0
            {
                self.add(&file);
            }
        }
    }

    /// Adds the contents of `folder`, which is `depth` levels below the top.
    fn add_tree(&mut self, folder: &Folder, depth: usize) {
        if depth > MAX_DEPTH {
            self.bytes = u64::MAX;
            return;
        }
        let original_permissions = match self.locked {
            Locked::Open => folder.unlock(),
            Locked::Skip => None,
        };

        for name in self.add_entries(folder) {
            if self.bytes < self.ceiling
                && let Ok(inner) = Folder::open(&folder.0, &name)
            {
                self.add_tree(&inner, depth + 1);
            }
        }

        if let Some(permissions) = original_permissions {
            // A failure leaves the folder more open, to its owner only.
            let _ = fs::set_permissions(folder.path(), permissions);
        }
    }

    /// Adds the entries of `folder` itself, and returns the names of those that are folders.
    fn add_entries(&mut self, folder: &Folder) -> Vec<PathBuf> {
        let Ok(entries) = fs::read_dir(folder.path()) else {
            return Vec::new();
        };

        let mut folders = Vec::new();
        for entry in entries.flatten() {
            if self.bytes >= self.ceiling {
                break;
            }
            let Ok(metadata) = entry.metadata() else {
                continue;
            };

            self.add(&metadata);
            if metadata.is_dir() {
                folders.push(entry.file_name().into());
            }
        }
        folders
    }

    /// Adds one name of a file. Further names of the same file count as one block each.
    fn add(&mut self, file: &Metadata) {
        let is_large = file.is_file() && file.len() > BLOCK_BYTES;
        let blocks = if is_large && self.counted.insert((file.dev(), file.ino())) {
            file.len().div_ceil(BLOCK_BYTES)
        } else {
            1
        };
        self.bytes = self.bytes.saturating_add(blocks * BLOCK_BYTES);
    }
}

/// A handle to a folder, which stays the same folder if a program replaces it with a symlink.
pub(super) struct Folder(File);

impl Folder {
    /// Opens the folder `name` of `parent`, whatever its permissions. Fails for a symlink.
    pub fn open(parent: impl AsFd, name: &(impl NixPath + ?Sized)) -> nix::Result<Self> {
        let flags = OFlag::O_PATH | OFlag::O_DIRECTORY | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
        Ok(Self(openat(parent, name, flags, Mode::empty())?.into()))
    }

    /// Returns a short path to the folder, for calls that do not accept such a handle.
    pub fn path(&self) -> PathBuf {
        format!("/proc/self/fd/{}", self.0.as_raw_fd()).into()
    }

    /// Lets this process read the folder. Returns the earlier permissions if they had to change.
    fn unlock(&self) -> Option<Permissions> {
        let mode = self.0.metadata().ok()?.mode();
        if mode & READ_AND_SEARCH == READ_AND_SEARCH || geteuid().is_root() {
            return None;
        }

        fs::set_permissions(self.path(), Permissions::from_mode(mode | READ_AND_SEARCH)).ok()?;
        Some(Permissions::from_mode(mode))
    }
}

/// Describes the file behind `link`, an entry of `/proc/PID/fd`.
fn describe_open_file(link: &Path) -> io::Result<Metadata> {
    match fs::metadata(link) {
        Err(error) if error.kind() == ErrorKind::PermissionDenied && geteuid().is_root() => {}
        result => return result,
    }

    // In a container, root may follow these links only as their owner. This affects one thread.
    let owner = fs::symlink_metadata(link)?;
    let group = setfsgid(Gid::from_raw(owner.gid()));
    let user = setfsuid(Uid::from_raw(owner.uid()));
    let described = fs::metadata(link);
    setfsuid(user);
    setfsgid(group);
    described
}
