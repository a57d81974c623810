//! Benchmarks of the grader, relative to `cargo test` or to other builds. See `docs/speed.md`.
//! The [`experiments`] measure the checks of the course instead.
//!
//! ```text
//! cargo run --release --features bench --bin bench -- --help
//! ```
//!
//! Repeated measurements alternate between the compared commands, so that background load has
//! little effect on their ratio, and are reported as medians.

use std::path::PathBuf;
use std::process::ExitCode;
use std::{env, fs, io};

use clap::{Args, Parser, Subcommand};

mod baseline;
mod class;
mod clock;
mod cohort;
mod comparison;
mod experiments;
mod faults;
mod new_course;
mod ours;
mod program;
mod stage;
mod stall;
mod students;
mod sync;
mod table;
mod trace;
mod whole;

use baseline::{Baseline, Profile};
use clock::Usage;
use ours::Ours;
use program::Measured;
use stage::Stage;
use table::Figures;

/// Errors are only printed, so they need no structure.
type Result<T, E = Box<dyn std::error::Error>> = std::result::Result<T, E>;

#[derive(Parser)]
#[command(name = "bench", about = "Measures moulinette", max_term_width = 110)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Compare each exercise with `cargo test` and check the speed targets
    Speed(Speed),
    /// Compare grading a correct solution of every exercise with other builds
    Whole(whole::Whole),
    /// Check that killed or stopped processes and shortages never change a mark
    Faults(faults::Campaign),
    /// Check that one misbehaving student neither stalls a class nor changes its marks
    Stall(stall::Stall),
    /// Compare `cohort` on a generated class with a loop of `cargo test` and with other builds
    Cohort(cohort::Cohort),
    /// Compare what one new upload costs `sync` in a large class with grading it alone
    Sync(sync::Sync),
    /// Compare the first grading in a new course with another build, and later ones with `cargo test`
    NewCourse(new_course::NewCourse),
    /// Check that independent solutions and their edits get the marks that they deserve
    Variants(experiments::variants::Variants),
    /// Measure budgets repeatedly: correct samples must pass and slow mutants must fail
    Budgets(experiments::budgets::Budgets),
    /// Check that the mark of each reference never rises as it is slowed down
    Slowdown(experiments::slowdown::Slowdown),
    /// Grade in-process and print a time breakdown (used by `speed`)
    #[command(hide = true)]
    RunChecks(ours::RunChecks),
}

#[derive(Args)]
struct Speed {
    /// Number of rounds after the warm-up
    #[arg(long, default_value_t = 5)]
    runs: usize,
    /// The exercises to measure [default: all with a `perfect` sample]
    #[arg(long = "exercise", value_name = "exNN")]
    exercises: Vec<String>,
    /// Skip `verify`, the slowest measurement
    #[arg(long)]
    no_verify: bool,
    #[command(flatten)]
    measured: Measured,
}

fn main() -> ExitCode {
    // The sandbox of an experiment starts its helper processes from this executable.
    if let Some(status) = sandbox::run_if_child() {
        return status;
    }

    let done = match Cli::parse().command {
        Command::Speed(speed) => measure(&speed),
        Command::Whole(whole) => whole.run(),
        Command::Faults(campaign) => campaign.run(),
        Command::Stall(stall) => stall.run(),
        Command::Cohort(cohort) => cohort.run(),
        Command::Sync(sync) => sync.run(),
        Command::NewCourse(new_course) => new_course.run(),
        Command::Variants(variants) => variants.run(),
        Command::Budgets(budgets) => budgets.run(),
        Command::Slowdown(slowdown) => slowdown.run(),
        Command::RunChecks(run_checks) => run_checks.run(),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("bench: {error}");
            ExitCode::FAILURE
        }
    }
}

/// Returns the working directory. It must be accessible to sandbox users, and its name must not
/// match the grader's temporary directories.
fn work() -> Result<PathBuf> {
    let work = env::temp_dir().join("bench-of-moulinette");
    fs::create_dir_all(&work)?;
    Ok(work)
}

fn measure(speed: &Speed) -> Result<()> {
    let stage = Stage::write(&work()?, &speed.exercises)?;
    let ours = Ours::prepare(&stage, &speed.measured)?;
    let baselines = stage
        .exercises
        .iter()
        .map(|exercise| Baseline::write(&stage, exercise));
    let baselines = baselines.collect::<Result<Vec<_>>>()?;
    eprintln!("warming up: dependencies of both sides, once");
    for baseline in &baselines {
        for profile in Profile::ALL {
            baseline.run(profile)?;
        }
    }
    ours.warm_up()?;
    let mut figures = Figures::new(&stage.exercises);
    for round in 0..speed.runs {
        eprintln!("round {} of {}, load {}", round + 1, speed.runs, busy());
        let mut tasks = tasks(stage.exercises.len());
        if round % 2 == 1 {
            tasks.reverse();
        }
        for task in tasks {
            figures.add(task, run(task, &baselines, &ours)?);
        }
    }
    if !speed.no_verify {
        figures.verify = Some(ours.verify(&stage.exercises[0])?);
    }
    print_table(&figures.table())?;
    Ok(())
}

/// A command to measure. The number is an index into the exercises.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Task {
    /// `cargo test`.
    Cargo(usize, Profile),
    /// Public and hidden checks, without budgets.
    Functional(usize),
    /// Public and hidden checks with one job slot, for the time breakdown.
    OneByOne(usize),
    /// `moulinette grade --no-cache`.
    Graded(usize),
    /// Public and hidden checks of all exercises, two at a time.
    FunctionalTogether,
    /// `moulinette grade --no-cache` of all exercises, two at a time.
    GradedTogether,
    /// `moulinette grade` of all exercises, unchanged since the last time.
    Again,
    /// `moulinette --help`.
    Help,
}

fn tasks(exercises: usize) -> Vec<Task> {
    let each = |at| {
        Profile::ALL
            .map(|profile| Task::Cargo(at, profile))
            .into_iter()
            .chain([Task::Functional(at), Task::OneByOne(at), Task::Graded(at)])
    };
    (0..exercises)
        .flat_map(each)
        .chain([
            Task::FunctionalTogether,
            Task::GradedTogether,
            Task::Again,
            Task::Help,
        ])
        .collect()
}

fn run(task: Task, baselines: &[Baseline<'_>], ours: &Ours<'_>) -> Result<Usage> {
    match task {
        Task::Cargo(at, profile) => baselines[at].run(profile),
        Task::Functional(at) => ours.functional(Some(at)),
        Task::OneByOne(at) => ours.one_by_one(at),
        Task::FunctionalTogether => ours.functional(None),
        Task::Graded(at) => ours.graded(Some(at)),
        Task::GradedTogether => ours.graded(None),
        Task::Again => ours.again(),
        Task::Help => ours.help(),
    }
}

/// Returns the one-minute load average.
fn busy() -> String {
    let text = fs::read_to_string("/proc/loadavg").unwrap_or_default();
    text.split(' ').next().unwrap_or("unknown").to_owned()
}

fn print_table(text: &str) -> io::Result<()> {
    use io::Write as _;
    io::stdout().lock().write_all(text.as_bytes())
}
