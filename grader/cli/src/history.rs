//! The command `history`, which lists the changes to a class, and returns to an earlier state.

use std::path::PathBuf;

use clap::Args;

use super::export::ExportArgs;
use super::stored_checks::{self, Scoring};
use super::{
    CliError, Common, Exit, applied_course, class_course, class_folder, output, term, update,
};
use moulinette_cohort::class::history;
use moulinette_cohort::{Class, Update, state_numbers};
use moulinette_model::advise;
use moulinette_report::sanitize;

/// The arguments of `moulinette history`.
#[derive(Debug, Clone, Args)]
pub(super) struct HistoryArgs {
    /// The class directory that `cohort` wrote, or a folder of classes with `--assignment`
    dir: PathBuf,
    /// Show the settings and marks that changed in this state
    #[arg(conflicts_with = "restore")]
    state: Option<u32>,
    /// Return to this state; the current one stays in the history
    #[arg(long, value_name = "STATE")]
    restore: Option<u32>,
    /// Restore even if students lose their marks for lack of results, or get other marks than they had
    #[arg(long, requires = "restore")]
    confirm: bool,
}

/// Restores a state of the class, shows the changes of one state, or lists all states.
pub(super) fn run(args: &HistoryArgs, common: &Common) -> Result<Exit, CliError> {
    let args = &HistoryArgs {
        dir: class_folder::choose_class(&args.dir, common)?,
        ..args.clone()
    };
    Class::refuse_unsupported(&args.dir)?;
    if let Some(number) = args.restore {
        return restore(args, number, common);
    }
    let text = match args.state {
        Some(number) => {
            let heading = history::read_heading(&args.dir, number)?;
            format!("{}\n{}", summarize(&heading), heading.revision.details)
        }
        None => list(args)?,
    };
    output::print(&sanitize(&text)).map(|()| Exit::Done)
}

/// Returns the text that the command `history` prints: a line for each recorded state of the class,
/// with a label on the current state.
fn list(args: &HistoryArgs) -> Result<String, CliError> {
    let numbers = state_numbers(&args.dir).map_err(CliError::failed)?;
    let class = Class::open(&args.dir);
    if numbers.is_empty() {
        // Report a folder that holds no class as an error, and not as an empty history.
        class?;
        return Ok("No marks have been recorded yet.".to_owned());
    }

    // The states are listed even if the class cannot be opened.
    let current = class.ok().map(|class| class.state.revision.number);
    let mut text = String::new();
    for &number in &numbers {
        text += &match history::read_heading(&args.dir, number) {
            Ok(heading) => summarize(&heading),
            Err(error) => format!("{number:>3}  {error}"),
        };
        if current == Some(number) {
            text += "  (current)";
        }
        text.push('\n');
    }

    let last = numbers[numbers.len() - 1];
    text += &format!(
        "With a number, as in `{}`, this shows a state's changes; `--restore` returns to a state.",
        advise!("history {} {}", args.dir.display(), last)
    );
    Ok(text)
}

/// Returns a line with the number of a state, its time, and the command and change that made it.
fn summarize(heading: &history::Heading) -> String {
    let revision = &heading.revision;
    let time = heading.show_time();
    format!(
        "{:>3}  {time}  {}: {}",
        revision.number, revision.command, revision.summary
    )
}

/// Makes the state `number` the current state of the class, and writes its grades and reports
/// again.
fn restore(args: &HistoryArgs, number: u32, common: &Common) -> Result<Exit, CliError> {
    // Without `--course`, use the course that the class was graded with.
    let common = &stored_checks::recall(&args.dir, common, class_course::recall)?;

    // Lock the class and load the earlier state. The closure is called if another run holds the
    // lock.
    let mut update = Update::restore(&args.dir, number, || {
        update::warn_of_wait(&args.dir, common)
    })?;
    update.confirmed = args.confirm;

    // Score the restored class with the rubrics of that state.
    let scoring = Scoring::choose(&mut update, common, |class| {
        applied_course::load_for(class, common)
    })?;
    update.prepare(&scoring.course, &scoring.catalog)?;

    // `history` has no options for Moodle or Canvas, so nothing is exported.
    let exports = ExportArgs::default().open(&args.dir)?;
    if !args.confirm
        && let Some(moved) = update.describe_moved_restoration(&scoring.catalog)?
    {
        output::print(&sanitize(&moved))?;
        return Err(CliError::usage(
            "another version of moulinette gave the marks of that state, and this version gives \
             other marks; nothing was changed. Add `--confirm` to use these marks",
        ));
    }
    scoring.remember(&mut update, common)?;

    let command = format!("restore {number}");
    let students_without_mark =
        update::finish(&mut update, &scoring.catalog, &command, &exports, common)?;
    term::write_gradebook_around(&args.dir, common)?;
    update::require_graded(students_without_mark, &update.class)
}
