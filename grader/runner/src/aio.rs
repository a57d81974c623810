//! Runs async code on tokio. Futures are type-erased so that the runtime is compiled only once.

use std::fmt;
use std::future::Future;
use std::pin::{Pin, pin};
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::sync::Barrier;
use tokio::task::JoinError;

use crate::busy_wait::Throttled;
use crate::repeats::{self, Repeated};
use crate::schedule::engine::Executor;
use crate::schedule::{Raced, Schedule};
use crate::std_hooks;

mod waiters;

pub use crate::busy_wait::yield_now;

/// A boxed future.
pub type Boxed<'a, T = ()> = Pin<Box<dyn Future<Output = T> + 'a>>;
/// A boxed future that is `Send`.
pub type BoxedSend<T> = Pin<Box<dyn Future<Output = T> + Send>>;

/// The configuration of a runtime.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Flavor {
    /// One thread and real time.
    CurrentThread,
    /// One thread and virtual time, which advances when all tasks are idle. A loop of `yield_now`
    /// counts as idle, except in a task that the submission has spawned.
    Paused,
    /// This many worker threads and real time.
    MultiThread(usize),
}

/// A tokio runtime for a driver. Without worker threads, tasks run only during `block_on`.
pub struct Runtime {
    /// `None` only during `drop`.
    inner: Option<tokio::runtime::Runtime>,
    is_paused: bool,
}

/// Time after which shutdown abandons blocking tasks.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_millis(200);

impl Runtime {
    /// Starts a runtime.
    ///
    /// # Panics
    ///
    /// Panics if a thread or file descriptor cannot be created.
    #[must_use]
    pub fn new(flavor: Flavor) -> Self {
        Self {
            inner: Some(build(flavor)),
            is_paused: flavor == Flavor::Paused,
        }
    }

    /// Runs a future to its end.
    ///
    /// # Panics
    /// If the future does.
    pub fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        self.output(pin!(future))
    }

    /// Runs `future` to its end and returns its output. The future's type is erased, so that this
    /// function is compiled only once for each type of output.
    fn output<T>(&self, future: Pin<&mut dyn Future<Output = T>>) -> T {
        let mut output = None;
        self.drive(pin!(async { output = Some(future.await) }));
        output.expect("a future that ended has an output")
    }

    /// Sleeps for `time` while tasks run. Takes no real time if the clock is paused.
    pub fn advance(&self, time: Duration) {
        self.block_on(async { tokio::time::sleep(time).await });
    }

    /// Lets `time` pass on the real clock, and on this runtime's paused clock. Use this if the
    /// statement has a simulated clock: nothing may expire while only other clocks move.
    pub fn advance_every_clock(&self, time: Duration) {
        std::thread::sleep(time);
        self.advance(time);
    }

    /// Calls tokio's `block_on` with a type-erased future, so that it is compiled only once.
    fn drive(&self, future: Pin<&mut dyn Future<Output = ()>>) {
        // One step may run many futures, and only the last of them can hang.
        repeats::begin_call();

        let _clock = std_hooks::set_clock_paused(self.is_paused);
        self.inner().block_on(Throttled::new(future));
    }

    fn inner(&self) -> &tokio::runtime::Runtime {
        self.inner.as_ref().expect("only `drop` takes the runtime")
    }

    /// Returns a handle for entering the runtime on another thread.
    pub fn handle(&self) -> &tokio::runtime::Handle {
        self.inner().handle()
    }

    /// Runs the futures of `a` and `b` on two new threads, in the order that `schedule` gives.
    ///
    /// Tasks of this runtime run whenever an operation is pending. A paused clock advances only
    /// while neither operation can run.
    ///
    /// # Panics
    ///
    /// Propagates the first panic of an operation.
    pub fn race<T: Send, A: Future<Output = T>, B: Future<Output = T>>(
        &self,
        schedule: Schedule,
        a: impl FnOnce() -> A + Send,
        b: impl FnOnce() -> B + Send,
    ) -> Raced<T> {
        let executor = Executor::new(self.inner());
        let is_paused = self.is_paused;
        let _clock = std_hooks::set_clock_paused(is_paused);

        Raced::collect(
            || finish(&executor, is_paused, a),
            || finish(&executor, is_paused, b),
            |operations| executor.run(schedule, operations),
        )
    }

    /// Runs sequences of operations concurrently and records their history.
    ///
    /// The sequences start at a barrier. Times come from a shared logical clock that counts calls
    /// and returns.
    ///
    /// Each element of `programs` is one sequence, which runs in its own task. The history has the
    /// calls of the first program, then those of the second, and so on.
    ///
    /// # Panics
    ///
    /// Panics if an operation panics.
    pub fn together<T: Send + 'static>(&self, programs: Vec<Vec<Operation<T>>>) -> Vec<Call<T>> {
        let clock = Arc::new(AtomicU64::new(0));
        let barrier = Arc::new(Barrier::new(programs.len()));

        // Spawning a task requires the runtime's context.
        let context = self.inner().enter();
        let mut tasks = Vec::new();
        for (program, operations) in programs.into_iter().enumerate() {
            let calls = record_calls(
                program,
                operations,
                Arc::clone(&clock),
                Arc::clone(&barrier),
            );
            tasks.push(crate::task::spawn(calls));
        }
        drop(context);

        self.block_on(async {
            let mut history = Vec::new();
            for task in tasks {
                match task.await {
                    Ok(calls) => history.extend(calls),
                    Err(error) => propagate(error),
                }
            }
            history
        })
    }
}

