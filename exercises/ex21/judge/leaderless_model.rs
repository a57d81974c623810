//! The promises of a leaderless cluster, and the rules that follow.

use std::collections::{BTreeMap, BTreeSet};

use ex21_protocol::QuorumCall::{self, AntiEntropy, Read, SetAvailable, Write};
use ex21_protocol::{InitialData, Observed, Quorums, Response, Returned, Step, Table, Value, show_tables, variable};
use judge::{Violation, ensure};

use crate::judge::{Case, any_of};

/// The number of successive calls of `anti_entropy` after which the nodes must agree.
pub const ANTI_ENTROPY_ROUNDS: usize = 4;

/// A rule on one call, given the model before that call.
pub type Rule = fn(&Model, QuorumCall, &Observed) -> Result<(), Violation>;

/// The state of a cluster, as far as its responses determine that state.
pub struct Model {
    /// The index of the step that is being judged.
    at: usize,
    quorums: Quorums,
    available: BTreeSet<usize>,
    tables: Vec<Table>,
    /// For each key that has a confirmed write, the values that a read may return.
    current: BTreeMap<u8, Vec<Value>>,
    /// The keys that have had a sloppy write since all nodes were last available.
    sloppy_keys: BTreeSet<u8>,
    /// The number of calls of `anti_entropy` since the last other call.
    rounds: usize,
    /// For each value, the index of the step that last wrote that value.
    write_order: BTreeMap<Value, usize>,
}

fn holds(table: &Table, key: u8, value: &Value) -> bool {
    table.get(&key.to_string()).is_some_and(|(_, held)| held == value)
}

impl Model {
    /// Counts the available nodes that hold `value` in `tables`.
    fn copies(&self, tables: &[Table], key: u8, value: &Value) -> usize {
        let tables = self.available.iter().filter_map(|&node| tables.get(node));
        tables.filter(|table| holds(table, key, value)).count()
    }

    /// Returns the entry of `key` with the greatest version on an available node.
    fn newest(&self, key: &str) -> Option<&(u64, Value)> {
        self.available
            .iter()
            .filter_map(|&node| self.tables[node].get(key))
            .max()
    }

    /// Returns whether some available node lacks the newest entry of `key`, so that a read has a
    /// node to repair.
    fn has_stale_node(&self, key: u8) -> bool {
        let key = key.to_string();
        let newest = self.newest(&key);
        self.available.iter().any(|&node| self.tables[node].get(&key) != newest)
    }

    fn apply(&mut self, call: QuorumCall, observed: &Observed) {
        if let Write(_, value) = call {
            self.write_order.insert(Value::of(value), self.at);
        }

        match call {
            Write(key, value) if observed.returned == Returned::Write(Ok(())) => self.confirm(key, Value::of(value)),
            Write(key, value) => {
                // A refused write may have reached some nodes.
                if let Some(values) = self.current.get_mut(&key) {
                    values.push(Value::of(value));
                }
            }
            SetAvailable(node, true) if node < self.quorums.n => {
                self.available.insert(node);
            }
            SetAvailable(node, _) => {
                self.available.remove(&node);
            }
            Read(_) | AntiEntropy => {}
        }

        if self.available.len() == self.quorums.n {
            self.sloppy_keys.clear();
        }
        self.rounds = if call == AntiEntropy { self.rounds + 1 } else { 0 };
        self.tables.clone_from(&observed.settled);
    }

    fn confirm(&mut self, key: u8, value: Value) {
        if self.available.len() < self.quorums.w {
            self.sloppy_keys.insert(key);
        }

        // Sloppy quorums need not overlap. An earlier value that no available node holds is then
        // concurrent with this write, and either may win.
        let mut values = self.current.remove(&key).unwrap_or_default();
        values.retain(|earlier| self.sloppy_keys.contains(&key) && self.copies(&self.tables, key, earlier) == 0);
        values.push(value);
        self.current.insert(key, values);
    }
}

/// Checks `rule` on each call of a script that starts by creating a cluster.
pub fn check_history(case: &Case<'_>, rule: Rule) -> Result<(), Violation> {
    let Some((_, &Step::leaderless { quorums, .. }, Response::leaderless(InitialData(tables)))) = case.steps().next()
    else {
        return Ok(());
    };
    if tables.is_empty() || tables.len() != quorums.n {
        return Ok(());
    }
    let mut model = Model {
        at: 0,
        quorums,
        available: (0..quorums.n).collect(),
        tables: tables.clone(),
        current: BTreeMap::new(),
        sloppy_keys: BTreeSet::new(),
        rounds: 0,
        write_order: BTreeMap::new(),
    };

    for (at, step, response) in case.steps() {
        if let (&Step::perform { call }, Response::perform(observed)) = (step, response) {
            if observed.settled.len() != quorums.n {
                return Err(Violation::new(
                    at,
                    format!("{} nodes", quorums.n),
                    observed.settled.len(),
                ));
            }

            model.at = at;
            rule(&model, call, observed)?;
            model.apply(call, observed);
        }
    }
    Ok(())
}

