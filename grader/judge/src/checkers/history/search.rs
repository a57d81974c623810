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

/// The most steps of one search for a linearization, which bounds its time and memory. Counting
/// steps instead of time keeps the verdict independent of the host.
pub(super) const MAX_STEPS: usize = 1 << 22;

/// The number of subset tests that count as one step towards `MAX_STEPS`, the limit of a search for
/// a linearization. A subset test compares the completed operations of two partial orders, to skip
/// a redundant order.
const TESTS_PER_STEP: usize = 32;

/// The result of a search for a linearization.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    /// Some order of the operations explains every result.
    Linearizable,
    /// No order of the operations explains every result. Contains a valid order of some operations
    /// that explains the most results, as indices into the history.
    NotLinearizable(Vec<usize>),
    /// The history is too long, or the search has reached its limit on steps.
    GaveUp,
}

/// A valid order of some operations of a history, with which a linearization may start.
#[derive(Clone, Copy)]
struct Prefix {
    /// The operations in this order, as a bit set of their indices in the history.
    done: u64,
    /// The index of the model's state after these operations.
    state: usize,
    /// The index in `Search::expanded` of the same order of operations without its last operation.
    parent: usize,
}

/// Searches for a sequential order of the concurrent operations in `history` that respects
/// real-time order and explains every result. `initial` is the state of the sequential model before
/// any operation.
///
/// Gives up if the history has more than 64 operations, or after `max_steps` steps of the search.
pub(super) fn linearize<S: Sequential>(
    initial: S,
    history: &[Recorded<S::Operation, S::Returned>],
    max_steps: usize,
) -> Outcome {
    // Sets of operations are the bits of a `u64`.
    if history.len() > u64::BITS as usize {
        return Outcome::GaveUp;
    }

    let mut search = Search::new(initial, history);
    while let Some(prefix) = search.pop() {
        // A prefix is a valid order of some operations. It is a solution once it contains every
        // operation whose outcome is known.
        let explains_every_result = is_subset(search.with_known_outcome, prefix.done);
        if explains_every_result {
            return Outcome::Linearizable;
        }
        if search.steps > max_steps {
            return Outcome::GaveUp;
        }

        let is_new = search.mark_visited(prefix);
        if is_new {
            search.queue_extensions(prefix);
        }
    }
    Outcome::NotLinearizable(search.best_order())
}

/// A search for a linearization in progress. A set of operations is a `u64`, whose bit `i` stands
/// for the operation `history[i]`.
struct Search<'a, S: Sequential> {
    history: &'a [Recorded<S::Operation, S::Returned>],
    /// The indices of the operations, in the order of their returns.
    by_return: Vec<usize>,
    /// The set of operations whose outcome is known.
    with_known_outcome: u64,
    /// For each operation, the set of operations that must take effect before it.
    prerequisites: Vec<u64>,
    states: States<S>,
    /// The prefixes that the search has already extended, each as its set of operations. A prefix
    /// is the start of a possible sequential order. The key has two parts: the prefix's operations
    /// with a known outcome, and the index of the state after the prefix.
    visited: HashMap<(u64, usize), Vec<u64>>,
    expanded: Vec<Prefix>,
    /// The index in `expanded` of the best order of operations found so far, which is the order
    /// with the most operations that have a known outcome.
    most_explaining: usize,
    /// The prefixes to try next. A prefix is the start of a possible sequential order of the
    /// operations. All prefixes here have the same number of operations with an unknown outcome.
    level: Vec<Prefix>,
    /// The partial orderings of the history to try once those in `level` are used up. Each has one
    /// more operation with an unknown outcome than those in `level`.
    next_level: Vec<Prefix>,
    steps: usize,
}

impl<'a, S: Sequential> Search<'a, S> {
    /// Creates a search for a linearization of `history`, which starts from the empty prefix. A
    /// prefix is a valid order of some of the operations, and `initial` is the state of the
    /// sequential model before any operation. An operation is *unknown* if its outcome is unknown,
    /// so that it may take effect at any time after its call, or never.
    fn new(initial: S, history: &'a [Recorded<S::Operation, S::Returned>]) -> Self {
        // Return order is a good first guess for the linearization order.
        let mut by_return: Vec<usize> = (0..history.len()).collect();
        by_return.sort_by_key(|index| history[*index].returned_at);

        // Equal unknown operations are interchangeable, so the search tries them only in the order
        // of their calls.
        let mut with_known_outcome = 0;
        let mut prerequisites = Vec::new();
        for (index, recorded) in history.iter().enumerate() {
            if recorded.returned_at != UNKNOWN {
                with_known_outcome |= bit(index);
            }
            prerequisites.push(earlier_equals(history, index));
        }

        // The empty prefix is expanded first, so it is its own parent.
        let empty = Prefix {
            done: 0,
            state: 0,
            parent: 0,
        };
        Self {
            history,
            by_return,
            with_known_outcome,
            prerequisites,
            states: States::new(initial),
            visited: HashMap::new(),
            expanded: Vec::new(),
            most_explaining: 0,
            level: vec![empty],
            next_level: Vec::new(),
            steps: 0,
        }
    }

    /// Removes and returns the next prefix to try: the newest among the prefixes that have the
    /// fewest operations with an unknown outcome.
    fn pop(&mut self) -> Option<Prefix> {
        if self.level.is_empty() {
            std::mem::swap(&mut self.level, &mut self.next_level);
        }
        self.level.pop()
    }

