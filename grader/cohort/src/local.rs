//! Decides which uploads need grading, and grades them on this host.

use std::collections::BTreeSet;
use std::io;
use std::panic::AssertUnwindSafe;
use std::str::FromStr;
use std::sync::Arc;

use futures_util::{FutureExt, StreamExt, stream};

use super::{Class, CohortError, Record, Upload, storage};
use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::{Grader, Request};
use moulinette_host::signals;
use moulinette_model::run_results::RunResults;

/// The usefulness of stored results. Results are never replaced by less useful ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Completion {
    /// The stored results cannot be read.
    Damaged,
    /// Nothing is stored.
    Missing,
    /// There is a reason instead of a mark.
    Failed,
    /// There is a mark, but a check was inconclusive.
    Provisional,
    /// Grading again would change nothing.
    Final,
}

/// One of several disjoint parts of a class, written `i/n` with `i` from 1.
#[derive(Debug, Clone, Copy, derive_more::Display)]
#[display("{index}/{count}")]
pub struct Partition {
    index: u32,
    count: u32,
}

impl FromStr for Partition {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let parse = |(index, count): (&str, &str)| {
            Some(Self {
                index: index.parse().ok()?,
                count: count.parse().ok()?,
            })
        };
        let parsed = text.split_once('/').and_then(parse);
        parsed
            .filter(|part| (1..=part.count).contains(&part.index))
            .ok_or("expected `i/n` with i from 1 to n, as in `2/8`")
    }
}

impl Partition {
    /// Goes by the upload's digest, so that a late upload moves no other to a different part.
    pub fn contains(self, upload: &Upload) -> bool {
        let hash = upload
            .key
            .get(..8)
            .and_then(|hex| u32::from_str_radix(hex, 16).ok());
        hash.unwrap_or(0) % self.count + 1 == self.index
    }
}

impl Record {
    fn completion(&self) -> Completion {
        let Self::Graded(grading) = self else {
            return Completion::Failed;
        };
        let each = grading.exercises.values().map(|run| match &run.results {
            RunResults::Unfinished { .. } => Completion::Failed,
            results if results.is_decided() => Completion::Final,
            _ => Completion::Provisional,
        });
        each.min().unwrap_or(Completion::Final)
    }
}

impl Class {
    /// Returns the uploads of all attempts, whether or not they count. Identical ones appear once.
    pub fn uploads(&self) -> Vec<&Upload> {
        let (manifest, mut keys) = (&self.manifest, BTreeSet::new());
        // Removed students are graded too, so that `rescore` can reinstate them.
        let students = manifest.students.iter().chain(&manifest.removed);
        let attempts = students.flat_map(|student| &student.attempts);
        let uploads = attempts.map(|attempt| &manifest.uploads[attempt.upload]);
        uploads.filter(|upload| keys.insert(&upload.key)).collect()
    }

    /// Reads the results of `upload` and classifies them.
    pub fn completion(&self, upload: &Upload) -> Completion {
        match self.record(upload) {
            Ok(record) => record.map_or(Completion::Missing, |record| record.completion()),
            Err(_) => Completion::Damaged,
        }
    }

    /// Makes all attempts of the students with these `ids` need grading again. Their present
    /// results stay, for the history.
    pub fn discard_results(&mut self, ids: &[String]) -> Result<(), CohortError> {
        let (manifest, mut uploads) = (&self.manifest, Vec::new());
        for id in ids {
            let attempts = &manifest.students[manifest.position(id, "--regrade")?].attempts;
            if attempts.is_empty() {
                return Err(CohortError::Input(format!(
                    "`{id}` has no upload to grade again; leave out `--regrade {id}`"
                )));
            }
            uploads.extend(
                attempts
                    .iter()
                    .map(|attempt| manifest.uploads[attempt.upload].clone()),
            );
        }
        for upload in uploads {
            while self.completion(&upload) != Completion::Missing || !self.is_regraded(&upload) {
                *self
                    .manifest
                    .regrades
                    .entry(upload.key.clone())
                    .or_default() += 1;
            }
        }
        Ok(())
    }

    /// Returns whether the results of `upload` were discarded, so that it must bypass the cache.
    pub fn is_regraded(&self, upload: &Upload) -> bool {
        self.manifest.regrades.contains_key(&upload.key)
    }

    /// Stores `record`, unless final or more complete results exist.
    pub(super) fn improve(&self, upload: &Upload, record: &Record) -> io::Result<()> {
        let stored = self.completion(upload);
        if stored == Completion::Damaged {
            storage::keep_copy(&self.dir, &self.results_path(upload))?;
        }
        if stored < Completion::Final && record.completion() >= stored {
            self.store(upload, record)?;
        }
        Ok(())
    }

    /// Grades `uploads`, stores each result at once, and reports the number finished to `progress`.
    ///
    /// # Errors
    ///
    /// Fails only if a result cannot be stored. Other failures are recorded for their upload.
    pub async fn grade(
        &self,
        uploads: &[&Upload],
        grader: &Grader,
        catalog: &Arc<Catalog>,
        progress: impl Fn(usize),
    ) -> io::Result<()> {
        // Some exercises only sleep or wait for an identical one, so there must be more than slots.
        let jobs = grader.env.scheduler.jobs();
        let in_flight = jobs + (8 * jobs).div_ceil(catalog.packages.len().max(1));
        let grade = |upload| {
            self.grade_one(upload, grader, catalog)
                .map(move |record| (upload, record))
        };
        let mut finished = stream::iter(uploads.iter().copied())
            .map(grade)
            .buffer_unordered(in_flight)
            .enumerate();
        while let Some((index, (upload, record))) = finished.next().await {
            // A batch system signals all processes of a job, which may have affected this result.
            if signals::received().is_some() {
                return Err(io::ErrorKind::Interrupted.into());
            }
            self.improve(upload, &record)?;
            progress(index + 1);
        }
        Ok(())
    }

    async fn grade_one(&self, upload: &Upload, grader: &Grader, catalog: &Arc<Catalog>) -> Record {
        let submission = match self.submission(&upload.key) {
            Ok(submission) => submission,
            Err(error) => return Record::Failed(error.to_string()),
        };
        let request = Request {
            loaded: Some(Arc::new(submission)),
            exercises: self.exercises(),
            ..Request::default()
        };
        match AssertUnwindSafe(grader.run(catalog, &request))
            .catch_unwind()
            .await
        {
            Ok(Ok(grading)) => Record::Graded(Box::new(grading)),
            Ok(Err(error)) => Record::Failed(error.to_string()),
            Err(_) => Record::Failed(super::PANICKED.to_owned()),
        }
    }
}
