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

        // Remember any pause. `was_paused` covers the earlier ones, and a gap since the last sample
        // that is so long that the supervisor itself must have been paused.
        self.paused = self.was_paused() || stopped.is_some();

        // Samples are normally at most `MAX_INTERVAL` apart. A much longer gap is a pause of the
        // supervisor, and must not count in full.
        let passed = self.sampled.elapsed().min(MAX_INTERVAL * 2);
        let is_job_asleep = processes.iter().all(|process| tree::is_asleep(process.pid));
        if is_job_asleep {
            self.counted += passed;
        } else {
            // The job wanted to run, so only the CPU time that it got counts.
            let ran = cpu.saturating_sub(self.cpu);
            self.counted += ran.min(passed);
        }

        // Track for how long one process has been stopped without interruption. The comparison
        // includes its CPU time, so the duration restarts if it ran between the two samples.
        self.stopped = match (stopped, self.stopped) {
            (Some(now), Some((before, time))) if *now == before => Some((before, time + passed)),
            (Some(now), _) => Some((*now, Duration::ZERO)),
            (None, _) => None,
        };

        self.sampled = Instant::now();
        self.cpu = cpu;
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
