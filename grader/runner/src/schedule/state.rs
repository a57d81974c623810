//! The state of a race, and the choice of the thread that runs next.

use std::backtrace::Backtrace;

/// The index of the thread that drives an async runtime. The operations are threads 0 and 1.
pub const HELPER: usize = 2;

/// The number of atomic operations in a row after which a thread must let another thread run, since
/// it may be waiting in a loop.
const MAX_STREAK: u32 = 4000;

/// The most switches between threads that are recorded for one run of a race.
const MAX_SWITCHES: usize = 12;

/// The schedule of one run of a race: which thread starts, and where the threads are preempted.
#[derive(Debug, Clone, Copy, Default)]
pub struct Plan {
    /// The thread that starts.
    pub first: usize,
    /// For each thread, the index of the atomic operation before which the thread is preempted. If
    /// both are `None`, the second thread starts only after the first has returned.
    pub pauses: [Option<u32>; 2],
    /// Whether to capture a backtrace at each switch.
    pub locates: bool,
    /// Whether the last preemption is recorded but not carried out. Its source line can then be
    /// found even if the preemption would cause a hang. Nothing is recorded after that preemption.
    pub is_dry: bool,
}

/// The reason why a thread stopped running.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stop {
    /// The schedule preempted the thread.
    Preempted,
    /// The thread blocked or was spinning.
    Waited,
    /// The thread's operation ended.
    Returned,
}

/// A change of turn from one operation to the other, or the end of an operation.
#[derive(Debug)]
pub struct Switch {
    /// The thread that stopped.
    pub thread: usize,
    /// The reason why the thread stopped.
    pub stop: Stop,
    /// The backtrace at which the thread stopped, if the plan asks for backtraces.
    pub backtrace: Option<Backtrace>,
}

/// The record of how the two threads ran in one run of a race.
#[derive(Debug, Default)]
pub struct Record {
    /// The number of atomic operations of each thread.
    pub points: [u32; 2],
    /// The first few switches.
    pub switches: Vec<Switch>,
    /// Whether a thread lost its turn because it seemed blocked.
    pub stalled: bool,
}

/// Whether a thread can run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Status {
    /// The thread runs, or waits for its turn.
    Ready,
    /// The thread has not started. It starts when the other operation of the race has returned.
    Held,
    /// The thread waits for a wake of the futex at this address.
    Futex(usize),
    /// The thread is in a blocking call other than a futex wait.
    InBlockingCall,
    /// The helper thread, which drives an async runtime, waits until it is needed.
    Standby,
    /// The thread has ended, or does not exist.
    Done,
}

/// The state that the threads of a race share.
#[derive(Debug)]
pub struct State {
    plan: Plan,
    /// The thread that may run.
    pub turn: Option<usize>,
    /// The status of each thread.
    pub status: [Status; 3],
    /// Increases whenever the running thread calls the scheduler.
    pub progress: u64,
    /// Whether an operation has asked the helper thread to run the async runtime's tasks.
    pub tasks_are_due: bool,
    /// The record so far.
    pub record: Record,
    /// The index of the racing operation that ran last, 0 or 1.
    current: usize,
    /// The number of atomic operations since the last switch between threads. A yield counts as
    /// many operations. See [`MAX_STREAK`].
    streak: u32,
    /// The reason and backtrace of the current operation's last stop. The stop is recorded as a
    /// switch only if the other operation runs next.
    pending_stop: Option<(Stop, Option<Backtrace>)>,
    is_recording: bool,
}

impl State {
    /// Creates the state in which the first thread has the turn.
    pub fn new(plan: Plan, has_helper: bool) -> Self {
        let helper = if has_helper {
            Status::Standby
        } else {
            Status::Done
        };
        let mut status = [Status::Ready, Status::Ready, helper];
        let is_sequential = plan.pauses == [None, None];
        if is_sequential {
            status[other_operation(plan.first)] = Status::Held;
        }
        Self {
            plan,
            turn: Some(plan.first),
            status,
            progress: 0,
            tasks_are_due: false,
            record: Record::default(),
            current: plan.first,
            streak: 0,
            pending_stop: None,
            is_recording: true,
        }
    }

