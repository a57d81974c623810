//! The record of the rubrics that a class's marks were computed with.
//!
//! Rubrics come from the course or from the folder of `--rubrics`. A class stores their texts, so
//! that every change is noticed, and shows the texts in `applied-rubrics/`.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};
use toml::{Table, Value};

use crate::disk::layout::APPLIED_RUBRICS;
use crate::disk::ledger::Ledger;
use crate::disk::storage;
use moulinette_course::Course;
use moulinette_model::dates;
use moulinette_model::ids::ExerciseId;
use moulinette_model::scale::Scale;

/// The rubric files of a class, by names such as `course.toml`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rubrics(BTreeMap<String, File>);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct File {
    text: String,
    /// For `course.toml`, the class's assignment and its due date in Moodle, which completes the text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    moodle_due: Option<(String, Timestamp)>,
}

impl Rubrics {
    /// Returns the class's assignment with its due date in Moodle, if `sync` has recorded one.
    pub(crate) fn moodle_due(&self) -> Option<(String, Timestamp)> {
        self.0.get("course.toml")?.moodle_due.clone()
    }

    pub(crate) fn set_moodle_due(&mut self, due: Option<(String, Timestamp)>) {
        if let Some(file) = self.0.get_mut("course.toml") {
            file.moodle_due = due;
        }
    }

    /// Returns the rubrics that the class stores after an update: the files with which `course`
    /// scores `exercises`. `self` has the rubrics from before the update.
    pub(crate) fn succeed(&self, course: &Course, exercises: &[ExerciseId]) -> Self {
        let mut names = vec!["course.toml".to_owned(), "concepts.toml".to_owned()];
        names.extend(exercises.iter().map(|id| format!("{id}.toml")));

        let mut files = BTreeMap::new();
        for name in names {
            let Some(text) = course.text(&format!("rubrics/{name}")) else {
                continue;
            };
            let moodle_due = self.0.get(&name).and_then(|file| file.moodle_due.clone());
            files.insert(
                name,
                File {
                    text: text.into_owned(),
                    moodle_due,
                },
            );
        }
        Self(files)
    }

    /// Returns the names and texts of all files.
    pub(crate) fn files(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0
            .iter()
            .map(|(name, file)| (name.as_str(), file.text.as_str()))
    }

    /// Returns the text of the file `name`, or an empty text if there is no such file.
    pub(crate) fn text(&self, name: &str) -> &str {
        self.0.get(name).map_or("", |file| &file.text)
    }

    /// Returns the `time_zone` that `course.toml` sets, or else UTC.
    pub(crate) fn time_zone(&self) -> TimeZone {
        let course: Table = self.text("course.toml").parse().unwrap_or_default();
        let name = course.get("time_zone").and_then(Value::as_str);
        name.and_then(dates::find_zone).unwrap_or(TimeZone::UTC)
    }

    /// Returns the scale that `course.toml` sets, or the default scale if it sets none.
    pub(crate) fn scale(&self) -> Scale {
        let course: Table = self.text("course.toml").parse().unwrap_or_default();
        let scale = course.get("scale").cloned();
        scale.and_then(|it| it.try_into().ok()).unwrap_or_default()
    }

    /// Puts the recorded texts into `course`, in place of its rubrics. `dir` is the class directory.
    pub(crate) fn apply_all(&self, course: &mut Course, dir: &Path) {
        course.moodle_due = self.moodle_due();
        course.has_recorded_rubrics = true;
        for (name, text) in self.files() {
            let present = course.text(&format!("rubrics/{name}")).unwrap_or_default();
            if present != text {
                course.replace_rubric(name, text, dir.join(APPLIED_RUBRICS).join(name));
            }
        }
    }

    /// Returns the names and texts of the files in `applied-rubrics/` that the instructor has
    /// edited. `dir` is the class directory.
    pub(crate) fn read_edits(&self, dir: &Path) -> io::Result<Vec<(&str, String)>> {
        let ledger = Ledger::read(dir);

        let mut edits = Vec::new();
        for (name, text) in self.files() {
            let file = format!("{APPLIED_RUBRICS}/{name}");
            if let Some(bytes) = storage::read(&dir.join(&file))?
                && bytes != text.as_bytes()
                && !ledger.is_unedited(&file, &storage::digest(&bytes))
            {
                edits.push((name, String::from_utf8_lossy(&bytes).into_owned()));
            }
        }
        Ok(edits)
    }
}
