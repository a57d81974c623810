//! Rewrites the manifests of starters and path crates, so that they build outside the course.

use std::collections::BTreeMap;
use std::io;

use toml::{Table, Value};

use super::Course;
use super::listing::TargetKind;
use super::path_crates::join;
use super::suite::Suite;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;

/// The keys that only the root of a workspace may have.
const ROOT_KEYS: [&str; 3] = ["workspace", "profile", "patch"];

/// The tables of dependencies, with the spellings of editions before 2024.
const DEPENDENCIES: [&str; 5] = [
    "dependencies",
    "dev-dependencies",
    "build-dependencies",
    "dev_dependencies",
    "build_dependencies",
];

/// The manifest of a crate of the course.
#[derive(Debug, Clone)]
pub struct Manifest {
    /// The crate's folder in the course.
    folder: String,
    text: String,
    /// The contents. They inherit nothing, and paths are relative to the root of the course.
    pub table: Table,
}

impl Manifest {
    /// Reads the Cargo.toml in `folder`. An invalid one counts as empty.
    pub fn read(course: &Course, folder: &str) -> Self {
        let text = course.text(&format!("{folder}/Cargo.toml"));
        Self::parse(course, folder, &text.unwrap_or_default())
    }

    fn parse(course: &Course, folder: &str, text: &str) -> Self {
        let mut table = text.parse().unwrap_or_default();
        let root = course
            .bytes("Cargo.toml")
            .filter(|_| text.contains("workspace"));
        let root = toml::from_slice(root.unwrap_or_default()).unwrap_or_default();
        inherit(
            &mut table,
            &root,
            |path| join(folder, path),
            |path| join("", path),
        );
        Self {
            folder: folder.to_owned(),
            text: text.to_owned(),
            table,
        }
    }

    /// Reads the manifest of a starter, and adds the crates and targets that only the reference
    /// declares for the public tests.
    pub fn starter(course: &Course, id: &ExerciseId, suite: &Suite) -> Self {
        let mut manifest = Self::read(course, &format!("templates/{id}"));
        let (reference, table) = (
            Self::read(course, &format!("reference/{id}")).table,
            &mut manifest.table,
        );
        if !table.contains_key("package") {
            let (name, edition) = (suite.package.as_str(), suite.targets[0].edition.as_str());
            table.extend(
                toml::toml! { package = { name = name, version = "0.1.0", edition = edition } },
            );
        }

        let public = suite
            .files_for(false)
            .filter(|(path, _)| path.ends_with(".rs"));
        let public: String = public
            .map(|(_, bytes)| String::from_utf8_lossy(bytes))
            .collect();
        let mut missing: Table = declared(&reference).collect();
        missing.retain(|name, _| {
            let import = name.replace('-', "_");
            let uses = [format!("{import}::"), format!("extern crate {import}")];
            uses.iter().any(|it| public.contains(it)) && declared(table).all(|(own, _)| own != name)
        });
        for (name, mut entry) in missing {
            entry.as_table_mut().map(|entry| entry.remove("optional"));
            let own = table
                .entry("dev-dependencies")
                .or_insert(Table::new().into());
            own.as_table_mut().map(|own| own.insert(name, entry));
        }

        // Cargo rejects a target whose file is missing.
        let mut tests = table
            .get("test")
            .and_then(Value::as_array)
            .cloned()
            .unwrap_or_default();
        let finds_tests = table["package"].get("autotests") != Some(&false.into());
        for target in suite
            .targets
            .iter()
            .filter(|target| target.kind == TargetKind::Test)
        {
            let (name, path) = (target.name.as_str(), target.path.as_str());
            let is_other = |entry: &Value| entry.get("name").and_then(Value::as_str) != Some(name);
            let is_found = [format!("tests/{name}.rs"), format!("tests/{name}/main.rs")]
                .contains(&target.path);
            if suite.secret.contains(path) {
                tests.retain(is_other);
            } else if !(finds_tests && is_found) && tests.iter().all(is_other) {
                tests.push(toml::toml! { name = name path = path }.into());
            }
        }
        table.remove("test");
        table.extend((!tests.is_empty()).then(|| ("test".to_owned(), tests.into())));
        manifest
    }

    /// Returns the name of the package.
    pub fn name(&self) -> &str {
        let name = self
            .table
            .get("package")
            .and_then(|package| package.get("name"));
        name.and_then(Value::as_str).unwrap_or_default()
    }

