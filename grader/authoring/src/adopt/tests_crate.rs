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

use super::crate_copy::CrateCopy;
use super::crates::{Crate, Pair};
use super::differences::{has_test_functions, rust_texts};
use super::error::TestsError;
use super::{AdoptError, Files, rename, standalone_manifest};
use moulinette_course::manifest::{Manifest, TargetList};
use moulinette_course::rust::cfg::Cfg;
use moulinette_course::rust::source_edit::patch;
use moulinette_submission::modules;

mod dependencies;

use dependencies::tested_dependency;

/// The files and folders at the top of a crate of tests that are not copied, because they are
/// neither tests nor their data.
const SKIPPED_ENTRIES: [&str; 5] = ["Cargo.toml", "README.md", "benches", "build.rs", "examples"];

/// The files of a crate of tests, at the paths that they get in the reference.
struct MovedTests<'c> {
    source: &'c Crate,
    files: Files,
    /// The root file of each test program in the reference, with the target of `source` that it
    /// comes from.
    target_by_root: BTreeMap<String, &'c Target>,
}

/// Returns whether the crate `tests` tests the exercise of `pair` from outside. Otherwise `tests`
/// is another copy of the exercise's own crate, like the starter, that has the tests inside.
pub(super) fn is_separate(tests: &Crate, pair: &Pair) -> bool {
    // No crate can depend on a program, so only the name shows that a crate tests one.
    let tests_program = pair.solution.library().is_none() && tests.is_named_like_tests();
    let is_version = tests.package.name == pair.starter.package.name;
    !is_version && (tests_program || tested_dependency(tests, pair).is_some())
}

/// Turns the separate crate `tests`, which tests the exercise of `pair` from outside, into
/// integration tests that replace the solution's tests. `reference` is the copy of the solution,
/// and `template` the copy of the starter. Both manifests get the test programs. Fails if `tests`
/// has a build script.
pub(super) fn merge<'c>(
    tests: &Crate,
    pair: &Pair,
    template: &mut CrateCopy<'c>,
    reference: &mut CrateCopy<'c>,
) -> Result<(), AdoptError> {
    if tests.package.targets.iter().any(Target::is_custom_build) {
        let tests = tests.label().to_owned();
        return Err(TestsError::BuildScript { tests }.into());
    }

    // 1. Rewrite the tests so that they compile as integration tests of the reference: move `src/`
    //    to `tests/`, import the exercise by the starter's name, and turn the library of `tests`
    //    into a module of the test programs that import it.
    let mut moved = MovedTests::read(tests)?;
    moved.use_starter_names(pair);
    moved.share_library();

    // 2. The dependencies of the tests become the reference's dev-dependencies.
    let manifest = standalone_manifest::read(tests)?;
    let dependencies = dependencies::for_reference(tests, &manifest, pair, &mut moved.files);
    reference.manifest.remove("test");
    reference.manifest.remove("dev-dependencies");
    if !dependencies.is_empty() {
        *reference.manifest.section("dev-dependencies") = dependencies;
    }

    // 3. Both crates need the test programs, and the exercise's features that the tests enable.
    let features = tested_dependency(tests, pair).map(|tested| tested.features.as_slice());
    for copy in [&mut *template, &mut *reference] {
        moved.declare(copy, &manifest);
        dependencies::enable_features(&mut copy.manifest, features.unwrap_or_default());
    }

    // 4. Replace the test files.
    reference
        .files
        .retain(|path, _| !path.starts_with("tests/"));
    reference.files.extend(moved.files);
    Ok(())
}

impl<'c> MovedTests<'c> {
    /// Reads the files of `source`, a separate crate of tests, and gives each file its path in the
    /// reference, where the files become integration tests. `src/` becomes `tests/`, and
    /// `src/lib.rs` is named after the crate, as in `tests/lab_test.rs`. Fails if two files would
    /// get the same path.
    fn read(source: &'c Crate) -> Result<Self, AdoptError> {
        // The library, the programs and the integration tests all become test programs.
        let mut targets = Vec::from_iter(source.library());
        targets.extend(source.programs());
        targets.extend(
            source
                .package
                .targets
                .iter()
                .filter(|target| target.is_test()),
        );

        // Give the root file of each target its new path.
        let mut target_by_root = BTreeMap::new();
        let mut new_path_of_root = BTreeMap::new();
        for target in targets {
            let old_path = source.root(target);
            let new_path = moved_root(source, &old_path);
            target_by_root.insert(new_path.clone(), target);
            new_path_of_root.insert(old_path, new_path);
        }

        // Move all files, except those that are neither tests nor their data, such as `Cargo.toml`
        // and `examples/`.
        let mut files = Files::new();
        for (old_path, bytes) in source.files()? {
            let top_level = old_path.split('/').next().unwrap_or_default();
            if SKIPPED_ENTRIES.contains(&top_level) {
                continue;
            }

            let new_path = match new_path_of_root.remove(&old_path) {
                Some(new_path) => new_path,
                None => moved_path(&old_path),
            };
            if files.contains_key(&new_path) {
                let error = TestsError::PathCollision {
                    tests: source.label().to_owned(),
                    old_path,
                    new_path,
                };
                return Err(error.into());
            }
            files.insert(new_path, bytes);
        }

        Ok(Self {
            source,
            files,
            target_by_root,
        })
    }

