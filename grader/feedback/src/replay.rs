//! Runs one check of a scorecard again on the current sources, and writes tests for failures.

use std::collections::BTreeMap;
use std::sync::Arc;

use moulinette_compile::context::Context;
use moulinette_compile::programs::Built;
use moulinette_compile::rustc::{Executable, TestRejected};
use moulinette_course::catalog::Package;
use moulinette_course::manifest::Manifest;
use moulinette_engine::grade::{Build, BuildMode, BuildPhase, Grader};
pub use moulinette_engine::run::replay::Replayed;
use moulinette_engine::run::{self, RunError};
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::CheckKind;
use moulinette_model::run_results::StoredScript;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::sources::Sources;
use moulinette_submission::student_manifest::StudentManifest;

mod backtrace;
mod rewrite;
mod starter_manifest;
mod support;
mod test_crate;

pub use test_crate::{TestCrate, TestProgram};

/// A finished replay.
pub struct Replay {
    /// The verdict, the calls and their output.
    pub outcome: Replayed,
    context: Context,
    sources: Sources,
    /// The program that was built from the submission and the driver, or `None` for a budget.
    runner: Option<Arc<Executable>>,
}

/// A test that is known to compile and to fail on the replayed sources.
#[derive(Debug)]
pub struct WrittenTest {
    /// The name of the test target, and of its file in `tests/` without the extension.
    pub name: String,
    /// The text of the test's file.
    pub text: String,
    /// The source files of the helper module that the test uses to call the student's library, by
    /// path relative to `tests/`.
    pub support_files: BTreeMap<String, String>,
}

/// The reason why no test was written.
#[derive(Debug, thiserror::Error)]
pub enum NoTest {
    /// The check is a public test. The string is the argument with which `cargo test` runs that
    /// test.
    #[error("this check is already a test of the crate; run `cargo test {0}`")]
    Public(String),
    /// The check is a public case.
    #[error("this check runs your program; its input is in the folder `cases`")]
    Case,
    /// The check is a secret test.
    #[error("this test is secret; write a test of your own for its requirement")]
    Secret,
    /// There is no failure to capture.
    #[error("the check does not fail on these sources")]
    NoFailure,
    /// The library lacks a public item.
    #[error("the library lacks a public item that the test needs; add it as in the starter crate")]
    MissingItem,
    /// No test would fail reliably.
    #[error(
        "this failure depends on chance, time or resource limits, or is too long for a test; to check your fix, repeat this command without `--write-test`"
    )]
    Unreliable,
    /// The student's manifest lacks dependencies of the starter crate. The string has the missing
    /// lines of TOML.
    #[error("the test needs these lines under `[dev-dependencies]` in Cargo.toml:\n{0}")]
    Dependencies(String),
    /// The compiler rejected the test with this message.
    #[error(
        "the test does not compile in this crate; use the starter's Cargo.toml, with `edition = \"2024\"`\n{0}"
    )]
    Rejected(TestRejected),
}

impl Replay {
    /// Builds `sources` and runs `check` again. If `script` is a stored counterexample, only that
    /// script runs. Otherwise the whole check runs.
    ///
    /// The inner error is the result for sources that are refused or do not compile.
    pub async fn run(
        grader: &Grader,
        package: &Package,
        sources: Sources,
        check: &CheckInfo,
        script: Option<StoredScript>,
    ) -> Result<Built<Self>, RunError> {
        let scope = Scope::Only(vec![check.id.clone()]);

        // A performance budget needs the same build as in grading. Other checks get a build whose
        // backtraces have line numbers.
        let mode = match check.id.kind() {
            CheckKind::Budget => BuildMode::Clean(&scope),
            _ => BuildMode::Debug(&scope),
        };
        let phase = BuildPhase::new(grader, package);
        let admitted = match phase.admit(sources.clone()).await {
            Ok(admitted) => admitted,
            Err(refused) => return Ok(Err(refused)),
        };
        let Build { context, programs } = match phase.compile(admitted, mode).await? {
            Ok(build) => build,
            Err(rejected) => return Ok(Err(rejected)),
        };

        // Run the check, and record what each call to the student's code prints.
        let mut outcome = run::replay::with_output(
            &context,
            &programs,
            check.id.clone(),
            script,
            &grader.options,
        )
        .await?;

        // Reduce any backtrace to the frames in the student's own files.
        for call in &mut outcome.calls {
            call.output = backtrace::shorten(&call.output, &sources);
        }

        Ok(Ok(Self {
            outcome,
            context,
            sources,
            runner: programs.runner,
        }))
    }

