//! The file `adopted.lock`, which says what each adoption made of the instructor's crates.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use serde::{Deserialize, Serialize};
use toml::Table;

use super::merge::{self, Merged};
use super::{AdoptError, read_file, settings};
use crate::written;
use moulinette_model::ids::ExerciseId;

/// The path of the record in a course.
pub const RECORD: &str = "adopted.lock";

const HEADER: &str =
    "# `moulinette new course` tells your edits from its own files by this record. Commit it.\n";

/// The files as they were adopted, before any edit of the instructor.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Record {
    /// The digest of each file, by path in the course.
    pub files: BTreeMap<String, String>,
    /// The contents of each exercise.toml.
    pub settings: BTreeMap<ExerciseId, Table>,
}

impl Record {
    /// Reads the record of the course at `root`. A course of version 1.0.0 has none.
    pub fn read(root: &Path) -> Result<Self, AdoptError> {
        let bytes = read_file(root, RECORD)?.unwrap_or_default();
        let mut record: Self = toml::from_slice(&bytes).map_err(|error| {
            let path = root.join(RECORD);
            AdoptError::Input(format!(
                "`{}` is damaged; restore or delete it\n{error}",
                path.display()
            ))
        })?;

        // A folder that was deleted as a whole is adopted afresh.
        record.files.retain(|path, _| {
            let place = merge::folder_of(path).unwrap_or(path);
            written::is_inside(path) && root.join(place).exists()
        });
        Ok(record)
    }

    /// Returns the recorded paths in `folders`, which are such as `reference/ID`.
    pub fn paths_in<'a>(
        &'a self,
        folders: &'a BTreeSet<String>,
    ) -> impl Iterator<Item = &'a String> {
        let is_in_folders =
            |path: &&String| merge::folder_of(path).is_some_and(|folder| folders.contains(folder));
        self.files.keys().filter(is_in_folders)
    }

    /// Replaces the entries of an exercise and of its path crates.
    pub fn insert(&mut self, id: &ExerciseId, merged: &Merged) -> Result<(), AdoptError> {
        let folders = merge::folders(&merged.adopted);
        let outdated: Vec<String> = self.paths_in(&folders).cloned().collect();
        for path in outdated {
            self.files.remove(&path);
        }

        for (path, bytes) in &merged.adopted {
            self.files.insert(path.clone(), written::digest(bytes));
            if *path == merge::settings_path(id) {
                self.settings.insert(id.clone(), settings::parse(bytes)?);
            }
        }
        Ok(())
    }

    /// Returns the text of the file.
    pub fn to_toml(&self) -> String {
        HEADER.to_owned() + &toml::to_string(self).expect("a record is plain data")
    }
}