    /// Rewrites the moved tests, which now belong to the exercise's own crate. Imports of the
    /// exercise get the name of the starter's library, and paths to the exercise, such as
    /// `"../lab"`, become `"."`.
    fn use_starter_names(&mut self, pair: &Pair) {
        if let Some(dependency) = tested_dependency(self.source, pair) {
            let new_name = rename::library_name(pair);
            let depends_on_solution = dependency.name == pair.solution.package.name.as_str();

            // The tests import the exercise by the alias in their manifest, or else by the name of
            // the solution's or the starter's library.
            let old_name = match (&dependency.rename, pair.solution.library()) {
                (Some(alias), _) => alias.replace('-', "_"),
                (None, Some(library)) if depends_on_solution => library.name.clone(),
                (None, _) => new_name.clone(),
            };
            rename::rename_imports(&mut self.files, &old_name, &new_name);
        }

        rename::edit_texts(&mut self.files, |path, text| {
            if path.ends_with(".rs") {
                localize_paths(text, pair)
            } else {
                text.to_owned()
            }
        });
    }

    /// Adoption can turn a separate crate of tests into integration tests of the reference. If that
    /// crate has a library, for example with shared helper functions, this keeps the library
    /// importable by the test programs.
    ///
    /// A copy of the library, without its tests, becomes a module of each test program that imports
    /// the library. The library cannot become a path crate, because a path crate cannot call the
    /// student's code.
    fn share_library(&mut self) {
        let Some(library) = self.source.library() else {
            return;
        };

        // Find the root file that the library has become.
        let Some((library_root, _)) = self
            .target_by_root
            .iter()
            .find(|(_, target)| **target == library)
        else {
            return;
        };
        let library_root = library_root.clone();
        let texts = rust_texts(&self.files);
        let shared_path = format!("{}_shared.rs", library_root.trim_end_matches(".rs"));

        for root in self.target_by_root.keys() {
            if *root == library_root || !imports_crate(&texts, root, &library.name) {
                continue;
            }

            // Append code that declares the module, and makes its items importable under the
            // library's name.
            let declaration = declare_shared_module(root, &shared_path, &library.name);
            let program = self.files.entry(root.clone()).or_default();
            program.extend(declaration.bytes());

            let shared_code = without_tests(&texts, &library_root);
            self.files.insert(shared_path.clone(), shared_code.into());
        }

        // A library without test functions need not be a test program itself, if there are other
        // test programs.
        let mut library_files = Files::new();
        for module in modules::read(&texts, &library_root, Cfg::host()) {
            library_files.insert(module.file.clone(), self.files[&module.file].clone());
        }
        if self.target_by_root.len() > 1 && !has_test_functions(&library_files) {
            self.target_by_root.remove(&library_root);
            self.files.remove(&library_root);
        }
    }

