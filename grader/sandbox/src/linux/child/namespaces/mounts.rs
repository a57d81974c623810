//! Builds a job's root directory, which contains only the paths that it may access.

use std::os::unix::fs::symlink;
use std::path::Path;
use std::{env, fs, io};

use nix::mount::{MntFlags, MsFlags, mount, umount2};
use nix::sys::statvfs::{FsFlags, statvfs};
use nix::unistd::pivot_root;

use super::{Namespaces, Proc};
use crate::linux::child::error::{Result, in_step};
use crate::linux::child::view::{Access, AllowedPath};

/// The mount point on which a job's new root directory is assembled. This directory exists on every
/// host, and no job needs it.
const STAGING_ROOT: &str = "/sys";
/// Options of the new root's tmpfs, which holds only mount points.
const ROOT_SIZE: &str = "size=256k,nr_inodes=512,mode=755";
/// The mount flags that disable set-user-ID programs and devices.
const NO_SETUID_OR_DEVICES: MsFlags = MsFlags::MS_NOSUID.union(MsFlags::MS_NODEV);
/// The folder with a link to each open file of the process that reads the folder.
const DESCRIPTORS: &str = "/proc/self/fd";
/// The names in `/dev` of a process's own open files, each with the target of its link.
const STANDARD_LINKS: [(&str, &str); 4] = [
    ("fd", DESCRIPTORS),
    ("stdin", "fd/0"),
    ("stdout", "fd/1"),
    ("stderr", "fd/2"),
];
/// An argument of `mount` that is left out.
const NONE: Option<&str> = None;

/// Builds a root directory that contains only the paths that the job may access, and makes it this
/// process's root. `config` lists those paths, and says whether the job gets a `/proc`. Requires a
/// new mount namespace.
pub(super) fn change_root(config: &Namespaces<'_>) -> Result<()> {
    // Keep the following mounts from propagating to the host.
    change_flags("/", MsFlags::MS_REC | MsFlags::MS_PRIVATE)
        .map_err(in_step("make mounts private"))?;

    // The new root is a small tmpfs, which is filled before it becomes the root.
    mount(
        Some("none"),
        STAGING_ROOT,
        Some("tmpfs"),
        NO_SETUID_OR_DEVICES,
        Some(ROOT_SIZE),
    )
    .map_err(in_step("mount a root"))?;
    if let Some(proc) = &config.proc {
        mount_proc(proc)?;
    }
    mount_allowed_paths(config)?;
    add_standard_files(config)?;

    // `pivot_root(".", ".")` stacks the old root on top of the new root, from where the old root is
    // then detached. This needs no directory for the old root; see `pivot_root(2)`.
    env::set_current_dir(STAGING_ROOT)?;
    pivot_root(".", ".").map_err(in_step("change the root"))?;
    umount2(".", MntFlags::MNT_DETACH).map_err(in_step("leave the old root"))?;
    env::set_current_dir("/")?;

    let read_only =
        NO_SETUID_OR_DEVICES | MsFlags::MS_REMOUNT | MsFlags::MS_BIND | MsFlags::MS_RDONLY;
    change_flags("/", read_only).map_err(in_step("make the root read-only"))
}

fn mount_proc(proc: &Proc) -> Result<()> {
    let target = Path::new(STAGING_ROOT).join("proc");
    fs::create_dir(&target)?;

    let flags = NO_SETUID_OR_DEVICES | MsFlags::MS_NOEXEC;
    let mounted = match proc {
        Proc::Private => mount(Some("none"), &target, Some("proc"), flags, NONE),
        Proc::Shared => bind(Path::new("/proc"), &target),
    };
    mounted.map_err(in_step("mount /proc"))
}

/// Adds `/dev/stdin`, `/dev/stdout`, `/dev/stderr` and `/dev/fd` to the job's new root directory.
/// These names lead only to files that the job has open already.
fn add_standard_files(config: &Namespaces<'_>) -> Result<()> {
    let devices = Path::new(STAGING_ROOT).join("dev");
    fs::create_dir_all(&devices)?;
    for (name, target) in STANDARD_LINKS {
        symlink(target, devices.join(name))?;
    }

    if config.has_only_descriptors {
        let source = Path::new(DESCRIPTORS);
        let target = Path::new(STAGING_ROOT).join(source.strip_prefix("/")?);
        fs::create_dir_all(&target)?;
        // Few programs use these names, so a host that refuses the mount can still run jobs.
        let _ = bind(source, &target);
    }
    Ok(())
}

