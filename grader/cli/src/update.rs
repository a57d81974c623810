//! The options and the output that the commands which change a class have in common.

use std::io;
use std::path::{Path, PathBuf};

use clap::Args;

use super::export::{ExportArgs, Exports};
use super::{CliError, Common, Exit, class_folder, output, selection, session};
use moulinette_authoring::statement;
use moulinette_cohort::RemarkKind;
use moulinette_cohort::{
    Class, FolderLink, Materials, RemarkList, Roster, RosterFiles, Stop, Student, Update,
    WaitingEdit,
};
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Package, read_rules};
use moulinette_model::advise;
use moulinette_report::figures::Figures;
use moulinette_report::{count, escape, sanitize};

#[derive(Debug, Clone, Default, Args)]
pub(super) struct UpdateArgs {
    /// Take this student out of the grades; can be repeated
    #[arg(long, value_name = "ID")]
    remove: Vec<String>,
    /// Put a removed student back; can be repeated
    #[arg(long, value_name = "ID")]
    reinstate: Vec<String>,
    /// From now on, give work that lacks a completion the lower bound of its range as a final mark
    #[arg(long)]
    require_completions: bool,
    /// Go on although the run would stop, and apply the edits that would wait; run without this
    /// option first, to see them
    #[arg(long)]
    pub(super) confirm: bool,
}

impl UpdateArgs {
    /// Returns whether these options change a class even if none of its files was edited.
    pub(crate) fn changes_class(&self) -> bool {
        self.require_completions || self.changes_students()
    }

    /// Returns whether these options take a student out, or put one back.
    pub(crate) fn changes_students(&self) -> bool {
        !self.remove.is_empty() || !self.reinstate.is_empty()
    }

    /// Returns these options for `class`, without the students whom only other classes in `folder`
    /// have. An ID that no class has stays, so that it is refused.
    pub(crate) fn narrow_to(&self, class: &Class, folder: &Path) -> Self {
        let has_student =
            |class: &Class, id: &str| class.state.everyone().any(|it| it.id.as_str() == id);
        let is_in_folder = |id: &str| {
            let dirs = class_folder::list_classes(folder).unwrap_or_default();
            let mut classes = dirs.iter().filter_map(|dir| Class::open(dir).ok());
            classes.any(|other| has_student(&other, id))
        };

        let mut options = self.clone();
        for ids in [&mut options.remove, &mut options.reinstate] {
            ids.retain(|id| has_student(class, id) || !is_in_folder(id));
        }
        options
    }

    /// Locks the class in `dir`, and begins to change it.
    pub(crate) fn begin(&self, dir: &Path, common: &Common) -> Result<Update, CliError> {
        let mut update = Update::begin(dir, || warn_of_wait(dir, common))?;
        update.confirmed = self.confirm;
        Ok(update)
    }

    /// Begins a preview of changes to `class`.
    pub(crate) fn begin_preview(&self, class: Class) -> Update {
        let mut update = Update::begin_preview(class);
        update.confirmed = self.confirm;
        update
    }

    /// Applies these options and `--lang` to the class. Then loads the current rubrics,
    /// adjustments and hand marks into the class.
    pub(crate) fn prepare(
        &self,
        update: &mut Update,
        course: &Course,
        catalog: &Catalog,
        common: &Common,
    ) -> Result<(), CliError> {
        let state = &mut update.class.state;
        state.language = common.lang.unwrap_or(state.language);
        state.requires_completions |= self.require_completions;
        state.enrol(&self.remove, &self.reinstate)?;
        Ok(update.prepare(course, catalog)?)
    }
}

/// Makes the class remember the folders of its course and its rubrics, and the materials with which
/// it can be marked without these folders. For a synced class, `course` becomes the applied course.
pub(super) fn remember_course(
    update: &mut Update,
    course: &Course,
    catalog: &Catalog,
    common: &Common,
) -> Result<(), CliError> {
    // Other folders may be the edit that waits.
    if !update.leaves_out_edit() {
        update.remember_folder(FolderLink::Course, common.course.as_deref())?;
        update.remember_folder(FolderLink::Rubrics, common.rubrics.as_deref())?;
    }

    if update.class.state.is_synced() && !update.is_preview() {
        let cache = session::cache_root(common)?;
        update
            .class
            .apply_course(course, &cache)
            .map_err(CliError::failed)?;
    }

    let materials = collect_materials(&update.class, course, catalog);
    Ok(update.remember_materials(&materials)?)
}