    /// Returns a Rust test that reproduces the replayed failure, after compiling it and seeing it
    /// fail in the sandbox. The inner error is the reason why no test can be offered.
    ///
    /// The code comes from this replay and never from the scorecard, which anyone may have edited.
    pub async fn test(&self) -> Result<Result<WrittenTest, NoTest>, RunError> {
        let context = &self.context;
        let record = &self.outcome.record;
        let name = record.id.name();

        // Two things are needed. One is the code of the test's body, which the judge stores in the
        // counterexample. The other is the runner's build, which has the student's compiled library
        // for the test to link.
        let has_test_body = record
            .counterexample
            .as_ref()
            .is_some_and(|example| example.test.is_some());
        let runner = match &self.runner {
            Some(runner) if has_test_body => runner,
            _ => return Ok(Err(self.why_no_test())),
        };
        let tests = TestCrate::new(context, runner, &[(name, record)]);

        // The student could not compile a test that uses crates which their manifest lacks.
        let missing = self.missing_dependencies(&tests);
        if !missing.is_empty() {
            return Ok(Err(NoTest::Dependencies(missing.join("\n"))));
        }

        let edition = StudentManifest::read(&self.sources).edition().to_string();
        let program = match tests.clone().compile(context, runner, edition).await? {
            Ok(program) => program,
            Err(rejected) => return Ok(Err(NoTest::Rejected(rejected))),
        };

        // Run the test, and offer it only if it fails as the check did.
        let extra_env = Vec::new();
        let confirmed = program
            .confirm(context, name, record.verdict, extra_env)
            .await?;
        if confirmed.is_err() {
            return Ok(Err(NoTest::Unreliable));
        }

        Ok(Ok(WrittenTest {
            name: format!("replay_{name}"),
            text: self.test_file(&tests.root_source),
            support_files: tests.support_files,
        }))
    }

    /// Returns the reason why the judge wrote no test for this replay.
    fn why_no_test(&self) -> NoTest {
        let record = &self.outcome.record;
        if record.id.kind().is_test() {
            return match self.context.package.suite.test(&record.id) {
                Some(test) if test.is_secret => NoTest::Secret,
                _ if record.id.kind() == CheckKind::Case => NoTest::Case,
                // The ID of a doctest is not a name that cargo knows.
                _ if record.id.name().starts_with("doc::") => NoTest::Public("--doc".to_owned()),
                Some(test) if test.program.is_some() => NoTest::Public(test.name.clone()),
                _ => NoTest::Public("--no-run".to_owned()),
            };
        }

        match record.verdict {
            Verdict::Passed | Verdict::Inconclusive => NoTest::NoFailure,
            Verdict::NotCompiled | Verdict::Unwritten => NoTest::MissingItem,
            _ => NoTest::Unreliable,
        }
    }

    /// Returns the starter's dependencies that `tests` use and the student's manifest lacks, as
    /// lines of TOML.
    fn missing_dependencies(&self, tests: &TestCrate) -> Vec<String> {
        let starter = starter_manifest::read(&self.context);
        let mut needed = starter.dependencies_for_tests();
        needed.retain(|dependency| {
            let path_prefix = format!("{}::", dependency.name.replace('-', "_"));
            tests
                .support_files
                .values()
                .any(|text| text.contains(&path_prefix))
        });
        starter_manifest::missing(&self.own_manifest(), &needed)
    }

    /// Returns the test file that the student gets: an explanation, followed by the code in `root`.
    fn test_file(&self, root: &str) -> String {
        let id = &self.outcome.record.id;
        let mut text = format!(
            "//! A counterexample to `{id}`.\n//!\n\
             //! Each step is commented with the call that it makes to your code. This is one case of\n\
             //! the check; once it passes, grade the exercise again for the others.\n\n{root}"
        );

        // The driver imports the library by the course's name, which the student may have changed.
        let expected = &self.context.package.suite.crate_name;
        if let Some(name) = starter_manifest::library_name(&self.own_manifest())
            && name != *expected
        {
            text += &format!("\nextern crate {name} as {expected};\n");
        }
        text
    }

    /// Returns the student's Cargo.toml, which is empty if the file is missing or invalid.
    fn own_manifest(&self) -> Manifest {
        let text = self.sources.manifest.as_deref().unwrap_or_default();
        Manifest::parse_or_empty(text.as_bytes())
    }
}
