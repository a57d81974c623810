//! Measures a job's elapsed time without the delays that the host causes.
//!
//! Only time spent running or sleeping counts. Time spent stopped, frozen, or waiting for a CPU or
//! a disk does not. The states are sampled, so the result is an estimate.

use std::time::{Duration, Instant};

use super::tree::{self, Process};
use crate::linux::protocol::STOP_TIMEOUT;

/// The longest interval between samples.
pub(super) const MAX_INTERVAL: Duration = Duration::from_millis(250);
/// A longer gap between samples means that the supervisor was paused, perhaps with the whole host.
const MAX_GAP: Duration = Duration::from_secs(1);

/// The time account of one job.
pub(super) struct WallClock {
    sampled: Instant,
    /// The job's CPU time at the last sample.
    cpu: Duration,
    counted: Duration,
    /// The process that was stopped at the last sample, and for how long it has been.
    stopped: Option<(Process, Duration)>,
    paused: bool,
}

impl WallClock {
    pub fn start() -> Self {
        Self {
            sampled: Instant::now(),
            cpu: Duration::ZERO,
            counted: Duration::ZERO,
            stopped: None,
            paused: false,
        }
    }

    /// Accounts for the time since the last sample. `cpu` is the job's total CPU time.
    pub fn sample(&mut self, processes: &[Process], cpu: Duration) {
        let stopped = processes.iter().find(|process| process.is_stopped());
        self.paused = self.was_paused() || stopped.is_some();
        let passed = self.sampled.elapsed().min(MAX_INTERVAL * 2);
        self.counted += if processes.iter().all(|process| tree::is_asleep(process.pid)) {
            passed
        } else {
            cpu.saturating_sub(self.cpu).min(passed)
        };
        // A process that ran between two samples differs in its CPU time.
        self.stopped = stopped.map(|now| match self.stopped {
            Some((before, time)) if before == *now => (before, time + passed),
            _ => (*now, Duration::ZERO),
        });
        (self.sampled, self.cpu) = (Instant::now(), cpu);
    }

    /// Returns the time that counts towards the wall-clock limit.
    pub fn counted(&self) -> Duration {
        self.counted
    }

    /// Returns whether a process has been stopped for so long that it is unlikely to be continued.
    pub fn is_suspended(&self) -> bool {
        self.stopped.is_some_and(|(_, time)| time >= STOP_TIMEOUT)
    }

    /// Returns whether a process of the job, or the supervisor, was ever seen to be paused.
    pub fn was_paused(&self) -> bool {
        self.paused || self.sampled.elapsed() > MAX_GAP
    }
}
