//! Hands out job slots in priority order.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tokio::sync::Notify;

use super::slots::{HostSlot, HostSlots};
use crate::waiting;
use moulinette_model::locale::tr;

/// Sleeping jobs need no CPU but do use memory, so their number is limited too.
const RUNNING_JOBS_PER_SLOT: usize = 5;
/// How often to check whether another process has released a slot.
const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// How often to check whether the holders of slots are suspended.
const SUSPENSION_INTERVAL: Duration = Duration::from_secs(1);
/// A grader that gets no slot for this long runs one job at a time without one, because the
/// holders may be suspended where it cannot see them.
const STARVATION_TIMEOUT: Duration = Duration::from_secs(120);

/// The queue's rank, then the order of arrival. Jobs that are already running have no rank.
type Priority = (Option<u64>, u64);

#[derive(Debug)]
pub(super) struct Dispatcher {
    pub jobs: usize,
    host: HostSlots,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    waiters: BTreeMap<Priority, Arc<Notify>>,
    arrivals: u64,
    held: usize,
    running: usize,
    starved_since: Option<Instant>,
    /// The number of slots that suspended graders hold, and when they were counted.
    suspended: Option<(usize, Instant)>,
    has_announced_wait: bool,
}

/// The right to use one CPU, until dropped.
pub(super) struct Slot {
    _host: Option<HostSlot>,
    _held: Guard,
}

/// Removes an entry from the dispatcher's state when dropped, and wakes the first waiter.
pub(super) struct Guard(Arc<Dispatcher>, Entry);

enum Entry {
    Waiter(Priority),
    Held,
    Running,
}

impl Dispatcher {
    pub fn new(jobs: usize, host: HostSlots) -> Arc<Self> {
        Arc::new(Self {
            jobs,
            host,
            state: Mutex::default(),
        })
    }

    /// Waits for a slot. Lower ranks go first, and `None` before all others.
    pub async fn acquire(self: &Arc<Self>, rank: Option<u64>) -> Slot {
        let wake = Arc::new(Notify::new());
        let priority = {
            let mut state = self.state();
            state.arrivals += 1;
            let priority = (rank, state.arrivals);
            state.waiters.insert(priority, Arc::clone(&wake));
            priority
        };
        let _waiting = Guard(Arc::clone(self), Entry::Waiter(priority));
        loop {
            if !self.is_next(priority) {
                wake.notified().await;
            } else if let Some(slot) = self.try_acquire() {
                return slot;
            } else {
                let _ = tokio::time::timeout(POLL_INTERVAL, wake.notified()).await;
            }
        }
    }

    /// Counts a job as running until the guard is dropped.
    pub fn count_running(self: &Arc<Self>) -> Guard {
        self.state().running += 1;
        Guard(Arc::clone(self), Entry::Running)
    }

    pub fn has_running_jobs(&self) -> bool {
        self.state().running > 0
    }

    fn is_next(&self, priority: Priority) -> bool {
        let state = self.state();
        let has_room = priority.0.is_none() || state.running < self.jobs * RUNNING_JOBS_PER_SLOT;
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

    /// Returns whether a job may start although other graders hold the remaining slots.
    fn may_run_without_slot(&self, state: &mut State) -> bool {
        let recent = state
            .suspended
            .filter(|(_, at)| at.elapsed() < SUSPENSION_INTERVAL);
        let counted = recent.unwrap_or_else(|| (self.host.count_suspended(), Instant::now()));
        state.suspended = Some(counted);
        if state.held < counted.0 {
            state.starved_since = None;
            return true;
        }
        if state.held > 0 {
            return false;
        }
        let waited = state
            .starved_since
            .get_or_insert_with(Instant::now)
            .elapsed();
        if waited >= waiting::ANNOUNCE_AFTER
            && !std::mem::replace(&mut state.has_announced_wait, true)
        {
            waiting::announce(&tr!("waiting-slots"));
        }
        waited >= STARVATION_TIMEOUT
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Guard {
    fn drop(&mut self) {
        let mut state = self.0.state();
        match self.1 {
            Entry::Waiter(priority) => drop(state.waiters.remove(&priority)),
            Entry::Held => state.held -= 1,
            Entry::Running => state.running -= 1,
        }
        if let Some(first) = state.waiters.values().next() {
            first.notify_one();
        }
    }
}
