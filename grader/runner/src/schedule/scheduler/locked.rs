//! The lock on the state of the running race, and the wait for a thread's turn.

use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use crate::schedule::state::{State, Status};

/// The number of polls after which a running thread that has not called the scheduler loses its
/// turn. The thread may be in a blocking call that the scheduler cannot see. The judge repeats such
/// a run.
const STALL_POLLS: u32 = 100;
const POLL_INTERVAL: Duration = Duration::from_millis(2);

/// The state of the running race, if there is one.
pub(super) static STATE: Mutex<Option<State>> = Mutex::new(None);
/// One condition variable for each thread of a race. The variable signals that its thread has
/// become ready, or has been chosen as the one thread that may run.
static CHANGED: [Condvar; 3] = [const { Condvar::new() }; 3];

pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The locked state of the running race.
pub(super) struct Locked(MutexGuard<'static, Option<State>>);

impl Locked {
    pub(super) fn new() -> Self {
        Self(lock(&STATE))
    }

    /// Locks the race's state once `thread` has the turn, that is, the right to run. A thread lacks
    /// the turn after a blocking call, or after it seemed blocked.
    pub(super) fn with_turn(thread: usize) -> Self {
        let mut locked = Self::new();
        locked.state().status[thread] = Status::Ready;
        locked = locked.wait_for_turn(thread);
        locked.state().progress += 1;
        locked
    }

    pub(super) fn has_race(&self) -> bool {
        self.0.is_some()
    }

    pub(super) fn state(&mut self) -> &mut State {
        self.0.as_mut().expect("a race outlasts its threads")
    }

    /// Changes the state, and wakes the threads that this gives the turn or makes ready.
    pub(super) fn update<T>(&mut self, change: impl FnOnce(&mut State) -> T) -> T {
        let state = self.state();
        let old_turn = state.turn;
        let old_status = state.status;
        let result = change(state);

        for (thread, changed) in CHANGED.iter().enumerate() {
            let gets_turn = state.turn == Some(thread) && old_turn != Some(thread);
            let becomes_ready =
                state.status[thread] == Status::Ready && old_status[thread] != Status::Ready;
            if gets_turn || becomes_ready {
                changed.notify_one();
            }
        }
        result
    }

    /// Waits until `thread` has the turn, that is, the right to run.
    pub(super) fn wait_for_turn(self, thread: usize) -> Self {
        let (locked, _timed_out) = self.wait_for_turn_until(thread, None);
        locked
    }

    /// Waits until `thread` has the turn. The scheduler runs the threads of a race one at a time,
    /// and only the thread that has the *turn* may run.
    ///
    /// If `thread` is still blocked at `deadline`, it becomes ready and goes on waiting for its
    /// turn. Returns the lock on the race's state, and whether that timeout happened.
    ///
    /// While `thread` is ready, it watches the running thread. If the running thread makes no
    /// progress for `STALL_POLLS` polls, the running thread loses its turn.
    pub(super) fn wait_for_turn_until(
        mut self,
        thread: usize,
        deadline: Option<Instant>,
    ) -> (Self, bool) {
        let mut last_progress = self.state().progress;
        let mut polls_without_progress = 0;
        let mut timed_out = false;

        loop {
            let state = self.state();
            if state.turn == Some(thread) {
                return (self, timed_out);
            }
            if state.progress != last_progress {
                last_progress = state.progress;
                polls_without_progress = 0;
            }

            // A blocked thread sleeps until another thread makes it ready, or until its deadline.
            if state.status[thread] != Status::Ready {
                let time_left =
                    deadline.map(|deadline| deadline.saturating_duration_since(Instant::now()));
                if time_left == Some(Duration::ZERO) {
                    state.status[thread] = Status::Ready;
                    timed_out = true;
                } else {
                    self = self.sleep(thread, time_left);
                }
                continue;
            }

            match state.turn {
                // No thread has the turn, so this thread takes it.
                None => state.give(thread),
                Some(running) if polls_without_progress >= STALL_POLLS => {
                    // The running thread may be in a blocking call that the scheduler cannot see.
                    state.record.stalled = true;
                    self.update(|state| state.suspend(running, Status::InBlockingCall));
                }
                Some(_) => {
                    polls_without_progress += 1;
                    self = self.sleep(thread, Some(POLL_INTERVAL));
                }
            }
        }
    }

    /// Releases the lock until `thread` is notified or `timeout` has passed.
    fn sleep(self, thread: usize, timeout: Option<Duration>) -> Self {
        let changed = &CHANGED[thread];
        let Some(timeout) = timeout else {
            // Without a timeout, so that the judge can recognize a deadlock.
            return Self(changed.wait(self.0).unwrap_or_else(PoisonError::into_inner));
        };

        let result = changed.wait_timeout(self.0, timeout);
        let (guard, _) = result.unwrap_or_else(PoisonError::into_inner);
        Self(guard)
    }
}
