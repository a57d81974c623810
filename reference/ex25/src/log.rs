//! The coordinator's write-ahead log, used for crash recovery.

/// The phases of two-phase commit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TwoPCPhase {
    /// First phase: participants vote.
    Prepare,
    /// Second phase, if all participants voted to commit.
    Commit,
    /// Second phase, if any participant voted to abort or did not vote.
    Abort,
}

/// The phases that a coordinator has entered, oldest first.
#[derive(Debug, Default)]
pub(crate) struct TransactionLog {
    phases: Vec<TwoPCPhase>,
}

impl TransactionLog {
    pub(crate) fn log_phase(&mut self, phase: TwoPCPhase) {
        self.phases.push(phase);
    }

    pub(crate) fn last_phase(&self) -> Option<TwoPCPhase> {
        self.phases.last().cloned()
    }
}
