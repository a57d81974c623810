//! One run of a check, and whether the host may have caused its verdict.
//!
//! A failed assertion, a counterexample, a proven deadlock and a limit that the job itself reached
//! are *evidence* of the submission's fault, and count at once. A failure without evidence is *in
//! doubt*, and is [repeated](super::repeat).
//!
//! Text that the submission prints can only put a failure in doubt for the cause `Unknown`. Every
//! other cause is an observation of the grader.

use nix::sys::resource::{self, RLIM_INFINITY, getrlimit};
use runner::os_error;
use sandbox::{Clock, Limits, Outcome, Sandbox, Termination};

use moulinette_host::{isolation, retry};
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::CheckKind;
use moulinette_model::repetition::RepetitionCause as Cause;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::{Resource, Verdict};

/// The usual stack size, in bytes. The host's hard limit must allow a job this much.
const STACK_BYTES: u64 = 8 << 20;

/// The result of running a check once.
#[derive(Debug, Clone)]
pub struct CheckRun {
    /// The check's verdict and its details.
    pub record: CheckRecord,
    /// The reason why the host may have caused the verdict, or `None` if the verdict is beyond
    /// doubt.
    pub(super) doubt: Option<Cause>,
}

/// The facts about the exercise and the host that decide whether the host may have caused a
/// failure.
#[derive(Clone, Copy)]
pub(super) struct Conditions {
    /// The limits of the submission.
    pub(super) limits: Limits,
    /// Whether the exercise lets the submission start other programs.
    pub(super) starts_programs: bool,
    /// Whether the submission has a means to send itself a signal.
    pub(super) may_signal_itself: bool,
    /// Whether the host's CPU clock leaves out the time that a process waits.
    pub(super) has_exact_cpu_clock: bool,
}

impl Conditions {
    pub(super) fn of(exercise: &Exercise, sandbox: &dyn Sandbox) -> Self {
        Self {
            limits: exercise.limits.limits(),
            starts_programs: exercise.starts_programs(),
            may_signal_itself: isolation::may_signal_itself(sandbox, exercise),
            has_exact_cpu_clock: isolation::has_exact_cpu_clock(sandbox),
        }
    }

    /// Returns [`Cause::Signal`] if a runner was ended by a signal that must have come from outside,
    /// and otherwise [`Cause::Unknown`].
    pub(super) fn cause_of_termination(self, termination: judge_shared::Termination) -> Cause {
        let is_sent_signal = matches!(
            termination,
            judge_shared::Termination::Killed(signal) if retry::SENT_SIGNALS.contains(&signal)
        );
        if is_sent_signal && !self.may_signal_itself {
            Cause::Signal
        } else {
            Cause::Unknown
        }
    }
}

impl CheckRun {
    /// Wraps a record that the host cannot have affected.
    pub(super) fn settled(record: CheckRecord) -> Self {
        Self {
            record,
            doubt: None,
        }
    }

    /// Decides whether the verdict in `record` is in doubt. `crash` tells how the submission's
    /// process ended, if the verdict is `Crashed`.
    ///
    /// `outcome` belongs to the job that produced the record: the process of a public check, or the
    /// judge of a hidden check or budget.
    pub(super) fn new(
        record: CheckRecord,
        crash: Option<judge_shared::Termination>,
        outcome: &Outcome,
        conditions: Conditions,
    ) -> Self {
        let doubt = doubt(&record, crash, outcome, conditions);
        Self { record, doubt }
    }

    /// Returns whether the check ran and did not pass.
    pub(super) fn has_failed(&self) -> bool {
        is_failure(self.record.verdict)
    }
}

impl retry::Run for CheckRun {
    fn doubt(&self) -> Option<Cause> {
        self.doubt
    }

    fn agrees_with(&self, other: &Self) -> bool {
        self.record.verdict == other.record.verdict
    }
}

fn is_failure(verdict: Verdict) -> bool {
    matches!(
        verdict,
        Verdict::Failed | Verdict::TimedOut | Verdict::Crashed | Verdict::Exhausted
    )
}

