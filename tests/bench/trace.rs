//! A sandbox wrapper that records the time spent in each kind of job.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use sandbox::{Job, Launcher, Layer, Outcome, Profile, Sandbox, SandboxError};
use serde::{Deserialize, Serialize};

/// Delegates to another sandbox and sums the job times.
pub struct Traced<S> {
    inner: S,
    record: Mutex<Record>,
}

#[derive(Default)]
struct Record {
    split: Split,
    /// When each job ran.
    runs: Vec<(Instant, Instant)>,
}

/// The time breakdown of one grading, in seconds.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub struct Split {
    /// Compilers, the linkers they started included.
    pub compile: Share,
    /// Public checks.
    pub public: Share,
    /// Judges with the runners they talked to.
    pub judge: Share,
    /// Overhead of starting, supervising and cleaning up jobs.
    pub sandbox: f64,
    /// Time during which at least one job was running.
    pub busy: f64,
    /// Total elapsed time.
    pub whole: f64,
    /// Time to load the course and locate the toolchain.
    pub startup: f64,
}

/// The jobs of one kind.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub struct Share {
    /// The number of jobs.
    pub jobs: u32,
    /// Total elapsed time.
    pub wall: f64,
    /// Total CPU time.
    pub cpu: f64,
}

impl Split {
    /// Returns the time spent neither compiling nor running checks.
    pub fn overhead(&self) -> f64 {
        self.whole - self.busy
    }
}

impl<S> Traced<S> {
    /// Wraps `inner`.
    pub fn new(inner: S) -> Self {
        Self {
            inner,
            record: Mutex::default(),
        }
    }

    /// Returns the recorded times.
    pub fn split(&self) -> Split {
        let record = self.record();
        let mut runs = record.runs.clone();
        runs.sort();
        let mut busy = Duration::ZERO;
        let mut until = None;
        for (start, end) in runs {
            let start = until.map_or(start, |until| start.max(until));
            busy += end.saturating_duration_since(start);
            until = Some(end.max(start));
        }
        Split {
            busy: busy.as_secs_f64(),
            ..record.split
        }
    }

    fn record(&self) -> MutexGuard<'_, Record> {
        self.record.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<S: Sandbox> Sandbox for Traced<S> {
    fn run(&self, job: &Job) -> Result<Outcome, SandboxError> {
        let started = Instant::now();
        let outcome = self.inner.run(job)?;
        let ended = Instant::now();
        let waited = ended - started;
        let mut record = self.record();
        record.runs.push((started.max(ended - outcome.wall), ended));
        let split = &mut record.split;
        split.sandbox += waited.saturating_sub(outcome.wall).as_secs_f64();
        let share = match job.profile {
            Profile::Compile => &mut split.compile,
            Profile::Run => &mut split.public,
            Profile::Trusted => &mut split.judge,
        };
        share.jobs += 1;
        share.wall += outcome.wall.as_secs_f64();
        share.cpu += outcome.cpu.as_secs_f64();
        Ok(outcome)
    }

    fn launcher(&self, job: &Job) -> Result<Launcher, SandboxError> {
        let started = Instant::now();
        let launcher = self.inner.launcher(job);
        self.record().split.sandbox += started.elapsed().as_secs_f64();
        launcher
    }

    fn has_loopback(&self) -> bool {
        self.inner.has_loopback()
    }

    fn layers(&self) -> &[Layer] {
        self.inner.layers()
    }
}
