//! Reads an upload that may hold several versions of an exercise, such as `hw.zip` and `hw-2.zip`.

use std::collections::BTreeMap;
use std::path::Path;

use super::{LoadError, LoadLimits, Submission, misplaced, read, read_layout};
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
    let best = read_layout(&layout, course, limits)?;
    let time = |folder: &Folder| times.get(folder.name.split('/').next().unwrap_or_default());
    let (mut is_ordered, mut passed_over, mut rivals) = (true, Vec::new(), BTreeMap::new());
    for (id, copies) in layout.copies.iter().filter(|(_, copies)| copies.len() > 1) {
        let preferred = &layout.exercises[id];
        let is_preferred =
            |folder: &Folder| preferred.iter().any(|other| other.name == folder.name);
        // A crate inside another is a part of it, unless it came in an archive of its own.
        let is_nested = |folder: &Folder| {
            let mut outer = copies.iter().filter(|outer| outer.depth < folder.depth);
            outer.any(|outer| folder.path.starts_with(&outer.path))
        };
        let mut copies: Vec<&Folder> = copies
            .iter()
            .filter(|folder| is_preferred(folder) || !is_nested(folder))
            .collect();
        let is_spare =
            |folder: &Folder| !is_preferred(folder) && locate::is_spare_copy(&folder.name);
        copies.sort_by_key(|folder| {
            (
                !is_spare(folder),
                time(folder),
                is_preferred(folder),
                order(&folder.name),
            )
        });
        let mut kept = Vec::new();
        for (index, folder) in copies.into_iter().rev().enumerate() {
            let outcome =
                (index < MAX_VERSIONS).then(|| read::exercise(&folder.path, &course[id], limits));
            match outcome.transpose()? {
                Some(outcome) if kept.iter().any(|(_, later)| *later == outcome) => {}
                Some(outcome) if !is_spare(folder) => kept.push((folder, outcome)),
                _ => passed_over.push(folder.name.clone()),
            }
        }
        is_ordered &= kept
            .windows(2)
            .all(|pair| time(pair[1].0).is_some() && time(pair[1].0) < time(pair[0].0));
        // Identical copies of the same rank are no longer ambiguous.
        if kept.len() > 1 || preferred.len() > 1 {
            rivals.insert(id, kept);
        }
    }
    let count = rivals.values().map(Vec::len).max().unwrap_or(1).max(1);
    let search = misplaced::Search::new(&layout, limits);
    let version = |age: usize| {
        let (mut submission, mut folders) = (best.clone(), Vec::new());
        for (id, kept) in &rivals {
            let Some((folder, outcome)) = kept.get(age).or(kept.last()) else {
                continue;
            };
            let name = if folder.name.is_empty() {
                "."
            } else {
                &folder.name
            };
            // This replaces the note on the folder that `locate` chose.
            submission.notes.retain(|note| {
                note.args
                    .get("exercise")
                    .is_none_or(|about| about.text != id.as_str())
            });
            submission.notes.push(msg!(
                "note-renamed-folder",
                exercise = id.as_str(),
                folder = name
            ));
            let outcome = search.annotate(outcome.clone(), folder, &course[*id]);
            submission.exercises.insert((*id).clone(), outcome);
            submission
                .folders
                .insert((*id).clone(), folder.name.clone());
            folders.extend((kept.len() > 1).then(|| name.to_owned()));
        }
        Version {
            folders,
            submission,
        }
    };
    Ok(Versions {
        versions: (0..count).rev().map(version).collect(),
        is_ordered,
        passed_over,
    })
}

/// Sorts `hw.zip` before `hw-2.zip`, and that before `hw-10.zip`.
fn order(name: &str) -> (usize, String) {
    (name.len(), name.to_owned())
}
