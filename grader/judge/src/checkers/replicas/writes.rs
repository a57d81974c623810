//! A model of last-writer-wins maps without timestamps. It checks that one total order of the
//! writes, consistent with causality, explains all reads.

use std::collections::{BTreeMap, BTreeSet};

use super::{Knowledge, Slot};
use crate::violation::Violation;

/// A write of a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Write {
    /// A write of a unique value.
    Value(u32),
    /// A removal of an existing value.
    Removal,
    /// A removal of a possibly absent key, which an implementation may ignore.
    PerhapsRemoval,
}

/// A write with the key that it changes.
#[derive(Debug)]
struct KeyedWrite {
    key: String,
    kind: Write,
}

/// The writes that a script made on a replicated map, each identified by the index of its step, and
/// the order among the writes that reads have revealed so far.
#[derive(Debug, Default)]
pub struct Writes {
    knowledge: Knowledge,
    writes: BTreeMap<usize, KeyedWrite>,
    /// For each write, the writes that it is known to come after. These are the writes of the same
    /// key that its replica had received, and any concurrent writes that it was seen to override. A
    /// write is identified by the index of its step.
    after: BTreeMap<usize, BTreeSet<usize>>,
}

impl Writes {
    /// Records that `replica` wrote `value` under `key` in the step with the index `step`. Returns
    /// `false` if an earlier write had the same value, since a read then does not show which write
    /// it saw.
    pub fn value(&mut self, step: usize, replica: Slot, key: &str, value: u32) -> bool {
        let is_new = self
            .writes
            .values()
            .all(|write| write.kind != Write::Value(value));
        self.write(step, replica, key, Write::Value(value));
        is_new
    }

    /// Records that `replica` removes `key` in the script's step with the index `step`.
    pub fn removal(&mut self, step: usize, replica: Slot, key: &str) {
        let latest = self.knowledge.latest(&self.heard(replica, key));
        let has_value = !latest.is_empty() && self.are_all_values(&latest);
        let write = if has_value {
            Write::Removal
        } else {
            Write::PerhapsRemoval
        };
        self.write(step, replica, key, write);
    }

    fn write(&mut self, step: usize, replica: Slot, key: &str, kind: Write) {
        self.after.insert(step, self.heard(replica, key));
        self.knowledge.write(replica, step);
        let key = key.to_owned();
        self.writes.insert(step, KeyedWrite { key, kind });
    }

    /// Records that the replica `into` has merged the state of the replica `from`.
    pub fn merge(&mut self, into: Slot, from: Slot) {
        self.knowledge.merge(into, from);
    }

    /// Records that the state in the slot `from` was copied to the slot `to`.
    pub fn copy(&mut self, from: Slot, to: Slot) {
        self.knowledge.copy(from, to);
    }

    /// Checks the read of `key` on `replica` in `step`, which returned `shown`.
    ///
    /// The replicas form a last-writer-wins map. The write whose effect the read shows is the
    /// *winner*, and must override every other write of `key` that the replica has received. The
    /// check fails if such a write is known to override the winner, because the write causally
    /// follows the winner or won in an earlier read.
    ///
    /// The order that this read reveals is recorded, to check later reads.
    pub fn read(
        &mut self,
        step: usize,
        replica: Slot,
        key: &str,
        shown: Option<u32>,
    ) -> Result<(), Violation> {
        // Writes are identified by the indices of their steps.
        let received_writes = self.heard(replica, key);
        let revealed = match shown {
            Some(value) => Some(self.find_winning_value(step, &received_writes, value)?),
            None => self.find_winning_removal(step, &received_writes)?,
        };
        let Some(winner) = revealed else {
            // The key has no writes, or the read does not show which removal won.
            return Ok(());
        };

        // Record that the winner overrides each other write that the replica has received, unless
        // the opposite order is already established. A removal of a key that may have been absent
        // is skipped, because an implementation may ignore it.
        for loser in received_writes {
            if loser == winner || self.kind(loser) == Write::PerhapsRemoval {
                continue;
            }
            if self.comes_after(loser, winner) {
                let actual = match shown {
                    Some(value) => value.to_string(),
                    None => "no value".to_owned(),
                };
                let rule = "Replicas that have received the same concurrent writes choose the same winner.";
                return Err(
                    Violation::new(step, "the write that won in an earlier read", actual)
                        .rule(rule),
                );
            }

            let overridden_by_winner = self.after.entry(winner).or_default();
            overridden_by_winner.insert(loser);
        }
        Ok(())
    }

    /// Returns the write that explains why a replica has returned `value` in `step`. Writes are
    /// identified by the indices of their steps. `heard` holds the writes of the key that the
    /// replica has received.
    ///
    /// Fails if no write in `heard` wrote `value`, or if a causally later write has replaced the
    /// value.
    fn find_winning_value(
        &self,
        step: usize,
        heard: &BTreeSet<usize>,
        value: u32,
    ) -> Result<usize, Violation> {
        let Some(&winner) = heard
            .iter()
            .find(|write| self.kind(**write) == Write::Value(value))
        else {
            return Err(Violation::new(
                step,
                "a value that was written here and has reached this replica",
                value,
            ));
        };

        if !self.knowledge.latest(heard).contains(&winner) {
            return Err(Violation::new(
                step,
                "the latest write that this replica has received",
                format!("{value}, which a later write replaced"),
            ));
        }
        Ok(winner)
    }

