//! Samples a generator with seeds that steer it towards its edges. The samples are the same for
//! every seed of a grading.

use super::generator::{Draw, Generator};
use super::seed::{CHOSEN_WORDS, Dice, HIGH, LOW, Seed};
use super::value::Value;

/// The number of samples that are not steered.
const PLAIN_SAMPLES: usize = 48;
/// The number of steered samples for each word that the generator uses, and their total limit.
const STEERED_PER_WORD: usize = 32;
const MAX_STEERED: usize = 768;
/// The most parts that the values of one group of samples may have. A generator of large values
/// thus gets fewer samples.
const MAX_PARTS: usize = 40_000;

/// The words for which `any` gives the smallest and the largest signed integer, by number of bits.
const SIGNED_LIMITS: [(u32, [&[u32]; 2]); 5] = [
    (8, [&[0x80], &[0x7f]]),
    (16, [&[0x8000], &[0x7fff]]),
    (32, [&[1 << 31], &[!(1 << 31)]]),
    (64, [&[0, 1 << 31], &[!0, !(1 << 31)]]),
    (128, [&[0, 0, 0, 1 << 31], &[!0, !0, !0, !(1 << 31)]]),
];

pub(super) struct Samples {
    /// Values for random seeds. There is at least one.
    pub(super) plain: Vec<Draw>,
    /// Values whose first few choices are all at an end, in every combination.
    pub(super) corners: Vec<Draw>,
    /// Values with one choice at or near an end.
    pub(super) steered: Vec<Draw>,
}

impl Samples {
    pub(super) fn of(generator: &Generator) -> Self {
        let mut dice = Dice::fixed();

        // Learn how many words the generator uses, which may differ from value to value.
        let mut word_counts = Vec::new();
        let plain = take_affordable((0..PLAIN_SAMPLES).map(|_| {
            let seed = dice.seed();
            let mut runner = seed.runner();
            let draw = generator.draw_with(seed, &mut runner);
            word_counts.push(seed.count_used_words(runner).max(1));
            draw
        }));

        let draw_all = |seeds: Vec<Seed>| {
            let draws = seeds.into_iter().map(|seed| generator.draw(seed));
            take_affordable(draws)
        };
        let mut steered_seeds = list_seeds_near_ends(&word_counts, &mut dice);
        steered_seeds.extend(list_steered_seeds(&plain, &word_counts, &mut dice));
        Self {
            corners: draw_all(list_corner_seeds(&mut dice)),
            steered: draw_all(steered_seeds),
            plain,
        }
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &Draw> {
        self.plain.iter().chain(&self.corners).chain(&self.steered)
    }
}

/// Collects `draws` until they have [`MAX_PARTS`] parts.
fn take_affordable(draws: impl Iterator<Item = Draw>) -> Vec<Draw> {
    let mut taken = Vec::new();
    let mut parts = 0;
    for draw in draws {
        parts += draw.value().size();
        taken.push(draw);
        if parts > MAX_PARTS {
            break;
        }
    }
    taken
}

/// Returns a seed for each way to start with the ends of 32-bit and 64-bit ranges.
fn list_corner_seeds(dice: &mut Dice) -> Vec<Seed> {
    let ends: [&[u32]; 3] = [&[u32::MAX], &[1], &[1, 0]];

    let mut seeds = Vec::new();
    let mut starts = vec![Vec::new()];
    let mut index = 0;
    while let Some(start) = starts.get(index).cloned() {
        index += 1;
        if start.len() >= CHOSEN_WORDS {
            seeds.push(Seed::yielding(&start, 0, dice));
        } else {
            starts.extend(ends.map(|end| [&start, end].concat()));
        }
    }
    seeds
}

/// Returns seeds whose first choice is a limit of a signed type, or lies at each distance from an
/// end that is a power of two. These seeds find the ends of a range whose filter rejects the
/// range's own ends.
fn list_seeds_near_ends(word_counts: &[usize], dice: &mut Dice) -> Vec<Seed> {
    let mut seeds = Vec::new();
    for words in SIGNED_LIMITS.iter().flat_map(|(_, limits)| limits) {
        seeds.push(Seed::yielding(words, 0, dice));
    }

    let is_single_number = word_counts.iter().any(|count| *count <= 2);
    if is_single_number {
        for bit in 0..u32::BITS {
            for word in [1 << bit, !(1 << bit)] {
                seeds.push(Seed::yielding(&[word, word], 0, dice));
            }
        }
    }
    seeds
}

/// Returns seeds that have the words of an end at a random one of the places that a value uses.
fn list_steered_seeds(plain: &[Draw], word_counts: &[usize], dice: &mut Dice) -> Vec<Seed> {
    let mut ends: Vec<&[u32]> = vec![&LOW, &HIGH];
    for (bits, limits) in SIGNED_LIMITS {
        if plain.iter().any(|draw| fills_signed(draw.value(), bits)) {
            ends.extend(limits);
        }
    }

    let most_words = word_counts.iter().max().copied().unwrap_or(1);
    let mut seeds = Vec::new();
    for index in 0..MAX_STEERED.min(most_words * STEERED_PER_WORD) {
        // An alternative of `prop_oneof!` makes its choices last, after many unused words.
        let words = word_counts[dice.below(word_counts.len())];
        let reach = if dice.one_in(2) { words } else { words.min(3) };
        let offset = words - 1 - dice.below(reach);
        seeds.push(Seed::yielding(ends[index % ends.len()], offset, dice));
    }
    seeds
}

/// Returns whether `value` has a negative integer that needs all `bits` of a signed type.
fn fills_signed(value: &Value, bits: u32) -> bool {
    match value {
        Value::Integer(number) => *number < 0 && number.unsigned_abs().ilog2() + 2 == bits,
        _ => value.children().iter().any(|part| fills_signed(part, bits)),
    }
}