    /// Returns whether it has settings that a member of a workspace cannot have.
    pub fn is_root(&self) -> bool {
        ROOT_KEYS.iter().any(|key| self.table.contains_key(*key))
    }

    /// Returns the path crates that a build of this crate or its tests needs, by folder.
    pub fn path_crates(&self, course: &Course) -> BTreeMap<String, Self> {
        let (mut found, mut pending) = (BTreeMap::new(), vec![self.table.clone()]);
        while let Some(mut table) = pending.pop() {
            for folder in
                dependencies(&mut table).filter_map(|(_, entry)| entry.get("path")?.as_str())
            {
                if folder != self.folder && !found.contains_key(folder) {
                    let mut other = Self::read(course, folder);
                    // Its own tests are never built.
                    let is_unused =
                        |key: &str| ROOT_KEYS.contains(&key) || key == "dev-dependencies";
                    other.table.retain(|key, _| !is_unused(key));
                    pending.push(other.table.clone());
                    found.insert(folder.to_owned(), other);
                }
            }
        }
        found
    }

    /// Returns this manifest and the files of its path crates. `locate` gives the new place of a
    /// folder of the course.
    ///
    /// # Errors
    ///
    /// Fails if a path crate is part of a solution.
    pub fn export(
        self,
        course: &Course,
        locate: &dyn Fn(&str) -> String,
    ) -> io::Result<BTreeMap<String, Vec<u8>>> {
        let mut files = BTreeMap::new();
        let others = self.path_crates(course);
        for folder in others.keys() {
            require_public(folder)?;
            let moved = course.below(folder);
            files.extend(
                moved.map(|(path, bytes)| (locate(folder) + &path[folder.len()..], bytes.to_vec())),
            );
        }
        for manifest in others.into_values().chain([self]) {
            let path = locate(&manifest.folder) + "/Cargo.toml";
            files.insert(path, manifest.render(locate).into_bytes());
        }
        Ok(files)
    }

    /// A manifest that needs no change keeps its comments.
    fn render(mut self, locate: &dyn Fn(&str) -> String) -> String {
        for (_, entry) in dependencies(&mut self.table) {
            move_path(entry, |path| relative(&locate(&self.folder), &locate(path)));
        }
        let mut unchanged = [self.text.clone(), self.text + "\n[workspace]\n"].into_iter();
        let unchanged =
            unchanged.find(|text| text.parse().is_ok_and(|table: Table| table == self.table));
        unchanged.unwrap_or_else(|| to_text(self.table))
    }
}

/// Returns the text of a manifest that starts with `[package]`.
pub fn to_text(manifest: Table) -> String {
    // Plain values must precede every table, or they would become part of it.
    let is_plain = |value: &Value| !value.is_table() && !value.get(0).is_some_and(Value::is_table);
    let (first, rest): (Table, Table) = manifest
        .into_iter()
        .partition(|(key, value)| key == "package" || is_plain(value));
    format!("{first}\n{rest}")
}

/// Returns the crates that a submission may use on every platform. A handout knows only those of
/// the starter and of exercise.toml.
pub fn allowed(course: &Course, exercise: &Exercise) -> Table {
    let listed = exercise
        .crates
        .iter()
        .map(|name| format!("dependencies.{name:?}.workspace = true\n"));
    let [starter, reference] = ["templates", "reference"]
        .map(|part| Manifest::read(course, &format!("{part}/{}", exercise.id)));
    let manifests = [
        starter,
        Manifest::parse(course, "", &listed.collect::<String>()),
        reference,
    ];
    let tables = manifests
        .iter()
        .filter_map(|it| it.table.get("dependencies")?.as_table().cloned());
    tables.flatten().collect()
}

/// Fails if students must not get the path crate in `folder`, as source or compiled.
pub fn require_public(folder: &str) -> io::Result<()> {
    if folder.starts_with("reference/") {
        return Err(io::Error::other(format!(
            "a manifest depends on `{folder}`, which is part of a solution; move the code that students may have to `crates/`"
        )));
    }
    Ok(())
}

