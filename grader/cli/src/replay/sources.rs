//! Finds the sources to replay: in a class directory, or in a submission.

use std::path::{Path, PathBuf};

use crate::CliError;
use moulinette_cohort::Class;
use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::GradeError;
use moulinette_model::ids::ExerciseId;
use moulinette_submission::load::{self, LoadLimits, LoadOutcome};

/// Returns the class directory whose `scorecards/` holds `card`, if there is one.
pub(super) fn class_of(card: &Path) -> Option<PathBuf> {
    let card = card.canonicalize().ok()?;
    let class = card
        .parent()
        .filter(|folder| folder.ends_with("scorecards"))?
        .parent()?;
    crate::class_course::is_class(class).then(|| class.to_owned())
}

/// Returns the sources of the exercise `id` that were graded to give the scorecard file `card`. The
/// sources are those stored in the class directory `dir`, which contains `card`.
pub(super) fn read_graded(
    dir: &Path,
    card: &Path,
    id: &ExerciseId,
) -> Result<LoadOutcome, CliError> {
    let class = Class::open(dir)?;

    // A scorecard is named after its student.
    let card_name = card.file_stem().unwrap_or_default();
    let students = &class.state.students;
    let student = students
        .iter()
        .find(|student| card_name == student.id.as_str());
    if let Some(student) = student
        && let Some(upload) = &student.upload
        && let Some(sources) = class.submission(&upload.key)?.exercises.remove(id)
    {
        return Ok(sources);
    }

    Err(CliError::Usage(format!(
        "the class has no sources of {id} for `{}`; give the submission as the last argument",
        card.display()
    )))
}

/// Reads the exercise `id` from the submission `dir`. Returns its sources and the path of its
/// crate.
pub(super) fn read_exercise(
    dir: &Path,
    catalog: &Catalog,
    id: &ExerciseId,
) -> Result<(LoadOutcome, PathBuf), CliError> {
    let wanted = std::slice::from_ref(id);
    let mut submission = load::read(
        dir,
        &catalog.exercises(),
        &catalog.rules.exercises,
        wanted,
        &LoadLimits::default(),
    )
    .map_err(GradeError::from)?;

    let Some(loaded) = submission.exercises.remove(id) else {
        return Err(CliError::Usage(format!(
            "`{}` does not contain {id}; give the submission's folder as the last argument",
            dir.display()
        )));
    };
    let folder = submission.folders.remove(id).unwrap_or_default();
    Ok((loaded, dir.join(folder)))
}
