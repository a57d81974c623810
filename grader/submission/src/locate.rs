//! Finds the folder of each exercise in an upload, looking through wrapper folders and archives.
//!
//! When several folders match one exercise, the first of these rules that tells them apart decides:
//!
//! 1. The folder has Rust code.
//! 2. The folder is not named like a backup.
//! 3. The folder has a `src/` with Rust files, and not only loose files.
//! 4. The folder is outside all archives.
//! 5. The folder is nearer to the top of the upload.
//! 6. The folder's name is closer to the exercise's ID.
//!
//! A remaining tie is reported, never guessed. The course's own code is [set aside](published) before
//! that, and code whose folder names no exercise has [its own rules](unnamed).

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use super::archive;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;

mod checkout;
mod error;
mod folder;
mod identify;
mod layout;
mod likeness;
mod published;
mod search;
mod students;
#[cfg(test)]
mod tests;
mod unnamed;

pub use error::LoadError;
pub use folder::Folder;
use identify::{Contents, Match};
pub(super) use identify::{is_spare_copy, package_name};
use layout::truncate;
pub use layout::{Layout, is_about_ungraded_work, names};
use likeness::Outline;
pub(super) use likeness::item_name;
use search::Search;

/// Maximum number of ignored folders, and of notes, that are recorded.
const MAX_LISTED: usize = 100;

/// The exercises to look for in an upload.
pub type Sought = BTreeMap<ExerciseId, Exercise>;

/// The source of a student's files.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    /// The files were handed in. A folder with a `.git` among them is a repository.
    Upload,
    /// The files are those of one commit of a repository.
    Commit,
}

/// Finds the folders of the exercises of `course` in `upload`, or only of the `wanted` exercises if
/// any are given. `known` lists further exercises, which are not graded, but whose folders must not
/// be mistaken for a graded exercise.
///
/// The archives in `upload` are opened only if an exercise is missing.
pub fn locate(
    upload: &Path,
    course: &Sought,
    known: &[ExerciseId],
    wanted: &[ExerciseId],
) -> Result<Layout, LoadError> {
    find(
        upload,
        Origin::Upload,
        course,
        known,
        wanted,
        OpenArchives::IfNeeded,
    )
}

/// Like [`locate`], but opens every archive, so that it finds every copy of an exercise.
pub(crate) fn locate_copies(
    upload: &Path,
    origin: Origin,
    course: &Sought,
    known: &[ExerciseId],
    wanted: &[ExerciseId],
) -> Result<Layout, LoadError> {
    find(upload, origin, course, known, wanted, OpenArchives::Always)
}

/// Returns an exercise and a list of its copies, if the copies show that `upload` holds several
/// students. The arguments are those of [`crate::load::read`], which reports an unreadable upload.
pub fn find_students(
    upload: &Path,
    course: &BTreeMap<ExerciseId, Exercise>,
    known: &[ExerciseId],
    wanted: &[ExerciseId],
) -> Option<(ExerciseId, String)> {
    let layout = locate_copies(upload, Origin::Upload, course, known, wanted).ok()?;
    let is_graded =
        |id: &ExerciseId| course.contains_key(id) && (wanted.is_empty() || wanted.contains(id));
    let (id, copies) = students::find(layout.with_code, course, is_graded)?;
    Some((id, names(&copies)))
}

/// Returns whether the upload at `path` is one Rust file.
pub fn is_rust_file(path: &Path) -> bool {
    path.is_file() && path.extension().is_some_and(|it| it == "rs")
}

/// The condition for opening the archives inside an upload.
#[derive(Clone, Copy, PartialEq, Eq)]
enum OpenArchives {
    Always,
    /// Archives are opened only if an exercise is missing, or present only as a backup.
    IfNeeded,
}

