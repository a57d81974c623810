//! Compares `cohort` on a generated class with a loop of `cargo test` and with other builds.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use clap::Args;
use moulinette_cohort::random_seed;
use moulinette_course::Course;
use moulinette_host::scheduler::available_cpus;

use crate::clock::{self, Usage};
use crate::comparison::{self, Results};
use crate::program::{Compared, Program};
use crate::stage::Stage;
use crate::{Result, busy, class, print_table};

/// The time after which one student's `cargo test` counts as hung, in seconds.
const CARGO_TIMEOUT: &str = "60";

/// The exit status of `timeout` when it has stopped its command.
const TIMED_OUT: i32 = 124;

/// The number of students whom a program grades before the next program has its turn. A host's speed
/// can change by a tenth while one program grades a whole class.
const GROUP_SIZE: usize = 8;

/// The students whom one command grades.
#[derive(Clone)]
struct Group {
    /// The folder that holds the students' folders.
    input: PathBuf,
    students: Vec<PathBuf>,
}

/// A program with the class that it grades.
struct Run<'a> {
    program: &'a Program,
    groups: &'a [Group],
    /// The folder of rubrics that replace the program's own.
    rubrics: Option<PathBuf>,
}

#[derive(Args)]
pub struct Cohort {
    #[command(flatten)]
    programs: Compared,
    /// The size of the class
    #[arg(long, default_value_t = 100)]
    students: usize,
    /// The exercises that every student submits
    #[arg(long = "exercise", default_values = ["ex00", "ex01", "ex02", "ex03", "ex09"])]
    exercises: Vec<String>,
    /// Have the measured program grade the extensions too
    #[arg(long)]
    extensions: bool,
    /// Generate the other builds' class from this checkout, if their exercises have another API
    #[arg(long, value_name = "DIR", requires = "against")]
    other_checkout: Option<PathBuf>,
    /// Skip the loop of `cargo test`
    #[arg(long)]
    no_cargo: bool,
}

impl Cohort {
    /// Prints the times of each group, and then each program's total.
    pub fn run(&self) -> Result<()> {
        let stage = Stage::write(&crate::work()?, &self.exercises)?;
        let programs = self.programs.prepare(&self.exercises)?;

        // The class directories outlive the run, so that differing verdicts can be looked up.
        let work = stage.work.join("cohort");
        if work.exists() {
            fs::remove_dir_all(&work)?;
        }
        let groups = self.generate_groups(&stage.course, &work.join("measured"))?;
        let other_groups = match &self.other_checkout {
            Some(root) => self.generate_groups(&read_course(root)?, &work.join("other"))?,
            None => groups.clone(),
        };
        let students = Vec::from_iter(groups.iter().flat_map(|group| group.students.clone()));

        // A new seed rules out the results that an earlier run has cached.
        let seed = random_seed()?.to_string();
        let count = students.len();
        let exercises = self.exercises.len();
        let cpus = available_cpus();
        print_table(&format!(
            "{count} students, {exercises} exercises, {cpus} CPUs, seed {seed}, in {}\n",
            work.display()
        ))?;

        let rubrics = self
            .extensions
            .then(|| write_extended_rubrics(&stage, &work));
        let mut runs = vec![Run {
            program: &programs[0],
            groups: &groups,
            rubrics: rubrics.transpose()?,
        }];
        runs.extend(programs[1..].iter().map(|program| Run {
            program,
            groups: &other_groups,
            rubrics: None,
        }));

        let totals = self.grade_groups(&runs, &seed)?;
        for (index, program) in programs.iter().enumerate() {
            let (used, _) = &totals[index];
            let minutes = used.wall / 60.0 * 1000.0 / count as f64;
            let cpu_minutes = used.cpu / 60.0 * 1000.0 / count as f64;
            comparison::print_last(program, &totals[..=index])?;
            print_table(&format!(
                "  1,000 students would take {minutes:.0} min, CPU {cpu_minutes:.0} min\n"
            ))?;
        }

        if !self.no_cargo {
            eprintln!("running `cargo test`, load {}", busy());
            let workspace = work.join("workspace");
            warm_up(&stage, &programs[0], &workspace)?;
            self.compare_with_cargo(&workspace, &students, &totals[0].0)?;
        }
        Ok(())
    }

    /// Generates the class below `work`, and moves each student into the folder of a group.
    fn generate_groups(&self, course: &Course, work: &Path) -> Result<Vec<Group>> {
        let generated = work.join("generated");
        let students = class::generate(course, &self.exercises, &generated, self.students)?;
        if students.is_empty() {
            return Err("the class is empty; give more `--students`".into());
        }

        let mut groups = Vec::new();
        for (number, members) in students.chunks(GROUP_SIZE).enumerate() {
            let input = work.join(format!("group-{number}/input"));
            fs::create_dir_all(&input)?;

            let mut students = Vec::new();
            for folder in members {
                let student = input.join(folder.file_name().unwrap_or_default());
                fs::rename(folder, &student)?;
                students.push(student);
            }
            groups.push(Group { input, students });
        }
        Ok(groups)
    }

