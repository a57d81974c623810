//! Sizes, and the boundary values of integers, fractions and durations.

use std::fmt::Debug;
use std::ops::RangeInclusive;
use std::time::Duration;

/// The usual capacities of buffers, batches and bit sets.
const COMMON_LIMITS: [i128; 5] = [16, 32, 64, 256, 1024];

/// The widths, in bits, of the integer types with and without a sign, of the groups of a
/// variable-length encoding, and of the precision of floats.
const WIDTHS: [u32; 12] = [7, 8, 14, 15, 16, 21, 24, 28, 31, 32, 53, 63];

/// The numbers at which decimal text gets longer, and the factors between units of time.
const ROUND_NUMBERS: [i128; 5] = [10, 100, 1000, 60_000, 1_000_000];

/// Positive fractions that a conversion to whole numbers, to percent or to `f32` changes, and the
/// whole numbers between them.
const FRACTIONS: [f64; 15] = [
    1e-6,
    0.001,
    0.005,
    0.1,
    0.25,
    0.5,
    0.9,
    0.999,
    1.0,
    1.5,
    2.5,
    99.5,
    99.9,
    1000.25,
    16_777_217.0,
];

/// Durations that a conversion to a coarser unit or to a smaller type changes.
const DURATIONS: [Duration; 14] = [
    Duration::from_nanos(1),
    Duration::from_micros(999),
    Duration::from_millis(1),
    Duration::from_micros(1500),
    Duration::from_millis(999),
    Duration::from_secs(1),
    Duration::from_millis(1500),
    Duration::from_millis(5900),
    Duration::from_mins(1),
    Duration::from_millis((1 << 16) + 1),
    Duration::from_micros((1 << 32) + 1),
    Duration::from_hours(25),
    Duration::from_millis((1 << 32) + 1),
    Duration::from_hours(24 * 366),
];

/// A primitive integer type.
pub trait Integer: Copy + TryFrom<i128, Error: Debug> + TryInto<i128, Error: Debug> {
    /// Converts the number to `i128`.
    ///
    /// # Panics
    ///
    /// Panics for a `u128` that is too large.
    fn widen(self) -> i128 {
        self.try_into().expect("a bound fits `i128`")
    }

    /// Converts `number` to this type.
    ///
    /// # Panics
    ///
    /// Panics if the number does not fit.
    fn narrow(number: i128) -> Self {
        Self::try_from(number).expect("a number between two bounds fits their type")
    }
}

impl<N: Copy + TryFrom<i128, Error: Debug> + TryInto<i128, Error: Debug>> Integer for N {}

/// Returns those of 17, 33, 65, 257 and 1,025 that are below `largest`, and then `largest`. These
/// sizes just exceed the common limits. Small ones come first, which keeps counterexamples short.
pub fn sizes<N: Integer>(largest: N) -> Vec<N> {
    let past_limits = COMMON_LIMITS.iter().map(|limit| limit + 1);
    let smaller = past_limits.filter(|size| *size < largest.widen());
    smaller.map(N::narrow).chain([largest]).collect()
}

/// Returns, in ascending order, the values in `range` that differ by at most 1 from a boundary. The
/// boundaries are the ends of `range`, 0, the powers of two at which a type or an encoding ends,
/// and round decimal numbers, each with both signs.
pub fn boundary_values<N: Integer>(range: RangeInclusive<N>) -> Vec<N> {
    let range = range.start().widen()..=range.end().widen();

    let mut boundaries = vec![*range.start(), *range.end(), 0];
    let powers = WIDTHS.map(|bits| 1 << bits);
    for magnitude in powers.into_iter().chain(ROUND_NUMBERS) {
        boundaries.extend([magnitude, -magnitude]);
    }

    let mut values = Vec::new();
    for boundary in boundaries {
        values.extend([
            boundary.saturating_sub(1),
            boundary,
            boundary.saturating_add(1),
        ]);
    }
    values.retain(|value| range.contains(value));
    values.sort_unstable();
    values.dedup();
    values.into_iter().map(N::narrow).collect()
}

/// Returns, in ascending order, the ends of `range` and the values in it that rounding or a lost
/// sign would change, such as -0.5, 0.001 and 99.9. The list has 0 and 1 too, if `range` has them.
pub fn boundary_fractions(range: RangeInclusive<f64>) -> Vec<f64> {
    let mut values = vec![*range.start(), *range.end(), 0.0];
    for magnitude in FRACTIONS {
        values.extend([magnitude, -magnitude]);
    }
    values.retain(|value| range.contains(value));
    values.sort_by(f64::total_cmp);
    values.dedup();
    values
}

/// Returns, in ascending order, the ends of `range` and the durations in it that whole seconds,
/// whole milliseconds or a small integer type cannot hold. The longest of these is a year.
pub fn boundary_durations(range: RangeInclusive<Duration>) -> Vec<Duration> {
    let mut values = vec![*range.start(), *range.end()];
    values.extend(DURATIONS);
    values.retain(|value| range.contains(value));
    values.sort_unstable();
    values.dedup();
    values
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_end_with_the_largest() {
        assert_eq!(sizes(257_u16), [17, 33, 65, 257]);
        assert_eq!(sizes(u8::MAX), [17, 33, 65, 255]);
        assert_eq!(sizes(9_usize), [9]);
    }

    #[test]
    fn boundary_values_stay_in_range() {
        let small = [1, 2, 9, 10, 11, 99, 100, 101, 127, 128, 129, 199, 200];

        assert_eq!(boundary_values(1..=200_u8), small);
        assert_eq!(boundary_values(u64::MAX..=u64::MAX), [u64::MAX]);
    }

    #[test]
    fn boundaries_have_both_signs() {
        let fractions = [-0.005, -0.001, -1e-6, 0.0, 1e-6, 0.001];

        assert_eq!(boundary_values(-11..=1), [-11, -10, -9, -1, 0, 1]);
        assert_eq!(boundary_fractions(-0.005..=0.001), fractions);
    }

    #[test]
    fn boundary_durations_have_parts_of_a_second() {
        let range = Duration::from_secs(1)..=Duration::from_secs(10);

        let milliseconds = boundary_durations(range)
            .into_iter()
            .map(|it| it.as_millis());

        assert!(milliseconds.eq([1000, 1500, 5900, 10_000]));
    }
}
