//! Adds the starter's files to an upload that has only the student's own.

use super::modules::parent;
use super::sources::Sources;
use super::student_manifest;
use moulinette_course::module_tree::other_module_file;
use moulinette_model::exercise::Exercise;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::starter::Starter;
use moulinette_model::text::list_first;

/// The entries at the top of a crate that its library and its programs are not built from.
const OUTSIDE_BUILD: [&str; 5] = ["Cargo.lock", "benches", "build.rs", "examples", "tests"];

/// The most uploaded files that a note names.
const MAX_UPLOADED: usize = 30;
/// The most files of the starter that a note names.
const MAX_FROM_STARTER: usize = 8;

impl Sources {
    /// Returns whether these are only some files of a crate, which the starter completes.
    pub fn is_partial(&self) -> bool {
        !self.uploaded_as.is_empty()
    }

    /// Adds the files of `starter` that a partial upload lacks. A whole crate stays as it is.
    pub fn complete(&mut self, starter: &Starter) {
        for path in self.lacking(starter) {
            let bytes = &starter.files[path];
            let text = || String::from_utf8_lossy(bytes).replace("\r\n", "\n");
            if path == student_manifest::FILE {
                self.manifest = Some(text());
                self.workspace.clone_from(&starter.workspace);
            } else if path.ends_with(".rs") {
                self.files.insert(path.to_owned(), text());
            } else {
                self.assets.insert(path.to_owned(), bytes.clone());
            }
        }
    }

    /// Returns the note that says which files come from where, if these sources are partial.
    pub fn describe_completion(&self, exercise: &Exercise) -> Option<Message> {
        if !self.is_partial() {
            return None;
        }

        let mut uploaded = Vec::new();
        for (path, name) in &self.uploaded_as {
            uploaded.push(if name == path {
                format!("`{path}`")
            } else {
                format!("`{name}` -> `{path}`")
            });
        }

        // The files beside the student's come first, because one of those may have been forgotten.
        let mut lacking = self.lacking(&exercise.starter);
        lacking.sort_by_key(|path| {
            let folder = parent(path);
            let mut uploads = self.uploaded_as.keys();
            !uploads.any(|other| parent(other) == folder)
        });
        let mut from_starter = Vec::new();
        for path in lacking {
            if path.ends_with(".rs") || path == student_manifest::FILE || path.starts_with("src/") {
                from_starter.push(format!("`{path}`"));
            }
        }
        if from_starter.is_empty() {
            from_starter.push("-".to_owned());
        }

        Some(msg!(
            "note-completed",
            exercise = exercise.id.as_str(),
            uploaded = list_first(uploaded, MAX_UPLOADED),
            starter = list_first(from_starter, MAX_FROM_STARTER)
        ))
    }

    /// Returns the files of `starter` that the upload has in no form, not even an unreadable one.
    fn lacking<'s>(&self, starter: &'s Starter) -> Vec<&'s str> {
        if !self.is_partial() {
            return Vec::new();
        }

        let is_uploaded =
            |path: &str| self.uploaded_as.contains_key(path) || self.skipped.contains_key(path);
        let mut paths: Vec<&str> = starter.files.keys().map(String::as_str).collect();
        paths.retain(|path| {
            let is_moved = other_module_file(path).is_some_and(|other| is_uploaded(&other));
            !is_outside_build(path) && !is_uploaded(path) && !is_moved
        });
        paths
    }
}

/// Returns whether `path` is a test, an example or another file that no graded crate consists of.
pub(crate) fn is_outside_build(path: &str) -> bool {
    OUTSIDE_BUILD.contains(&path.split('/').next().unwrap_or(path))
}
