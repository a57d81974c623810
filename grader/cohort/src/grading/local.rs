//! Decides which uploads need grading, and grades them on this host.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;

use futures_util::{FutureExt, StreamExt, stream};
use serde::{Deserialize, Serialize};

use crate::class::ClassError;
use crate::disk::storage;
use crate::{Class, CohortError, Record, Upload};
use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::{BuildPhase, Grader, Request};
use moulinette_engine::run::RunError;
use moulinette_host::signals;
use moulinette_model::locale::msg;
use moulinette_model::run_results::RunResults;
use moulinette_model::skipped_budgets;
use moulinette_submission::load::LoadOutcome;

/// The number of extra exercises that are started for each job slot. Some exercises only sleep, or
/// wait for an identical exercise of another student, and would leave a CPU idle.
const SPARE_EXERCISES_PER_JOB: usize = 8;

/// How complete the stored results of an upload are, from worst to best. Results are never replaced
/// by less complete results.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Completion {
    /// The stored results cannot be read.
    Damaged,
    /// Nothing is stored.
    Missing,
    /// The host or the grader failed, so the upload has no mark.
    Failed,
    /// There is a mark, but a check was inconclusive.
    Provisional,
    /// All checks are decided, so grading again would change nothing.
    Final,
}

impl Record {
    /// Returns how complete these results are, which is decided by the least complete exercise.
    pub(super) fn completion(&self) -> Completion {
        let Self::Graded(grading) = self else {
            return Completion::Failed;
        };

        let mut least = Completion::Final;
        for run in grading.exercises.values() {
            let completion = match &run.results {
                RunResults::Unfinished { .. } => Completion::Failed,
                results if results.is_decided() => Completion::Final,
                _ => Completion::Provisional,
            };
            least = least.min(completion);
        }
        least
    }
}

impl Class {
    /// Returns the uploads of all attempts, whether or not the attempts count. Uploads with
    /// identical contents appear once.
    pub fn uploads(&self) -> Vec<&Upload> {
        let mut uploads = Vec::new();
        let mut seen_keys = BTreeSet::new();
        // Removed students are graded too, so that `rescore` can reinstate them.
        for student in self.state.everyone() {
            for attempt in &student.attempts {
                let upload = self.state.upload_of(attempt);
                if seen_keys.insert(&upload.key) {
                    uploads.push(upload);
                }
            }
        }
        uploads
    }

    /// Reads the stored results of `upload`, and returns how complete they are.
    pub fn completion(&self, upload: &Upload) -> Completion {
        self.overview(upload).completion
    }

    /// Makes the next grading run all attempts of the students with these `ids` again. The old
    /// results are not deleted, because earlier states of the class still use them.
    pub fn discard_results(&mut self, ids: &[String]) -> Result<(), CohortError> {
        for upload in self.uploads_to_regrade(ids)? {
            self.start_new_grading(&upload);
        }
        Ok(())
    }

    /// Makes the next grading run each upload again whose results have skipped a budget that the
    /// rubrics of `catalog` no longer rule out. Returns whether there is such an upload.
    pub fn discard_results_without_budgets(&mut self, catalog: &Catalog) -> bool {
        let mut packages = catalog.packages.values();
        if packages.all(|it| it.exercise.budgets.is_empty()) {
            return false;
        }

        let mut has_discarded = false;
        for upload in Vec::from_iter(self.uploads().into_iter().cloned()) {
            // A preview may have stored complete results under a later number.
            while self.lacks_measurement(&upload, catalog) {
                *self.state.regrades.entry(upload.key.clone()).or_default() += 1;
                has_discarded = true;
            }
        }
        has_discarded
    }

    fn lacks_measurement(&self, upload: &Upload, catalog: &Catalog) -> bool {
        if !self.overview(upload).has_skipped_budget {
            return false;
        }
        let Ok(Some(Record::Graded(grading))) = self.read_results(upload) else {
            return false;
        };

        catalog.packages.iter().any(|(id, package)| {
            let run = grading.exercises.get(id);
            run.is_some_and(|it| skipped_budgets::needs_regrading(&it.results, &package.rubric))
        })
    }

    /// Returns the uploads of the students with these `ids`. Fails if a student is unknown or has
    /// no upload.
    fn uploads_to_regrade(&self, ids: &[String]) -> Result<Vec<Upload>, ClassError> {
        let mut uploads = Vec::new();
        for id in ids {
            let position = self.state.position(id, "--regrade")?;
            let student = &self.state.students[position];
            if student.attempts.is_empty() {
                let id = student.id.clone();
                return Err(ClassError::NothingToRegrade { id });
            }

            for attempt in &student.attempts {
                uploads.push(self.state.upload_of(attempt).clone());
            }
        }
        Ok(uploads)
    }

