//! Lets a paused clock advance while a future waits in a loop of `yield_now`.
//!
//! Tokio advances a paused clock only while all tasks are idle, and such a *busy wait* is never
//! idle. The wait would end on a real clock, so it must end here too. A future that keeps waking
//! itself is therefore suspended until the clock has moved. Polls are counted, and not timed, so the
//! result does not depend on the host.

use std::cell::Cell;
use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::task::{Context, Poll, Wake, Waker};
use std::time::Duration;

use tokio::runtime::Handle;
use tokio::time::{Instant, Sleep};

use crate::std_hooks;

/// The number of yields at one instant that make a busy wait.
const YIELDS_BEFORE_FIRST_SUSPENSION: u32 = 200;
/// The same number for a future that has been suspended before.
const YIELDS_BETWEEN_SUSPENSIONS: u32 = 2;

/// With [`Pace::Growing`], each suspension lasts a sixteenth of the time waited so far: after a
/// wait of 16 s, the clock advances by 1 s.
const SUSPENSION_DIVISOR: u32 = 16;
const MIN_SUSPENSION: Duration = Duration::from_millis(1);
const MAX_SUSPENSION: Duration = Duration::from_secs(10);
/// The time of a wait after which [`Pace::Fixed`] gives way to growing suspensions.
const MAX_FIXED_WAIT: Duration = Duration::from_secs(5);

thread_local! {
    /// The argument of the last call of [`restart`] in the current poll.
    static NEW_PACE: Cell<Option<Pace>> = const { Cell::new(None) };
}

/// The steps in which the clock advances during a busy wait. The wait ends up to one step late.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Pace {
    /// Each step is a sixteenth of the wait so far, so a long wait takes few polls.
    Growing,
    /// Each step has this length, during the first 5 s of the wait.
    Fixed(Duration),
}

impl Pace {
    /// Returns the next step of a wait that has lasted for the time `waited`.
    fn step_after(self, waited: Duration) -> Duration {
        match self {
            Self::Fixed(step) if waited < MAX_FIXED_WAIT => step,
            _ => (waited / SUSPENSION_DIVISOR).clamp(MIN_SUSPENSION, MAX_SUSPENSION),
        }
    }
}

/// Ends the busy wait of the current future, and sets the `pace` of its next busy wait.
///
/// Two waits in a row look like one long wait, so the second wait would end much too late. A driver
/// therefore calls this function in its future, before each call whose duration it measures.
pub fn restart(pace: Pace) {
    NEW_PACE.set(Some(pace));
}

/// Like `tokio::task::yield_now`, but never part of a busy wait. A driver that yields many times
/// must use this function, or a paused clock would advance.
pub async fn yield_now() {
    restart(Pace::Growing);
    tokio::task::yield_now().await;
}

/// A future that polls `inner`, and suspends `inner` during a busy wait on a paused clock.
pub(crate) struct Throttled<F> {
    inner: F,
    /// The waker that `inner` gets.
    relay: Option<Arc<Relay>>,
    /// The paused clock's time at the last poll of `inner`.
    polled_at: Option<Instant>,
    /// The number of the runtime's tasks after the last poll of `inner`.
    tasks: usize,
    /// The number of yields in a row at `polled_at`.
    yields: u32,
    /// The start of the current busy wait, if there is one.
    waiting_since: Option<Instant>,
    pace: Pace,
    /// The number of yields at one instant that start a suspension.
    max_yields: u32,
    suspension: Option<Pin<Box<Sleep>>>,
}

impl<F: Future + Unpin> Throttled<F> {
    pub(crate) fn new(inner: F) -> Self {
        Self {
            inner,
            relay: None,
            polled_at: None,
            tasks: 0,
            yields: 0,
            waiting_since: None,
            pace: Pace::Growing,
            max_yields: YIELDS_BEFORE_FIRST_SUSPENSION,
            suspension: None,
        }
    }

    /// Returns whether a suspension goes on. Any wake-up after the clock has moved ends the
    /// suspension, because a timer of `inner` may have expired.
    fn is_suspended(&mut self, context: &mut Context<'_>) -> bool {
        let Some(suspension) = &mut self.suspension else {
            return false;
        };

        let has_clock_moved = self.polled_at != Some(Instant::now());
        !has_clock_moved && suspension.as_mut().poll(context).is_pending()
    }

    /// Returns the waker for `inner`, which passes wake-ups on to `outer`.
    fn relay_to(&mut self, outer: &Waker) -> Arc<Relay> {
        self.relay.take_if(|relay| !relay.outer.will_wake(outer));

        let relay = self.relay.get_or_insert_with(|| {
            Arc::new(Relay {
                outer: outer.clone(),
                is_woken_by_task: AtomicBool::new(false),
            })
        });
        Arc::clone(relay)
    }

