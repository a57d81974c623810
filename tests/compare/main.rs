//! Compares the grader with `cargo test` on generated courses. See `docs/testing.md`.
//!
//! 1. `plan` chooses each [`Combination`] of a layout, names, tests and so on.
//! 2. `package` makes its starter, its solution, and a right and a wrong submission.
//! 3. `batch` adopts, grades and hands out many of them at once, through the command line only.
//! 4. `verdicts` compares the grades with those of `cargo`, and `sentinels` searches what students get.
//! 5. `properties` tests that each verdict stands alone, and that deleting code earns nothing.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
use nix::sys::resource::{UsageWho, getrusage};
use nix::sys::time::TimeValLike;

mod batch;
mod cargo;
mod combination;
mod course_tests;
mod package;
mod plan;
mod properties;
mod sentinels;
mod sources;
mod verdicts;

use batch::Outcome;
use combination::Combination;
use plan::Plan;

/// Errors are only printed, so they need no structure.
type Result<T, E = Box<dyn std::error::Error + Send + Sync>> = std::result::Result<T, E>;

/// The number of combinations in one course. They share the cost of its handout.
const BATCH_SIZE: usize = 30;

/// Compares moulinette with `cargo test` on generated courses, and searches handouts for leaks
#[derive(Parser)]
#[command(name = "compare")]
struct Cli {
    /// The build of moulinette to test
    program: PathBuf,
    /// The number of combinations
    #[arg(long, default_value_t = 300)]
    count: usize,
    /// Stop once every value has occurred
    #[arg(long, conflicts_with = "count")]
    short: bool,
    /// Run only the combinations with these numbers
    #[arg(long, value_name = "N", value_delimiter = ',', conflicts_with_all = ["count", "short"])]
    only: Vec<usize>,
    /// Chooses the combinations
    #[arg(long, default_value_t = 0)]
    seed: u64,
    /// Print the combinations, and run none
    #[arg(long)]
    list: bool,
}

/// The counts that end a run.
#[derive(Default)]
struct Tally {
    /// The number of combinations with each outcome.
    outcomes: BTreeMap<String, usize>,
    /// The number of verdicts that equal cargo's.
    equal_verdicts: usize,
    /// The numbers of the combinations that failed.
    failed: Vec<usize>,
}

fn main() -> ExitCode {
    match run(&Cli::parse()) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("compare: {error}");
            ExitCode::from(2)
        }
    }
}

/// Returns whether every combination passed.
fn run(cli: &Cli) -> Result<bool> {
    let combinations = choose(cli);
    if cli.list {
        for combination in &combinations {
            println!("{combination}");
        }
        return Ok(true);
    }

    let program = cli.program.canonicalize();
    let program = program.map_err(|error| format!("`{}`: {error}", cli.program.display()))?;

    let mut tally = Tally::default();
    for batch in combinations.chunks(BATCH_SIZE) {
        for (combination, outcome) in batch.iter().zip(batch::run(&program, batch)?) {
            tally.add(combination, outcome);
        }
        let done: usize = tally.outcomes.values().sum();
        println!("{done} of {} done", combinations.len());
    }

    tally.print(cli)?;
    Ok(tally.failed.is_empty())
}

/// Returns the combinations to run, and prints how much they cover.
fn choose(cli: &Cli) -> Vec<Combination> {
    let mut plan = Plan::new(cli.seed);
    let mut combinations = Vec::new();
    if cli.short {
        while !plan.covers_every_value() {
            combinations.push(plan.choose_next());
        }
    } else {
        let count = cli.only.iter().copied().max().unwrap_or(cli.count);
        combinations.extend((0..count).map(|_| plan.choose_next()));
    }

    if cli.only.is_empty() {
        let (covered, possible) = plan.count_pairs();
        let count = combinations.len();
        println!("{count} combinations have {covered} of the {possible} possible pairs of values");
    } else {
        combinations.retain(|combination| cli.only.contains(&combination.number));
    }
    combinations
}

impl Tally {
    /// Counts an outcome, and prints it if it is a failure.
    fn add(&mut self, combination: &Combination, outcome: Outcome) {
        let heading = match outcome {
            Outcome::Refused => "refused for the expected reason".to_owned(),
            Outcome::Agrees(comparison) => {
                self.equal_verdicts += comparison.equal;
                let reasons = Vec::from_iter(comparison.documented);
                if reasons.is_empty() {
                    "all verdicts equal cargo's".to_owned()
                } else {
                    format!("differ as documented: {}", reasons.join("; "))
                }
            }
            Outcome::Failed { problems, folder } => {
                println!("FAILED {combination}");
                for problem in problems {
                    println!("  {}", problem.trim_end().replace('\n', "\n    "));
                }
                println!("  its files are in {}", folder.display());
                self.failed.push(combination.number);
                "FAILED".to_owned()
            }
        };
        *self.outcomes.entry(heading).or_default() += 1;
    }

    fn print(&self, cli: &Cli) -> Result<()> {
        for (heading, count) in &self.outcomes {
            println!("{count:5}  {heading}");
        }

        let usage = getrusage(UsageWho::RUSAGE_CHILDREN)?;
        let seconds = (usage.user_time() + usage.system_time()).num_seconds();
        let verdicts = self.equal_verdicts;
        println!("{verdicts} equal verdicts in those that passed; {seconds} s of CPU time");

        if let Some(number) = self.failed.first() {
            let program = cli.program.display();
            let seed = cli.seed;
            println!("to repeat one: compare {program} --seed {seed} --only {number}");
        }
        Ok(())
    }
}
