//! Finds the course's own crates, which references and starters depend on by relative path.

use std::collections::BTreeSet;

use toml::{Table, Value};

use super::Tree;

/// The tables of a manifest that list dependencies.
pub const DEPENDENCY_TABLES: [&str; 3] = ["dependencies", "dev-dependencies", "build-dependencies"];

/// Returns the folders of the path crates that the manifests in `files` lead to, relative to the
/// course. One that is outside the course starts with `..` or `/`.
pub(super) fn find(files: &Tree) -> BTreeSet<String> {
    let is_start = |folder: &&str| {
        let exercise = folder
            .strip_prefix("reference/")
            .or(folder.strip_prefix("templates/"));
        exercise.is_some_and(|id| !id.contains('/'))
    };
    let folders = files
        .keys()
        .filter_map(|path| path.strip_suffix("/Cargo.toml"));
    let mut pending: Vec<String> = folders
        .filter(is_start)
        .chain([""])
        .map(str::to_owned)
        .collect();
    let mut found = BTreeSet::new();
    while let Some(folder) = pending.pop() {
        let text = files
            .get(&join(&folder, "Cargo.toml"))
            .and_then(|bytes| str::from_utf8(bytes).ok());
        // The catalog or cargo reports an invalid manifest.
        let Some(manifest) = text
            .filter(|text| text.contains("path"))
            .and_then(|text| text.parse().ok())
        else {
            continue;
        };
        for path in dependency_paths(&manifest)
            .into_iter()
            .map(|path| join(&folder, path))
        {
            let is_grader = path == "grader" || path.starts_with("grader/");
            if !is_grader && found.insert(path.clone()) {
                pending.push(path);
            }
        }
    }
    found
}

fn dependency_paths(manifest: &Table) -> Vec<&str> {
    let values = |key| {
        manifest
            .get(key)
            .and_then(Value::as_table)
            .into_iter()
            .flat_map(Table::values)
    };
    let nested = values("target")
        .chain(manifest.get("workspace"))
        .filter_map(Value::as_table);
    let tables = nested
        .chain([manifest])
        .flat_map(|table| DEPENDENCY_TABLES.iter().filter_map(|key| table.get(*key)));
    let entries = tables
        .chain(values("patch"))
        .filter_map(Value::as_table)
        .flat_map(Table::values);
    entries
        .filter_map(|entry| entry.get("path")?.as_str())
        .collect()
}

/// Joins two paths, and resolves `.` and `..` as far as possible.
pub fn join(folder: &str, path: &str) -> String {
    if path.starts_with('/') {
        return path.to_owned();
    }
    let mut parts = Vec::new();
    for part in folder.split('/').chain(path.split('/')) {
        match part {
            "" | "." => {}
            ".." if parts.pop_if(|last| *last != "..").is_some() => {}
            part => parts.push(part),
        }
    }
    parts.join("/")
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
