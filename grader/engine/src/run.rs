//! The run stage: public checks, hidden checks and performance budgets of a compiled submission.

use std::ffi::OsString;

use futures_util::future::try_join_all;
use judge::Hangs;

use moulinette_compile::context::Context;
use moulinette_compile::prebuilt;
use moulinette_compile::programs::Programs;
use moulinette_compile::rustc::Executable;
use moulinette_course::catalog::Package;
use moulinette_host::scheduler::Stage;
use moulinette_model::exercise::{Budget, Network};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;

pub mod checks;
mod control;
mod error;
pub mod evidence;
mod hidden;
mod job;
mod judging;
pub mod performance;
pub mod public;
pub mod replay;
pub mod result_cache;
pub mod streaming;

use checks::record;
pub use error::RunError;
use job::check_job;
pub use judging::JudgeError;
use performance::Measuring;

/// With [`Scope::FailFast`], the number of checks to run before looking for a failure.
const FAIL_FAST_BATCH: usize = 6;

/// The number of public checks of one submission that can run at once. It is the same on every
/// host, because the batches can affect results.
const PUBLIC_BATCHES: usize = 2;

/// Settings that affect the results of checks.
#[derive(Debug, Clone, Default)]
pub struct RunOptions {
    /// The seed for generated test cases.
    pub seed: u64,
    /// Whether to shrink counterexamples. This is slow and changes no verdict.
    pub shrink: bool,
    /// Environment variables for the submission's runner and bench.
    pub env: Vec<(OsString, OsString)>,
}

/// Runs the checks in `scope`: public ones, then hidden ones, then budgets.
pub async fn run_checks(
    context: &Context,
    programs: &Programs,
    scope: &Scope,
    options: &RunOptions,
) -> Result<RunResults, RunError> {
    let all = context.package.checks.iter().map(|check| check.id.clone());
    let (budgets, functional): (Vec<_>, Vec<_>) = all
        .filter(|id| scope.contains(id))
        .partition(|id| id.kind() == CheckKind::Budget);
    let (mut checks, mut hangs) = (Vec::new(), Hangs::default());
    if programs.tests.is_some() || programs.runner.is_some() {
        let size = if matches!(scope, Scope::FailFast(_)) {
            FAIL_FAST_BATCH
        } else {
            usize::MAX
        };
        for ids in functional.chunks(size) {
            checks.extend(run_functional(context, programs, ids, options, &mut hangs).await?);
            if checks.iter().any(|check| !check.verdict.earns()) {
                break;
            }
        }
    }
    public::charge_uncompiled(&context.package.suite, programs, &mut checks);
    match programs.bench.clone() {
        None => {}
        Some(Err(message)) => checks.extend(
            budgets
                .into_iter()
                .map(|id| record(id, Verdict::NotCompiled, &message)),
        ),
        Some(Ok(bench)) => {
            let env = options.env.clone();
            let job = move |context: &Context| measure(context, &bench, &budgets, hangs, &env);
            checks.extend(context.job(Stage::Budgets, job).await?);
        }
    }
    Ok(RunResults::Graded {
        checks,
        findings: programs.findings.clone(),
    })
}

/// Runs public and hidden checks, and returns their records in the order of `ids`.
async fn run_functional(
    context: &Context,
    programs: &Programs,
    ids: &[CheckId],
    options: &RunOptions,
    hangs: &mut Hangs,
) -> Result<Vec<CheckRecord>, RunError> {
    let (public, hidden): (Vec<_>, Vec<_>) = ids
        .iter()
        .cloned()
        .partition(|id| id.kind() == CheckKind::Spec);
    let mut records = Vec::new();
    for round in public_rounds(&public, &context.package) {
        let known = *hangs;
        let batches = round.into_iter().map(|batch| {
            check_job(context, programs, options, move |job| {
                job.public(&batch, known)
            })
        });
        for (more, seen) in try_join_all(batches).await? {
            records.extend(more);
            if seen != known {
                *hangs = seen;
            }
        }
    }
    let hangs = *hangs;
    let batches = split(&hidden, context.package.exercise.network)
        .into_iter()
        .map(|batch| {
            check_job(context, programs, options, move |job| {
                job.hidden(&batch, hangs)
            })
        });
    records.extend(try_join_all(batches).await?.into_iter().flatten());
    records.sort_by_cached_key(|record| ids.iter().position(|id| *id == record.id));
    Ok(records)
}

/// Splits public checks into rounds of concurrent batches. Each batch has its own working
/// directory, and knows only its own hangs and those of earlier rounds.
///
/// The first test runs alone, so that a submission that always hangs gets the full time limit only
/// once. Others get it once per batch. That is not worth it if hidden checks take most of the time
/// anyway. Network tests may share the host's ports, and a secret test could signal to a public
/// one, so their exercises have one batch too.
fn public_rounds(ids: &[CheckId], package: &Package) -> Vec<Vec<Vec<CheckId>>> {
    let is_split = package.exercise.network == Network::None
        && package.suite.tests.iter().all(|test| !test.is_secret)
        && package
            .checks
            .iter()
            .all(|check| check.id.kind() != CheckKind::Hidden);
    match ids {
        [] => Vec::new(),
        [first, rest @ ..] if is_split && ids.len() > FAIL_FAST_BATCH => {
            vec![vec![vec![first.clone()]], round_robin(rest, PUBLIC_BATCHES)]
        }
        _ => vec![vec![ids.to_vec()]],
    }
}

/// Splits hidden checks into batches, each for one judge process.
///
/// The batches do not depend on the number of slots, so neither do the results. Network checks
/// mostly sleep, so more of them can overlap.
fn split(ids: &[CheckId], network: Network) -> Vec<Vec<CheckId>> {
    let count = match network {
        Network::None => ids.len().div_ceil(FAIL_FAST_BATCH).min(3),
        Network::Loopback => ids.len().min(5),
    };
    round_robin(ids, count)
}

/// Deals `ids` out to `count` batches in turn, because slow checks tend to be adjacent.
fn round_robin(ids: &[CheckId], count: usize) -> Vec<Vec<CheckId>> {
    (0..count)
        .map(|first| ids[first..].iter().step_by(count).cloned().collect())
        .collect()
}

fn measure(
    context: &Context,
    bench: &Executable,
    ids: &[CheckId],
    hangs: Hangs,
    env: &[(OsString, OsString)],
) -> Result<Vec<CheckRecord>, RunError> {
    let (exercise, baseline) = (&context.package.exercise, prebuilt::baseline(context)?);
    evidence::settle(context, ids, |ids| {
        let workdir = context.workdir()?;
        let selected = |budget: &&Budget| ids.iter().any(|id| id.name() == budget.id);
        let budgets: Vec<_> = exercise.budgets.iter().filter(selected).cloned().collect();
        let measuring = Measuring {
            candidate: &bench.program,
            baseline: &baseline,
            judge: context.kit.judge(),
            sandbox: context.sandbox(),
            scratch: [
                &workdir.scratch("measure")?,
                &workdir.scratch("measure-baseline")?,
                &workdir.scratch("measure-judge")?,
            ],
            limits: exercise.limits.limits(),
            network: exercise.network,
            children: exercise.starts_programs(),
            env,
        };
        Ok(measuring.measure(&budgets, hangs)?)
    })
}