fn build(flavor: Flavor) -> tokio::runtime::Runtime {
    let mut builder = match flavor {
        Flavor::CurrentThread | Flavor::Paused => tokio::runtime::Builder::new_current_thread(),
        Flavor::MultiThread(_) => tokio::runtime::Builder::new_multi_thread(),
    };
    if let Flavor::MultiThread(threads) = flavor {
        builder.worker_threads(threads.max(1));
    }
    if flavor == Flavor::Paused {
        // The thread parks whenever all tasks wait, and the clock then jumps to the next timer.
        builder.on_thread_park(|| Repeated::Sleep.count());
    }
    builder.enable_all().start_paused(flavor == Flavor::Paused);
    builder.build().expect("a runtime starts")
}

/// Creates the future of one operation of a race, and runs it to its end on this thread.
fn finish<F: Future>(
    executor: &Executor<'_>,
    is_paused: bool,
    start: impl FnOnce() -> F,
) -> F::Output {
    let mut output = None;
    let operation = async { output = Some(start().await) };
    drive_operation(executor, is_paused, pin!(operation));
    output.expect("a future that ended has an output")
}

/// The part of [`finish`] that is not generic, and is therefore compiled only once.
fn drive_operation(
    executor: &Executor<'_>,
    is_paused: bool,
    operation: Pin<&mut dyn Future<Output = ()>>,
) {
    let _clock = std_hooks::set_clock_paused(is_paused);
    executor.block_on(pin!(Throttled::new(operation)));
}

/// Waits at `barrier`, then performs `operations` in order, and returns each result with its
/// logical times. `program` is the number of this sequence among the concurrent sequences. Each
/// call and each return takes one tick of `clock`.
async fn record_calls<T>(
    program: usize,
    operations: Vec<Operation<T>>,
    clock: Arc<AtomicU64>,
    barrier: Arc<Barrier>,
) -> Vec<Call<T>> {
    barrier.wait().await;

    let mut calls = Vec::with_capacity(operations.len());
    for operation in operations {
        let called = clock.fetch_add(1, SeqCst);
        let value = operation().await;
        let returned = clock.fetch_add(1, SeqCst);
        calls.push(Call {
            program,
            value,
            called,
            returned,
        });

        // Yield, so that the programs interleave even if every operation completes at once.
        yield_now().await;
    }
    calls
}

/// Resumes on this thread the panic of a task that ran a sequence of operations.
fn propagate(error: JoinError) -> ! {
    match error.try_into_panic() {
        Ok(payload) => std::panic::resume_unwind(payload),
        Err(error) => panic!("a program was cancelled: {error}"),
    }
}

impl Drop for Runtime {
    fn drop(&mut self) {
        if let Some(runtime) = self.inner.take() {
            runtime.shutdown_timeout(SHUTDOWN_TIMEOUT);
        }
    }
}

impl fmt::Debug for Runtime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Runtime")
    }
}

