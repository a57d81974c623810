//! Monitors a process and its children for deadlocks and timeouts, whatever the host's load.
//!
//! On a loaded host a process may wait for a CPU or a disk longer than it runs, and it can be
//! stopped from outside. Only the time that it spends running or sleeping counts against it.

use std::fs;
use std::time::{Duration, Instant};

use nix::time::{ClockId, clock_getcpuclockid, clock_gettime};
use nix::unistd::Pid;

use crate::timeouts::{Hang, PeakTime, Timeouts, millis};
use children::Children;
use deadlock::Detector;

mod children;
mod deadlock;

/// The interval at which [`Wait::poll`] should be called.
pub const POLL_INTERVAL: Duration = Duration::from_millis(5);
/// The interval to which [`Wait::interval`] grows.
const MAX_POLL_INTERVAL: Duration = Duration::from_millis(25);
/// The most that one poll adds to the waiting time, in case the monitor itself was stalled.
const MAX_POLL_GAP: Duration = Duration::from_millis(40);

/// Reads the CPU clock and thread states of a process that has not been reaped.
#[derive(Debug, Clone, Copy)]
pub struct Monitor {
    pid: u32,
    clock: Option<ClockId>,
    spawned: Instant,
}

impl Monitor {
    /// Monitors the process `pid`, which started no earlier than `spawned`. A [`Wait`] also covers
    /// the process group that it leads.
    pub fn new(pid: u32, spawned: Instant) -> Self {
        let clock = clock_getcpuclockid(Pid::from_raw(pid.cast_signed())).ok();
        Self {
            pid,
            clock,
            spawned,
        }
    }

    /// Returns the CPU time used by all threads.
    pub fn cpu(&self) -> Duration {
        let now = self.clock.and_then(|clock| clock_gettime(clock).ok());
        now.map(Duration::from).unwrap_or_default()
    }

    /// Returns the number of threads.
    pub fn threads(self) -> usize {
        fs::read_dir(format!("/proc/{}/task", self.pid)).map_or(0, Iterator::count)
    }

    /// Starts monitoring the process for one wait, whose time limits are `timeouts`. These may be
    /// shorter than the `full` limits. A timer that expires within the `full` limits always rules
    /// out a deadlock.
    pub fn wait(self, timeouts: Timeouts, full: Timeouts) -> Wait {
        Wait {
            monitor: self,
            timeouts,
            horizon: Duration::from_millis(full.idle_ms),
            children: Children::new(self.pid),
            detector: Detector::default(),
            initial_cpu: None,
            waited: Duration::ZERO,
            polled: Instant::now(),
            cpu: Duration::ZERO,
            has_sleeping_thread: false,
        }
    }
}

/// Returns whether any thread is running, stopped, or waiting for a CPU or a disk.
fn is_awake(pid: u32) -> bool {
    let Ok(tasks) = fs::read_dir(format!("/proc/{pid}/task")) else {
        return false;
    };

    for task in tasks.flatten() {
        let stat = fs::read_to_string(task.path().join("stat")).unwrap_or_default();
        // The state follows the thread name, which may itself contain parentheses.
        let after_name = stat.rsplit(')').next().unwrap_or_default();
        if after_name.trim_start().starts_with(['R', 'D', 'T', 't']) {
            return true;
        }
    }
    false
}

/// The state of monitoring a process for hangs while one reply is awaited.
#[derive(Debug)]
pub struct Wait {
    monitor: Monitor,
    timeouts: Timeouts,
    /// A timer that expires within this time rules out a deadlock.
    horizon: Duration,
    children: Children,
    detector: Detector,
    /// The CPU time at the first poll. Prompt replies need no poll at all.
    initial_cpu: Option<Duration>,
    waited: Duration,
    /// The time of the last poll.
    polled: Instant,
    /// The CPU time at the last poll.
    cpu: Duration,
    has_sleeping_thread: bool,
}

impl Wait {
    /// Returns the time that the process has spent running or sleeping during this wait.
    pub fn waited(&self) -> Duration {
        self.waited
    }

    /// Returns whether a thread was in `thread::sleep` when all threads were last seen blocked.
    /// The answer is meaningful once [`Self::poll`] has found a hang.
    pub fn has_sleeping_thread(&self) -> bool {
        self.has_sleeping_thread
    }

    /// Returns the time that has counted against the timeouts, up to the last poll.
    pub fn used(&self) -> PeakTime {
        let cpu = self
            .cpu
            .saturating_sub(self.initial_cpu.unwrap_or_default());
        PeakTime {
            cpu_ms: millis(cpu),
            asleep_ms: millis(self.waited.saturating_sub(cpu)),
        }
    }

    /// Returns the ID of the monitored process, followed by the IDs of the children that it had at
    /// the last poll.
    pub fn pids(&self) -> Vec<u32> {
        [&[self.monitor.pid], self.children.pids.as_slice()].concat()
    }

    /// Returns the time between polls. It grows during a long wait, because each poll reads several
    /// files per thread.
    pub fn interval(&self) -> Duration {
        // `poll(2)` counts whole milliseconds, and must not return before the next poll is due.
        Duration::from_millis(self.waited.as_millis() as u64 / 4)
            .clamp(POLL_INTERVAL, MAX_POLL_INTERVAL)
    }

    /// Returns whether it is time to inspect the process again.
    pub fn is_due(&self) -> bool {
        self.polled.elapsed() >= self.interval()
    }

