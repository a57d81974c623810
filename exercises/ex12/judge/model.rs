//! The models of the roles, of the engines and of the cluster, and the parts that they share.

pub mod acceptor;
pub mod cluster;
pub mod instance;
pub mod knowledge;
pub mod leader;
pub mod learner;
pub mod log;
pub mod proposer;

use std::collections::BTreeSet;
use std::fmt::Display;

use ex12_protocol::RoleIndex;
use judge::Violation;

/// Returns whether `count` is more than half of `total`.
pub fn is_majority(count: usize, total: usize) -> bool {
    2 * count > total
}

/// The expected and the actual outcome of a call: a violation that does not know its step yet.
pub struct Mismatch {
    expected: String,
    actual: String,
}

impl Mismatch {
    /// Returns this mismatch as a violation by the step with this index.
    pub fn at(self, step: usize) -> Violation {
        Violation::new(step, self.expected, self.actual)
    }
}

/// Returns the error that a call gave `actual` in place of `expected`.
pub fn mismatch(expected: impl Display, actual: impl Display) -> Result<(), Mismatch> {
    Err(Mismatch {
        expected: expected.to_string(),
        actual: actual.to_string(),
    })
}

/// The acceptors of an engine, some of which may have stopped.
#[derive(Default)]
pub struct Acceptors {
    total: usize,
    stopped: BTreeSet<RoleIndex>,
}

impl Acceptors {
    fn new(total: usize) -> Self {
        Self {
            total,
            stopped: BTreeSet::new(),
        }
    }

    /// Stops `acceptor`, unless it is unknown.
    fn stop(&mut self, acceptor: RoleIndex) {
        if acceptor < self.total {
            self.stopped.insert(acceptor);
        }
    }

    fn recover(&mut self, acceptor: RoleIndex) {
        self.stopped.remove(&acceptor);
    }

    fn count_up(&self) -> usize {
        self.total - self.stopped.len()
    }

    fn is_majority_up(&self) -> bool {
        is_majority(self.count_up(), self.total)
    }

    /// Says how many acceptors are up, for a message.
    fn describe(&self) -> String {
        format!("{} of {} acceptors are up", self.count_up(), self.total)
    }
}
