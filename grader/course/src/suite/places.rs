//! The names by which an assignment can select a test: its files, their folders and its modules.

use std::collections::{BTreeMap, BTreeSet};

use super::outline::{Outline, is_below};
use super::{Suite, Test};
use crate::file_path::folder_of;
use crate::listing::{Listed, TargetKind};
use moulinette_model::ids::CheckId;

/// The graded tests in each file, folder and module, by its path.
pub type Places = BTreeMap<String, BTreeSet<CheckId>>;

impl Suite {
    /// Returns the tests by place. A test is in `src/list/tests.rs`, in `src/list` and in `src`, and
    /// also in `list::tests::pushes`, in `list::tests` and in `list`. The path of an integration
    /// test may start with the name of its program.
    pub fn places(&self) -> Places {
        let mut places = Places::new();
        for (test, listed, files) in self.locate_tests() {
            let mut names = Vec::new();
            for file in &files {
                names.extend(prefixes(file, "/"));
            }

            let path = match listed.kind {
                TargetKind::Doc => test.id.name().trim_start_matches("doc::"),
                _ => &test.name,
            };
            names.extend(prefixes(path, "::"));
            if matches!(listed.kind, TargetKind::Test | TargetKind::Bin) {
                names.extend(prefixes(&format!("{}::{path}", listed.target), "::"));
            }

            for name in names {
                places.entry(name).or_default().insert(test.id.clone());
            }
        }
        places
    }

    /// Returns the places into which the tests divide naturally: the files of integration tests, and
    /// the outermost modules in which the other tests differ.
    pub fn groups(&self) -> BTreeSet<String> {
        let mut groups = BTreeSet::new();
        let mut modules = BTreeSet::new();
        for (test, listed, files) in self.locate_tests() {
            match listed.kind {
                TargetKind::Test => groups.extend(files.into_iter().last()),
                TargetKind::Lib | TargetKind::Bin => {
                    modules.extend(test.name.rsplit_once("::").map(|(module, _)| module));
                }
                TargetKind::Doc => {}
            }
        }

        for module in &modules {
            let is_distinctive = |prefix: &String| !modules.iter().all(|it| is_below(it, prefix));
            groups.extend(prefixes(module, "::").into_iter().find(is_distinctive));
        }
        groups
    }

    /// Returns the folders of `src/` that the tests are about: those that hold them, and `src/NAME`
    /// for the tests in `src/NAME.rs` or `tests/NAME.rs`.
    pub(crate) fn tested_folders(&self) -> BTreeSet<String> {
        let mut folders = BTreeSet::new();
        for (_, _, files) in self.locate_tests() {
            for file in files {
                let stem = file.trim_end_matches(".rs").trim_end_matches("/main");
                if let Some(name) = stem.strip_prefix("tests/") {
                    folders.insert(format!("src/{name}"));
                } else {
                    folders.extend([folder_of(&file).to_owned(), stem.to_owned()]);
                }
            }
        }
        folders
    }

    /// Returns each graded test with its program and its files, the outermost first.
    fn locate_tests(&self) -> Vec<(&Test, &Listed, Vec<String>)> {
        let mut located = Vec::new();
        for (index, listed) in self.listing.programs.iter().enumerate() {
            let outline = Outline::read(self, listed);
            for test in &self.tests {
                if test.program == Some(index) {
                    located.push((test, listed, files_of(&test.name, listed, &outline)));
                }
            }
        }
        located
    }
}

fn files_of(test: &str, listed: &Listed, outline: &Outline) -> Vec<String> {
    if let Some(example) = listed.examples.iter().find(|example| example.test == test) {
        // rustdoc's name starts with the file, as in `src/lib.rs - List::push (line 12)`.
        let file = example.rustdoc_name.split(" - ").next();
        return file.into_iter().map(str::to_owned).collect();
    }

    let files = outline.files_of(test);
    if !files.is_empty() {
        return files.into_iter().map(str::to_owned).collect();
    }

    // The test comes from a macro call outside any test module.
    let calls = listed.unit_tests.items.iter();
    let innermost = calls
        .filter(|item| item.name == "*" && is_below(test, &item.module))
        .max_by_key(|item| item.module.len());
    innermost.into_iter().map(|it| it.file.clone()).collect()
}

/// Returns `a`, `a/b` and `a/b/c` for the path `a/b/c` with the separator `/`.
fn prefixes(path: &str, separator: &str) -> Vec<String> {
    let mut prefixes = Vec::new();
    for (end, _) in path.match_indices(separator) {
        prefixes.push(path[..end].to_owned());
    }
    prefixes.push(path.to_owned());
    prefixes
}
