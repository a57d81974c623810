//! The files of an upload as people read them: the graded sources, and all other text.

use std::collections::{BTreeMap, BTreeSet};

use super::judgement::NO_UPLOAD;
use super::{Class, CohortError, Upload};
use moulinette_model::ids::ExerciseId;
use moulinette_submission::load::{LoadOutcome, Submission};

/// Texts by path.
pub(super) type Texts = BTreeMap<String, String>;

/// The files that bear on one exercise. Paths are relative to its folder, and those of files that
/// belong to no exercise start with `../`.
#[derive(Debug, Default)]
pub(super) struct Files {
    pub texts: Texts,
    /// The paths of the texts that the compiler was given.
    pub graded: BTreeSet<String>,
    /// The reason why each other file is not kept.
    pub left_out: BTreeMap<String, String>,
}

/// Returns a name for the present contents of `upload`: its key, and that of its other files.
pub(super) fn version(upload: Option<&Upload>) -> String {
    match upload {
        Some(upload) if !upload.other_files.is_empty() => {
            format!("{}+{}", upload.key, upload.other_files)
        }
        Some(upload) if !upload.key.is_empty() => upload.key.clone(),
        _ => NO_UPLOAD.to_owned(),
    }
}

/// Returns the two keys in a [`version`].
pub(super) fn keys(version: &str) -> (&str, &str) {
    version.split_once('+').unwrap_or((version, ""))
}

impl Class {
    /// Reads the files of this [`version`] of an upload, for each exercise of the class.
    pub(super) fn files(&self, version: &str) -> Result<BTreeMap<ExerciseId, Files>, CohortError> {
        let (key, other_key) = keys(version);
        let mut submission = match key {
            NO_UPLOAD => Submission::default(),
            _ => self.submission(key)?,
        };
        let mut other = self.other_files(other_key)?;

        let mut by_exercise = BTreeMap::new();
        for id in self.exercises() {
            let own = other.exercises.remove(&id).unwrap_or_default();
            let mut files = Files {
                texts: own.texts,
                graded: BTreeSet::new(),
                left_out: own.left_out,
            };

            if let Some(LoadOutcome::Received(sources)) = submission.exercises.remove(&id) {
                files.graded.extend(sources.files.keys().cloned());
                files.texts.extend(sources.files);
                if let Some(manifest) = sources.manifest {
                    files
                        .texts
                        .entry("Cargo.toml".to_owned())
                        .or_insert(manifest);
                }
            }
            if other_key.is_empty() && key != NO_UPLOAD {
                let reason = "only the graded files were stored; grade its download again";
                files.left_out.insert("...".to_owned(), reason.to_owned());
            }

            for (path, text) in &other.outside.texts {
                files.texts.insert(format!("../{path}"), text.clone());
            }
            for (path, reason) in &other.outside.left_out {
                files.left_out.insert(format!("../{path}"), reason.clone());
            }
            by_exercise.insert(id, files);
        }
        Ok(by_exercise)
    }
}
