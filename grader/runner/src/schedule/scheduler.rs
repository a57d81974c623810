//! Runs the threads of a race one at a time. Needs an instrumented build.
//!
//! A thread gives up its turn where the [`Plan`] says so, when it blocks, and when it spins. Futex
//! waits are emulated, so the scheduler knows without a clock which threads can run. Threads that
//! do not belong to the race run freely.

#![allow(
    unsafe_code,
    reason = "the hooks are installed in a C symbol and receive raw pointers"
)]

use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::atomic::{AtomicPtr, AtomicU32, Ordering::SeqCst};
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use std::{ptr, thread};

use super::hooks::Hooks;
use super::state::{HELPER, Plan, Record, State, Status};

/// A yield counts as this many atomic operations towards a streak.
const YIELD_COST: u32 = 400;

/// A thread that does not call the scheduler during this many polls loses its turn: it may be in a
/// blocking call that has no hook. The judge repeats such a run.
const STALL_POLLS: u32 = 100;
const POLL_INTERVAL: Duration = Duration::from_millis(2);

const EAGAIN: i32 = 11;
const ETIMEDOUT: i32 = 110;

unsafe extern "C" {
    safe static MOULINETTE_HOOKS: AtomicPtr<Hooks>;
}

static HOOKS: Hooks = Hooks {
    point,
    spin,
    wait,
    wake,
    leave,
    enter,
};

/// Held during a race, because the hooks are global.
static EXCLUSIVE: Mutex<()> = Mutex::new(());
static STATE: Mutex<Option<State>> = Mutex::new(None);
/// Signals a change of each thread's status or turn.
static CHANGED: [Condvar; 3] = [const { Condvar::new() }; 3];

thread_local! {
    /// The index of this thread in the race.
    static INDEX: Cell<Option<usize>> = const { Cell::new(None) };
    /// Whether this thread runs the scheduler, whose own atomic operations call the hooks too.
    static IS_INSIDE: Cell<bool> = const { Cell::new(false) };
    /// Whether atomic operations are points of preemption.
    static IS_COUNTED: Cell<bool> = const { Cell::new(false) };
}

/// Runs two operations on two new threads, and `helper` on this one. Propagates the first panic.
pub fn run(
    plan: Plan,
    operations: [&mut (dyn FnMut() + Send); 2],
    helper: Option<&dyn Fn()>,
) -> Record {
    let _exclusive = lock(&EXCLUSIVE);
    *lock(&STATE) = Some(State::new(plan, helper.is_some()));
    MOULINETTE_HOOKS.store(ptr::from_ref(&HOOKS).cast_mut(), SeqCst);
    let panics = Mutex::new(Vec::new());
    let take_part = |index, work: &mut dyn FnMut()| {
        INDEX.set(Some(index));
        inside(|| {
            let mut locked = Locked::new();
            // A thread that starts late may have lost its turn already.
            if locked.state().status[index] == Status::Outside {
                locked.state().status[index] = Status::Ready;
            }
            drop(locked.wait_for_turn(index, None));
        });
        if let Err(panic) = catch_unwind(AssertUnwindSafe(work)) {
            IS_COUNTED.set(false);
            lock(&panics).push(panic);
        }
        inside(|| Locked::with_turn(index).update(|state| state.suspend(index, Status::Done)));
        INDEX.set(None);
    };
    thread::scope(|scope| {
        let [a, b] = operations;
        let threads = [
            scope.spawn(|| take_part(0, a)),
            scope.spawn(|| take_part(1, b)),
        ];
        if let Some(mut helper) = helper {
            take_part(HELPER, &mut helper);
        }
        // Unlike the end of the scope, this waits for the destructors of thread-locals.
        drop(threads.map(thread::ScopedJoinHandle::join));
    });
    MOULINETTE_HOOKS.store(ptr::null_mut(), SeqCst);
    let record = lock(&STATE).take().map(|state| state.record);
    let first_panic = lock(&panics).drain(..).next();
    match first_panic {
        Some(panic) => resume_unwind(panic),
        None => record.unwrap_or_default(),
    }
}

/// Runs `code` with its atomic operations counted as points of preemption, or not.
pub fn counted<T>(is_counted: bool, code: impl FnOnce() -> T) -> T {
    let before = IS_COUNTED.replace(is_counted);
    let result = code();
    IS_COUNTED.set(before);
    result
}

/// The next job of the helper.
#[cfg(feature = "tokio")]
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Job {
    /// Run the tasks that are ready, without advancing a paused clock.
    RunTasks,
    /// Neither operation can run: drive the runtime until one can.
    Wait,
}

/// Returns the helper's next job, or `None` once both operations have returned.
#[cfg(feature = "tokio")]
pub fn next_job() -> Option<Job> {
    inside(|| {
        let mut locked = Locked::with_turn(HELPER);
        if !locked.state().tasks_are_due {
            locked.update(|state| state.suspend(HELPER, Status::Standby));
            locked = locked.wait_for_turn(HELPER, None).0;
        }
        let state = locked.state();
        if std::mem::take(&mut state.tasks_are_due) {
            Some(Job::RunTasks)
        } else {
            (state.status[..HELPER] != [Status::Done; 2]).then_some(Job::Wait)
        }
    })
}

