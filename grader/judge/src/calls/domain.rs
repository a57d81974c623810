//! The values that one generator can give: its edges, random values, and a search for a given
//! value.

use std::cell::RefCell;
use std::collections::HashMap;

use super::edges::Edges;
use super::generator::{Draw, Generator};
use super::samples::Samples;
use super::seed::Dice;
use super::value::Value;

/// The most steps of one search. A 64-bit integer takes 64 steps.
const MAX_SEARCH_STEPS: usize = 256;
/// The number of values from which a search starts before it gives up.
const MAX_SEARCH_STARTS: usize = 3;
/// The number of leading words within which a value is looked for in a larger value's seed.
const MAX_SEED_OFFSET: usize = 16;
/// The largest number of parts of a value that is searched for.
const MAX_SEARCHED_PARTS: usize = 32;

/// A generator, with what has been learnt about its values.
pub(crate) struct Domain<'a> {
    pub(crate) generator: &'a Generator,
    pub(super) edges: Edges,
    /// Random values of the generator. There is at least one.
    samples: Vec<Draw>,
    /// The results of earlier searches.
    found: RefCell<HashMap<Value, Option<Draw>>>,
}

impl<'a> Domain<'a> {
    pub(super) fn new(generator: &'a Generator) -> Self {
        let samples = Samples::of(generator);

        // Samples need no search. For a small domain, the samples are all of its values.
        let mut found = HashMap::new();
        for draw in samples.all() {
            if draw.value().size() <= MAX_SEARCHED_PARTS && !found.contains_key(draw.value()) {
                found.insert(draw.value().clone(), Some(draw.clone()));
            }
        }

        let mut domain = Self {
            generator,
            edges: Edges::find(generator, &samples),
            samples: samples.plain,
            found: RefCell::new(found),
        };
        domain.add_neighbours_of_ends();
        domain
    }

    /// Adds to the edges the numbers and characters next to the ends, and the numbers at which a
    /// further digit begins.
    fn add_neighbours_of_ends(&mut self) {
        let mut targets = Vec::new();
        for end in &self.edges.ends {
            for distance in [1, -1, 2] {
                targets.extend(end.value().moved_by(distance));
            }
        }
        if self.may_give(&Value::Integer(0)) {
            targets.push(Value::Integer(0));
            for power in (1..20).map(|exponent| 10_i128.pow(exponent)) {
                targets.extend([power - 1, power].map(Value::Integer));
            }
        }

        for target in targets {
            if let Some(draw) = self.find(&target, None) {
                self.edges.add_other(&draw);
            }
        }
    }

    /// Returns whether the generator gives values of the same type as `value`.
    pub(super) fn may_give(&self, value: &Value) -> bool {
        match value {
            // Only variants have different forms within one type.
            Value::Record(..) => self.samples.iter().any(|draw| draw.value().is_like(value)),
            _ => self.samples[0].value().is_like(value),
        }
    }

    /// Returns a random value. Some are edges, and some integers are made smaller or rounder, since
    /// a wide range would hardly ever give such integers.
    pub(super) fn draw(&self, dice: &mut Dice) -> Draw {
        if dice.one_in(8) {
            let are_ends = dice.one_in(2);
            let edges = &self.edges;
            if let Some(edge) = dice.choose(if are_ends { &edges.ends } else { &edges.others }) {
                return edge.clone();
            }
        }

        let draw = self.generator.draw(dice.seed());
        let &Value::Integer(number) = draw.value() else {
            return draw;
        };
        let magnitude = number.unsigned_abs().max(1);
        let target = match dice.below(8) {
            0 | 1 => number >> dice.below(magnitude.ilog2().max(1) as usize),
            2 => {
                let zeros = dice.below(magnitude.ilog10() as usize + 1);
                number - number % 10_i128.pow(zeros as u32)
            }
            _ => return draw,
        };
        self.find(&Value::Integer(target), None).unwrap_or(draw)
    }

    /// Returns a draw of this generator whose value is `target`. Returns `None` if none is found,
    /// in particular if the generator cannot give `target`.
    ///
    /// `source` is a draw of any generator that is equal to `target` or contains it.
    pub(crate) fn find(&self, target: &Value, source: Option<&Draw>) -> Option<Draw> {
        if let Some(Some(known)) = self.found.borrow().get(target) {
            return Some(known.clone());
        }

        let copy = source.and_then(|source| self.copy(target, source));
        if target.size() > MAX_SEARCHED_PARTS {
            return copy;
        }

        let mut found = self.found.borrow_mut();
        if copy.is_some() {
            found.insert(target.clone(), copy.clone());
        }
        let result = found.entry(target.clone());
        result.or_insert_with(|| self.search(target)).clone()
    }

    /// Tries to obtain `target` from the random words that gave `source`.
    fn copy(&self, target: &Value, source: &Draw) -> Option<Draw> {
        let is_target = |draw: &Draw| draw.value() == target;
        if is_target(source) {
            return self.generator.draw_like(source).filter(is_target);
        }

        // A search finds any integer or character, and is quicker than trying each offset.
        if matches!(target, Value::Integer(_) | Value::Char(_)) {
            return None;
        }
        let seeds = std::iter::successors(Some(source.seed), |seed| Some(seed.next()));
        let mut draws = seeds.map(|seed| self.generator.draw(seed));
        draws.by_ref().take(MAX_SEED_OFFSET).find(is_target)
    }

    /// Tries to reach `target` by simplifying a larger value. For a range, this is a binary search.
    fn search(&self, target: &Value) -> Option<Draw> {
        let is_on_the_way = |draw: &Draw| draw.value().may_simplify_to(target);

        let known = self.samples.iter().chain(&self.edges.ends);
        let starts = known.filter(|draw| is_on_the_way(draw));
        for start in starts.take(MAX_SEARCH_STARTS) {
            let mut condition = is_on_the_way;
            let generator = self.generator;
            let reached = generator.simplify_while(start, MAX_SEARCH_STEPS, &mut condition);
            if reached.value() == target {
                return Some(reached);
            }
        }
        None
    }
}
