//! Names the contents of uploads, so that uploads can be compared without reading their files.
//!
//! A class stores an upload in two parts, each under a key: the graded sources, and the other
//! files. The two keys together are the upload's *version*. A key also depends on how the upload
//! was read: for which exercises, with which starters, and by which release of moulinette. The
//! digests in [`Work`] depend only on the files that the authors wrote.

use std::collections::{BTreeMap, BTreeSet};

use crate::disk::storage;
use moulinette_model::ids::ExerciseId;
use moulinette_submission::load::{self, FileSet, LoadOutcome, OtherFiles, Submission};

/// The placeholder that stands for the version (the digests of the files) of a student who has no
/// upload.
pub(crate) const NO_UPLOAD: &str = "none";

/// A digest of an upload's graded sources for each exercise that the upload was read for. The
/// digest is `None` if the upload lacks the exercise.
pub(crate) type Work = BTreeMap<ExerciseId, Option<String>>;

/// A digest of an upload's other files, such as a written answer, for each exercise that the
/// upload was read for. The files that belong to no exercise are part of every digest.
pub(crate) type OtherWork = BTreeMap<ExerciseId, String>;

/// Joins the keys of an upload's graded sources and of its other files into a version. An empty
/// `sources_key` gives [`NO_UPLOAD`].
pub(crate) fn join_keys(sources_key: &str, other_files_key: &str) -> String {
    if sources_key.is_empty() {
        return NO_UPLOAD.to_owned();
    }
    if other_files_key.is_empty() {
        return sources_key.to_owned();
    }
    format!("{sources_key}+{other_files_key}")
}

/// Splits a version into the key of the graded sources and the key of the other files. The second
/// key is empty if no other files are stored.
pub(crate) fn split_version(version: &str) -> (&str, &str) {
    version.split_once('+').unwrap_or((version, ""))
}

/// Returns the digests of the graded sources in `submission`, which was read for `exercises`.
pub(crate) fn digest_sources(submission: &Submission, exercises: &[ExerciseId]) -> Work {
    let mut work = Work::new();
    for id in exercises {
        work.insert(id.clone(), submission.exercises.get(id).map(digest_outcome));
    }
    work
}

/// Returns the digests of the authors' files in `other_files`, which were read for `exercises`.
pub(crate) fn digest_other_work(other_files: &OtherFiles, exercises: &[ExerciseId]) -> OtherWork {
    let no_files = FileSet::default();
    let outside = &other_files.outside;

    let mut work = OtherWork::new();
    for id in exercises {
        let own = other_files.exercises.get(id).unwrap_or(&no_files);
        let digests = BTreeSet::from_iter(own.digests.values().chain(outside.digests.values()));
        let contents = (list_texts(&own.texts), list_texts(&outside.texts), digests);
        let bytes = serde_json::to_vec(&contents).expect("all keys are strings");
        work.insert(id.clone(), storage::digest(&bytes));
    }
    work
}

/// Returns the name and the contents of each of `texts` that is the authors' work. Folders do not
/// count, because a path has the name of the archive around the file.
pub(crate) fn list_texts(texts: &BTreeMap<String, String>) -> Vec<(&str, &str)> {
    let mut listed = Vec::new();
    for (path, text) in texts.iter().filter(|(path, _)| !load::is_leftover(path)) {
        let name = path.rsplit('/').next().unwrap_or_default();
        listed.push((name, text.as_str()));
    }
    listed.sort_unstable();
    listed
}

/// Returns a digest of the authors' files in the folders of the exercises of `submission`. The
/// manifest of the workspace is left out, because each new exercise changes it.
pub(crate) fn digest_exercise_files(submission: &Submission) -> String {
    let mut digests = Vec::new();
    for (id, outcome) in &submission.exercises {
        let mut outcome = outcome.clone();
        if let LoadOutcome::Received(sources) = &mut outcome {
            sources.workspace = None;
            sources
                .path_crates
                .values_mut()
                .for_each(|it| it.workspace = None);
        }

        let others = submission.other_files.exercises.get(id);
        let other_work = others.map(|it| (list_texts(&it.texts), &it.digests));
        digests.push((id, digest_outcome(&outcome), other_work));
    }
    storage::digest(&serde_json::to_vec(&digests).expect("all keys are strings"))
}

/// Returns whether two uploads that were read for `exercises` have the same graded sources and the
/// same other files.
pub(crate) fn is_same(first: &Submission, second: &Submission, exercises: &[ExerciseId]) -> bool {
    let other_work = |it: &Submission| digest_other_work(&it.other_files, exercises);
    digest_sources(first, exercises) == digest_sources(second, exercises)
        && other_work(first) == other_work(second)
}

/// Returns whether two uploads agree in each exercise that both were read for. `first` and `second`
/// map the exercises of each upload to digests of its files.
pub(crate) fn agree<Digest: PartialEq>(
    first: &BTreeMap<ExerciseId, Digest>,
    second: &BTreeMap<ExerciseId, Digest>,
) -> bool {
    first
        .iter()
        .all(|(id, digest)| second.get(id).is_none_or(|other| other == digest))
}

fn digest_outcome(outcome: &LoadOutcome) -> String {
    let bytes = match outcome {
        LoadOutcome::Received(sources) => {
            let crates = sources.with_path_crates();
            let files = crates.map(|it| (&it.files, &it.assets, &it.manifest, &it.workspace));
            serde_json::to_vec(&Vec::from_iter(files))
        }
        LoadOutcome::Malformed(findings) => serde_json::to_vec(findings),
    };
    storage::digest(&bytes.expect("all keys are strings"))
}
