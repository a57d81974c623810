//! Adds up the files of an untrusted program, which may be changing them meanwhile.
//!
//! A file counts with its length, not with the blocks that it occupies. The blocks differ between
//! file systems, and a sparse file can be filled at any time.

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

/// The size of a block in bytes. Each file, folder and link counts as a whole number of blocks, and
/// as at least one block.
pub(super) const BLOCK_BYTES: u64 = 4096;
/// The deepest nesting of folders that is read. Each level takes a file descriptor, so a deeper
/// tree counts as infinitely large.
pub(super) const MAX_DEPTH: usize = 128;
/// The permissions that the owner of a folder needs to read it.
const READ_AND_SEARCH: u32 = 0o500;

/// Returns the size of the contents of `folder` in bytes: the length of each file, rounded up to 4
/// KiB, plus 4 KiB for each folder, link or empty file. Symlinks are not followed.
pub fn usage(folder: &Path) -> u64 {
    let mut tally = Tally::new(u64::MAX, Locked::Open);
    tally.add_folder(folder);
    tally.bytes()
}

/// The treatment of a folder whose permissions forbid its owner to read it. Root can read the
/// folder in any case.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Locked {
    /// Leaves the folder's contents out.
    Skip,
    /// Makes the folder readable, reads it, and restores its permissions.
    Open,
}

/// A running total of the sizes of files. A file that vanishes or cannot be read is left out.
pub(super) struct Tally {
    bytes: u64,
    /// Counting stops at this total, so that a program cannot prolong the count by adding files.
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

    /// Adds the files that the process `pid` has deleted but keeps open. Such files still take
    /// space.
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

    /// Adds the direct entries of `folder`, and returns the names of its subfolders.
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

    /// Adds one directory entry. If a file has several hard links, its length is counted once, and
    /// each further link counts as one block.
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

/// A handle to a folder. The handle keeps referring to that folder if a program replaces the folder
/// with a symlink.
pub(super) struct Folder(File);

impl Folder {
    /// Opens the folder `name` of `parent`, whatever its permissions. Fails for a symlink.
    pub fn open(parent: impl AsFd, name: &(impl NixPath + ?Sized)) -> nix::Result<Self> {
        let flags = OFlag::O_PATH | OFlag::O_DIRECTORY | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
        Ok(Self(openat(parent, name, flags, Mode::empty())?.into()))
    }

    /// Returns a path in `/proc` that leads to the folder, for functions that take a path and no
    /// handle.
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

/// Returns the metadata of the file behind `link`, which is an entry of `/proc/PID/fd`.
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