    /// Inspects the monitored process and its children. Returns the kind of hang if they hang, and
    /// `None` otherwise. Call this regularly while waiting for the process.
    ///
    /// The hang is `Busy` if the processes have exceeded the limit on CPU time, and `Idle` if the
    /// wait has exceeded the limit on elapsed time.
    pub fn poll(&mut self) -> Option<Hang> {
        // The real time is capped, in case the monitor itself was stalled.
        let own_cpu = self.monitor.cpu();
        self.children.update();
        let cpu = own_cpu + self.children.cpu;
        let cpu_time = cpu.saturating_sub(self.cpu);
        let real_time = self.polled.elapsed().min(MAX_POLL_GAP);
        self.cpu = cpu;
        self.polled = Instant::now();

        // The first poll only records the CPU time from which the limit is counted.
        let Some(initial_cpu) = self.initial_cpu else {
            self.initial_cpu = Some(cpu);
            return None;
        };

        // While all processes sleep, real time counts as waiting. If one is awake, it may have been
        // waiting for a CPU or a disk, so only the time that it really ran counts.
        let pids = self.pids();
        let is_asleep = !pids.iter().copied().any(is_awake);
        self.waited += if is_asleep {
            real_time
        } else {
            cpu_time.min(real_time)
        };

        // Most waits end early, and need no look at the system calls.
        let is_deadlocked = is_asleep && cpu_time.is_zero() && self.is_deadlocked(&pids);
        let is_late = self.waited > Duration::from_millis(self.timeouts.idle_ms / 2);
        if (is_deadlocked || (is_asleep && is_late))
            && let Some(is_found) = deadlock::has_sleeping_thread(&pids)
        {
            self.has_sleeping_thread = is_found;
        }

        if is_deadlocked {
            Some(Hang::Deadlock)
        } else if cpu.saturating_sub(initial_cpu) > Duration::from_millis(self.timeouts.cpu_ms) {
            Some(Hang::Busy)
        } else if self.waited > Duration::from_millis(self.timeouts.idle_ms) {
            Some(Hang::Idle)
        } else {
            None
        }
    }

    /// Returns whether the processes `pids` are deadlocked, and no process has joined or left their
    /// process group meanwhile.
    fn is_deadlocked(&mut self, pids: &[u32]) -> bool {
        let age = self.monitor.spawned.elapsed();
        self.detector.is_deadlocked(pids, self.horizon, age) && self.children.search()
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::process::CommandExt;
    use std::process::{Command, Stdio};

    use super::*;

    /// Runs a shell script until it exits or hangs.
    fn monitor(script: &str, idle_ms: u64) -> Option<Hang> {
        let timeouts = Timeouts {
            cpu_ms: 100,
            idle_ms,
        };
        let spawned = Instant::now();
        let mut child = Command::new("sh")
            .args(["-c", script])
            .stdin(Stdio::piped())
            .process_group(0)
            .spawn()
            .unwrap();

        let mut wait = Monitor::new(child.id(), spawned).wait(timeouts, timeouts);
        let mut hang = None;
        while hang.is_none() && child.try_wait().unwrap().is_none() {
            std::thread::sleep(POLL_INTERVAL);
            hang = wait.poll();
        }
        if hang.is_some() {
            nix::sys::signal::killpg(
                Pid::from_raw(child.id().cast_signed()),
                nix::sys::signal::SIGKILL,
            )
            .unwrap();
        }
        child.wait().unwrap();
        hang
    }

    #[test]
    fn a_sleep_is_a_deadlock_only_if_it_outlasts_the_limit() {
        assert_eq!(monitor("exec sleep 1", 60_000), None);
        assert_eq!(monitor("exec sleep 3600", 60_000), Some(Hang::Deadlock));
    }

    #[test]
    fn waiting_for_input_is_not_a_deadlock() {
        assert_eq!(monitor("read line", 300), Some(Hang::Idle));
    }

    #[test]
    fn time_spent_stopped_does_not_count() {
        let script = "(until grep -q stopped /proc/$$/status; do sleep 0.1; done; sleep 1; kill -CONT $$) & kill -STOP $$";
        assert_eq!(monitor(script, 300), None);
    }

    #[test]
    fn waiting_for_a_child_is_a_deadlock_only_if_the_child_is_blocked() {
        assert_eq!(
            monitor("sleep 1 & exec sleep 3600", 60_000),
            Some(Hang::Deadlock)
        );
        assert_eq!(monitor("sleep 3600 | cat", 60_000), Some(Hang::Deadlock));
        assert_eq!(monitor("sleep 1 | cat", 60_000), None);
        assert_eq!(
            monitor("(sleep 1; kill $$) & exec sleep 3600", 60_000),
            None
        );
    }

    #[test]
    fn children_count_towards_the_cpu_limit() {
        assert_eq!(
            monitor("while :; do :; done & wait", 600_000),
            Some(Hang::Busy)
        );
        let short_lived = "while :; do (i=0; while [ $i -lt 9000 ]; do i=$((i+1)); done); done";
        assert_eq!(monitor(short_lived, 600_000), Some(Hang::Busy));
    }

    #[test]
    fn a_loop_exceeds_the_cpu_limit() {
        assert_eq!(monitor("while :; do :; done", 600_000), Some(Hang::Busy));
    }
}
