//! The replicas of a script, by number.

use ex17_protocol::Slot;
use runner::collections::{VecMap, VecSet};

/// The replicas of one type.
pub(super) struct Slots<T> {
    replicas: VecMap<Slot, T>,
    /// The slots that hold copies, which never write.
    copies: VecSet<Slot>,
}

impl<T> Default for Slots<T> {
    fn default() -> Self {
        Self {
            replicas: VecMap::new(),
            copies: VecSet::new(),
        }
    }
}

impl<T> Slots<T> {
    /// Returns the replica in a slot, creating it on first use.
    pub(super) fn get_or_create(&mut self, slot: Slot, new: fn() -> T) -> &mut T {
        self.replicas.entry(slot).or_insert_with(new)
    }

    /// Returns the replica in `slot`, which `new` creates on first use. Returns `None` if the slot
    /// holds a copy, which must not write.
    pub(super) fn writable(&mut self, slot: Slot, new: fn() -> T) -> Option<&mut T> {
        if self.copies.contains(&slot) {
            return None;
        }
        Some(self.get_or_create(slot, new))
    }

    /// Replaces the replica in `slot`.
    pub(super) fn replace(&mut self, slot: Slot, replica: T) {
        self.replicas.insert(slot, replica);
    }

    /// Puts `copy`, a clone of the replica in `original`, into `slot`, which becomes read-only.
    /// Does nothing if both slots are the same.
    pub(super) fn store_copy(&mut self, slot: Slot, original: Slot, copy: T) {
        if slot != original {
            self.replicas.insert(slot, copy);
            self.copies.insert(slot);
        }
    }
}
