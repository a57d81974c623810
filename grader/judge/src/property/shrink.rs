//! Options of [`PropertyRunner::every`] that limit the shrinking of a failing script.
//!
//! Without an option, shrinking removes steps and simplifies their arguments, within the range of
//! the arguments in the whole list. With one, each script is run and shrunk on its own.
//!
//! ```ignore
//! property.every(shrink::never([&script]), matches_reference)
//! ```
//!
//! [`PropertyRunner::every`]: crate::PropertyRunner::every

use super::listed::{Listed, Shrinking};

/// Wraps `scripts` so that a failing script is shrunk without changing any argument: each step of
/// the counterexample is a step of the original script. Use this if the arguments were chosen by
/// hand.
pub fn by_steps<S>(scripts: impl IntoIterator<Item = Vec<S>>) -> Listed<S> {
    Listed::new(scripts, Shrinking::BySteps)
}

/// Like [`by_steps`], but leaves a script as it is if shrinking would be slow: if it has more than
/// 40 steps, or a step whose text has 500 bytes or more.
pub fn if_short<S>(scripts: impl IntoIterator<Item = Vec<S>>) -> Listed<S> {
    Listed::new(scripts, Shrinking::IfShort)
}

/// Marks `scripts` as not to be shrunk, so that a failing script is reported as it is. Use this if
/// a shorter script could be invalid, or have results that the statement leaves open.
pub fn never<S: Clone>(scripts: impl IntoIterator<Item = impl AsRef<[S]>>) -> Listed<S> {
    let owned = scripts.into_iter().map(|script| script.as_ref().to_vec());
    Listed::new(owned, Shrinking::Never)
}
