//! Finds the tests of one exercise in the folder that `--tests` names.
//!
//! Test files replace the solution's `tests/`. If the tests are a version of the exercise's crate,
//! its unit tests also replace those of the solution, module by module.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::{Path, PathBuf};

use super::crates::{Crate, Pair};
use super::differences::rust_texts;
use super::error::TestsError;
use super::file_tree::read_files;
use super::rename::literals;
use super::{AdoptError, Files};
use moulinette_course::rust::cfg::Cfg;
use moulinette_course::rust::source_edit::{Patch, patch};
use moulinette_submission::modules::{self, Module};

/// The texts of Rust files, by path in their crate.
type Texts = BTreeMap<String, String>;

/// Reads the tests of the exercise `pair` from `root`, the folder that `--tests` names. Returns the
/// files for the reference's `tests/`, by path in the crate.
///
/// The tests are in a crate, a folder or a file of `root` that is named like the exercise. If the
/// folder given as `--starters` is itself the starter crate, they may also be directly in `root`.
pub(super) fn read(root: &Path, pair: &Pair) -> Result<Files, AdoptError> {
    let Some(place) = find(root, pair) else {
        let folder = root.to_owned();
        let starter = pair.starter.label().to_owned();
        return Err(TestsError::NotFound { folder, starter }.into());
    };

    // The place is a single file, a crate with a `tests/` folder, or a plain folder of tests.
    let files = if place.is_file() {
        let name = place.file_name().unwrap_or_default().to_string_lossy();
        Files::from([(name.into_owned(), fs_err::read(&place)?)])
    } else if place.join("Cargo.toml").exists() || place.join("tests").is_dir() {
        read_files(&place.join("tests"))?
    } else {
        read_files(&place)?
    };

    let mut in_crate = Files::new();
    for (path, bytes) in files {
        in_crate.insert(format!("tests/{path}"), bytes);
    }
    Ok(in_crate)
}

/// Returns the crate, folder or file below `root` that holds the tests of `pair`, if there is one.
pub(super) fn find(root: &Path, pair: &Pair) -> Option<PathBuf> {
    possible_places(root, pair)
        .into_iter()
        .find(|place| place.exists())
}

/// Returns the paths below `root`, the folder that `--tests` names, at which the tests of the
/// exercise `pair` may be, likeliest first. For an exercise `lab`, these include `lab`, `lab.rs`
/// and `lab_tests`.
fn possible_places(root: &Path, pair: &Pair) -> Vec<PathBuf> {
    let mut names: Vec<&str> = Vec::new();
    for member in [&pair.starter, &pair.solution] {
        names.extend([
            member.package.name.as_str(),
            &member.folder,
            member.folder_name(),
        ]);
    }
    // Package names can repeat, so the starter's whole path comes first. An empty name, which leads
    // to `root` itself, comes last.
    names.sort_by_key(|name| (name.is_empty(), *name != pair.starter.folder));

    let mut places = Vec::new();
    if let Some(tests_crate) = &pair.tests {
        places.push(tests_crate.dir.clone());
    }
    for name in names {
        for ending in ["", "_test", "_tests", "-test", "-tests"] {
            places.push(root.join(format!("{name}{ending}")));
            places.push(root.join(format!("{name}{ending}.rs")));
        }
    }
    places
}

/// Replaces the unit tests in `reference`, the solution's files, with the unit tests of `tests`, if
/// there are any. `tests` is a copy of the exercise's crate that the instructor gave with
/// `--tests`. Returns the kinds of tests that `tests` has in `src/`: `unit`, `doc`, both or
/// neither.
pub(super) fn take_unit_tests(
    tests: &Crate,
    reference: &mut Files,
) -> Result<Vec<&'static str>, AdoptError> {
    let given = rust_texts(&tests.files()?);
    let solution = rust_texts(reference);

    // Collect the edits for each library and program of `tests`, starting from its root file.
    let mut changes = Changes::default();
    for root in tests.roots() {
        changes.add_target(&root, &given, &solution)?;
    }

    let mut kinds = Vec::new();
    if changes.has_unit_tests {
        // Files that hold nothing but tests are copied whole. In the other files, patches replace
        // the test items.
        reference.extend(changes.test_files);
        for (file, patches) in changes.patches {
            let edited = patch(&solution[&file], patches);
            reference.insert(file, edited.into_bytes());
        }
        kinds.push("unit");
    }

    // Doctests are not copied into the solution. If `tests` has any, only the kind `doc` is
    // returned, so that the solution's own doctests are graded.
    if has_examples(&given) {
        kinds.push("doc");
    }
    Ok(kinds)
}