    /// Counts a poll that has left `inner` pending, and starts a suspension after too many yields.
    fn count_poll(&mut self, has_progressed: bool) {
        let now = Instant::now();
        let has_clock_moved = self.polled_at.replace(now) != Some(now);
        let was_suspended = self.suspension.take().is_some();

        let has_slept = has_clock_moved && !was_suspended;
        if has_progressed || has_slept {
            self.waiting_since = None;
        }
        if has_progressed || has_clock_moved {
            self.yields = 0;
        }
        self.yields += 1;

        if self.yields >= self.max_yields {
            let waited = now - *self.waiting_since.get_or_insert(now);
            let step = self.pace.step_after(waited);
            self.suspension = Some(Box::pin(tokio::time::sleep(step)));
            self.max_yields = YIELDS_BETWEEN_SUSPENSIONS;
        }
    }
}

impl<F: Future + Unpin> Future for Throttled<F> {
    type Output = F::Output;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<F::Output> {
        let this = self.get_mut();
        if !std_hooks::is_clock_paused() {
            return Pin::new(&mut this.inner).poll(context);
        }
        if this.is_suspended(context) {
            return Poll::Pending;
        }

        let relay = this.relay_to(context.waker());
        let is_woken_by_task = relay.is_woken_by_task.swap(false, Relaxed);
        let waker = Waker::from(relay);

        // A task that ends calls the waker of its `JoinHandle` outside any task, as a yield does.
        let has_task_ended = count_tasks() < this.tasks;

        NEW_PACE.set(None);
        let poll = Pin::new(&mut this.inner).poll(&mut Context::from_waker(&waker));
        if poll.is_pending() {
            // Tokio also makes a task yield after it has done much work without waiting.
            let has_used_budget = !tokio::task::coop::has_budget_remaining();
            let has_task_progressed = is_woken_by_task || has_task_ended;
            let new_pace = NEW_PACE.get();

            this.tasks = count_tasks();
            this.pace = new_pace.unwrap_or(this.pace);
            this.count_poll(has_task_progressed || has_used_budget || new_pace.is_some());
        }
        poll
    }
}

fn count_tasks() -> usize {
    Handle::current().metrics().num_alive_tasks()
}

/// A waker that notes whether a task has called it. After a yield, the caller is tokio's scheduler,
/// and not a task.
struct Relay {
    outer: Waker,
    is_woken_by_task: AtomicBool,
}

impl Wake for Relay {
    fn wake(self: Arc<Self>) {
        if tokio::task::try_id().is_some() {
            self.is_woken_by_task.store(true, Relaxed);
        }
        self.outer.wake_by_ref();
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::timeout;

    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);

    /// Returns the time that passes on a paused clock while `future` runs.
    fn measure(future: impl Future<Output = ()>) -> Duration {
        let mut builder = tokio::runtime::Builder::new_current_thread();
        let runtime = builder.enable_all().start_paused(true).build().unwrap();
        let _clock = std_hooks::set_clock_paused(true);

        runtime.block_on(async {
            let start = Instant::now();
            Throttled::new(Box::pin(future)).await;
            start.elapsed()
        })
    }

    async fn yield_for(time: Duration) {
        let deadline = Instant::now() + time;
        while Instant::now() < deadline {
            tokio::task::yield_now().await;
        }
    }

    #[test]
    fn a_timeout_ends_a_busy_wait_on_time() {
        let waited = measure(async {
            assert!(timeout(MINUTE, yield_for(2 * MINUTE)).await.is_err());
        });
        assert_eq!(waited, MINUTE);
    }

    #[test]
    fn a_busy_wait_for_a_deadline_ends_soon_after_the_deadline() {
        let waited = measure(yield_for(MINUTE));
        assert!((MINUTE..MINUTE * 11 / 10).contains(&waited), "{waited:?}");
    }

    #[test]
    fn a_restarted_wait_ends_at_most_one_step_late() {
        let time = Duration::from_millis(800);
        let step = Duration::from_millis(3);

        for (pace, max_delay) in [(Pace::Fixed(step), step), (Pace::Growing, time / 15)] {
            measure(async {
                yield_for(MINUTE).await;

                let start = Instant::now();
                restart(pace);
                yield_for(time).await;
                assert!(start.elapsed() < time + max_delay, "{pace:?}");
            });
        }
    }

    #[test]
    fn work_takes_no_time() {
        let waited = measure(async {
            for _ in 0..1000 {
                yield_now().await;
            }
            for _ in 0..1000 {
                tokio::spawn(async {}).await.unwrap();
            }
            for _ in 0..100_000 {
                tokio::task::coop::consume_budget().await;
            }
        });
        assert_eq!(waited, Duration::ZERO);
    }
}
