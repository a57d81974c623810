//! Checks that a further fault does not raise the mark of a safety mutant.
//!
//! The further fault is either the exercise's harmless panics, or `todo!()` in a right function.
//! The functions without which the harmful code cannot run stay as they are.

use clap::Args;
use moulinette_authoring::verify::case::{self, VerifyCase};
use moulinette_authoring::verify::mutants::{self, Mutant};
use moulinette_authoring::verify::{core_api, score_results};
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_model::ids::CheckId;
use moulinette_model::points::Points;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_submission::load::Sources;

use super::{Options, Report, Setup};
use crate::Result;

#[derive(Args)]
pub struct AddedFaults {
    /// The number of safety mutants of each exercise
    #[arg(long, value_name = "N", default_value_t = 1)]
    mutants: usize,
    /// The number of functions that are replaced in each mutant, one at a time
    #[arg(long, value_name = "N", default_value_t = 4)]
    functions: usize,
    #[command(flatten)]
    options: Options,
}

/// A safety mutant with a further fault.
struct Variant {
    fault: String,
    sources: Sources,
}

impl AddedFaults {
    /// Runs the experiment on the named exercises, or else on all.
    pub fn run(&self) -> Result<()> {
        let setup = Setup::new(&self.options)?;
        setup.run(2, async |package| self.check(&setup, package).await)
    }

    async fn check(&self, setup: &Setup, package: &Package) -> Result<Report> {
        let mut report = Report::default();
        let all = setup.read_mutants(package, &mut report);
        let reference = reference::sources(&setup.grader.env.course, package);

        let mut candidates = Vec::new();
        for mutant in all.iter().filter(|it| it.breaks_safety()) {
            let with_panics = mutant.add_panics(&all, &reference);
            if with_panics.files != mutant.case().sources.files {
                candidates.push((mutant, with_panics));
            }
        }
        if candidates.is_empty() {
            let problem = "no mutant with `panics = true` can be added to a safety mutant";
            report.problems.push(problem.to_owned());
        }

        let mut count = 0;
        for (mutant, with_panics) in spread(candidates, self.mutants) {
            let mut variants = self.replace_functions(package, mutant, &reference);
            variants.push(Variant {
                fault: "harmless panics".to_owned(),
                sources: with_panics,
            });

            count += variants.len();
            report
                .problems
                .extend(find_rises(setup, package, mutant, variants).await?);
        }
        report.summary = format!("{count} faults added");
        Ok(report)
    }

    /// Returns variants of `mutant`, each with `todo!()` in one right function.
    fn replace_functions(
        &self,
        package: &Package,
        mutant: &Mutant,
        reference: &Sources,
    ) -> Vec<Variant> {
        let harmful = mutant.harmful_functions(reference);
        let exercise = &package.exercise;
        let names = exercise.core.iter().chain(exercise.side.keys());
        let right_functions = names.filter(|name| !harmful.contains(*name)).collect();

        let mut variants = Vec::new();
        for name in spread(right_functions, self.functions) {
            variants.push(Variant {
                fault: format!("`todo!()` in `{name}`"),
                sources: core_api::stub(&mutant.case().sources, &[name.clone()].into()),
            });
        }
        variants
    }
}

/// Returns at most `count` evenly spaced `items`, starting from the last item.
fn spread<T>(items: Vec<T>, count: usize) -> Vec<T> {
    let distance = (items.len() / count.max(1)).max(1);
    items
        .into_iter()
        .rev()
        .step_by(distance)
        .take(count)
        .collect()
}

/// Returns a message for each of the `variants` that gets a higher mark than `mutant`.
async fn find_rises(
    setup: &Setup,
    package: &Package,
    mutant: &Mutant,
    variants: Vec<Variant>,
) -> Result<Vec<String>> {
    let original = mutant.case();
    let (mark, failed) = grade(setup, package, original.sources).await?;

    // A mark can rise only if a failed check passes, so most variants need no whole grading.
    let mut cases = Vec::new();
    for variant in &variants {
        cases.push(VerifyCase {
            location: variant.fault.clone(),
            sources: variant.sources.clone(),
            scope: Scope::Only(failed.clone()),
            compiles: true,
            judge: Box::new(list_passes),
        });
    }
    let outcomes = case::run(&setup.grader, package, &cases).await?;

    let mut rises = Vec::new();
    for (variant, outcome) in variants.into_iter().zip(outcomes) {
        if outcome.differences.is_empty() {
            continue;
        }

        let (new_mark, _) = grade(setup, package, variant.sources).await?;
        if new_mark > mark {
            rises.push(format!(
                "{} gets {mark}, but {new_mark} with {}; it then passes {}",
                original.location,
                variant.fault,
                outcome.differences.join(", ")
            ));
        }
    }
    Ok(rises)
}

/// Returns the mark of `sources`, and the checks that do not pass. Capped work earns no budget, so
/// budgets are not measured.
async fn grade(
    setup: &Setup,
    package: &Package,
    sources: Sources,
) -> Result<(Points, Vec<CheckId>)> {
    let results = setup
        .grader
        .check(package, sources, &Scope::WithoutBudgets)
        .await?;
    let mark = score_results(package, &setup.catalog.rules, &results).percentage;

    let checks = mutants::graded_checks(&results)?;
    let failed = checks.iter().filter(|check| !check.verdict.is_pass());
    Ok((mark, failed.map(|check| check.id.clone()).collect()))
}

/// Returns the IDs of the checks that have passed, or else the reason why no check ran.
fn list_passes(results: &RunResults) -> Vec<String> {
    match mutants::graded_checks(results) {
        Ok(checks) => {
            let passed = checks.iter().filter(|check| check.verdict.is_pass());
            passed.map(|check| check.id.to_string()).collect()
        }
        Err(reason) => vec![reason.to_string()],
    }
}
