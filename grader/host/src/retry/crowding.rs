//! Finds out whether the grader's jobs may starve each other on this host.

use std::fs;
use std::path::Path;

use nix::sys::resource::{Resource, getrlimit};
use sandbox::Sandbox;

use crate::{advice, isolation};

const CGROUPS: &str = "/sys/fs/cgroup";

// If the host has less of a resource than this, a few jobs can use it up without exceeding their
// own limits.
const AMPLE_TASKS: u64 = 1024;
const AMPLE_MEMORY_BYTES: u64 = 2 << 30;
const AMPLE_DISK_BYTES: u64 = 512 << 20;

/// Returns whether the grader's jobs may starve each other: the threads of one job count towards
/// the limit of another job, this process has a low limit on threads or memory, or the disk of the
/// folder `scratch` has little space.
pub fn is_crowded(sandbox: &dyn Sandbox, scratch: &Path) -> bool {
    let counts_tasks_by_job =
        isolation::has(sandbox, "user") || isolation::has(sandbox, "namespaces");
    if !counts_tasks_by_job {
        return true;
    }

    let groups = fs::read_to_string("/proc/self/cgroup").unwrap_or_default();
    let limit = |controller, file| lowest_limit(Path::new(CGROUPS), &groups, controller, file);

    let user_tasks = getrlimit(Resource::RLIMIT_NPROC).map_or(u64::MAX, |(soft, _)| soft);
    let tasks = limit("pids", "pids.max").min(user_tasks);
    let memory = limit("memory", "memory.max").min(limit("memory", "memory.limit_in_bytes"));

    let has_little_disk = advice::lacks_space(scratch, AMPLE_DISK_BYTES);
    tasks < AMPLE_TASKS || memory < AMPLE_MEMORY_BYTES || has_little_disk
}

/// Returns the lowest limit that a control group of this process, or a parent of such a group, sets
/// in `file`. Returns `u64::MAX` if no group sets a limit.
///
/// `groups` is the text of `/proc/self/cgroup` (see `cgroups(7)`). `root` is the folder in which
/// the hierarchies are mounted, and `controller` names the hierarchy to use with version 1.
fn lowest_limit(root: &Path, groups: &str, controller: &str, file: &str) -> u64 {
    let mut lowest = u64::MAX;
    for line in groups.lines() {
        // A line has the form `ID:HIERARCHY:PATH`.
        let [_, hierarchy, group] = line.splitn(3, ':').collect::<Vec<_>>()[..] else {
            continue;
        };
        // The hierarchy of version 2 has no name.
        if !hierarchy.is_empty() && hierarchy != controller {
            continue;
        }

        for ancestor in Path::new(group.trim_start_matches('/')).ancestors() {
            let path = root.join(hierarchy).join(ancestor).join(file);
            let text = fs::read_to_string(path).unwrap_or_default();
            lowest = lowest.min(text.trim().parse().unwrap_or(u64::MAX));
        }
    }
    lowest
}

#[cfg(test)]
mod tests {
    use sandbox::{SandboxError, ScriptedSandbox};

    use super::*;

    #[test]
    fn jobs_that_share_a_user_may_starve_each_other() {
        let without_layers = ScriptedSandbox::new(|_| Err(SandboxError::Interrupted));

        assert!(is_crowded(&without_layers, &std::env::temp_dir()));
    }

    #[test]
    fn the_limit_of_a_parent_group_counts_in_both_versions() {
        let root = tempfile::tempdir().unwrap();
        for (group, limit) in [
            ("a", "20"),
            ("a/b", "max"),
            ("pids", "30"),
            ("pids/c", "40"),
        ] {
            fs::create_dir(root.path().join(group)).unwrap();
            fs::write(root.path().join(group).join("pids.max"), limit).unwrap();
        }
        let tasks = |groups| lowest_limit(root.path(), groups, "pids", "pids.max");

        assert_eq!(tasks("0::/a/b\n"), 20);
        assert_eq!(tasks("8:pids:/c\n4:memory:/a\n0::/\n"), 30);
        assert_eq!(tasks(""), u64::MAX);
    }
}
