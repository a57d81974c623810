//! Loads a submission into memory, within limits.
//!
//! Problems with its contents become findings and notes, never errors.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::locate::{self, Folder, Layout};
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::verdict::{Finding, FindingKind};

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
    /// Adds a note if the upload has exercises that are `unpublished`, which a handout cannot grade.
    pub fn note_unpublished(&mut self, unpublished: &[ExerciseId]) {
        let found = unpublished.iter().filter(|id| self.others.contains(id));
        let ids: Vec<_> = found.map(ExerciseId::as_str).collect();
        if ids.is_empty() {
            return;
        }
        if self.is_empty {
            // The advice to rename the folders would be wrong.
            self.notes.clear();
        }
        self.notes
            .push(msg!("note-unpublished", exercises = ids.join(", ")));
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
    read_layout(
        &locate::locate(path, &locate::sought(course), known, wanted)?,
        course,
        limits,
    )
}

/// Reads the best folder of each exercise.
fn read_layout(
    layout: &Layout,
    course: &BTreeMap<ExerciseId, Exercise>,
    limits: &LoadLimits,
) -> Result<Submission, LoadError> {
    let (mut exercises, mut folders) = (BTreeMap::new(), BTreeMap::new());
    let search = misplaced::Search::new(layout, limits);
    for (id, candidates) in &layout.exercises {
        let loaded = match candidates.as_slice() {
            [folder] => search.annotate(
                read::exercise(&folder.path, &course[id], limits)?,
                folder,
                &course[id],
            ),
            several => LoadOutcome::Malformed(vec![ambiguous(id, several)]),
        };
        exercises.insert(id.clone(), loaded);
        folders.insert(id.clone(), candidates[0].name.clone());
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

fn ambiguous(id: &ExerciseId, folders: &[Folder]) -> Finding {
    Finding {
        kind: FindingKind::Files,
        rule: "ambiguous-folder".to_owned(),
        file: String::new(),
        line: 0,
        column: 0,
        message: msg!(
            "files-ambiguous",
            exercise = id.as_str(),
            folders = locate::names(folders)
        ),
    }
}

#[cfg(test)]
mod tests;