/// Returns the materials for marking `class`, with the statements in the language of its reports.
pub(super) fn collect_materials(class: &Class, course: &Course, catalog: &Catalog) -> Materials {
    let render = |package: &Package| statement::render(course, package, class.state.language);
    Materials::new(course, catalog, render)
}

/// Tells the user that another run has locked the class in `dir`.
pub(super) fn warn_of_wait(dir: &Path, common: &Common) {
    let message = format!("waiting for another run that uses `{}`", dir.display());
    output::warn(&message, common);
}

/// Returns `course` with the class's rubrics in place, and the catalog of the class's exercises.
/// `update` holds the class that is being changed.
///
/// Fails if `--assignment` names another assignment than the class has.
pub(super) fn catalog(
    update: &mut Update,
    course: Course,
    common: &Common,
) -> Result<(Course, Catalog), CliError> {
    let course = apply_rubrics(update, course, common)?;
    let catalog = read_catalog(&update.class, &course, common)?;
    Ok((course, catalog))
}

/// Takes the first step of [`catalog`], and returns the course.
pub(super) fn apply_rubrics(
    update: &mut Update,
    course: Course,
    common: &Common,
) -> Result<Course, CliError> {
    if common.assignment.is_some() && common.assignment != update.class.state.assignment {
        return Err(CliError::Usage(
            "the class was not graded for this assignment; leave out `--assignment`".to_owned(),
        ));
    }
    Ok(update.apply_rubrics(course)?)
}

/// Takes the second step of [`catalog`], and returns the catalog.
pub(super) fn read_catalog(
    class: &Class,
    course: &Course,
    common: &Common,
) -> Result<Catalog, CliError> {
    let exercises = class.state.assigned_exercises(&read_rules(course)?);
    let common = Common {
        assignment: class.state.assignment.clone(),
        ..common.clone()
    };
    selection::catalog(course, &exercises, &common)
}

/// Updates the groups, extensions and upload statuses of the class from `--moodle-worksheet`. Does
/// nothing unless the class got that data from an earlier worksheet.
pub(super) fn follow_worksheet(
    update: &mut Update,
    exports: &ExportArgs,
    catalog: &Catalog,
) -> Result<(), CliError> {
    let files = RosterFiles {
        worksheet: exports.worksheet(),
        ..RosterFiles::default()
    };
    Ok(update.class.follow_worksheet(files, &catalog.rules)?)
}

/// Returns the path of the class's roster if that file was edited, unless `update` leaves edits out.
pub(super) fn find_edited_roster(
    update: &Update,
    exports: &ExportArgs,
    catalog: &Catalog,
) -> Result<Option<PathBuf>, CliError> {
    if update.leaves_out_edit() {
        return Ok(None);
    }
    Ok(update
        .class
        .find_edited_roster(exports.worksheet(), &catalog.rules)?)
}

/// Returns the error that lists all `stops` of a run, and the `edit` that `--confirm` would apply too.
pub(super) fn refuse(stops: &[Stop], edit: Option<&WaitingEdit>) -> CliError {
    let mut text = "the run has stopped, and no mark was changed:".to_owned();
    for stop in stops {
        text += &format!("\n- {stop}");
    }
    if let Some(edit) = edit {
        text += &format!("\n- {edit}");
    }
    CliError::Usage(text + "\nIf all of this is right as it is, add `--confirm`.")
}

/// Prints all that `update` would change. Returns the number of students whose work could not be
/// given a mark.
pub(super) fn preview(
    update: &mut Update,
    catalog: &Catalog,
    exports: &Exports,
) -> Result<usize, CliError> {
    update.review_export(exports.review(), catalog)?;
    let (text, ungraded_count) = update.preview(catalog)?;
    output::print(&sanitize(&text))?;
    Ok(ungraded_count)
}

