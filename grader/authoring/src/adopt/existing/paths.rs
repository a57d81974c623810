//! The paths of an exercise's files in a course.

use std::collections::BTreeSet;

use crate::adopt::Files;
use moulinette_model::ids::ExerciseId;

/// Returns the first two components of a `path` in the course, such as `reference/ID` or
/// `crates/NAME`. Returns `None` for a path without such a folder, such as `rubrics/ID.toml`.
pub(super) fn folder_of(path: &str) -> Option<&str> {
    let (second_slash, _) = path.match_indices('/').nth(1)?;
    Some(&path[..second_slash])
}

/// Returns the folders, such as `reference/ID` and `crates/NAME`, that contain any of `files`.
pub(super) fn folders(files: &Files) -> BTreeSet<String> {
    let folders = files.keys().filter_map(|path| folder_of(path));
    folders.map(str::to_owned).collect()
}

pub(super) fn settings_path(id: &ExerciseId) -> String {
    format!("exercises/{id}/exercise.toml")
}

pub(super) fn statement_path(id: &ExerciseId) -> String {
    format!("exercises/{id}/statement.md")
}

pub(super) fn rubric_path(id: &ExerciseId) -> String {
    format!("rubrics/{id}.toml")
}