/// Replaces the values that `manifest` inherits with those in its workspace's manifest, `root`.
///
/// `own` rewrites the paths of dependencies that the manifest gives, and `shared` the inherited ones.
pub fn inherit(
    manifest: &mut Table,
    root: &Table,
    own: impl Fn(&str) -> String,
    shared: impl Fn(&str) -> String,
) {
    let inherited = |keys: &[&str]| {
        keys.iter()
            .try_fold(root.get("workspace")?, |value, key| value.get(key))
    };
    let inherits = |value: &Value| value.get("workspace") == Some(&Value::Boolean(true));
    let replace = |value: &mut Value, keys: &[&str]| {
        if let Some(by) = inherited(keys).filter(|_| inherits(value)) {
            value.clone_from(by);
        }
    };
    if let Some(Value::Table(package)) = manifest.get_mut("package") {
        package.remove("workspace");
        // These name files of the workspace, which are not copied.
        package
            .retain(|key, value| !(inherits(value) && ["readme", "license-file"].contains(&key)));
        for (key, value) in package {
            replace(value, &["package", key]);
        }
    }
    if let Some(lints) = manifest.get_mut("lints") {
        replace(lints, &["lints"]);
    }
    for (name, entry) in dependencies(manifest) {
        match inherited(&["dependencies", name]) {
            Some(base) if inherits(entry) => {
                *entry = inherit_dependency(entry, base);
                move_path(entry, &shared);
            }
            _ => move_path(entry, &own),
        }
    }
}

/// Combines a member's entry with the workspace's. As in cargo, a member can only add features.
fn inherit_dependency(own: &Value, base: &Value) -> Value {
    let mut merged = match base {
        Value::Table(base) => base.clone(),
        version => Table::from_iter([("version".to_owned(), version.clone())]),
    };
    for (key, value) in own.as_table().into_iter().flatten() {
        match (key.as_str(), merged.get_mut(key), value) {
            ("features", Some(Value::Array(features)), Value::Array(more)) => {
                features.extend(more.clone())
            }
            ("workspace", ..) | ("default-features", _, Value::Boolean(false)) => {}
            _ => _ = merged.insert(key.clone(), value.clone()),
        }
    }
    merged.into()
}

/// Returns the entries of all tables of dependencies and patches, with their names.
pub fn dependencies(manifest: &mut Table) -> impl Iterator<Item = (&String, &mut Value)> {
    fn entries(value: &mut Value) -> impl Iterator<Item = (&String, &mut Value)> {
        value.as_table_mut().into_iter().flat_map(Table::iter_mut)
    }
    let mut tables = Vec::new();
    for (key, value) in manifest {
        match key.as_str() {
            "patch" => tables.extend(entries(value).map(|(_, table)| table)),
            "target" => {
                let nested = entries(value).flat_map(|(_, target)| entries(target));
                tables.extend(nested.filter_map(|(key, table)| {
                    DEPENDENCIES.contains(&key.as_str()).then_some(table)
                }));
            }
            key if DEPENDENCIES.contains(&key) => tables.push(value),
            _ => {}
        }
    }
    tables.into_iter().flat_map(entries)
}

/// Returns the crates that tests can use on every platform.
fn declared(manifest: &Table) -> impl Iterator<Item = (String, Value)> {
    let tables =
        ["dependencies", "dev-dependencies"].map(|key| manifest.get(key)?.as_table().cloned());
    tables.into_iter().flatten().flatten()
}

/// Rewrites the path of a dependency, if it has one.
pub fn move_path(entry: &mut Value, to: impl Fn(&str) -> String) {
    if let Some(Value::String(path)) = entry.get_mut("path") {
        *path = to(path);
    }
}

/// Returns the path from one folder to another. Both are relative to the same root.
fn relative(from: &str, to: &str) -> String {
    let shared = from
        .split('/')
        .zip(to.split('/'))
        .take_while(|(a, b)| a == b)
        .count();
    let up = from.split('/').skip(shared).map(|_| "..");
    let parts: Vec<_> = up.chain(to.split('/').skip(shared)).collect();
    if parts.is_empty() {
        ".".to_owned()
    } else {
        parts.join("/")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalog::Catalog;

    #[test]
    fn complete_starters_are_not_rewritten() {
        let course = crate::testing::built_in_course();
        for (id, package) in Catalog::read(&course, &[]).unwrap().packages {
            let manifest = Manifest::starter(&course, &id, &package.suite);
            assert_eq!(manifest.text.clone(), manifest.render(&str::to_owned));
        }
    }

    #[test]
    fn paths_are_relative_to_the_new_folder() {
        assert_eq!(
            relative("lists", ".moulinette/crates/a"),
            "../.moulinette/crates/a"
        );
        assert_eq!(relative("crates/a", "crates/b"), "../b");
        assert_eq!(relative("lists", "lists/helper"), "helper");
        assert_eq!(relative("lists", "lists"), ".");
    }
}
