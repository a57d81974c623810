//! The run phase: public checks, hidden checks and performance budgets of a compiled submission.

use std::ffi::OsString;

use futures_util::future::try_join_all;

use moulinette_compile::context::Context;
use moulinette_compile::programs::Programs;
use moulinette_host::scheduler::Phase;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::skipped_budgets;
use moulinette_model::verdict::Verdict;

pub(crate) mod answers;
mod batches;
mod called;
mod check_run;
pub mod checks;
mod control;
mod error;
mod hangs;
mod hidden;
mod job;
mod judging;
pub mod lints;
mod performance;
pub mod public;
pub(crate) mod reads;
pub(crate) mod reasons;
mod repeat;
pub mod replay;
pub mod result_cache;
pub(crate) mod reuse;
mod seeds;
pub mod self_test;
pub mod streaming;
pub mod study;
pub mod trace;

use batches::FAIL_FAST_BATCH;
use checks::record;
pub use error::{JudgeError, RunError};
pub use hangs::FirstHang;
use job::{CheckJob, run_in_slot};
pub use reuse::Reuse;

/// Settings that affect the results of checks.
#[derive(Debug, Clone, Default)]
pub struct RunOptions {
    /// The seed that determines the generated scripts and other random inputs.
    pub seed: u64,
    /// Whether to shrink counterexamples. Shrinking is slow and changes no verdict.
    pub shrink: bool,
    /// Environment variables for the submission's runner and bench.
    pub env: Vec<(OsString, OsString)>,
    /// The receiver of the stamps that instrumented code leaves.
    pub trace: Option<trace::Trace>,
    /// The first hang so far, which a report names if grading reaches its deadline.
    pub first_hang: FirstHang,
    /// CPU time that is added to each of the exercise's `[timeouts]`, in milliseconds.
    pub extra_cpu_ms: u64,
    /// Whether to leave out the budgets that hanging work cannot earn; see [`skipped_budgets`].
    pub skips_budgets: bool,
    /// The known results of checks, which are not run again, and the receiver of new results.
    pub reuse: Reuse,
}

/// Runs the checks selected by `scope` on a submission's compiled `programs`: public checks first,
/// and then hidden checks beside budgets. Lints need no programs, and are left to [`lints`].
///
/// Public checks are cargo's tests and the cases of programs. Hidden checks are decided by the
/// exercise's judge. Both are called *functional* checks, in contrast to budgets, which limit
/// performance.
pub(crate) async fn run_checks(
    context: &Context,
    programs: &Programs,
    scope: &Scope,
    options: &RunOptions,
) -> Result<RunResults, RunError> {
    let all_ids = context.package.checks.iter().map(|check| check.id.clone());
    let (budgets, mut functional): (Vec<_>, Vec<_>) = all_ids
        .filter(|id| scope.contains(id) && id.kind() != CheckKind::Lint)
        .partition(|id| id.kind() == CheckKind::Budget);

    if programs.tests.is_none() && programs.runner.is_none() {
        functional.clear();
    }

    let (mut checks, budgets) = if let Scope::FailFast(_) = scope {
        let checks = run_until_failure(context, programs, &functional, options).await?;
        let budgets = run_budgets(context, programs, budgets, &[], options).await?;
        (checks, budgets)
    } else {
        let (public, hidden) = split_public(&functional);
        let mut checks = run_public(context, programs, &public, options).await?;

        let judging = run_hidden(context, programs, &hidden, options);
        if options.skips_budgets && skipped_budgets::has_hanging_test(&checks) {
            checks.extend(judging.await?);
            let budgets = run_budgets(context, programs, budgets, &checks, options).await?;
            (checks, budgets)
        } else {
            // The budgets are one long job, so they start first.
            let measuring = run_budgets(context, programs, budgets, &[], options);
            let (budgets, judged) = tokio::try_join!(biased; measuring, judging)?;
            checks.extend(judged);
            (checks, budgets)
        }
    };
    checks.sort_by_cached_key(|record| functional.iter().position(|id| *id == record.id));

    // Partial compilation may have disabled code that no test runs. All public checks can then pass
    // although `cargo test` would not compile. In that case, fail one of them.
    public::charge_uncompiled(&context.package, programs, &mut checks);

    checks.extend(budgets);

    Ok(programs.to_results(checks))
}

