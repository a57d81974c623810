//! A model of last-writer-wins maps without timestamps. It checks that one total order of the
//! writes, consistent with causality, explains all reads.

use std::collections::{BTreeMap, BTreeSet};

use super::{Knowledge, Slot};
use crate::property::Violation;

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

/// The writes of a script by step, and the order that reads have revealed so far.
#[derive(Debug, Default)]
pub struct Writes {
    knowledge: Knowledge,
    writes: BTreeMap<usize, (String, Write)>,
    /// For each write, its causal predecessors and the writes that it was observed to override.
    after: BTreeMap<usize, BTreeSet<usize>>,
}

impl Writes {
    /// Records a write. Returns `false` if `value` was used before, which makes reads ambiguous.
    pub fn value(&mut self, at: usize, c: Slot, key: &str, value: u32) -> bool {
        let is_new = self
            .writes
            .values()
            .all(|(_, write)| *write != Write::Value(value));
        self.write(at, c, key, Write::Value(value));
        is_new
    }

    /// Records a removal.
    pub fn removal(&mut self, at: usize, c: Slot, key: &str) {
        let latest = self.knowledge.latest(&self.heard(c, key));
        let has_value = !latest.is_empty() && latest.iter().all(|write| self.is_value(write));
        let write = if has_value {
            Write::Removal
        } else {
            Write::PerhapsRemoval
        };
        self.write(at, c, key, write);
    }

    fn write(&mut self, at: usize, c: Slot, key: &str, write: Write) {
        self.after.insert(at, self.heard(c, key));
        self.knowledge.write(c, at);
        self.writes.insert(at, (key.to_owned(), write));
    }

    /// Records a merge.
    pub fn merge(&mut self, into: Slot, from: Slot) {
        self.knowledge.merge(into, from);
    }

    /// Records a copy.
    pub fn copy(&mut self, from: Slot, to: Slot) {
        self.knowledge.copy(from, to);
    }

    /// Checks that a read returns a causally maximal write, consistent with earlier reads.
    pub fn read(
        &mut self,
        at: usize,
        c: Slot,
        key: &str,
        shown: Option<u32>,
    ) -> Result<(), Violation> {
        let heard = self.heard(c, key);
        let latest = self.knowledge.latest(&heard);
        let winner = match shown {
            Some(value) => {
                let writer = heard
                    .iter()
                    .find(|write| self.writes[*write].1 == Write::Value(value));
                let Some(&writer) = writer else {
                    return Err(Violation::new(
                        at,
                        "a value that was written here and has reached this replica",
                        value,
                    ));
                };
                if !latest.contains(&writer) {
                    return Err(Violation::new(
                        at,
                        "the latest write that this replica has received",
                        format!("{value}, which a later write replaced"),
                    ));
                }
                writer
            }
            None if heard.is_empty() => return Ok(()),
            None if latest.iter().all(|write| self.is_value(write)) => {
                return Err(Violation::new(
                    at,
                    "a value, because this replica has received a write that no removal overrides",
                    "no value",
                ));
            }
            None => {
                let mut removals = heard.iter().filter(|write| !self.is_value(write));
                match (removals.next(), removals.next()) {
                    (Some(&only), None) if self.writes[&only].1 == Write::Removal => only,
                    // The read does not reveal which removal won.
                    _ => return Ok(()),
                }
            }
        };
        let losers = heard
            .into_iter()
            .filter(|write| *write != winner && self.writes[write].1 != Write::PerhapsRemoval);
        for loser in losers {
            if self.comes_after(loser, winner) {
                return Err(Violation::new(
                    at,
                    "the write that won in an earlier read",
                    shown.map_or("no value".to_owned(), |value| value.to_string()),
                )
                .rule("Replicas that have received the same concurrent writes choose the same winner."));
            }
            self.after.entry(winner).or_default().insert(loser);
        }
        Ok(())
    }

    fn is_value(&self, write: &usize) -> bool {
        matches!(self.writes[write].1, Write::Value(_))
    }

    /// Returns the writes of `key` known to replica `c`.
    fn heard(&self, c: Slot, key: &str) -> BTreeSet<usize> {
        let mut heard = self.knowledge.heard_by(c);
        heard.retain(|write| self.writes[write].0 == key);
        heard
    }

    /// Whether one write is known to come after another.
    fn comes_after(&self, later: usize, earlier: usize) -> bool {
        let mut open = vec![later];
        let mut visited = BTreeSet::new();
        while let Some(write) = open.pop() {
            if write == earlier {
                return true;
            }
            if visited.insert(write) {
                open.extend(self.after.get(&write).into_iter().flatten());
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
        for c in 0..3 {
            writes.value(usize::from(c), c, "x", u32::from(c));
            writes.copy(c, 50 + c);
        }
        for (c, other) in [(50, 1), (51, 2), (52, 0)] {
            writes.merge(c, other);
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
