//! The promises of a leaderless cluster, and the rules that follow.

use std::collections::{BTreeMap, BTreeSet};

use ex21_protocol::QuorumCall::{self, AntiEntropy, Read, SetAvailable, Write};
use ex21_protocol::{
    Hint, InitialData, Observed, Quorums, Response, Returned, Step, Table, Value, show_tables, variable,
};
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
    /// The hints, if the previous step has listed them.
    hints: Vec<Hint>,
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
        self.hints.clear();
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
    let first = case.steps().find(|(_, step, _)| !matches!(step, Step::spell { .. }));
    let Some((_, Step::leaderless { quorums, start }, Response::leaderless(InitialData(tables)))) = first else {
        return Ok(());
    };
    let quorums = *quorums;
    if tables.is_empty() || tables.len() != quorums.n {
        return Ok(());
    }
    let mut model = Model {
        at: 0,
        quorums,
        available: (0..quorums.n)
            .filter(|node| !start.unavailable.contains(node))
            .collect(),
        tables: tables.clone(),
        current: BTreeMap::new(),
        sloppy_keys: BTreeSet::new(),
        rounds: 0,
        write_order: BTreeMap::new(),
        hints: Vec::new(),
    };

    for (at, step, response) in case.steps() {
        model.at = at;
        keeps_many_writes(&model, step, response)?;

        if let Response::hints(hints) = response {
            model.hints.clone_from(hints);
        }
        if let (&Step::perform { call }, Response::perform(observed)) = (step, response) {
            if observed.settled.len() != quorums.n {
                return Err(Violation::new(
                    at,
                    format!("{} nodes", quorums.n),
                    observed.settled.len(),
                ));
            }

            rule(&model, call, observed)?;
            model.apply(call, observed);
        }
    }
    Ok(())
}

/// Checks that many writes are confirmed, and that they are read and on `W` nodes while all nodes
/// are available.
fn keeps_many_writes(model: &Model, step: &Step, response: &Response) -> Result<(), Violation> {
    let Quorums { n, w, .. } = model.quorums;
    let available = model.available.len();

    match (step, response) {
        (&Step::write_many { count, .. }, Response::write_many(bulk)) if available > 0 => {
            let expected = format!("Bulk {{ confirmed: {count}, .. }}");
            ensure!(
                bulk.confirmed == count,
                Violation::new(model.at, expected, format!("{bulk:?}"))
            );
        }
        (_, &Response::read_many(outdated)) if available == n => {
            ensure!(outdated == 0, Violation::new(model.at, 0, outdated));
        }
        (_, &Response::fewest_copies(Some(copies))) if available == n => {
            ensure!(
                copies >= w,
                Violation::new(model.at, format!("Some({w}..)"), format!("Some({copies})"))
            );
        }
        _ => {}
    }
    Ok(())
}

/// Checks that a write succeeds if any node is available.
pub fn accepts_sloppy_writes(model: &Model, call: QuorumCall, observed: &Observed) -> Result<(), Violation> {
    let is_refused = matches!(call, Write(..)) && observed.returned != Returned::Write(Ok(()));
    ensure!(
        !is_refused || model.available.is_empty(),
        Violation::new(model.at, "Ok(())", format!("{:?}", observed.returned))
    );
    Ok(())
}

/// Checks that a read finds nothing with fewer than `R` nodes, or if no node has the key. With
/// exactly `R` nodes, a read must return the greatest version of a key that was never written.
pub fn reads_from_a_quorum(model: &Model, call: QuorumCall, observed: &Observed) -> Result<(), Violation> {
    let (Read(key), Returned::Read(read)) = (call, &observed.returned) else {
        return Ok(());
    };

    let available = model.available.len();
    let newest = model.newest(&key.to_string()).map(|(_, value)| value);
    let expected = if available < model.quorums.r || newest.is_none() {
        None
    } else if available == model.quorums.r && model.write_order.is_empty() {
        newest
    } else {
        return Ok(());
    };

    // A design may also search the hints for an undelivered write.
    let may_find_a_hint = available >= model.quorums.r && model.sloppy_keys.contains(&key);
    ensure!(
        read.as_ref() == expected || may_find_a_hint,
        Violation::new(model.at, format!("{expected:?}"), format!("{read:?}"))
    );
    Ok(())
}

/// Checks that `set_available` delivers each hint whose holder and target are then available.
pub fn delivers_due_hints(model: &Model, call: QuorumCall, observed: &Observed) -> Result<(), Violation> {
    let SetAvailable(returning, true) = call else {
        return Ok(());
    };
    let available_index = |id: &str| {
        let index = id.parse().ok()?;
        (index == returning || model.available.contains(&index)).then_some(index)
    };

    for hint in &model.hints {
        let (Some(_), Some(index)) = (available_index(&hint.holder.0), available_index(&hint.target.0)) else {
            continue;
        };

        let held = observed.settled[index].get(&hint.key);
        let is_delivered =
            held.is_some_and(|(_, held)| model.write_order.get(held) >= model.write_order.get(&hint.value));
        if !is_delivered {
            let Hint { key, value, .. } = hint;
            let expected = format!("k{key} = {value:?} also on n{index}");
            return Err(
                Violation::new(model.at, expected, show_tables(&observed.settled, key.parse().ok()))
                    .rule("`set_available` delivers every hint whose holder and target are both available."),
            );
        }
    }
    Ok(())
}

/// Checks that a write succeeds on `W` available nodes if there are that many, and fails if there
/// is no available node.
pub fn writes_to_a_quorum(model: &Model, call: QuorumCall, observed: &Observed) -> Result<(), Violation> {
    let Write(key, value) = call else { return Ok(()) };
    let w = model.quorums.w;
    let available = model.available.len();

    if observed.returned != Returned::Write(Ok(())) {
        let may_refuse = available < w;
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