/// Returns whether a doc comment of a file in `src/` has a fenced block of code.
fn has_examples(texts: &Texts) -> bool {
    texts.iter().any(|(path, text)| {
        let has_code = |bytes: Range<usize>| text[bytes].contains("```");
        path.starts_with("src/") && literals(text).into_iter().any(has_code)
    })
}

/// The changes that give a solution the unit tests of another crate.
#[derive(Default)]
struct Changes {
    /// Whether the crate that supplies the unit tests has any test item.
    has_unit_tests: bool,
    /// The files that hold nothing but tests, from the crate that supplies the unit tests. They are
    /// copied whole.
    test_files: Files,
    /// The edits of the solution's files, by path.
    patches: BTreeMap<String, Vec<Patch>>,
}

impl Changes {
    /// Collects the edits that replace the solution's unit tests with the unit tests that the
    /// instructor gave, for the library or program whose root file is `root`. `given` holds the
    /// Rust files of the crate with those tests, and `solution` the solution's Rust files. Fails if
    /// the solution lacks a module that has tests.
    fn add_target(
        &mut self,
        root: &str,
        given: &Texts,
        solution: &Texts,
    ) -> Result<(), AdoptError> {
        let mut items_by_module = self.collect_tests(root, given);

        // In each module of the solution that is not itself test code, the given test items, such
        // as `#[cfg(test)] mod tests`, replace its own.
        for module in modules::read(solution, root, Cfg::host()) {
            if !module.is_test {
                let new_items = items_by_module.remove(&module.path).unwrap_or_default();
                self.replace_items(&module, &solution[&module.file], &new_items);
            }
        }

        // The modules that remain are those that the solution does not have.
        for (module, items) in items_by_module {
            if !items.is_empty() {
                let root = root.to_owned();
                return Err(TestsError::MissingModule { module, root }.into());
            }
        }
        Ok(())
    }

    /// Collects the unit tests in `given`, the Rust files of the crate that supplies them. `root`
    /// is the root file of a library or program. Returns, by the path of each module that is not
    /// itself test code, the source text of the module's test items, such as `#[cfg(test)] mod
    /// tests`.
    ///
    /// Files that hold nothing but tests are added to `self.test_files`, to be copied whole.
    fn collect_tests<'g>(
        &mut self,
        root: &str,
        given: &'g Texts,
    ) -> BTreeMap<String, Vec<&'g str>> {
        let modules = modules::read(given, root, Cfg::host());

        let mut items_by_module = BTreeMap::new();
        for module in &modules {
            let text = &given[&module.file];
            let shares_file_with_code = modules
                .iter()
                .any(|other| !other.is_test && other.file == module.file);

            // An inline test module is already among the test items of its parent.
            if !module.is_test {
                items_by_module.insert(module.path.clone(), test_item_texts(module, text));
            } else if !shares_file_with_code {
                self.test_files
                    .insert(module.file.clone(), text.clone().into_bytes());
            }
        }

        self.has_unit_tests |= items_by_module.values().any(|items| !items.is_empty());
        items_by_module
    }

    /// Adds the edits that replace the test items of the solution's `module` with `new_items`.
    /// `text` is the module's file. A module that already has exactly these items is not edited.
    fn replace_items(&mut self, module: &Module, text: &str, new_items: &[&str]) {
        if test_item_texts(module, text) == new_items {
            return;
        }

        let patches = self.patches.entry(module.file.clone()).or_default();
        for old_item in test_items(module) {
            patches.push((old_item, String::new()));
        }
        let end = module.body.end;
        patches.push((end..end, format!("\n{}\n", new_items.join("\n\n"))));
    }
}

/// Returns the byte ranges of the items of `module` that exist only for tests.
fn test_items(module: &Module) -> impl Iterator<Item = Range<usize>> {
    module
        .items
        .iter()
        .filter(|item| item.is_test)
        .map(|item| item.bytes.clone())
}

/// Returns the code of the test items of `module`, whose file has this `text`.
fn test_item_texts<'t>(module: &Module, text: &'t str) -> Vec<&'t str> {
    test_items(module).map(|bytes| &text[bytes]).collect()
}
