//! Decides whether the stored results of a class belong to the checks that a course has now.

use std::collections::BTreeSet;

use super::{Class, Record};
use crate::CohortError;
use moulinette_course::catalog::Package;
use moulinette_course::{Course, checks};
use moulinette_model::run_results::RunResults;

impl Class {
    /// Returns whether the class was graded with the checks of `package`, an exercise of `course`.
    ///
    /// # Errors
    ///
    /// Fails if stored results are needed and cannot be read.
    pub(crate) fn has_checks_of(
        &self,
        course: &Course,
        package: &Package,
    ) -> Result<bool, CohortError> {
        let id = &package.exercise.id;
        let settings = &self.state.settings;
        let Some(graded_key) = settings.exercises.get(id) else {
            return Ok(false);
        };
        if *graded_key == package.key {
            return Ok(true);
        }

        // A key covers the code that is generated from `checks.rs`. If another version of the
        // grader generated that code, the key differs even for an unchanged course.
        let has_generated_code = course.bytes(&checks::path(id)).is_some();
        let has_other_expansion = settings.expansion != checks::EXPANSION_VERSION;
        if has_generated_code && has_other_expansion {
            return self.has_verdicts_for(package);
        }
        Ok(false)
    }

    /// Returns whether the stored results have verdicts for exactly the checks of `package`. All
    /// uploads met the same checks, so the first upload with verdicts decides.
    fn has_verdicts_for(&self, package: &Package) -> Result<bool, CohortError> {
        let current: BTreeSet<_> = package.checks.iter().map(|check| &check.id).collect();

        for upload in &self.state.uploads {
            let Some(Record::Graded(grading)) = self.read_results(upload)? else {
                continue;
            };
            let run = grading.exercises.get(&package.exercise.id);
            if let Some(RunResults::Graded { checks, .. }) = run.map(|run| &run.results) {
                let stored: BTreeSet<_> = checks.iter().map(|check| &check.id).collect();
                return Ok(stored == current);
            }
        }
        Ok(true)
    }
}
