//! Compares the tests that a starter shows with the solution's tests, which are the tests that are
//! graded.
//!
//! In this module, *shown* code is the starter's, and *graded* code is the solution's.

use std::collections::BTreeMap;

use super::Files;
use super::crate_copy::is_test_file;
use super::crates::Crate;
use moulinette_course::rust::item_path::join;
use moulinette_course::rust::tokens::compact;
use moulinette_course::suite::test_work::TestWork;
use moulinette_submission::cfg::{Cfg, has_test_attribute};
use moulinette_submission::modules::{self, Module};

/// The ways in which the tests of a solution differ from the tests of its starter.
pub(super) struct Differences {
    /// Whether the starter has a test file or unit tests that the solution changes.
    pub(super) changes_tests: bool,
    /// For each file, the names of the test functions whose code differs between the starter and the
    /// solution.
    pub(super) changed_tests: BTreeMap<String, Vec<String>>,
    /// Whether the starter shows students any unit test.
    pub(super) shows_unit_tests: bool,
    /// Whether the solution has a Rust file in `tests/` that the starter lacks.
    pub(super) adds_test_files: bool,
    /// Whether the starter's code differs from the solution's outside the tests.
    pub(super) changes_code: bool,
}

impl Differences {
    /// Compares the tests in the starter's files, `template`, with the tests in the solution's
    /// files, `reference`. The crate `solution` supplies the root files of both, such as
    /// `src/lib.rs`. `work` is the student's code in the test files.
    pub(super) fn find(
        solution: &Crate,
        template: &Files,
        reference: &Files,
        work: &TestWork,
    ) -> Self {
        // Students are shown the starter's tests, but are graded with the solution's tests.
        let shown = Items::read(solution, template);
        let graded = Items::read(solution, reference);

        let changes_unit_tests = !shown.tests.is_empty() && shown.tests != graded.tests;
        let changed_tests = changed_tests(template, reference);

        // The starter may have unit tests in a module that it does not declare yet.
        let mut sources = template.clone();
        let test_roots = solution.test_roots();
        sources.retain(|path, _| !is_test_file(path) && !test_roots.contains(path));
        let shows_unit_tests = !shown.tests.is_empty() || has_test_functions(&sources);

        Self {
            changes_tests: changes_unit_tests
                || changes_test_file(template, reference)
                || !changed_tests.is_empty(),
            changed_tests,
            shows_unit_tests,
            adds_test_files: reference
                .keys()
                .any(|path| is_test_file(path) && !template.contains_key(path)),
            changes_code: shown.code != graded.code
                || !work.files.is_empty()
                || !work.helpers.is_empty(),
        }
    }
}

/// Returns, by file, the names of the test functions whose code differs between the starter's
/// files, `template`, and the solution's files, `reference`.
///
/// Files are compared one by one, because the starter may not declare all its modules yet.
fn changed_tests(template: &Files, reference: &Files) -> BTreeMap<String, Vec<String>> {
    let shown_texts = rust_texts(template);

    let mut changed = BTreeMap::new();
    for (path, text) in rust_texts(reference) {
        let shown = test_functions(shown_texts.get(&path).map_or("", String::as_str));
        let mut graded = test_functions(&text);
        graded.retain(|name, code| shown.get(name).is_some_and(|other| other != code));
        if !graded.is_empty() {
            changed.insert(path, graded.into_keys().collect());
        }
    }
    changed
}

/// Returns the compact code of each test function in the file `text`, by its path in that file.
fn test_functions(text: &str) -> BTreeMap<String, String> {
    let mut tests = BTreeMap::new();
    for module in modules::of_file(text, Cfg::host()) {
        for item in module.items.into_iter().filter(|it| it.is_test_function) {
            tests.insert(join(&module.path, &item.name), compact(&text[item.bytes]));
        }
    }
    tests
}

/// Returns whether any of `files` has a test function, even in a module that is not declared.
pub(super) fn has_test_functions(files: &Files) -> bool {
    rust_texts(files).values().any(|it| has_test_attribute(it))
}

/// Returns whether some file in `tests/` exists in both crates with different contents.
fn changes_test_file(template: &Files, reference: &Files) -> bool {
    for (path, graded) in reference {
        if path.starts_with("tests/")
            && let Some(shown) = template.get(path)
            && shown != graded
        {
            return true;
        }
    }
    false
}

/// The source text of the items of a crate's library and programs, divided into tests and other
/// code.
#[derive(Default)]
struct Items {
    /// The source text of the items that exist only for tests, joined by line breaks.
    tests: String,
    /// The source text of all other items, joined by line breaks.
    code: String,
}

impl Items {
    /// Reads the items in `files`. The modules are found from the root files of the crate
    /// `solution`.
    fn read(solution: &Crate, files: &Files) -> Self {
        let texts = rust_texts(files);
        let mut items = Self::default();
        for root in solution.roots() {
            for module in modules::read(&texts, &root, Cfg::host()) {
                items.add(&module, &texts[&module.file]);
            }
        }
        items
    }

    /// Adds the items of `module`, whose file has this `text`.
    fn add(&mut self, module: &Module, text: &str) {
        for item in &module.items {
            let is_test = module.is_test || item.is_test;

            // The items of a submodule are added with that module.
            if item.keyword == "mod" {
                if !is_test {
                    self.code += &format!("mod {};\n", item.name);
                }
                continue;
            }

            let collected = if is_test {
                &mut self.tests
            } else {
                &mut self.code
            };
            collected.push_str(&text[item.bytes.clone()]);
            collected.push('\n');
        }
    }
}

/// Returns the source text of all integration tests, unit tests and doctests among `files`. The
/// modules are found from the root files of the crate `solution`.
pub(super) fn test_code(solution: &Crate, files: &Files) -> String {
    let mut code = Items::read(solution, files).tests;
    for (path, text) in rust_texts(files) {
        if path.starts_with("tests/") {
            code += &text;
        } else {
            code += &example_lines(&text);
        }
    }
    code
}

/// Returns the lines of a file's doc comments that are inside fenced code blocks, joined together.
fn example_lines(text: &str) -> String {
    let mut lines = String::new();
    let mut is_in_example = false;
    for line in text.lines().map(str::trim_start) {
        let is_documentation = line.starts_with("///") || line.starts_with("//!");
        if !is_documentation {
            is_in_example = false;
        } else if line.contains("```") {
            is_in_example = !is_in_example;
        }

        if is_in_example {
            lines += line;
        }
    }
    lines
}

/// Returns the text of each Rust file among `files`, by path.
pub(super) fn rust_texts(files: &Files) -> BTreeMap<String, String> {
    let mut texts = BTreeMap::new();
    for (path, bytes) in files {
        if path.ends_with(".rs") {
            texts.insert(path.clone(), String::from_utf8_lossy(bytes).into_owned());
        }
    }
    texts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn layout_comments_and_ignore_do_not_change_a_test() {
        let read = test_functions;
        let original = read("fn code() {} mod tests { #[test] #[ignore] fn t() { f(1, &a); } }");

        let formatted =
            "fn code() { 1; }\nmod tests {\n/// Doc.\n#[test]\nfn t() {\n// A.\nf(1, &a,);\n}\n}";
        assert_eq!(Vec::from_iter(original.keys()), ["tests::t"]);
        assert_eq!(read(formatted), original);
        assert_ne!(read(&formatted.replace("&a", "&mut a")), original);
        assert_ne!(
            read(&formatted.replace("#[test]", "#[test] #[should_panic]")),
            original
        );
    }
}
