//! Finds a writable hierarchy of control groups, and creates the parent of all jobs' groups in it.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use super::mounts;
use crate::linux::identity::read_own;

/// The name of the parent control group, which contains the groups of all jobs.
pub(super) const NAME: &str = "moulinette";

/// The two versions of control groups.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Kind {
    /// Version 2: one hierarchy for all controllers. Holds the parent group's directory.
    Unified(PathBuf),
    /// Version 1: one hierarchy per controller.
    Separate { memory: PathBuf, pids: PathBuf },
}

/// Neither version of control groups can be used.
#[derive(Debug, thiserror::Error)]
#[error("version 2: {unified}; version 1: {separate}")]
pub(in crate::linux) struct NoHierarchy {
    unified: Unusable,
    separate: Unusable,
}

/// The reason why one version of control groups cannot be used.
#[derive(Debug, thiserror::Error)]
enum Unusable {
    #[error("not mounted")]
    NotMounted,
    #[error("no controllers")]
    NoGroup,
    #[error("`{}`: no controllers for memory and pids", .0.display())]
    GroupLacksControllers(PathBuf),
    #[error("no controller for {0}")]
    NoController(&'static str),
    #[error("the memory controller enforces no limit")]
    MemoryNotEnforced,
    #[error("`{}`: {source}", .group.display())]
    Io { group: PathBuf, source: io::Error },
}

/// Creates the parent of all jobs' control groups, with version 2 of control groups if possible and
/// otherwise with version 1.
pub(super) fn create_parent_group() -> Result<Kind, NoHierarchy> {
    let mountinfo = read_own("mountinfo");
    let own_groups = read_own("cgroup");

    match create_unified(&mountinfo, &own_groups) {
        Ok(kind) => Ok(kind),
        Err(unified) => create_separate(&mountinfo, &own_groups)
            .map_err(|separate| NoHierarchy { unified, separate }),
    }
}

/// Creates the parent of all jobs' control groups with version 2 (the unified hierarchy), in the
/// nearest writable ancestor of this process's own group. `mountinfo` and `own_groups` are the
/// texts of `/proc/self/mountinfo` and `/proc/self/cgroup`. On failure, returns the error of the
/// last ancestor tried.
fn create_unified(mountinfo: &str, own_groups: &str) -> Result<Kind, Unusable> {
    let mount = mounts::parse(mountinfo)
        .find(|mount| mount.file_system == "cgroup2")
        .ok_or(Unusable::NotMounted)?;
    let own_group = own_groups
        .lines()
        .find_map(|line| line.strip_prefix("0::"))
        .unwrap_or("/");
    let own_directory = mount.directory_of(own_group);

    let mut last_error = Unusable::NoGroup;
    for ancestor in own_directory.ancestors() {
        if !ancestor.starts_with(mount.point) {
            break;
        }
        match delegate(ancestor) {
            Ok(parent) => return Ok(Kind::Unified(parent)),
            Err(error) => last_error = error,
        }
    }
    Err(last_error)
}

/// Creates the parent of all jobs' control groups (version 2) in the group `ancestor`, and returns
/// its directory. A failure leaves no new group behind.
fn delegate(ancestor: &Path) -> Result<PathBuf, Unusable> {
    let io_error = |source| Unusable::Io {
        group: ancestor.to_owned(),
        source,
    };
    if !lists_controllers(ancestor, "cgroup.controllers").map_err(io_error)? {
        return Err(Unusable::GroupLacksControllers(ancestor.to_owned()));
    }

    let parent = ancestor.join(NAME);
    let existed = parent.is_dir();
    if let Err(error) = create_with_controllers(ancestor, &parent) {
        if !existed {
            let _ = fs::remove_dir(&parent);
        }
        return Err(io_error(error));
    }
    Ok(parent)
}

/// Creates `parent` and enables the controllers for its children. A group can pass on only the
/// controllers that the group above it, `ancestor`, has enabled.
fn create_with_controllers(ancestor: &Path, parent: &Path) -> io::Result<()> {
    fs::create_dir_all(parent)?;
    if !lists_controllers(ancestor, "cgroup.subtree_control")? {
        enable_controllers(ancestor)?;
    }
    enable_controllers(parent)
}

/// Returns whether a file of a version 2 group names both the memory and the pids controller.
fn lists_controllers(group: &Path, file: &str) -> io::Result<bool> {
    let text = fs::read_to_string(group.join(file))?;
    let names: Vec<&str> = text.split_ascii_whitespace().collect();
    Ok(names.contains(&"memory") && names.contains(&"pids"))
}

/// Enables the memory and pids controllers for the children of a version 2 group.
pub(super) fn enable_controllers(group: &Path) -> io::Result<()> {
    fs::write(group.join("cgroup.subtree_control"), "+memory +pids")
}

/// Creates the parent of all jobs' control groups with version 1, which has separate hierarchies
/// for memory and pids. Each parent is created below this process's own group. `mountinfo` and
/// `own_groups` are the texts of `/proc/self/mountinfo` and `/proc/self/cgroup`.
fn create_separate(mountinfo: &str, own_groups: &str) -> Result<Kind, Unusable> {
    let memory = create_for_controller("memory", mountinfo, own_groups)?;

    // gVisor has a memory controller that stores a limit without applying it. This process's own
    // group is examined, because another grader that ends may already have removed the new group.
    let is_memory_enforced = memory.with_file_name("memory.oom_control").exists();
    let pids = if is_memory_enforced {
        create_for_controller("pids", mountinfo, own_groups)
    } else {
        Err(Unusable::MemoryNotEnforced)
    };

    match pids {
        Ok(pids) => Ok(Kind::Separate { memory, pids }),
        Err(error) => {
            let _ = fs::remove_dir(memory);
            Err(error)
        }
    }
}

/// Creates the parent of all jobs' control groups in the version 1 hierarchy of `controller`, and
/// returns its directory. `mountinfo` and `own_groups` are the texts of `/proc/self/mountinfo` and
/// `/proc/self/cgroup`.
fn create_for_controller(
    controller: &'static str,
    mountinfo: &str,
    own_groups: &str,
) -> Result<PathBuf, Unusable> {
    let mount = mounts::parse(mountinfo)
        .find(|mount| mount.file_system == "cgroup" && is_listed(controller, mount.options))
        .ok_or(Unusable::NoController(controller))?;
    let own_group = own_groups
        .lines()
        .find_map(|line| group_for(controller, line))
        .unwrap_or("/");

    let parent = mount.directory_of(own_group).join(NAME);
    match fs::create_dir(&parent) {
        Ok(()) => Ok(parent),
        Err(error) if error.kind() == ErrorKind::AlreadyExists => Ok(parent),
        Err(source) => Err(Unusable::Io {
            group: parent,
            source,
        }),
    }
}

/// Returns the group in a line such as `4:cpu,memory:/docker/ab`, if the line is about
/// `controller`.
fn group_for<'a>(controller: &str, line: &'a str) -> Option<&'a str> {
    let (_hierarchy, rest) = line.split_once(':')?;
    let (controllers, group) = rest.split_once(':')?;
    is_listed(controller, controllers).then_some(group)
}

