//! Finds the folder of each exercise in an upload, looking through wrapper folders and archives.
//!
//! When several folders match one exercise, these rules apply in order: a folder with Rust code
//! wins, then one that is not named like a backup, one outside an archive, the shallowest, and the
//! one with the most exact name. A remaining tie is reported, never guessed.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use super::archive;
use moulinette_host::workdir::Workdir;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

mod identify;
mod search;
#[cfg(test)]
mod tests;

pub(super) use identify::is_spare_copy;
use identify::{Contents, Match};
pub use search::Folder;
use search::{Label, Search};

/// Maximum number of ignored folders, and of notes, that are recorded.
const MAX_LISTED: usize = 100;
/// Maximum number of folders named in one message.
const MAX_NAMED: usize = 5;

/// A failure to load a submission that is not caused by its contents.
#[derive(Debug, thiserror::Error)]
pub enum LoadError {
    /// The given path does not exist or cannot be listed.
    #[error(
        "cannot read the submission `{path}`: {source}; give a folder or archive that contains `ex00/`, `ex01/` ..."
    )]
    Unreadable {
        /// The path of the submission.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// The host failed to read a part of the submission, which therefore cannot be graded.
    #[error(
        "cannot read `{path}`: {source}; no mark is given, so check the disk and the permissions, and try again"
    )]
    Read {
        /// The file or folder.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// The host failed to extract an archive, for example because the disk is full.
    #[error("cannot extract the submission: {0}; check permissions and the free space in TMPDIR")]
    Extract(#[source] io::Error),
}

/// The exercise folders of an upload.
#[derive(Debug, Default)]
pub struct Layout {
    /// The best folder for each exercise that was found, or several in case of a tie.
    pub exercises: BTreeMap<ExerciseId, Vec<Folder>>,
    /// All folders with a crate of each exercise, best first, including those in `exercises`.
    pub copies: BTreeMap<ExerciseId, Vec<Folder>>,
    /// Exercises that were found, and are known but not part of the course that was searched for.
    pub others: BTreeSet<ExerciseId>,
    /// Folders that contain no exercise.
    pub ignored: Vec<String>,
    /// The visited folders that belong to no exercise, including the upload itself.
    pub unassigned: Vec<Folder>,
    /// Messages about choices that were made and parts that could not be read.
    pub notes: Vec<Message>,
    /// Whether the upload contains no exercise at all, requested or not.
    pub is_empty: bool,
    /// Whether the upload is a folder named after the only exercise in it. Never true of an archive,
    /// whose name the student chose.
    pub is_single_exercise: bool,
    /// Keeps extracted files on disk until the layout is dropped.
    _scratch: Option<Workdir>,
}

/// The exercises to look for, each with its `folder` setting.
pub type Sought = BTreeMap<ExerciseId, Option<String>>;

/// Returns the names by which the exercises of `course` are found.
pub fn sought(course: &BTreeMap<ExerciseId, Exercise>) -> Sought {
    course
        .iter()
        .map(|(id, exercise)| (id.clone(), exercise.folder.clone()))
        .collect()
}

/// Finds the exercises of `course` in `upload`, or only the `wanted` ones if any are given.
/// The folders of `known` exercises are never mistaken for those of others.
pub fn locate(
    upload: &Path,
    course: &Sought,
    known: &[ExerciseId],
    wanted: &[ExerciseId],
) -> Result<Layout, LoadError> {
    find(upload, course, known, wanted, false)
}

/// Like [`locate`] with all of `course` wanted, but opens every archive to find every copy.
pub fn locate_copies(
    upload: &Path,
    course: &Sought,
    known: &[ExerciseId],
) -> Result<Layout, LoadError> {
    find(
        upload,
        course,
        known,
        &Vec::from_iter(course.keys().cloned()),
        true,
    )
}

fn find(
    upload: &Path,
    course: &Sought,
    known: &[ExerciseId],
    wanted: &[ExerciseId],
    opens_all: bool,
) -> Result<Layout, LoadError> {
    let path = upload
        .canonicalize()
        .map_err(|source| LoadError::Unreadable {
            path: upload.to_owned(),
            source,
        })?;
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let mut graded = Vec::from_iter(course.keys().cloned());
    let known = [&graded, known].concat();
    let named = identify::by_name(archive::stem(&name).unwrap_or(&name), &known);
    let named = named.and_then(|(id, quality)| (quality <= Match::Prefix).then_some(id));
    let named = identify::by_folder(&path, course).cloned().or(named);
    graded.retain(|id| wanted.is_empty() || wanted.contains(id));

    let may_select = wanted.is_empty() && named.is_some() && path.is_dir();
    let mut search = search(path, named.clone(), &known, &graded, opens_all)?;
    apply_folder_settings(&mut search.folders, course);
    if let [id] = wanted {
        assume_exercise(&mut search.folders, id);
    }
    let mut candidates: Vec<&Folder> = search
        .folders
        .iter()
        .filter(|folder| is_candidate(folder))
        .collect();
    let found = candidates
        .iter()
        .filter_map(|folder| Some(folder.label.as_ref()?.id.clone()));
    let others = found.filter(|id| !course.contains_key(id)).collect();
    // With `--exercise`, the folders of other exercises are expected and not worth reporting.
    candidates.retain(|folder| !wanted.is_empty() || graded.iter().any(|id| holds(folder, id)));
    let wrappers = ancestors(&candidates);
    candidates.retain(|folder| {
        folder.contents != Contents::Empty || !wrappers.contains(Path::new(&folder.name))
    });

    let is_unassigned =
        |folder: &&Folder| folder.label.as_ref().is_none_or(|label| label.depth == 0);
    let mut layout = Layout {
        unassigned: search
            .folders
            .iter()
            .filter(is_unassigned)
            .cloned()
            .collect(),
        ignored: ignored(&search.folders, &candidates),
        others,
        notes: search.notes,
        is_empty: candidates.is_empty(),
        _scratch: search.scratch,
        ..Layout::default()
    };
    for id in &graded {
        layout.choose(id, &candidates, &known);
    }
    layout.is_single_exercise = may_select && layout.exercises.keys().eq(&named);
    if layout.is_empty {
        let example = graded.first().map_or("exNN", ExerciseId::as_str);
        let found = Vec::from_iter(layout.others.iter().map(ExerciseId::as_str)).join(", ");
        layout.notes.push(match &*found {
            "" => msg!("note-no-exercise", example = example),
            found => msg!("note-other-exercises", found = found, example = example),
        });
    }
    truncate(&mut layout.notes, MAX_LISTED);
    Ok(layout)
}

/// Walks the upload. Unless it `opens_all`, archives are opened only if some exercise is missing.
fn search(
    path: PathBuf,
    named: Option<ExerciseId>,
    known: &[ExerciseId],
    graded: &[ExerciseId],
    opens_all: bool,
) -> Result<Search, LoadError> {
    let root = Folder {
        path,
        name: String::new(),
        depth: 0,
        archived: false,
        contents: Contents::Empty,
        label: named.map(|id| Label {
            id,
            quality: Match::Prefix,
            depth: 0,
        }),
    };
    let mut search = Search::new(known);
    if root.path.is_file() {
        search.open(root)?;
    } else {
        search.walk(root)?;
    }
    let is_final =
        |folder: &Folder| folder.contents == Contents::Crate && !is_spare_copy(&folder.name);
    if opens_all
        || !graded.iter().all(|id| {
            search
                .folders
                .iter()
                .any(|folder| holds(folder, id) && is_final(folder))
        })
    {
        while let Some(archive) = search.archives.pop_front() {
            search.open(archive)?;
        }
    }
    Ok(search)
}

/// Assigns each crate that a `folder` setting names to that exercise. Folders whose names merely
/// resemble its ID then no longer count.
fn apply_folder_settings(folders: &mut [Folder], course: &Sought) {
    let mut found = BTreeSet::new();
    for folder in folders
        .iter_mut()
        .filter(|folder| folder.contents == Contents::Crate)
    {
        // The folder that an archive was extracted to has a name of our own.
        let path = if folder.archived {
            Path::new(&folder.name)
        } else {
            &folder.path
        };
        if let Some(id) = identify::by_folder(path, course) {
            found.insert(id);
            folder.label = Some(Label {
                id: id.clone(),
                quality: Match::Exact,
                depth: folder.depth,
            });
        }
    }
    for folder in folders {
        let depth = folder.depth;
        let is_guess = |label: &Label| label.quality > Match::OtherCase || label.depth < depth;
        folder
            .label
            .take_if(|label| found.contains(&label.id) && is_guess(label));
    }
}

/// Assigns code to the only requested exercise, unless a subfolder with code names an exercise.
fn assume_exercise(folders: &mut [Folder], id: &ExerciseId) {
    let has_code = |folder: &Folder| folder.contents != Contents::Empty;
    let is_named = |folder: &Folder| folder.label.as_ref().is_some_and(|label| label.depth > 0);
    if folders
        .iter()
        .any(|folder| has_code(folder) && is_named(folder))
    {
        return;
    }
    for folder in folders.iter_mut().filter(|folder| has_code(folder)) {
        folder.label = Some(Label {
            id: id.clone(),
            quality: Match::Inferred,
            depth: folder.depth,
        });
    }
}

fn holds(folder: &Folder, id: &ExerciseId) -> bool {
    folder.label.as_ref().is_some_and(|label| label.id == *id)
}

/// The less code a folder has, the more clearly it must be named to count as an exercise.
fn is_candidate(folder: &Folder) -> bool {
    folder
        .label
        .as_ref()
        .is_some_and(|label| match folder.contents {
            Contents::Crate => true,
            Contents::Partial => label.depth == folder.depth,
            Contents::Empty => {
                label.depth == folder.depth && folder.depth > 0 && label.quality <= Match::Prefix
            }
        })
}

/// Orders the candidates for one exercise, best first.
fn rank(folder: &Folder) -> impl Ord + use<> {
    let label = folder.label.as_ref();
    // `ex00/ex00` is an artefact of unzipping, and ranks like `ex00`.
    let mut parts: Vec<&str> = folder
        .name
        .split('/')
        .take(label.map_or(0, |label| label.depth))
        .collect();
    parts.dedup();
    let quality = label.map(|label| label.quality);
    let is_unnamed = folder.depth > 0 && (parts.is_empty() || quality == Some(Match::Inferred));
    let is_spare = is_spare_copy(&folder.name);
    (
        folder.contents == Contents::Empty,
        is_spare,
        folder.contents,
        folder.archived,
        is_unnamed,
        parts.len().max(1),
        quality,
        folder.depth,
    )
}

impl Layout {
    /// Records the best candidates for `id`, with a note if the choice is not obvious.
    fn choose(&mut self, id: &ExerciseId, candidates: &[&Folder], known: &[ExerciseId]) {
        let matching = candidates
            .iter()
            .copied()
            .filter(|folder| holds(folder, id));
        let Some(top) = matching.clone().map(rank).min() else {
            return;
        };
        let mut copies: Vec<Folder> = matching
            .clone()
            .filter(|folder| folder.contents == Contents::Crate)
            .cloned()
            .collect();
        copies.sort_by_key(rank);
        self.copies.insert(id.clone(), copies);
        let (best, mut others): (Vec<_>, Vec<_>) =
            matching.cloned().partition(|folder| rank(folder) == top);
        if let [chosen] = best.as_slice()
            && chosen.depth > 0
        {
            let name = chosen.name.as_str();
            others.retain(|other| other.depth > 0 && !Path::new(&other.name).starts_with(name));
            if !others.is_empty() {
                self.notes.push(msg!(
                    "note-chosen-folder",
                    exercise = id.as_str(),
                    folder = name,
                    others = names(&others)
                ));
            } else if chosen
                .label
                .as_ref()
                .is_some_and(|label| label.quality > Match::Prefix)
            {
                self.notes.push(msg!(
                    "note-renamed-folder",
                    exercise = id.as_str(),
                    folder = name
                ));
            }
            if let Some(other) =
                identify::by_package(&chosen.path, known).filter(|other| other != id)
            {
                let note = msg!(
                    "note-other-package",
                    exercise = id.as_str(),
                    folder = name,
                    other = other.as_str()
                );
                self.notes.push(note);
            }
        }
        self.exercises.insert(id.clone(), best);
    }
}

/// Returns the names of all folders above the given ones.
fn ancestors<'a>(folders: &[&'a Folder]) -> BTreeSet<&'a Path> {
    folders
        .iter()
        .flat_map(|folder| Path::new(&folder.name).ancestors().skip(1))
        .collect()
}

