//! Tells the observer how many exercises a submission has, and when each exercise is graded.

use std::time::Duration;

use super::summary::Graded;
use super::{Grading, Request};
use moulinette_compile::context::Environment;
use moulinette_course::catalog::Catalog;
use moulinette_model::progress::{Event, Mark};
use moulinette_model::result::Session;
use moulinette_model::run_results::RunResults;
use moulinette_submission::load::Submission;

/// The progress of one grading.
pub(super) struct Progress<'a> {
    env: &'a Environment,
    catalog: &'a Catalog,
    submission: &'a Submission,
    request: &'a Request,
}

impl<'a> Progress<'a> {
    /// Announces the number of the exercises of `catalog` that were submitted.
    pub(super) fn start(
        env: &'a Environment,
        catalog: &'a Catalog,
        submission: &'a Submission,
        request: &'a Request,
    ) -> Self {
        let is_submitted = |id: &&_| submission.exercises.contains_key(*id);
        let exercises = catalog.packages.keys().filter(is_submitted).count();
        env.observer.on(Event::Planned { exercises });

        Self {
            env,
            catalog,
            submission,
            request,
        }
    }

    /// Announces that an exercise is `graded`, unless the exercise is missing or unfinished.
    pub(super) fn finish(&self, graded: &Graded<'_>) {
        if let RunResults::Missing | RunResults::Unfinished { .. } = graded.results {
            return;
        }

        let observer = &self.env.observer;
        observer.on(Event::Graded {
            exercise: graded.package.exercise.id.clone(),
            cached: graded.cached,
            time: Duration::from_secs_f64(graded.wall_ms / 1000.0),
            mark: observer.shows_marks().then(|| self.score(graded)).flatten(),
        });
    }

    /// Returns the mark that the scorecard will have for the `graded` exercise, or `None` if that
    /// mark would reveal results that are withheld until the due date.
    fn score(&self, graded: &Graded<'_>) -> Option<Mark> {
        let id = &graded.package.exercise.id;
        let grading = Grading {
            exercises: [(id.clone(), graded.clone().into_run(self.submission))].into(),
            session: Session {
                submitted_at: self.request.submitted_at,
                ..Session::default()
            },
        };

        let rules = &self.catalog.rules;
        let card = grading.score(self.catalog, rules);
        if card.before_due.is_some() {
            return None;
        }

        let (points, at_most) = card.marks_of(card.exercise(id)?);
        Some(Mark {
            points,
            at_most: at_most.filter(|bound| *bound > points),
            out_of: rules.scale.maximum(),
        })
    }
}
