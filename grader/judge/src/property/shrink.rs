//! Options of [`PropertyRunner::every`] that limit the shrinking of a failing script.
//!
//! Shrinking removes steps from a listed script, and never changes an argument. With an option,
//! each script runs on its own instead of in a batch.
//!
//! ```ignore
//! property.every(shrink::never([&script]), matches_reference)
//! ```
//!
//! [`PropertyRunner::every`]: crate::PropertyRunner::every

use super::listed::{Listed, Shrinking};

/// Leaves a failing script as it is if shrinking would be slow: if the script has more than 40
/// steps, or a step whose text has 500 bytes or more.
pub fn if_short<S>(scripts: impl IntoIterator<Item = Vec<S>>) -> Listed<S> {
    Listed::new(scripts, Shrinking::IfShort)
}

/// Marks `scripts` as not to be shrunk, so that a failing script is reported as it is. Use this if
/// a shorter script could be invalid, or have results that the statement leaves open.
pub fn never<S: Clone>(scripts: impl IntoIterator<Item = impl AsRef<[S]>>) -> Listed<S> {
    let owned = scripts.into_iter().map(|script| script.as_ref().to_vec());
    Listed::new(owned, Shrinking::Never)
}
