//! Simplifies the arguments of a shortened script with the value tree that generated the script.
//!
//! The tree proposes whole scripts. Only the steps that correspond to the shortened script run, so
//! a change to any other step costs no run.

use std::panic::{AssertUnwindSafe, catch_unwind};

use proptest::strategy::ValueTree;
use runner::Protocol;

use super::Shrinker;

/// The most scripts that a tree may propose. The limit on runs is not enough to end the search,
/// because most proposals need no run.
const MAX_PROPOSALS: usize = 4096;
/// The limit on the number of proposals times the encoded size of the generated script.
const MAX_PROPOSED_BYTES: usize = 1 << 20;

/// The value tree of a generated script.
pub(in crate::property) type Tree<'a, S> = Box<dyn ValueTree<Value = Vec<S>> + 'a>;

/// The means to generate one script again, and simpler versions of the script.
pub(in crate::property) struct Generator<'a, S> {
    /// Returns the script's tree in its initial state.
    pub new_tree: Box<dyn Fn() -> Tree<'a, S> + 'a>,
    /// Converts a value of the tree to the steps that precede the script's final suffix.
    pub to_body: &'a dyn Fn(Vec<S>) -> Vec<S>,
}

/// A call that changes the value of a tree.
#[derive(Clone, Copy)]
enum Move {
    Simplify,
    Complicate,
}

impl Move {
    /// Makes the call, and returns whether the tree had a further value.
    fn apply<S: std::fmt::Debug>(self, tree: &mut Tree<'_, S>) -> bool {
        match self {
            Self::Simplify => tree.simplify(),
            Self::Complicate => tree.complicate(),
        }
    }
}

/// Some of the steps of a generated script.
#[derive(Clone)]
struct Subsequence<S> {
    script: Vec<S>,
    /// The ascending indices of the steps in `script`.
    indices: Vec<usize>,
}

impl<S: Clone + PartialEq> Subsequence<S> {
    fn steps(&self) -> Vec<S> {
        let step_at = |&index: &usize| self.script[index].clone();
        self.indices.iter().map(step_at).collect()
    }

    /// Returns the corresponding steps of `script`, which is an edited version of `self.script`.
    fn align(&self, script: Vec<S>) -> Self {
        if script.len() != self.script.len()
            && let Some(indices) = find_indices(&self.steps(), &script)
        {
            return Self { script, indices };
        }

        // Assume that any steps were inserted or removed at the first difference.
        let pairs = self.script.iter().zip(&script);
        let common_len = pairs.take_while(|(old, new)| old == new).count();

        let mut indices = Vec::new();
        for &index in &self.indices {
            let distance_to_end = self.script.len() - index;
            if index < common_len {
                indices.push(index);
            } else if common_len + distance_to_end <= script.len() {
                indices.push(script.len() - distance_to_end);
            }
        }
        Self { script, indices }
    }
}

/// Returns the first indices at which `script` has `steps` in order, if it has them all.
fn find_indices<S: PartialEq>(steps: &[S], script: &[S]) -> Option<Vec<usize>> {
    let mut remaining = 0..script.len();
    let find_next = |step: &S| remaining.find(|&index| script[index] == *step);
    steps.iter().map(find_next).collect()
}

fn encoded_len<S: serde::Serialize>(steps: &[S]) -> usize {
    postcard::to_stdvec(steps).map_or(usize::MAX, |bytes| bytes.len())
}

impl<L: Protocol> Shrinker<'_, L> {
    /// Simplifies the arguments of the failing script, for as long as the script still fails.
    pub(super) fn simplify_arguments(&mut self, generator: &Generator<'_, L::Step>) {
        // A strategy may panic on a simple value that it is very unlikely to generate. The failure
        // that was found so far must still give the verdict.
        let _ = catch_unwind(AssertUnwindSafe(|| self.search_tree(generator)));
    }

    /// Runs proptest's search for the simplest failing value of a tree.
    ///
    /// A tree needs 64 moves to take a `u64` to 0. So while the script keeps failing, the number of
    /// changes between two runs doubles. A tree can undo only one move, and is rebuilt to undo more.
    fn search_tree(&mut self, generator: &Generator<'_, L::Step>) {
        let mut tree = (generator.new_tree)();
        let script = (generator.to_body)(tree.current());
        let Some(indices) = find_indices(self.body(), &script) else {
            return;
        };
        let max_proposals = MAX_PROPOSALS.min(MAX_PROPOSED_BYTES / encoded_len(&script));

        // The first `failing_moves` of `moves` lead to `failing`, and all of them to `proposal`.
        let mut failing = Subsequence { script, indices };
        let mut proposal = failing.clone();
        let mut moves = Vec::new();
        let mut failing_moves = 0;

        let mut next_move = Move::Simplify;
        let mut accepted_in_a_row = 0;
        let mut untested_changes = 0;

        for proposals_left in (0..max_proposals).rev() {
            let has_moved = next_move.apply(&mut tree);
            if self.runs_left == 0 || (!has_moved && untested_changes == 0) {
                return;
            }
            moves.push(next_move);
            next_move = Move::Simplify;

            let previous_steps = proposal.steps();
            proposal = proposal.align((generator.to_body)(tree.current()));
            let steps = proposal.steps();
            if steps != previous_steps {
                untested_changes += 1;
            }

            let is_last = !has_moved || proposals_left == 0;
            if !is_last && (1..accepted_in_a_row).contains(&untested_changes) {
                continue;
            }

            if self.try_body(&steps) {
                // An earlier panic makes the script shorter.
                proposal.indices.truncate(self.body_len());
                failing = proposal.clone();
                failing_moves = moves.len();
                accepted_in_a_row += untested_changes;
            } else {
                if accepted_in_a_row > 1 {
                    moves.truncate(failing_moves);
                    tree = (generator.new_tree)();
                    for earlier_move in &moves {
                        earlier_move.apply(&mut tree);
                    }
                } else {
                    next_move = Move::Complicate;
                }
                proposal = failing.clone();
                accepted_in_a_row = 0;
            }
            untested_changes = 0;
        }
    }

    /// Tries `body` in place of the steps before the suffix. Returns whether it is accepted.
    fn try_body(&mut self, body: &[L::Step]) -> bool {
        if body == self.body() {
            return true;
        }

        // `prop_oneof!` and `prop_flat_map` also propose new random values, which may be larger.
        let is_larger = encoded_len(body) > encoded_len(self.body());
        !is_larger && self.try_candidate(&[body, self.suffix].concat())
    }

    fn body(&self) -> &[L::Step] {
        &self.smallest.script[..self.body_len()]
    }
}
