//! Turns a submission of one Rust file into a folder, which is then read like any other upload.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};

use crate::completion::is_outside_build;
use crate::locate::LoadError;
use crate::sources::file_name;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;

/// Copies `file` into a new folder in `parent`, and returns that folder. The folder has the file's
/// name, which may give the exercise if none of `course` is `wanted`.
///
/// If the exercise has only one source file, the copy gets the name of that source file.
pub(super) fn copy_into_folder(
    file: &Path,
    parent: &Path,
    course: &BTreeMap<ExerciseId, Exercise>,
    wanted: &[ExerciseId],
) -> Result<PathBuf, LoadError> {
    let contents = fs::read(file).map_err(|source| LoadError::Unreadable {
        path: file.to_owned(),
        source,
    })?;

    let own_name = file.file_name().unwrap_or_default();
    let name = match find_exercise(file, course, wanted) {
        Some(exercise) if has_one_source(exercise) => OsStr::new(file_name(&exercise.entry)),
        _ => own_name,
    };

    let folder = parent.join(own_name);
    fs::create_dir(&folder).map_err(LoadError::Extract)?;
    fs::write(folder.join(name), contents).map_err(LoadError::Extract)?;
    Ok(folder)
}

/// Returns the only `wanted` exercise, or else the exercise that `file` is named after.
fn find_exercise<'c>(
    file: &Path,
    course: &'c BTreeMap<ExerciseId, Exercise>,
    wanted: &[ExerciseId],
) -> Option<&'c Exercise> {
    if let [only] = wanted {
        return course.get(only);
    }

    let stem = file.file_stem()?.to_str()?;
    let id = ExerciseId::from_folder(stem).or_else(|| stem.parse().ok())?;
    course.get(&id)
}

fn has_one_source(exercise: &Exercise) -> bool {
    let is_source = |path: &&String| path.ends_with(".rs") && !is_outside_build(path, exercise);
    exercise.starter.files.keys().filter(is_source).count() <= 1
}
