//! Adds the starter's files to an upload that has only the student's own.

use super::modules::parent;
use super::sources::Sources;
use super::student_manifest;
use moulinette_course::Course;
use moulinette_course::rust::module_files::other_module_file;
use moulinette_model::exercise::Exercise;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::text::list_first;

/// The files and folders at the top of a Cargo package that are not part of its library or its
/// programs.
const OUTSIDE_BUILD: [&str; 5] = ["Cargo.lock", "benches", "build.rs", "examples", "tests"];

/// The maximum number of uploaded files that a note names.
const MAX_UPLOADED: usize = 30;
/// The maximum number of the starter's files that a note names.
const MAX_FROM_STARTER: usize = 8;

impl Sources {
    /// Returns whether the student uploaded only some files of the crate, so that the starter must
    /// supply the others.
    pub fn is_partial(&self) -> bool {
        !self.uploaded_as.is_empty()
    }

    /// Adds the files of the starter that a partial upload lacks. A whole crate stays as it is.
    pub fn complete(&mut self, exercise: &Exercise) {
        let starter = &exercise.starter;
        let lacking = self.lacking(exercise).into_iter();
        self.add(
            lacking.map(|path| (path, &starter.files[path][..])),
            starter.workspace.as_deref(),
        );
    }

    /// Returns the library in a `folder` of the `course` in the form of a submission.
    pub fn of_path_crate(course: &Course, folder: &str) -> Self {
        let files = course
            .below(folder)
            .map(|(path, bytes)| (&path[folder.len() + 1..], bytes));
        Self::of_library(files, course.text(student_manifest::FILE).as_deref())
    }

    /// Returns the starter of `exercise` in the form of a submission.
    pub(crate) fn of_starter(exercise: &Exercise) -> Self {
        let starter = &exercise.starter;
        let files = starter
            .files
            .iter()
            .map(|(path, bytes)| (path.as_str(), &bytes[..]));
        Self::of_library(files, starter.workspace.as_deref())
    }

    /// Returns the `files` of a library of the course, by path in its crate, in the form of a
    /// submission. `workspace` is the manifest from which the library may inherit.
    fn of_library<'f>(
        files: impl Iterator<Item = (&'f str, &'f [u8])>,
        workspace: Option<&str>,
    ) -> Self {
        let is_needed =
            |path: &str| !OUTSIDE_BUILD.contains(&path.split('/').next().unwrap_or(path));
        let mut sources = Self::default();
        sources.add(files.filter(|(path, _)| is_needed(path)), workspace);
        sources
    }

    fn add<'f>(
        &mut self,
        files: impl Iterator<Item = (&'f str, &'f [u8])>,
        workspace: Option<&str>,
    ) {
        for (path, bytes) in files {
            let text = || String::from_utf8_lossy(bytes).replace("\r\n", "\n");
            if path == student_manifest::FILE {
                self.manifest = Some(text());
                self.workspace = workspace
                    .filter(|_| text().contains("workspace"))
                    .map(str::to_owned);
            } else if path.ends_with(".rs") {
                self.files.insert(path.to_owned(), text());
            } else {
                self.assets.insert(path.to_owned(), bytes.to_vec());
            }
        }
    }

    /// Returns the note that tells the student which files were uploaded and which files come from
    /// the starter. Returns `None` if the upload is a whole crate.
    pub fn describe_completion(&self, exercise: &Exercise) -> Option<Message> {
        if !self.is_partial() {
            return None;
        }

        let from_starter = self.list_supplied_files(exercise);
        Some(msg!(
            "note-completed",
            exercise = exercise.id.as_str(),
            uploaded = list_first(self.list_uploaded_files(), MAX_UPLOADED),
            starter = list_first(from_starter, MAX_FROM_STARTER)
        ))
    }

    /// Returns the quoted name of each uploaded file, followed by the file's path in the crate if
    /// the two differ.
    fn list_uploaded_files(&self) -> Vec<String> {
        let mut uploaded = Vec::new();
        for (path, name) in &self.uploaded_as {
            if name == path {
                uploaded.push(format!("`{path}`"));
            } else {
                uploaded.push(format!("`{name}` -> `{path}`"));
            }
        }
        uploaded
    }

    /// Returns the paths, in backticks, of the source files that the starter supplies for a partial
    /// upload. If there are no such files, the list consists of a dash.
    fn list_supplied_files(&self, exercise: &Exercise) -> Vec<String> {
        // The files in the same folder as an uploaded file come first, because the student may have
        // forgotten to upload one of them.
        let is_beside_upload = |path: &str| {
            let mut uploaded = self.uploaded_as.keys();
            uploaded.any(|other| parent(other) == parent(path))
        };
        let mut paths = self.lacking(exercise);
        paths.sort_by_key(|path| !is_beside_upload(path));

        let mut supplied = Vec::new();
        for path in paths {
            if path.ends_with(".rs") || path == student_manifest::FILE || path.starts_with("src/") {
                supplied.push(format!("`{path}`"));
            }
        }
        if supplied.is_empty() {
            supplied.push("-".to_owned());
        }
        supplied
    }

    /// Returns the paths of the files that the starter must supply for a partial upload.
    ///
    /// A file that the student uploaded is never supplied, even if the upload is unreadable or has
    /// the module in its other form (`list/mod.rs` for `list.rs`).
    fn lacking<'s>(&self, exercise: &'s Exercise) -> Vec<&'s str> {
        let starter = &exercise.starter;
        if !self.is_partial() {
            return Vec::new();
        }

        let is_uploaded =
            |path: &str| self.uploaded_as.contains_key(path) || self.skipped.contains_key(path);
        let mut paths: Vec<&str> = starter.files.keys().map(String::as_str).collect();
        paths.retain(|path| {
            let is_moved = other_module_file(path).is_some_and(|other| is_uploaded(&other));
            !is_outside_build(path, exercise) && !is_uploaded(path) && !is_moved
        });
        paths
    }
}

/// Returns whether the file at `path` lies outside the code that students write for `exercise`, as
/// examples and most tests do.
pub(crate) fn is_outside_build(path: &str, exercise: &Exercise) -> bool {
    let top_level = path.split('/').next().unwrap_or(path);
    let is_work = exercise.tests.work_files.iter().any(|file| file == path);
    OUTSIDE_BUILD.contains(&top_level) && !is_work
}
