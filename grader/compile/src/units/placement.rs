//! Decides where in a submission the course's unit tests go.
//!
//! They normally keep their paths. There are two exceptions, both for work that passes under cargo:
//!
//! - A student who moves code to another module often moves its tests along. The course's tests can
//!   [follow](Placement::follow_submitted_tests) the student's copy.
//! - The student's library may have an ordinary module with the name of a test module. The course's
//!   module is then [renamed](Placement::avoid_clashes), so that both exist.

use std::collections::{BTreeMap, BTreeSet};

use super::extract::{item_of, module_segments};
use moulinette_course::rust::item_path::join;
use moulinette_course::rust::source_edit::{Patch, patch};
use moulinette_course::rust::{cfg::Cfg, items};
use moulinette_course::suite::extracted::UnitTests;
use moulinette_submission::modules::Module;
use moulinette_submission::tokens::{Tokens, with_lexer};

/// The course's unit tests, with the module of one submission that each test goes into.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Placement {
    /// The code of the tests, with the modules that the code goes into.
    pub(crate) tests: UnitTests,
    /// Maps the path of each test in the reference to the test's path in the submission's crate.
    pub(crate) paths: BTreeMap<String, String>,
}

impl Placement {
    /// Returns the placement that keeps all `tests` in the same modules as in the reference.
    /// `listed` has the paths of the tests.
    pub(crate) fn unchanged(tests: &UnitTests, listed: &[String]) -> Self {
        let paths = listed.iter().map(|path| (path.clone(), path.clone()));
        Self {
            tests: tests.clone(),
            paths: paths.collect(),
        }
    }

    /// Returns a new placement for a student who has moved the unit tests to other modules. A
    /// placement says which of the submission's modules each of the course's tests goes into. In
    /// the new placement, the tests go where the student keeps their own copy of them. The tests of
    /// one module of the reference move together.
    ///
    /// Returns `None` if the submission's `modules` have no copy of any test.
    pub(crate) fn follow_submitted_tests(&self, modules: &[Module]) -> Option<Self> {
        let submitted = test_functions(modules);

        // Group the tests by their module in the reference. Each test has its whole path and its
        // *tail*, the path below that module: `parser::tests::empty` has the tail `tests::empty`.
        let mut groups: BTreeMap<&str, Vec<(&String, String)>> = BTreeMap::new();
        for path in self.paths.keys() {
            if let Some(item) = item_of(&self.tests, path) {
                let depth = module_segments(&item.module).count();
                let below: Vec<&str> = path.split("::").skip(depth).collect();
                let group = groups.entry(&item.module).or_default();
                group.push((path, below.join("::")));
            }
        }

        let mut moved = self.clone();
        let mut has_copy = false;
        for (module, group) in groups {
            let tails: Vec<&str> = group.iter().map(|(_, tail)| tail.as_str()).collect();

            // Find the submission's module that has the most test functions with these tails.
            let Some(destination) = self.find_copy(module, &tails, &submitted) else {
                continue;
            };
            has_copy = true;
            if destination == module {
                continue;
            }

            if self.tests.shared.contains(module) {
                moved.tests.shared.insert(destination.to_owned());
            }

            // Move both the paths of the tests and their code.
            for (path, tail) in &group {
                moved.paths.insert((*path).clone(), join(destination, tail));
            }
            for (item, original) in moved.tests.items.iter_mut().zip(&self.tests.items) {
                if original.module == module {
                    destination.clone_into(&mut item.module);
                }
            }
        }
        has_copy.then_some(moved)
    }

