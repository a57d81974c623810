//! Proves the counterexamples of curated mutants, and the tests that reports offer for them. A test
//! must compile with the starter's dependencies, fail on the mutant and pass on the reference.
//!
//! The mutants of a batch share their library, so their tests are compiled into one program too.

use std::sync::Arc;

use futures_util::future::try_join_all;

use super::Problem;
use super::batch::Version;
use super::case::VerifyCase;
use moulinette_compile::programs::{Programs, find_placeholders};
use moulinette_compile::rustc::Executable;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{BuildMode, BuildPhase, Grader};
use moulinette_engine::run::result_cache::Key;
use moulinette_engine::run::{self, RunError, RunOptions};
use moulinette_feedback::replay::{TestCrate, TestProgram};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::run_results::CheckRecord;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;

mod replays;

/// The reference, a sample or a mutant, on which counterexamples and tests are run.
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
    /// A problem for each counterexample or test that passes on its mutant or fails on correct
    /// work, and for each test that does not compile.
    pub problems: Vec<Problem>,
}

/// A hidden check that a mutant fails, with its shrunk counterexample.
struct Failure<'a> {
    case: &'a VerifyCase<'a>,
    record: CheckRecord,
}

/// The result of running the hidden checks that catch one mutant.
#[derive(Default)]
struct Examination<'a> {
    /// The failures, up to the first that has a test.
    failures: Vec<Failure<'a>>,
    /// The test, unless there is none or its proof is cached.
    offer: Option<Offer<'a>>,
    problems: Vec<Problem>,
    is_cached: bool,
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

/// Proves the counterexamples of each mutant, and the test that a report would offer, if it offers
/// one. Returns the number of proven tests and the problems. Proofs are cached.
pub(super) async fn prove(
    grader: &Grader,
    package: &Package,
    mut reference: Subject<'_>,
    correct_samples: Vec<Subject<'_>>,
    mutants: Vec<Subject<'_>>,
) -> Result<Proof, RunError> {
    let prover = Prover {
        grader,
        package,
        phase: BuildPhase::new(grader, package),
    };
    let jobs = mutants
        .iter()
        .enumerate()
        .map(|(index, mutant)| prover.examine(index, mutant));
    let mut examinations = try_join_all(jobs).await?;

    let mut proof = Proof::default();
    let mut offers = Vec::new();
    for examination in &mut examinations {
        offers.extend(examination.offer.take());
        proof.problems.append(&mut examination.problems);
    }

    if !offers.is_empty() {
        reference.version = prover.build(&reference).await?;
        // A reference that does not compile is reported elsewhere.
        let Some(version) = &reference.version else {
            return Ok(proof);
        };
        proof
            .problems
            .extend(prover.run_offers(&offers, version).await?);
    }

    let mut failures = Vec::new();
    for (mutant, examination) in mutants.iter().zip(examinations) {
        let location = &mutant.case.location;
        let records = Vec::from_iter(examination.failures.iter().map(|it| &it.record));
        for record in &records {
            tracing::debug!(
                "counterexample {}",
                serde_json::json!({ "location": location, "record": record })
            );
        }

        let is_right = !proof.problems.iter().any(|it| it.location == *location);
        if is_right && records.iter().any(|record| test_of(record).is_some()) {
            proof.proven += 1;
        }
        if is_right
            && !examination.is_cached
            && let Some(cache) = &grader.cache
        {
            cache.insert_value(proof_key(grader, package, mutant.case), &records);
        }
        failures.extend(examination.failures);
    }

    let correct_work = correct_samples.iter().chain([&reference]);
    let jobs = correct_work.map(|correct| prover.replay_on_correct(&failures, correct));
    proof.problems.extend(try_join_all(jobs).await?.concat());

    // One compiler error gives the same message for all tests of a program. Report it only once.
    proof
        .problems
        .dedup_by(|one, other| one.message == other.message);
    proof.problems.sort();
    Ok(proof)
}

/// Returns the body of the test that a report offers for a failed check.
fn test_of(record: &CheckRecord) -> Option<&str> {
    record.counterexample.as_ref()?.test.as_deref()
}

/// Returns the cache key for the proof of a mutant's test. That key covers the starter's manifest,
/// with which the test must compile.
fn proof_key(grader: &Grader, package: &Package, case: &VerifyCase<'_>) -> Key {
    hidden_key(grader, package, case).with("failures")
}

