//! Compares builds of the grader on the `perfect` sample of every exercise, with their kits built.

use clap::Args;

use crate::clock::{self, Usage};
use crate::comparison::{self, Results};
use crate::program::Compared;
use crate::stage::Stage;
use crate::table::median;
use crate::{Result, busy};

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
}

impl Whole {
    /// Prints each round, and then the medians.
    pub fn run(&self) -> Result<()> {
        let stage = Stage::write(&crate::work()?, &self.exercises)?;
        let programs = self.programs.prepare(&stage.exercises)?;
        let mut rounds = Vec::from_iter(
            programs
                .iter()
                .map(|program| (program, Vec::new(), Vec::new())),
        );
        for round in 1..=self.runs {
            let mut order = Vec::from_iter(&mut rounds);
            if round % 2 == 0 {
                order.reverse();
            }
            for (program, all, results) in order {
                let mut grade = program.command(&comparison::GRADE);
                grade.args(stage.exercises.iter().flat_map(|id| ["--exercise", id]));
                let (used, card) = clock::run(grade.arg(stage.submission()))?;
                let path = program.path.display();
                let times = comparison::times(&used);
                eprintln!("round {round}: {path}: {times}, load {}", busy());
                all.push(used);
                results.push(Results::parse(&card)?);
            }
        }
        let mut runs = Vec::new();
        for (program, all, results) in rounds {
            let median = |part: fn(&Usage) -> f64| median(all.iter().map(part).collect());
            let used = Usage {
                wall: median(|used| used.wall),
                cpu: median(|used| used.cpu),
                own_memory: median(|used| used.own_memory),
                memory: median(|used| used.memory),
                ..Usage::default()
            };
            runs.push((used, results));
            comparison::print_last(program, &runs)?;
        }
        Ok(())
    }
}
