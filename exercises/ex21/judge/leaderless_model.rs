//! A model of the leaderless cluster. The model follows the submission's refusals.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;

use ex21_protocol::{Response, Script, Slot, Step, WriteResult};
use judge::{Progress, PropertyRunner, Verdict, Violation};

use crate::judge::Case;
use crate::judge::generators::Quorums;
use crate::judge::ring::Ring;
use crate::judge::scripts::*;
use crate::judge::writes::{Rules, Write, Writes};

/// Checks that no accepted write is lost or read stale, and that anti-entropy leaves equal copies.
pub fn keeps_accepted_writes(case: &Case<'_>) -> Result<(), Violation> {
    let mut model = None;
    for (at, step, response) in case.steps() {
        if matches!(step, Step::ring { .. }) {
            model = Ring::created_by(step).map(Cluster::new);
        }

        // A constructor that rejects valid quorums leaves the driver without a cluster.
        let is_cluster_missing = *response == Response::store(None);
        model.take_if(|cluster| is_cluster_missing || cluster.ring.is_oversized());

        if let Some(cluster) = &mut model {
            cluster.apply(at, step, response)?;
        }
    }
    Ok(())
}

/// Helper: checks that a healthy cluster stores a value and returns it.
pub fn require_reads(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        Quorums::TWO_OF_THREE.full_ring(),
        with_value(store(KEY), "v1"),
        load(KEY),
    ];
    let progress = Progress::new(&script, "the value cannot be read", |response| {
        matches!(response, Response::load(Some(_)))
    });
    property.require_progress(Verdict::Passed, progress)
}

/// The nodes of a cluster, and the writes that they must hold.
#[derive(Default)]
struct Cluster {
    ring: Ring,
    writes: Writes,
    /// The keys whose last accepted write is sloppy and may not have been handed over yet.
    sloppy_keys: BTreeSet<Slot>,
    /// Whether any write was sloppy.
    has_hints: bool,
    /// Whether nothing has changed since the last anti-entropy.
    is_repaired: bool,
}

impl Cluster {
    fn new(ring: Ring) -> Self {
        Self {
            ring,
            ..Self::default()
        }
    }

    /// Records the effect of the step at the index `at`, and checks what its response shows.
    fn apply(&mut self, at: usize, step: &Step, response: &Response) -> Result<(), Violation> {
        let is_observation = matches!(step, Step::ring_copies { .. } | Step::ring_sizes {});
        if !is_observation {
            self.is_repaired = false;
        }
        self.ring.apply(step);

        match (step, response) {
            (Step::store { key, value }, Response::store(Some(WriteResult::Accepted))) => {
                self.accept(at, *key, value)?;
            }
            (Step::store { key, value }, _) => self.writes.push(*key, Write::rejected(value)),
            (Step::store_keys { count }, Response::store_keys(are_all_accepted)) => {
                for key in 0..*count {
                    if *are_all_accepted {
                        self.accept(at, key, "v")?;
                    } else {
                        self.writes.push(key, Write::rejected("v"));
                    }
                }
            }
            (Step::load { key }, Response::load(read)) => {
                self.hand_over();
                self.check_read(at, *key, read.as_ref())?;
            }
            (Step::anti_entropy {}, _) => {
                self.hand_over();
                self.is_repaired = true;
            }
            (Step::ring_copies { key }, Response::ring_copies(copies)) => {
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

    /// Records an accepted write, which must be on `W` nodes, or on all available nodes if they are
    /// fewer. Fails if no node is available.
    fn accept(&mut self, at: usize, key: Slot, value: &str) -> Result<(), Violation> {
        let available = self.ring.available().len();
        if available == 0 {
            return Err(Violation::new(at, "an error, because no node is available", "Ok(())")
                .rule("R17: a write is accepted only if a node can store it."));
        }

        if self.ring.has_write_quorum() {
            self.sloppy_keys.remove(&key);
        } else {
            self.sloppy_keys.insert(key);
            self.has_hints = true;
        }

        let write = Write {
            value: value.to_owned(),
            is_accepted: true,
            copies: available.min(self.ring.w),
            ..Write::default()
        };
        self.writes.push(key, write);
        Ok(())
    }

    /// Requires `W` copies of every write if all nodes are available. Hints are due earlier, but
    /// delivering them as late as the next read or repair does no harm.
    fn hand_over(&mut self) {
        if self.ring.is_fully_available() {
            self.sloppy_keys.clear();
            for write in self.writes.surviving() {
                write.copies = self.ring.w;
            }
        }
    }

    /// Checks that a read returns a value only with `R` available nodes, and that the value is the
    /// last accepted write. After a sloppy write, any result is allowed until the handover.
    fn check_read(&self, at: usize, key: Slot, read: Option<&String>) -> Result<(), Violation> {
        let available = self.ring.available();
        let read_quorum = self.ring.r;
        if read.is_some() && available.len() < read_quorum {
            let expected = format!("None, because R is {read_quorum} and only {available:?} are available");
            return Err(Violation::new(at, expected, format!("{read:?}")).rule("R16: a read needs R available nodes."));
        }

        // With exactly R nodes, `None` may be a needless refusal rather than a lost write.
        let may_be_refusal = read.is_none() && available.len() <= read_quorum;
        if may_be_refusal || self.sloppy_keys.contains(&key) {
            return Ok(());
        }

        let rule = "R16: with R nodes available, `read` returns the last accepted write.";
        let checked = self.writes.check_read(at, key, read);
        checked.map_err(|violation| violation.rule(rule))
    }

    /// Checks that all available nodes have the same entry in `by_node`, if anti-entropy has just
    /// run.
    fn check_repaired<T: PartialEq + Debug>(&self, at: usize, by_node: &BTreeMap<String, T>) -> Result<(), Violation> {
        let available = self.ring.available();
        let entries: Vec<Option<&T>> = available.iter().map(|node| by_node.get(node)).collect();
        let are_equal = entries.iter().all(|entry| *entry == entries[0]);

        if self.is_repaired && !are_equal {
            let expected = format!("the same result on the available nodes {available:?}");
            return Err(Violation::new(at, expected, format!("by node: {by_node:?}"))
                .rule("R20: after `anti_entropy`, all available nodes have the same data."));
        }
        Ok(())
    }
}
