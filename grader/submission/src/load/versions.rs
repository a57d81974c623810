//! Reads an upload that may hold several versions of an exercise, such as `hw.zip` and `hw-2.zip`.

use std::collections::BTreeMap;
use std::path::Path;

use super::{LoadError, LoadLimits, LoadOutcome, Submission, misplaced, read, read_layout};
use crate::locate::{self, Folder};
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;

/// The most copies of one exercise that are read. Older ones are passed over.
const MAX_VERSIONS: usize = 10;

/// The versions of the work in one upload.
#[derive(Debug)]
pub struct Versions {
    /// Oldest first, and never empty.
    pub versions: Vec<Version>,
    /// Whether that order follows from times. If not, it follows from names.
    pub is_ordered: bool,
    /// Folders with other sources that are in no version, such as backups.
    pub passed_over: Vec<String>,
}

/// One copy of each exercise.
#[derive(Debug)]
pub struct Version {
    /// The folders that were chosen among several copies.
    pub folders: Vec<String>,
    /// The files.
    pub submission: Submission,
}

/// Reads all exercises of `course` like [`super::read`], once for each version.
///
/// `times` orders the entries at the top of the upload, by name; larger is later. The last version
/// has the latest copy of each exercise, the one before it the previous copy if there is one, and
/// so on. Identical copies count once.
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
    // `best` has the best-ranked folder of each exercise, as an ordinary read would choose it.
    let best = read_layout(&layout, course, limits)?;

    let mut is_ordered = true;
    let mut passed_over = Vec::new();
    // For each exercise whose copies replace the one in `best`: the distinct ones, latest first.
    let mut histories = BTreeMap::new();
    for (id, folders) in &layout.copies {
        if folders.len() <= 1 {
            continue;
        }

        let preferred = &layout.exercises[id];
        let candidates = sort_latest_first(folders, preferred, times);
        let history = read_distinct(candidates, &course[id], limits, &mut passed_over)?;
        // The order is certain only if the times of the copies are known and all differ.
        is_ordered &= has_falling_times(&history);

        // The history replaces the copy in `best` if there are several distinct copies. It also
        // does so if several folders tie for the best rank: `best` reports that tie as an error,
        // but here the copies are either ordered or identical.
        if history.len() > 1 || preferred.len() > 1 {
            histories.insert(id, history);
        }
    }

    let count = histories.values().map(Vec::len).max().unwrap_or(1).max(1);
    let misplaced = misplaced::Search::new(&layout, limits);
    let mut versions = Vec::new();
    // Age 0 is the latest version, so the oldest comes first.
    for age in (0..count).rev() {
        versions.push(assemble(&best, &histories, age, course, &misplaced));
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
    /// The time of the entry at the top of the upload that contains it.
    time: Option<u64>,
    /// Whether [`locate`] ranks it first.
    is_preferred: bool,
    /// Whether it is named like a backup, and a better folder exists.
    is_spare: bool,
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
            // A spare copy is one that is named like a backup.
            is_spare: !is_preferred && locate::is_spare_copy(&folder.name),
        });
    }

    // This sorts from the worst to the best, and is then reversed.
    candidates.sort_by_key(|candidate| {
        (
            !candidate.is_spare,
            candidate.time,
            candidate.is_preferred,
            name_order(&candidate.folder.name),
        )
    });
    candidates.reverse();
    candidates
}

/// Returns whether `folder` is inside one of `folders`, and so a part of that crate. One that came
/// in an archive of its own is not, because it was extracted elsewhere.
fn is_nested(folder: &Folder, folders: &[Folder]) -> bool {
    folders
        .iter()
        .any(|outer| outer.depth < folder.depth && folder.path.starts_with(&outer.path))
}

/// Reads the first [`MAX_VERSIONS`] candidates, which are sorted latest first, and returns the
/// distinct copies. Of identical ones, the latest is kept.
///
/// Backups (`is_spare`) are never returned. The names of those that differ from the returned
/// copies, and of the candidates that were not read, are added to `passed_over`.
fn read_distinct<'a>(
    candidates: Vec<Candidate<'a>>,
    exercise: &Exercise,
    limits: &LoadLimits,
    passed_over: &mut Vec<String>,
) -> Result<Vec<LoadedCopy<'a>>, LoadError> {
    let mut distinct: Vec<LoadedCopy<'a>> = Vec::new();
    for (index, candidate) in candidates.into_iter().enumerate() {
        let folder = candidate.folder;
        if index >= MAX_VERSIONS {
            passed_over.push(folder.name.clone());
            continue;
        }

        let outcome = read::exercise(&folder.path, exercise, limits)?;
        let is_duplicate = distinct.iter().any(|later| later.outcome == outcome);
        if is_duplicate {
            continue;
        }

        if candidate.is_spare {
            passed_over.push(folder.name.clone());
        } else {
            distinct.push(LoadedCopy { candidate, outcome });
        }
    }
    Ok(distinct)
}

/// Returns whether each copy is known to be older than the one before it.
fn has_falling_times(history: &[LoadedCopy<'_>]) -> bool {
    history.windows(2).all(|pair| {
        let later = pair[0].candidate.time;
        let earlier = pair[1].candidate.time;
        earlier.is_some() && earlier < later
    })
}

/// Returns the version that is `age` steps before the latest: `best`, with each exercise of
/// `histories` replaced by its copy of that age, or else by its oldest.
///
/// Each history lists the copies of one exercise, latest first.
fn assemble(
    best: &Submission,
    histories: &BTreeMap<&ExerciseId, Vec<LoadedCopy<'_>>>,
    age: usize,
    course: &BTreeMap<ExerciseId, Exercise>,
    misplaced: &misplaced::Search<'_>,
) -> Version {
    let mut submission = best.clone();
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

/// Replaces the notes on the folder that [`locate`] chose for an exercise by one that names
/// `folder`.
fn replace_folder_note(submission: &mut Submission, id: &ExerciseId, folder: &str) {
    submission
        .notes
        .retain(|note| match note.args.get("exercise") {
            Some(exercise) => exercise.text != id.as_str(),
            None => true,
        });

    let note = msg!(
        "note-renamed-folder",
        exercise = id.as_str(),
        folder = folder
    );
    submission.notes.push(note);
}

/// Sorts `hw.zip` before `hw-2.zip`, and that before `hw-10.zip`.
fn name_order(name: &str) -> (usize, String) {
    (name.len(), name.to_owned())
}
