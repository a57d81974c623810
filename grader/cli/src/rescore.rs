//! The commands `rescore` and `diff`, which recompute and compare marks.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use clap::Args;

use super::cohort::HostArgs;
use super::export::ExportArgs;
use super::report::read_scorecard;
use super::update::{self, UpdateArgs};
use super::{CliError, Common, Exit, class_course, output};
use moulinette_cohort::Class;
use moulinette_report::diff::{self, Marks};
use moulinette_report::sanitize;

#[derive(Debug, Args)]
pub(super) struct RescoreArgs {
    /// The class directory that `cohort` wrote
    dir: PathBuf,
    /// Replace the scorecards, reports and grades [default: only preview the changes]
    #[arg(long)]
    apply: bool,
    #[command(flatten)]
    update: UpdateArgs,
    #[command(flatten)]
    exports: ExportArgs,
    #[command(flatten)]
    host: HostArgs,
}

/// Runs the command `rescore`: scores the stored results of a class again. Records the new marks
/// with `--apply`, and otherwise only prints a preview.
pub(super) fn run(args: &RescoreArgs, common: &Common) -> Result<Exit, CliError> {
    // `begin` locks the directory, and creates it if it is missing. The class is opened first, so
    // that a mistyped path is refused instead.
    let class = Class::open(&args.dir)?;

    // Without `--course`, use the course that the class was graded with.
    let common = &class_course::recall(&[&args.dir], common)?;
    let exports = args.exports.open(&args.dir)?;

    // `pending` holds the class with the changes so far, which are recorded only by `finish`.
    let options = &args.update;
    let mut pending = if args.apply {
        options.begin(&args.dir, common)?
    } else {
        options.begin_preview(class)
    };

    // Load the course, and the catalog of the exercises that the class was graded on.
    let assignment = pending.class.state.assignment.clone();
    let classes_to_merge: &[Class] = &[];
    let (course, catalog) = update::catalog(&pending, classes_to_merge, assignment, common)?;

    // Take over newer groups and extensions from `--moodle-worksheet`, if that option is given.
    update::follow_worksheet(&mut pending, &args.exports, &catalog)?;

    // A budget's limit and a weight of 0 can change verdicts, unlike the rest of a rubric.
    let recorded = &pending.class.state.settings;
    let settings = recorded.clone().with_verdict_rules(&catalog);
    let may_change_verdicts = settings != *recorded;
    if may_change_verdicts {
        pending.set_settings(settings)?;
    }

    // Bring the current rubrics, adjustments and hand marks into the class, and apply options such
    // as `--remove`.
    options.prepare(&mut pending, &course, &catalog, common)?;

    // Even a preview stores the new results, beside the old ones, so that `--apply` gives the marks
    // that the preview has shown.
    if may_change_verdicts {
        args.host
            .grade_again(&pending.class, course, &catalog, common)?;
    }

    let ungraded_count = if args.apply {
        update::finish(&mut pending, &catalog, "rescore", &exports, common)?
    } else {
        pending.review_export(exports.review(), &catalog.rules);
        let (text, ungraded_count) = pending.preview(&catalog)?;
        output::print(&sanitize(&text))?;
        let unwritten = if may_change_verdicts {
            "No mark"
        } else {
            "Nothing"
        };
        output::print(&format!(
            "{unwritten} was written. Add `--apply` to use these marks."
        ))?;
        ungraded_count
    };

    // Fail if the work of any student is left without a mark.
    update::require_graded(ungraded_count, &pending.class)
}

/// Returns the marks that the class in `dir` has recorded, by the student's ID.
fn recorded_marks(dir: &Path) -> Result<BTreeMap<String, Marks>, CliError> {
    let marks = Class::open(dir)?.state.marks.into_iter();
    Ok(marks
        .map(|(id, outcome)| (id.to_string(), outcome.marks))
        .collect())
}

/// Prints the differences between two scorecards or two classes.
pub(super) fn compare(old: &Path, new: &Path, common: &Common) -> Result<Exit, CliError> {
    let text = if old.is_dir() && new.is_dir() {
        diff::classes(&recorded_marks(old)?, &recorded_marks(new)?)
    } else if old.is_dir() || new.is_dir() {
        let other = if old.is_dir() { new } else { old }.display();
        return Err(CliError::Usage(format!(
            "`{other}` is not a directory; give two scorecards or two class directories"
        )));
    } else {
        let old_card = read_scorecard(Some(old), common)?;
        let new_card = read_scorecard(Some(new), common)?;

        // A student's scorecard omits some criteria. If either scorecard is a student's, reduce the
        // other to the same view, so that those criteria do not show up as differences.
        let old_redacted = old_card.for_audience(new_card.audience);
        let new_redacted = new_card.for_audience(old_redacted.audience);
        diff::scorecards(&old_redacted, &new_redacted)
    };
    output::print(&text).map(|()| Exit::Done)
}
