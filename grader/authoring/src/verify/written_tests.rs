//! Proves the tests that reports offer: for a curated mutant, the test must compile with the
//! starter's dependencies, fail on the mutant and pass on the reference.
//!
//! The mutants of a batch share their library, so their tests are compiled into one program too.

use std::sync::Arc;

use futures_util::future::try_join_all;

use super::Problem;
use super::batch::Version;
use super::case::VerifyCase;
use moulinette_compile::context::Context;
use moulinette_compile::programs::Programs;
use moulinette_compile::rustc::Executable;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{BuildMode, BuildStage, Grader};
use moulinette_engine::run::result_cache::Key;
use moulinette_engine::run::{self, RunError, RunOptions};
use moulinette_feedback::replay::{TestCrate, TestProgram};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;

/// The reference or a mutant, on which tests are run.
pub(super) struct Subject<'a> {
    pub case: &'a VerifyCase<'a>,
    /// The compiled case, if it was just compiled in a batch.
    pub version: Option<Version>,
}

/// The result of [`prove`].
#[derive(Default)]
pub(super) struct Proof {
    /// The number of mutants with a proven test.
    pub proven: usize,
    /// A problem for each offered test that does not compile, passes on its mutant or fails on the
    /// reference.
    pub problems: Vec<Problem>,
}

/// The test that is offered for a mutant.
struct Offer<'a> {
    case: &'a VerifyCase<'a>,
    version: Version,
    /// The failed check whose counterexample became the test.
    record: CheckRecord,
    /// The name of the test function, which is unique among the offers.
    name: String,
    body: String,
}

/// One run of an offered test, on its mutant or on the reference.
struct TestRun<'a> {
    offer: &'a Offer<'a>,
    version: &'a Version,
    /// The verdict that the hidden check gets on this version. The test must agree with it.
    verdict: Verdict,
    /// The words that describe the problem if the test disagrees with `verdict`.
    fault: &'static str,
}

/// Proves the test that a report would offer for each mutant, if it offers one. Returns the number
/// of proven tests and the problems with the others. Proofs are cached.
///
/// When a hidden check fails, a report may offer the student a `#[test]` that reproduces the
/// failure. A mutant is the reference solution with a deliberate mistake.
pub(super) async fn prove(
    grader: &Grader,
    package: &Package,
    reference: Subject<'_>,
    mutants: Vec<Subject<'_>>,
) -> Result<Proof, RunError> {
    let mut proof = Proof::default();
    let mut unproven = Vec::new();
    for mutant in mutants {
        // A cached count is 1 if the mutant's test was proven, and 0 if no test is offered.
        match cached_proof_count(grader, package, mutant.case) {
            Some(cached_count) => proof.proven += cached_count,
            None => unproven.push(mutant),
        }
    }
    if unproven.is_empty() {
        return Ok(proof);
    }

    let prover = Prover::new(grader, package).await?;
    let offers = prover.find_offers(unproven).await?;
    if offers.is_empty() {
        return Ok(proof);
    }
    // A reference that does not compile is reported elsewhere.
    let Some(reference_version) = prover.build(reference).await? else {
        return Ok(proof);
    };

    proof.problems = prover.run_offers(&offers, &reference_version).await?;
    for offer in offers {
        let mut problems = proof.problems.iter();
        let is_wrong = problems.any(|problem| problem.location == offer.case.location);
        if !is_wrong {
            proof.proven += 1;
            cache_proof(grader, package, offer.case, Some(offer.record));
        }
    }

    // One compiler error gives the same message for all tests of a program. Report it only once.
    proof
        .problems
        .dedup_by(|one, other| one.message == other.message);
    proof.problems.sort();
    Ok(proof)
}

