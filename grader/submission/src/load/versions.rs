//! Reads an upload that may hold several versions of an exercise, such as `hw.zip` and `hw-2.zip`.

use std::collections::BTreeMap;
use std::path::Path;

use super::{
    LoadError, LoadLimits, LoadOutcome, Submission, misplaced, other_files, partial, read,
    read_layout,
};
use crate::locate::{self, Folder};
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;

/// The maximum number of copies of one exercise that are read. Older copies are passed over.
const MAX_VERSIONS: usize = 10;

/// The versions of the work in one upload.
#[derive(Debug)]
pub struct Versions {
    /// The versions, oldest first. There is at least one.
    pub versions: Vec<Version>,
    /// Whether the order of the versions follows from known times. Otherwise it is a guess from
    /// their names.
    pub is_ordered: bool,
    /// The folders whose sources differ from every version but are not graded, such as backups.
    pub passed_over: Vec<String>,
}

/// One version of the work in an upload, which has one copy of each exercise.
#[derive(Debug)]
pub struct Version {
    /// The folder of each exercise for which this version chose among several different copies.
    pub folders: Vec<String>,
    /// The files of this version.
    pub submission: Submission,
}

/// Reads all exercises of `course` like [`super::read`], once for each version.
///
/// A copy is a folder that holds one exercise, and a version has one copy of each exercise. The
/// last version has the latest copies, the one before it the previous copy where there is one, and
/// so on. Identical copies count once.
///
/// `times` maps the name of each entry at the top of the upload to its time; larger is later. The
/// `known` exercises are not read, but their folders are not mistaken for those of others.
///
/// # Errors
///
/// Fails if `path` cannot be read, or if the host cannot store extracted files.
pub fn read_versions(
    path: &Path,
    course: &BTreeMap<ExerciseId, Exercise>,
    known: &[ExerciseId],
    limits: &LoadLimits,
    times: &BTreeMap<String, u64>,
) -> Result<Versions, LoadError> {
    let layout = locate::locate_copies(path, &locate::sought(course), known)?;
    // An ordinary read takes the best-ranked folder of each exercise. Every version starts from it.
    let ordinary = read_layout(&layout, course, limits)?;

    let mut is_ordered = true;
    // The folders that are in no version, such as backups.
    let mut passed_over = Vec::new();
    // The history of an exercise is the list of its distinct copies, latest first.
    let mut histories = BTreeMap::new();
    for (id, folders) in &layout.copies {
        if folders.len() <= 1 {
            continue;
        }

        let best_ranked = &layout.exercises[id];
        let candidates = sort_latest_first(folders, best_ranked, times);
        let (history, left_out) = read_distinct(candidates, &course[id], limits)?;
        passed_over.extend(left_out);

        // The order is certain only if the times of the copies are known and all differ.
        is_ordered &= has_falling_times(&history);

        // Without a history, every version keeps the result of the ordinary read. That is wrong if
        // the copies differ, or if several folders tie for the best rank, which an ordinary read
        // reports as an error.
        let has_different_copies = history.len() > 1;
        let has_tie = best_ranked.len() > 1;
        if has_different_copies || has_tie {
            histories.insert(id, history);
        }
    }

    let version_count = histories.values().map(Vec::len).max().unwrap_or(1).max(1);
    // This search reports files that were not graded but may hold the work.
    let misplaced = misplaced::Search::new(&layout, limits);

    let mut versions = Vec::new();
    // Age 0 is the latest version, so the oldest comes first.
    for age in (0..version_count).rev() {
        let mut version = assemble(&ordinary, &histories, age, course, &misplaced);
        version.submission.other_files = other_files::read(&layout, &version.submission);
        versions.push(version);
    }

    Ok(Versions {
        versions,
        is_ordered,
        passed_over,
    })
}

/// A folder that may hold a version of an exercise.
struct Candidate<'a> {
    folder: &'a Folder,
    /// The time of the entry at the top of the upload that contains the folder.
    time: Option<u64>,
    /// Whether [`locate`] gives the folder the best rank.
    is_preferred: bool,
    /// Whether the folder is named like a backup, and a better folder exists.
    is_backup: bool,
}

/// A candidate that was read.
struct LoadedCopy<'a> {
    candidate: Candidate<'a>,
    outcome: LoadOutcome,
}

/// Orders the `folders` of one exercise: the latest first, and backups last. Among those with the
/// same time, the `preferred` ones come first, and then the name decides.
///
/// The `preferred` folders are those with the best rank. Any other folder is left out if it lies
/// inside another copy. `times` has the time of each entry at the top of the upload.
fn sort_latest_first<'a>(
    folders: &'a [Folder],
    preferred: &[Folder],
    times: &BTreeMap<String, u64>,
) -> Vec<Candidate<'a>> {
    let mut candidates = Vec::new();
    for folder in folders {
        let is_preferred = preferred.iter().any(|other| other.name == folder.name);
        if !is_preferred && is_nested(folder, folders) {
            continue;
        }

        let top_entry = folder.name.split('/').next().unwrap_or_default();
        candidates.push(Candidate {
            folder,
            time: times.get(top_entry).copied(),
            is_preferred,
            is_backup: !is_preferred && locate::is_spare_copy(&folder.name),
        });
    }

    // This sorts from the worst to the best, and is then reversed.
    candidates.sort_by_key(|candidate| {
        (
            !candidate.is_backup,
            candidate.time,
            candidate.is_preferred,
            name_order(&candidate.folder.name),
        )
    });
    candidates.reverse();
    candidates
}

