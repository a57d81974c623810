//! Runs checks for watch mode: in the caller's order, and with results as soon as they are known.
//!
//! Unlike in [`run_checks`](super::run_checks), the way in which checks are grouped into jobs
//! depends on the host and on earlier runs.

use futures_util::future::try_join_all;
use futures_util::{StreamExt, stream};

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
        let jobs = ids.iter().cloned().map(|id| {
            let work = move |job: &CheckJob<'_>| job.public(&[id]);
            run_in_slot(self.context, self.programs, self.options, work)
        });

        let mut finished = stream::iter(jobs).buffer_unordered(self.context.env.scheduler.jobs());
        while let Some(records) = finished.next().await {
            records?.into_iter().for_each(self.report);
        }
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
