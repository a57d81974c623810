//! The command `cohort`, which grades a whole class into a class directory.

use std::io::{self, IsTerminal};
use std::path::{Path, PathBuf};

use clap::Args;

use super::export::ExportArgs;
use super::update::UpdateArgs;
use super::{CliError, Common, Exit, output, selection, session};
use moulinette_cohort::class::folder;
use moulinette_cohort::{Class, Collector, Completion, Platform, Upload};
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, read_rules};
use moulinette_host::signals;

mod display;
mod engine;
mod run;
mod settings;
mod term;

pub(super) use display::Progress;
pub(super) use engine::HostArgs;
pub use engine::TaskArgs;
pub(super) use engine::{grade_here, run_task};
use run::grade_class;

/// The arguments of `moulinette cohort`.
#[derive(Debug, Args)]
pub struct CohortArgs {
    /// A folder of submissions or git clones, or a download from Moodle, Canvas, Gradescope or
    /// Classroom 50 [default: the git repositories in the roster, if any]
    input: Option<PathBuf>,
    /// The class directory to create or add to; finished work in it is not repeated
    #[arg(long, short, value_name = "DIR", required_unless_present = "term")]
    output: Option<PathBuf>,
    /// In place of `--output`: the folder of a term, with a gradebook and a class for each assignment.
    /// Without `--assignment`, all assignments that are due or have a class are graded
    #[arg(long, value_name = "DIR", conflicts_with = "output")]
    term: Option<PathBuf>,
    /// A CSV file or a workbook with identities, teams, repositories, submission times and extensions [default: the last one
    /// given]
    #[arg(long, value_name = "FILE")]
    roster: Option<PathBuf>,
    /// The zone of the times in the roster and the Moodle worksheet [default: the zone of the
    /// earlier run, or the course's zone]
    #[arg(long, value_name = "ZONE")]
    time_zone: Option<String>,
    /// The layout of the input [default: detected]
    #[arg(long, value_name = "PLATFORM")]
    from: Option<Platform>,
    /// Grade these exercises only [default: the exercises of the assignment or of the earlier run;
    /// in a new class, all released exercises]
    #[arg(long = "exercise", short, value_name = "ID")]
    exercises: Vec<String>,
    /// Seed for generated test cases [default: drawn once and recorded in DIR]
    #[arg(long, value_name = "N")]
    seed: Option<u64>,
    /// Grade this student's uploads again, ignoring stored and cached results; can be repeated
    #[arg(long, value_name = "ID")]
    regrade: Vec<String>,
    #[command(flatten)]
    crates: crate::crates::CrateArgs,
    #[command(flatten)]
    class_options: UpdateArgs,
    #[command(flatten)]
    exports: ExportArgs,
    #[command(flatten)]
    engine: engine::EngineArgs,
}

/// The class that a run grades.
#[derive(Clone, Copy)]
struct Target<'a> {
    dir: &'a Path,
    /// The file of `--roster`, or the list of students of a term.
    roster: Option<&'a Path>,
    /// The choice of `--sandbox` that a new class takes over from its term.
    sandbox: Option<&'a str>,
    /// The IDs of the students whom a new class leaves out, because its term has removed them.
    removed: &'a [String],
}

/// Runs the command `cohort`.
pub(super) fn run(args: &CohortArgs, common: &Common) -> Result<Exit, CliError> {
    // Cron mails whatever a command prints, so a daily collection speaks only if it has news.
    let collects = args.input.is_none() && !args.exports.has_file() && has_repositories(args);
    if collects && !io::stdout().is_terminal() {
        output::defer();
    }

    let result = grade(args, common);
    if result.is_err() {
        output::release()?;
    }
    result
}

/// Returns whether the term or the class of `args` has collected git repositories before.
fn has_repositories(args: &CohortArgs) -> bool {
    let dir = args.term.as_ref().or(args.output.as_ref());
    dir.is_some_and(|dir| Collector::has_collected(dir))
}

/// Grades the term or the class of `args`.
fn grade(args: &CohortArgs, common: &Common) -> Result<Exit, CliError> {
    let announce = |count| {
        if !common.quiet {
            output::progress(&format!("collecting repositories: {count}"));
        }
    };
    let mut collector = Collector::new(&announce);
    if let Some(dir) = &args.term {
        return term::grade(args, dir, &mut collector, common);
    }

    let dir = args
        .output
        .as_deref()
        .expect("clap requires `--output` or `--term`");
    if moulinette_cohort::term::is_term(dir) {
        let dir = dir.display();
        return Err(CliError::Usage(format!(
            "`{dir}` is the folder of a term; give it as `--term`, or give one of its classes"
        )));
    }

    let target = Target {
        dir,
        roster: args.roster.as_deref(),
        sandbox: None,
        removed: &[],
    };
    let result = grade_class(args, target, &mut collector, common);
    let written = crate::term::write_gradebook_around(dir, common);
    result.and_then(|exit| written.map(|()| exit))
}

