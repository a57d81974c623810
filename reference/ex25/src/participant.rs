//! The coordinator's interface to participants: requests, votes and timeouts.

use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use crate::TwoPCError;

/// An operation that commits on all participants or on none.
pub trait Transaction: Send + Sync {}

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

/// A request, which is sent when the future is first polled, and its answer.
pub type Reply<T> = Pin<Box<dyn Future<Output = Result<T, TwoPCError>> + Send>>;

/// A service that takes part in one transaction at a time.
pub trait Participant: Send + Sync {
    /// Asks for a vote in two-phase commit.
    fn prepare(&self, txn: &dyn Transaction) -> Reply<ParticipantVote>;
    /// Asks for a vote in three-phase commit.
    fn can_commit(&self, txn: &dyn Transaction) -> Reply<ParticipantVote>;
    /// Announces that all have voted to commit.
    fn pre_commit(&self) -> Reply<()>;
    /// Announces the decision to commit.
    fn commit(&self) -> Reply<()>;
    /// Announces the decision to abort.
    fn abort(&self) -> Reply<()>;
}

/// A shared participant.
pub type ParticipantHandle = Arc<dyn Participant>;

/// Sends a request to all participants at once and returns their answers in participant order. The
/// whole phase takes at most `timeout`.
pub(crate) async fn ask_all<T: Send + 'static>(
    participants: &[ParticipantHandle],
    timeout: Duration,
    request: impl Fn(&dyn Participant) -> Reply<T>,
) -> Vec<Result<T, TwoPCError>> {
    let mut tasks = Vec::new();
    for participant in participants {
        let reply = request(participant.as_ref());
        tasks.push(tokio::spawn(tokio::time::timeout(timeout, reply)));
    }

    let mut answers = Vec::new();
    for task in tasks {
        answers.push(match task.await {
            Ok(Ok(answer)) => answer,
            Ok(Err(_)) => Err(TwoPCError::Timeout),
            Err(_) => Err(TwoPCError::ParticipantFailed),
        });
    }
    answers
}
