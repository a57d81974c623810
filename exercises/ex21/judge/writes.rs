//! The writes of a script, and the nodes that must hold them.
//!
//! A node holds a write if it shows that write's value or the value of a later write of the key.

use std::collections::{BTreeMap, BTreeSet};

use ex21_protocol::{Copies, Slot, name};
use judge::Violation;

/// A write and what its confirmation promises. A rejected write promises nothing.
#[derive(Debug, Clone, Default)]
pub struct Write {
    pub value: String,
    pub is_accepted: bool,
    /// The nodes that are known to hold it.
    pub holders: BTreeSet<String>,
    /// The least number of nodes that hold it.
    pub copies: usize,
    /// The remaining nodes that may be among those `copies`.
    pub pool: BTreeSet<String>,
}

impl Write {
    pub fn rejected(value: &str) -> Self {
        Self {
            value: value.to_owned(),
            ..Self::default()
        }
    }

    fn must_survive(&self) -> bool {
        self.copies > 0 || !self.holders.is_empty()
    }
}

/// The requirements that a report names if a write is missing.
#[derive(Clone, Copy)]
pub struct Rules {
    /// For a node that is known to hold the write.
    pub on_node: &'static str,
    /// For the number of nodes that hold it.
    pub copies: &'static str,
}

/// The writes of each key, oldest first.
#[derive(Debug, Default)]
pub struct Writes(BTreeMap<Slot, Vec<Write>>);

impl Writes {
    pub fn push(&mut self, key: Slot, write: Write) {
        self.0.entry(key).or_default().push(write);
    }

    pub fn is_empty(&self) -> bool {
        self.0.values().all(Vec::is_empty)
    }

    /// Returns the writes that some node must hold.
    pub fn surviving(&mut self) -> impl Iterator<Item = &mut Write> {
        self.0.values_mut().flatten().filter(|write| write.must_survive())
    }

    /// Returns whether some write may or may not have taken effect.
    pub fn any_uncertain(&self) -> bool {
        self.0.values().flatten().any(|write| !write.must_survive())
    }

    /// Records the permanent loss of a node.
    pub fn remove_node(&mut self, node: &str) {
        for write in self.surviving() {
            write.holders.remove(node);
            if write.pool.remove(node) {
                write.copies = write.copies.saturating_sub(1);
            }
        }
    }

    /// Requires on all `nodes` the accepted write whose `value` the leader shows, even if that
    /// write might have been lost with an earlier leader.
    pub fn spread(&mut self, key: Slot, leader: &str, value: &str, nodes: &BTreeSet<String>) {
        if let Some(write) = oldest_matching(self.0.entry(key).or_default(), leader, value)
            && write.is_accepted
        {
            write.holders.clone_from(nodes);
        }
    }

    /// Checks that a read returns the last write that must survive, or a later one.
    pub fn check_read(&self, at: usize, key: Slot, read: Option<&String>) -> Result<(), Violation> {
        let writes = self.0.get(&key).map_or(&[][..], Vec::as_slice);
        let last = writes.iter().rposition(Write::must_survive);
        if read.map_or(last.is_none(), |read| is_among(&writes[last.unwrap_or(0)..], read)) {
            return Ok(());
        }
        let expected = last.map_or("None, or a value that was written to this key".to_owned(), |last| {
            format!("the confirmed write {:?}, or a later one", writes[last].value)
        });
        Err(Violation::new(at, expected, format!("{read:?}")))
    }

    /// Checks the nodes' values of a key, and records them: a node must not go back to an older
    /// one.
    pub fn check_copies(&mut self, at: usize, key: Slot, copies: &Copies, rules: Rules) -> Result<(), Violation> {
        let writes = self.0.entry(key).or_default();
        let key = name('k', key);
        if let Some((node, value)) = copies.iter().find(|(_, value)| !is_among(writes, value)) {
            let expected = format!("only values that were written to {key}");
            return Err(Violation::new(at, expected, format!("{node} has {value:?}")).rule(rules.on_node));
        }

        for (index, write) in writes.iter().enumerate().rev() {
            let holds = |node: &String| copies.get(node).is_some_and(|value| is_among(&writes[index..], value));
            if let Some(node) = write.holders.iter().find(|node| !holds(node)) {
                let expected = format!("{node} has {key} = {:?}, or a later write", write.value);
                let actual = match copies.get(node) {
                    Some(value) => format!("{node} has the older {value:?}"),
                    None => format!("{node} does not have {key}"),
                };
                return Err(Violation::new(at, expected, actual).rule(rules.on_node));
            }

            let count = copies.keys().filter(|node| holds(node)).count();
            if count < write.copies {
                let expected = format!(
                    "{key} = {:?}, or a later write, on {} or more nodes",
                    write.value, write.copies
                );
                let actual = format!("on {count}; the values by node are {copies:?}");
                return Err(Violation::new(at, expected, actual).rule(rules.copies));
            }
        }

        for (node, value) in copies {
            if let Some(write) = oldest_matching(writes, node, value)
                && write.must_survive()
            {
                write.holders.insert(node.clone());
            }
        }
        Ok(())
    }

    /// Checks the number of keys on each node.
    pub fn check_sizes(&self, at: usize, sizes: &BTreeMap<String, usize>, rules: Rules) -> Result<(), Violation> {
        let violation = |expected: String, rule: &str| {
            Err(Violation::new(at, expected, format!("the numbers of keys are {sizes:?}")).rule(rule))
        };
        let (mut total, mut by_node) = (0, BTreeMap::<&String, usize>::new());
        for writes in self.0.values() {
            total += writes.iter().map(|write| write.copies).max().unwrap_or(0);
            for node in BTreeSet::from_iter(writes.iter().flat_map(|write| &write.holders)) {
                *by_node.entry(node).or_default() += 1;
            }
        }
        for (node, keys) in by_node {
            if sizes.get(node).is_none_or(|size| *size < keys) {
                return violation(format!("{keys} keys on {node}"), rules.on_node);
            }
        }
        if sizes.values().sum::<usize>() < total {
            return violation(
                format!("at least {total} copies of keys on all nodes together"),
                rules.copies,
            );
        }
        Ok(())
    }
}

fn is_among(writes: &[Write], value: &str) -> bool {
    writes.iter().any(|write| write.value == value)
}

/// Returns the oldest write that `node` may be showing as `value`, since values may repeat.
fn oldest_matching<'a>(writes: &'a mut [Write], node: &str, value: &str) -> Option<&'a mut Write> {
    let known = writes.iter().rposition(|write| write.holders.contains(node));
    writes[known.unwrap_or(0)..]
        .iter_mut()
        .find(|write| write.value == value)
}
