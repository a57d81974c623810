//! Runs public or hidden checks as one job of the scheduler, and repeats those that the host may
//! have disturbed.

use std::cell::OnceCell;
use std::sync::Arc;

use judge::Hangs;

use super::checks::Checking;
use super::evidence::{self, Attempt};
use super::{RunError, RunOptions};
use crate::build::context::Context;
use crate::build::programs::Executable;
use crate::build::reference;
use crate::host::scheduler::Stage;
use crate::model::ids::CheckId;
use crate::model::run_results::CheckRecord;

/// A running job and the submission that it checks.
pub(super) struct CheckJob<'a> {
    /// The exercise.
    pub context: &'a Context,
    runner: &'a Executable,
    options: &'a RunOptions,
}

/// Waits for a slot and runs `work` in it.
pub(super) async fn check_job<T: Send + 'static>(
    context: &Context,
    runner: &Arc<Executable>,
    options: &RunOptions,
    work: impl FnOnce(&CheckJob<'_>) -> Result<T, RunError> + Send + 'static,
) -> Result<T, RunError> {
    let (runner, options) = (Arc::clone(runner), options.clone());
    let job = move |context: &Context| {
        work(&CheckJob {
            context,
            runner: &runner,
            options: &options,
        })
    };
    context.job(Stage::Checks, job).await
}

impl CheckJob<'_> {
    /// Runs public checks in order, so that the limits of each depend only on the checks before it.
    pub fn public(&self, ids: &[CheckId], mut hangs: Hangs) -> Result<(Vec<CheckRecord>, Hangs), RunError> {
        let built = OnceCell::new();
        let mut is_retry = false;
        let records = self.settle(ids, |checking, ids| {
            // A retry must not wait for a job that is building the reference.
            let may_build = !std::mem::replace(&mut is_retry, true);
            let reference = || {
                let built = if may_build {
                    built.get_or_init(|| reference::runner(self.context))
                } else {
                    built.get()?
                };
                built.as_ref().ok()?.as_ref()
            };
            let attempts = ids.iter().map(|id| checking.public(id.name(), &mut hangs, &reference));
            Ok(attempts.collect::<Result<_, _>>()?)
        })?;
        // A reference that failed to build is a fault of the host or the course.
        built.into_inner().transpose()?;
        Ok((records, hangs))
    }

    /// Runs hidden checks in one judge. `hangs` comes from the public checks.
    pub fn hidden(&self, ids: &[CheckId], hangs: Hangs) -> Result<Vec<CheckRecord>, RunError> {
        self.settle(ids, |checking, ids| {
            Ok(checking.hidden(&ids.iter().map(CheckId::name).collect::<Vec<_>>(), hangs)?)
        })
    }

    /// Like [`evidence::settle`], with new scratch directories for each call of `run`.
    pub fn settle(
        &self,
        ids: &[CheckId],
        mut run: impl FnMut(&Checking<'_>, &[CheckId]) -> Result<Vec<Attempt>, RunError>,
    ) -> Result<Vec<CheckRecord>, RunError> {
        let Self {
            context,
            runner,
            options,
        } = self;
        evidence::settle(context, ids, |ids| {
            let (exercise, workdir) = (&context.package.exercise, context.workdir()?);
            let checking = Checking {
                program: &runner.program,
                kit: &context.kit,
                sandbox: context.sandbox(),
                scratch: &workdir.scratch("run")?,
                judge_scratch: &workdir.scratch("judge")?,
                limits: exercise.limits.limits(),
                network: exercise.network,
                env: &options.env,
                seed: options.seed,
                shrinks: options.shrink,
            };
            run(&checking, ids)
        })
    }
}
