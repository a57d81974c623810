//! Compares `cohort` with a loop of another build's `grade`.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use clap::Args;
use moulinette::cohort::random_seed;
use moulinette::host::scheduler::available_cpus;

use crate::clock::{self, Usage};
use crate::{Result, class, print_table};

#[derive(Args)]
pub struct Cohort {
    /// The moulinette program to compare with; the target refers to commit 669fae8
    other: PathBuf,
    /// The other program's cache directory
    other_cache: PathBuf,
    /// The program to measure, which uses its default cache [default: the one beside this program]
    #[arg(long)]
    program: Option<PathBuf>,
    /// The size of the class
    #[arg(long, default_value_t = 100)]
    students: usize,
    /// The exercises that every student submits
    #[arg(long = "exercise", default_values = ["ex00", "ex01", "ex02", "ex03", "ex09"])]
    exercises: Vec<String>,
}

impl Cohort {
    fn command(&self) -> Result<Command> {
        let beside = env::current_exe()?.with_file_name("moulinette-under-test");
        Ok(Command::new(self.program.as_ref().unwrap_or(&beside)))
    }

    /// Grades a class with kits already built. Its new seed rules out results cached earlier.
    fn cohort(&self, input: &Path, output: &Path, exercises: &[String]) -> Result<Usage> {
        clock::run(self.command()?.args(["kit", "build"]).args(exercises))?;
        let mut command = self.command()?;
        command.arg("cohort").arg(input).arg("--output").arg(output);
        Ok(clock::run(command.args(exercises.iter().flat_map(|id| ["--exercise", id])))?.0)
    }

    /// Prints one line for the whole class, and one without the students who were given a hang.
    pub fn run(&self) -> Result<()> {
        let work = tempfile::tempdir()?;
        let (input, perfect) = (work.path().join("in"), work.path().join("perfect"));
        let students = class::generate(&input, self.students, &self.exercises)?;
        // The loop keeps its result cache, so it too grades untouched starters only once.
        let seed = random_seed()?;
        class::write_perfect(&perfect, &self.exercises)?;
        self.grade_with_other(&perfect, seed)?;
        let ours = self.cohort(&input, &work.path().join("all"), &self.exercises)?;
        let (mut total, mut hanging) = (0.0, 0.0);
        for (number, (folder, hangs)) in (1..).zip(&students) {
            let seconds = self.grade_with_other(folder, seed)?;
            eprintln!("loop: student {number} of {} took {seconds:.1} s", self.students);
            total += seconds;
            if *hangs {
                hanging += seconds;
                fs::remove_dir_all(folder)?;
            }
        }
        report(&format!("{} students", self.students), &ours, total)?;
        let rest = students.iter().filter(|(_, hangs)| !hangs).count();
        if (1..self.students).contains(&rest) {
            let ours = self.cohort(&input, &work.path().join("rest"), &self.exercises)?;
            report(&format!("{rest} without hangs"), &ours, total - hanging)?;
        }
        print_table("targets for the whole class: 3x, 90 % busy\n")?;
        Ok(())
    }

    fn grade_with_other(&self, folder: &Path, seed: u64) -> Result<f64> {
        let mut command = Command::new(&self.other);
        command
            .arg("grade")
            .arg(folder)
            .arg("--cache-dir")
            .arg(&self.other_cache);
        command.args(["--quiet", "--format=json", "--seed", &seed.to_string()]);
        Ok(
            clock::run(command.args(self.exercises.iter().flat_map(|id| ["--exercise", id])))?
                .0
                .wall,
        )
    }
}

fn report(name: &str, ours: &Usage, other: f64) -> Result<()> {
    let Usage {
        wall, cpu, own_memory, ..
    } = ours;
    let (speedup, busy) = (other / wall, 100.0 * cpu / wall / available_cpus() as f64);
    Ok(print_table(&format!(
        "{name:<18} {wall:.1} s against {other:.1} s: {speedup:.1}x; cores {busy:.0} % busy; {own_memory:.0} MiB\n"
    ))?)
}
