//! Compares the tests that a starter shows with the solution's, which are graded in their place.

use std::collections::{BTreeMap, BTreeSet};

use super::Files;
use super::crates::Crate;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::modules;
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
        let (shown, graded) = (
            Items::read(solution, template),
            Items::read(solution, reference),
        );
        let test_files = reference
            .iter()
            .filter(|(path, _)| path.starts_with("tests/"));
        let is_changed =
            |(path, bytes): (&String, &Vec<u8>)| template.get(path).is_some_and(|own| own != bytes);
        let changes_tests = test_files.clone().any(is_changed)
            || !shown.tests.is_empty() && shown.tests != graded.tests;

        // Comments and the README count, since they may ask for an item by name.
        let public = template.iter().chain(test_files);
        let public = Vec::from_iter(public.map(|(_, bytes)| String::from_utf8_lossy(bytes)));
        let mentioned = BTreeSet::from_iter(
            public
                .iter()
                .flat_map(|text| text.split(|c: char| !c.is_alphanumeric() && c != '_')),
        );
        let used = words(&graded.tests);
        let unknown = words(&graded.code)
            .windows(2)
            .filter(|pair| DEFINITIONS.contains(&pair[0].as_str()))
            .map(|pair| pair[1].clone())
            .filter(|name| used.contains(name) && !mentioned.contains(name.as_str()))
            .collect::<BTreeSet<_>>();
        Self {
            changes_tests,
            changes_code: shown.code != graded.code,
            unknown_items: Vec::from_iter(unknown),
        }
    }
}

/// The text of the items of a library and its programs, without the modules around them.
#[derive(Default)]
struct Items {
    tests: String,
    code: String,
}

impl Items {
    fn read(of: &Crate, files: &Files) -> Self {
        let texts = rust_texts(files);
        let mut items = Self::default();
        for module in of
            .roots()
            .flat_map(|root| modules::read(&texts, &root, &host_cfg()))
        {
            for item in &module.items {
                let text = &texts[&module.file][item.bytes.clone()];
                match (module.is_test || item.is_test, item.keyword == "mod") {
                    (true, false) => items.tests.extend([text, "\n"]),
                    (false, false) => items.code.extend([text, "\n"]),
                    // Its items are read as those of another module.
                    (false, true) => items.code.extend(["mod ", &item.name, ";\n"]),
                    (true, true) => {}
                }
            }
        }
        items
    }
}

/// Returns the text of each Rust file.
pub(super) fn rust_texts(files: &Files) -> BTreeMap<String, String> {
    let rust = files.iter().filter(|(path, _)| path.ends_with(".rs"));
    rust.map(|(path, bytes)| (path.clone(), String::from_utf8_lossy(bytes).into_owned()))
        .collect()
}

/// Returns the options of a debug build without features.
pub(super) fn host_cfg() -> Cfg {
    Cfg::new(
        &format!("{}-unknown-linux-gnu", std::env::consts::ARCH),
        &[],
        true,
    )
}

/// Returns the identifiers and keywords of `code`, in order.
fn words(code: &str) -> Vec<String> {
    with_lexer(|| {
        let tokens = Tokens::read(code);
        Vec::from_iter(
            (0..tokens.len())
                .filter_map(|at| tokens.word(at))
                .map(str::to_owned),
        )
    })
}
