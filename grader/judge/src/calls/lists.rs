//! The generator `vec`, whose lists have equal elements more often than those of proptest.

use proptest::collection::{self, SizeRange, VecValueTree};
use proptest::prelude::Rng;
use proptest::strategy::{NewTree, Strategy};
use proptest::test_runner::TestRunner;

use super::seed::{Dice, HIGH, LOW, Seed};

/// One list in this many takes its elements from a few values.
const REPETITIVE_ONE_IN: u32 = 4;
/// The most distinct elements of such a list.
const MAX_DISTINCT: usize = 5;

/// Generates lists of values of `element`, whose length is in `size`. One list in four consists of
/// only a few distinct values, so that ties and duplicates occur even if `element` has many values.
pub fn vec<S: Strategy>(element: S, size: impl Into<SizeRange>) -> Lists<S> {
    let size = size.into();
    Lists { element, size }
}

/// The result of [`vec()`].
#[derive(Debug, Clone)]
pub struct Lists<S> {
    element: S,
    size: SizeRange,
}

impl<S: Strategy> Strategy for Lists<S> {
    type Tree = VecValueTree<S::Tree>;
    type Value = Vec<S::Value>;

    fn new_tree(&self, runner: &mut TestRunner) -> NewTree<Self> {
        let elements = Elements {
            strategy: &self.element,
            seeds: choose_seeds(runner),
        };
        collection::vec(elements, self.size.clone()).new_tree(runner)
    }
}

/// Generates the elements of one list.
#[derive(Debug)]
struct Elements<'a, S> {
    strategy: &'a S,
    /// The seeds of the distinct elements. Empty if the elements are independent.
    seeds: Vec<Seed>,
}

impl<S: Strategy> Strategy for Elements<'_, S> {
    type Tree = S::Tree;
    type Value = S::Value;

    fn new_tree(&self, runner: &mut TestRunner) -> NewTree<Self> {
        if self.seeds.is_empty() {
            return self.strategy.new_tree(runner);
        }
        let index = runner.rng().next_u32() as usize % self.seeds.len();
        self.strategy.new_tree(&mut self.seeds[index].runner())
    }
}

/// Returns the seeds of a list's distinct elements, or none for a list of independent elements.
fn choose_seeds(runner: &mut TestRunner) -> Vec<Seed> {
    if !runner.rng().next_u32().is_multiple_of(REPETITIVE_ONE_IN) {
        return Vec::new();
    }

    let mut dice = Dice::split_from(runner);
    let mut seeds = Vec::new();
    for _ in 0..=dice.below(MAX_DISTINCT) {
        seeds.push(match dice.below(8) {
            0 => Seed::yielding(&LOW, 0, &mut dice),
            1 => Seed::yielding(&HIGH, 0, &mut dice),
            _ => dice.seed(),
        });
    }
    seeds
}
