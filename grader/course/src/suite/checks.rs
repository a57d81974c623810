//! Turns the listed tests into checks: their IDs, their order and their optional requirements.

use std::collections::BTreeMap;

use super::listing::{Listed, Listing};
use super::{Suite, TargetKind, Test};
use crate::Course;
use crate::checks::discovery::{self, Documented, Header};
use crate::diagnostic::Diagnostic;
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::{CheckId, CheckKind};

/// The name of the placeholder check of an exercise that has no tests.
pub const COMPILES: &str = "compiles";

/// For each test path, such as `tests::pops`, the test programs that have a test with that path.
type ProgramsByTest<'a> = BTreeMap<&'a str, Vec<&'a Listed>>;

/// Returns the tests of `suite` to grade, each with its check, ordered by test program and then by
/// source line. An exercise without tests gets the placeholder check `spec/compiles`.
///
/// Fails if the exercise has tests, but all have `#[ignore]` and there is no case.
pub(super) fn list(
    course: &Course,
    exercise: &Exercise,
    suite: &Suite,
) -> Result<Vec<(Test, CheckInfo)>, Diagnostic> {
    // Several test programs can have a test of the same name. Find them, so that the checks of such
    // tests can be given distinct names.
    let programs = &suite.listing.programs;
    let mut programs_by_test = ProgramsByTest::new();
    for listed in programs {
        for name in &listed.tests {
            programs_by_test.entry(name).or_default().push(listed);
        }
    }

    let mut checks = Vec::new();
    for index in 0..programs.len() {
        checks.extend(list_program(
            course,
            exercise,
            suite,
            index,
            &programs_by_test,
        ));
    }
    if !checks.is_empty() {
        return Ok(checks);
    }

    // No test is graded, so any tests that are listed must have `#[ignore]`. Ignored doctests are
    // often incomplete snippets, and are no reason for an error.
    let has_ignored_tests = programs
        .iter()
        .any(|listed| listed.kind != TargetKind::Doc && !listed.tests.is_empty());
    if has_ignored_tests && !suite.has_cases {
        return Err(Diagnostic::about(
            course.label(&Listing::path(&exercise.id)),
            "all tests have `#[ignore]`",
            "grade them with `ignored = true` under `[tests]` in exercise.toml",
        ));
    }
    Ok(vec![Test::compiles()])
}

/// Returns the graded tests of the test program at `index` in the listing, each with its check.
///
/// The tests are sorted by source line. A test whose function is not found, as when a macro
/// generates it, has the line 0 and comes last.
///
/// `programs_by_test` has, for each test name, all programs with a test of that name.
fn list_program(
    course: &Course,
    exercise: &Exercise,
    suite: &Suite,
    index: usize,
    programs_by_test: &ProgramsByTest<'_>,
) -> Vec<(Test, CheckInfo)> {
    let listed = &suite.listing.programs[index];

    // The functions in the program's source, with their lines and doc comments.
    let functions = read_functions(course, exercise, suite, listed);
    let is_secret = suite.is_secret(listed);

    let mut checks = Vec::new();
    for name in &listed.tests {
        let grades_ignored_tests = exercise.tests.ignored;
        if listed.ignored.contains(name) && !grades_ignored_tests {
            continue;
        }

        // The header is the start of a test's doc comment, which may name the requirements it
        // covers.
        let (line, header) = match find_function(&functions, name) {
            Some(function) => (function.line, function.header.clone()),
            None => (0, Header::default()),
        };

        // If several programs have a test of this name, the check's name gets a prefix.
        let programs_with_name = &programs_by_test[name.as_str()];
        let unique_name = check_name(listed, name, programs_with_name);
        let test = Test {
            id: CheckId::new(CheckKind::Spec, unique_name),
            program: Some(index),
            name: name.clone(),
            line,
            is_secret,
        };

        let check = describe(&test, header, listed);
        checks.push((test, check));
    }

    checks.sort_by_key(|(test, _)| (test.line == 0, test.line));
    checks
}

/// Returns the function that a test comes from. Parameterised tests are modules with the name of
/// their function, so `sum::case_1` leads to `sum`.
fn find_function<'a>(
    functions: &'a BTreeMap<String, Documented>,
    test: &str,
) -> Option<&'a Documented> {
    let mut path = test;
    loop {
        if let Some(function) = functions.get(&path.replace("r#", "")) {
            return Some(function);
        }
        (path, _) = path.rsplit_once("::")?;
    }
}

/// Returns a unique check name for the test `name` of the test program `listed`. `namesakes` are
/// all programs with a test of that name. If there are several, the name of the cargo target is
/// added as a prefix.
fn check_name(listed: &Listed, name: &str, namesakes: &[&Listed]) -> String {
    let target = &listed.target;
    // A library and a program can both have the name of the package.
    let is_target_ambiguous = namesakes
        .iter()
        .filter(|other| other.target == *target)
        .count()
        > 1;

    match listed.kind {
        TargetKind::Doc => match listed.examples.iter().find(|example| example.test == name) {
            Some(example) => example.name.clone(),
            None => name.to_owned(),
        },
        _ if namesakes.len() == 1 => name.to_owned(),
        TargetKind::Lib if is_target_ambiguous => format!("lib::{name}"),
        TargetKind::Bin if is_target_ambiguous => format!("bin::{target}::{name}"),
        _ => format!("{target}::{name}"),
    }
}

/// Returns the description of a test's check, from the `header` of its doc comment.
fn describe(test: &Test, header: Header, listed: &Listed) -> CheckInfo {
    // The doc comment of a secret test is shown only if it names a requirement. Any other comment
    // was not written for students.
    let is_private = test.is_secret && header.requirements.is_empty();
    let summary = if is_private {
        String::new()
    } else {
        header.summary
    };

    CheckInfo {
        is_secret: test.is_secret,
        command: if test.is_secret {
            None
        } else {
            Some(command(listed, &test.name))
        },
        ..CheckInfo::new(test.id.clone(), header.requirements, summary)
    }
}

impl Test {
    /// Returns the check that an exercise gets if it has no tests. The check only requires the
    /// submission to compile.
    pub(crate) fn compiles() -> (Self, CheckInfo) {
        let test = Self {
            id: CheckId::new(CheckKind::Spec, COMPILES),
            program: None,
            name: COMPILES.to_owned(),
            line: 0,
            is_secret: false,
        };
        let check = CheckInfo::new(test.id.clone(), Vec::new(), String::new());
        (test, check)
    }
}

/// Returns the command that runs the test `name` in a student's crate.
fn command(listed: &Listed, name: &String) -> String {
    match listed.kind {
        TargetKind::Doc => "cargo test --doc".to_owned(),
        _ if listed.ignored.contains(name) => format!("cargo test {name} -- --include-ignored"),
        _ => format!("cargo test {name}"),
    }
}

/// Returns the functions in the source of the test program `listed`, by Rust path, with their lines
/// and doc comments. The result is empty for a program of doctests.
fn read_functions(
    course: &Course,
    exercise: &Exercise,
    suite: &Suite,
    listed: &Listed,
) -> BTreeMap<String, Documented> {
    if listed.kind == TargetKind::Doc {
        return BTreeMap::new();
    }
    let Some(target) = suite.target(listed) else {
        return BTreeMap::new();
    };

    let mut texts = course.texts(&format!("reference/{}", exercise.id));
    texts.extend(suite.rust_texts());
    discovery::functions(&target.path, &texts)
}