/// Returns the reason why the host may have caused the verdict in `record`, or `None` if the
/// verdict is beyond doubt. A check whose verdict is in doubt is repeated.
///
/// `outcome` describes the job that ran the check: a test's process, or a judge. `crash` tells how
/// the submission's process ended, if it crashed. `conditions` has the relevant facts about the
/// exercise and the host.
fn doubt(
    record: &CheckRecord,
    crash: Option<judge_shared::Termination>,
    outcome: &Outcome,
    conditions: Conditions,
) -> Option<Cause> {
    // If the job was paused, even a pass is in doubt, because a program that reads the clock may
    // then behave differently. A budget's measurement is exempt, since a pause does not change CPU
    // time.
    if outcome.paused && record.measurement.is_none() {
        return Some(Cause::Paused);
    }
    if !is_failure(record.verdict) {
        return None;
    }

    // If the host kills a child process of a test for lack of memory, the test fails with an
    // ordinary assertion. That assertion is then no evidence.
    let may_have_lost_child = conditions.starts_programs && outcome.host_out_of_memory;
    if has_evidence(record, crash, outcome, conditions) && !may_have_lost_child {
        return None;
    }

    match retry::cause_of_failure(outcome, conditions.may_signal_itself) {
        // The outcome of a judge does not show how its runner ended.
        Cause::Unknown if let Some(termination) = crash => {
            Some(conditions.cause_of_termination(termination))
        }
        cause => Some(cause),
    }
}

/// Returns whether the failure in `record` is evidence of the submission's fault, so that the host
/// cannot have caused it and the check need not be repeated.
///
/// `outcome` describes the job that ran the check: a test's process, or a judge with its runner.
/// `crash` tells how the submission's process ended, if it crashed.
fn has_evidence(
    record: &CheckRecord,
    crash: Option<judge_shared::Termination>,
    outcome: &Outcome,
    conditions: Conditions,
) -> bool {
    let limits = &conditions.limits;
    match (record.verdict, record.resource) {
        // There are two ways to reach this verdict. If the job succeeded, the job is a judge that
        // has measured the runner's files, which is evidence. Otherwise the job itself was ended
        // for writing a large file, and that limit may have been the host's.
        (Verdict::Exhausted, Some(Resource::Disk)) => outcome.termination.success(),
        // A thread panicked with an error of the operating system that an overloaded host can
        // cause.
        _ if os_error::is_reported(&outcome.stderr) => false,
        // If the host refuses a thread or a socket, the submission may return that as an ordinary
        // `Err`. The text of the error then appears somewhere in the record.
        (Verdict::Failed, _) => !os_error::mentions_shortage(&format!("{record:?}")),
        // A busy host can cause a timeout in two ways. It can delay the check until the sandbox's
        // generous wall-clock limit expires, or its CPU clock can count time spent waiting.
        (Verdict::TimedOut, _) => {
            let hit_wall_limit = outcome.termination == Termination::TimedOut(Clock::Wall);
            !hit_wall_limit && conditions.has_exact_cpu_clock
        }
        // A stack overflow counts if the host grants as much memory and stack as the exercise
        // allows. A cargo test that exits with status 0, 1 or 2 counts too, because the
        // loader and Rust's runtime use other statuses when they fail.
        (Verdict::Crashed, _) => {
            let has_overflowed =
                crash == Some(judge_shared::Termination::StackOverflow) && host_grants(limits);
            let is_public = record.id.kind() == CheckKind::Spec;
            let has_exited = is_public && matches!(outcome.termination, Termination::Exited(0..=2));
            let stderr = String::from_utf8_lossy(&outcome.stderr);
            has_overflowed || (has_exited && !os_error::mentions_shortage(&stderr))
        }
        (Verdict::Exhausted, Some(Resource::Output)) => true,
        // Running out of memory counts if the process really used a third of its limit. A
        // collection that doubles its capacity holds the old and the new buffer at once, so it can
        // fail that early.
        (Verdict::Exhausted, Some(Resource::Memory)) => {
            let has_used_much = outcome.max_rss >= limits.memory / 3;
            let was_killed = outcome.host_out_of_memory;
            has_used_much && !was_killed && host_grants(limits)
        }
        _ => false,
    }
}

/// Returns whether a job can really use the memory in `limits` and a stack of the usual size. A job
/// cannot if it inherits a lower hard limit from this process.
fn host_grants(limits: &Limits) -> bool {
    use resource::Resource::{RLIMIT_AS, RLIMIT_DATA, RLIMIT_STACK};

    let allows = |resource, needed| getrlimit(resource).is_ok_and(|(_, hard)| hard >= needed);
    allows(RLIMIT_AS, RLIM_INFINITY)
        && allows(RLIMIT_DATA, limits.memory)
        && allows(RLIMIT_STACK, STACK_BYTES)
}

