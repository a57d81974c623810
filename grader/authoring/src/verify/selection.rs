//! Chooses by name the mutants and samples that `verify` grades.

/// The name by which a pattern selects the lazy solutions.
const LAZY: &str = "lazy";

/// The choice of the mutants, samples and other crates that the command `verify` grades.
#[derive(Debug, Clone, Copy)]
pub struct Selection<'a> {
    /// Substrings that select what to grade. Unless the list is empty, a mutant or sample is graded
    /// only if its location in the course contains one of the substrings.
    pub patterns: &'a [String],
}

impl Selection<'_> {
    /// Returns whether everything is selected.
    pub(super) fn is_everything(&self) -> bool {
        self.patterns.is_empty()
    }

    /// Returns whether the patterns select the mutant, sample or other crate at `location`. With no
    /// patterns, everything is selected.
    pub(super) fn matches(&self, location: &str) -> bool {
        let mut patterns = self.patterns.iter();
        self.is_everything() || patterns.any(|pattern| location.contains(pattern))
    }

    /// Returns whether the lazy solutions are selected.
    pub(super) fn has_lazy_solutions(&self) -> bool {
        self.matches(LAZY)
    }
}
