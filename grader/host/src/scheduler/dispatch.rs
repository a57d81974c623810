//! Hands out job slots in priority order.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tokio::sync::Notify;

use super::slots::{HostSlot, HostSlots};
use crate::waiting;
use moulinette_model::locale::tr;

/// The most jobs that may be in progress at once, per job slot. Sleeping jobs need no slot, but
/// they still use memory.
const RUNNING_JOBS_PER_SLOT: usize = 5;
/// How often to check whether another process has released a slot.
const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// How often to count again the job slots that suspended graders hold.
const SUSPENSION_INTERVAL: Duration = Duration::from_secs(1);
/// The wait after which a grader without any slot runs one job at a time anyway. The holders of the
/// slots may be suspended in another container, where this grader cannot see them.
const STARVATION_TIMEOUT: Duration = Duration::from_secs(120);

/// The place of a job among the jobs that wait for a slot. The smallest value goes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Priority {
    /// The rank of the job's queue. Older queues have lower ranks, and go first. `None` goes before
    /// all ranks, and is for a job that has woken up after giving up its slot to sleep.
    rank: Option<u64>,
    arrival: u64,
}

#[derive(Debug)]
pub(super) struct Dispatcher {
    pub(super) jobs: usize,
    host: HostSlots,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    waiters: BTreeMap<Priority, Arc<Notify>>,
    arrivals: u64,
    /// The number of slots that this process holds.
    held: usize,
    /// The number of jobs in progress, including the jobs that sleep without a slot.
    running: usize,
    starved_since: Option<Instant>,
    /// The number of job slots that suspended graders hold, and the time of that count. A recent
    /// count is reused.
    suspended: Option<(usize, Instant)>,
    has_announced_wait: bool,
}

/// The right to use one CPU, until dropped.
pub(super) struct Slot {
    _host: Option<HostSlot>,
    _held: Guard,
}

/// A guard for one waiting job, held slot or running job in the dispatcher's state. Dropping the
/// guard removes that item from the state, and wakes the first waiting job.
pub(super) struct Guard(Arc<Dispatcher>, Entry);

enum Entry {
    Waiter(Priority),
    Held,
    Running,
}

impl Dispatcher {
    pub(super) fn new(jobs: usize, host: HostSlots) -> Arc<Self> {
        Arc::new(Self {
            jobs,
            host,
            state: Mutex::default(),
        })
    }

    /// Waits for a job slot, which is the permission to use one CPU. Slots are shared with the
    /// other graders on this host.
    ///
    /// `rank` is the priority of the job's queue, or `None` for a job that has already started and
    /// has woken from a sleep. Lower ranks go first, and `None` before all others. Equal ranks go
    /// in the order of arrival.
    pub(crate) async fn acquire(self: &Arc<Self>, rank: Option<u64>) -> Slot {
        let wake = Arc::new(Notify::new());
        let priority = {
            let mut state = self.state();
            state.arrivals += 1;
            let priority = Priority {
                rank,
                arrival: state.arrivals,
            };
            state.waiters.insert(priority, Arc::clone(&wake));
            priority
        };

        // The guard removes this waiter from the queue on return, or if the future is dropped.
        let _waiting = Guard(Arc::clone(self), Entry::Waiter(priority));

        loop {
            if !self.is_next(priority) {
                wake.notified().await;
            } else if let Some(slot) = self.try_acquire() {
                return slot;
            } else {
                // This waiter is first, but no slot is free. Poll, because another process cannot
                // wake it when that process releases a slot.
                let _ = tokio::time::timeout(POLL_INTERVAL, wake.notified()).await;
            }
        }
    }

    /// Returns a job slot if one is free and no job waits for a slot.
    pub(super) fn acquire_if_idle(self: &Arc<Self>) -> Option<Slot> {
        let has_waiters = !self.state().waiters.is_empty();
        if has_waiters {
            return None;
        }
        self.try_acquire()
    }

    /// Counts a job as running until the guard is dropped.
    pub(crate) fn count_running(self: &Arc<Self>) -> Guard {
        self.state().running += 1;
        Guard(Arc::clone(self), Entry::Running)
    }

    pub(crate) fn has_running_jobs(&self) -> bool {
        self.state().running > 0
    }

    /// Returns whether the waiting job with this `priority` is the first in line, and whether few
    /// enough jobs are in progress for it to start.
    fn is_next(&self, priority: Priority) -> bool {
        let state = self.state();
        let is_already_running = priority.rank.is_none();
        let has_room = is_already_running || state.running < self.jobs * RUNNING_JOBS_PER_SLOT;
        has_room && state.waiters.keys().next() == Some(&priority)
    }

    fn try_acquire(self: &Arc<Self>) -> Option<Slot> {
        let mut state = self.state();
        if state.held >= self.jobs {
            return None;
        }

        let host = self.host.try_acquire();
        if host.is_some() {
            state.starved_since = None;
        } else if !self.may_run_without_slot(&mut state) {
            return None;
        }

        state.held += 1;
        Some(Slot {
            _host: host,
            _held: Guard(Arc::clone(self), Entry::Held),
        })
    }

    /// Returns whether a job may start although other graders hold the remaining slots of the host.
    /// That is so if those graders are suspended, or if this grader has waited very long without
    /// any slot. A long wait is also announced to the user.
    fn may_run_without_slot(&self, state: &mut State) -> bool {
        // A suspended grader leaves the CPUs of its slots unused.
        if state.held < self.count_suspended(state) {
            state.starved_since = None;
            return true;
        }

        // This grader is not starved while one of its jobs runs.
        if state.held > 0 {
            return false;
        }

        let starved_since = state.starved_since.get_or_insert_with(Instant::now);
        let waited = starved_since.elapsed();
        if waited >= waiting::ANNOUNCE_AFTER && !state.has_announced_wait {
            state.has_announced_wait = true;
            waiting::announce(&tr!("waiting-slots"));
        }
        waited >= STARVATION_TIMEOUT
    }

    /// Returns the number of slots that suspended graders hold. A recent count is reused.
    fn count_suspended(&self, state: &mut State) -> usize {
        if let Some((count, counted_at)) = state.suspended
            && counted_at.elapsed() < SUSPENSION_INTERVAL
        {
            return count;
        }

        let count = self.host.count_suspended();
        state.suspended = Some((count, Instant::now()));
        count
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Guard {
    fn drop(&mut self) {
        let mut state = self.0.state();
        match self.1 {
            Entry::Waiter(priority) => {
                state.waiters.remove(&priority);
            }
            Entry::Held => state.held -= 1,
            Entry::Running => state.running -= 1,
        }

        if let Some(first) = state.waiters.values().next() {
            first.notify_one();
        }
    }
}
