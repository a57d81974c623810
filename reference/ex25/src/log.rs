//! The coordinator's write-ahead log, used for crash recovery.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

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

/// One record in the log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogRecord {
    /// The transaction.
    pub txn: String,
    /// The phase that the transaction entered.
    pub phase: TwoPCPhase,
}

/// A coordinator's log. Clones share the same records, which simulates a file that survives a
/// crash.
#[derive(Debug, Clone, Default)]
pub struct TransactionLog {
    records: Arc<Mutex<Vec<LogRecord>>>,
}

impl TransactionLog {
    /// An empty log.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Appends a record.
    pub fn log_phase(&mut self, txn: &str, phase: TwoPCPhase) {
        let record = LogRecord {
            txn: txn.to_owned(),
            phase,
        };
        self.lines().push(record);
    }

    /// Returns all records, oldest first.
    #[must_use]
    pub fn records(&self) -> Vec<LogRecord> {
        self.lines().clone()
    }

    fn lines(&self) -> MutexGuard<'_, Vec<LogRecord>> {
        // Poisoning is harmless: a panic cannot leave a partial record.
        self.records.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
