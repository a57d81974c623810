//! Conversions of the errors, phases and states of the commit protocols. A function `to_*` converts
//! to the submission's type, and `from_*` to the protocol's type.

use ex25::{ParticipantState, ThreePCError, TransactionLog, TwoPCError, TwoPCPhase};
use ex25_protocol::{CommitError, Phase, SurvivorState};

pub(super) fn from_two_phase_error(error: TwoPCError) -> CommitError {
    match error {
        TwoPCError::Aborted => CommitError::Aborted,
        TwoPCError::Timeout => CommitError::Timeout,
        TwoPCError::ParticipantFailed => CommitError::ParticipantFailed,
    }
}

pub(super) fn from_three_phase_error(error: ThreePCError) -> CommitError {
    match error {
        ThreePCError::Aborted => CommitError::Aborted,
        ThreePCError::Timeout => CommitError::Timeout,
        ThreePCError::ParticipantFailed => CommitError::ParticipantFailed,
    }
}

pub(super) fn from_phase(phase: &TwoPCPhase) -> Phase {
    match phase {
        TwoPCPhase::Prepare => Phase::Prepare,
        TwoPCPhase::Commit => Phase::Commit,
        TwoPCPhase::Abort => Phase::Abort,
    }
}

pub(super) fn to_phase(phase: Phase) -> TwoPCPhase {
    match phase {
        Phase::Prepare => TwoPCPhase::Prepare,
        Phase::Commit => TwoPCPhase::Commit,
        Phase::Abort => TwoPCPhase::Abort,
    }
}

pub(super) fn to_states(states: &[SurvivorState]) -> Vec<ParticipantState> {
    let to_state = |state: &SurvivorState| match state {
        SurvivorState::Initial => ParticipantState::Initial,
        SurvivorState::Ready => ParticipantState::Ready,
        SurvivorState::PreCommitted => ParticipantState::PreCommitted,
        SurvivorState::Committed => ParticipantState::Committed,
        SurvivorState::Aborted => ParticipantState::Aborted,
    };
    states.iter().map(to_state).collect()
}

/// Returns the phase of each record in `log`.
pub(super) fn phases(log: &TransactionLog) -> Vec<Phase> {
    log.records().iter().map(|record| from_phase(&record.phase)).collect()
}

/// Returns the transaction's ID and the phase of each record in `log`.
pub(super) fn records(log: &TransactionLog) -> Vec<(String, Phase)> {
    let mut records = Vec::new();
    for record in log.records() {
        records.push((record.txn, from_phase(&record.phase)));
    }
    records
}
