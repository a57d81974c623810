//! `moulinette verify`: is the course sound?

use clap::Args;

use super::{CliError, Common, Exit, output, selection, session};
use crate::course::catalog::Catalog;
use crate::model::ids::ExerciseId;
use crate::run::RunOptions;
use crate::verify;
use crate::verify::concepts::Coverage;
use sandbox::SandboxMode;

/// The arguments of `moulinette verify`.
#[derive(Debug, Args)]
pub struct VerifyArgs {
    /// Which exercises [default: all]
    exercises: Vec<ExerciseId>,
    /// Also grade generated mutants of the references (needs the cargo-mutants program)
    #[arg(long)]
    mutants: bool,
    /// Try one in N of the mutants and samples, others whenever an exercise changes: for gates that must end in time
    #[arg(long, value_name = "N", default_value_t = 1, hide_default_value = true, value_parser = clap::value_parser!(u16).range(1..))]
    one_in: u16,
    /// Try everything anew, also what is unchanged since it was tried
    #[arg(long)]
    no_cache: bool,
    /// How many submissions to examine at once [default: the number of cores]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    jobs: Option<u16>,
}

/// Verifies exercises one after another and prints what is wrong with each.
pub(super) fn run(args: &VerifyArgs, common: &Common) -> Result<Exit, CliError> {
    let course = super::sample::course_with_samples(common)?;
    let selected = selection::exercises(&course, &args.exercises, common)?;
    let catalog = Catalog::read_with_extensions(&course, &selected)?;
    let machine = session::Machine::new(common, SandboxMode::Auto)?;
    let grader = machine.into_grader(course, common, args.jobs, RunOptions::default(), args.no_cache);
    let share = usize::from(args.one_in);
    if share > 1 {
        output::print(&format!(
            "one in {share} mutants and samples of each exercise; without `--one-in` all of them"
        ))?;
    }
    let mut sound = true;
    for (id, package) in &catalog.packages {
        let proof = session::run_interruptible(&grader, verify::exercise(&grader, package, &catalog.rules, share))??;
        let ((mutants, caught), (samples, right)) = (proof.mutants, proof.samples);
        let state = if proof.complaints.is_empty() {
            "sound"
        } else {
            "NOT SOUND"
        };
        let known = match proof.known {
            0 => String::new(),
            known => format!("; {known} unchanged since they were tried"),
        };
        output::print(&format!(
            "{id} {state}: {caught}/{mutants} mutants caught, {right}/{samples} samples as expected, {} checks{known}",
            package.checks.len()
        ))?;
        for complaint in &proof.complaints {
            output::print(&format!("  {complaint}"))?;
        }
        sound &= proof.complaints.is_empty();
        if args.mutants {
            let generated = session::run_interruptible(&grader, verify::generated::run(&grader, package))?
                .map_err(|error| CliError::Failed(error.to_string()))?;
            sound &= generated.is_enough();
            output::print(&generated.to_string())?;
        }
    }
    if selected.is_empty() {
        let coverage = Coverage::of(&catalog);
        sound &= coverage.complaints.is_empty();
        output::print(&coverage.to_string())?;
    }
    if !grader.env.course.has_samples() {
        output::print(&format!("no samples were checked: {}", super::sample::NO_SAMPLES))?;
    }
    Ok(if sound { Exit::Done } else { Exit::Below })
}
