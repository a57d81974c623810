//! Messages on their own.

use ex18::Message;
use std::collections::BTreeSet;
use std::time::{SystemTime, UNIX_EPOCH};

const HOUR: u64 = 3_600_000;

/// Whether milliseconds since 1970 are now, or nearly.
pub(super) fn is_now(milliseconds: u64) -> bool {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    (now.as_millis() as u64).abs_diff(milliseconds) < HOUR
}

pub(super) fn ids(messages: u16) -> usize {
    let ids: BTreeSet<String> = (0..messages).map(|_| Message::new("t0", Vec::new()).id).collect();
    ids.len()
}

pub(super) fn is_dated() -> bool {
    is_now(Message::new("t0", Vec::new()).timestamp)
}
