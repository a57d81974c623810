//! A model of the leaderless cluster. It follows the submission's refusals.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;

use ex21_protocol::{Response, Script, Slot, Step, WriteResult, name};
use judge::{Progress, PropertyRunner, Verdict, Violation};

use crate::judge::Case;
use crate::judge::scripts::*;
use crate::judge::writes::{Rules, Write, Writes};

/// Checks that no accepted write is lost or read stale, and that anti-entropy leaves equal copies.
pub fn keeps_accepted_writes(case: &Case<'_>) -> Result<(), Violation> {
    let mut cluster = None;
    for (at, step, response) in case.steps() {
        if let Step::ring { n, r, w, nodes } = *step {
            let is_valid = r <= n && w <= n && r + w > n && (w..=n).contains(&nodes);
            cluster = is_valid.then(|| Cluster {
                n: n.into(),
                r: r.into(),
                w: w.into(),
                nodes: (0..nodes).map(|node| (node, true)).collect(),
                ..Cluster::default()
            });
        }
        // A constructor that rejects valid quorums leaves no cluster, and more than N nodes are
        // unspecified.
        cluster.take_if(|cluster| cluster.nodes.len() > cluster.n || *response == Response::store(None));
        if let Some(cluster) = &mut cluster {
            cluster.apply(at, step, response)?;
        }
    }
    Ok(())
}

/// Helper: checks that a healthy cluster stores a value and returns it.
pub fn require_reads(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [ring(N(3), R(2), W(2), Present(3)), with(store(KEY), "v1"), load(KEY)];
    let progress = Progress::new(&script, "the value cannot be read", |response| {
        matches!(response, Response::load(Some(_)))
    });
    property.require_progress(Verdict::Passed, progress)
}

#[derive(Default)]
struct Cluster {
    n: usize,
    r: usize,
    w: usize,
    /// Whether each node is available.
    nodes: BTreeMap<Slot, bool>,
    writes: Writes,
    /// The keys whose last accepted write is sloppy and may not have been handed over yet.
    sloppy: BTreeSet<Slot>,
    /// Whether any write was sloppy.
    has_hints: bool,
    /// Whether nothing has changed since the last anti-entropy.
    is_repaired: bool,
}

impl Cluster {
    fn apply(&mut self, at: usize, step: &Step, response: &Response) -> Result<(), Violation> {
        self.is_repaired &= matches!(step, Step::held { .. } | Step::ring_sizes {});
        match (step, response) {
            (Step::join_ring { node }, _) => {
                self.nodes.entry(*node).or_insert(true);
            }
            (Step::leave { node } | Step::recover { node }, _) => {
                if let Some(is_available) = self.nodes.get_mut(node) {
                    *is_available = matches!(step, Step::recover { .. });
                }
            }
            (Step::set_unavailable { nodes }, _) => {
                for (node, is_available) in &mut self.nodes {
                    *is_available = !nodes.contains(node);
                }
            }
            (Step::store { key, value }, Response::store(Some(WriteResult::Accepted))) => {
                self.accept(at, *key, value)?;
            }
            (Step::store { key, value }, _) => self.writes.push(*key, Write::rejected(value)),
            (Step::store_keys { count }, Response::store_keys(true)) => {
                (0..*count).try_for_each(|key| self.accept(at, key, "v"))?;
            }
            (Step::store_keys { count }, _) => (0..*count).for_each(|key| self.writes.push(key, Write::rejected("v"))),
            (Step::load { key }, Response::load(read)) => self.check_read(at, *key, read.as_ref())?,
            (Step::repair {}, _) => {
                self.hand_over();
                self.is_repaired = true;
            }
            (Step::held { key }, Response::held(copies)) => {
                let rules = self.rules();
                self.writes.check_copies(at, *key, copies, rules)?;
                self.check_repaired(at, copies)?;
            }
            (_, Response::ring_sizes(sizes)) => {
                self.writes.check_sizes(at, sizes, self.rules())?;
                self.check_repaired(at, sizes)?;
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns the requirements that a missing write breaks in the current state.
    fn rules(&self) -> Rules {
        if self.has_hints {
            Rules {
                on_node: "R18: a node keeps a write until a later one replaces it; an old hint replaces nothing.",
                copies: "R18: an accepted write is on the available nodes, and on W nodes once all are back.",
            }
        } else {
            Rules {
                on_node: "R16: a node keeps a write until a later one replaces it, so that reads find it.",
                copies: "R16: an accepted write is on W nodes, so that reads find it.",
            }
        }
    }

    fn available(&self) -> Vec<String> {
        let available = self.nodes.iter().filter(|(_, is_available)| **is_available);
        available.map(|(node, _)| name('n', *node)).collect()
    }

    fn accept(&mut self, at: usize, key: Slot, value: &str) -> Result<(), Violation> {
        let available = self.available().len();
        if available == 0 {
            return Err(Violation::new(at, "an error, because no node is available", "Ok(())")
                .rule("R17: a write is accepted only if a node can store it."));
        }
        if available < self.w {
            self.sloppy.insert(key);
            self.has_hints = true;
        } else {
            self.sloppy.remove(&key);
        }
        let write = Write {
            value: value.to_owned(),
            is_accepted: true,
            copies: available.min(self.w),
            ..Write::default()
        };
        self.writes.push(key, write);
        Ok(())
    }

    /// Requires `W` copies of every write if all nodes are available. Hints are due earlier, but
    /// delivering them as late as the next read or repair does no harm.
    fn hand_over(&mut self) {
        if self.nodes.values().all(|is_available| *is_available) {
            self.sloppy.clear();
            for write in self.writes.surviving() {
                write.copies = self.w;
            }
        }
    }

    fn check_read(&mut self, at: usize, key: Slot, read: Option<&String>) -> Result<(), Violation> {
        self.hand_over();
        let available = self.available();
        if read.is_some() && available.len() < self.r {
            let expected = format!("None, because R is {} and only {available:?} are available", self.r);
            return Err(Violation::new(at, expected, format!("{read:?}")).rule("R16: a read needs R available nodes."));
        }
        // With exactly R nodes, `None` may be a needless refusal rather than a lost write.
        if self.sloppy.contains(&key) || (read.is_none() && available.len() <= self.r) {
            return Ok(());
        }
        let checked = self.writes.check_read(at, key, read);
        checked
            .map_err(|violation| violation.rule("R16: with R nodes available, `read` returns the last accepted write."))
    }

    fn check_repaired<T: PartialEq + Debug>(&self, at: usize, by_node: &BTreeMap<String, T>) -> Result<(), Violation> {
        let available = self.available();
        let differ = |pair: &[String]| by_node.get(&pair[0]) != by_node.get(&pair[1]);
        if self.is_repaired && available.windows(2).any(differ) {
            return Err(Violation::new(
                at,
                format!("the same result on the available nodes {available:?}"),
                format!("by node: {by_node:?}"),
            )
            .rule("R20: after `anti_entropy`, all available nodes have the same data."));
        }
        Ok(())
    }
}
