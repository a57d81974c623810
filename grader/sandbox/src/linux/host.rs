//! What this host lets us do.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use nix::unistd::geteuid;

use super::protocol::{FIRST_UID, UID_COUNT};
use crate::error::{SandboxError, system};

/// What it takes to give a job a user of its own: to change owners, to end that user's processes, and to become it.
const NEEDED: [(&str, u32); 4] = [("CAP_CHOWN", 0), ("CAP_KILL", 5), ("CAP_SETGID", 6), ("CAP_SETUID", 7)];

/// Whether jobs can be given users of their own; otherwise why not.
pub(super) fn users() -> Result<(), String> {
    if !geteuid().is_root() {
        return Err("only root can give jobs users of their own".to_owned());
    }
    let own = |file: &str| fs::read_to_string(format!("/proc/self/{file}")).unwrap_or_default();
    if let Some(name) = missing_capability(&own("status")) {
        return Err(format!("root lacks {name} here"));
    }
    // In a user namespace only some numbers mean somebody.
    for (map, what) in [("uid_map", "users"), ("gid_map", "groups")] {
        if !is_mapped(&own(map), FIRST_UID, 2 * UID_COUNT) {
            return Err(format!("this container has no {what} from {FIRST_UID} on"));
        }
    }
    if own("setgroups").trim() == "deny" {
        return Err("this container may not change groups".to_owned());
    }
    Ok(())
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

/// Whether a map of a user namespace has `count` numbers from `first` on in one line.
fn is_mapped(map: &str, first: u32, count: u32) -> bool {
    map.lines().any(|line| {
        let numbers: Vec<u64> = line
            .split_ascii_whitespace()
            .filter_map(|number| number.parse().ok())
            .collect();
        let [inside, _, length] = numbers[..] else { return false };
        inside <= u64::from(first) && u64::from(first) + u64::from(count) <= inside + length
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

/// The first part of a path, from the path itself up to the root, that is closed to other users: a directory that they cannot
/// enter, or a file that they cannot execute. None if they can reach it.
pub fn closed_to_others(path: &Path) -> Option<PathBuf> {
    let open = |part: &&Path| fs::metadata(part).is_ok_and(|metadata| metadata.permissions().mode() & 0o001 != 0);
    path.ancestors()
        .find(|part| !part.as_os_str().is_empty() && !open(part))
        .map(Path::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_needed_capability_counts() {
        assert_eq!(missing_capability("Name:\tx\nCapEff:\t000001ffffffffff\n"), None);
        assert_eq!(missing_capability("CapEff:\t00000000000000e0\n"), Some("CAP_CHOWN"));
        assert_eq!(missing_capability("CapEff:\t0000000000000061\n"), Some("CAP_SETUID"));
        assert_eq!(missing_capability(""), Some("CAP_CHOWN"));
    }

    #[test]
    fn a_namespace_has_our_users_or_not() {
        assert!(is_mapped(
            "         0          0 4294967295\n",
            FIRST_UID,
            2 * UID_COUNT
        ));
        assert!(is_mapped("0 1000 1\n1 100000 65536\n", FIRST_UID, 2 * UID_COUNT));
        assert!(!is_mapped("0 1000 1\n", FIRST_UID, 2 * UID_COUNT));
        assert!(!is_mapped("0 100000 61100\n", FIRST_UID, 2 * UID_COUNT));
        assert!(!is_mapped("", FIRST_UID, 2 * UID_COUNT));
    }
}
