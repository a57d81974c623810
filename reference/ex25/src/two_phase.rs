//! Two-phase commit (Gray 1978): collect votes, log the decision, then announce it.

use std::time::Duration;

use crate::log::TransactionLog;
use crate::participant::ask_all;
use crate::{Participant, ParticipantHandle, ParticipantState, ParticipantVote, Transaction, TwoPCError, TwoPCPhase};

/// Runs two-phase commit over a set of participants.
pub struct TwoPhaseCoordinator {
    participants: Vec<ParticipantHandle>,
    timeout: Duration,
    log: TransactionLog,
}

impl TwoPhaseCoordinator {
    /// Creates a coordinator with an empty log. It waits at most `timeout` per phase.
    #[must_use]
    pub fn new(participants: Vec<ParticipantHandle>, timeout: Duration) -> Self {
        Self {
            participants,
            timeout,
            log: TransactionLog::default(),
        }
    }

    /// Runs a transaction until it commits or aborts.
    ///
    /// `Ok` means committed, even if an acknowledgement is missing: the decision is logged, and
    /// [`recover`](Self::recover) resends it.
    ///
    /// # Errors
    ///
    /// Returns the reason for an abort, after sending `Abort` to every participant.
    pub async fn execute<T: Transaction>(&mut self, txn: T) -> Result<(), TwoPCError> {
        self.log.log_phase(TwoPCPhase::Prepare);
        let refusal = self.refusal(&txn).await;
        let decision = match refusal {
            None => TwoPCPhase::Commit,
            Some(_) => TwoPCPhase::Abort,
        };
        // Once logged, the decision is final even if the coordinator crashes.
        self.log.log_phase(decision.clone());
        self.tell(&decision).await;
        refusal.map_or(Ok(()), Err)
    }

    /// Finishes the last transaction: repeats its decision, or aborts if there is no decision.
    pub async fn recover(&mut self) {
        if self.log.last_phase() == Some(TwoPCPhase::Prepare) {
            // Aborting is safe: a commit is always logged before it is sent.
            self.log.log_phase(TwoPCPhase::Abort);
        }
        if let Some(logged) = self.log.last_phase() {
            self.tell(&logged).await;
        }
    }

    /// Decides the outcome from the reachable participants' states after a coordinator failure.
    /// Returns `None` if they must wait for the coordinator.
    ///
    /// If one has not voted, the transaction cannot have committed and is safe to abort. If all
    /// voted yes and none has the decision, the outcome is unknown.
    #[must_use]
    pub fn terminate(states: &[ParticipantState]) -> Option<TwoPCPhase> {
        if states.contains(&ParticipantState::Committed) {
            Some(TwoPCPhase::Commit)
        } else if states
            .iter()
            .any(|state| matches!(state, ParticipantState::Aborted | ParticipantState::Initial))
        {
            Some(TwoPCPhase::Abort)
        } else {
            None
        }
    }

    /// Collects the votes. Returns the reason to abort, or `None` if all voted to commit.
    async fn refusal(&self, txn: &dyn Transaction) -> Option<TwoPCError> {
        let prepare = |participant: &dyn Participant| participant.prepare(txn);
        let votes = ask_all(&self.participants, self.timeout, prepare).await;
        votes.into_iter().find_map(|vote| match vote {
            Ok(ParticipantVote::VoteCommit) => None,
            Ok(ParticipantVote::VoteAbort) => Some(TwoPCError::Aborted),
            Ok(ParticipantVote::Timeout) => Some(TwoPCError::Timeout),
            Err(error) => Some(error),
        })
    }

    /// Broadcasts the decision and waits for acknowledgements, ignoring any that time out.
    async fn tell(&self, decision: &TwoPCPhase) {
        let announce = |participant: &dyn Participant| match decision {
            TwoPCPhase::Commit => participant.commit(),
            _ => participant.abort(),
        };
        ask_all(&self.participants, self.timeout, announce).await;
    }
}
