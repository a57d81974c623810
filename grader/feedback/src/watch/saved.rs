//! The state of a submission's files after a save.

use std::collections::BTreeMap;
use std::path::Path;

use moulinette_compile::own_tests::{self, OwnTarget};
use moulinette_course::catalog::Package;
use moulinette_model::ids::ExerciseId;
use moulinette_submission::load::{self, LoadLimits, LoadOutcome, Sources, Submission};
use moulinette_submission::policy::{self, Admission, Admitted};

/// A submission with the files of its tests, which grading does not read.
#[derive(Clone)]
pub(super) struct Saved {
    pub(super) submission: Submission,
    /// The files in the folder `tests` of each exercise.
    pub(super) test_files: BTreeMap<ExerciseId, Sources>,
}

impl Saved {
    /// Reads the test files of `submission`, which is in the folder `path`.
    pub(super) fn with_test_files(submission: Submission, path: &Path) -> Self {
        let mut test_files = BTreeMap::new();
        for (id, folder) in &submission.folders {
            let files = load::read_test_files(&path.join(folder), &LoadLimits::default());
            test_files.insert(id.clone(), files);
        }
        Self {
            submission,
            test_files,
        }
    }

    /// Returns whether `other` has the same sources and tests in all exercises.
    pub(super) fn has_same_files(&self, other: &Self) -> bool {
        self.submission.exercises == other.submission.exercises
            && self.test_files == other.test_files
    }

    /// Returns whether `other` has the same sources and tests in the exercise `id`.
    pub(super) fn has_same_exercise(&self, other: &Self, id: &ExerciseId) -> bool {
        self.submission.exercises.get(id) == other.submission.exercises.get(id)
            && self.test_files.get(id) == other.test_files.get(id)
    }

    /// Returns the sources of the exercise `id`, unless they are missing or malformed.
    pub(super) fn sources(&self, id: &ExerciseId) -> Option<&Sources> {
        match self.submission.exercises.get(id)? {
            LoadOutcome::Received(sources) => Some(sources),
            LoadOutcome::Malformed(_) => None,
        }
    }

    /// Returns the whole crate of an exercise, and its targets with tests of the student's own.
    /// Returns `None` if there is no such target.
    pub(super) fn find_own_tests(&self, package: &Package) -> Option<(Admitted, Vec<OwnTarget>)> {
        let id = &package.exercise.id;
        let mut whole = self.sources(id)?.clone();
        let tests = self.test_files.get(id)?.clone();
        whole.files.extend(tests.files);
        whole.assets.extend(tests.assets);
        whole.skipped.extend(tests.skipped);

        let Admission::Admitted(admitted) = policy::scan(whole, &package.exercise) else {
            return None;
        };
        let targets = own_tests::find(package, &admitted);
        (!targets.is_empty()).then_some((admitted, targets))
    }

    /// Counts the sources and manifests that are not empty.
    pub(super) fn count_files(&self) -> usize {
        let mut crates = Vec::from_iter(self.test_files.values());
        for outcome in self.submission.exercises.values() {
            if let LoadOutcome::Received(sources) = outcome {
                crates.extend(sources.with_path_crates());
            }
        }

        let crates = crates.into_iter();
        let texts = crates.flat_map(|it| it.files.values().chain(&it.manifest));
        texts.filter(|text| !text.is_empty()).count()
    }
}
