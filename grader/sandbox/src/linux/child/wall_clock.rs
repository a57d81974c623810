//! Measures a job's elapsed time without the delays that the host causes.
//!
//! Only time spent running or sleeping counts. Time spent stopped, frozen, or waiting for a CPU or
//! a disk does not. The states are sampled, so the result is an estimate.

use std::time::{Duration, Instant};

use super::tree::{self, Process};
use crate::linux::protocol::STOP_TIMEOUT;

/// The longest time between two updates of a job's elapsed time.
pub(super) const MAX_INTERVAL: Duration = Duration::from_millis(250);
/// The longest gap between samples of a job that counts as normal. A longer gap means that the
/// supervisor was paused, perhaps with the whole host.
const MAX_GAP: Duration = Duration::from_secs(1);

/// The elapsed time of one job, without the delays that the host has caused.
pub(super) struct WallClock {
    last_sample: Instant,
    /// The job's CPU time at the last sample.
    cpu_at_last_sample: Duration,
    counted: Duration,
    /// The process that was stopped at the last sample, and for how long that process has been
    /// stopped.
    stopped: Option<(Process, Duration)>,
    has_seen_pause: bool,
}

impl WallClock {
    pub(crate) fn start() -> Self {
        Self {
            last_sample: Instant::now(),
            cpu_at_last_sample: Duration::ZERO,
            counted: Duration::ZERO,
            stopped: None,
            has_seen_pause: false,
        }
    }

    /// Adds the time since the last sample to `self.counted`, the time that counts towards the
    /// job's wall-clock limit. Time in which the job was stopped or waited for a CPU or a disk is
    /// left out. `processes` are the job's current processes, and `cpu` is the job's total CPU
    /// time.
    pub(crate) fn sample(&mut self, processes: &[Process], cpu: Duration) {
        let stopped_now = processes.iter().find(|process| process.is_stopped());

        // A stopped process is a pause of the job. A long gap since the last sample is a pause of
        // the supervisor, which takes the samples.
        let has_long_gap = self.last_sample.elapsed() > MAX_GAP;
        if stopped_now.is_some() || has_long_gap {
            self.has_seen_pause = true;
        }

        // Samples are normally at most `MAX_INTERVAL` apart. The interval is limited so that a
        // pause of the supervisor does not count in full.
        let interval = self.last_sample.elapsed().min(MAX_INTERVAL * 2);
        let is_job_asleep = processes.iter().all(|process| tree::is_asleep(process.pid));
        if is_job_asleep {
            self.counted += interval;
        } else {
            // The job wanted to run, so only the CPU time that it got counts.
            let ran = cpu.saturating_sub(self.cpu_at_last_sample);
            self.counted += ran.min(interval);
        }

        // Track for how long one process has been stopped without interruption. Two `Process`
        // values are equal only if their CPU times are, so the duration restarts at zero if the
        // process ran between the two samples.
        self.stopped = match (stopped_now, self.stopped) {
            (Some(now), Some((before, time))) if *now == before => Some((before, time + interval)),
            (Some(now), _) => Some((*now, Duration::ZERO)),
            (None, _) => None,
        };

        self.last_sample = Instant::now();
        self.cpu_at_last_sample = cpu;
    }

    /// Returns the time that counts towards the wall-clock limit.
    pub(crate) fn counted(&self) -> Duration {
        self.counted
    }

    /// Returns whether a process has been stopped for so long that it is unlikely to be continued.
    pub(crate) fn is_suspended(&self) -> bool {
        self.stopped.is_some_and(|(_, time)| time >= STOP_TIMEOUT)
    }

    /// Returns whether a process of the job, or the supervisor, was ever seen to be paused.
    pub(crate) fn was_paused(&self) -> bool {
        self.has_seen_pause || self.last_sample.elapsed() > MAX_GAP
    }
}
