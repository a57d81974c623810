//! Sets aside the course's own code that has reached a student's folder: published solutions, and the
//! examples of lectures.
//!
//! A folder that is *set aside* keeps its label, but is never graded.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::Sought;
use super::folder::Folder;
use super::identify::{Contents, is_spare_copy, package_name, words};
use super::likeness::{Code, Likeness, Outline};
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;

/// The words in the names of published solutions, in English and French.
const SOLUTION_WORDS: &str = "solution solutions reference correction corrections \
    corrige corriges corrigé corrigés";

/// The words in the names of the examples of a course, in English and French.
const EXAMPLE_WORDS: &str = "lecture lectures example examples demo demos \
    exemple exemples démo démos amphi";

/// Returns whether the path of `folder` suggests a published solution of `exercise`.
pub(super) fn is_named_like_solution(folder: &Folder, exercise: &Exercise) -> bool {
    let own_words = list_own_words(&exercise.id, Some(exercise));
    has_word(&folder.name_in_repository(), SOLUTION_WORDS, &own_words)
}

/// Sets aside each crate of a repository that shares only a part of its name with an exercise of
/// `course`, as `lecture_vectors` does with `vectors`, and is an example by its name or its contents.
pub(super) fn set_aside_examples(folders: &mut [Folder], course: &Sought) {
    let mut examples = BTreeSet::new();
    for folder in folders.iter().filter(|it| it.is_candidate()) {
        let is_in_repository = folder.is_in_repository() && !folder.is_repository();
        if let Some(label) = &folder.label
            && let Some(exercise) = course.get(&label.id)
            && is_in_repository
            && !label.quality.is_whole_id()
            && is_example(folder, exercise)
        {
            examples.insert(folder.path.clone());
        }
    }
    set_aside(folders, &examples);
}

/// Returns whether `folder` has another Cargo package than `exercise`, and either is named like an
/// example or has nothing of the exercise.
fn is_example(folder: &Folder, exercise: &Exercise) -> bool {
    let Some(package) = package_name(&folder.path) else {
        return false;
    };

    let outline = Outline::of(exercise);
    let has_id_as_package = words(&package) == words(exercise.id.as_str());
    if has_id_as_package || outline.has_package_in(&folder.path) {
        return false;
    }

    let names = format!("{} {package}", folder.name_in_repository());
    let own_words = list_own_words(&exercise.id, Some(exercise));
    has_word(&names, EXAMPLE_WORDS, &own_words)
        || Code::read(&folder.path).compare(&outline) == Likeness::Unrelated
}

/// Sets aside the folders that are named like the published solution of their exercise.
///
/// Students also call their own uploads `lab1-solution`. So outside a repository, such a folder is set
/// aside only beside another copy of the exercise.
pub(super) fn set_aside_solutions(folders: &mut [Folder], course: &Sought) {
    let mut solutions = Vec::new();
    // Each exercise with the folders around its other copies.
    let mut homes = BTreeSet::new();
    for folder in folders.iter().filter(|it| it.is_candidate()) {
        let Some(label) = &folder.label else {
            continue;
        };

        let own_words = list_own_words(&label.id, course.get(&label.id));
        let is_module =
            folder.contents != Contents::Crate && folder.name.split('/').any(|it| it == "src");
        if is_module {
            continue;
        }

        if has_word(&folder.name_in_repository(), SOLUTION_WORDS, &own_words) {
            solutions.push((folder, &label.id, own_words));
        } else if folder.has_code() && !is_spare_copy(&folder.name) {
            homes.extend(folder.path.ancestors().map(|home| (&label.id, home)));
        }
    }

    let mut paths = BTreeSet::new();
    for (folder, id, own_words) in solutions {
        let home = find_home(folder, &own_words);
        let is_beside_copy = home.is_some_and(|home| homes.contains(&(id, home)));
        if folder.is_in_repository() || is_beside_copy {
            paths.insert(folder.path.clone());
        }
    }
    set_aside(folders, &paths);
}

/// Returns the location on disk of the folder that has `solutions`, for a `folder` such as
/// `solutions/lab1`. Returns `None` if only the name of an archive suggests a solution, since each
/// archive may be an attempt of its own.
fn find_home<'f>(folder: &'f Folder, own_words: &[String]) -> Option<&'f Path> {
    let mut home = None;
    for (name, path) in folder.name.rsplit('/').zip(folder.path.ancestors()) {
        // An archive is extracted under another name.
        if !path.ends_with(name) {
            break;
        }
        if has_word(name, SOLUTION_WORDS, own_words) {
            home = path.parent();
        }
    }
    home
}

/// Sets aside the `folders` that are at or below one of the `paths` on disk.
fn set_aside(folders: &mut [Folder], paths: &BTreeSet<PathBuf>) {
    for folder in folders {
        folder.is_set_aside |= folder.path.ancestors().any(|it| paths.contains(it));
    }
}

/// Returns, for each `graded` exercise of `course`, the `folders` that are set aside although their
/// code may be work on that exercise.
pub(super) fn list_possible_work(
    folders: &[Folder],
    course: &Sought,
    graded: &[ExerciseId],
) -> BTreeMap<ExerciseId, Vec<Folder>> {
    let mut outermost =
        Vec::from_iter(folders.iter().filter(|it| it.is_set_aside && it.has_code()));
    let paths = BTreeSet::from_iter(outermost.iter().map(|it| it.path.as_path()));
    outermost.retain(|it| {
        !it.path
            .ancestors()
            .skip(1)
            .any(|outer| paths.contains(outer))
    });

    let mut possible = BTreeMap::new();
    for (id, exercise) in course.iter().filter(|(id, _)| graded.contains(id)) {
        let mut copies = outermost.clone();
        copies.retain(|folder| folder.holds(id));
        if copies.is_empty() {
            continue;
        }

        let outline = Outline::of(exercise);
        copies.retain(|folder| Code::read(&folder.path).compare(&outline) != Likeness::Unrelated);
        if !copies.is_empty() {
            possible.insert(id.clone(), copies.into_iter().cloned().collect());
        }
    }
    possible
}

/// Returns the words of the ID and of the `folder` setting of an exercise, which say nothing about a
/// folder of that exercise. The settings of an `exercise` that is not graded are unknown.
fn list_own_words(id: &ExerciseId, exercise: Option<&Exercise>) -> Vec<String> {
    let setting = exercise.and_then(|it| it.folder.as_deref());
    words(&format!("{id} {}", setting.unwrap_or_default()))
}

/// Returns whether `path` has one of the words in `list`, perhaps with a number as in `solution2`. The
/// `own_words` do not count.
fn has_word(path: &str, list: &str, own_words: &[String]) -> bool {
    words(path).iter().any(|word| {
        let stem = word.trim_end_matches(|c: char| c.is_ascii_digit());
        !own_words.contains(word) && list.split(' ').any(|listed| listed == stem)
    })
}
