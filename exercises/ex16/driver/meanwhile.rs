//! Two creations of which one is interrupted in the middle, at a place that the script chooses.
//!
//! Tokio lets a task have so much of locks and channels before it must make room for others: what it asks for then is not ready yet,
//! though it is free. A task that has used up all but three of these lets a creation wait successfully three times, and
//! interrupts it at the fourth `.await`. That needs neither threads nor luck. A creation that waits for nothing is not interrupted.

use super::Driver;
use super::people::{created, creation, service};
use ex16::UserService;
use ex16_protocol::{Answer, Slot};
use std::future::{Future, poll_fn};
use std::pin::Pin;
use std::task::Poll;
use tokio::task::coop::{consume_budget, has_budget_remaining};
use tokio::task::yield_now;

/// How often the second creation may go on while the first one stands still: it may have to wait for what that holds.
const TURNS: usize = 8;

/// Uses up what the task may have, and says how much it was.
async fn use_up() -> usize {
    let mut used = 0;
    while has_budget_remaining() {
        consume_budget().await;
        used += 1;
    }
    used
}

/// Lets a future go on once.
async fn turn<T>(mut future: Pin<&mut (dyn Future<Output = T> + Send + '_)>) -> Option<T> {
    poll_fn(|context| {
        Poll::Ready(match future.as_mut().poll(context) {
            Poll::Ready(output) => Some(output),
            Poll::Pending => None,
        })
    })
    .await
}

pub(super) fn create(driver: &mut Driver, waits: u8, first: (Slot, Slot), second: (Slot, Slot)) -> (Answer, Answer) {
    let service = service(driver);
    let (one, other) = driver.runtime.block_on(async {
        let mut one = Box::pin(service.create_user(creation(first.0, first.1)));
        let mut other = Box::pin(service.create_user(creation(second.0, second.1)));
        yield_now().await;
        let all = use_up().await;
        yield_now().await;
        for _ in usize::from(waits)..all {
            consume_budget().await;
        }
        let one_said = turn(one.as_mut()).await;
        let mut other_said = None;
        for _ in 0..TURNS {
            yield_now().await;
            other_said = turn(other.as_mut()).await;
            if other_said.is_some() {
                break;
            }
        }
        // Together: each may wait for the other.
        tokio::join!(
            async {
                match one_said {
                    Some(answer) => answer,
                    None => one.await,
                }
            },
            async {
                match other_said {
                    Some(answer) => answer,
                    None => other.await,
                }
            }
        )
    });
    let one = created(driver, None, first.1, one);
    (one, created(driver, None, second.1, other))
}
