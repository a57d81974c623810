//! Holds the replicas of one type, and the copies of their states.

use ex03_protocol::{Slot, replica_id};
use runner::collections::{VecMap, VecSet};

/// The replicas of one type.
pub(super) struct Slots<T> {
    states: VecMap<Slot, T>,
    /// The slots that hold copies, which never write.
    copies: VecSet<Slot>,
}

impl<T> Default for Slots<T> {
    fn default() -> Self {
        Self {
            states: VecMap::new(),
            copies: VecSet::new(),
        }
    }
}

impl<T> Slots<T> {
    /// Returns the state in `slot`. On first use, `new` creates a replica with the slot's ID.
    pub(super) fn get(&mut self, slot: Slot, new: fn(String) -> T) -> &mut T {
        self.states.entry(slot).or_insert_with(|| new(replica_id(slot)))
    }

    /// Like [`Self::get`], but returns `None` if the slot holds a copy, which must not write.
    pub(super) fn writer(&mut self, slot: Slot, new: fn(String) -> T) -> Option<&mut T> {
        if self.copies.contains(&slot) {
            return None;
        }
        Some(self.get(slot, new))
    }

    /// Stores `state`, a copy of the slot `original`, in `slot`. A replica is never replaced by its
    /// own copy.
    pub(super) fn store_copy(&mut self, slot: Slot, original: Slot, state: T) {
        if slot != original {
            self.states.insert(slot, state);
            self.copies.insert(slot);
        }
    }
}
