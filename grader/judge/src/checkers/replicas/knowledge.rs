//! Tracks which writes each replica has received, and which writes happened before others.

use std::collections::{BTreeMap, BTreeSet};

use super::Slot;

/// The causal history of each replica. Writes are identified by number, usually the step index.
#[derive(Debug, Clone, Default)]
pub struct Knowledge {
    /// The writes that each replica has made or received.
    heard: BTreeMap<Slot, BTreeSet<usize>>,
    /// For each write, the earlier writes that the writing replica had made or received.
    pasts: BTreeMap<usize, BTreeSet<usize>>,
}

impl Knowledge {
    /// Records that `replica` makes the write with the number `write`, which follows all writes
    /// known to that replica.
    pub fn write(&mut self, replica: Slot, write: usize) {
        let heard = self.heard.entry(replica).or_default();
        self.pasts.insert(write, heard.clone());
        heard.insert(write);
    }

    /// Records that the replica `from` is merged into the replica `into`, which thereby learns all
    /// writes known to `from`.
    pub fn merge(&mut self, into: Slot, from: Slot) {
        let news = self.heard_by(from);
        self.heard.entry(into).or_default().extend(news);
    }

    /// Records that the replica `from` is copied to `to`, which then knows exactly the writes known
    /// to `from`.
    pub fn copy(&mut self, from: Slot, to: Slot) {
        let heard = self.heard_by(from);
        self.heard.insert(to, heard);
    }

    /// Returns the writes known to `replica`.
    pub fn heard_by(&self, replica: Slot) -> BTreeSet<usize> {
        self.heard.get(&replica).cloned().unwrap_or_default()
    }

    /// Returns whether the write `earlier` happened before the write `later`, so that the replica
    /// which made `later` knew of it.
    pub fn precedes(&self, earlier: usize, later: usize) -> bool {
        self.pasts
            .get(&later)
            .is_some_and(|past| past.contains(&earlier))
    }

    /// Returns the causally latest of `writes`: those that did not happen before any other of
    /// `writes`. These writes are pairwise concurrent.
    pub fn latest(&self, writes: &BTreeSet<usize>) -> BTreeSet<usize> {
        let mut latest = BTreeSet::new();
        for &write in writes {
            let has_successor = writes.iter().any(|other| self.precedes(write, *other));
            if !has_successor {
                latest.insert(write);
            }
        }
        latest
    }
}
