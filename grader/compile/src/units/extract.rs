//! Copies the unit tests out of the reference.
//!
//! The tests consist of the items that exist only for tests, the files of the modules that those
//! declare, and the files that they include. The copies will be compiled from other files, so each
//! `mod name;` in them gets an explicit path:
//!
//! ```text
//! #[cfg(test)] mod tests;    =>    #[path = "$crate/src/list/tests.rs"] #[cfg(test)] mod tests;
//! ```

use std::collections::{BTreeMap, BTreeSet};

use crate::macros::Macros;
use moulinette_course::rust::source_edit::{Patch, patch};
use moulinette_course::suite::extracted::{Position, TestItem, UnitTests};
use moulinette_submission::cfg::Cfg;
use moulinette_submission::modules::{self, Item, Module, parent};
use moulinette_submission::sources::{Sources, normalize};
use moulinette_submission::tokens::{Kind, Tokens, with_lexer};

/// The [`TestItem::name`] of a macro call, which may define any name.
const MACRO_CALL: &str = "*";

/// A reason why the unit tests cannot be copied. The messages advise the course's author.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum ExtractError {
    /// The tests include a binary file.
    #[error("the unit tests include `{path}`, which is not text; add it to `data` under `[tests]`")]
    BinaryInclude {
        /// The file's path in the crate.
        path: String,
    },
    /// A unit test cannot be copied out of the reference, because it is not inside test-only code
    /// such as a `#[cfg(test)]` module.
    #[error(
        "the unit test `{test}` cannot be separated from the solution; \
         move it, or the macro call that makes it, into a `#[cfg(test)]` module"
    )]
    Inseparable {
        /// The test's path.
        test: String,
    },
}

/// Copies the unit tests out of the reference `sources`, so that they can be inserted into
/// submissions. Returns all code that exists only for tests in the crate whose root file is
/// `entry`, under the conditions `cfg`. See [`UnitTests::shared`] for `shared`.
///
/// `is_provided` takes the path of a file that the tests include, and tells whether the tests get
/// that file in another way. Such a file needs no copy.
///
/// # Errors
/// Fails if the tests include a binary file.
pub fn extract(
    sources: &Sources,
    entry: &str,
    cfg: &Cfg,
    shared: BTreeSet<String>,
    is_provided: impl Fn(&str) -> bool,
) -> Result<UnitTests, ExtractError> {
    let mut modules = modules::read(&sources.files, entry, cfg);
    modules::open_shared(&mut modules, &shared);
    let solution = solution_without_tests(sources, &modules);

    // Copy the test-only items of ordinary modules, such as a `#[cfg(test)] mod tests { .. }`.
    let mut tests = UnitTests {
        shared,
        ..UnitTests::default()
    };
    for module in modules.iter().filter(|module| !module.is_test) {
        for item in module.items.iter().filter(|item| item.is_test) {
            tests.items.push(copy_item(item, module, sources, &modules));
        }
    }

    // A file that holds only test modules is copied whole. Each `mod name;` in the copy gets a
    // `#[path]`, because the copy is compiled from another place.
    for Module { file, .. } in &modules {
        let holds_only_tests = !solution.contains_key(file);
        let is_copied = tests.modules.contains_key(file);
        if holds_only_tests && !is_copied {
            let text = patch(&sources.files[file], path_attributes(&modules, file));
            tests.modules.insert(file.clone(), text);
        }
    }

    // The macros under test are those that the tests call and the solution defines.
    let called_by_tests = macros_of(&tests).called;
    let defined_by_solution = Macros::of(solution.values()).defined;
    tests.tested_macros = &called_by_tests & &defined_by_solution;

    // Also copy the files that the tests read with `include!`, `include_str!` or `include_bytes!`.
    tests.included = copy_included_files(&tests, sources, &solution, is_provided)?;
    Ok(tests)
}

/// Returns the text of each file that holds code of the solution, by path, with the test-only items
/// cut out.
fn solution_without_tests(sources: &Sources, modules: &[Module]) -> BTreeMap<String, String> {
    let mut cuts_by_file: BTreeMap<&String, Vec<Patch>> = BTreeMap::new();
    for module in modules.iter().filter(|module| !module.is_test) {
        let cuts = cuts_by_file.entry(&module.file).or_default();
        for item in module.items.iter().filter(|item| item.is_test) {
            cuts.push((item.bytes.clone(), String::new()));
        }
    }

    let mut solution = BTreeMap::new();
    for (file, cuts) in cuts_by_file {
        solution.insert(file.clone(), patch(&sources.files[file], cuts));
    }
    solution
}

/// Copies a test-only `item` of the reference, such as `#[cfg(test)] mod tests`, so that it can be
/// inserted into a submission. `module` contains the item, and `modules` are all modules of the
/// crate.
fn copy_item(item: &Item, module: &Module, sources: &Sources, modules: &[Module]) -> TestItem {
    let file_text = &sources.files[&module.file];
    let item_start = item.bytes.start;

    // The copy is compiled from another file, so give each `mod name;` inside the item a `#[path]`,
    // at an offset relative to the item.
    let mut insertions = Vec::new();
    for (in_file, attribute) in path_attributes(modules, &module.file) {
        if item.bytes.contains(&in_file.start) {
            let in_item = in_file.start - item_start..in_file.end - item_start;
            insertions.push((in_item, attribute));
        }
    }

    // Choose the item's place in the submission's module. The keyword `crate` marks an
    // `extern crate` item. Macros go first, so that the tests of submodules can call them.
    let position = if item.keyword == "crate" {
        Position::ExternCrate
    } else if item.defines_macros {
        Position::Start
    } else {
        Position::End
    };

    TestItem {
        module: module.path.clone(),
        name: item.name.clone(),
        file: module.file.clone(),
        line: file_text[..item_start].matches('\n').count() + 1,
        position,
        text: patch(&file_text[item.bytes.clone()], insertions),
    }
}

