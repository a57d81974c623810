//! Measures moulinette, both as a command and in-process.

use std::env;
use std::ffi::OsStr;
use std::path::PathBuf;
use std::process::Command;
use std::sync::Arc;
use std::time::Instant;

use clap::Args;
use futures_util::future::try_join_all;
use moulinette_compile::context::Environment;
use moulinette_compile::kit::Kit;
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Package};
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunOptions;
use moulinette_host::scheduler::{HostSlots, ScheduledSandbox, Scheduler, block_on};
use moulinette_host::toolchain::Toolchain;
use moulinette_model::ids::{CheckKind, ExerciseId};
use moulinette_model::progress::Silent;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::{self, LoadLimits, LoadOutcome, Submission};
use sandbox::{ProcessSandbox, SandboxMode};

use crate::Result;
use crate::clock::{self, Usage};
use crate::program::{Measured, Program};
use crate::stage::Stage;
use crate::trace::{Split, Traced};

/// The value of `--jobs`.
const JOBS: &str = "2";

/// The grader under test and the submission that it grades.
pub struct Ours<'a> {
    pub stage: &'a Stage,
    pub program: Program,
}

impl<'a> Ours<'a> {
    pub fn prepare(stage: &'a Stage, measured: &Measured) -> Result<Self> {
        let program = measured.prepare()?;
        Ok(Self { stage, program })
    }

    /// Builds the kit and the baselines, and fills the result cache.
    pub fn warm_up(&self) -> Result<()> {
        self.functional(None)?;
        self.graded(None)?;
        self.again()?;
        Ok(())
    }

    /// `moulinette --help`.
    pub fn help(&self) -> Result<Usage> {
        Ok(clock::run(Command::new(&self.program.path).arg("--help"))?.0)
    }

    /// `moulinette grade --no-cache` of one exercise, or of all, two at a time.
    pub fn graded(&self, exercise: Option<usize>) -> Result<Usage> {
        self.grade(&["--no-cache"], exercise)
    }

    /// Grades all exercises from the result cache.
    pub fn again(&self) -> Result<Usage> {
        self.grade(&[], None)
    }

    fn grade(&self, options: &[&str], exercise: Option<usize>) -> Result<Usage> {
        let mut command = self.program.command(&[
            "grade",
            "--quiet",
            "--format=terminal",
            "--fail-under",
            "99",
        ]);
        command
            .args(options)
            .arg(self.stage.submission())
            .args(["--jobs", JOBS]);
        self.choose(&mut command, exercise);
        Ok(clock::run(&mut command)?.0)
    }

    /// Runs the public and hidden checks of one exercise, or of all.
    pub fn functional(&self, exercise: Option<usize>) -> Result<Usage> {
        self.run_checks(exercise, JOBS)
    }

    /// Runs one exercise with one job slot, so that gaps between jobs are the grader's overhead.
    pub fn one_by_one(&self, exercise: usize) -> Result<Usage> {
        self.run_checks(Some(exercise), "1")
    }

    fn run_checks(&self, exercise: Option<usize>, jobs: &str) -> Result<Usage> {
        let mut command = Command::new(env::current_exe()?);
        command
            .arg("run-checks")
            .arg("--program")
            .arg(&self.program.path)
            .arg("--cache")
            .arg(&self.program.cache);
        command.arg(self.stage.submission()).args(["--jobs", jobs]);
        self.choose(&mut command, exercise);
        let (mut used, answer) = clock::run(&mut command)?;
        used.split = Some(serde_json::from_slice(&answer)?);
        Ok(used)
    }

    /// `moulinette verify` of one exercise, without generated mutants.
    pub fn verify(&self, exercise: &str) -> Result<Usage> {
        Ok(clock::run(
            self.program
                .command(&["verify", "--quiet", "--no-cache"])
                .arg(exercise),
        )?
        .0)
    }

