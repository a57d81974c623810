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

use super::shrinker::Origin;
use super::{Case, PropertyRunner, Verdict, Violation};

#[cfg(test)]
mod tests;

/// The starting points and bounds of [`PropertyRunner::explore`].
pub struct Search<S> {
    /// Non-empty scripts that reach the initial states. [`PropertyRunner::sample`] generates some.
    pub prefixes: Vec<Vec<S>>,
    /// The maximum number of moves after a prefix. A move is a list of steps that extends a script.
    pub depth: u32,
    /// The maximum number of scripts to run, including the prefixes. At the first depth that would
    /// exceed this number, only a seeded random subset of the scripts runs.
    pub scripts: u32,
}

/// A state of a breadth-first search: a hash of what was observed at the end of a script, and the
/// moves (lists of steps) with which to extend that script.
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

/// A script for the next depth of the breadth-first search: a script of the current depth, extended
/// by some steps.
struct Successor<S> {
    /// The index in [`Frontier::parents`] of the script that is extended.
    parent: usize,
    steps: Vec<S>,
}

/// The progress of a breadth-first search over scripts. A *level* is the set of scripts of one
/// depth.
struct Frontier<S> {
    /// The scripts at the current depth of the breadth-first search. All these scripts have been
    /// extended the same number of times.
    level: Vec<Vec<S>>,
    /// The number of scripts of `level` that have been started.
    started_count: usize,
    /// The scripts of the current depth that `successors` extend, without their dropped calls.
    parents: Vec<Vec<S>>,
    successors: Vec<Successor<S>>,
    /// The fingerprints of the states that have been expanded.
    seen: HashSet<u64>,
    depth_left: u32,
    /// The number of scripts that the search may still run at greater depths.
    scripts_left: usize,
    random: TestRunner,
}

impl<S: Clone> Frontier<S> {
    /// Starts a breadth-first search. The first scripts to run are the `prefixes` of `search`,
    /// which later scripts extend.
    fn new(search: Search<S>, random: TestRunner) -> Self {
        Self {
            scripts_left: (search.scripts as usize).saturating_sub(search.prefixes.len()),
            depth_left: search.depth,
            level: search.prefixes,
            started_count: 0,
            parents: Vec::new(),
            successors: Vec::new(),
            seen: HashSet::new(),
            random,
        }
    }

    /// Returns up to `count` further scripts of one depth, or none if the search is over.
    fn start_next_scripts(&mut self, count: usize) -> Vec<Vec<S>> {
        if self.started_count == self.level.len() {
            self.descend();
        }

        let waiting = self.level[self.started_count..].iter();
        let scripts = Vec::from_iter(waiting.take(count).cloned());
        self.started_count += scripts.len();
        scripts
    }

    /// Moves the search to the next depth. The new scripts are the queued extensions of the current
    /// scripts, or a random subset if there are too many.
    fn descend(&mut self) {
        let mut chosen: Vec<usize> = (0..self.successors.len()).collect();
        if chosen.len() > self.scripts_left {
            // Truncating without a shuffle would spend all scripts on the first prefix.
            chosen = draw(&Just(chosen).prop_shuffle(), &mut self.random);
            chosen.truncate(self.scripts_left);
        }

        let mut next_level = Vec::with_capacity(chosen.len());
        for index in chosen {
            let Successor { parent, steps } = &self.successors[index];
            next_level.push([self.parents[*parent].as_slice(), steps].concat());
        }

        self.level = next_level;
        self.successors.clear();
        self.scripts_left -= self.level.len();
        self.depth_left = self.depth_left.saturating_sub(1);
        self.started_count = 0;
        self.parents.clear();
    }

    /// Records that the script of `case` has passed, and queues its extensions for the next level
    /// (depth) of the breadth-first search.
    ///
    /// `expand` returns the state that the script has reached, with its moves. A move is a list of
    /// steps to append to the script. Nothing is queued if the state has been seen before, or if
    /// the search has reached its limit on depth or on the number of scripts.
    fn visit<L: Protocol<Step = S>>(
        &mut self,
        case: &Case<'_, L>,
        expand: &dyn Fn(&Case<'_, L>) -> State<S>,
    ) {
        let is_last_level = self.depth_left == 0 || self.scripts_left == 0;
        if is_last_level {
            return;
        }

        let state = expand(case);
        let is_new = self.seen.insert(state.fingerprint);
        if is_new {
            for steps in state.moves {
                self.successors.push(Successor {
                    parent: self.parents.len(),
                    steps,
                });
            }
            self.parents
                .push(case.steps().map(|(_, step, _)| step.clone()).collect());
        }
    }
}

/// Generates one value.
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

    /// Checks `property` on the starting scripts (`search.prefixes`) and, breadth first, on their
    /// extensions. `expand` returns the state that a script has reached, with its moves: the lists
    /// of steps that can extend the script. A failing script is shrunk as a whole, including its
    /// prefix.
    pub fn explore(
        &mut self,
        mut search: Search<L::Step>,
        expand: impl Fn(&Case<'_, L>) -> State<L::Step>,
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        let cases = search.scripts;

        let omissions = self.omissions.clone();
        let omit_unwritten = |lists: &mut Vec<Vec<L::Step>>| {
            for steps in lists {
                steps.retain(|step| omissions.keep::<L>(step));
            }
        };
        omit_unwritten(&mut search.prefixes);
        let expand = |case: &Case<'_, L>| {
            let mut state = expand(case);
            omit_unwritten(&mut state.moves);
            state
        };

        // The frontier holds the scripts of the current depth, and collects those of the next
        // depth.
        let frontier = RefCell::new(Frontier::new(search, self.random()));

        // Only a property sees the responses, so the frontier is extended from inside it.
        let check_and_expand = |case: &Case<'_, L>| {
            let result = property(case);

            // A script is extended if it passed, or if the property could not decide.
            let goes_on = match &result {
                Ok(()) => true,
                Err(violation) => violation.undecided_reason().is_some(),
            };
            if goes_on {
                frontier.borrow_mut().visit(case, &expand);
            }
            result
        };

        let origin = Origin {
            cases,
            suffix: &[],
            generator_of: None,
        };

        let mut next = |count| frontier.borrow_mut().start_next_scripts(count);
        self.search(&mut next, &origin, &check_and_expand)
    }
}
