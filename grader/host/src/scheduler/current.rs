//! Connects blocking code to the job that it runs in, for cancellation and activity monitoring.

use std::sync::atomic::AtomicU32;
use std::sync::{Arc, Mutex};

use tokio_util::sync::CancellationToken;

use sandbox::{Job, Launcher, Layer, Outcome, Sandbox, SandboxError};

use super::dispatch::Dispatcher;
use crate::exclusion;

tokio::task_local! {
    static CURRENT: CurrentJob;
}

/// The state that a job shares with the scheduler.
#[derive(Debug, Clone)]
pub(super) struct CurrentJob {
    pub(super) dispatcher: Arc<Dispatcher>,
    pub(super) cancel: CancellationToken,
    /// The process ID of the supervisor that the job started last, or 0 if it has started none. The
    /// sandboxed processes are the supervisor's descendants.
    pub(super) supervisor_pid: Arc<AtomicU32>,
}

impl CurrentJob {
    pub(super) fn new(dispatcher: &Arc<Dispatcher>) -> Self {
        Self {
            dispatcher: Arc::clone(dispatcher),
            cancel: CancellationToken::new(),
            supervisor_pid: Arc::default(),
        }
    }

    /// Returns the job that this thread runs, if any.
    pub(super) fn get() -> Option<Self> {
        CURRENT.try_with(Self::clone).ok()
    }

    /// Runs `work` with this job set as the current job of the thread.
    pub(super) fn enter<T>(self, work: impl FnOnce() -> T) -> T {
        CURRENT.sync_scope(self, work)
    }
}

/// Returns whether the job on this thread has been cancelled.
pub fn is_cancelled() -> bool {
    CurrentJob::get().is_some_and(|job| job.cancel.is_cancelled())
}

/// Calls `stop` if the job on this thread is cancelled before the returned guard is dropped.
#[must_use = "dropping the guard unregisters the callback"]
pub fn on_cancel(stop: impl FnOnce() + Send + 'static) -> impl Drop {
    let callback = Arc::new(Mutex::new(Some(stop)));
    let guard = CallbackGuard(Arc::clone(&callback));

    if let Some(job) = CurrentJob::get() {
        // The token is also cancelled when the job ends, so this task does not leak.
        tokio::spawn(async move {
            job.cancel.cancelled().await;

            // The lock is held during the call, so that no call outlasts the guard.
            if let Ok(mut callback) = callback.lock()
                && let Some(stop) = callback.take()
            {
                stop();
            }
        });
    }
    guard
}

/// Discards the callback of [`on_cancel`] when dropped.
struct CallbackGuard<F>(Arc<Mutex<Option<F>>>);

impl<F> Drop for CallbackGuard<F> {
    fn drop(&mut self) {
        if let Ok(mut callback) = self.0.lock() {
            *callback = None;
        }
    }
}

/// Wraps a sandbox so that the scheduler can cancel and monitor its processes.
pub struct ScheduledSandbox(pub Arc<dyn Sandbox>);

impl Sandbox for ScheduledSandbox {
    fn run(&self, job: &Job) -> Result<Outcome, SandboxError> {
        let mut job = job.clone();
        if let Some(current) = CurrentJob::get() {
            job.cancel = current.cancel;
            job.supervisor_pid = current.supervisor_pid;
        }

        exclusion::run_shared(|| self.0.run(&job))
    }

    fn launcher(&self, job: &Job) -> Result<Launcher, SandboxError> {
        self.0.launcher(job)
    }

    fn layers(&self) -> &[Layer] {
        self.0.layers()
    }

    fn has_loopback(&self) -> bool {
        self.0.has_loopback()
    }
}
