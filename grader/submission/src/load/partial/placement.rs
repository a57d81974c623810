//! Finds the path in the crate of each file of a partial upload.
//!
//! A file can be one of the starter's, or a module that the code declares and that has no file yet.
//! Its path must be the end of that one. If several fit, evidence decides, or else nothing does.

use std::collections::{BTreeMap, BTreeSet};

use super::files::{File, moved_program};
use crate::cfg::Cfg;
use crate::completion::is_outside_build;
use crate::modules::{self, parent};
use crate::sources::{file_name, normalize};
use moulinette_course::module_tree::other_module_file;
use moulinette_model::exercise::Exercise;

/// The most times that files are placed, each time with the modules that the last have declared.
const MAX_ROUNDS: usize = 10;

/// The place of a file in the crate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Place {
    At(String),
    /// These paths fit equally well.
    AnyOf(Vec<String>),
    Unknown,
}

/// Returns the place of each of `files`, in their order.
pub(super) fn place(files: &[File], exercise: &Exercise) -> Vec<Place> {
    let mut paths: BTreeSet<String> = exercise.starter.files.keys().cloned().collect();
    paths.insert(exercise.entry.clone());
    paths.extend(moved_modules(files, &paths));
    paths.extend(moved_programs(files, exercise).cloned());

    let mut places = Vec::new();
    for _ in 0..MAX_ROUNDS {
        places = files
            .iter()
            .map(|file| choose(file, files, &paths, exercise))
            .collect();

        let count = paths.len();
        paths.extend(missing_modules(files, &places, exercise));
        paths.extend(quoted_files(files, &places));
        if paths.len() == count {
            break;
        }
    }
    places
}

/// Chooses among the `paths` of the crate for `file`, which is one of `files`.
fn choose(file: &File, files: &[File], paths: &BTreeSet<String>, exercise: &Exercise) -> Place {
    let starter = &exercise.starter;
    let mut candidates: Vec<&String> = paths.iter().filter(|path| fits(file, path)).collect();

    let is_unchanged = |path: &str| {
        let original = starter.files.get(path);
        original.is_some_and(|bytes| file.contents.as_ref() == Ok(bytes))
    };

    // A file that shares its name with a test file is the work, unless it is a copy of that file.
    prefer(&mut candidates, |path| {
        is_unchanged(path) && is_outside_build(path)
    });
    prefer(&mut candidates, |path| !is_outside_build(path));

    // The evidence, strongest first: the names around the file, its contents, and the assignment.
    prefer(&mut candidates, |path| {
        is_beside_root(file, files, path, exercise)
    });
    prefer(&mut candidates, |path| count_named_folders(file, path));
    prefer(&mut candidates, is_unchanged);
    prefer(&mut candidates, |path| {
        let folder = parent(path).trim_end_matches('/');
        starter.assigned_folders.contains(folder)
    });

    match candidates.as_slice() {
        [] => Place::Unknown,
        [path] => Place::At((*path).clone()),
        // A copy of several equal files changes nothing, whichever it is.
        [path, ..] if is_unchanged(path) => Place::At((*path).clone()),
        _ => Place::AnyOf(candidates.into_iter().cloned().collect()),
    }
}

/// Keeps the `candidates` with the highest `score`.
fn prefer<S: Ord>(candidates: &mut Vec<&String>, score: impl Fn(&str) -> S) {
    let best = candidates.iter().map(|path| score(path)).max();
    candidates.retain(|path| Some(score(path)) == best);
}

/// Returns whether `file` may be `path` of the crate.
fn fits(file: &File, path: &str) -> bool {
    if file.has_full_path {
        return file.path == path;
    }
    folders_before(file, path).is_some()
}

/// Returns the start of `path` if the rest is the path of `file`, such as `src/list/` for `iter.rs`.
fn folders_before<'p>(file: &File, path: &'p str) -> Option<&'p str> {
    let start = path.strip_suffix(file.path.trim_start_matches("src/"))?;
    (start.is_empty() || start.ends_with('/')).then_some(start)
}

/// Returns whether the crate root was uploaded next to `file`, and `path` keeps them so.
fn is_beside_root(file: &File, files: &[File], path: &str, exercise: &Exercise) -> bool {
    let root = &exercise.entry;
    folders_before(file, path) == Some(parent(root))
        && files
            .iter()
            .any(|other| other.surroundings == file.surroundings && other.path == file_name(root))
}

