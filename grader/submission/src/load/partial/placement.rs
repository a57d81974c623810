//! Finds the path in the crate of each file of a partial upload.
//!
//! An uploaded file can replace a file of the starter, or hold a module that the code declares and
//! that has no file yet. The path in the crate must end with the uploaded path: `iter.rs` fits
//! `src/list/iter.rs`. If several paths fit, the evidence in [`choose`] decides. A tie is reported,
//! never guessed.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::files::{File, moved_program};
use crate::cfg::Cfg;
use crate::completion::is_outside_build;
use crate::file::normalize_code;
use crate::modules::{self, parent};
use crate::sources::{file_name, normalize};
use moulinette_course::rust::module_files::other_module_file;
use moulinette_model::exercise::Exercise;

/// The maximum number of rounds in which uploaded files are matched with paths in the crate. Each
/// round can match the modules that the files of the previous round declare.
const MAX_ROUNDS: usize = 10;

/// The result of looking for the path in the crate of one file of a partial upload.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Place {
    /// The file has this path in the crate.
    At(String),
    /// These paths fit the file equally well.
    AnyOf(Vec<String>),
    /// No path of the crate fits the file.
    Unknown,
}

/// Works out the path in the crate of each of the `files` of a partial upload, and returns the
/// results in the same order. For example, an uploaded `iter.rs` is placed at `src/list/iter.rs`.
pub(super) fn place(files: &[File], exercise: &Exercise) -> Vec<Place> {
    // Collect the paths that a file can be placed at: the starter's files, the crate's root file,
    // and the paths to which the student has moved a module or a program.
    let mut paths: BTreeSet<String> = exercise.starter.files.keys().cloned().collect();
    paths.insert(exercise.entry.clone());
    paths.extend(exercise.tests.work_files.iter().cloned());
    paths.extend(moved_modules(files, &paths));
    paths.extend(moved_programs(files, exercise).cloned());

    let mut places = Vec::new();
    for _ in 0..MAX_ROUNDS {
        places = files
            .iter()
            .map(|file| choose(file, files, &paths, exercise))
            .collect();

        // The placed files may refer to further files, with `mod name;` or in a string as for
        // `include_str!`. Stop when they add no new path.
        let known_before = paths.len();
        paths.extend(missing_modules(files, &places, exercise));
        paths.extend(quoted_files(files, &places));
        if paths.len() == known_before {
            break;
        }
    }
    places
}

/// Chooses which of the crate's known `paths` the uploaded `file` stands for. `files` are all files
/// of the partial upload, including `file`.
fn choose(file: &File, files: &[File], paths: &BTreeSet<String>, exercise: &Exercise) -> Place {
    let starter = &exercise.starter;

    // A path fits if it ends with the uploaded path: `iter.rs` fits `src/list/iter.rs`.
    let mut candidates: Vec<&String> = paths.iter().filter(|path| fits(file, path)).collect();
    if candidates.is_empty() {
        let is_taken = |path: &str| files.iter().any(|other| fits(other, path));
        let similar = paths.iter().filter(|path| fits_in_any_case(file, path));
        candidates.extend(similar.filter(|path| !is_taken(path)));
    }

    let equals_starter_at = |path: &str| {
        let original = starter.files.get(path);
        original.is_some_and(|bytes| file.contents.as_ref() == Ok(bytes))
    };

    // Earlier rules take precedence. A file that fits both a source file and a test or an example
    // is taken for the source file, unless it is an exact copy of the test or example.
    retain_best(&mut candidates, |path| {
        equals_starter_at(path) && is_outside_build(path, exercise)
    });
    retain_best(&mut candidates, |path| !is_outside_build(path, exercise));

    // Then prefer, in this order: the path that keeps the file next to an uploaded crate root, the
    // path whose folders are named in the upload (`week2` in `ada_week2.zip`), the path whose
    // starter file is identical, and a path in a folder that the assignment is about.
    retain_best(&mut candidates, |path| {
        is_beside_root(file, files, path, exercise)
    });
    retain_best(&mut candidates, |path| count_named_folders(file, path));
    retain_best(&mut candidates, equals_starter_at);
    retain_best(&mut candidates, |path| {
        let folder = parent(path).trim_end_matches('/');
        starter.assigned_folders.contains(folder)
    });

    match candidates.as_slice() {
        [] => Place::Unknown,
        [path] => Place::At((*path).clone()),
        // If the file equals several files of the starter, the choice among them makes no
        // difference.
        [path, ..] if equals_starter_at(path) => Place::At((*path).clone()),
        _ => Place::AnyOf(candidates.into_iter().cloned().collect()),
    }
}

/// Keeps only the `candidates` with the highest `score`. For a score of type `bool`, `true` is
/// higher.
fn retain_best<S: Ord>(candidates: &mut Vec<&String>, score: impl Fn(&str) -> S) {
    let best = candidates.iter().map(|path| score(path)).max();
    candidates.retain(|path| Some(score(path)) == best);
}

/// Returns whether the uploaded `file` could be the file at `path` in the crate.
fn fits(file: &File, path: &str) -> bool {
    if file.is_at_crate_path {
        return file.path == path;
    }
    folders_before(file, path).is_some()
}

/// Like [`fits`], on a file system that ignores case, as on Windows and macOS.
fn fits_in_any_case(file: &File, path: &str) -> bool {
    let uploaded = file.path.to_lowercase();
    let path = path.to_lowercase();
    if file.is_at_crate_path {
        return uploaded == path;
    }
    Path::new(&path).ends_with(uploaded.trim_start_matches("src/"))
}

