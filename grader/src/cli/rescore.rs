//! `moulinette rescore` and `moulinette diff`: recompute and compare marks without grading.

use std::path::{Path, PathBuf};

use clap::Args;

use super::cohort::lock;
use super::export::ExportArgs;
use super::report::read_scorecard;
use super::{CliError, Common, Exit, output, selection, session};
use crate::cohort::{self, Class, CohortError};
use crate::course::catalog::Catalog;
use crate::host::signals;
use crate::report::diff;

#[derive(Debug, Args)]
pub(super) struct RescoreArgs {
    /// The class directory that `cohort` wrote
    dir: PathBuf,
    /// Replace the scorecards, reports and grades [default: only preview the changes]
    #[arg(long)]
    apply: bool,
    #[command(flatten)]
    exports: ExportArgs,
}

pub(super) fn run(args: &RescoreArgs, common: &Common) -> Result<Exit, CliError> {
    // Locking creates the directory, so a mistyped path is refused first.
    Class::open(&args.dir)?;
    let _lock = args.apply.then(|| lock(&args.dir, common)).transpose()?;
    let mut class = Class::open(&args.dir)?;
    let common = &with_applied_rubrics(common, &args.dir);
    let exports = args.exports.open()?;
    let catalog = catalog(&class, common)?;
    let new = class.preview_marks(&catalog)?;
    output::print(&diff::classes(&class.written_marks()?, &new))?;
    if signals::received().is_some() {
        return Err(CliError::Failed("interrupted".to_owned()));
    }
    if args.apply {
        class.set_language(common.lang)?;
        keep_rubrics(&class, common)?;
        exports.write(
            &class,
            &cohort::write_outputs(&class, &catalog)?,
            &catalog.rules,
            common,
        )?;
        output::print(&format!("Updated {}.", args.dir.display()))?;
    } else {
        output::print("Nothing was written. Add `--apply` to use these marks.")?;
    }
    Ok(Exit::Done)
}

/// Makes `--rubrics` default to the rubrics that were last applied to the class in `dir`.
pub(super) fn with_applied_rubrics(common: &Common, dir: &Path) -> Common {
    let rubrics = common.rubrics.clone().or_else(|| Class::applied_rubrics(dir));
    Common {
        rubrics,
        ..common.clone()
    }
}

/// Records `--rubrics` in the class directory, for [`with_applied_rubrics`].
pub(super) fn keep_rubrics(class: &Class, common: &Common) -> Result<(), CohortError> {
    if let Some(rubrics) = &common.rubrics {
        class.keep_rubrics(rubrics)?;
    }
    Ok(())
}

/// Reads the exercises of `class`, and refuses checks other than those that it was graded with.
fn catalog(class: &Class, common: &Common) -> Result<Catalog, CliError> {
    let assignment = class.manifest.assignment.clone();
    if common.assignment.is_some() && common.assignment != assignment {
        return Err(CliError::Usage(
            "the class was not graded for this assignment; leave out `--assignment`".to_owned(),
        ));
    }
    let common = &Common {
        assignment,
        ..common.clone()
    };
    let catalog = selection::catalog(&session::course(common)?, &class.exercises(), common)?;
    for (id, package) in &catalog.packages {
        if class.manifest.settings.exercises.get(id) != Some(&package.key) {
            return Err(CliError::Usage(format!(
                "the class was graded with other checks for {id}; use the same `--course` and \
                 `extensions` setting, or grade again with `moulinette cohort`"
            )));
        }
    }
    Ok(catalog)
}

/// Prints the differences between two scorecards or two classes.
pub(super) fn compare(old: &Path, new: &Path, common: &Common) -> Result<Exit, CliError> {
    let text = if old.is_dir() && new.is_dir() {
        diff::classes(&Class::open(old)?.written_marks()?, &Class::open(new)?.written_marks()?)
    } else if old.is_dir() || new.is_dir() {
        let other = if old.is_dir() { new } else { old }.display();
        return Err(CliError::Usage(format!(
            "`{other}` is not a directory; give two scorecards or two class directories"
        )));
    } else {
        let (old, new) = (read_scorecard(Some(old), common)?, read_scorecard(Some(new), common)?);
        // If only one is redacted, its hidden criteria must not show up as differences.
        let old = old.for_audience(new.audience);
        diff::scorecards(&old, &new.for_audience(old.audience))
    };
    output::print(&text).map(|()| Exit::Done)
}
