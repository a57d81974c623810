//! Copies the unit tests out of the reference.

use std::collections::{BTreeMap, BTreeSet};

use crate::macros::{Macros, is_call};
use moulinette_course::extracted::{Position, TestItem, UnitTests};
use moulinette_course::source_edit::{Patch, patch};
use moulinette_submission::cfg::Cfg;
use moulinette_submission::modules::{self, Module, parent};
use moulinette_submission::sources::{Sources, normalize};
use moulinette_submission::tokens::{Kind, Tokens, with_lexer};

/// Returns the code that exists only for tests in the crate of `sources` whose root is `entry`.
///
/// `is_provided` tells which files reach the tests in another way, and need no copy.
///
/// # Errors
/// Fails, with advice for the course's author, if the tests include a binary file.
pub fn extract(
    sources: &Sources,
    entry: &str,
    cfg: &Cfg,
    is_provided: impl Fn(&str) -> bool,
) -> Result<UnitTests, String> {
    let modules = modules::read(&sources.files, entry, cfg);
    let mut tests = UnitTests::default();
    let mut solution: BTreeMap<&String, Vec<Patch>> = BTreeMap::new();
    for module in modules.iter().filter(|module| !module.is_test) {
        let text = &sources.files[&module.file];
        let removed = solution.entry(&module.file).or_default();
        for item in module.items.iter().filter(|item| item.is_test) {
            removed.push((item.bytes.clone(), String::new()));
            let mut patches = path_attributes(&modules, &module.file);
            patches.retain(|(at, _)| item.bytes.contains(&at.start));
            for (at, _) in &mut patches {
                *at = at.start - item.bytes.start..at.end - item.bytes.start;
            }
            tests.items.push(TestItem {
                module: module.path.clone(),
                name: item.name.clone(),
                file: module.file.clone(),
                line: text[..item.bytes.start].matches('\n').count() + 1,
                position: match &*item.keyword {
                    "crate" => Position::ExternCrate,
                    _ if item.defines_macros => Position::Start,
                    _ => Position::End,
                },
                text: patch(&text[item.bytes.clone()], patches),
            });
        }
    }
    for Module { file, .. } in modules
        .iter()
        .filter(|module| !solution.contains_key(&module.file))
    {
        let text = || patch(&sources.files[file], path_attributes(&modules, file));
        tests.modules.entry(file.clone()).or_insert_with(text);
    }

    let solution: BTreeMap<_, _> = solution
        .into_iter()
        .map(|(file, removed)| (file, patch(&sources.files[file], removed)))
        .collect();
    let called = Macros::of(texts(&tests).map(|(_, text)| text)).called;
    tests.tested_macros = &called & &Macros::of(solution.values()).defined;
    // A file that the solution reads too is the student's to write.
    let shared: BTreeSet<_> = solution
        .iter()
        .flat_map(|(file, text)| included(file, text))
        .collect();
    let paths: Vec<_> = texts(&tests)
        .flat_map(|(file, text)| included(file, text))
        .collect();
    for path in paths {
        if shared.contains(&path) || solution.contains_key(&path) || is_provided(&path) {
            continue;
        }
        let asset = sources
            .assets
            .get(&path)
            .map(|bytes| String::from_utf8(bytes.clone()));
        let asset = asset.transpose().map_err(|_| {
            format!("the unit tests include `{path}`, which is not text; add it to `data` under `[tests]`")
        })?;
        if let Some(text) = asset.or_else(|| sources.files.get(&path).cloned()) {
            tests.included.insert(path, text);
        }
    }
    Ok(tests)
}

/// Checks that `tests` has the code of each of the `listed` tests.
///
/// # Errors
/// Names the first test that it lacks, with advice for the course's author.
pub fn check_complete<'t>(
    tests: &UnitTests,
    listed: impl IntoIterator<Item = &'t String>,
) -> Result<(), String> {
    match listed
        .into_iter()
        .find(|test| item_of(tests, test).is_none())
    {
        Some(test) => Err(format!(
            "the unit test `{test}` cannot be separated from the solution; \
             move it, or the macro call that makes it, into a `#[cfg(test)]` module"
        )),
        None => Ok(()),
    }
}

/// Returns the item that defines the test with the path `test`.
pub fn item_of<'u>(tests: &'u UnitTests, test: &str) -> Option<&'u TestItem> {
    let defines = |item: &&TestItem| {
        let mut segments = test
            .split("::")
            .map(|segment| segment.trim_start_matches("r#"));
        let mut module = item
            .module
            .split("::")
            .filter(|segment| !segment.is_empty());
        module.all(|segment| segments.next() == Some(segment))
            && (item.name == "*" || segments.next() == Some(&item.name))
    };
    let items = tests.items.iter().filter(defines);
    items.max_by_key(|item| (item.name != "*", item.module.len()))
}

/// Returns each piece of the tests' code with the reference's file that it comes from.
pub fn texts(tests: &UnitTests) -> impl Iterator<Item = (&String, &String)> {
    let items = tests.items.iter().map(|item| (&item.file, &item.text));
    items.chain(&tests.modules)
}

/// Returns the insertions that give each `mod name;` in `file` an explicit path.
fn path_attributes(modules: &[Module], file: &str) -> Vec<Patch> {
    let items = modules
        .iter()
        .filter(|module| module.file == file)
        .flat_map(|module| &module.items);
    items
        .filter_map(|item| {
            let attribute = format!("#[path = \"$crate/{}\"] ", item.file.as_ref()?);
            Some((item.bytes.start..item.bytes.start, attribute))
        })
        .collect()
}

/// Returns the files that `text`, a part of `file`, includes by a literal path.
///
/// Rust files that are read as data are left out: such a test inspects the student's code.
fn included(file: &str, text: &str) -> Vec<String> {
    with_lexer(|| {
        let tokens = Tokens::read(text);
        let path = |at: usize| {
            let Kind::Literal(literal) = tokens.kind(at + 3)? else {
                return None;
            };
            let path = normalize(&format!("{}{}", parent(file), literal.trim_matches('"')))?;
            match tokens.word(at)? {
                "include" => Some(path),
                "include_str" | "include_bytes" if !path.ends_with(".rs") => Some(path),
                _ => None,
            }
        };
        (0..tokens.len())
            .filter(|at| is_call(&tokens, *at))
            .filter_map(path)
            .collect()
    })
}
