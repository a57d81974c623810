//! Grades the instructor's unchanged solution as an upload.
//!
//! The other steps of a trial grade the copy that adoption has made. Students hand in the original
//! layout, in which the grader must find the same work.

use std::path::PathBuf;
use std::slice;

use super::crates::Pair;
use super::error::TrialError;
use super::{AdoptError, Inputs};
use moulinette_course::catalog::{Catalog, Package};
use moulinette_engine::grade::{Grader, reference_problems};
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_submission::load::{self, LoadLimits, LoadOutcome};

/// The instructor's solution of one exercise, as a student would hand it in.
pub(super) struct Upload {
    path: PathBuf,
    /// Whether the crate has neither a library nor a program.
    has_only_tests: bool,
}

impl Upload {
    /// Returns the whole tree of solutions if the solution of `pair` has its starter's place there,
    /// and otherwise only the solution's folder.
    pub(super) fn of(pair: &Pair, inputs: &Inputs<'_>) -> Self {
        let solution = &pair.solution;
        let has_starters_place = solution.folder == pair.starter.folder;
        let path = if has_starters_place {
            inputs.solutions
        } else {
            &solution.dir
        };

        Self {
            path: path.to_owned(),
            has_only_tests: solution.library().is_none() && solution.programs().next().is_none(),
        }
    }

    /// Grades the upload as the exercise `package`, and returns a warning if it loses points.
    ///
    /// # Errors
    ///
    /// Fails if a crate that only tests another crate loses points, and on a fault of the host.
    pub(super) async fn grade(
        &self,
        grader: &Grader,
        catalog: &Catalog,
        package: &Package,
    ) -> Result<Option<String>, AdoptError> {
        let Some(problem) = self.find_problem(grader, catalog, package).await? else {
            return Ok(None);
        };

        if self.has_only_tests && !package.exercise.earlier.is_empty() {
            return Err(TrialError::OnlyTests.into());
        }
        Ok(Some(format!(
            "warning: `{}` loses points as an upload, as students with that layout would: {problem}",
            self.path.display()
        )))
    }

    /// Returns the first reason why the upload does not pass every check.
    async fn find_problem(
        &self,
        grader: &Grader,
        catalog: &Catalog,
        package: &Package,
    ) -> Result<Option<String>, AdoptError> {
        let id = &package.exercise.id;
        let known = &catalog.rules.exercises;
        let limits = LoadLimits::default();
        let loaded = load::read(
            &self.path,
            &catalog.exercises(),
            known,
            slice::from_ref(id),
            &limits,
        );

        let results = match loaded.map(|mut it| it.exercises.remove(id)) {
            Ok(Some(LoadOutcome::Received(sources))) => {
                grader.check(package, sources, &Scope::All).await?
            }
            Ok(Some(LoadOutcome::Malformed(findings))) => RunResults::Refused { findings },
            Ok(None) => return Ok(Some("the exercise is not found in it".to_owned())),
            Err(error) => return Ok(Some(error.to_string())),
        };

        // A heading may come before the first problem.
        let mut problems = reference_problems(results);
        problems.truncate(2);
        Ok((!problems.is_empty()).then(|| problems.join(" ")))
    }
}
