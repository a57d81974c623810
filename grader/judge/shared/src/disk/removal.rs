//! Removes directory trees created by untrusted programs.

use std::ffi::{CStr, CString};
use std::fs::{self, Permissions};
use std::io;
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use nix::dir::Dir;
use nix::errno::Errno;
use nix::fcntl::{AT_FDCWD, OFlag, open, openat, renameat};
use nix::sys::stat::{Mode, fchmod};
use nix::unistd::{UnlinkatFlags, unlinkat};

use super::usage::Folder;

/// The number of directory entries to read at a time.
const BATCH: usize = 1024;

/// Removes a directory tree of any depth with bounded memory and file descriptors.
///
/// Nested directories are moved up to the top before they are emptied, so at most two levels are
/// open at once. Symlinks are not followed, and missing permissions are restored. No process may be
/// using the tree.
pub fn remove_tree(path: &Path) -> io::Result<()> {
    let Some(name) = path.file_name() else {
        let kind = io::ErrorKind::InvalidInput;
        return Err(io::Error::new(kind, "the root directory is not removed"));
    };
    let name = CString::new(name.as_bytes())?;
    let parent_path = match path.parent() {
        Some(parent) if !parent.as_os_str().is_empty() => parent,
        _ => Path::new("."),
    };

    let parent = open(
        parent_path,
        OFlag::O_DIRECTORY | OFlag::O_CLOEXEC,
        Mode::empty(),
    )?;
    let top = match open_directory(parent.as_fd(), &name) {
        Ok(top) => top,
        Err(Errno::ENOENT) => return Ok(()),
        Err(error) => return Err(error.into()),
    };

    // Remove everything inside the directory, then the directory itself.
    empty_top(top.as_fd())?;
    unlinkat(&parent, name.as_c_str(), UnlinkatFlags::RemoveDir)?;
    Ok(())
}

/// Like [`remove_tree`], but keeps the directory itself.
pub fn remove_contents(path: &Path) -> io::Result<()> {
    let path = CString::new(path.as_os_str().as_bytes())?;
    let top = open_directory(AT_FDCWD, &path)?;
    Ok(empty_top(top.as_fd())?)
}

/// Removes everything in the directory `top`. Emptying a subdirectory moves its own subdirectories
/// into `top`, so `top` is listed again until nothing is left.
fn empty_top(top: BorrowedFd<'_>) -> nix::Result<()> {
    let mut moved = 0;
    loop {
        let names = list(top)?;
        if names.is_empty() {
            return Ok(());
        }

        for name in names {
            if !remove_leaf(top, &name)? {
                empty(top, &name, &mut moved)?;
                unlinkat(top, name.as_c_str(), UnlinkatFlags::RemoveDir)?;
            }
        }
    }
}

/// Empties the subdirectory `name` of `top`. Files, symlinks and empty directories are removed, and
/// other directories are moved up to `top`. `moved` is the counter that numbers their new names.
fn empty(top: BorrowedFd<'_>, name: &CStr, moved: &mut u64) -> nix::Result<()> {
    let directory = open_directory(top, name)?;
    loop {
        let names = list(directory.as_fd())?;
        if names.is_empty() {
            return Ok(());
        }
        for name in names {
            if !remove_leaf(directory.as_fd(), &name)? {
                move_up(directory.as_fd(), &name, top, moved)?;
            }
        }
    }
}

/// Removes a file, a symlink or an empty directory. Returns false for a non-empty directory.
fn remove_leaf(parent: BorrowedFd<'_>, name: &CStr) -> nix::Result<bool> {
    match unlinkat(parent, name, UnlinkatFlags::NoRemoveDir) {
        Ok(()) | Err(Errno::ENOENT) => return Ok(true),
        Err(Errno::EISDIR | Errno::EPERM) => {}
        Err(error) => return Err(error),
    }

    match unlinkat(parent, name, UnlinkatFlags::RemoveDir) {
        Ok(()) => Ok(true),
        Err(Errno::ENOTEMPTY | Errno::EEXIST) => Ok(false),
        Err(error) => Err(error),
    }
}

