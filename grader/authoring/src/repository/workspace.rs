//! Decides which crates share the repository's workspace, and which are workspaces of their own.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use toml::{Table, Value};

use moulinette_course::Course;
use moulinette_course::portable_manifest::Manifest;
use moulinette_model::ids::ExerciseId;

/// The folder for the course's path crates. It is hidden, so none is mistaken for an exercise.
pub(super) const SUPPORT: &str = ".moulinette";

/// Returns the place in a repository of a `folder` of the course that the starter of `id` uses.
///
/// For `ex00`, `templates/ex00/macros` is at `ex00/macros`, and `crates/util` is at
/// `.moulinette/crates/util`.
pub(super) fn locate(id: &ExerciseId, folder: &str) -> String {
    match folder.strip_prefix(&format!("templates/{id}")) {
        Some(rest) if rest.is_empty() || rest.starts_with('/') => format!("{id}{rest}"),
        _ => format!("{SUPPORT}/{folder}"),
    }
}

/// Gives a `[workspace]` table to each of the `starters` that cannot be a member in `root`.
///
/// Cargo ignores the profiles and patches of a member. Names of packages must be unique in a
/// workspace, and programs with the same name would overwrite each other.
pub(super) fn separate(
    root: &Path,
    course: &Course,
    starters: &mut BTreeMap<&ExerciseId, Manifest>,
) {
    // For each name of a package or program, the folders that would use it in the shared workspace.
    let mut folders_by_name: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for (folder, manifest) in existing_crates(root) {
        if !manifest.contains_key("workspace") {
            for name in declared_names(&manifest) {
                folders_by_name
                    .entry(name)
                    .or_default()
                    .insert(folder.clone());
            }
        }
    }

    // The starters whose settings allow them to be members, with the names that they would add.
    let mut candidates: BTreeMap<&ExerciseId, Vec<String>> = BTreeMap::new();
    for (id, manifest) in starters.iter() {
        // This starter has settings that only the root of a workspace can have.
        if manifest.is_root() {
            continue;
        }
        for (name, folder) in names_with_folders(course, id, manifest) {
            folders_by_name
                .entry(name.clone())
                .or_default()
                .insert(folder);
            candidates.entry(id).or_default().push(name);
        }
    }

    for (id, manifest) in starters {
        // A candidate can be a member if no other folder uses any of its names.
        let can_be_member = match candidates.get(id) {
            Some(names) => names.iter().all(|name| folders_by_name[name].len() == 1),
            None => false,
        };
        if !can_be_member {
            let workspace = manifest.table.entry("workspace");
            workspace.or_insert(Table::new().into());
        }
    }
}

/// Makes `starter` a workspace of its own exactly if the crate in `folder` is one, if that exists.
/// The shared workspace lists its members, and would break if an update took one away.
pub(super) fn keep_membership(folder: &Path, starter: &mut Manifest) {
    let Ok(text) = fs_err::read_to_string(folder.join("Cargo.toml")) else {
        return;
    };
    let Ok(existing) = text.parse::<Table>() else {
        return;
    };

    if existing.contains_key("workspace") {
        let workspace = starter.table.entry("workspace");
        workspace.or_insert(Table::new().into());
    } else {
        starter.table.remove("workspace");
    }
}

/// Returns the names that a starter and its path crates add to a workspace, each with the folder of
/// its crate in the repository.
fn names_with_folders(
    course: &Course,
    id: &ExerciseId,
    starter: &Manifest,
) -> Vec<(String, String)> {
    let mut names = Vec::new();
    for name in declared_names(&starter.table) {
        names.push((name, id.to_string()));
    }
    for (folder, path_crate) in starter.path_crates(course) {
        names.push((path_crate.name().to_owned(), locate(id, &folder)));
    }
    names
}

/// Returns the folders directly below `root` that are workspaces of their own.
pub(super) fn separate_folders(root: &Path) -> BTreeSet<String> {
    let mut folders = BTreeSet::new();
    for (folder, manifest) in existing_crates(root) {
        if manifest.contains_key("workspace") {
            folders.insert(folder);
        }
    }
    folders
}

/// Returns the folders directly below `root` that have a readable manifest, with its contents.
pub(super) fn existing_crates(root: &Path) -> Vec<(String, Table)> {
    let Ok(entries) = root.read_dir() else {
        return Vec::new();
    };

    let mut crates = Vec::new();
    for entry in entries.flatten() {
        if let Ok(text) = fs_err::read_to_string(entry.path().join("Cargo.toml"))
            && let Ok(folder) = entry.file_name().into_string()
            && let Ok(manifest) = text.parse()
        {
            crates.push((folder, manifest));
        }
    }
    crates
}

/// Returns the names of the programs and of the package that a manifest declares.
fn declared_names(manifest: &Table) -> Vec<String> {
    let mut tables = Vec::new();
    if let Some(Value::Array(programs)) = manifest.get("bin") {
        tables.extend(programs);
    }
    if let Some(package) = manifest.get("package") {
        tables.push(package);
    }

    let mut names = Vec::new();
    for table in tables {
        if let Some(Value::String(name)) = table.get("name") {
            names.push(name.clone());
        }
    }
    names
}
