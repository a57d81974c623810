//! Removes tests from a suite together with their code, which is then neither compiled nor
//! published.

use std::collections::{BTreeMap, BTreeSet};
use std::mem;

use super::listing::{Listed, TargetKind};
use super::test_index::{Declaration, Source, Store, TestIndex, is_below};
use super::{Suite, Test};
use crate::rust::source_edit::{Patch, instead, patch};
use moulinette_model::ids::CheckId;

#[cfg(test)]
mod tests;

/// For each file of the suite, by path, the number of times that test programs use the file as a
/// module.
type ModuleCounts<'a> = BTreeMap<&'a str, usize>;

impl Suite {
    /// Removes the `dropped` tests from the suite, and cuts their code out of the suite's files.
    /// This serves an assignment that counts only a part of an exercise. A test program or a module
    /// is removed whole if none of its graded tests remain.
    ///
    /// Line numbers are preserved. Code stays if the remaining tests may need it: a module with
    /// public items, a file that several programs share, and a macro call.
    pub(crate) fn cut_tests(&mut self, dropped: &[CheckId]) {
        // Before any edit, record where each test program's modules and functions are.
        let mut outlines = Vec::new();
        for listed in &self.listing.programs {
            outlines.push(TestIndex::read(self, listed));
        }

        let removed: Vec<Test> = self
            .tests
            .extract_if(.., |test| dropped.contains(&test.id))
            .collect();
        self.cut_names
            .extend(removed.iter().map(|test| test.name.clone()));

        // Count the modules that are loaded from each file. A file that several modules share must
        // not be edited.
        let module_counts = self.count_modules(&outlines);
        for (index, outline) in outlines.iter().enumerate() {
            let cut = Cut {
                outline,
                kept: names_in(&self.tests, index),
                removed: names_in(&removed, index),
                module_counts: &module_counts,
            };
            if cut.kept.is_empty() {
                self.remove_program(index);
            } else {
                self.shorten_program(index, &cut);
            }
        }
        self.remove_unused_files(&outlines);

        // The statement lists the skipped tests, so forget a skipped test whose code is gone.
        let programs = &self.listing.programs;
        self.skipped.retain(|test| match test.program {
            Some(index) => programs[index].tests.contains(&test.name),
            None => false,
        });
    }

    /// Counts how often each file is used as a module, in all programs that still have a graded
    /// test. `outlines` has the outline of each program of the listing.
    fn count_modules<'a>(&self, outlines: &'a [TestIndex]) -> ModuleCounts<'a> {
        let mut counts = ModuleCounts::new();
        for (index, outline) in outlines.iter().enumerate() {
            let has_tests = self.tests.iter().any(|test| test.program == Some(index));
            if has_tests {
                for file in suite_files(outline) {
                    *counts.entry(file).or_default() += 1;
                }
            }
        }
        counts
    }

    /// Removes the test program at `index` of the listing. If it is an integration test, its target
    /// is removed too.
    fn remove_program(&mut self, index: usize) {
        // An empty entry takes its place, because tests refer to programs by index.
        let listed = mem::take(&mut self.listing.programs[index]);

        // The secret and the public tests of one target are two programs.
        if self.tests_of_target(&listed).next().is_some() {
            return;
        }
        self.targets
            .retain(|target| target.kind != TargetKind::Test || !is_built_from(&listed, target));
    }

    /// Cuts unneeded test functions and modules out of the test program at `index` of the listing,
    /// and updates the program's list of tests. `cut` holds the program's outline, and says which
    /// graded tests are kept and which are removed.
    fn shorten_program(&mut self, index: usize, cut: &Cut<'_>) {
        let mut declarations = Vec::from_iter(&cut.outline.declarations);
        declarations.retain(|declaration| cut.removes(declaration, &self.listing.programs[index]));

        // Remove the code from each source, which is a file or a unit-test item that was copied out
        // of the reference.
        for (source_index, source) in cut.outline.sources.iter().enumerate() {
            let mut in_source = declarations.clone();
            in_source.retain(|declaration| declaration.source == source_index);
            if !in_source.is_empty() {
                self.cut_out(index, source, &in_source);
            }
        }

        // Drop the unit-test items of which only empty lines remain.
        let listed = &mut self.listing.programs[index];
        let unit_items = &mut listed.unit_tests.items;
        unit_items.retain(|item| !item.text.trim().is_empty());

        // List only the tests that the program still has. Doctests have no declarations, since
        // their program is generated from the list of examples.
        let is_doctest_program = listed.kind == TargetKind::Doc;

        // Any other test remains unless it is, or lies inside, a removed declaration.
        let remains = |test: &String| {
            if is_doctest_program {
                return cut.kept.contains(test);
            }
            !declarations.iter().any(|it| is_below(test, &it.path))
        };
        listed.tests.retain(remains);
        listed.ignored.retain(remains);
        listed.examples.retain(|example| remains(&example.test));
        listed.is_partial |= !cut.removed.is_empty();
    }

    /// Replaces `declarations`, which are functions and modules, with empty lines in `source`, a
    /// piece of code of the test program at `index`.
    fn cut_out(&mut self, index: usize, source: &Source, declarations: &[&Declaration]) {
        let file = &source.file;
        let unit_tests = &mut self.listing.programs[index].unit_tests;
        match source.store {
            Store::UnitItem(item_index) => {
                let item = &mut unit_tests.items[item_index];
                item.text = without(&item.text, declarations);
            }
            Store::UnitModule => {
                let text = without(&unit_tests.modules[file], declarations);
                unit_tests.modules.insert(file.clone(), text);
            }
            Store::File => {
                let text = without(&String::from_utf8_lossy(&self.files[file]), declarations);
                self.files.insert(file.clone(), text.into_bytes());
                self.cut.insert(file.clone());
            }
        }
    }

    /// Removes each source file that some test program used as a module before tests were removed,
    /// and that no program uses now. `before` has the earlier outlines of the programs.
    fn remove_unused_files(&mut self, before: &[TestIndex]) {
        let mut unused: BTreeSet<&str> = before.iter().flat_map(suite_files).collect();
        for index in 0..self.listing.programs.len() {
            let outline = TestIndex::read(self, &self.listing.programs[index]);
            for file in suite_files(&outline) {
                unused.remove(file);
            }
            remove_unused_unit_files(&mut self.listing.programs[index], &outline);
        }

        for file in unused {
            self.files.remove(file);
            self.cut.insert(file.to_owned());
        }
    }
}

