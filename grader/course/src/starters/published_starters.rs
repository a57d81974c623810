//! The file `starters.lock`, which keeps the versions of a starter that students may have begun
//! with.
//!
//! Lints do not charge for the code of any of these versions, so a correction of the starter costs
//! nobody points.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::Course;
use crate::diagnostic::{Diagnostic, Location};
use moulinette_model::ids::ExerciseId;

const HEADER: &str =
    "# Lints do not charge for the code of these starters. Keep this file under version control.
# Remove a starter only if no student has had it.

";

/// The text of the manifest and of each Rust file of a starter, by path in the crate.
pub type Files = BTreeMap<String, String>;

#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Lock {
    #[serde(default)]
    starter: Vec<Version>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Version {
    /// Whether the version was published by `init` or `handout`. A version that was only adopted
    /// may never have been shown to students, so no handout has it.
    is_public: bool,
    files: Files,
}

/// Returns the path of the file in the course.
pub fn path(id: &ExerciseId) -> String {
    format!("exercises/{id}/starters.lock")
}

/// Returns whether a version includes the starter's file at `path`.
pub fn is_recorded(path: &str) -> bool {
    path == "Cargo.toml" || path.ends_with(".rs")
}

/// Returns the recorded versions of the starter of the exercise `id`, except the current version.
pub fn earlier(course: &Course, id: &ExerciseId) -> Vec<Files> {
    let versions = read_earlier(course, id).starter.into_iter();
    versions.map(|version| version.files).collect()
}

/// Returns the text of the file with the current starter added, or `None` if there is nothing to
/// add. `is_public` says whether students are getting this starter now.
pub fn with_current(course: &Course, id: &ExerciseId, is_public: bool) -> Option<String> {
    let mut lock = read(course, id).ok()?;
    let files = current(course, id);

    // A version that was only adopted must be recorded again when it is first published.
    let is_known = |it: &Version| it.files == files && (it.is_public || !is_public);
    if files.is_empty() || lock.starter.iter().any(is_known) {
        return None;
    }

    // Replace that earlier record, so that the file has each version once.
    lock.starter.retain(|version| version.files != files);
    lock.starter.push(Version { is_public, files });
    Some(lock.to_toml())
}

/// Returns the text of the file for a handout, or `None` if no earlier version is public.
pub fn for_handout(course: &Course, id: &ExerciseId) -> Option<String> {
    let mut lock = read_earlier(course, id);
    lock.starter.retain(|version| version.is_public);
    (!lock.starter.is_empty()).then(|| lock.to_toml())
}

/// Reads the file of the exercise `id`, which may be missing.
pub(crate) fn read(course: &Course, id: &ExerciseId) -> Result<Lock, Diagnostic> {
    let path = path(id);
    let text = course.text(&path).unwrap_or_default();
    toml::from_str(&text).map_err(|error| Diagnostic {
        file: course.label(&path),
        location: error.span().map(|span| Location::of(&text, span)),
        message: error.message().to_owned(),
        remedy: "restore the file from version control".to_owned(),
    })
}

/// Reads the file without the current version. Reading the catalog has reported an invalid file.
fn read_earlier(course: &Course, id: &ExerciseId) -> Lock {
    let mut lock = read(course, id).unwrap_or_default();
    let files = current(course, id);
    lock.starter.retain(|version| version.files != files);
    lock
}

/// Returns the recorded kinds of file of the starter in `templates/`.
fn current(course: &Course, id: &ExerciseId) -> Files {
    let folder = format!("templates/{id}/");
    let mut files = Files::new();
    for (path, bytes) in course.below(&folder) {
        let path = &path[folder.len()..];
        if is_recorded(path) {
            // A checkout with other line endings must not count as another version.
            let text = String::from_utf8_lossy(bytes).replace("\r\n", "\n");
            files.insert(path.to_owned(), text);
        }
    }
    files
}

impl Lock {
    fn to_toml(&self) -> String {
        let versions = toml::to_string(self).expect("the versions are plain data");
        format!("{HEADER}{versions}")
    }
}
