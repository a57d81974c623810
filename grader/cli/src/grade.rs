//! `moulinette grade`: one submission to a scorecard.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use clap::Args;
use jiff::{SignedDuration, Timestamp};

use super::gate::{self, GateArgs};
use super::report::OutputArgs;
use super::{CliError, Common, Exit, SandboxArg, last_card, output, selection, session};
use moulinette_engine::grade::Request;
use moulinette_engine::run::RunOptions;
use moulinette_host::signals;
use moulinette_model::ids::ExerciseId;
use moulinette_model::scorecard::State;
use moulinette_report::{Format, Options, render, unmet_gates};

/// The arguments of `moulinette grade`.
#[derive(Debug, Args)]
pub struct GradeArgs {
    /// The submission: a folder, .zip or .tar.gz with a folder for each exercise, or with one exercise
    dir: PathBuf,
    /// Grade these exercises only [default: all of the course]
    #[arg(long = "exercise", short, value_name = "ID")]
    exercises: Vec<ExerciseId>,
    #[command(flatten)]
    output: OutputArgs,
    #[command(flatten)]
    gate: GateArgs,
    /// Seed for generated test cases; the same seed gives the same scorecard
    #[arg(long, value_name = "N", default_value_t = 0)]
    seed: u64,
    /// Number of parallel jobs [default: the number of CPUs]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    jobs: Option<u16>,
    /// How to isolate submissions
    #[arg(long, value_name = "MODE", default_value = "auto")]
    sandbox: SandboxArg,
    /// Grade unchanged exercises again and replace their cached results
    #[arg(long)]
    no_cache: bool,
    /// Stop after this long (such as 540, 90s or 9m) and report the exercises graded so far
    #[arg(long, value_name = "DURATION", value_parser = duration)]
    deadline: Option<Duration>,
    /// Submission time in RFC 3339 format, for the late policy
    #[arg(long, value_name = "TIME", value_parser = timestamp)]
    submitted_at: Option<Timestamp>,
}

fn duration(text: &str) -> Result<Duration, String> {
    let parsed = text
        .parse()
        .map(SignedDuration::from_secs)
        .or_else(|_| text.parse());
    let positive = parsed.ok().filter(SignedDuration::is_positive);
    positive
        .map(SignedDuration::unsigned_abs)
        .ok_or_else(|| "give a positive duration, such as `540`, `90s` or `9m`".to_owned())
}

fn timestamp(text: &str) -> Result<Timestamp, String> {
    text.parse().map_err(|_| {
        "give a date, a time and an offset from UTC, as in `2027-01-31T23:59:00+01:00`".to_owned()
    })
}

/// Grades a submission, prints the report, and returns the exit status.
pub(super) fn run(args: &GradeArgs, common: &Common) -> Result<Exit, CliError> {
    super::sample::reject_patch(&args.dir)?;
    let request = Request {
        path: args.dir.clone(),
        loaded: None,
        exercises: args.exercises.clone(),
        submitted_at: args.submitted_at,
        // At a terminal this is probably a wrong path. A platform needs a report with 0 and the
        // reason.
        reject_empty: args.output.is_terminal_only(),
        cancel: signals::token(),
        deadline: args
            .deadline
            .and_then(|limit| Instant::now().checked_add(limit)),
    };
    let course = session::course(common)?;
    let catalog = Arc::new(selection::catalog(&course, &args.exercises, common)?);
    let mut reports = args.output.open(Some(&args.dir), common)?;
    let baseline = args.gate.baseline.as_ref();
    let mut new_baselines =
        baseline.map_or(Ok(Vec::new()), |baseline| reports.withhold(baseline))?;
    let machine = session::Machine::new(common, args.sandbox.into())?;
    if args.sandbox == SandboxArg::Off {
        output::warn(
            "the sandbox is off: the submission runs with your rights",
            common,
        );
    }
    if args.submitted_at.is_some()
        && catalog
            .packages
            .keys()
            .all(|id| catalog.rules.due(id).is_none())
    {
        output::warn(
            "`--submitted-at` has no effect, because `rubrics/course.toml` sets no due date",
            common,
        );
    }
    let options = RunOptions {
        seed: args.seed,
        shrink: true,
        ..RunOptions::default()
    };
    let grader = machine.into_grader(course, common, args.jobs, options, args.no_cache);
    let mut card = session::run(&grader, grader.grade(&catalog, &request))?;
    card.gates = args.gate.apply(&card, &catalog, common);
    if let Some(shown) = &mut card.before_due {
        shown.gates = args.gate.apply(shown, &catalog, common);
    }
    let mark = card.mark;
    let left = card
        .exercises
        .iter()
        .filter(|exercise| exercise.state == State::Unfinished);
    let unfinished: Vec<ExerciseId> = left.map(|exercise| exercise.id.clone()).collect();
    let (card, unredacted) = (args.output.redact(card.clone()), card);
    let last_is_baseline = baseline.is_some_and(|baseline| {
        last_card::path(common).is_ok_and(|path| baseline.file.is_at(&path))
    });
    let kept = baseline
        .and_then(|baseline| Some((baseline.path.display(), baseline.reason_to_keep(&card)?)));
    if let Some((path, reason)) = kept
        .as_ref()
        .filter(|_| last_is_baseline || !new_baselines.is_empty())
    {
        output::note(&format!("kept the baseline `{path}` unchanged: {reason}"));
        new_baselines.clear();
    }
    if !last_is_baseline || kept.is_none() {
        last_card::save(&card, common);
    }
    let is_shown_twice = reports.reach_standard_error();
    reports.write(unredacted, common)?;
    for file in new_baselines {
        file.save(&render(&card, Format::Json, &Options::default()))?;
    }
    if mark.is_none() {
        let left: Vec<String> = unfinished.iter().map(ToString::to_string).collect();
        return Err(CliError::Failed(format!(
            "no mark is given: {} could not be graded; the report says why, and what to do",
            left.join(", ")
        )));
    }
    if !is_shown_twice {
        unmet_gates(&card)
            .iter()
            .for_each(|line| output::complain(line));
    }
    Ok(gate::exit(&card))
}
