//! A job's control group, whose limits the grader has already set.

use std::ffi::OsString;
use std::fs;
use std::io;
use std::path::Path;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde::{Deserialize, Serialize};

/// The files of a control group. With version 1 of control groups, a group spans several
/// hierarchies.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Group {
    /// For each hierarchy, the path of the file that lists the group's processes. A process joins
    /// the group through that file.
    pub(crate) members: Vec<OsString>,
    /// The file with the `oom_kill` counter.
    pub(crate) events: OsString,
}

impl Group {
    /// Moves this single-threaded process, and so its future children, into the group.
    pub(crate) fn join(&self) -> io::Result<()> {
        for file in &self.members {
            // The ID 0 stands for the writer.
            fs::write(file, "0")?;
        }
        Ok(())
    }

    /// Kills all processes in the control group. The group has processes left only if a supervisor
    /// was killed.
    pub(crate) fn kill(&self) {
        for file in &self.members {
            let members = fs::read_to_string(file).unwrap_or_default();
            for pid in members.lines().filter_map(|line| line.parse().ok()) {
                // A process in another PID namespace is listed as 0, which would signal our own
                // group.
                if pid > 0 {
                    let _ = kill(Pid::from_raw(pid), Signal::SIGKILL);
                }
            }
        }
    }

    /// Returns the number of out-of-memory kills in the group.
    pub(crate) fn killed_for_memory(&self) -> u64 {
        let events = fs::read_to_string(&self.events).unwrap_or_default();
        counter(&events, "oom_kill")
    }

    /// Returns how often the control group has reached its own memory limit, as opposed to a parent
    /// group's limit.
    pub(crate) fn memory_limit_hits(&self) -> u64 {
        let read = |name| {
            let file = Path::new(&self.events).with_file_name(name);
            fs::read_to_string(file).unwrap_or_default()
        };

        let in_version_2 = counter(&read("memory.events"), "max");
        let in_version_1: u64 = ["memory.failcnt", "memory.memsw.failcnt"]
            .into_iter()
            .filter_map(|name| read(name).trim().parse::<u64>().ok())
            .sum();
        in_version_2 + in_version_1
    }
}

/// Returns the number on the line `NAME NUMBER` of `text`, or 0 if there is none.
pub(super) fn counter(text: &str, name: &str) -> u64 {
    text.lines()
        .find_map(|line| line.strip_prefix(name)?.strip_prefix(' ')?.parse().ok())
        .unwrap_or(0)
}
