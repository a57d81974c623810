//! Repeats the checks whose run is in doubt, and gives each one verdict.
//!
//! See [`moulinette_host::retry`] for the order of runs and controls.

use super::check_run::CheckRun;
use super::{RunError, control};
use moulinette_compile::context::Context;
use moulinette_host::retry::{self, Settled};
use moulinette_host::{advice, isolation};
use moulinette_model::exercise::Network;
use moulinette_model::ids::CheckId;
use moulinette_model::repetition::{Repetition, RepetitionCause as Cause};
use moulinette_model::run_results::{CheckRecord, Measurement};
use moulinette_model::verdict::{Resource, Verdict};

/// Runs the checks `ids` by calling `run`, and calls `run` again for the checks whose result the
/// host may have caused. Returns the final result of each check, in the order of `ids`.
///
/// `run` must remove its scratch files before it returns, so that they cannot pass for a full disk.
///
/// # Errors
///
/// Fails if the control (a known-good program) fails, or if `run` fails every time.
pub(super) fn settle(
    context: &Context,
    ids: &[CheckId],
    mut run: impl FnMut(&[CheckId]) -> Result<Vec<CheckRun>, RunError>,
) -> Result<Vec<CheckRecord>, RunError> {
    // The runs must be returned in the order of `positions`.
    let run_pending = |positions: &[usize]| -> Result<_, RunError> {
        let pending: Vec<_> = positions.iter().map(|&at| ids[at].clone()).collect();
        let mut check_runs = run(&pending)?;
        check_runs
            .sort_by_key(|check_run| pending.iter().position(|id| *id == check_run.record.id));

        if advice::is_full(&context.env.scratch) {
            blame_full_disk(&mut check_runs);
        }
        if isolation::is_emulated(context.sandbox()) {
            check_runs.iter_mut().for_each(blame_emulator);
        }
        Ok(check_runs)
    };

    let run_control = || control::run(context);
    let checks = retry::settle(ids.len(), run_pending, run_control, || is_crowded(context))?;
    Ok(checks.into_iter().map(conclude).collect())
}

/// Puts the failures among `check_runs` in doubt, because the host's disk is full. A write that
/// fails on a full disk can lead to any wrong answer.
fn blame_full_disk(check_runs: &mut [CheckRun]) {
    for check_run in check_runs {
        // A program that has reached its own disk limit would have done so on any disk.
        let has_reached_own_limit = check_run.record.resource == Some(Resource::Disk);
        if check_run.has_failed() && !has_reached_own_limit {
            check_run.doubt = Some(Cause::FullDisk);
        }
    }
}

/// Makes a check inconclusive if it has failed for being too slow, since the check ran in an
/// emulator. A repetition would be just as slow.
fn blame_emulator(check_run: &mut CheckRun) {
    let record = &mut check_run.record;
    let measures_time = record
        .measurement
        .as_ref()
        .is_some_and(Measurement::is_of_time);
    let is_over_time_budget = record.verdict == Verdict::Failed && measures_time;

    if record.verdict == Verdict::TimedOut || is_over_time_budget {
        record.verdict = Verdict::Inconclusive;
        record.detail = format!(
            "too slow in an emulator, which may be the cause: {}",
            record.detail
        );
        check_run.doubt = None;
    }
}

/// Returns whether other jobs of the grader can make a check fail: by taking its network ports, by
/// inflating its measured CPU time, or by using up shared resources.
fn is_crowded(context: &Context) -> bool {
    let sandbox = context.sandbox();
    let uses_network = context.package.exercise.network != Network::None;
    let shares_ports = uses_network && !isolation::has(sandbox, "namespaces");
    let counts_waiting = !isolation::has_exact_cpu_clock(sandbox);
    shares_ports || counts_waiting || retry::is_crowded(sandbox, &context.env.scratch)
}

/// Returns the record of the last run of a check, with the earlier runs listed as its repetitions.
///
/// If the last run passed but an earlier run failed for an unknown cause, the verdict is
/// `Inconclusive`.
fn conclude(check: Settled<CheckRun>) -> CheckRecord {
    let mut record = check.last.record;

    // Each earlier run was discarded because it was in doubt. An interrupted run has no record.
    let mut repetitions = Vec::new();
    for discarded in check.earlier {
        let earlier = discarded.run.map(|check_run| check_run.record);
        repetitions.push(Repetition {
            cause: discarded.cause,
            verdict: earlier.as_ref().map(|earlier| earlier.verdict),
        });
        if let Some(failure) = earlier
            && discarded.cause == Cause::Unknown
        {
            withhold_pass(&mut record, &failure.detail);
        }
    }

    // A judge may have repeated scripts within the last run.
    repetitions.append(&mut record.repetitions);
    record.repetitions = repetitions;
    record
}

/// Changes the verdict `Passed` to `Inconclusive`, because the check has also failed for an unknown
/// cause. `failure` is the message of that failure. Other verdicts stay.
pub(super) fn withhold_pass(record: &mut CheckRecord, failure: &str) {
    if record.verdict == Verdict::Passed {
        record.verdict = Verdict::Inconclusive;
        record.detail = format!(
            "it passed only when repeated, and no fault of the host was seen; at first: {failure}"
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::checks::record;

    #[test]
    fn an_emulator_is_blamed_only_for_slowness() {
        use Verdict::{Failed, Inconclusive, Passed, TimedOut};

        for (verdict, unit, expected) in [
            (TimedOut, None, Inconclusive),
            (Failed, Some("ratio"), Inconclusive),
            (Failed, Some("exponent"), Inconclusive),
            (Failed, Some("allocations"), Failed),
            (Failed, None, Failed),
            (Passed, Some("ratio"), Passed),
        ] {
            let mut check_run = CheckRun::settled(record("budget/a".parse().unwrap(), verdict, ""));
            check_run.record.measurement = unit.map(|unit| Measurement {
                unit: unit.to_owned(),
                value: 2.0,
                low: 2.0,
                high: 2.0,
                limit: 1.5,
                reference: None,
                samples: 1,
                points: Vec::new(),
            });

            blame_emulator(&mut check_run);
            assert_eq!(check_run.record.verdict, expected, "{verdict} {unit:?}");
        }
    }
}