    /// Returns the removal that explains why a replica has returned no value for a key in `step`.
    /// Writes, including removals, are identified by the indices of their steps. `heard` holds the
    /// writes of the key that the replica has received.
    ///
    /// Returns `None` if there are no writes, or if the read does not identify one removal. Fails
    /// if all of the causally latest writes are values, so that the replica must return one.
    fn find_winning_removal(
        &self,
        step: usize,
        heard: &BTreeSet<usize>,
    ) -> Result<Option<usize>, Violation> {
        if heard.is_empty() {
            return Ok(None);
        }
        if self.are_all_values(&self.knowledge.latest(heard)) {
            return Err(Violation::new(
                step,
                "a value, because this replica has received a write that no removal overrides",
                "no value",
            ));
        }

        let removals: Vec<usize> = heard
            .iter()
            .copied()
            .filter(|write| !self.is_value(*write))
            .collect();
        match removals[..] {
            [only] if self.kind(only) == Write::Removal => Ok(Some(only)),
            // There are several removals, or the only one may have been ignored because the key was
            // absent. The read then does not reveal which write won.
            _ => Ok(None),
        }
    }

    fn kind(&self, write: usize) -> Write {
        self.writes[&write].kind
    }

    fn is_value(&self, write: usize) -> bool {
        matches!(self.kind(write), Write::Value(_))
    }

    fn are_all_values(&self, writes: &BTreeSet<usize>) -> bool {
        writes.iter().all(|write| self.is_value(*write))
    }

    /// Returns the writes of `key` that `replica` has made or received. Each write is identified by
    /// the index of its step in the script.
    fn heard(&self, replica: Slot, key: &str) -> BTreeSet<usize> {
        let mut heard = self.knowledge.heard_by(replica);
        heard.retain(|write| self.writes[write].key == key);
        heard
    }

    /// Returns whether the write `later` is known to come after `earlier`, directly or not.
    fn comes_after(&self, later: usize, earlier: usize) -> bool {
        let mut stack = vec![later];
        let mut visited = BTreeSet::new();
        while let Some(write) = stack.pop() {
            if write == earlier {
                return true;
            }
            if visited.insert(write)
                && let Some(predecessors) = self.after.get(&write)
            {
                stack.extend(predecessors);
            }
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns two replicas that wrote concurrently and then merged.
    fn two_writes() -> Writes {
        let mut writes = Writes::default();
        assert!(writes.value(0, 0, "x", 10) && writes.value(1, 1, "x", 11));
        writes.copy(0, 50);
        writes.merge(0, 1);
        writes.merge(1, 50);
        writes
    }

    #[test]
    fn either_of_two_concurrent_writes_may_win_but_not_both() {
        for winner in [10, 11] {
            let mut writes = two_writes();
            assert_eq!(writes.read(2, 0, "x", Some(winner)), Ok(()));
            assert_eq!(writes.read(3, 1, "x", Some(winner)), Ok(()));
            assert!(writes.read(4, 1, "x", Some(21 - winner)).is_err());
            assert!(writes.read(4, 1, "x", None).is_err());
        }
    }

    #[test]
    fn a_write_overrides_its_predecessors() {
        let mut writes = two_writes();
        writes.value(2, 0, "x", 12);
        assert_eq!(writes.read(3, 0, "x", Some(12)), Ok(()));
        assert!(writes.read(4, 0, "x", Some(10)).is_err());
    }

    #[test]
    fn cyclic_write_orders_are_rejected() {
        let mut writes = Writes::default();
        for replica in 0..3 {
            writes.value(usize::from(replica), replica, "x", u32::from(replica));
            writes.copy(replica, 50 + replica);
        }
        for (replica, other) in [(50, 1), (51, 2), (52, 0)] {
            writes.merge(replica, other);
        }
        assert_eq!(writes.read(3, 50, "x", Some(0)), Ok(()));
        assert_eq!(writes.read(4, 51, "x", Some(1)), Ok(()));
        assert!(writes.read(5, 52, "x", Some(2)).is_err());
    }

    #[test]
    fn a_removal_of_nothing_may_count_as_a_write_or_not() {
        for shown in [None, Some(10)] {
            let mut writes = Writes::default();
            writes.removal(0, 1, "x");
            writes.value(1, 0, "x", 10);
            writes.merge(0, 1);
            assert_eq!(writes.read(2, 0, "x", shown), Ok(()));
        }
    }

    #[test]
    fn a_removal_of_a_value_wins_over_it() {
        let mut writes = two_writes();
        writes.removal(2, 0, "x");
        writes.merge(1, 0);
        assert_eq!(writes.read(3, 1, "x", None), Ok(()));
        assert!(writes.read(3, 1, "x", Some(10)).is_err());
        assert_eq!(writes.read(3, 1, "y", None), Ok(()));
    }
}
