//! Checks that marks do not depend on the seed: safety mutants are always capped, and correct
//! samples always pass.

use std::fmt;

use futures_util::future::try_join_all;
use tokio::sync::OnceCell;

use super::batch::{Batches, Member};
use super::case::{VerifyCase, count_whole_gradings};
use super::{Problem, Selection, mutants, samples};
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{BuildMode, BuildPhase, Grader};
use moulinette_engine::run::{RunError, RunOptions};
use moulinette_model::ids::CheckKind;
use moulinette_model::run_results::RunResults;

/// The results of one exercise on several seeds.
#[derive(Debug)]
pub struct SeedReport {
    seeds: u64,
    mutants: usize,
    samples: usize,
    /// One problem for each mutant or sample that is invalid, or had a wrong result on some seed.
    pub problems: Vec<Problem>,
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
        for problem in &self.problems {
            write!(f, "\n  {problem}")?;
        }
        Ok(())
    }
}

/// Grades the safety mutants and the correct samples of an exercise on each of the seeds 1 to
/// `seeds`, and reports each whose result is wrong on some seed. The patterns of `selection` choose
/// among the mutants and samples.
///
/// A safety mutant has a mistake that must fail a check of an invariant.
pub async fn run(
    grader: &Grader,
    package: &Package,
    seeds: u64,
    selection: Selection<'_>,
) -> Result<SeedReport, RunError> {
    let course = &grader.env.course;
    let mut problems = Vec::new();

    let mut cases = Vec::new();

    match mutants::read(course, package) {
        Ok(mutants) => {
            for mutant in mutants {
                if mutant.declared.safety {
                    // This case expects at least one of these checks to fail.
                    cases.push(mutant.case_failing_any(mutant.invariant_checks(package)));
                }
            }
        }
        Err(invalid) => problems = invalid,
    }
    cases.retain(|case| selection.matches(&case.location));
    let mutant_count = cases.len();

    // The correct samples run only the hidden checks, whose inputs all come from the seed.
    cases.extend(samples::correct_cases(course, package, |id| {
        id.kind() == CheckKind::Hidden
    }));
    cases.retain(|case| selection.matches(&case.location));

    problems.extend(run_cases(grader, package, &cases, seeds).await?);
    Ok(SeedReport {
        seeds,
        mutants: mutant_count,
        samples: cases.len() - mutant_count,
        problems,
    })
}

/// Grades each of the `cases` on the seeds 1 to `seeds`, without the cache. A case here is a mutant
/// or a sample, with the results that are expected of it.
///
/// Returns a problem for each case that had a wrong result. The problem lists the seeds concerned,
/// and the first difference from the expected results.
async fn run_cases(
    grader: &Grader,
    package: &Package,
    cases: &[VerifyCase<'_>],
    seeds: u64,
) -> Result<Vec<Problem>, RunError> {
    let scopes = (0..seeds).flat_map(|_| cases).map(|case| &case.scope);
    let gradings = count_whole_gradings(package, scopes);
    grader.env.optimise_judge_for(package, gradings).await?;

    // Cases that differ from the reference only in function bodies are compiled together into one
    // program, a batch, to save time.
    let mut members = Vec::new();
    for (number, case) in cases.iter().enumerate() {
        members.push(Member {
            number,
            sources: &case.sources,
            scope: &case.scope,
            needs_findings: false,
        });
    }
    let reference = reference::sources(&grader.env.course, package);
    let batches = Batches::group(grader, package, &reference, members);

    let mut runs = Vec::new();
    for (number, case) in cases.iter().enumerate() {
        runs.push(grade_on_seeds(
            grader, package, &batches, number, case, seeds,
        ));
    }
    let results_by_case = try_join_all(runs).await?;

    // Compare each case's results on all seeds with its expected results.
    let mut problems = Vec::new();
    for (case, results) in cases.iter().zip(&results_by_case) {
        if let Some(problem) = judge_seeds(case, results) {
            problems.push(problem);
        }
    }
    Ok(problems)
}

/// Grades `case`, a mutant or a sample, on each of the seeds 1 to `seeds`. Returns the results in
/// that order.
///
/// `batches` holds programs that each combine several cases, to save compile time. `number`
/// identifies `case` among them. A case that no batch can run is compiled alone, once for all
/// seeds.
async fn grade_on_seeds(
    grader: &Grader,
    package: &Package,
    batches: &Batches<'_>,
    number: usize,
    case: &VerifyCase<'_>,
    seeds: u64,
) -> Result<Vec<RunResults>, RunError> {
    let phase = BuildPhase::new(grader, package);
    let own_build = OnceCell::new();

    let runs = (1..=seeds).map(|seed| {
        let phase = &phase;
        let own_build = &own_build;
        async move {
            let options = RunOptions {
                seed,
                ..grader.options.clone()
            };

            // This is `None` if no batch can run the case.
            if let Some(results) = batches.check(number, &case.scope, &options).await? {
                return Ok(results);
            }

            let compile = || phase.build(case.sources.clone(), BuildMode::Clean(&case.scope));
            match own_build.get_or_try_init(compile).await? {
                Ok(build) => build.run_checks(&case.scope, &options).await,
                // The sources were refused or did not compile. That is the result for every seed.
                Err(rejected) => Ok(rejected.clone()),
            }
        }
    });
    try_join_all(runs).await
}

/// Returns a problem that lists the seeds on which `case`, a mutant or a sample, got unexpected
/// results. Returns `None` if there are no such seeds. `results_by_seed` starts with seed 1.
fn judge_seeds(case: &VerifyCase<'_>, results_by_seed: &[RunResults]) -> Option<Problem> {
    let mut wrong_seeds = Vec::new();
    let mut all_differences = Vec::new();
    for (index, results) in results_by_seed.iter().enumerate() {
        let differences = (case.judge)(results);
        if !differences.is_empty() {
            wrong_seeds.push(index + 1);
            all_differences.extend(differences);
        }
    }

    let first = all_differences.first()?;
    Some(Problem::new(
        &case.location,
        format!("seeds {wrong_seeds:?}: {first}"),
    ))
}
