//! Watches, which deliver committed changes as events.
//!
//! Watchers are indexed by key or prefix, so dispatch visits only matching watchers. A watcher is
//! dropped when its bounded channel overflows. Its reader receives the buffered events and then the
//! end of the stream, and can start a new watch from the next revision.

use std::collections::{HashMap, VecDeque};

use tokio::sync::mpsc;

use crate::store::Change;
use crate::{KeyValue, Revision};

/// A change of one key.
#[derive(Debug, Clone)]
pub enum WatchEvent {
    /// The key was written.
    Put(KeyValue),
    /// The key was deleted.
    Delete {
        /// The key.
        key: String,
        /// The deleted entry, if `prev_kv` was set.
        prev_value: Option<KeyValue>,
    },
}

/// The events of one commit that match a watch.
#[derive(Debug, Clone)]
pub struct WatchResponse {
    /// The commit's revision.
    pub revision: Revision,
    /// Its events, in the order in which the commit made them.
    pub events: Vec<WatchEvent>,
    /// The oldest readable revision when this response was created.
    pub compact_revision: Revision,
}

/// Options for a watch.
#[derive(Debug, Clone)]
pub struct WatchOptions {
    /// The first revision to deliver, or `None` for future changes only.
    pub start_revision: Option<Revision>,
    /// Watch all keys that start with the given one.
    pub prefix: bool,
    /// Include the deleted entry in delete events.
    pub prev_kv: bool,
    /// Kinds of events that are not wanted.
    pub filters: Vec<WatchFilter>,
}

/// A kind of event that is not wanted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WatchFilter {
    /// No writes.
    NoPut,
    /// No deletions.
    NoDelete,
}

/// The reading end of a watch. Dropping it cancels the watch.
#[derive(Debug)]
pub struct WatchHandle {
    /// Replayed responses for commits made before the watch started.
    backlog: VecDeque<WatchResponse>,
    receiver: mpsc::Receiver<WatchResponse>,
}

impl WatchHandle {
    /// Waits for the next response. Returns `None` once the stream has ended because the buffer
    /// overflowed or the registry was dropped.
    pub async fn next(&mut self) -> Option<WatchResponse> {
        match self.backlog.pop_front() {
            Some(response) => Some(response),
            None => self.receiver.recv().await,
        }
    }

    /// Cancels the watch, so it no longer counts towards the watcher limit.
    pub fn cancel(self) {}
}

/// All watchers.
#[derive(Debug, Default)]
pub(crate) struct Watchers {
    /// Single-key watchers, by key.
    exact: HashMap<String, Vec<Watcher>>,
    /// Prefix watchers, by prefix.
    prefix: HashMap<String, Vec<Watcher>>,
}

#[derive(Debug)]
struct Watcher {
    from: Revision,
    options: WatchOptions,
    sender: mpsc::Sender<WatchResponse>,
    /// Events collected from the commit being published.
    pending: Vec<WatchEvent>,
}

impl Watchers {
    /// How many watchers the key, or the prefix, has.
    pub(crate) fn count(&mut self, key: &str) -> usize {
        [&mut self.exact, &mut self.prefix]
            .into_iter()
            .filter_map(|watchers| watchers.get_mut(key))
            .map(|watchers| {
                watchers.retain(|watcher| !watcher.sender.is_closed());
                watchers.len()
            })
            .sum()
    }

    /// Adds a watcher that receives `backlog`, followed by new commits with revision `from` or
    /// later.
    pub(crate) fn add(
        &mut self,
        key: &str,
        options: WatchOptions,
        from: Revision,
        buffer: usize,
        backlog: VecDeque<WatchResponse>,
    ) -> WatchHandle {
        let (sender, receiver) = mpsc::channel(buffer.max(1));
        let side = if options.prefix {
            &mut self.prefix
        } else {
            &mut self.exact
        };
        side.entry(key.to_owned()).or_default().push(Watcher {
            from,
            options,
            sender,
            pending: Vec::new(),
        });
        WatchHandle { backlog, receiver }
    }

    /// Sends a commit's events to the matching watchers.
    pub(crate) fn publish(&mut self, revision: Revision, changes: &[Change], compacted: Revision) {
        // Collect first and send in a second pass, so a watcher that matches several changes gets
        // one response per commit.
        for change in changes {
            self.each(&change.key, |watcher| watcher.take(revision, change));
        }
        for change in changes {
            self.each(&change.key, |watcher| watcher.send(revision, compacted));
        }
    }

    /// Calls `visit` on each watcher that matches `key`, and removes those for which it returns
    /// `false`.
    fn each(&mut self, key: &str, visit: impl Fn(&mut Watcher) -> bool) {
        retain(&mut self.exact, key, &visit);
        if self.prefix.is_empty() {
            return;
        }
        for end in (0..=key.len()).filter(|end| key.is_char_boundary(*end)) {
            retain(&mut self.prefix, &key[..end], &visit);
        }
    }
}

/// Keeps the watchers under `key` for which `visit` returns `true`. Removes the map entry if none
/// remain.
fn retain(places: &mut HashMap<String, Vec<Watcher>>, key: &str, visit: impl Fn(&mut Watcher) -> bool) {
    if let Some(watchers) = places.get_mut(key) {
        watchers.retain_mut(&visit);
        if watchers.is_empty() {
            places.remove(key);
        }
    }
}

impl Watcher {
    /// Queues an event if `change` passes the filters. Returns `false` if the reader was dropped.
    fn take(&mut self, revision: Revision, change: &Change) -> bool {
        if revision >= self.from {
            self.pending.extend(self.options.event(change));
        }
        !self.sender.is_closed()
    }

    /// Sends the queued events. Returns `false` if the channel is closed or full.
    fn send(&mut self, revision: Revision, compact_revision: Revision) -> bool {
        if self.pending.is_empty() {
            return true;
        }
        let events = std::mem::take(&mut self.pending);
        self.sender
            .try_send(WatchResponse {
                revision,
                events,
                compact_revision,
            })
            .is_ok()
    }
}

impl WatchOptions {
    /// Builds this watch's responses for past commits.
    pub(crate) fn replay<'a>(
        &self,
        key: &str,
        commits: impl Iterator<Item = (Revision, &'a [Change])>,
        compact_revision: Revision,
    ) -> VecDeque<WatchResponse> {
        commits
            .map(|(revision, changes)| {
                let wanted = changes.iter().filter(|change| self.covers(key, &change.key));
                let events = wanted.filter_map(|change| self.event(change)).collect();
                WatchResponse {
                    revision,
                    events,
                    compact_revision,
                }
            })
            .filter(|response| !response.events.is_empty())
            .collect()
    }

    fn covers(&self, watched: &str, key: &str) -> bool {
        if self.prefix {
            key.starts_with(watched)
        } else {
            key == watched
        }
    }

    /// Converts a change to an event, or returns `None` if it is filtered out.
    fn event(&self, change: &Change) -> Option<WatchEvent> {
        match &change.after {
            Some(kv) if !self.filters.contains(&WatchFilter::NoPut) => Some(WatchEvent::Put(KeyValue::clone(kv))),
            None if !self.filters.contains(&WatchFilter::NoDelete) => {
                let before = change.before.as_deref().filter(|_| self.prev_kv).cloned();
                Some(WatchEvent::Delete {
                    key: change.key.clone(),
                    prev_value: before,
                })
            }
            _ => None,
        }
    }
}