    /// Finds out where a student has moved the unit tests of the reference's `module`. Returns the
    /// submission's module that has the most copies of these tests, or `None` if there is no copy.
    /// In a tie, `module` itself wins.
    ///
    /// `tails` are the paths of these tests below `module`, such as `tests::empty` for
    /// `parser::tests::empty`. `submitted` are the paths of the submission's test functions. A
    /// function is a copy if its path ends with one of the tails.
    fn find_copy<'s>(
        &self,
        module: &str,
        tails: &[&str],
        submitted: &'s [String],
    ) -> Option<&'s str> {
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for function in submitted {
            for tail in tails {
                let enclosing_module = match function.strip_suffix(tail) {
                    Some("") => Some(""),
                    Some(start) => start.strip_suffix("::"),
                    None => None,
                };

                // Two modules of the reference may both have a test such as `tests::empty`. A
                // function at the path of another module's test is that module's own test, and does
                // not count here.
                if let Some(enclosing_module) = enclosing_module
                    && (enclosing_module == module || !self.paths.contains_key(function))
                {
                    *counts.entry(enclosing_module).or_default() += 1;
                }
            }
        }

        let ranked = counts.into_iter();
        let (enclosing_module, _) =
            ranked.max_by_key(|(enclosing_module, count)| (*count, *enclosing_module == module))?;
        Some(enclosing_module)
    }

    /// Returns a placement in which no test module of the course has the path of one of the
    /// submission's ordinary `modules`. A test module that would clash gets `_` and the `alias`
    /// appended to its name.
    pub(crate) fn avoid_clashes(&self, modules: &[Module], alias: &str) -> Self {
        let mut library_modules = BTreeSet::new();
        for module in modules.iter().filter(|module| !module.is_test) {
            library_modules.insert(&module.path);
        }

        let mut names = BTreeSet::new();
        for item in &self.tests.items {
            let is_taken = library_modules.contains(&join(&item.module, &item.name));
            if is_taken && declares_module(&item.text, &item.name) {
                names.insert(item.name.as_str());
            }
        }

        let mut renamed = self.clone();
        for name in names {
            renamed.rename_modules(name, alias);
        }
        renamed
    }

    /// Resolves a clash between the course's test modules called `name` and an ordinary module of
    /// that name in the submission. Renames the course's modules to `{name}_{alias}`. All of them
    /// are renamed, even those that do not clash, since a path in the tests may lead to any of
    /// them.
    fn rename_modules(&mut self, name: &str, alias: &str) {
        let new_name = format!("{name}_{alias}");

        // Rename the module in the path of each test. The first `depth` segments are the
        // submission's modules around that item, and the last segment is the test function. Only
        // the segments in between are the course's modules.
        for path in self.paths.values_mut() {
            let Some(item) = item_of(&self.tests, path) else {
                continue;
            };
            let depth = module_segments(&item.module).count();
            let mut segments: Vec<&str> = path.split("::").collect();
            let last = segments.len() - 1;
            for segment in segments.iter_mut().take(last).skip(depth) {
                if *segment == name {
                    *segment = &new_name;
                }
            }
            *path = segments.join("::");
        }

        // Rename the module in the course's code.
        for item in &mut self.tests.items {
            if item.name == name && declares_module(&item.text, name) {
                item.name.clone_from(&new_name);
            }
            item.text = rename_in(&item.text, name, alias);
        }
        for text in self.tests.modules.values_mut() {
            *text = rename_in(text, name, alias);
        }
    }
}

/// Returns the paths of the test functions in `modules`.
fn test_functions(modules: &[Module]) -> Vec<String> {
    let mut paths = Vec::new();
    for module in modules {
        for item in module.items.iter().filter(|item| item.is_test_function) {
            paths.push(join(&module.path, &item.name));
        }
    }
    paths
}

/// Returns whether `text`, the source of one item, declares a module called `name`.
fn declares_module(text: &str, name: &str) -> bool {
    let items = items::read(text, Cfg::host());
    items
        .iter()
        .any(|it| it.keyword == "mod" && it.name == name)
}

/// Renames the module `name` in the source `text` by appending `_` and `alias`. An occurrence of
/// `name` is renamed if it follows `mod` or precedes `::`.
fn rename_in(text: &str, name: &str, alias: &str) -> String {
    let patches = with_lexer(|| {
        let tokens = Tokens::read(text);
        let mut patches: Vec<Patch> = Vec::new();
        for at in 0..tokens.len() {
            let is_declared = at > 0 && tokens.keyword(at - 1) == Some("mod");
            if tokens.word(at) == Some(name) && (is_declared || tokens.separator(at + 1)) {
                let end = tokens.span(at).byte_range().end;
                patches.push((end..end, format!("_{alias}")));
            }
        }
        patches
    });
    patch(text, patches)
}
