//! Compares grading the whole course with running `cargo test` on each exercise in turn.

use clap::Args;

use crate::baseline::{Baseline, Profile};
use crate::clock::Usage;
use crate::ours::Ours;
use crate::{Result, busy, print_table, stage};

#[derive(Args)]
pub struct Whole {
    /// Number of rounds after the warm-up
    #[arg(long, default_value_t = 1)]
    runs: usize,
}

/// A metric with its target and one value per round.
struct Figure {
    what: &'static str,
    most: f64,
    unit: &'static str,
    measured: Vec<f64>,
}

impl Whole {
    /// Measures and prints.
    pub fn run(&self) -> Result<()> {
        let stage = stage::Stage::write(&crate::work()?, &[])?;
        let ours = Ours::build(&stage)?;
        let baselines = stage.exercises.iter().map(|exercise| Baseline::write(&stage, exercise));
        let baselines = baselines.collect::<Result<Vec<_>>>()?;
        eprintln!("warming up: dependencies of both sides, once");
        for baseline in &baselines {
            baseline.run(Profile::Default)?;
        }
        ours.warm_up()?;
        let figure = |what, most, unit| Figure {
            what,
            most,
            unit,
            measured: Vec::new(),
        };
        let mut figures = [
            figure("public and hidden checks, wall vs all `cargo test`", 0.22, ""),
            figure("graded with budgets, wall vs all `cargo test`", 0.4, ""),
            figure("memory of the grader and its child processes", 2048.0, "MiB"),
            figure("unchanged, from the cache", 0.5, "s"),
        ];
        let mut text = String::new();
        for round in 0..self.runs {
            eprintln!("round {} of {}, load {}", round + 1, self.runs, busy());
            let cargo = baselines.iter().map(|baseline| baseline.run(Profile::Default));
            let cargo = cargo.collect::<Result<Vec<Usage>>>()?;
            let sum = |part: fn(&Usage) -> f64| cargo.iter().map(part).sum::<f64>();
            let (wall, cpu) = (sum(|used| used.wall), sum(|used| used.cpu));
            let (functional, graded, again) = (ours.functional(None)?, ours.graded(None)?, ours.again()?);
            text += &format!(
                "{} exercises, wall s (cpu s): `cargo test` {wall:.1} ({cpu:.1})",
                cargo.len()
            );
            for (name, used) in [("public and hidden checks", &functional), ("graded", &graded)] {
                text += &format!(", {name} {:.1} ({:.1})", used.wall, used.cpu);
            }
            text += &format!(", from the cache {:.2}\n", again.wall);
            let memory = functional.memory.max(graded.memory);
            let measured = [functional.wall / wall, graded.wall / wall, memory, again.wall];
            for (figure, measured) in figures.iter_mut().zip(measured) {
                figure.measured.push(measured);
            }
        }
        for Figure {
            what,
            most,
            unit,
            measured,
        } in figures
        {
            let median = crate::table::median(measured);
            let verdict = if median <= most { "met" } else { "NOT MET" };
            text += &format!("  {what:<58}<= {most:>7} {unit:<4}{median:>9.3} {unit:<4} {verdict}\n");
        }
        Ok(print_table(&text)?)
    }
}
