//! One run of `cohort` on one class: takes in what is new, decides whether to go on, and grades.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::{CohortArgs, Target, choose_seed, require_repositories, select, settings};
use super::{stop_if_interrupted, unfinished};
use crate::export::{ExportArgs, Exports};
use crate::{
    CliError, Common, Exit, applied_course, class_course, output, selection, session, update,
};
use moulinette_cohort::class::linked_folders;
use moulinette_cohort::{
    Class, CohortError, Collector, Completion, FolderLink, Input, Platform, RemarkKind, Roster,
    RosterFiles, Settings, Stop, Update, WaitingEdit,
};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::Grader;
use moulinette_model::advise;
use moulinette_model::command_line::CommandLine;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;

/// A run on one class.
struct Run<'a> {
    args: &'a CohortArgs,
    target: Target<'a>,
    /// The global options, with the class's course and rubrics.
    common: &'a Common,
    /// A transaction on the class directory. Its changes stay in memory until it is saved.
    update: Update,
}

/// The course, the grader and the files with which a run has set up its class.
struct Setup {
    course: Course,
    catalog: Arc<Catalog>,
    grader: Grader,
    /// The file of `--roster`, or else the class's edited roster.
    roster: Option<PathBuf>,
    input: Option<Input>,
    /// The name of a setting that makes the class be graded again.
    changed_setting: Option<String>,
}

/// Adds the uploads to the class of `target`, grades the uploads that have no final results, and
/// writes the grades.
pub(super) fn grade_class(
    args: &CohortArgs,
    target: Target<'_>,
    collector: &mut Collector<'_>,
    common: &Common,
) -> Result<Exit, CliError> {
    // Without `--course` and `--rubrics`, use the folders that the class was graded with before.
    let dir = target.dir;
    let common = &class_course::for_grading(dir, common)?;
    if common.rubrics.is_some() {
        let rubrics = linked_folders::describe_rubrics(common.rubrics.as_deref());
        output::print(&format!("Using {rubrics}."))?;
    }

    // Validate the options before any work.
    let exports = args.exports.open(dir)?;
    if args.input.is_none() && Class::open_if_present(dir)?.is_none() {
        require_repositories(target, common)?;
    }

    let mut stops = Vec::new();
    if !class_course::is_class(dir) && !args.class_options.confirm {
        stops.extend(settings::find_forgotten_course(common));
    }

    let mut run = Run {
        args,
        target,
        common,
        update: args.class_options.begin(dir, common)?,
    };
    let mut setup = match run.set_up(collector) {
        // The options do not fit the built-in course, since they are for another.
        Err(CliError::Usage(_)) if !stops.is_empty() => return Err(update::refuse(&stops, None)),
        result => result?,
    };

    let stops = run.find_stops(&setup, &exports, stops)?;
    let edit = run.find_waiting_edit(&mut setup)?;
    if !stops.is_empty() {
        let command = advise!(
            "cohort --output {}",
            run.update.class.absolute_dir().display()
        );
        run.update.post_notice(None, &command)?;
        return Err(update::refuse(&stops, edit.as_ref()));
    }

    match edit {
        Some(edit) => run.go_on_without(&edit, &setup, collector),
        None => run.finish(setup, &exports),
    }
}

