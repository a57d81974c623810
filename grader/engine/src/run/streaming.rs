//! Runs checks for watch mode: in the caller's order, and with results as soon as they are known.
//!
//! Unlike in [`run_checks`](super::run_checks), the batches depend on the host and on earlier runs.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{iter, slice};

use futures_util::future::try_join_all;
use judge::Hangs;
use tokio::sync::mpsc;

use super::{RunError, RunOptions, check_job};
use moulinette_compile::context::Context;
use moulinette_compile::programs::Programs;
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::CheckRecord;

/// Hidden checks per judge. Fewer report sooner, but each judge waits out its own first timeout.
const HIDDEN_BATCH: usize = 4;

/// The programs of a submission and the receiver of their results.
pub struct Streaming<'a> {
    /// The exercise.
    pub context: &'a Context,
    /// The compiled submission.
    pub programs: &'a Programs,
    /// The settings of the checks.
    pub options: &'a RunOptions,
    /// Called once for each check.
    pub report: &'a dyn Fn(CheckRecord),
}

impl Streaming<'_> {
    /// Runs public checks on all job slots, and returns the timeouts that were seen.
    pub async fn public(&self, ids: &[CheckId]) -> Result<Hangs, RunError> {
        let (sender, mut receiver) = mpsc::unbounded_channel();
        let count = self.context.env.scheduler.jobs().min(ids.len());
        // The jobs share one list, so that a slow check holds up no other.
        let next = Arc::new(AtomicUsize::new(0));
        let jobs = try_join_all((0..count).map(|_| {
            let (ids, next, sender) = (ids.to_vec(), Arc::clone(&next), sender.clone());
            check_job(self.context, self.programs, self.options, move |job| {
                iter::from_fn(|| ids.get(next.fetch_add(1, Ordering::Relaxed))).try_fold(
                    Hangs::default(),
                    |hangs, id| {
                        let (records, hangs) = job.public(slice::from_ref(id), hangs)?;
                        // A cancelled run has no receiver.
                        let _ = sender.send(records);
                        Ok(hangs)
                    },
                )
            })
        }));
        drop(sender);
        let forward = async {
            while let Some(records) = receiver.recv().await {
                records.into_iter().for_each(self.report);
            }
            Ok(())
        };
        let (hangs, ()) = tokio::try_join!(jobs, forward)?;
        Ok(hangs
            .into_iter()
            .find(|hangs| hangs.any())
            .unwrap_or_default())
    }

    /// Runs hidden checks. `hangs` comes from the public checks.
    pub async fn hidden(&self, ids: &[CheckId], hangs: Hangs) -> Result<(), RunError> {
        let jobs = ids
            .chunks(HIDDEN_BATCH)
            .map(<[_]>::to_vec)
            .map(|batch| async move {
                let job = check_job(self.context, self.programs, self.options, move |job| {
                    job.hidden(&batch, hangs)
                });
                job.await
                    .map(|records| records.into_iter().for_each(self.report))
            });
        try_join_all(jobs).await.map(drop)
    }
}
