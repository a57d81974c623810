//! Compares uploads by the files that their authors wrote.
//!
//! The key of an upload also depends on how it was read: for which exercises, with which starters,
//! and by which version of moulinette.

use std::collections::BTreeMap;

use super::judgement::NO_UPLOAD;
use super::{Class, CohortError, storage};
use moulinette_model::ids::ExerciseId;
use moulinette_submission::load::{LoadOutcome, Submission};

/// For each exercise that an upload was read for, a digest of its files, if it has any.
pub(super) type Work = BTreeMap<ExerciseId, Option<String>>;

/// Returns the work in `submission`, which was read for `exercises`.
pub(super) fn of(submission: &Submission, exercises: &[ExerciseId]) -> Work {
    let mut work = Work::new();
    for id in exercises {
        work.insert(id.clone(), submission.exercises.get(id).map(digest));
    }
    work
}

/// Returns whether two readings have the same files in each exercise that both looked for.
pub(super) fn agree(first: &Work, second: &Work) -> bool {
    let are_known = !first.is_empty() && !second.is_empty();
    are_known
        && first
            .iter()
            .all(|(id, files)| second.get(id).is_none_or(|other| other == files))
}

/// Returns whether two stored uploads have the same files for `exercise`, or else for all
/// exercises of the class.
pub(super) fn is_same(
    class: &Class,
    exercise: Option<&ExerciseId>,
    key: &str,
    other_key: &str,
) -> Result<bool, CohortError> {
    if key == other_key {
        return Ok(true);
    }

    let exercises = match exercise {
        Some(id) => vec![id.clone()],
        None => class.exercises(),
    };
    let first = read(class, key)?;
    let second = read(class, other_key)?;

    // The files of a malformed exercise are not kept, so they may differ.
    let is_malformed = exercises
        .iter()
        .any(|id| matches!(first.exercises.get(id), Some(LoadOutcome::Malformed(_))));
    Ok(!is_malformed && of(&first, &exercises) == of(&second, &exercises))
}

fn read(class: &Class, key: &str) -> Result<Submission, CohortError> {
    if key == NO_UPLOAD {
        return Ok(Submission::default());
    }
    class.submission(key)
}

fn digest(outcome: &LoadOutcome) -> String {
    let bytes = match outcome {
        LoadOutcome::Received(sources) => serde_json::to_vec(&(
            &sources.files,
            &sources.assets,
            &sources.manifest,
            &sources.workspace,
        )),
        LoadOutcome::Malformed(findings) => serde_json::to_vec(findings),
    };
    storage::digest(&bytes.expect("all keys are strings"))
}
