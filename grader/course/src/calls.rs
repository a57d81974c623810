//! Finds the functions of the solution that each check and each budget calls. Grading uses the
//! calls to tell whether a failed check is about the code that a budget measures.
//!
//! The calls are read from the course's own code, never from a submission. Names are resolved
//! without the compiler: a method counts if the code also names the method's type, or calls a
//! function that returns that type.

use std::collections::{BTreeMap, BTreeSet};

use syn::Item;

use crate::listing::{Listed, TargetKind};
use crate::module_tree::Module;
use crate::suite::Suite;
use crate::{Course, checks};
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::{CheckId, CheckKind};

mod definitions;
mod library;
mod mentions;

use definitions::Definitions;
use library::Library;
use mentions::Mentions;

/// Sets the field `calls` of the `checks` of an exercise with budgets.
///
/// The calls of a hand-written judge cannot be read. The tests alone would give a false picture of
/// such an exercise, so all of its checks stay without calls.
pub(crate) fn add(course: &Course, exercise: &Exercise, suite: &Suite, checks: &mut [CheckInfo]) {
    if exercise.budgets.is_empty() {
        return;
    }

    let reader = Reader {
        course,
        exercise,
        suite,
    };
    let mut mentions = reader.read_hidden_checks();
    let has_hand_written_judge = course.has_judge(&exercise.id) && mentions.is_empty();
    if has_hand_written_judge {
        return;
    }
    mentions.extend(reader.read_budgets());
    mentions.extend(reader.read_tests());

    let library = reader.read_library();
    for check in checks {
        if let Some(mentions) = mentions.get(&check.id) {
            check.calls = library.resolve(mentions);
        }
    }
}

/// Reads the code of one exercise.
struct Reader<'a> {
    course: &'a Course,
    exercise: &'a Exercise,
    suite: &'a Suite,
}

impl Reader<'_> {
    /// Returns the functions of the reference's library.
    fn read_library(&self) -> Library {
        let parse_file = |path: &str| self.parse_crate_file(path);
        let root = Module::root(&self.exercise.entry, &parse_file);
        Library::read(root, &parse_file)
    }

    /// Returns the names that each hidden check of `checks.rs` mentions.
    fn read_hidden_checks(&self) -> BTreeMap<CheckId, Mentions> {
        let items = self.parse_exercise_file("checks.rs").unwrap_or_default();
        let definitions = Definitions::of_items(&items);

        let mut mentions = BTreeMap::new();
        for (name, code) in checks::step_code(self.course, &self.exercise.id) {
            let id = CheckId::new(CheckKind::Hidden, name);
            mentions.insert(id, definitions.follow("", code));
        }
        mentions
    }

    /// Returns the names that each budget mentions, in its set-up or in its measured code.
    fn read_budgets(&self) -> BTreeMap<CheckId, Mentions> {
        let read =
            |file| Definitions::of_items(&self.parse_exercise_file(file).unwrap_or_default());
        let is_declared_in_checks = checks::has_budgets(self.course, &self.exercise.id);
        let definitions = read(if is_declared_in_checks {
            "checks.rs"
        } else {
            "workload.rs"
        });

        let mut mentions = BTreeMap::new();
        for budget in &self.exercise.budgets {
            let function = if is_declared_in_checks {
                &budget.id
            } else {
                &budget.workload
            };
            let id = CheckId::new(CheckKind::Budget, &budget.id);
            mentions.insert(id, definitions.follow_function(function));
        }
        mentions
    }

    /// Returns the names that each test mentions. A doctest mentions the item that it documents.
    fn read_tests(&self) -> BTreeMap<CheckId, Mentions> {
        let mut mentions = BTreeMap::new();
        for (index, listed) in self.suite.listing.programs.iter().enumerate() {
            let definitions = self.read_test_code(listed);
            for test in &self.suite.tests {
                if test.program != Some(index) {
                    continue;
                }

                let mentioned = match listed.kind {
                    TargetKind::Doc => Mentions::of_path(test.id.name()),
                    _ => definitions.follow_function(&test.name),
                };
                mentions.insert(test.id.clone(), mentioned);
            }
        }
        mentions
    }

    /// Returns the tests of one test program, and their helpers.
    fn read_test_code(&self, listed: &Listed) -> Definitions {
        let parse_file = |path: &str| self.parse_crate_file(path);
        let target = self.suite.target(listed);
        let root = target.and_then(|target| Module::root(&target.path, &parse_file));

        let is_all_test_code = listed.kind == TargetKind::Test;
        let tests = BTreeSet::from_iter(listed.tests.iter().cloned());
        Definitions::of_tests(root, &parse_file, is_all_test_code, tests)
    }

    /// Parses a file of the reference, or of its tests. Returns `None` if the file is missing or
    /// invalid.
    fn parse_crate_file(&self, path: &str) -> Option<Vec<Item>> {
        let in_reference = format!("reference/{}/{path}", self.exercise.id);
        let bytes = match self.suite.files.get(path) {
            Some(bytes) => bytes,
            None => self.course.bytes(&in_reference)?,
        };
        let file = syn::parse_file(&String::from_utf8_lossy(bytes));
        Some(file.ok()?.items)
    }

    fn parse_exercise_file(&self, name: &str) -> Option<Vec<Item>> {
        let path = format!("exercises/{}/{name}", self.exercise.id);
        let text = self.course.text(&path)?;
        Some(syn::parse_file(&text).ok()?.items)
    }
}

#[cfg(test)]
mod tests;
