//! Two-phase commit (Gray 1978): collect votes, log the decision, then announce it.

use std::collections::HashMap;
use std::time::Duration;

use crate::participant::{Silence, ask_all};
use crate::{
    ParticipantHandle, ParticipantRequest, ParticipantState, ParticipantVote, Transaction, TransactionLog, TwoPCError,
    TwoPCPhase,
};

/// Runs two-phase commit over a set of participants.
#[derive(Debug)]
pub struct TwoPhaseCoordinator {
    participants: Vec<ParticipantHandle>,
    timeout: Duration,
    log: TransactionLog,
}

impl TwoPhaseCoordinator {
    /// Creates a coordinator with an empty log. It waits at most `timeout` per phase.
    #[must_use]
    pub fn new(participants: Vec<ParticipantHandle>, timeout: Duration) -> Self {
        Self::with_log(participants, timeout, TransactionLog::new())
    }

    /// Creates a coordinator that uses an existing log.
    #[must_use]
    pub fn with_log(participants: Vec<ParticipantHandle>, timeout: Duration, log: TransactionLog) -> Self {
        Self {
            participants,
            timeout,
            log,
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
        let txn = txn.id();
        self.log.log_phase(&txn, TwoPCPhase::Prepare);
        let refusal = self.refusal(&txn).await;
        let decision = match refusal {
            None => TwoPCPhase::Commit,
            Some(_) => TwoPCPhase::Abort,
        };
        // Once logged, the decision is final even if the coordinator crashes.
        self.log.log_phase(&txn, decision.clone());
        self.tell(&txn, &decision).await;
        refusal.map_or(Ok(()), Err)
    }

    /// Resends logged decisions and aborts undecided transactions, so participants may receive a
    /// decision twice. Returns each transaction's ID and decision, in starting order.
    pub async fn recover(&mut self) -> Vec<(String, TwoPCPhase)> {
        let mut decisions: Vec<(String, TwoPCPhase)> = Vec::new();
        let mut positions = HashMap::new();
        for record in self.log.records() {
            let position = *positions.entry(record.txn.clone()).or_insert(decisions.len());
            match decisions.get_mut(position) {
                Some((_, decision)) => *decision = record.phase,
                None => decisions.push((record.txn, record.phase)),
            }
        }
        for (txn, decision) in &mut decisions {
            if *decision == TwoPCPhase::Prepare {
                // Aborting is safe: a commit is always logged before it is sent.
                *decision = TwoPCPhase::Abort;
                self.log.log_phase(txn, TwoPCPhase::Abort);
            }
            self.tell(txn, decision).await;
        }
        decisions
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
    async fn refusal(&self, txn: &str) -> Option<TwoPCError> {
        let prepare = |reply| ParticipantRequest::Prepare {
            txn: txn.to_owned(),
            reply,
        };
        let votes = ask_all(&self.participants, self.timeout, prepare).await;
        votes.into_iter().find_map(|vote| match vote {
            Ok(ParticipantVote::VoteCommit) => None,
            Ok(ParticipantVote::VoteAbort) => Some(TwoPCError::Aborted),
            Ok(ParticipantVote::Timeout) | Err(Silence::Late) => Some(TwoPCError::Timeout),
            Err(Silence::Gone) => Some(TwoPCError::ParticipantFailed),
        })
    }

    /// Broadcasts the decision and waits for acknowledgements, ignoring any that time out.
    async fn tell(&self, txn: &str, decision: &TwoPCPhase) {
        ask_all(&self.participants, self.timeout, |reply| {
            let txn = txn.to_owned();
            if *decision == TwoPCPhase::Commit {
                ParticipantRequest::Commit { txn, reply }
            } else {
                ParticipantRequest::Abort { txn, reply }
            }
        })
        .await;
    }
}
