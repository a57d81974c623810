//! Runs one check of a scorecard again on the current sources, and writes tests for failures.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::grade::{Build, BuildMode, BuildStage, Grader};
pub use crate::run::replay::Replayed;
use crate::run::{self, RunError};
use moulinette_compile::context::Context;
use moulinette_compile::programs::Built;
use moulinette_compile::rustc::Executable;
use moulinette_course::catalog::Package;
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::CheckKind;
use moulinette_model::run_results::{CheckRecord, StoredScript};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::sources::Sources;
use moulinette_submission::student_manifest::Manifest;

mod backtrace;
mod manifest;
mod rewrite;
mod test_crate;

pub use test_crate::{TestCrate, TestProgram};

/// A finished replay.
pub struct Replay {
    /// The verdict, the calls and their output.
    pub outcome: Replayed,
    context: Context,
    sources: Sources,
    /// Absent for a budget.
    runner: Option<Arc<Executable>>,
}

/// A test that is known to compile and to fail on the replayed sources.
#[derive(Debug)]
pub struct WrittenTest {
    /// The name of the test target, and of its file in `tests/` without the extension.
    pub name: String,
    /// The text of that file.
    pub text: String,
    /// The support module, by path relative to `tests/`.
    pub support: BTreeMap<String, String>,
}

/// The reason why no test was written.
#[derive(Debug, thiserror::Error)]
pub enum NoTest {
    /// The check is a public test.
    #[error("this check is already a test of the crate; run `cargo test {0}`")]
    Public(String),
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
        "this failure depends on chance, time or resource limits, or is too long for a test; use `moulinette replay` to check your fix"
    )]
    Unreliable,
    /// The manifest lacks these dependencies of the starter crate.
    #[error("the test needs these lines under `[dev-dependencies]` in Cargo.toml:\n{0}")]
    Dependencies(String),
    /// The compiler rejected the test with this message.
    #[error(
        "the test does not compile in this crate; use the starter's Cargo.toml, with `edition = \"2024\"`\n{0}"
    )]
    Rejected(String),
}

impl Replay {
    /// Builds `sources` and runs `script` against `check`, or the whole check if there is none.
    pub async fn run(
        grader: &Grader,
        package: &Package,
        sources: Sources,
        check: &CheckInfo,
        script: Option<StoredScript>,
    ) -> Result<Built<Self>, RunError> {
        let scope = Scope::Only(vec![check.id.clone()]);
        let mode = match check.id.kind() {
            CheckKind::Budget => BuildMode::Clean(&scope),
            _ => BuildMode::Debug(&scope),
        };
        let stage = BuildStage::new(grader, package);
        let Build { context, programs } = match stage.build(sources.clone(), mode).await? {
            Ok(build) => build,
            Err(rejected) => return Ok(Err(rejected)),
        };

        let mut outcome = run::replay::with_output(
            &context,
            &programs,
            check.id.clone(),
            script,
            &grader.options,
        )
        .await?;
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

    /// Returns a test for the failure, after compiling it and seeing it fail in the sandbox.
    ///
    /// The code comes from this replay and never from the scorecard, which anyone may have edited.
    pub async fn test(&self) -> Result<Result<WrittenTest, NoTest>, RunError> {
        let (
            context,
            CheckRecord {
                id,
                verdict,
                counterexample,
                ..
            },
        ) = (&self.context, &self.outcome.record);
        let has_test = counterexample
            .as_ref()
            .is_some_and(|example| example.test.is_some());
        let Some(runner) = self.runner.as_ref().filter(|_| has_test) else {
            return Ok(Err(match verdict {
                _ if id.kind() == CheckKind::Spec => match context.package.suite.test(id) {
                    Some(test) if test.is_secret => NoTest::Secret,
                    // The ID of a doctest is not a name that cargo knows.
                    _ if id.name().starts_with("doc::") => NoTest::Public("--doc".to_owned()),
                    Some(test) if test.program.is_some() => NoTest::Public(test.name.clone()),
                    _ => NoTest::Public("--no-run".to_owned()),
                },
                Verdict::Passed | Verdict::Inconclusive => NoTest::NoFailure,
                Verdict::NotCompiled => NoTest::MissingItem,
                _ => NoTest::Unreliable,
            }));
        };
        let tests = TestCrate::new(context, runner, &[(id.name(), &self.outcome.record)]);
        let own_manifest = self.sources.manifest.as_deref().unwrap_or_default();
        let mut needed = manifest::starter_dependencies(context);
        needed.retain(|name, _| {
            let path = format!("{}::", name.replace('-', "_"));
            tests.support.values().any(|text| text.contains(&path))
        });
        let missing = manifest::missing(own_manifest, &needed);
        if !missing.is_empty() {
            return Ok(Err(NoTest::Dependencies(missing.join("\n"))));
        }
        let edition = Manifest::read(&self.sources).edition().to_string();
        let program = match tests.clone().compile(context, runner, edition).await? {
            Ok(program) => program,
            Err(message) => return Ok(Err(NoTest::Rejected(message))),
        };
        if program
            .confirm(context, id.name(), *verdict, Vec::new())
            .await?
            .is_err()
        {
            return Ok(Err(NoTest::Unreliable));
        }
        let mut text = format!(
            "//! A counterexample to `{id}`.\n//!\n\
             //! Each step is commented with the call that it makes to your code. This is one case of\n\
             //! the check; once it passes, run `moulinette grade` for the others.\n\n{}",
            tests.root
        );
        let expected = context.package.suite.crate_name.clone();
        if let Some(name) = manifest::library_name(own_manifest).filter(|name| *name != expected) {
            text += &format!("\nextern crate {name} as {expected};\n");
        }
        Ok(Ok(WrittenTest {
            name: format!("replay_{}", id.name()),
            text,
            support: tests.support,
        }))
    }
}
