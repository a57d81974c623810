//! Checkers for state-based replicated data types.
//!
//! [`laws`] and [`converges`] need no reference: they merge states in different orders and compare
//! the results (Shapiro et al. 2011, "Conflict-free Replicated Data Types", section 2).
//! [`Knowledge`] tracks causal history. [`Writes`] and [`Presence`] use it to model
//! last-writer-wins maps and observed-remove sets. [`traffic`] and [`histories`] generate scripts.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use proptest::strategy::Strategy;
use runner::Protocol;

use crate::property::{Case, Violation};
use crate::property::{PropertyRunner, Verdict, with_suffix};

mod diagram;
pub mod histories;
mod presence;
pub mod traffic;
mod writes;

pub use presence::Presence;
pub use writes::Writes;

/// The number of a replica, or of a copy of one.
pub type Slot = u8;

/// First slot reserved for the checkers' copies. Scripts must use lower slots.
pub const COPIES: Slot = 100;

/// Constructors for the steps that operate on replicas.
pub struct Replicas<L: Protocol> {
    /// Copies the first slot into the second.
    pub copy: fn(Slot, Slot) -> L::Step,
    /// Merges the second slot into the first.
    pub merge: fn(Slot, Slot) -> L::Step,
    /// Reads all observable state of a slot.
    pub look: fn(Slot) -> Vec<L::Step>,
}

/// An operation on slots.
#[derive(Debug, Clone, Copy)]
enum Move {
    /// Copies the first into the second.
    Keep(Slot, Slot),
    /// Merges the second into the first.
    Merge(Slot, Slot),
}
use Move::{Keep, Merge};

const ONE: Slot = COPIES;
const OTHER: Slot = COPIES + 1;
const BETWEEN: Slot = COPIES + 2;

/// Operations on the states a, b and c (slots 0 to 2), after which two slots must be equal.
struct Property {
    message: &'static str,
    moves: &'static [Move],
    alike: [Slot; 2],
}

const PROPERTIES: &[Property] = &[
    Property {
        message: "Merging is commutative: merging b into a gives the same state as merging a into b.",
        moves: &[Keep(0, ONE), Merge(ONE, 1), Keep(1, OTHER), Merge(OTHER, 0)],
        alike: [ONE, OTHER],
    },
    Property {
        message: "The order of delivery does not matter: merging b and then c equals merging c and then b.",
        moves: &[
            Keep(0, ONE),
            Merge(ONE, 1),
            Merge(ONE, 2),
            Keep(0, OTHER),
            Merge(OTHER, 2),
            Merge(OTHER, 1),
        ],
        alike: [ONE, OTHER],
    },
    Property {
        message: "Merging is associative: merge(merge(a, b), c) equals merge(a, merge(b, c)).",
        moves: &[
            Keep(0, ONE),
            Merge(ONE, 1),
            Merge(ONE, 2),
            Keep(1, BETWEEN),
            Merge(BETWEEN, 2),
            Keep(0, OTHER),
            Merge(OTHER, BETWEEN),
        ],
        alike: [ONE, OTHER],
    },
    Property {
        message: "Merging is idempotent: merging a state with itself changes nothing.",
        moves: &[Keep(0, ONE), Merge(ONE, 0)],
        alike: [0, ONE],
    },
    Property {
        message: "A state that is delivered twice changes nothing the second time.",
        moves: &[
            Keep(0, ONE),
            Merge(ONE, 1),
            Keep(ONE, OTHER),
            Merge(OTHER, 1),
        ],
        alike: [ONE, OTHER],
    },
    Property {
        message: "Merging an old state into a state that already includes it changes nothing.",
        moves: &[
            Keep(0, ONE),
            Merge(ONE, 1),
            Keep(ONE, OTHER),
            Merge(OTHER, 0),
        ],
        alike: [ONE, OTHER],
    },
];

/// Checks that merging is commutative, associative and idempotent on the states that `growth`
/// builds in slots 0 to 2. Each property runs the configured number of cases.
pub fn laws<L: Protocol>(
    runner: &mut PropertyRunner<'_, L>,
    replicas: &Replicas<L>,
    growth: impl Strategy<Value = Vec<L::Step>>,
) -> Verdict {
    for property in PROPERTIES {
        let verdict = alike(
            runner,
            replicas,
            &growth,
            property.moves,
            &property.alike,
            property.message,
        );
        if verdict != Verdict::Passed {
            return verdict;
        }
    }
    Verdict::Passed
}

