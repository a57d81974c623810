//! Runs the futures of an async race.
//!
//! Each operation polls its future on its own thread, in the context of the driver's runtime. The
//! driver's thread runs the runtime's tasks whenever an operation is pending. It lets a paused
//! clock advance only when neither operation can run, so a preemption never causes a timeout.

use std::future::Future;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::task::{Context, Wake, Waker};
use std::thread::{self, Thread};

use tokio::runtime::Runtime;
use tokio::sync::Notify;

use crate::schedule::scheduler::{self, Job};
use crate::schedule::{Log, Operations, Schedule};

/// The number of times that the runtime's ready tasks get to run before a pending operation counts
/// as waiting.
const TASK_ROUNDS: usize = 4;

/// Runs two futures and the runtime that they use.
pub(crate) struct Executor<'a> {
    runtime: &'a Runtime,
    /// Signals that an operation was woken or has ended.
    changed: Arc<Notify>,
}

/// The waker of the future that one of the two racing operations runs. Waking unparks the
/// operation's thread.
struct Unparker {
    is_woken: AtomicBool,
    thread: Thread,
    changed: Arc<Notify>,
}

impl Wake for Unparker {
    fn wake(self: Arc<Self>) {
        scheduler::counted(false, || {
            self.is_woken.store(true, SeqCst);
            self.thread.unpark();
            self.changed.notify_one();
        });
    }
}

/// Signals the end of an operation, even by a panic.
struct NotifyOnDrop<'a>(&'a Notify);

impl Drop for NotifyOnDrop<'_> {
    fn drop(&mut self) {
        scheduler::counted(false, || self.0.notify_one());
    }
}

impl<'a> Executor<'a> {
    pub(crate) fn new(runtime: &'a Runtime) -> Self {
        Self {
            runtime,
            changed: Arc::default(),
        }
    }

    /// Polls the future of one of the two racing operations on the calling thread, until it is
    /// ready.
    ///
    /// A race runs two operations on the submission at the same time, each on its own thread. The
    /// race's scheduler lets only one thread run at a time. The runtime's spawned tasks run on a
    /// third thread, the driver's. `self.changed` notifies the driver's thread when this operation
    /// is woken or ends.
    pub(crate) fn block_on(&self, mut future: Pin<&mut dyn Future<Output = ()>>) {
        let handle = self.runtime.handle();
        let _notify_at_end = NotifyOnDrop(&self.changed);
        let _runtime_guard = handle.enter();

        let unparker = Arc::new(Unparker {
            is_woken: AtomicBool::new(false),
            thread: thread::current(),
            changed: Arc::clone(&self.changed),
        });
        let waker = Waker::from(Arc::clone(&unparker));
        let mut context = Context::from_waker(&waker);

        loop {
            // The scheduler may switch threads at each atomic operation inside the poll, but not at
            // those of the surrounding loop.
            let is_preemptible = true;
            let poll = scheduler::counted(is_preemptible, || future.as_mut().poll(&mut context));
            if poll.is_ready() {
                return;
            }

            // The operation may be waiting for a spawned task, so let the tasks run before parking.
            if handle.metrics().num_alive_tasks() > 0 {
                scheduler::run_tasks();
            }
            while !unparker.is_woken.swap(false, SeqCst) {
                thread::park();
            }
        }
    }

    /// Runs two racing operations, each of which calls [`Self::block_on`], under `schedule`.
    /// Meanwhile, the calling thread runs the runtime's tasks.
    pub(crate) fn run(&self, schedule: Schedule, operations: Operations<'_>) -> Log {
        let helper = || {
            while let Some(job) = scheduler::next_job() {
                // The type is erased so that tokio's `block_on` is compiled only once.
                let future: Pin<&mut dyn Future<Output = ()>> = pin!(self.perform(job));
                self.runtime.block_on(future);
            }
        };
        super::run_with(schedule, operations, Some(&helper))
    }

    /// Performs one job of the helper thread, which drives the tokio runtime during an async race.
    /// The runtime runs its tasks while this future is pending.
    async fn perform(&self, job: Job) {
        match job {
            Job::RunTasks => {
                for _ in 0..TASK_ROUNDS {
                    tokio::task::yield_now().await;
                }
            }
            Job::Wait => self.changed.notified().await,
        }
    }
}
