//! Moves the data that tests read from outside their crate, such as `../table.csv`, into the crate.
//!
//! Students get each crate without the instructor's workspace. So the data is copied to [`FOLDER`],
//! and the paths in the tests are changed. Other code keeps its paths, because students hand in
//! their own version of that code.

use std::ops::Range;
use std::path::{Path, PathBuf};

use super::crate_copy::CrateCopy;
use super::file_tree::{read_files_except, relative};
use super::rename::literals;
use super::{AdoptError, Files};
use moulinette_course::config::matches_pattern;
use moulinette_course::rust::source_edit::patch;

/// The folder of a crate that gets the data.
const FOLDER: &str = "workspace-data";

/// The start of a path that leaves its folder.
const PARENT: &str = "../";

/// The place of a solution among the instructor's files.
pub(super) struct Place<'a> {
    /// The canonical folder of the solution.
    pub(super) folder: &'a Path,
    /// The canonical folder above which nothing is copied.
    pub(super) root: &'a Path,
}

/// A path in the code of a test that leads to data outside the crate.
struct Use {
    /// The bytes of the path up to its last folder, such as `../data/`.
    bytes: Range<usize>,
    /// The text that replaces those bytes.
    replacement: String,
    /// The data, by its new path in the crate.
    files: Files,
}

/// Changes the paths in the tests of both crates, and gives the data to the `reference`. Students get
/// only the files that a public test is seen to use.
pub(super) fn move_into_crates(
    place: &Place<'_>,
    template: &mut CrateCopy<'_>,
    reference: &mut CrateCopy<'_>,
) -> Result<(), AdoptError> {
    change_paths(place, &mut template.files)?;
    let data = change_paths(place, &mut reference.files)?;
    reference.files.extend(data);
    Ok(())
}

/// Changes the paths in the tests among `files`, and returns the data that they lead to.
fn change_paths(place: &Place<'_>, files: &mut Files) -> Result<Files, AdoptError> {
    let mut data = Files::new();
    for (path, bytes) in files.iter_mut().filter(|(path, _)| path.ends_with(".rs")) {
        let Ok(text) = str::from_utf8(bytes) else {
            continue;
        };
        let Some(start) = find_tests(path, text).filter(|_| text.contains(PARENT)) else {
            continue;
        };

        let mut patches = Vec::new();
        for literal in literals(text).into_iter().filter(|it| it.start >= start) {
            if let Some(found) = find_use(place, path, text, literal)? {
                patches.push((found.bytes, found.replacement));
                data.extend(found.files);
            }
        }
        *bytes = patch(text, patches).into_bytes();
    }
    Ok(data)
}

/// Returns the offset in the `text` of the file at `path` from which on it has tests.
fn find_tests(path: &str, text: &str) -> Option<usize> {
    if path.starts_with("tests/") || path.ends_with("/tests.rs") {
        return Some(0);
    }
    text.find("#[test]").map(|first| {
        let module = text[..first].rfind("#[cfg(test)]");
        module.unwrap_or(first)
    })
}

/// Returns the data that the `literal` in the `text` of the file at `path` names, if there is any.
fn find_use(
    place: &Place<'_>,
    path: &str,
    text: &str,
    literal: Range<usize>,
) -> Result<Option<Use>, AdoptError> {
    // Text before the path is the crate's own folder, as in `concat!(env!(..), "/../table.csv")`.
    let content = text[literal.clone()].trim_end_matches(['"', '#']);
    let Some((before, _)) = content.split_once(PARENT) else {
        return Ok(None);
    };
    let is_whole_path = before.ends_with('"') || before.ends_with("\"/") || before.ends_with("}/");
    if !is_whole_path {
        return Ok(None);
    }
    let written = &content[before.len()..];
    let (folders, name) = written.rsplit_once('/').unwrap_or_default();

    // The compiler finds an included file from the folder of the source file.
    let call = text[..literal.start].trim_end();
    let is_included = call.ends_with("include_str!(") || call.ends_with("include_bytes!(");
    let source_folder = Path::new(path).parent().filter(|_| is_included);
    let source_folder = source_folder.unwrap_or(Path::new(""));

    let Some(folder) = find_data_folder(place, &place.folder.join(source_folder), folders) else {
        return Ok(None);
    };
    let new_folder = Path::new(FOLDER).join(relative(&folder, place.root));
    let files = read_data(&folder, name, &new_folder)?;
    if files.is_empty() {
        return Ok(None);
    }

    let start = literal.start + before.len();
    let way_back = PARENT.repeat(source_folder.components().count());
    let new_folder = new_folder.to_string_lossy();
    Ok(Some(Use {
        bytes: start..start + folders.len(),
        replacement: way_back + new_folder.trim_end_matches('/'),
        files,
    }))
}

/// Returns the canonical folder that `folders` leads to from `start`, if that folder is below the
/// root and in no crate.
fn find_data_folder(place: &Place<'_>, start: &Path, folders: &str) -> Option<PathBuf> {
    // The tests may come from another crate, so that `start` need not exist.
    let mut folder = start.to_owned();
    for name in folders.split('/') {
        match name {
            ".." => drop(folder.pop()),
            _ => folder.push(name),
        }
    }

    let folder = folder.canonicalize().ok()?;
    let mut not_above_solution = folder
        .ancestors()
        .take_while(|it| !place.folder.starts_with(it));
    let is_outside = !folder.starts_with(place.folder) && folder.starts_with(place.root);
    (is_outside && !not_above_solution.any(is_no_data)).then_some(folder)
}

/// Returns whether `folder` is a crate, or has the output of a build.
fn is_no_data(folder: &Path) -> bool {
    folder.join("Cargo.toml").exists() || folder.ends_with("target")
}

/// Reads the entry `name` of `folder`, and returns its files by their paths below `new_folder`. An
/// empty name stands for all entries, and a placeholder of `format!` for any text.
fn read_data(folder: &Path, name: &str, new_folder: &Path) -> Result<Files, AdoptError> {
    let pattern = match (name.split_once('{'), name.rsplit_once('}')) {
        (Some((start, _)), Some((_, end))) => format!("{start}*{end}"),
        _ if name.is_empty() => "*".to_owned(),
        _ => name.to_owned(),
    };
    let is_selected = |path: &str| {
        let entry = path.split('/').next().unwrap_or_default();
        matches_pattern(&pattern, entry) && !entry.starts_with("Cargo.")
    };

    let mut files = Files::new();
    let is_skipped = |path: &Path| is_no_data(path) || !is_selected(&relative(path, folder));
    for (path, bytes) in read_files_except(folder, is_skipped)? {
        files.insert(new_folder.join(path).to_string_lossy().into_owned(), bytes);
    }
    Ok(files)
}
