//! Runs the threads of a race one at a time. Needs an instrumented build.
//!
//! A thread gives up its turn where the [`Plan`] says so, when it blocks, and when it spins. Futex
//! waits are emulated, so the scheduler knows without a clock which threads can run. Threads that
//! do not belong to the race run freely.

#![allow(
    unsafe_code,
    reason = "the hooks are installed in a C symbol and receive raw pointers"
)]

use std::any::Any;
use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Mutex;
use std::sync::atomic::{AtomicPtr, AtomicU32, Ordering::SeqCst};
use std::time::{Duration, Instant};
use std::{ptr, thread};

use super::hooks::{Hooks, NO_TIMEOUT, NOT_EMULATED, WOKEN};
use super::state::{HELPER, Plan, Record, State, Status};

mod locked;

use locked::{Locked, STATE, lock};

/// The number of atomic operations that one yield counts as. A thread that performs too many in a
/// row must let another thread run.
const YIELD_COST: u32 = 400;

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

/// A lock that is held during a race. Only one race can run at a time, because the functions that
/// instrumented code calls (the hooks) are global.
static EXCLUSIVE: Mutex<()> = Mutex::new(());

thread_local! {
    /// The index of this thread in the race.
    static INDEX: Cell<Option<usize>> = const { Cell::new(None) };
    /// Whether this thread is executing the scheduler's own code. That code has atomic operations
    /// too, which call back into the scheduler like those of the submission.
    static IS_INSIDE: Cell<bool> = const { Cell::new(false) };
    /// Whether this thread's atomic operations are counted as places at which the thread can be
    /// preempted.
    static IS_COUNTED: Cell<bool> = const { Cell::new(false) };
}

/// Runs a race: two operations on two new threads, of which only one runs at a time. Propagates the
/// first panic of a thread.
///
/// `plan` says where the threads are preempted, and the returned record says how they actually ran.
/// If the operations are async, `helper` runs the tasks of their runtime, on the calling thread.
pub fn run(
    plan: Plan,
    operations: [&mut (dyn FnMut() + Send); 2],
    helper: Option<&dyn Fn()>,
) -> Record {
    // The hooks are the functions through which atomic operations and futex calls enter the
    // scheduler. The hooks and the state are global, so only one race can run at a time.
    let _exclusive = lock(&EXCLUSIVE);
    *lock(&STATE) = Some(State::new(plan, helper.is_some()));
    MOULINETTE_HOOKS.store(ptr::from_ref(&HOOKS).cast_mut(), SeqCst);

    let panics = Mutex::new(Vec::new());
    thread::scope(|scope| {
        let [first, second] = operations;
        let threads = [
            scope.spawn(|| run_as_race_thread(0, first, &panics)),
            scope.spawn(|| run_as_race_thread(1, second, &panics)),
        ];
        if let Some(mut helper) = helper {
            run_as_race_thread(HELPER, &mut helper, &panics);
        }

        // Unlike the end of the scope, this waits for the destructors of thread-locals.
        for thread in threads {
            let _ = thread.join();
        }
    });

    MOULINETTE_HOOKS.store(ptr::null_mut(), SeqCst);
    let record = lock(&STATE).take().map(|state| state.record);

    let first_panic = lock(&panics).drain(..).next();
    match first_panic {
        Some(panic) => resume_unwind(panic),
        None => record.unwrap_or_default(),
    }
}

/// Runs `work` on this thread under the scheduler's control, as the thread `index` of the race. A
/// panic is added to `panics`, so that the other threads can finish.
fn run_as_race_thread(
    index: usize,
    work: &mut dyn FnMut(),
    panics: &Mutex<Vec<Box<dyn Any + Send>>>,
) {
    INDEX.set(Some(index));
    without_hooks(|| {
        let mut locked = Locked::new();
        // A thread that starts late may have lost its turn already.
        if locked.state().status[index] == Status::InBlockingCall {
            locked.state().status[index] = Status::Ready;
        }
        drop(locked.wait_for_turn(index));
    });

    if let Err(panic) = catch_unwind(AssertUnwindSafe(work)) {
        IS_COUNTED.set(false);
        lock(panics).push(panic);
    }

    suspend(index, Status::Done);
    INDEX.set(None);
}

/// Lets another thread of the race run in place of `thread`, which must be the calling thread and
/// gets the new `status`. Returns without waiting until `thread` may run again.
fn suspend(thread: usize, status: Status) {
    without_hooks(|| Locked::with_turn(thread).update(|state| state.suspend(thread, status)));
}

/// Runs `code`. `is_counted` says whether the atomic operations in `code` count as places at which
/// the schedule can preempt this thread.
pub fn counted<T>(is_counted: bool, code: impl FnOnce() -> T) -> T {
    let before = IS_COUNTED.replace(is_counted);
    let result = code();
    IS_COUNTED.set(before);
    result
}

