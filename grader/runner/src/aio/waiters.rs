//! Lets several calls wait at once, to find an event that wakes too few of them.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use tokio::task::LocalSet;

use super::{Boxed, Runtime, propagate};

/// The time that a waiter gets to start waiting, and that passes between two events.
const SETTLING_TIME: Duration = Duration::from_millis(2);

impl Runtime {
    /// Starts the `waiters` in order, and runs the `events` in order while the waiters wait.
    /// Returns the outputs of the waiters, followed by those of the events.
    ///
    /// Each waiter is a task of its own. With `tokio::join!`, waking one waiter would poll them
    /// all, which hides a lost wake-up. A waiter must end by itself, so give it a timeout that is
    /// longer than 2 ms for each waiter and event. Use a runtime whose clock is paused.
    ///
    /// # Panics
    ///
    /// Propagates a panic of a waiter or an event.
    pub fn while_waiting<T: 'static>(
        &self,
        waiters: Vec<Boxed<'static, T>>,
        events: Vec<Boxed<'static, T>>,
    ) -> Vec<T> {
        let mut outputs = Vec::new();
        let mut tasks: Vec<Boxed<'static>> = Vec::new();
        for future in waiters.into_iter().chain(events) {
            let output = Rc::new(RefCell::new(None));
            outputs.push(Rc::clone(&output));
            tasks.push(Box::pin(async move {
                output.replace(Some(future.await));
            }));
        }

        self.start_in_turn(tasks);
        outputs.iter().filter_map(|output| output.take()).collect()
    }

    /// Starts each of `tasks` once the earlier tasks have settled, and waits until all have ended.
    // An inlined function would be compiled with the driver.
    #[inline(never)]
    fn start_in_turn(&self, tasks: Vec<Boxed<'static>>) {
        self.block_on(async {
            let local = LocalSet::new();
            local.run_until(spawn_and_join(tasks)).await;
        });
    }
}

async fn spawn_and_join(tasks: Vec<Boxed<'static>>) {
    let mut handles = Vec::new();
    for task in tasks {
        handles.push(tokio::task::spawn_local(task));
        tokio::time::sleep(SETTLING_TIME).await;
    }

    for handle in handles {
        if let Err(error) = handle.await {
            propagate(error);
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::sync::Notify;

    use super::*;
    use crate::aio::Flavor;

    /// Returns which of two waiters `wake` has woken, followed by `true` for the event.
    fn woken_by(wake: fn(&Notify)) -> Vec<bool> {
        let notify = Rc::new(Notify::new());
        let waiter = || -> Boxed<'static, bool> {
            let notify = Rc::clone(&notify);
            Box::pin(async move {
                let limit = Duration::from_secs(1);
                tokio::time::timeout(limit, notify.notified()).await.is_ok()
            })
        };
        let waiters = vec![waiter(), waiter()];
        let event = Box::pin(async move {
            wake(&notify);
            true
        });

        Runtime::new(Flavor::Paused).while_waiting(waiters, vec![event])
    }

    #[test]
    fn a_waiter_that_is_not_woken_times_out() {
        assert_eq!(woken_by(Notify::notify_waiters), [true, true, true]);
        assert_eq!(woken_by(Notify::notify_one), [true, false, true]);
    }
}
