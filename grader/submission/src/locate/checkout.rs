//! Tells the crates of exercises from the other crates in a checkout of a course.
//!
//! If only a part of a course is graded, the rest of it has folders that resemble an exercise by
//! name, as `loops_advanced` resembles `loops`, or as one chapter's `intro` resembles another's.
//! Their packages tell them apart.

use std::collections::{BTreeMap, BTreeSet};
use std::slice;

use super::Sought;
use super::folder::Folder;
use super::identify::{self, Contents, Match, is_spare_copy, package_name};
use moulinette_model::ids::ExerciseId;

/// Removes the label of each folder whose package is not that of the exercise it resembles.
pub(super) fn release_other_packages(folders: &mut [Folder], course: &Sought) {
    let own_packages = find_own_packages(folders, course);
    // An upload without any crate in its expected place is no checkout.
    if own_packages.is_empty() {
        return;
    }

    // Without a crate that is no exercise, an unexpected package is the student's own choice.
    let has_other_crates = folders.iter().any(|folder| {
        let is_crate = folder.contents == Contents::Crate && package_name(&folder.path).is_some();
        is_crate && (folder.label.is_none() || differs_from_own(folder, &own_packages))
    });

    for folder in folders {
        let Some(label) = &folder.label else {
            continue;
        };
        let Some(package) = package_name(&folder.path) else {
            continue;
        };

        // If the exercise's crate is missing or renamed, a mere word of a folder's name is not
        // enough to grade another crate of the checkout in its place. The number of an exercise is.
        let is_unrelated = has_other_crates
            && !own_packages.contains_key(&label.id)
            && label.quality == Match::Loose
            && label.id.number().is_none()
            && match_package(&package, &label.id).is_none();
        if is_unrelated || differs_from_own(folder, &own_packages) {
            folder.label = None;
        }
    }
}

/// Returns whether the exercise that `folder` resembles is in its place, with another package.
fn differs_from_own(
    folder: &Folder,
    own_packages: &BTreeMap<ExerciseId, BTreeSet<String>>,
) -> bool {
    let own = folder
        .label
        .as_ref()
        .and_then(|label| own_packages.get(&label.id));
    own.zip(package_name(&folder.path))
        .is_some_and(|(own, package)| !own.contains(&package))
}

/// Returns the packages of the crates that are where the course expects an exercise. Of several,
/// one that is named after the exercise wins.
fn find_own_packages(
    folders: &[Folder],
    course: &Sought,
) -> BTreeMap<ExerciseId, BTreeSet<String>> {
    let mut own_packages: BTreeMap<ExerciseId, BTreeSet<String>> = BTreeMap::new();
    for folder in folders {
        if let Some(label) = &folder.label
            && is_in_place(folder, &label.id, course)
            && let Some(package) = package_name(&folder.path)
        {
            own_packages
                .entry(label.id.clone())
                .or_default()
                .insert(package);
        }
    }

    for (id, packages) in &mut own_packages {
        let is_namesake = |package: &String| {
            match_package(package, id).is_some_and(|quality| quality <= Match::OtherCase)
        };
        if packages.iter().any(is_namesake) {
            packages.retain(is_namesake);
        }
    }
    own_packages
}

/// Returns whether `folder` is a crate with the name that the course expects for exercise `id`.
fn is_in_place(folder: &Folder, id: &ExerciseId, course: &Sought) -> bool {
    if folder.contents != Contents::Crate || is_spare_copy(&folder.name) {
        return false;
    }

    let path = folder.named_path();
    match course.get(id) {
        Some(Some(setting)) => path.ends_with(setting),
        // Any folder with the number of an exercise is a version of it, such as `ex03-final`.
        Some(None) => id.number().is_none() && path.ends_with(id.as_str()),
        None => false,
    }
}

/// Returns how well the name of a package matches the exercise `id`.
fn match_package(package: &str, id: &ExerciseId) -> Option<Match> {
    let (named, quality) = identify::by_name(package, slice::from_ref(id))?;
    (named == *id).then_some(quality)
}
