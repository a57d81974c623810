//! Proves the tests that reports offer: for a curated mutant, the test must compile with the
//! starter's dependencies, fail on the mutant and pass on the reference.
//!
//! The mutants of a batch share their library, so their tests are compiled into one program too.

use std::ffi::OsString;
use std::sync::Arc;

use futures_util::future::try_join_all;

use super::batch::Version;
use super::case::VerifyCase;
use super::metamutant::VERSION;
use moulinette_compile::context::Context;
use moulinette_compile::programs::Programs;
use moulinette_compile::rustc::Executable;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{BuildMode, BuildStage, Grader};
use moulinette_engine::replay::TestCrate;
use moulinette_engine::run::result_cache::Key;
use moulinette_engine::run::{self, RunError, RunOptions};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;

/// A case, with its runner if it was just compiled in a batch.
pub(super) type Subject<'a> = (&'a VerifyCase<'a>, Option<Version>);

/// The result of [`prove`].
#[derive(Default)]
pub(super) struct Proof {
    /// The number of mutants with a proven test.
    pub proven: usize,
    /// The location and the fault of each test that is offered but wrong.
    pub problems: Vec<(String, String)>,
}

/// The test that is offered for a mutant.
struct Offer<'a> {
    case: &'a VerifyCase<'a>,
    version: Version,
    record: CheckRecord,
    name: String,
    body: String,
}

struct Prover<'a> {
    grader: &'a Grader,
    stage: BuildStage<'a>,
    context: Context,
}

/// Proves one test for each mutant that is offered any.
pub(super) async fn prove(
    grader: &Grader,
    package: &Package,
    reference: Subject<'_>,
    mut mutants: Vec<Subject<'_>>,
) -> Result<Proof, RunError> {
    let mut proof = Proof::default();
    mutants.retain(|(case, _)| {
        let cached = grader
            .cache
            .as_ref()
            .and_then(|cache| cache.get(key(grader, package, case)));
        if let Some(RunResults::Graded { checks, .. }) = &cached {
            proof.proven += checks.len();
        }
        cached.is_none()
    });
    if mutants.is_empty() {
        return Ok(proof);
    }
    let stage = BuildStage::new(grader, package);
    let context = stage.context().await?.clone();
    let prover = Prover {
        grader,
        stage,
        context,
    };
    let offers = mutants
        .into_iter()
        .enumerate()
        .map(|(index, mutant)| prover.find_offer(index, mutant));
    let offers: Vec<Offer<'_>> = try_join_all(offers).await?.into_iter().flatten().collect();
    if !offers.is_empty()
        && let Some(reference) = prover.build(reference).await?
    {
        let mut runners: Vec<_> = offers
            .iter()
            .map(|offer| &offer.version.0)
            .chain([&reference.0])
            .collect();
        runners.sort_by_key(|runner| Arc::as_ptr(runner));
        runners.dedup_by_key(|runner| Arc::as_ptr(runner));
        let runs = runners
            .into_iter()
            .map(|runner| prover.run_tests(runner, &reference, &offers));
        proof.problems = try_join_all(runs).await?.concat();
        for offer in offers {
            if proof
                .problems
                .iter()
                .all(|(location, _)| *location != offer.case.location)
            {
                proof.proven += 1;
                prover.remember(offer.case, Some(offer.record));
            }
        }
        // One compiler error affects all tests of a program.
        proof.problems.dedup_by(|a, b| a.1 == b.1);
        proof.problems.sort();
    }
    Ok(proof)
}

fn key(grader: &Grader, package: &Package, case: &VerifyCase<'_>) -> Key {
    let starter = format!("templates/{}/Cargo.toml", package.exercise.id);
    let results = format!(
        "test of {:?}",
        grader.cache_key(package, &case.sources, &case.scope)
    );
    Key::new(grader.env.course.digest(&[&starter]), &[&results])
}

fn select((_, number): &Version) -> Vec<(OsString, OsString)> {
    vec![(VERSION.into(), number.to_string().into())]
}

