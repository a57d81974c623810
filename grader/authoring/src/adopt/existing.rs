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

    /// Refuses a draft with the ID or the folder of an exercise, or with another version of a
    /// helper.
    pub(crate) fn admit(&self, draft: Draft) -> Result<Draft, AdoptError> {
        let Some(root) = self.root else {
            return Ok(draft);
        };

        self.check_name(&draft)?;
        for helper in &draft.helpers {
            check_helper(root, helper, &draft)?;
        }
        Ok(draft)
    }

    /// Fails if an exercise has the draft's ID, or if work in the draft's folder would be taken for
    /// work on that exercise.
    fn check_name(&self, draft: &Draft) -> Result<(), AdoptError> {
        for (id, exercise) in &self.exercises {
            if id.crate_name() == draft.name.id.crate_name() {
                return Err(AdoptError::Input(format!(
                    "the course already has an exercise `{id}`, which stays as it is; to add another, rename its package"
                )));
            }

            let folder = exercise.folder.as_deref().unwrap_or(id.as_str());
            if Path::new(&draft.label).ends_with(folder) {
                return Err(AdoptError::Input(format!(
                    "work in `{folder}` is graded as the course's `{id}`; if this is another exercise, rename its \
                     folder, or write a longer `folder` in exercises/{id}/exercise.toml"
                )));
            }
        }
        Ok(())
    }
}

/// Fails if the course at `root` has a helper crate `name` that differs from the draft's copy.
fn check_helper(root: &Path, name: &str, draft: &Draft) -> Result<(), AdoptError> {
    if !root.join("crates").join(name).exists() {
        return Ok(());
    }

    let prefix = format!("crates/{name}/");
    for (path, bytes) in &draft.copies {
        if path.starts_with(&prefix) && !has_file(root, path, bytes) {
            return Err(AdoptError::Input(format!(
                "its crate `{name}` differs from the course's in `{path}`; rename the crate, or update the course's \
                 copy, which earlier exercises use too"
            )));
        }
    }
    Ok(())
}

/// Returns whether `root` has a file with exactly these contents.
pub fn has_file(root: &Path, path: &str, bytes: &[u8]) -> bool {
    fs_err::read(root.join(path)).is_ok_and(|contents| contents == bytes)
}
