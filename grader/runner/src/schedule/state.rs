//! The state of a race, and the choice of the thread that runs next.

use std::backtrace::Backtrace;

/// The index of the thread that drives an async runtime. The operations are threads 0 and 1.
pub const HELPER: usize = 2;

/// Atomic operations in a row after which a thread must let another run, since it may be spinning.
const MAX_STREAK: u32 = 4000;

/// Later switches are not recorded.
const MAX_SWITCHES: usize = 12;

/// The preemptions of one run.
#[derive(Debug, Clone, Copy, Default)]
pub struct Plan {
    /// The thread that starts.
    pub first: usize,
    /// The index of the atomic operation before which each thread is preempted. With none, the
    /// second thread starts only after the first has returned.
    pub pauses: [Option<u32>; 2],
    /// Whether to capture a backtrace at each switch.
    pub locates: bool,
    /// Whether the last preemption is only recorded, and nothing after it.
    pub is_dry: bool,
}

/// The reason why a thread stopped running.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stop {
    /// The plan preempted it.
    Preempted,
    /// It blocked or was spinning.
    Waited,
    /// Its operation ended.
    Returned,
}

/// The record of one run.
#[derive(Debug, Default)]
pub struct Record {
    /// The number of atomic operations of each thread.
    pub points: [u32; 2],
    /// The thread that stopped, why and where, for each switch between the two operations.
    pub switches: Vec<(usize, Stop, Option<Backtrace>)>,
    /// Whether a thread lost its turn because it seemed blocked.
    pub stalled: bool,
}

/// Whether a thread can run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Status {
    /// It runs, or waits for its turn.
    Ready,
    /// It starts when the other operation has returned.
    Held,
    /// It waits for a wake of the futex at this address.
    Futex(usize),
    /// It is in another blocking call.
    Outside,
    /// The helper waits until it is needed.
    Standby,
    /// It has ended, or does not exist.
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
    /// Whether an operation has asked the helper to run tasks.
    pub tasks_are_due: bool,
    /// The record so far.
    pub record: Record,
    /// The operation that ran last.
    current: usize,
    streak: u32,
    /// The last stop of the current operation. It is a switch only if the other one runs next.
    stop: Option<(Stop, Option<Backtrace>)>,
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
        if plan.pauses == [None, None] {
            status[1 - plan.first] = Status::Held;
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
            stop: None,
            is_recording: true,
        }
    }

    /// Counts an atomic operation of `thread`, and preempts the thread if the plan says so.
    pub fn count_point(&mut self, thread: usize) {
        let index = self.record.points[thread];
        self.record.points[thread] = index.saturating_add(1);
        if self.plan.pauses[thread] != Some(index) || self.status[1 - thread] != Status::Ready {
            return;
        }
        self.note(thread, Stop::Preempted);
        let is_last = thread != self.plan.first || self.plan.pauses[1 - thread].is_none();
        if self.plan.is_dry && is_last {
            self.record_stop();
            self.is_recording = false;
        } else {
            self.give(1 - thread);
        }
    }

    /// Adds to the streak of `thread`. After a long one, the next ready thread runs.
    pub fn spend(&mut self, thread: usize, cost: u32) {
        self.streak += cost;
        if self.streak < MAX_STREAK {
            return;
        }
        self.streak = 0;
        let others = [(thread + 1) % 3, (thread + 2) % 3];
        if let Some(&next) = others
            .iter()
            .find(|other| self.status[**other] == Status::Ready)
        {
            self.note(thread, Stop::Waited);
            self.give(next);
        }
    }

    /// Takes the turn from `thread`, which cannot go on, and gives it to another if possible.
    pub fn suspend(&mut self, thread: usize, status: Status) {
        self.status[thread] = status;
        if status != Status::Done {
            self.note(thread, Stop::Waited);
        } else if thread != HELPER {
            self.note(thread, Stop::Returned);
            self.record_stop();
            if self.status[1 - thread] == Status::Held {
                self.status[1 - thread] = Status::Ready;
            }
        }
        let order = [self.current, 1 - self.current, HELPER];
        let can_run =
            |next: &&usize| matches!(self.status[**next], Status::Ready | Status::Standby);
        match order.iter().find(can_run) {
            Some(&next) => self.give(next),
            None => self.turn = None,
        }
    }

    /// Gives the turn to `thread`.
    pub fn give(&mut self, thread: usize) {
        (self.turn, self.status[thread]) = (Some(thread), Status::Ready);
        self.progress += 1;
        if thread != HELPER && thread != self.current {
            self.record_stop();
            (self.current, self.streak) = (thread, 0);
        }
    }

    fn note(&mut self, thread: usize, stop: Stop) {
        if thread != HELPER && self.is_recording {
            let is_located = self.plan.locates && stop != Stop::Returned;
            self.stop = Some((stop, is_located.then(Backtrace::force_capture)));
        }
    }

    fn record_stop(&mut self) {
        if let Some((stop, place)) = self.stop.take() {
            self.record.switches.push((self.current, stop, place));
            self.is_recording = self.record.switches.len() < MAX_SWITCHES;
        }
    }
}
