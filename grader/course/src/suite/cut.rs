//! Removes tests from a suite together with their code, which is then neither compiled nor published.

use std::collections::{BTreeMap, BTreeSet};
use std::mem;

use super::outline::{Declaration, Outline, Store, is_below};
use super::{Suite, Test};
use crate::listing::{Listed, TargetKind};
use crate::source_edit::{Patch, instead, patch};
use moulinette_model::ids::CheckId;

#[cfg(test)]
mod tests;

impl Suite {
    /// Removes the `dropped` tests, and the programs and modules that have no others.
    ///
    /// Line numbers are preserved. Code stays if other tests may need it: a module with public
    /// items, a file that several programs have, and a macro call.
    pub(crate) fn cut_tests(&mut self, dropped: &[CheckId]) {
        let programs = &self.listing.programs;
        let outlines: Vec<Outline> = programs.iter().map(|it| Outline::read(self, it)).collect();
        let removed: Vec<Test> = self
            .tests
            .extract_if(.., |test| dropped.contains(&test.id))
            .collect();

        // An edit of a file that two modules share would change both.
        let mut uses = BTreeMap::<&str, usize>::new();
        for (index, outline) in outlines.iter().enumerate() {
            if !names_in(&self.tests, index).is_empty() {
                for file in files(outline) {
                    *uses.entry(file).or_default() += 1;
                }
            }
        }

        for (index, outline) in outlines.iter().enumerate() {
            let cut = Cut {
                outline,
                kept: names_in(&self.tests, index),
                removed: names_in(&removed, index),
                uses: &uses,
            };
            if cut.kept.is_empty() {
                self.remove_program(index);
            } else {
                self.shorten_program(index, &cut);
            }
        }
        self.remove_unused_files(&outlines);

        let programs = &self.listing.programs;
        self.skipped.retain(|test| {
            let listed = test.program.map(|index| &programs[index].tests);
            listed.is_some_and(|tests| tests.contains(&test.name))
        });
    }

    fn remove_program(&mut self, index: usize) {
        // An entry without a target takes its place, because tests refer to programs by index.
        let listed = mem::take(&mut self.listing.programs[index]);
        self.targets
            .retain(|target| target.kind != TargetKind::Test || !is_built_from(&listed, target));
    }

    /// Cuts the declarations that hold only other tests out of the sources of a program.
    fn shorten_program(&mut self, index: usize, cut: &Cut<'_>) {
        let listed = &mut self.listing.programs[index];
        let mut declarations = Vec::from_iter(&cut.outline.declarations);
        declarations.retain(|declaration| cut.removes(declaration, listed));

        for (number, source) in cut.outline.sources.iter().enumerate() {
            let mut own = declarations.clone();
            own.retain(|declaration| declaration.source == number);
            if own.is_empty() {
                continue;
            }

            let units = &mut listed.unit_tests;
            match source.store {
                Store::UnitItem(at) => units.items[at].text = without(&units.items[at].text, &own),
                Store::UnitModule => {
                    let text = without(&units.modules[&source.file], &own);
                    units.modules.insert(source.file.clone(), text);
                }
                Store::File => {
                    let text = without(&String::from_utf8_lossy(&self.files[&source.file]), &own);
                    self.files.insert(source.file.clone(), text.into_bytes());
                    self.cut.insert(source.file.clone());
                }
            }
        }
        let units = &mut listed.unit_tests;
        units.items.retain(|item| !item.text.trim().is_empty());

        let is_doc = listed.kind == TargetKind::Doc;
        let remains = |test: &String| {
            if is_doc {
                return cut.kept.contains(test);
            }
            !declarations.iter().any(|it| is_below(test, &it.path))
        };
        listed.tests.retain(remains);
        listed.ignored.retain(remains);
        listed.examples.retain(|example| remains(&example.test));
        listed.is_partial |= !cut.removed.is_empty();
    }

    /// Removes the files that the programs had `before`, and that none of them leads to now.
    fn remove_unused_files(&mut self, before: &[Outline]) {
        let mut unused: BTreeSet<&str> = before.iter().flat_map(files).collect();
        for index in 0..self.listing.programs.len() {
            let outline = Outline::read(self, &self.listing.programs[index]);
            for file in files(&outline) {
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

/// The tests that leave one program.
struct Cut<'a> {
    outline: &'a Outline,
    /// The paths of the graded tests that stay.
    kept: Vec<String>,
    /// The paths of the graded tests that go.
    removed: Vec<String>,
    /// The number of modules in all remaining programs that each file is.
    uses: &'a BTreeMap<&'a str, usize>,
}

impl Cut<'_> {
    /// Returns whether `declaration`, of the program `listed`, is cut out.
    fn removes(&self, declaration: &Declaration, listed: &Listed) -> bool {
        let holds_any = |tests: &[String]| tests.iter().any(|it| is_below(it, &declaration.path));
        let source = &self.outline.sources[declaration.source];
        let is_shared = source.store == Store::File && self.uses[source.file.as_str()] > 1;
        if is_shared || declaration.has_exports || holds_any(&self.kept) {
            return false;
        }

        // A test that is not graded, such as an ignored one, goes only with its module.
        if declaration.is_module {
            holds_any(&listed.tests)
        } else {
            holds_any(&self.removed)
        }
    }
}

fn is_built_from(listed: &Listed, target: &super::Target) -> bool {
    listed.kind == target.kind && listed.target == target.name
}

/// Returns the paths of those `tests` that are in the program with this index.
fn names_in(tests: &[Test], program: usize) -> Vec<String> {
    let own = tests.iter().filter(|test| test.program == Some(program));
    own.map(|test| test.name.clone()).collect()
}

/// Returns the modules of a program that are among [`Suite::files`].
fn files(outline: &Outline) -> impl Iterator<Item = &str> {
    let sources = outline.sources.iter();
    sources
        .filter(|source| source.store == Store::File)
        .map(|source| source.file.as_str())
}

/// Returns `text` with only the line breaks of its `declarations`.
fn without(text: &str, declarations: &[&Declaration]) -> String {
    let mut patches: Vec<Patch> = Vec::new();
    for Declaration { bytes, .. } in declarations {
        patches.push((bytes.clone(), instead(&text[bytes.clone()], "", "")));
    }
    patch(text, patches)
}

/// Removes the modules of unit tests that `outline` lacks, and the files that only they included.
fn remove_unused_unit_files(listed: &mut Listed, outline: &Outline) {
    let units = &mut listed.unit_tests;
    units.modules.retain(|file, _| {
        let mut sources = outline.sources.iter();
        sources.any(|source| source.store == Store::UnitModule && source.file == *file)
    });

    let mut code = Vec::from_iter(units.modules.values());
    code.extend(units.items.iter().map(|item| &item.text));
    units.included.retain(|path, _| {
        let name = path.rsplit('/').next().unwrap_or(path);
        code.iter().any(|text| text.contains(name))
    });
}