    /// Counts an atomic operation of `thread`, and preempts the thread if the plan says so.
    pub fn count_point(&mut self, thread: usize) {
        let index = self.record.points[thread];
        self.record.points[thread] = index.saturating_add(1);

        let other = other_operation(thread);
        let is_planned_pause = self.plan.pauses[thread] == Some(index);
        if !is_planned_pause || self.status[other] != Status::Ready {
            return;
        }

        self.note_stop(thread, Stop::Preempted);
        let is_last_pause = thread != self.plan.first || self.plan.pauses[other].is_none();
        if self.plan.is_dry && is_last_pause {
            self.record_stop();
            self.is_recording = false;
        } else {
            self.give(other);
        }
    }

    /// Adds `cost` to the number of atomic operations that `thread` has performed in a row. If the
    /// number gets too large, the thread may be waiting in a loop, so the next ready thread runs.
    pub fn spend(&mut self, thread: usize, cost: u32) {
        self.streak += cost;
        if self.streak < MAX_STREAK {
            return;
        }
        self.streak = 0;

        for next in [(thread + 1) % 3, (thread + 2) % 3] {
            if self.status[next] == Status::Ready {
                self.note_stop(thread, Stop::Waited);
                self.give(next);
                return;
            }
        }
    }

    /// Sets the `status` of `thread`, which cannot go on, and passes the turn to another thread
    /// that can run, if there is one.
    pub fn suspend(&mut self, thread: usize, status: Status) {
        self.status[thread] = status;
        if status != Status::Done {
            self.note_stop(thread, Stop::Waited);
        } else if thread != HELPER {
            self.finish_operation(thread);
        }

        // The helper comes last, so that it waits on the runtime only if neither operation can run.
        for next in [self.current, other_operation(self.current), HELPER] {
            if matches!(self.status[next], Status::Ready | Status::Standby) {
                self.give(next);
                return;
            }
        }
        self.turn = None;
    }

    /// Records that the operation of `thread` has returned, and lets the other one start.
    fn finish_operation(&mut self, thread: usize) {
        self.note_stop(thread, Stop::Returned);
        self.record_stop();

        let other = other_operation(thread);
        if self.status[other] == Status::Held {
            self.status[other] = Status::Ready;
        }
    }

    /// Makes the threads that wait on the futex at `address` ready, and returns their number.
    pub fn wake_waiters(&mut self, address: usize) -> u32 {
        let mut woken = 0;
        for status in &mut self.status {
            if *status == Status::Futex(address) {
                *status = Status::Ready;
                woken += 1;
            }
        }
        woken
    }

    /// Gives the turn to `thread`.
    pub fn give(&mut self, thread: usize) {
        self.turn = Some(thread);
        self.status[thread] = Status::Ready;
        self.progress += 1;

        let is_switch = thread != HELPER && thread != self.current;
        if is_switch {
            self.record_stop();
            self.current = thread;
            self.streak = 0;
        }
    }

    /// Remembers why and where `thread` stops running. The stop is added to the record later, if
    /// another thread runs next.
    fn note_stop(&mut self, thread: usize, stop: Stop) {
        if thread == HELPER || !self.is_recording {
            return;
        }
        let is_located = self.plan.locates && stop != Stop::Returned;
        let backtrace = is_located.then(Backtrace::force_capture);
        self.pending_stop = Some((stop, backtrace));
    }

    /// Moves `pending_stop`, the reason why the current thread last stopped, into the race's list
    /// of switches between threads. Does nothing if no stop is pending.
    fn record_stop(&mut self) {
        let Some((stop, backtrace)) = self.pending_stop.take() else {
            return;
        };
        self.record.switches.push(Switch {
            thread: self.current,
            stop,
            backtrace,
        });
        self.is_recording = self.record.switches.len() < MAX_SWITCHES;
    }
}

/// Returns the thread of the operation that `thread` races with.
fn other_operation(thread: usize) -> usize {
    1 - thread
}
