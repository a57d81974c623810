//! Makes an attempt of each branch or tag in a downloaded clone whose work differs from the checkout.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use super::{Loaded, branches};
use crate::Found;
use crate::uploads::found::NAME_SEPARATOR;
use crate::uploads::work::{self, Work};
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_submission::load::{self, LoadLimits, LoadOutcome, Origin, Submission};

/// The work that some branches or tags have.
pub(super) struct Branch {
    names: String,
    /// The digests of the graded sources, and of all files in the folders of the exercises.
    digests: (Work, String),
    submission: Submission,
}

/// Returns each work on the `exercises` that the repository in `upload` has besides the `checkout`.
/// `known` lists all exercises of the course.
///
/// # Errors
///
/// Fails if git is missing, or if a commit cannot be read.
pub(super) fn read(
    upload: &Path,
    exercises: &BTreeMap<ExerciseId, Exercise>,
    known: &[ExerciseId],
    checkout: &Submission,
) -> io::Result<Vec<Branch>> {
    let ids = Vec::from_iter(exercises.keys().cloned());
    let digest = |it: &Submission| {
        (
            work::digest_sources(it, &ids),
            work::digest_exercise_files(it),
        )
    };
    let own_digests = digest(checkout);

    let mut all: Vec<Branch> = Vec::new();
    branches::visit_others(upload, &mut |names, folder| {
        let (limits, times) = (LoadLimits::default(), BTreeMap::new());
        let read = load::read_versions(folder, Origin::Commit, exercises, known, &limits, &times);
        let mut versions = read.map_err(io::Error::other)?.versions;
        let submission = versions.pop().expect("there is a version").submission;

        let digests = digest(&submission);
        if let Some(same) = all.iter_mut().find(|branch| branch.digests == digests) {
            same.names = [same.names.as_str(), &names].join(NAME_SEPARATOR);
        } else if digests != own_digests && has_work(&submission, exercises) {
            all.push(Branch {
                names,
                digests,
                submission,
            });
        }
        Ok(())
    })?;

    all.sort_by(|first, second| first.names.cmp(&second.names));
    Ok(all)
}

/// Returns whether `submission` has more than the starter of one of the `exercises`.
fn has_work(submission: &Submission, exercises: &BTreeMap<ExerciseId, Exercise>) -> bool {
    exercises
        .iter()
        .any(|(id, exercise)| match submission.exercises.get(id) {
            Some(outcome) if outcome.find_work_in_lfs(exercise).is_some() => true,
            Some(LoadOutcome::Received(sources)) => !sources.is_starter(exercise),
            _ => false,
        })
}

/// Returns the `branches` as attempts, with the authors and the time of the upload `checkout`.
pub(super) fn to_attempts(branches: Vec<Branch>, checkout: &Found) -> Vec<Loaded> {
    let to_attempt = |branch: Branch| {
        let found = Found {
            branch: Some(branch.names),
            version: String::new(),
            notes: Vec::new(),
            ..checkout.clone()
        };
        (found, Ok(branch.submission))
    };
    branches.into_iter().map(to_attempt).collect()
}
