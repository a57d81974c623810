//! An author's generator, whose values can be drawn again and simplified.
//!
//! Every argument of a script is a [`Draw`]: a value that the author's strategy gave for some seed,
//! or that proptest simplified from such a value. No other code makes arguments, so no argument
//! lies outside its generator.

use std::any::Any;
use std::fmt;
use std::rc::Rc;

use proptest::strategy::{BoxedStrategy, Strategy, ValueTree};
use proptest::test_runner::TestRunner;
use serde::Serialize;

use super::author_error::{AuthorError, Place};
use super::seed::Seed;
use super::value::Value;

/// The most parts of values that one call of [`Generator::simplify_while`] looks at, which bounds
/// the time that large values take.
const MAX_SIMPLIFIED_PARTS: usize = 100_000;

/// The generator of one argument, or of several arguments that depend on each other.
pub struct Generator {
    strategy: BoxedStrategy<Input>,
    place: Place,
    /// The floats that simplification must not reach. See [`find_excluded_ends`].
    excluded_ends: Vec<f64>,
}

/// A value of a generator.
#[derive(Clone)]
pub struct Input {
    /// The value in the protocol's type.
    typed: Rc<dyn Any>,
    value: Rc<Value>,
}

/// A value of a generator, with the way to obtain that value again.
#[derive(Clone)]
pub(crate) struct Draw {
    pub(super) input: Input,
    pub(super) seed: Seed,
    /// The calls that were made on the seed's value tree: `true` for `simplify`, and `false` for
    /// `complicate`.
    moves: Vec<bool>,
}

/// Proposes simpler and simpler values in place of one draw.
pub(crate) struct Simplifier<'a> {
    generator: &'a Generator,
    tree: Box<dyn ValueTree<Value = Input>>,
    seed: Seed,
    moves: Vec<bool>,
}

impl Input {
    fn new<T: Serialize + 'static>(typed: T) -> Self {
        Self {
            value: Rc::new(Value::of(&typed)),
            typed: Rc::new(typed),
        }
    }

    /// Returns the value.
    ///
    /// # Panics
    ///
    /// Panics unless `T` is the type to which the generator converts its values.
    pub fn get<T: Clone + 'static>(&self) -> T {
        let typed = self.typed.downcast_ref::<T>();
        typed.expect("the generator has this type").clone()
    }
}

impl fmt::Debug for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.value.fmt(f)
    }
}

impl Draw {
    pub(crate) fn value(&self) -> &Value {
        &self.input.value
    }
}

impl Generator {
    /// Wraps the strategy that `make` returns. `convert` converts the strategy's values to the
    /// protocol's type.
    pub fn new<S: Strategy + 'static, T: Serialize + 'static>(
        place: Place,
        make: impl FnOnce() -> S,
        convert: impl Fn(S::Value) -> T + 'static,
    ) -> Self {
        let strategy = place.catch(make);
        let strategy = strategy.unwrap_or_else(|panic| panic.blame_generator());
        let inputs = strategy.prop_map(move |value| Input::new(convert(value)));
        Self::of_inputs(place, inputs.boxed())
    }

    fn of_inputs(place: Place, strategy: BoxedStrategy<Input>) -> Self {
        Self {
            excluded_ends: find_excluded_ends(&format!("{strategy:?}")),
            strategy,
            place,
        }
    }

    /// Returns the value for `seed`.
    pub(super) fn draw(&self, seed: Seed) -> Draw {
        self.draw_with(seed, &mut seed.runner())
    }

    /// Like [`Self::draw`], with a new `runner` of that seed.
    pub(super) fn draw_with(&self, seed: Seed, runner: &mut TestRunner) -> Draw {
        let tree = self.new_tree(runner);
        Draw {
            input: self.read(&tree),
            seed,
            moves: Vec::new(),
        }
    }

    /// Replays the seed and the simplifications of `model` on this generator. If `model` comes from
    /// an equal generator, the values are equal.
    pub(super) fn draw_like(&self, model: &Draw) -> Option<Draw> {
        self.simplifier(model).current()
    }