/// Finds the best folder for each exercise in `upload`, a folder or an archive. To do so, each
/// folder gets a *label*: the exercise that the folder seems to hold. `open_archives` says when to
/// search the archives inside the upload.
///
/// The search is for the exercises of `course`, or only for the `wanted` exercises if any are
/// given. `known` lists further exercises, which are not graded, but whose folders must not be
/// mistaken for a graded exercise.
fn find(
    upload: &Path,
    origin: Origin,
    course: &Sought,
    known: &[ExerciseId],
    wanted: &[ExerciseId],
    open_archives: OpenArchives,
) -> Result<Layout, LoadError> {
    let path = upload
        .canonicalize()
        .map_err(|source| LoadError::Unreadable {
            path: upload.to_owned(),
            source,
        })?;

    let recognised: Vec<ExerciseId> = course.keys().chain(known).cloned().collect();
    let mut graded: Vec<ExerciseId> = course.keys().cloned().collect();
    let has_selection = !wanted.is_empty();
    if has_selection {
        graded.retain(|id| wanted.contains(id));
    }

    // The upload itself may be named after an exercise, as `ex03/` and `ex03.zip` are.
    let upload_exercise = exercise_of_upload(&path, course, &recognised);
    let is_exercise_folder = upload_exercise.is_some() && (path.is_dir() || is_rust_file(&path));

    // List the folders, and assign them to exercises by their names. The course can set the name of
    // an exercise's folder, and that setting takes precedence.
    let name = path.file_name().unwrap_or_default().display().to_string();
    let mut root = Folder::root(path, upload_exercise.clone());
    root.repository_depth = (origin == Origin::Commit).then_some(0);
    let mut search = explore(root, &recognised, &graded, open_archives)?;
    apply_folder_settings(&mut search.folders, course);
    // In a checkout of a whole course, other crates may resemble an exercise by name. Remove their
    // labels.
    checkout::release_other_packages(&mut search.folders, course);
    label_by_lone_file(&mut search.folders, &recognised);
    published::set_aside_examples(&mut search.folders, course);
    // If only one exercise is wanted, code that no folder name identifies may be that exercise.
    if let [only_wanted] = wanted
        && let Some(exercise) = course.get(only_wanted)
    {
        unnamed::assume_exercise(&mut search.folders, exercise, &recognised);
    }
    published::set_aside_solutions(&mut search.folders, course);

    // A candidate is a folder that may hold the exercise to which it is assigned.
    let mut candidates: Vec<&Folder> = search
        .folders
        .iter()
        .filter(|folder| folder.is_candidate())
        .collect();

    // Remember which of the `known` exercises, which are outside `course`, the upload has.
    let other_exercises = exercises_outside(course, &candidates);

    // Every folder that is not in `candidates` is later reported as ignored. Without a selection,
    // remove the folders of ungraded exercises, so that they are reported. With a selection, the
    // caller expects exercises to be left out, so their folders stay and are not reported.
    if !has_selection {
        candidates.retain(|folder| graded.iter().any(|id| folder.holds(id)));
    }
    // A wrapper has no code and contains another candidate, as `ex00-ex01/` does.
    remove_wrappers(&mut candidates);

    let with_code = search.folders.iter().filter(|folder| folder.has_code());
    let mut layout = Layout {
        name,
        with_code: with_code.cloned().collect(),
        unassigned: unassigned(&search.folders),
        ignored: ignored(&search.folders, &candidates),
        others: other_exercises,
        set_aside: published::list_possible_work(&search.folders, course, &graded),
        notes: search.notes,
        is_empty: candidates.is_empty(),
        // The extracted archives are deleted when this field is dropped.
        _scratch: search.scratch,
        ..Layout::default()
    };

    // Choose the best candidate for each exercise, and add a note if the choice is not obvious.
    for id in &graded {
        layout.choose(id, &candidates, &recognised);
    }

    // A folder such as `ex03/` that holds only that exercise is an upload of a single exercise,
    // unless the caller made its own selection.
    let found_only_that_exercise = layout.exercises.keys().eq(&upload_exercise);
    layout.is_single_exercise = is_exercise_folder && found_only_that_exercise && !has_selection;

    let missing = list_missing(&layout, course, &graded);
    let other_crates = unnamed::note_other_crates(&search.folders, &graded, &missing, &recognised);
    let is_explained = !other_crates.is_empty() || !layout.set_aside.is_empty();
    layout.notes.extend(other_crates);

    if layout.is_empty && !is_explained {
        layout.explain_emptiness(&graded);
    }
    let is_for_other_exercises = layout.is_empty && !layout.others.is_empty();
    if !is_for_other_exercises {
        layout.find_unassigned_code(&graded, &missing, &candidates);
    }
    truncate(&mut layout.notes, MAX_LISTED);
    Ok(layout)
}

