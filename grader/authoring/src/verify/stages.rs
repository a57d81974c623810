//! Checks the order of work: its names exist, and the tests of a stage need no later stage.

use std::collections::BTreeSet;

use super::case::VerifyCase;
use super::files::settings_path;
use super::results::{self, Verdicts};
use super::{Problem, core_api, starter};
use moulinette_compile::reference;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::config::suggest;
use moulinette_course::rust::placeholders;
use moulinette_model::scope::Scope;
use moulinette_model::stage::{WorkStage, selects_function};

/// Returns a problem for each unknown or repeated name in the stages and in `builds_on`.
pub(super) fn problems(course: &Course, package: &Package) -> Vec<Problem> {
    let exercise = &package.exercise;
    let functions = list_functions(course, package);
    let public = package
        .checks
        .iter()
        .filter(|it| it.id.kind().is_test() && !it.is_secret);
    let tests = BTreeSet::from_iter(public.map(|it| it.id.name().to_owned()));

    let mut messages = Vec::new();
    let mut listed = BTreeSet::new();
    for (number, stage) in (1..).zip(&exercise.stages) {
        if stage.tests.is_empty() {
            messages.push(format!(
                "stage {number} has no test, so no report can show the stage; add a test"
            ));
        }
        for name in &stage.tests {
            if !tests.contains(name) {
                let remedy = suggest(
                    name,
                    tests.iter().cloned(),
                    "write the name without `spec/`",
                );
                messages.push(format!(
                    "stage {number} lists `{name}`, which is no public test; {remedy}"
                ));
            } else if !listed.insert(name) {
                messages.push(format!(
                    "stage {number} repeats `{name}`; list each test once"
                ));
            }
        }

        for entry in &stage.functions {
            if !functions.iter().any(|name| selects_function(entry, name)) {
                let remedy = suggest(
                    entry,
                    functions.iter().cloned(),
                    "write `Type::method` or `function`",
                );
                messages.push(format!(
                    "stage {number} lists `{entry}`, which is no function; {remedy}"
                ));
            }
        }
    }

    for id in exercise.requirements.iter().flat_map(|it| &it.builds_on) {
        if !exercise.requirements.iter().any(|it| it.id == *id) {
            messages.push(format!(
                "`builds_on` lists `{id}`; write the ID of a requirement"
            ));
        }
    }

    let to_problem = |message| Problem::new(settings_path(package), message);
    messages.into_iter().map(to_problem).collect()
}

/// Returns for each stage the reference with placeholders for the functions of the later stages.
pub(super) fn cases<'p>(course: &Course, package: &Package) -> Vec<VerifyCase<'p>> {
    let stages = &package.exercise.stages;
    let reference = reference::sources(course, package);
    let mut unwritten = list_functions(course, package);
    unwritten.retain(|name| stages.iter().any(|stage| lists(stage, name)));

    let mut cases = Vec::new();
    for (number, stage) in (1..).zip(stages) {
        unwritten.retain(|name| !lists(stage, name));
        let ids = package.checks.iter().map(|check| check.id.clone());
        let tests = Vec::from_iter(ids.filter(|id| stage.has_test(id)));
        if unwritten.is_empty() || tests.is_empty() {
            continue;
        }

        let rule =
            "a stage's tests must pass without the later stages; move the test or the function";
        cases.push(VerifyCase {
            location: format!(
                "{}: only the stages up to {number} written",
                settings_path(package)
            ),
            sources: core_api::stub(&reference, &unwritten),
            scope: Scope::Only(tests),
            compiles: true,
            judge: Box::new(move |results| results::differences(results, &Verdicts::new(), rule)),
        });
    }
    cases
}

fn lists(stage: &WorkStage, function: &str) -> bool {
    stage
        .functions
        .iter()
        .any(|entry| selects_function(entry, function))
}

/// Returns the names that a stage may list.
fn list_functions(course: &Course, package: &Package) -> BTreeSet<String> {
    let starter = starter::sources(course, package);

    let mut names = core_api::names(&reference::sources(course, package));
    names.extend(core_api::names(&starter));
    names.extend(placeholders::find(&starter.files));
    names
}
