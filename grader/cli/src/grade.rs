//! The command `grade`, which turns one submission into a scorecard.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use clap::Args;
use jiff::{SignedDuration, Timestamp};

use super::crates::{self, CrateArgs};
use super::destination::{Destination, Readers};
use super::gate::{self, Baseline, GateArgs};
use super::report::OutputArgs;
use super::{
    CliError, Common, Exit, SandboxArg, ci_assignment, current_course, current_rubrics,
    default_card, isolation, last_card, output, selection, session,
};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::{GradeError, Grader, Request};
use moulinette_engine::run::{RunError, RunOptions};
use moulinette_host::signals;
use moulinette_model::locale::tr;
use moulinette_model::message::Message;
use moulinette_model::{advise, command_line};
use moulinette_report::{Format, Options, render, unmet_gates};
use moulinette_score::scorecard::{Audience, Scorecard, State};
use moulinette_submission::load;

const OUTPUT_HELP: &str = "Write the scorecard to this file, as JSON [default without --format: \
    scorecard.json, with the student's view]";

/// The arguments of `moulinette grade`.
#[derive(Debug, Args)]
#[command(mut_arg("output", |arg| arg.help(OUTPUT_HELP)))]
pub struct GradeArgs {
    /// The submission: a folder or an archive with one or more exercises, or one .rs file
    #[arg(default_value = ".")]
    dir: PathBuf,
    #[command(flatten)]
    exercises: selection::Named,
    #[command(flatten)]
    output: OutputArgs,
    #[command(flatten)]
    gate: GateArgs,
    #[command(flatten)]
    crates: CrateArgs,
    /// Seed for generated test cases; the same seed gives the same scorecard
    #[arg(long, value_name = "N", default_value_t = 0)]
    seed: u64,
    /// Number of parallel jobs [default: the number of CPUs]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    jobs: Option<u16>,
    /// How to isolate the submission [default: auto, but only a handout accepts a host
    /// that cannot isolate it]
    #[arg(long, value_name = "MODE")]
    sandbox: Option<SandboxArg>,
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

/// Parses a number of seconds, or a duration with units.
fn duration(text: &str) -> Result<Duration, String> {
    let parsed = match text.parse() {
        Ok(seconds) => Ok(SignedDuration::from_secs(seconds)),
        Err(_) => text.parse::<SignedDuration>(),
    };
    match parsed {
        Ok(duration) if duration.is_positive() => Ok(duration.unsigned_abs()),
        _ => Err(tr!("value-duration")),
    }
}

fn timestamp(text: &str) -> Result<Timestamp, String> {
    text.parse().map_err(|_| tr!("value-time"))
}

/// Runs the command `grade`: grades a submission, writes the reports, and returns the exit status.
pub(super) fn run(args: &GradeArgs, common: &Common) -> Result<Exit, CliError> {
    let mut has_earlier_card = false;
    if !args.output.is_chosen() {
        has_earlier_card = default_card::remove_earlier(args.gate.baseline.as_ref());
    }

    for path in args.output.card_files() {
        default_card::remove_named(path, args.gate.baseline.as_ref());
    }

    let result = grade_and_report(args, common);
    if result.is_err() && has_earlier_card {
        default_card::note_earlier();
    }
    result
}

fn grade_and_report(args: &GradeArgs, common: &Common) -> Result<Exit, CliError> {
    current_course::refuse_to_guess(common)?;
    current_rubrics::refuse_to_pass_over(common)?;

    // Remember the submission's path, for commands that messages advise the user to run.
    command_line::update_context(|context| context.submission = Some(args.dir.clone()));

    // The course's samples are stored as patches, which would look like empty submissions.
    super::sample::reject_sample_stored_as_patch(&args.dir)?;

    let started = Instant::now();
    let course = session::course(common)?;
    selection::refuse_exercise_as_folder(advise!("grade"), &args.dir, &args.exercises, &course)?;
    let request = args.request(&course, started)?;
    refuse_several_exercises_in_one_file(&request)?;

    // Named exercises belong to the assignment that was given, and maybe not to a later one.
    let common = &if request.exercises.is_empty() {
        ci_assignment::follow_term(&args.dir, &course, common)?
    } else {
        common.clone()
    };
    let (catalog, unreleased_note) = read_catalog(args, &course, common)?;
    selection::refuse_folder_of_other_exercise(
        advise!("grade"),
        &args.dir,
        &args.exercises,
        &course,
    )?;

    // An option such as `--output` may name the file of `--baseline`, in order to update the
    // baseline. Such outputs are not always written.
    let mut reports = args.output.open(Some(&args.dir), common)?;
    let wants_default_card =
        !args.output.is_chosen() && !reports.replaces(default_card::FILE.as_ref());
    let baseline = args.gate.baseline.as_ref();
    let baseline_outputs = match baseline {
        Some(baseline) => reports.take_baseline_outputs(baseline)?,
        None => Vec::new(),
    };

    if !reports.is_for_platform() {
        refuse_several_students(&request, &catalog)?;
    }
    let mut full_card = grade(args, course, &catalog, &request, common)?;

    if let Some(before_due) = &mut full_card.before_due {
        before_due.notes.extend(unreleased_note.clone());
    }
    full_card.notes.extend(unreleased_note);
    let mark_or_error = require_mark(&full_card);

    // Remove the data that the reader, given by `--audience`, may not see.
    let redacted = args.output.redact(full_card.clone());

    // Decide which files may be written. The baseline is not overwritten if this grading is
    // incomplete, has a regression, or lacks an exercise in which the baseline passed a check.
    let writable = protect_baseline(&redacted, baseline, baseline_outputs, common);
    if writable.can_save_last_card {
        // The command `explain` reads this copy.
        last_card::save(&redacted, common);
    }
    if wants_default_card {
        default_card::save(full_card.clone(), args.output.audience(), baseline, common);
    }

    // `reports` gets the full scorecard, because it does its own redaction for each format.
    let is_report_on_stderr = reports.reach_standard_error();
    reports.write(full_card)?;
    for file in writable.baseline_outputs {
        let json = render(&redacted, Format::Json, &Options::default());
        file.save(&json, Readers::of(&redacted))?;
    }

    // The reports are written even without a mark, since they say why there is none.
    mark_or_error?;

    // Print the unmet conditions, such as `--fail-under`, on standard error, unless the report that
    // lists them appears there too.
    if !is_report_on_stderr {
        for line in unmet_gates(&redacted) {
            output::complain(&line);
        }
    }
    Ok(gate::exit(&redacted))
}

impl GradeArgs {
    /// Returns the request for the grader. Its deadline counts from the time `started`.
    fn request(&self, course: &Course, started: Instant) -> Result<Request, CliError> {
        Ok(Request {
            path: self.dir.clone(),
            loaded: None,
            exercises: self.exercises.ids(course)?,
            submitted_at: self.submitted_at,
            // At a terminal, a submission without exercises is probably a wrong path, and so an
            // error. A grading platform instead needs a report with the mark 0 and the reason.
            reject_empty: self.output.is_terminal_only(),
            cancel: signals::token(),
            deadline: self.deadline.and_then(|limit| started.checked_add(limit)),
        })
    }
}

/// Returns the exercises of `course` to grade, and a note if some of their tests are not released.
fn read_catalog(
    args: &GradeArgs,
    course: &Course,
    common: &Common,
) -> Result<(Arc<Catalog>, Option<Message>), CliError> {
    let exercises = args.exercises.ids(course)?;
    let mut catalog = selection::catalog(course, &exercises, common)?;
    catalog
        .rules
        .refused_crates
        .clone_from(&args.crates.refuse_crate);

    let time = args.submitted_at.unwrap_or_else(Timestamp::now);
    let note = selection::retain_released_tests(&mut catalog, time, &exercises, common)?;
    Ok((Arc::new(catalog), note))
}

/// Fails if the submission is one Rust file, and several exercises are named.
fn refuse_several_exercises_in_one_file(request: &Request) -> Result<(), CliError> {
    let [first, _, ..] = request.exercises.as_slice() else {
        return Ok(());
    };
    if !load::is_rust_file(&request.path) {
        return Ok(());
    }

    let path = request.path.display();
    Err(CliError::Usage(tr!(
        "submission-is-one-file",
        path = path,
        command = advise!("grade").value(&path).value(first)
    )))
}

/// Fails if the submission seems to hold the work of several students.
fn refuse_several_students(request: &Request, catalog: &Catalog) -> Result<(), CliError> {
    let known = &catalog.rules.exercises;
    let found = load::find_students(
        &request.path,
        &catalog.exercises(),
        known,
        &request.exercises,
    );
    let Some((id, copies)) = found else {
        return Ok(());
    };

    let path = request.path.display();
    let mut command = advise!("cohort {} --output class", path);
    for id in &request.exercises {
        command = command.option("-e", id);
    }
    if let Some(name) = &catalog.rules.selected_assignment {
        command = command.option("--assignment", name);
    }
    Err(CliError::Usage(format!(
        "`{path}` seems to hold several students, so no mark is given: {id} is in {copies}\n\
         Give the folder of one student, or grade them all with `{command}`."
    )))
}

/// Grades the submission on this machine, and returns its scorecard. Also records in the scorecard
/// whether it meets the gates, which are conditions such as `--fail-under`.
fn grade(
    args: &GradeArgs,
    course: Course,
    catalog: &Arc<Catalog>,
    request: &Request,
    common: &Common,
) -> Result<Scorecard, CliError> {
    let threshold = args.gate.read_threshold(&catalog.rules)?;

    if args.sandbox == Some(SandboxArg::Off) {
        if !args.crates.allow_crate.is_empty() {
            return Err(CliError::usage(
                "`--allow-crate` builds crates in the sandbox; leave out `--sandbox off`",
            ));
        }
        output::warn(
            "the sandbox is off: the submission runs with your rights",
            common,
        );
    }
    let mut ids = catalog.packages.keys();
    if args.submitted_at.is_some() && ids.all(|id| catalog.rules.due(id).is_none()) {
        output::warn(
            "`--submitted-at` has no effect, because `rubrics/course.toml` sets no due date",
            common,
        );
    }

    // Students may try any seed, and the default seed is not meant to be private.
    if args.seed != 0 && args.output.audience() == Audience::Instructor {
        crate::seed::warn_if_short(args.seed, "give 19 random digits", common);
    }

    let grader = create_grader(args, course, common)?;
    isolation::require_for_path(
        &grader,
        args.sandbox,
        &args.dir,
        catalog,
        &request.exercises,
    )?;
    let mut card = session::run(&grader, grader.grade(catalog, request))?;

    // Only a grading shows which versions and features of the allowed crates are needed.
    if let Some(locked) = args
        .crates
        .lock_requested(&card, &grader.env.course, common)?
    {
        let (catalog, _) = read_catalog(args, &locked.course, common)?;
        let grader = create_grader(args, locked.course.clone(), common)?;
        card = match session::run(&grader, grader.grade(&catalog, request)) {
            Err(GradeError::Run(RunError::Kit(error))) => {
                return Err(crates::describe_failure(error));
            }
            other => other?,
        };
        if !card.incomplete {
            locked.save()?;
        }
    }

    // An incomplete grading is an error, with or without gates.
    if card.incomplete {
        return Ok(card);
    }

    let course = &grader.env.course;
    card.gates = args.gate.apply(&card, threshold, course, catalog, common);
    if let Some(before_due) = &mut card.before_due {
        before_due.gates = args
            .gate
            .apply(before_due, threshold, course, catalog, common);
    }
    Ok(card)
}

fn create_grader(args: &GradeArgs, course: Course, common: &Common) -> Result<Grader, CliError> {
    let machine = session::Machine::new(common, SandboxArg::mode(args.sandbox))?;
    let options = RunOptions {
        seed: args.seed,
        shrink: true,
        ..RunOptions::default()
    };
    Ok(machine.into_grader(course, common, args.jobs, options, args.no_cache))
}

/// Fails with the names of the unfinished exercises if `card` has no mark.
fn require_mark(card: &Scorecard) -> Result<(), CliError> {
    if card.mark.is_some() {
        return Ok(());
    }

    let mut unfinished = Vec::new();
    for exercise in &card.exercises {
        if exercise.state == State::Unfinished {
            unfinished.push(exercise.id.as_str());
        }
    }
    Err(CliError::Failed(format!(
        "no mark is given: {} could not be graded; the report says why, and what to do",
        unfinished.join(", ")
    )))
}

/// The files that a new scorecard may be written to without wrongly overwriting the earlier
/// scorecard of `--baseline`.
struct Writable {
    /// Whether the scorecard may be stored as the last scorecard, which the command `explain`
    /// reads.
    can_save_last_card: bool,
    /// The output files that replace the baseline. Empty if the baseline must be kept.
    baseline_outputs: Vec<Destination>,
}

/// Decides whether the new scorecard `card` may overwrite `baseline`, the earlier scorecard that
/// `--baseline` names, and returns the files that may be written.
///
/// Two kinds of file can be the baseline's file: the cached copy of the last scorecard, which the
/// command `explain` reads, and `baseline_outputs`, the output files that the caller found to be
/// the baseline's file.
///
/// The baseline must be kept if `card` is incomplete, has a regression, or lacks an exercise in which
/// the baseline passed a check. Prints a note if that prevents a write.
fn protect_baseline(
    card: &Scorecard,
    baseline: Option<&Baseline>,
    baseline_outputs: Vec<Destination>,
    common: &Common,
) -> Writable {
    if let Some(baseline) = baseline
        && let Some(reason) = baseline.reason_to_keep(card)
    {
        let last_card_is_baseline =
            last_card::path(common).is_ok_and(|path| baseline.file.is_at(&path));
        if last_card_is_baseline || !baseline_outputs.is_empty() {
            let path = baseline.path.display();
            output::note(&format!("kept the baseline `{path}` unchanged: {reason}"));
        }
        return Writable {
            can_save_last_card: !last_card_is_baseline,
            baseline_outputs: Vec::new(),
        };
    }

    Writable {
        can_save_last_card: true,
        baseline_outputs,
    }
}
