//! `moulinette grade`: one submission to a scorecard.

use std::path::PathBuf;

use clap::Args;
use jiff::Timestamp;

use super::gate::Gate;
use super::report::{self, OutputArgs};
use super::{CliError, Common, Exit, SandboxArg, output, progress, selection, session};
use crate::examine::Examiner;
use crate::grade::Grader;
use crate::model::ids::ExerciseId;
use crate::model::scorecard::State;
use crate::run::result_cache::ResultCache;
use crate::submission::load::{self, IntakeLimits, LoadError};

/// The arguments of `moulinette grade`.
#[derive(Debug, Args)]
pub struct GradeArgs {
    /// The submission: a folder, .zip or .tar.gz with ex00/, ex01/ ..., or with one exercise
    dir: PathBuf,
    /// Grade these exercises only [default: all of the course]
    #[arg(long = "exercise", short, value_name = "exNN")]
    exercises: Vec<ExerciseId>,
    #[command(flatten)]
    output: OutputArgs,
    #[command(flatten)]
    gate: Gate,
    /// The seed of generated scripts: the same seed gives the same scorecard
    #[arg(long, value_name = "N", default_value_t = 0)]
    seed: u64,
    /// How many exercises to examine at once [default: the number of cores]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    jobs: Option<u16>,
    /// How submissions are confined
    #[arg(long, value_name = "MODE", default_value = "auto")]
    sandbox: SandboxArg,
    /// Examine every exercise anew, also unchanged ones
    #[arg(long)]
    no_cache: bool,
    /// Leave a cargo package per exercise in a directory, to reproduce the build by hand
    #[arg(long, value_name = "DIR")]
    keep: Option<PathBuf>,
    /// When the submission was handed in, RFC 3339, for the late policy
    #[arg(long, value_name = "TIME", value_parser = moment)]
    submitted_at: Option<Timestamp>,
}

fn moment(text: &str) -> Result<Timestamp, String> {
    text.parse()
        .map_err(|_| "give a date, a time and an offset from UTC, as in `2027-01-31T23:59:00+01:00`".to_owned())
}

/// Grades a submission, shows the report, says by the exit status whether it is good enough.
pub(super) fn run(args: &GradeArgs, common: &Common) -> Result<Exit, CliError> {
    super::sample::reject_patch(&args.dir)?;
    let course = session::course(common)?;
    let mut catalog = selection::catalog(&course, &args.exercises, common)?;
    let submission = load::read(
        &args.dir,
        &catalog.exercises(),
        &args.exercises,
        &IntakeLimits::default(),
    );
    let submission = submission.map_err(|error| match error {
        LoadError::Unreadable { .. } => CliError::Usage(error.to_string()),
        LoadError::Extract(_) => CliError::Failed(error.to_string()),
    })?;
    // At a terminal this is probably a wrong path. A platform needs a report with 0 and the reason.
    if submission.is_empty && args.output.is_terminal_only() {
        return Err(CliError::Usage(format!(
            "cannot grade `{}`: {}\nTo grade a single crate, name its exercise with `--exercise`.",
            args.dir.display(),
            submission.notes.join("\n")
        )));
    }
    if submission.is_single_exercise && common.assignment.is_none() {
        catalog.packages.retain(|id, _| submission.exercises.contains_key(id));
    } else if args.exercises.is_empty() {
        selection::retain_released(&mut catalog, args.submitted_at.unwrap_or_else(Timestamp::now), common)?;
    }
    let reports = args.output.open(Some(&args.dir))?;
    let machine = session::Machine::new(common, args.sandbox.into())?;
    let kit = machine.kit(&course);
    let observer = progress::observer(common);
    if args.sandbox == SandboxArg::Off {
        output::warn("the sandbox is off: the submission runs with your rights", common);
    }
    if let Some(directory) = &args.keep {
        super::keep::packages(directory, &course, &catalog, &submission)?;
    }
    if args.submitted_at.is_some() && catalog.packages.keys().all(|id| catalog.rules.due(id).is_none()) {
        output::warn(
            "nothing is due in this course, so `--submitted-at` changes no mark; `rubrics/course.toml` says when",
            common,
        );
    }
    let grader = Grader {
        examiner: Examiner {
            course: &course,
            kit: &kit,
            toolchain: &machine.toolchain,
            sandbox: &machine.sandbox,
            scratch: &machine.scratch,
            seed: args.seed,
            shrinks: true,
            parallel: false,
            cores: &machine.cores,
            observer: &*observer,
        },
        catalog: &catalog,
        memory: (!args.no_cache).then(|| ResultCache::new(&machine.cache)),
        jobs: session::jobs(args.jobs.map(usize::from)),
        sandbox_mode: mode(args.sandbox),
        submitted_at: args.submitted_at,
    };
    let card = grader.grade(&submission)?;
    let mark = card.mark;
    let left = card
        .exercises
        .iter()
        .filter(|exercise| exercise.state == State::Unfinished);
    let unfinished: Vec<ExerciseId> = left.map(|exercise| exercise.id.clone()).collect();
    let card = args.output.redact(card);
    report::save_last(&card, common);
    reports.write(&card, common)?;
    if mark.is_none() {
        let left: Vec<String> = unfinished.iter().map(ToString::to_string).collect();
        return Err(CliError::Failed(format!(
            "no mark is given: {} could not be examined, see the report; `--exercise` grades the others",
            left.join(", ")
        )));
    }
    Ok(args.gate.check(&card, common))
}

fn mode(arg: SandboxArg) -> &'static str {
    match arg {
        SandboxArg::Auto => "auto",
        SandboxArg::Strict => "strict",
        SandboxArg::Off => "off",
    }
}
