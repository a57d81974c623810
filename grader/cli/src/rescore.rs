//! The command `rescore`, which recomputes the marks of a class.

use std::path::{Path, PathBuf};

use clap::Args;

use super::applied_course::AppliedCourse;
use super::class_folder::{self, Failures, SyncedFolder};
use super::export::ExportArgs;
use super::grading_args::GradingArgs;
use super::stored_checks::{self, Scoring};
use super::update::{self, UpdateArgs};
use super::{CliError, Common, Exit, class_course, output, session, term};
use moulinette_cohort::class::{folder, linked_folders};
use moulinette_cohort::{Class, FolderLink, RemarkFilter, Stop, Update};
use moulinette_course::catalog::read_rules;
use moulinette_host::signals;
use moulinette_model::advise;
use moulinette_model::command_line::CommandLine;
use moulinette_moodle::Address;
use moulinette_report::sanitize;

mod course_change;
pub(super) mod page;
mod returns;

use course_change::CourseChange;

#[derive(Debug, Default, Args)]
pub(super) struct RescoreArgs {
    /// The class directory that `cohort` or `sync` wrote, or a folder of classes
    dir: PathBuf,
    /// Replace the scorecards, reports and grades [default: only preview the changes]
    #[arg(long)]
    apply: bool,
    /// Say that the marks stand despite the remarks of this kind, or only for some students, as in
    /// `unread:ada,bob`; this lasts until there is new work, and applies no edit that moves a final
    /// mark; can be repeated
    #[arg(long, value_name = "KIND[:ID]")]
    accept: Vec<RemarkFilter>,
    /// Take back `--accept`; can be repeated
    #[arg(long, value_name = "KIND[:ID]")]
    unaccept: Vec<RemarkFilter>,
    /// Push each final report to the branch `moulinette-reports` of the student's repository; without
    /// `--apply`, list the repositories
    #[arg(long)]
    return_reports: bool,
    #[command(flatten)]
    update: UpdateArgs,
    #[command(flatten)]
    exports: ExportArgs,
    #[command(flatten)]
    grading: GradingArgs,
}

/// Runs the command `rescore`. Records the new marks with `--apply`, and otherwise only prints a
/// preview.
pub(super) fn run(args: &RescoreArgs, common: &Common) -> Result<Exit, CliError> {
    let dirs = class_folder::list_classes(&args.dir).unwrap_or_default();
    let site = class_folder::read_site(&args.dir).unwrap_or_default();
    let is_term = site.is_some() || moulinette_cohort::term::is_term(&args.dir);
    if dirs.is_empty() && !is_term {
        let result = rescore_class(&args.dir, args, common);
        let written = args
            .apply
            .then(|| term::write_gradebook_around(&args.dir, common));
        return result.and_then(|exit| written.transpose().map(|_| exit));
    }
    if args.exports.has_file() && common.assignment.is_none() {
        return Err(CliError::usage(
            "a file of an LMS is for one assignment; add `--assignment`, or give the directory of that class",
        ));
    }

    // Each class recalls its rubrics itself, because one week can have other rubrics. A class that
    // was moved into a term can have another course too.
    let for_classes = match site {
        Some(_) => class_course::recall_course(&args.dir, common)?,
        None => common.clone(),
    };
    let result = rescore_folder(dirs, site.as_ref(), args, &for_classes);
    if !args.apply || !is_term {
        return result;
    }

    // Later assignments must not get a course or rubrics that a class has refused.
    if result.is_ok() {
        remember_for_new_classes(&args.dir, common)?;
    } else if common.course.is_some() || common.rubrics.is_some() {
        let dir = args.dir.display();
        let warning = format!(
            "new assignments in `{dir}` get the earlier course and rubrics until this command \
             succeeds for all classes"
        );
        output::warn(&warning, common);
    }

    term::follow_course(&args.dir, common)?;
    term::write_gradebook(&args.dir, common)?;
    result
}

/// Makes the term `dir` remember the course and the rubrics that `common` names.
fn remember_for_new_classes(dir: &Path, common: &Common) -> Result<(), CliError> {
    if let Ok(course) = linked_folders::choose_course(dir, common.course.as_deref()) {
        class_folder::remember(dir, FolderLink::Course, course.as_deref())?;
    }

    // With `--assignment`, the rubrics are meant for that assignment alone.
    if common.assignment.is_none() {
        let rubrics = linked_folders::choose_rubrics(dir, common.rubrics.as_deref())?;
        class_folder::remember(dir, FolderLink::Rubrics, rubrics.as_deref())?;
    }
    Ok(())
}

