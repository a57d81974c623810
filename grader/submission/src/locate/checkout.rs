//! Distinguishes the crates of exercises from the other crates in a checkout of a whole course.
//!
//! If only a part of a course is graded, the checkout has other folders whose names resemble an
//! exercise. `loops_advanced` resembles `loops`, and one chapter's `intro` resembles another
//! chapter's. The package names in their manifests tell such folders apart.

use std::collections::{BTreeMap, BTreeSet};
use std::slice;

use super::Sought;
use super::folder::Folder;
use super::identify::{self, Contents, Match, is_spare_copy, package_name};
use moulinette_model::ids::ExerciseId;

/// For each exercise, the names of the Cargo packages in the folders where the course expects the
/// exercise.
type ExpectedPackages = BTreeMap<ExerciseId, BTreeSet<String>>;

/// Prevents an unrelated crate from being graded when the upload is a checkout of a whole course.
/// For example, the folder `loops_advanced` may be mistaken for the exercise `loops`.
///
/// A folder's label says which exercise the folder seems to hold. This removes the label if the
/// name of the folder's Cargo package shows that the folder is another crate. `course` has the path
/// at which each exercise is expected, if the exercise sets one.
pub(super) fn release_other_packages(folders: &mut [Folder], course: &Sought) {
    // For each exercise that is at its expected path, get the names of the Cargo packages there.
    let expected = find_expected_packages(folders, course);
    // An upload without any crate in its expected place is no checkout.
    if expected.is_empty() {
        return;
    }

    // Find out whether the upload has any crate that is not an exercise. If it has none, an unusual
    // package name is only the student's own choice.
    let has_other_crates = folders.iter().any(|folder| {
        let is_crate = folder.contents == Contents::Crate && package_name(&folder.path).is_some();
        is_crate && (folder.label.is_none() || has_unexpected_package(folder, &expected))
    });

    for folder in folders {
        let Some(label) = &folder.label else {
            continue;
        };
        let Some(package) = package_name(&folder.path) else {
            continue;
        };

        // The exercise's own crate may be missing or renamed. Another crate must not be graded in
        // its place merely because its folder's name shares a word with the exercise
        //. A numbered exercise is exempt, since its number identifies it.
        let is_exercise_missing = !expected.contains_key(&label.id);
        let shares_only_a_word = label.quality == Match::Loose && label.id.number().is_none();
        let is_unrelated = has_other_crates
            && is_exercise_missing
            && shares_only_a_word
            && match_package(&package, &label.id).is_none();

        // A package is unexpected if the exercise's real crate was found, and has another name.
        if is_unrelated || has_unexpected_package(folder, &expected) {
            folder.label = None;
        }
    }
}

/// Returns whether `folder` seems to hold an exercise, but has another Cargo package name than the
/// folders at that exercise's expected path. `expected` has the package names of those folders, by
/// exercise.
fn has_unexpected_package(folder: &Folder, expected: &ExpectedPackages) -> bool {
    let Some(label) = &folder.label else {
        return false;
    };
    let Some(expected_names) = expected.get(&label.id) else {
        return false;
    };

    package_name(&folder.path).is_some_and(|name| !expected_names.contains(&name))
}

/// Returns, for each exercise, the names of the Cargo packages in the `folders` that are at the
/// path where the course expects the exercise. A folder's label says which exercise the folder
/// seems to hold.
///
/// If several folders qualify for one exercise, and some of their packages are named after the
/// exercise, only those names are kept.
fn find_expected_packages(folders: &[Folder], course: &Sought) -> ExpectedPackages {
    let mut expected = ExpectedPackages::new();
    for folder in folders {
        if let Some(label) = &folder.label
            && is_in_place(folder, &label.id, course)
            && let Some(package) = package_name(&folder.path)
        {
            expected
                .entry(label.id.clone())
                .or_default()
                .insert(package);
        }
    }

    for (id, packages) in &mut expected {
        let is_namesake = |package: &String| {
            match_package(package, id).is_some_and(|quality| quality.is_whole_id())
        };
        if packages.iter().any(is_namesake) {
            packages.retain(is_namesake);
        }
    }
    expected
}

/// Returns whether `folder` is a crate with the path that the course expects for the exercise `id`:
/// the exercise's `folder` setting, or by default its ID.
fn is_in_place(folder: &Folder, id: &ExerciseId, course: &Sought) -> bool {
    if folder.contents != Contents::Crate || is_spare_copy(&folder.name) {
        return false;
    }

    let path = folder.named_path();
    match course.get(id).map(|exercise| &exercise.folder) {
        Some(Some(setting)) => path.ends_with(setting),
        // A numbered exercise has no single expected place, because any folder with its number,
        // such as `ex03-final`, is a copy of the exercise.
        Some(None) => id.number().is_none() && path.ends_with(id.as_str()),
        None => false,
    }
}

/// Returns how well `package`, the name of a Cargo package, matches the exercise `id`, or `None` if
/// it does not match.
fn match_package(package: &str, id: &ExerciseId) -> Option<Match> {
    let (named, quality) = identify::by_name(package, slice::from_ref(id))?;
    (named == *id).then_some(quality)
}
