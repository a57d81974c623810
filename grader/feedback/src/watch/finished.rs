//! Tracks which exercises are finished, and remembers them for the next start of watch mode.

use std::collections::{BTreeMap, BTreeSet};

use super::saved::Saved;
use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::result_cache::Key;
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_model::run_results::RunResults;
use moulinette_submission::load::{LoadOutcome, Submission};

/// The exercises whose current sources pass all checks or earn full points, and pass the student's
/// own tests.
pub(super) struct Finished<'a> {
    grader: &'a Grader,
    catalog: &'a Catalog,
    pub(super) ids: BTreeSet<ExerciseId>,
}

impl<'a> Finished<'a> {
    /// Finds the `saved` exercises that `grade` or `watch` has already found finished.
    pub(super) fn recall(grader: &'a Grader, catalog: &'a Catalog, saved: &Saved) -> Self {
        let mut finished = Self {
            grader,
            catalog,
            ids: BTreeSet::new(),
        };
        for id in catalog.packages.keys() {
            if let Some(results) = finished.recall_results(id, saved)
                && finished.is_finished(id, &saved.submission, &results)
            {
                finished.ids.insert(id.clone());
            }
        }
        finished
    }

    /// Returns the cached results of the exercise `id`. `grade` does not run the student's own tests,
    /// so its results count only if there are no such tests.
    fn recall_results(&self, id: &ExerciseId, saved: &Saved) -> Option<RunResults> {
        let cache = self.grader.cache.as_ref()?;
        let [of_grade, of_watch] = self.keys(id, saved)?;
        let has_own_tests = || saved.find_own_tests(&self.catalog.packages[id]).is_some();
        let graded = || cache.get(of_grade).filter(|_| !has_own_tests());
        cache.get(of_watch).or_else(graded)
    }

    /// Adds the exercise `id` if the new `results` finish it. The student's own tests must have passed.
    pub(super) fn add_if_finished(&mut self, id: &ExerciseId, saved: &Saved, results: &RunResults) {
        if !self.is_finished(id, &saved.submission, results) {
            return;
        }

        self.ids.insert(id.clone());
        if let Some(cache) = &self.grader.cache
            && let Some([_, of_watch]) = self.keys(id, saved)
        {
            cache.insert(of_watch, results);
        }
    }

    /// Returns the first unfinished exercise of `submission` that follows `current`, going on from
    /// the last exercise to the first.
    pub(super) fn next(
        &self,
        submission: &Submission,
        current: Option<&ExerciseId>,
    ) -> Option<ExerciseId> {
        let unfinished = || {
            submission
                .exercises
                .keys()
                .filter(|id| !self.ids.contains(id))
        };
        let later = unfinished().find(|id| Some(*id) > current);
        later.or_else(|| unfinished().next()).cloned()
    }

    fn is_finished(&self, id: &ExerciseId, submission: &Submission, results: &RunResults) -> bool {
        let results = BTreeMap::from([(id.clone(), results.clone())]);
        let card = self.grader.preview(self.catalog, submission, &results);
        card.exercise(id).is_some_and(|exercise| {
            let passes_all = exercise.passed() > 0 && exercise.open().next().is_none();
            passes_all || exercise.percentage >= Points::FULL
        })
    }

    /// Returns the keys under which `grade` and `watch` cache the results of the exercise `id`. The
    /// keys differ, because a preview must never become a mark.
    fn keys(&self, id: &ExerciseId, saved: &Saved) -> Option<[Key; 2]> {
        let LoadOutcome::Received(sources) = saved.submission.exercises.get(id)? else {
            return None;
        };
        let package = &self.catalog.packages[id];
        let of_grade = self.grader.grading_key(package, sources);
        let tests = saved.test_files.get(id)?.digest().to_hex();
        let of_watch = Key::new(sources.digest(), &["watch", &of_grade.to_string(), &tests]);
        Some([of_grade, of_watch])
    }
}
