//! Recognises the folders that `rubric export` writes, and the edits in them.

use std::fs;
use std::path::{Path, PathBuf};

use super::Course;

/// The schema of `course.toml`, which marks a folder of exported rubrics.
pub const COURSE_SCHEMA: &str = "course.schema.json";

/// The size in bytes above which a file is taken for an edit without being read.
const MAX_BYTES: u64 = 1 << 20;

/// Returns whether `rubric export` wrote `folder`, or whether it is a copy of a course's `rubrics`.
pub fn is_in(folder: &Path) -> bool {
    folder.join(COURSE_SCHEMA).is_file() || folder.ends_with("rubrics")
}

/// Returns a file in `folder` that has the name of a rubric of `course`, but other settings or
/// invalid TOML. Comments and layout do not count.
pub fn find_edit(folder: &Path, course: &Course) -> Option<PathBuf> {
    for name in course.entries("rubrics") {
        let path = folder.join(&name);
        if !name.ends_with(".toml") || !path.is_file() {
            continue;
        }

        let original = course.text(&format!("rubrics/{name}")).unwrap_or_default();
        if read_settings(&path) != original.parse().ok() {
            return Some(path);
        }
    }
    None
}

fn read_settings(path: &Path) -> Option<toml::Table> {
    if path.metadata().ok()?.len() > MAX_BYTES {
        return None;
    }
    fs::read_to_string(path).ok()?.parse().ok()
}