/// Checks that a write succeeds on `W` available nodes if there are that many, and fails if there
/// is no available node.
pub fn writes_to_a_quorum(model: &Model, call: QuorumCall, observed: &Observed) -> Result<(), Violation> {
    let Write(key, value) = call else { return Ok(()) };
    let Quorums { r, w, .. } = model.quorums;
    let available = model.available.len();

    if observed.returned != Returned::Write(Ok(())) {
        // A design may need a read quorum to choose the version.
        let may_refuse = available < r.max(w);
        let actual = format!("{:?}", observed.returned);
        ensure!(may_refuse, Violation::new(model.at, "Ok(())", actual));
        return Ok(());
    }
    if available == 0 {
        return Err(Violation::new(
            model.at,
            "Err(..), because no node is available",
            "Ok(())",
        ));
    }
    if available >= w && model.copies(&observed.at_return, key, &Value::of(value)) < w {
        let expected = format!("k{key} = v{value} on {w} of the available nodes when `write` returns");
        return Err(Violation::new(
            model.at,
            expected,
            show_tables(&observed.at_return, Some(key)),
        ));
    }
    Ok(())
}

/// Checks that a read returns the last confirmed write, unless hints may be undelivered.
pub fn reads_the_last_write(model: &Model, call: QuorumCall, observed: &Observed) -> Result<(), Violation> {
    let Read(key) = call else { return Ok(()) };
    let Some(values) = model.current.get(&key) else {
        return Ok(());
    };

    let is_right = match &observed.returned {
        Returned::Read(Some(value)) => values.contains(value),
        // Only the checks of read repair fail an unwritten repair.
        Returned::Placeholder if model.has_stale_node(key) => {
            values.iter().any(|value| model.copies(&model.tables, key, value) > 0)
        }
        _ => model.available.len() < model.quorums.r,
    };
    if !is_right && !model.sloppy_keys.contains(&key) {
        let expected = format!("Some({})", any_of(values));
        let held = show_tables(&model.tables, Some(key));
        let actual = format!("{:?}, while the nodes held {held}", observed.returned);
        return Err(Violation::new(model.at, expected, actual).rule("`read` returns the last confirmed write."));
    }
    Ok(())
}

/// Checks that hints and repairs take no key from a node, and restore no older value.
pub fn keeps_newer_versions(model: &Model, call: QuorumCall, observed: &Observed) -> Result<(), Violation> {
    if matches!(call, Write(..)) {
        return Ok(());
    }

    for (node, (before, after)) in model.tables.iter().zip(&observed.settled).enumerate() {
        for (key, (version, value)) in before {
            let is_replaced = after.get(key).is_none_or(|(new_version, new_value)| {
                // A design that orders by timestamp may give a later write a lower version.
                new_version < version && model.write_order.get(new_value) <= model.write_order.get(value)
            });
            if is_replaced {
                let actual = show_tables(&observed.settled, key.parse().ok());
                let key = variable('k', key);
                let expected = format!("n{node} keeps {key} = {value:?} (version {version}), or gets a newer value");
                return Err(Violation::new(model.at, expected, actual)
                    .rule("A hint or a repair removes no key, and replaces no newer value."));
            }
        }
    }
    Ok(())
}

/// Checks that, when the last node returns, `W` nodes have each sloppy write or a successor.
pub fn delivers_hints(model: &Model, call: QuorumCall, observed: &Observed) -> Result<(), Violation> {
    let SetAvailable(returning, true) = call else {
        return Ok(());
    };
    let Quorums { n, w, .. } = model.quorums;
    let all_are_back = (0..n).all(|node| node == returning || model.available.contains(&node));

    for &key in &model.sloppy_keys {
        let values = &model.current[&key];
        let is_current = |table: &&Table| values.iter().any(|value| holds(table, key, value));
        if all_are_back && observed.settled.iter().filter(is_current).count() < w {
            let expected = format!("k{key} = {} on at least {w} nodes", any_of(values));
            let actual = show_tables(&observed.settled, Some(key));
            return Err(Violation::new(model.at, expected, actual)
                .rule("R11: once `set_available` has brought all nodes back, `W` nodes have a sloppy write."));
        }
    }
    Ok(())
}

/// Checks that a read which needs every available node repairs those nodes. `has_key` selects the
/// nodes with an older version, or else the nodes without the key.
pub fn repairs(model: &Model, call: QuorumCall, observed: &Observed, has_key: bool) -> Result<(), Violation> {
    let Read(key) = call else { return Ok(()) };
    let Some((_, newest)) = model.newest(&key.to_string()) else {
        return Ok(());
    };
    if model.available.len() != model.quorums.r {
        return Ok(());
    }

    for &node in &model.available {
        let is_selected = model.tables[node].contains_key(&key.to_string()) == has_key;
        if is_selected && !holds(&observed.settled[node], key, newest) {
            let expected = format!("k{key} = {newest:?} also on n{node}");
            return Err(Violation::new(
                model.at,
                expected,
                show_tables(&observed.settled, Some(key)),
            ));
        }
    }
    Ok(())
}

/// Checks that the available nodes have the same values after enough rounds of anti-entropy.
pub fn converges(model: &Model, call: QuorumCall, observed: &Observed) -> Result<(), Violation> {
    if call != AntiEntropy || model.rounds + 1 < ANTI_ENTROPY_ROUNDS {
        return Ok(());
    }

    let values_of = |&node: &usize| Vec::from_iter(observed.settled[node].iter().map(|(key, (_, value))| (key, value)));
    let distinct: BTreeSet<_> = model.available.iter().map(values_of).collect();
    if distinct.len() > 1 {
        let nodes: Vec<String> = model.available.iter().map(|node| format!("n{node}")).collect();
        let expected = format!("the same values on {}", nodes.join(", "));
        return Err(Violation::new(model.at, expected, show_tables(&observed.settled, None)));
    }
    Ok(())
}