/// Moves the directory `name` out of the directory `from` and into the directory `top`. The new
/// name is `moved-N`, where `N` comes from the counter `moved`.
fn move_up(
    from: BorrowedFd<'_>,
    name: &CStr,
    top: BorrowedFd<'_>,
    moved: &mut u64,
) -> nix::Result<()> {
    // Moving a directory changes its `..` entry, which requires write permission.
    restore_permissions(from, name)?;

    loop {
        *moved += 1;
        let target = CString::new(format!("moved-{moved}")).map_err(|_| Errno::EINVAL)?;
        match renameat(from, name, top, target.as_c_str()) {
            // The name is taken; try the next one.
            Err(Errno::ENOTEMPTY | Errno::EEXIST | Errno::ENOTDIR) => {}
            done => return done,
        }
    }
}

/// Returns the names of up to `BATCH` entries of `directory`.
fn list(directory: BorrowedFd<'_>) -> nix::Result<Vec<CString>> {
    let mut listing = Dir::openat(
        directory,
        c".",
        OFlag::O_DIRECTORY | OFlag::O_CLOEXEC,
        Mode::empty(),
    )?;

    let mut names = Vec::new();
    for entry in listing.iter() {
        let entry = entry?;
        if !matches!(entry.file_name().to_bytes(), b"." | b"..") {
            names.push(entry.file_name().to_owned());
        }
        if names.len() == BATCH {
            break;
        }
    }
    Ok(names)
}

/// Opens a directory without following symlinks, and makes it writable.
fn open_directory(parent: BorrowedFd<'_>, name: &CStr) -> nix::Result<OwnedFd> {
    let flags = OFlag::O_DIRECTORY | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
    let directory = match openat(parent, name, flags, Mode::empty()) {
        Err(Errno::EACCES) => {
            restore_permissions(parent, name)?;
            openat(parent, name, flags, Mode::empty())?
        }
        other => other?,
    };
    fchmod(&directory, Mode::S_IRWXU)?;
    Ok(directory)
}

/// Restores the owner's permissions on a directory, without following a symlink.
fn restore_permissions(parent: BorrowedFd<'_>, name: &CStr) -> nix::Result<()> {
    let directory = Folder::open(parent, name)?;
    fs::set_permissions(directory.path(), Permissions::from_mode(0o700))
        .map_err(|error| Errno::try_from(error).unwrap_or(Errno::EIO))
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;

    use nix::sys::stat::mkdirat;

    use super::*;
    use crate::disk::tests::TempFolder;

    #[test]
    fn links_are_removed_and_not_followed() {
        let place = TempFolder::new();
        let outside = place.path().join("outside");
        fs::create_dir(&outside).unwrap();
        fs::write(outside.join("kept"), "").unwrap();
        let tree = place.path().join("tree");
        fs::create_dir_all(tree.join("inner")).unwrap();
        symlink(&outside, tree.join("link")).unwrap();
        symlink(&outside, tree.join("inner/link")).unwrap();
        remove_tree(&tree).unwrap();
        assert!(!tree.exists() && outside.join("kept").exists());
        symlink(&outside, &tree).unwrap();
        assert!(remove_tree(&tree).is_err());
        assert!(outside.join("kept").exists());
    }

    #[test]
    fn a_tree_deeper_than_any_path_is_removed() {
        let place = TempFolder::new();
        let tree = place.path().join("tree");
        fs::create_dir(&tree).unwrap();
        let mut directory = open(&tree, OFlag::O_DIRECTORY, Mode::empty()).unwrap();
        for _ in 0..2_000 {
            mkdirat(&directory, c"deep", Mode::S_IRWXU).unwrap();
            directory = openat(&directory, c"deep", OFlag::O_DIRECTORY, Mode::empty()).unwrap();
        }
        drop(directory);
        remove_tree(&tree).unwrap();
        assert!(!tree.exists());
    }

    #[test]
    fn removal_handles_permissions_many_entries_and_name_clashes() {
        let place = TempFolder::new();
        let tree = place.path().join("tree");
        for folder in ["a/b/c", "moved-1/x", "moved-2/x"] {
            fs::create_dir_all(tree.join(folder)).unwrap();
        }
        fs::write(tree.join("a/b/file"), "").unwrap();
        for number in 0..3000 {
            fs::write(tree.join(format!("a/b/c/{number}")), "").unwrap();
        }
        for folder in ["a/b/c", "a/b", "a"] {
            fs::set_permissions(tree.join(folder), Permissions::from_mode(0o000)).unwrap();
        }
        remove_tree(&tree).unwrap();
        assert!(!tree.exists());
        remove_tree(&tree).unwrap();
    }
}
