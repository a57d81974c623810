//! Runs `cargo test` in a student's repository, and compares its results with the public checks.

use std::collections::BTreeSet;
use std::process::Output;
use std::time::Duration;

use moulinette_compile::kit::KitError;
use moulinette_compile::kit::cargo_test::{CargoTest, CratePlace, first_error, select_program};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::suite::listing::{Listed, Listing, TargetKind};
use moulinette_course::suite::{Suite, Test};
use moulinette_model::exercise::TestKind;
use moulinette_submission::sources::words;

/// The wall time of one test program. Only a test that is not graded can hang.
const TIMEOUT: Duration = Duration::from_secs(600);

/// The place of the run, as messages describe it.
const SETTING: &str = "after `init`, with the solution's work put in";

/// The tests that one `cargo test` has run.
#[derive(Default)]
struct Run {
    started: BTreeSet<String>,
    failed: BTreeSet<String>,
    /// Cargo's first error, if cargo failed although no test did.
    error: Option<String>,
}

/// Runs the tests of the crate at `place`, and describes each difference from the public checks.
pub(super) fn differences(
    cargo: &CargoTest<'_>,
    place: &CratePlace,
    course: &Course,
    package: &Package,
) -> Result<Vec<String>, KitError> {
    if package.exercise.starts_programs() {
        cargo.build_programs(place)?;
    }

    let mut messages = compare_tests(cargo, place, course, package)?;
    if !package.suite.public_examples().is_empty() {
        messages.extend(compare_doctests(cargo, place, &package.suite)?);
    }
    messages.dedup();
    Ok(messages)
}

/// Compares the unit tests and the integration tests.
fn compare_tests(
    cargo: &CargoTest<'_>,
    place: &CratePlace,
    course: &Course,
    package: &Package,
) -> Result<Vec<String>, KitError> {
    let suite = &package.suite;
    let uncompiled = find_uncompiled(cargo, place, suite)?;
    let selection = select_tests(package, &uncompiled);
    if selection.is_empty() {
        return Ok(Vec::new());
    }

    let mut listed = BTreeSet::new();
    let mut ungraded = BTreeSet::new();
    let mut expected = BTreeSet::new();
    for (index, program) in suite.listing.programs.iter().enumerate() {
        let is_run = program.kind != TargetKind::Doc && !uncompiled.contains(&program);
        for name in &program.tests {
            listed.insert(name.as_str());

            let is_this = |test: &&Test| test.program == Some(index) && test.name == *name;
            match suite.tests.iter().find(is_this) {
                Some(test) if is_run && !test.is_secret => expected.insert(name.as_str()),
                Some(_) => false,
                None => ungraded.insert(name.as_str()),
            };
        }
    }

    // A starter may ignore a test until the student gets to it.
    let mut arguments = vec!["--test-threads=1", "--include-ignored", "--exact"];
    for name in &ungraded {
        arguments.extend(["--skip", name]);
    }
    let run = Run::read(&cargo.run(place, &selection, &arguments, TIMEOUT)?);
    if let Some(error) = run.error {
        return Ok(vec![format!("`cargo test` fails {SETTING}: {error}")]);
    }

    let mut messages = Vec::new();
    for name in expected.difference(&ungraded) {
        let copies = find_copies(name, &run.started, &listed);
        if copies.is_empty() {
            messages.push(format!(
                "`{name}` is graded, but `cargo test` does not run it {SETTING}; give the starter the file or module that it belongs in"
            ));
        } else if copies.iter().any(|copy| run.failed.contains(*copy)) {
            messages.push(format!(
                "`{name}` passes here, but fails under `cargo test` {SETTING}"
            ));
        }
    }

    // Another note names the tests that only the starter has.
    let starter = course.texts(&format!("templates/{}", package.exercise.id));
    let of_starter: BTreeSet<&str> = starter.values().flat_map(|text| words(text)).collect();
    let path = Listing::path(&package.exercise.id);
    for name in &run.started {
        let is_of_starter = words(name).any(|word| word != "tests" && of_starter.contains(word));
        if !listed.contains(name.as_str()) && !is_of_starter {
            messages.push(format!(
                "`cargo test` runs `{name}`, which `{path}` lacks, so it is not graded"
            ));
        }
    }
    Ok(messages)
}

/// Returns the tests among `started` that stand for the graded test `name`. Like the grader, this
/// follows a unit test that the starter keeps in another module than the solution. `listed` has all
/// tests of the solution.
fn find_copies<'a>(
    name: &str,
    started: &'a BTreeSet<String>,
    listed: &BTreeSet<&str>,
) -> Vec<&'a String> {
    if let Some(same) = started.get(name) {
        return vec![same];
    }

    let function = name.rsplit("::").next();
    let mut moved = Vec::from_iter(started);
    moved.retain(|other| !listed.contains(other.as_str()) && other.rsplit("::").next() == function);
    moved
}

