//! Lists and reaps the descendants of a process.

use std::collections::{HashMap, HashSet};
use std::fs;
use std::path::Path;
use std::time::Duration;

use nix::errno::Errno;
use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use nix::unistd::{SysconfVar, sysconf};
use procfs::FromRead;
use procfs::process::{Stat, StatFlags};

use super::descriptors::number_of;

/// One process, as `/proc/PID/stat` describes it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Process {
    pub(crate) pid: i32,
    pub(crate) parent: i32,
    /// The CPU time in clock ticks of the process and of the children that it has waited for.
    pub(crate) ticks: u64,
    /// The number of threads.
    pub(crate) threads: u64,
    /// The state of the process's main thread, as in `proc_pid_stat(5)`.
    pub(crate) state: char,
}

impl Process {
    /// Returns false for a zombie.
    pub(crate) fn is_alive(&self) -> bool {
        !matches!(self.state, 'Z' | 'X')
    }

    /// Returns whether a signal or a debugger has stopped the process.
    pub(crate) fn is_stopped(&self) -> bool {
        matches!(self.state, 'T' | 't')
    }
}

/// Returns whether no thread of `pid` is runnable, stopped or waiting for a disk.
pub(super) fn is_asleep(pid: i32) -> bool {
    let Ok(threads) = fs::read_dir(format!("/proc/{pid}/task")) else {
        return true;
    };

    for entry in threads.flatten() {
        let Some(thread) = read_stat(entry.path().join("stat")) else {
            continue;
        };
        if thread.is_alive() && thread.state != 'S' {
            return false;
        }
    }
    true
}

/// Returns the private memory that a process occupies, in bytes. Returns `None` for a process that
/// has not executed a program since it was forked, because that process may share its parent's
/// memory.
pub(super) fn private_memory(pid: i32) -> Option<u64> {
    let process = procfs::process::Process::new(pid).ok()?;
    let is_copy = process.stat().ok()?.flags & StatFlags::PF_FORKNOEXEC.bits() != 0;
    let pages = process.statm().ok()?;
    if is_copy {
        return None;
    }

    let private_pages = pages.resident.saturating_sub(pages.shared);
    Some(private_pages * constant(SysconfVar::PAGE_SIZE))
}

/// Returns the descendants of `root`. The list is complete if `root` is a subreaper and no process
/// forks meanwhile.
pub(super) fn descendants(root: i32) -> Vec<Process> {
    let Ok(entries) = fs::read_dir("/proc") else {
        return Vec::new();
    };

    let mut all = Vec::new();
    for pid in entries.filter_map(number_of) {
        if let Some(process) = read_stat(format!("/proc/{pid}/stat")) {
            all.push(process);
        }
    }
    below(root, &all)
}

/// Returns the descendants of the process `root` among `all`. Process IDs may be reused while `all`
/// is read, so the parent links may form a cycle.
fn below(root: i32, all: &[Process]) -> Vec<Process> {
    let mut children: HashMap<i32, Vec<Process>> = HashMap::new();
    for process in all {
        children.entry(process.parent).or_default().push(*process);
    }

    let mut descendants = Vec::new();
    let mut seen = HashSet::from([root]);
    let mut unvisited = vec![root];
    while let Some(parent) = unvisited.pop() {
        for child in children.remove(&parent).unwrap_or_default() {
            if seen.insert(child.pid) {
                unvisited.push(child.pid);
                descendants.push(child);
            }
        }
    }
    descendants
}

/// Reads the `stat` file of a process or thread. Returns `None` if the process or thread has
/// vanished.
fn read_stat(path: impl AsRef<Path>) -> Option<Process> {
    parse(&fs::read(path).ok()?)
}

/// Parses the contents of `/proc/<pid>/stat`.
fn parse(line: &[u8]) -> Option<Process> {
    let stat = Stat::from_read(line).ok()?;
    Some(Process {
        pid: stat.pid,
        parent: stat.ppid,
        ticks: (stat.utime + stat.stime).saturating_add_signed(stat.cutime + stat.cstime),
        threads: stat.num_threads.unsigned_abs(),
        state: stat.state,
    })
}

/// Converts clock ticks to a duration.
pub(super) fn time(ticks: u64) -> Duration {
    let nanoseconds_per_tick = 1_000_000_000 / constant(SysconfVar::CLK_TCK);
    Duration::from_nanos(ticks.saturating_mul(nanoseconds_per_tick))
}

/// Returns a system constant, such as the page size, from `sysconf`. The crate `procfs` is not
/// used, because before Linux 6.4 it reads such constants from `/proc/self/auxv`, which a
/// supervisor cannot open since it is not dumpable.
fn constant(name: SysconfVar) -> u64 {
    let value = sysconf(name).ok().flatten();
    value.expect("every Linux has this constant").unsigned_abs()
}

/// Reaps the children that have exited. Returns true if no child is left.
pub(super) fn reap() -> bool {
    loop {
        match waitpid(None, Some(WaitPidFlag::WNOHANG)) {
            Ok(WaitStatus::StillAlive) => return false,
            Err(Errno::ECHILD) => return true,
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hostile_name_does_not_shift_the_fields() {
        let line = b"42 (x) R 1 1 1 (y) S 7 42 42 0 -1 4194560 100 0 0 0 11 22 33 44 20 0 5 0 900 1 1 0 0 0 0 0 0 0 0 0 0 0 0 0";
        assert_eq!(
            parse(line),
            Some(Process {
                pid: 42,
                parent: 7,
                ticks: 110,
                threads: 5,
                state: 'S'
            })
        );
    }

    #[test]
    fn zombies_are_marked_and_malformed_lines_are_skipped() {
        let dead =
            parse(b"42 (x) Z 7 42 42 0 -1 4194560 100 0 0 0 11 22 33 44 20 0 5 0 900 1 1 0 0 0 0 0 0 0 0 0 0 0 0 0");
        assert!(!dead.unwrap().is_alive());
        assert_eq!(parse(b"42 (x) S 7"), None);
        assert_eq!(parse(b""), None);
    }

    #[test]
    fn descendants_follow_parents_and_survive_cycles() {
        let process = |pid, parent| Process {
            pid,
            parent,
            ticks: 0,
            threads: 1,
            state: 'S',
        };
        let all = [
            process(2, 1),
            process(3, 2),
            process(4, 3),
            process(5, 1),
            process(6, 7),
            process(7, 6),
        ];
        let mut found: Vec<i32> = below(2, &all).iter().map(|process| process.pid).collect();
        found.sort_unstable();
        assert_eq!(found, [3, 4]);
        assert_eq!(below(6, &all).len(), 1);
    }
}
