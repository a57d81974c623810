//! Compares the tests that a starter shows with the solution's tests, which are the tests that are
//! graded.
//!
//! In this module, *shown* code is the starter's, and *graded* code is the solution's.

use std::collections::BTreeMap;

use super::Files;
use super::crates::Crate;
use moulinette_course::rust::item_path::join;
use moulinette_course::rust::tokens::compact;
use moulinette_submission::cfg::{Cfg, has_test_attribute};
use moulinette_submission::modules;

/// Returns, by file, the names of the test functions whose code differs between the starter's
/// files, `template`, and the solution's files, `reference`.
///
/// Files are compared one by one, because the starter may not declare all its modules yet.
pub(super) fn changed_tests(template: &Files, reference: &Files) -> BTreeMap<String, Vec<String>> {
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

/// Returns the source text of all integration tests, unit tests and doctests among `files`. The
/// modules are found from the root files of the crate `solution`.
pub(super) fn test_code(solution: &Crate, files: &Files) -> String {
    let texts = rust_texts(files);

    let mut code = String::new();
    for root in solution.roots() {
        for module in modules::read(&texts, &root, Cfg::host()) {
            for item in &module.items {
                if module.is_test || item.is_test {
                    code += &texts[&module.file][item.bytes.clone()];
                }
            }
        }
    }

    for (path, text) in texts {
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
