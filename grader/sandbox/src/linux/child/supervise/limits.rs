//! The supervisor's periodic check of a job's limits.

use std::time::{Duration, Instant};
use std::{io, thread};

use nix::poll::PollTimeout;
use nix::unistd::getpid;

use super::Supervisor;
use crate::Profile;
use crate::linux::child::tree::{self, Process};
use crate::linux::child::usage;
use crate::linux::child::wall_clock::MAX_INTERVAL;
use crate::linux::protocol::End;

/// The shortest interval between reads of the CPU time, which cost about a millisecond each.
const MIN_POLL_INTERVAL: Duration = Duration::from_millis(20);

impl Supervisor {
    /// Samples the job's processes if a check is due. Returns the limit that the job has exceeded,
    /// if any.
    pub(super) fn check_limits(&mut self) -> io::Result<Option<End>> {
        if Instant::now() < self.next_poll {
            return Ok(None);
        }

        let mut processes = tree::descendants(getpid().as_raw());
        let unreaped_ticks = processes.iter().map(|process| process.ticks).sum();
        self.sampled_cpu = tree::time(unreaped_ticks) + usage::of_reaped()?.cpu;
        self.clock.sample(&processes, self.sampled_cpu);
        self.schedule_poll();

        // The init process does not count towards the job's tasks and memory.
        if let Some(init) = &self.init {
            processes.retain(|process| process.pid != init.pid().as_raw());
        }
        Ok(self.exceeded_limit(&processes))
    }

    /// Returns a limit that the job has exceeded, if any. The limits are tested in this order: CPU
    /// time, wall-clock time, tasks, memory, and the time for which a process has been stopped.
    ///
    /// `processes` are the job's current processes, and `self` holds the job's latest CPU time and
    /// elapsed time.
    fn exceeded_limit(&self, processes: &[Process]) -> Option<End> {
        let policy = &self.policy;
        let limits = &policy.limits;

        if self.sampled_cpu >= limits.cpu {
            return Some(End::Cpu);
        }
        if self.clock.counted() >= limits.wall {
            return Some(End::Wall);
        }

        let has_task_limit = policy.confined && policy.profile != Profile::Trusted;
        let tasks: u64 = processes.iter().map(|process| process.threads).sum();
        if has_task_limit && tasks > limits.tasks {
            return Some(End::Processes);
        }

        // A control group limits the job's total memory, but rlimits apply to each process. Without
        // a group, the total can grow too large: each child gets the full limit, and a process
        // could fill the extra bytes that the limit includes for thread stacks.
        let can_outgrow_rlimits = policy.children || limits.stacks > 0;
        let must_check_memory = policy.confined && policy.group.is_none() && can_outgrow_rlimits;
        if must_check_memory && total_memory(processes) > limits.max_resident_bytes() {
            return Some(End::Memory);
        }

        // A process has been stopped for so long that it is unlikely to be continued.
        if self.clock.is_suspended() {
            return Some(End::Suspended);
        }
        None
    }

    /// Schedules the next check for the earliest time at which a time limit could be reached.
    pub(super) fn schedule_poll(&mut self) {
        let processors = match thread::available_parallelism() {
            Ok(count) => u32::try_from(count.get()).unwrap_or(1),
            Err(_) => 1,
        };

        let limits = &self.policy.limits;
        // The job uses its CPU time fastest if it runs on every processor.
        let until_cpu_limit = limits.cpu.saturating_sub(self.sampled_cpu) / processors;
        let until_wall_limit = limits.wall.saturating_sub(self.clock.counted());

        let interval = until_cpu_limit.min(until_wall_limit);
        self.next_poll = Instant::now() + interval.clamp(MIN_POLL_INTERVAL, MAX_INTERVAL);
    }

    pub(super) fn until_next_poll(&self) -> PollTimeout {
        let remaining = self.next_poll.saturating_duration_since(Instant::now());
        // The timeout is in whole milliseconds, and must not end before the check is due.
        let rounded_up = remaining + Duration::from_millis(1);
        PollTimeout::try_from(rounded_up).unwrap_or(PollTimeout::MAX)
    }
}

/// Returns the private memory of all `processes`, in bytes.
fn total_memory(processes: &[Process]) -> u64 {
    processes
        .iter()
        .filter_map(|process| tree::private_memory(process.pid))
        .sum()
}
