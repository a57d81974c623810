//! Decides whose code each item beside the tests is. See "The owner of an item" in
//! `docs/publishing.md`.
//!
//! 1. `comparison` gives the tests to the course, and the items that the solution changes to the
//!    student.
//! 2. `owners` gives every other item to those who use it.
//! 3. `tests_only` writes the course's part of each file.
//!
//! A file of an integration test in which students write code is a *work file*. Its course's part
//! has a [`PLACEHOLDER`] for that code:
//!
//! ```text
//! fn double(n: u8) -> u8 { 2 * n }
//!                                               =>
//! #[test] fn doubles() { .. }                         students_code!(); #[test] fn doubles() { .. }
//! ```
//!
//! Only the text on the right is published, and compiled with submissions.

use std::collections::{BTreeMap, BTreeSet};

use crate::file_path::{folder_of, join};
use crate::rust::cfg::{Cfg, has_test_attribute};
use crate::rust::item_path;
use crate::rust::tokens::with_lexer;

mod comparison;
mod entry;
mod mentions;
mod owners;
#[cfg(test)]
mod tests;
mod tests_only;

use comparison::{Comparison, classify_macros};
use entry::{Entry, Owner, ancestors};

/// The macro call that marks where the student's code goes in a module of a work file.
pub const PLACEHOLDER: &str = "students_code!();";

/// The contents of a crate's files, by path in the crate.
pub type CrateFiles<'a> = BTreeMap<&'a str, &'a [u8]>;

/// The texts of a crate's Rust files, by path in the crate.
type Texts = BTreeMap<String, String>;

/// The root files of the targets whose tests are graded.
#[derive(Debug, Default)]
pub struct Roots {
    /// The root files of the library and the programs.
    pub units: Vec<String>,
    /// The root files of the integration tests.
    pub tests: Vec<String>,
}

/// The student's work in the test code of one reference. Paths are relative to the crate.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TestWork {
    /// The work files, by path.
    pub files: BTreeMap<String, WorkFile>,
    /// The files that the starter lacks and that only the work includes, as with `include_str!`.
    pub included: BTreeSet<String>,
    /// The root file and the module files of each test program that has a work file, by the path of
    /// the root file.
    pub programs: BTreeMap<String, BTreeSet<String>>,
    /// The other files of test programs that define a function with the name of a function of the
    /// work, each with that name. Such a file may hold a second answer.
    pub namesakes: BTreeMap<String, String>,
    /// The helpers of unit tests that students write, by file.
    pub helpers: BTreeMap<String, WorkFile>,
    /// The text of each file that has such helpers or other private test code, without that code.
    /// The course's methods are moved out of ordinary `impl` blocks.
    pub without_helpers: BTreeMap<String, String>,
    /// The [shared](super::extracted::UnitTests::shared) modules of each target, by its root file.
    pub shared: BTreeMap<String, BTreeSet<String>>,
    /// The module files of all test programs.
    modules: BTreeSet<String>,
}

/// A file in whose test code students write.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WorkFile {
    /// The course's items on their original lines, with a [`PLACEHOLDER`] in each module that has
    /// the student's code. `None` if only the solution's code declares this file as a module, and
    /// for a file with unit tests.
    pub tests: Option<String>,
    /// The solution's code: the items that belong to the student.
    pub code: String,
    /// The items that the solution adds or changes, such as `fn double` or `impl Shape for Circle`.
    pub items: Vec<String>,
}

impl TestWork {
    /// Compares the test code of the `reference` with that of the `starter`, under the conditions
    /// `cfg`. A file for which `is_published` returns `true` is never a work file.
    pub fn find(
        roots: &Roots,
        reference: &CrateFiles<'_>,
        starter: &CrateFiles<'_>,
        cfg: &Cfg,
        is_published: &(dyn Fn(&str) -> bool + Sync),
    ) -> Self {
        // Most starters have no test files that could differ from the reference's.
        let is_test_file =
            |path: &&str| path.ends_with(".rs") && !path.starts_with("src/") && !is_published(path);
        let has_test_files = starter.keys().any(is_test_file);
        if !has_test_files && roots.units.is_empty() {
            return Self::default();
        }

        with_lexer(|| {
            let solved = rust_texts(reference);
            let comparison = Comparison {
                macros: classify_macros(&solved),
                reference: solved,
                starter: rust_texts(starter),
                cfg,
                is_published,
            };

            let mut work = Self::default();
            work.add_helpers(&roots.units, &comparison);
            if has_test_files {
                work.add_work_files(&roots.tests, &comparison);
            }

            work.included.retain(|path| {
                let is_new = reference.contains_key(&**path) && !starter.contains_key(&**path);
                is_new && !path.starts_with("src/") && !is_published(path)
            });
            work
        })
    }

