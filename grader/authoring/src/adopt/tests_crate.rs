//! Turns a crate that tests an exercise from outside into integration tests of the reference.
//!
//! The crate's `src/` becomes `tests/`, and its other files keep their places. Paths that are
//! relative to a source file or to the package therefore still lead to its data.
//!
//! | In `lab_test` | In the reference |
//! |---|---|
//! | `src/lib.rs`, `src/main.rs` | `tests/lab_test.rs`, `tests/lab_test_main.rs` |
//! | `src/fixtures.rs`, `tests/more.rs` | `tests/fixtures.rs`, `tests/more.rs` |
//! | `inputs/a.txt` | `inputs/a.txt` |
//! | Dependencies, except the exercise | Dev-dependencies |

use std::collections::BTreeMap;

use cargo_metadata::Target;

use super::crates::{Crate, Pair};
use super::differences::{has_test_functions, host_cfg, rust_texts};
use super::draft::CrateCopy;
use super::{AdoptError, Files, rename, standalone_manifest};
use moulinette_course::manifest::{Manifest, TargetList};
use moulinette_course::source_edit::patch;
use moulinette_submission::modules;

mod dependencies;

use dependencies::tested_dependency;

/// The top-level entries of a crate of tests that are neither tests nor their data.
const SKIPPED_ENTRIES: [&str; 5] = ["Cargo.toml", "README.md", "benches", "build.rs", "examples"];

/// The tests in the layout of the reference.
struct MovedTests<'c> {
    source: &'c Crate,
    files: Files,
    /// The root file of each test program, with the target that it was.
    roots: BTreeMap<String, &'c Target>,
}

/// Returns whether `tests` uses the exercise from outside. If not, it is a version of the exercise
/// itself, like a starter.
pub(super) fn is_separate(tests: &Crate, pair: &Pair) -> bool {
    // Nothing can depend on a program.
    let tests_program = pair.solution.library().is_none() && tests.is_named_like_tests();
    let is_version = tests.package.name == pair.starter.package.name;
    !is_version && (tests_program || tested_dependency(tests, pair).is_some())
}

/// Replaces the tests of `reference` with those of the crate `tests`, and declares them in the
/// manifests of `reference` and `template`.
pub(super) fn merge<'c>(
    tests: &Crate,
    pair: &Pair,
    template: &mut CrateCopy<'c>,
    reference: &mut CrateCopy<'c>,
) -> Result<(), AdoptError> {
    if tests.package.targets.iter().any(Target::is_custom_build) {
        return Err(AdoptError::Input(format!(
            "its tests in `{}` have a build script; put the files that it generates into that crate",
            tests.label()
        )));
    }

    let mut moved = MovedTests::read(tests)?;
    moved.use_starter_names(pair);
    moved.share_library();

    let manifest = standalone_manifest::read(tests)?;
    let dependencies = dependencies::for_reference(tests, &manifest, pair, &mut moved.files);
    reference.manifest.remove("test");
    reference.manifest.remove("dev-dependencies");
    if !dependencies.is_empty() {
        *reference.manifest.section("dev-dependencies") = dependencies;
    }

    let features = tested_dependency(tests, pair).map(|tested| tested.features.as_slice());
    for copy in [&mut *template, &mut *reference] {
        moved.declare(copy, &manifest);
        dependencies::enable_features(&mut copy.manifest, features.unwrap_or_default());
    }

    reference
        .files
        .retain(|path, _| !path.starts_with("tests/"));
    reference.files.extend(moved.files);
    Ok(())
}

impl<'c> MovedTests<'c> {
    /// Reads the files of `source`. Fails if two of them would get the same path.
    fn read(source: &'c Crate) -> Result<Self, AdoptError> {
        let name = source.import_name();
        let mut new_roots = BTreeMap::new();
        let mut roots = BTreeMap::new();
        let integration_tests = source
            .package
            .targets
            .iter()
            .filter(|target| target.is_test());
        for target in source
            .library()
            .into_iter()
            .chain(source.programs())
            .chain(integration_tests)
        {
            let old = source.root(target);
            let new = match old.as_str() {
                "src/main.rs" if source.library().is_some() => format!("tests/{name}_main.rs"),
                "src/lib.rs" | "src/main.rs" => format!("tests/{name}.rs"),
                _ => moved_path(&old),
            };
            roots.insert(new.clone(), target);
            new_roots.insert(old, new);
        }

        let mut files = Files::new();
        for (old, bytes) in source.files()? {
            let top_level = old.split('/').next().unwrap_or_default();
            if SKIPPED_ENTRIES.contains(&top_level) {
                continue;
            }

            let new = new_roots.remove(&old).unwrap_or_else(|| moved_path(&old));
            if files.insert(new.clone(), bytes).is_some() {
                return Err(AdoptError::Input(format!(
                    "two files of its tests in `{}` would become `{new}`; rename `{old}`",
                    source.label()
                )));
            }
        }
        Ok(Self {
            source,
            files,
            roots,
        })
    }

