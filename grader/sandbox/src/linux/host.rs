//! Checks the capabilities and file permissions needed to run jobs as separate users.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use super::identity::{is_root, read_own};
use super::users::{LARGE, SMALL, UserRange, is_job_user};
use crate::error::{SandboxError, system};

/// The capabilities that are needed to run jobs as separate users, each with its bit number.
const NEEDED: [(&str, u32); 4] = [
    ("CAP_CHOWN", 0),
    ("CAP_KILL", 5),
    ("CAP_SETGID", 6),
    ("CAP_SETUID", 7),
];

/// The permission of other users to read a file.
const OTHERS_READ: u32 = 0o004;
/// The permission of other users to execute a file or enter a directory.
const OTHERS_EXECUTE: u32 = 0o001;

/// The reason why jobs cannot run as separate users.
#[derive(Debug, thiserror::Error)]
pub(super) enum NoUsers {
    #[error("separate users for jobs require root")]
    NotRoot,
    #[error("root lacks {0} here")]
    MissingCapability(&'static str),
    #[error("this container does not map the users and groups starting at ID {}", SMALL.first)]
    NotMapped,
    #[error("this container may not change groups")]
    FixedGroups,
}

/// Returns the range of user IDs that jobs can run as, or the reason why this host cannot give jobs
/// users of their own.
pub(super) fn users() -> Result<UserRange, NoUsers> {
    if !is_root() {
        return Err(NoUsers::NotRoot);
    }
    if let Some(name) = missing_capability(&read_own("status")) {
        return Err(NoUsers::MissingCapability(name));
    }

    // A user namespace may map only some IDs.
    let user_map = read_own("uid_map");
    let group_map = read_own("gid_map");
    let range = [LARGE, SMALL]
        .into_iter()
        .find(|range| is_mapped(&user_map, *range) && is_mapped(&group_map, *range))
        .ok_or(NoUsers::NotMapped)?;

    if read_own("setgroups").trim() == "deny" {
        return Err(NoUsers::FixedGroups);
    }
    Ok(range)
}

/// Returns the first required capability that `status`, the text of `/proc/self/status`, lacks.
fn missing_capability(status: &str) -> Option<&'static str> {
    let effective = match status.lines().find_map(|line| line.strip_prefix("CapEff:")) {
        Some(mask) => u64::from_str_radix(mask.trim(), 16).unwrap_or(0),
        None => 0,
    };

    for (name, bit) in NEEDED {
        if effective & (1 << bit) == 0 {
            return Some(name);
        }
    }
    None
}

/// Returns whether one line of `map`, the text of `/proc/self/uid_map` or `gid_map`, covers the IDs
/// of `range` and their guard IDs. A guard ID is used while the processes of a job's user are
/// killed.
fn is_mapped(map: &str, range: UserRange) -> bool {
    let start = u64::from(range.first);
    // The range is followed by as many guard IDs.
    let end = start + 2 * u64::from(range.count);

    map.lines().any(|line| {
        let numbers: Vec<u64> = line
            .split_ascii_whitespace()
            .filter_map(|number| number.parse().ok())
            .collect();
        let [inside, _outside, length] = numbers[..] else {
            return false;
        };
        inside <= start && end <= inside + length
    })
}

/// Checks that every user can reach a path, and execute or enter it.
pub(super) fn check_reachable(path: &Path) -> Result<(), SandboxError> {
    let real = path
        .canonicalize()
        .map_err(system(format!("find `{}`", path.display())))?;
    match closed_to_others(&real) {
        Some(blocked) => Err(SandboxError::Unreachable {
            path: path.to_owned(),
            blocked,
        }),
        None => Ok(()),
    }
}

/// Checks that other users can read a file or enter a directory, which a strict umask may prevent.
/// The job would otherwise fail as if by its own fault.
pub(super) fn check_readable(path: &Path) -> Result<(), SandboxError> {
    let Ok(metadata) = fs::metadata(path) else {
        return Ok(());
    };

    let needed = if metadata.is_dir() {
        OTHERS_EXECUTE
    } else {
        OTHERS_READ
    };
    let is_open = metadata.mode() & needed != 0;
    // The permissions of an earlier job's output are not the host's fault.
    if is_open || is_job_user(metadata.uid()) {
        return Ok(());
    }
    Err(SandboxError::Unreachable {
        path: path.to_owned(),
        blocked: path.to_owned(),
    })
}

/// Returns the nearest ancestor of `path`, itself included, that other users cannot enter or
/// execute.
pub fn closed_to_others(path: &Path) -> Option<PathBuf> {
    for ancestor in path.ancestors() {
        // The last ancestor of a relative path is empty.
        if ancestor.as_os_str().is_empty() {
            continue;
        }
        let is_open =
            fs::metadata(ancestor).is_ok_and(|metadata| metadata.mode() & OTHERS_EXECUTE != 0);
        if !is_open {
            return Some(ancestor.to_owned());
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_needed_capability_counts() {
        assert_eq!(
            missing_capability("Name:\tx\nCapEff:\t000001ffffffffff\n"),
            None
        );
        assert_eq!(
            missing_capability("CapEff:\t00000000000000e0\n"),
            Some("CAP_CHOWN")
        );
        assert_eq!(
            missing_capability("CapEff:\t0000000000000061\n"),
            Some("CAP_SETUID")
        );
        assert_eq!(missing_capability(""), Some("CAP_CHOWN"));
    }

    #[test]
    fn an_id_map_must_cover_all_sandbox_users() {
        assert!(is_mapped("         0          0 4294967295\n", LARGE));
        assert!(is_mapped("0 1000 1\n1 100000 65536\n", SMALL));
        assert!(!is_mapped("0 1000 1\n1 100000 65536\n", LARGE));
        assert!(!is_mapped("0 1000 1\n", SMALL));
        assert!(!is_mapped("0 100000 61300\n", SMALL));
        assert!(!is_mapped("", SMALL));
    }
}