/// Fails unless the new class of `target`, which gets no download, has repositories to collect.
fn require_repositories(target: Target<'_>, common: &Common) -> Result<(), CliError> {
    if let Some(roster) = target.roster
        && (moulinette_cohort::term::has_repositories(roster)? || has_pattern(common)?)
    {
        return Ok(());
    }

    let classes = folder::list_classes(target.dir).unwrap_or_default();
    let problem = match classes.last() {
        Some(class) => format!(
            "is a folder of classes; give it as `--term`, or give one class, such as `{}`",
            class.display()
        ),
        None => {
            "holds no class yet; give a folder of submissions, an LMS download, or a roster with \
                 the column `repository`"
                .to_owned()
        }
    };
    Err(CliError::Usage(format!(
        "`{}` {problem}",
        target.dir.display()
    )))
}

/// Returns the uploads that have no final results, and warns of uploads whose stored results are
/// damaged.
pub(super) fn unfinished<'a>(class: &'a Class, common: &Common) -> Vec<&'a Upload> {
    let mut unfinished = Vec::new();
    for upload in class.uploads() {
        let completion = class.completion(upload);
        if completion == Completion::Damaged {
            let name = &upload.name;
            let message = format!("the results of `{name}` cannot be read, so it is graded again");
            output::warn(&message, common);
        }
        if completion < Completion::Final {
            unfinished.push(upload);
        }
    }
    unfinished
}

/// Returns whether the assignment that `common` selects gives the addresses of its repositories.
fn has_pattern(common: &Common) -> Result<bool, CliError> {
    let rules = read_rules(&session::course(common)?)?;
    let assignment = common
        .assignment
        .as_ref()
        .and_then(|name| rules.assignment(name));
    Ok(assignment.is_some_and(|it| it.repository.is_some()))
}

/// Fails if SIGINT or SIGTERM has arrived, after telling the user how to continue.
fn stop_if_interrupted(common: &Common) -> Result<(), CliError> {
    if signals::received().is_some() {
        output::warn(
            "finished work is kept; run the same command to continue",
            common,
        );
        return Err(CliError::Failed("interrupted".to_owned()));
    }
    Ok(())
}

/// Returns the catalog of the exercises to grade. `earlier` is the class, if it exists already.
///
/// `--assignment` and `--exercise` decide if they are given. Otherwise an existing class is graded
/// on the exercises that its assignment lists now. A class without an assignment keeps the
/// exercises that it was graded on, even if more have been released since.
fn select(
    args: &CohortArgs,
    earlier: Option<&Class>,
    course: &Course,
    common: &Common,
) -> Result<Catalog, CliError> {
    let named = selection::resolve(course, &args.exercises)?;
    let Some(earlier) = earlier else {
        let catalog = selection::named_or_released(course, &named, common)?;
        require_fixed_tests(&catalog)?;
        return Ok(catalog);
    };

    let changes_assignment =
        common.assignment.is_some() && common.assignment != earlier.state.assignment;
    if changes_assignment {
        return selection::named_or_released(course, &named, common);
    }

    let with_class_assignment = Common {
        assignment: earlier.state.assignment.clone(),
        ..common.clone()
    };
    let exercises = if named.is_empty() {
        earlier.state.assigned_exercises(&read_rules(course)?)
    } else {
        named
    };
    selection::catalog(course, &exercises, &with_class_assignment)
}

/// Fails if no assignment is selected, and the catalog lacks some tests because they are not
/// released yet. A class that was created now would have other tests after the release date, and
/// could then not be scored again.
pub(super) fn require_fixed_tests(catalog: &Catalog) -> Result<(), CliError> {
    if catalog.rules.selected_assignment.is_some() {
        return Ok(());
    }

    for assignment in &catalog.rules.assignments {
        let name = &assignment.name;
        if catalog.lacks_tests_of(name) {
            return Err(CliError::Usage(format!(
                "the tests of `{name}` are not released yet; choose the assignment to grade with \
                 `--assignment`"
            )));
        }
    }
    Ok(())
}

/// Returns the seed to grade with. Without `--seed`, an existing class keeps its seed, and a new
/// class gets a random seed.
fn choose_seed(
    args: &CohortArgs,
    earlier: Option<&Class>,
    common: &Common,
) -> Result<u64, CliError> {
    if args.seed.is_some() {
        return crate::seed::given_or_random(args.seed, common);
    }
    if let Some(class) = earlier {
        let seed = class.state.settings.seed;
        let remedy = "if students can still hand in work, grade it in a new class directory";
        crate::seed::warn_if_short(seed, remedy, common);
        return Ok(seed);
    }
    crate::seed::given_or_random(None, common)
}
