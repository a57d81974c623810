//! Rewrites the manifests of starters and path crates, so that they build outside the course.

use std::collections::BTreeMap;

use toml::Value;

use crate::Course;
use crate::file_path::join;
use crate::manifest::{self, DeclaredTarget, Manifest, TargetList};
use crate::suite::Suite;
use crate::suite::listing::TargetKind;
use moulinette_model::ids::ExerciseId;

/// The manifest of a crate of the course, rewritten so that the crate can be moved out of the
/// course's workspace.
#[derive(Debug, Clone)]
pub struct PortableManifest {
    /// The crate's folder in the course.
    folder: String,
    /// The manifest. It inherits nothing, and its paths are relative to the root of the course.
    pub contents: Manifest,
}

/// The error for a path crate that students would get, although it is part of a solution.
#[derive(Debug, thiserror::Error)]
#[error(
    "a manifest depends on `{folder}`, which is part of a solution; move the code that students may have to `crates/`, or depend on the starter in `templates/` to use each student's own crate"
)]
pub struct SolutionCrate {
    folder: String,
}

impl PortableManifest {
    /// Reads the Cargo.toml in `folder`, and fills in the values that it inherits from the course.
    /// An invalid manifest counts as empty.
    pub fn read(course: &Course, folder: &str) -> Self {
        let mut contents = course.manifest_in(folder);

        let from_crate = |path: &str| join(folder, path);
        let from_course = |path: &str| join("", path);
        contents.inherit(&course.manifest_in(""), from_crate, from_course);

        Self {
            folder: folder.to_owned(),
            contents,
        }
    }

    /// Reads the manifest of a starter, and adds the crates and targets that only the reference
    /// declares for the public tests.
    pub fn starter(course: &Course, id: &ExerciseId, suite: &Suite) -> Self {
        let mut starter = Self::read(course, &format!("templates/{id}"));
        let reference = Self::read(course, &format!("reference/{id}"));

        starter.add_missing_package(suite);
        starter.add_crates_of_tests(&reference.contents, suite);
        starter.declare_public_tests(suite);
        starter
    }

    /// Gives a manifest without `[package]` the name and the edition of the reference.
    fn add_missing_package(&mut self, suite: &Suite) {
        if self.contents.has_package() {
            return;
        }

        let name = suite.package.as_str();
        let edition = suite.targets[0].edition.as_str();
        *self.contents.section("package") = toml::toml! {
            name = name
            version = "0.1.0"
            edition = edition
        };
    }

    /// Adds to this starter manifest's `[dev-dependencies]` each crate that the public tests use,
    /// and that only the `reference` manifest declares. Students could not compile the tests
    /// otherwise.
    fn add_crates_of_tests(&mut self, reference: &Manifest, suite: &Suite) {
        let with_secrets = false;
        let public_code = suite.test_code(with_secrets);

        let declared = self.contents.dependencies_for_tests();
        let mut missing = reference.dependencies_for_tests();
        missing.retain(|dependency| {
            let is_declared = declared.iter().any(|own| own.name == dependency.name);
            let starter = dependency.path().filter(|path| *path != self.folder);
            let is_earlier = starter.and_then(starter_id).is_some();
            !is_declared && (is_earlier || mentions_crate(&public_code, dependency.name))
        });

        for dependency in missing {
            // Cargo does not allow optional dev-dependencies.
            let mut entry = dependency.entry.clone();
            if let Value::Table(settings) = &mut entry {
                settings.remove("optional");
            }

            let dev_dependencies = self.contents.section("dev-dependencies");
            dev_dependencies.insert(dependency.name.to_owned(), entry);
        }
    }

    /// Makes the `[[test]]` tables of this starter manifest match the test files that students get.
    /// Adds a table for each public integration test that cargo would not find by itself, and
    /// removes the tables of secret tests and of tests of other assignments.
    fn declare_public_tests(&mut self, suite: &Suite) {
        let manifest = &mut self.contents;

        // Remove each test target whose file had only tests of other assignments.
        manifest.retain_targets(TargetList::Tests, |test| !is_cut_out(test, suite));

        for target in &suite.targets {
            if target.kind != TargetKind::Test {
                continue;
            }
            let name = target.name.as_str();
            let path = target.path.as_str();

            // Students do not get the file of a secret test, and cargo rejects a target without a
            // file.
            if suite.secret.contains(path) {
                manifest.retain_targets(TargetList::Tests, |test| test.name != Some(name));
                continue;
            }
            // `suite.files` lacks the reference's tests that are not graded. Students do not get
            // those either.
            if !suite.files.contains_key(path) {
                continue;
            }

            let has_default_path = default_test_paths(name).contains(&target.path);
            let is_discovered = manifest.discovers_tests() && has_default_path;
            let declared = manifest.targets(TargetList::Tests);
            let is_declared = declared.iter().any(|test| test.name == Some(name));
            if !is_discovered && !is_declared {
                manifest.add_target(TargetList::Tests, toml::toml! { name = name path = path });
            }
        }
    }

