//! Compares builds of the grader on the `perfect` sample of every exercise, with their kits built.

use std::slice;

use clap::Args;

use crate::clock::{self, Usage};
use crate::comparison::{self, Results};
use crate::program::{Compared, Program};
use crate::stage::Stage;
use crate::table::median;
use crate::{Result, print_table};

#[derive(Args)]
pub struct Whole {
    #[command(flatten)]
    programs: Compared,
    /// The number of rounds
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..))]
    runs: u32,
    /// The exercises to measure [default: all]
    #[arg(long = "exercise", value_name = "exNN")]
    exercises: Vec<String>,
    /// Grade each exercise with a command of its own, and add up the times
    #[arg(long)]
    one_by_one: bool,
}

impl Whole {
    /// Prints the median times of each command, and then each program's total.
    pub fn run(&self) -> Result<()> {
        let stage = Stage::write(&crate::work()?, &self.exercises)?;
        let programs = self.programs.prepare(&stage.exercises)?;

        let selections: Vec<&[String]> = if self.one_by_one {
            stage.exercises.iter().map(slice::from_ref).collect()
        } else {
            vec![&stage.exercises]
        };

        let mut totals: Vec<(Usage, Vec<Results>)> = Vec::new();
        totals.resize_with(programs.len(), Default::default);
        for exercises in selections {
            let measurements = self.measure(&programs, &stage, exercises)?;

            let mut line = exercises.join(" ");
            for (measurement, (total, results)) in measurements.into_iter().zip(&mut totals) {
                let used = median_usage(&measurement.usages);
                line += &format!(" | {}", comparison::times(&used));
                total.add(&used);
                results.extend(measurement.results);
            }
            print_table(&format!("{line}\n"))?;
        }

        for (index, program) in programs.iter().enumerate() {
            comparison::print_last(program, &totals[..=index])?;
        }
        Ok(())
    }

    /// Grades `exercises` with each program in every round. Returns one measurement per program.
    fn measure(
        &self,
        programs: &[Program],
        stage: &Stage,
        exercises: &[String],
    ) -> Result<Vec<Measurement>> {
        let mut measurements = Vec::new();
        measurements.resize_with(programs.len(), Measurement::default);

        for round in 0..self.runs {
            // Alternate the order, so that a change of the host's load favours no program.
            let mut order = Vec::from_iter(programs.iter().zip(&mut measurements));
            if round % 2 == 1 {
                order.reverse();
            }

            for (program, measurement) in order {
                let mut grade = program.command(&comparison::GRADE);
                grade.args(exercises.iter().flat_map(|id| ["--exercise", id]));
                grade.arg(stage.submission());

                let (used, scorecard) = clock::run(&mut grade)?;
                measurement.usages.push(used);
                measurement.results.push(Results::parse(&scorecard)?);
            }
        }
        Ok(measurements)
    }
}

/// The rounds of one command.
#[derive(Default)]
struct Measurement {
    usages: Vec<Usage>,
    results: Vec<Results>,
}

/// Returns the median of each figure.
fn median_usage(usages: &[Usage]) -> Usage {
    let median_of = |figure: fn(&Usage) -> f64| median(usages.iter().map(figure).collect());
    Usage {
        wall: median_of(|used| used.wall),
        cpu: median_of(|used| used.cpu),
        own_memory: median_of(|used| used.own_memory),
        memory: median_of(|used| used.memory),
        ..Usage::default()
    }
}