/// The removal of some tests from one test program.
struct Cut<'a> {
    /// The program's modules and functions before the removal.
    outline: &'a TestIndex,
    /// The paths of the program's graded tests that remain.
    kept: Vec<String>,
    /// The paths of the program's graded tests that are removed.
    removed: Vec<String>,
    module_counts: &'a ModuleCounts<'a>,
}

impl Cut<'_> {
    /// Returns whether the function or module `declaration` is cut out of the program `listed`.
    fn removes(&self, declaration: &Declaration, listed: &Listed) -> bool {
        let holds_any = |tests: &[String]| tests.iter().any(|it| is_below(it, &declaration.path));

        // An edit of a file that two modules share would change both modules.
        let source = &self.outline.sources[declaration.source];
        let is_shared = source.store == Store::File && self.module_counts[source.file.as_str()] > 1;
        if is_shared || declaration.has_exports || holds_any(&self.kept) {
            return false;
        }

        // A test that is not graded, such as an ignored test, is removed only with its whole
        // module.
        if declaration.is_module {
            holds_any(&listed.tests)
        } else {
            holds_any(&self.removed)
        }
    }
}

/// Returns whether the test program `listed` is built from `target`.
fn is_built_from(listed: &Listed, target: &super::Target) -> bool {
    listed.kind == target.kind && listed.target == target.name
}

/// Returns the path of each of the `tests` that belongs to the test program with the index
/// `program`.
fn names_in(tests: &[Test], program: usize) -> Vec<String> {
    let own = tests.iter().filter(|test| test.program == Some(program));
    own.map(|test| test.name.clone()).collect()
}

/// Returns the paths of the source files of a test program that are stored in [`Suite::files`]. The
/// code of unit tests is stored in the listing instead.
fn suite_files(outline: &TestIndex) -> impl Iterator<Item = &str> {
    let sources = outline.sources.iter();
    sources
        .filter(|source| source.store == Store::File)
        .map(|source| source.file.as_str())
}

/// Returns `text` with empty lines in place of the `declarations`.
fn without(text: &str, declarations: &[&Declaration]) -> String {
    let mut patches: Vec<Patch> = Vec::new();
    for Declaration { bytes, .. } in declarations {
        patches.push((bytes.clone(), instead(&text[bytes.clone()], "", "")));
    }
    patch(text, patches)
}

/// Removes from the program `listed` the files of unit tests that are no longer in its `outline`.
/// Also removes the data files that only the removed code included.
fn remove_unused_unit_files(listed: &mut Listed, outline: &TestIndex) {
    let units = &mut listed.unit_tests;
    units.modules.retain(|file, _| {
        let mut sources = outline.sources.iter();
        sources.any(|source| source.store == Store::UnitModule && source.file == *file)
    });

    // Keep an included file as long as any remaining code mentions its name.
    let mut code = Vec::from_iter(units.modules.values());
    code.extend(units.items.iter().map(|item| &item.text));
    units.included.retain(|path, _| {
        let name = path.rsplit('/').next().unwrap_or(path);
        code.iter().any(|text| text.contains(name))
    });
}
