//! A model of observed-remove sets, based on causal history rather than tags.

use std::collections::{BTreeMap, BTreeSet};

use super::{Knowledge, Slot};
use crate::violation::Violation;

/// The insertions and removals that a script made on a replicated set. Each is identified by the
/// index of its step.
#[derive(Debug, Default)]
pub struct Presence {
    knowledge: Knowledge,
    insertions: BTreeMap<usize, String>,
    removals: BTreeMap<usize, String>,
}

impl Presence {
    /// Records an insertion by `replica` at the index `step`.
    pub fn insert(&mut self, step: usize, replica: Slot, value: &str) {
        self.knowledge.write(replica, step);
        self.insertions.insert(step, value.to_owned());
    }

    /// Records that `replica` removed `value` in the step with the index `step`. The removal
    /// cancels only the insertions of `value` that the replica has received.
    pub fn remove(&mut self, step: usize, replica: Slot, value: &str) {
        self.knowledge.write(replica, step);
        self.removals.insert(step, value.to_owned());
    }

    /// Records that the replica `into` has merged the state of the replica `from`.
    pub fn merge(&mut self, into: Slot, from: Slot) {
        self.knowledge.merge(into, from);
    }

    /// Records that the state in the slot `from` was copied to the slot `to`.
    pub fn copy(&mut self, from: Slot, to: Slot) {
        self.knowledge.copy(from, to);
    }

    /// Returns the values that `replica` must contain.
    pub fn values(&self, replica: Slot) -> BTreeSet<&str> {
        let heard = self.knowledge.heard_by(replica);
        let mut values = BTreeSet::new();
        for &write in &heard {
            let Some(value) = self.insertions.get(&write) else {
                continue;
            };
            let is_removed = heard.iter().any(|other| self.undoes(*other, write, value));
            if !is_removed {
                values.insert(value.as_str());
            }
        }
        values
    }

    /// Returns whether one step of the script undid another step's insertion of `value`. `write`
    /// and `insertion` are the indices of the two steps.
    ///
    /// That is so if the step `write` removed `value` on a replica that had already received the
    /// insertion.
    fn undoes(&self, write: usize, insertion: usize, value: &str) -> bool {
        let Some(removed) = self.removals.get(&write) else {
            return false;
        };
        removed == value && self.knowledge.precedes(insertion, write)
    }

    /// Checks `answer`, which `replica` gave in `step` when asked whether its set contains `value`.
    pub fn contains(
        &self,
        step: usize,
        replica: Slot,
        value: &str,
        answer: bool,
    ) -> Result<(), Violation> {
        let is_present = self.values(replica).contains(value);
        if is_present == answer {
            return Ok(());
        }
        let rule = "A set contains a value exactly if it has received an insertion that no removal has seen.";
        Err(Violation::wrong_value(step, is_present, answer).rule(rule))
    }

    /// Checks `answer`, which `replica` gave in `step` to a query about its whole set. `is_right`
    /// receives the values that the set must contain, and returns whether `answer` agrees with
    /// them.
    pub fn all(
        &self,
        step: usize,
        replica: Slot,
        answer: impl std::fmt::Debug,
        is_right: impl FnOnce(&BTreeSet<&str>) -> bool,
    ) -> Result<(), Violation> {
        let expected = self.values(replica);
        if is_right(&expected) {
            return Ok(());
        }
        Err(Violation::new(
            step,
            format!("a result that matches the elements {expected:?}"),
            format!("{answer:?}"),
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_removal_removes_what_it_has_seen_and_nothing_else() {
        let mut sets = Presence::default();
        sets.insert(0, 0, "x");
        sets.merge(1, 0);
        sets.insert(1, 0, "x");
        sets.remove(2, 1, "x");
        assert!(sets.values(1).is_empty());
        sets.merge(1, 0);
        assert_eq!(sets.values(1), ["x"].into());
        assert_eq!(sets.contains(3, 1, "x", true), Ok(()));
        assert!(sets.contains(3, 1, "x", false).is_err());
    }

    #[test]
    fn an_old_state_brings_nothing_back() {
        let mut sets = Presence::default();
        sets.insert(0, 0, "x");
        sets.insert(1, 0, "y");
        sets.copy(0, 50);
        sets.remove(2, 0, "x");
        sets.merge(1, 0);
        sets.merge(1, 50);
        assert!(sets.contains(3, 1, "x", true).is_err());
        assert_eq!(
            sets.all(4, 1, ["y"], |values| values.iter().eq(&["y"])),
            Ok(())
        );
        assert!(sets.all(4, 1, 2, |values| values.len() == 2).is_err());
    }
}