/// Enters a fallback tokio runtime. Drivers create and drop values between steps, outside their own
/// runtime, and a constructor or `Drop` that spawns a task must work there too.
pub(crate) fn enter_fallback() -> tokio::runtime::EnterGuard<'static> {
    static FALLBACK: OnceLock<tokio::runtime::Runtime> = OnceLock::new();
    let start = || {
        // A starting worker draws from the counter that seeds `select!` in all later runtimes.
        // Waiting for the worker keeps the order of the draws the same in every grading.
        let runtime = build(Flavor::MultiThread(1));
        let started = runtime.block_on(runtime.spawn(async {}));
        started.expect("an empty task ends");
        runtime
    };
    FALLBACK.get_or_init(start).enter()
}

/// An operation for [`Runtime::together`].
pub type Operation<T> = Box<dyn FnOnce() -> BoxedSend<T> + Send>;

/// An operation recorded by [`Runtime::together`].
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Call<T> {
    /// The index of the sequence of operations to which the call belongs.
    pub program: usize,
    /// The operation's result.
    pub value: T,
    /// When the operation was called.
    pub called: u64,
    /// When the operation returned.
    pub returned: u64,
}

// Reports show this text, and students do not know the type.
impl<T: fmt::Debug> fmt::Debug for Call<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{:?} /* client {}, from time {} to {} */",
            self.value, self.program, self.called, self.returned
        )
    }
}

/// Runs a future to completion on a new single-threaded runtime.
pub fn block_on<T>(future: impl Future<Output = T>) -> T {
    Runtime::new(Flavor::CurrentThread).block_on(future)
}

#[cfg(test)]
mod tests {
    use std::sync::{Mutex, mpsc};
    use std::time::Instant;

    use super::*;

    #[test]
    fn a_future_may_borrow_and_spawn() {
        let text = String::from("text");
        let length = block_on(async { text.len() + tokio::spawn(async { 1 }).await.unwrap() });
        assert_eq!(length, 5);
    }

    #[test]
    fn paused_time_passes_at_once() {
        let started = Instant::now();
        Runtime::new(Flavor::Paused).advance(Duration::from_secs(3600));
        Runtime::new(Flavor::Paused)
            .block_on(async { tokio::time::sleep(Duration::from_secs(3600)).await });
        assert!(started.elapsed() < Duration::from_secs(60));
    }

    #[test]
    fn a_busy_wait_ends_in_a_task_and_in_a_race() {
        let wait = || async {
            let deadline = tokio::time::Instant::now() + Duration::from_secs(60);
            while tokio::time::Instant::now() < deadline {
                tokio::task::yield_now().await;
            }
        };

        let runtime = Runtime::new(Flavor::Paused);
        runtime.block_on(async { crate::task::spawn(wait()).await.unwrap() });
        runtime.race(Schedule::default(), wait, wait);
    }

    #[test]
    fn a_drop_between_steps_may_spawn_a_task() {
        struct Tidy(mpsc::Sender<()>);
        impl Drop for Tidy {
            fn drop(&mut self) {
                let done = self.0.clone();
                tokio::spawn(async move { done.send(()) });
            }
        }
        let _fallback = enter_fallback();
        let (done, is_done) = mpsc::channel();
        let runtime = Runtime::new(Flavor::Paused);
        let tidy = runtime.block_on(async { Tidy(done) });
        runtime.advance(Duration::from_secs(1));
        drop(runtime);
        drop(tidy);
        assert_eq!(is_done.recv_timeout(Duration::from_secs(60)), Ok(()));
    }

    #[test]
    fn programs_run_together_and_are_recorded() {
        let register = Arc::new(Mutex::new(0));
        let write = |value: u32| -> Operation<u32> {
            let register = Arc::clone(&register);
            Box::new(move || {
                Box::pin(async move { std::mem::replace(&mut *register.lock().unwrap(), value) })
            })
        };
        let programs = vec![vec![write(1), write(2), write(3)], vec![write(4), write(5)]];
        let calls = Runtime::new(Flavor::MultiThread(4)).together(programs);
        let mut times: Vec<u64> = calls
            .iter()
            .flat_map(|call| [call.called, call.returned])
            .collect();
        times.sort_unstable();
        assert_eq!(times, (0..10).collect::<Vec<u64>>());
        assert!(calls.iter().all(|call| call.called < call.returned));
    }

    #[test]
    fn a_task_that_blocks_does_not_hold_up_the_end() {
        let started = Instant::now();
        Runtime::new(Flavor::MultiThread(2)).block_on(async {
            tokio::task::spawn_blocking(|| std::thread::sleep(Duration::from_secs(30)));
        });
        assert!(started.elapsed() < Duration::from_secs(20));
    }
}
