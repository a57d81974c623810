//! Control groups, which limit the total memory and task count of a job.
//!
//! Creating a group takes longer than most jobs, so each slot reuses one group. Groups are removed
//! when the sandbox is dropped. Their names contain the grader's process ID and PID namespace, so
//! that the next grader in that namespace can remove those of a killed one.

use std::collections::BTreeSet;
use std::ffi::{OsStr, OsString};
use std::fs;
use std::io::{self, ErrorKind};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{LazyLock, Mutex};

use nix::errno::Errno;
use nix::sys::signal::kill;
use nix::unistd::Pid;

use self::hierarchy::{Kind, NoHierarchy};
use super::group::Group;
use crate::Limits;

mod hierarchy;
mod mounts;

/// The number of times that creating a control group is retried. Other graders may remove the
/// parent group while a group is being created in it.
const MAX_RETRIES: usize = 1000;

/// The control groups of one sandbox.
#[derive(Debug)]
pub(super) struct Cgroups {
    kind: Kind,
    /// Distinguishes the sandboxes of one process, so that each removes only its own groups.
    number: u32,
    /// The sandbox slots whose control groups this grader has used.
    used: Mutex<BTreeSet<u32>>,
}

impl Cgroups {
    /// Finds a writable hierarchy of control groups, and removes the groups that dead graders have
    /// left there.
    pub(crate) fn open() -> Result<Self, NoHierarchy> {
        static OPENED: AtomicU32 = AtomicU32::new(0);

        let kind = hierarchy::create_parent_group()?;
        let groups = Self {
            kind,
            number: OPENED.fetch_add(1, Ordering::Relaxed),
            used: Mutex::default(),
        };
        groups.remove_stale();
        Ok(groups)
    }

    /// Returns the files of the control group that belongs to the sandbox slot `slot`.
    pub(crate) fn group(&self, slot: u32) -> Group {
        let directories = self.directories(slot);
        let (members_file, events_file) = match self.kind {
            Kind::Unified(_) => ("cgroup.procs", "memory.events"),
            // A thread that moves itself does not wait for an RCU grace period, as a process does.
            Kind::Separate { .. } => ("tasks", "memory.oom_control"),
        };

        let members = directories
            .iter()
            .map(|directory| directory.join(members_file).into())
            .collect();
        let memory_directory = &directories[0];
        Group {
            members,
            events: memory_directory.join(events_file).into(),
        }
    }

    /// Creates the control group of the sandbox slot `slot` if necessary, and sets its limits on
    /// memory and tasks from `limits`. The caller must have reserved the slot.
    pub(crate) fn prepare(&self, slot: u32, limits: &Limits) -> io::Result<()> {
        if let Ok(mut used) = self.used.lock() {
            used.insert(slot);
        }

        let directories = self.directories(slot);
        for directory in &directories {
            self.create_with_retries(directory)?;
        }

        // With version 2, these are the same directory.
        let memory_directory = &directories[0];
        let pids_directory = &directories[directories.len() - 1];
        self.limit_memory(memory_directory, limits.max_resident_bytes())?;
        set_limit(pids_directory, "pids.max", limits.tasks)
    }

    /// Limits a control group's memory and swap together to `bytes`. Errors about swap are ignored,
    /// because a machine without swap has no file for that limit.
    fn limit_memory(&self, group: &Path, bytes: u64) -> io::Result<()> {
        match self.kind {
            Kind::Unified(_) => {
                set_limit(group, "memory.max", bytes)?;
                let _ = set_limit(group, "memory.swap.max", 0);
            }
            Kind::Separate { .. } => {
                // The limit with swap must never be the lower one, so it is lifted first.
                let _ = fs::write(group.join("memory.memsw.limit_in_bytes"), "-1");
                set_limit(group, "memory.limit_in_bytes", bytes)?;
                let _ = set_limit(group, "memory.memsw.limit_in_bytes", bytes);
            }
        }
        Ok(())
    }

    /// Creates a group, and tries again if the parent group vanishes meanwhile. Other graders
    /// remove the parent when they end, perhaps several of them one after the other.
    fn create_with_retries(&self, group: &Path) -> io::Result<()> {
        for _ in 0..MAX_RETRIES {
            match self.create(group) {
                Err(error) if error.kind() == ErrorKind::NotFound => {}
                result => return result,
            }
        }
        self.create(group)
    }

    /// Creates a group, and the parent group if it is missing.
    fn create(&self, group: &Path) -> io::Result<()> {
        let parent = group.parent().unwrap_or(group);
        let is_parent_new = make_directory(parent)?;
        if is_parent_new && matches!(self.kind, Kind::Unified(_)) {
            hierarchy::enable_controllers(parent)?;
        }

        make_directory(group)?;
        Ok(())
    }

    /// Returns the directories of the control group of the sandbox slot `slot`, one in each of
    /// [`Self::roots`]. A name such as `4711-0-slot-007-ns4026531836` starts with this process's
    /// ID.
    fn directories(&self, slot: u32) -> Vec<PathBuf> {
        let name = format!(
            "{}-{}-slot-{slot:03}{}",
            process::id(),
            self.number,
            namespace_suffix()
        );
        self.roots()
            .into_iter()
            .map(|root| root.join(&name))
            .collect()
    }

