//! Puts the graded unit tests into a starter, so that `cargo test` runs what the grader runs.
//!
//! The tests come from the exercise's listing, which has none of the solution's code.

use std::collections::BTreeMap;

use crate::test_merge::{INDENT, TestMerge};
use moulinette_course::rust::item_path::join;
use moulinette_course::rust::module_files::other_module_file;
use moulinette_course::rust::source_edit::patch;
use moulinette_course::suite::Suite;
use moulinette_course::suite::extracted::TestItem;
use moulinette_course::suite::listing::Listed;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::modules::{self, Module};

/// Source texts by path in a crate.
pub(super) type Texts = BTreeMap<String, String>;

/// Adds the unit tests of `suite` to `starter`, which has the starter's text files. A test that the
/// starter has in another version is replaced, because the grader runs the course's version.
pub(super) fn add(starter: &mut Texts, suite: &Suite) {
    for listed in &suite.listing.programs {
        let Some(target) = suite.target(listed).filter(|_| !suite.is_secret(listed)) else {
            continue;
        };
        // A root file with nothing but tests would keep the student's crate from compiling.
        if listed.unit_tests.is_empty() || !starter.contains_key(&target.path) {
            continue;
        }

        let tests = ProgramTests {
            listed,
            is_withheld: find_withheld(suite, listed),
            has_secret_tests: records_of(suite, listed).any(|(_, it)| suite.is_secret(it)),
            cfg: suite.cfg(),
        };
        tests.add_items(starter, &target.path);
        tests.add_files(starter);
    }
}

/// Returns for each test of the target of `listed` whether students do not get it, because it is
/// secret or skipped. A skipped test may not compile, or may be an exercise in repairing a test.
fn find_withheld<'s>(suite: &'s Suite, listed: &Listed) -> BTreeMap<&'s str, bool> {
    let mut is_withheld = BTreeMap::new();
    for (index, other) in records_of(suite, listed) {
        for name in &other.tests {
            let mut tests = suite.tests.iter();
            let is_graded = tests.any(|test| test.program == Some(index) && test.name == *name);
            let is_wanted = is_graded || other.ignored.contains(name);
            is_withheld.insert(name.as_str(), suite.is_secret(other) || !is_wanted);
        }
    }
    is_withheld
}

/// Returns the records of the listing that have the target of `listed`, with their indices. A
/// target has two records if only some of its tests are secret.
fn records_of<'s>(suite: &'s Suite, listed: &Listed) -> impl Iterator<Item = (usize, &'s Listed)> {
    let records = suite.listing.programs.iter().enumerate();
    records.filter(|(_, other)| other.kind == listed.kind && other.target == listed.target)
}

/// The unit tests of one library or program.
struct ProgramTests<'a> {
    listed: &'a Listed,
    /// For the path of each test, whether the test is left out.
    is_withheld: BTreeMap<&'a str, bool>,
    /// Whether the target also has secret tests, whose names a handout lacks.
    has_secret_tests: bool,
    cfg: Cfg,
}

