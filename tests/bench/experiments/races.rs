//! Checks that race mutants are caught on every seed, and that the checks that catch them never
//! fail a correct sample.

use clap::{Args, value_parser};
use moulinette_authoring::verify::mutants::Mutant;
use moulinette_authoring::verify::{samples, seeds};
use moulinette_course::catalog::Package;
use moulinette_model::ids::CheckKind;

use super::{Options, Report, Setup};
use crate::Result;

#[derive(Args)]
pub struct Races {
    /// Run each case on the seeds 1 to N
    #[arg(long, value_name = "N", default_value_t = 20, value_parser = value_parser!(u64).range(1..))]
    seeds: u64,
    #[command(flatten)]
    options: Options,
}

impl Races {
    pub fn run(&self) -> Result<()> {
        let setup = Setup::new(&self.options)?;
        setup.run(1, async |package| self.check(&setup, package).await)
    }

    async fn check(&self, setup: &Setup, package: &Package) -> Result<Report> {
        let mut report = Report::default();
        let mut mutants = setup.read_mutants(package, &mut report);
        mutants.retain(|mutant| mutant.declared.race);

        let mut race_checks = Vec::new();
        for mutant in &mutants {
            race_checks.extend(&mutant.declared.caught_by);
        }
        let correct = samples::correct_cases(&setup.grader.env.course, package, |id| {
            id.kind() == CheckKind::Hidden && race_checks.contains(&id)
        });
        let sample_count = correct.len();

        let mut cases: Vec<_> = mutants.iter().map(Mutant::case).collect();
        cases.extend(correct);
        for problem in seeds::run_cases(&setup.grader, package, &cases, self.seeds).await? {
            report.problems.push(problem.to_string());
        }

        report.summary = format!(
            "{} race mutants and {sample_count} correct samples on {} seeds, {} with wrong results",
            mutants.len(),
            self.seeds,
            report.problems.len()
        );
        Ok(report)
    }
}
