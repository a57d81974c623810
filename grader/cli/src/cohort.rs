//! The command `cohort`, which grades a whole class into a class directory.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;

use super::export::ExportArgs;
use super::update::{self, UpdateArgs};
use super::{CliError, Common, Exit, applied_course, class_course, output, selection, session};
use moulinette_cohort::class::{choice, folder};
use moulinette_cohort::{
    Class, CohortError, Collector, Completion, Concern, FolderLink, Input, Platform, Roster,
    RosterFiles, Settings, Update, Upload,
};
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, read_rules};
use moulinette_engine::grade::Grader;
use moulinette_host::signals;
use moulinette_model::advise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;

mod display;
mod engine;
mod settings;
mod term;

pub(super) use display::Progress;
pub(super) use engine::HostArgs;
pub use engine::TaskArgs;
pub(super) use engine::{grade_here, run_task};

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
}

/// Runs the command `cohort`.
pub(super) fn run(args: &CohortArgs, common: &Common) -> Result<Exit, CliError> {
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
    };
    let result = grade_class(args, target, &mut collector, common);
    let written = crate::term::write_gradebook_around(dir, common);
    result.and_then(|exit| written.map(|()| exit))
}

/// Adds the uploads to the class of `target`, grades the uploads that have no final results, and
/// writes the grades.
fn grade_class(
    args: &CohortArgs,
    target: Target<'_>,
    collector: &mut Collector<'_>,
    common: &Common,
) -> Result<Exit, CliError> {
    // Without `--course` and `--rubrics`, use the folders that the class was graded with before.
    let dir = target.dir;
    let common = &class_course::for_grading(dir, common)?;
    if common.rubrics.is_some() {
        let rubrics = choice::describe_rubrics(common.rubrics.as_deref());
        output::print(&format!("Using {rubrics}."))?;
    }

    // Validate the options before any work.
    let exports = args.exports.open(dir)?;
    if args.input.is_none() && Class::open_if_present(dir)?.is_none() {
        require_repositories(target)?;
    }

    if !class_course::is_class(dir) && !args.class_options.confirm {
        settings::refuse_forgotten_course(common)?;
    }

    let mut update = args.class_options.begin(dir, common)?;
    if update.existing_class().is_none() {
        update.class.state.sandbox = target.sandbox.map(str::to_owned);
    }

    let mut course = load_course(args, &update.class, common)?;
    args.crates.decide(&mut update.class, &mut course, common)?;

    let course = update.apply_rubrics(course)?;
    let catalog = Arc::new(select(args, update.existing_class(), &course, common)?);

    // An edit of the class's roster counts like `--roster`, once the instructor has confirmed it.
    let edited_roster = match target.roster {
        Some(_) => None,
        None => update::follow_edited_roster(&mut update, &args.exports, &catalog)?,
    };
    let roster = target.roster.or(edited_roster.as_deref());
    let earlier_settings = update.class.state.settings.clone();
    let mut grader = set_up_class(
        args,
        roster,
        collector,
        &mut update,
        &course,
        &catalog,
        common,
    )?;

    // Grade the uploads that have no final results yet.
    let uploads = unfinished(&update.class, common);
    let grading_result = args
        .engine
        .grade(&update.class, &uploads, &mut grader, &catalog, common);
    stop_if_interrupted(common)?;

    if update.is_preview() {
        grading_result?;
        update::preview(&mut update, &catalog, &exports)?;
        return Err(match (&edited_roster, update.differently_read_upload()) {
            (Some(path), _) => update::ask_to_confirm_roster(path),
            (None, Some(name)) => ask_to_confirm_reading(name),
            (None, None) => ask_to_confirm_checks(&update.class, &earlier_settings),
        });
    }

    // Write the marks that exist even if grading failed, and only then report either error.
    let writing_result = update::finish(&mut update, &catalog, "cohort", &exports, common);
    grading_result?;
    let students_without_mark = writing_result?;

    // Fail, with this advice, if any student is left without a mark.
    let remedy = "fix the cause and run the same command again";
    update::require_no_gaps(students_without_mark, remedy)
}

