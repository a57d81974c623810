//! Rewrites a manifest so that its crate builds the same way outside its workspace.

use std::path::Path;

use fs_err as fs;
use toml::{Table, Value};

use super::AdoptError;
use super::crates::Crate;
use moulinette_course::portable_manifest::{self as manifest, dependencies, move_path};

/// A manifest that inherits nothing. The paths of its dependencies are absolute.
pub(super) struct Manifest {
    text: String,
    original: Table,
    pub table: Table,
}

impl Manifest {
    /// Reads the manifest of a crate, and adds all that its workspace gives it.
    pub fn read(of: &Crate) -> Result<Self, AdoptError> {
        let (text, original) = parse(&of.dir)?;
        let (_, root) = parse(&of.workspace)?;
        let mut table = original.clone();
        for key in ["workspace", "profile", "patch"] {
            table.remove(key);
        }
        let anchor = |base: &Path, path: &str| base.join(path).to_string_lossy().into_owned();
        let shared = |path: &str| anchor(&of.workspace, path);
        manifest::inherit(&mut table, &root, |path| anchor(&of.dir, path), shared);
        table.extend(
            root.get("patch")
                .map(|patch| ("patch".to_owned(), patch.clone())),
        );
        dependencies(&mut table).for_each(|(_, entry)| move_path(entry, shared));
        let profiles = profiles(&root, &of.package.name);
        if !profiles.is_empty() {
            table.insert("profile".to_owned(), profiles.into());
        }
        Ok(Self {
            text,
            original,
            table,
        })
    }

    /// Sets the name of the package.
    pub fn rename(&mut self, name: &str) {
        if let Some(Value::Table(package)) = self.table.get_mut("package") {
            package.insert("name".to_owned(), name.into());
        }
    }

    /// Adds the dev-dependencies of `other` that this manifest lacks, so that its tests compile.
    pub fn add_dev_dependencies(&mut self, other: &Self) {
        let wanted = other
            .table
            .get("dev-dependencies")
            .and_then(Value::as_table);
        for (name, entry) in wanted.into_iter().flatten() {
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
        Ok(manifest::to_text(self.table).into_bytes())
    }
}

fn parse(dir: &Path) -> Result<(String, Table), AdoptError> {
    let path = dir.join("Cargo.toml");
    let text = fs::read_to_string(&path)?;
    let table = text
        .parse()
        .map_err(|error| AdoptError::Input(format!("{}: {error}", path.display())))?;
    Ok((text, table))
}

/// Returns the profiles of a workspace as they apply to the package `name`.
fn profiles(root: &Table, name: &str) -> Table {
    let mut profiles = root
        .get("profile")
        .and_then(Value::as_table)
        .cloned()
        .unwrap_or_default();
    profiles.retain(|_, profile| {
        let Value::Table(profile) = profile else {
            return false;
        };
        if let Some(Value::Table(mut overrides)) = profile.remove("package") {
            if let Some(Value::Table(own)) = overrides.remove(name) {
                profile.extend(own);
            }
            // Cargo warns of an override for a package that is not in the build.
            overrides.retain(|key, _| key == "*");
            if !overrides.is_empty() {
                profile.insert("package".to_owned(), overrides.into());
            }
        }
        !profile.is_empty()
    });
    profiles
}
