//! Rewrites the manifests of starters and path crates, so that they build outside the course.

use std::collections::BTreeMap;

use toml::{Table, Value};

use super::Course;
use super::file_path::join;
use super::listing::TargetKind;
use super::suite::Suite;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;

mod tables;

pub use tables::{dependencies, inherit, move_path, to_text};

/// The build script that cargo runs without being told.
pub const BUILD_SCRIPT: &str = "build.rs";

/// The keys that only the root of a workspace may have.
const ROOT_KEYS: [&str; 3] = ["workspace", "profile", "patch"];

/// The manifest of a crate of the course.
#[derive(Debug, Clone)]
pub struct Manifest {
    /// The crate's folder in the course.
    folder: String,
    /// The file as it was written.
    text: String,
    /// The contents. They inherit nothing, and paths are relative to the root of the course.
    pub table: Table,
}

/// A path crate that students would get is part of a solution.
#[derive(Debug, thiserror::Error)]
#[error(
    "a manifest depends on `{folder}`, which is part of a solution; move the code that students may have to `crates/`"
)]
pub struct SolutionCrate {
    folder: String,
}

impl Manifest {
    /// Reads the Cargo.toml in `folder`. An invalid one counts as empty.
    pub fn read(course: &Course, folder: &str) -> Self {
        let text = course.text(&format!("{folder}/Cargo.toml"));
        Self::parse(course, folder, &text.unwrap_or_default())
    }

    /// Parses the manifest of the crate in `folder`, and fills in what it inherits from the
    /// course's.
    fn parse(course: &Course, folder: &str, text: &str) -> Self {
        let may_inherit = text.contains("workspace");
        let root = match course.bytes("Cargo.toml") {
            Some(bytes) if may_inherit => toml::from_slice(bytes).unwrap_or_default(),
            _ => Table::new(),
        };

        let mut table = text.parse().unwrap_or_default();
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
        let mut starter = Self::read(course, &format!("templates/{id}"));
        let reference = Self::read(course, &format!("reference/{id}"));

        starter.add_missing_package(suite);
        starter.add_crates_of_tests(&reference, suite);
        starter.declare_public_tests(suite);
        starter
    }

    /// Gives a manifest without `[package]` the name and the edition of the reference.
    fn add_missing_package(&mut self, suite: &Suite) {
        if self.table.contains_key("package") {
            return;
        }

        let name = suite.package.as_str();
        let edition = suite.targets[0].edition.as_str();
        self.table.extend(
            toml::toml! { package = { name = name, version = "0.1.0", edition = edition } },
        );
    }

    /// Adds to `[dev-dependencies]` each crate that the public tests use, and that only the
    /// `reference` declares.
    fn add_crates_of_tests(&mut self, reference: &Self, suite: &Suite) {
        let mut public_code = String::new();
        let with_secrets = false;
        for (path, bytes) in suite.files_for(with_secrets) {
            if path.ends_with(".rs") {
                public_code += &String::from_utf8_lossy(bytes);
            }
        }

        let declared = self.crates_for_tests();
        for (name, mut entry) in reference.crates_for_tests() {
            if declared.contains_key(&name) || !mentions_crate(&public_code, &name) {
                continue;
            }

            // Cargo does not allow optional dev-dependencies.
            if let Value::Table(settings) = &mut entry {
                settings.remove("optional");
            }
            let list = self
                .table
                .entry("dev-dependencies")
                .or_insert(Table::new().into());
            if let Value::Table(list) = list {
                list.insert(name, entry);
            }
        }
    }

    /// Returns the crates that tests can use on every platform.
    fn crates_for_tests(&self) -> Table {
        let mut crates = self.subtable("dependencies");
        crates.extend(self.subtable("dev-dependencies"));
        crates
    }

    /// Returns a copy of a top-level table, or an empty one.
    fn subtable(&self, key: &str) -> Table {
        match self.table.get(key) {
            Some(Value::Table(table)) => table.clone(),
            _ => Table::new(),
        }
    }

    /// Adds a `[[test]]` for each public integration test that cargo would not find by itself, and
    /// removes those of secret tests and of other assignments.
    fn declare_public_tests(&mut self, suite: &Suite) {
        let mut entries = match self.table.remove("test") {
            Some(Value::Array(entries)) => entries,
            _ => Vec::new(),
        };
        entries.retain(|entry| !is_cut_out(entry, suite));
        let has_autotests = self.table["package"].get("autotests") != Some(&false.into());

        for target in &suite.targets {
            if target.kind != TargetKind::Test {
                continue;
            }
            let name = target.name.as_str();
            let path = target.path.as_str();

            // Students do not get the file of a secret test, and cargo rejects a target without a
            // file.
            if suite.secret.contains(path) {
                entries.retain(|entry| !has_name(entry, name));
                continue;
            }
            // Nor do they get the reference's tests that are not graded.
            if !suite.files.contains_key(path) {
                continue;
            }

            let has_default_path =
                path == format!("tests/{name}.rs") || path == format!("tests/{name}/main.rs");
            let is_discovered = has_autotests && has_default_path;
            let is_declared = entries.iter().any(|entry| has_name(entry, name));
            if !is_discovered && !is_declared {
                entries.push(toml::toml! { name = name path = path }.into());
            }
        }

        if !entries.is_empty() {
            self.table.insert("test".to_owned(), entries.into());
        }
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
        let mut crates = BTreeMap::new();
        let mut pending = vec![self.table.clone()];
        while let Some(mut table) = pending.pop() {
            for (_, entry) in dependencies(&mut table) {
                let Some(folder) = entry.get("path").and_then(Value::as_str) else {
                    continue;
                };
                if folder == self.folder || crates.contains_key(folder) {
                    continue;
                }

                let dependency = Self::read_as_dependency(course, folder);
                pending.push(dependency.table.clone());
                crates.insert(folder.to_owned(), dependency);
            }
        }
        crates
    }