    /// Makes the tests refer to the crate that they are now a part of, by the starter's names.
    fn use_starter_names(&mut self, pair: &Pair) {
        let library = rename::library_name(pair);
        if let Some(tested) = tested_dependency(self.source, pair) {
            let imported = match (&tested.rename, pair.solution.library()) {
                (Some(alias), _) => alias.replace('-', "_"),
                (None, Some(own)) if tested.name == pair.solution.package.name.as_str() => {
                    own.name.clone()
                }
                (None, _) => library.clone(),
            };
            rename::rename_imports(&mut self.files, &imported, &library);
        }

        rename::edit_texts(&mut self.files, |path, text| {
            if !path.ends_with(".rs") {
                return text.to_owned();
            }
            let mut patches = Vec::new();
            for bytes in rename::literals(text) {
                if let Some(local) = localize_path(&text[bytes.clone()], pair) {
                    patches.push((bytes, local.to_owned()));
                }
            }
            patch(text, patches)
        });
    }

    /// Lets the other test programs import the crate's library, which may hold their helpers. It
    /// becomes a module of each, without its tests, since a path crate could not call the exercise.
    fn share_library(&mut self) {
        let Some(library) = self.source.library() else {
            return;
        };
        let Some((root, _)) = self.roots.iter().find(|(_, target)| **target == library) else {
            return;
        };
        let root = root.clone();
        let name = &library.name;
        let texts = rust_texts(&self.files);
        let shared = format!("{}_shared.rs", root.trim_end_matches(".rs"));

        for other in self.roots.keys().filter(|other| **other != root) {
            let modules = modules::read(&texts, other, &host_cfg());
            let imports_library = modules
                .iter()
                .any(|module| !rename::find_imports(&texts[&module.file], name).is_empty());
            if !imports_library {
                continue;
            }

            let up = "../".repeat(other.matches('/').count());
            let import = format!(
                "\n#[path = \"{up}{shared}\"]\n#[allow(dead_code)]\nmod {name}_shared;\n\
                 pub use {name}_shared::*;\nextern crate self as {name};\n"
            );
            self.files
                .entry(other.clone())
                .or_default()
                .extend(import.bytes());
            self.files
                .insert(shared.clone(), without_tests(&texts, &root).into_bytes());
        }

        // A library of helpers is no test program.
        let mut own_files = Files::new();
        for module in modules::read(&texts, &root, &host_cfg()) {
            own_files.insert(module.file.clone(), self.files[&module.file].clone());
        }
        if self.roots.len() > 1 && !has_test_functions(&own_files) {
            self.roots.remove(&root);
            self.files.remove(&root);
        }
    }

    /// Adds `[[test]]` entries to the manifest of `copy`, unless cargo would find the same programs
    /// by itself. `original` is the manifest of the crate of tests.
    fn declare(&self, copy: &mut CrateCopy<'_>, original: &Manifest) {
        let is_discovered = |path: &String| test_name(path).is_some();
        let mut is_default = self
            .roots
            .keys()
            .eq(self.files.keys().filter(|path| is_discovered(path)));

        let mut entries = Vec::new();
        for (path, target) in &self.roots {
            let name = test_name(path).unwrap_or(&target.name);
            let path = path.as_str();
            let mut entry = toml::toml! { name = name path = path };
            if target.edition != copy.source.package.edition {
                entry.insert("edition".to_owned(), target.edition.as_str().into());
            }
            if !target.test || lacks_harness(original, target) {
                entry.insert(
                    if target.test { "harness" } else { "test" }.to_owned(),
                    false.into(),
                );
            }

            is_default &= entry.len() == 2;
            entries.push(entry);
        }

        let package = copy.manifest.section("package");
        if is_default {
            package.remove("autotests");
        } else {
            package.insert("autotests".to_owned(), false.into());
            copy.manifest.remove("test");
            for entry in entries {
                copy.manifest.add_target(TargetList::Tests, entry);
            }
        }
    }
}

/// Returns the path in the reference of a file that is not `src/lib.rs` or `src/main.rs`.
fn moved_path(path: &str) -> String {
    match path.strip_prefix("src/") {
        Some(rest) => format!("tests/{rest}"),
        None => path.to_owned(),
    }
}

/// Returns the name of the test program that cargo finds at `path`, if it finds one.
fn test_name(path: &str) -> Option<&str> {
    let below = path.strip_prefix("tests/")?;
    let name = below
        .strip_suffix("/main.rs")
        .or(below.strip_suffix(".rs"))?;
    (!name.contains('/')).then_some(name)
}

/// Returns the replacement of a string `literal` that leads out of the tests, to the exercise's
/// folder or its manifest.
fn localize_path(literal: &str, pair: &Pair) -> Option<&'static str> {
    let path = literal.strip_prefix("\"../")?.strip_suffix('"')?;
    let (folder, local) = match path.strip_suffix("/Cargo.toml") {
        Some(folder) => (folder, "\"Cargo.toml\""),
        None => (path.trim_end_matches('/'), "\".\""),
    };

    let name = folder.rsplit('/').next()?;
    let is_exercise = [&pair.solution, &pair.starter]
        .iter()
        .any(|own| own.dir.ends_with(name));
    is_exercise.then_some(local)
}

/// Returns the text of the file `root` without its test items.
fn without_tests(texts: &BTreeMap<String, String>, root: &str) -> String {
    let mut patches = Vec::new();
    for module in modules::read(texts, root, &host_cfg()) {
        if module.file == root && !module.is_test {
            let test_items = module.items.into_iter().filter(|item| item.is_test);
            patches.extend(test_items.map(|item| (item.bytes, String::new())));
        }
    }
    patch(&texts[root], patches)
}

fn lacks_harness(manifest: &Manifest, target: &Target) -> bool {
    let declared = manifest.targets(TargetList::Tests);
    declared
        .iter()
        .any(|test| test.name == Some(&target.name) && test.harness == Some(false))
}
