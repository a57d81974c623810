//! Checks that marks do not depend on the seed: safety mutants are always capped, and correct
//! samples always pass.

use std::fmt;

use futures_util::future::try_join_all;

use super::batch::{Batch, Member};
use super::case::VerifyCase;
use super::mutants::{self, Mutant};
use super::samples;
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{BuildMode, BuildStage, Grader};
use moulinette_engine::run::{RunError, RunOptions};
use moulinette_model::ids::CheckKind;
use moulinette_model::scope::Scope;

/// The results of one exercise on several seeds.
#[derive(Debug)]
pub struct SeedReport {
    seeds: u64,
    mutants: usize,
    samples: usize,
    /// One message for each case that had a wrong result on some seed.
    pub problems: Vec<String>,
}

impl fmt::Display for SeedReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} safety mutants and {} correct samples on {} seeds, {} with wrong results",
            self.mutants,
            self.samples,
            self.seeds,
            self.problems.len()
        )?;
        self.problems
            .iter()
            .try_for_each(|problem| write!(f, "\n  {problem}"))
    }
}

/// Runs the safety mutants and correct samples of an exercise on the seeds 1 to `seeds`.
pub async fn run(grader: &Grader, package: &Package, seeds: u64) -> Result<SeedReport, RunError> {
    let course = &grader.env.course;
    let mut problems = Vec::new();
    let mut selected = mutants::read(course, package).unwrap_or_else(|found| {
        problems.extend(
            found
                .iter()
                .map(|(location, message)| format!("{location}: {message}")),
        );
        Vec::new()
    });
    selected.retain(|mutant| mutant.declared.safety);
    let to_case = |mutant: &Mutant| mutant.case_for_any(mutant.critical_checks(package));
    let mut cases: Vec<_> = selected.iter().map(to_case).collect();
    let mutants = cases.len();
    cases.extend(samples::correct_cases(course, package, |id| {
        id.kind() == CheckKind::Hidden
    }));
    problems.extend(run_cases(grader, package, &cases, seeds).await?);
    Ok(SeedReport {
        seeds,
        mutants,
        samples: cases.len() - mutants,
        problems,
    })
}

/// Runs each case on the seeds 1 to `seeds`, and describes those that had a wrong result.
pub async fn run_cases(
    grader: &Grader,
    package: &Package,
    cases: &[VerifyCase<'_>],
    seeds: u64,
) -> Result<Vec<String>, RunError> {
    let reference = reference::sources(&grader.env.course, package);
    let members = cases.iter().enumerate().map(|(number, case)| Member {
        number,
        sources: &case.sources,
        checks: match &case.scope {
            Scope::Only(ids) => Some(ids),
            _ => None,
        },
    });
    let batches = Batch::group(grader, package, &reference, members.collect());
    let runs = cases.iter().enumerate();
    let runs = runs.map(|(number, case)| run_case(grader, package, &batches, number, case, seeds));
    Ok(try_join_all(runs).await?.into_iter().flatten().collect())
}

/// Compiles a case at most once, and describes its first wrong result.
async fn run_case(
    grader: &Grader,
    package: &Package,
    batches: &[Batch<'_>],
    number: usize,
    case: &VerifyCase<'_>,
    seeds: u64,
) -> Result<Option<String>, RunError> {
    let stage = BuildStage::new(grader, package);
    let alone = tokio::sync::OnceCell::new();
    let compile = || stage.build(case.sources.clone(), BuildMode::Clean(&case.scope));
    let check = async |seed| {
        for batch in batches {
            if let Some(results) = batch.check(number, &case.scope, seed).await? {
                return Ok(results);
            }
        }
        let options = RunOptions {
            seed,
            ..grader.options.clone()
        };
        match alone.get_or_try_init(&compile).await? {
            Ok(build) => build.run_checks(&case.scope, &options).await,
            Err(rejected) => Ok(rejected.clone()),
        }
    };
    let results = try_join_all((1..=seeds).map(&check)).await?;
    let (wrong, messages): (Vec<u64>, Vec<String>) = (1..)
        .zip(&results)
        .filter_map(|(seed, results)| Some((seed, (case.judge)(results).into_iter().next()?)))
        .unzip();
    Ok(messages
        .first()
        .map(|message| format!("{}: seeds {wrong:?}: {message}", case.location)))
}
