//! Checks that a starter which does not compile earns nothing, before any mark is given.
//!
//! If making the starter compile is the task, replacing its errors would do the student's work. The
//! rubric must then say that work has to compile.

use std::collections::BTreeSet;

use super::reference::shared_validation;
use super::{BuildPhase, Grader, score_alone};
use crate::run::RunError;
use crate::run::result_cache::Key;
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_host::permissions;
use moulinette_model::points::Points;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_submission::load::Sources;

impl Grader {
    /// Checks that the exercise's untouched starter earns no points by having its errors replaced.
    /// A handout needs no check, because its course had one when the handout was written.
    ///
    /// # Errors
    ///
    /// Returns [`RunError::Starter`] if the starter earns points, and other errors for host faults.
    pub async fn check_starter(&self, package: &Package) -> Result<(), RunError> {
        let course = &self.env.course;
        let replaces_errors = package.penalty_for_compile_errors().is_some();
        if !replaces_errors || course.handout().is_some() || self.unsupported(package).is_some() {
            return Ok(());
        }

        // A starter that compiles gets a stamp file, which outlasts any edit of the rubric.
        let starter = reference::starter(course, package);
        let stamp = self.stamp_path(package, &format!("starter {}", starter.digest()));
        if starter.files.is_empty() || stamp.exists() {
            return Ok(());
        }

        let validate = async || {
            let phase = BuildPhase::new(self, package);
            if !phase.locate_errors(starter.clone()).await?.is_empty() {
                return self.require_no_points(package).await;
            }
            if let Err(error) = permissions::write(&stamp, "") {
                tracing::debug!("cannot record that the starter compiles: {error}");
            }
            Ok(())
        };
        let prices = format!("{} {:?}", package.rubric_digest, package.rubric.penalties());
        let validation = shared_validation(stamp.join(prices));
        validation.get_or_try_init(validate).await?;
        Ok(())
    }

    async fn require_no_points(&self, package: &Package) -> Result<(), RunError> {
        match self.mark_untouched_starter(package).await? {
            Some(percentage) if percentage > Points::ZERO => Err(RunError::Starter {
                exercise: package.exercise.id.clone(),
                percentage,
            }),
            _ => Ok(()),
        }
    }

    /// Returns the percentage of a student who hands in the untouched starter, or `None` if the
    /// starter does not compile even with its errors replaced.
    pub async fn mark_untouched_starter(
        &self,
        package: &Package,
    ) -> Result<Option<Points>, RunError> {
        let starter = reference::starter(&self.env.course, package);
        let results = self.run_as_submission(package, starter).await?;
        if !matches!(results, RunResults::Graded { .. }) {
            return Ok(None);
        }

        let card = score_alone(package, &CourseRules::default(), results, BTreeSet::new());
        Ok(card.exercises.first().map(|exercise| exercise.percentage))
    }

    async fn run_as_submission(
        &self,
        package: &Package,
        starter: Sources,
    ) -> Result<RunResults, RunError> {
        let grading_key = self.grading_key(package, &starter).to_string();
        let key = Key::new(starter.digest(), &["untouched starter", &grading_key]);
        if let Some(results) = self.cache.as_ref().and_then(|cache| cache.get(key)) {
            return Ok(results);
        }

        let phase = BuildPhase::for_student(self, package, self.env.scheduler.queue());
        let options = self.options.clone();
        let results = self
            .run_exercise(phase, starter, &Scope::All, options)
            .await?;
        if let Some(cache) = &self.cache {
            cache.insert(key, &results);
        }
        Ok(results)
    }
}
