//! The threads that own the spans of a script. Neither a span nor a guard needs to be `Send`.

use super::spans::Spans;
use ex19_protocol::Thread;
use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread::{self, JoinHandle};

/// The result of a job. Its type is erased, so that all jobs share the code of [`Worker`].
type Output = Box<dyn Any + Send>;
/// Work on the spans of one thread.
type Job = Box<dyn FnOnce(&mut Spans) -> Output + Send>;

/// The spans of the main thread, and the two other threads, which start when they are first used.
#[derive(Default)]
pub struct Threads {
    main_spans: Spans,
    first: Option<Worker>,
    second: Option<Worker>,
}

impl Threads {
    /// Runs `job` on `thread` with that thread's spans, and waits for the result.
    pub(super) fn run<T: Send + 'static>(
        &mut self,
        thread: Thread,
        job: impl FnOnce(&mut Spans) -> T + Send + 'static,
    ) -> T {
        let output = self.run_erased(thread, Box::new(|spans| Box::new(job(spans))));
        *output.downcast().expect("the job has boxed a `T`")
    }

    fn run_erased(&mut self, thread: Thread, job: Job) -> Output {
        match thread {
            Thread::Main => job(&mut self.main_spans),
            Thread::First => self.first.get_or_insert_with(Worker::start).run(job),
            Thread::Second => self.second.get_or_insert_with(Worker::start).run(job),
        }
    }

    /// Drops the guards and the spans of every thread. The threads go on.
    pub(super) fn drop_spans(&mut self) {
        self.main_spans = Spans::default();

        for worker in [&self.first, &self.second].into_iter().flatten() {
            worker.run(Box::new(|spans| {
                *spans = Spans::default();
                Box::new(())
            }));
        }
    }
}

/// A thread that runs one job at a time.
struct Worker {
    /// Sends the next job, or `None` to stop the thread.
    jobs: Sender<Option<Job>>,
    outcomes: Receiver<thread::Result<Output>>,
    thread: Option<JoinHandle<()>>,
}

impl Worker {
    fn start() -> Self {
        let (jobs, job_queue) = channel::<Option<Job>>();
        let (outcome_sender, outcomes) = channel();

        let thread = thread::spawn(move || {
            let mut spans = Spans::default();
            while let Ok(Some(job)) = job_queue.recv() {
                let outcome = catch_unwind(AssertUnwindSafe(|| job(&mut spans)));
                let _ = outcome_sender.send(outcome);
            }
        });

        Self {
            jobs,
            outcomes,
            thread: Some(thread),
        }
    }

    /// Runs `job` on the thread. If the job panics, the panic continues on the calling thread.
    fn run(&self, job: Job) -> Output {
        let _ = self.jobs.send(Some(job));
        let outcome = self.outcomes.recv().expect("the thread runs until it is stopped");
        outcome.unwrap_or_else(|panic| resume_unwind(panic))
    }
}

impl Drop for Worker {
    /// Waits until the thread has dropped its spans, so that they cannot affect the next script.
    fn drop(&mut self) {
        let _ = self.jobs.send(None);
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}
