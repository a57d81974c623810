//! Asks cargo for its verdict on single tests that a reference fails in the sandbox.

use std::collections::BTreeMap;
use std::os::unix::fs::symlink;
use std::process::Output;
use std::time::{Duration, Instant};

use super::cargo_test::{CargoTest, CratePlace, first_error, select_program};
use super::{Kit, KitError, Original, original, workspace};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::suite::extracted::Example;
use moulinette_course::suite::listing::{Listed, TargetKind};
use moulinette_course::suite::{Suite, Test};
use moulinette_host::toolchain::Toolchain;
use moulinette_model::ids::CheckId;

/// The outcome of one test under `cargo test`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CargoVerdict {
    /// The test passes when it runs alone.
    Passed,
    /// The test fails when run alone, but passes in one process with the other tests of the same
    /// test program.
    PassedWithOthers,
    /// The test fails.
    Failed,
    /// The test was stopped after [`Self::TIMEOUT`].
    TimedOut,
    /// The test's program does not compile, perhaps because of another test. The text is cargo's
    /// first error.
    NotCompiled(String),
}

impl CargoVerdict {
    /// The wall time that a test gets.
    const TIMEOUT: Duration = Duration::from_secs(120);
}

/// The outcome of building an instructor's own crate and its tests with cargo.
#[derive(Debug)]
pub struct CargoBuild {
    /// Cargo's first error, or `None` if the build succeeds.
    pub error: Option<String>,
    /// The Rust files that build scripts have added to the workspace, by path in the workspace.
    pub generated: Vec<String>,
}

/// A copy of a reference in which cargo can run.
struct Reference<'a> {
    cargo: CargoTest<'a>,
    place: CratePlace,
}

impl Reference<'_> {
    fn build_error(&self, listed: &Listed) -> Result<Option<String>, KitError> {
        self.cargo.build_error(&self.place, listed)
    }

    /// Runs the test program `listed` with `arguments`, for at most [`CargoVerdict::TIMEOUT`].
    fn run(&self, listed: &Listed, arguments: &[&str]) -> Result<Output, KitError> {
        let selection = [select_program(listed.kind, &listed.target)];
        let timeout = CargoVerdict::TIMEOUT;
        self.cargo.run(&self.place, &selection, arguments, timeout)
    }
}

impl Kit {
    /// Builds a copy of `original`, a crate of the exercise `package`, outside the sandbox.
    pub fn build_original(
        &self,
        course: &Course,
        package: &Package,
        toolchain: &Toolchain,
        original: &Original,
    ) -> Result<CargoBuild, KitError> {
        let mut cargo = self.cargo_test(course, package, toolchain)?;
        let place = cargo.copy_original(original)?;
        let before = original::list_code(&place.workspace);

        let flags = ["--no-run", "--tests"].map(str::to_owned);
        let output = cargo.run(&place, &flags, &[], CargoVerdict::TIMEOUT)?;
        Ok(CargoBuild {
            error: (!output.status.success()).then(|| first_error(&output)),
            generated: Vec::from_iter(&original::list_code(&place.workspace) - &before),
        })
    }

    /// Runs the tests `ids` of an exercise's reference with cargo, outside the sandbox, and returns
    /// their verdicts. `cargo build` runs first. An ID that is not a cargo test gets no verdict.
    /// Cargo gets the `original` if that has the tests, and otherwise the course's copy.
    ///
    /// A test that fails alone is run again with the other tests of its test program, to learn
    /// whether it depends on them. That second run leaves out the `avoided` tests and the tests
    /// that the exercise skips.
    pub fn cargo_verdicts(
        &self,
        course: &Course,
        package: &Package,
        toolchain: &Toolchain,
        original: Option<&Original>,
        ids: &[CheckId],
        avoided: &[CheckId],
    ) -> Result<BTreeMap<CheckId, CargoVerdict>, KitError> {
        let suite = &package.suite;
        let has_targets = |original: &&Original| {
            let mut programs = ids.iter().filter_map(|id| suite.test(id)?.program);
            programs.all(|index| {
                let Listed { kind, target, .. } = &suite.listing.programs[index];
                matches!(kind, TargetKind::Lib | TargetKind::Doc)
                    || original.targets.contains(target)
            })
        };

        let mut cargo = self.cargo_test(course, package, toolchain)?;
        let place = match original.filter(has_targets) {
            Some(original) => cargo.copy_original(original)?,
            None => CratePlace {
                folder: workspace::write_reference(cargo.root(), course, package)?,
                workspace: cargo.root().to_owned(),
            },
        };

        // The author's `target` may have been in the crate, or in any folder above it.
        let ancestors = place.folder.ancestors();
        for folder in ancestors.take_while(|folder| *folder != place.workspace) {
            if folder.starts_with(&place.workspace) && !folder.join("target").exists() {
                symlink(place.workspace.join("target"), folder.join("target"))?;
            }
        }
        cargo.build_programs(&place)?;

        let cargo = &Reference { cargo, place };
        let mut verdicts = BTreeMap::new();

        for (index, listed) in suite.listing.programs.iter().enumerate() {
            let is_wanted = |test: &&Test| test.program == Some(index) && ids.contains(&test.id);
            let tests: Vec<&Test> = suite.tests.iter().filter(is_wanted).collect();
            if !tests.is_empty() {
                verdicts.extend(judge_program(cargo, suite, listed, &tests, avoided)?);
            }
        }
        Ok(verdicts)
    }
}

