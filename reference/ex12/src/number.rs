//! Proposal numbers and the majority test.

/// A proposal number, ordered by round and then by proposer ID.
///
/// Two proposers never use the same number, and a proposer can exceed any number by increasing its
/// round.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ProposalNumber {
    /// The round, which increases with each attempt.
    pub round: u64,
    /// The proposer's ID, which breaks ties within a round.
    pub proposer_id: u64,
}

/// Returns whether `count` is more than half of `total`. Any two such majorities overlap.
pub(crate) fn is_majority(count: usize, total: usize) -> bool {
    count > total / 2
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_round_counts_first_and_then_the_proposer() {
        let number = |round, id| ProposalNumber { round, proposer_id: id };
        assert!(number(1, 9) < number(2, 0));
        assert!(number(2, 0) < number(2, 1));
        assert_eq!(number(2, 1), number(2, 1));
    }

    #[test]
    fn half_is_no_majority() {
        let least = |total| (0..=total).find(|count| is_majority(*count, total));
        assert_eq!(
            [1, 2, 3, 4, 5].map(least),
            [Some(1), Some(2), Some(2), Some(3), Some(3)]
        );
    }
}
