//! The search for a linearization.
//!
//! This is the search of Wing and Gong ("Testing and Verifying Concurrent Objects", 1993) with the
//! memoization of Lowe ("Testing for linearizability", 2017). An operation may take effect next if
//! it was called before any pending operation returned.
//!
//! Operations with an unknown outcome stay pending, so that search tries every subset of them. Two
//! rules avoid this. Both hold because such an operation has no deadline and need not take effect:
//!
//! - A prefix is dropped if another reaches the same state and the same completed operations with a
//!   subset of its unknown ones. Prefixes with fewer unknown operations are therefore tried first.
//! - Equal unknown operations take effect in the order of their calls.

use std::collections::HashMap;

use super::{Recorded, Sequential, UNKNOWN};

/// Bounds the time and memory of a search. Counting steps keeps the verdict independent of the host.
pub(super) const MAX_STEPS: usize = 1 << 22;

/// The number of subset tests that count as one step.
const TESTS_PER_STEP: usize = 32;

/// The result of a search.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    /// An order explains every result.
    Linearizable,
    /// No order does. Contains a prefix that explains the most results, as indices into the history.
    NotLinearizable(Vec<usize>),
    /// The history is too long, or the steps ran out.
    GaveUp,
}

/// A valid order of some operations.
#[derive(Clone, Copy)]
struct Prefix {
    /// The operations, as a bit set.
    done: u64,
    /// The index of the resulting state.
    state: usize,
    /// The index of the expanded prefix that lacks only the last operation.
    parent: usize,
}

/// Searches for a sequential order that respects real-time order and explains every result.
pub(super) fn linearize<S: Sequential>(
    initial: S,
    history: &[Recorded<S::Operation, S::Returned>],
    max_steps: usize,
) -> Outcome {
    if history.len() > u64::BITS as usize {
        return Outcome::GaveUp;
    }
    // Return order is a good first guess for the linearization order.
    let mut by_return: Vec<usize> = (0..history.len()).collect();
    by_return.sort_by_key(|at| history[*at].returned_at);
    let known = bits((0..history.len()).filter(|at| history[*at].returned_at != UNKNOWN));
    let earlier: Vec<u64> = (0..history.len())
        .map(|at| earlier_equals(history, at))
        .collect();

    let mut states = States::new(initial);
    let mut visited: HashMap<(u64, usize), Vec<u64>> = HashMap::new();
    let mut expanded: Vec<Prefix> = Vec::new();
    let (mut best, mut steps) = (0, 0);
    // The prefixes of `next_level` have one more unknown operation than those of `level`.
    let (mut level, mut next_level) = (
        vec![Prefix {
            done: 0,
            state: 0,
            parent: 0,
        }],
        Vec::new(),
    );
    while let Some(prefix) = level.pop().or_else(|| {
        std::mem::swap(&mut level, &mut next_level);
        level.pop()
    }) {
        let Prefix { done, state, .. } = prefix;
        if done & known == known {
            return Outcome::Linearizable;
        }
        if steps > max_steps {
            return Outcome::GaveUp;
        }
        let rivals = visited.entry((done & known, state)).or_default();
        steps += rivals.len() / TESTS_PER_STEP;
        if rivals.iter().any(|rival| rival & !done == 0) {
            continue;
        }
        rivals.push(done);
        let parent = expanded.len();
        expanded.push(prefix);
        if (done & known).count_ones() > (expanded[best].done & known).count_ones() {
            best = parent;
        }
        let pending = by_return.iter().copied().filter(|at| done & (1 << at) == 0);
        let deadline = pending
            .clone()
            .next()
            .map_or(UNKNOWN, |at| history[at].returned_at);
        for at in pending
            .rev()
            .filter(|at| history[*at].called_at <= deadline && earlier[*at] & !done == 0)
        {
            steps += 1;
            if let Some(state) = states.step(state, at, &history[at]) {
                let level = if known & (1 << at) == 0 {
                    &mut next_level
                } else {
                    &mut level
                };
                level.push(Prefix {
                    done: done | (1 << at),
                    state,
                    parent,
                });
            }
        }
    }
    Outcome::NotLinearizable(order(&expanded, best))
}

fn bits(indices: impl Iterator<Item = usize>) -> u64 {
    indices.fold(0, |set, at| set | (1 << at))
}

/// Returns the equal operations that were called before the one at `at`, if all are unknown.
fn earlier_equals<O: PartialEq, R: PartialEq>(history: &[Recorded<O, R>], at: usize) -> u64 {
    let this = &history[at];
    bits((0..history.len()).filter(|index| {
        let other = &history[*index];
        (this.returned_at, other.returned_at) == (UNKNOWN, UNKNOWN)
            && (other.called_at, *index) < (this.called_at, at)
            && (&other.operation, &other.returned) == (&this.operation, &this.returned)
    }))
}

/// Returns the operations of the expanded prefix `last`, in order.
fn order(expanded: &[Prefix], mut last: usize) -> Vec<usize> {
    let mut order = Vec::new();
    while last != 0 {
        let Prefix { done, parent, .. } = expanded[last];
        order.push((done ^ expanded[parent].done).trailing_zeros() as usize);
        last = parent;
    }
    order.reverse();
    order
}

/// Numbers the states of the model and caches its transitions.
struct States<S> {
    all: Vec<S>,
    indices: HashMap<S, usize>,
    transitions: HashMap<(usize, usize), Option<usize>>,
}

impl<S: Sequential> States<S> {
    fn new(initial: S) -> Self {
        Self {
            all: vec![initial.clone()],
            indices: HashMap::from([(initial, 0)]),
            transitions: HashMap::new(),
        }
    }

    /// Applies the operation with index `at` to the state with index `from`.
    fn step(
        &mut self,
        from: usize,
        at: usize,
        recorded: &Recorded<S::Operation, S::Returned>,
    ) -> Option<usize> {
        *self.transitions.entry((from, at)).or_insert_with(|| {
            let after = self.all[from].step(&recorded.operation, &recorded.returned)?;
            Some(*self.indices.entry(after).or_insert_with_key(|after| {
                self.all.push(after.clone());
                self.all.len() - 1
            }))
        })
    }
}
