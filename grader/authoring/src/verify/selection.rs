//! Chooses the mutants and samples that `verify` grades: by name, or one of several equal groups
//! (*shares*), so that successive runs can cover all of them.

use moulinette_model::ids::ExerciseId;

/// The name by which a pattern selects the lazy solutions.
const LAZY: &str = "lazy";

/// The choice of the mutants, samples and other crates that the command `verify` grades.
#[derive(Debug, Clone, Copy)]
pub struct Selection<'a> {
    /// The number of groups into which the mutants and samples are divided. Only one group is
    /// graded. Must be at least 1.
    pub one_in: u64,
    /// The number of the group of mutants and samples to grade, modulo `one_in`.
    pub share: u64,
    /// Substrings that select what to grade. Unless the list is empty, a mutant or sample is graded
    /// only if its location in the course contains one of the substrings.
    pub patterns: &'a [String],
}

impl Selection<'_> {
    /// Returns whether everything is selected.
    pub(super) fn is_everything(&self) -> bool {
        self.one_in == 1 && self.patterns.is_empty()
    }

    /// Returns whether the patterns select the mutant, sample or other crate at `location`. With no
    /// patterns, everything is selected.
    pub(super) fn matches(&self, location: &str) -> bool {
        let mut patterns = self.patterns.iter();
        self.patterns.is_empty() || patterns.any(|pattern| location.contains(pattern))
    }

    /// Returns whether the lazy solutions of `exercise` are selected. They share one build and one
    /// run of the reference, so they all belong to the same share.
    pub(super) fn has_lazy_solutions(&self, exercise: &ExerciseId) -> bool {
        self.matches(LAZY) && self.is_in_share(exercise, 1)
    }

    /// Returns whether the mutant or sample at `index` in the exercise's list belongs to the share
    /// (the group) that is graded in this run.
    ///
    /// Items are dealt to the shares in turn, so `one_in` consecutive values of `share` select each
    /// item exactly once.
    pub(super) fn is_in_share(&self, exercise: &ExerciseId, index: usize) -> bool {
        let position = u64::from(first_share(exercise)) + index as u64;
        position % self.one_in == self.share % self.one_in
    }
}

/// Returns the number of the *share* that gets the exercise's first mutant or sample. A share is a
/// group of mutants and samples that `verify` grades in one run. The caller reduces the number
/// modulo the number of shares.
///
/// Mutants and samples are dealt to the shares in turn. If every exercise started at share 0, the
/// first shares would get more items than the last.
///
/// The ID is read like a decimal number, so `ex09` and `ex10` start at neighbouring shares. The
/// result depends only on the ID, so an edit of the exercise does not change it.
fn first_share(exercise: &ExerciseId) -> u32 {
    let mut number = 0_u32;
    for byte in exercise.as_str().bytes() {
        number = number.wrapping_mul(10).wrapping_add(byte.into());
    }
    number
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the indices below `length` that are in a share.
    fn selected(exercise: &str, length: usize, one_in: u64, share: u64) -> Vec<usize> {
        let exercise = exercise.parse().unwrap();
        let selection = Selection {
            one_in,
            share,
            patterns: &[],
        };
        (0..length)
            .filter(|index| selection.is_in_share(&exercise, *index))
            .collect()
    }

    #[test]
    fn consecutive_shares_select_every_case_exactly_once() {
        for (length, one_in) in [(10, 1), (10, 4), (46, 16), (3, 16), (0, 16)] {
            for first in [0, 7, 1234, u64::MAX - one_in] {
                let mut all: Vec<usize> = (first..first + one_in)
                    .flat_map(|share| selected("ex05", length, one_in, share))
                    .collect();
                all.sort_unstable();

                assert_eq!(all, Vec::from_iter(0..length), "{one_in} from {first}");
            }
        }
    }

    #[test]
    fn the_first_cases_of_numbered_exercises_are_spread_over_the_shares() {
        for share in 0..16 {
            let exercises = (0..32)
                .filter(|number| selected(&format!("ex{number:02}"), 1, 16, share) == [0])
                .count();

            assert_eq!(exercises, 2, "share {share}");
        }
    }
}
