//! Crashes a coordinator between a send and its next statement.
//!
//! A participant's task runs only once the coordinator awaits, which is too late to tell "send,
//! then log" from "log, then send". A channel calls its receiver's waker inside `send`, so the
//! crash unwinds from there.

use super::participants::{COORDINATOR, accept};
use ex25::ParticipantRequest;
use ex25_protocol::Message;
use runner::crash::Crash;
use runner::trace;
use std::future::poll_fn;
use std::pin::Pin;
use std::task::{Context, Poll};
use tokio::sync::mpsc::UnboundedReceiver;

/// Runs `coordinator`, and crashes it inside its first send to the channel `requests`. Returns the
/// message sent, or `None` if the coordinator finishes without sending.
///
/// With `must_vote_first`, the first request gets a vote to commit, and the second request causes
/// the crash.
pub(super) async fn on_send(
    mut coordinator: Pin<&mut dyn Future<Output = ()>>,
    mut requests: UnboundedReceiver<ParticipantRequest>,
    mut must_vote_first: bool,
) -> Option<Message> {
    let own_waker = poll_fn(|context| Poll::Ready(context.waker().clone())).await;
    let crash = Crash::new(own_waker);
    let crashing_waker = crash.waker();

    let sent = poll_fn(|context| {
        if must_vote_first && let Poll::Ready(Some(request)) = requests.poll_recv(context) {
            vote_to_commit(request);
            must_vote_first = false;
        }

        if !must_vote_first {
            // If the channel is empty, this registers the waker that the next send calls.
            let mut crashing_context = Context::from_waker(&crashing_waker);
            if let Poll::Ready(request) = requests.poll_recv(&mut crashing_context) {
                return Poll::Ready(request);
            }
        }

        match crash.catch(|| coordinator.as_mut().poll(context)) {
            Some(Poll::Pending) => Poll::Pending,
            // The coordinator has finished, or has crashed.
            Some(Poll::Ready(())) | None => Poll::Ready(requests.try_recv().ok()),
        }
    })
    .await;

    // Disarms the waker, so that no later send unwinds.
    drop(crash);
    sent.map(accept)
}

/// Answers `request` with a vote to commit, and draws both messages in the diagram.
fn vote_to_commit(request: ParticipantRequest) {
    let message = accept(request);
    trace::message(COORDINATOR, "p0", format_args!("{message:?}"));
    trace::message("p0", COORDINATOR, "VoteCommit");
}
