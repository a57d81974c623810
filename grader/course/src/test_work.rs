//! Separates the student's work from the tests in the files of integration tests. See "Work in
//! test files" in `docs/publishing.md`.
//!
//! Some courses have students write their code in `tests/NAME.rs`, above the tests. Such a file is
//! a *work file*. It is recognised by comparing the reference's file with the starter's:
//!
//! 1. [`items`] lists the items of a test program, and notes which items the starter has too.
//! 2. [`owners`] decides whether each item belongs to the course or to the student.
//! 3. [`tests_only`] writes the course's items of a work file, with a [`PLACEHOLDER`] for the rest.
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

mod added_modules;
mod entry;
mod import_owners;
mod imports;
mod items;
mod owners;
mod starter_file;
mod test_macros;
#[cfg(test)]
mod tests;
mod tests_only;
mod tokens;
mod usage;
mod uses;

use entry::{Entry, Kind, Owner};
use test_macros::TestMacros;

/// The macro call that marks where the student's code goes in a module of a work file.
pub const PLACEHOLDER: &str = "students_code!();";

/// The contents of a crate's files, by path in the crate.
pub type CrateFiles<'a> = BTreeMap<&'a str, &'a [u8]>;

/// The student's work in the integration tests of one reference. Paths are relative to the crate.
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
    /// The module files of all test programs.
    modules: BTreeSet<String>,
}

/// A module file of an integration test in which students write code.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WorkFile {
    /// The course's items on their original lines, with a [`PLACEHOLDER`] in each module that has
    /// the student's code. `None` if only the solution's code declares this file as a module.
    pub tests: Option<String>,
    /// The solution's code: the items that belong to the student.
    pub code: String,
    /// The items that the solution adds or changes, such as `fn double` or `impl Shape for Circle`.
    pub items: Vec<String>,
}

impl TestWork {
    /// Compares the integration tests of the `reference` with those of the `starter`. `roots` are
    /// the root files of the test programs.
    ///
    /// A file for which `is_published` returns `true` is never a work file.
    pub fn find(
        roots: &[&str],
        reference: &CrateFiles<'_>,
        starter: &CrateFiles<'_>,
        is_published: &dyn Fn(&str) -> bool,
    ) -> Self {
        let mut work = Self::default();

        // Most starters have no code beside the tests that differs from the reference's.
        let is_changed_code = |(path, bytes): (&&str, &&[u8])| {
            let is_test_code = path.ends_with(".rs") && !path.starts_with("src/");
            is_test_code && reference.get(path).is_some_and(|other| other != bytes)
        };
        let has_new_module = |(path, bytes): (&&str, &&[u8])| {
            roots.contains(path) && String::from_utf8_lossy(bytes).contains("mod ")
        };
        if !starter
            .iter()
            .any(|file| is_changed_code(file) || has_new_module(file))
        {
            return work;
        }

        let macros = TestMacros::read(reference);
        let mut programs = Vec::new();
        let mut needed_files = BTreeSet::new();
        for root in roots {
            let program = items::read(root, reference, starter, is_published, &macros);
            needed_files.extend(added_modules::find_needed(&program.entries));
            work.modules.extend(program.files.iter().cloned());
            programs.push((root, program));
        }

        let files = added_modules::Files {
            needed: &needed_files,
            is_published,
        };
        for (_, program) in &mut programs {
            owners::assign(&mut program.entries, &files);
        }

        let entries: Vec<&Entry> = programs
            .iter()
            .flat_map(|(_, program)| &program.entries)
            .collect();
        for entry in entries.iter().filter(|entry| entry.owner == Owner::Task) {
            if !work.files.contains_key(&entry.file) {
                let is_root = roots.contains(&entry.file.as_str());
                let file = WorkFile::new(&entry.file, is_root, &entries, reference);
                work.files.insert(entry.file.clone(), file);
            }
        }

        for (root, program) in &programs {
            if program.files.iter().any(|it| work.files.contains_key(it)) {
                let files = program.files.clone();
                work.programs.insert((**root).to_owned(), files);
            }
        }

        work.namesakes = find_namesakes(&entries);
        work.namesakes
            .retain(|path, _| !work.files.contains_key(path) && !is_published(path));

        work.included = find_included(&entries, reference, starter);
        work.included.retain(|path| !is_published(path));
        work
    }

