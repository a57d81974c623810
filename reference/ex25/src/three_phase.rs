//! Three-phase commit (Skeen 1981). Participants learn the result of the vote before any commits,
//! so they do not block if the coordinator fails.

use std::time::Duration;

use crate::participant::ask_all;
use crate::{
    Participant, ParticipantHandle, ParticipantState, ParticipantVote, Reply, ThreePCError, Transaction, TwoPCError,
};

/// The phases of three-phase commit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ThreePCPhase {
    /// First phase: participants vote.
    CanCommit,
    /// Second phase: participants learn that all voted yes. The coordinator no longer aborts.
    PreCommit,
    /// Third phase: participants commit.
    DoCommit,
    /// The transaction aborts because a participant voted no or did not vote.
    Abort,
}

/// Runs three-phase commit over a set of participants.
pub struct ThreePhaseCoordinator {
    participants: Vec<ParticipantHandle>,
    timeout: Duration,
}

impl ThreePhaseCoordinator {
    /// Creates a coordinator that waits at most `timeout` per phase.
    #[must_use]
    pub fn new(participants: Vec<ParticipantHandle>, timeout: Duration) -> Self {
        Self { participants, timeout }
    }

    /// Runs a transaction until it commits or aborts.
    ///
    /// Once `PreCommit` is sent, the transaction commits. A participant that does not acknowledge
    /// it is presumed failed and must ask for the outcome when it recovers.
    ///
    /// # Errors
    ///
    /// Returns the reason for an abort, which can only happen before `PreCommit` is sent.
    pub async fn execute<T: Transaction>(&mut self, txn: T) -> Result<(), ThreePCError> {
        if let Some(refusal) = self.refusal(&txn).await {
            self.tell(|participant| participant.abort()).await;
            return Err(refusal);
        }
        self.tell(|participant| participant.pre_commit()).await;
        self.tell(|participant| participant.commit()).await;
        Ok(())
    }

    /// Decides the outcome from the survivors' states after a coordinator failure.
    ///
    /// This never blocks. No participant commits until all live ones have received `PreCommit`, so
    /// aborting is safe if no survivor has received it.
    #[must_use]
    pub fn terminate(states: &[ParticipantState]) -> ThreePCPhase {
        let knows =
            |state: &ParticipantState| matches!(state, ParticipantState::PreCommitted | ParticipantState::Committed);
        if states.iter().any(knows) {
            ThreePCPhase::DoCommit
        } else {
            ThreePCPhase::Abort
        }
    }

    /// Lists the limitations of three-phase commit.
    #[must_use]
    pub fn known_limitations() -> Vec<&'static str> {
        vec![
            "a network partition can make the two sides decide differently",
            "three round trips and 6n messages, where two-phase commit has two round trips and 4n",
            "it needs a bound on delays: a slow participant cannot be told from one that failed",
        ]
    }

    async fn refusal(&self, txn: &dyn Transaction) -> Option<ThreePCError> {
        let can_commit = |participant: &dyn Participant| participant.can_commit(txn);
        let votes = ask_all(&self.participants, self.timeout, can_commit).await;
        votes.into_iter().find_map(|vote| match vote {
            Ok(ParticipantVote::VoteCommit) => None,
            Ok(ParticipantVote::VoteAbort) => Some(ThreePCError::Aborted),
            Ok(ParticipantVote::Timeout) | Err(TwoPCError::Timeout) => Some(ThreePCError::Timeout),
            Err(_) => Some(ThreePCError::ParticipantFailed),
        })
    }

    /// Broadcasts a request and waits for acknowledgements until the phase timeout.
    async fn tell(&self, request: impl Fn(&dyn Participant) -> Reply<()>) {
        ask_all(&self.participants, self.timeout, request).await;
    }
}
