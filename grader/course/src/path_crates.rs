//! Finds the course's own crates, which references and starters depend on by relative path.

use std::collections::BTreeSet;

use toml::{Table, Value};

use super::Tree;
use super::file_path::join;

/// The tables of a manifest that list dependencies.
pub(crate) const DEPENDENCY_TABLES: [&str; 3] =
    ["dependencies", "dev-dependencies", "build-dependencies"];

/// Returns the folders of the path crates that the manifests in `files` lead to, relative to the
/// course. One that is outside the course starts with `..` or `/`.
pub(super) fn find(files: &Tree) -> BTreeSet<String> {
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
        let Some(manifest) = read_manifest_with_paths(files, &folder) else {
            continue;
        };

        for relative in dependency_paths(&manifest) {
            let path = join(&folder, relative);

            // The grader's crates are not part of the course.
            let is_grader = path == "grader" || path.starts_with("grader/");
            if !is_grader && crates.insert(path.clone()) {
                pending.push(path);
            }
        }
    }
    crates
}

/// Returns whether `folder` is `reference/ID` or `templates/ID`.
fn is_exercise_crate(folder: &str) -> bool {
    match folder.split_once('/') {
        Some(("reference" | "templates", id)) => !id.contains('/'),
        _ => false,
    }
}

/// Parses the manifest in `folder`, unless it is missing, invalid or cannot have a path. The
/// catalog or cargo reports an invalid one.
fn read_manifest_with_paths(files: &Tree, folder: &str) -> Option<Table> {
    let bytes = files.get(&join(folder, "Cargo.toml"))?;
    let text = str::from_utf8(bytes).ok()?;
    if !text.contains("path") {
        return None;
    }
    text.parse().ok()
}

/// Returns the `path` of every dependency and patch, including those of platforms and of the
/// workspace.
fn dependency_paths(manifest: &Table) -> Vec<&str> {
    // `[dependencies]`, `[dev-dependencies]` and the like can be in each `[target.*]`, in
    // `[workspace]`, and at the top level.
    let mut parent_tables = subtables(manifest, "target");
    if let Some(Value::Table(workspace)) = manifest.get("workspace") {
        parent_tables.push(workspace);
    }
    parent_tables.push(manifest);

    // Each `[patch.*]` is itself a table of dependencies.
    let mut dependency_tables = subtables(manifest, "patch");
    for parent in parent_tables {
        for key in DEPENDENCY_TABLES {
            if let Some(Value::Table(dependencies)) = parent.get(key) {
                dependency_tables.push(dependencies);
            }
        }
    }

    let mut paths = Vec::new();
    for dependency in dependency_tables.into_iter().flat_map(Table::values) {
        if let Some(Value::String(path)) = dependency.get("path") {
            paths.push(path.as_str());
        }
    }
    paths
}

/// Returns the tables `[KEY.*]`.
fn subtables<'a>(manifest: &'a Table, key: &str) -> Vec<&'a Table> {
    match manifest.get(key) {
        Some(Value::Table(table)) => table.values().filter_map(Value::as_table).collect(),
        _ => Vec::new(),
    }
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