    /// Gives `upload` a grading number under which no results are stored yet.
    ///
    /// The gradings of an upload are numbered, and the number is part of the name of the results'
    /// file. With an unused number, the upload counts as not graded.
    pub(crate) fn start_new_grading(&mut self, upload: &Upload) {
        // The first grading has the number 0 and may use the cache, so a regrade starts at 1.
        let mut number = self.state.regrades.get(&upload.key).copied().unwrap_or(1);
        loop {
            self.state.regrades.insert(upload.key.clone(), number);
            if self.completion(upload) == Completion::Missing {
                return;
            }
            number += 1;
        }
    }

    /// Returns whether the instructor has asked to grade `upload` again. Its grading must then
    /// bypass the cache.
    pub fn is_regraded(&self, upload: &Upload) -> bool {
        self.state.regrades.contains_key(&upload.key)
    }

    /// Stores `record` as the results of `upload`, unless the stored results are final or more
    /// complete. If the stored results are damaged, keeps a copy of them first.
    pub fn improve(&self, upload: &Upload, record: &Record) -> io::Result<()> {
        let stored = self.completion(upload);
        if stored == Completion::Damaged {
            storage::keep_copy(&self.dir, &self.results_path(upload))?;
        }
        if stored < Completion::Final && record.completion() >= stored {
            self.store(upload, record)?;
        }
        Ok(())
    }

    /// Builds the general crates that `uploads` use, for hosts that have no cargo or no network.
    pub async fn build_crates(
        &self,
        uploads: &[&Upload],
        grader: &Grader,
        catalog: &Catalog,
    ) -> Result<(), RunError> {
        let mut phases = BTreeMap::new();
        for (id, package) in &catalog.packages {
            if !package.exercise.general_crates.is_empty() {
                phases.insert(id, BuildPhase::new(grader, package));
            }
        }

        for upload in uploads {
            // Grading reports an upload that cannot be read.
            let Ok(submission) = self.submission(&upload.key) else {
                continue;
            };
            for (id, outcome) in submission.exercises {
                if let LoadOutcome::Received(sources) = outcome
                    && let Some(phase) = phases.get(&id)
                {
                    phase.build_crates(sources).await?;
                }
            }
        }
        Ok(())
    }

    /// Grades `uploads`, and stores the results of each upload as soon as it is finished. Calls
    /// `progress` with the number of finished uploads.
    ///
    /// # Errors
    ///
    /// Fails if results cannot be stored, or on a signal. Any other failure is recorded as the
    /// result of its upload.
    pub async fn grade(
        &self,
        uploads: &[&Upload],
        grader: &Grader,
        catalog: &Arc<Catalog>,
        progress: impl Fn(usize),
    ) -> io::Result<()> {
        // Grade one upload per CPU, plus some spare uploads. Some exercises mostly sleep or wait,
        // and the exercises of the spare uploads can then use the idle CPUs.
        let jobs = grader.env.scheduler.jobs();
        let exercises_per_upload = catalog.packages.len().max(1);
        let spare_uploads = (SPARE_EXERCISES_PER_JOB * jobs).div_ceil(exercises_per_upload);
        let uploads_at_once = jobs + spare_uploads;

        let mut gradings = stream::iter(uploads.iter().copied())
            .map(|upload| async move { (upload, self.grade_one(upload, grader, catalog).await) })
            .buffer_unordered(uploads_at_once);

        let mut finished = 0;
        while let Some((upload, record)) = gradings.next().await {
            // Discard the result after a signal. A cluster's scheduler sends it to the graded
            // programs too, which may have made their checks fail.
            signals::check()?;

            // Store the record, unless the upload already has final or more complete results.
            self.improve(upload, &record)?;
            finished += 1;
            progress(finished);
        }
        Ok(())
    }

    /// Grades the stored copy of `upload`, and returns the results. An error or a panic gives
    /// `Record::Failed`.
    async fn grade_one(&self, upload: &Upload, grader: &Grader, catalog: &Arc<Catalog>) -> Record {
        let submission = match self.submission(&upload.key) {
            Ok(submission) => submission,
            Err(error) => return Record::Failed(error.to_string().into()),
        };
        let request = Request {
            loaded: Some(Arc::new(submission)),
            exercises: self.exercises(),
            ..Request::default()
        };

        let run = AssertUnwindSafe(grader.run(catalog, &request));
        match run.catch_unwind().await {
            Ok(Ok(grading)) => Record::Graded(Box::new(grading)),
            Ok(Err(error)) => Record::Failed(error.to_string().into()),
            Err(_panic) => Record::Failed(msg!("remark-panicked")),
        }
    }
}