/// Rescores the classes in `dirs`. A folder that is synced with a `site` first gets a class for each
/// new assignment.
fn rescore_folder(
    mut dirs: Vec<PathBuf>,
    site: Option<&Address>,
    args: &RescoreArgs,
    common: &Common,
) -> Result<Exit, CliError> {
    let mut failures = Failures::default();
    if let Some(site) = site {
        let common = &Common {
            rubrics: linked_folders::choose_rubrics(&args.dir, common.rubrics.as_deref())?,
            ..common.clone()
        };
        let rubrics = linked_folders::describe_rubrics(common.rubrics.as_deref());
        output::print(&format!("Looking for new assignments, with {rubrics}."))?;

        // An invalid `course.toml` is reported once, and not for each class.
        let course = &session::course(common)?;
        let rules = read_rules(course)?;
        let dir = &args.dir;
        let folder = SyncedFolder { dir, site, course };

        let mut new = class_folder::list_new(dir, &rules);
        new.retain(|it| {
            common
                .assignment
                .as_ref()
                .is_none_or(|name| it.name == *name)
        });
        for assignment in &new {
            failures.note(
                &assignment.name,
                folder.add_class(assignment, args.apply, common),
            );
        }
        if !new.is_empty() && !args.apply {
            output::print("No class was created. Add `--apply` for that.")?;
        }
        if !new.is_empty() && common.assignment.is_some() {
            return failures.into_result().map(|()| Exit::Done);
        }
    }

    if let Some(name) = &common.assignment {
        dirs = vec![folder::find_class(&args.dir, name)];
    }
    for dir in dirs {
        failures.note(&folder::name_of(&dir), rescore_class(&dir, args, common));
        if signals::received().is_some() {
            return Err(CliError::failed("interrupted"));
        }
    }
    failures.into_result().map(|()| Exit::Done)
}

/// Scores the stored results of the class in `dir` again. A synced class is first graded again, if
/// its checks have changed.
fn rescore_class(dir: &Path, args: &RescoreArgs, common: &Common) -> Result<Exit, CliError> {
    // An update creates a missing directory, so open the class first to refuse a mistyped path.
    let class = Class::open(dir)?;
    let pushes_reports = args.return_reports && class.state.has_collected();
    if args.return_reports && !pushes_reports {
        returns::note_no_repositories(dir, dir == args.dir)?;
    }

    let decides_on_remarks = !args.accept.is_empty() || !args.unaccept.is_empty();
    let options = &args.update.narrow_to(&class, &args.dir);
    let has_options = decides_on_remarks
        || options.changes_class()
        || common.lang.is_some()
        || common.rubrics.is_some();

    // Without `--course` and `--rubrics`, use the folders that the class was graded with.
    let common = &stored_checks::recall(dir, common, class_course::for_grading)?;
    let rubrics = linked_folders::describe_rubrics(common.rubrics.as_deref());
    let exports = args.exports.open(dir)?;

    let mut change = None;
    if class.state.is_synced() {
        change = Some(CourseChange::find(&class, common)?);
    }

    // A new state makes `sync` look at every report, so a folder's unchanged classes get none.
    if dir != args.dir {
        let name = folder::name_of(dir);
        let has_edits = !class
            .unapplied_edits()
            .map_err(CliError::failed)?
            .is_empty();
        let is_current = !class.state.is_of_other_version()
            && change.as_ref().is_some_and(CourseChange::is_empty);
        if !has_options && !has_edits && is_current {
            output::print(&format!("{name}: unchanged, with {rubrics}"))?;
            return Ok(Exit::Done);
        }
        output::print(&format!("{name}:"))?;
    }
    output::print(&format!("Using {rubrics}."))?;

    // The class is not locked yet, so `sync` goes on meanwhile.
    if let Some(change) = &change {
        change.announce()?;
        change.grade(&class, args.grading, common)?;
    }

    let mut pending = if args.apply {
        options.begin(dir, common)?
    } else {
        options.begin_preview(class)
    };

    let (mut scoring, mut has_graded) =
        set_up(&mut pending, args, options, change.as_ref(), common)?;

    let mut stops = Vec::new();
    if !decides_on_remarks || args.exports.has_file() {
        stops.extend(pending.find_dropped_marks()?);
    }
    let stops = pending.find_stops(&scoring.catalog, &[], &exports.review(), stops)?;
    if args.apply && !stops.is_empty() {
        return Err(update::refuse(&stops, None));
    }

    // The answer to a question applies no other edit on the side. Nor does a run that removes a student
    // or returns reports, if an edit has been waiting.
    let returns_reports = args.return_reports || args.exports.returns_reports();
    let has_other_purpose = options.changes_students() || returns_reports;
    let has_announced_edit = pending.has_announced_edit();
    if pushes_reports && has_announced_edit && scoring.keeps_earlier_checks() {
        return Err(returns::refuse_waiting_checks(dir));
    }

    let mut waiting_edit = None;
    if decides_on_remarks || (has_other_purpose && has_announced_edit) {
        waiting_edit = pending.find_waiting_edit(&scoring.catalog)?;
    }
    if let Some(edit) = &waiting_edit {
        let can_leave_out = !pending.has_other_checks();
        pending.leave_out(edit.clone());
        change = None;
        (scoring, has_graded) = set_up(&mut pending, args, options, None, common)?;

        if !can_leave_out || pending.find_waiting_edit(&scoring.catalog)?.is_some() {
            return Err(CliError::Usage(format!(
                "{edit}\nNothing was changed. Apply the edit first, with `{}`.",
                advise_applying(&pending.class)
            )));
        }
    }

    let catalog = &scoring.catalog;
    scoring.remember(&mut pending, common)?;
    for remarks in &args.accept {
        pending.accept(remarks, catalog)?;
    }
    for remarks in &args.unaccept {
        pending.unaccept(remarks)?;
    }

    let ungraded_count = if args.apply {
        update::finish(&mut pending, catalog, "rescore", &exports, common)?
    } else {
        let ungraded_count = update::preview(&mut pending, catalog, &exports)?;
        conclude_preview(&stops, has_graded || change.is_some())?;
        ungraded_count
    };

    if let Some(edit) = &waiting_edit {
        let command = advise_applying(&pending.class);
        pending.post_notice(Some(edit), &command)?;
        output::print(&sanitize(&format!("\n{edit}\n`{command}` applies it.")))?;
    }

    if pushes_reports {
        returns::push(&mut pending, catalog)?;
    }

    let class = unlock(pending, change)?;

    // Fail if the work of any student is left without a mark.
    update::require_graded(ungraded_count, &class)
}

