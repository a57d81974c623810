//! The models of a state machine and of a cluster. They fail only if data is lost, stale
//! or wrong, or if an operation makes no progress.

mod machine;
mod store;
mod voters;

pub use machine::keeps_state;
pub use store::keeps_data;
pub use voters::reaches_the_connected_voters;

use crate::judge::{LONG_KEY, LONG_VALUE};

/// Returns whether a validation that is too strict might refuse `key`.
fn is_unusual_key(key: &str) -> bool {
    key.is_empty() || key.len() >= LONG_KEY
}

/// Returns whether a validation that is too strict might refuse to set `key` to `value`.
fn is_unusual_write(key: &str, value: &[u8]) -> bool {
    is_unusual_key(key) || value.is_empty() || value.len() >= LONG_VALUE
}
