//! Finds the student's work beside an untouched starter.

use std::collections::BTreeMap;

use super::versions::MAX_VERSIONS;
use super::{LoadError, LoadLimits, LoadOutcome, Submission, read, remove_folder_notes};
use crate::locate::{self, Layout};
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;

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
        for folder in &copies {
            match read::exercise(&folder.path, exercise, limits)? {
                LoadOutcome::Received(sources) if sources.is_starter(exercise) => {
                    // A backup ranks last anyway.
                    if !locate::is_spare_copy(&folder.name) {
                        starters.push(folder.name.as_str());
                    }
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

/// Adds a note to `submission` for each exercise that is the untouched starter, although another
/// folder of `layout` has work on that exercise.
pub(super) fn note_other_work(
    submission: &mut Submission,
    layout: &Layout,
    course: &BTreeMap<ExerciseId, Exercise>,
    limits: &LoadLimits,
) -> Result<(), LoadError> {
    for (id, copies) in &layout.copies {
        let exercise = &course[id];
        let is_starter = |outcome: &LoadOutcome| match outcome {
            LoadOutcome::Received(sources) => Some(sources.is_starter(exercise)),
            LoadOutcome::Malformed(_) => None,
        };
        if copies.len() < 2 || submission.exercises.get(id).and_then(is_starter) != Some(true) {
            continue;
        }

        let mut with_work = Vec::new();
        for folder in copies.iter().take(MAX_VERSIONS) {
            if is_starter(&read::exercise(&folder.path, exercise, limits)?) == Some(false) {
                with_work.push(folder.clone());
            }
        }
        if !with_work.is_empty() {
            submission.notes.push(msg!(
                "note-work-beside-starter",
                id = id.as_str(),
                folders = locate::names(&with_work)
            ));
        }
    }
    Ok(())
}
