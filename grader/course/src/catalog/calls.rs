//! Finds the functions of the solution that each check and each budget calls. Grading uses the
//! calls to tell whether a failed check is about the code that a budget measures.
//!
//! The calls are read from the course's own code, never from a submission. Names are resolved
//! without the compiler: a method counts if the code also names the method's type, or calls a
//! function that returns that type. A function that the starter provides is no student's fault, so
//! it stands for the functions that it calls.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::{Group, TokenStream, TokenTree};

use crate::checks::CheckCode;
use crate::rust::cfg::Cfg;
use crate::rust::modules::{self, Module};
use crate::suite::Suite;
use crate::suite::extracted::Expectation;
use crate::suite::listing::{Listed, TargetKind};
use crate::{Course, checks};
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::{CheckId, CheckKind};

mod definitions;
mod library;
mod mentions;
mod operators;
mod reduced;

use definitions::Definitions;
use library::Library;
use mentions::Mentions;

/// Sets the calls and the reduced checks of the `checks` of an exercise with budgets. The calls of
/// a case and of a hand-written judge stay unknown.
pub(crate) fn add(course: &Course, exercise: &Exercise, suite: &Suite, checks: &mut [CheckInfo]) {
    if exercise.budgets.is_empty() {
        return;
    }

    let reader = Reader {
        course,
        exercise,
        suite,
    };
    let library = reader.read_library();

    // 1. Tests and budgets are plain functions, so their calls follow from their code.
    let mut mentions = reader.read_budgets();
    mentions.extend(reader.read_tests());
    for check in checks.iter_mut() {
        if let Some(mentions) = mentions.get(&check.id) {
            check.calls = library.resolve(mentions);
            check.asserts_nothing = check.id.kind() == CheckKind::Spec && !mentions.has_assertion();
        }
    }

    // Beside a hand-written judge, the majority of all hidden checks decides. A few checks with
    // known calls would hide that the calls of the others are unknown.
    let generated_module = course.bytes(&format!(
        "exercises/{}/{}",
        exercise.id,
        checks::DRIVER_MODULE_FILE
    ));
    if generated_module.is_some() {
        return;
    }

    // 2. Hidden checks come second, because their reduced checks depend on the budgets' calls.
    let is_budget = |check: &&CheckInfo| check.id.kind() == CheckKind::Budget;
    let budgets = Vec::from_iter(checks.iter().filter(is_budget).cloned());
    let helpers = reader.read_exercise_file("checks.rs");
    let resolve = |code| library.resolve(&helpers.follow("", code));

    for code in checks::step_code(course, &exercise.id) {
        let id = CheckId::new(CheckKind::Hidden, &code.name);
        if let Some(check) = checks.iter_mut().find(|check| check.id == id) {
            add_to_hidden_check(check, &code, &budgets, &resolve);
        }
    }
}

/// Sets the calls of the hidden `check`, and derives its reduced checks for each of the `budgets`.
fn add_to_hidden_check(
    check: &mut CheckInfo,
    code: &CheckCode,
    budgets: &[CheckInfo],
    resolve: reduced::Resolve<'_>,
) {
    check.calls = reduced::list_calls(code, &code.operations, resolve);
    for budget in budgets {
        let reduced_checks = reduced::list_for_budget(code, budget, resolve);
        check.reduced_checks.extend(reduced_checks);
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
        let entry = &self.exercise.entry;
        let starter = self
            .course
            .texts(&format!("templates/{}", self.exercise.id));

        let mut library = Library::read(&self.read_crate(entry));
        library.mark_provided(&Library::read(&Code::read(
            starter,
            entry,
            &self.suite.cfg(),
        )));
        library
    }

    /// Returns the names that each budget mentions, in its set-up or in its measured code.
    fn read_budgets(&self) -> BTreeMap<CheckId, Mentions> {
        let is_declared_in_checks = checks::has_budgets(self.course, &self.exercise.id);
        let definitions = self.read_exercise_file(if is_declared_in_checks {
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

    /// Returns the names that each test mentions.
    fn read_tests(&self) -> BTreeMap<CheckId, Mentions> {
        let mut mentions = BTreeMap::new();
        for (index, listed) in self.suite.listing.programs.iter().enumerate() {
            let definitions = self.read_test_code(listed);
            for test in &self.suite.tests {
                if test.program != Some(index) {
                    continue;
                }

                let mentioned = match listed.kind {
                    TargetKind::Doc => read_doctest(listed, test.id.name()),
                    _ => definitions.follow_function(&test.name),
                };
                mentions.insert(test.id.clone(), mentioned);
            }
        }
        mentions
    }

    /// Returns the tests of one test program, and their helpers.
    fn read_test_code(&self, listed: &Listed) -> Definitions {
        let root = self.suite.target(listed).map_or("", |target| &target.path);
        let is_all_test_code = listed.kind == TargetKind::Test;
        let tests = BTreeSet::from_iter(listed.tests.iter().cloned());
        Definitions::read(&self.read_crate(root), is_all_test_code, tests)
    }

    /// Reads the target of the reference, or the test program, with the root file `root`.
    fn read_crate(&self, root: &str) -> Code {
        let mut texts = self
            .course
            .texts(&format!("reference/{}", self.exercise.id));
        texts.extend(self.suite.rust_texts());
        Code::read(texts, root, &self.suite.cfg())
    }

    fn read_exercise_file(&self, name: &str) -> Definitions {
        let text = self
            .course
            .text(&format!("exercises/{}/{name}", self.exercise.id));
        Definitions::read(
            &Code::of_file(&text.unwrap_or_default()),
            true,
            BTreeSet::new(),
        )
    }
}

/// The modules of one crate, and the texts of their files by path.
struct Code {
    modules: Vec<Module>,
    texts: BTreeMap<String, String>,
}

impl Code {
    fn read(texts: BTreeMap<String, String>, root: &str, cfg: &Cfg) -> Self {
        let modules = modules::read(&texts, root, cfg);
        Self { modules, texts }
    }

    fn of_file(text: &str) -> Self {
        Self::read([(String::new(), text.to_owned())].into(), "", Cfg::host())
    }
}

/// Returns the names that the doctest `name` of the program `listed` mentions.
fn read_doctest(listed: &Listed, name: &str) -> Mentions {
    // An example that is only compiled calls nothing.
    let mut examples = listed.examples.iter();
    let is_run = |expects| matches!(expects, Expectation::Success | Expectation::ShouldPanic);
    let example = examples.find(|example| example.name == name && is_run(example.expects));

    let mut mentions = Mentions::default();
    if let Some(code) = example.and_then(|example| example.code.parse().ok()) {
        mentions.add(without_imports(code));
    }
    mentions
}

/// Removes each `use ...;` from `code`, since an import is no call.
fn without_imports(code: TokenStream) -> TokenStream {
    let mut kept = TokenStream::new();
    let mut is_import = false;
    for token in code {
        let text = operators::text_of(&token);
        is_import |= text == "use";

        match token {
            _ if is_import => is_import = text != ";",
            TokenTree::Group(group) => {
                let inner = Group::new(group.delimiter(), without_imports(group.stream()));
                kept.extend([TokenTree::Group(inner)]);
            }
            other => kept.extend([other]),
        }
    }
    kept
}

#[cfg(test)]
mod tests;