    pub fn choose(&self, command: &mut Command, exercise: Option<usize>) {
        let exercises = &self.stage.exercises;
        for id in exercise.map_or(exercises.as_slice(), |at| {
            std::slice::from_ref(&exercises[at])
        }) {
            command.args(["--exercise", id]);
        }
    }
}

/// The arguments of an in-process measurement.
#[derive(Debug, Args)]
pub struct RunChecks {
    /// The moulinette program, which starts sandboxed processes.
    #[arg(long)]
    program: PathBuf,
    /// The cache directory.
    #[arg(long)]
    cache: PathBuf,
    /// The number of job slots.
    #[arg(long)]
    jobs: usize,
    /// The exercises to grade.
    #[arg(long = "exercise")]
    exercises: Vec<ExerciseId>,
    /// The submission.
    submission: PathBuf,
}

impl RunChecks {
    /// Runs the checks and prints the time breakdown as JSON.
    pub fn run(&self) -> Result<()> {
        let started = Instant::now();
        let course = Course::embedded(moulinette::embedded());
        let catalog = Catalog::read(&course, &self.exercises)?;
        let submission = load::read(
            &self.submission,
            &catalog.exercises(),
            &catalog.rules.exercises,
            &self.exercises,
            &LoadLimits::default(),
        )?;
        let toolchain = Toolchain::locate(OsStr::new("rustc"), &self.cache)?;
        let kit = Kit::locate(&self.cache, &course, &toolchain);
        let sandbox = Arc::new(Traced::new(ProcessSandbox::new(
            self.program.clone(),
            SandboxMode::Auto,
        )?));
        let env = Environment {
            engine_digest: moulinette::ENGINE_DIGEST,
            course,
            kit,
            toolchain: toolchain.for_jobs(&*sandbox, &self.cache)?,
            sandbox: ScheduledSandbox(sandbox.clone()),
            sandbox_mode: "auto",
            scratch: env::temp_dir(),
            scheduler: Scheduler::new(Some(self.jobs), HostSlots::from_env()),
            observer: Box::new(Silent),
        };
        let grader = Grader {
            env: Arc::new(env),
            options: RunOptions {
                shrink: true,
                ..RunOptions::default()
            },
            cache: None,
        };
        let startup = started.elapsed().as_secs_f64();
        // In the order in which the program begins them.
        let mut packages: Vec<&Package> = catalog.packages.values().collect();
        packages.sort_by_key(|package| std::cmp::Reverse(package.checks.len()));
        block_on(try_join_all(
            packages
                .iter()
                .map(|package| functional(&grader, package, &submission)),
        ))?;
        let split = Split {
            whole: started.elapsed().as_secs_f64(),
            startup,
            ..sandbox.split()
        };
        print(&serde_json::to_string(&split)?)
    }
}

/// Runs the public and hidden checks of one exercise. Fails unless all pass.
async fn functional(grader: &Grader, package: &Package, submission: &Submission) -> Result<()> {
    let id = &package.exercise.id;
    let Some(LoadOutcome::Received(sources)) = submission.exercises.get(id) else {
        return Err(format!("{id} is not in the submission").into());
    };
    let scope = package
        .checks
        .iter()
        .map(|check| &check.id)
        .filter(|id| id.kind() != CheckKind::Budget);
    let results = grader
        .check(
            package,
            sources.clone(),
            &Scope::Only(scope.cloned().collect()),
        )
        .await?;
    match results {
        RunResults::Graded { checks, .. } => {
            match checks.iter().find(|check| check.verdict != Verdict::Passed) {
                None => Ok(()),
                Some(check) => {
                    Err(format!("{id}: {} {:?}: {}", check.id, check.verdict, check.detail).into())
                }
            }
        }
        other => Err(format!("{id} was not graded: {other:?}").into()),
    }
}

fn print(text: &str) -> Result<()> {
    use std::io::Write as _;
    Ok(writeln!(std::io::stdout().lock(), "{text}")?)
}
