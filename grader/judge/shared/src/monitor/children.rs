//! Finds the processes that a monitored process has started.
//!
//! The monitored process leads a process group, which the sandbox lets no descendant leave. Finding
//! its members means listing all processes of the host, so this is rarely done while there are
//! none.

use std::fs;
use std::time::{Duration, Instant};

use nix::unistd::{Pid, SysconfVar, getpgid, sysconf};

/// The interval between searches for child processes, as long as no child has been seen.
const SEARCH_INTERVAL: Duration = Duration::from_millis(100);

/// The descendants of a monitored process, which are the other members of the process group that it
/// leads.
#[derive(Debug)]
pub(super) struct Children {
    leader: u32,
    /// The process IDs of the runner's children, in ascending order.
    pub pids: Vec<u32>,
    /// The CPU time of the children, plus the CPU time of the ended processes that any member of
    /// the process group has waited for.
    pub cpu: Duration,
    /// The time of the last search, if that search found no children and no CPU time of ended
    /// children. The next search then waits for `SEARCH_INTERVAL`.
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

    /// Updates the list of children and their CPU time, unless a recent search found no children.
    pub fn update(&mut self) {
        let were_just_absent = self
            .absent_at
            .is_some_and(|time| time.elapsed() < SEARCH_INTERVAL);
        if !were_just_absent {
            self.search();
        }
    }

    /// Updates the list of children and their CPU time. Returns whether the children are the same
    /// as at the previous search.
    pub fn search(&mut self) -> bool {
        let pids = list_other_members(self.leader);

        // Parents are read first, so that a child that is reaped meanwhile does not count twice.
        let mut total_ticks = Ticks::read(self.leader).map_or(0, |ticks| ticks.reaped);
        for &pid in &pids {
            if let Some(ticks) = Ticks::read(pid) {
                total_ticks += ticks.own + ticks.reaped;
            }
        }
        let ticks_per_second = sysconf(SysconfVar::CLK_TCK).ok().flatten().unwrap_or(100);
        self.cpu = Duration::from_secs(total_ticks) / ticks_per_second as u32;

        let are_absent = pids.is_empty() && total_ticks == 0;
        self.absent_at = are_absent.then(Instant::now);

        let are_unchanged = pids == self.pids;
        self.pids = pids;
        are_unchanged
    }
}

/// Returns the IDs of the processes in the group of `leader`, apart from the leader itself.
fn list_other_members(leader: u32) -> Vec<u32> {
    let Ok(entries) = fs::read_dir("/proc") else {
        return Vec::new();
    };
    let group = Pid::from_raw(leader.cast_signed());

    let mut members = Vec::new();
    for entry in entries.flatten() {
        let Ok(pid) = entry.file_name().to_string_lossy().parse::<u32>() else {
            continue;
        };
        let process = Pid::from_raw(pid.cast_signed());
        if pid != leader && getpgid(Some(process)) == Ok(group) {
            members.push(pid);
        }
    }
    members
}

/// The CPU time of a process, in clock ticks.
struct Ticks {
    own: u64,
    /// The CPU time of the ended children that the process has waited for.
    reaped: u64,
}

impl Ticks {
    /// Reads the fields `utime`, `stime`, `cutime` and `cstime` of `proc_pid_stat(5)`.
    fn read(pid: u32) -> Option<Self> {
        let bytes = fs::read(format!("/proc/{pid}/stat")).ok()?;
        let stat = String::from_utf8_lossy(&bytes);

        // The name may itself contain spaces and parentheses. `utime` is the 12th field after it.
        let after_name = stat.rsplit(')').next()?;
        let mut fields = after_name.split_whitespace().skip(11);
        let user: u64 = fields.next()?.parse().ok()?;
        let system: u64 = fields.next()?.parse().ok()?;
        let reaped_user: u64 = fields.next()?.parse().ok()?;
        let reaped_system: u64 = fields.next()?.parse().ok()?;

        Some(Self {
            own: user + system,
            reaped: reaped_user + reaped_system,
        })
    }
}