/// Stores the result of the proof for the mutant `case` in the cache. `proven` is the check whose
/// test was proven, or `None` if a report offers no test for the mutant.
fn cache_proof(
    grader: &Grader,
    package: &Package,
    case: &VerifyCase<'_>,
    proven: Option<CheckRecord>,
) {
    if let Some(cache) = &grader.cache {
        let results = RunResults::Graded {
            checks: Vec::from_iter(proven),
            findings: Vec::new(),
        };
        cache.insert(proof_key(grader, package, case), &results);
    }
}

/// Returns the number of proven tests, 0 or 1, that [`cache_proof`] has cached for a mutant.
fn cached_proof_count(grader: &Grader, package: &Package, case: &VerifyCase<'_>) -> Option<usize> {
    let cache = grader.cache.as_ref()?;
    match cache.get(proof_key(grader, package, case))? {
        RunResults::Graded { checks, .. } => Some(checks.len()),
        _ => Some(0),
    }
}

/// Returns the cache key for the proof of a mutant's test. A proof depends on the mutant's results,
/// and on the starter's manifest.
fn proof_key(grader: &Grader, package: &Package, case: &VerifyCase<'_>) -> Key {
    let starter = format!("templates/{}/Cargo.toml", package.exercise.id);
    let results = format!("test of {:?}", case.cache_key(grader, package));
    Key::new(grader.env.course.digest(&[&starter]), &[&results])
}

/// Finds and runs the tests of one exercise.
struct Prover<'a> {
    grader: &'a Grader,
    package: &'a Package,
    stage: BuildStage<'a>,
    context: Context,
}

impl<'p> Prover<'p> {
    async fn new(grader: &'p Grader, package: &'p Package) -> Result<Self, RunError> {
        let stage = BuildStage::new(grader, package);
        let context = stage.context().await?.clone();
        Ok(Self {
            grader,
            package,
            stage,
            context,
        })
    }

    /// Returns the compiled `subject`, and compiles it first unless a batch has done so. Returns
    /// `None` if the subject does not compile, which is reported elsewhere.
    async fn build(&self, subject: Subject<'_>) -> Result<Option<Version>, RunError> {
        if subject.version.is_some() {
            return Ok(subject.version);
        }

        let scope = Scope::Only(self.hidden_checks(subject.case));
        let sources = subject.case.sources.clone();
        let Ok(build) = self.stage.build(sources, BuildMode::Clean(&scope)).await? else {
            return Ok(None);
        };
        // A separate build has only one version, and ignores the number.
        Ok(build
            .programs
            .runner
            .map(|runner| Version { runner, number: 0 }))
    }

    /// Returns the hidden checks in the scope of `case`.
    fn hidden_checks(&self, case: &VerifyCase<'_>) -> Vec<CheckId> {
        let mut ids = Vec::new();
        for check in &self.package.checks {
            if check.id.kind() == CheckKind::Hidden && case.scope.contains(&check.id) {
                ids.push(check.id.clone());
            }
        }
        ids
    }

