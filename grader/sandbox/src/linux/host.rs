//! Checks the capabilities and file permissions needed to run jobs as separate users.

use std::fs;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};

use super::identity::is_root;
use super::users::{LARGE, SMALL, UserRange, is_job_user};
use crate::error::{SandboxError, system};

/// The required capabilities and their bit numbers.
const NEEDED: [(&str, u32); 4] = [
    ("CAP_CHOWN", 0),
    ("CAP_KILL", 5),
    ("CAP_SETGID", 6),
    ("CAP_SETUID", 7),
];

/// Returns the users that jobs can run as. The error says why there are none.
pub(super) fn users() -> Result<UserRange, String> {
    if !is_root() {
        return Err("separate users for jobs require root".to_owned());
    }
    let own = |file: &str| fs::read_to_string(format!("/proc/self/{file}")).unwrap_or_default();
    if let Some(name) = missing_capability(&own("status")) {
        return Err(format!("root lacks {name} here"));
    }
    // A user namespace may map only some IDs.
    let maps = [own("uid_map"), own("gid_map")];
    let range = [LARGE, SMALL]
        .into_iter()
        .find(|range| maps.iter().all(|map| is_mapped(map, *range)))
        .ok_or_else(|| {
            format!(
                "this container does not map the users and groups starting at ID {}",
                SMALL.first
            )
        })?;
    if own("setgroups").trim() == "deny" {
        return Err("this container may not change groups".to_owned());
    }
    Ok(range)
}

fn missing_capability(status: &str) -> Option<&'static str> {
    let line = status.lines().find_map(|line| line.strip_prefix("CapEff:"));
    let effective = line
        .and_then(|value| u64::from_str_radix(value.trim(), 16).ok())
        .unwrap_or(0);
    NEEDED
        .iter()
        .find(|(_, bit)| effective & (1 << bit) == 0)
        .map(|(name, _)| *name)
}

/// Returns whether one line of an ID map covers a range and its guard IDs.
fn is_mapped(map: &str, UserRange { first, count }: UserRange) -> bool {
    map.lines().any(|line| {
        let numbers: Vec<u64> = line
            .split_ascii_whitespace()
            .filter_map(|number| number.parse().ok())
            .collect();
        let [inside, _, length] = numbers[..] else {
            return false;
        };
        inside <= u64::from(first) && u64::from(first) + 2 * u64::from(count) <= inside + length
    })
}

/// Checks that every user can reach a path, and execute or enter it.
pub(super) fn reachable(path: &Path) -> Result<(), SandboxError> {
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
    let needed = if metadata.is_dir() { 0o001 } else { 0o004 };
    // The permissions of an earlier job's output are not the host's fault.
    if metadata.mode() & needed != 0 || is_job_user(metadata.uid()) {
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
    let open = |part: &&Path| {
        fs::metadata(part).is_ok_and(|metadata| metadata.permissions().mode() & 0o001 != 0)
    };
    path.ancestors()
        .find(|part| !part.as_os_str().is_empty() && !open(part))
        .map(Path::to_owned)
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
