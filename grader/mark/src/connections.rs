//! Limits the number of open connections.
//!
//! A full server that refused new connections could be blocked by anybody who keeps some open. So
//! a new connection replaces the connection that has been idle for the longest time.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Instant;

use tokio::task::JoinHandle;

/// The most open connections. It is well below 1024, the usual limit on open files.
const MAX_CONNECTIONS: usize = 256;

/// The open connections, each with the task that serves it.
#[derive(Default)]
pub(crate) struct Connections(Vec<(JoinHandle<()>, Activity)>);

/// The state of one connection, which its task keeps up to date.
#[derive(Clone)]
pub(crate) struct Activity(Arc<Mutex<State>>);

/// The states are ordered, so that the connection to close first has the least state.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum State {
    /// No marker's call has been under way since this time.
    Idle(Instant),
    /// A marker's call is under way.
    Busy,
}

impl Connections {
    /// Starts the task that `serve` returns for a new connection. If the limit is reached, closes
    /// another connection first.
    pub(crate) async fn add<F>(&mut self, serve: impl FnOnce(Activity) -> F)
    where
        F: Future<Output = ()> + Send + 'static,
    {
        self.0.retain(|(task, _)| !task.is_finished());
        if self.0.len() >= MAX_CONNECTIONS {
            self.close_least_active().await;
        }

        let activity = Activity(Arc::new(Mutex::new(State::Idle(Instant::now()))));
        let task = tokio::spawn(serve(activity.clone()));
        self.0.push((task, activity));
    }

    async fn close_least_active(&mut self) {
        let indices = 0..self.0.len();
        let Some(index) = indices.min_by_key(|&index| self.0[index].1.get()) else {
            return;
        };

        let (task, _) = self.0.swap_remove(index);
        task.abort();
        let _ = task.await;
    }
}

impl Activity {
    /// Records that a marker's call has begun.
    pub(crate) fn begin_call(&self) {
        self.set(State::Busy);
    }

    /// Records that the call has been answered.
    pub(crate) fn end_call(&self) {
        self.set(State::Idle(Instant::now()));
    }

    fn get(&self) -> State {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn set(&self, state: State) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = state;
    }
}