/// Lets the helper run tasks before this operation goes on.
#[cfg(feature = "tokio")]
pub fn run_tasks() {
    step(|state, _| {
        if state.status[HELPER] == Status::Standby {
            state.tasks_are_due = true;
            state.give(HELPER);
        }
    });
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Runs `code` with the hooks disabled on this thread. Drop the lock on the state inside it.
fn inside<T>(code: impl FnOnce() -> T) -> T {
    IS_INSIDE.set(true);
    let result = code();
    IS_INSIDE.set(false);
    result
}

/// Returns the index of this thread if a hook applies to it.
fn controlled() -> Option<usize> {
    INDEX.get().filter(|_| !IS_INSIDE.get())
}

/// Changes the state on behalf of a controlled thread, which then waits for its turn.
fn step(change: impl FnOnce(&mut State, usize)) {
    if let Some(index) = controlled() {
        inside(|| {
            let mut locked = Locked::with_turn(index);
            locked.update(|state| change(state, index));
            drop(locked.wait_for_turn(index, None));
        });
    }
}

/// The locked state of the running race.
struct Locked(MutexGuard<'static, Option<State>>);

impl Locked {
    fn new() -> Self {
        Self(lock(&STATE))
    }

    /// Locks the state once `thread` has the turn. It lacks it after a blocking call or a stall.
    fn with_turn(thread: usize) -> Self {
        let mut locked = Self::new();
        locked.state().status[thread] = Status::Ready;
        let mut locked = locked.wait_for_turn(thread, None).0;
        locked.state().progress += 1;
        locked
    }

    fn state(&mut self) -> &mut State {
        self.0.as_mut().expect("a race outlasts its threads")
    }

    /// Changes the state, and wakes the threads that this concerns.
    fn update(&mut self, change: impl FnOnce(&mut State)) {
        let state = self.state();
        let (turn, status) = (state.turn, state.status);
        change(state);
        for (thread, changed) in CHANGED.iter().enumerate() {
            let gets_turn = state.turn == Some(thread) && turn != state.turn;
            if gets_turn
                || (state.status[thread] == Status::Ready && status[thread] != Status::Ready)
            {
                changed.notify_one();
            }
        }
    }

    /// Waits until `thread` has the turn. At `deadline` it becomes ready. Returns whether it did.
    fn wait_for_turn(mut self, thread: usize, deadline: Option<Instant>) -> (Self, bool) {
        let (mut progress, mut polls, mut timed_out) = (self.state().progress, 0, false);
        loop {
            let state = self.state();
            if state.progress != progress {
                (progress, polls) = (state.progress, 0);
            }
            let timeout = match (state.status[thread], state.turn) {
                (_, Some(holder)) if holder == thread => return (self, timed_out),
                (Status::Ready, None) => {
                    state.give(thread);
                    continue;
                }
                (Status::Ready, Some(holder)) if polls >= STALL_POLLS => {
                    state.record.stalled = true;
                    self.update(|state| state.suspend(holder, Status::Outside));
                    continue;
                }
                (Status::Ready, Some(_)) => {
                    polls += 1;
                    Some(POLL_INTERVAL)
                }
                _ => deadline.map(|deadline| deadline.saturating_duration_since(Instant::now())),
            };
            match timeout {
                Some(Duration::ZERO) => (state.status[thread], timed_out) = (Status::Ready, true),
                Some(timeout) => {
                    let result = CHANGED[thread].wait_timeout(self.0, timeout);
                    self = Self(result.unwrap_or_else(PoisonError::into_inner).0);
                }
                // Without a timeout, so that the judge can recognize a deadlock.
                None => {
                    self = Self(
                        CHANGED[thread]
                            .wait(self.0)
                            .unwrap_or_else(PoisonError::into_inner),
                    )
                }
            }
        }
    }
}

extern "C" fn point() {
    step(|state, thread| {
        if thread != HELPER && IS_COUNTED.get() {
            state.count_point(thread);
        }
        if state.turn == Some(thread) {
            state.spend(thread, 1);
        }
    });
}

/// A thread that yields may be waiting for another in a loop.
extern "C" fn spin() {
    step(|state, thread| state.spend(thread, YIELD_COST));
}

/// # Safety
///
/// `word` must point to a futex.
unsafe extern "C" fn wait(word: *const u32, expected: u32, timeout: u64) -> i32 {
    let Some(thread) = controlled() else {
        return -1;
    };
    inside(|| {
        let mut locked = Locked::with_turn(thread);
        // SAFETY: a futex is an aligned word that is accessed atomically and outlives its waits.
        if unsafe { AtomicU32::from_ptr(word.cast_mut()) }.load(SeqCst) != expected {
            return EAGAIN;
        }
        let deadline =
            (timeout != u64::MAX).then(|| Instant::now() + Duration::from_nanos(timeout));
        locked.update(|state| state.suspend(thread, Status::Futex(word.addr())));
        let timed_out = locked.wait_for_turn(thread, deadline).1;
        if timed_out { ETIMEDOUT } else { 0 }
    })
}

/// Wakes every waiter, since users of a futex must expect spurious wakes.
extern "C" fn wake(word: *const u32) -> u32 {
    if IS_INSIDE.get() {
        return 0;
    }
    inside(|| {
        let (mut locked, mut woken) = (Locked::new(), 0);
        // A thread that does not belong to the race may get here after its end.
        if locked.0.is_some() {
            locked.update(|state| {
                for status in &mut state.status {
                    if *status == Status::Futex(word.addr()) {
                        (*status, woken) = (Status::Ready, woken + 1);
                    }
                }
            });
        }
        woken
    })
}

extern "C" fn leave() {
    if let Some(thread) = controlled() {
        inside(|| Locked::with_turn(thread).update(|state| state.suspend(thread, Status::Outside)));
    }
}

extern "C" fn enter() {
    step(|_, _| {});
}