    /// Grades each group with every program. Returns the total usage and the results of each program.
    fn grade_groups(&self, runs: &[Run<'_>], seed: &str) -> Result<Vec<(Usage, Vec<Results>)>> {
        let mut totals: Vec<(Usage, Vec<Results>)> = Vec::new();
        totals.resize_with(runs.len(), Default::default);

        for number in 0..runs[0].groups.len() {
            // Alternate the order, so that a change of the host's speed favours no program.
            let mut order = Vec::from_iter(runs.iter().enumerate());
            if number % 2 == 1 {
                order.reverse();
            }

            for (index, run) in order {
                let program = run.program;
                let group = &run.groups[number];
                let output = group.input.with_file_name(format!("class-{index}"));
                let mut cohort = program.command(&["cohort", "--quiet", "--seed", seed]);
                cohort.args(self.exercises.iter().flat_map(|id| ["--exercise", id]));
                cohort.arg(&group.input).arg("--output").arg(&output);
                if let Some(rubrics) = &run.rubrics {
                    cohort.arg("--rubrics").arg(rubrics);
                }

                let (used, _) = clock::run(&mut cohort)?;
                let path = program.path.display();
                let times = comparison::times(&used);
                print_table(&format!("group {number}, {path}: {times}\n"))?;

                let (total, results) = &mut totals[index];
                total.add(&used);
                results.extend(read_results(&output, &group.students)?);
            }
        }
        Ok(totals)
    }

    /// Runs the public tests of each student in turn, and prints the total.
    fn compare_with_cargo(
        &self,
        workspace: &Path,
        students: &[PathBuf],
        ours: &Usage,
    ) -> Result<()> {
        let mut total = Usage::default();
        let mut not_compiled = 0;
        let mut hung = 0;
        for student in students {
            replace_sources(workspace, student, &self.exercises)?;
            let mut cargo = cargo_test(workspace, CARGO_TIMEOUT);
            let (used, output) = clock::measure(&mut cargo)?;
            let says = |text| String::from_utf8_lossy(&output.stderr).contains(text);
            match output.status.code() {
                Some(TIMED_OUT) => {
                    hung += 1;
                    continue;
                }
                Some(0) => {}
                Some(_) if says("error: test failed") => {}
                Some(_) if says("error: could not compile") => not_compiled += 1,
                _ => return Err(clock::describe_failure(&cargo, &output).into()),
            }
            total.wall += used.wall;
            total.cpu += used.cpu;
        }
        Ok(print_table(&format!(
            "cargo test: {}\n{}  students who ran no test, because an exercise did not compile: {not_compiled}\n  \
             students who hung, and whose time is left out: {hung}\n",
            comparison::times(&total),
            comparison::ratios(ours, &total)
        ))?)
    }
}

pub fn read_course(checkout: &Path) -> Result<Course> {
    // The checkout may be of another version, whose own program then grades it.
    let course = Course::read(checkout, Default::default())?;
    Ok(course.with_samples(checkout)?)
}

/// Copies the rubrics to a folder of `work`, with the extensions turned on. Returns that folder.
fn write_extended_rubrics(stage: &Stage, work: &Path) -> Result<PathBuf> {
    let rubrics = work.join("rubrics");
    stage.copy("rubrics", &rubrics)?;

    let mut rules = stage.manifest("rubrics/course.toml")?;
    rules.insert("extensions".to_owned(), true.into());
    fs::write(rubrics.join("course.toml"), rules.to_string())?;
    Ok(rubrics)
}

fn read_results(class: &Path, students: &[PathBuf]) -> Result<Vec<Results>> {
    let read = |student: &PathBuf| {
        let name = student.file_name().unwrap_or_default().display();
        let path = class.join(format!("scorecards/{name}.json"));
        Results::parse(
            &fs::read(&path)
                .map_err(|error| format!("cannot read `{}`: {error}", path.display()))?,
        )
    };
    students.iter().map(read).collect()
}

/// Writes a student's repository, and builds it with a correct solution, whose tests must pass.
fn warm_up(stage: &Stage, program: &Program, workspace: &Path) -> Result<()> {
    clock::run(
        program
            .command(&["init"])
            .arg(workspace)
            .args(&stage.exercises),
    )?;
    // Cargo then uses the same compiler as the graders.
    fs::remove_file(workspace.join("rust-toolchain.toml"))?;
    replace_sources(workspace, &stage.submission(), &stage.exercises)?;
    clock::run(&mut cargo_test(workspace, "infinity")).map(drop)
}

/// Copies a student's `src` folders. The starters' manifests stay, so no dependency is rebuilt.
pub fn replace_sources(workspace: &Path, student: &Path, exercises: &[String]) -> Result<()> {
    for id in exercises {
        let from = student.join(id).join("src");
        let to = workspace.join(id).join("src");
        fs::remove_dir_all(&to)?;
        clock::run(Command::new("cp").arg("-R").arg(from).arg(to))?;
    }
    Ok(())
}

/// `timeout` stops cargo's whole process group, and so the test program too.
pub fn cargo_test(workspace: &Path, seconds: &str) -> Command {
    let mut command = Command::new("timeout");
    command.args([
        seconds,
        "cargo",
        "test",
        "--workspace",
        "--no-fail-fast",
        "--test",
        "spec",
    ]);
    reset_cargo_settings(command.current_dir(workspace));
    command
}

/// Keeps `command` from inheriting settings, such as those of the cargo that started the benchmark.
pub fn reset_cargo_settings(command: &mut Command) {
    for (name, _) in env::vars_os() {
        let text = name.to_string_lossy();
        let prefixes = ["CARGO_", "RUSTFLAGS", "RUSTC", "RUST_BACKTRACE"];
        if text != "CARGO_HOME" && prefixes.iter().any(|prefix| text.starts_with(prefix)) {
            command.env_remove(name);
        }
    }
}
