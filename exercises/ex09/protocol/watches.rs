//! The arguments and results of watches, and the marks that show that a watch has caught up.

use serde::{Deserialize, Serialize};

use crate::Reply;

/// The kinds of events that a watch wants.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Wanted {
    /// All.
    All,
    /// Writes only: filter `NoDelete`.
    Puts,
    /// Deletions only: filter `NoPut`.
    Deletes,
}

/// An event that a watch delivered.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Event {
    /// A write of a value.
    Put(String, Vec<u8>),
    /// A deletion.
    Delete(String),
}

/// The events read from a watch.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivery {
    /// The events, in the order in which they arrived.
    pub events: Vec<Event>,
    /// How it stopped.
    pub end: End,
}

/// How the reading of a watch stopped.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum End {
    /// Everything was delivered: a write made after all others arrived.
    Complete,
    /// `next` answered `None`.
    Ended,
    /// Nothing arrived, not even writes made while waiting.
    Silent,
    /// There is no such watch.
    NoWatch,
}

/// The outcome of several watches that wait for the same event.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Waited {
    /// How the reading of each watch stopped. `Complete` means that the event arrived.
    pub ends: Vec<End>,
    /// The result of the call that was made meanwhile.
    pub reply: Option<Reply>,
}

/// The revisions in one `WatchResponse`.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResponseRevisions {
    /// The revision of the response.
    pub response: u64,
    /// The greatest `mod_revision` among its `Put` events, or 0.
    pub latest_put: u64,
}

/// Returns the key and value of a *mark*: a write that a watch must deliver after all earlier
/// writes. For a prefix, the key holds the mark's number. For a single key, the value does.
pub fn mark(watched: &str, is_prefix: bool, number: u32) -> (String, Vec<u8>) {
    if is_prefix {
        (format!("{watched}~{number}"), vec![0])
    } else {
        (watched.to_owned(), format!("mark {number}").into())
    }
}

/// Returns the number of the [`mark`] with this key and value, or `None` for an ordinary event.
/// A deletion has no `value`.
pub fn number_of_mark(key: &str, value: Option<&[u8]>) -> Option<u32> {
    if let Some((_, number)) = key.split_once('~') {
        return number.parse().ok();
    }

    let text = std::str::from_utf8(value?).ok()?;
    text.strip_prefix("mark ")?.parse().ok()
}
