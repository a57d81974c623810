//! Compares the tests that a starter shows with the solution's tests, which are the tests that are
//! graded.
//!
//! In this module, *shown* code is the starter's, and *graded* code is the solution's.

use std::collections::BTreeMap;

use super::Files;
use super::crate_copy::is_test_file;
use super::crates::Crate;
use crate::test_merge::significant_tokens;
use moulinette_course::test_work::TestWork;
use moulinette_submission::cfg::{Cfg, host_triple};
use moulinette_submission::modules::{self, Module};

/// The ways in which the tests of a solution differ from the tests of its starter.
pub(super) struct Differences {
    /// Whether the starter has a test file or unit tests that the solution changes.
    pub(super) changes_tests: bool,
    /// For each file, the names of the test items whose code differs between the starter and the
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
        let changed_tests = changed_tests(solution, template, reference);

        // The starter may have unit tests in a module that it does not declare yet.
        let mut sources = template.clone();
        sources.retain(|path, _| path.starts_with("src/"));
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
            changes_code: shown.code != graded.code || !work.files.is_empty(),
        }
    }
}

/// Returns, by file, the names of the test items whose code differs between the starter's files,
/// `template`, and the solution's files, `reference`. A test item is a test or any other item that
/// only tests use. The crate `solution` supplies the root files, such as `src/lib.rs`.
///
/// Files are compared one by one, because the starter may not declare all its modules yet.
fn changed_tests(
    solution: &Crate,
    template: &Files,
    reference: &Files,
) -> BTreeMap<String, Vec<String>> {
    // Students are shown the starter's tests, but are graded with the solution's tests.
    let shown_texts = rust_texts(template);
    let graded_texts = rust_texts(reference);

    // Find out for each file whether all its items are for tests, as in a `#[cfg(test)] mod
    // tests;`. The first module that is listed for a file is the file's top level, and decides.
    let mut holds_only_tests = BTreeMap::new();
    for root in solution.roots() {
        for module in modules::read(&graded_texts, &root, &host_cfg()) {
            holds_only_tests
                .entry(module.file)
                .or_insert(module.is_test);
        }
    }

    let mut changed = BTreeMap::new();
    for (path, graded_text) in &graded_texts {
        // Outside `tests/`, a file that belongs to no module is not compiled. In `tests/`, changed
        // code beside the tests is the student's work, and is graded.
        let is_test_file = match holds_only_tests.get(path) {
            Some(is_test) => *is_test,
            None if path.starts_with("tests/") => false,
            None => continue,
        };
        let Some(shown_text) = shown_texts.get(path) else {
            continue;
        };
        if shown_text == graded_text {
            continue;
        }

        // Compare the items of the same name by their tokens, so that formatting does not count.
        let shown_items = test_items(shown_text, is_test_file);
        let mut names = Vec::new();
        for (name, graded_code) in test_items(graded_text, is_test_file) {
            if let Some(shown_code) = shown_items.get(&name)
                && *shown_code != graded_code
            {
                names.push(name);
            }
        }
        if !names.is_empty() {
            changed.insert(path.clone(), names);
        }
    }
    changed
}

/// Returns the tokens of each named test item in the `text` of one file, by the item's path in that
/// file, such as `tests::adds`. If `is_test_file` is set, every item counts as a test item.
fn test_items(text: &str, is_test_file: bool) -> BTreeMap<String, Vec<String>> {
    let mut items = BTreeMap::new();
    for module in inline_modules(text) {
        for item in &module.items {
            let is_test = is_test_file || module.is_test || item.is_test;
            let is_named = !matches!(item.name.as_str(), "" | "*");
            if is_test && is_named && item.keyword != "mod" {
                let path = format!("{}::{}", module.path, item.name);
                let code = significant_tokens(&text[item.bytes.clone()]);
                items.insert(path.trim_start_matches(':').to_owned(), code);
            }
        }
    }
    items
}

/// Returns the top level of one file and the modules that are written inline in it.
fn inline_modules(text: &str) -> Vec<Module> {
    const ROOT: &str = "lib.rs";
    let files = BTreeMap::from([(ROOT.to_owned(), text.to_owned())]);
    modules::read(&files, ROOT, &host_cfg())
}

/// Returns whether any of `files` has a test function, even in a module that is not declared.
pub(super) fn has_test_functions(files: &Files) -> bool {
    let texts = rust_texts(files);
    let mut modules = texts.values().flat_map(|text| inline_modules(text));
    modules.any(|module| module.items.iter().any(|item| item.is_test_function))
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
            for module in modules::read(&texts, &root, &host_cfg()) {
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
            continue;
        }

        if path.starts_with("src/") {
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

/// Returns the `cfg` options of a debug build for this host, without features.
pub(super) fn host_cfg() -> Cfg {
    Cfg::new(&host_triple(), &[], true)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn layout_comments_and_ignore_do_not_change_a_test() {
        let read = |text: &str| test_items(text, false);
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
