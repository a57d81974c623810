//! Shrinks a script with the help of the strategies that generated its steps.

use std::collections::HashSet;

use proptest::strategy::ValueTree;
use runner::Protocol;

use super::{ArgumentDomain, Failure, RunScript, Shrinker, allowed_runs};

/// The most simpler versions that shrinking tries for one step. The limit on runs is not enough to
/// end the search, because a version that was tried before takes time but is not run again.
const MAX_CANDIDATES: usize = 4096;

/// A generated step, which can be simplified within the domain of its strategy.
pub(in crate::property) type StepTree<S> = Box<dyn ValueTree<Value = S>>;

/// Returns the smallest script found that fails in the same way as `failure`. The first step is
/// never removed.
///
/// `run_script` runs a script and returns its failure, if any. `trees` has a proptest `ValueTree`
/// for each step of the failing script, which proposes simpler arguments for that step. `cases` is
/// the number of scripts that the check generates. A check with more scripts may use more runs for
/// shrinking.
pub(in crate::property) fn shrink_trees<L: Protocol>(
    run_script: RunScript<'_, L>,
    failure: Failure<L>,
    mut trees: Vec<StepTree<L::Step>>,
    cases: u32,
) -> Failure<L> {
    // `best` is the smallest failure so far, and `prefix_len` protects the first step. The `domain`
    // of valid arguments stays empty, because value trees give only valid arguments.
    let mut shrinker = Shrinker {
        run_script,
        runs_left: allowed_runs(&failure, cases),
        best: failure,
        prefix_len: 1,
        suffix: &[],
        domain: ArgumentDomain::default(),
        tried: HashSet::new(),
    };

    shrinker.truncate_after_fault();
    shrinker.remove_chunks();

    // Steps have been removed, so each remaining step is matched to its tree by its value.
    let mut index = 0;
    while let Some(step) = shrinker.best.script.get(index) {
        if let Some(position) = trees.iter().position(|tree| tree.current() == *step) {
            shrinker.simplify_step(index, trees.remove(position));
        }
        index += 1;
    }

    // Simpler arguments can make more steps unnecessary.
    shrinker.remove_chunks();
    shrinker.best
}

impl<L: Protocol> Shrinker<'_, L> {
    /// Simplifies the step at `index`, which is the current value of `tree`.
    fn simplify_step(&mut self, index: usize, mut tree: StepTree<L::Step>) {
        let mut still_fails = true;
        for _ in 0..MAX_CANDIDATES {
            // A simpler step can make the script end before `index`.
            if self.runs_left == 0 || index >= self.best.script.len() {
                return;
            }
            let has_candidate = if still_fails {
                tree.simplify()
            } else {
                tree.complicate()
            };
            if !has_candidate {
                return;
            }

            let mut candidate = self.best.script.clone();
            candidate[index] = tree.current();
            still_fails = candidate == self.best.script || self.try_candidate(&candidate);
        }
    }
}
