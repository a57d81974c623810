//! The coordinator's interface to participants: requests, votes and timeouts.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, timeout_at};

/// An operation that commits on all participants or on none.
pub trait Transaction: Send + Sync {
    /// Returns the ID used in the log and in requests to participants.
    fn id(&self) -> String;
}

/// A participant's vote on whether to commit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ParticipantVote {
    /// The participant promises that it can commit.
    VoteCommit,
    /// The participant cannot commit.
    VoteAbort,
    /// The participant did not vote in time.
    Timeout,
}

/// A participant's state in a transaction.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum ParticipantState {
    /// It has not voted.
    Initial,
    /// It has voted to commit, and waits.
    Ready,
    /// It knows that all voted to commit (three-phase commit).
    PreCommitted,
    /// It has committed.
    Committed,
    /// It has aborted.
    Aborted,
}

/// A request that a participant answers through `reply`. Dropping `reply` signals a failure, and
/// holding it without answering causes a timeout.
#[derive(Debug)]
pub enum ParticipantRequest {
    /// Two-phase commit, first phase: vote.
    Prepare {
        /// The transaction.
        txn: String,
        /// The vote.
        reply: oneshot::Sender<ParticipantVote>,
    },
    /// Three-phase commit, first phase: vote.
    CanCommit {
        /// The transaction.
        txn: String,
        /// The vote.
        reply: oneshot::Sender<ParticipantVote>,
    },
    /// Three-phase commit, second phase: all voted to commit.
    PreCommit {
        /// The transaction.
        txn: String,
        /// The acknowledgement.
        reply: oneshot::Sender<()>,
    },
    /// The last phase: commit.
    Commit {
        /// The transaction.
        txn: String,
        /// The acknowledgement.
        reply: oneshot::Sender<()>,
    },
    /// The last phase: abort.
    Abort {
        /// The transaction.
        txn: String,
        /// The acknowledgement.
        reply: oneshot::Sender<()>,
    },
}

/// A handle for sending requests to a participant.
#[derive(Debug, Clone)]
pub struct ParticipantHandle {
    name: Arc<str>,
    requests: mpsc::UnboundedSender<ParticipantRequest>,
}

impl ParticipantHandle {
    /// Returns a handle and the receiver from which the participant reads its requests.
    #[must_use]
    pub fn new(name: &str) -> (Self, mpsc::UnboundedReceiver<ParticipantRequest>) {
        let (requests, arrivals) = mpsc::unbounded_channel();
        let name = Arc::from(name);
        (Self { name, requests }, arrivals)
    }

    /// The participant's name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Sends a request. If the receiver is closed, the request and its `reply` are dropped.
    pub fn send(&self, request: ParticipantRequest) {
        let _ = self.requests.send(request);
    }
}

/// The reason why a participant did not reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Silence {
    /// The deadline passed.
    Late,
    /// The reply channel was dropped.
    Gone,
}

/// Sends a request to all participants and returns their replies in participant order. They share
/// one deadline, so the whole phase takes at most `timeout`.
pub(crate) async fn ask_all<R>(
    participants: &[ParticipantHandle],
    timeout: Duration,
    request: impl Fn(oneshot::Sender<R>) -> ParticipantRequest,
) -> Vec<Result<R, Silence>> {
    let deadline = Instant::now() + timeout;
    let ask = |participant: &ParticipantHandle| {
        let (reply, answer) = oneshot::channel();
        participant.send(request(reply));
        answer
    };
    let asked: Vec<oneshot::Receiver<R>> = participants.iter().map(ask).collect();
    let mut answers = Vec::with_capacity(asked.len());
    for answer in asked {
        answers.push(match timeout_at(deadline, answer).await {
            Ok(Ok(answer)) => Ok(answer),
            Ok(Err(_)) => Err(Silence::Gone),
            Err(_) => Err(Silence::Late),
        });
    }
    answers
}
