//! Operations on one ring from two threads.

use ex01::ConsistentHashRing;
use runner::schedule::{Raced, Schedule, race};

use super::holder_ids;

/// Returns the IDs of a key's primary and of its sorted replicas, or no IDs if `lookup` finds none.
fn holders(ring: &ConsistentHashRing, key: &str) -> Vec<String> {
    match ring.lookup(key) {
        Some(found) => holder_ids(found.primary, found.replicas),
        None => Vec::new(),
    }
}

/// Selects the inherent `look_up` if `T` is `Sync`, and otherwise the method of [`InTurn`]. A ring
/// that cannot be shared has no races, so it must not fail a critical check by not compiling.
struct Shared<'a, T> {
    ring: &'a T,
    holders: fn(&T, &str) -> Vec<String>,
}

impl<T: Sync> Shared<'_, T> {
    /// Looks up each of the two `keys` in a thread of its own.
    #[allow(dead_code, reason = "it is used only if the ring is `Sync`")]
    fn look_up(&self, keys: [&str; 2], schedule: Schedule) -> Raced<Vec<String>> {
        let first_lookup = || (self.holders)(self.ring, keys[0]);
        let second_lookup = || (self.holders)(self.ring, keys[1]);
        race(schedule, first_lookup, second_lookup)
    }
}

#[allow(dead_code, reason = "it is used only if the ring is not `Sync`")]
trait InTurn {
    fn look_up(&self, keys: [&str; 2], schedule: Schedule) -> Raced<Vec<String>>;
}

impl<T> InTurn for Shared<'_, T> {
    /// Looks up the two `keys` one after the other. The threads only return the finished results.
    fn look_up(&self, keys: [&str; 2], schedule: Schedule) -> Raced<Vec<String>> {
        let first_holders = (self.holders)(self.ring, keys[0]);
        let second_holders = (self.holders)(self.ring, keys[1]);
        race(schedule, || first_holders, || second_holders)
    }
}

/// Looks up both `keys`: concurrently if the ring is `Sync`, and otherwise in turn.
pub(super) fn look_up_both(ring: &ConsistentHashRing, keys: [&str; 2], schedule: Schedule) -> Raced<Vec<String>> {
    Shared { ring, holders }.look_up(keys, schedule)
}