/// Returns the insertions that give each `mod name;` in `file` an explicit path, unless the module
/// is a file of the solution.
fn path_attributes(modules: &[Module], file: &str) -> Vec<Patch> {
    let is_solution = |path: &String| modules.iter().any(|it| !it.is_test && it.file == *path);

    let mut insertions = Vec::new();
    for module in modules.iter().filter(|module| module.file == file) {
        for item in &module.items {
            if let Some(module_file) = &item.file
                && !is_solution(module_file)
            {
                let start = item.bytes.start;
                insertions.push((start..start, format!("#[path = \"$crate/{module_file}\"] ")));
            }
        }
    }
    insertions
}

/// Returns the texts, by path, of the reference's files that the unit `tests` read with `include!`,
/// `include_str!` or `include_bytes!`, and that the tests would otherwise lack in a submission.
///
/// `solution` has the reference's source files without their tests. `is_provided` tells whether the
/// tests get a file in another way.
fn copy_included_files(
    tests: &UnitTests,
    sources: &Sources,
    solution: &BTreeMap<String, String>,
    is_provided: impl Fn(&str) -> bool,
) -> Result<BTreeMap<String, String>, ExtractError> {
    // Students write their own versions of the solution's files, and of the files that the solution
    // includes. Such files are never copied.
    let mut written_by_student: BTreeSet<String> = solution.keys().cloned().collect();
    for (file, text) in solution {
        written_by_student.extend(included_paths(file, text));
    }

    let mut copies = BTreeMap::new();
    for (file, text) in texts(tests) {
        for path in included_paths(file, text) {
            if written_by_student.contains(&path) || is_provided(&path) {
                continue;
            }
            if let Some(contents) = read_text(sources, &path)? {
                copies.insert(path, contents);
            }
        }
    }
    Ok(copies)
}

/// Returns the text of the data file or Rust file at `path` in `sources`, or `None` if there is no
/// such file. Fails if the file is binary.
fn read_text(sources: &Sources, path: &str) -> Result<Option<String>, ExtractError> {
    let Some(bytes) = sources.assets.get(path) else {
        return Ok(sources.files.get(path).cloned());
    };
    match String::from_utf8(bytes.clone()) {
        Ok(text) => Ok(Some(text)),
        Err(_) => Err(ExtractError::BinaryInclude {
            path: path.to_owned(),
        }),
    }
}

/// Returns the files that `text`, a part of `file`, includes by a literal path.
fn included_paths(file: &str, text: &str) -> Vec<String> {
    with_lexer(|| {
        let tokens = Tokens::read(text);
        (0..tokens.len())
            .filter_map(|at| included_path(&tokens, at, file))
            .collect()
    })
}

/// If a call such as `include_str!("cases.txt")` starts at the token `at` of `file`, returns the
/// path of the included file in the crate.
///
/// Rust files that are read as data are left out: such a test inspects the student's code.
fn included_path(tokens: &Tokens, at: usize, file: &str) -> Option<String> {
    let bracket = tokens.macro_arguments(at)?;
    let Kind::Literal(argument) = tokens.kind(bracket + 1)? else {
        return None;
    };

    let path = normalize(&format!("{}{}", parent(file), argument.trim_matches('"')))?;
    match tokens.word(at)? {
        "include" => Some(path),
        "include_str" | "include_bytes" if !path.ends_with(".rs") => Some(path),
        _ => None,
    }
}

/// Checks that the extracted `tests` have the code of each test in `listed`.
///
/// # Errors
///
/// Returns [`ExtractError::Inseparable`] for the first test whose code is missing.
pub fn check_complete<'t>(
    tests: &UnitTests,
    listed: impl IntoIterator<Item = &'t String>,
) -> Result<(), ExtractError> {
    for test in listed {
        if item_of(tests, test).is_none() {
            return Err(ExtractError::Inseparable { test: test.clone() });
        }
    }
    Ok(())
}

/// Returns the copied test item that defines the test with the path `test`. An item with the right
/// name is preferred to a macro call. Among equals, the item in the innermost module is preferred.
pub(super) fn item_of<'u>(tests: &'u UnitTests, test: &str) -> Option<&'u TestItem> {
    tests
        .items
        .iter()
        .filter(|item| may_define(item, test))
        .max_by_key(|item| (item.name != MACRO_CALL, item.module.len()))
}

/// Returns whether the path `test` leads to or into `item`, as `list::tests::pushes` does for the
/// item `tests` in the module `list`.
fn may_define(item: &TestItem, test: &str) -> bool {
    let mut test_segments = test
        .split("::")
        .map(|segment| segment.trim_start_matches("r#"));

    for module_segment in module_segments(&item.module) {
        if test_segments.next() != Some(module_segment) {
            return false;
        }
    }
    item.name == MACRO_CALL || test_segments.next() == Some(&item.name)
}

/// Splits the path of a module. The crate's root, whose path is empty, has no segments.
pub(super) fn module_segments(path: &str) -> impl Iterator<Item = &str> {
    path.split("::").filter(|segment| !segment.is_empty())
}

/// Returns the macros that the tests' code mentions.
pub(crate) fn macros_of(tests: &UnitTests) -> Macros {
    Macros::of(texts(tests).map(|(_, text)| text))
}

/// Returns each piece of the tests' code as a pair: the reference's file that the piece comes from,
/// and its text.
pub(super) fn texts(tests: &UnitTests) -> impl Iterator<Item = (&String, &String)> {
    let items = tests.items.iter().map(|item| (&item.file, &item.text));
    items.chain(&tests.modules)
}