    /// Returns a simplifier for shrinking the argument `start`.
    pub(crate) fn shrinker(&self, start: &Draw) -> Simplifier<'_> {
        // An integer that was found by binary search cannot shrink further. So undo the moves from
        // the first overshoot on.
        let mut start = start.clone();
        if matches!(start.value(), Value::Integer(_))
            && let Some(first_complication) = start.moves.iter().position(|is_simpler| !is_simpler)
        {
            start.moves.truncate(first_complication.saturating_sub(1));
        }
        self.simplifier(&start)
    }

    fn simplifier(&self, start: &Draw) -> Simplifier<'_> {
        let mut simplifier = Simplifier {
            generator: self,
            tree: self.new_tree(&mut start.seed.runner()),
            seed: start.seed,
            moves: Vec::new(),
        };
        for &is_simplification in &start.moves {
            if !simplifier.advance(is_simplification) {
                break;
            }
        }
        simplifier
    }

    /// Simplifies `start` in up to `max_steps` steps, and returns the simplest value found that
    /// satisfies `condition`.
    pub(super) fn simplify_while(
        &self,
        start: &Draw,
        max_steps: usize,
        condition: &mut dyn FnMut(&Draw) -> bool,
    ) -> Draw {
        let mut simplifier = self.simplifier(start);
        let mut simplest = start.clone();
        let mut is_satisfied = true;
        let mut parts = 0;

        for _ in 0..max_steps {
            let Some(candidate) = simplifier.propose(is_satisfied) else {
                break;
            };
            parts += candidate.value().size();

            is_satisfied = condition(&candidate);
            if is_satisfied {
                simplest = candidate;
            }
            if parts > MAX_SIMPLIFIED_PARTS {
                break;
            }
        }
        simplest
    }

    fn new_tree(&self, runner: &mut TestRunner) -> Box<dyn ValueTree<Value = Input>> {
        match self.place.catch(|| self.strategy.new_tree(runner)) {
            Ok(Ok(tree)) => tree,
            Ok(Err(_)) => AuthorError::Rejects(self.place.line).raise(),
            Err(panic) => panic.blame_generator(),
        }
    }

    fn read(&self, tree: &dyn ValueTree<Value = Input>) -> Input {
        let input = self.place.catch(|| tree.current());
        input.unwrap_or_else(|panic| panic.blame_generator())
    }
}

impl Simplifier<'_> {
    /// Returns the next value to try, or `None` if there is none. `was_good` says whether the
    /// previous value may be kept, and is `true` at the start.
    pub(crate) fn propose(&mut self, mut was_good: bool) -> Option<Draw> {
        while self.advance(was_good) {
            match self.current() {
                Some(draw) => return Some(draw),
                None => was_good = false,
            }
        }
        None
    }

    /// Makes one move on the tree. Returns `false` if there is no further value.
    fn advance(&mut self, is_simplification: bool) -> bool {
        let tree = &mut self.tree;
        let outcome = self.generator.place.catch(|| match is_simplification {
            true => tree.simplify(),
            false => tree.complicate(),
        });
        self.moves.push(is_simplification);

        match outcome {
            Ok(has_moved) => has_moved,
            // A valid filter can fail to find its way back to a value that it accepts. The tree
            // then holds a rejected value, so return to the tree's first value.
            Err(panic) if panic.is_in_proptest => {
                self.tree = self.generator.new_tree(&mut self.seed.runner());
                self.moves.clear();
                false
            }
            Err(panic) => panic.blame_generator(),
        }
    }

    /// Returns the tree's value, unless it has left its range.
    fn current(&self) -> Option<Draw> {
        let input = self.generator.read(&self.tree);

        let excluded_ends = &self.generator.excluded_ends;
        let is_excluded = |number| excluded_ends.contains(&number);
        if !excluded_ends.is_empty() && input.value.has_float(&is_excluded) {
            return None;
        }
        Some(Draw {
            input,
            seed: self.seed,
            moves: self.moves.clone(),
        })
    }
}

/// Returns the ends of the exclusive ranges of negative floats in a strategy, given the strategy's
/// `Debug` text. proptest 1.12 simplifies a value of `-2.0..-1.0` to `-1.0`, outside the range.
fn find_excluded_ends(strategy: &str) -> Vec<f64> {
    let is_in_number = |letter: char| letter.is_ascii_digit() || matches!(letter, '-' | '.' | 'e');

    let mut ends = Vec::new();
    for word in strategy.split(|letter| !is_in_number(letter)) {
        if let Some((_, end)) = word.split_once("..")
            && end.contains(['.', 'e'])
            && let (Ok(double), Ok(single)) = (end.parse::<f64>(), end.parse::<f32>())
            && double <= 0.0
        {
            ends.extend([double, f64::from(single)]);
        }
    }
    ends
}
