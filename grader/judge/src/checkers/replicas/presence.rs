//! A model of observed-remove sets, based on causal history rather than tags.

use std::collections::{BTreeMap, BTreeSet};

use super::{Knowledge, Slot};
use crate::property::Violation;

/// The insertions and removals of a script, by step.
#[derive(Debug, Default)]
pub struct Presence {
    knowledge: Knowledge,
    insertions: BTreeMap<usize, String>,
    removals: BTreeMap<usize, String>,
}

impl Presence {
    /// Records an insertion by replica `c` at step `at`.
    pub fn insert(&mut self, at: usize, c: Slot, value: &str) {
        self.knowledge.write(c, at);
        self.insertions.insert(at, value.to_owned());
    }

    /// Records a removal of the insertions of `value` known to replica `c`.
    pub fn remove(&mut self, at: usize, c: Slot, value: &str) {
        self.knowledge.write(c, at);
        self.removals.insert(at, value.to_owned());
    }

    /// Records a merge.
    pub fn merge(&mut self, into: Slot, from: Slot) {
        self.knowledge.merge(into, from);
    }

    /// Records a copy.
    pub fn copy(&mut self, from: Slot, to: Slot) {
        self.knowledge.copy(from, to);
    }

    /// Returns the values that replica `c` must contain.
    pub fn values(&self, c: Slot) -> BTreeSet<&str> {
        let heard = self.knowledge.heard_by(c);
        let is_removed = |insertion: usize, value: &str| {
            heard.iter().any(|removal| {
                self.removals
                    .get(removal)
                    .is_some_and(|removed| removed == value)
                    && self.knowledge.precedes(insertion, *removal)
            })
        };
        let insertions = heard
            .iter()
            .filter_map(|at| Some((*at, self.insertions.get(at)?.as_str())));
        insertions
            .filter(|(at, value)| !is_removed(*at, value))
            .map(|(_, value)| value)
            .collect()
    }

    /// Checks the answer to a membership query.
    pub fn contains(&self, at: usize, c: Slot, value: &str, answer: bool) -> Result<(), Violation> {
        let is_there = self.values(c).contains(value);
        if is_there == answer {
            return Ok(());
        }
        let rule = "A set contains a value exactly if it has received an insertion that no removal has seen.";
        Err(Violation::wrong_value(at, is_there, answer).rule(rule))
    }

    /// Checks a query of the whole set. `is_right` receives the expected values.
    pub fn all(
        &self,
        at: usize,
        c: Slot,
        answer: impl std::fmt::Debug,
        is_right: impl FnOnce(&BTreeSet<&str>) -> bool,
    ) -> Result<(), Violation> {
        let there = self.values(c);
        if is_right(&there) {
            return Ok(());
        }
        Err(Violation::new(
            at,
            format!("a result that matches the elements {there:?}"),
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