/// Returns a key for the verdicts of the hidden checks of `case`.
fn hidden_key(grader: &Grader, package: &Package, case: &VerifyCase<'_>) -> Key {
    let scope = Scope::Only(list_hidden_checks(package, case));
    grader.verdict_key(package, &case.sources, &scope)
}

/// Returns the hidden checks in the scope of `case`.
fn list_hidden_checks(package: &Package, case: &VerifyCase<'_>) -> Vec<CheckId> {
    let mut ids = Vec::new();
    for check in &package.checks {
        if check.id.kind() == CheckKind::Hidden && case.scope.contains(&check.id) {
            ids.push(check.id.clone());
        }
    }
    ids
}

/// Finds and runs the tests of one exercise.
struct Prover<'a> {
    grader: &'a Grader,
    package: &'a Package,
    phase: BuildPhase<'a>,
}

impl Prover<'_> {
    /// Returns the compiled `subject`, and compiles it first unless a batch has done so. Returns
    /// `None` if the subject does not compile, which is reported elsewhere.
    async fn build(&self, subject: &Subject<'_>) -> Result<Option<Version>, RunError> {
        if subject.version.is_some() {
            return Ok(subject.version.clone());
        }

        let scope = Scope::Only(list_hidden_checks(self.package, subject.case));
        let sources = subject.case.sources.clone();
        let Ok(build) = self.phase.build(sources, BuildMode::Clean(&scope)).await? else {
            return Ok(None);
        };
        // A separate build has only one version, and ignores the number.
        Ok(build
            .programs
            .runner
            .map(|runner| Version { runner, number: 0 }))
    }

    /// Returns the programs and options that run hidden checks on `version`, the build of `case`.
    fn prepare(&self, case: &VerifyCase<'_>, version: &Version) -> (Programs, RunOptions) {
        let programs = Programs {
            runner: Some(Arc::clone(&version.runner)),
            placeholders: find_placeholders(&self.package.exercise, &case.sources),
            ..Programs::default()
        };

        // The runner may contain several mutants, and the environment selects this one.
        let options = RunOptions {
            shrink: true,
            env: version.environment(),
            ..self.grader.options.clone()
        };
        (programs, options)
    }

    /// Runs the hidden checks that catch a mutant, until one fails with a counterexample that can
    /// be written as a test. Each counterexample is shrunk as in grading, and replayed. `index`
    /// makes the test's name unique.
    async fn examine<'a>(
        &self,
        index: usize,
        mutant: &Subject<'a>,
    ) -> Result<Examination<'a>, RunError> {
        let case = mutant.case;
        let mut examination = Examination::default();

        if list_hidden_checks(self.package, case).is_empty() {
            return Ok(examination);
        }

        let key = proof_key(self.grader, self.package, case);
        if let Some(cache) = &self.grader.cache
            && let Some(records) = cache.get_value::<Vec<CheckRecord>>(key)
        {
            let failures = records.into_iter().map(|record| Failure { case, record });
            examination.failures.extend(failures);
            examination.is_cached = true;
            return Ok(examination);
        }

        let Some(version) = self.build(mutant).await? else {
            return Ok(examination);
        };
        let context = self.phase.context().await?;
        let (programs, options) = self.prepare(case, &version);

        for id in list_hidden_checks(self.package, case) {
            let record = run::replay::whole_check(context, &programs, id, &options).await?;
            examination.offer = test_of(&record).map(|body| Offer {
                case,
                version: version.clone(),
                record: record.clone(),
                name: format!("{}_{index}", record.id.name()),
                body: body.to_owned(),
            });

            let failure = Failure { case, record };
            let problem = self.replay_on_mutant(&failure, &version).await?;
            examination.problems.extend(problem);
            examination.failures.push(failure);

            if examination.offer.is_some() {
                break;
            }
        }
        Ok(examination)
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

        let context = self.phase.context().await?;
        let test_crate = TestCrate::new(context, runner, &tests);
        let edition = "2024".to_owned();
        let program = match test_crate.compile(context, runner, edition).await? {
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
        let context = self.phase.context().await?;
        let confirmation = program
            .confirm(context, &offer.name, test_run.verdict, environment)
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
