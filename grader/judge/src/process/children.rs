//! Finds the processes that a monitored process has started.
//!
//! The monitored process leads a process group, which the sandbox lets no descendant leave. Finding
//! its members means listing all processes of the host, so this is rarely done while there are none.

use std::fs;
use std::time::{Duration, Instant};

use nix::unistd::{Pid, SysconfVar, getpgid, sysconf};

/// The interval between searches while no child has been seen.
const SEARCH_INTERVAL: Duration = Duration::from_millis(100);

/// The other members of a process group.
#[derive(Debug)]
pub(super) struct Children {
    leader: u32,
    /// Their process IDs, in ascending order.
    pub pids: Vec<u32>,
    /// Their CPU time, and that of the children that any member has waited for.
    pub cpu: Duration,
    /// The time of the last search, if it found no sign of children.
    absent_at: Option<Instant>,
}

impl Children {
    pub fn new(leader: u32) -> Self {
        Self {
            leader,
            pids: Vec::new(),
            cpu: Duration::ZERO,
            absent_at: None,
        }
    }

    /// Searches again, unless a recent search found nothing.
    pub fn update(&mut self) {
        if self
            .absent_at
            .is_none_or(|time| time.elapsed() >= SEARCH_INTERVAL)
        {
            self.search();
        }
    }

    /// Searches again, and returns whether the members are still the same.
    pub fn search(&mut self) -> bool {
        let id = |pid: u32| Pid::from_raw(pid.cast_signed());
        let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
        let pids: Vec<u32> = entries
            .filter_map(|entry| entry.file_name().to_str()?.parse().ok())
            .filter(|pid| *pid != self.leader && getpgid(Some(id(*pid))) == Ok(id(self.leader)))
            .collect();
        // Parents are read first, so that a child that is reaped meanwhile does not count twice.
        let mut total = ticks(self.leader).map_or(0, |(_, reaped)| reaped);
        for (own, reaped) in pids.iter().filter_map(|pid| ticks(*pid)) {
            total += own + reaped;
        }
        let per_second = sysconf(SysconfVar::CLK_TCK).ok().flatten().unwrap_or(100);
        self.cpu = Duration::from_secs(total) / per_second as u32;
        self.absent_at = (pids.is_empty() && total == 0).then(Instant::now);
        std::mem::replace(&mut self.pids, pids) == self.pids
    }
}

/// Returns the CPU time of a process and of its reaped children, in ticks (`proc_pid_stat(5)`).
fn ticks(pid: u32) -> Option<(u64, u64)> {
    let stat = fs::read(format!("/proc/{pid}/stat")).ok()?;
    let stat = String::from_utf8_lossy(&stat);
    let mut fields = stat.rsplit(')').next()?.split_whitespace().skip(11);
    let mut next = || fields.next()?.parse::<u64>().ok();
    Some((next()? + next()?, next()? + next()?))
}