    /// Reads the manifest of a path crate, which is no root, and whose own tests are never built.
    fn read_as_dependency(course: &Course, folder: &str) -> Self {
        let mut manifest = Self::read(course, folder);
        manifest
            .table
            .retain(|key, _| !ROOT_KEYS.contains(&key) && key != "dev-dependencies");
        manifest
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
    ) -> Result<BTreeMap<String, Vec<u8>>, SolutionCrate> {
        let path_crates = self.path_crates(course);

        let mut files = BTreeMap::new();
        for folder in path_crates.keys() {
            require_public(folder)?;
            for (path, bytes) in course.below(folder) {
                let moved_path = locate(folder) + &path[folder.len()..];
                files.insert(moved_path, bytes.to_vec());
            }
        }

        // The rewritten manifests replace those that were just copied.
        for manifest in path_crates.into_values().chain([self]) {
            let path = locate(&manifest.folder) + "/Cargo.toml";
            files.insert(path, manifest.render(locate).into_bytes());
        }
        Ok(files)
    }

    /// Returns the text of the manifest, with the paths that hold once `locate` has moved each
    /// folder.
    fn render(mut self, locate: &dyn Fn(&str) -> String) -> String {
        for (_, entry) in dependencies(&mut self.table) {
            move_path(entry, |path| relative(&locate(&self.folder), &locate(path)));
        }

        // A manifest that needs no change, or only an empty `[workspace]`, keeps its comments.
        let as_workspace = format!("{}\n[workspace]\n", self.text);
        for text in [self.text, as_workspace] {
            if text.parse().is_ok_and(|table: Table| table == self.table) {
                return text;
            }
        }
        to_text(self.table)
    }
}

/// Returns whether `code` has a path into the crate `name`, or an `extern crate` for it.
fn mentions_crate(code: &str, name: &str) -> bool {
    let import = name.replace('-', "_");
    code.contains(&format!("{import}::")) || code.contains(&format!("extern crate {import}"))
}

/// Returns whether the file of a `[[test]]` has only tests of other assignments.
fn is_cut_out(entry: &Value, suite: &Suite) -> bool {
    let text = |key: &str| entry.get(key).and_then(Value::as_str);
    let name = text("name").unwrap_or_default();
    let paths = match text("path") {
        Some(path) => vec![path.trim_start_matches("./").to_owned()],
        None => vec![format!("tests/{name}.rs"), format!("tests/{name}/main.rs")],
    };
    paths
        .iter()
        .any(|path| suite.cut.contains(path) && !suite.files.contains_key(path))
}

fn has_name(target: &Value, name: &str) -> bool {
    target.get("name").and_then(Value::as_str) == Some(name)
}

/// Returns the crates that a submission may use on every platform. A handout knows only those of
/// the starter and of exercise.toml.
pub fn allowed(course: &Course, exercise: &Exercise) -> Table {
    let starter = Manifest::read(course, &format!("templates/{}", exercise.id));
    let reference = Manifest::read(course, &format!("reference/{}", exercise.id));

    // exercise.toml has only names. A manifest that inherits them gets the course's versions.
    let mut listed_text = String::new();
    for name in &exercise.crates {
        listed_text += &format!("dependencies.{name:?}.workspace = true\n");
    }
    let listed = Manifest::parse(course, "", &listed_text);

    // A later entry for the same crate wins.
    let mut crates = Table::new();
    for manifest in [starter, listed, reference] {
        crates.extend(manifest.subtable("dependencies"));
    }
    crates
}

/// Fails if students must not get the path crate in `folder`, as source or compiled.
pub fn require_public(folder: &str) -> Result<(), SolutionCrate> {
    if folder.starts_with("reference/") {
        return Err(SolutionCrate {
            folder: folder.to_owned(),
        });
    }
    Ok(())
}

/// Returns the path from one folder to another. Both are relative to the same root.
fn relative(from: &str, to: &str) -> String {
    let from: Vec<&str> = from.split('/').collect();
    let to: Vec<&str> = to.split('/').collect();
    let shared = from.iter().zip(&to).take_while(|(a, b)| a == b).count();

    let mut parts = vec![".."; from.len() - shared];
    parts.extend(&to[shared..]);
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