/// Completes `update`, a pending change to a class. Prints how the marks change, records the new
/// state under the name of `command`, and writes the class's reports and the exports for Moodle or
/// Canvas. Then prints the remarks that need the instructor's attention.
///
/// Returns the number of students whose work could not be given a mark.
pub(super) fn finish(
    update: &mut Update,
    catalog: &Catalog,
    command: &str,
    exports: &Exports,
    common: &Common,
) -> Result<usize, CliError> {
    let announce = |text: &str| {
        output::print(text).map_err(|error| io::Error::other(error.message().to_owned()))
    };

    update.review_export(exports.review(), catalog)?;
    update.planned_exports = exports.files();
    let published = update.finish(catalog, command, announce)?;
    output::print(&sanitize(&summary(published.class, &published.figures)))?;

    let class = published.class;
    let rules = &catalog.rules;

    // The times in Moodle's worksheet are in the roster's time zone, or else in the course's.
    let roster_zone = class.state.roster.as_ref().and_then(Roster::time_zone);
    let zone = roster_zone.as_ref().unwrap_or(&rules.time_zone);

    let report = |student: &Student, readers: &[&Student]| {
        class.render_stored_report(student, readers, rules)
    };

    // The list of what needs attention is printed even if an export fails.
    let exported = exports.write(&class.dir, &published.rows, zone, &report, common);
    output::print(&attention(class, &published.attention))?;
    exported?;

    // A row has a "gap" if the student's work could not be graded.
    Ok(published.rows.iter().filter(|row| row.has_gap()).count())
}

/// Fails with `remedy` unless `gaps` is 0. `gaps` is the number of students whose work has no mark
/// because it could not be graded.
pub(super) fn require_no_gaps(gaps: usize, remedy: &str) -> Result<Exit, CliError> {
    if gaps == 0 {
        return Ok(Exit::Done);
    }
    Err(CliError::Failed(format!(
        "the work of {} has no grade yet, as listed under \"Needs attention\"; {remedy}",
        count(gaps, "student")
    )))
}

/// Like [`require_no_gaps`], for a command that grades nothing, such as `rescore`. The remedy is to
/// run `cohort` or `sync`.
pub(super) fn require_graded(gaps: usize, class: &Class) -> Result<Exit, CliError> {
    let command = if class.state.is_synced() {
        advise!("sync {}", class.dir.display())
    } else {
        advise!("cohort --output {}", class.dir.display())
    };
    let remedy = format!("fix the cause and run `{command}`");
    require_no_gaps(gaps, &remedy)
}

fn summary(class: &Class, figures: &Figures) -> String {
    format!(
        "{figures}\nWrote {}, index.html, reports/ and scorecards/ in `{}` (state {}).",
        class.grade_files().join(", "),
        class.dir.display(),
        class.state.revision.number
    )
}

/// Returns the section "Needs attention" of the output, which starts with an empty line.
pub(super) fn attention(class: &Class, attention: &RemarkList<'_>) -> String {
    if attention.is_empty() {
        "\nNothing needs attention.".to_owned()
    } else {
        let mut text = format!("\nNeeds attention:{}", list(attention));
        if attention
            .values()
            .any(|listing| listing.questions.is_empty())
        {
            text += "\n`rescore` with `--accept KIND:ID` dismisses a remark that you have checked.";
        }
        if attention.values().any(|it| !it.questions.is_empty()) {
            let command = advise!("mark {}", class.dir.display());
            text += &format!("\nTo answer the questions in the browser, run `{command}`.");
        }
        text
    }
}

/// Formats the items of the `attention` list, each with the students that it concerns. Every item
/// starts with a line break.
pub(super) fn list(attention: &RemarkList<'_>) -> String {
    let mut text = String::new();
    let mut previous = None;
    for (item, listing) in attention {
        let students = &listing.students;

        // Nearly each upload has an error of its own, so these items share one heading.
        let continues_group =
            item.concern == RemarkKind::Uncompiled && previous == Some(item.concern);
        previous = Some(item.concern);
        if continues_group {
            text += "\n  and: ";
        } else {
            text += &format!("\n  {}: ", item.concern);
        }

        if !students.is_empty() {
            let labels: Vec<String> = students.iter().map(|student| label(student)).collect();
            text += &format!("{}\n    ", escape::line(&labels.join(", ")));
        }
        text += &escape::line(&item.text.text);

        for (student, answers) in &listing.questions {
            let line = format!("{}: {}", label(student), answers.text);
            text += &format!("\n    - {}", escape::line(&line));
        }
        if let Some(advice) = &listing.for_all {
            text += &format!("\n    {}", escape::line(&advice.text));
        }
    }
    text
}

/// Returns a student's ID, followed by their name if it is known and differs from the ID.
fn label(student: &Student) -> String {
    if student.name.is_empty() || student.name == student.id.as_str() {
        student.id.to_string()
    } else {
        format!("{} ({})", student.id, student.name)
    }
}
