//! Crashes a coordinator between a send and its next statement.
//!
//! A participant's task runs only once the coordinator awaits, too late to tell "send, then log"
//! from "log, then send". A channel's waker runs inside `send`. It unwinds instead of reading the
//! log there, which would deadlock a coordinator that sends while it holds the log's lock.

use super::participants::accept;
use ex25::ParticipantRequest;
use ex25_protocol::Message;
use std::future::poll_fn;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::task::{Context, Poll, Wake, Waker};
use tokio::sync::mpsc::UnboundedReceiver;

/// A waker that unwinds its caller, at most once.
struct Crash {
    spent: AtomicBool,
    /// The driver's task, which must learn of a crash in another task.
    driver: Waker,
}

impl Wake for Crash {
    fn wake(self: Arc<Self>) {
        if !std::thread::panicking() && !self.spent.swap(true, SeqCst) {
            self.driver.wake_by_ref();
            resume_unwind(Box::new("simulated crash"));
        }
    }
}

/// Runs `coordinator` until it sends to `requests`, and returns that message. With `votes_first`,
/// the first request gets a vote to commit and the second causes the crash.
pub(super) async fn on_send(
    mut coordinator: Pin<&mut dyn Future<Output = ()>>,
    mut requests: UnboundedReceiver<ParticipantRequest>,
    mut votes_first: bool,
) -> Option<Message> {
    let crash = Arc::new(Crash {
        spent: AtomicBool::new(false),
        driver: poll_fn(|context| Poll::Ready(context.waker().clone())).await,
    });
    let waker = Waker::from(Arc::clone(&crash));
    let sent = poll_fn(|context| {
        if votes_first && let Poll::Ready(Some(request)) = requests.poll_recv(context) {
            accept(request);
            votes_first = false;
        }
        if !votes_first && let Poll::Ready(request) = requests.poll_recv(&mut Context::from_waker(&waker)) {
            return Poll::Ready(request);
        }
        match catch_unwind(AssertUnwindSafe(|| coordinator.as_mut().poll(context))) {
            Ok(Poll::Pending) => Poll::Pending,
            Err(panic) if !crash.spent.load(SeqCst) => resume_unwind(panic),
            _ => Poll::Ready(requests.try_recv().ok()),
        }
    })
    .await;
    crash.spent.store(true, SeqCst);
    sent.map(accept)
}
