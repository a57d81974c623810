//! Writes the values that a Cargo package gets from its workspace into the package's own manifest,
//! so that the package can be built outside the workspace.
//!
//! `cargo_toml` resolves inheritance too, but cannot write the result back: it drops the keys that
//! it does not know, and respells versions.

use toml::{Table, Value};

use super::dependencies::is_inherited;
use super::{Dependency, DependencyKind, Manifest, table_at};

/// The keys of `[package]` that name a file. If such a key is inherited, the file belongs to the
/// workspace, and does not move with the package.
const FILE_KEYS: [&str; 2] = ["readme", "license-file"];

impl Manifest {
    /// Replaces each `workspace = true` with the value in the workspace's manifest, `root`, so that
    /// the Cargo package can be built outside its workspace.
    ///
    /// The path of each dependency is rewritten too. An inherited path is relative to the
    /// workspace, and is passed to `map_workspace_path`. Any other path is relative to the package,
    /// and is passed to `map_package_path`.
    pub fn inherit(
        &mut self,
        root: &Self,
        map_package_path: impl Fn(&str) -> String,
        map_workspace_path: impl Fn(&str) -> String,
    ) {
        if let Some(Value::Table(package)) = self.table.get_mut("package") {
            package.remove("workspace");

            // Drop inherited keys that name a file, such as `readme`. The file stays with the
            // workspace.
            package.retain(|key, value| !(FILE_KEYS.contains(&key) && is_inherited(value)));
            for (key, value) in package {
                replace_if_inherited(value, root.get(&["workspace", "package", key]));
            }
        }

        if let Some(lints) = self.table.get_mut("lints") {
            replace_if_inherited(lints, root.get(&["workspace", "lints"]));
        }

        // An inherited dependency is merged with the workspace's dependency of the same name.
        let shared = root.workspace_dependencies();
        self.replace_dependencies(|own| {
            let base = shared.iter().find(|base| base.name == own.name);
            match base {
                Some(base) if own.is_inherited() => {
                    merge_dependency(own, base, &map_workspace_path).into()
                }
                _ => own.with_path(&map_package_path),
            }
        });
    }

    /// Adds the patches of the workspace's manifest, `root`. Their paths are relative to the
    /// workspace, and are passed to `map_workspace_path`.
    pub fn inherit_patches(&mut self, root: &Self, map_workspace_path: impl Fn(&str) -> String) {
        for patch in root.dependencies_of(DependencyKind::Patch) {
            let table = table_at(&mut self.table, &patch.table_keys);
            table.insert(patch.name.to_owned(), patch.with_path(&map_workspace_path));
        }
    }

    /// Adds the profiles of the workspace's manifest, `root`, as they apply to this Cargo package.
    /// A profile that sets nothing for this package is left out.
    pub fn inherit_profiles(&mut self, root: &Self) {
        let package = self.package_name().unwrap_or_default().to_owned();

        for (name, profile) in root.copy_table(&["profile"]).unwrap_or_default() {
            let Value::Table(profile) = profile else {
                continue;
            };
            let settings = apply_overrides(profile, &package);
            if !settings.is_empty() {
                self.section("profile").insert(name, settings.into());
            }
        }
    }
}

fn replace_if_inherited(value: &mut Value, replacement: Option<&Value>) {
    if is_inherited(value)
        && let Some(replacement) = replacement
    {
        value.clone_from(replacement);
    }
}

/// Resolves a dependency with `workspace = true`: combines a Cargo package's `own` settings with
/// the workspace's settings, `base`. As in cargo, the package can add features, but cannot turn off
/// the default features.
///
/// `map_workspace_path` rewrites a `path`, which is relative to the workspace.
fn merge_dependency(
    own: &Dependency<'_>,
    base: &Dependency<'_>,
    map_workspace_path: impl Fn(&str) -> String,
) -> Table {
    let mut merged = base.to_table();
    if let Some(path) = base.path() {
        merged.insert("path".to_owned(), map_workspace_path(path).into());
    }

    for (key, value) in own.to_table() {
        match key.as_str() {
            "workspace" => {}
            "default-features" if value.as_bool() == Some(false) => {}
            "features" => {
                let features = [base.features(), own.features()].concat();
                merged.insert(key, features.into());
            }
            _ => {
                merged.insert(key, value);
            }
        }
    }
    merged
}

/// Moves the settings in `[profile.NAME.package.PACKAGE]` into `profile` itself. The override for
/// all dependencies, `*`, stays, and the overrides for other packages are removed.
fn apply_overrides(mut profile: Table, package: &str) -> Table {
    let Some(Value::Table(mut overrides)) = profile.remove("package") else {
        return profile;
    };
    if let Some(Value::Table(own_settings)) = overrides.remove(package) {
        profile.extend(own_settings);
    }

    // Cargo warns of an override for a package that is not in the build.
    overrides.retain(|key, _| key == "*");
    if !overrides.is_empty() {
        profile.insert("package".to_owned(), overrides.into());
    }
    profile
}