    /// Returns the test that a report would offer for each of the `mutants`. A mutant without such
    /// a test is left out.
    async fn find_offers<'a>(&self, mutants: Vec<Subject<'a>>) -> Result<Vec<Offer<'a>>, RunError> {
        let mut searches = Vec::new();
        for (index, mutant) in mutants.into_iter().enumerate() {
            searches.push(self.find_offer(index, mutant));
        }
        let offers = try_join_all(searches).await?;
        Ok(offers.into_iter().flatten().collect())
    }

    /// Runs the hidden checks that catch a mutant, until one fails with a counterexample that can
    /// be written as a test. Counterexamples are shortened (shrunk) as in grading.
    ///
    /// `index` makes the test's name unique. Returns `None`, and caches that answer, if the mutant
    /// cannot be built or no check offers a test.
    async fn find_offer<'a>(
        &self,
        index: usize,
        mutant: Subject<'a>,
    ) -> Result<Option<Offer<'a>>, RunError> {
        let case = mutant.case;
        let Some(version) = self.build(mutant).await? else {
            cache_proof(self.grader, self.package, case, None);
            return Ok(None);
        };

        // The runner may contain several mutants, and the environment selects this one.
        let programs = Programs {
            runner: Some(Arc::clone(&version.runner)),
            ..Programs::default()
        };
        let options = RunOptions {
            shrink: true,
            env: version.environment(),
            ..self.grader.options.clone()
        };

        for id in self.hidden_checks(case) {
            let record = run::replay::whole_check(&self.context, &programs, id, &options).await?;
            if let Some(counterexample) = &record.counterexample
                && let Some(body) = counterexample.test.clone()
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

        cache_proof(self.grader, self.package, case, None);
        Ok(None)
    }

    /// Runs each offered test on its mutant and on the reference, and returns the problems.
    async fn run_offers(
        &self,
        offers: &[Offer<'_>],
        reference: &Version,
    ) -> Result<Vec<Problem>, RunError> {
        // Each test must fail on its mutant, and pass on the reference.
        let mut runs = Vec::new();
        for offer in offers {
            runs.push(TestRun {
                offer,
                version: &offer.version,
                verdict: offer.record.verdict,
                fault: "does not fail on the mutant",
            });
            runs.push(TestRun {
                offer,
                version: reference,
                verdict: Verdict::Passed,
                fault: "does not pass on the reference",
            });
        }

        // A runner is the compiled program of one or more versions. Runs with the same runner
        // link to the same library, so their tests are compiled together. Sorting by address makes
        // them adjacent.
        runs.sort_by_key(|test_run| Arc::as_ptr(&test_run.version.runner));
        let groups =
            runs.chunk_by(|one, other| Arc::ptr_eq(&one.version.runner, &other.version.runner));
        let jobs = groups.map(|group| self.compile_and_run(&group[0].version.runner, group));
        Ok(try_join_all(jobs).await?.concat())
    }

    /// Compiles the tests of `runs` against the library of `runner`, runs each test, and returns
    /// the problems.
    ///
    /// `runner` is the compiled program that contains the code under test for all of the `runs`.
    async fn compile_and_run(
        &self,
        runner: &Arc<Executable>,
        runs: &[TestRun<'_>],
    ) -> Result<Vec<Problem>, RunError> {
        let mut tests = Vec::new();
        for test_run in runs {
            tests.push((test_run.offer.name.as_str(), &test_run.offer.record));
        }
        // Each test is tried on its mutant and on the reference. If both were compiled into this
        // runner, the test appears twice in a row, but must be defined only once.
        tests.dedup();

        let test_crate = TestCrate::new(&self.context, runner, &tests);
        let edition = "2024".to_owned();
        let program = match test_crate.compile(&self.context, runner, edition).await? {
            Ok(program) => program,
            Err(error) => {
                let message = format!(
                    "the tests for counterexamples do not compile in the starter crate: {error}"
                );
                let locations = runs.iter().map(|test_run| &test_run.offer.case.location);
                return Ok(locations
                    .map(|location| Problem::new(location, &message))
                    .collect());
            }
        };

        let jobs = runs
            .iter()
            .map(|test_run| self.run_test(&program, test_run));
        let problems = try_join_all(jobs).await?;
        Ok(problems.into_iter().flatten().collect())
    }

    /// Runs one test, and returns a problem if it disagrees with the verdict of its check.
    async fn run_test(
        &self,
        program: &TestProgram,
        test_run: &TestRun<'_>,
    ) -> Result<Option<Problem>, RunError> {
        let offer = test_run.offer;
        let environment = test_run.version.environment();
        let confirmation = program
            .confirm(&self.context, &offer.name, test_run.verdict, environment)
            .await?;
        let Err(output) = confirmation else {
            return Ok(None);
        };

        let message = format!(
            "the test for `{}` {}: {output}\n{}",
            offer.record.id, test_run.fault, offer.body
        );
        Ok(Some(Problem::new(&offer.case.location, message)))
    }
}