/// Returns whether `folder` is inside one of the `folders` on disk, and so is a part of that crate.
/// A folder from an archive of its own is never nested, because the archive was extracted
/// elsewhere.
fn is_nested(folder: &Folder, folders: &[Folder]) -> bool {
    folders
        .iter()
        .any(|outer| outer.depth < folder.depth && folder.path.starts_with(&outer.path))
}

/// Reads the first [`MAX_VERSIONS`] candidates, which are sorted latest first, and returns the
/// distinct copies. Of identical ones, the latest is kept.
///
/// Backups are never among these copies. The second list names the folders that were passed over:
/// the backups that differ from every returned copy, and the candidates that were not read.
fn read_distinct<'a>(
    candidates: Vec<Candidate<'a>>,
    exercise: &Exercise,
    limits: &LoadLimits,
) -> Result<(Vec<LoadedCopy<'a>>, Vec<String>), LoadError> {
    let mut distinct: Vec<LoadedCopy<'a>> = Vec::new();
    let mut passed_over = Vec::new();
    for (index, candidate) in candidates.into_iter().enumerate() {
        let folder = candidate.folder;
        if index >= MAX_VERSIONS {
            passed_over.push(folder.name.clone());
            continue;
        }

        let as_crate = read::exercise(&folder.path, exercise, limits)?;
        let upload = partial::Upload {
            name: "",
            folders: &[folder],
        };
        let outcome = partial::read(&upload, &as_crate, exercise, limits)?.unwrap_or(as_crate);
        let is_duplicate = distinct.iter().any(|later| later.outcome == outcome);
        if is_duplicate {
            continue;
        }

        if candidate.is_backup {
            passed_over.push(folder.name.clone());
        } else {
            distinct.push(LoadedCopy { candidate, outcome });
        }
    }
    Ok((distinct, passed_over))
}

/// Returns whether each copy in `history` is known to be older than the copy before it.
fn has_falling_times(history: &[LoadedCopy<'_>]) -> bool {
    history.windows(2).all(|pair| {
        let later = pair[0].candidate.time;
        let earlier = pair[1].candidate.time;
        earlier.is_some() && earlier < later
    })
}

/// Returns the version that is `age` steps before the latest.
///
/// It starts from `ordinary`, which has the best-ranked folder of each exercise. Each history lists
/// the copies of one exercise, latest first. That exercise is replaced by its copy at index `age`,
/// or by its oldest copy if the history is too short.
fn assemble(
    ordinary: &Submission,
    histories: &BTreeMap<&ExerciseId, Vec<LoadedCopy<'_>>>,
    age: usize,
    course: &BTreeMap<ExerciseId, Exercise>,
    misplaced: &misplaced::Search<'_>,
) -> Version {
    let mut submission = ordinary.clone();
    let mut folders = Vec::new();
    for (&id, history) in histories {
        let Some(copy) = history.get(age).or(history.last()) else {
            continue;
        };
        let folder = copy.candidate.folder;

        // Add findings for files that were not graded but may hold the work.
        let outcome = misplaced.annotate(copy.outcome.clone(), folder, &course[id]);
        submission.exercises.insert(id.clone(), outcome);
        submission.folders.insert(id.clone(), folder.name.clone());

        // The upload itself has an empty name.
        let shown_name = if folder.name.is_empty() {
            "."
        } else {
            &folder.name
        };
        // The note that says which folder was graded must name this copy.
        replace_folder_note(&mut submission, id, shown_name);

        // A version lists only the folders that were chosen among several distinct copies.
        if history.len() > 1 {
            folders.push(shown_name.to_owned());
        }
    }

    Version {
        folders,
        submission,
    }
}

/// Replaces the notes that say which folder [`locate`] chose for the exercise `id` with a note that
/// names `folder`.
fn replace_folder_note(submission: &mut Submission, id: &ExerciseId, folder: &str) {
    super::remove_folder_notes(&mut submission.notes, id);

    let note = msg!(
        "note-renamed-folder",
        exercise = id.as_str(),
        folder = folder
    );
    submission.notes.push(note);
}

/// Returns a key that sorts `hw.zip` before `hw-2.zip`, and `hw-2.zip` before `hw-10.zip`.
fn name_order(name: &str) -> (usize, String) {
    (name.len(), name.to_owned())
}
