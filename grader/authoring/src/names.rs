//! Shortens long lists of names for messages.

use std::fmt::Display;

/// The most names that a message lists.
const MAX_NAMES: usize = 8;

/// Returns the first `names` in backticks, and the number of the others.
pub(crate) fn list_some(names: impl IntoIterator<Item = impl Display>) -> String {
    let mut names = names.into_iter();
    let first = names.by_ref().take(MAX_NAMES);
    let listed = Vec::from_iter(first.map(|name| format!("`{name}`"))).join(", ");

    match names.count() {
        0 => listed,
        others => format!("{listed} and {others} more"),
    }
}
