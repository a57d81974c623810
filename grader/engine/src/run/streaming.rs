//! Runs checks for watch mode: in the caller's order, and with results as soon as they are known.
//!
//! Unlike in [`run_checks`](super::run_checks), the way in which checks are grouped into jobs
//! depends on the host and on earlier runs.

use std::slice;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use futures_util::future::try_join_all;
use tokio::sync::mpsc;

use super::job::{CheckJob, run_in_slot};
use super::{RunError, RunOptions};
use moulinette_compile::context::Context;
use moulinette_compile::programs::Programs;
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::CheckRecord;

/// The number of hidden checks that one judge runs. Smaller batches report sooner, but start more
/// processes.
const HIDDEN_BATCH: usize = 4;

/// The programs of a submission and the receiver of their results.
pub struct Streaming<'a> {
    /// The exercise, with its kit and the host's sandbox and scheduler.
    pub context: &'a Context,
    /// The compiled programs of the submission.
    pub programs: &'a Programs,
    /// The settings of the checks.
    pub options: &'a RunOptions,
    /// The callback that receives the result of each check, once.
    pub report: &'a dyn Fn(CheckRecord),
}

impl Streaming<'_> {
    /// Runs public checks in as many parallel jobs as the scheduler allows, and passes each result
    /// to `self.report` as soon as it is known.
    pub async fn public(&self, ids: &[CheckId]) -> Result<(), RunError> {
        let (sender, mut receiver) = mpsc::unbounded_channel();
        // The jobs share one list, so that a slow check holds up no other.
        let pending = Arc::new(Pending {
            ids: ids.to_vec(),
            next: AtomicUsize::new(0),
        });

        let job_count = self.context.env.scheduler.jobs().min(ids.len());
        let mut jobs = Vec::new();
        for _ in 0..job_count {
            let pending = Arc::clone(&pending);
            let sender = sender.clone();
            let work = move |job: &CheckJob<'_>| pending.run_all(job, &sender);
            jobs.push(run_in_slot(self.context, self.programs, self.options, work));
        }
        // The channel closes when the last job has dropped its sender.
        drop(sender);

        // While the jobs run, pass each result from the channel to the callback.
        let forward = async {
            while let Some(records) = receiver.recv().await {
                records.into_iter().for_each(self.report);
            }
            Ok(())
        };
        tokio::try_join!(try_join_all(jobs), forward)?;
        Ok(())
    }

    /// Runs the hidden checks `ids`, and passes each result to `self.report`.
    pub async fn hidden(&self, ids: &[CheckId]) -> Result<(), RunError> {
        let batches = ids.chunks(HIDDEN_BATCH);
        try_join_all(batches.map(|batch| self.hidden_batch(batch.to_vec()))).await?;
        Ok(())
    }

    /// Runs the hidden checks `ids` in one judge, and passes their results to `self.report` when
    /// the judge has finished.
    async fn hidden_batch(&self, ids: Vec<CheckId>) -> Result<(), RunError> {
        let work = move |job: &CheckJob<'_>| job.hidden(&ids);
        let records = run_in_slot(self.context, self.programs, self.options, work).await?;
        records.into_iter().for_each(self.report);
        Ok(())
    }
}

/// A list of public checks, from which each of several jobs takes the next check to run.
struct Pending {
    ids: Vec<CheckId>,
    /// The index of the first check that no job has taken.
    next: AtomicUsize,
}

impl Pending {
    /// Takes and runs checks until none is left.
    fn run_all(
        &self,
        job: &CheckJob<'_>,
        results: &mpsc::UnboundedSender<Vec<CheckRecord>>,
    ) -> Result<(), RunError> {
        while let Some(id) = self.ids.get(self.next.fetch_add(1, Ordering::Relaxed)) {
            let records = job.public(slice::from_ref(id))?;
            // A cancelled run has no receiver.
            let _ = results.send(records);
        }
        Ok(())
    }
}
