//! Passes over an untouched starter if the upload has the student's work in an archive.

use std::collections::BTreeMap;

use super::versions::MAX_VERSIONS;
use super::{LoadError, LoadLimits, LoadOutcome, read, remove_folder_notes};
use crate::locate::{self, Layout};
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;

/// Takes the untouched starters of an exercise out of `layout`, if an archive has work on that
/// exercise.
pub(super) fn prefer_packed_work(
    layout: &mut Layout,
    course: &BTreeMap<ExerciseId, Exercise>,
    limits: &LoadLimits,
) -> Result<(), LoadError> {
    for (id, copies) in layout.copies.clone() {
        if !(2..=MAX_VERSIONS).contains(&copies.len()) {
            continue;
        }

        let exercise = &course[&id];
        let mut starters = Vec::new();
        let mut has_packed_work = false;
        for folder in copies.iter().filter(|it| !locate::is_spare_copy(&it.name)) {
            match read::exercise(&folder.path, exercise, limits)? {
                LoadOutcome::Received(sources) if sources.is_starter(exercise) => {
                    starters.push(folder.name.as_str());
                }
                LoadOutcome::Received(_) => has_packed_work |= folder.archived,
                LoadOutcome::Malformed(_) => {}
            }
        }

        if has_packed_work && !starters.is_empty() {
            remove_folder_notes(&mut layout.notes, &id);
            layout.choose_without(&id, &starters);
        }
    }
    Ok(())
}
