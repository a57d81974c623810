//! A job's control group, whose limits the grader has already set.

use std::ffi::OsString;
use std::fs;
use std::io;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde::{Deserialize, Serialize};

/// The files of a control group. With version 1, it spans several hierarchies.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Group {
    /// The file that lists and accepts members, in each hierarchy.
    pub members: Vec<OsString>,
    /// The file with the `oom_kill` counter.
    pub events: OsString,
}

impl Group {
    /// Moves this single-threaded process, and so its future children, into the group.
    pub fn join(&self) -> io::Result<()> {
        for file in &self.members {
            // The ID 0 stands for the writer.
            fs::write(file, "0")?;
        }
        Ok(())
    }

    /// Kills all members. There are some only if a supervisor was killed.
    pub fn kill(&self) {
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
    pub fn killed_for_memory(&self) -> u64 {
        let events = fs::read_to_string(&self.events).unwrap_or_default();
        match events
            .lines()
            .find_map(|line| line.strip_prefix("oom_kill "))
        {
            Some(count) => count.trim().parse().unwrap_or(0),
            None => 0,
        }
    }
}
