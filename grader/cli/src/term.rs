//! Keeps the settings and the gradebook of a term up to date, for all commands that change its marks.

use std::path::Path;

use jiff::Timestamp;

use crate::{CliError, Common, class_folder, output, session};
use moulinette_cohort::class::linked_folders;
use moulinette_cohort::term::{self, Term};
use moulinette_cohort::{Class, CohortError};
use moulinette_course::catalog::read_rules;
use moulinette_model::language::Language;
use moulinette_model::rules::CourseRules;
use moulinette_report::sanitize;

/// Returns the language of the term in `dir`: that of `--lang`, of the term, or of its last class.
pub(super) fn choose_language(dir: &Path, common: &Common) -> Result<Language, CliError> {
    let of_last_class = || {
        let classes = class_folder::list_classes(dir).ok()?;
        Some(Class::open(classes.last()?).ok()?.state.language)
    };
    let of_term = Term::read(dir)?.map(|term| term.language);
    let language = common.lang.or(of_term).or_else(of_last_class);
    Ok(language.unwrap_or_else(|| common.language()))
}

/// Gives the term in `dir` the assignments, the weights and the scale that its course has now. If the
/// course cannot be read, the term keeps its settings.
pub(super) fn follow_course(dir: &Path, common: &Common) -> Result<(), CliError> {
    let rules = match read_term_rules(dir, common) {
        Ok(rules) => rules,
        Err(error) => {
            let problem = error.message().lines().next().unwrap_or_default();
            output::warn(
                &format!("the gradebook keeps its weights and its scale: {problem}"),
                common,
            );
            return Ok(());
        }
    };

    let mut term = Term::new(&rules, choose_language(dir, common)?);
    term.sandbox = Term::read(dir)?.and_then(|earlier| earlier.sandbox);
    term.write(dir).map_err(CliError::failed)
}

/// Reads the rules of the course that the term in `dir` remembers, with the term's rubrics.
fn read_term_rules(dir: &Path, common: &Common) -> Result<CourseRules, CliError> {
    let remembered = Common {
        course: linked_folders::choose_course(dir, None)?,
        rubrics: linked_folders::choose_rubrics(dir, None)?,
        ..common.clone()
    };
    Ok(read_rules(&session::course(&remembered)?)?)
}

/// Writes the gradebook of the term that has the class in `dir`, if there is such a term.
pub(super) fn write_gradebook_around(dir: &Path, common: &Common) -> Result<(), CliError> {
    match term::find_around(dir) {
        Some(term) => write_gradebook(&term, common),
        None => Ok(()),
    }
}

/// Writes the gradebook of the term in `dir`, and says how many students have a total.
pub(super) fn write_gradebook(dir: &Path, common: &Common) -> Result<(), CliError> {
    let Some(summary) = write_gradebook_silently(dir)? else {
        return Ok(());
    };
    for message in &summary.kept {
        output::warn(&message.text, common);
    }

    output::print(&sanitize(&format!(
        "\nWrote the gradebook: {} in `{}`. Students with a total: {} of {}.",
        summary.files.join(", "),
        dir.display(),
        summary.totals,
        summary.students
    )))
}

/// Writes the gradebook in `dir`, if that folder is a term.
pub(super) fn write_gradebook_silently(dir: &Path) -> Result<Option<term::Summary>, CohortError> {
    term::is_term(dir)
        .then(|| term::write_gradebook(dir, Timestamp::now()))
        .transpose()
}
