//! Turns the listed tests into checks: their IDs, their order and their optional requirements.

use std::collections::BTreeMap;

use super::{Suite, TargetKind, Test};
use crate::Course;
use crate::diagnostic::Diagnostic;
use crate::discovery::{self, Documented};
use crate::listing::{Listed, Listing};
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::{CheckId, CheckKind};

/// The name of the check of an exercise that has no tests.
const COMPILES: &str = "compiles";

/// Returns the tests to grade, by program and then in the order of their source.
pub(super) fn of(
    course: &Course,
    exercise: &Exercise,
    suite: &Suite,
) -> Result<Vec<(Test, CheckInfo)>, Diagnostic> {
    let programs = &suite.listing.programs;
    let mut programs_with: BTreeMap<&str, Vec<&Listed>> = BTreeMap::new();
    for listed in programs {
        for name in &listed.tests {
            programs_with.entry(name).or_default().push(listed);
        }
    }
    let mut checks = Vec::new();
    for (index, listed) in programs.iter().enumerate() {
        let (functions, is_secret) = (
            functions(course, exercise, suite, listed),
            suite.is_secret(listed),
        );
        let is_graded = |name: &&String| exercise.tests.ignored || !listed.ignored.contains(name);
        let start = checks.len();
        for name in listed.tests.iter().filter(is_graded) {
            // Parameterised tests are modules with the name of their function.
            let mut paths =
                std::iter::successors(Some(name.as_str()), |path| Some(path.rsplit_once("::")?.0));
            let function = paths.find_map(|path| functions.get(path));
            let others = &programs_with[name.as_str()];
            let shares_target = others
                .iter()
                .filter(|other| other.target == listed.target)
                .count()
                > 1;
            let example = listed.examples.iter().find(|example| example.test == *name);
            let id = match listed.kind {
                TargetKind::Doc => example.map_or(name, |example| &example.name).clone(),
                _ if others.len() == 1 => name.clone(),
                TargetKind::Lib if shares_target => format!("lib::{name}"),
                TargetKind::Bin if shares_target => format!("bin::{}::{name}", listed.target),
                _ => format!("{}::{name}", listed.target),
            };
            let header = function
                .map(|function| function.header.clone())
                .unwrap_or_default();
            let test = Test {
                id: CheckId::new(CheckKind::Spec, id),
                program: Some(index),
                name: name.clone(),
                line: function.map_or(0, |function| function.line),
                is_secret,
            };
            // A comment without a requirement was not written for students.
            let is_shown = !is_secret || !header.requirements.is_empty();
            let summary = if is_shown {
                header.summary
            } else {
                String::new()
            };
            let check = CheckInfo {
                is_secret,
                command: (!is_secret).then(|| command(listed, name)),
                ..CheckInfo::new(test.id.clone(), header.requirements, summary)
            };
            checks.push((test, check));
        }
        checks[start..].sort_by_key(|(test, _)| (test.line == 0, test.line));
    }
    if checks.is_empty() {
        if programs
            .iter()
            .any(|listed| listed.kind != TargetKind::Doc && !listed.tests.is_empty())
        {
            return Err(Diagnostic::about(
                course.label(&Listing::path(&exercise.id)),
                "all tests have `#[ignore]`",
                "grade them with `ignored = true` under `[tests]` in exercise.toml",
            ));
        }
        checks.push(Test::compiles());
    }
    Ok(checks)
}

impl Test {
    /// Returns the only check of an exercise without tests.
    pub fn compiles() -> (Self, CheckInfo) {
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

/// Returns the functions in the source of a test program, by path.
fn functions(
    course: &Course,
    exercise: &Exercise,
    suite: &Suite,
    listed: &Listed,
) -> BTreeMap<String, Documented> {
    let text = |path: &str| match suite.files.get(path) {
        Some(bytes) => String::from_utf8(bytes.clone()).ok(),
        None => Some(
            course
                .text(&format!("reference/{}/{path}", exercise.id))?
                .into_owned(),
        ),
    };
    let target = suite
        .target(listed)
        .filter(|_| listed.kind != TargetKind::Doc);
    target.map_or_else(BTreeMap::new, |target| {
        discovery::functions(&target.path, &text)
    })
}
