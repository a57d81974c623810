//! Finds the course's own crates, which references and starters depend on by relative path.

use std::collections::BTreeSet;

use crate::Tree;
use crate::file_path::join;
use crate::manifest::{self, Manifest};

/// Returns the folder of each crate that the manifests among the course's `files` depend on by
/// path, directly or indirectly.
///
/// The folders are relative to the course. A folder outside the course starts with `..` or `/`.
pub(crate) fn find(files: &Tree) -> BTreeSet<String> {
    // The search starts at the root, the references and the starters.
    let mut pending = vec![String::new()];
    for path in files.keys() {
        if let Some(folder) = path.strip_suffix("/Cargo.toml")
            && is_exercise_crate(folder)
        {
            pending.push(folder.to_owned());
        }
    }

    let mut crates = BTreeSet::new();
    while let Some(folder) = pending.pop() {
        for path in dependency_folders(files, &folder) {
            if !is_grader_crate(&path) && crates.insert(path.clone()) {
                pending.push(path);
            }
        }
    }
    crates
}

/// Returns whether `folder` holds one of the grader's crates, which are not part of the course.
pub(crate) fn is_grader_crate(folder: &str) -> bool {
    folder == "grader" || folder.starts_with("grader/")
}

/// Returns whether `folder` is `reference/ID` or `templates/ID`.
fn is_exercise_crate(folder: &str) -> bool {
    match folder.split_once('/') {
        Some(("reference" | "templates", id)) => !id.contains('/'),
        _ => false,
    }
}

/// Reads the manifest in `folder`, and returns the folder of each of its dependencies by path,
/// including patches and the dependencies of a workspace. The result is empty if the manifest is
/// missing or invalid.
fn dependency_folders(files: &Tree, folder: &str) -> Vec<String> {
    let Some(bytes) = files.get(&join(folder, manifest::FILE)) else {
        return Vec::new();
    };

    // Every command reads the course, so avoid parsing the manifests that cannot have a path.
    if !String::from_utf8_lossy(bytes).contains("path") {
        return Vec::new();
    }

    let manifest = Manifest::parse_or_empty(bytes);
    let mut folders = Vec::new();
    for dependency in [manifest.dependencies(), manifest.workspace_dependencies()].concat() {
        if let Some(path) = dependency.path() {
            folders.push(join(folder, path));
        }
    }
    folders
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn path_crates_are_followed_from_every_manifest() {
        let manifests = [
            (
                "Cargo.toml",
                "workspace.dependencies = { a.path = 'a', runner.path = 'grader/runner' }",
            ),
            (
                "reference/ex/Cargo.toml",
                "target.unix.dev-dependencies.b.path = '../../crates/b'",
            ),
            (
                "templates/ex/Cargo.toml",
                "lib.path = 'src/ex.rs'\ndependencies.d.path = '../../../d'",
            ),
            ("crates/b/Cargo.toml", "dependencies.c.path = './../c/'"),
            ("crates/unused/Cargo.toml", "dependencies.e.path = '../e'"),
        ];
        let files = manifests.map(|(path, text)| (path.to_owned(), text.as_bytes().into()));

        assert_eq!(
            Vec::from_iter(find(&files.into())),
            ["../d", "a", "crates/b", "crates/c"]
        );
    }
}