/// Mounts each path that the job may access in the job's new root directory. A path is skipped if a
/// parent directory is already mounted there with the same access.
fn mount_allowed_paths(config: &Namespaces<'_>) -> Result<()> {
    let mut mounted: Vec<&AllowedPath> = Vec::new();
    for allowed in config.allowed_paths {
        let is_covered = mounted.iter().any(|parent| {
            parent.access == allowed.access && allowed.path.starts_with(&parent.path)
        });
        if is_covered {
            continue;
        }

        // This process may lack the permission to traverse the parents of its working directory.
        // That directory is therefore mounted as `.`.
        let is_working_directory = config.working_directory == Some(&allowed.path);
        let source = if is_working_directory {
            Path::new(".")
        } else {
            &allowed.path
        };

        let added = add_path(source, allowed)
            .map_err(in_step(&format!("mount `{}`", allowed.path.display())))?;
        // A symlink to a directory is only copied, which does not make the paths below it
        // available.
        if added == Added::Mount {
            mounted.push(allowed);
        }
    }
    Ok(())
}

/// The form in which a path appears in the new root.
#[derive(PartialEq, Eq)]
enum Added {
    Mount,
    Symlink,
}

/// Mounts `source` at the path `allowed.path` of the job's new root directory, with the access that
/// `allowed` grants. A symlink to a directory is copied instead.
fn add_path(source: &Path, allowed: &AllowedPath) -> Result<Added> {
    let target = Path::new(STAGING_ROOT).join(allowed.path.strip_prefix("/")?);
    if let Some(parent) = target.parent() {
        fs::create_dir_all(parent)?;
    }

    // `/lib` is often a symlink to `/usr/lib`. Symlinks to files are followed.
    let is_symlink = fs::symlink_metadata(source)?.is_symlink();
    if is_symlink && source.is_dir() {
        symlink(fs::read_link(source)?, &target)?;
        return Ok(Added::Symlink);
    }

    // The mount point must be of the same kind as the source.
    if fs::metadata(source)?.is_dir() {
        fs::create_dir_all(&target)?;
    } else if !target.exists() {
        fs::write(&target, "")?;
    }

    bind(source, &target)?;
    restrict_mount(&target, allowed.access)?;
    Ok(Added::Mount)
}

/// Makes `source`, with the mounts below it, appear at `target`.
fn bind(source: &Path, target: &Path) -> nix::Result<()> {
    let flags = MsFlags::MS_BIND | MsFlags::MS_REC;
    mount(Some(source), target, NONE, flags, NONE)
}

/// Sets the flags for `access` on the bind mount at `target`. This takes a remount, because the
/// call that creates a bind mount ignores the flags.
fn restrict_mount(target: &Path, access: Access) -> io::Result<()> {
    let restrictions = match access {
        Access::Read => NO_SETUID_OR_DEVICES | MsFlags::MS_RDONLY,
        Access::Write => NO_SETUID_OR_DEVICES,
        // Devices must stay writable, and cannot be mounted with `nodev`.
        Access::Special => return Ok(()),
    };

    let flags = MsFlags::MS_REMOUNT | MsFlags::MS_BIND | restrictions | locked_flags(target)?;
    change_flags(target, flags)?;
    Ok(())
}

/// Changes an existing mount.
fn change_flags(target: impl AsRef<Path>, flags: MsFlags) -> nix::Result<()> {
    mount(NONE, target.as_ref(), NONE, flags, NONE)
}

/// Returns the mount flags that a remount in a user namespace must preserve.
fn locked_flags(path: &Path) -> io::Result<MsFlags> {
    const LOCKABLE: [(FsFlags, MsFlags); 6] = [
        (FsFlags::ST_RDONLY, MsFlags::MS_RDONLY),
        (FsFlags::ST_NODEV, MsFlags::MS_NODEV),
        (FsFlags::ST_NOEXEC, MsFlags::MS_NOEXEC),
        (FsFlags::ST_NOATIME, MsFlags::MS_NOATIME),
        (FsFlags::ST_NODIRATIME, MsFlags::MS_NODIRATIME),
        (FsFlags::ST_RELATIME, MsFlags::MS_RELATIME),
    ];

    let current = statvfs(path)?.flags();
    let mut locked = MsFlags::empty();
    for (reported_flag, mount_flag) in LOCKABLE {
        if current.contains(reported_flag) {
            locked |= mount_flag;
        }
    }
    Ok(locked)
}
