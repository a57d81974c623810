//! The paths that a job may access. Both its mounts and its Landlock rules come from this list.

use std::path::{Path, PathBuf};

use crate::linux::protocol::Policy;
use crate::{Network, Profile};

/// Libraries that every program loads, where distributions put them.
const LIBRARIES: &[&str] = &[
    "/lib",
    "/lib32",
    "/lib64",
    "/usr/lib",
    "/usr/lib32",
    "/usr/lib64",
    "/etc/ld.so.cache",
    "/nix/store",
    "/gnu/store",
];
/// The system's programs, such as the linker that rustc calls.
const PROGRAMS: &[&str] = &[
    "/bin",
    "/usr/bin",
    "/usr/libexec",
    "/usr/local/bin",
    "/usr/local/lib",
    "/usr/local/libexec",
    "/etc/alternatives",
];
/// Files needed to resolve `localhost`.
const RESOLVER_FILES: &[&str] = &[
    "/etc/hosts",
    "/etc/host.conf",
    "/etc/nsswitch.conf",
    "/etc/gai.conf",
];
/// Devices without state.
const DEVICES: &[&str] = &[
    "/dev/null",
    "/dev/zero",
    "/dev/full",
    "/dev/random",
    "/dev/urandom",
];
/// The Rust runtime reads this file to locate its stack and report a stack overflow.
const MAPS: &str = "/proc/self/maps";

/// A path that a job may use, with everything below it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct AllowedPath {
    pub(crate) path: PathBuf,
    pub(crate) access: Access,
}

impl AllowedPath {
    fn new(path: impl Into<PathBuf>, access: Access) -> Self {
        Self {
            path: path.into(),
            access,
        }
    }
}

/// The permitted use of a path.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Access {
    /// Read and execute.
    Read,
    /// Read and write, but not execute.
    Write,
    /// A device, or a file of `/proc`.
    Special,
}

/// Returns the job's allowed paths that exist on this host, parents first.
pub(super) fn allowed_paths(policy: &Policy, program: &Path) -> Vec<AllowedPath> {
    let mut allowed_paths = system_paths(policy);
    for path in &policy.reads {
        allowed_paths.push(AllowedPath::new(
            resolve_parent_symlinks(Path::new(path)),
            Access::Read,
        ));
    }
    allowed_paths.push(AllowedPath::new(
        resolve_parent_symlinks(program),
        Access::Read,
    ));
    allowed_paths.push(AllowedPath::new(&policy.dir, Access::Write));

    allowed_paths.retain(|allowed| allowed.path.symlink_metadata().is_ok());
    allowed_paths.sort_by_key(|allowed| allowed.path.components().count());
    allowed_paths
}

/// Returns the parts of the system that this kind of job needs, whether or not they exist.
fn system_paths(policy: &Policy) -> Vec<AllowedPath> {
    let mut allowed_paths = Vec::new();
    let mut add = |access, paths: &[&str]| {
        for path in paths {
            allowed_paths.push(AllowedPath::new(path, access));
        }
    };

    add(Access::Read, LIBRARIES);
    add(Access::Special, DEVICES);
    if policy.starts_programs() {
        add(Access::Read, PROGRAMS);
    }
    if policy.profile != Profile::Compile {
        add(Access::Special, &[MAPS]);
    }
    if policy.network == Network::Loopback {
        add(Access::Read, RESOLVER_FILES);
    }

    allowed_paths
}

/// Resolves the symlinks in a path's parent directories, which the job's root may not contain.
pub(super) fn resolve_parent_symlinks(path: &Path) -> PathBuf {
    let parent = path.parent().and_then(|parent| parent.canonicalize().ok());
    match (parent, path.file_name()) {
        (Some(parent), Some(name)) => parent.join(name),
        _ => path.to_owned(),
    }
}
