//! Finds the *places* of tests: the files, folders and modules by which an assignment selects them.

use std::collections::{BTreeMap, BTreeSet};

use super::listing::{Listed, TargetKind};
use super::test_index::{TestIndex, is_below};
use super::{Suite, Test};
use crate::file_path::folder_of;
use moulinette_model::ids::CheckId;

/// The IDs of the graded tests in each file, folder and module, by the path of that place.
pub type Places = BTreeMap<String, BTreeSet<CheckId>>;

/// A graded test, with its location in the reference.
struct LocatedTest<'a> {
    test: &'a Test,
    /// The test program that has the test.
    listed: &'a Listed,
    /// The file that holds the test, preceded by the files of the test modules around it.
    files: Vec<String>,
}

impl Suite {
    /// Returns the IDs of the graded tests in each *place*: a file, folder or Rust path by which an
    /// assignment can select tests.
    ///
    /// A test belongs to several places. The test `list::tests::pushes` in the file
    /// `src/list/tests.rs` belongs to that file, to the folders `src/list` and `src`, to its own
    /// path, and to the modules `list::tests` and `list`. The module path of a test outside the
    /// library may also start with the name of its program.
    pub fn places(&self) -> Places {
        let mut places = Places::new();
        for LocatedTest {
            test,
            listed,
            files,
        } in self.locate_tests()
        {
            // The files of the test, and all folders above them.
            let mut names = Vec::new();
            for file in &files {
                names.extend(prefixes(file, "/"));
            }

            // The path of the test, and all modules above it.
            // The check of a doctest is named after the documented item, as in
            // `doc::List::push::1`.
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

    /// Returns the folders of `src/` whose code the graded tests are probably about.
    ///
    /// For tests in `tests/NAME.rs`, that is `src/NAME`. For tests in `src/PATH.rs`, that is
    /// `src/PATH` and the folder that holds the file. The folders need not exist.
    pub(crate) fn tested_folders(&self) -> BTreeSet<String> {
        let mut folders = BTreeSet::new();
        for LocatedTest { files, .. } in self.locate_tests() {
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

    /// Returns each graded test with its program and its files. Cases have no program, and are left
    /// out.
    fn locate_tests(&self) -> Vec<LocatedTest<'_>> {
        let mut located = Vec::new();
        for (index, listed) in self.listing.programs.iter().enumerate() {
            let outline = TestIndex::read(self, listed);
            for test in &self.tests {
                if test.program == Some(index) {
                    let files = files_of(&test.name, listed, &outline);
                    located.push(LocatedTest {
                        test,
                        listed,
                        files,
                    });
                }
            }
        }
        located
    }
}

/// Returns the files that contain the test with the path `test`, or that contain one of its
/// enclosing test modules. The outermost file comes first. `listed` is the test's program.
fn files_of(test: &str, listed: &Listed, outline: &TestIndex) -> Vec<String> {
    if let Some(example) = listed.examples.iter().find(|example| example.test == test) {
        // rustdoc's name starts with the file, as in `src/lib.rs - List::push (line 12)`.
        let file = example.rustdoc_name.split(" - ").next();
        return file.into_iter().map(str::to_owned).collect();
    }

    let files = outline.files_of(test);
    if !files.is_empty() {
        return files.into_iter().map(str::to_owned).collect();
    }

    // The test comes from a macro call outside any test module. Such a call is an item with the
    // name `*`. Choose the call in the innermost module around the test.
    let items = listed.unit_tests.items.iter();
    let innermost = items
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
