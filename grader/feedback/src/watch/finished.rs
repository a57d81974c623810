//! Tracks which exercises are finished, and remembers them for the next start of watch mode.

use std::collections::{BTreeMap, BTreeSet};

use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::result_cache::Key;
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_model::run_results::RunResults;
use moulinette_submission::load::{LoadOutcome, Submission};

/// The exercises whose current sources pass all checks, or earn full points.
pub(super) struct Finished<'a> {
    grader: &'a Grader,
    catalog: &'a Catalog,
    pub(super) ids: BTreeSet<ExerciseId>,
}

impl<'a> Finished<'a> {
    /// Finds the exercises of `submission` that `grade` or `watch` has already found finished.
    pub(super) fn recall(
        grader: &'a Grader,
        catalog: &'a Catalog,
        submission: &Submission,
    ) -> Self {
        let mut finished = Self {
            grader,
            catalog,
            ids: BTreeSet::new(),
        };
        for id in catalog.packages.keys() {
            if let Some(cache) = &grader.cache
                && let Some([of_grade, of_watch]) = finished.keys(id, submission)
                && let Some(results) = cache.get(of_grade).or_else(|| cache.get(of_watch))
                && finished.is_finished(id, submission, &results)
            {
                finished.ids.insert(id.clone());
            }
        }
        finished
    }

    /// Notes whether the new `results` finish the exercise `id`.
    pub(super) fn update(
        &mut self,
        id: &ExerciseId,
        submission: &Submission,
        results: &RunResults,
    ) {
        if !self.is_finished(id, submission, results) {
            self.ids.remove(id);
            return;
        }

        self.ids.insert(id.clone());
        if let Some(cache) = &self.grader.cache
            && let Some([_, of_watch]) = self.keys(id, submission)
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
    fn keys(&self, id: &ExerciseId, submission: &Submission) -> Option<[Key; 2]> {
        let LoadOutcome::Received(sources) = submission.exercises.get(id)? else {
            return None;
        };
        let package = &self.catalog.packages[id];
        let of_grade = self.grader.grading_key(package, sources);
        let of_watch = Key::new(sources.digest(), &["watch", &of_grade.to_string()]);
        Some([of_grade, of_watch])
    }
}
