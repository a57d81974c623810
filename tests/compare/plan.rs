//! Chooses combinations that cover first every value, and then every pair of values.
//!
//! The choice is greedy: of some random combinations with a pair that is still missing, the one with
//! the most missing values and pairs wins. A longer plan starts with the shorter one.

use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use rand::{Rng, SeedableRng};

use crate::combination::{self, Choice, Combination, DIMENSIONS, Flaw};

/// The number of random combinations from which the plan takes the best one in each step.
const CANDIDATES: usize = 60;
/// A pair of values counts as impossible after this many invalid random combinations with it.
const MAX_DRAWS: usize = 1000;
/// A missing value counts as much as this many missing pairs.
const VALUE_WEIGHT: usize = 100;
/// After one combination with each flaw, one in this many has a flaw.
const FLAW_PERIOD: usize = 50;
/// The largest number of values in a dimension.
const MAX_VALUES: usize = 16;

/// A dimension, and the index of one of its values.
type Value = (usize, usize);

/// Two values. A value that is paired with itself stands for that value alone.
type Pair = [Value; 2];

/// An endless sequence of combinations.
pub struct Plan {
    random: StdRng,
    /// The possible pairs, with the single values first.
    pairs: Vec<Pair>,
    /// The number of combinations so far that have each pair, by [`index`].
    uses: Vec<usize>,
    chosen: usize,
}

impl Plan {
    pub fn new(seed: u64) -> Self {
        let mut plan = Self {
            random: StdRng::seed_from_u64(seed),
            pairs: Vec::new(),
            uses: vec![0; (DIMENSIONS * MAX_VALUES).pow(2)],
            chosen: 0,
        };

        let mut values = Vec::new();
        for (dimension, size) in combination::sizes().into_iter().enumerate() {
            assert!(size <= MAX_VALUES);
            values.extend((0..size).map(|value| (dimension, value)));
        }
        for &first in &values {
            for &second in &values {
                let is_pair = first == second || first.0 < second.0;
                if is_pair && plan.complete([first, second]).is_some() {
                    plan.pairs.push([first, second]);
                }
            }
        }

        plan.pairs.shuffle(&mut plan.random);
        plan.pairs.sort_by_key(|[first, second]| first != second);
        plan
    }

    pub fn choose_next(&mut self) -> Combination {
        self.chosen += 1;
        let has_flaw = self.chosen <= Flaw::ALL.len() || self.chosen.is_multiple_of(FLAW_PERIOD);
        if has_flaw {
            return self.choose_flawed();
        }

        // Once all pairs have occurred, the aim is to have each of them twice, and so on.
        let rarest = self
            .pairs
            .iter()
            .min_by_key(|pair| self.uses[index(**pair)]);
        let rarest = *rarest.expect("there are pairs");
        let fewest_uses = self.uses[index(rarest)];

        let candidates: Vec<Choice> = (0..CANDIDATES)
            .filter_map(|_| self.complete(rarest))
            .collect();
        let best = candidates
            .iter()
            .max_by_key(|choice| self.score(choice, fewest_uses))
            .expect("the pair is possible");

        for pair in pairs_of(best) {
            self.uses[index(pair)] += 1;
        }
        Combination::new(self.chosen, best)
    }

    /// Returns a combination that adoption must refuse. It is never graded, so it covers nothing.
    fn choose_flawed(&mut self) -> Combination {
        let plain_layout_and_tests = [(0, 0), (1, 0)];
        let choice = self.complete(plain_layout_and_tests);
        Combination {
            flaw: Some(Flaw::ALL[self.chosen % Flaw::ALL.len()]),
            ..Combination::new(self.chosen, &choice.expect("the pair is possible"))
        }
    }

    pub fn covers_every_value(&self) -> bool {
        let mut values = self.pairs.iter().filter(|[first, second]| first == second);
        values.all(|value| self.uses[index(*value)] > 0)
    }

    /// Returns the number of pairs that have occurred, and the number of possible pairs.
    pub fn count_pairs(&self) -> (usize, usize) {
        let pairs = self.pairs.iter().filter(|[first, second]| first != second);
        let covered = pairs.clone().filter(|pair| self.uses[index(**pair)] > 0);
        (covered.count(), pairs.count())
    }

    /// Returns a random possible combination that has `pair`.
    fn complete(&mut self, pair: Pair) -> Option<Choice> {
        for _ in 0..MAX_DRAWS {
            let mut choice = combination::sizes().map(|size| self.random.gen_range(0..size));
            for (dimension, value) in pair {
                choice[dimension] = value;
            }
            if Combination::new(0, &choice).is_possible() {
                return Some(choice);
            }
        }
        None
    }

    /// Weighs the values and pairs of `choice` that have the `fewest_uses`.
    fn score(&self, choice: &Choice, fewest_uses: usize) -> usize {
        let mut score = 0;
        for [first, second] in pairs_of(choice) {
            if self.uses[index([first, second])] == fewest_uses {
                score += if first == second { VALUE_WEIGHT } else { 1 };
            }
        }
        score
    }
}

fn pairs_of(choice: &Choice) -> Vec<Pair> {
    let mut pairs = Vec::new();
    for first in 0..DIMENSIONS {
        for second in first..DIMENSIONS {
            pairs.push([(first, choice[first]), (second, choice[second])]);
        }
    }
    pairs
}

fn index(pair: Pair) -> usize {
    let [first, second] = pair.map(|(dimension, value)| dimension * MAX_VALUES + value);
    first * DIMENSIONS * MAX_VALUES + second
}
