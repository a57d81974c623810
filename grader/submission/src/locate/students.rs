//! Tells the folder of a class from the folder of one student who has kept copies of an exercise.
//!
//! In a class, the copies lie in different subfolders of one folder, as `ada/ex00` and `bob/ex00`
//! do, and that folder has no exercise of its own.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::Sought;
use super::folder::Folder;
use super::identify::{Match, is_spare_copy};
use crate::archive;
use moulinette_model::ids::ExerciseId;

/// Returns an exercise that several students have among the folders `with_code`, and its copies.
/// Only an exercise of `course` that `is_graded` is returned.
pub(super) fn find(
    with_code: Vec<Folder>,
    course: &Sought,
    is_graded: impl Fn(&ExerciseId) -> bool,
) -> Option<(ExerciseId, Vec<Folder>)> {
    let mut exercises: BTreeMap<ExerciseId, Vec<Folder>> = BTreeMap::new();
    for folder in with_code {
        let is_copy = folder.is_candidate() && !is_spare_copy(&folder.name);
        if is_copy && let Some(label) = &folder.label {
            exercises.entry(label.id.clone()).or_default().push(folder);
        }
    }

    for (id, copies) in &mut exercises {
        // Loose files beside a crate are its tests or examples.
        let best = copies.iter().map(|copy| copy.contents).min();
        copies.retain(|copy| Some(copy.contents) == best);

        // An exercise at the very path that the course prescribes shows a student's repository.
        if let Some(path) = course.get(id).and_then(|it| it.folder.as_ref())
            && copies.iter().any(|copy| copy.name == *path)
        {
            return None;
        }
    }

    for (id, copies) in exercises.iter().filter(|(id, _)| is_graded(id)) {
        let Some(parent) = parent_of_owners(copies) else {
            continue;
        };

        let has_own_exercise = |folder| exercises.values().any(|it| has_main_copy(folder, it));
        if !parent.ancestors().any(has_own_exercise) {
            return Some((id.clone(), copies.clone()));
        }
    }
    None
}

/// Returns the innermost folder around all `copies`, if they lie in several of its subfolders.
/// `work` and `work.zip` count as one subfolder.
fn parent_of_owners(copies: &[Folder]) -> Option<&Path> {
    let paths: Vec<&Path> = copies.iter().map(|copy| Path::new(&copy.name)).collect();
    let mut outer = paths.first().copied()?.ancestors();
    let parent = outer.find(|outer| paths.iter().all(|path| path.starts_with(outer)))?;

    let mut owners = BTreeSet::new();
    for path in paths {
        // A copy that contains all other copies has no further name, and is one student's crate.
        let name = path.iter().nth(parent.iter().count())?.to_str()?;
        owners.insert(archive::strip_archive_extension(name).unwrap_or(name));
    }
    (owners.len() > 1).then_some(parent)
}

/// Returns whether one of the `copies` lies directly in `folder`, and has a clearer name than the
/// other copies there.
fn has_main_copy(folder: &Path, copies: &[Folder]) -> bool {
    let mut qualities = Vec::new();
    for copy in copies {
        if Path::new(&copy.name).parent() == Some(folder)
            && copy.has_own_label()
            && let Some(label) = &copy.label
        {
            qualities.push(label.quality);
        }
    }

    // `ex00-clock` alone is a student's crate, but `ex00-ada` beside `ex00-bob` is a class.
    let has_lone_prefixed_name = qualities == [Match::Prefix];
    let has_id_as_name = qualities.iter().any(|it| *it <= Match::OtherCase);
    has_id_as_name || has_lone_prefixed_name
}
