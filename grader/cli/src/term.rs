//! The command `term`, which combines graded classes into the marks of a term.

use std::path::PathBuf;

use clap::Args;

use super::applied_course::GradingArgs;
use super::export::ExportArgs;
use super::{CliError, Common, Exit};
use super::{class_course, class_folder, output, selection, session, sync, update};
use moulinette_cohort::{Class, Concern, Student, Term};
use moulinette_course::Course;
use moulinette_course::catalog::read_rules;
use moulinette_model::ids::ExerciseId;
use moulinette_moodle::{Address, Connection, Sending, Token};
use moulinette_report::{escape, sanitize};

#[derive(Debug, Args)]
pub(super) struct TermArgs {
    /// The class directories (one per assignment) or their folder, and CSV files with external marks
    #[arg(required = true, value_name = "CLASS|CSV")]
    classes: Vec<PathBuf>,
    /// The directory for the grades, the page and the statements
    #[arg(long, short, value_name = "DIR")]
    output: PathBuf,
    /// Go on although marks are pending; the students concerned get no total
    #[arg(long)]
    allow_pending: bool,
    /// Show the totals that would be sent to the Moodle assignment with this address
    #[arg(long, value_name = "URL", conflicts_with = "moodle_worksheet")]
    moodle: Option<Address>,
    /// Send the totals and the statements to Moodle
    #[arg(long, requires = "moodle")]
    apply: bool,
    /// Use the recorded marks of synced classes, without reading Moodle first
    #[arg(long, conflicts_with = "moodle")]
    no_sync: bool,
    #[command(flatten)]
    grading: GradingArgs,
    #[command(flatten)]
    exports: ExportArgs,
}

/// Runs the command `term`: combines the classes into a total for each student, and writes the
/// grades, the students' statements and the exports. Nothing is written while some marks are
/// pending (not final yet), unless `--allow-pending` is given.
pub(super) fn run(args: &TermArgs, common: &Common) -> Result<Exit, CliError> {
    if common.assignment.is_some() {
        let message = "each class names its own assignment; leave out `--assignment`";
        return Err(CliError::Usage(message.to_owned()));
    }

    let mut paths = Vec::new();
    for path in &args.classes {
        paths.extend(class_folder::expand(path)?);
    }

    // Without `--course`, use the course that the classes were graded with.
    let common = &class_course::recall(&paths, common)?;
    let exports = args.exports.open(&args.output)?;

    let moodle = match &args.moodle {
        Some(address) => Some(Connection::open(address.clone(), Token::find(address)?)?),
        None => None,
    };

    if !args.no_sync {
        sync_classes(args, common)?;
    }

    // `--rubrics` changes the rules of the term, but not the recorded marks of the classes.
    let without_rubrics = Common {
        rubrics: None,
        ..common.clone()
    };
    let course = session::course(&without_rubrics)?;
    let edited = session::course(common)?;

    // Fail early if those rules are invalid.
    read_rules(&edited)?;

    // The term calls this to compare the course's checks with those that each class was graded on,
    // and to score late work again.
    let read_catalog = |course: &Course, exercises: &[ExerciseId]| {
        selection::catalog(course, exercises, common).map_err(|error| error.message().into())
    };
    let mut term = Term::open(&paths, &course, &edited, &read_catalog)?;
    term.language = common.lang.unwrap_or(term.language);
    if args.moodle.is_some() {
        term.hold_back_unsent_marks()?;
    }
    let mut totals = term.totals()?;

    let mut pending = totals.attention.clone();
    pending.retain(|item, _| item.concern == Concern::Pending);
    if !pending.is_empty() && !args.allow_pending {
        return Err(CliError::Usage(format!(
            "some marks are not final:{}\nNothing was written. Settle them, or add `--allow-pending`: students \
             with a pending mark then get no total.",
            update::list(&pending)
        )));
    }

    // Add an attention item for each total that conflicts with a grade already in the LMS's file.
    totals.review_export(&exports.review());
    term.publish(&mut totals, &args.output)?;
    output::print(&sanitize(&format!(
        "{}\n{}\nWrote grades.csv, index.html and statements/ in `{}`.",
        term.describe(),
        update::count_grades(&totals.rows),
        args.output.display()
    )))?;

    // The feedback in an export is the student's statement, which was written above.
    let read_statement = |student: &Student, _readers: &[&Student]| {
        fs_err::read_to_string(args.output.join(student.statement_path()))
    };

    // The list of what needs attention is printed even if an export fails.
    let exported = exports.write(
        &args.output,
        &totals.rows,
        &term.rules.time_zone,
        &read_statement,
        common,
    );
    let mut sent = Ok(());
    if let Some(moodle) = moodle {
        let sending = Sending {
            applies: args.apply,
            allowed: args.exports.export_anyway.clone(),
        };
        let log = |line: &str| drop(output::print(&escape::line(line)));
        sent = moulinette_moodle::send_totals(&args.output, moodle, &totals.rows, &sending, &log);
    }
    let has_sent = args.moodle.is_some() && sent.is_ok();
    for advice in exports.advise_on_total(has_sent) {
        output::print(advice)?;
    }
    output::print(&update::attention(&totals.attention))?;
    sent?;
    exported.map(|()| Exit::Done)
}

/// Brings the term's synced classes up to date.
fn sync_classes(args: &TermArgs, common: &Common) -> Result<(), CliError> {
    let mut dirs = Vec::new();
    for path in args.classes.iter().filter(|path| path.is_dir()) {
        // A synced folder has the confirmed site for all its classes.
        match class_folder::read_site(path)? {
            Some(_) => dirs.push(path.clone()),
            None => dirs.extend(class_folder::expand(path)?),
        }
    }

    for dir in &dirs {
        if class_folder::read_site(dir)?.is_some() || Class::open(dir)?.state.is_synced() {
            sync::catch_up(dir, args.moodle.as_ref(), args.grading, common).inspect_err(|_| {
                let advice = format!(
                    "`{}` could not be synced; `--no-sync` uses its recorded marks, but sends no totals",
                    dir.display()
                );
                output::warn(&advice, common);
            })?;
        }
    }
    Ok(())
}
