//! Loads a submission into memory, within limits.
//!
//! Problems with the submission's contents become findings and notes, never errors.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::locate::{self, Folder, Layout};
use super::sources::note;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::verdict::{Finding, MISPLACED_ENTRY, UNPLACED_FILE};

mod closed_archives;
mod digest;
mod gaps;
mod misplaced;
mod other_files;
mod partial;
mod path_crates;
mod read;
mod starters;
mod test_files;
mod versions;

pub use super::locate::{LoadError, Origin, find_students, is_about_ungraded_work, is_rust_file};
pub use super::sources::Sources;
pub use closed_archives::is_about_closed_work;
pub use digest::is_leftover;
pub use misplaced::is_untouched_starter;
pub use other_files::{FileSet, OtherFiles};
pub use read::{LoadLimits, LoadOutcome};
pub use test_files::read_test_files;
pub use versions::{Version, Versions, read_versions};

/// The exercises that one student submitted.
#[derive(Debug, Clone, Default, serde::Serialize, serde::Deserialize)]
pub struct Submission {
    /// The files of each exercise that was found.
    pub exercises: BTreeMap<ExerciseId, LoadOutcome>,
    /// The path of each exercise's folder within the upload. The path is empty if the upload is the
    /// exercise itself.
    pub folders: BTreeMap<ExerciseId, String>,
    /// Whether the upload contains no exercise at all, selected or not. `notes` gives the reason.
    pub is_empty: bool,
    /// Whether the upload is a folder named after its only exercise, so that no others are
    /// expected.
    pub is_single_exercise: bool,
    /// Messages about folders that were chosen and archives that could not be extracted.
    pub notes: Vec<Message>,
    /// The folders of the upload that contain no exercise.
    pub ignored: Vec<String>,
    /// The exercises whose folders were found but not read, because the grader knows only their
    /// IDs.
    #[serde(skip)]
    pub others: BTreeSet<ExerciseId>,
    /// The files that are not graded. Only [`read_versions`] reads them.
    #[serde(skip)]
    pub other_files: OtherFiles,
}

impl Submission {
    /// Returns whether the upload has exercises of the course, but none of those that were read.
    pub fn has_only_other_exercises(&self) -> bool {
        let mut ids = self.notes.iter().filter_map(|note| note.id.as_deref());
        let has_others = !self.is_empty || ids.any(|id| id == "note-other-exercises");
        self.exercises.is_empty() && has_others
    }

    /// Returns the note on the only code that may be the work on `exercise`, if that code was left out.
    /// It is named like a published solution, or lies beside the untouched starter.
    pub fn find_set_aside(&self, exercise: &Exercise) -> Option<&Message> {
        let is_about_folder = |note: &&Message| {
            let id = note.args.get("id");
            let is_about_exercise = id.is_some_and(|id| id.text == exercise.id.as_str());
            let is_left_out = matches!(
                note.id.as_deref(),
                Some("note-set-aside" | "note-work-beside-starter")
            );
            is_left_out && is_about_exercise
        };
        if let Some(note) = self.notes.iter().find(is_about_folder) {
            return Some(note);
        }

        let LoadOutcome::Received(sources) = self.exercises.get(&exercise.id)? else {
            return None;
        };
        if !sources.is_starter(exercise) {
            return None;
        }

        let mut findings = sources.findings.iter();
        let misplaced = findings.find(|it| [MISPLACED_ENTRY, UNPLACED_FILE].contains(&&*it.rule));
        let closed = self.notes.iter().find(|note| is_about_closed_work(note));
        misplaced.map(|finding| &finding.message).or(closed)
    }

    /// Adds a note if the upload has any of the `unpublished` exercises, which a handout cannot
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

/// Reads the submission at `path`: a folder or an archive with one or more exercises, or one Rust
/// file. Such a file counts as a folder that has only that file.
///
/// `wanted` selects exercises of `course`; an empty slice selects all of them. `known` may list the
/// IDs of further exercises, whose folders are recognised but not read.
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
    let locate =
        |wanted: &[ExerciseId]| locate::locate_copies(path, Origin::Upload, course, known, wanted);
    read_located(&locate, course, wanted, limits)
}

/// Like [`read`], but opens the archives in `path` only if an exercise is missing. This suits a
/// read after each save.
///
/// # Errors
///
/// As for [`read`].
pub fn read_quickly(
    path: &Path,
    course: &BTreeMap<ExerciseId, Exercise>,
    known: &[ExerciseId],
    wanted: &[ExerciseId],
    limits: &LoadLimits,
) -> Result<Submission, LoadError> {
    let locate = |wanted: &[ExerciseId]| locate::locate(path, course, known, wanted);
    read_located(&locate, course, wanted, limits)
}

