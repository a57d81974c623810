//! The scheduler: runs the blocking jobs of all submissions on one tokio runtime.
//!
//! Callers express concurrency with ordinary futures and submit blocking work to a [`Queue`].
//!
//! - A job starts once it has a slot. The host has one slot per CPU, shared by all graders.
//!   The slots of a suspended grader are used by the others.
//! - Older queues go first, so exercises are finished one by one instead of all at the end.
//! - A check whose processes are all asleep gives up its slot until they wake up.
//! - A job can [run two parts at once](try_join) if no other job wants the second slot.
//! - Dropping the future of a job cancels the job and kills its processes.
//!
//! A job starts and reaps its processes on one thread. This is required: Linux sends the
//! parent-death signal when the spawning *thread* exits.

use std::any::Any;
use std::collections::BTreeMap;
use std::num::NonZero;
use std::panic::resume_unwind;
use std::pin::Pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, LazyLock, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use tokio::runtime::{Builder, Runtime};

use moulinette_model::repetition::Repetition;

mod activity;
mod current;
mod dispatch;
mod join;
mod slots;
#[cfg(test)]
mod tests;

use current::CurrentJob;
pub use current::{ScheduledSandbox, is_cancelled, on_cancel};
use dispatch::{Dispatcher, Slot};
pub use join::try_join;
pub use slots::HostSlots;

/// How long [`Scheduler::drain`] waits for cancelled jobs.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(10);

static RUNTIME: LazyLock<Runtime> = LazyLock::new(|| {
    Builder::new_multi_thread()
        .worker_threads(1)
        // proc-macro2 stores spans per thread; short-lived threads free them.
        .thread_keep_alive(Duration::ZERO)
        .enable_all()
        .build()
        .expect("failed to start the tokio runtime")
});

/// Runs a future to completion on the scheduler's runtime. Must not be called from async code.
pub fn block_on<T>(future: impl Future<Output = T>) -> T {
    // With `dyn`, tokio's executor is compiled once, and not for each caller.
    let mut output = None;
    let future = Box::pin(future);
    let task: Pin<Box<dyn Future<Output = ()>>> = Box::pin(async { output = Some(future.await) });
    RUNTIME.block_on(task);
    output.expect("the task has finished")
}

/// Returns the number of CPUs that this process may use, given its affinity and cgroup quota.
pub fn available_cpus() -> usize {
    std::thread::available_parallelism().map_or(1, NonZero::get)
}

/// The kind of work that a job does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    /// Reading a submission.
    Load,
    /// Applying the policy.
    Policy,
    /// Validating or building the kit.
    Kit,
    /// Compiling.
    Build,
    /// Running public and hidden checks. Only these jobs give up their slot while they sleep.
    Checks,
    /// Measuring performance budgets.
    Budgets,
}

impl Phase {
    /// Returns the name used in progress messages and in the scorecard's `stages_ms`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Load => "load",
            Self::Policy => "policy",
            Self::Kit => "kit",
            Self::Build => "build",
            Self::Checks => "checks",
            Self::Budgets => "budgets",
        }
    }
}

/// The scheduler, which limits how many jobs run at once. A process needs only one scheduler.
#[derive(Debug)]
pub struct Scheduler {
    dispatcher: Arc<Dispatcher>,
    queues: AtomicU64,
}

impl Scheduler {
    /// Creates a scheduler that holds at most `jobs` slots at a time (default: one per CPU).
    pub fn new(jobs: Option<usize>, slots: HostSlots) -> Self {
        let jobs = jobs.unwrap_or_else(available_cpus).max(1);
        Self {
            dispatcher: Dispatcher::new(jobs, slots),
            queues: AtomicU64::new(0),
        }
    }

    /// Returns the maximum number of slots held at a time.
    pub fn jobs(&self) -> usize {
        self.dispatcher.jobs
    }

    /// Creates a queue for jobs, with a lower priority than all queues that were created earlier.
    pub fn queue(&self) -> Queue {
        Queue {
            dispatcher: Arc::clone(&self.dispatcher),
            rank: self.queues.fetch_add(1, Ordering::Relaxed),
            started: Arc::default(),
            stages_ms: Arc::default(),
            build_repetitions: Arc::default(),
        }
    }