/// Compares the doctests. Their names hold line numbers, so only their number can be compared.
fn compare_doctests(
    cargo: &CargoTest<'_>,
    place: &CratePlace,
    suite: &Suite,
) -> Result<Vec<String>, KitError> {
    // The starter may have a skipped example. `doc::List::push::1` is left out as `push`.
    let mut arguments = vec!["--test-threads=1"];
    let mut has_skipped = false;
    for test in &suite.skipped {
        if let Some(path) = test.id.name().strip_prefix("doc::") {
            let item = path.rsplit("::").nth(1).unwrap_or(path);
            let filter = if item == "crate" { "(line" } else { item };
            arguments.extend(["--skip", filter]);
            has_skipped = true;
        }
    }

    let selection = [select_program(TargetKind::Doc, "")];
    let run = Run::read(&cargo.run(place, &selection, &arguments, TIMEOUT)?);
    if let Some(error) = run.error {
        return Ok(vec![format!("`cargo test` fails {SETTING}: {error}")]);
    }

    let mut messages = Vec::new();
    for name in run.failed.intersection(&run.started) {
        messages.push(format!(
            "the doctest `{name}` fails under `cargo test` {SETTING}"
        ));
    }

    let graded = suite.public_examples().len();
    let started = run.started.len();
    if started < graded && !has_skipped {
        messages.push(format!(
            "{graded} doctests are graded, but `cargo test` runs only {started} {SETTING}"
        ));
    }
    Ok(messages)
}

/// Returns the test programs that have a skipped test and that cargo cannot build. Adoption has
/// warned of these programs, and cargo cannot run their other tests.
fn find_uncompiled<'s>(
    cargo: &CargoTest<'_>,
    place: &CratePlace,
    suite: &'s Suite,
) -> Result<Vec<&'s Listed>, KitError> {
    let mut uncompiled = Vec::new();
    for (index, listed) in suite.listing.programs.iter().enumerate() {
        let has_skipped_test = suite.skipped.iter().any(|test| test.program == Some(index));
        let is_compared = listed.kind != TargetKind::Doc && !suite.is_secret(listed);
        if has_skipped_test && is_compared && cargo.build_error(place, listed)?.is_some() {
            uncompiled.push(listed);
        }
    }
    Ok(uncompiled)
}

/// Returns cargo's flags that select the graded kinds of tests, without the `uncompiled` programs.
fn select_tests(package: &Package, uncompiled: &[&Listed]) -> Vec<String> {
    let kinds = &package.exercise.tests.kinds;
    let has_both_kinds = kinds.contains(&TestKind::Unit) && kinds.contains(&TestKind::Integration);
    if has_both_kinds && uncompiled.is_empty() {
        return vec!["--tests".to_owned()];
    }

    let suite = &package.suite;
    let mut flags = Vec::new();
    for target in &suite.targets {
        if target.has_tests && !suite.secret.contains(&target.path) {
            flags.push(select_program(target.kind, &target.name));
        }
    }
    for Listed { kind, target, .. } in uncompiled {
        flags.retain(|flag| *flag != select_program(*kind, target));
    }
    flags
}

impl Run {
    /// Reads the `output` of `cargo test`.
    fn read(output: &Output) -> Self {
        let mut run = Self::default();

        // A program that a test starts may print between `test NAME ... ` and the result. So the
        // failures are read from the list at the end, whose lines are indented.
        let mut is_in_list = false;
        for line in String::from_utf8_lossy(&output.stdout).lines() {
            if let Some(rest) = line.strip_prefix("test ")
                && let Some((name, result)) = rest.split_once(" ... ")
                && !result.starts_with("ignored")
            {
                run.started.insert(without_mode(name).to_owned());
            }

            match line.strip_prefix("    ") {
                Some(name) if is_in_list => run.failed.extend([name.to_owned()]),
                _ => is_in_list = line == "failures:",
            }
        }

        if !output.status.success() && run.failed.is_empty() {
            run.error = Some(first_error(output));
        }
        run
    }
}

/// Removes a remark such as ` - should panic`, which libtest prints after the name of a test.
fn without_mode(name: &str) -> &str {
    let modes = [" - should panic", " - compile fail", " - compile"];
    let stripped = modes.iter().find_map(|mode| name.strip_suffix(mode));
    stripped.unwrap_or(name)
}
