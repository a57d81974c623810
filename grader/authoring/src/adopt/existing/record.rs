//! The file `adopted.lock`, which records the files that earlier adoptions wrote.
//!
//! A file of the course that differs from its record has been edited by the instructor.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use serde::{Deserialize, Serialize};
use toml::Table;

use super::{paths, read_file, settings};
use crate::adopt::error::ExistingError;
use crate::adopt::{AdoptError, Files};
use crate::written;
use moulinette_model::ids::ExerciseId;

/// The name of the file in a course that lists the files that adoptions wrote, with their digests.
pub const RECORD: &str = "adopted.lock";

const HEADER: &str =
    "# `moulinette new course` tells your edits from its own files by this record. Commit it.\n";

/// The contents of `adopted.lock`: the files as adoption wrote them, before any edit of the
/// instructor.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Record {
    /// The digest of each file, by path in the course.
    pub(super) files: BTreeMap<String, String>,
    /// The contents of each exercise's exercise.toml, which is merged key by key.
    pub(super) settings: BTreeMap<ExerciseId, Table>,
}

impl Record {
    /// Reads `adopted.lock` of the course at `root`. If the file is missing, the result is empty.
    pub(super) fn read(root: &Path) -> Result<Self, AdoptError> {
        let bytes = read_file(root, RECORD)?.unwrap_or_default();
        let mut record: Self =
            toml::from_slice(&bytes).map_err(|error| ExistingError::DamagedRecord {
                path: root.join(RECORD),
                error: Box::new(error),
            })?;

        // Forget the files of a folder that was deleted as a whole, so that it is adopted afresh.
        record.files.retain(|path, _| {
            let place = paths::folder_of(path).unwrap_or(path);
            written::is_inside(path) && root.join(place).exists()
        });
        Ok(record)
    }

    /// Returns the paths in `adopted.lock` that are inside one of the `folders`, such as
    /// `reference/ID`.
    pub(super) fn paths_in<'a>(
        &'a self,
        folders: &'a BTreeSet<String>,
    ) -> impl Iterator<Item = &'a String> {
        let is_in_folders =
            |path: &&String| paths::folder_of(path).is_some_and(|folder| folders.contains(folder));
        self.files.keys().filter(is_in_folders)
    }

    /// Notes the digests of the `adopted` files of the exercise `id` and of its path crates, in
    /// place of the digests from an earlier adoption.
    pub(super) fn insert(&mut self, id: &ExerciseId, adopted: &Files) -> Result<(), AdoptError> {
        let folders = paths::folders(adopted);
        let outdated: Vec<String> = self.paths_in(&folders).cloned().collect();
        for path in outdated {
            self.files.remove(&path);
        }

        for (path, bytes) in adopted {
            self.files.insert(path.clone(), written::digest(bytes));
            if *path == paths::settings_path(id) {
                self.settings.insert(id.clone(), settings::parse(bytes)?);
            }
        }
        Ok(())
    }

    /// Returns the text of `adopted.lock`.
    pub(super) fn to_toml(&self) -> String {
        HEADER.to_owned() + &toml::to_string(self).expect("a record is plain data")
    }
}
