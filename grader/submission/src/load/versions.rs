//! Reads an upload that may hold several copies of an exercise, such as `hw.zip` and `hw-2.zip`.

use std::collections::BTreeMap;
use std::path::Path;

use super::other_files::{TextsOfCopy, top_entry};
use super::{
    LoadError, LoadLimits, LoadOutcome, Submission, misplaced, other_files, partial, read,
    read_layout, starters,
};
use crate::locate::{self, Folder, Layout, Origin};
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;

/// The maximum number of copies of one exercise that are read. Older copies are passed over.
pub(super) const MAX_VERSIONS: usize = 10;

/// The successive submissions in one upload, such as `hw.zip` and `hw-2.zip`.
#[derive(Debug)]
pub struct Versions {
    /// The submissions, oldest first. There is at least one.
    pub versions: Vec<Version>,
    /// Whether the order of `versions` follows from known times. Otherwise the order is a guess
    /// from the names of files and folders.
    pub is_ordered: bool,
    /// The paths of the folders that are not graded although they may hold different sources, such
    /// as backups.
    pub passed_over: Vec<String>,
    /// For each exercise of a commit, the paths of the folders that have other work on the exercise
    /// than the graded folder. Backups are in `passed_over`.
    pub rivals: BTreeMap<ExerciseId, Vec<String>>,
}

/// One of the successive submissions in an upload, such as `hw-2.zip`. It has one copy of each
/// exercise.
#[derive(Debug)]
pub struct Version {
    /// The path of the chosen folder of each exercise of which the upload has several different
    /// copies.
    pub folders: Vec<String>,
    /// The files of this submission.
    pub submission: Submission,
}

/// Reads an upload that may hold several copies of an exercise, such as `hw.zip` and `hw-2.zip`, as
/// a series of submissions, oldest first. Each submission is a `Version`, and is read like
/// [`super::read`].
///
/// The last submission has the latest copy of each exercise of `course`. Each earlier submission
/// goes back one copy, for the exercises that have an older copy. Copies with the same sources and
/// the same other files count once.
///
/// All files of a commit have one time, so a commit is one submission, with the best-matching folder
/// of each exercise. `origin` says whether `path` has the files of a commit.
///
/// `times` maps the name of each file or folder at the top of the upload to its time; larger is
/// later. `known` lists further exercises that are not graded. Their folders are recognised only so
/// that they are not mistaken for a graded exercise.
///
/// # Errors
///
/// Fails if `path` cannot be read, or if the host cannot store extracted files.
pub fn read_versions(
    path: &Path,
    origin: Origin,
    course: &BTreeMap<ExerciseId, Exercise>,
    known: &[ExerciseId],
    limits: &LoadLimits,
    times: &BTreeMap<String, u64>,
) -> Result<Versions, LoadError> {
    let wanted = Vec::from_iter(course.keys().cloned());
    let mut layout = locate::locate_copies(path, origin, course, known, &wanted)?;
    starters::prefer_packed_work(&mut layout, course, limits)?;
    // An ordinary read takes only the best-matching folder of each exercise. Every submission of
    // the series starts from that result.
    let ordinary = read_layout(&layout, course, limits)?;

    let mut is_ordered = true;
    // The folders that are not graded in any submission, such as backups.
    let mut passed_over = Vec::new();
    let mut rivals = BTreeMap::new();
    // The history of an exercise is the list of its distinct copies, latest first.
    let mut histories = BTreeMap::new();
    for (id, folders) in &layout.copies {
        if folders.len() <= 1 {
            continue;
        }

        let best_ranked = &layout.exercises[id];
        let candidates = sort_latest_first(folders, best_ranked, times);
        let (history, left_out) = read_distinct(&layout, candidates, &course[id], limits)?;
        passed_over.extend(left_out);

        if origin == Origin::Commit {
            let others = list_rivals(&history, &ordinary.exercises[id], &course[id]);
            if !others.is_empty() {
                rivals.insert(id.clone(), others);
            }
            continue;
        }

        // The order is certain only if the times of the copies are known and all differ.
        is_ordered &= has_falling_times(&history);

        // An exercise that is not in `histories` keeps the result of the ordinary read in every
        // version. Add the exercise if its copies differ. Also add it if several folders match
        // equally well, because the ordinary read has then given only an error.
        let has_different_copies = history.len() > 1;
        let has_tie = best_ranked.len() > 1;
        if has_different_copies || has_tie {
            histories.insert(id, history);
        }
    }

    let version_count = histories.values().map(Vec::len).max().unwrap_or(1).max(1);
    // This search reports files that are not graded but may hold the solution, such as `src/lib
    // (1).rs`.
    let misplaced = misplaced::Search::new(&layout, course, limits);

    let mut versions = Vec::new();
    // Age 0 is the latest submission, so the oldest comes first.
    for age in (0..version_count).rev() {
        // Replace each exercise that has a history with its copy of this age, then read the
        // ungraded files, which markers see.
        let mut version = assemble(&ordinary, &histories, age, course, &misplaced);
        let later_entries = list_later_entries(&histories, age, &version.submission);
        version.submission.other_files =
            other_files::read(&layout, &version.submission, &later_entries);
        versions.push(version);
    }

    Ok(Versions {
        versions,
        is_ordered,
        passed_over,
        rivals,
    })
}