    /// Records the student's test code in the library and the programs with these `roots`.
    fn add_helpers(&mut self, roots: &[String], comparison: &Comparison<'_>) {
        let targets = divide(roots, comparison, false);
        let is_helper = |entry: &Entry| entry.is_test_code && entry.owner == Owner::Task;
        for (root, entries) in roots.iter().zip(&targets) {
            for index in (0..entries.len()).filter(|it| is_helper(&entries[*it])) {
                let shared = self.shared.entry(root.clone()).or_default();
                shared.insert(String::new());

                // Students cannot write in a test module that the starter lacks.
                for outer in ancestors(entries, index).into_iter().map(|it| &entries[it]) {
                    if outer.item.keyword == "mod" && !(outer.is_changed && outer.is_test_code) {
                        shared.insert(item_path::join(&outer.module, &outer.item.name));
                    }
                }
            }
        }

        for (path, mut entries) in group_by_file(&targets) {
            let text = &comparison.reference[path];
            let separated = tests_only::separate_helpers(text, &entries);
            if separated != *text {
                self.without_helpers.insert(path.clone(), separated);
            }

            entries.retain(|entry| entry.is_test_code);
            if entries.iter().any(|entry| is_helper(entry)) {
                self.helpers
                    .insert(path.clone(), WorkFile::new(text, &entries));
            }
        }
    }

    /// Records the student's code in the integration tests with these `roots`.
    fn add_work_files(&mut self, roots: &[String], comparison: &Comparison<'_>) {
        let mut roots = roots.to_vec();
        roots.retain(|root| !root.starts_with("src/"));
        let targets = divide(&roots, comparison, true);

        // The files that the course's code compiles as modules.
        let mut declared = BTreeSet::from_iter(&roots);
        for entries in &targets {
            let is_declared = |it: &&Entry| {
                it.parent
                    .is_some_and(|outer| entries[outer].owner == Owner::Course)
            };
            declared.extend(entries.iter().filter(is_declared).map(|it| &it.file));
        }

        for (path, entries) in group_by_file(&targets) {
            self.modules.insert(path.clone());
            let is_declared = declared.contains(path);
            let is_in_starter = comparison.in_starter(path).is_some();
            let has_work = entries.iter().any(|entry| entry.owner == Owner::Task);
            let has_private_code = is_in_starter && entries.iter().any(|it| it.is_private());
            if !is_declared || has_work || has_private_code {
                let text = &comparison.reference[path];
                let mut file = WorkFile::new(text, &entries);
                file.tests = is_declared.then(|| tests_only::write(text, &entries));
                self.files.insert(path.clone(), file);
            }
        }

        for (root, entries) in roots.iter().zip(&targets) {
            let files = BTreeSet::from_iter(entries.iter().map(|entry| entry.file.clone()));
            if files.iter().any(|file| self.files.contains_key(file)) {
                self.programs.insert(root.clone(), files);
            }
        }

        let entries = Vec::from_iter(targets.iter().flatten());
        self.included = find_included(&entries);
        self.namesakes = find_namesakes(&entries);
        self.namesakes
            .retain(|path, _| !self.files.contains_key(path) && !(comparison.is_published)(path));
    }

    /// Returns whether the file at `path` is a work file, or is included only by the work.
    pub fn contains(&self, path: &str) -> bool {
        self.files.contains_key(path) || self.included.contains(path)
    }

    /// Returns whether a file that differs between the starter and the reference is test code: a
    /// module of a test program, or other Rust code that has tests. `bytes` are the reference's.
    pub fn is_test_code(&self, path: &str, bytes: &[u8]) -> bool {
        let has_tests = || has_test_attribute(&String::from_utf8_lossy(bytes));
        path.ends_with(".rs") && (self.modules.contains(path) || has_tests())
    }
}