/// Counts the last folders of `path` that the folders and archives around `file` are named after.
fn count_named_folders(file: &File, path: &str) -> usize {
    let folders = folders_before(file, path).unwrap_or_default();
    let innermost_first = folders.rsplit('/').filter(|folder| !folder.is_empty());
    innermost_first
        .zip(&file.surroundings)
        .take_while(|(folder, name)| has_word(name, folder))
        .count()
}

/// Returns whether `name` has `word` between other words, as `ada_week2-1.zip` has `week2`.
fn has_word(name: &str, word: &str) -> bool {
    name.match_indices(word).any(|(start, _)| {
        let before = &name[..start];
        let after = &name[start + word.len()..];
        !before.ends_with(char::is_alphanumeric) && !after.starts_with(char::is_alphanumeric)
    })
}

/// Returns `list/mod.rs` for each `list.rs` among `paths` that was uploaded in that form.
fn moved_modules(files: &[File], paths: &BTreeSet<String>) -> Vec<String> {
    let mut moved = Vec::new();
    for path in paths {
        let Some(other) = other_module_file(path) else {
            continue;
        };

        // A bare `mod.rs` does not say which module it is.
        let has_name = |file: &File| file.path != "mod.rs" || count_named_folders(file, &other) > 0;
        if files
            .iter()
            .any(|file| fits(file, &other) && has_name(file))
        {
            moved.push(other);
        }
    }
    moved
}

/// Returns the paths of the `files` that are programs of the exercise, moved into `src/bin`.
fn moved_programs<'a>(
    files: &'a [File],
    exercise: &'a Exercise,
) -> impl Iterator<Item = &'a String> {
    let paths = files.iter().map(|file| &file.path);
    paths.filter(|path| moved_program(path, exercise).is_some())
}

/// Returns the files that the crate lacks for its `mod name;` items, with `files` in their `places`.
fn missing_modules(files: &[File], places: &[Place], exercise: &Exercise) -> Vec<String> {
    let mut code = BTreeMap::new();
    for (path, bytes) in exercise.starter.files.iter() {
        if path.ends_with(".rs") {
            code.insert(path.clone(), String::from_utf8_lossy(bytes).into_owned());
        }
    }
    for (file, path) in placed(files, places) {
        if let Some(other) = other_module_file(path) {
            code.remove(&other);
        }
        code.insert(path.clone(), file.text().to_owned());
    }

    let cfg = Cfg::new("", &[], true);
    let mut missing = Vec::new();
    let programs = exercise.programs.iter().map(|program| &program.path);
    let programs = programs.chain(moved_programs(files, exercise));
    for root in programs.chain([&exercise.entry]) {
        for module in modules::read(&code, root, &cfg) {
            for item in &module.items {
                missing.extend(choose_module_file(&item.missing_files, files).cloned());
            }
        }
    }
    missing
}

/// Chooses the file of a module among its `candidates`: `name.rs` if one of the uploaded `files`
/// has that name, and otherwise `name/mod.rs`.
fn choose_module_file<'c>(candidates: &'c [String], files: &[File]) -> Option<&'c String> {
    for candidate in candidates {
        let name = file_name(candidate);
        if files.iter().any(|file| file_name(&file.path) == name) {
            return Some(candidate);
        }
    }
    candidates.last()
}

/// Returns the paths of the files without a place that a placed file quotes, as in `include_str!`.
fn quoted_files(files: &[File], places: &[Place]) -> Vec<String> {
    let mut quoted = BTreeSet::new();
    for (file, path) in placed(files, places) {
        let literals = file.text().split('"').filter(|text| !text.contains('\n'));
        quoted.extend(literals.filter_map(|text| normalize(&format!("{}{text}", parent(path)))));
    }

    let mut paths = Vec::new();
    for (file, place) in files.iter().zip(places) {
        if *place == Place::Unknown {
            paths.extend(quoted.iter().filter(|path| fits(file, path)).cloned());
        }
    }
    paths
}

/// Returns the Rust files that have one place, each with that path.
fn placed<'a>(
    files: &'a [File],
    places: &'a [Place],
) -> impl Iterator<Item = (&'a File, &'a String)> {
    files.iter().zip(places).filter_map(|pair| match pair {
        (file, Place::At(path)) if file.is_rust() => Some((file, path)),
        _ => None,
    })
}