/// Reads an upload in which `locate` finds the folders of the exercises that it is given.
fn read_located(
    locate: &dyn Fn(&[ExerciseId]) -> Result<Layout, LoadError>,
    course: &BTreeMap<ExerciseId, Exercise>,
    wanted: &[ExerciseId],
    limits: &LoadLimits,
) -> Result<Submission, LoadError> {
    let mut layout = locate(wanted)?;
    starters::prefer_packed_work(&mut layout, course, limits)?;
    let mut submission = read_layout(&layout, course, limits)?;
    starters::note_other_work(&mut submission, &layout, course, limits)?;

    // Usually this is the result. The upload is read again only if the course has exactly one
    // exercise, the caller has selected none, and the upload has no folder of any exercise.
    let names_no_exercise = submission.is_empty && submission.others.is_empty();
    if !names_no_exercise || !wanted.is_empty() || course.len() != 1 {
        return Ok(submission);
    }

    // The course has only one exercise, so loose files may be files of that exercise's starter.
    // Read the upload again as if the caller had asked for that exercise.
    let only_exercise: Vec<ExerciseId> = course.keys().cloned().collect();
    let layout = locate(&only_exercise)?;
    let assumed = read_layout(&layout, course, limits)?;

    // Accept the second reading if the uploaded files were recognised as files of the starter.
    if assumed.exercises.values().any(partial::is_recognised) {
        return Ok(assumed);
    }

    // No uploaded file is a file of the starter. The usual note advises naming a folder after the
    // exercise, which would not help. Replace it with the note about the unknown files.
    let mut outcomes = assumed.exercises.values();
    if let Some(reason) = outcomes.find_map(partial::unknown_files_reason) {
        let notes = &mut submission.notes;
        notes.retain(|note| note.id.as_deref() != Some("note-unassigned-code"));
        notes.push(reason.clone());
    }
    Ok(submission)
}

/// Reads the files of each exercise that was located in an upload. `layout` lists, for each
/// exercise, the folders that match the exercise best.
///
/// The result is the crate in the best folder, or a partial upload if the files are no whole crate.
/// An exercise with several equally good crates is malformed, unless they have the same sources.
fn read_layout(
    layout: &Layout,
    course: &BTreeMap<ExerciseId, Exercise>,
    limits: &LoadLimits,
) -> Result<Submission, LoadError> {
    // This search adds a finding for each file that is not graded but may hold the student's
    // solution, such as `src/lib (1).rs`.
    let misplaced = misplaced::Search::new(layout, course, limits);

    let mut exercises = BTreeMap::new();
    let mut folders = BTreeMap::new();
    let mut notes = layout.notes.clone();
    let mut path_crates = BTreeSet::new();
    for (id, best_folders) in &layout.exercises {
        let mut outcome = match read_equal_copies(best_folders, &course[id], limits)? {
            Some(outcome) => misplaced.annotate(outcome, &best_folders[0], &course[id]),
            None => LoadOutcome::Malformed(vec![report_tie(id, best_folders)]),
        };

        // If the files are not a whole crate, the starter can complete them.
        let upload = partial::Upload {
            name: &layout.name,
            folders: &layout.folders_with_files(id),
        };
        if let Some(partial) = partial::read(&upload, &outcome, &course[id], limits)? {
            outcome = partial;

            // The files come from several folders, so drop the notes that say that one folder was
            // chosen.
            if upload.folders.len() > 1 {
                remove_folder_notes(&mut notes, id);
            }
        }

        let used = path_crates::add(&mut outcome, layout, &best_folders[0], &course[id], limits)?;
        path_crates.extend(used);
        exercises.insert(id.clone(), outcome);
        folders.insert(id.clone(), best_folders[0].name.clone());
    }

    for (id, set_aside) in &layout.set_aside {
        notes.push(describe_set_aside(
            &course[id],
            exercises.get(id),
            set_aside,
        ));
    }

    if let Some(note) = layout.describe_unassigned_code(&path_crates) {
        // This note has the same advice, and names the files.
        notes.retain(|note| note.id.as_deref() != Some("note-no-exercise"));
        notes.push(note);
    }
    Ok(Submission {
        exercises,
        folders,
        ignored: layout.list_ignored(&path_crates),
        others: layout.others.clone(),
        other_files: OtherFiles::default(),
        notes,
        is_empty: layout.is_empty,
        is_single_exercise: layout.is_single_exercise,
    })
}

/// Returns the note on the `folders` of `exercise` that seem to be the course's own code. They may be
/// the work, unless the `outcome` of reading the exercise has other work.
fn describe_set_aside(
    exercise: &Exercise,
    outcome: Option<&LoadOutcome>,
    folders: &[Folder],
) -> Message {
    let id = exercise.id.as_str();
    let folders = locate::names(folders);
    if let Some(LoadOutcome::Received(sources)) = outcome
        && !sources.is_starter(exercise)
    {
        return msg!("note-published-copy", id = id, folders = folders);
    }

    let own_folder = exercise.folder.as_deref().unwrap_or(id);
    msg!(
        "note-set-aside",
        id = id,
        folders = folders,
        folder = own_folder
    )
}

/// Reads the crate of `exercise` that each of the `folders` holds. Returns `None` if several folders
/// differ, or hold no crate.
fn read_equal_copies(
    folders: &[Folder],
    exercise: &Exercise,
    limits: &LoadLimits,
) -> Result<Option<LoadOutcome>, LoadError> {
    let first = read::exercise(&folders[0].path, exercise, limits)?;
    for other in &folders[1..] {
        let is_crate = matches!(first, LoadOutcome::Received(_));
        if !is_crate || read::exercise(&other.path, exercise, limits)? != first {
            return Ok(None);
        }
    }
    Ok(Some(first))
}

/// Removes from `notes` each note that says which folder [`locate`] chose for the exercise `id`.
fn remove_folder_notes(notes: &mut Vec<Message>, id: &ExerciseId) {
    notes.retain(|note| match note.args.get("exercise") {
        Some(exercise) => exercise.text != id.as_str(),
        None => true,
    });
}

/// Returns the finding that the exercise `id` is not graded, because several `folders` match the
/// exercise equally well.
fn report_tie(id: &ExerciseId, folders: &[Folder]) -> Finding {
    let message = msg!(
        "files-ambiguous",
        exercise = id.as_str(),
        folders = locate::names(folders)
    );
    note("ambiguous-folder", "", message)
}

#[cfg(test)]
mod other_code_tests;
#[cfg(test)]
mod tests;
