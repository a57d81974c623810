//! The rubrics that a class remembers.
//!
//! A file that differs from the course's stays in force until another replaces it. The other files
//! follow the course. The texts of both kinds are stored, so that every change is noticed.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::ledger::Ledger;
use super::{Class, storage};
use moulinette_course::Course;
use moulinette_model::ids::ExerciseId;

/// The folder with a copy of the rubrics, relative to the class directory.
pub(super) const APPLIED_RUBRICS: &str = "applied-rubrics";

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
        let stems = ["course", "concepts"].into_iter();
        let names = stems.chain(exercises.iter().map(ExerciseId::as_str));
        let file = |name: String| {
            let text = course.text(&format!("rubrics/{name}"))?.into_owned();
            let original = course.original_rubric(&name);
            let replaces = (original != text).then(|| {
                let unchanged = self.0.get(&name).filter(|file| file.text == text);
                let earlier = unchanged.and_then(|file| file.replaces.clone());
                earlier.unwrap_or_else(|| storage::digest(original.as_bytes()))
            });
            Some((name, File { text, replaces }))
        };
        Self(
            names
                .map(|stem| format!("{stem}.toml"))
                .filter_map(file)
                .collect(),
        )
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

    /// Puts the class's own files into `course`, except where it has a replacement already.
    /// `dir` is the class directory.
    pub fn apply_own(&self, course: &mut Course, dir: &Path) {
        for (name, file) in self.0.iter().filter(|(_, file)| file.replaces.is_some()) {
            course.offer_rubric(name, &file.text, dir.join(APPLIED_RUBRICS).join(name));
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
        let is_outdated = |name: &str, file: &File| {
            let differs = |digest: &String| {
                *digest != storage::digest(course.original_rubric(name).as_bytes())
            };
            file.replaces.as_ref().is_some_and(differs)
        };
        let files = self.0.iter().filter(|(name, file)| is_outdated(name, file));
        files.map(|(name, _)| name.as_str()).collect()
    }
}

impl Class {
    /// Returns the names and texts of the files in `applied-rubrics/` that the instructor has edited.
    pub(super) fn edited_rubrics(&self) -> io::Result<Vec<(&str, String)>> {
        let (ledger, mut edited) = (Ledger::read(&self.dir), Vec::new());
        for (name, text) in self.manifest.rubrics.files() {
            let file = format!("{APPLIED_RUBRICS}/{name}");
            if let Some(bytes) = storage::read(&self.dir.join(&file))?
                && bytes != text.as_bytes()
                && !ledger.is_ours(&file, &storage::digest(&bytes))
            {
                edited.push((name, String::from_utf8_lossy(&bytes).into_owned()));
            }
        }
        Ok(edited)
    }
}