impl Run<'_> {
    /// Gives the class this run's settings, uploads and roster, and the instructor's files. Nothing
    /// is saved.
    fn set_up(&mut self, collector: &mut Collector<'_>) -> Result<Setup, CliError> {
        let Self { args, common, .. } = *self;
        let update = &mut self.update;
        if update.existing_class().is_none() {
            update.class.state.sandbox = self.target.sandbox.map(str::to_owned);
        }

        let mut course = load_course(args, &update.class, common)?;
        args.crates.decide(&mut update.class, &mut course, common)?;
        let course = update.apply_rubrics(course)?;
        let catalog = Arc::new(select(args, update.existing_class(), &course, common)?);

        // An edit of the class's roster counts like `--roster`.
        let roster = match self.target.roster {
            Some(path) => Some(path.to_owned()),
            None => update::find_edited_roster(update, &args.exports, &catalog)?,
        };

        // Read the inputs first, so that an invalid one costs no time.
        let (input, new_roster) = self.read_inputs(roster.as_deref(), &catalog)?;
        let (grader, changed_setting) = self.record_settings(&course, &catalog)?;
        let setup = Setup {
            course,
            catalog,
            grader,
            roster,
            input,
            changed_setting,
        };

        self.take_in_work(&setup, new_roster, collector)?;
        self.take_in_decisions(&setup)?;
        Ok(setup)
    }

    /// Opens the download, and reads the roster, which may come from the file `roster`, from a Moodle
    /// worksheet, or from the download.
    fn read_inputs(
        &self,
        roster: Option<&Path>,
        catalog: &Catalog,
    ) -> Result<(Option<Input>, Option<Roster>), CliError> {
        let args = self.args;
        let class = &self.update.class;

        let has_files = args.input.is_some() || roster.is_some();
        if has_files && class.state.is_synced() {
            return Err(CliError::Usage(format!(
                "this class takes its uploads and students from Moodle; run `{}`, or give another `--output`",
                advise!("sync {}", class.dir.display())
            )));
        }

        let exercises: Vec<_> = catalog.packages.keys().cloned().collect();
        let input = match &args.input {
            Some(path) => Some(Input::open(path, args.from, &exercises, &class.dir)?),
            None => None,
        };

        let files = roster_files(args, roster, input.as_ref(), class);
        if !self.update.leaves_out_edit() {
            settings::print(catalog, files, &class.state, self.common)?;
        }
        let roster = read_new_roster(files, input.as_ref(), class, catalog, &exercises)?;
        Ok((input, roster))
    }

    /// Records how uploads are graded. Returns the grader, and the name of a setting that has changed.
    fn record_settings(
        &mut self,
        course: &Course,
        catalog: &Catalog,
    ) -> Result<(Grader, Option<String>), CliError> {
        let Self { args, common, .. } = *self;
        let update = &mut self.update;
        let existing_class = update.existing_class();

        let seed = choose_seed(args, existing_class, common)?;
        let grader = args
            .engine
            .grader(&update.class, course.clone(), seed, common)?;
        let settings = Settings::of(&grader, catalog);
        let changed_setting =
            existing_class.and_then(|class| class.state.settings.difference(&settings));

        let is_new_class = existing_class.is_none();
        update.set_settings(settings)?;
        if is_new_class {
            update.class.state.language = common.language();
        }

        // Record whether `--exercise` chose the exercises, so that later runs grade the same ones. If
        // the assignment changes and that option is absent, an earlier choice is forgotten, and the
        // class follows the new assignment.
        let changes_assignment = update.class.state.assignment != catalog.rules.selected_assignment;
        if !args.exercises.is_empty() || changes_assignment {
            let named = selection::resolve(course, &args.exercises)?;
            update.class.state.name_exercises(&named, &catalog.rules);
        }
        Ok((grader, changed_setting))
    }

    /// Copies the uploads of the download or of the repositories into the class, with the `roster`.
    fn take_in_work(
        &mut self,
        setup: &Setup,
        roster: Option<Roster>,
        collector: &mut Collector<'_>,
    ) -> Result<(), CliError> {
        let catalog = &setup.catalog;
        let update = &mut self.update;

        let download = setup
            .input
            .as_ref()
            .map(|input| update.class.copy_in(input, catalog));
        let download = download.transpose().map_err(CohortError::Host)?;
        if download.is_some() || roster.is_some() {
            update.class.state.take_in(download, roster);
        } else {
            // A Moodle worksheet that is given only to be filled in with grades can still list newer
            // groups (teams), which the class then takes over.
            update::follow_worksheet(update, &self.args.exports, catalog)?;
        }

        let state = &mut update.class.state;
        let mut removed = self.target.removed.to_vec();
        removed.retain(|id| state.students.iter().any(|it| it.id.as_str() == id));
        state.enrol(&removed, &[])?;

        let collects = setup.input.is_none() && state.takes_repositories();
        if collects {
            let remembered = FolderLink::Roster.find(&update.class.dir)?;
            let roster = setup.roster.as_deref().or(remembered.as_deref());
            collector.collect_class(&update.class, roster)?;
        }
        if collects || update.class.state.has_collected() {
            update.select_commits(catalog)?;
        }
        Ok(())
    }

    /// Applies options such as `--regrade` and `--remove`, and loads the rubrics, the adjustments and
    /// the hand marks.
    fn take_in_decisions(&mut self, setup: &Setup) -> Result<(), CliError> {
        let Self { args, common, .. } = *self;
        let class = &mut self.update.class;

        class.discard_results(&args.regrade)?;
        class.discard_results_without_crates(&setup.catalog);
        class.discard_results_without_budgets(&setup.catalog);
        args.engine
            .settle_isolation(class, &setup.grader, args.input.as_deref())?;

        args.class_options
            .prepare(&mut self.update, &setup.course, &setup.catalog, common)
    }

    /// Returns the `given` stops, and all others that apply.
    fn find_stops(
        &mut self,
        setup: &Setup,
        exports: &Exports,
        given: Vec<Stop>,
    ) -> Result<Vec<Stop>, CliError> {
        let folders = list_roster_folders(self.args);
        Ok(self
            .update
            .find_stops(&setup.catalog, &folders, &exports.review(), given)?)
    }

    /// Returns the edit that must wait, if any. Other checks first grade the marked uploads again.
    /// Those results are stored beside the old ones, so that confirming the edit grades nothing.
    fn find_waiting_edit(&self, setup: &mut Setup) -> Result<Option<WaitingEdit>, CliError> {
        let Self { args, common, .. } = *self;
        let class = &self.update.class;

        let mut uploads = self.update.list_uploads_to_compare();
        uploads.retain(|upload| class.completion(upload) < Completion::Provisional);
        if !uploads.is_empty() {
            args.engine.refuse_slurm_for_preview()?;
            let result =
                args.engine
                    .grade(class, &uploads, &mut setup.grader, &setup.catalog, common);
            stop_if_interrupted(common)?;
            result?;
        }
        Ok(self.update.find_waiting_edit(&setup.catalog)?)
    }

    /// Takes in and grades the new work without `edit`, if that is possible. Fails in any case, with
    /// the effects of `edit` and the way to apply it.
    fn go_on_without(
        mut self,
        edit: &WaitingEdit,
        with_edit: &Setup,
        collector: &mut Collector<'_>,
    ) -> Result<Exit, CliError> {
        let mut has_taken_work = false;

        if !self.update.has_other_checks() {
            self.update.leave_out(edit.clone());

            // The edit may be in the options, such as `--roster`, or be this version of moulinette.
            if let Ok(mut setup) = self.set_up(collector)
                && setup.catalog.rules.selected_assignment
                    == with_edit.catalog.rules.selected_assignment
                && self.find_waiting_edit(&mut setup)?.is_none()
            {
                let no_exports = ExportArgs::default().open(&self.update.class.dir)?;
                self.record(setup, &no_exports)?;
                has_taken_work = true;
            }
        }

        // `rescore` keeps the checks and the exercises that a class was graded with.
        let dir = self.update.class.absolute_dir();
        let command = match with_edit.changed_setting {
            Some(_) => advise!("cohort --output {} --confirm", dir.display()),
            None => advise!("rescore {} --apply", dir.display()),
        };
        let command = self.add_other_folders(command);

        // An edit that is only in this run's files does not outlast the run.
        let has_own_files = self.args.input.is_some() || self.args.roster.is_some();
        if has_taken_work || !has_own_files {
            self.update.post_notice(Some(edit), &command)?;
        }

        let remedy = match (
            has_taken_work,
            has_own_files || self.args.exports.has_file(),
        ) {
            (true, _) if edit.has_typed_marks() => format!(
                "Write that adjustment first, or the typed mark is dropped. Then run `{command}`."
            ),
            (true, false) => {
                format!("New work is graded without the edit. `{command}` applies it.")
            }
            (true, true) => {
                "New work is graded without the edit. To apply it, add `--confirm`.".to_owned()
            }
            (false, _) => "No mark was changed. To apply the edit, add `--confirm`.".to_owned(),
        };
        Err(CliError::Usage(format!("{edit}\n{remedy}")))
    }

    /// Adds this run's course and rubrics to `command`, unless the class remembers them.
    fn add_other_folders(&self, mut command: CommandLine) -> CommandLine {
        let links = [
            (FolderLink::Course, "--course", &self.common.course),
            (FolderLink::Rubrics, "--rubrics", &self.common.rubrics),
        ];
        for (link, option, given) in links {
            let given = given.as_ref().and_then(|path| path.canonicalize().ok());
            let remembered = link.find(&self.update.class.dir);
            if remembered.is_ok_and(|remembered| remembered == given) {
                continue;
            }
            command = match given {
                Some(folder) => command.option(option, folder.display()),
                None => command.option(option, linked_folders::NONE),
            };
        }
        command
    }

    /// Records the class. Fails, with advice, if any student's work is left without a mark.
    fn finish(mut self, setup: Setup, exports: &Exports) -> Result<Exit, CliError> {
        let students_without_mark = self.record(setup, exports)?;
        let remedy = "fix the cause and run the same command again";
        update::require_no_gaps(students_without_mark, remedy)
    }

    /// Saves the class, grades the uploads that have no final results, and writes the outputs. Returns
    /// the number of students whose work could not be given a mark.
    fn record(&mut self, mut setup: Setup, exports: &Exports) -> Result<usize, CliError> {
        let Self { args, common, .. } = *self;
        let earlier_state = self.update.earlier_state_number();
        self.save(&setup)?;

        let update = &mut self.update;
        let catalog = &setup.catalog;
        let uploads = unfinished(&update.class, common);
        if !uploads.is_empty() {
            output::release()?;
        }
        let grading_result =
            args.engine
                .grade(&update.class, &uploads, &mut setup.grader, catalog, common);
        stop_if_interrupted(common)?;

        // Write the marks that exist even if grading failed, and only then report either error.
        let writing_result = update::finish(update, catalog, "cohort", exports, common);
        if update.class.state.revision.number != earlier_state {
            output::release()?;
        }
        grading_result?;
        writing_result
    }

    /// Saves the class with the places of its course and its roster, so that other processes can share
    /// the grading.
    fn save(&mut self, setup: &Setup) -> Result<(), CliError> {
        let update = &mut self.update;
        let roster = setup.roster.as_deref();

        update::remember_course(update, &setup.course, &setup.catalog, self.common)?;
        if let Some(path) = roster
            && update.class.has_roster_of(path)?
        {
            update.remember_folder(FolderLink::Roster, Some(path))?;
        }
        update.save()?;

        // If an upload was matched to a student only by a guess, write a copy of the roster with the
        // guess filled in, for the instructor to confirm.
        let files = roster_files(self.args, roster, setup.input.as_ref(), &update.class);
        if let Some(path) = update.write_suggestions(files).map_err(CohortError::Host)? {
            let advice = msg!("remark-suggested", path = path.display().to_string());
            update.note(RemarkKind::Unmatched, advice);
        }
        if let Some(setting) = &setup.changed_setting {
            let warning = format!("{setting} changed, so the class is graded again");
            output::warn(&warning, self.common);
        }
        Ok(())
    }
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
    if let Some(roster) = files.read(&class.state, &catalog.rules, exercises)? {
        let zone = roster.time_zone();
        let zone = zone.as_ref().unwrap_or(&catalog.rules.time_zone);
        if let Some(description) = files.describe_dates(zone) {
            output::print(&description)?;
        }
        return Ok(Some(roster));
    }

    let earlier_roster = class.state.roster.as_ref();
    let has_instructors_roster = earlier_roster.is_some_and(|roster| !roster.is_from_download);
    match input {
        Some(input) if !has_instructors_roster => Ok(input.roster()?),
        _ => Ok(None),
    }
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
        is_followed: roster.is_some_and(|path| class.follows_roster(path)),
    }
}
