//! The option `--return-reports` of `rescore`.

use std::path::Path;

use crate::{CliError, output};
use moulinette_cohort::Update;
use moulinette_course::catalog::Catalog;
use moulinette_model::advise;
use moulinette_model::locale::msg;
use moulinette_report::sanitize;

/// Says that the class in `dir` collects no repositories. That is an error if it `is_only_class`.
pub(super) fn note_no_repositories(dir: &Path, is_only_class: bool) -> Result<(), CliError> {
    let path = dir.display().to_string();
    let text = msg!("return-no-repositories", path = path).text;
    if is_only_class {
        return Err(CliError::Usage(text));
    }
    output::print(&sanitize(&text))
}

/// Returns the error that corrected checks wait for the class in `dir`.
pub(super) fn refuse_waiting_checks(dir: &Path) -> CliError {
    let command = advise!("cohort --output {} --confirm", dir.display()).to_string();
    CliError::Usage(msg!("return-edit-waits", command = command).text)
}

/// Returns the reports of the class that `update` has finished or previewed, and lists the outcomes.
///
/// # Errors
///
/// Fails if an edit waits, and after the list if a push has failed.
pub(super) fn push(update: &mut Update, catalog: &Catalog) -> Result<(), CliError> {
    // The edit may move anybody's mark or due date, and a report cannot be taken back.
    if update.leaves_out_edit() {
        let command = super::advise_applying(&update.class).to_string();
        let text = msg!("return-edit-waits", command = command).text;
        return Err(CliError::Usage(text));
    }

    let returns = update.return_reports(catalog)?;
    output::print(&sanitize(&format!("\n{returns}")))?;
    if update.is_preview() {
        return output::print(&msg!("return-preview").text);
    }

    match returns.describe_failures() {
        Some(failures) => Err(CliError::Failed(failures.text)),
        None => Ok(()),
    }
}
