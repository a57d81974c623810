//! Lists the dependencies that a manifest declares.

use std::collections::BTreeMap;

use toml::{Table, Value};

use super::Manifest;

/// The purpose of a table of dependencies.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DependencyKind {
    /// `[dependencies]`, which all code of the package can use.
    Normal,
    /// `[dev-dependencies]`, which only tests, examples and benchmarks can use.
    Dev,
    /// `[build-dependencies]`, which only the build script can use.
    Build,
    /// `[patch.REGISTRY]`, which replaces crates of a registry.
    Patch,
    /// `[workspace.dependencies]`, which the members of the workspace can inherit.
    Workspace,
}

impl DependencyKind {
    /// Returns the kind of the table `key`. Editions before 2024 also allow `_` in place of `-`.
    fn of_table(key: &str) -> Option<Self> {
        match key {
            "dependencies" => Some(Self::Normal),
            "dev-dependencies" | "dev_dependencies" => Some(Self::Dev),
            "build-dependencies" | "build_dependencies" => Some(Self::Build),
            _ => None,
        }
    }
}

/// One entry in a table of dependencies.
#[derive(Debug, Clone)]
pub struct Dependency<'m> {
    /// The dependency's key in its table, which is the name that the Cargo package knows the crate
    /// by.
    pub name: &'m str,
    /// The kind of table that lists the dependency, such as `[dev-dependencies]`.
    pub kind: DependencyKind,
    /// The TOML keys that lead to the dependency's table, such as `["target", "cfg(unix)",
    /// "dependencies"]`.
    pub(super) table_keys: Vec<&'m str>,
    /// The dependency's value as written: a version string or a table of settings.
    pub entry: &'m Value,
}

impl<'m> Dependency<'m> {
    /// Returns the `PLATFORM` of a dependency in `[target.PLATFORM]`, such as `cfg(unix)`.
    pub fn platform(&self) -> Option<&'m str> {
        match self.table_keys[..] {
            ["target", platform, _] => Some(platform),
            _ => None,
        }
    }

    /// Returns the folder of a dependency by path.
    pub fn path(&self) -> Option<&'m str> {
        self.entry.get("path")?.as_str()
    }

    /// Returns whether the dependency is only used if a feature enables it.
    pub fn is_optional(&self) -> bool {
        self.entry.get("optional").and_then(Value::as_bool) == Some(true)
    }

    /// Returns whether the dependency has `workspace = true`.
    pub fn is_inherited(&self) -> bool {
        is_inherited(self.entry)
    }

    /// Returns the features that the manifest enables for the dependency.
    pub fn features(&self) -> Vec<&'m str> {
        match self.entry.get("features") {
            Some(Value::Array(features)) => features.iter().filter_map(Value::as_str).collect(),
            _ => Vec::new(),
        }
    }

    /// Returns the dependency's settings as a table: `{ version = "1" }` for the short form `"1"`.
    pub fn to_table(&self) -> Table {
        match self.entry {
            Value::Table(settings) => settings.clone(),
            version => Table::from_iter([("version".to_owned(), version.clone())]),
        }
    }

    /// Returns the dependency's TOML value, with its `path`, if any, replaced by the result of
    /// `move_path`.
    pub fn with_path(&self, move_path: impl FnOnce(&str) -> String) -> Value {
        let Some(path) = self.path() else {
            return self.entry.clone();
        };

        let mut settings = self.to_table();
        settings.insert("path".to_owned(), move_path(path).into());
        settings.into()
    }
}

impl Manifest {
    /// Returns the package's dependencies of all kinds and for all platforms, and the patches.
    pub fn dependencies(&self) -> Vec<Dependency<'_>> {
        let mut dependencies = Vec::new();
        for (table_keys, kind) in self.dependency_tables() {
            dependencies.extend(self.dependencies_in(&table_keys, kind));
        }
        dependencies
    }

    /// Returns the dependencies of one `kind`, for all platforms.
    pub fn dependencies_of(&self, kind: DependencyKind) -> Vec<Dependency<'_>> {
        let mut dependencies = self.dependencies();
        dependencies.retain(|dependency| dependency.kind == kind);
        dependencies
    }

    /// Returns the dependencies that tests can use on every platform. If a crate is both a normal
    /// dependency and a dev-dependency, only the dev-dependency is returned.
    pub fn dependencies_for_tests(&self) -> Vec<Dependency<'_>> {
        let mut by_name = BTreeMap::new();
        for kind in [DependencyKind::Normal, DependencyKind::Dev] {
            for dependency in self.dependencies_of(kind) {
                if dependency.platform().is_none() {
                    by_name.insert(dependency.name, dependency);
                }
            }
        }
        by_name.into_values().collect()
    }

    /// Returns the entries of `[workspace.dependencies]`.
    pub(crate) fn workspace_dependencies(&self) -> Vec<Dependency<'_>> {
        self.dependencies_in(&["workspace", "dependencies"], DependencyKind::Workspace)
    }

    /// Returns each table of the manifest that lists dependencies or patches, as the TOML keys that
    /// lead to the table and the table's kind.
    fn dependency_tables(&self) -> Vec<(Vec<&str>, DependencyKind)> {
        let mut tables = Vec::new();
        for (key, value) in &self.table {
            if let Some(kind) = DependencyKind::of_table(key) {
                tables.push((vec![key.as_str()], kind));
            } else if key == "patch" {
                for (registry, _) in entries(value) {
                    tables.push((vec!["patch", registry], DependencyKind::Patch));
                }
            } else if key == "target" {
                tables.extend(platform_tables(value));
            }
        }
        tables
    }

    /// Returns the dependencies in the table that `table_keys` lead to, each labelled with `kind`.
    fn dependencies_in<'m>(
        &'m self,
        table_keys: &[&'m str],
        kind: DependencyKind,
    ) -> Vec<Dependency<'m>> {
        let Some(table) = self.get(table_keys) else {
            return Vec::new();
        };

        let mut dependencies = Vec::new();
        for (name, entry) in entries(table) {
            dependencies.push(Dependency {
                name,
                kind,
                table_keys: table_keys.to_vec(),
                entry,
            });
        }
        dependencies
    }
}

/// Returns the keys and the kind of each table of dependencies below the table `[target]`.
fn platform_tables(target: &Value) -> Vec<(Vec<&str>, DependencyKind)> {
    let mut tables = Vec::new();
    for (platform, settings) in entries(target) {
        for (key, _) in entries(settings) {
            if let Some(kind) = DependencyKind::of_table(key) {
                tables.push((vec!["target", platform, key], kind));
            }
        }
    }
    tables
}

/// Returns whether a value is a table with `workspace = true`.
pub(super) fn is_inherited(value: &Value) -> bool {
    value.get("workspace").and_then(Value::as_bool) == Some(true)
}

/// Returns the keys and the values of a TOML table, or nothing if `table` is another kind of value.
fn entries(table: &Value) -> impl Iterator<Item = (&String, &Value)> {
    table.as_table().into_iter().flatten()
}