/// Runs the public and hidden checks `ids` in small chunks, and stops after the first chunk in
/// which a check fails.
async fn run_until_failure(
    context: &Context,
    programs: &Programs,
    ids: &[CheckId],
    options: &RunOptions,
) -> Result<Vec<CheckRecord>, RunError> {
    let mut records = Vec::new();
    for chunk in ids.chunks(FAIL_FAST_BATCH) {
        let (public, hidden) = split_public(chunk);
        records.extend(run_public(context, programs, &public, options).await?);
        records.extend(run_hidden(context, programs, &hidden, options).await?);

        if records.iter().any(|record| !record.verdict.is_pass()) {
            break;
        }
    }
    Ok(records)
}

/// Returns the public checks among `ids`, and the other checks.
fn split_public(ids: &[CheckId]) -> (Vec<CheckId>, Vec<CheckId>) {
    ids.iter().cloned().partition(|id| id.kind().is_test())
}

/// Runs the public checks `ids` in concurrent batches.
async fn run_public(
    context: &Context,
    programs: &Programs,
    ids: &[CheckId],
    options: &RunOptions,
) -> Result<Vec<CheckRecord>, RunError> {
    let run = async |ids: Vec<CheckId>| {
        let mut jobs = Vec::new();
        for batch in batches::public(&ids, &context.package) {
            let work = move |job: &CheckJob<'_>| job.public(&batch);
            jobs.push(run_in_slot(context, programs, options, work));
        }
        Ok(try_join_all(jobs).await?.concat())
    };
    options.reuse.or_run(ids, programs, run).await
}

/// Runs the hidden checks `ids` in concurrent batches.
async fn run_hidden(
    context: &Context,
    programs: &Programs,
    ids: &[CheckId],
    options: &RunOptions,
) -> Result<Vec<CheckRecord>, RunError> {
    let run = async |ids: Vec<CheckId>| {
        let mut jobs = Vec::new();
        for batch in batches::hidden(&ids, &context.package) {
            let work = move |job: &CheckJob<'_>| job.hidden(&batch);
            jobs.push(run_in_slot(context, programs, options, work));
        }
        Ok(try_join_all(jobs).await?.concat())
    };
    options.reuse.or_run(ids, programs, run).await
}

/// Measures the budgets `ids` in one job, apart from those that the timeouts among the `earlier`
/// results rule out. If no bench was built, returns only the results that are known without one.
async fn run_budgets(
    context: &Context,
    programs: &Programs,
    ids: Vec<CheckId>,
    earlier: &[CheckRecord],
    options: &RunOptions,
) -> Result<Vec<CheckRecord>, RunError> {
    let bench = match programs.bench.clone().transpose() {
        Ok(bench) => bench,
        Err(error) => {
            let detail = error.to_string();
            let not_compiled = |id| record(id, Verdict::NotCompiled, &detail);
            return Ok(ids.into_iter().map(not_compiled).collect());
        }
    };

    let rubric = &context.package.rubric;
    let (skipped, measured): (Vec<_>, Vec<_>) = ids
        .into_iter()
        .partition(|id| skipped_budgets::should_skip(id, earlier, rubric));

    let measure = async |ids: Vec<CheckId>| {
        let Some(bench) = bench else {
            return Ok(Vec::new());
        };
        let env = options.env.clone();
        let own_files = programs.own_files.clone();
        let job =
            move |context: &Context| performance::measure(context, &bench, &ids, &env, &own_files);
        context.job(Phase::Budgets, job).await
    };

    let not_run = |id| record(id, Verdict::NotRun, skipped_budgets::DETAIL);
    let mut records = Vec::from_iter(skipped.into_iter().map(not_run));
    records.extend(options.reuse.or_run(&measured, programs, measure).await?);
    Ok(records)
}