    /// Returns the name of the Cargo package, or an empty string if the manifest has no
    /// `[package]`.
    pub fn name(&self) -> &str {
        self.contents.package_name().unwrap_or_default()
    }

    /// Returns the manifests of the path crates that a build of this crate or of its tests needs,
    /// by their folders in the course.
    pub fn path_crates(&self, course: &Course) -> BTreeMap<String, Self> {
        let mut crates = BTreeMap::new();
        let mut pending = self.dependency_folders();
        while let Some(folder) = pending.pop() {
            if folder == self.folder || crates.contains_key(&folder) {
                continue;
            }

            let dependency = Self::read_as_dependency(course, &folder);
            pending.extend(dependency.dependency_folders());
            crates.insert(folder, dependency);
        }
        crates
    }

    /// Returns the folders of the crates that the manifest depends on directly by path.
    fn dependency_folders(&self) -> Vec<String> {
        let mut folders = Vec::new();
        for dependency in self.contents.dependencies() {
            folders.extend(dependency.path().map(str::to_owned));
        }
        folders
    }

    /// Reads the manifest of a path crate. Such a crate is never the root of a workspace, and its
    /// own tests are never built.
    fn read_as_dependency(course: &Course, folder: &str) -> Self {
        let mut manifest = Self::read(course, folder);
        manifest.contents.remove_root_tables();
        manifest.contents.remove("dev-dependencies");
        manifest
    }

    /// Returns the files to write when this crate is copied out of the course: this manifest and
    /// all files of its path crates, as contents by new path. `locate` maps a folder of the course
    /// to the folder's new path.
    ///
    /// # Errors
    ///
    /// Fails if a path crate is part of a solution.
    pub fn export(
        self,
        course: &Course,
        locate: &dyn Fn(&str) -> String,
    ) -> Result<BTreeMap<String, Vec<u8>>, SolutionCrate> {
        for folder in self.path_crates(course).keys() {
            require_public(folder)?;
        }
        Ok(self.export_with_solutions(course, locate))
    }

    /// Like [`Self::export`], but for files that no student gets: a path crate may be part of a
    /// solution.
    pub fn export_with_solutions(
        self,
        course: &Course,
        locate: &dyn Fn(&str) -> String,
    ) -> BTreeMap<String, Vec<u8>> {
        let path_crates = self.path_crates(course);

        let mut files = BTreeMap::new();
        for folder in path_crates.keys() {
            for (path, bytes) in course.below(folder) {
                let moved_path = locate(folder) + &path[folder.len()..];
                files.insert(moved_path, bytes.to_vec());
            }
        }

        // The rewritten manifests replace the original ones that were just copied.
        for manifest in path_crates.into_values().chain([self]) {
            let path = format!("{}/{}", locate(&manifest.folder), manifest::FILE);
            files.insert(path, manifest.render(locate).into_bytes());
        }
        files
    }

    /// Returns the text of the manifest, with the paths of its dependencies adjusted for a new
    /// layout. `locate` maps a folder of the course to the folder's new path.
    fn render(mut self, locate: &dyn Fn(&str) -> String) -> String {
        let own_folder = locate(&self.folder);
        self.contents
            .move_dependencies(|folder| relative(&own_folder, &locate(folder)));
        self.contents.into_text()
    }
}

/// Returns the `ID` of a `folder` of the form `templates/ID`. A dependency on such a folder stands
/// for the student's own crate.
pub fn starter_id(folder: &str) -> Option<ExerciseId> {
    folder.strip_prefix("templates/")?.parse().ok()
}

/// Returns whether `code` has a path into the crate `name`, or an `extern crate` for it.
fn mentions_crate(code: &str, name: &str) -> bool {
    let import = name.replace('-', "_");
    code.contains(&format!("{import}::")) || code.contains(&format!("extern crate {import}"))
}

/// Returns whether the file of a `[[test]]` has only tests of other assignments.
fn is_cut_out(test: DeclaredTarget<'_>, suite: &Suite) -> bool {
    let possible_paths = match test.path {
        Some(path) => vec![join("", path)],
        None => default_test_paths(test.name.unwrap_or_default()).into(),
    };
    possible_paths
        .iter()
        .any(|path| suite.cut.contains(path) && !suite.files.contains_key(path))
}

/// Returns the files in which cargo looks for the integration test `name`.
fn default_test_paths(name: &str) -> [String; 2] {
    [format!("tests/{name}.rs"), format!("tests/{name}/main.rs")]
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
            let manifest = PortableManifest::starter(&course, &id, &package.suite);
            let written = course.text(&format!("templates/{id}/Cargo.toml")).unwrap();
            assert_eq!(written, manifest.render(&str::to_owned));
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