    /// Marks `prefix`, the start of a sequential order of the operations, as visited. Returns
    /// `false` if `prefix` is redundant, because a visited prefix meets all these conditions:
    ///
    /// - It reached the same state.
    /// - It has the same operations of known outcome.
    /// - Its operations of unknown outcome are a subset of those in `prefix`.
    fn mark_visited(&mut self, prefix: Prefix) -> bool {
        let key = (prefix.done & self.with_known_outcome, prefix.state);
        let rivals = self.visited.entry(key).or_default();
        self.steps += rivals.len() / TESTS_PER_STEP;

        let is_redundant = rivals.iter().any(|rival| is_subset(*rival, prefix.done));
        if !is_redundant {
            rivals.push(prefix.done);
        }
        !is_redundant
    }

    /// Queues every valid prefix that is `prefix` followed by one more operation, in the search for
    /// a linearization.
    ///
    /// A prefix is a valid order of some operations, and its field `done` is the bit set of those
    /// operations. An operation is *pending* if it is not in the prefix. An operation is *unknown*
    /// if its outcome was not observed, so that it may or may not have taken effect.
    fn queue_extensions(&mut self, prefix: Prefix) {
        // Remember the prefix that explains the most results, for the report of a failed search.
        let prefix_index = self.expanded.len();
        self.expanded.push(prefix);
        if self.count_known(prefix) > self.count_known(self.expanded[self.most_explaining]) {
            self.most_explaining = prefix_index;
        }

        let deadline = self.first_pending_return(prefix);
        // The queues are stacks, so the operation that returned first is pushed last, to be tried
        // first.
        for &index in self.by_return.iter().rev() {
            let recorded = &self.history[index];

            // The operation must be pending, and must have been called before any pending operation
            // returned.
            let may_be_next = !contains(prefix.done, index)
                && recorded.called_at <= deadline
                && is_subset(self.prerequisites[index], prefix.done);
            if !may_be_next {
                continue;
            }

            // Apply the operation to the model, and skip it if its result is impossible there. Each
            // try counts towards the limit on the steps of the search.
            self.steps += 1;
            let Some(state) = self.states.step(prefix.state, index, recorded) else {
                continue;
            };
            let longer = Prefix {
                done: prefix.done | bit(index),
                state,
                parent: prefix_index,
            };

            if contains(self.with_known_outcome, index) {
                self.level.push(longer);
            } else {
                self.next_level.push(longer);
            }
        }
    }

    fn count_known(&self, prefix: Prefix) -> u32 {
        (prefix.done & self.with_known_outcome).count_ones()
    }

    /// Returns the earliest return time of the operations that are not in `prefix`.
    fn first_pending_return(&self, prefix: Prefix) -> u64 {
        for &index in &self.by_return {
            if !contains(prefix.done, index) {
                return self.history[index].returned_at;
            }
        }
        UNKNOWN
    }

    /// Returns the longest valid order that the search found, counting only operations with a known
    /// outcome. The items are indices into the history.
    fn best_order(&self) -> Vec<usize> {
        let mut order = Vec::new();
        let mut current = self.most_explaining;
        // The empty prefix was expanded first.
        while current != 0 {
            let prefix = self.expanded[current];
            let last_operation = prefix.done ^ self.expanded[prefix.parent].done;
            order.push(last_operation.trailing_zeros() as usize);
            current = prefix.parent;
        }
        order.reverse();
        order
    }
}

fn bit(index: usize) -> u64 {
    1 << index
}

fn contains(set: u64, index: usize) -> bool {
    set & bit(index) != 0
}

fn is_subset(part: u64, whole: u64) -> bool {
    part & !whole == 0
}

/// Returns, as a bit set, the earlier operations that are interchangeable with the operation at
/// `index`. An operation is in the set if it is equal to that operation, was called before it, and
/// has an unknown outcome. The set is empty if the operation at `index` has a known outcome.
fn earlier_equals<O: PartialEq, R: PartialEq>(history: &[Recorded<O, R>], index: usize) -> u64 {
    let this = &history[index];
    if this.returned_at != UNKNOWN {
        return 0;
    }

    let mut set = 0;
    for (other_index, other) in history.iter().enumerate() {
        let is_unknown = other.returned_at == UNKNOWN;
        // The index breaks ties between simultaneous calls.
        let is_earlier = (other.called_at, other_index) < (this.called_at, index);
        if is_unknown
            && is_earlier
            && other.operation == this.operation
            && other.returned == this.returned
        {
            set |= bit(other_index);
        }
    }
    set
}

/// The states of the sequential model that a search has reached, each with an index, and a cache of
/// the transitions between them.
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

    /// Applies `recorded`, the operation with index `operation`, to the state with index `from`.
    /// Returns the index of the next state, or `None` if the recorded result is impossible there.
    fn step(
        &mut self,
        from: usize,
        operation: usize,
        recorded: &Recorded<S::Operation, S::Returned>,
    ) -> Option<usize> {
        if let Some(&cached) = self.transitions.get(&(from, operation)) {
            return cached;
        }

        let next_state = self.all[from].step(&recorded.operation, &recorded.returned);
        let next_index = next_state.map(|state| self.intern(state));
        self.transitions.insert((from, operation), next_index);
        next_index
    }

    /// Returns the index of `state`, adding the state if it is new.
    fn intern(&mut self, state: S) -> usize {
        *self.indices.entry(state).or_insert_with_key(|state| {
            self.all.push(state.clone());
            self.all.len() - 1
        })
    }
}
