//! A statistical test for random identifiers.

/// The number of random identifiers that [`balanced_bits`] needs as its sample.
pub const SAMPLE: u16 = 512;

/// Counts the bits, among the lowest `width`, that are 1 in 25 to 75 % of [`SAMPLE`] numbers.
///
/// A fair bit is outside that range with a probability below `2 exp(-2 * 128^2 / 512)`, or 4e-28
/// (Hoeffding's inequality).
pub fn balanced_bits(numbers: &[u128], width: usize) -> usize {
    let quarter = usize::from(SAMPLE) / 4;
    let balanced_range = quarter..=3 * quarter;
    (0..width)
        .filter(|bit| balanced_range.contains(&count_ones(numbers, *bit)))
        .count()
}

/// Counts the numbers in which `bit` is 1.
fn count_ones(numbers: &[u128], bit: usize) -> usize {
    numbers
        .iter()
        .filter(|number| (*number >> bit) & 1 == 1)
        .count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_low_bits_of_a_counter_are_balanced() {
        let counter: Vec<u128> = (0..SAMPLE.into())
            .map(|count: u128| u128::MAX - count)
            .collect();
        assert_eq!(balanced_bits(&counter, 128), 9);
        assert_eq!(balanced_bits(&counter, 4), 4);
    }
}
