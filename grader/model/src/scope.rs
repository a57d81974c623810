//! Selects the checks to run.

use super::ids::{CheckId, CheckKind};

/// A selection of checks to run. Grading runs all checks, while a mutant needs only the checks that
/// should catch it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Scope {
    /// All checks.
    All,
    /// All checks except performance budgets.
    WithoutBudgets,
    /// The listed checks.
    Only(Vec<CheckId>),
    /// The listed checks, stopping soon after the first failure.
    FailFast(Vec<CheckId>),
}

impl Scope {
    /// Returns whether the check is selected.
    pub fn contains(&self, id: &CheckId) -> bool {
        match self {
            Self::All => true,
            Self::WithoutBudgets => id.kind() != CheckKind::Budget,
            Self::Only(ids) | Self::FailFast(ids) => ids.contains(id),
        }
    }
}
