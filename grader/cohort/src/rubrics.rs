//! The rubrics that a class remembers.
//!
//! A file that differs from the course's stays in force until another replaces it. The other files
//! follow the course. The texts of both kinds are stored, so that every change is noticed.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};
use toml::{Table, Value};

use super::layout::APPLIED_RUBRICS;
use super::ledger::Ledger;
use super::storage;
use moulinette_course::Course;
use moulinette_model::ids::{CriterionId, ExerciseId};
use moulinette_model::points::Points;
use moulinette_model::scale::Scale;

/// The rubric files of a class, by names such as `course.toml`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rubrics(BTreeMap<String, File>);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct File {
    text: String,
    /// The digest of the course's file when this one replaced it. Absent if it follows the course.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    replaces: Option<String>,
}

impl Rubrics {
    /// Returns the rubrics with which `course` scores `exercises`, as the successors of these.
    pub(super) fn succeed(&self, course: &Course, exercises: &[ExerciseId]) -> Self {
        let mut names = vec!["course.toml".to_owned(), "concepts.toml".to_owned()];
        names.extend(exercises.iter().map(|id| format!("{id}.toml")));

        let mut files = BTreeMap::new();
        for name in names {
            let Some(text) = course.text(&format!("rubrics/{name}")) else {
                continue;
            };
            let replaces = self.replaced_digest(&name, &text, &course.original_rubric(&name));
            files.insert(
                name,
                File {
                    text: text.into_owned(),
                    replaces,
                },
            );
        }
        Self(files)
    }

    /// Returns the [`File::replaces`] of the file `name` when it has `text` and the course has
    /// `original`.
    fn replaced_digest(&self, name: &str, text: &str, original: &str) -> Option<String> {
        if text == original {
            return None;
        }

        // An unchanged file keeps its digest, so that later changes to the course's show.
        if let Some(earlier) = self.0.get(name)
            && earlier.text == text
            && let Some(digest) = &earlier.replaces
        {
            return Some(digest.clone());
        }
        Some(storage::digest(original.as_bytes()))
    }

    /// Returns the names and texts of all files.
    pub(super) fn files(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0
            .iter()
            .map(|(name, file)| (name.as_str(), file.text.as_str()))
    }

    /// Returns the text of a file, which is empty if there is none.
    pub(super) fn text(&self, name: &str) -> &str {
        self.0.get(name).map_or("", |file| &file.text)
    }

    /// Returns the `points` that are written for a criterion.
    pub(super) fn points(&self, exercise: &ExerciseId, criterion: &CriterionId) -> Option<Points> {
        let file = format!("{exercise}.toml");
        let table = self.find_table(&file, "criterion", "id", &criterion.to_string())?;
        table.get("points")?.clone().try_into().ok()
    }

    /// Returns the scale that `course.toml` sets, or else the default.
    pub(super) fn scale(&self) -> Scale {
        let course: Table = self.text("course.toml").parse().unwrap_or_default();
        let scale = course.get("scale").cloned();
        scale.and_then(|it| it.try_into().ok()).unwrap_or_default()
    }

    /// Finds the table of `array` in `file` whose `key` has this `value`.
    fn find_table(&self, file: &str, array: &str, key: &str, value: &str) -> Option<Value> {
        let contents: Table = self.text(file).parse().ok()?;
        let mut tables = contents.get(array)?.as_array()?.iter();
        let found = tables.find(|table| table.get(key).and_then(Value::as_str) == Some(value));
        found.cloned()
    }

    /// Puts the class's own files into `course`, except where it has a replacement already.
    /// `dir` is the class directory.
    pub fn apply_own(&self, course: &mut Course, dir: &Path) {
        for (name, file) in &self.0 {
            if file.replaces.is_some() {
                course.offer_rubric(name, &file.text, dir.join(APPLIED_RUBRICS).join(name));
            }
        }
    }

    /// Like [`Self::apply_own`], but also for files that the course has changed since.
    pub(super) fn apply_all(&self, course: &mut Course, dir: &Path) {
        for (name, text) in self.files() {
            if course.original_rubric(name) != text {
                course.offer_rubric(name, text, dir.join(APPLIED_RUBRICS).join(name));
            }
        }
    }

    /// Names the class's own files whose counterpart in `course` has changed, to no effect.
    pub(super) fn outdated(&self, course: &Course) -> Vec<&str> {
        let mut names = Vec::new();
        for (name, file) in &self.0 {
            if let Some(replaced) = &file.replaces
                && *replaced != storage::digest(course.original_rubric(name).as_bytes())
            {
                names.push(name.as_str());
            }
        }
        names
    }

    /// Returns the names and texts of the files in `applied-rubrics/` that the instructor has
    /// edited. `dir` is the class directory.
    pub(super) fn read_edits(&self, dir: &Path) -> io::Result<Vec<(&str, String)>> {
        let ledger = Ledger::read(dir);

        let mut edits = Vec::new();
        for (name, text) in self.files() {
            let file = format!("{APPLIED_RUBRICS}/{name}");
            if let Some(bytes) = storage::read(&dir.join(&file))?
                && bytes != text.as_bytes()
                && !ledger.is_ours(&file, &storage::digest(&bytes))
            {
                edits.push((name, String::from_utf8_lossy(&bytes).into_owned()));
            }
        }
        Ok(edits)
    }
}
