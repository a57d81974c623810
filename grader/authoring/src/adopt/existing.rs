//! Decides whether an exercise can be added to an existing course without changing any mark in it.

use std::collections::BTreeMap;
use std::path::Path;

use super::AdoptError;
use super::draft::Draft;
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_course::embedded::Blob;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;

/// The course that exercises are added to.
pub(super) struct Existing<'a> {
    /// `None` if the course is new.
    root: Option<&'a Path>,
    exercises: BTreeMap<ExerciseId, Exercise>,
}

impl<'a> Existing<'a> {
    /// Reads the course at `root`, which must be valid.
    pub fn read(root: Option<&'a Path>, runtimes: Blob) -> Result<Self, AdoptError> {
        let mut exercises = BTreeMap::new();
        if let Some(root) = root {
            let course = Course::read(root, runtimes)
                .map_err(|error| AdoptError::Input(error.to_string()))?;
            let catalog = Catalog::read(&course, &[])
                .map_err(|error| AdoptError::Input(error.to_string()))?;
            exercises = catalog.exercises();
        }
        Ok(Self { root, exercises })
    }

    /// Refuses a draft with the ID or the folder of an exercise, or with another version of a helper.
    pub fn admit(&self, draft: Draft) -> Result<Draft, AdoptError> {
        match self.root.and_then(|root| self.find_conflict(root, &draft)) {
            Some(reason) => Err(AdoptError::Input(reason)),
            None => Ok(draft),
        }
    }

    fn find_conflict(&self, root: &Path, draft: &Draft) -> Option<String> {
        for (id, exercise) in &self.exercises {
            if id.crate_name() == draft.name.id.crate_name() {
                return Some(format!(
                    "the course already has an exercise `{id}`, which stays as it is; to add another, rename its package"
                ));
            }
            let folder = exercise.folder.as_deref().unwrap_or(id.as_str());
            if Path::new(&draft.label).ends_with(folder) {
                return Some(format!(
                    "work in `{folder}` is graded as the course's `{id}`; if this is another exercise, rename its \
                     folder, or write a longer `folder` in exercises/{id}/exercise.toml"
                ));
            }
        }
        let mut present = draft
            .helpers
            .iter()
            .filter(|name| root.join("crates").join(name).exists());
        present.find_map(|name| {
            let prefix = format!("crates/{name}/");
            let mut files = draft.copies.iter().filter(|(path, _)| path.starts_with(&prefix));
            let (path, _) = files.find(|(path, bytes)| !has_file(root, path, bytes))?;
            Some(format!(
                "its crate `{name}` differs from the course's in `{path}`; rename the crate, or update the course's \
                 copy, which earlier exercises use too"
            ))
        })
    }
}

/// Returns whether `root` has a file with exactly these contents.
pub fn has_file(root: &Path, path: &str, bytes: &[u8]) -> bool {
    fs_err::read(root.join(path)).is_ok_and(|found| found == bytes)
}