/// Returns the paths of the `copies` of `exercise` that have other work than the `graded` copy.
fn list_rivals(
    copies: &[LoadedCopy<'_>],
    graded: &LoadOutcome,
    exercise: &Exercise,
) -> Vec<String> {
    let mut rivals = Vec::new();
    for copy in copies {
        let is_other_work = match (&copy.outcome, graded) {
            (LoadOutcome::Received(sources), _) if sources.is_starter(exercise) => false,
            (LoadOutcome::Received(sources), LoadOutcome::Received(graded)) => {
                sources.all_files() != graded.all_files() || sources.assets != graded.assets
            }
            (outcome, _) => outcome != graded,
        };
        if is_other_work {
            rivals.push(copy.candidate.folder.name.clone());
        }
    }
    rivals
}

/// A folder that may hold a copy of an exercise.
struct Candidate<'a> {
    folder: &'a Folder,
    /// The time of the upload's top-level file or folder that contains `folder`. A larger number is
    /// a later time.
    time: Option<u64>,
    /// Whether [`locate`] gives the folder the best rank.
    is_preferred: bool,
    /// Whether the folder is named like a backup, and a better folder exists.
    is_backup: bool,
}

/// A folder with a copy of an exercise, and the result of reading that folder.
struct LoadedCopy<'a> {
    candidate: Candidate<'a>,
    outcome: LoadOutcome,
    texts: TextsOfCopy,
}

/// Sorts the `folders` that hold copies of one exercise: the latest first, and backups last. Among
/// folders with the same time, the `preferred` folders come first, and then the name decides.
///
/// The `preferred` folders are those that match the exercise best. Any other folder is left out if
/// it lies inside another copy. `times` maps the name of each file or folder at the top of the
/// upload to its time.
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

        candidates.push(Candidate {
            folder,
            time: times.get(top_entry(&folder.name)).copied(),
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

/// Reads the `candidates`, which are folders with copies of `exercise`, sorted latest first. At
/// most [`MAX_VERSIONS`] are read. Returns the distinct copies, keeping the latest of identical
/// copies.
///
/// Backups are never among these copies. The second list names the folders that were passed over:
/// the backups that differ from every returned copy, and the candidates that were not read.
fn read_distinct<'a>(
    layout: &Layout,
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

        // Read the folder as a whole crate, unless it turns out to be a partial upload.
        let as_crate = read::exercise(&folder.path, exercise, limits)?;
        let upload = partial::Upload {
            name: "",
            folders: &[folder],
        };
        let mut outcome = partial::read(&upload, &as_crate, exercise, limits)?.unwrap_or(as_crate);
        super::path_crates::add(&mut outcome, layout, folder, exercise, limits)?;
        let texts = TextsOfCopy::read(layout, folder, &outcome);
        let is_duplicate = distinct
            .iter()
            .any(|later| later.outcome == outcome && later.texts.agrees_with(&texts));
        if is_duplicate {
            continue;
        }

        if candidate.is_backup {
            passed_over.push(folder.name.clone());
        } else {
            distinct.push(LoadedCopy {
                candidate,
                outcome,
                texts,
            });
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

/// Builds one submission of an upload that has several copies of some exercises. `age` is 0 for the
/// latest submission, 1 for the previous submission, and so on.
///
/// The result starts from `ordinary`, which has the best-matching folder of each exercise.
/// `histories` lists the distinct copies of some exercises, latest first. Each such exercise is
/// replaced by its copy at index `age`, or by its oldest copy if the list is too short.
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

        // Add findings for files that are not graded but may hold the solution, such as `src/lib
        // (1).rs`.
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

        // List only the folders that were chosen among several distinct copies.
        if history.len() > 1 {
            folders.push(shown_name.to_owned());
        }
    }

    Version {
        folders,
        submission,
    }
}

/// Returns the archives and folders at the top of the upload that hold only later copies than those
/// of `submission`, the version that is `age` steps before the latest.
fn list_later_entries<'a>(
    histories: &BTreeMap<&ExerciseId, Vec<LoadedCopy<'a>>>,
    age: usize,
    submission: &Submission,
) -> Vec<&'a str> {
    let mut entries = Vec::new();
    for history in histories.values() {
        for copy in history.iter().take(age) {
            let entry = top_entry(&copy.candidate.folder.name);
            let mut own_folders = submission.folders.values();
            let is_used = own_folders.any(|folder| top_entry(folder) == entry);

            // The upload itself has an empty name, and its files belong to every version.
            if !is_used && !entry.is_empty() {
                entries.push(entry);
            }
        }
    }
    entries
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
