//! Loads a submission into memory, within limits.
//!
//! Problems with its contents become findings and notes, never errors.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::locate::{self, Folder, Layout};
use super::sources::note;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::verdict::Finding;

mod file;
mod misplaced;
mod read;
mod versions;

pub use super::locate::LoadError;
pub use super::sources::Sources;
pub use read::{LoadLimits, LoadOutcome};
pub use versions::{Version, Versions, read_versions};

/// The exercises that one student submitted.
#[derive(Debug, Clone, Default, serde::Serialize, serde::Deserialize)]
pub struct Submission {
    /// The files of each exercise that was found.
    pub exercises: BTreeMap<ExerciseId, LoadOutcome>,
    /// The folder of each exercise within the upload; empty if the upload is the exercise itself.
    pub folders: BTreeMap<ExerciseId, String>,
    /// Whether the upload contains no exercise at all, selected or not. `notes` gives the reason.
    pub is_empty: bool,
    /// Whether the upload is a folder named after its only exercise, so that no others are expected.
    pub is_single_exercise: bool,
    /// Messages about folders that were chosen and archives that could not be extracted.
    pub notes: Vec<Message>,
    /// Folders that contain no exercise.
    pub ignored: Vec<String>,
    /// Known exercises that were found but not read.
    #[serde(skip)]
    pub others: BTreeSet<ExerciseId>,
}

impl Submission {
    /// Adds a note if the upload has exercises that are `unpublished`, which a handout cannot
    /// grade.
    pub fn note_unpublished(&mut self, unpublished: &[ExerciseId]) {
        let uploaded: Vec<&str> = unpublished
            .iter()
            .filter(|id| self.others.contains(id))
            .map(ExerciseId::as_str)
            .collect();
        if uploaded.is_empty() {
            return;
        }

        if self.is_empty {
            // The advice to rename the folders would be wrong.
            self.notes.clear();
        }
        let message = msg!("note-unpublished", exercises = uploaded.join(", "));
        self.notes.push(message);
    }
}

/// Reads the submission at `path`: a folder or an archive with one or more exercises.
///
/// `wanted` selects exercises of `course`; an empty slice selects all of them. `known` may name
/// further exercises, whose folders are recognised but not read.
///
/// # Errors
///
/// Fails if the host cannot read `path` or a file in it, or cannot store extracted files.
pub fn read(
    path: &Path,
    course: &BTreeMap<ExerciseId, Exercise>,
    known: &[ExerciseId],
    wanted: &[ExerciseId],
    limits: &LoadLimits,
) -> Result<Submission, LoadError> {
    let layout = locate::locate(path, &locate::sought(course), known, wanted)?;
    read_layout(&layout, course, limits)
}

/// Reads the best folder of each exercise. An exercise with several equally good ones is malformed.
fn read_layout(
    layout: &Layout,
    course: &BTreeMap<ExerciseId, Exercise>,
    limits: &LoadLimits,
) -> Result<Submission, LoadError> {
    // This search adds a finding for each file that was not graded but may hold the work.
    let misplaced = misplaced::Search::new(layout, limits);

    let mut exercises = BTreeMap::new();
    let mut folders = BTreeMap::new();
    for (id, best_folders) in &layout.exercises {
        let outcome = match best_folders.as_slice() {
            [folder] => {
                let outcome = read::exercise(&folder.path, &course[id], limits)?;
                misplaced.annotate(outcome, folder, &course[id])
            }
            tied => LoadOutcome::Malformed(vec![report_tie(id, tied)]),
        };
        exercises.insert(id.clone(), outcome);
        folders.insert(id.clone(), best_folders[0].name.clone());
    }

    Ok(Submission {
        exercises,
        folders,
        ignored: layout.ignored.clone(),
        others: layout.others.clone(),
        notes: layout.notes.clone(),
        is_empty: layout.is_empty,
        is_single_exercise: layout.is_single_exercise,
    })
}

/// Returns the finding that any of `folders` could hold the exercise.
fn report_tie(id: &ExerciseId, folders: &[Folder]) -> Finding {
    let message = msg!(
        "files-ambiguous",
        exercise = id.as_str(),
        folders = locate::names(folders)
    );
    note("ambiguous-folder", "", message)
}

#[cfg(test)]
mod tests;