fn is_listed(controller: &str, comma_separated: &str) -> bool {
    comma_separated.split(',').any(|name| name == controller)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Imitates a version 2 hierarchy with ordinary files.
    fn tree(controllers: &str) -> tempfile::TempDir {
        let root = tempfile::tempdir().unwrap();
        for group in ["", "user.slice", "user.slice/session"] {
            let directory = root.path().join(group);
            fs::create_dir_all(&directory).unwrap();
            fs::write(directory.join("cgroup.controllers"), controllers).unwrap();
            fs::write(directory.join("cgroup.subtree_control"), "").unwrap();
        }
        root
    }

    #[test]
    fn the_nearest_group_that_can_be_written_is_taken() {
        let root = tree("cpu memory pids");
        // A group with members cannot delegate controllers. A directory simulates that error.
        let session = root.path().join("user.slice/session");
        fs::remove_file(session.join("cgroup.subtree_control")).unwrap();
        fs::create_dir(session.join("cgroup.subtree_control")).unwrap();
        let mounts = format!(
            "41 31 0:38 / {} rw - cgroup2 cgroup2 rw\n",
            root.path().display()
        );

        let kind = create_unified(&mounts, "0::/user.slice/session\n").unwrap();

        assert_eq!(
            kind,
            Kind::Unified(root.path().join("user.slice/moulinette"))
        );
        assert!(!session.join(NAME).exists());
        let control =
            fs::read_to_string(root.path().join("user.slice/cgroup.subtree_control")).unwrap();
        assert_eq!(control, "+memory +pids");
    }

    #[test]
    fn a_hierarchy_without_controllers_is_rejected() {
        let root = tree("cpu");
        let mounts = format!(
            "41 31 0:38 / {} rw - cgroup2 cgroup2 rw\n",
            root.path().display()
        );

        assert!(
            create_unified(&mounts, "0::/\n")
                .unwrap_err()
                .to_string()
                .contains("no controllers")
        );
    }
}
