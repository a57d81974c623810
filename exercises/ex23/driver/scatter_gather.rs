//! Scatter-gather on a minimal executor that controls when each partition responds.

use ex23::ScatterGather;
use ex23_protocol::distinct;
use runner::collections::VecMap;
use runner::sorting::sort_by_key;
use std::cell::{Cell, RefCell};
use std::future::poll_fn;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, Wake, Waker};

/// The state of one query.
#[derive(Default)]
struct Query {
    has_started: Cell<bool>,
    may_answer: Cell<bool>,
    waker: RefCell<Option<Waker>>,
}

impl Query {
    /// Marks the query as started, and returns `number` once the query may answer.
    async fn answer(&self, number: u32) -> u32 {
        poll_fn(|context| {
            self.has_started.set(true);
            if self.may_answer.get() {
                return Poll::Ready(());
            }
            *self.waker.borrow_mut() = Some(context.waker().clone());
            Poll::Pending
        })
        .await;
        number
    }

    /// Lets the query answer, and wakes the future that waits for the answer.
    fn release(&self) {
        self.may_answer.set(true);
        if let Some(waker) = self.waker.take() {
            waker.wake();
        }
    }
}

/// Whether the future was woken.
struct Woken(AtomicBool);

impl Wake for Woken {
    fn wake(self: Arc<Self>) {
        self.0.store(true, Ordering::SeqCst);
    }
}

/// Polls a future while it is woken, at most `max_polls` times. Returns whether it finished.
fn poll_while_woken(mut future: Pin<&mut dyn Future<Output = ()>>, woken: &Arc<Woken>, max_polls: usize) -> bool {
    let waker = Waker::from(Arc::clone(woken));
    let mut context = Context::from_waker(&waker);
    for _ in 0..max_polls {
        let was_woken = woken.0.swap(false, Ordering::SeqCst);
        if !was_woken {
            return false;
        }
        if future.as_mut().poll(&mut context).is_ready() {
            return true;
        }
    }
    // The future wakes itself, so keep it scheduled.
    woken.0.store(true, Ordering::SeqCst);
    false
}

/// Runs `scatter` on `partitions`, which respond in the order of their `ranks`. Rank 0 responds at
/// once. Returns the number of queries that had started before the first delayed response, or
/// `None` if `scatter` does not finish.
pub(super) fn scatter(gathering: &mut ScatterGather<u32>, partitions: &[u32], ranks: &[u32]) -> Option<u32> {
    let partitions = distinct(partitions);
    let mut queries = Vec::new();
    let mut index_by_partition = VecMap::new();
    for (index, &partition) in partitions.iter().enumerate() {
        let query = Query::default();
        query.may_answer.set(ranks.get(index) == Some(&0));
        queries.push(query);
        index_by_partition.insert(partition, index);
    }

    let query_fn = |partition: u32| {
        let index = index_by_partition.get(&partition).copied();
        let index = index.expect("`scatter` queried a partition that was not in the list");
        queries[index].answer(partition)
    };
    let mut future = pin!(ScatterGather::scatter(gathering, &partitions, query_fn));

    // The limit is enough for a design that polls one query at a time and then wakes itself.
    let max_polls = 4 * partitions.len() + 16;
    let woken = Arc::new(Woken(AtomicBool::new(true)));
    let mut has_finished = poll_while_woken(future.as_mut(), &woken, max_polls);
    let started = queries.iter().filter(|query| query.has_started.get()).count();

    let mut response_order: Vec<usize> = (0..queries.len()).collect();
    sort_by_key(&mut response_order, |index| ranks.get(*index));
    for index in response_order {
        queries[index].release();
        if !has_finished {
            has_finished = poll_while_woken(future.as_mut(), &woken, max_polls);
        }
    }
    has_finished.then_some(started as u32)
}
