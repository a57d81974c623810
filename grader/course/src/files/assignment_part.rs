//! The part of an exercise that an assignment counts, as when one crate grows over the term.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use moulinette_model::ids::CheckId;

/// The checks of an exercise that one assignment counts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Part {
    /// The strings that the assignment's `tests` lists for this exercise in course.toml, such as
    /// `tests/week2.rs`. Empty if the assignment counts the whole exercise.
    pub tests: Vec<String>,
    /// The checks that the assignment counts.
    pub checks: BTreeSet<CheckId>,
}

/// The parts of one exercise, by the name of their assignment.
pub type Parts = BTreeMap<String, Part>;
