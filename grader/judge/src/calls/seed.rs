//! Seeds of proptest's random generator, including seeds that yield chosen numbers.
//!
//! A strategy turns random 32-bit *words* into a value. A range, for example, gives its upper end
//! for the largest word. So choosing the words steers a strategy to its edges, whatever the
//! strategy is built from, and never leads outside it.
//!
//! The state of xorshift128 (Marsaglia, *Xorshift RNGs*, 2003, section 4) is its last four words,
//! and each step can be undone. Any four consecutive words can therefore be chosen, and all other
//! words are still random. proptest's `PassThrough` would allow more words, but has only a finite
//! supply of them.

use proptest::prelude::Rng;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

/// The number of consecutive words that a seed can determine.
pub(super) const CHOSEN_WORDS: usize = 4;

/// Words for which a range gives its lower end, whether it takes 32 or 64 bits. A range rejects the
/// word 0, to avoid bias.
pub(super) const LOW: [u32; 3] = [1, 0, 1];
/// Words for which a range gives its upper end.
pub(super) const HIGH: [u32; 3] = [u32::MAX; 3];

/// The most words that [`Seed::count_used_words`] counts.
const MAX_COUNTED_WORDS: usize = 512;

/// The state of xorshift128.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Seed([u32; CHOSEN_WORDS]);

impl Seed {
    /// Returns a seed that yields `words` after `offset` other words.
    pub(super) fn yielding(words: &[u32], offset: usize, dice: &mut Dice) -> Self {
        let mut seed = dice.seed();
        for (slot, word) in seed.0.iter_mut().zip(words) {
            *slot = *word;
        }
        for _ in 0..offset + CHOSEN_WORDS {
            seed = seed.previous();
        }
        seed
    }

    /// Returns the seed that yields the same words, except the first.
    pub(super) fn next(self) -> Self {
        let [x, y, z, w] = self.0;
        let mixed = x ^ (x << 11);
        Self([y, z, w, w ^ (w >> 19) ^ mixed ^ (mixed >> 8)])
    }

    /// Undoes [`Self::next`].
    fn previous(self) -> Self {
        let [y, z, w, newest] = self.0;
        let shifted = newest ^ w ^ (w >> 19);
        let mixed = shifted ^ (shifted >> 8) ^ (shifted >> 16) ^ (shifted >> 24);
        Self([mixed ^ (mixed << 11) ^ (mixed << 22), y, z, w])
    }

    pub(super) fn runner(self) -> TestRunner {
        let config = Config {
            failure_persistence: None,
            ..Config::default()
        };
        let bytes = self.0.map(u32::to_le_bytes);
        let random = TestRng::from_seed(RngAlgorithm::XorShift, bytes.as_flattened());
        TestRunner::new_with_rng(config, random)
    }

    /// Returns the number of words that `runner` has yielded since it was made from this seed.
    pub(super) fn count_used_words(mut self, mut runner: TestRunner) -> usize {
        let upcoming = Self(std::array::from_fn(|_| runner.rng().next_u32()));
        for steps in 1..MAX_COUNTED_WORDS {
            self = self.next();
            if self == upcoming {
                return steps.saturating_sub(CHOSEN_WORDS);
            }
        }
        MAX_COUNTED_WORDS
    }
}

/// The source of the judge's own random choices.
pub(crate) struct Dice(TestRng);

impl Dice {
    pub(crate) fn new(seed: &[u8; 32]) -> Self {
        Self(TestRng::from_seed(RngAlgorithm::ChaCha, seed))
    }

    /// Returns dice that give the same results for every seed of a grading.
    pub(super) fn fixed() -> Self {
        Self::new(&[0; 32])
    }

    /// Returns dice whose results depend only on the next words of `runner`.
    pub(super) fn split_from(runner: &mut TestRunner) -> Self {
        let mut seed = [0; 32];
        runner.rng().fill_bytes(&mut seed[..8]);
        Self::new(&seed)
    }

    pub(super) fn seed(&mut self) -> Seed {
        Seed(std::array::from_fn(|_| self.0.next_u32()))
    }

    /// Returns a number below `end`, which must not be 0.
    pub(super) fn below(&mut self, end: usize) -> usize {
        (self.0.next_u64() % end as u64) as usize
    }

    pub(super) fn one_in(&mut self, times: usize) -> bool {
        self.below(times) == 0
    }

    /// Returns one of `items`, or `None` if there are none.
    pub(super) fn choose<'a, T>(&mut self, items: &'a [T]) -> Option<&'a T> {
        items.get(self.below(items.len().max(1)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn proptest_yields_the_chosen_words() {
        let seed = Seed::yielding(&[7, 0, u32::MAX, 9], 50, &mut Dice::fixed());
        let mut runner = seed.runner();
        let words: Vec<u32> = (0..54).map(|_| runner.rng().next_u32()).collect();

        assert_eq!(words[50..], [7, 0, u32::MAX, 9]);
        assert_eq!(seed.count_used_words(runner), 54);
    }
}