impl Prover<'_> {
    /// Caches the check whose test was proven, or that no test is offered.
    fn remember(&self, case: &VerifyCase<'_>, proven: Option<CheckRecord>) {
        if let Some(cache) = &self.grader.cache {
            let results = RunResults::Graded {
                checks: proven.into_iter().collect(),
                findings: Vec::new(),
            };
            cache.insert(key(self.grader, &self.context.package, case), &results);
        }
    }

    /// Returns `None` for a case that does not compile, which is reported elsewhere.
    async fn build(&self, (case, version): Subject<'_>) -> Result<Option<Version>, RunError> {
        if version.is_some() {
            return Ok(version);
        }
        let scope = Scope::Only(self.hidden_checks(case));
        let sources = case.sources.clone();
        let built = self.stage.build(sources, BuildMode::Clean(&scope)).await?;
        Ok(built
            .ok()
            .and_then(|build| Some((build.programs.runner?, 0))))
    }

    fn hidden_checks(&self, case: &VerifyCase<'_>) -> Vec<CheckId> {
        let all = self
            .context
            .package
            .checks
            .iter()
            .map(|check| check.id.clone());
        all.filter(|id| id.kind() == CheckKind::Hidden && case.scope.contains(id))
            .collect()
    }

    /// Runs the checks that catch a mutant, with shrinking as in grading, until one offers a test.
    async fn find_offer<'a>(
        &self,
        index: usize,
        mutant: Subject<'a>,
    ) -> Result<Option<Offer<'a>>, RunError> {
        let case = mutant.0;
        if let Some(version) = self.build(mutant).await? {
            let programs = Programs {
                runner: Some(Arc::clone(&version.0)),
                ..Programs::default()
            };
            let options = RunOptions {
                shrink: true,
                env: select(&version),
                ..self.grader.options.clone()
            };
            for id in self.hidden_checks(case) {
                let record =
                    run::replay::whole_check(&self.context, &programs, id, &options).await?;
                if let Some(body) = record
                    .counterexample
                    .as_ref()
                    .and_then(|example| example.test.clone())
                {
                    let name = format!("{}_{index}", record.id.name());
                    return Ok(Some(Offer {
                        case,
                        version,
                        record,
                        name,
                        body,
                    }));
                }
                tracing::debug!(
                    "{}: no test for {}: {}",
                    case.location,
                    record.id,
                    record.detail
                );
            }
        }
        self.remember(case, None);
        Ok(None)
    }

    /// Runs the tests on the versions in the library of `runner`, and returns the problems.
    async fn run_tests(
        &self,
        runner: &Arc<Executable>,
        reference: &Version,
        offers: &[Offer<'_>],
    ) -> Result<Vec<(String, String)>, RunError> {
        let mut runs = Vec::new();
        for offer in offers {
            runs.push((
                offer,
                &offer.version,
                offer.record.verdict,
                "does not fail on the mutant",
            ));
            runs.push((
                offer,
                reference,
                Verdict::Passed,
                "does not pass on the reference",
            ));
        }
        runs.retain(|(_, version, ..)| Arc::ptr_eq(&version.0, runner));
        let mut tests: Vec<_> = runs
            .iter()
            .map(|(offer, ..)| (&*offer.name, &offer.record))
            .collect();
        tests.dedup();
        let context = &self.context;
        let program = &TestCrate::new(context, runner, &tests)
            .compile(context, runner, "2024".to_owned())
            .await?;
        let runs = runs
            .into_iter()
            .map(|(offer, version, verdict, fault)| async move {
                let problem = match program {
                    Ok(program) => {
                        let output = program
                            .confirm(context, &offer.name, verdict, select(version))
                            .await?
                            .err();
                        output.map(|output| {
                            format!(
                                "the test for `{}` {fault}: {output}\n{}",
                                offer.record.id, offer.body
                            )
                        })
                    }
                    Err(error) => Some(format!(
                        "the tests for counterexamples do not compile in the starter crate: {error}"
                    )),
                };
                Ok::<_, RunError>(problem.map(|message| (offer.case.location.clone(), message)))
            });
        Ok(try_join_all(runs).await?.into_iter().flatten().collect())
    }
}
