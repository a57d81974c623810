//! Edits a manifest as a TOML table: its dependencies, and the values that it inherits.

use toml::{Table, Value};

/// The tables of dependencies, with the spellings of editions before 2024.
const DEPENDENCIES: [&str; 5] = [
    "dependencies",
    "dev-dependencies",
    "build-dependencies",
    "dev_dependencies",
    "build_dependencies",
];

/// Returns the text of a manifest that starts with `[package]`.
pub fn to_text(manifest: Table) -> String {
    // Plain values must precede every table, or they would become part of it.
    let (first, rest): (Table, Table) = manifest
        .into_iter()
        .partition(|(key, value)| key == "package" || is_plain(value));
    format!("{first}\n{rest}")
}

/// Returns whether a value is neither a table nor an array of tables.
fn is_plain(value: &Value) -> bool {
    !value.is_table() && !value.get(0).is_some_and(Value::is_table)
}

/// Replaces the values that `manifest` inherits with those in its workspace's manifest, `root`.
///
/// The `path` of each dependency is rewritten too. An inherited path is relative to the workspace,
/// and is passed to `map_workspace_path`. Any other path is relative to the crate, and is passed to
/// `map_crate_path`.
pub fn inherit(
    manifest: &mut Table,
    root: &Table,
    map_crate_path: impl Fn(&str) -> String,
    map_workspace_path: impl Fn(&str) -> String,
) {
    if let Some(Value::Table(package)) = manifest.get_mut("package") {
        package.remove("workspace");

        // An inherited `readme` or `license-file` names a file of the workspace. Remove the key,
        // because that file is not copied.
        package.retain(|key, value| {
            !(matches!(key, "readme" | "license-file") && is_inherited(value))
        });

        for (key, value) in package {
            replace_if_inherited(value, workspace_value(root, &["package", key]));
        }
    }

    if let Some(lints) = manifest.get_mut("lints") {
        replace_if_inherited(lints, workspace_value(root, &["lints"]));
    }

    for (name, entry) in dependencies(manifest) {
        match workspace_value(root, &["dependencies", name]) {
            Some(workspace_entry) if is_inherited(entry) => {
                *entry = inherit_dependency(entry, workspace_entry);
                move_path(entry, &map_workspace_path);
            }
            _ => move_path(entry, &map_crate_path),
        }
    }
}

/// Returns whether a value has `workspace = true`.
fn is_inherited(value: &Value) -> bool {
    value.get("workspace") == Some(&Value::Boolean(true))
}

/// Returns the value that `keys` lead to from the table `[workspace]` of `root`.
fn workspace_value<'a>(root: &'a Table, keys: &[&str]) -> Option<&'a Value> {
    let mut value = root.get("workspace")?;
    for key in keys {
        value = value.get(key)?;
    }
    Some(value)
}

fn replace_if_inherited(value: &mut Value, replacement: Option<&Value>) {
    if is_inherited(value)
        && let Some(replacement) = replacement
    {
        value.clone_from(replacement);
    }
}

/// Combines a member's entry with the workspace's. As in cargo, a member can only add features.
fn inherit_dependency(own: &Value, base: &Value) -> Value {
    let mut merged = match base {
        Value::Table(base) => base.clone(),
        version => Table::from_iter([("version".to_owned(), version.clone())]),
    };

    for (key, value) in own.as_table().into_iter().flatten() {
        let removes_features = key == "default-features" && value.as_bool() == Some(false);
        if key == "workspace" || removes_features {
            continue;
        }

        if key == "features"
            && let Some(Value::Array(features)) = merged.get_mut(key)
            && let Value::Array(added) = value
        {
            features.extend_from_slice(added);
        } else {
            merged.insert(key.clone(), value.clone());
        }
    }
    merged.into()
}

/// Returns the entries of all tables of dependencies and patches, with their names.
pub fn dependencies(manifest: &mut Table) -> impl Iterator<Item = (&String, &mut Value)> {
    let mut tables = Vec::new();
    for (key, value) in manifest {
        match key.as_str() {
            "patch" => {
                for (_registry, patches) in entries(value) {
                    tables.push(patches);
                }
            }
            "target" => {
                for (_platform, target) in entries(value) {
                    tables.extend(dependency_tables(target));
                }
            }
            key if DEPENDENCIES.contains(&key) => tables.push(value),
            _ => {}
        }
    }
    tables.into_iter().flat_map(entries)
}

/// Returns the tables of dependencies in one `[target.PLATFORM]`.
fn dependency_tables(target: &mut Value) -> impl Iterator<Item = &mut Value> {
    entries(target)
        .filter(|(key, _)| DEPENDENCIES.contains(&key.as_str()))
        .map(|(_, table)| table)
}

/// Returns the entries of a table. Any other value has none.
fn entries(value: &mut Value) -> impl Iterator<Item = (&String, &mut Value)> {
    value.as_table_mut().into_iter().flat_map(Table::iter_mut)
}

/// Rewrites the path of a dependency, if it has one.
pub fn move_path(entry: &mut Value, to: impl Fn(&str) -> String) {
    if let Some(Value::String(path)) = entry.get_mut("path") {
        *path = to(path);
    }
}
