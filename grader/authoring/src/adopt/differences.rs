//! Compares the tests that a starter shows with the solution's, which are graded in their place.

use std::collections::{BTreeMap, BTreeSet};

use super::Files;
use super::crates::Crate;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::modules::{self, Module};
use moulinette_submission::tokens::{Tokens, with_lexer};

/// The keywords that precede the name of an item.
const DEFINITIONS: [&str; 8] = [
    "const", "enum", "fn", "mod", "static", "struct", "trait", "type",
];

/// How the tests of a solution differ from those of its starter.
pub(super) struct Differences {
    /// Whether the starter has a test file or unit tests that the solution changes.
    pub changes_tests: bool,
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
        Self {
            changes_tests: changes_unit_tests || changes_test_file(template, reference),
            changes_code: shown.code != graded.code,
            unknown_items: unknown_items(&graded, &public_words(template, reference)),
        }
    }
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

/// Returns the name of this host's target.
pub(super) fn host_triple() -> String {
    format!("{}-unknown-linux-gnu", std::env::consts::ARCH)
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
