//! Parses and validates the course's TOML files.
//!
//! Each function takes the text of a file; `path` is only used in diagnostics.

mod adjustments;
mod concepts;
mod course;
mod dates;
mod exercise;
mod keys;
mod rubric;
mod source;

#[cfg(test)]
mod tests;

pub use adjustments::{AdjustmentsFile, Member, adjustments};
pub use concepts::concepts;
pub use course::{CourseFile, check_assignments, course};
pub use exercise::exercise;
pub use rubric::{RubricFile, rubric};