/// Returns the exercise that the upload itself is clearly named after, as `ex03-paxos.zip` is.
fn exercise_of_upload(
    path: &Path,
    course: &Sought,
    recognised: &[ExerciseId],
) -> Option<ExerciseId> {
    if let Some(id) = identify::by_folder(path, course) {
        return Some(id.clone());
    }

    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let stem = archive::strip_archive_extension(&name).or(name.strip_suffix(".rs"));
    let stem = stem.unwrap_or(&name);
    let (id, quality) = identify::by_name(stem, recognised)?;
    (quality <= Match::Prefix).then_some(id)
}

/// Searches the folders of the upload `root`, and labels each folder that seems to hold one of the
/// `recognised` exercises.
///
/// Then searches the archives in the upload, if one of the `graded` exercises has no crate yet, or
/// if `open_archives` is `Always`.
fn explore(
    root: Folder,
    recognised: &[ExerciseId],
    graded: &[ExerciseId],
    open_archives: OpenArchives,
) -> Result<Search, LoadError> {
    let mut search = Search::new(recognised);
    if is_rust_file(&root.path) {
        search.open_rust_file(root)?;
    } else if root.path.is_file() {
        search.open(root)?;
    } else {
        search.walk(root)?;
    }

    let has_every_exercise = graded.iter().all(|id| has_real_crate(&search.folders, id));
    if open_archives == OpenArchives::Always || !has_every_exercise {
        while let Some(archive) = search.archives.pop_front() {
            search.open(archive)?;
        }
    }

    let lacks_exercise = !graded.iter().all(|id| has_real_crate(&search.folders, id));
    if lacks_exercise {
        search.note_limit();
    }
    Ok(search)
}

/// Returns whether one of `folders` has a crate of the exercise, and is not named like a backup.
fn has_real_crate(folders: &[Folder], id: &ExerciseId) -> bool {
    folders.iter().any(|folder| {
        folder.holds(id) && folder.contents == Contents::Crate && !is_spare_copy(&folder.name)
    })
}

/// Labels folders according to the `folder` settings in `course`, each of which gives the name of
/// an exercise's folder. A folder's label records which exercise the folder seems to hold, and how
/// well it matches.
///
/// Code in a folder with the configured name is labelled with that exercise.
///
/// Other folders that were labelled with the same exercise only by a guess then lose their label.
fn apply_folder_settings(folders: &mut [Folder], course: &Sought) {
    let mut found_by_setting = BTreeSet::new();
    for folder in folders.iter_mut() {
        if !folder.has_code() {
            continue;
        }

        if let Some(id) = identify::by_folder(folder.named_path(), course) {
            found_by_setting.extend((folder.contents == Contents::Crate).then_some(id));
            folder.assign(id.clone(), Match::Exact);
        }
    }

    for folder in folders {
        let Some(label) = &folder.label else {
            continue;
        };

        let is_inexact = !label.quality.is_whole_id();
        let is_inherited_from_parent = label.depth < folder.depth;
        let is_guess = is_inexact || is_inherited_from_parent;
        if is_guess && found_by_setting.contains(&label.id) {
            folder.label = None;
        }
    }
}

