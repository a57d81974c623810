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
    pub candidates: BTreeSet<String>,
}

impl Write {
    /// Returns a write of `value` that no node has to hold, but that any node may show.
    pub fn rejected(value: &str) -> Self {
        Self {
            value: value.to_owned(),
            ..Self::default()
        }
    }

    /// Returns whether some remaining node must hold the write.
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
    /// Records `write` as the latest write of `key`.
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
            if write.candidates.remove(node) {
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
        let writes = self.0.get(&key).map(Vec::as_slice).unwrap_or_default();
        let last_surviving = writes.iter().rposition(Write::must_survive);
        let readable = &writes[last_surviving.unwrap_or(0)..];

        let is_allowed = match read {
            Some(value) => is_among(readable, value),
            None => last_surviving.is_none(),
        };
        if is_allowed {
            return Ok(());
        }

        let expected = match last_surviving {
            Some(index) => format!("the confirmed write {:?}, or a later one", writes[index].value),
            None => "None, or a value that was written to this key".to_owned(),
        };
        Err(Violation::new(at, expected, format!("{read:?}")))
    }

    /// Checks the nodes' values of a key, and records them: a node must not go back to an older
    /// one.
    pub fn check_copies(&mut self, at: usize, key: Slot, copies: &Copies, rules: Rules) -> Result<(), Violation> {
        let writes = self.0.entry(key).or_default();
        let key = name('k', key);

        for (node, value) in copies {
            if !is_among(writes, value) {
                let expected = format!("only values that were written to {key}");
                return Err(Violation::new(at, expected, format!("{node} has {value:?}")).rule(rules.on_node));
            }
        }

        for oldest in (0..writes.len()).rev() {
            check_holders(at, &key, &writes[oldest..], copies, rules)?;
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

    /// Checks that each node has at least as many keys as it is known to hold, and that all nodes
    /// together have enough copies. `sizes` gives the number of keys on each node.
    pub fn check_sizes(&self, at: usize, sizes: &BTreeMap<String, usize>, rules: Rules) -> Result<(), Violation> {
        let mut required_copies = 0;
        let mut required_keys: BTreeMap<&String, usize> = BTreeMap::new();
        for writes_of_key in self.0.values() {
            required_copies += writes_of_key.iter().map(|write| write.copies).max().unwrap_or(0);

            let holders: BTreeSet<&String> = writes_of_key.iter().flat_map(|write| &write.holders).collect();
            for node in holders {
                *required_keys.entry(node).or_default() += 1;
            }
        }

        let actual = format!("the numbers of keys are {sizes:?}");
        for (node, keys) in required_keys {
            if sizes.get(node).is_none_or(|size| *size < keys) {
                return Err(Violation::new(at, format!("{keys} keys on {node}"), actual).rule(rules.on_node));
            }
        }

        if sizes.values().sum::<usize>() < required_copies {
            let expected = format!("at least {required_copies} copies of keys on all nodes together");
            return Err(Violation::new(at, expected, actual).rule(rules.copies));
        }
        Ok(())
    }
}

/// Checks that the first of `writes` is on each of its known holders, and on enough nodes. The other
/// `writes` are the later writes of `key`, which a node may show instead.
fn check_holders(at: usize, key: &str, writes: &[Write], copies: &Copies, rules: Rules) -> Result<(), Violation> {
    let write = &writes[0];
    let holds_write = |node: &String| copies.get(node).is_some_and(|value| is_among(writes, value));

    for node in &write.holders {
        if !holds_write(node) {
            let expected = format!("{node} has {key} = {:?}, or a later write", write.value);
            let actual = match copies.get(node) {
                Some(value) => format!("{node} has the older {value:?}"),
                None => format!("{node} does not have {key}"),
            };
            return Err(Violation::new(at, expected, actual).rule(rules.on_node));
        }
    }

    let count = copies.keys().filter(|node| holds_write(node)).count();
    if count < write.copies {
        let expected = format!(
            "{key} = {:?}, or a later write, on {} or more nodes",
            write.value, write.copies
        );
        let actual = format!("on {count}; the values by node are {copies:?}");
        return Err(Violation::new(at, expected, actual).rule(rules.copies));
    }
    Ok(())
}

/// Returns whether one of `writes` wrote `value`.
fn is_among(writes: &[Write], value: &str) -> bool {
    writes.iter().any(|write| write.value == value)
}

/// Returns the oldest write that `node` may be showing as `value`. Values may repeat, so the search
/// starts at the last write that the node is known to hold.
fn oldest_matching<'a>(writes: &'a mut [Write], node: &str, value: &str) -> Option<&'a mut Write> {
    let last_held = writes.iter().rposition(|write| write.holders.contains(node));
    let possible = &mut writes[last_held.unwrap_or(0)..];
    possible.iter_mut().find(|write| write.value == value)
}
