//! One attempt at a check, which is final if it passed or if its failure shows evidence.
//!
//! Evidence is a failed assertion, a counterexample, a proven deadlock, or a limit that the job
//! itself reached. Checks that fail without it are repeated; see [`moulinette_host::retry`].

use std::collections::BTreeMap;

use nix::sys::resource::{self, RLIM_INFINITY, getrlimit};
use runner::os_error;
use sandbox::{Clock, Limits, Outcome, Sandbox, Termination};

use super::{RunError, control};
use moulinette_compile::context::Context;
use moulinette_host::{isolation, retry};
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::{Resource, Verdict};

/// The stack size that jobs must be able to have, in bytes.
const STACK_BYTES: u64 = 8 << 20;

/// The result of running a check once.
#[derive(Debug, Clone)]
pub struct Attempt {
    /// The verdict and its details.
    pub record: CheckRecord,
    /// False if the host may have caused the verdict.
    pub is_final: bool,
}

impl Attempt {
    /// Wraps a record that the host cannot have affected.
    pub(super) fn settled(record: CheckRecord) -> Self {
        Self {
            record,
            is_final: true,
        }
    }

    /// Classifies the `record` that came from a job with this `outcome`. The job is the check's own
    /// process or its judge, and `limits` are those of the submission.
    pub(super) fn new(
        record: CheckRecord,
        outcome: &Outcome,
        limits: &Limits,
        sandbox: &dyn Sandbox,
    ) -> Self {
        // A program that reads the clock can change its answers after a pause. CPU time cannot.
        let is_disturbed = outcome.paused && record.measurement.is_none();
        let is_final = !is_disturbed && has_evidence(&record, outcome, limits, sandbox);
        Self { record, is_final }
    }
}

/// Returns whether the verdict in `record` stands without a repetition. That is so if the check did
/// not fail at run time, or if the host cannot have caused its failure.
fn has_evidence(
    record: &CheckRecord,
    outcome: &Outcome,
    limits: &Limits,
    sandbox: &dyn Sandbox,
) -> bool {
    match (record.verdict, record.resource) {
        (Verdict::Passed | Verdict::Inconclusive | Verdict::NotCompiled | Verdict::NotRun, _) => {
            true
        }
        // The process reported an error of the operating system, so the host may be at fault.
        _ if os_error::is_reported(&outcome.stderr) => false,
        // If the host refuses a thread or a socket, the submission may return that as an ordinary
        // `Err`. The text of the error then appears somewhere in the record.
        (Verdict::Failed, _) => !os_error::is_mentioned(&format!("{record:?}")),
        // A busy host can cause a timeout in two ways. It can delay the check until the sandbox's
        // generous wall-clock limit expires, or its CPU clock can count time spent waiting.
        (Verdict::TimedOut, _) => {
            let hit_wall_limit = outcome.termination == Termination::TimedOut(Clock::Wall);
            !hit_wall_limit && isolation::has_exact_cpu_clock(sandbox)
        }
        // Of all crashes, only a stack overflow counts, and only if the host grants as much memory
        // and stack as the exercise allows.
        (Verdict::Crashed, _) => {
            let stack_overflow = judge::Termination::StackOverflow.to_string();
            record.detail.contains(&stack_overflow) && host_grants(limits)
        }
        (Verdict::Exhausted, Some(Resource::Output)) => true,
        // Running out of memory counts if the process really used a third of its limit. A table
        // that doubles holds its old and its new buffer at once, so it can fail that early.
        (Verdict::Exhausted, Some(Resource::Memory)) => {
            outcome.max_rss >= limits.memory / 3 && host_grants(limits)
        }
        (Verdict::Exhausted, _) => false,
    }
}

/// Returns false if jobs inherit a memory or stack limit that may be lower than their own.
fn host_grants(limits: &Limits) -> bool {
    use resource::Resource::{RLIMIT_AS, RLIMIT_DATA, RLIMIT_STACK};

    let allows = |resource, needed| getrlimit(resource).is_ok_and(|(_, hard)| hard >= needed);
    allows(RLIMIT_AS, RLIM_INFINITY)
        && allows(RLIMIT_DATA, limits.memory)
        && allows(RLIMIT_STACK, STACK_BYTES)
}

/// Calls `run` for `ids`, and again for the checks whose attempt is not final. Returns the last
/// record of each check, in order.
///
/// `run` must remove its scratch files before it returns, so that they cannot fail the control.
///
/// # Errors
///
/// Fails if the control does, or if `run` fails every time.
pub(super) fn settle(
    context: &Context,
    ids: &[CheckId],
    mut run: impl FnMut(&[CheckId]) -> Result<Vec<Attempt>, RunError>,
) -> Result<Vec<CheckRecord>, RunError> {
    let mut pending = ids.to_vec();
    let mut records = BTreeMap::new();
    let run_pending = || {
        for Attempt { record, is_final } in run(&pending)? {
            if is_final {
                pending.retain(|id| *id != record.id);
            }
            records.insert(record.id.clone(), record);
        }
        Ok(pending.is_empty())
    };
    retry::with_control(run_pending, |is_done| *is_done, || control::run(context))?;

    Ok(ids.iter().filter_map(|id| records.remove(id)).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::checks::record;
    use moulinette_model::ids::CheckKind;

    fn is_final(verdict: Verdict, detail: &str, edit: impl FnOnce(&mut Outcome)) -> bool {
        let mut outcome = Outcome::silent(Termination::Exited(0));
        edit(&mut outcome);
        let record = CheckRecord {
            resource: (verdict == Verdict::Exhausted).then_some(Resource::Memory),
            ..record(CheckId::new(CheckKind::Spec, "example"), verdict, detail)
        };
        let sandbox = sandbox::ScriptedSandbox::new(|_| Err(sandbox::SandboxError::Interrupted));
        Attempt::new(record, &outcome, &Limits::compile(), &sandbox).is_final
    }

    #[test]
    fn assertions_and_deadlocks_are_final() {
        assert!(is_final(Verdict::Failed, "assertion failed", |_| ()));
        assert!(is_final(Verdict::TimedOut, "deadlock", |_| ()));
    }

    #[test]
    fn kills_refusals_and_pauses_are_not_final() {
        assert!(!is_final(Verdict::Crashed, "killed by signal 9", |_| ()));
        assert!(!is_final(
            Verdict::Failed,
            "cannot spawn (os error 11)",
            |_| ()
        ));

        let used_little_memory = |outcome: &mut Outcome| outcome.max_rss = 1 << 20;
        assert!(!is_final(Verdict::Exhausted, "", used_little_memory));

        for verdict in [Verdict::Passed, Verdict::Failed, Verdict::TimedOut] {
            assert!(!is_final(verdict, "", |outcome| outcome.paused = true));
        }
    }
}