/// Checks that replicas that received the same writes are equal, in any delivery order. Runs with
/// 2, 3 and 6 replicas; `growth(count)` generates writes and merges on slots `0..count`.
pub fn converges<L: Protocol, S: Strategy<Value = Vec<L::Step>>>(
    runner: &mut PropertyRunner<'_, L>,
    replicas: &Replicas<L>,
    growth: impl Fn(Slot) -> S,
) -> Verdict {
    for count in [2, 3, 6] {
        let message = "Replicas that have received the same writes give the same answers.";
        let slots: Vec<Slot> = (0..count).collect();
        let verdict = alike(
            runner,
            replicas,
            growth(count),
            &deliveries(count),
            &slots,
            message,
        );
        if verdict != Verdict::Passed {
            return verdict;
        }
    }
    Verdict::Passed
}

/// Delivers every state to every other replica, in a different order for each.
fn deliveries(count: Slot) -> Vec<Move> {
    let sent = (0..count).map(|from| Keep(from, COPIES + from));
    let received = (0..count).flat_map(|into| {
        let turned = move |at: Slot| {
            let at = if into % 2 == 0 { at } else { count - 1 - at };
            (at + into) % count
        };
        (0..count)
            .map(turned)
            .filter(move |from| *from != into)
            .map(move |from| Merge(into, COPIES + from))
    });
    sent.chain(received).collect()
}

/// Checks that `slots` are equal after a script from `growth` followed by `moves`.
fn alike<L: Protocol>(
    runner: &mut PropertyRunner<'_, L>,
    replicas: &Replicas<L>,
    growth: impl Strategy<Value = Vec<L::Step>>,
    moves: &[Move],
    slots: &[Slot],
    message: &str,
) -> Verdict {
    let mut suffix: Vec<L::Step> = moves
        .iter()
        .map(|step| match *step {
            Keep(from, to) => (replicas.copy)(from, to),
            Merge(into, from) => (replicas.merge)(into, from),
        })
        .collect();
    let mut reads = Vec::new();
    for slot in slots {
        let start = suffix.len();
        suffix.extend((replicas.look)(*slot));
        reads.push(start..suffix.len());
    }
    runner.forall(with_suffix(growth, &suffix), |case| {
        compare_reads(case, suffix.len(), &reads, message)
            .map_err(|violation| replicas.illustrate(case, violation))
    })
}

/// Compares each read with the first. `reads` contains index ranges within the suffix.
fn compare_reads<L: Protocol>(
    case: &Case<'_, L>,
    suffix: usize,
    reads: &[Range<usize>],
    message: &str,
) -> Result<(), Violation> {
    let response: Vec<&L::Response> = case.steps().map(|(_, _, response)| response).collect();
    // Shrinking preserves the suffix.
    let start = response.len().saturating_sub(suffix);
    for look in reads {
        for (at, first) in look.clone().zip(reads[0].clone()) {
            if response[start + at] != response[start + first] {
                let expected = format!(
                    "{}, as on the replica that was read first",
                    L::show(response[start + first])
                );
                return Err(
                    Violation::new(start + at, expected, L::show(response[start + at]))
                        .rule(message),
                );
            }
        }
    }
    Ok(())
}

/// The causal history of each replica. Writes are identified by number, usually the step index.
#[derive(Debug, Clone, Default)]
pub struct Knowledge {
    heard: BTreeMap<Slot, BTreeSet<usize>>,
    pasts: BTreeMap<usize, BTreeSet<usize>>,
}

impl Knowledge {
    /// Records a write that follows all writes known to `replica`.
    pub fn write(&mut self, replica: Slot, write: usize) {
        let heard = self.heard.entry(replica).or_default();
        self.pasts.insert(write, heard.clone());
        heard.insert(write);
    }

    /// Records a merge.
    pub fn merge(&mut self, into: Slot, from: Slot) {
        let news = self.heard_by(from);
        self.heard.entry(into).or_default().extend(news);
    }

    /// Records a copy.
    pub fn copy(&mut self, from: Slot, to: Slot) {
        let heard = self.heard_by(from);
        self.heard.insert(to, heard);
    }

    /// Returns the writes known to `replica`.
    pub fn heard_by(&self, replica: Slot) -> BTreeSet<usize> {
        self.heard.get(&replica).cloned().unwrap_or_default()
    }

    /// Returns whether `earlier` happened before `later`.
    pub fn precedes(&self, earlier: usize, later: usize) -> bool {
        self.pasts
            .get(&later)
            .is_some_and(|past| past.contains(&earlier))
    }

    /// Returns the causally maximal writes, which are pairwise concurrent.
    pub fn latest(&self, writes: &BTreeSet<usize>) -> BTreeSet<usize> {
        let is_last = |write: &&usize| !writes.iter().any(|other| self.precedes(**write, *other));
        writes.iter().filter(is_last).copied().collect()
    }
}

#[cfg(test)]
mod tests;