/// Runs the reference's `tests` with `cargo test`, and returns their verdicts by check ID. All
/// `tests` are in the test program `listed`.
///
/// A test that fails alone is run again with the whole program, to learn whether it depends on
/// another test. That second run leaves out the `avoided` tests and the tests that the exercise
/// skips.
fn judge_program(
    cargo: &Reference<'_>,
    suite: &Suite,
    listed: &Listed,
    tests: &[&Test],
    avoided: &[CheckId],
) -> Result<BTreeMap<CheckId, CargoVerdict>, KitError> {
    // Build the program. If it compiles, run each test in a process of its own, as the grader does.
    let error = cargo.build_error(listed)?;

    let mut verdicts = BTreeMap::new();
    for test in tests {
        let verdict = match &error {
            Some(error) => CargoVerdict::NotCompiled(error.clone()),
            None => judge_alone(cargo, suite, listed, test)?,
        };
        verdicts.insert(test.id.clone(), verdict);
    }

    // A failed test may depend on another test that runs in the same process. Doctests
    // share no process, so they need no second run. There is no second run after a timeout either,
    // because that test would hang the whole program.
    let has_verdict = |wanted| verdicts.values().any(|verdict| *verdict == wanted);
    let may_pass_with_others = listed.examples.is_empty()
        && has_verdict(CargoVerdict::Failed)
        && !has_verdict(CargoVerdict::TimedOut);
    if !may_pass_with_others {
        return Ok(verdicts);
    }

    // Run the whole program, and see which of the failed tests now pass.
    let mut arguments = vec!["--test-threads=1", "--exact"];
    let avoided_tests = suite.tests.iter().filter(|test| avoided.contains(&test.id));
    for test in avoided_tests.chain(&suite.skipped) {
        arguments.extend(["--skip", &test.name]);
    }

    let output = cargo.run(listed, &arguments)?;
    let passed = names_between(&output, "test ", " ... ok");
    for test in tests {
        if verdicts[&test.id] == CargoVerdict::Failed && passed.contains(&test.name) {
            verdicts.insert(test.id.clone(), CargoVerdict::PassedWithOthers);
        }
    }
    Ok(verdicts)
}

/// Runs `test` with cargo, without the other tests of its test program `listed`, and returns the
/// verdict. The program must be compiled already, since the duration of the run tells a timeout
/// from a failure.
fn judge_alone(
    cargo: &Reference<'_>,
    suite: &Suite,
    listed: &Listed,
    test: &Test,
) -> Result<CargoVerdict, KitError> {
    let started = Instant::now();

    let has_passed = match find_doctest_example(suite, test) {
        Some(example) => {
            let arguments = ["--include-ignored", doctest_filter(example)];
            let output = cargo.run(listed, &arguments)?;
            // The filter may match other doctests too, so look for this doctest among the tests
            // that passed. Cargo prints the doctest's name with a longer path.
            let passed = names_between(&output, "test ", " ... ok");
            passed
                .iter()
                .any(|name| name.contains(&example.rustdoc_name))
        }
        None => {
            let arguments = ["--include-ignored", "--exact", &test.name];
            cargo.run(listed, &arguments)?.status.success()
        }
    };

    if has_passed {
        Ok(CargoVerdict::Passed)
    } else if started.elapsed() >= CargoVerdict::TIMEOUT {
        Ok(CargoVerdict::TimedOut)
    } else {
        Ok(CargoVerdict::Failed)
    }
}

/// Returns the example that `test` comes from, if it is a doctest.
fn find_doctest_example<'s>(suite: &'s Suite, test: &Test) -> Option<&'s Example> {
    let examples = &suite.listing.programs[test.program?].examples;
    examples.iter().find(|example| example.test == test.name)
}

/// Returns a test filter that matches the doctest of `example`, and few other doctests.
///
/// rustdoc splits its arguments at spaces, so the filter is only the last word of the name, such as
/// `12)` for `src/lib.rs - push (line 12)`.
fn doctest_filter(example: &Example) -> &str {
    example.rustdoc_name.rsplit(' ').next().unwrap_or_default()
}

/// Returns the text between `prefix` and `suffix` in each line of standard output that has both.
/// libtest prints the names of tests in such lines, as in `test NAME ... ok`.
fn names_between(output: &Output, prefix: &str, suffix: &str) -> Vec<String> {
    String::from_utf8_lossy(&output.stdout)
        .lines()
        .filter_map(|line| line.strip_prefix(prefix)?.strip_suffix(suffix))
        .map(str::to_owned)
        .collect()
}
