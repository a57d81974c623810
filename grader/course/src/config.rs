//! Parses and validates the course's TOML files.
//!
//! Each function takes the text of a file; `path` is only used in diagnostics.

use moulinette_model::exercise::Exercise;

mod adjustments;
pub mod cargo_config;
mod concepts;
mod course;
pub mod crates;
mod dates;
mod exercise;
pub mod flat;
mod keys;
pub mod lint_tools;
mod lints;
mod percentages;
pub mod phrases;
mod rubric;
pub(crate) mod source;
pub mod top_level;

#[cfg(test)]
mod tests;

pub use adjustments::{AdjustmentsFile, Member, adjustments};
pub use concepts::concepts;
pub use course::{CourseFile, check_assignments, course};
pub(crate) use course::{parse_course, report_in_course};
pub use exercise::exercise;
pub(crate) use lints::report_in_lint;
pub use rubric::{RubricFile, explain_limits, left_to_star, list_critical, rubric};
pub(crate) use rubric::{SKIPPED_REMEDY, rubric_with_skipped, selects};
pub use source::suggest;

/// Returns the name and the schema of each kind of settings file. If a key is in the wrong file,
/// the error uses these schemas to name the right file.
fn file_schemas() -> [(&'static str, serde_json::Value); 3] {
    [
        ("course.toml", keys::schema::<CourseFile>()),
        ("the rubric of an exercise", keys::schema::<RubricFile>()),
        ("exercise.toml", keys::schema::<Exercise>()),
    ]
}

/// Returns whether `name` matches a setting's `pattern`, in which `*` stands for any text.
pub fn matches_pattern(pattern: &str, name: &str) -> bool {
    wildmatch::WildMatch::new(pattern).matches(name)
}
