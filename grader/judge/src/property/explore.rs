//! Bounded breadth-first search from deep states, after DSLabs (Michael et al., EuroSys 2019).
//!
//! A submission's state cannot be cloned, so a state is represented by the script that reaches it,
//! and each successor replays that script. States are compared by what the judge has observed.
//! Merging states that differ internally can miss a bug, but never reports a false one.

use std::cell::RefCell;
use std::collections::HashSet;
use std::hash::{DefaultHasher, Hash, Hasher};

use proptest::strategy::{Just, Strategy, ValueTree};
use proptest::test_runner::TestRunner;
use runner::Protocol;

use super::search::{DOMAIN_SAMPLES, PropertyRunner, Verdict};
use super::{Case, Violation};

#[cfg(test)]
mod tests;

/// The starting points and bounds of [`PropertyRunner::explore`].
pub struct Search<S> {
    /// Non-empty scripts that reach the initial states. [`PropertyRunner::sample`] generates some.
    pub prefixes: Vec<Vec<S>>,
    /// The maximum number of moves after a prefix.
    pub depth: u32,
    /// The maximum number of scripts to run, including the prefixes. Of the first level that
    /// exceeds it, a seeded random subset runs.
    pub scripts: u32,
}

/// The state at the end of a script, and the moves to try from it.
pub struct State<S> {
    fingerprint: u64,
    moves: Vec<Vec<S>>,
}

impl<S> State<S> {
    /// Creates a state. Only the first state with each value of `observed` is expanded. A move is a
    /// sequence of steps.
    pub fn new(observed: impl Hash, moves: Vec<Vec<S>>) -> Self {
        let mut hasher = DefaultHasher::new();
        observed.hash(&mut hasher);
        Self {
            fingerprint: hasher.finish(),
            moves,
        }
    }
}

/// The progress of a search.
struct Frontier<S> {
    /// The scripts of the current level. `issued` have been started, and `visited` have passed.
    level: Vec<Vec<S>>,
    issued: usize,
    visited: usize,
    /// The next level, as moves from scripts of `level`.
    successors: Vec<(usize, Vec<S>)>,
    seen: HashSet<u64>,
    depth_left: u32,
    scripts_left: usize,
    random: TestRunner,
}

impl<S: Clone + PartialEq> Frontier<S> {
    /// Returns the next script, or `None` if the search is over or must wait for results.
    fn issue(&mut self) -> Option<Vec<S>> {
        if self.visited == self.level.len() {
            self.descend();
        }
        let script = self.level.get(self.issued)?.clone();
        self.issued += 1;
        Some(script)
    }

    fn descend(&mut self) {
        let successors = std::mem::take(&mut self.successors);
        let mut chosen: Vec<usize> = (0..successors.len()).collect();
        if chosen.len() > self.scripts_left {
            // Truncating without a shuffle would spend all scripts on the first prefix.
            chosen = draw(&Just(chosen).prop_shuffle(), &mut self.random);
            chosen.truncate(self.scripts_left);
        }
        let extend =
            |(parent, steps): &(usize, Vec<S>)| [self.level[*parent].as_slice(), steps].concat();
        self.level = chosen
            .iter()
            .map(|index| extend(&successors[*index]))
            .collect();
        self.scripts_left -= chosen.len();
        self.depth_left = self.depth_left.saturating_sub(1);
        (self.issued, self.visited) = (0, 0);
    }

    /// Records that a script has passed. Repeated tries and shrinking candidates are ignored.
    fn visit<L: Protocol<Step = S>>(
        &mut self,
        case: &Case<'_, L>,
        expand: &dyn Fn(&Case<'_, L>) -> State<S>,
    ) {
        let parent = self.visited;
        if parent == self.issued
            || !case
                .steps()
                .map(|(_, step, _)| step)
                .eq(&self.level[parent])
        {
            return;
        }
        self.visited += 1;
        if self.depth_left > 0 && self.scripts_left > 0 {
            let State { fingerprint, moves } = expand(case);
            if self.seen.insert(fingerprint) {
                self.successors
                    .extend(moves.into_iter().map(|steps| (parent, steps)));
            }
        }
    }
}

fn draw<T: Strategy>(strategy: &T, random: &mut TestRunner) -> T::Value {
    strategy
        .new_tree(random)
        .expect("the strategy rejects few values")
        .current()
}

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Generates `count` scripts from the check's seed, for use as [`Search::prefixes`].
    pub fn sample(
        &self,
        scripts: impl Strategy<Value = Vec<L::Step>>,
        count: usize,
    ) -> Vec<Vec<L::Step>> {
        let mut random = self.random();
        (0..count).map(|_| draw(&scripts, &mut random)).collect()
    }

    /// Checks `property` on the prefixes and, breadth first, on their extensions by the moves that
    /// `expand` returns. A failing script is shrunk as a whole, including its prefix.
    pub fn explore(
        &mut self,
        search: Search<L::Step>,
        expand: impl Fn(&Case<'_, L>) -> State<L::Step>,
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        let frontier = RefCell::new(Frontier {
            scripts_left: (search.scripts as usize).saturating_sub(search.prefixes.len()),
            depth_left: search.depth,
            level: search.prefixes,
            issued: 0,
            visited: 0,
            successors: Vec::new(),
            seen: HashSet::new(),
            random: self.random(),
        });
        let visit = |case: &Case<'_, L>| {
            let result = property(case);
            if result
                .as_ref()
                .err()
                .is_none_or(|violation| violation.undecided_reason().is_some())
            {
                frontier.borrow_mut().visit(case, &expand);
            }
            result
        };
        let samples = || {
            frontier
                .borrow()
                .level
                .iter()
                .take(DOMAIN_SAMPLES as usize)
                .cloned()
                .collect()
        };
        self.search(
            search.scripts,
            &mut || frontier.borrow_mut().issue(),
            &[],
            &visit,
            &samples,
        )
    }
}
