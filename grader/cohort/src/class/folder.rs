//! A *folder of classes*, which has one class directory for each assignment of a term.

use std::io;
use std::path::{Path, PathBuf};

use crate::Class;
use crate::disk::layout::{APPLIED_RUBRICS, HISTORY, STATE_FILE};

/// Returns whether `dir` is a class directory, which may be damaged.
pub fn is_class(dir: &Path) -> bool {
    dir.join(STATE_FILE).exists() || dir.join(HISTORY).join("0001.json").exists()
}

/// Returns whether `path` is the folder `applied-rubrics/` of a class.
pub(super) fn is_record_of_rubrics(path: &Path) -> bool {
    let path = path.canonicalize().unwrap_or_default();
    path.ends_with(APPLIED_RUBRICS) && path.parent().is_some_and(is_class)
}

/// Returns the class directories in `folder`, with `week-2` before `week-10`. The list is empty if
/// `folder` is no directory, or is a class itself.
pub fn list_classes(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut classes = Vec::new();
    if !folder.is_dir() || is_class(folder) {
        return Ok(classes);
    }

    for entry in fs_err::read_dir(folder)? {
        classes.push(entry?.path());
    }
    classes.retain(|dir| is_class(dir));
    classes.sort_by_cached_key(|dir| {
        let name = name_of(dir);
        let stem = name.trim_end_matches(|it: char| it.is_ascii_digit());
        (stem.to_owned(), name.len(), name)
    });
    Ok(classes)
}

/// Returns the directory in `folder` for the class of `assignment`, whose name may be any text.
pub fn locate_class(folder: &Path, assignment: &str) -> PathBuf {
    folder.join(assignment.replace(|it: char| !it.is_alphanumeric() && it != '_', "-"))
}

/// Returns the directory of the class in `folder` that grades `assignment`, or else the directory for
/// a new class. A class that was moved into the folder may have any name.
pub fn find_class(folder: &Path, assignment: &str) -> PathBuf {
    let usual = locate_class(folder, assignment);
    let grades_assignment = |dir: &PathBuf| {
        Class::open(dir).is_ok_and(|class| class.state.assignment.as_deref() == Some(assignment))
    };
    if grades_assignment(&usual) {
        return usual;
    }

    let classes = list_classes(folder).unwrap_or_default();
    classes.into_iter().find(grades_assignment).unwrap_or(usual)
}

/// Returns the name of the class directory `dir` within its folder.
pub fn name_of(dir: &Path) -> String {
    dir.file_name().unwrap_or_default().display().to_string()
}