/// The next job of the helper thread, which drives the tokio runtime during an async race.
#[cfg(feature = "tokio")]
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Job {
    /// Run the tasks that are ready, without advancing a paused clock.
    RunTasks,
    /// Drive the async runtime until one of the two racing operations can continue. At present
    /// neither can.
    Wait,
}

/// Waits until the helper thread, which drives the tokio runtime during an async race, has a job,
/// and returns that job. Returns `None` once both operations have returned.
#[cfg(feature = "tokio")]
pub fn next_job() -> Option<Job> {
    without_hooks(|| {
        let mut locked = Locked::with_turn(HELPER);
        if !locked.state().tasks_are_due {
            locked.update(|state| state.suspend(HELPER, Status::Standby));
            locked = locked.wait_for_turn(HELPER);
        }

        let state = locked.state();
        if state.tasks_are_due {
            state.tasks_are_due = false;
            return Some(Job::RunTasks);
        }

        let have_both_returned = state.status[..HELPER] == [Status::Done; 2];
        if have_both_returned {
            None
        } else {
            Some(Job::Wait)
        }
    })
}

/// Lets the helper thread run the runtime's ready tasks before the calling operation goes on.
#[cfg(feature = "tokio")]
pub fn run_tasks() {
    step(|state, _| {
        if state.status[HELPER] == Status::Standby {
            state.tasks_are_due = true;
            state.give(HELPER);
        }
    });
}

/// Runs `code` so that its atomic operations and futex calls do not enter the scheduler. If `code`
/// locks the race's state, it must release the lock before it returns.
fn without_hooks<T>(code: impl FnOnce() -> T) -> T {
    IS_INSIDE.set(true);
    let result = code();
    IS_INSIDE.set(false);
    result
}

/// Returns the index of this thread in the race, or `None` if the thread is not part of the race or
/// is already inside the scheduler.
fn controlled_thread() -> Option<usize> {
    let index = INDEX.get()?;
    if IS_INSIDE.get() { None } else { Some(index) }
}

/// Applies `change` to the race's state on behalf of the calling thread, which then waits for its
/// turn to run. Does nothing on a thread that the scheduler does not control.
fn step(change: impl FnOnce(&mut State, usize)) {
    let Some(thread) = controlled_thread() else {
        return;
    };
    without_hooks(|| {
        let mut locked = Locked::with_turn(thread);
        locked.update(|state| change(state, thread));
        drop(locked.wait_for_turn(thread));
    });
}

/// The hook that is called before each atomic operation. The calling thread may be preempted here.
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

/// The hook that is called when a thread yields. Such a thread may be waiting for another thread in
/// a loop. So a yield counts as `YIELD_COST` atomic operations, which makes the scheduler switch
/// threads sooner.
extern "C" fn spin() {
    step(|state, thread| state.spend(thread, YIELD_COST));
}

/// Emulates a futex wait for a thread of a race, in which only the thread that has the *turn* runs.
/// If `word` still holds `expected`, this thread gives up its turn until it is woken or `timeout`
/// nanoseconds have passed. See [`Hooks::wait`] for the result.
///
/// # Safety
///
/// `word` must point to a futex.
unsafe extern "C" fn wait(word: *const u32, expected: u32, timeout: u64) -> i32 {
    // The kernel performs the wait of a thread that the scheduler does not control.
    let Some(thread) = controlled_thread() else {
        return NOT_EMULATED;
    };

    // The scheduler's own locking must not enter the scheduler again.
    without_hooks(|| {
        let mut locked = Locked::with_turn(thread);
        // SAFETY: a futex is an aligned word that is accessed atomically and outlives its waits.
        let futex = unsafe { AtomicU32::from_ptr(word.cast_mut()) };
        if futex.load(SeqCst) != expected {
            return EAGAIN;
        }

        let deadline = match timeout {
            NO_TIMEOUT => None,
            nanoseconds => Some(Instant::now() + Duration::from_nanos(nanoseconds)),
        };
        locked.update(|state| state.suspend(thread, Status::Futex(word.addr())));

        let (_locked, timed_out) = locked.wait_for_turn_until(thread, deadline);
        if timed_out { ETIMEDOUT } else { WOKEN }
    })
}

/// Wakes the threads that wait on `word`, and returns their number. All of them are woken, since
/// users of a futex must expect spurious wakes.
extern "C" fn wake(word: *const u32) -> u32 {
    if IS_INSIDE.get() {
        return 0;
    }

    without_hooks(|| {
        let mut locked = Locked::new();
        // A thread that does not belong to the race may get here after its end.
        if !locked.has_race() {
            return 0;
        }
        locked.update(|state| state.wake_waiters(word.addr()))
    })
}

/// Lets other threads run while this one is in a blocking call.
extern "C" fn leave() {
    if let Some(thread) = controlled_thread() {
        suspend(thread, Status::InBlockingCall);
    }
}

/// Waits until the race's scheduler lets this thread run again, after the thread has returned from
/// a blocking call.
extern "C" fn enter() {
    step(|_, _| {});
}
