//! Invariants checked during a scenario.

use std::collections::HashMap;

/// A condition that must remain true despite injected faults.
pub trait Invariant: Send + Sync {
    /// Checks the invariant. May block.
    ///
    /// # Errors
    ///
    /// Returns the violation if the condition is false.
    fn check(&self) -> Result<(), InvariantViolation>;

    /// Returns the invariant's name.
    fn name(&self) -> &str;
}

/// An invariant that did not hold.
#[derive(Debug)]
pub struct InvariantViolation {
    /// The invariant's name.
    pub invariant: String,
    /// A description of the violation.
    pub message: String,
    /// Additional diagnostic information.
    pub context: HashMap<String, String>,
}

/// Checks an invariant on a blocking thread, because calls such as `blocking_read` panic in an
/// async context.
pub(crate) async fn check(invariant: std::sync::Arc<dyn Invariant>) -> Result<(), InvariantViolation> {
    let name = invariant.name().to_owned();
    let checked = tokio::task::spawn_blocking(move || invariant.check()).await;
    checked.unwrap_or_else(|error| {
        Err(InvariantViolation {
            invariant: name,
            message: format!("the check did not complete: {error}"),
            context: HashMap::new(),
        })
    })
}