/// Fails unless the new class of `target`, which gets no download, has repositories to collect.
fn require_repositories(target: Target<'_>) -> Result<(), CliError> {
    if let Some(roster) = target.roster
        && moulinette_cohort::term::has_repositories(roster)?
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

/// Returns the error that ends the preview of a `class` which was graded with `earlier` settings.
fn ask_to_confirm_checks(class: &Class, earlier: &Settings) -> CliError {
    let setting = earlier.difference(&class.state.settings);
    CliError::Usage(format!(
        "{} has changed since `{}` was graded, so this run was only a preview; add `--confirm` to use \
         these marks",
        setting.as_deref().unwrap_or("the version of moulinette"),
        class.dir.display()
    ))
}

/// Returns the error that ends the preview of a download whose upload `name` an earlier version may
/// have missed, or has read differently.
fn ask_to_confirm_reading(name: &str) -> CliError {
    CliError::Usage(format!(
        "the upload `{name}` is new or has other files than an earlier version of moulinette found, \
         so this run was only a preview; add `--confirm` to use these marks"
    ))
}

/// Returns the course with which this run grades `class`. A synced class gets no edit of the course.
fn load_course(args: &CohortArgs, class: &Class, common: &Common) -> Result<Course, CliError> {
    let changes_assignment =
        common.assignment.is_some() && common.assignment != class.state.assignment;
    let selects_exercises = changes_assignment || !args.exercises.is_empty();
    if !class.state.is_synced() || !selects_exercises {
        return applied_course::load_for(class, common);
    }

    // The copy of the applied course may have only a draft of the newly selected exercises.
    let present = session::course(common)?;
    class.refuse_course_edits(&present)?;
    Ok(present)
}

/// Saves this run's settings, uploads and `roster` in the class, and returns the grader for the
/// class.
///
/// `update` is a transaction on the class directory. Changes are made to `update.class` in memory,
/// and `update.save()` stores them. For a class with other checks, `update` may become a preview.
fn set_up_class(
    args: &CohortArgs,
    roster: Option<&Path>,
    collector: &mut Collector<'_>,
    update: &mut Update,
    course: &Course,
    catalog: &Arc<Catalog>,
    common: &Common,
) -> Result<Grader, CliError> {
    let dir = &update.class.dir.clone();
    let existing_class = update.existing_class();

    let has_files = args.input.is_some() || roster.is_some();
    if has_files && update.class.state.is_synced() {
        return Err(CliError::Usage(format!(
            "this class takes its uploads and students from Moodle; run `{}`, or give another `--output`",
            advise!("sync {}", dir.display())
        )));
    }

    // Read the inputs first, so that an invalid one leaves the class unchanged.
    let exercises: Vec<_> = catalog.packages.keys().cloned().collect();
    let seed = choose_seed(args, existing_class, common)?;
    let input = match &args.input {
        Some(path) => Some(Input::open(path, args.from, &exercises, dir)?),
        None => None,
    };

    // The roster may come from `--roster`, from a Moodle worksheet, or from the download.
    let files = roster_files(args, roster, input.as_ref(), &update.class);
    settings::print(catalog, files, &update.class.state, common)?;
    let new_roster = read_new_roster(files, input.as_ref(), &update.class, catalog, &exercises)?;

    // Record how uploads are graded. If a setting has changed, the user is warned at the end.
    let grader = args
        .engine
        .grader(&update.class, course.clone(), seed, common)?;
    let settings = Settings::of(&grader, catalog);
    let changed_setting =
        existing_class.and_then(|class| class.state.settings.difference(&settings));
    let is_new_class = existing_class.is_none();
    let changes_assignment = update.class.state.assignment != catalog.rules.selected_assignment;
    update.preview_if_other_checks(&settings);
    update.set_settings(settings)?;
    if is_new_class {
        update.class.state.language = common.language();
    }

    // Record whether `--exercise` chose the exercises, so that later runs grade the same ones. If
    // the assignment changes and that option is absent, an earlier choice is forgotten, and the
    // class follows the new assignment.
    if !args.exercises.is_empty() || changes_assignment {
        let named = selection::resolve(course, &args.exercises)?;
        update.class.state.name_exercises(&named, &catalog.rules);
    }

    // Copy the uploads into the class directory, and match them to the students.
    let mut download = None;
    if let Some(input) = input {
        let copied = update.class.copy_in(&input, catalog);
        let copied = copied.map_err(CohortError::Host)?;
        update.preview_if_read_differently(&copied);
        download = Some(copied);
    }
    let has_new_input = download.is_some() || new_roster.is_some();
    update.class.state.add_and_match(download, new_roster);
    if !has_new_input {
        // A Moodle worksheet that is given only to be filled in with grades can still list newer
        // groups (teams), which the class then takes over.
        update::follow_worksheet(update, &args.exports, catalog)?;
    }

    let collects = args.input.is_none() && update.class.state.takes_repositories();
    if collects {
        let remembered = FolderLink::Roster.find(dir)?;
        collector.collect_class(&update.class, roster.or(remembered.as_deref()))?;
    }
    if collects || update.class.state.has_collected() {
        update.select_commits(catalog)?;
    }

    // Forget the results of the students that `--regrade` names, so that they are graded again.
    update.class.discard_results(&args.regrade)?;
    update.class.discard_results_without_crates(catalog);
    update.class.discard_results_without_budgets(catalog);
    args.engine
        .settle_isolation(&mut update.class, &grader, args.input.as_deref())?;

    // Apply `--remove`, `--reinstate` and `--lang`, and load the rubrics, the adjustments of marks
    // and the marks given by hand.
    args.class_options
        .prepare(update, course, catalog, common)?;
    update.refuse_slips(catalog, &list_roster_folders(args))?;
    update::remember_course(update, course, catalog, common)?;
    if update.is_preview() {
        args.engine.refuse_slurm_for_preview()?;
        return Ok(grader);
    }
    update.save()?;
    if let Some(path) = roster {
        update.remember_folder(FolderLink::Roster, Some(path))?;
    }

    // If an upload was matched to a student only by a guess, write a copy of the roster with the
    // guess filled in, for the instructor to confirm.
    if let Some(path) = update.write_suggestions(files).map_err(CohortError::Host)? {
        let path = path.display();
        let advice = msg!("remark-suggested", path = path.to_string());
        update.note(Concern::Unmatched, advice);
    }
    if let Some(setting) = changed_setting {
        let warning = format!("{setting} changed, so the class is graded again");
        output::warn(&warning, common);
    }
    Ok(grader)
}

/// Reads the new roster of `class` from `files`. Returns `None` if this run brings no roster.
///
/// The LMS download `input` may contain a roster too. That roster is used only if the instructor
/// has given no roster, in this run or in an earlier one.
fn read_new_roster(
    files: RosterFiles<'_>,
    input: Option<&Input>,
    class: &Class,
    catalog: &Catalog,
    exercises: &[ExerciseId],
) -> Result<Option<Roster>, CliError> {
    let earlier_roster = class.state.latest_roster();
    if let Some(roster) = files.read(earlier_roster.as_ref(), &catalog.rules, exercises)? {
        let zone = roster.time_zone();
        let zone = zone.as_ref().unwrap_or(&catalog.rules.time_zone);
        if let Some(description) = files.describe_dates(zone) {
            output::print(&description)?;
        }
        return Ok(Some(roster));
    }

    let has_instructors_roster = earlier_roster.is_some_and(|roster| !roster.is_from_download);
    match input {
        Some(input) if !has_instructors_roster => Ok(input.roster()?),
        _ => Ok(None),
    }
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

/// Returns the folders in which an instructor keeps a roster: the current folder, the download and
/// the folder of the download.
fn list_roster_folders(args: &CohortArgs) -> Vec<&Path> {
    let mut folders = vec![Path::new(".")];
    folders.extend(
        args.input
            .iter()
            .flat_map(|input| input.ancestors().take(2)),
    );
    folders
}

/// Returns the files from which this run reads the roster.
///
/// `--moodle-worksheet` is one of these files only if the uploads come from Moodle, and the run
/// brings new uploads or a new roster. Otherwise the worksheet is only a form to fill in.
fn roster_files<'a>(
    args: &'a CohortArgs,
    roster: Option<&'a Path>,
    input: Option<&Input>,
    class: &Class,
) -> RosterFiles<'a> {
    let describes_moodle_uploads = match input {
        Some(input) => input.platform() == Platform::Moodle,
        None => roster.is_some() && class.state.platform == Platform::Moodle,
    };
    let worksheet = if describes_moodle_uploads {
        args.exports.worksheet()
    } else {
        None
    };

    RosterFiles {
        roster,
        worksheet,
        time_zone: args.time_zone.as_deref(),
    }
}
