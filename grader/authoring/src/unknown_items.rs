//! Finds the graded tests that need an item which neither the starter nor the statement mentions.
//!
//! A student who cannot know an item's name gives it another name, or does without it. So the items
//! with such names are renamed in the solution, and the compiler tells which tests need them.

use std::collections::{BTreeMap, BTreeSet};

use crate::statement;
use moulinette_compile::crate_code::CrateCode;
use moulinette_compile::reference;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::starters::portable_manifest::PortableManifest;
use moulinette_engine::grade::{BuildMode, BuildPhase, Grader};
use moulinette_engine::run::RunError;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::language::Language;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::sources::{Sources, words};

mod definitions;
mod renaming;

use renaming::Renaming;

/// The most builds that are tried until the solution compiles with its new names.
const MAX_BUILDS: usize = 12;

/// For the name of each item that students cannot know of, the tests that need the item.
pub(crate) type UnknownItems = BTreeMap<String, BTreeSet<CheckId>>;

/// Returns the graded tests of `package` that need an item with one of the `names`, which come from
/// [`unmentioned_names`]. The reference must have passed all tests.
pub(crate) async fn find(
    grader: &Grader,
    course: &Course,
    package: &Package,
    names: &BTreeSet<String>,
) -> Result<UnknownItems, RunError> {
    if names.is_empty() {
        return Ok(UnknownItems::new());
    }

    let sources = reference::sources(course, package);
    let tests = package.select(CheckKind::is_test);
    let label = format!("renamed {names:?}");
    let key = grader.verdict_key(package, &sources, &tests).with(&label);

    let cache = grader.cache.as_ref();
    let results = match cache.and_then(|cache| cache.get(key)) {
        Some(results) => results,
        None => {
            let solution = without_tests(sources, course, package);
            let results = grade_renamed(grader, package, Renaming::new(solution, names)).await?;
            cache.inspect(|cache| cache.insert(key, &results));
            results
        }
    };

    let mut unknown = UnknownItems::new();
    if let RunResults::Graded { checks, .. } = results {
        for check in checks {
            // The compiler quotes code between backticks.
            let quoted = check.detail.split('`').skip(1).step_by(2);
            let name = quoted.flat_map(words).find(|word| names.contains(*word));
            if let (Verdict::NotCompiled, Some(name)) = (check.verdict, name) {
                unknown.entry(name.to_owned()).or_default().insert(check.id);
            }
        }
    }
    Ok(unknown)
}

/// Returns the names that the solution defines and its tests contain, but that neither the starter
/// nor the statement has.
pub(crate) fn unmentioned_names(course: &Course, package: &Package) -> BTreeSet<String> {
    let id = &package.exercise.id;
    let suite = &package.suite;

    let mut names = BTreeSet::new();
    let solution = CrateCode::of_solution(course, id, suite);
    for code in solution.code.values() {
        names.extend(definitions::find(code).into_iter().map(|it| it.name));
    }

    // A unit test also needs the modules in its path.
    let mut test_code = suite.test_code(true);
    test_code.extend(suite.tests.iter().map(|test| format!(" {}", test.name)));
    let of_tests: BTreeSet<&str> = words(&test_code).collect();
    names.retain(|name| of_tests.contains(name.as_str()));

    // Comments and the README count, since they may ask for an item by name.
    let starter = PortableManifest::starter(course, id, suite);
    let mut folders = Vec::from_iter(starter.path_crates(course).into_keys());
    folders.push(format!("templates/{id}"));

    let mut shown = Vec::from(Language::ALL.map(|it| statement::render(course, package, it)));
    for folder in folders {
        for (path, text) in course.texts(&folder) {
            shown.extend([path, text]);
        }
    }
    for word in shown.iter().flat_map(|text| words(text)) {
        names.remove(word);
    }
    names.remove("main");
    names
}

/// Removes the unit tests from the `sources` of the reference, so that only the course's copies of
/// the tests remain.
fn without_tests(mut sources: Sources, course: &Course, package: &Package) -> Sources {
    // The course's tests need the helpers in the solution's test code.
    if !package.suite.test_work.helpers.is_empty() {
        return sources;
    }

    let folder = format!("reference/{}", package.exercise.id);
    let solution = CrateCode::read(course, &folder, &package.suite);

    sources
        .files
        .retain(|path, _| !solution.modules.contains(path));
    sources.files.extend(solution.code);
    sources
}

/// Grades the renamed solution with the tests of `package`.
async fn grade_renamed(
    grader: &Grader,
    package: &Package,
    mut renaming: Renaming,
) -> Result<RunResults, RunError> {
    // The author may see the compiler's errors in secret tests.
    let mut package = package.clone();
    package.suite.secret.clear();
    for listed in &mut package.suite.listing.programs {
        listed.needs_secrets = false;
    }
    for test in &mut package.suite.tests {
        test.is_secret = false;
    }

    let tests = package.suite.tests.iter();
    let cargo_tests = tests.filter(|test| test.program.is_some());
    let scope = Scope::Only(cargo_tests.map(|test| test.id.clone()).collect());

    let phase = BuildPhase::new(grader, &package);
    let mut builds = 0;
    loop {
        builds += 1;
        let built = phase.build(renaming.apply(), BuildMode::Clean(&scope));
        let rejected = match built.await? {
            Ok(build) => return build.run_checks(&scope, &grader.options).await,
            Err(rejected) => rejected,
        };

        let RunResults::BuildFailed { errors, .. } = &rejected else {
            return Ok(rejected);
        };
        if builds == MAX_BUILDS || !renaming.correct(errors) {
            return Ok(rejected);
        }
    }
}
