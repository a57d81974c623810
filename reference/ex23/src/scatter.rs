//! Concurrent queries across partitions.

use std::future::poll_fn;
use std::pin::Pin;
use std::task::Poll;

/// Runs a query on several partitions and collects the results.
pub struct ScatterGather<T> {
    results: Vec<T>,
}

impl<T> ScatterGather<T> {
    /// Creates a collector with no results.
    #[must_use]
    pub fn new() -> Self {
        Self { results: Vec::new() }
    }

    /// Queries all `partitions` concurrently and stores the results. Takes as long as the slowest
    /// query.
    pub async fn scatter<F, Fut>(&mut self, partitions: &[u32], query_fn: F)
    where
        F: Fn(u32) -> Fut,
        Fut: Future<Output = T>,
    {
        let mut queries: Vec<Pin<Box<Fut>>> = partitions
            .iter()
            .map(|partition| Box::pin(query_fn(*partition)))
            .collect();
        let mut answers: Vec<Option<T>> = partitions.iter().map(|_| None).collect();
        poll_fn(|context| {
            for (query, answer) in queries.iter_mut().zip(&mut answers) {
                // A completed future must not be polled again.
                if answer.is_none()
                    && let Poll::Ready(result) = query.as_mut().poll(context)
                {
                    *answer = Some(result);
                }
            }
            if answers.iter().all(Option::is_some) {
                Poll::Ready(())
            } else {
                Poll::Pending
            }
        })
        .await;
        self.results.extend(answers.into_iter().flatten());
    }

    /// Returns the results in the order in which the partitions were given.
    #[must_use]
    pub fn gather(self) -> Vec<T> {
        self.results
    }
}

impl<T> Default for ScatterGather<T> {
    fn default() -> Self {
        Self::new()
    }
}