    /// Adds a `[[test]]` table for each test program to the manifest of `copy`, the starter or the
    /// solution, unless cargo would find the same programs by itself. The test programs come from a
    /// separate crate of tests, whose manifest is `original`.
    fn declare(&self, copy: &mut CrateCopy<'_>, original: &Manifest) {
        let mut entries = Vec::new();
        let mut has_special_settings = false;

        // Keep the edition of each target, and its `test` and `harness` settings.
        for (path, target) in &self.target_by_root {
            let mut settings = toml::Table::new();
            if target.edition != copy.source.package.edition {
                settings.insert("edition".to_owned(), target.edition.as_str().into());
            }
            if !target.test {
                settings.insert("test".to_owned(), false.into());
            } else if lacks_harness(original, target) {
                settings.insert("harness".to_owned(), false.into());
            }
            has_special_settings |= !settings.is_empty();

            let name = test_name(path).unwrap_or(&target.name);
            let path = path.as_str();
            let mut entry = toml::toml! { name = name path = path };
            entry.extend(settings);
            entries.push(entry);
        }

        // Cargo would take every file such as `tests/NAME.rs` for a test program, even a file that
        // is only a module.
        let discovered_roots = self.files.keys().filter(|path| test_name(path).is_some());
        let cargo_finds_same_roots = self.target_by_root.keys().eq(discovered_roots);

        let manifest = &mut copy.manifest;
        let package = manifest.section("package");
        if cargo_finds_same_roots && !has_special_settings {
            package.remove("autotests");
        } else {
            package.insert("autotests".to_owned(), false.into());
            manifest.remove("test");
            for entry in entries {
                manifest.add_target(TargetList::Tests, entry);
            }
        }
    }
}

/// Returns the path in the reference of a file of the crate of tests: `src/` becomes `tests/`, and
/// any other path stays.
fn moved_path(path: &str) -> String {
    match path.strip_prefix("src/") {
        Some(rest) => format!("tests/{rest}"),
        None => path.to_owned(),
    }
}

/// Returns the path in the reference to which a root file of `tests`, a separate crate of tests, is
/// moved. `path` is the file's path in that crate.
///
/// `src/lib.rs` and `src/main.rs` are renamed after the crate: in the crate `lab_test`,
/// `src/lib.rs` becomes `tests/lab_test.rs`.
fn moved_root(tests: &Crate, path: &str) -> String {
    let name = tests.import_name();
    match path {
        "src/main.rs" if tests.library().is_some() => format!("tests/{name}_main.rs"),
        "src/lib.rs" | "src/main.rs" => format!("tests/{name}.rs"),
        _ => moved_path(path),
    }
}

/// Returns the name that cargo gives a test program at `path`, which is `NAME` for `tests/NAME.rs`
/// and `tests/NAME/main.rs`. Returns `None` for a path at which cargo looks for no program.
fn test_name(path: &str) -> Option<&str> {
    let below = path.strip_prefix("tests/")?;
    let name = below
        .strip_suffix("/main.rs")
        .or(below.strip_suffix(".rs"))?;
    (!name.contains('/')).then_some(name)
}

/// Returns whether the test program whose root file is `root` imports the crate `name`.
fn imports_crate(texts: &BTreeMap<String, String>, root: &str, name: &str) -> bool {
    let modules = modules::read(texts, root, Cfg::host());
    let mut module_texts = modules.iter().map(|module| &texts[&module.file]);
    module_texts.any(|text| !rename::find_imports(text, name).is_empty())
}

/// Returns the code to append to the root file `root` of a test program, so that the items in the
/// file `shared_path` can be imported as if they were the crate `name`.
fn declare_shared_module(root: &str, shared_path: &str, name: &str) -> String {
    let to_crate_folder = "../".repeat(root.matches('/').count());
    format!(
        "\n#[path = \"{to_crate_folder}{shared_path}\"]\n#[allow(dead_code)]\nmod {name}_shared;\n\
         pub use {name}_shared::*;\nextern crate self as {name};\n"
    )
}

/// Returns the Rust code `text` with [`localize_path`] applied to each of its literals.
fn localize_paths(text: &str, pair: &Pair) -> String {
    let mut patches = Vec::new();
    for bytes in rename::literals(text) {
        if let Some(local) = localize_path(&text[bytes.clone()], pair) {
            patches.push((bytes, local.to_owned()));
        }
    }
    patch(text, patches)
}

/// Returns the replacement for a string `literal` that leads from the crate of tests to the
/// exercise: `"../lab"` becomes `"."`, and `"../lab/Cargo.toml"` becomes `"Cargo.toml"`. Returns
/// `None` for any other literal.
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
    for module in modules::read(texts, root, Cfg::host()) {
        if module.file == root && !module.is_test {
            let test_items = module.items.into_iter().filter(|item| item.is_test);
            patches.extend(test_items.map(|item| (item.bytes, String::new())));
        }
    }
    patch(&texts[root], patches)
}

/// Returns whether the `manifest` declares the test `target` with `harness = false`.
fn lacks_harness(manifest: &Manifest, target: &Target) -> bool {
    let declared = manifest.targets(TargetList::Tests);
    declared
        .iter()
        .any(|test| test.name == Some(&target.name) && test.harness == Some(false))
}
