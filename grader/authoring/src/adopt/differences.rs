//! Compares the tests that a starter shows with the solution's, which are graded in their place.

use std::collections::{BTreeMap, BTreeSet};

use super::Files;
use super::crates::Crate;
use moulinette_submission::cfg::{Cfg, host_triple};
use moulinette_submission::modules::{self, Module};
use moulinette_submission::tokens::{Kind, Tokens, with_lexer};

/// The keywords that precede the name of an item.
const DEFINITIONS: [&str; 8] = [
    "const", "enum", "fn", "mod", "static", "struct", "trait", "type",
];

/// How the tests of a solution differ from those of its starter.
pub(super) struct Differences {
    /// Whether the starter has a test file or unit tests that the solution changes.
    pub changes_tests: bool,
    /// The names of the test items that the solution changes, by file.
    pub changed_tests: BTreeMap<String, Vec<String>>,
    /// Whether the starter shows students any unit test.
    pub shows_unit_tests: bool,
    /// Whether the library and the programs differ outside their tests.
    pub changes_code: bool,
    /// The solution's items that its unit tests use, and that no file for students mentions.
    pub unknown_items: Vec<String>,
}

impl Differences {
    /// Compares the files of the starter, `template`, with those of `solution`, `reference`.
    pub fn find(solution: &Crate, template: &Files, reference: &Files) -> Self {
        let shown = Items::read(solution, template);
        let graded = Items::read(solution, reference);

        let changes_unit_tests = !shown.tests.is_empty() && shown.tests != graded.tests;
        let changed_tests = changed_tests(solution, template, reference);
        let mut sources = template.clone();
        sources.retain(|path, _| path.starts_with("src/"));
        Self {
            changes_tests: changes_unit_tests
                || changes_test_file(template, reference)
                || !changed_tests.is_empty(),
            changed_tests,
            shows_unit_tests: !shown.tests.is_empty() || has_test_functions(&sources),
            changes_code: shown.code != graded.code,
            unknown_items: unknown_items(&graded, &public_words(template, reference)),
        }
    }
}

/// Returns the names of the test items that both crates have with different code, by file.
///
/// Files are compared one by one, because the starter may not declare all its modules yet.
fn changed_tests(
    solution: &Crate,
    template: &Files,
    reference: &Files,
) -> BTreeMap<String, Vec<String>> {
    let shown_texts = rust_texts(template);
    let graded_texts = rust_texts(reference);

    // A file holds only tests if its outermost module does. That one is read first.
    let mut is_test_file = BTreeMap::new();
    for root in solution.roots() {
        for module in modules::read(&graded_texts, &root, &host_cfg()) {
            is_test_file.entry(module.file).or_insert(module.is_test);
        }
    }

    let mut changed = BTreeMap::new();
    for (path, graded_text) in &graded_texts {
        let is_test_file = match is_test_file.get(path) {
            Some(is_test) => *is_test,
            None if path.starts_with("tests/") => true,
            None => continue,
        };
        let Some(shown_text) = shown_texts.get(path).filter(|text| *text != graded_text) else {
            continue;
        };

        let shown = test_items(shown_text, is_test_file);
        let mut names = Vec::new();
        for (name, code) in test_items(graded_text, is_test_file) {
            if shown.get(&name).is_some_and(|other| *other != code) {
                names.push(name);
            }
        }
        if !names.is_empty() {
            changed.insert(path.clone(), names);
        }
    }
    changed
}

/// Returns the tokens of the named test items of one file, by their paths in that file.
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

/// Returns the modules of one file, as if it were the root of a crate.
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

/// Returns the tokens of `code`, without commas and the attributes that are not a student's work.
fn significant_tokens(code: &str) -> Vec<String> {
    with_lexer(|| {
        let tokens = Tokens::read(code);
        let mut kept = Vec::new();
        let mut at = 0;
        while at < tokens.len() {
            if let Some((name, end)) = tokens.attribute(at)
                && matches!(tokens.word(name), Some("doc" | "ignore" | "allow"))
            {
                at = end;
                continue;
            }

            match tokens.kind(at) {
                Some(Kind::Punct(',', _)) => {}
                Some(Kind::Punct(character, _)) => kept.push(character.to_string()),
                Some(Kind::Open(delimiter, _)) => kept.push(format!("{delimiter:?}")),
                other => kept.push(format!("{other:?}")),
            }
            at += 1;
        }
        kept
    })
}

/// Returns whether both crates have a file in `tests/`, with different contents.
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

/// Returns the words in the files that students get: the template, and the reference's `tests/`.
/// Comments and the README count, since they may ask for an item by name.
fn public_words(template: &Files, reference: &Files) -> BTreeSet<String> {
    let test_files = reference
        .iter()
        .filter(|(path, _)| path.starts_with("tests/"));

    let mut words = BTreeSet::new();
    for (_, bytes) in template.iter().chain(test_files) {
        let text = String::from_utf8_lossy(bytes);
        for word in text.split(|c: char| !c.is_alphanumeric() && c != '_') {
            words.insert(word.to_owned());
        }
    }
    words
}

/// Returns, sorted, the names that the code of the `solution` defines and its unit tests use, and
/// that are not among the `public_words`.
fn unknown_items(solution: &Items, public_words: &BTreeSet<String>) -> Vec<String> {
    let used_by_tests = words(&solution.tests);

    let mut unknown = BTreeSet::new();
    for neighbours in words(&solution.code).windows(2) {
        if let [keyword, name] = neighbours
            && DEFINITIONS.contains(&keyword.as_str())
            && used_by_tests.contains(name)
            && !public_words.contains(name)
        {
            unknown.insert(name.clone());
        }
    }
    unknown.into_iter().collect()
}

/// The text of the items of a library and its programs, without the modules around them.
#[derive(Default)]
struct Items {
    /// The items that exist only for tests.
    tests: String,
    /// The other items.
    code: String,
}

impl Items {
    /// Reads the items in `files`, starting from the root files that the crate `of` has.
    fn read(of: &Crate, files: &Files) -> Self {
        let texts = rust_texts(files);
        let mut items = Self::default();
        for root in of.roots() {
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

/// Returns the integration tests, the unit tests and the doctests among `files`,
/// which have the targets of `solution`.
pub(super) fn test_code(solution: &Crate, files: &Files) -> String {
    let mut code = Items::read(solution, files).tests;
    for (path, text) in rust_texts(files) {
        if path.starts_with("tests/") {
            code += &text;
            continue;
        }

        let mut is_in_example = false;
        for line in text.lines().map(str::trim_start) {
            let is_documentation = line.starts_with("///") || line.starts_with("//!");
            is_in_example = is_documentation && (is_in_example != line.contains("```"));
            if is_in_example && path.starts_with("src/") {
                code += line;
            }
        }
    }
    code
}

/// Returns the text of each Rust file.
pub(super) fn rust_texts(files: &Files) -> BTreeMap<String, String> {
    let mut texts = BTreeMap::new();
    for (path, bytes) in files {
        if path.ends_with(".rs") {
            texts.insert(path.clone(), String::from_utf8_lossy(bytes).into_owned());
        }
    }
    texts
}

/// Returns the options of a debug build without features.
pub(super) fn host_cfg() -> Cfg {
    Cfg::new(&host_triple(), &[], true)
}

/// Returns the identifiers and keywords of `code`, in order.
fn words(code: &str) -> Vec<String> {
    with_lexer(|| {
        let tokens = Tokens::read(code);
        (0..tokens.len())
            .filter_map(|at| tokens.word(at))
            .map(str::to_owned)
            .collect()
    })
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
