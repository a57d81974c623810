//! Decides which crates share the repository's workspace, and which are workspaces of their own.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use moulinette_course::Course;
use moulinette_course::manifest::{Manifest, TargetList};
use moulinette_course::starters::portable_manifest::PortableManifest;
use moulinette_model::ids::ExerciseId;

/// The folder for the course's path crates. It is hidden, so that no path crate is mistaken for an
/// exercise.
pub(super) const SUPPORT: &str = ".moulinette";

/// Returns the place in a repository of a `folder` of the course that a starter uses.
///
/// `templates/ex00/macros` is at `ex00/macros`, and `crates/util` is at `.moulinette/crates/util`.
pub(crate) fn locate(folder: &str) -> String {
    match folder.strip_prefix("templates/") {
        Some(own) => own.to_owned(),
        None => format!("{SUPPORT}/{folder}"),
    }
}

/// Makes a separate Cargo workspace of each starter that cannot be a member of the shared workspace
/// in `root`, a student's repository. `starters` holds the manifests, and such a starter's manifest
/// gets a `[workspace]` table.
///
/// A starter with profiles or patches cannot be a member, because cargo would ignore them. Nor can
/// a starter that shares the name of a Cargo package or program with another folder: package names
/// must be unique in a workspace, and programs with the same name would overwrite each other.
pub(super) fn separate(
    root: &Path,
    course: &Course,
    starters: &mut BTreeMap<&ExerciseId, PortableManifest>,
) {
    // For each name of a Cargo package or program, collect the folders that would use the name in
    // the shared workspace. Start with the crates that the student has already.
    let mut folders_by_name: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for (folder, manifest) in existing_crates(root) {
        if manifest.is_workspace() {
            continue;
        }
        for name in declared_names(&manifest) {
            let folders = folders_by_name.entry(name).or_default();
            folders.insert(folder.clone());
        }
    }

    // The candidates are the starters without profiles and patches, each with the names that it and
    // its path crates would add.
    let mut candidates: BTreeMap<&ExerciseId, Vec<String>> = BTreeMap::new();
    for (id, starter) in starters.iter() {
        if starter.contents.has_root_tables() {
            continue;
        }
        for (name, folder) in names_with_folders(course, id, starter) {
            let folders = folders_by_name.entry(name.clone()).or_default();
            folders.insert(folder);
            candidates.entry(id).or_default().push(name);
        }
    }

    for (id, starter) in starters {
        // A candidate can be a member if no other folder uses any of its names.
        let can_be_member = match candidates.get(id) {
            Some(names) => names.iter().all(|name| folders_by_name[name].len() == 1),
            None => false,
        };
        if !can_be_member {
            starter.contents.make_workspace();
        }
    }
}

/// If the student has the crate in `folder` already, edits the manifest `starter` so that the crate
/// stays a workspace of its own, or stays a member of the shared workspace.
///
/// The shared workspace lists its members, and would break if an update took one away.
pub(super) fn keep_membership(folder: &Path, starter: &mut PortableManifest) {
    let Some(existing) = Manifest::read(folder) else {
        return;
    };

    if existing.is_workspace() {
        starter.contents.make_workspace();
    } else {
        starter.contents.remove("workspace");
    }
}

/// Returns the names of the Cargo packages and programs that a starter and its path crates add to a
/// workspace. Each pair is a name and the folder of its crate in the repository.
fn names_with_folders(
    course: &Course,
    id: &ExerciseId,
    starter: &PortableManifest,
) -> Vec<(String, String)> {
    let mut names = Vec::new();
    for name in declared_names(&starter.contents) {
        names.push((name, id.to_string()));
    }
    for (folder, path_crate) in starter.path_crates(course) {
        names.push((path_crate.name().to_owned(), locate(&folder)));
    }
    names
}

/// Returns the folders directly below `root` that are workspaces of their own.
pub(super) fn separate_folders(root: &Path) -> BTreeSet<String> {
    let mut folders = BTreeSet::new();
    for (folder, manifest) in existing_crates(root) {
        if manifest.is_workspace() {
            folders.insert(folder);
        }
    }
    folders
}

/// Returns the name and the manifest of each folder directly below `root` that has a readable
/// manifest.
pub(super) fn existing_crates(root: &Path) -> Vec<(String, Manifest)> {
    let Ok(entries) = root.read_dir() else {
        return Vec::new();
    };

    let mut crates = Vec::new();
    for entry in entries.flatten() {
        if let Some(manifest) = Manifest::read(&entry.path())
            && let Ok(folder) = entry.file_name().into_string()
        {
            crates.push((folder, manifest));
        }
    }
    crates
}

/// Returns the names of the programs and of the Cargo package that a manifest declares.
fn declared_names(manifest: &Manifest) -> Vec<String> {
    let mut names = Vec::new();
    for program in manifest.targets(TargetList::Programs) {
        names.extend(program.name.map(str::to_owned));
    }
    names.extend(manifest.package_name().map(str::to_owned));
    names
}
