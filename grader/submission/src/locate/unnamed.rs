//! Decides whether code whose folder names no exercise is the work.
//!
//! A student has chosen the files of an upload, so its code is the work unless something speaks
//! against that. A repository holds much else, so its code needs evidence. Code that may be the work,
//! and is not graded, gets a note, which is a question in a class.

use std::collections::BTreeSet;
use std::path::PathBuf;

use super::folder::Folder;
use super::identify::{self, Contents, Match, package_name};
use super::likeness::{Code, Likeness, Outline};
use super::published::is_named_like_solution;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// Labels the `folders` that can be taken for `exercise`, the only exercise that was asked for. Does
/// nothing if the student has some code in a subfolder that is already assigned to an exercise.
///
/// `recognised` lists all exercises of the course.
pub(super) fn assume_exercise(
    folders: &mut [Folder],
    exercise: &Exercise,
    recognised: &[ExerciseId],
) {
    let mut named = Vec::from_iter(folders.iter());
    named.retain(|it| it.has_code() && it.is_labelled_by_subfolder() && !it.is_set_aside);
    if !named.iter().all(|it| is_named_like_solution(it, exercise)) {
        return;
    }
    let is_beside_solution = !named.is_empty();

    let outline = Outline::of(exercise);
    let mut projects = Vec::new();
    for folder in folders.iter().filter(|it| it.is_project()) {
        let is_published = folder.is_in_repository() && is_named_like_solution(folder, exercise);
        let is_other_exercise = names_other_exercise(folder, &exercise.id, recognised)
            && !outline.has_package_in(&folder.path);
        if !folder.is_labelled_by_subfolder() && !is_published && !is_other_exercise {
            projects.push((folder, Code::read(&folder.path).compare(&outline)));
        }
    }

    let accepted = accept(&projects, exercise, is_beside_solution);
    let paths = BTreeSet::from_iter(accepted.iter().map(|it| it.path.clone()));
    let crates = accepted.iter().filter(|it| it.contents == Contents::Crate);
    let crate_paths: BTreeSet<PathBuf> = crates.map(|it| it.path.clone()).collect();

    for folder in folders {
        // A crate includes the packages inside it, such as its path crates.
        let is_accepted = folder.project.as_ref().is_some_and(|it| paths.contains(it))
            || folder.path.ancestors().any(|it| crate_paths.contains(it));
        if is_accepted && folder.has_code() && !folder.is_labelled_by_subfolder() {
            folder.assign(exercise.id.clone(), Match::Inferred);
        }
    }
}

/// Returns the `projects` that count as `exercise`. Each comes with its likeness to the exercise.
///
/// `is_beside_solution` says whether the upload also has a folder such as `lab1-solution`, which is
/// the work unless a project clearly is.
fn accept<'f>(
    projects: &[(&'f Folder, Likeness)],
    exercise: &Exercise,
    is_beside_solution: bool,
) -> Vec<&'f Folder> {
    let mut has_related_root = false;
    let mut has_complete_project = false;
    for (folder, likeness) in projects {
        has_related_root |= folder.is_repository() && *likeness != Likeness::Unrelated;
        has_complete_project |= !folder.is_repository() && *likeness == Likeness::Complete;
    }

    let mut accepted = Vec::new();
    for &(folder, likeness) in projects {
        let is_work = match likeness {
            // A course that prescribes folders may have the same crate in each week's folder.
            Likeness::Complete if folder.is_in_repository() && !folder.is_repository() => {
                exercise.folder.is_none() && !has_related_root
            }
            Likeness::Complete => true,
            Likeness::Possible if folder.is_in_repository() => {
                folder.is_repository() && !has_complete_project
            }
            Likeness::Possible => !is_beside_solution,
            // The report on loose files says which files of the starter they should replace.
            Likeness::Unrelated => {
                let is_loose = package_name(&folder.path).is_none();
                is_loose && !folder.is_in_repository() && !is_beside_solution
            }
        };
        if is_work {
            accepted.push(folder);
        }
    }
    accepted
}

/// Returns whether the package or the only file in `folder` is named after one of the `recognised`
/// exercises other than `id`.
fn names_other_exercise(folder: &Folder, id: &ExerciseId, recognised: &[ExerciseId]) -> bool {
    let Some(label) = &folder.label else {
        return false;
    };
    if label.id == *id || !recognised.contains(&label.id) {
        return false;
    }

    // Nobody has handed in a repository for this exercise, so a looser name is enough there.
    let is_named_by_contents = folder.is_in_repository() && label.quality == Match::Inferred;
    let package = identify::clearly_by_package(&folder.path, recognised);
    is_named_by_contents || package.as_ref() == Some(&label.id)
}

/// Returns a note on each of the `folders` that is not graded only because its package names an
/// exercise that is not `graded`, and that may be the work on one of the `missing` exercises.
pub(super) fn note_other_crates(
    folders: &[Folder],
    graded: &[ExerciseId],
    missing: &[(&ExerciseId, Outline)],
    recognised: &[ExerciseId],
) -> Vec<Message> {
    let mut notes = Vec::new();
    let Some((first_missing, _)) = missing.first() else {
        return notes;
    };

    for folder in folders.iter().filter(|it| it.is_project()) {
        let Some(label) = folder.label.as_ref().filter(|it| !graded.contains(&it.id)) else {
            continue;
        };
        let is_upload =
            folder.depth == 0 && names_other_exercise(folder, first_missing, recognised);
        let is_named_by_package = folder.has_own_label() && label.quality == Match::Inferred;
        if folder.is_set_aside || !(is_upload || is_named_by_package) {
            continue;
        }

        // The crates of earlier weeks are expected in subfolders, so those need more evidence.
        let is_everything = is_upload || !folder.is_in_repository() || folder.is_repository();
        let code = Code::read(&folder.path);
        let may_be_work = |outline: &Outline| match code.compare(outline) {
            Likeness::Complete => true,
            Likeness::Possible => is_everything,
            Likeness::Unrelated => false,
        };

        let other = label.id.as_str();
        if let Some((id, _)) = missing.iter().find(|(_, outline)| may_be_work(outline)) {
            let name = if is_upload { "." } else { &folder.name };
            let id = id.as_str();
            notes.push(msg!(
                "note-other-crate",
                id = id,
                folder = name,
                other = other
            ));
        } else if is_upload {
            let example = first_missing.as_str();
            notes.push(msg!(
                "note-other-exercises",
                found = other,
                example = example
            ));
        }
    }
    notes
}

/// Returns the paths of the projects among `folders` that lie in a repository, and cannot be work on
/// any of the `missing` exercises. A lecture's example is such a project.
pub(super) fn find_unrelated(
    folders: &[Folder],
    missing: &[(&ExerciseId, Outline)],
) -> BTreeSet<PathBuf> {
    let mut unrelated = BTreeSet::new();
    for folder in folders {
        if !folder.is_project() || !folder.is_in_repository() {
            continue;
        }

        let code = Code::read(&folder.path);
        let mut likenesses = missing.iter().map(|(_, outline)| code.compare(outline));
        if likenesses.all(|it| it == Likeness::Unrelated) {
            unrelated.insert(folder.path.clone());
        }
    }
    unrelated
}
