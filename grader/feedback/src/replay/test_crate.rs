//! Assembles, compiles and runs the integration tests that are written for counterexamples.
//!
//! A judge writes the body of a test as calls to the exercise's driver. The driver is copied
//! into the test's [`support`] module.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::sync::Arc;
use std::time::Duration;

use sandbox::{Job, Outcome, Profile};

use super::rewrite::SUPPORT_MODULE;
use super::{starter_manifest, support};
use moulinette_compile::context::Context;
use moulinette_compile::rustc::{Executable, TestRejected};
use moulinette_engine::run::RunError;
use moulinette_host::scheduler::Phase;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::text::plain;
use moulinette_model::verdict::Verdict;

/// The timeout for confirming a hang that the judge has already found, in seconds.
const KNOWN_HANG_SECONDS: u32 = 2;
/// The timeout, in seconds, for running a generated test unless the test is expected to hang. The
/// timeout is long so that a busy host cannot make the test fail.
const GENEROUS_SECONDS: u32 = 120;

/// The number of characters of a test's output that an error shows.
const MAX_OUTPUT_CHARS: usize = 600;

/// The sources of one integration test.
#[derive(Debug, Clone)]
pub struct TestCrate {
    /// The text of the crate root.
    pub(super) root_source: String,
    /// The source files of the helper module through which the tests call the student's library, by
    /// path relative to `tests/`.
    pub(super) support_files: BTreeMap<String, String>,
}

impl TestCrate {
    /// Creates the sources of an integration test that reproduces counterexamples on the student's
    /// library. `runner` is the program that was built from that library and the driver.
    ///
    /// Each element of `tests` has the name of a test function and the record of a failed check.
    /// Records whose counterexample has no test body are skipped.
    pub fn new(context: &Context, runner: &Executable, tests: &[(&str, &CheckRecord)]) -> Self {
        let mut root_source = format!(
            "#![allow(unused_imports, unused_must_use)]\n\n\
             mod {SUPPORT_MODULE};\n\n\
             use {SUPPORT_MODULE}::protocol::*;\n\
             use {SUPPORT_MODULE}::{{assert_returns, shows}};\n"
        );
        for (name, record) in tests {
            if let Some(counterexample) = &record.counterexample
                && let Some(body) = &counterexample.test
            {
                let check = context
                    .package
                    .checks
                    .iter()
                    .find(|check| check.id == record.id);

                // The test prints the check's summary, to tell the student which rule is tested.
                let rule = check.map_or("", |check| &check.summary);
                root_source += &test_function(name, rule, body);
            }
        }

        Self {
            root_source,
            support_files: support::files(context, runner),
        }
    }

    /// Compiles the tests against the student's library, which was built with `runner`. As on the
    /// student's machine, the tests may use only that library and the starter's dependencies.
    ///
    /// The inner error means that the compiler rejected the tests.
    pub async fn compile(
        self,
        context: &Context,
        runner: &Arc<Executable>,
        edition: String,
    ) -> Result<Result<TestProgram, TestRejected>, RunError> {
        let runner = Arc::clone(runner);
        let job = move |context: &Context| {
            let workdir = context.build_dir()?;

            // The compiled library is still in the directory in which the runner was built.
            let library = context.builder(&runner.workdir).library();
            let crates: Vec<String> = starter_manifest::read(context)
                .dependencies_for_tests()
                .iter()
                .map(|dependency| dependency.name.replace('-', "_"))
                .collect();

            let builder = context.builder(&workdir);
            let compiled = builder.integration_test(
                &self.root_source,
                &self.support_files,
                &library,
                &crates,
                &edition,
            )?;
            let program = match compiled {
                Ok(program) => program,
                Err(rejected) => return Ok(Err(rejected)),
            };

            let workdir = Arc::new(workdir);
            Ok(Ok(TestProgram(Arc::new(Executable { program, workdir }))))
        };
        context.job(Phase::Build, job).await
    }
}

/// Returns the source of a test function that prints `rule`, the check's summary, and executes the
/// code `body` on a driver.
fn test_function(name: &str, rule: &str, body: &str) -> String {
    let body = textwrap::indent(body, "        ");
    format!(
        "\n#[test]\nfn {name}() {{\n    let rule = {rule:?};\n    {SUPPORT_MODULE}::run(rule, |driver| {{\n{body}\n    }});\n}}\n"
    )
}

/// A compiled [`TestCrate`].
#[derive(Debug)]
pub struct TestProgram(Arc<Executable>);

/// A test that did not run, or whose result differs from that of its check.
#[derive(Debug, thiserror::Error)]
#[error("{}", plain(output.trim(), MAX_OUTPUT_CHARS))]
pub struct Disagreement {
    /// The standard output and standard error of the test.
    output: String,
}

impl TestProgram {
    /// Runs the test `name` in the sandbox, and confirms that the test agrees with its check.
    /// `verdict` is the check's verdict on the same library. The test must pass if the check
    /// passed, and fail otherwise.
    ///
    /// The inner error has the output of a test that disagrees. `env` has further environment
    /// variables for the test.
    pub async fn confirm(
        &self,
        context: &Context,
        name: &str,
        verdict: Verdict,
        mut env: Vec<(OsString, OsString)>,
    ) -> Result<Result<(), Disagreement>, RunError> {
        let must_pass = verdict == Verdict::Passed;

        // A test that is expected to hang gets a short timeout, to save time. Other tests get a
        // long timeout, so that a busy host cannot fail them.
        let seconds = match verdict {
            Verdict::TimedOut => KNOWN_HANG_SECONDS,
            _ => GENEROUS_SECONDS,
        };
        env.push(("REPLAY_TIMEOUT_SECONDS".into(), seconds.to_string().into()));

        // A test repeats its script many times to provoke failures that depend on chance. A few
        // rounds are enough if no failure is expected.
        if must_pass {
            env.push(("REPLAY_ROUNDS".into(), "3".into()));
        }

        let tests = Arc::clone(&self.0);
        let name = name.to_owned();
        let job = move |context: &Context| run_test(context, &tests, &name, env);
        let outcome = context.job(Phase::Checks, job).await?;

        let printed = [outcome.stdout, outcome.stderr].concat();
        let output = String::from_utf8_lossy(&printed).into_owned();
        // libtest also succeeds if no test has this name.
        let has_run = output.contains("running 1 test");
        if has_run && outcome.termination.success() == must_pass {
            Ok(Ok(()))
        } else {
            Ok(Err(Disagreement { output }))
        }
    }
}

/// Runs the test `name` of the test program `tests` in the sandbox, with the environment variables
/// `env`. The exercise's limits apply, except that the time limits are generous.
fn run_test(
    context: &Context,
    tests: &Executable,
    name: &str,
    env: Vec<(OsString, OsString)>,
) -> Result<Outcome, RunError> {
    let exercise = &context.package.exercise;
    let mut limits = exercise.limits.limits();
    limits.wall = Duration::from_secs(GENEROUS_SECONDS.into());
    limits.cpu = limits.wall;

    let workdir = context.workdir()?;
    let mut job = Job::new(
        &tests.program.path,
        workdir.scratch("run")?,
        limits,
        Profile::Run,
    );
    let arguments = ["--exact", name, "--test-threads=1", "--color=never"];
    job.args = arguments.map(OsString::from).into();
    job.env = env;

    // Allow the network and child processes as in the exercise's checks.
    job.network = exercise.network;
    job.allows_children = exercise.starts_programs();

    Ok(context.sandbox().run(&job)?)
}