/// Returns the topmost folders that neither are, contain nor lie inside a candidate.
fn ignored(folders: &[Folder], candidates: &[&Folder]) -> Vec<String> {
    let mut wrappers = ancestors(candidates);
    wrappers.insert(Path::new(""));
    let used: BTreeSet<&Path> = candidates
        .iter()
        .map(|folder| Path::new(&folder.name))
        .collect();
    let is_ignored = |name: &Path| {
        name.parent()
            .is_some_and(|parent| wrappers.contains(parent))
            && !wrappers.contains(name)
            && !name.ancestors().any(|folder| used.contains(folder))
    };
    let names = folders.iter().map(|folder| folder.name.clone());
    let mut names: Vec<String> = names.filter(|name| is_ignored(Path::new(name))).collect();
    names.sort();
    truncate(&mut names, MAX_LISTED);
    names
}

/// Formats the first few folder names for a message.
pub fn names(folders: &[Folder]) -> String {
    let mut names: Vec<String> = folders
        .iter()
        .map(|folder| format!("`{}`", folder.name))
        .collect();
    truncate(&mut names, MAX_NAMED);
    names.join(", ")
}

fn truncate<T: From<String>>(items: &mut Vec<T>, limit: usize) {
    if items.len() > limit {
        let omitted = items.split_off(limit).len();
        items.push(T::from(format!("... and {omitted} more")));
    }
}