/// If `path` ends with the uploaded path of `file`, returns the folders before that end. For
/// `src/list/iter.rs` and an uploaded `iter.rs`, the result is `src/list/`.
fn folders_before<'p>(file: &File, path: &'p str) -> Option<&'p str> {
    let start = path.strip_suffix(file.path.trim_start_matches("src/"))?;
    (start.is_empty() || start.ends_with('/')).then_some(start)
}

/// Returns whether `path`, a possible path of `file` in the crate, agrees with where the crate's
/// root file was uploaded.
///
/// That is so if the root file was uploaded in the same folder as `file`, and `path` keeps `file`
/// at the same place relative to the root file. For `lib.rs` and `list.rs` that were uploaded side
/// by side, `src/list.rs` agrees.
fn is_beside_root(file: &File, files: &[File], path: &str, exercise: &Exercise) -> bool {
    let root = &exercise.entry;
    folders_before(file, path) == Some(parent(root))
        && files
            .iter()
            .any(|other| other.surroundings == file.surroundings && other.path == file_name(root))
}

/// Counts how many folders of `path`, from the innermost outwards, have their name in the name of
/// the corresponding folder or archive around `file`.
///
/// For `src/week2/task.rs` and a `task.rs` that was uploaded in `ada_week2.zip`, the result is 1.
fn count_named_folders(file: &File, path: &str) -> usize {
    let folders = folders_before(file, path).unwrap_or_default();
    let innermost_first = folders.rsplit('/').filter(|folder| !folder.is_empty());
    innermost_first
        .zip(&file.surroundings)
        .take_while(|(folder, name)| has_word(name, folder))
        .count()
}

/// Returns whether `name` contains `word` as a whole word, as `ada_week2-1.zip` contains `week2`.
fn has_word(name: &str, word: &str) -> bool {
    name.match_indices(word).any(|(start, _)| {
        let before = &name[..start];
        let after = &name[start + word.len()..];
        !before.ends_with(char::is_alphanumeric) && !after.starts_with(char::is_alphanumeric)
    })
}

/// Returns the paths of the modules that the student has moved to their other form: `list/mod.rs`
/// if `paths` has `list.rs` and one of the `files` fits `list/mod.rs`, and the reverse.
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

/// Returns the uploaded path of each of the `files` that is a program of the exercise which the
/// student has moved into `src/bin`.
fn moved_programs<'a>(
    files: &'a [File],
    exercise: &'a Exercise,
) -> impl Iterator<Item = &'a String> {
    let paths = files.iter().map(|file| &file.path);
    paths.filter(|path| moved_program(path, exercise).is_some())
}

/// Returns a path for each `mod name;` that has no file yet, so that an uploaded file can be
/// matched with a module that the student added.
///
/// The crate that is searched consists of the starter and of the uploaded `files` whose path in the
/// crate is known from `places`.
fn missing_modules(files: &[File], places: &[Place], exercise: &Exercise) -> Vec<String> {
    let mut code = BTreeMap::new();
    for (path, bytes) in exercise.starter.files.iter() {
        if path.ends_with(".rs") {
            code.insert(path.clone(), String::from_utf8_lossy(bytes).into_owned());
        }
    }
    for (file, path) in placed(files, places) {
        // An uploaded `list/mod.rs` also replaces the starter's `list.rs`.
        if let Some(other) = other_module_file(path) {
            code.remove(&other);
        }
        code.insert(path.clone(), file.text().to_owned());
    }

    // Walk the module tree from each crate root: the programs, and the exercise's main root file.
    let mut roots = Vec::from_iter(exercise.programs.iter().map(|program| &program.path));
    roots.extend(moved_programs(files, exercise));
    roots.push(&exercise.entry);
    roots.extend(&exercise.tests.work_files);

    let debug_assertions = true;
    let cfg = Cfg::new("", &[], debug_assertions);
    let mut missing = Vec::new();
    for root in roots {
        for module in modules::read(&code, root, &cfg) {
            for item in &module.items {
                // Of `name.rs` and `name/mod.rs`, choose the form that the upload suggests.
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
        let has_name = |file: &File| file_name(&file.path).eq_ignore_ascii_case(name);
        if files.iter().any(has_name) {
            return Some(candidate);
        }
    }
    candidates.last()
}

/// Returns paths in the crate for uploaded data files, such as a file that `include_str!` reads.
/// `places` says which of the `files` have a path in the crate so far. A path is returned if one of
/// these files names it in a string, and it fits a file that has no path yet.
fn quoted_files(files: &[File], places: &[Place]) -> Vec<String> {
    let mut quoted = BTreeSet::new();
    for (file, path) in placed(files, places) {
        // Any text between two quotes on one line may be a path, relative to the file's folder.
        for text in normalize_code(file.text()).split('"') {
            if !text.contains('\n') {
                quoted.extend(normalize(&format!("{}{text}", parent(path))));
            }
        }
    }

    let mut paths = Vec::new();
    for (file, place) in files.iter().zip(places) {
        if *place == Place::Unknown {
            let fitting = quoted.iter().filter(|path| fits_in_any_case(file, path));
            paths.extend(fitting.cloned());
        }
    }
    paths
}

/// Returns each uploaded Rust file whose path in the crate is certain, together with that path.
fn placed<'a>(
    files: &'a [File],
    places: &'a [Place],
) -> impl Iterator<Item = (&'a File, &'a String)> {
    files.iter().zip(places).filter_map(|pair| match pair {
        (file, Place::At(path)) if file.is_rust() => Some((file, path)),
        _ => None,
    })
}