/// If the upload's only code is one Rust file that is named after one of the `recognised` exercises,
/// labels the file's folder with that exercise.
fn label_by_lone_file(folders: &mut [Folder], recognised: &[ExerciseId]) {
    let mut with_code = folders.iter_mut().filter(|folder| folder.has_code());
    let (Some(folder), None) = (with_code.next(), with_code.next()) else {
        return;
    };

    let entries = fs::read_dir(&folder.path).into_iter().flatten().flatten();
    let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
    let code = Vec::from_iter(names.filter(|name| name.ends_with(".rs") && !name.starts_with('.')));

    let is_unknown = folder.label.is_none() && folder.contents == Contents::Partial;
    if let ([name], true) = (&code[..], is_unknown)
        && let Some((id, quality)) = identify::by_name(name.trim_end_matches(".rs"), recognised)
        && quality <= Match::Prefix
    {
        folder.assign(id, Match::Inferred);
    }
}

/// Returns the `graded` exercises of `course` that have no code in `layout`, with their outlines.
fn list_missing<'c>(
    layout: &Layout,
    course: &'c Sought,
    graded: &[ExerciseId],
) -> Vec<(&'c ExerciseId, Outline)> {
    let mut missing = Vec::new();
    for (id, exercise) in course {
        let has_code = layout.with_code.iter().any(|folder| folder.holds_work(id));
        if graded.contains(id) && !has_code {
            missing.push((id, Outline::of(exercise)));
        }
    }
    missing
}

/// Returns the exercises that the folders in `candidates` seem to hold, and that are not part of
/// `course`.
fn exercises_outside(course: &Sought, candidates: &[&Folder]) -> BTreeSet<ExerciseId> {
    let mut outside = BTreeSet::new();
    for folder in candidates {
        if let Some(label) = &folder.label
            && !course.contains_key(&label.id)
        {
            outside.insert(label.id.clone());
        }
    }
    outside
}

/// Removes from `candidates` each folder that only wraps other candidates: the folder has no code
/// of its own, and another candidate is inside it. An example is `ex00-ex01/` around
/// `ex00-ex01/ex00/`.
fn remove_wrappers(candidates: &mut Vec<&Folder>) {
    let wrappers = ancestors(candidates);
    candidates.retain(|folder| folder.has_code() || !wrappers.contains(Path::new(&folder.name)));
}

/// Returns the `folders` that belong to no exercise. A folder that is linked to an exercise only by
/// the name of the whole upload is returned too.
fn unassigned(folders: &[Folder]) -> Vec<Folder> {
    folders
        .iter()
        .filter(|folder| !folder.is_labelled_by_subfolder())
        .cloned()
        .collect()
}

/// Returns the paths in the upload of all folders that contain one of the `folders`.
fn ancestors<'a>(folders: &[&'a Folder]) -> BTreeSet<&'a Path> {
    folders
        .iter()
        .flat_map(|folder| Path::new(&folder.name).ancestors().skip(1))
        .collect()
}

/// Returns the paths of the upload's `folders` that are reported as ignored: the topmost folders
/// that neither are, contain nor lie inside one of the `candidates`.
///
/// A candidate is a folder that may hold an exercise, and a wrapper is a folder above one. With the
/// candidate `hw/ex00`, the folder `hw/notes` is returned, but `hw` and `hw/notes/old` are not.
fn ignored(folders: &[Folder], candidates: &[&Folder]) -> Vec<String> {
    let used: BTreeSet<&Path> = candidates
        .iter()
        .map(|folder| Path::new(&folder.name))
        .collect();
    let mut wrappers = ancestors(candidates);
    // The upload itself is a wrapper even if there is no candidate.
    wrappers.insert(Path::new(""));

    let mut names = Vec::new();
    for folder in folders {
        let name = Path::new(&folder.name);
        let is_topmost = name
            .parent()
            .is_some_and(|parent| wrappers.contains(parent));
        let is_in_candidate = name.ancestors().any(|outer| used.contains(outer));
        if is_topmost && !wrappers.contains(name) && !is_in_candidate {
            names.push(folder.name.clone());
        }
    }

    names.sort();
    truncate(&mut names, MAX_LISTED);
    names
}