    /// Waits until cancelled jobs have removed their processes and files. Call this before the
    /// process exits.
    pub async fn drain(&self) {
        let started = Instant::now();
        while self.dispatcher.has_running_jobs() && started.elapsed() < DRAIN_TIMEOUT {
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    }
}

/// A group of jobs that have the same priority, and whose times are added up. These are usually the
/// jobs of one exercise of one submission.
#[derive(Debug, Clone)]
pub struct Queue {
    dispatcher: Arc<Dispatcher>,
    rank: u64,
    started: Arc<OnceLock<Instant>>,
    stages_ms: Arc<Mutex<BTreeMap<&'static str, f64>>>,
    build_repetitions: Arc<Mutex<Vec<Repetition>>>,
}

impl Queue {
    /// Waits for a job slot, then runs `work` on a blocking thread. The time that `work` takes is
    /// added to the total of `phase`.
    pub async fn run<T: Send + 'static>(
        &self,
        phase: Phase,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> T {
        let slot = self.dispatcher.acquire(Some(self.rank)).await;
        let job = CurrentJob::new(&self.dispatcher);

        // The slot is released when the work is done.
        tokio::select! {
            biased;
            result = self.execute(phase, job.clone(), work) => result,
            never = self.hold_until_dropped(slot, phase, &job) => never,
        }
    }

    /// Runs `work` at once, without a slot. This is meant for cargo, which schedules its own jobs,
    /// and for reading files.
    pub async fn run_now<T: Send + 'static>(
        &self,
        phase: Phase,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> T {
        let job = CurrentJob::new(&self.dispatcher);
        self.execute(phase, job, work).await
    }

    /// Returns the milliseconds since the first job started.
    pub fn elapsed_ms(&self) -> f64 {
        match self.started.get() {
            Some(started) => milliseconds_since(*started),
            None => 0.0,
        }
    }

    /// Returns the wall time of finished jobs in milliseconds, summed by phase.
    pub fn stages_ms(&self) -> BTreeMap<&'static str, f64> {
        lock(&self.stages_ms).clone()
    }

    /// Notes that a job had to repeat a compiler call.
    pub fn add_build_repetition(&self, repetition: Repetition) {
        lock(&self.build_repetitions).push(repetition);
    }

    /// Returns the repetitions that [`Self::add_build_repetition`] has noted.
    pub fn build_repetitions(&self) -> Vec<Repetition> {
        lock(&self.build_repetitions).clone()
    }

    /// Runs `work` as `job` on a blocking thread, and adds the time that it takes to the total of
    /// `phase`. Dropping the future cancels `job`.
    async fn execute<T: Send + 'static>(
        &self,
        phase: Phase,
        job: CurrentJob,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> T {
        let _cancel_on_drop = job.cancel.clone().drop_guard();
        let running = self.dispatcher.count_running();
        let started = Instant::now();
        self.started.get_or_init(|| started);

        // `running` is dropped after the result, so `drain` also waits for an unused result's
        // files. With `dyn`, tokio's task is compiled once, and not for each caller.
        let task: Box<dyn FnOnce() -> (Box<dyn Any + Send>, _) + Send> =
            Box::new(move || (Box::new(job.enter(work)), running));
        let (result, _running) = match RUNTIME.spawn_blocking(task).await {
            Ok(finished) => finished,
            Err(error) => resume_unwind(error.into_panic()),
        };

        *lock(&self.stages_ms).entry(phase.name()).or_default() += milliseconds_since(started);
        *result.downcast().expect("`work` returns a `T`")
    }

    /// Holds `slot` for a running job, and never returns. A job that runs checks gives up the slot
    /// while its processes sleep, and takes a new slot when they wake up.
    async fn hold_until_dropped<T>(&self, mut slot: Slot, phase: Phase, job: &CurrentJob) -> T {
        if phase != Phase::Checks {
            return std::future::pending().await;
        }

        loop {
            activity::until_asleep(&job.supervisor_pid).await;
            drop(slot);

            activity::until_awake(&job.supervisor_pid).await;
            // Pausing the job could change its verdict. It keeps running and gets the next slot.
            slot = self.dispatcher.acquire(None).await;
        }
    }
}

fn milliseconds_since(start: Instant) -> f64 {
    start.elapsed().as_secs_f64() * 1e3
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
