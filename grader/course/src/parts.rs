//! The paths that make up a course.

/// The folders and files of a course, relative to its root. Sample submissions are test data, and
/// are not listed.
pub(crate) const PARTS: &[&str] = &[
    "Cargo.toml",
    "Cargo.lock",
    "exercises",
    "reference",
    "rubrics",
    "templates",
    "grader/runner",
    "grader/judge",
];

/// Returns whether a file or folder with this name is left out of a course.
pub fn is_ignored(name: &str) -> bool {
    name == "target" || name.starts_with('.')
}
