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
struct Partition {
    was_asked: Cell<bool>,
    may_answer: Cell<bool>,
    waker: RefCell<Option<Waker>>,
}

impl Partition {
    /// Its answer, once it may answer.
    async fn answer(&self, number: u32) -> u32 {
        poll_fn(|context| {
            self.was_asked.set(true);
            if self.may_answer.get() {
                return Poll::Ready(());
            }
            *self.waker.borrow_mut() = Some(context.waker().clone());
            Poll::Pending
        })
        .await;
        number
    }

    fn let_answer(&self) {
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

/// Polls a future while it is woken, at most `often` times. Returns whether it finished.
fn poll_while_woken(mut future: Pin<&mut dyn Future<Output = ()>>, woken: &Arc<Woken>, often: usize) -> bool {
    let waker = Waker::from(Arc::clone(woken));
    let mut context = Context::from_waker(&waker);
    for _ in 0..often {
        if !woken.0.swap(false, Ordering::SeqCst) {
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

/// Executes the `scatter` step.
pub(super) fn scatter(gathering: &mut ScatterGather<u32>, partitions: &[u32], ranks: &[u32]) -> Option<u32> {
    let numbers = distinct(partitions);
    let asked: Vec<Partition> = numbers.iter().map(|_| Partition::default()).collect();
    for (partition, rank) in asked.iter().zip(ranks) {
        partition.may_answer.set(*rank == 0);
    }
    let mut places = VecMap::new();
    for (at, number) in numbers.iter().enumerate() {
        places.insert(*number, at);
    }
    let query = |number: u32| {
        let at = places.get(&number).copied();
        asked[at.expect("`scatter` queried a partition that was not in the list")].answer(number)
    };
    let mut future = pin!(ScatterGather::scatter(gathering, &numbers, query));
    let woken = Arc::new(Woken(AtomicBool::new(true)));
    let often = 4 * numbers.len() + 16;
    let mut has_ended = poll_while_woken(future.as_mut(), &woken, often);
    let at_once = asked.iter().filter(|partition| partition.was_asked.get()).count();
    let mut order: Vec<usize> = (0..asked.len()).collect();
    sort_by_key(&mut order, |at| ranks.get(*at));
    for at in order {
        asked[at].let_answer();
        has_ended = has_ended || poll_while_woken(future.as_mut(), &woken, often);
    }
    has_ended.then_some(at_once as u32)
}