#[cfg(test)]
mod tests {
    use nix::libc::{SIGABRT, SIGKILL};

    use super::*;
    use crate::run::checks::record;
    use moulinette_model::ids::CheckId;

    fn conditions() -> Conditions {
        Conditions {
            limits: Limits::compile(),
            starts_programs: false,
            may_signal_itself: false,
            has_exact_cpu_clock: true,
        }
    }

    fn doubt_of(verdict: Verdict, detail: &str, outcome: &Outcome) -> Option<Cause> {
        let record = CheckRecord {
            resource: (verdict == Verdict::Exhausted).then_some(Resource::Memory),
            ..record(CheckId::new(CheckKind::Spec, "example"), verdict, detail)
        };
        doubt(&record, None, outcome, conditions())
    }

    fn exited() -> Outcome {
        Outcome::silent(Termination::Exited(0))
    }

    #[test]
    fn everyday_bugs_are_not_in_doubt() {
        for (verdict, detail) in [
            (Verdict::Failed, "assertion failed"),
            (Verdict::Failed, "No such file or directory (os error 2)"),
            (Verdict::TimedOut, "deadlock"),
            (Verdict::Crashed, "the process exited"),
        ] {
            assert_eq!(doubt_of(verdict, detail, &exited()), None, "{detail}");
        }
    }

    #[test]
    fn text_and_aborts_are_no_observation() {
        let aborted = Outcome::silent(Termination::Signalled(SIGABRT));
        let marked = Outcome {
            stderr: os_error::NOTICE.into(),
            ..exited()
        };
        let killed = judge_shared::Termination::Killed(SIGKILL).to_string();

        for (verdict, detail, outcome) in [
            (Verdict::Failed, "cannot spawn (os error 11)", &exited()),
            (Verdict::Failed, &killed, &marked),
            (Verdict::Crashed, "abort", &aborted),
            (Verdict::Exhausted, "", &aborted),
        ] {
            assert_eq!(doubt_of(verdict, detail, outcome), Some(Cause::Unknown));
        }
    }

    #[test]
    fn a_kill_is_an_observation_unless_the_job_can_send_it() {
        let killed = Outcome::silent(Termination::Signalled(SIGKILL));
        assert_eq!(doubt_of(Verdict::Crashed, "", &killed), Some(Cause::Signal));
        assert_eq!(retry::cause_of_failure(&killed, true), Cause::Unknown);

        let kill = judge_shared::Termination::Killed(SIGKILL);
        let mut conditions = conditions();
        assert_eq!(conditions.cause_of_termination(kill), Cause::Signal);
        conditions.may_signal_itself = true;
        assert_eq!(conditions.cause_of_termination(kill), Cause::Unknown);
    }

    #[test]
    fn the_doubt_about_a_crash_does_not_depend_on_its_message() {
        let doubt_of_crash = |crash, message: judge_shared::Termination| {
            let id = CheckId::new(CheckKind::Hidden, "example");
            let record = record(id, Verdict::Crashed, &message.to_string());
            doubt(&record, Some(crash), &exited(), conditions())
        };
        let kill = judge_shared::Termination::Killed(SIGKILL);
        let abort = judge_shared::Termination::Killed(SIGABRT);
        let overflow = judge_shared::Termination::StackOverflow;

        assert_eq!(doubt_of_crash(kill, abort), Some(Cause::Signal));
        assert_eq!(doubt_of_crash(abort, kill), Some(Cause::Unknown));
        assert_eq!(doubt_of_crash(abort, overflow), Some(Cause::Unknown));
    }

    #[test]
    fn pauses_and_the_memory_of_the_host_are_observations() {
        let paused = Outcome {
            paused: true,
            ..exited()
        };
        for verdict in [Verdict::Passed, Verdict::Failed, Verdict::TimedOut] {
            assert_eq!(doubt_of(verdict, "", &paused), Some(Cause::Paused));
        }

        let starved = Outcome {
            host_out_of_memory: true,
            max_rss: Limits::compile().memory / 2,
            ..Outcome::silent(Termination::Exhausted(Resource::Memory))
        };
        assert_eq!(
            doubt_of(Verdict::Exhausted, "", &starved),
            Some(Cause::HostMemory)
        );
    }
}
