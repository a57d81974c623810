//! Runs two operations on two threads under a schedule that the judge chooses.
//!
//! A race is a step that takes a [`Schedule`] and returns [`Raced`]. The driver passes the schedule
//! to [`race`], or to `aio::Runtime::race` for async operations.
//!
//! ```
//! use runner::schedule::{Schedule, race};
//! use std::sync::Mutex;
//!
//! let stock = Mutex::new(Some("last item"));
//! let buy = || stock.lock().unwrap().take().is_some();
//! assert_eq!(race(Schedule::default(), buy, buy).results, [true, false]);
//! ```
//!
//! In a kit, each atomic operation calls the scheduler, and so does each lock and unlock. Other
//! builds, such as `cargo test`, run one operation after the other. See `docs/checks.md`.

use std::fmt;

use serde::{Deserialize, Serialize};

#[cfg(instrumented)]
mod hooks;
#[cfg(instrumented)]
pub(crate) mod instrumented;
#[cfg(instrumented)]
mod scheduler;
#[cfg(not(instrumented))]
pub(crate) mod sequential;
#[cfg(instrumented)]
mod state;

#[cfg(instrumented)]
pub(crate) use instrumented as engine;
#[cfg(not(instrumented))]
pub(crate) use sequential as engine;

/// The order in which the two threads of a race run. A check writes the default schedule in its
/// scripts, and the judge replaces it with each schedule that it tries.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Schedule {
    /// Whether the second operation runs first.
    pub is_reversed: bool,
    /// For each thread, the index of the atomic operation before which the thread is preempted. If
    /// both are `None`, one operation starts after the other has returned.
    pub pauses: [Option<u32>; 2],
    /// Whether to find the line of the submission's source at each switch between the threads,
    /// which is slow.
    pub locates: bool,
    /// Whether the last preemption is recorded but not carried out. Its source line can then be
    /// found even if the preemption would cause a hang.
    pub is_dry: bool,
}

/// The results of two operations that ran on two threads. `Debug` and `==` see only the results.
#[derive(Clone, Serialize, Deserialize)]
pub struct Raced<T> {
    /// The result of each operation.
    pub results: [T; 2],
    log: Log,
}

/// The record of how the two threads of a race ran.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Log {
    /// Whether the program is instrumented. Otherwise the schedule's preemptions are ignored.
    pub is_controlled: bool,
    /// Whether one operation started after the other had returned.
    pub is_sequential: bool,
    /// Whether the run deviated from its schedule because a thread seemed blocked.
    pub stalled: bool,
    /// The number of atomic operations of each thread.
    pub points: [u32; 2],
    /// The first few turns of the two threads.
    pub turns: Vec<Turn>,
}

/// A period in which one of the two threads ran.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Turn {
    /// The thread, 0 or 1.
    pub thread: u8,
    /// The reason why the turn ended.
    pub end: End,
    /// The submission's file and line at which the turn ended, if known.
    pub place: Option<String>,
}

/// The end of a [`Turn`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum End {
    /// The schedule preempted the thread.
    Preempted,
    /// The thread had to wait.
    Waited,
    /// The operation returned.
    Returned,
}

impl<T> Raced<T> {
    /// Converts the first result, and then the second.
    pub fn map<U>(self, convert: impl FnMut(T) -> U) -> Raced<U> {
        Raced {
            results: self.results.map(convert),
            log: self.log,
        }
    }

    /// Returns whether the schedule started one operation only after the other had returned.
    pub fn is_sequential(&self) -> bool {
        self.log.is_sequential
    }

    /// Returns the log of the race. The macro `protocol!` calls a method of this name on every
    /// response.
    #[doc(hidden)]
    pub fn race_log(&self) -> Option<&Log> {
        Some(&self.log)
    }

    /// Runs the operations `a` and `b` through `run`, and collects their results with the log that
    /// `run` returns. The types of the operations are erased, so that `run` is compiled only once.
    pub(crate) fn collect(
        a: impl FnOnce() -> T + Send,
        b: impl FnOnce() -> T + Send,
        run: impl FnOnce(Operations<'_>) -> Log,
    ) -> Self
    where
        T: Send,
    {
        let mut result_a = None;
        let mut result_b = None;
        let log = run([
            &mut storing(a, &mut result_a),
            &mut storing(b, &mut result_b),
        ]);

        let results =
            [result_a, result_b].map(|result| result.expect("both operations have returned"));
        Self { results, log }
    }
}

/// Returns a function whose first call runs `operation` and stores its value in `result`.
fn storing<T: Send>(
    operation: impl FnOnce() -> T + Send,
    result: &mut Option<T>,
) -> impl FnMut() + Send {
    let mut pending = Some(operation);
    move || {
        if let Some(operation) = pending.take() {
            *result = Some(operation());
        }
    }
}

impl<T: fmt::Debug> fmt::Debug for Raced<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (&self.results[0], &self.results[1]).fmt(f)
    }
}

impl<T: PartialEq> PartialEq for Raced<T> {
    fn eq(&self, other: &Self) -> bool {
        self.results == other.results
    }
}

impl<T: Eq> Eq for Raced<T> {}

/// The two operations of a race.
pub(crate) type Operations<'a> = [&'a mut (dyn FnMut() + Send); 2];

/// Runs `a` and `b` on two new threads, in the order that `schedule` gives.
///
/// # Panics
///
/// Propagates the first panic of an operation.
pub fn race<T: Send>(
    schedule: Schedule,
    a: impl FnOnce() -> T + Send,
    b: impl FnOnce() -> T + Send,
) -> Raced<T> {
    Raced::collect(a, b, |operations| run(schedule, operations))
}

/// Runs two racing operations under `schedule`, inside the caller's tokio runtime if there is one.
/// The threads can be preempted at each atomic operation that the two operations perform.
fn run(schedule: Schedule, [a, b]: Operations<'_>) -> Log {
    // Like any other step, an operation may spawn tasks.
    #[cfg(feature = "tokio")]
    let runtime = tokio::runtime::Handle::try_current().ok();
    let perform = |operation: &mut (dyn FnMut() + Send)| {
        #[cfg(feature = "tokio")]
        let _context = runtime.as_ref().map(tokio::runtime::Handle::enter);
        engine::counted(true, operation);
    };
    engine::run(schedule, [&mut || perform(a), &mut || perform(b)])
}