impl ProgramTests<'_> {
    /// Adds the test items of ordinary modules, such as `mod tests`, to the crate whose root file
    /// is `root`.
    fn add_items(&self, starter: &mut Texts, root: &str) {
        let modules = modules::read(starter, root, &self.cfg);

        // The items of one module are merged together, so that calls of one macro are told apart.
        let mut additions: BTreeMap<_, Vec<String>> = BTreeMap::new();
        for item in &self.listed.unit_tests.items {
            let Some((file, inline_path)) = find_place(item, &modules, starter) else {
                continue;
            };

            let mut code = self.restore(&item.text);
            // The grader also takes a private `mod tests` for test code. Without the attribute,
            // the student's library could not be compiled without the tests.
            let start = code.split(['{', ';']).next().unwrap_or_default();
            let is_module = start.split_whitespace().any(|word| word == "mod");
            if is_module && !start.contains("cfg") {
                code.insert_str(0, "#[cfg(test)]\n");
            }

            additions.entry((file, inline_path)).or_default().push(code);
        }

        for ((file, inline_path), items) in additions {
            let top = modules.iter().find(|module| module.file == file);
            let merge = self.merge(top.is_some_and(|module| module.is_test));
            let own = starter.entry(file).or_default();
            *own = merge.apply(own, &nest(&items.join("\n\n"), &inline_path));
        }
    }

    /// Adds the files that hold nothing but tests, and the files that the tests include.
    fn add_files(&self, starter: &mut Texts) {
        for (path, text) in &self.listed.unit_tests.modules {
            let given = self.restore(text);

            // A crate must not have both `tests.rs` and `tests/mod.rs`.
            let moved = other_module_file(path).and_then(|other| starter.remove(&other));
            let own = starter.remove(path).or(moved).unwrap_or_default();

            let own_modules = modules::of_file(&own, &self.cfg);
            let is_placeholder = own_modules.iter().all(|module| module.items.is_empty());
            let merged = if is_placeholder {
                given
            } else {
                self.merge(true).apply(&own, &given)
            };
            starter.insert(path.clone(), merged);
        }
        starter.extend(self.listed.unit_tests.included.clone());
    }

    fn merge(&self, is_test_file: bool) -> TestMerge {
        TestMerge {
            cfg: self.cfg.clone(),
            is_test_file,
            is_starter: true,
        }
    }

    /// Returns a piece of the tests' `code` as its author wrote it, without the withheld tests.
    fn restore(&self, code: &str) -> String {
        let mut restored = code.to_owned();
        for file in self.listed.unit_tests.modules.keys() {
            restored = restored.replace(&format!("#[path = \"$crate/{file}\"] "), "");
        }

        let mut cuts = Vec::new();
        for module in modules::of_file(&restored, &self.cfg) {
            for item in module.items.iter().filter(|item| item.is_test_function) {
                if self.is_withheld(&join(&module.path, &item.name)) {
                    let start = restored[..item.bytes.start].trim_end().len();
                    cuts.push((start..item.bytes.end, String::new()));
                }
            }
        }

        // The tests of other assignments have left empty lines.
        let mut restored = patch(&restored, cuts);
        while self.listed.is_partial && restored.contains("\n\n\n") {
            restored = restored.replace("\n\n\n", "\n\n");
        }
        restored
    }

    /// Returns whether students get none of the tests of the function whose path ends with `tail`.
    fn is_withheld(&self, tail: &str) -> bool {
        // A parameterized function becomes a module of tests.
        let segments = format!("::{tail}::");
        let mut tests = self.is_withheld.clone();
        tests.retain(|test, _| format!("::{test}::").contains(&segments));

        if tests.is_empty() {
            return self.has_secret_tests;
        }
        tests.into_values().all(|is_withheld| is_withheld)
    }
}

/// Returns the starter's file for a test `item`, and the path of the inline module in that file
/// that gets the item. `modules` are the modules that the starter declares.
///
/// The file may be new, if students are to write its module. Returns `None` if the starter keeps
/// these tests in another module, where the grader will find them.
fn find_place(item: &TestItem, modules: &[Module], starter: &Texts) -> Option<(String, String)> {
    let declared = modules.iter().find(|module| module.path == item.module);
    if declared.is_none() && has_moved(item, modules) {
        return None;
    }

    let moved_file = other_module_file(&item.file).filter(|other| starter.contains_key(other));
    let file = match declared {
        Some(module) => module.file.clone(),
        None => moved_file.unwrap_or(item.file.clone()),
    };

    // The first module of a file is its top level. An undeclared module is named after its file.
    let inline_path = match modules.iter().find(|module| module.file == file) {
        Some(top) => item.module.strip_prefix(&top.path)?,
        None => {
            let stem = file.trim_end_matches("/mod.rs").trim_end_matches(".rs");
            let name = stem.rsplit('/').next()?;
            item.module.rsplit_once(name)?.1
        }
    };
    Some((file, inline_path.trim_start_matches("::").to_owned()))
}

/// Returns whether the starter's `modules` have every test function of `item` somewhere.
fn has_moved(item: &TestItem, modules: &[Module]) -> bool {
    let function_names = |modules: &[Module]| -> Vec<String> {
        let items = modules.iter().flat_map(|module| &module.items);
        let functions = items.filter(|item| item.is_test_function);
        functions.map(|function| function.name.clone()).collect()
    };

    let cfg = Cfg::new("", &[], true);
    let wanted = function_names(&modules::of_file(&item.text, &cfg));
    let present = function_names(modules);
    !wanted.is_empty() && wanted.iter().all(|name| present.contains(name))
}

/// Returns `code` inside the inline modules of `path`.
fn nest(code: &str, path: &str) -> String {
    let names = Vec::from_iter(path.split_terminator("::"));

    let mut nested = code.to_owned();
    for (depth, name) in names.iter().enumerate().rev() {
        let outer = INDENT.repeat(depth);
        nested = format!("mod {name} {{\n{outer}{INDENT}{nested}\n{outer}}}");
    }
    nested
}
