//! Rewrites a manifest so that its crate builds the same way outside its workspace.

use std::path::Path;

use fs_err as fs;
use toml::{Table, Value};

use super::AdoptError;
use super::crates::Crate;
use moulinette_course::portable_manifest::{dependencies, inherit, move_path, to_text};

/// A manifest that inherits nothing. The paths of its dependencies are absolute.
pub(super) struct Manifest {
    /// The file as it was read.
    text: String,
    /// The parsed `text`.
    original: Table,
    /// The manifest with the changes so far.
    pub table: Table,
}

impl Manifest {
    /// Reads the manifest of a crate, and adds all that its workspace gives it.
    pub fn read(source: &Crate) -> Result<Self, AdoptError> {
        let (text, original) = parse(&source.dir)?;
        let (_, workspace_root) = parse(&source.workspace)?;

        // Cargo reads these tables only at the root of a workspace, so the crate's own are dropped.
        // The patches and profiles of the workspace's root are added below.
        let mut table = original.clone();
        for key in ["workspace", "profile", "patch"] {
            table.remove(key);
        }

        // Fill in the values marked `workspace = true`, and make the paths of dependencies
        // absolute. A path is relative to the manifest that declares it.
        let from_crate = |path: &str| absolute(&source.dir, path);
        let from_workspace = |path: &str| absolute(&source.workspace, path);
        inherit(&mut table, &workspace_root, from_crate, from_workspace);

        if let Some(patch) = workspace_root.get("patch") {
            table.insert("patch".to_owned(), patch.clone());
        }
        // Make the paths in `[patch]` absolute too. The loop visits all dependencies, but the other
        // paths are already absolute and do not change.
        for (_, entry) in dependencies(&mut table) {
            move_path(entry, from_workspace);
        }

        let profiles = profiles(&workspace_root, &source.package.name);
        if !profiles.is_empty() {
            table.insert("profile".to_owned(), profiles.into());
        }

        Ok(Self {
            text,
            original,
            table,
        })
    }

    /// Returns a manifest with only the `keys` of this one, and without its comments.
    pub fn excerpt(&self, keys: &[&str]) -> Self {
        let mut table = self.table.clone();
        table.retain(|key, _| keys.contains(&key));
        Self {
            text: String::new(),
            original: Table::new(),
            table,
        }
    }

    /// Returns a top-level table, and creates it if needed.
    pub fn section(&mut self, key: &str) -> &mut Table {
        let value = self.table.entry(key).or_insert(Table::new().into());
        value.as_table_mut().expect("cargo has read the manifest")
    }

    /// Removes the dependencies and dev-dependencies on the paths for which `is_unwanted` holds.
    /// Returns their names, each once.
    pub fn remove_dependencies(&mut self, is_unwanted: impl Fn(&Path) -> bool) -> Vec<String> {
        let mut removed = Vec::new();
        for key in ["dependencies", "dev-dependencies"] {
            let Some(Value::Table(entries)) = self.table.get_mut(key) else {
                continue;
            };
            entries.retain(|name, entry| {
                let path = entry.get("path").and_then(Value::as_str);
                let is_removed = path.is_some_and(|path| is_unwanted(Path::new(path)));
                if is_removed && !removed.iter().any(|known| known == name) {
                    removed.push(name.to_owned());
                }
                !is_removed
            });
        }
        removed
    }

    /// Adds the dev-dependencies of `other` that this manifest lacks, so that its tests compile.
    pub(crate) fn add_dev_dependencies(&mut self, other: &Self) {
        let Some(Value::Table(wanted)) = other.table.get("dev-dependencies") else {
            return;
        };

        for (name, entry) in wanted {
            let own = self
                .table
                .entry("dev-dependencies")
                .or_insert(Table::new().into());
            if let Some(own) = own.as_table_mut() {
                own.entry(name).or_insert(entry.clone());
            }
        }
    }

    /// Returns the text, with each dependency's path replaced by the result of `relocate`. A
    /// manifest that needs no change keeps its comments.
    pub fn render(
        mut self,
        mut relocate: impl FnMut(&Path) -> Result<String, AdoptError>,
    ) -> Result<Vec<u8>, AdoptError> {
        for (_, entry) in dependencies(&mut self.table) {
            if let Some(Value::String(path)) = entry.get_mut("path") {
                *path = relocate(Path::new(path))?;
            }
        }

        if self.table == self.original {
            return Ok(self.text.into_bytes());
        }
        Ok(to_text(self.table).into_bytes())
    }
}

fn absolute(base: &Path, path: &str) -> String {
    base.join(path).to_string_lossy().into_owned()
}

/// Returns the text and the contents of the manifest in `dir`.
fn parse(dir: &Path) -> Result<(String, Table), AdoptError> {
    let path = dir.join("Cargo.toml");
    let text = fs::read_to_string(&path)?;
    let table = text
        .parse()
        .map_err(|error| AdoptError::Input(format!("{}: {error}", path.display())))?;
    Ok((text, table))
}

/// Returns the profiles in the manifest of a workspace's `root`, as they apply to `package`. Leaves
/// out those that set nothing for it.
fn profiles(root: &Table, package: &str) -> Table {
    let mut profiles = Table::new();
    let Some(Value::Table(of_workspace)) = root.get("profile") else {
        return profiles;
    };

    for (name, profile) in of_workspace {
        let Value::Table(profile) = profile else {
            continue;
        };
        let applied = apply_overrides(profile.clone(), package);
        if !applied.is_empty() {
            profiles.insert(name.clone(), applied.into());
        }
    }
    profiles
}

/// Moves the settings in `[profile.NAME.package.PACKAGE]` into `profile` itself. Of the other
/// overrides, only that for all dependencies stays.
fn apply_overrides(mut profile: Table, package: &str) -> Table {
    let Some(Value::Table(mut overrides)) = profile.remove("package") else {
        return profile;
    };
    if let Some(Value::Table(own)) = overrides.remove(package) {
        profile.extend(own);
    }

    // Cargo warns of an override for a package that is not in the build.
    overrides.retain(|key, _| key == "*");
    if !overrides.is_empty() {
        profile.insert("package".to_owned(), overrides.into());
    }
    profile
}