/// Ends `pending`, and gives a synced class the address that an applied `change` has corrected.
fn unlock(pending: Update, change: Option<CourseChange>) -> Result<Class, CliError> {
    let new_address = change.and_then(|change| change.new_address);
    let new_address = new_address.filter(|_| !pending.is_preview());

    // `sync` takes its own lock before that of the class, so the class is unlocked first.
    let class = pending.into_class();
    if let Some(address) = new_address {
        moulinette_moodle::write_address(&class.dir, &address)?;
    }
    Ok(class)
}

/// Brings the course, the roster and the instructor's files into `pending`, and grades the uploads
/// whose verdicts these can change. Returns the scoring, and whether any verdict may have changed.
fn set_up(
    pending: &mut Update,
    args: &RescoreArgs,
    options: &UpdateArgs,
    change: Option<&CourseChange>,
    common: &Common,
) -> Result<(Scoring, bool), CliError> {
    // A synced class that leaves out an edit stays with its applied course.
    let keeps_course = pending.leaves_out_edit();
    let scoring = Scoring::choose(pending, common, |class| {
        if keeps_course && class.state.is_synced() {
            return Ok(AppliedCourse::read(class, common)?.course);
        }
        session::course(common)
    })?;
    let Scoring {
        course, catalog, ..
    } = &scoring;
    if let Some(change) = change {
        change.bring_into(pending, course, args.grading, common)?;
    }

    if let Some(path) = update::find_edited_roster(pending, &args.exports, catalog)? {
        output::print(&format!("Using the edited roster `{}`.", path.display()))?;
        pending.class.read_roster_again(&path, &catalog.rules)?;
    }

    // Take over newer groups and extensions from `--moodle-worksheet`, if that option is given.
    update::follow_worksheet(pending, &args.exports, catalog)?;

    // A later due date can put other commits on time.
    let upload_count = pending.class.state.uploads.len();
    if pending.class.state.has_collected() {
        pending.select_commits(catalog)?;
    }
    let has_new_commits = pending.class.state.uploads.len() > upload_count;

    // A budget's limit and a weight of 0 can change verdicts, unlike the rest of a rubric.
    let settings = pending
        .class
        .state
        .settings
        .clone()
        .with_verdict_rules(catalog);
    let may_change_verdicts = settings != pending.class.state.settings;
    if may_change_verdicts {
        pending.set_settings(settings)?;
    }

    let lacks_budgets = pending.class.discard_results_without_budgets(catalog);
    let needs_grading = may_change_verdicts || lacks_budgets || has_new_commits;

    // Bring the current rubrics, adjustments and hand marks into the class, and apply options such
    // as `--remove`.
    options.prepare(pending, course, catalog, common)?;
    let host = args.grading.host();
    host.remember(&mut pending.class.state);

    // Even a preview stores the new results, beside the old ones, so that `--apply` gives the marks
    // that the preview has shown.
    if needs_grading {
        scoring.require_grading_possible(&pending.class)?;
        host.grade_again(&pending.class, course.clone(), catalog, common)?;
    }
    Ok((scoring, needs_grading))
}

fn advise_applying(class: &Class) -> CommandLine {
    advise!("rescore {} --apply", class.absolute_dir().display())
}

/// Prints the `stops` that `--apply` would meet, and the options that use the previewed marks.
fn conclude_preview(stops: &[Stop], has_stored_results: bool) -> Result<(), CliError> {
    let mut options = "--apply";
    for stop in stops {
        output::print(&sanitize(&format!("Check this first: {stop}")))?;
        options = "--apply --confirm";
    }

    let unwritten = if has_stored_results {
        "No mark"
    } else {
        "Nothing"
    };
    output::print(&format!(
        "{unwritten} was written. Add `{options}` to use these marks."
    ))
}
