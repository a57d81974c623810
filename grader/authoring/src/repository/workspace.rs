//! Decides which crates share the repository's workspace, and which are workspaces of their own.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use toml::Table;

use moulinette_course::Course;
use moulinette_course::portable_manifest::Manifest;
use moulinette_model::ids::ExerciseId;

/// The folder for the course's path crates. It is hidden, so none is mistaken for an exercise.
pub const SUPPORT: &str = ".moulinette";

/// Returns the place in a repository of a `folder` of the course that the starter of `id` uses.
pub fn locate(id: &ExerciseId, folder: &str) -> String {
    match folder.strip_prefix(&format!("templates/{id}")) {
        Some(rest) if rest.is_empty() || rest.starts_with('/') => format!("{id}{rest}"),
        _ => format!("{SUPPORT}/{folder}"),
    }
}

/// Gives a `[workspace]` table to each of the `crates` that cannot be a member in `root`.
///
/// Cargo ignores the profiles and patches of a member. Names of packages must be unique in a
/// workspace, and programs with the same name would overwrite each other.
pub fn separate(root: &Path, course: &Course, crates: &mut BTreeMap<&ExerciseId, Manifest>) {
    let mut owners: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for (folder, table) in existing(root).filter(|(_, table)| !table.contains_key("workspace")) {
        for name in names(&table) {
            owners.entry(name).or_default().insert(folder.clone());
        }
    }
    let mut claims = BTreeMap::new();
    for (id, manifest) in crates.iter().filter(|(_, manifest)| !manifest.is_root()) {
        let others = manifest.path_crates(course).into_iter();
        let others = others.map(|(folder, other)| (other.name().to_owned(), locate(id, &folder)));
        let own = names(&manifest.table).map(|name| (name, id.to_string()));
        for (name, folder) in own.chain(others) {
            owners.entry(name.clone()).or_default().insert(folder);
            claims.entry(*id).or_insert_with(Vec::new).push(name);
        }
    }
    for (id, manifest) in crates {
        let is_shared = |name: &String| owners[name].len() > 1;
        if claims
            .get(id)
            .is_none_or(|names| names.iter().any(is_shared))
        {
            manifest
                .table
                .entry("workspace")
                .or_insert(Table::new().into());
        }
    }
}

/// Returns the folders directly below `root` that are workspaces of their own.
pub fn separate_folders(root: &Path) -> BTreeSet<String> {
    let roots = existing(root).filter(|(_, table)| table.contains_key("workspace"));
    roots.map(|(folder, _)| folder).collect()
}

/// Returns the folders directly below `root` that have a manifest, with its contents.
pub(super) fn existing(root: &Path) -> impl Iterator<Item = (String, Table)> {
    root.read_dir()
        .into_iter()
        .flatten()
        .flatten()
        .filter_map(|entry| {
            let text = fs_err::read_to_string(entry.path().join("Cargo.toml")).ok()?;
            Some((entry.file_name().into_string().ok()?, text.parse().ok()?))
        })
}

/// Returns the names of the package and of the programs that its manifest declares.
fn names(manifest: &Table) -> impl Iterator<Item = String> {
    let programs = manifest.get("bin").and_then(toml::Value::as_array);
    let tables = programs
        .into_iter()
        .flatten()
        .chain(manifest.get("package"));
    tables.filter_map(|table| Some(table.get("name")?.as_str()?.to_owned()))
}
