//! Asks cargo for its verdict on single tests that a reference fails in the sandbox.

use std::collections::BTreeMap;
use std::process::Output;
use std::time::{Duration, Instant};

use super::cargo_test::{CargoTest, doctest_filter, example, names_between, select_program};
use super::{Kit, KitError};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::listing::Listed;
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

impl Kit {
    /// Runs the tests `ids` of an exercise's reference with cargo, outside the sandbox, and returns
    /// their verdicts. An ID that is not a cargo test gets no verdict.
    ///
    /// A test that fails alone is run again with the other tests of its test program, to learn
    /// whether it depends on them. That second run leaves out the `avoided` tests and the tests
    /// that the exercise skips.
    pub fn cargo_verdicts(
        &self,
        course: &Course,
        package: &Package,
        toolchain: &Toolchain,
        ids: &[CheckId],
        avoided: &[CheckId],
    ) -> Result<BTreeMap<CheckId, CargoVerdict>, KitError> {
        let suite = &package.suite;
        self.with_cargo(course, package, toolchain, |cargo| {
            let mut verdicts = BTreeMap::new();

            // `listed` is one test program of the reference. Tests refer to their program by its
            // index in the listing.
            for (index, listed) in suite.listing.programs.iter().enumerate() {
                let is_wanted =
                    |test: &&Test| test.program == Some(index) && ids.contains(&test.id);
                let tests: Vec<&Test> = suite.tests.iter().filter(is_wanted).collect();
                if !tests.is_empty() {
                    verdicts.extend(judge_program(cargo, suite, listed, &tests, avoided)?);
                }
            }
            Ok(verdicts)
        })
    }
}

/// Runs the reference's `tests` with `cargo test`, and returns their verdicts by check ID. All
/// `tests` are in the test program `listed`.
///
/// A test that fails alone is run again with the whole program, to learn whether it depends on
/// another test. That second run leaves out the `avoided` tests and the tests that the exercise
/// skips.
fn judge_program(
    cargo: &CargoTest<'_>,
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

    // A failed test may depend on another test that runs in the same process. Doctests (`examples`)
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

    let output = run_with_timeout(cargo, listed, &arguments)?;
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
    cargo: &CargoTest<'_>,
    suite: &Suite,
    listed: &Listed,
    test: &Test,
) -> Result<CargoVerdict, KitError> {
    let started = Instant::now();

    // `example` returns the code example that the test comes from, if the test is a doctest.
    let has_passed = match example(suite, test) {
        Some(example) => {
            let arguments = ["--include-ignored", doctest_filter(example)];
            let output = run_with_timeout(cargo, listed, &arguments)?;
            // The filter may match other doctests too, so look for this doctest among the tests
            // that passed. Cargo prints the doctest's name with a longer path.
            let passed = names_between(&output, "test ", " ... ok");
            passed
                .iter()
                .any(|name| name.contains(&example.rustdoc_name))
        }
        None => {
            let arguments = ["--include-ignored", "--exact", &test.name];
            run_with_timeout(cargo, listed, &arguments)?
                .status
                .success()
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

/// Runs the test program `listed` with `arguments`, and kills it after [`CargoVerdict::TIMEOUT`].
/// This uses the command `timeout`, which also ends the processes that the tests start.
fn run_with_timeout(
    cargo: &CargoTest<'_>,
    listed: &Listed,
    arguments: &[&str],
) -> Result<Output, KitError> {
    let host = cargo.toolchain.host();
    let seconds = CargoVerdict::TIMEOUT.as_secs();
    let flags = [
        format!("--config=target.{host}.runner=['timeout', '-s', 'KILL', '{seconds}']"),
        select_program(listed.kind, &listed.target),
    ];
    cargo.run(&flags, arguments)
}