impl WorkFile {
    /// Collects the student's items among the `entries` of the reference's file `text`.
    fn new(text: &str, entries: &[&Entry]) -> Self {
        let mut code = String::new();
        let mut items = Vec::new();
        let mut copied = 0;
        for entry in entries.iter().filter(|entry| entry.owner != Owner::Course) {
            let bytes = entry.item.bytes.clone();
            if bytes.start >= copied {
                copied = bytes.end;
                code += &format!("\n{}\n", &text[bytes]);
            }

            if entry.is_private() && !items.contains(&entry.label) {
                items.push(entry.label.clone());
            }
        }
        Self {
            tests: None,
            code,
            items,
        }
    }
}

/// Returns the Rust files among `files`, with `\n` line endings and no byte order mark.
pub(super) fn rust_texts(files: &CrateFiles<'_>) -> Texts {
    let mut texts = Texts::new();
    for (&path, bytes) in files.iter().filter(|(path, _)| path.ends_with(".rs")) {
        let text = String::from_utf8_lossy(bytes).replace("\r\n", "\n");
        texts.insert(
            path.to_owned(),
            text.trim_start_matches('\u{feff}').to_owned(),
        );
    }
    texts
}

/// Returns the entries of each of the targets with these `roots`, with their owners.
fn divide(roots: &[String], comparison: &Comparison<'_>, are_tests: bool) -> Vec<Vec<Entry>> {
    let has_work = |file: &str| are_tests && comparison.in_starter(file).is_some();
    let mut targets = Vec::new();
    for root in roots {
        let mut entries = comparison.compare(root, are_tests);
        owners::assign_definitions(&mut entries, has_work);
        targets.push(entries);
    }

    agree_on_owners(&mut targets);
    for entries in &mut targets {
        owners::assign_containers(entries);
        owners::assign_imports(entries, has_work);
    }
    agree_on_owners(&mut targets);
    targets
}

/// Gives an item the same owner in all the `targets` that share its file.
fn agree_on_owners(targets: &mut [Vec<Entry>]) {
    let mut owners = BTreeMap::new();
    for entry in targets.iter().flatten() {
        let owner = owners.entry(entry.place()).or_insert(entry.owner);
        *owner = entry.owner.max(*owner);
    }
    for entry in targets.iter_mut().flatten() {
        entry.owner = owners[&entry.place()];
    }
}

/// Returns the entries of each file of the `targets`, in source order and without repetitions.
fn group_by_file(targets: &[Vec<Entry>]) -> BTreeMap<&String, Vec<&Entry>> {
    let distinct = BTreeMap::from_iter(targets.iter().flatten().map(|it| (it.place(), it)));

    let mut files: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for entry in distinct.into_values() {
        files.entry(&entry.file).or_default().push(entry);
    }
    files
}

/// Returns each file in which the course defines a function with the name of a task, outside test
/// modules, with that name.
fn find_namesakes(entries: &[&Entry]) -> BTreeMap<String, String> {
    let mut functions = entries.to_vec();
    functions.retain(|it| it.item.keyword == "fn" && it.item.name != "main");
    functions.retain(|it| !it.is_test_code && !it.is_member && !it.item.is_test_function);

    let tasks = functions.iter().filter(|entry| entry.owner == Owner::Task);
    let task_names: BTreeSet<&String> = tasks.map(|entry| &entry.item.name).collect();

    let mut namesakes = BTreeMap::new();
    for entry in functions
        .iter()
        .filter(|entry| entry.owner == Owner::Course)
    {
        if task_names.contains(&entry.item.name) {
            namesakes.insert(entry.file.clone(), entry.item.name.clone());
        }
    }
    namesakes
}

/// Returns the files that the work among `entries` includes, and that the course's code does not
/// name.
fn find_included(entries: &[&Entry]) -> BTreeSet<String> {
    let mut of_work = BTreeSet::new();
    let mut of_course = BTreeSet::new();
    for entry in entries {
        let paths = entry.mentions.strings.iter();
        let paths = paths.map(|string| join(folder_of(&entry.file), string));
        match entry.owner {
            Owner::Task
                if entry
                    .mentions
                    .macros
                    .iter()
                    .any(|it| it.starts_with("include")) =>
            {
                of_work.extend(paths);
            }
            Owner::Course => of_course.extend(paths),
            Owner::Task | Owner::Student => {}
        }
    }

    &of_work - &of_course
}