    /// Returns whether the file at `path` is a work file, or is included only by the work.
    pub fn contains(&self, path: &str) -> bool {
        self.files.contains_key(path) || self.included.contains(path)
    }

    /// Returns whether a file that differs between the starter and the reference is test code: a
    /// module of a test program, or other Rust code that has tests. `bytes` are the reference's.
    pub fn is_test_code(&self, path: &str, bytes: &[u8]) -> bool {
        let has_tests = || {
            let code = String::from_utf8_lossy(bytes).parse().unwrap_or_default();
            tokens::has_test_attribute(code)
        };
        path.ends_with(".rs") && (self.modules.contains(path) || has_tests())
    }
}

impl WorkFile {
    /// Divides the reference's file at `path`. `entries` are the items of all test programs, and
    /// `is_root` says whether the file is the root of one.
    fn new(path: &str, is_root: bool, entries: &[&Entry], reference: &CrateFiles<'_>) -> Self {
        let text = tokens::to_text(reference[path]);

        // Several programs may share the file. An item is the course's if any program needs it for
        // its tests, unless it is work in another.
        let mut by_start: BTreeMap<usize, &Entry> = BTreeMap::new();
        for &entry in entries.iter().filter(|entry| entry.file == path) {
            let known = by_start.entry(entry.bytes.start).or_insert(entry);
            if entry.owner > known.owner {
                *known = entry;
            }
        }
        let own_entries: Vec<&Entry> = by_start.into_values().collect();

        let mut code = String::new();
        let mut items = Vec::new();
        for entry in &own_entries {
            // Another entry has the text of a method, and of the items of a module.
            let is_repeated = matches!(
                entry.kind,
                Kind::InlineModule { .. } | Kind::AssertingMethod
            );
            if entry.owner != Owner::Course && !is_repeated {
                code += &text[entry.bytes.clone()];
                code += "\n";
            }
            if entry.owner == Owner::Task && !items.contains(&entry.label) {
                items.push(entry.label.clone());
            }
        }

        let is_declared = entries.iter().any(|entry| {
            let declares_file = matches!(&entry.kind, Kind::FileModule { file } if file == path);
            declares_file && entry.owner == Owner::Course
        });
        Self {
            tests: (is_root || is_declared).then(|| tests_only::write(&text, &own_entries)),
            code,
            items,
        }
    }
}

/// Returns each file in which the course defines a function with the name of a task, outside test
/// modules, with that name.
fn find_namesakes(entries: &[&Entry]) -> BTreeMap<String, String> {
    let mut functions = entries.to_vec();
    functions.retain(|entry| entry.label.starts_with("fn ") && entry.name != "main");

    let tasks = functions.iter().filter(|entry| entry.owner == Owner::Task);
    let task_names: BTreeSet<&String> = tasks.map(|entry| &entry.name).collect();

    let mut namesakes = BTreeMap::new();
    for entry in functions
        .iter()
        .filter(|entry| entry.owner == Owner::Course)
    {
        if task_names.contains(&entry.name) {
            namesakes.insert(entry.file.clone(), entry.name.clone());
        }
    }
    namesakes
}

/// Returns the files of the `reference` that the work among `entries` includes, and that neither
/// the `starter` has nor the course's code names.
fn find_included(
    entries: &[&Entry],
    reference: &CrateFiles<'_>,
    starter: &CrateFiles<'_>,
) -> BTreeSet<String> {
    let mut of_work = BTreeSet::new();
    let mut of_course = BTreeSet::new();
    for entry in entries {
        let paths = entry.strings.iter();
        let paths = paths.map(|string| join(folder_of(&entry.file), string));
        match entry.owner {
            Owner::Task if entry.words.iter().any(|it| it.starts_with("include")) => {
                of_work.extend(paths);
            }
            Owner::Course => of_course.extend(paths),
            Owner::Task | Owner::Student => {}
        }
    }

    let mut included = &of_work - &of_course;
    included.retain(|path| {
        let path = path.as_str();
        reference.contains_key(path) && !starter.contains_key(path) && !path.starts_with("src/")
    });
    included
}
