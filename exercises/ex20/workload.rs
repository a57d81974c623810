//! Workloads that count how often a waiting future is polled.

use ex20::{NetworkSimulator, PartialFailureHandler};
use runner::Work;
use runner::aio::{Boxed, Flavor, Runtime};
use std::future::{poll_fn, ready};

runner::workloads! { latency, backoff }

/// Runs a future that must take at least half of `millis` in virtual time, and counts its polls.
fn count_polls(millis: usize, mut future: Boxed<'_>) -> u64 {
    Runtime::new(Flavor::Paused).block_on(async {
        let start = tokio::time::Instant::now();
        let mut polls = 0;
        poll_fn(|context| {
            polls += 1;
            future.as_mut().poll(context)
        })
        .await;
        assert!(
            start.elapsed().as_millis() >= millis as u128 / 2,
            "the call must wait about {millis} ms on tokio's clock"
        );
        polls
    })
}

/// Sends one message with a latency of about `size` ms.
fn latency(size: usize) -> Work {
    runner::work(move || {
        let send = async {
            let mut network = NetworkSimulator::reliable();
            network.min_latency_ms = size as u64;
            network.max_latency_ms = size as u64 + 1;
            assert!(network.send_message(7).await.is_ok(), "the message must arrive");
        };
        count_polls(size, Box::pin(send))
    })
}

/// Retries an operation that fails once, with a base delay of `size` ms.
fn backoff(size: usize) -> Work {
    runner::work(move || {
        let retry = async {
            let mut handler = PartialFailureHandler::new();
            handler.backoff_base_ms = size as u64;

            let mut answers = [Err(())].into_iter();
            let result = handler.with_retry(move || {
                let answer = answers.next().unwrap_or(Ok(()));
                Box::pin(ready(answer))
            });
            assert!(result.await.is_ok(), "the result of the second call must be returned");
        };
        // Jitter may shorten the delay to 0.
        count_polls(0, Box::pin(retry))
    })
}