    /// Returns the directory of the parent group in each hierarchy. The memory controller's
    /// hierarchy comes first.
    fn roots(&self) -> Vec<&Path> {
        match &self.kind {
            Kind::Unified(root) => vec![root],
            Kind::Separate { memory, pids } => vec![memory, pids],
        }
    }

    /// Removes the groups of dead graders and kills their members. A group that does not empty at
    /// once is left for the next grader.
    fn remove_stale(&self) {
        for root in self.roots() {
            let Ok(entries) = fs::read_dir(root) else {
                continue;
            };
            for entry in entries.flatten() {
                if owner_of(&entry.file_name()).is_some_and(is_gone) {
                    let stale = Group {
                        members: vec![entry.path().join("cgroup.procs").into()],
                        events: OsString::new(),
                    };
                    stale.kill();
                    let _ = fs::remove_dir(entry.path());
                }
            }
        }
    }

    /// Removes the control groups that this grader has used. Call this after all its jobs have
    /// ended.
    pub(crate) fn close(&self) {
        let used_slots = match self.used.lock() {
            Ok(used) => used.clone(),
            Err(_) => BTreeSet::new(),
        };
        for slot in used_slots {
            for directory in self.directories(slot) {
                let _ = fs::remove_dir(directory);
            }
        }

        for root in self.roots() {
            // This fails, as it should, while other graders have groups there.
            let _ = fs::remove_dir(root);
        }
    }
}

fn set_limit(group: &Path, file: &str, value: u64) -> io::Result<()> {
    fs::write(group.join(file), value.to_string())
}

/// Returns the process ID of the grader that created a group, if it ran in this PID namespace.
fn owner_of(group_name: &OsStr) -> Option<i32> {
    let name = group_name.to_str()?;
    if !name.ends_with(namespace_suffix()) {
        return None;
    }

    let (owner, _) = name.split_once('-')?;
    owner.parse().ok()
}

/// Returns the suffix with which the names of this PID namespace's control groups end. Containers
/// may share a hierarchy of groups, and the process ID in another container's group name means
/// nothing here.
fn namespace_suffix() -> &'static str {
    static SUFFIX: LazyLock<String> = LazyLock::new(|| {
        let namespace = fs::metadata("/proc/self/ns/pid").map_or(0, |metadata| metadata.ino());
        format!("-ns{namespace}")
    });
    &SUFFIX
}

/// Creates a directory. Returns false if it already existed.
fn make_directory(path: &Path) -> io::Result<bool> {
    match fs::create_dir(path) {
        Ok(()) => Ok(true),
        Err(error) if error.kind() == ErrorKind::AlreadyExists => Ok(false),
        Err(error) => Err(error),
    }
}

/// Returns whether no process of any user has this ID.
fn is_gone(process: i32) -> bool {
    kill(Pid::from_raw(process), None) == Err(Errno::ESRCH)
}

#[cfg(test)]
mod tests {
    use super::hierarchy::NAME;
    use super::*;

    #[test]
    fn a_group_gets_the_limits_of_its_job() {
        let root = tempfile::tempdir().unwrap();
        let groups = Cgroups {
            kind: Kind::Unified(root.path().join(NAME)),
            number: 0,
            used: Mutex::default(),
        };

        groups.prepare(7, &Limits::compile()).unwrap();
        let group = groups.group(7);

        let slot = root.path().join(format!(
            "moulinette/{}-0-slot-007{}",
            process::id(),
            namespace_suffix()
        ));
        assert_eq!(group.members, [slot.join("cgroup.procs").into_os_string()]);
        assert_eq!(fs::read_to_string(slot.join("pids.max")).unwrap(), "64");
        let memory: u64 = fs::read_to_string(slot.join("memory.max"))
            .unwrap()
            .parse()
            .unwrap();
        assert!(memory > Limits::compile().memory);
    }

    #[test]
    fn groups_of_killed_graders_are_removed_and_those_in_use_are_not() {
        let root = tempfile::tempdir().unwrap();
        let directory = root.path().join(NAME);
        let mut gone = process::Command::new("true").spawn().unwrap();
        gone.wait().unwrap();
        let own =
            |number: u32| format!("{}-{number}-slot-001{}", process::id(), namespace_suffix());
        let living = [
            own(0),
            own(1),
            format!("1-0-slot-002{}", namespace_suffix()),
            format!("{}-0-slot-003-ns1", gone.id()),
        ];
        let stale = format!("{}-0-slot-041{}", gone.id(), namespace_suffix());
        for name in &living {
            fs::create_dir_all(directory.join(name)).unwrap();
        }
        fs::create_dir_all(directory.join(stale)).unwrap();
        let groups = Cgroups {
            kind: Kind::Unified(directory.clone()),
            number: 0,
            used: Mutex::new([1].into()),
        };

        groups.remove_stale();

        let mut left: Vec<_> = fs::read_dir(&directory)
            .unwrap()
            .flatten()
            .map(|entry| entry.file_name())
            .collect();
        left.sort();
        let mut living = living.map(OsString::from);
        living.sort();
        assert_eq!(left, living);

        groups.close();
        assert_eq!(
            fs::read_dir(&directory).unwrap().count(),
            3,
            "those of others stay"
        );
    }
}
