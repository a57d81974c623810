//! Spawns tokio tasks for drivers.
//!
//! `tokio::spawn` generates about 200 functions for each type of future. [`spawn`] erases the types
//! of the future and of its output, so that they are compiled in advance.

use std::any::Any;
use std::future::Future;
use std::marker::PhantomData;
use std::pin::Pin;
use std::task::{Context, Poll};

use tokio::task::{JoinError, JoinHandle};

use crate::busy_wait::Throttled;

type Output = Box<dyn Any + Send>;

/// Starts a task on the current runtime, like `tokio::spawn`.
///
/// # Panics
///
/// Panics outside a runtime.
pub fn spawn<T: Send + 'static>(future: impl Future<Output = T> + Send + 'static) -> Task<T> {
    let handle = Handle::spawn(Box::pin(async { Box::new(future.await) as Output }));
    Task {
        handle,
        output: PhantomData,
    }
}

/// A future for the output of a task. If it is dropped, the task keeps running.
pub struct Task<T> {
    handle: Handle,
    output: PhantomData<fn() -> T>,
}

impl<T> Task<T> {
    /// Cancels the task.
    pub fn abort(&self) {
        self.handle.0.abort();
    }

    /// Returns whether the task has ended.
    pub fn is_finished(&self) -> bool {
        self.handle.0.is_finished()
    }
}

impl<T: 'static> Future for Task<T> {
    type Output = Result<T, JoinError>;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        let output = std::task::ready!(self.get_mut().handle.poll(context))?;
        Poll::Ready(Ok(*output.downcast().expect("`spawn` has boxed a `T`")))
    }
}

/// The part of a task that is not generic.
struct Handle(JoinHandle<Output>);

impl Handle {
    // An inlined function would be compiled with the driver.
    #[inline(never)]
    fn spawn(future: Pin<Box<dyn Future<Output = Output> + Send>>) -> Self {
        Self(tokio::spawn(Throttled::new(future)))
    }

    #[inline(never)]
    fn poll(&mut self, context: &mut Context<'_>) -> Poll<Result<Output, JoinError>> {
        Pin::new(&mut self.0).poll(context)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::block_on;

    #[test]
    fn a_task_ends_with_its_output_a_panic_or_its_cancellation() {
        block_on(async {
            assert_eq!(spawn(async { "output" }).await.ok(), Some("output"));
            let panicked = spawn(async { panic!("expected") }).await;
            assert!(panicked.is_err_and(|error| error.is_panic()));
            let endless = spawn(std::future::pending::<()>());
            tokio::task::yield_now().await;
            assert!(!endless.is_finished());
            endless.abort();
            assert!(endless.await.is_err_and(|error| error.is_cancelled()));
        });
    }
}
